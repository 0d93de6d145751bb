package zksim.runtime;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import java.util.Queue;

/** A listening socket. */
final class Listener extends Endpoint {
    private final Queue<Connection> backlog = new ArrayDeque<>();

    /** Null, or the port 0, stands for any free port. */
    void bind(InetSocketAddress address) throws BindException {
        InetSocketAddress wanted = address == null ? new InetSocketAddress(0) : address;
        int port = wanted.getPort() == 0 ? Copy.active.ports.nextFree() : wanted.getPort();
        Copy.active.ports.listen(port, this);
        local = new InetSocketAddress(wanted.getAddress(), port);
        Copy.active.notePort(port, true);
    }

    void arrive(Connection connection) {
        backlog.add(connection);
        waiters.wakeAll();
    }

    /** Returns null if nobody has called. */
    Connection accept() {
        return backlog.poll();
    }

    @Override
    int readiness() {
        return backlog.isEmpty() ? 0 : SelectionKey.OP_ACCEPT;
    }

    @Override
    void close() {
        if (local != null && !isClosed) {
            Copy.active.notePort(local.getPort(), false);
        }
        backlog.forEach(Connection::close);
        super.close();
    }
}
