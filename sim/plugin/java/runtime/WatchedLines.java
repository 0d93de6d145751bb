package zksim.runtime;

import java.util.Arrays;

/** Tells a copy when one of its threads comes to a watched line. A line can be watched after its class has loaded. */
public final class WatchedLines {
    private static boolean[] watched = new boolean[1];
    private static int count;

    private WatchedLines() { }

    /** Returns the number of a new line. */
    public static int add() {
        if (count == watched.length) {
            watched = Arrays.copyOf(watched, 2 * count);
        }
        return count++;
    }

    public static void watch(int number) {
        watched[number] = true;
    }

    /** Rewritten code calls this at each line, so it is small enough to be inlined. */
    public static void pass(Object subject, int number) {
        if (watched[number]) {
            tell(subject, number);
        }
    }

    private static void tell(Object subject, int number) {
        if (Scheduler.isOn() && !Scheduler.current.copy.isKilled) {
            Scheduler.current.copy.atLine(number, subject);
        }
    }
}
