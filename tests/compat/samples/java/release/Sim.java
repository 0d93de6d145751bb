package zksim;

/** Tells zksim what a program believes and does. Outside a simulation, these calls do nothing. */
public final class Sim {
    private Sim() { }

    /** This copy believes that it alone holds lock 1, until released() or its end. */
    public static void acquired() {
        acquired(1);
    }

    /** The same for a lock that so many copies may hold at once. */
    public static void acquired(int holders) {
        acquired(1, 0, holders);
    }

    /** A lock is a number from 0 to 255. The token is its fencing token, or 0. */
    public static void acquired(int lock, long token, int holders) {
        believe("acquired", lock, token, holders);
    }

    /** This copy uses what the lock protects, with this fencing token. */
    public static void accessed(int lock, long token) {
        believe("accessed", lock, token);
    }

    public static void released() {
        released(1);
    }

    public static void released(int lock) {
        believe("released", lock);
    }

    /** This copy believes that it leads group 1, until resigned() or its end. */
    public static void leading() {
        leading(1, 0);
    }

    /** A group is a number from 0 to 255. The token is the leader's fencing token, or 0. */
    public static void leading(int group, long token) {
        believe("leading", group, token);
    }

    public static void resigned() {
        resigned(1);
    }

    public static void resigned(int group) {
        believe("resigned", group);
    }

    /**
     * Reports an observation to a scenario's rules: observe("waits"), or observe("works(job)", 7). The name has to be a
     * constant, because zksim reads it before the program starts.
     */
    public static void observe(String name, long... values) {
        // In a simulation, zksim adds the body.
    }

    private static void believe(String word, long... values) {
        // In a simulation, zksim adds the body.
    }
}
