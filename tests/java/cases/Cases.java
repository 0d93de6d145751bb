import java.lang.reflect.InvocationTargetException;
import zksim.Sim;

/**
 * Runs the static methods that its arguments name as CLASS.METHOD. What they return becomes part of the digest.
 *
 * <p>With -Dapart, copy N runs only the Nth. Copies share their classes, so they cost less than a line for each.
 */
final class Cases {
    private Cases() { }

    public static void main(String[] arguments) throws Throwable {
        String[] own = System.getProperty("apart") == null ? arguments
            : new String[] {arguments[Integer.parseInt(System.getenv("ZKSIM_NODE").replaceFirst(".*-", "")) - 1]};
        for (String argument : own) {
            String[] parts = argument.split("\\.");
            try {
                Object result = Class.forName(parts[0]).getDeclaredMethod(parts[1]).invoke(null);
                Sim.observe("passes(hash)", String.valueOf(result).hashCode());
            } catch (InvocationTargetException wrapper) {
                throw wrapper.getCause();
            }
        }
    }
}
