import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** Submits tasks, and reads each entry of the ledger. The lab's queries judge these calls. Takes HOSTS [pairs]. */
public final class Customer {
    private static final long STARTED = System.currentTimeMillis();
    private static final Random RANDOM = new Random();
    private static final Set<String> SEEN = new HashSet<>();
    private static final Semaphore UNCLAIMED_ENTRIES = new Semaphore(0);

    private static ZooKeeper zk;

    private Customer() { }

    private static void readNew() {
        zk.getChildren("/ledger", event -> readNew(), (code, path, unused, entries) -> {
            for (String entry : entries == null ? List.<String>of() : entries.stream().sorted().toList()) {
                if (SEEN.add(entry)) {
                    zk.getData("/ledger/" + entry, false, (c, p, u, data, stat) -> UNCLAIMED_ENTRIES.release(), null);
                }
            }
        }, null);
    }

    private static byte[] job() {
        return String.format("job-%06x", RANDOM.nextInt(1 << 24)).getBytes(StandardCharsets.UTF_8);
    }

    private static long elapsed() {
        return System.currentTimeMillis() - STARTED;
    }

    /** Six tasks at 3, 9 and 15 s. */
    private static void submitBatches() throws InterruptedException, KeeperException {
        for (int batch = 0; batch < 3; batch++) {
            Thread.sleep(Math.max(0, 3000 + 6000 * batch - elapsed()));
            List<Op> tasks = new ArrayList<>();
            while (tasks.size() < 6) {
                tasks.add(Op.create("/tasks/task-", job(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
            }
            zk.multi(tasks);
        }
    }

    /**
     * The second task of a pair comes a little later each time. So it can fall between any two requests of a slow
     * client. No task follows until both are done, because it would wake a client that has missed one.
     */
    private static void submitPairs() throws InterruptedException, KeeperException {
        Thread.sleep(3000);
        for (long gap = 0; elapsed() < 45000; gap += 80) {
            for (long pause : new long[] {0, gap}) {
                Thread.sleep(pause);
                zk.create("/tasks/task-", job(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            }
            UNCLAIMED_ENTRIES.acquire(2);
            Thread.sleep(500);
        }
    }

    public static void main(String[] arguments) throws Exception {
        zk = new ZooKeeper(arguments[0], 4000, event -> { });
        for (String path : List.of("/tasks", "/ledger")) {
            try {
                zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } catch (KeeperException.NodeExistsException sooner) {
                // A master or a worker has created it.
            }
        }
        readNew();
        if (arguments.length > 1) {
            submitPairs();
        } else {
            submitBatches();
        }
        Thread.sleep(Long.MAX_VALUE);
    }
}
