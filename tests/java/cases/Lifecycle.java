import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** What the JDK specifies for threads. It prints the same in a real JVM. The argument is a number of threads. */
public final class Lifecycle {
    private static final StringBuilder SAID = new StringBuilder();

    private Lifecycle() { }

    private interface Action {
        void run() throws InterruptedException;
    }

    public static void main(String[] arguments) throws InterruptedException {
        endNotifies();
        states();
        groups();
        badArguments();
        largeStack();
        crowd(Integer.parseInt(arguments[0]));
        Thread main = Thread.currentThread();
        start(() -> {
            awaitEnd(main);
            say("main has ended", main.getState(), Thread.getAllStackTraces().containsKey(main));
            System.out.println(SAID);
            System.exit(Integer.getInteger("status", 0));
        });
    }

    private static void say(Object... words) {
        SAID.append(Arrays.toString(words));
    }

    private static void attempt(Action action) {
        try {
            action.run();
        } catch (InterruptedException | IllegalArgumentException problem) {
            say(problem.getClass().getSimpleName());
        }
    }

    private static Thread start(Action action) {
        Thread thread = new Thread(() -> attempt(action));
        thread.start();
        return thread;
    }

    private static void awaitEnd(Thread thread) throws InterruptedException {
        synchronized (thread) {
            while (thread.isAlive()) {
                thread.wait();
            }
        }
    }

    private static void endNotifies() throws InterruptedException {
        Thread worker = new Thread(() -> { });
        synchronized (worker) {
            worker.start();
            Thread.sleep(50);
            say("the end needs the monitor", worker.isAlive());
            awaitEnd(worker);
        }
        say(worker.getState(), worker.getThreadGroup(), worker.getStackTrace().length);
    }

    private static void states() throws InterruptedException {
        Object lock = new Object();
        Thread waiter = start(() -> {
            synchronized (lock) {
                lock.wait();
            }
            while (!Thread.currentThread().isInterrupted()) {
                continue;
            }
            Thread.sleep(1);
        });
        while (waiter.getState() != Thread.State.WAITING) {
            continue;
        }
        synchronized (lock) {
            lock.notifyAll();
            say("notified", waiter.getState());
        }
        Thread.sleep(20);
        waiter.interrupt();
        waiter.join();
    }

    private static void groups() throws InterruptedException {
        ThreadGroup outer = new ThreadGroup("outer") {
            @Override
            public void uncaughtException(Thread thread, Throwable error) {
                say("the outer group handles it");
            }
        };
        Thread member = new Thread(new ThreadGroup(outer, "inner"), () -> {
            Thread[] found = {null, Thread.currentThread()};
            say(outer.enumerate(found, false), outer.enumerate(found, true), outer.enumerate(found), found[1] != null);
            throw new IllegalStateException();
        });
        member.start();
        member.join();
        say(outer.getParent().getName(), outer.getParent().getParent().getName());
    }

    private static void badArguments() {
        attempt(() -> Thread.sleep(1, -1));
        attempt(() -> Thread.currentThread().join(1, 1_000_000));
        attempt(() -> Thread.currentThread().start());
    }

    private static int depth(int rest) {
        return rest == 0 ? 0 : depth(rest - 1) + 1;
    }

    private static void largeStack() throws InterruptedException {
        Thread deep = new Thread(null, () -> say("depth", depth(200_000)), "deep", 64 << 20);
        deep.start();
        deep.join();
    }

    /** All threads have a deadline, and then want one monitor whose owner gives way. */
    private static void crowd(int count) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(count);
        List<Integer> early = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int millis = 100 + i * 7 % 100;
            start(() -> {
                long due = System.nanoTime() + millis * 1_000_000L;
                Thread.sleep(millis);
                synchronized (early) {
                    Thread.yield();
                    if (System.nanoTime() < due) {
                        early.add(millis);
                    }
                }
                done.countDown();
            });
        }
        done.await();
        say("woken early", early);
    }
}
