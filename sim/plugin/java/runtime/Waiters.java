package zksim.runtime;

import java.util.ArrayList;
import java.util.List;

/** The tasks that wait for one thing to change. */
final class Waiters {
    /** They are woken too. A selector follows each of its channels. */
    final List<Waiters> followers = new ArrayList<>();
    private final List<Task> tasks = new ArrayList<>();

    /** The caller tests again what it waits for. */
    void await(long due) {
        Task task = Scheduler.current;
        tasks.add(task);
        task.waitUntil(due);
        tasks.remove(task);
    }

    void wakeAll() {
        for (Task task : tasks) {
            task.wake();
        }
        tasks.clear();
        for (Waiters follower : followers) {
            follower.wakeAll();
        }
    }
}
