package zksim.runtime;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The monitors that the threads of one copy hold or wait for.
 *
 * <p>A thread leaves most monitors before it loses the turn. So an object is at first only an entry in a stack, and
 * inflate() makes its Monitor when another thread could see it.
 */
final class Monitors {
    private static final int FIRST_CAPACITY = 16;

    /** What the running task has entered without a Monitor. */
    private Object[] entered = new Object[FIRST_CAPACITY];
    private int depth;
    /** Objects have no useful hash here. They have an array of their own, which makes the search fast. */
    private Object[] objects = new Object[FIRST_CAPACITY];
    private Monitor[] inflated = new Monitor[FIRST_CAPACITY];
    private int count;

    void enter(Task task, Object object) {
        int index = indexOf(Objects.requireNonNull(object));
        if (index >= 0) {
            inflated[index].enter(task);
            return;
        }
        if (depth == entered.length) {
            entered = Arrays.copyOf(entered, 2 * depth);
        }
        entered[depth++] = object;
    }

    void exit(Task task, Object object) {
        if (depth > 0 && entered[depth - 1] == object) {
            entered[--depth] = null;
        } else if (!task.copy.isKilled && required(task, object).exit()) {
            remove(indexOf(object));
        }
    }

    /** The running task calls this before it loses the turn. */
    void inflate(Task task) {
        while (depth > 0) {
            Object object = entered[--depth];
            entered[depth] = null;
            int index = indexOf(object);
            (index < 0 ? add(object) : inflated[index]).enter(task);
        }
    }

    /** Returns null unless the running task holds it. */
    Monitor heldBy(Task task, Object object) {
        task.copy.requireAlive();
        inflate(task);
        int index = indexOf(object);
        return index >= 0 && inflated[index].owner() == task ? inflated[index] : null;
    }

    Monitor required(Task task, Object object) {
        Monitor monitor = heldBy(task, Objects.requireNonNull(object));
        if (monitor == null) {
            throw new IllegalMonitorStateException("current thread is not owner");
        }
        return monitor;
    }

    /** Nobody waits on an object that has no Monitor. */
    void signal(Task task, Object object, boolean wakesAll) {
        if (depth == 0 || entered[depth - 1] != object) {
            required(task, object).signal(task.copy, wakesAll);
        }
    }

    /** Returns the objects whose Monitor passes the test. */
    List<Object> select(Predicate<Monitor> test) {
        return IntStream.range(0, count).filter(i -> test.test(inflated[i])).mapToObj(i -> objects[i]).toList();
    }

    Task ownerOf(Object object) {
        int index = indexOf(object);
        return index < 0 ? null : inflated[index].owner();
    }

    private int indexOf(Object object) {
        Object[] all = objects;
        int index = count - 1;
        while (index >= 0 && all[index] != object) {
            index--;
        }
        return index;
    }

    private Monitor add(Object object) {
        if (count == objects.length) {
            objects = Arrays.copyOf(objects, 2 * count);
            inflated = Arrays.copyOf(inflated, 2 * count);
        }
        objects[count] = object;
        inflated[count] = new Monitor();
        return inflated[count++];
    }

    private void remove(int index) {
        count--;
        objects[index] = objects[count];
        inflated[index] = inflated[count];
        objects[count] = null;
        inflated[count] = null;
    }
}
