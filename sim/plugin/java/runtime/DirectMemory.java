package zksim.runtime;

import jdk.internal.access.SharedSecrets;
import zksim.runtime.Hook.Replaces;

/** Lets the JDK free direct buffers when they have reached their limit, and report that limit if it cannot. */
public final class DirectMemory {
    private DirectMemory() { }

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
}
