package zksim.runtime;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import zksim.runtime.Hook.Follows;
import zksim.runtime.Hook.Redirects;
import zksim.runtime.Hook.Replaces;

/**
 * Hides addresses and the garbage collector from a copy, because neither follows the seed.
 *
 * <p>The JVM runs with the identity hash 1 for all objects. What has no better hash from here is slow, but the same in
 * each run.
 */
public final class Heap {
    /** It ignores ZKSIM_JAVA_HEAP, so that a seed gives the same run with any heap that is large enough. */
    private static final long MEMORY_BYTES = 1L << 30;
    private static final long DIRECT_BYTES_PER_COLLECTION = 64L << 20;
    private static final int FUTILE_WAITS_MAX = 100;

    /** Since the last collection that direct buffers have caused, in all copies. */
    private static long directBytes;

    /** No weak reference is cleared while the copy lives. */
    private final List<Object> referents = new ArrayList<>();
    private final Map<Class<?>, List<Identity>> identities = new HashMap<>();
    private final Waiters queueReaders = new Waiters();
    /** The latest caller of System.gc(), until it waits for a reference. */
    private Task collector;
    private int futileWaits;

    private record Identity(Object object, int hash) { }

    Heap() { }

    /** The program's classes keep their hash in a field, which is 0 at first. */
    public static int hash(int kept) {
        if (kept != 0) {
            return kept;
        }
        return Scheduler.isOn() ? Copy.active.hashes.nextInt(1, Integer.MAX_VALUE) : 1;
    }

    /** It avoids String.hashCode(), which would initialise other classes too early in the boot. */
    public static int hash(Class<?> type) {
        String name = type.isHidden() ? "" : type.getName(); // the name of a hidden class has an address
        int hash = 0;
        for (int i = 0; i < name.length(); i++) {
            hash = 31 * hash + name.charAt(i);
        }
        return hash;
    }

    /** The JVM lists the methods of a class by the addresses of their names. */
    public static void sort(Executable[] members) {
        Map<String, Executable> sorted = new TreeMap<>();
        for (Executable member : members) {
            StringBuilder key = new StringBuilder(member.getName());
            for (Class<?> type : member.getParameterTypes()) {
                key.append(',').append(type.getName());
            }
            sorted.put(key.append(member instanceof Method method ? " " + method.getReturnType().getName() : "")
                .toString(), member);
        }
        sorted.values().toArray(members);
    }

    @Redirects(value = "java.lang.System.identityHashCode", inJdk = false)
    public static int identityHash(Object object) {
        if (object == null) {
            return 0;
        }
        List<Identity> known = Copy.active.heap.identities.computeIfAbsent(object.getClass(), key -> new ArrayList<>());
        for (int i = known.size() - 1; i >= 0; i--) {
            if (known.get(i).object == object) {
                return known.get(i).hash;
            }
        }
        known.add(new Identity(object, hash(0)));
        return known.get(known.size() - 1).hash;
    }

    /** Direct buffers hardly fill the heap, so without this those of many seeds would wait for a collection. */
    @Follows("java.nio.Bits.reserveMemory")
    public static void noteDirectBuffer(long size, long capacity) {
        directBytes += size;
        if (directBytes >= DIRECT_BYTES_PER_COLLECTION) {
            directBytes = 0;
            System.gc();
        }
    }

    /** A program cannot see when the memory of a direct buffer is freed, so that may happen at any time. */
    @Follows("java.lang.ref.Reference.<init>")
    public static void keep(Reference<?> reference, Object referent, ReferenceQueue<?> queue) {
        if (Scheduler.isOn() && !(referent instanceof ByteBuffer && isCleaner(reference))) {
            Copy.active.heap.referents.add(referent);
        }
    }

    private static boolean isCleaner(Reference<?> reference) {
        return reference.getClass().getClassLoader() == null && reference.getClass().getName().contains("Cleaner");
    }

    @Replaces("java.lang.ref.ReferenceQueue.remove")
    public static Reference<?> awaitCleared(ReferenceQueue<?> queue) throws InterruptedException {
        return awaitCleared(queue, 0);
    }

    @Replaces("java.lang.ref.ReferenceQueue.remove")
    public static Reference<?> awaitCleared(ReferenceQueue<?> queue, long millis) throws InterruptedException {
        if (millis < 0) {
            throw new IllegalArgumentException("Negative timeout value");
        }
        long due = Clocks.timeout(millis);
        Reference<?> reference = queue.poll();
        while (reference == null && Copy.active.now() < due) {
            Scheduler.current.throwIfInterrupted();
            Copy.active.heap.noteWaitForCollector(due);
            Copy.active.heap.queueReaders.await(due);
            reference = queue.poll();
        }
        return reference;
    }

    /** A thread that asks for a collection and insists on its result would hang. A daemon may wait for ever. */
    private void noteWaitForCollector(long due) {
        if (collector == Scheduler.current && !collector.thread.isDaemon()) {
            collector = null;
            if (due == Task.NEVER || ++futileWaits == FUTILE_WAITS_MAX) {
                Copy.active.note("a thread waits for the garbage collector, which clears no reference here");
            }
        }
    }

    @Redirects(value = "java.lang.System.gc", inJdk = false)
    public static void collect() {
        Copy.active.heap.collector = Scheduler.current;
    }

    @Follows("java.lang.ref.ReferenceQueue.enqueue")
    public static void noteEnqueued(ReferenceQueue<?> queue, Reference<?> reference) {
        if (Scheduler.isOn()) {
            Copy.active.heap.queueReaders.wakeAll();
        }
    }

    /** The action would otherwise run after the copy's end, in a thread of the JVM. */
    @Redirects("java.lang.ref.Cleaner.register")
    public static Cleaner.Cleanable register(Cleaner cleaner, Object object, Runnable action) {
        return Scheduler.isOn() ? new FutureTask<Void>(action, null)::run : cleaner.register(object, action);
    }

    @Redirects(value = {"java.lang.Runtime.maxMemory", "java.lang.Runtime.totalMemory"}, inJdk = false)
    public static long totalMemory(Runtime runtime) {
        return MEMORY_BYTES;
    }

    @Redirects(value = "java.lang.Runtime.freeMemory", inJdk = false)
    public static long freeMemory(Runtime runtime) {
        return MEMORY_BYTES / 2;
    }

    @Replaces("sun.management.MemoryImpl.getHeapMemoryUsage")
    public static Object usage(Object bean) {
        return Reflection.constructFrom("java.lang.management.MemoryUsage", MEMORY_BYTES,
            MEMORY_BYTES - freeMemory(null), MEMORY_BYTES, MEMORY_BYTES);
    }
}
