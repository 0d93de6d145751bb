import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Lists /members every second. The lab's queries take these answers for the truth. */
public final class Auditor {
    private Auditor() { }

    public static void main(String[] arguments) throws Exception {
        ZooKeeper zk = new ZooKeeper(arguments[0], 4000, event -> { });
        while (true) {
            try {
                zk.getChildren("/members", false);
            } catch (KeeperException.NoNodeException | KeeperException.ConnectionLossException later) {
                // The next answer will do.
            }
            Thread.sleep(1000);
        }
    }
}
