import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.ReentrantLock;

/** Clocks, chance and memory answer as in a real JVM. */
final class SameJvm extends Answers {
    private static boolean isNow(long millis) {
        return Math.abs(millis - System.currentTimeMillis()) < 60_000;
    }

    static void clocks() throws IOException {
        Path path = Files.createTempDirectory(Path.of("."), "case").resolve("new.zip");
        try (FileSystem zip = FileSystems.newFileSystem(path, Map.of("create", "true"))) {
            print(() -> isNow(Calendar.getInstance().getTimeInMillis()),
                () -> isNow(Files.getLastModifiedTime(Files.writeString(zip.getPath("a"), "")).toMillis()));
        }
    }

    static void seededGenerator() throws Exception {
        SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
        random.setSeed(7);
        print(random::nextLong);
    }

    static void references() {
        ReferenceQueue<Object> queue = new ReferenceQueue<>();
        WeakReference<Object> reference = new WeakReference<>(queue, queue);
        FutureTask<Boolean> reader = inThread(() -> queue.remove() == reference);
        print(() -> queue.remove(5), reference::enqueue, reader::get);
    }

    static void daemonThatCollects() throws InterruptedException {
        FutureTask<Object> cleaning = new FutureTask<>(() -> {
            System.gc();
            return new ReferenceQueue<>().remove();
        });
        Thread cleaner = new Thread(cleaning);
        cleaner.setDaemon(true);
        cleaner.start();
        Thread.sleep(50);
        print(cleaning::isDone);
    }

    static void stopAfterTheEnd() throws InterruptedException {
        Thread ended = new Thread();
        ended.start();
        ended.join();
        print(() -> Thread.class.getMethod("stop").invoke(ended));
    }

    static void loopsThatPoll() throws Exception {
        Path flag = Files.createTempDirectory(Path.of("."), "case").resolve("flag");
        Thread spinner = new Thread() {
            @Override
            public void run() {
                while (!isInterrupted()) {
                    continue;
                }
                flag.toFile().mkdir();
            }
        };
        spinner.start();
        Thread.sleep(2);
        spinner.interrupt();
        while (!Files.exists(flag)) {
            continue;
        }
        print(() -> Files.isDirectory(flag));
    }

    static void heapLimit() {
        long limit = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getMax();
        print(() -> limit == Runtime.getRuntime().maxMemory());
    }

    static void cpuTimes() {
        ThreadMXBean bean = ManagementFactory.getThreadMXBean();
        long first = bean.getCurrentThreadCpuTime();
        while (bean.getThreadCpuTime(Thread.currentThread().getId()) == first) {
            continue;
        }
        print(() -> first > 0, () -> bean.getThreadUserTime(999_999), () -> bean.getThreadCpuTime(-1),
            does(() -> bean.setThreadCpuTimeEnabled(false)), bean::getCurrentThreadCpuTime);
    }

    static void deadlockSearch() throws InterruptedException {
        ThreadMXBean bean = ManagementFactory.getThreadMXBean();
        ReentrantLock lock = new ReentrantLock();
        Thread parked = new Thread(() -> {
            synchronized (lock) {
                of(does(lock::lockInterruptibly));
            }
        }, "parked");
        Thread blocked = new Thread(() -> {
            lock.lock();
            parked.start();
            while (parked.getState() != Thread.State.WAITING) {
                Thread.yield();
            }
            synchronized (lock) {
                lock.unlock();
            }
        }, "blocked");
        long started = bean.getTotalStartedThreadCount();
        blocked.start();
        for (int i = 0; i < 300 && bean.findDeadlockedThreads() == null; i++) {
            Thread.sleep(10);
        }
        print(() -> bean.findDeadlockedThreads().length, bean::findMonitorDeadlockedThreads,
            () -> bean.getTotalStartedThreadCount() >= started + 2, () -> bean.getPeakThreadCount() >= 3,
            () -> bean.getThreadCount() > bean.getDaemonThreadCount() + 2,
            () -> Arrays.stream(bean.getAllThreadIds()).anyMatch(id -> id == parked.getId()),
            () -> Arrays.toString(bean.dumpAllThreads(true, true)).contains("SameJvm.deadlockSearch"));
        for (ThreadInfo info : bean.getThreadInfo(new long[] {parked.getId(), blocked.getId()}, true, true, 1)) {
            print(() -> info.getThreadName() + " " + info.getThreadState() + " " + info.getLockOwnerName(),
                () -> info.getLockInfo().getClassName(), () -> info.getLockedSynchronizers().length,
                () -> info.getStackTrace().length,
                () -> bean.getThreadInfo(new long[] {info.getThreadId()}, true, false)[0].getLockedMonitors().length);
        }
        print(does(parked::interrupt), does(blocked::join), () -> bean.getThreadInfo(blocked.getId()));
    }
}
