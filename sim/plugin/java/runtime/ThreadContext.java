package zksim.runtime;

/** Runs a task in its own real thread, which sleeps while the task lacks the turn. */
final class ThreadContext implements Context {
    private final Task task;
    private boolean isLaunched;
    private volatile boolean hasTurn;

    ThreadContext(Task task) {
        this.task = task;
        isLaunched = task.thread == Thread.currentThread();
    }

    /** The real thread starts only with its first turn, so that no run() needs a hook. */
    @Override
    public void giveTurn() {
        Scheduler.makeCurrent(task);
        if (isLaunched) {
            hasTurn = true;
            Task.UNSAFE.unpark(task.thread);
        } else {
            isLaunched = true;
            ((PatchedThread) task.thread).zksimLaunch();
        }
    }

    @Override
    public void switchTo(Context next) {
        next.giveTurn();
        while (!hasTurn) {
            Task.UNSAFE.park(false, 0);
        }
        hasTurn = false;
    }

    @Override
    public void end() {
        Scheduler.choose(false).context().giveTurn();
    }

    @Override
    public Thread realThread() {
        return task.thread;
    }

    @Override
    public StackTraceElement[] stack() {
        return task.thread.getStackTrace();
    }
}
