package zksim.host.servers;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import zksim.host.code.Fields;
import zksim.host.servers.Wire.Output;
import zksim.host.servers.Wire.Request;
import zksim.runtime.Connection;
import zksim.runtime.Copy;
import zksim.runtime.Processes;
import zksim.runtime.Scheduler;
import zksim.runtime.Task;

/** One life of one of Apache's servers: its steps, its connections and its end. Server N is at 10.0.0.N. */
final class Server extends Copy {
    private static final int BUSY_MILLIS_MAX = 10;
    private static final int RETRY_MILLIS = 100;
    /** A server has hundreds of points in each request. */
    private static final double[] PREEMPTIONS = {0, 0, 0.003, 0.03};
    /** As in sim/plugin/apache/jvm.h. */
    private static final int BOOT_LOGS = 1;
    private static final int BOOT_PREEMPTS = 2;
    /** As in protocol/node.h and protocol/vocabulary.h. */
    private static final int DIALLED = 0x80000000;
    private static final int CLIENT = 0;
    private static final int QUORUM = 1;
    private static final int ELECTION = 2;
    private static final int FIRST_REMOTE_PORT = 40_000;

    final ServerHost host;
    final DataFiles files = new DataFiles();
    final Observer observer = new Observer(this);
    final ThreadHolds holds;
    Log log;
    final Stalls stalls = new Stalls(this);
    private final Release release;
    private final DataFolder folder = new DataFolder(this);
    /** The ids and the names of all servers, by their number less one. */
    private final List<Long> ids = new ArrayList<>();
    private final List<String> names = new ArrayList<>();
    private final Map<Integer, Connection> connections = new HashMap<>();
    private final BitSet clientPorts = new BitSet();
    private final BitSet dialled = new BitSet();
    private final List<Task> delayed = new ArrayList<>();
    private boolean preempts;
    private boolean hasEnded;

    private Server(ServerHost host, Release release, Setup setup) {
        super(setup);
        this.host = host;
        this.release = release;
        holds = new ThreadHolds(this, release.lines);
    }

    /** Begins the first step. */
    static Server boot(ServerHost host, Release release, Request boot) throws IOException {
        Map<String, String> properties = new TreeMap<>();
        boot.takeText().lines().forEach(line -> properties.put(line.split("=", 2)[0], line.split("=", 2)[1]));
        String name = "server-" + boot.server;
        Server server = new Server(host, release, new Setup(name, InetAddress.getByAddress(name,
            addressOf(boot.server)), boot.server, release.loader, Map.of(), properties, Wire.NOTHING));
        server.log = new Log(server, (boot.subject & BOOT_LOGS) != 0);
        server.preempts = (boot.subject & BOOT_PREEMPTS) != 0;
        server.beginStep(boot.monotonic, boot.wall, boot.seed);
        server.holds.beginStep(boot);
        for (int count = boot.rest.getInt(); count > 0; count--) {
            server.ids.add(boot.rest.getLong());
            server.names.add(boot.takeText());
        }
        server.folder.isFull = boot.isDiskFull;
        server.folder.mount(boot);
        server.startMain(server::runMain);
        return server;
    }

    private static byte[] addressOf(int number) {
        return new byte[] {10, 0, 0, (byte) number};
    }

    /** What is no server's id stays as it is. */
    long numberOf(long id) {
        return ids.contains(id) ? ids.indexOf(id) + 1 : id;
    }

    private void runMain() {
        try {
            release.loader.loadClass(Release.MAIN.replace('/', '.')).getMethod("main", String[].class)
                .invoke(null, (Object) new String[] {DataFolder.CONFIG});
        } catch (ReflectiveOperationException | LinkageError problem) {
            uncaught(problem instanceof InvocationTargetException ? problem.getCause() : problem, null);
            Processes.exitAfterThreads(1);
        }
    }

