package zksim.host.servers;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The requests of zksim and their answers. sim/plugin/apache/jvm.h describes them, and has the same two lists. */
final class Wire {
    static final byte[] NOTHING = {};
    private static final int BUFFER_BYTES = 65_536;
    private static final int ITEM_BYTES = 28;
    private static final Input[] INPUTS = Input.values();

    private final DataInputStream in =
        new DataInputStream(new BufferedInputStream(new FileInputStream(FileDescriptor.in), BUFFER_BYTES));
    private final OutputStream out = new FileOutputStream(FileDescriptor.out);
    private ByteBuffer answer = ByteBuffer.allocate(BUFFER_BYTES).position(Integer.BYTES);

    enum Input {
        OPEN, CHANGES, PLACES, TREE, STALL, BOOT, ACCEPTED, CONNECTED, RECEIVED, DISCONNECTED, DEADLINE, TASK, SYNCED
    }

    enum Output {
        DIAL, CLOSE, SEND, LISTEN, CREATE, APPEND, RESIZE, SYNC, RENAME, DELETE, NO_ROOM, OBSERVE, UNFIT_HOOK, WAITS,
        LOG, EXIT, PROBLEM, RESULT
    }

    /** What each request has. `rest` follows. */
    static final class Request {
        final Input input;
        final int server;
        final long monotonic;
        final long wall;
        final long seed;
        final boolean isDiskFull;
        final boolean isBacklog;
        final int subject;
        /** Null if they have not changed. */
        final String holds;
        final ByteBuffer rest;

        private Request(ByteBuffer bytes) {
            input = INPUTS[bytes.getInt()];
            server = bytes.getInt();
            monotonic = bytes.getLong();
            wall = bytes.getLong();
            seed = bytes.getLong();
            isDiskFull = bytes.get() != 0;
            isBacklog = bytes.get() != 0;
            subject = bytes.getInt();
            rest = bytes;
            boolean hasHolds = bytes.getInt(bytes.position()) >= 0;
            String text = takeText();
            holds = hasHolds ? text : null;
        }

        byte[] takeBytes() {
            byte[] bytes = new byte[Math.max(0, rest.getInt())];
            rest.get(bytes);
            return bytes;
        }

        String takeText() {
            return new String(takeBytes(), StandardCharsets.UTF_8);
        }
    }

    static byte[] bytesOf(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    Request read() {
        try {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            return new Request(ByteBuffer.wrap(bytes));
        } catch (IOException zksimHasEnded) {
            Runtime.getRuntime().halt(0);
            throw new AssertionError(zksimHasEnded);
        }
    }

    /** Adds an item to the answer. */
    void add(Output output, long first, long second, String text, byte[] bytes) {
        byte[] words = text.isEmpty() ? NOTHING : bytesOf(text);
        int size = ITEM_BYTES + words.length + bytes.length;
        if (size > answer.remaining()) {
            answer = ByteBuffer.allocate(2 * answer.capacity() + size).put(answer.flip());
        }
        answer.putInt(output.ordinal()).putLong(first).putLong(second);
        answer.putInt(words.length).put(words).putInt(bytes.length).put(bytes);
    }

    /** Ends the answer. */
    void send() {
        try {
            out.write(answer.putInt(0, answer.position() - Integer.BYTES).array(), 0, answer.position());
        } catch (IOException zksimHasEnded) {
            Runtime.getRuntime().halt(0);
        }
        answer.position(Integer.BYTES);
    }
}
