import java.io.Closeable;
import java.io.FileWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.recipes.leader.LeaderElectionSupport;

/** The znode /kind names a recipe, and how it meets a lost connection. Copy 1 comes first. */
final class Holders {
    private static volatile boolean isWell = true;

    private Holders() { }

    public static void main(String[] arguments) throws Exception {
        String name = System.getenv("ZKSIM_NODE");
        String[] kind = readKind();
        Thread.sleep(name.endsWith("-1") ? 0 : 1000);
        CuratorFramework client = CuratorFrameworkFactory.builder().connectString("zk:2181").sessionTimeoutMs(6000)
            .namespace(kind[1].startsWith("apart") ? name : name.substring(0, name.indexOf('-')))
            .retryPolicy(new RetryForever(500)).build();
        client.getConnectionStateListenable().addListener((same, state) -> {
            System.out.println("the state is " + state);
            if (!state.isConnected() && kind[1].matches("stops|knows")) {
                isWell = false;
            }
        });
        client.start();
        hold(client, kind[0], "knows".equals(kind[1]));
        Thread.currentThread().join();
    }

    /** With arguments, each kind would need its own JVM or class loader, which takes seconds. */
    private static String[] readKind() throws Exception {
        ZooKeeper handle = new ZooKeeper("zk:2181", 6000, event -> { });
        byte[] kind = handle.getData("/kind", false, null);
        handle.close();
        return new String(kind, StandardCharsets.UTF_8).split(" ");
    }

    private static void hold(CuratorFramework client, String recipe, boolean goesOn) throws Exception {
        switch (recipe) {
            case "mutex" -> new InterProcessMutex(client, "/lock").acquire();
            case "reader" -> new InterProcessReadWriteLock(client, "/lock").readLock().acquire();
            case "semaphore" -> new InterProcessSemaphoreV2(client, "/lock", 1).acquire();
            default -> {
                if (elect(client, recipe) instanceof LeaderLatch latch) {
                    latch.await();
                    Executors.newScheduledThreadPool(2).scheduleAtFixedRate(
                        () -> book(goesOn || latch.hasLeadership()), 0, 500, TimeUnit.MILLISECONDS);
                }
                return;
            }
        }
        work(goesOn);
    }

    private static Closeable elect(CuratorFramework client, String recipe) throws Exception {
        if ("latch".equals(recipe)) {
            LeaderLatch latch = new LeaderLatch(client, "/lock");
            latch.start();
            return latch;
        }
        if ("apache".equals(recipe)) {
            client.checkExists().creatingParentsIfNeeded().forPath("/lock/any");
            LeaderElectionSupport election = new LeaderElectionSupport();
            election.setZooKeeper(client.getZookeeperClient().getZooKeeper());
            election.setRootNodeName("/" + client.getNamespace() + "/lock");
            election.setHostName("host");
            election.start();
            return election::stop;
        }
        LeaderSelector selector = new LeaderSelector(client, "/lock", new LeaderSelectorListener() {
            @Override
            public void takeLeadership(CuratorFramework same) throws InterruptedException {
                work(false);
            }

            @Override
            public void stateChanged(CuratorFramework same, ConnectionState state) { }
        });
        selector.start();
        return selector;
    }

    private static void book(boolean leads) {
        try (FileWriter ledger = new FileWriter("ledger", true)) {
            ledger.write(leads ? "paid" : "idle");
        } catch (IOException error) {
            throw new AssertionError(error);
        }
    }

    private static void work(boolean goesOn) throws InterruptedException {
        while (isWell || goesOn) {
            System.out.println("works");
            Thread.sleep(500);
        }
    }
}
