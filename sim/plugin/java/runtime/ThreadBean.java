package zksim.runtime;

import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import zksim.runtime.Hook.Redirects;
import zksim.runtime.Hook.Replaces;

/** Lets ThreadMXBean describe the platform threads of one copy. The JDK still checks the arguments. */
public final class ThreadBean {
    private static final String BEAN = "sun.management.ThreadImpl.";
    private static final String INFO = "java.lang.management.ThreadInfo";
    /** The bits of JVMTI, in the order of Thread.State. */
    private static final int[] STATES = {0, 0x4, 0x400, 0x10, 0x20, 0x2};

    private long started;
    private int live;
    private int peak;
    private boolean measuresCpu = true;
    private boolean measuresMemory = true;
    private boolean measuresContention;

    ThreadBean() { }

    void add(Task task) {
        if (!task.isVirtual) {
            started++;
            peak = Math.max(peak, ++live);
        }
    }

    void remove(Task task) {
        live -= task.isVirtual ? 0 : 1;
    }

    private static Stream<Task> tasks() {
        return Copy.active.tasks.stream().filter(task -> task.isAlive() && !task.isVirtual);
    }

    /** The id 0 stands for the caller. Returns null if there is no such thread. */
    private static Task find(long id) {
        return tasks().filter(task -> id == 0 ? task == Scheduler.current : task.id() == id).findFirst().orElse(null);
    }

    @Redirects(BEAN + "getThreads")
    public static Thread[] threads() {
        Scheduler.poll();
        return tasks().map(Task::thread).toArray(Thread[]::new);
    }

    @Replaces(BEAN + "getThreadCount")
    public static int count(Object bean) {
        return threads().length;
    }

    @Replaces(BEAN + "getDaemonThreadCount")
    public static int daemonCount(Object bean) {
        return (int) Arrays.stream(threads()).filter(Thread::isDaemon).count();
    }

    @Replaces(BEAN + "getTotalStartedThreadCount")
    public static long startedCount(Object bean) {
        return Copy.active.threadBean.started;
    }

    @Replaces(BEAN + "getPeakThreadCount")
    public static int peakCount(Object bean) {
        return Copy.active.threadBean.peak;
    }

    @Replaces(BEAN + "resetPeakThreadCount")
    public static void resetPeak(Object bean) {
        Copy.active.threadBean.peak = count(bean);
    }

    @Replaces(BEAN + "isThreadCpuTimeEnabled")
    public static boolean measuresCpu(Object bean) {
        return Copy.active.threadBean.measuresCpu;
    }

    @Replaces(BEAN + "setThreadCpuTimeEnabled")
    public static void measureCpu(Object bean, boolean isOn) {
        Copy.active.threadBean.measuresCpu = isOn;
    }

    @Replaces(BEAN + "isThreadAllocatedMemoryEnabled")
    public static boolean measuresMemory(Object bean) {
        return Copy.active.threadBean.measuresMemory;
    }

    @Replaces(BEAN + "setThreadAllocatedMemoryEnabled")
    public static void measureMemory(Object bean, boolean isOn) {
        Copy.active.threadBean.measuresMemory = isOn;
    }

    @Replaces(BEAN + "isThreadContentionMonitoringEnabled")
    public static boolean measuresContention(Object bean) {
        return Copy.active.threadBean.measuresContention;
    }

    @Replaces(BEAN + "setThreadContentionMonitoringEnabled")
    public static void measureContention(Object bean, boolean isOn) {
        Copy.active.threadBean.measuresContention = isOn;
    }

    /** Only polling takes simulated time. The result is rounded up, because no real thread has the time 0. */
    @Redirects({BEAN + "getThreadTotalCpuTime0", BEAN + "getThreadUserCpuTime0"})
    public static long cpuTime(long id) {
        Scheduler.poll();
        Task task = find(id);
        return task == null ? -1 : (task.cpuMillis + 1) * Clocks.NANOS_PER_MILLISECOND;
    }

    @Redirects({BEAN + "getThreadTotalCpuTime1", BEAN + "getThreadUserCpuTime1"})
    public static void cpuTimes(long[] ids, long[] into) {
        Arrays.setAll(into, i -> cpuTime(ids[i]));
    }

