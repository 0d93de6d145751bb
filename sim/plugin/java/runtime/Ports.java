package zksim.runtime;

import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/** The ports of a copy's machine. */
final class Ports {
    private static final int FIRST_FREE = 32_768;
    private static final int FREE_COUNT = 28_000;

    private final Map<Integer, Listener> listeners = new HashMap<>();
    private int takenCount;

    int nextFree() {
        return FIRST_FREE + takenCount++ % FREE_COUNT;
    }

    void listen(int port, Listener listener) throws BindException {
        if (openAt(port) != null) {
            throw new BindException("Address already in use");
        }
        listeners.put(port, listener);
    }

    boolean hasListenedOn(int port) {
        return listeners.containsKey(port);
    }

    /** Returns null unless this machine has the address and listens there. */
    Listener listenerAt(InetSocketAddress address) {
        InetAddress host = address.getAddress();
        boolean isOwn = host.isLoopbackAddress() || host.isAnyLocalAddress()
            || host.equals(Copy.active.setup.address());
        return isOwn ? openAt(address.getPort()) : null;
    }

    Listener openAt(int port) {
        Listener listener = listeners.get(port);
        return listener == null || listener.isClosed ? null : listener;
    }
}
