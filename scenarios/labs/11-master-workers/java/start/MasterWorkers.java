import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
// You may also need org.apache.zookeeper.CreateMode and org.apache.zookeeper.data.Stat.

/** A master or a worker: java MasterWorkers.java HOSTS master|worker NAME */
public final class MasterWorkers {
    private static final Semaphore CHANGED = new Semaphore(0);
    /** Pass this to usingWatcher(). */
    private static final Watcher WAKE = event -> CHANGED.release();

    private static CuratorFramework zk;
    private static String name;

    private MasterWorkers() { }

    /** Returns the data of the task's entry in the ledger. Leave it as it is. */
    private static byte[] work(String task, byte[] data) throws InterruptedException {
        Thread.sleep(300);
        String result = new String(data, StandardCharsets.UTF_8).toUpperCase(Locale.ROOT);
        return (task + " " + result).getBytes(StandardCharsets.UTF_8);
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

    private static void master() throws Exception {
        // Your part: if this master is in charge, assign the new tasks and those of dead workers.
    }

    private static void worker() throws Exception {
        // Your part: register, do the tasks in /assign/NAME, and book them in the ledger.
    }

    public static void main(String[] arguments) throws Exception {
        name = arguments[2];
        zk = CuratorFrameworkFactory.builder().connectString(arguments[0]).sessionTimeoutMs(4000)
            .connectionTimeoutMs(4000).retryPolicy(new RetryForever(100)).ensembleTracker(false).build();
        zk.getConnectionStateListenable().addListener((client, state) -> CHANGED.release());
        zk.start();
        for (String folder : List.of("/tasks", "/workers", "/assign", "/ledger")) {
            ensurePath(folder);
        }
        while (true) {
            CHANGED.drainPermits();
            if (arguments[1].equals("master")) {
                master();
            } else {
                worker();
            }
            CHANGED.acquire();
        }
    }
}
