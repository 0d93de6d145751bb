package zksim.runtime;

import zksim.runtime.Hook.Replaces;

/**
 * Throws the OutOfMemoryError of an array that even an empty heap could not hold. A program may catch that one, because
 * it depends neither on other copies nor on earlier runs. The JVM's own errors end the JVM.
 */
public final class HugeArrays {
    /** What maxMemory() counts of the young generation, whose size jdk.c sets. No huge array fits there. */
    private static final long YOUNG_BYTES = 57L << 20;
    /** A program is told of 1 GiB, so a smaller heap must not change what it does. */
    private static final long PROMISED_BYTES = 960L << 20;
    private static final int LENGTH_MAX = Integer.MAX_VALUE - 2;

    private HugeArrays() { }

    /** Returns the length. This method is small, so that the quick compiler inlines it. */
    public static int check(int length, int elementBytes) {
        if (length > PROMISED_BYTES / Long.BYTES) {
            check(1, length, elementBytes);
        }
        return length;
    }

    public static void check(int rows, int length, int elementBytes) {
        if (rows > 0 && isHuge((double) rows * length * elementBytes, length) && Scheduler.isOn()) {
            throw errorFor(length);
        }
    }

    public static boolean cannotFit(Class<?> element, int length) {
        return length > PROMISED_BYTES / Long.BYTES
            && isHuge((double) length * Task.UNSAFE.arrayIndexScale(element.arrayType()), length);
    }

    @Replaces(value = "java.lang.reflect.Array.newInstance", when = "cannotFit")
    public static Object create(Class<?> element, int length) {
        throw errorFor(length);
    }

    private static boolean isHuge(double bytes, int length) {
        return length > LENGTH_MAX || bytes > PROMISED_BYTES && bytes > Runtime.getRuntime().maxMemory() - YOUNG_BYTES;
    }

    private static Error errorFor(int length) {
        return new OutOfMemoryError(length > LENGTH_MAX ? "Requested array size exceeds VM limit" : "Java heap space");
    }
}
