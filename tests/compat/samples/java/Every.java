import org.apache.zookeeper.ZooKeeper;
import zksim.Sim;
import zksim.Try;

/** Uses every call of the jar. */
public final class Every {
    static void test() throws Exception {
        Try.program(Every.class, "--copies", "1");
    }

    public static void main(String[] arguments) throws Exception {
        ZooKeeper zk = new ZooKeeper(System.getenv("ZKSIM_HOSTS"), 6000, event -> { });
        int length = zk.getData(System.getProperty("path"), false, null).length;
        Sim.acquired();
        Sim.released();
        Sim.acquired(2);
        Sim.released();
        Sim.acquired(3, 7, 1);
        Sim.accessed(3, 7);
        Sim.released(3);
        Sim.leading();
        Sim.resigned();
        Sim.leading(2, 8);
        Sim.resigned(2);
        Sim.observe("reads(length)", length);
        Sim.observe("done");
        zk.close();
    }
}
