import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
// You may also need org.apache.zookeeper.CreateMode and org.apache.zookeeper.data.Stat.

/** One member of a group: java Membership.java HOSTS NAME */
public final class Membership {
    private static final Semaphore CHANGED = new Semaphore(0);
    /** Pass this to usingWatcher(). */
    private static final Watcher WAKE = event -> CHANGED.release();

    private static CuratorFramework zk;
    private static String name;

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

    /** Curator calls this with CONNECTED, SUSPENDED, LOST or RECONNECTED. It must not wait for ZooKeeper. */
    private static void onState(ConnectionState state) {
    }

    /** Runs at the start, and again after each WAKE. */
    private static void look() throws Exception {
        ensurePath("/members");
        // Your part: join the group, show its members, and find out who leads.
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
