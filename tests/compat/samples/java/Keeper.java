import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import zksim.Sim;

/** Keeps a set of numbers in memory, and uses each kind of answer of Sim.serve(). */
public final class Keeper {
    public static void main(String[] arguments) throws Exception {
        new ZooKeeper(System.getenv("ZKSIM_HOSTS"), 6000, event -> { }).exists("/", false);
        List<String> kept = new ArrayList<>();
        Sim.Service service = (operation, words) -> {
            if (operation.equals("read")) {
                return kept;
            }
            if (words[0].equals("2")) {
                return Sim.FAILED;
            }
            if (words[0].equals("3")) {
                return Sim.UNKNOWN;
            }
            kept.add(words[0]);
            return null;
        };
        Sim.serve(service);
    }
}
