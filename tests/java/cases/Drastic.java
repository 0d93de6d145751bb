import java.lang.ref.ReferenceQueue;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Asks for arrays that no heap of 1 GiB holds, stops and suspends threads, and waits for the garbage collector. */
final class Drastic {
    private static final int HUGE = 1 << 30;
    private static final Object LOCK = new Object();
    private static final AtomicInteger COUNT = new AtomicInteger();

    private Drastic() { }

    public static void main(String[] arguments) throws Exception {
        allocate();
        try {
            suspend();
            stop();
        } catch (UnsupportedOperationException | NoSuchMethodException removed) {
            assert Runtime.version().feature() >= 20;
        }
        for (int i = 0; i < 2; i++) {
            Thread reader = start(() -> {
                System.gc();
                return new ReferenceQueue<>().remove();
            });
            assert reader.isAlive();
            reader.interrupt();
        }
        System.out.println("all is done");
    }

    private static void allocate() throws Exception {
        for (Callable<?> request : List.<Callable<?>>of(() -> new byte[Integer.MAX_VALUE], () -> new byte[1000 << 20],
            () -> new long[HUGE / 8], () -> new String[HUGE], () -> new int[2][HUGE], () -> new ArrayList<>(HUGE),
            () -> ByteBuffer.allocate(HUGE), () -> new StringBuilder(HUGE), () -> "a".repeat(HUGE),
            () -> Array.newInstance(int.class, HUGE / 4))) {
            try {
                request.call();
                assert false;
            } catch (OutOfMemoryError expected) {
                assert expected.getMessage() != null;
            }
        }
    }

    private static void suspend() throws Exception {
        call(new Thread(), "resume");
        Thread thread = start(() -> {
            call(Thread.currentThread(), "suspend");
            COUNT.set(1);
            Thread.sleep(400);
            return COUNT.getAndSet(2);
        });
        assert COUNT.get() == 0;
        call(thread, "resume");
        Thread.sleep(200);
        call(thread, "suspend");
        Thread.sleep(400);
        assert COUNT.get() == 1;
        call(thread, "resume");
        thread.join();
        assert COUNT.get() == 2;
    }

    private static void stop() throws Exception {
        Thread main = Thread.currentThread();
        for (String kind : List.of("sleep", "wait", "join", "park", "acquire", "spin", "suspend", "stop")) {
            COUNT.set(0);
            Thread thread = start(() -> {
                synchronized (LOCK) {
                    try {
                        block(kind, main);
                    } catch (Error death) {
                        COUNT.set(1);
                        throw death;
                    }
                }
                return null;
            });
            call(thread, "stop");
            thread.join();
            assert COUNT.get() == 1 : kind;
        }
        Thread unborn = new Thread(COUNT::incrementAndGet);
        call(unborn, "stop");
        unborn.start();
        unborn.join();
        assert COUNT.get() == 1;
    }

    private static void block(String kind, Thread main) throws Exception {
        switch (kind) {
            case "sleep" -> Thread.sleep(HUGE);
            case "wait" -> LOCK.wait();
            case "join" -> main.join();
            case "park" -> LockSupport.park();
            case "acquire" -> new Semaphore(0).acquire();
            case "spin" -> {
                while (COUNT.get() == 0) {
                    Thread.onSpinWait();
                }
            }
            default -> call(Thread.currentThread(), kind);
        }
    }

    /** Later JDKs lack these methods. */
    private static void call(Thread thread, String method) throws Exception {
        try {
            Thread.class.getMethod(method).invoke(thread);
        } catch (java.lang.reflect.InvocationTargetException wrapped) {
            if (wrapped.getCause() instanceof Error error) {
                throw error;
            }
            throw (Exception) wrapped.getCause();
        }
    }

    private static Thread start(Callable<?> body) throws InterruptedException {
        Thread thread = new Thread(() -> {
            try {
                body.call();
            } catch (Exception error) {
                assert error instanceof InterruptedException : error;
            }
        });
        thread.start();
        Thread.sleep(100);
        return thread;
    }
}
