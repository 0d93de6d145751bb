package zksim.runtime;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The static fields that one class has in one copy.
 *
 * <p>Copies share their classes, and so the work of the JIT compiler. The host moves the static fields of a class C to
 * a subclass of this one, C$$Statics, and each copy has one instance of that.
 */
public abstract class Statics {
    public static final String SUFFIX = "$$Statics";
    private static final int FIRST_CAPACITY = 1024;

    /** Those of the active copy, by the number of their class. */
    private static Object[] initialised;
    private static int classCount;

    private boolean hasFailed;

    /** All of one copy. */
    static final class Table {
        private final Map<Integer, Statics> begun = new HashMap<>();
        private Object[] done = new Object[FIRST_CAPACITY];

        void activate() {
            initialised = done;
        }

        private void add(int number, Statics statics) {
            if (number >= done.length) {
                done = Arrays.copyOf(done, 2 * number);
                activate();
            }
            done[number] = statics;
        }
    }

    protected Statics() { }

    /** Runs what was the static initialiser of the class. */
    protected abstract void initialise();

    public static int nextNumber() {
        return classCount++;
    }

    /** Returns null until the class is initialised. */
    public static Object find(int number) {
        Object[] all = initialised;
        return number < all.length ? all[number] : null;
    }

    /** Follows section 5.5 of the JVM's specification, with a simulated lock, so that an initialiser may wait. */
    public static Object create(Statics fresh, int number) {
        if (!Scheduler.isOn()) {
            throw new IllegalStateException("a thread outside the simulation runs the program's code");
        }
        Task task = Scheduler.current;
        Table table = task.copy.statics;
        Statics earlier = table.begun.putIfAbsent(number, fresh);
        Statics own = earlier == null ? fresh : earlier;
        task.copy.monitors.enter(task, own);
        task.atomicDepth++;
        try {
            if (own.hasFailed) {
                throw new NoClassDefFoundError("Could not initialize class " + own.className());
            }
            if (earlier == null) {
                own.initialise();
                table.add(number, own);
            }
            return own;
        } catch (Throwable problem) {
            own.hasFailed = true;
            throw problem instanceof Error error ? error : new ExceptionInInitializerError(problem);
        } finally {
            task.atomicDepth--;
            task.copy.monitors.exit(task, own);
        }
    }

    private String className() {
        return getClass().getName().replace(SUFFIX, "");
    }
}
