import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** Prints what calls return or throw. runtime.py compares the lines of a real JVM with those of the simulation. */
abstract class Answers {
    interface Action {
        void run() throws Exception;
    }

    static void print(Callable<?>... calls) {
        StackTraceElement caller = new Throwable().getStackTrace()[1];
        String place = caller.getFileName() + ":" + caller.getLineNumber();
        for (Callable<?> call : calls) {
            System.out.println(System.getenv("ZKSIM_NODE") + " at " + place + " <" + of(call) + ">");
        }
    }

    static String of(Callable<?> call) {
        try {
            return String.valueOf(call.call());
        } catch (Exception failure) {
            return failure.getClass().getSimpleName();
        }
    }

    static Callable<?> does(Action action) {
        return () -> {
            action.run();
            return "done";
        };
    }

    /** DataOutputStream holds its real monitor while it writes. */
    static void writeInTwoThreads(OutputStream stream) throws IOException {
        try (DataOutputStream out = new DataOutputStream(stream)) {
            Callable<?> writer = does(() -> {
                for (int i = 0; i < 25_000; i++) {
                    out.write(i);
                }
            });
            print(writer, inThread(writer)::get);
        }
    }

    static <T> FutureTask<T> inThread(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }
}