    void take(Request request) throws IOException {
        beginStep(request.monotonic, request.wall, request.seed);
        setBacklog(request.isBacklog);
        holds.beginStep(request);
        folder.isFull = request.isDiskFull;
        int subject = request.subject;
        switch (request.input) {
            case ACCEPTED -> accept(subject, InetAddress.getByAddress(request.takeBytes()), request.rest.getInt());
            case CONNECTED -> connections.get(subject).accepted();
            case RECEIVED -> receive(subject, request.takeBytes());
            case DISCONNECTED -> forget(subject).ended();
            case SYNCED -> folder.endSync(subject, request.rest.getInt() != 0);
            case TASK -> {
                delayed.forEach(Task::wake);
                delayed.clear();
            }
            default -> { } // the threads whose time has come are awake
        }
    }

    void endStep() {
        int threads = (delayed.isEmpty() ? 0 : 1) + (holds.hasHeldThread() ? 2 : 0);
        host.wire.add(Output.RESULT, nextDue(), threads, "", Wire.NOTHING);
        stalls.endStep();
    }

    /** Between steps: gives the tree as a SNAP has it, or nothing. The server's own code writes it. */
    void describeTree() {
        Object database = observer.restingDatabase();
        if (database == null) {
            return;
        }
        activate();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            Class<?> face = release.loader.loadClass("org.apache.jute.OutputArchive");
            Object archive = release.loader.loadClass("org.apache.jute.BinaryOutputArchive")
                .getMethod("getArchive", OutputStream.class).invoke(null, bytes);
            Object tree = Fields.get(database, "dataTree");
            database.getClass().getMethod("serializeSnapshot", face).invoke(database, archive);
            face.getMethod("writeString", String.class, String.class).invoke(archive, "BenWasHere", "signature");
            int watches = (Integer) tree.getClass().getMethod("getWatchCount").invoke(tree);
            say(Output.RESULT, (Long) Fields.get(tree, "lastProcessedZxid"), watches, "", bytes.toByteArray());
        } catch (ReflectiveOperationException | RuntimeException problem) {
            host.wire.add(Output.UNFIT_HOOK, host.observations.get("inventory"), 0,
                "ZKDatabase.serializeSnapshot (" + (problem.getCause() == null ? problem : problem.getCause()) + ")",
                Wire.NOTHING);
        }
    }

    void say(Output output, long first, long second, String text, byte[] bytes) {
        if (!isKilled() && !hasEnded) {
            host.wire.add(output, first, second, text, bytes);
        }
    }

    // Connections

    /** Ports can be configured, so only the caller tells what a socket is for. */
    private static int channelOfCaller() {
        for (StackTraceElement frame : new Throwable().getStackTrace()) {
            if (frame.getClassName().contains("QuorumCnxManager") || frame.getClassName().contains("CnxnFactory")) {
                return frame.getClassName().contains("CnxnFactory") ? CLIENT : ELECTION;
            }
        }
        return QUORUM;
    }

    @Override
    protected void notePort(int port, boolean isOpen) {
        int channel = isOpen ? channelOfCaller() : -1;
        clientPorts.set(port, channel == CLIENT);
        say(Output.LISTEN, port, channel, "", Wire.NOTHING);
    }

    @Override
    protected void dial(Connection connection, InetSocketAddress address) {
        int number = Byte.toUnsignedInt(address.getAddress().getAddress()[3]);
        if (number == 0 || number > ids.size() || !address.getAddress().getHostAddress().startsWith("10.0.0.")) {
            connection.ended();
            return;
        }
        int slot = dialled.nextClearBit(0);
        dialled.set(slot);
        attach(DIALLED | slot, connection);
        say(Output.DIAL, slot, (long) address.getPort() << 16 | channelOfCaller() << 8 | number, "", Wire.NOTHING);
    }

    private void accept(int id, InetAddress from, int port) {
        attach(id, Connection.arrive(new InetSocketAddress(from, FIRST_REMOTE_PORT + id), port));
        if (clientPorts.get(port)) {
            stalls.acceptClient(id, connections.get(id));
        }
    }

    private void receive(int id, byte[] bytes) {
        connections.get(id).receive(bytes);
        stalls.receive(id, bytes);
    }

    private void attach(int id, Connection connection) {
        connections.put(id, connection);
        connection.attach(new Connection.Peer() {
            @Override
            public void take(byte[] bytes) {
                stalls.send(id, bytes);
                observer.restores.send(bytes);
                say(Output.SEND, Integer.toUnsignedLong(id), 0, "", bytes);
            }

            @Override
            public void hangUp() {
                forget(id);
                say(Output.CLOSE, Integer.toUnsignedLong(id), 0, "", Wire.NOTHING);
            }
        });
    }

    /** Of an accepted connection. */
    static int idOf(Object channel) {
        return ((SocketChannel) channel).socket().getPort() - FIRST_REMOTE_PORT;
    }

    private Connection forget(int id) {
        if ((id & DIALLED) != 0) {
            dialled.clear(id & ~DIALLED);
        }
        stalls.forget(id);
        return connections.remove(id);
    }

    @Override
    protected byte[] resolve(String name) {
        return addressOf(names.indexOf(name) + 1);
    }

    // Threads

    @Override
    protected double[] preemptions() {
        return preempts ? PREEMPTIONS : new double[] {0};
    }

    /** A thread that fails and retries without a pause would cost a CPU minute for each simulated second. */
    @Override
    protected void afterPolling(int millis) {
        if (log.hasJustFailed() && millis > BUSY_MILLIS_MAX) {
            Scheduler.current().pauseUntil(after(RETRY_MILLIS));
        }
    }

    @Override
    protected void atPoint(Task task, boolean isFirst) {
        holds.atPoint(task, isFirst);
    }

    @Override
    protected void atLine(int number, Object subject) {
        holds.atLine(Lines.numbered(number), subject);
    }

    /** So a crash leaves the continuations to the garbage collector, which is faster than to unwind them. */
    @Override
    protected boolean mayWaitInSharedLocks() {
        return false;
    }

    /** zksim draws the time, by the setting taskDelay. */
    @Override
    protected void delay(Task task) {
        delayed.add(task);
        while (delayed.contains(task)) {
            task.pauseUntil(Task.NEVER);
        }
    }

    /** A probe only reads, and so is no part of the run. */
    @Override
    protected void probe(int number, Object receiver, Object value) {
        Scheduler.stepOut();
        try {
            HookTable.PROBES.handler(number).handle(this, receiver, value);
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError(impossible);
        } finally {
            Scheduler.stepIn();
        }
        if (hasEnded) {
            stop();
        }
    }

    // Its end

    @Override
    protected void print(String line) {
        // The JDK's frames of a stack trace differ between runs, and SLF4J complains that it has no library.
        if (!line.startsWith("\t") && !line.startsWith("SLF4J")) {
            report("OUT", line, null);
        }
    }

    @Override
    protected void uncaught(Throwable error, Thread.UncaughtExceptionHandler handler) {
        report("ERROR", "a thread ends", error);
    }

    private void report(String level, String text, Throwable error) {
        Scheduler.stepOut();
        log.write(level, text, error == null ? new Object[0] : new Object[] {error});
        Scheduler.stepIn();
        if (hasEnded) {
            stop();
        }
    }

    /** A class that is missing or does not fit is no failure of the server. */
    void noteError(Throwable error) {
        if (!isKilled() && !hasEnded) {
            release.noteLogged(error);
        }
        if (error instanceof LinkageError || error instanceof VirtualMachineError) {
            say(Output.PROBLEM, 0, 0, "the server fails with " + error + Log.placeOf(error)
                + (error instanceof LinkageError ? "; check that its libraries are complete" : ""), Wire.NOTHING);
            hasEnded = true;
        }
    }

    @Override
    protected void exit(int status) {
        Throwable error = log.takeError();
        while (error != null && error.getCause() != null) {
            error = error.getCause();
        }
        say(Output.EXIT, status, 0, error == null ? "" : log.explain(error), Wire.NOTHING);
        hasEnded = true;
        stop();
    }

    @Override
    protected Error refuse(String what, String remedy) {
        say(Output.PROBLEM, 0, 0, "zksim does not simulate " + what + Log.placeOf(new Throwable()), Wire.NOTHING);
        hasEnded = true;
        stop();
        return new AssertionError(what);
    }

    @Override
    protected Class<?> define(ClassLoader loader, byte[] bytes) {
        return release.loader.define(loader, bytes);
    }
}
