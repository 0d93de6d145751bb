package zksim.runtime;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Deque;
import jdk.internal.vm.Continuation;
import jdk.internal.vm.ContinuationScope;
import jdk.internal.vm.annotation.ChangesCurrentThread;
import jdk.internal.vm.annotation.Hidden;

/**
 * Runs a task as a continuation, so that a switch needs no kernel. Build leaves this class out before JDK 21.
 *
 * <p>One real thread, a carrier, runs the continuations in turn. Below a native frame, and on JDK 21 in a real monitor,
 * a continuation is pinned to its carrier. It then waits as a real thread does, and another carrier goes on.
 */
final class ContinuationContext extends Continuation implements Context {
    private static final ContinuationScope SCOPE = new ContinuationScope("zksim");
    private static final Deque<Carrier> IDLE = new ArrayDeque<>();

    /** It gets the turn after the continuation that has just yielded. */
    private static Context successor;

    private final Task task;
    /** While it runs or is pinned. */
    private Carrier carrier;

    /** Task finds this class by its name. */
    static final class Maker implements Factory {
        private final long holder = Task.UNSAFE.objectFieldOffset(Thread.class, "holder");
        private final long stackSize;

        Maker() throws ClassNotFoundException {
            Class.forName("java.lang.VirtualThread"); // it starts a thread, which run() would do in the simulation
            stackSize = Task.UNSAFE.objectFieldOffset(Class.forName("java.lang.Thread$FieldHolder"), "stackSize");
        }

        /** A carrier's stack has the default size. */
        @Override
        public Context create(Task task) {
            boolean hasOwnSize = Task.UNSAFE.getLong(Task.UNSAFE.getReference(task.thread, holder), stackSize) > 0;
            return hasOwnSize ? new ThreadContext(task) : new ContinuationContext(task);
        }
    }

    /** What the JVM does in a real thread. */
    private record Body(Thread thread) implements Runnable {
        @Hidden
        @Override
        public void run() {
            try {
                thread.run();
            } catch (Throwable error) {
                try {
                    Threads.dispatch(thread, error);
                } catch (Throwable ofHandler) {
                    // The JVM ignores it too.
                }
            }
            ((PatchedThread) thread).zksimExit();
        }
    }

    private static final class Carrier extends Thread {
        private volatile Context given;

        Carrier() {
            super(Scheduler.mainTask().thread.getThreadGroup(), null, "carrier", 0, false);
        }

        @Hidden
        @Override
        public void run() {
            try {
                while (true) {
                    Context next = await();
                    while (next instanceof ContinuationContext context && context.carrier == null) {
                        next = carry(context);
                    }
                    IDLE.push(this);
                    next.giveTurn();
                }
            } catch (RuntimeException | Error fatal) { // no other thread would ever get the turn
                Scheduler.stepOut();
                fatal.printStackTrace(new PrintStream(new FileOutputStream(FileDescriptor.err)));
                Runtime.getRuntime().halt(1);
            }
        }

        /** Returns the context that has the next turn. */
        @Hidden
        @ChangesCurrentThread
        private Context carry(ContinuationContext context) {
            PatchedThread self = (PatchedThread) (Thread) this;
            context.carrier = this;
            Scheduler.makeCurrent(context.task);
            self.zksimBecome(context.task.thread);
            context.run();
            self.zksimBecome(this);
            context.carrier = null;
            return context.isDone() ? Scheduler.choose(true).context() : successor;
        }

        private Context await() {
            while (given == null) {
                Task.UNSAFE.park(false, 0);
            }
            Context context = given;
            given = null;
            return context;
        }
    }

    private ContinuationContext(Task task) {
        super(SCOPE, new Body(task.thread));
        this.task = task;
    }

    @Override
    public void giveTurn() {
        Carrier chosen = carrier != null ? carrier : IDLE.poll();
        if (chosen == null) {
            chosen = new Carrier();
            chosen.start();
        }
        chosen.given = this;
        Task.UNSAFE.unpark(chosen);
    }

    @Override
    public void switchTo(Context next) {
        successor = next;
        if (!Continuation.yield(SCOPE)) {
            next.giveTurn();
            carrier.await();
            Scheduler.makeCurrent(task);
        }
    }

    /** This lets yield() return false. The inherited method throws. */
    @Override
    protected void onPinned(Pinned reason) { }

    /** The carrier chooses the next task when the body has returned. */
    @Override
    public void end() { }

    @Override
    public Thread realThread() {
        return carrier;
    }

    @Override
    public StackTraceElement[] stack() {
        if (task.thread == Thread.currentThread()) {
            return new Throwable().getStackTrace();
        }
        return carrier == null ? getStackTrace() : carrier.getStackTrace();
    }
}
