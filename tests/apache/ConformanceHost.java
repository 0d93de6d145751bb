/* Runs one Apache ZooKeeper server after another in the same JVM, for conformance.py, which needs hundreds of them.
 *
 * It first prints the release.  Each line of input stops the server, and starts a new one if the line names a zoo.cfg.  The answer is
 * `stopped`, `started` or `refused`.  The servers cannot dial anybody, because the test cases put made-up addresses into configurations.
 */
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;

import org.apache.zookeeper.Version;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ServerConfig;
import org.apache.zookeeper.server.SyncRequestProcessor;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

public class ConformanceHost {
    static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    static class Server extends Thread {
        final QuorumPeerConfig config = new QuorumPeerConfig();
        final ZooKeeperServerMain standalone = new ZooKeeperServerMain();
        final QuorumPeerMain ensemble = new QuorumPeerMain();
        final boolean isStandalone;

        Server(String path) throws QuorumPeerConfig.ConfigException {
            config.parse(path);
            isStandalone = !config.isDistributed();
            // An ensemble of one starts only without this default, but reconfig has to answer as it does with it.
            QuorumPeerConfig.setStandaloneEnabled(true);
            SyncRequestProcessor.setSnapCount(ZooKeeperServer.getSnapCount());
        }

        @Override
        public void run() {
            try {
                if (isStandalone) {
                    ServerConfig own = new ServerConfig();
                    own.readFrom(config);
                    standalone.runFromConfig(own);
                } else {
                    ensemble.runFromConfig(config);
                }
            } catch (Exception refusal) {
                refusal.printStackTrace();
            }
        }

        boolean isReady() throws ReflectiveOperationException {
            if (isStandalone) {
                return field(standalone, "containerManager") != null;
            }
            QuorumPeer peer = (QuorumPeer) field(ensemble, "quorumPeer");
            if (peer == null || !peer.isAlive() || !listens(field(field(peer.getQuorumCnxManager(), "listener"), "listenerHandlers"))) {
                return false;
            }
            boolean willServe = config.getServers().size() == 1 || Boolean.getBoolean("readonlymode.enabled");
            ZooKeeperServer server = ((ServerCnxnFactory) field(peer, "cnxnFactory")).getZooKeeperServer();
            return !willServe || (server != null && server.isRunning());
        }

        static boolean listens(Object handlers) throws ReflectiveOperationException {
            return handlers != null && field(((List<?>) handlers).get(0), "serverSocket") != null;
        }

        boolean comesUp() throws ReflectiveOperationException, InterruptedException {
            start();
            while (isAlive() && !isReady()) {
                join(5);
            }
            return isAlive();
        }

        void end() throws ReflectiveOperationException, InterruptedException {
            ServerCnxnFactory connections = (ServerCnxnFactory) field(standalone, "cnxnFactory");
            if (connections != null && !isAlive()) {
                connections.shutdown();
            } else {
                standalone.close();
                ensemble.close();
            }
            join();
        }
    }

    /* Every Socket asks the ProxySelector before it connects, and fails if that throws. */
    static void forbidDialling() throws IOException {
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI target) {
                throw new IllegalArgumentException("the servers of this test dial nobody");
            }

            @Override
            public void connectFailed(URI target, SocketAddress proxy, IOException error) {
            }
        });
        try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress()); Socket socket = new Socket()) {
            try {
                socket.connect(own.getLocalSocketAddress());
            } catch (IOException | IllegalArgumentException forbidden) {
                return;
            }
        }
        throw new IllegalStateException("this JVM cannot be kept from dialling");
    }

    public static void main(String[] arguments) {
        try {
            forbidDialling();
            System.out.println(Version.getFullVersion());
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
            Server server = null;
            for (String line; (line = input.readLine()) != null;) {
                if (server != null) {
                    server.end();
                }
                server = line.isEmpty() ? null : new Server(line);
                System.out.println(server == null ? "stopped" : server.comesUp() ? "started" : "refused");
            }
        } catch (Exception error) {
            error.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }
}