    @Redirects(BEAN + "getTotalThreadAllocatedMemory?")
    public static long allocatedBytes() {
        Copy.active.note("ThreadMXBean counts no allocated bytes");
        return 0;
    }

    @Redirects(BEAN + "getThreadAllocatedMemory0")
    public static long allocatedBytes(long id) {
        return find(id) == null ? -1 : allocatedBytes();
    }

    @Redirects(BEAN + "getThreadAllocatedMemory1")
    public static void allocatedBytes(long[] ids, long[] into) {
        Arrays.setAll(into, i -> allocatedBytes(ids[i]));
    }

    @Redirects(BEAN + "findMonitorDeadlockedThreads0")
    public static Thread[] deadlockedOnMonitors() {
        return inCycles(task -> task.wantedMonitor != null);
    }

    @Redirects(BEAN + "findDeadlockedThreads0")
    public static Thread[] deadlocked() {
        return inCycles(task -> task.joined == null);
    }

    private static Thread[] inCycles(Predicate<Task> counts) {
        Scheduler.poll();
        Thread[] found = tasks().filter(first -> !first.cycle(counts).isEmpty())
            .map(Task::thread).toArray(Thread[]::new);
        return found.length == 0 ? null : found;
    }

    @Redirects(BEAN + "getThreadInfo1")
    public static void describe(long[] ids, int depth, Object into) {
        Scheduler.poll();
        Arrays.setAll((Object[]) into, i -> infoOf(find(ids[i]), depth, false, false));
    }

    @Redirects(BEAN + "dumpThreads0")
    public static Object dump(long[] ids, boolean withMonitors, boolean withLocks, int depth)
        throws ClassNotFoundException {
        Scheduler.poll();
        Stream<Task> wanted = ids == null ? tasks() : Arrays.stream(ids).mapToObj(ThreadBean::find);
        return wanted.map(task -> infoOf(task, depth, withMonitors, withLocks)).toList()
            .toArray((Object[]) Array.newInstance(Class.forName(INFO), 0));
    }

    private static Object infoOf(Task task, int depth, boolean withMonitors, boolean withLocks) {
        if (task == null) {
            return null;
        }
        Copy copy = task.copy;
        copy.note("ThreadInfo lacks contention statistics, locks' hashes and frames, and uncontended synchronizers");
        copy.monitors.inflate(Scheduler.current);
        Object lock = lockOf(task);
        Task owner = task.isParked ? task.awaitedTask() : copy.monitors.ownerOf(lock);
        Object[] monitors = withMonitors ? copy.monitors.select(one -> one.owner() == task).toArray() : new Object[0];
        int[] frames = new int[monitors.length];
        Arrays.fill(frames, -1);
        Object[] locks = !withLocks ? new Object[0] : tasks().filter(one -> one.isParked && one.awaitedTask() == task)
            .map(ThreadBean::lockOf).distinct().toArray();
        return Reflection.constructFrom(INFO, task.thread, STATES[task.state().ordinal()], lock,
            owner == null ? null : owner.thread, 0L, -1L, task.waitCount(), -1L, stackOf(task, depth), monitors, frames,
            locks);
    }

    private static Object lockOf(Task task) {
        if (task.isParked) {
            return LockSupport.getBlocker(task.thread);
        }
        if (task.joined != null) {
            return task.joined.thread;
        }
        List<Object> awaited = task.copy.monitors.select(monitor -> monitor.isAwaitedBy(task));
        return awaited.isEmpty() ? null : awaited.get(0);
    }

    /** A negative depth is no limit. */
    private static StackTraceElement[] stackOf(Task task, int depth) {
        return depth == 0 ? new StackTraceElement[0] : Arrays.stream(task.thread.getStackTrace())
            .dropWhile(frame -> task == Scheduler.current && !BEAN.equals(frame.getClassName() + "."))
            .filter(frame -> !frame.getClassName().startsWith("zksim.runtime."))
            .limit(depth < 0 ? Integer.MAX_VALUE : depth).toArray(StackTraceElement[]::new);
    }
}
