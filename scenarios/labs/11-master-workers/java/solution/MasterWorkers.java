import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.data.Stat;

/** A master or a worker: java MasterWorkers.java HOSTS master|worker NAME */
public final class MasterWorkers {
    private static final Semaphore CHANGED = new Semaphore(0);
    /** Pass this to usingWatcher(). */
    private static final Watcher WAKE = event -> CHANGED.release();

    private static CuratorFramework zk;
    private static String name;
    private static int turns;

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

    private static List<String> watchChildren(String path) throws Exception {
        return zk.getChildren().usingWatcher(WAKE).forPath(path).stream().sorted().toList();
    }

    /** A task is in one place at a time. If somebody else has moved it, this throws NoNodeException. */
    private static void move(String source, String target, byte[] data, CreateMode mode) throws Exception {
        zk.transaction().forOperations(zk.transactionOp().delete().forPath(source),
            zk.transactionOp().create().withMode(mode).forPath(target, data));
    }

    private static void assignAll(String source, List<String> workers) throws Exception {
        for (String task : watchChildren(source)) {
            try {
                String target = "/assign/" + workers.get(turns++ % workers.size()) + "/" + task;
                move(source + "/" + task, target, zk.getData().forPath(source + "/" + task), CreateMode.PERSISTENT);
            } catch (KeeperException.NoNodeException moved) {
                // Another master or an earlier attempt has moved it.
            }
        }
    }

    private static void master() throws Exception {
        List<String> workers = claim("/master") ? watchChildren("/workers") : List.of();
        if (workers.isEmpty()) {
            return;
        }
        for (String worker : zk.getChildren().forPath("/assign")) {
            if (!workers.contains(worker)) {
                assignAll("/assign/" + worker, workers);
            }
        }
        assignAll("/tasks", workers);
    }

    private static void worker() throws Exception {
        ensurePath("/assign/" + name);
        claim("/workers/" + name);
        for (String task : watchChildren("/assign/" + name)) {
            String path = "/assign/" + name + "/" + task;
            try {
                move(path, "/ledger/entry-", work(task, zk.getData().forPath(path)), CreateMode.PERSISTENT_SEQUENTIAL);
            } catch (KeeperException.NoNodeException moved) {
                // A master has taken it away, or an earlier attempt has booked it.
            }
        }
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
