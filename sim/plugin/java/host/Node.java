package zksim.host;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import zksim.runtime.Connection;
import zksim.runtime.Copy;
import zksim.runtime.Task;

/** A copy as a node of the line protocol: its steps, its timer and its streams. */
public abstract class Node extends Copy {
    public static final String DONE = "{\"done\":true}";
    /** As in sim/plugin/streams.h. */
    static final int STREAMS_MAX = 64;
    private static final long TIMER_MILLIS_MAX = 3_600_000;
    /** The network has no half-close. A server would close at the end of its input, and gets so long to answer. */
    private static final long HALF_CLOSE_MILLIS = 1000;

    public final Requests requests = new Requests(this);

    protected final PeerStreams peers = new PeerStreams(this);

    private final Conversation conversation;
    private final Connection[] streams = new Connection[STREAMS_MAX];
    private final Queue<HalfClose> halfCloses = new ArrayDeque<>();
    private final Volumes volumes = new Volumes();
    private boolean wasCalled;
    private long armed = Task.NEVER;
    /** The last line of its steps, once it has ended. */
    private String ending;

    private record HalfClose(Connection connection, long due) { }

    protected Node(Setup setup, Conversation conversation) {
        super(setup);
        this.conversation = conversation;
    }

    /** Starts its first thread. */
    protected abstract void start();

    /** Takes a timer other than `wake`. */
    protected abstract void takeTimer(String name);

    /** All its threads wait, and it has not ended. */
    protected abstract void beforeStepEnds();

    /** Returns the last line of a step in which this task never waits, or blocks outside the simulation. */
    protected abstract String describeStuck(Task task, boolean isBlocked);

    /** Writes an output of the line protocol. */
    public final void say(String line) {
        if (!isKilled()) {
            conversation.say(line);
        }
    }

    /** Ends the process with this last line. In one of its threads, this method does not return. */
    public final void end(String line) {
        ending = ending == null ? line : ending;
        stop();
    }

    /** Whether another copy has connected to it. */
    protected final boolean wasCalled() {
        return wasCalled;
    }

    /** Connects to a server, which counts from 1. */
    protected final void dialServer(Connection connection, int server) {
        int stream = Arrays.asList(streams).indexOf(null);
        if (stream < 0) {
            throw refuseMoreThan(STREAMS_MAX + " connections");
        }
        streams[stream] = connection;
        say("{\"zk\":\"dial\",\"stream\":" + stream + ",\"server\":" + server + "}");
        connection.attach(new Connection.Peer() {
            private long written;
            private boolean beginsWithLetter;

            /** After a four-letter word, the server closes by itself. */
            @Override
            public void halfClose() {
                if (!beginsWithLetter || written < Integer.BYTES) {
                    halfCloses.add(new HalfClose(connection, after(HALF_CLOSE_MILLIS)));
                }
            }

            @Override
            public void take(byte[] bytes) {
                beginsWithLetter |= written == 0 && Character.isLetter(bytes[0]);
                written += bytes.length;
                say("{\"zk\":\"write\",\"stream\":" + stream + ",\"data\":" + Json.quote(bytes) + "}");
            }

            @Override
            public void hangUp() {
                cut(connection);
            }
        });
    }

    final Error refuseMoreThan(String limit) {
        return refuse("a copy with more than " + limit, "close those that it does not use");
    }

    /** Closes a connection to a server, if it is still open. Both ends learn of it. */
    public final void cut(Connection connection) {
        int stream = Arrays.asList(streams).indexOf(connection);
        if (stream >= 0 && connection != null) {
            say("{\"zk\":\"hang-up\",\"stream\":" + stream + "}");
            streams[stream] = null;
            connection.ended();
        }
    }

    protected final void cutAll() {
        for (Connection connection : streams) {
            cut(connection);
        }
        peers.closeAll();
    }

    final void take(Map<?, ?> input) {
        if (input.containsKey("unmap")) { // a fault is about to end the process; a backlog stays, so no thread runs
            activate();
            ending = DONE;
            return;
        }
        beginStep((Long) input.get("monotonic"), (Long) input.get("wall"), (Long) input.get("seed"));
        setBacklog(input.containsKey("backlog"));
        if (ending != null) {
            return;
        }
        volumes.take(input);
        if (input.get("incoming") instanceof Map<?, ?> ports) {
            wasCalled |= acceptsAt(((Long) ports.get("port")).intValue());
            peers.arrive(resolve((String) input.get("src")), ports);
        } else if (input.get("stream") instanceof Long stream && stream >= STREAMS_MAX) {
            peers.take(stream.intValue(), (String) input.get("event"), (String) input.get("data"));
        } else if (input.get("stream") instanceof Long stream) {
            takeEvent(stream.intValue(), (String) input.get("event"), (String) input.get("data"));
        } else if (input.containsKey("request")) {
            requests.take(input);
        } else if ("wake".equals(input.get("timer"))) {
            armed = Task.NEVER;
            while (!halfCloses.isEmpty() && halfCloses.element().due <= now()) {
                Connection connection = halfCloses.remove().connection;
                if (Arrays.asList(streams).contains(connection)) {
                    note("shutdownOutput() closes a connection to a server one second later");
                    cut(connection);
                }
            }
        } else if (input.get("timer") instanceof String timer) {
            takeTimer(timer);
        } else {
            start();
        }
    }

    private void takeEvent(int stream, String event, String data) {
        switch (event) {
            case "data" -> streams[stream].receive(data.getBytes(StandardCharsets.ISO_8859_1));
            case "connected" -> streams[stream].accepted();
            default -> {
                streams[stream].ended();
                streams[stream] = null;
            }
        }
    }

    /** Returns the last line. A timer that comes too early does no harm, and saves arming it in each step. */
    final String endStep() {
        if (ending == null) {
            volumes.report(this, false);
            if (!hasBacklog()) {
                beforeStepEnds();
            }
        }
        if (ending != null) {
            volumes.report(this, true);
            return ending;
        }
        long due = Math.min(nextDue(), halfCloses.isEmpty() ? Task.NEVER : halfCloses.element().due);
        due = Math.min(due, volumes.nextSave());
        if (due < armed) {
            armed = Math.min(due, now() + TIMER_MILLIS_MAX);
            say("{\"arm\":\"wake\",\"ms\":" + Math.max(0, armed - now()) + "}");
        }
        return DONE;
    }
}
