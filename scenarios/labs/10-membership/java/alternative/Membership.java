import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;

/** Solved in another way: Curator's LeaderLatch elects, and a member creates its znode whenever the list lacks it. */
public final class Membership {
    private Membership() { }

    public static void main(String[] arguments) throws Exception {
        Semaphore changed = new Semaphore(0);
        Watcher wake = event -> changed.release();
        CuratorFramework zk = CuratorFrameworkFactory.newClient(arguments[0], 4000, 4000, new RetryForever(100));
        zk.getConnectionStateListenable().addListener((client, state) -> changed.release());
        zk.start();
        LeaderLatch latch = new LeaderLatch(zk, "/election", arguments[1]);
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                System.out.println("STATUS leader");
            }

            @Override
            public void notLeader() {
                System.out.println("STATUS follower");
            }
        });
        latch.start();
        while (true) {
            changed.drainPermits();
            try {
                zk.create().creatingParentsIfNeeded().withMode(CreateMode.EPHEMERAL)
                    .forPath("/members/" + arguments[1]);
            } catch (KeeperException.NodeExistsException earlier) {
                // If it belongs to an earlier session, the list changes when that ends.
            }
            List<String> names = zk.getChildren().usingWatcher(wake).forPath("/members");
            if (names.contains(arguments[1])) {
                System.out.println("STATUS members " + String.join(" ", names.stream().sorted().toList()));
                changed.acquire();
            }
        }
    }
}
