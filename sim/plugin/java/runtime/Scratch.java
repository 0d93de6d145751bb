package zksim.runtime;

import java.io.File;
import java.net.InetSocketAddress;
import java.util.Collection;

/**
 * A copy in which the host calls a program's code, in the middle of another copy's step. It has its own static fields,
 * monitors, random numbers and files, so the other copy cannot tell. It has no threads, and must not wait.
 */
public abstract class Scratch extends Copy {
    /** After so many points, an endless loop has to wait, and so fails. */
    private static final int POINTS_MAX = 500_000_000;
    private static final double[] NO_PREEMPTION = {0};

    private final Copy original;

    /** A file of a copy. It follows later writes, and outlives a deletion. */
    public static final class Link {
        private final String path;
        private final Inode inode;

        public Link(Copy owner, String path) {
            this.path = path;
            inode = owner.disk.changed(path);
        }

        public long size() {
            return inode.size();
        }
    }

    public interface Call<T> {
        T run() throws ReflectiveOperationException;
    }

    /** The code needs what a scratch copy lacks. */
    public static final class Unsupported extends Error {
        private static final long serialVersionUID = 1;

        Unsupported(String what) {
            super("it needs " + what);
        }
    }

    protected Scratch(Copy original) {
        super(original.setup);
        this.original = original;
    }

    /** In a probe of the original: makes the call on a disk that has only copies of these files, in this folder. */
    protected final <T> T call(String folder, Collection<Link> files, Call<T> call)
        throws ReflectiveOperationException {
        beginStep(original.now(), original.wall(), 0);
        try {
            polls = -POINTS_MAX;
            disk.clear();
            disk.addFolders(new File(folder));
            files.forEach(file -> disk.add(file.path, file.inode.copy()));
            return Scheduler.callAs(new Task(Thread.currentThread(), this), call);
        } finally {
            original.activate();
        }
    }

    @Override
    protected final double[] preemptions() {
        return NO_PREEMPTION;
    }

    @Override
    protected final void print(String line) { }

    @Override
    protected final void exit(int status) {
        throw new IllegalStateException("the process exits with status " + status);
    }

    @Override
    protected final void uncaught(Throwable error, Thread.UncaughtExceptionHandler handler) {
        throw new Unsupported("a thread");
    }

    @Override
    protected final Error refuse(String what, String remedy) {
        return new Unsupported(what);
    }

    @Override
    protected final void dial(Connection connection, InetSocketAddress address) {
        throw new Unsupported("a connection");
    }

    @Override
    protected final byte[] resolve(String host) {
        return original.resolve(host);
    }

    @Override
    protected final Class<?> define(ClassLoader loader, byte[] bytes) {
        return original.define(loader, bytes);
    }
}
