import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;

/** Drops one direct buffer, and keeps another until its end. Neither kind may pile up over the seeds. */
final class DirectBuffers {
    private static final int BYTES = 40 << 20;
    private static ByteBuffer kept;

    private DirectBuffers() { }

    public static void main(String[] arguments) {
        for (int i = 0; i < 2; i++) {
            kept = ByteBuffer.allocateDirect(BYTES);
        }
        long used = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
        assert kept.capacity() <= used && used < 8L * BYTES : used;
    }
}
