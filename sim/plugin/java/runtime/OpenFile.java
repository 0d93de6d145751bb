package zksim.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** An open file in memory. It is also the channel of the stream that has opened it. */
final class OpenFile extends FileChannel {
    private static final int TRANSFER_BYTES = 65_536;

    final Inode inode;
    long offset;

    private final boolean writes;
    private final boolean appends;
    private boolean hasLock;

    OpenFile(Inode inode, boolean writes, boolean appends) {
        this.inode = inode;
        this.writes = writes;
        this.appends = appends;
        offset = appends ? inode.size() : 0;
    }

    /** For streams, which an interrupt does not close. */
    int get(ByteBuffer into) throws IOException {
        if (inode.isDirectory()) {
            throw new IOException("Is a directory");
        }
        int count = inode.read(into, offset);
        offset += Math.max(count, 0);
        return count;
    }

    int put(ByteBuffer from) throws IOException {
        if (!writes) {
            throw new NonWritableChannelException();
        }
        offset = appends ? inode.size() : offset;
        int first = from.position();
        try {
            return inode.write(from, offset);
        } finally { // a full disk takes a part
            offset += from.position() - first;
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return usable().get(into);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return usable().inode.read(into, position);
    }

    @Override
    public long read(ByteBuffer[] into, int first, int length) throws IOException {
        long start = offset;
        for (int i = first; i < first + length; i++) {
            if (read(into[i]) < 0 && offset == start) {
                return -1;
            }
        }
        return offset - start;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        return usable().put(from);
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        return usable().inode.write(from, position);
    }

    @Override
    public long write(ByteBuffer[] from, int first, int length) throws IOException {
        long count = 0;
        for (int i = first; i < first + length; i++) {
            count += write(from[i]);
        }
        return count;
    }

    @Override
    public long position() throws IOException {
        return usable().offset;
    }

    @Override
    public FileChannel position(long position) throws IOException {
        usable().offset = position;
        return this;
    }

    @Override
    public long size() throws IOException {
        return usable().inode.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        inode.resize(Math.min(size, size()));
        offset = Math.min(offset, size);
        return this;
    }

    @Override
    public void force(boolean withMetadata) throws IOException {
        usable().inode.sync();
        usable();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(count, size()));
        read(buffer, position);
        return target.write(buffer.flip());
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(TRANSFER_BYTES);
        long done = 0;
        while (done < count && source.read(buffer.clear().limit((int) Math.min(TRANSFER_BYTES, count - done))) > 0) {
            done += write(buffer.flip(), position + done);
        }
        return done;
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw Refusals.refuseUseOfFile("mapping a file that was written");
    }

    @Override
    public FileLock tryLock(long position, long size, boolean isShared) throws IOException {
        return lock(position, size, isShared);
    }

    /** No other process has this file. A lock covers all of it. */
    @Override
    public FileLock lock(long position, long size, boolean isShared) throws IOException {
        if (usable().inode.isLocked) {
            throw new OverlappingFileLockException();
        }
        hasLock = true;
        inode.isLocked = true;
        return new FileLock(this, position, size, isShared) {
            @Override
            public boolean isValid() {
                return hasLock;
            }

            @Override
            public void release() {
                unlock();
            }
        };
    }

    @Override
    protected void implCloseChannel() {
        unlock();
    }

    private void unlock() {
        inode.isLocked &= !hasLock;
        hasLock = false;
    }

    /** As in the JDK, an interrupt closes the channel. */
    private OpenFile usable() throws IOException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        if (Scheduler.current.isInterrupted) {
            close();
            throw new ClosedByInterruptException();
        }
        return this;
    }
}
