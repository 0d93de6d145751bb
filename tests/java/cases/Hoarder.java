import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/** Leaves threads behind that can reach much memory. The heap fills up if anything keeps them after the run. */
public final class Hoarder {
    private static final byte[] HOARD = new byte[24 << 20];
    private static final ThreadLocal<byte[]> LOCAL = new InheritableThreadLocal<>();

    private Hoarder() { }

    public static void main(String[] arguments) {
        LOCAL.set(HOARD);
        CompletableFuture<Object> never = new CompletableFuture<>();
        Executors.newCachedThreadPool().execute(never::join);
        Executors.newSingleThreadExecutor().execute(never::join);
        CompletableFuture.runAsync(never::join);
        Timer timer = new Timer();
        StackWalker.getInstance().walk(frames -> never.join());
        timer.cancel();
    }
}
