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

/** Tells sim/plugin/apache/stalls.c what a server waits for, and which answer was not due. It changes nothing there. */
final class Stalls {
    /** A timed wait below one of these classes may lead to an answer. Other threads only tick, or idle in a pool. */
    private static final Pattern ANSWERING = Pattern.compile("Processor|Throttler|WorkerService|Learner|QuorumPeer$");
    /** The tick of the thread QuorumPeer. */
    private static final String LEADERS_TICK = "Leader.lead";
    /** A reconfiguration waits for this thread's end, while that may wait for a peer's first message. */
    private static final String ELECTION_LISTENER = "QuorumCnxManager$Listener";
    /** The fields from which threads take requests. They only explain a stall, so a jar may lack them. */
    private static final List<String> QUEUES = List.of("submittedRequests", "queuedRequests", "committedRequests");

    private final Server server;
    /** By the id of their connection. */
    private final Map<Integer, Requests> clients = new HashMap<>();
    private long requestCount;
    /** The ZooKeeperServer of its latest role. */
    private Object role;
    private long requestsBeforeRole;
    /** The first one that describe() has not yet told. */
    private Requests.Undue undue;

    /** As enum apache_activity. */
    private enum Activity { BUSY, RESTING, DEADLOCKED, MISANSWERED }

    Stalls(Server server) {
        this.server = server;
    }

    void beginRole(Object started) throws ReflectiveOperationException {
        Fields.get(started, "state"); // so the hook does not fit a jar without it
        role = started;
        requestsBeforeRole = requestCount;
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
            clients.get(id).send(bytes, this::noteUndue);
        }
    }

    /** A role that ends drops requests, and may still answer later ones. */
    private void noteUndue(Requests.Undue answer) {
        Requests.Open overtaken = answer.overtaken();
        if (undue == null && (overtaken == null || isRunning() && overtaken.number() > requestsBeforeRole)) {
            undue = answer;
        }
    }

    void forget(int id) {
        clients.remove(id);
    }

    /** This runs after each step, so it reads no stack. */
    void endStep() {
        Activity activity = undue != null ? Activity.MISANSWERED
            : !findCycle().isEmpty() ? Activity.DEADLOCKED : rests() ? Activity.RESTING : Activity.BUSY;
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
        return !server.hasBacklog() && isRunning();
    }

    private boolean isRunning() {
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
        if (undue != null) {
            describeUndue();
        } else if (!cycle.isEmpty()) {
            answer(cycle.size(), null,
                cycle.stream().map(task -> methodOf(task.stack())).sorted().collect(Collectors.joining(" and ")),
                cycle.stream().map(task -> describeWait(task) + " for " + nameOf(task.awaitedTask()))
                    .collect(Collectors.joining("; ")));
        } else if (server.tasks().stream().filter(task -> task.due() != Task.NEVER)
            .sorted(Comparator.comparingLong(Task::due)).noneMatch(Stalls::mayAnswerWhenDue)
            && server.tasks().stream().noneMatch(Stalls::mayAnswerAfterAnother)) {
            describeRequest(oldest());
        }
    }

    private void describeUndue() {
        String words = "it answered xid " + undue.xid();
        if (undue.overtaken() == null) {
            answer(0, null, "unasked", words + ", which no open request of that connection has");
        } else {
            answer(0, null, "early", words + " before xid " + undue.overtaken().xid() + " of the same connection");
        }
        undue = null;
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

    /** The timeout of any other socket than the listener's only notices that pings stay away. */
    private static boolean mayAnswerWhenDue(Task task) {
        StackTraceElement[] stack = task.stack();
        return Arrays.stream(stack).anyMatch(frame -> frame.getClassName().contains(ELECTION_LISTENER))
            || isAnswering(stack)
            && Arrays.stream(stack).noneMatch(frame -> frame.getClassName().startsWith("java.net."))
            && !LEADERS_TICK.equals(methodOf(stack));
    }

    /** Any thread's timer counts if an answering thread waits for that thread. There must be no deadlock. */
    private static boolean mayAnswerAfterAnother(Task task) {
        Task last = task;
        while (last != null && last.isWaiting() && last.due() == Task.NEVER) {
            last = last.awaitedTask();
        }
        return last != null && last != task && last.isWaiting() && isAnswering(task.stack());
    }

    private static boolean isAnswering(StackTraceElement[] stack) {
        return Arrays.stream(stack).filter(Stalls::isApaches)
            .anyMatch(frame -> ANSWERING.matcher(frame.getClassName()).find());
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

    private static String nameOf(Task task) {
        return Log.nameOf(task.thread());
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
