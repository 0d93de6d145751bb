package zksim.runtime;

import java.util.HashMap;
import java.util.Map;
import jdk.internal.access.SharedSecrets;
import zksim.runtime.Hook.Replaces;

/** Frees memory outside the heap: direct buffers at their limit, and the blocks of Unsafe when their copy ends. */
public final class DirectMemory {
    /** malloc() normally maps fresh pages for a larger block. To clear those would make them resident. */
    private static final long CLEARED_BYTES_MAX = 64L << 20;

    /** By address. */
    private final Map<Long, Long> sizes = new HashMap<>();

    DirectMemory() { }

    /** A real thread of the JVM frees them, so the wait for it is no part of a run. */
    @Replaces("java.lang.ref.Reference.waitForReferenceProcessing")
    public static boolean awaitCleaners() throws InterruptedException {
        Scheduler.stepOut();
        try {
            return SharedSecrets.getJavaLangRefAccess().waitForReferenceProcessing();
        } finally {
            Scheduler.stepIn();
        }
    }

    @Replaces("sun.misc.Unsafe.allocateMemory")
    public static long allocate(Object unsafe, long size) {
        return reallocate(unsafe, 0, size);
    }

    /** New bytes are cleared, because they could show what an earlier seed has written. */
    @Replaces("sun.misc.Unsafe.reallocateMemory")
    public static long reallocate(Object unsafe, long old, long size) {
        Map<Long, Long> own = Copy.active.directMemory.sizes;
        long address = Task.UNSAFE.reallocateMemory(old, size);
        long kept = old == 0 ? 0 : own.getOrDefault(old, size);
        own.remove(old);
        own.put(address, size);
        if (size > kept && size - kept <= CLEARED_BYTES_MAX) {
            Task.UNSAFE.setMemory(address + kept, size - kept, (byte) 0);
        }
        return address;
    }

    @Replaces("sun.misc.Unsafe.freeMemory")
    public static void free(Object unsafe, long address) {
        Copy.active.directMemory.sizes.remove(address);
        Task.UNSAFE.freeMemory(address);
    }

    void freeAll() {
        for (long address : sizes.keySet()) {
            Task.UNSAFE.freeMemory(address);
        }
        sizes.clear();
    }
}
