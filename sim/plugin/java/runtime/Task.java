package zksim.runtime;

import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import jdk.internal.misc.Unsafe;

/** What the scheduler knows of a thread. Only the thread that has the turn touches it. */
public final class Task {
    public static final long NEVER = Long.MAX_VALUE;
    static final Unsafe UNSAFE = Unsafe.getUnsafe();
    private static final long TASK_OF_THREAD = UNSAFE.objectFieldOffset(Thread.class, "zksimAttachment");
    private static final long OWNER_OF_LOCK =
        UNSAFE.objectFieldOffset(AbstractOwnableSynchronizer.class, "exclusiveOwnerThread");

    final Thread thread;
    final Copy copy;
    final Waiters joiners = new Waiters();
    boolean isStarted;
    boolean hasEnded;
    boolean isInterrupted;
    boolean isParked;
    boolean hasPermit;
    /** Above 0 in static initialisers and in the JDK's monitors, where a thread is not preempted. */
    int atomicDepth;
    /** Since its last wait. */
    int polledMillis;
    Monitor wantedMonitor;
    Task joined;

    private long id;
    private boolean isLaunched;
    private boolean isWaiting;
    private long since;
    private long due = NEVER;
    private long waitCount;
    private volatile boolean hasTurn;

    /** The patched Thread implements this. */
    public interface Launchable {
        /** Starts the real thread. */
        void zksimLaunch();
    }

    private Task(Thread thread, Copy copy) {
        this.thread = thread;
        this.copy = copy;
    }

    static Task ofMainThread() {
        Task task = new Task(Thread.currentThread(), null);
        task.isLaunched = true;
        return task;
    }

    static Task of(Thread thread) {
        Task task = (Task) UNSAFE.getReference(java.util.Objects.requireNonNull(thread), TASK_OF_THREAD);
        if (task == null) {
            task = new Task(thread, Copy.active);
            UNSAFE.putReference(thread, TASK_OF_THREAD, task);
        }
        return task;
    }

    public Thread thread() {
        return thread;
    }

    public boolean isWaiting() {
        return isWaiting;
    }

    /** When its latest wait began. */
    public long since() {
        return since;
    }

    /** When its wait ends by itself. */
    public long due() {
        return isWaiting ? due : NEVER;
    }

    /** Waits for monitors and the scheduler's own delays do not count. */
    public long waitCount() {
        return waitCount;
    }

    /** The owner of the monitor or lock that it waits for, or the thread that it joins; otherwise null. */
    public Task awaitedTask() {
        if (wantedMonitor != null) {
            return wantedMonitor.owner();
        }
        if (isParked && LockSupport.getBlocker(thread) instanceof AbstractOwnableSynchronizer lock
            && UNSAFE.getReference(lock, OWNER_OF_LOCK) instanceof Thread owner) {
            return of(owner);
        }
        return joined;
    }

    /** It is drawn late, because the JDK makes some threads only once in a JVM, and never starts them. */
    long id() {
        if (id == 0) {
            id = ++copy.threadIds;
        }
        return id;
    }

    boolean isLaunched() {
        return isLaunched;
    }

    /** Returns at that time or after wake(). The caller tests again what it waits for. */
    public void waitUntil(long time) {
        pauseUntil(time);
        waitCount++;
        polledMillis = 0;
        copy.afterWait(this);
    }

    /** The same, for a wait that the program has not asked for. */
    public void pauseUntil(long time) {
        copy.requireAlive();
        isWaiting = true;
        since = copy.now();
        due = time;
        reschedule();
    }

    void giveWay() {
        if (!copy.ready.isEmpty()) {
            copy.ready.add(this);
            reschedule();
        }
    }

    /** Ends its wait, if it is in one. */
    public void wake() {
        if (isWaiting) {
            isWaiting = false;
            copy.ready.add(this);
        }
    }

    void throwIfInterrupted() throws InterruptedException {
        if (isInterrupted) {
            isInterrupted = false;
            throw new InterruptedException();
        }
    }

    private void reschedule() {
        switchTo(Scheduler.choose(true));
        copy.requireAlive();
    }

    /** Returns when this task has the turn again. */
    void switchTo(Task next) {
        if (next == this) {
            Scheduler.makeCurrent(this);
            return;
        }
        next.giveTurn();
        while (!hasTurn) {
            UNSAFE.park(false, 0);
        }
        hasTurn = false;
    }

    /** The real thread starts only with its first turn, so that no run() needs a hook. */
    void giveTurn() {
        Scheduler.makeCurrent(this);
        if (isLaunched) {
            hasTurn = true;
            UNSAFE.unpark(thread);
        } else {
            isLaunched = true;
            ((Launchable) thread).zksimLaunch();
        }
    }
}
