package zksim.host.servers;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import zksim.host.code.Fields;
import zksim.host.servers.Wire.Output;
import zksim.runtime.Connection;
import zksim.runtime.Task;

/** Tells sim/apache/stalls.c what a server waits for between two steps. It changes nothing in the server. */
final class Stalls {
    /** A timed wait below one of these classes may lead to an answer. Other threads only tick, or idle in a pool. */
    private static final Pattern ANSWERING = Pattern.compile("Processor|Throttler|WorkerService|Learner|QuorumPeer$");
    /** The tick of the thread QuorumPeer. */
    private static final String LEADERS_TICK = "Leader.lead";
    /** The fields from which threads take requests. They only explain a stall, so a jar may lack them. */
    private static final List<String> QUEUES = List.of("submittedRequests", "queuedRequests", "committedRequests");

    private final Server server;
    /** By the id of their connection. */
    private final Map<Integer, Requests> clients = new HashMap<>();
    private long requestCount;
    /** The ZooKeeperServer of its latest role. */
    private Object role;

    /** As enum apache_activity. */
    private enum Activity { BUSY, RESTING, DEADLOCKED }

    Stalls(Server server) {
        this.server = server;
    }

    void beginRole(Object started) throws ReflectiveOperationException {
        Fields.get(started, "state"); // so the hook does not fit a jar without it
        role = started;
    }

    void acceptClient(int id, Connection connection) {
        clients.put(id, new Requests(id, connection));
    }

    void receive(int id, byte[] bytes) {
        if (clients.containsKey(id)) {
            clients.get(id).receive(bytes, () -> ++requestCount);
        }
    }

    void send(int id, byte[] bytes) {
        if (clients.containsKey(id)) {
            clients.get(id).send(bytes);
        }
    }

    void forget(int id) {
        clients.remove(id);
    }

    /** This runs after each step, so it reads no stack. */
    void endStep() {
        Activity activity = !findCycle().isEmpty() ? Activity.DEADLOCKED : rests() ? Activity.RESTING : Activity.BUSY;
        Requests.Open request = activity == Activity.RESTING ? oldest() : null;
        server.say(Output.WAITS, activity.ordinal(), request == null ? 0 : request.number(), "", Wire.NOTHING);
    }

    private List<Task> findCycle() {
        for (Task first : server.tasks()) {
            List<Task> cycle = first.cycle(task -> task.isWaiting() && task.due() == Task.NEVER);
            if (!cycle.isEmpty()) {
                return cycle;
            }
        }
        return List.of();
    }

    /** After an error, the next tick or ping is meant to end the role and its connections. */
    private boolean rests() {
        for (Task task : server.tasks()) {
            if (task.isHeldUp()) {
                return false;
            }
        }
        return "RUNNING".equals(String.valueOf(fieldOf(role, "state")));
    }

    private static Object fieldOf(Object object, String name) {
        try {
            return Fields.getIfAny(object, name);
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private Requests.Open oldest() {
        Requests.Open oldest = null;
        for (Requests client : clients.values()) {
            Requests.Open own = client.oldest();
            oldest = own != null && (oldest == null || own.number() < oldest.number()) ? own : oldest;
        }
        return oldest;
    }

    /** Answers the request STALL. */
    void describe() {
        List<Task> cycle = findCycle();
        if (!cycle.isEmpty()) {
            answer(cycle.size(), null,
                cycle.stream().map(task -> methodOf(task.stack())).sorted().collect(Collectors.joining(" and ")),
                cycle.stream().map(task -> describeWait(task) + " for " + nameOf(task.awaitedTask()))
                    .collect(Collectors.joining("; ")));
        } else if (server.tasks().stream().filter(task -> task.due() != Task.NEVER)
            .sorted(Comparator.comparingLong(Task::due)).noneMatch(Stalls::mayAnswerWhenDue)) {
            describeRequest(oldest());
        }
    }

    private void describeRequest(Requests.Open request) {
        for (Task task : server.tasks()) {
            for (String name : QUEUES) {
                if (fieldOf(task.thread(), name) instanceof Collection<?> queue && !queue.isEmpty()) {
                    answer(0, request, "queued for " + methodOf(task.stack()),
                        describeWait(task) + ", although its " + name + " has work");
                    return;
                }
            }
        }
        if (request != null && clients.get(request.connection()).isUnread(request)) {
            answer(0, request, "unread", "the server does not read it from its socket");
        } else {
            answer(0, request, "read", "the server has read it, and no thread works on it");
        }
    }

    private void answer(int threads, Requests.Open request, String variant, String words) {
        byte[] numbers = request == null ? Wire.NOTHING : ByteBuffer.allocate(3 * Integer.BYTES)
            .putInt(request.connection()).putInt(request.xid()).putInt(request.opcode()).array();
        server.say(Output.RESULT, threads, 0, variant + "\n" + words, numbers);
    }

    /** The timeout of a socket only notices that pings stay away. */
    private static boolean mayAnswerWhenDue(Task task) {
        StackTraceElement[] stack = task.stack();
        return Arrays.stream(stack).filter(Stalls::isApaches)
            .anyMatch(frame -> ANSWERING.matcher(frame.getClassName()).find())
            && Arrays.stream(stack).noneMatch(frame -> frame.getClassName().startsWith("java.net."))
            && !LEADERS_TICK.equals(methodOf(stack));
    }

    private static boolean isApaches(StackTraceElement frame) {
        return frame.getClassName().startsWith("org.apache.zookeeper.");
    }

    private static StackTraceElement frameOf(StackTraceElement[] stack) {
        return Arrays.stream(stack).filter(Stalls::isApaches).findFirst()
            .orElse(new StackTraceElement("Thread", "run", null, 0));
    }

    private static String methodOf(StackTraceElement[] stack) {
        return frameOf(stack).getClassName().replaceFirst(".*\\.", "") + "." + frameOf(stack).getMethodName();
    }

    /** The name of QuorumPeer goes on with its addresses. */
    private static String nameOf(Task task) {
        return task.thread().getName().replaceFirst("\\(.*", "");
    }

    /** A thread that waits to enter a synchronized method has no line there yet, so its caller's is named. */
    private static String describeWait(Task task) {
        StackTraceElement[] stack = task.stack();
        StackTraceElement[] lined =
            Arrays.stream(stack).filter(frame -> frame.getLineNumber() > 0).toArray(StackTraceElement[]::new);
        int line = frameOf(lined).getLineNumber();
        String place = line == 0 ? "" : frameOf(stack).getLineNumber() > 0 ? ":" + line
            : " (from " + methodOf(lined) + ":" + line + ")";
        return nameOf(task) + " waits at " + methodOf(stack) + place;
    }
}
