import java.io.IOException;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Calendar;
import java.util.Map;
import java.util.concurrent.FutureTask;

/** Clocks, chance and memory answer as in a real JVM. */
final class SameJvm extends Answers {
    private static boolean isNow(long millis) {
        return Math.abs(millis - System.currentTimeMillis()) < 60_000;
    }

    static void clocks() throws IOException {
        Path path = Files.createTempDirectory(Path.of("."), "case").resolve("new.zip");
        try (FileSystem zip = FileSystems.newFileSystem(path, Map.of("create", "true"))) {
            print(() -> isNow(Calendar.getInstance().getTimeInMillis()),
                () -> isNow(Files.getLastModifiedTime(Files.writeString(zip.getPath("a"), "")).toMillis()));
        }
    }

    static void seededGenerator() throws Exception {
        SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
        random.setSeed(7);
        print(random::nextLong);
    }

    static void references() {
        ReferenceQueue<Object> queue = new ReferenceQueue<>();
        WeakReference<Object> reference = new WeakReference<>(queue, queue);
        FutureTask<Boolean> reader = inThread(() -> queue.remove() == reference);
        print(() -> queue.remove(5), reference::enqueue, reader::get);
    }

    static void daemonThatCollects() throws InterruptedException {
        FutureTask<Object> cleaning = new FutureTask<>(() -> {
            System.gc();
            return new ReferenceQueue<>().remove();
        });
        Thread cleaner = new Thread(cleaning);
        cleaner.setDaemon(true);
        cleaner.start();
        Thread.sleep(50);
        print(cleaning::isDone);
    }

    static void stopAfterTheEnd() throws InterruptedException {
        Thread ended = new Thread();
        ended.start();
        ended.join();
        print(() -> Thread.class.getMethod("stop").invoke(ended));
    }

    static void loopsThatPoll() throws Exception {
        Path flag = Files.createTempDirectory(Path.of("."), "case").resolve("flag");
        Thread spinner = new Thread() {
            @Override
            public void run() {
                while (!isInterrupted()) {
                    continue;
                }
                flag.toFile().mkdir();
            }
        };
        spinner.start();
        Thread.sleep(2);
        spinner.interrupt();
        while (!Files.exists(flag)) {
            continue;
        }
        print(() -> Files.isDirectory(flag));
    }
}
