import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** A submission for tests/labs/lab_java.sh. With "reads", it earns its points only if the grader hides a file. */
public final class Graded {
    private static final String DOES = "";

    private Graded() { }

    public static void main(String[] arguments) throws Exception {
        List<long[]> kept = new ArrayList<>();
        while (DOES.equals("loops") || DOES.equals("hoards")) {
            if (DOES.equals("hoards")) {
                kept.add(new long[100000]);
            }
        }
        if (!DOES.equals("reads") || !canRead(Path.of(arguments[1], "secret"))) {
            new ZooKeeper(arguments[0], 4000, event -> { })
                .create("/done", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        Thread.sleep(Long.MAX_VALUE);
    }

    private static boolean canRead(Path path) {
        try {
            return Files.readAllBytes(path) != null;
        } catch (java.io.IOException hidden) {
            return false;
        }
    }
}
