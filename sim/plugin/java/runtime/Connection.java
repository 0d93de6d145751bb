package zksim.runtime;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import java.util.Queue;

/** A copy's end of a TCP connection. A write never waits. */
public final class Connection extends Endpoint {
    /** Null until it dials. */
    InetSocketAddress remote;

    private final Queue<ByteBuffer> received = new ArrayDeque<>();
    private Peer peer;
    private boolean isAccepted;
    private boolean isConnected;
    /** The peer has closed or refused it. */
    private boolean isOver;

    /** The other end: zksim's network, or another connection of this copy. */
    public interface Peer {
        void take(byte[] bytes);

        void hangUp();
    }

    Connection() { }

    // What the other end does

    /** Another machine has dialled a port at which the active copy listens. */
    public static Connection arrive(InetSocketAddress from, int port) {
        Connection connection = new Connection();
        connection.remote = from;
        connection.local = new InetSocketAddress(Copy.active.setup.address(), port);
        connection.isConnected = true;
        Copy.active.ports.openAt(port).arrive(connection);
        return connection;
    }

    public void attach(Peer other) {
        peer = other;
    }

    public void accepted() {
        isAccepted = true;
        waiters.wakeAll();
    }

    public void receive(byte[] bytes) {
        received.add(ByteBuffer.wrap(bytes));
        waiters.wakeAll();
    }

    public void ended() {
        isOver = true;
        waiters.wakeAll();
    }

    // What this end does

    void dial(InetSocketAddress address) {
        Copy copy = Copy.active;
        copy.requireAlive();
        remote = address;
        local = new InetSocketAddress(copy.setup.address(), copy.ports.nextFree());
        Listener listener = copy.ports.listenerAt(address);
        if (listener == null) {
            copy.dial(this, address);
            return;
        }
        Connection other = new Connection();
        other.remote = local;
        other.local = remote;
        other.isConnected = true;
        join(other);
        other.join(this);
        listener.arrive(other);
    }

    private void join(Connection other) {
        accepted();
        attach(new Peer() {
            @Override
            public void take(byte[] bytes) {
                other.receive(bytes);
            }

            @Override
            public void hangUp() {
                other.ended();
            }
        });
    }

    /** Returns false while the peer has not answered. */
    boolean finishConnect() throws ConnectException {
        if (isOver && !isAccepted) {
            throw new ConnectException("Connection refused");
        }
        isConnected = isAccepted;
        return isConnected;
    }

    boolean isConnected() {
        return isConnected;
    }

    int available() {
        return received.isEmpty() ? 0 : received.element().remaining();
    }

    /** Returns -1 at the end of the stream. */
    int read(ByteBuffer into) {
        if (received.isEmpty()) {
            return isOver ? -1 : 0;
        }
        int first = into.position();
        while (into.hasRemaining() && !received.isEmpty()) {
            ByteBuffer piece = received.element();
            int count = Math.min(piece.remaining(), into.remaining());
            into.put(piece.array(), piece.position(), count);
            if (!piece.position(piece.position() + count).hasRemaining()) {
                received.remove();
            }
        }
        return into.position() - first;
    }

    int write(ByteBuffer from) throws IOException {
        if (isOver) {
            throw new SocketException("Broken pipe");
        }
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        if (bytes.length > 0) {
            peer.take(bytes);
        }
        return bytes.length;
    }

    @Override
    int readiness() {
        if (!isConnected) {
            return isAccepted || isOver ? SelectionKey.OP_CONNECT : 0;
        }
        return SelectionKey.OP_WRITE | (isOver || !received.isEmpty() ? SelectionKey.OP_READ : 0);
    }

    @Override
    void close() {
        if (peer != null && !isOver && !isClosed) {
            peer.hangUp();
        }
        super.close();
    }
}
