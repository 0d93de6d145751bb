import com.sun.management.OperatingSystemMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;

/** Drops one direct buffer, and keeps another and blocks of Unsafe. None of them may pile up over the seeds. */
final class DirectBuffers {
    private static final int BYTES = 40 << 20;
    private static ByteBuffer kept;

    private DirectBuffers() { }

    public static void main(String[] arguments) throws ReflectiveOperationException {
        for (int i = 0; i < 2; i++) {
            kept = ByteBuffer.allocateDirect(BYTES);
        }
        long used = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
        assert kept.capacity() <= used && used < 8L * BYTES : used;
        Field unsafe = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
        unsafe.setAccessible(true);
        for (int i = 0; i < 64; i++) { // untouched, they take only addresses
            unsafe.getType().getMethod("allocateMemory", long.class).invoke(unsafe.get(null), 256L << 20);
        }
        long mapped = ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
            .getCommittedVirtualMemorySize();
        assert mapped < 64L << 30 : mapped;
        assert Runtime.getRuntime().maxMemory() == 1L << 30;
    }
}
