package zksim.runtime;

/** The stack on which a task runs: that of a real thread, or a continuation. A run is the same with both. */
interface Context {
    /** The patched Thread implements this. */
    interface PatchedThread {
        /** Starts the real thread. */
        void zksimLaunch();

        /** Does what the JVM does when a real thread ends. */
        void zksimExit();

        /** From JDK 21 on, in this real thread: makes the other one the result of currentThread(). */
        void zksimBecome(Thread other);
    }

    /** Makes the context of a task before its first turn. */
    interface Factory {
        Context create(Task task);
    }

    /** The calling real thread waits or ends afterwards. */
    void giveTurn();

    /** In this context: returns when it has the turn again. */
    void switchTo(Context next);

    /** In this context, as its last action. */
    void end();

    /** Returns null if it occupies no real thread now. */
    Thread realThread();

    /** Only outside the simulation. */
    StackTraceElement[] stack();
}
