import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.data.Stat;

/** One member of a group: java Membership.java HOSTS NAME */
public final class Membership {
    private static final Semaphore CHANGED = new Semaphore(0);
    /** Pass this to usingWatcher(). */
    private static final Watcher WAKE = event -> CHANGED.release();

    private static CuratorFramework zk;
    private static String name;
    private static volatile int stateChanges;

    private Membership() { }

    private static void showMembers(List<String> names) {
        System.out.println(("STATUS members " + String.join(" ", names.stream().sorted().toList())).strip());
    }

    private static void showRole(boolean isLeader) {
        System.out.println(isLeader ? "STATUS leader" : "STATUS follower");
    }

    /** Creates a lasting znode unless it exists. */
    private static void ensurePath(String path) throws Exception {
        try {
            if (zk.checkExists().forPath(path) == null) {
                zk.create().forPath(path);
            }
        } catch (KeeperException.NodeExistsException sooner) {
            // Somebody else has just created it.
        }
    }

    private static synchronized void onState(ConnectionState state) {
        stateChanges++;
        if (!state.isConnected()) {
            showRole(false);
        }
        CHANGED.release();
    }

    /** Returns whether this session owns the znode. Its name could be that of an earlier session. */
    private static boolean claim(String path) throws Exception {
        while (true) {
            Stat stat = zk.checkExists().usingWatcher(WAKE).forPath(path);
            if (stat != null) {
                return stat.getEphemeralOwner() == zk.getZookeeperClient().getZooKeeper().getSessionId();
            }
            try {
                zk.create().withMode(CreateMode.EPHEMERAL).forPath(path);
            } catch (KeeperException.NodeExistsException whose) {
                // The next look tells whose it is.
            }
        }
    }

    private static void look() throws Exception {
        int before = stateChanges;
        ensurePath("/members");
        claim("/members/" + name);
        showMembers(zk.getChildren().usingWatcher(WAKE).forPath("/members"));
        boolean isLeader = claim("/leader");
        synchronized (Membership.class) { // the connection may have broken since that answer
            showRole(isLeader && stateChanges == before);
        }
    }

    public static void main(String[] arguments) throws Exception {
        name = arguments[1];
        zk = CuratorFrameworkFactory.builder().connectString(arguments[0]).sessionTimeoutMs(4000)
            .connectionTimeoutMs(4000).retryPolicy(new RetryForever(100)).ensembleTracker(false).build();
        zk.getConnectionStateListenable().addListener((client, state) -> onState(state));
        zk.start();
        while (true) {
            CHANGED.drainPermits();
            look();
            CHANGED.acquire();
        }
    }
}
