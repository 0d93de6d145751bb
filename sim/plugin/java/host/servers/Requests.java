package zksim.host.servers;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.function.LongSupplier;
import zksim.runtime.Connection;

/** The open requests of one client's connection. They follow from its bytes, so the server need not have read them. */
final class Requests {
    private static final int PING = 11;
    private static final int CREATE_SESSION = -10;

    private final int id;
    private final Connection connection;
    private final Queue<Open> open = new ArrayDeque<>();
    private final Frames in = new Frames();
    private final Frames out = new Frames();

    /** `number` counts the requests of all connections. `end` is a position in the stream. */
    record Open(long number, int connection, int xid, int opcode, long end) { }

    /** Cuts a stream into frames, and keeps the length and the first two numbers of each. */
    private static final class Frames {
        private final ByteBuffer head = ByteBuffer.allocate(3 * Integer.BYTES);
        private long start;
        private long position;

        void take(byte[] bytes, Runnable afterFrame) {
            for (int at = 0; at < bytes.length;) {
                long done = position - start;
                int count = 1;
                if (done < head.capacity()) {
                    head.put((int) done, bytes[at]);
                } else {
                    count = (int) Math.min(bytes.length - at, length() - done);
                }
                at += count;
                position += count;
                if (position - start == length()) {
                    afterFrame.run();
                    start = position;
                }
            }
        }

        private long length() {
            return Integer.BYTES + Integer.toUnsignedLong(head.getInt(0));
        }

        /** The handshake has no header. */
        int xid() {
            return start == 0 ? 0 : head.getInt(Integer.BYTES);
        }

        int opcode() {
            return start == 0 ? CREATE_SESSION : head.getInt(2 * Integer.BYTES);
        }
    }

    Requests(int id, Connection connection) {
        this.id = id;
        this.connection = connection;
    }

    void receive(byte[] bytes, LongSupplier numbers) {
        in.take(bytes, () -> {
            if (in.opcode() != PING) {
                open.add(new Open(numbers.getAsLong(), id, in.xid(), in.opcode(), in.position));
            }
        });
    }

    void send(byte[] bytes) {
        out.take(bytes, () -> {
            for (Iterator<Open> requests = open.iterator(); requests.hasNext();) {
                if (requests.next().xid == out.xid()) {
                    requests.remove();
                    return;
                }
            }
        });
    }

    /** Returns null if all have their answers. */
    Open oldest() {
        return open.peek();
    }

    boolean isUnread(Open request) {
        return request.end > in.position - connection.available();
    }
}
