package zksim.runtime;

import java.util.Arrays;

/** The tasks that wait until a time, as a binary heap. The JDK's PriorityQueue would search for a task to remove it. */
final class Deadlines {
    private static final int FIRST_CAPACITY = 32;

    private Task[] heap = new Task[FIRST_CAPACITY];
    private int size;

    long earliest() {
        return size == 0 ? Task.NEVER : heap[0].due();
    }

    /** The task that has the earliest deadline. */
    Task first() {
        return heap[0];
    }

    void add(Task task) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, 2 * size);
        }
        sift(task, size++);
    }

    void remove(Task task) {
        Copy.ensure(heap[task.heapIndex] == task);
        Task last = heap[--size];
        heap[size] = null;
        if (last != task) {
            sift(last, task.heapIndex);
        }
    }

    /** Moves a free place up or down until the task fits there. */
    private void sift(Task task, int free) {
        int at = free;
        while (at > 0 && heap[(at - 1) / 2].due() > task.due()) {
            put(heap[(at - 1) / 2], at);
            at = (at - 1) / 2;
        }
        for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
            int earlier = child + 1 < size && heap[child + 1].due() < heap[child].due() ? child + 1 : child;
            if (heap[earlier].due() >= task.due()) {
                break;
            }
            put(heap[earlier], at);
            at = earlier;
        }
        put(task, at);
    }

    private void put(Task task, int index) {
        heap[index] = task;
        task.heapIndex = index;
    }
}
