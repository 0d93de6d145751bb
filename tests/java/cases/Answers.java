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

    static <T> FutureTask<T> inThread(Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task;
    }
}
