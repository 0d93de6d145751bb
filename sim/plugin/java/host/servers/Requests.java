package zksim.host.servers;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import zksim.runtime.Connection;

/** The open requests of one client's connection. They follow from its bytes, so the server need not have read them. */
final class Requests {
    private static final int PING = 11;
    private static final int CREATE_SESSION = -10;
    private static final int SASL = 102;
    private static final int NOT_READ_ONLY = -119;

    private final int id;
    private final Connection connection;
    private final Queue<Open> open = new ArrayDeque<>();
    private final Frames in = new Frames();
    private final Frames out = new Frames();

    /** `number` counts the requests of all connections. `end` is a position in the stream. */
    record Open(long number, int connection, int xid, int opcode, long end) { }

    /** An answer that was not due. `overtaken` is the last request that it passed, or null if nobody asked for it. */
    record Undue(int xid, Open overtaken) { }

    /** Cuts a stream into frames, and keeps the length and the header of each. */
    private static final class Frames {
        private final ByteBuffer head = ByteBuffer.allocate(3 * Integer.BYTES + Long.BYTES);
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

        /** Apache refuses some requests before it queues them. Only a read-only server names a zxid then. */
        boolean isEarlyRefusal() {
            int error = head.getInt(2 * Integer.BYTES + Long.BYTES);
            return error == NOT_READ_ONLY || error != 0 && head.getLong(2 * Integer.BYTES) <= 0;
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

    /** Only positive xids have an order. The others belong to events, and to what a library sends by itself. */
    void send(byte[] bytes, Consumer<Undue> undue) {
        out.take(bytes, () -> {
            Open overtaken = null;
            for (Iterator<Open> requests = open.iterator(); requests.hasNext();) {
                Open request = requests.next();
                if (request.xid == out.xid()) {
                    requests.remove();
                    if (overtaken != null && request.xid > 0 && request.opcode != SASL && !out.isEarlyRefusal()) {
                        undue.accept(new Undue(request.xid, overtaken));
                    }
                    return;
                }
                overtaken = request.xid > 0 ? request : overtaken;
            }
            if (out.xid() > 0) {
                undue.accept(new Undue(out.xid(), null));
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
