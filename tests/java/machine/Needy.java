import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Needs 200 MiB of the heap, as much of direct buffers, or a connection that never breaks. */
public final class Needy {
    private Needy() { }

    public static void main(String[] arguments) throws Exception {
        List<Object> kept = new ArrayList<>();
        while (arguments[0].equals("direct") && kept.size() < 200) {
            kept.add(ByteBuffer.allocateDirect(1 << 20));
        }
        try {
            while (arguments[0].equals("heap") && kept.size() < 200) {
                kept.add(new byte[1 << 20]);
            }
        } catch (OutOfMemoryError hidden) {
            kept.clear();
        }
        if (arguments[0].equals("connection")) {
            ZooKeeper client = new ZooKeeper(System.getenv("ZKSIM_HOSTS"), 10_000, event -> { });
            try {
                client.exists("/", false);
            } catch (KeeperException lost) {
                assert false : "no answer";
            }
            client.close();
        }
    }
}
