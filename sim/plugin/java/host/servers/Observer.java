package zksim.host.servers;

import static zksim.host.code.Probes.When.AFTER;
import static zksim.host.code.Probes.When.BEFORE;
import static zksim.host.code.Probes.When.INSTEAD;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import zksim.host.code.Fields;
import zksim.host.code.Probes;
import zksim.host.servers.Wire.Output;

/** Makes zksim's observations (protocol/observation.h) from calls of the server's methods. It only reads fields. */
final class Observer {
    static final Probes<Server> PROBES = new Probes<>();
    /** Each row names the observations that need it. A hook AFTER does not run if the method throws. */
    static final List<Hook> HOOKS = List.of(
        new Hook(AFTER, "ZKDatabase.loadDataBase", "recovered", Observer::loadedDatabase),
        new Hook(BEFORE, "quorum/QuorumPeer.start", "recovered", (self, peer, none) -> self.peer = peer),
        new Hook(AFTER, "quorum/QuorumPeer.loadDataBase", "recovered", (self, peer, none) -> self.recover()),
        new Hook(BEFORE, "quorum/QuorumPeer.setQuorumVerifier", "membership", Observer::configure),
        new Hook(BEFORE, "quorum/FastLeaderElection.sendNotifications", "looking", Observer::look),
        new Hook(BEFORE, "quorum/FastLeaderElection.leaveInstance", "elected", Observer::elect),
        new Hook(AFTER, "quorum/QuorumPeer.setAcceptedEpoch", "epoch-accepted",
            (self, peer, none) -> self.say("epoch-accepted", number(peer, "acceptedEpoch"))),
        new Hook(AFTER, "quorum/QuorumPeer.setCurrentEpoch", "epoch-current",
            (self, peer, none) -> self.say("epoch-current", self.epoch())),
        new Hook(BEFORE, "quorum/LearnerHandler.syncFollower", "sync-sent",
            (self, handler, arguments) -> self.remembered.put(Thread.currentThread(), (Long) first(arguments))),
        new Hook(AFTER, "quorum/LearnerHandler.syncFollower", "sync-sent", Observer::sendSync),
        new Hook(BEFORE, "quorum/Learner.readPacket", "sync-received", (self, none, all) -> self.packet = first(all)),
        new Hook(AFTER, "quorum/Learner.readPacket", "sync-received", Observer::receive),
        new Hook(BEFORE, "quorum/Learner.writePacket", "newleader-acked", Observer::acknowledge),
        new Hook(AFTER, "ZKDatabase.truncateLog", "truncated", Observer::truncate),
        new Hook(AFTER, "ZKDatabase.deserializeSnapshot", "snapshot-loaded",
            (self, database, none) -> self.say("snapshot-loaded", self.logged = self.syncZxid)),
        new Hook(BEFORE, "quorum/Leader.startZkServer", "established",
            (self, leader, none) -> self.say("established", self.epoch(), self.epoch() << Integer.SIZE)),
        new Hook(BEFORE, "ZooKeeperServer.startup", "serves-alone", Observer::serve),
        new Hook(BEFORE, "quorum/Leader.shutdown", "stepped-down", Observer::stepDown),
        new Hook(BEFORE, "quorum/Learner.shutdown", "stepped-down", Observer::stepDown),
        new Hook(BEFORE, "quorum/Leader.propose", "proposed", (self, leader, all) -> self.propose(first(all))),
        new Hook(BEFORE, "SyncRequestProcessor.processRequest", "proposed", Observer::proposeAlone),
        new Hook(BEFORE, "quorum/Leader.commit", "committed", Observer::commit),
        new Hook(BEFORE, "quorum/Leader.commitAndActivate", "committed", Observer::commit),
        new Hook(AFTER, "persistence/FileTxnLog.append", "logged", Observer::append),
        new Hook(AFTER, "persistence/FileTxnLog.commit", "logged", Observer::sync),
        new Hook(BEFORE, "ZKDatabase.processTxn", "delivered", (self, database, all) -> self.applying = first(all)),
        new Hook(AFTER, "ZKDatabase.processTxn", "delivered", Observer::deliver),
        new Hook(BEFORE, "persistence/FileTxnSnapLog.save", "snapshot-taken", Observer::beginSnapshot),
        new Hook(AFTER, "persistence/FileTxnSnapLog.save", "snapshot-taken", Observer::endSnapshot),
        new Hook(BEFORE, "DataTree.reportDigestMismatch", "digest-mismatch", Observer::mismatch),
        new Hook(BEFORE, "SessionTrackerImpl.trackSession", "session-opened", Observer::track),
        new Hook(BEFORE, "ZooKeeperServer.reopenSession", "session-attached",
            (self, none, arguments) -> self.resuming.add(Server.idOf(Fields.get(first(arguments), "sock")))),
        new Hook(BEFORE, "ZooKeeperServer.finishSessionInit", "session-attached", Observer::attach),
        new Hook(BEFORE, "ZooKeeperServer.expire", "session-expired", Observer::expire));

    private static final int VALUES = 6;
    /** Types of packets between leader and learner, and of transactions. */
    private static final int ACK = 3;
    private static final int COMMIT = 4;
    private static final int INFORM = 8;
    private static final int NEWLEADER = 10;
    private static final int UPTODATE = 12;
    private static final int DIFF = 13;
    private static final int SNAP = 15;
    private static final int MULTI = 14;
    private static final int DELETE_CONTAINER = 20;
    private static final String SESSION = "sessionId";
    private static final String ZXID = "zxid";
    private static final String TYPE = "type";

    private final Server server;
    /** What a hook BEFORE leaves for the hook AFTER. Several threads may be in those methods. */
    private final Map<Thread, Long> remembered = new HashMap<>();
    private final Set<Thread> forcing = new HashSet<>();
    private final Set<Long> localSessions = new HashSet<>();
    /** The connections on which a client asks for its session again. */
    private final Set<Integer> resuming = new HashSet<>();
    private final Set<Hook> unfit = new HashSet<>();
    /** Null in a standalone server. */
    private Object peer;
    private Object database;
    private Object packet;
    private Object applying;
    private Object mismatched;
    private long leader;
    private long appended;
    private long logged;
    private long syncZxid;
    private long beforeSync;
    /** The last transaction that was committed during the synchronisation. */
    private long committed;
    private boolean isLooking;
    private boolean hasRole;
    private boolean owesAck;
    private boolean isUpToDate;

    private interface Reader {
        void read(Observer self, Object receiver, Object value) throws ReflectiveOperationException;
    }

    /** The target is below the package org.apache.zookeeper.server. */
    record Hook(Probes.When when, String target, String observation, Reader reader) {
        void reportUnfit(ServerHost host, String why) {
            host.wire.add(Output.UNFIT_HOOK, host.observations.get(observation), 0,
                target.replaceFirst(".*/", "") + " (" + why + ")", Wire.NOTHING);
        }
    }

    static {
        for (Hook hook : HOOKS) {
            PROBES.add(hook.when, "server/" + hook.target, (one, self, value) -> one.observer.run(hook, self, value));
        }
        // All servers would share the JVM's one registry.
        PROBES.add(INSTEAD, "jmx/MBeanRegistry.register", (one, registry, arguments) -> { });
        PROBES.add(INSTEAD, "jmx/MBeanRegistry.unregister", (one, registry, arguments) -> { });
    }

    Observer(Server server) {
        this.server = server;
    }

    private void run(Hook hook, Object receiver, Object value) {
        try {
            if (!(value instanceof Throwable) && !server.isKilled()) {
                hook.reader.read(this, receiver, value);
            }
        } catch (ReflectiveOperationException | RuntimeException problem) {
            if (unfit.add(hook)) {
                hook.reportUnfit(server.host, problem instanceof NoSuchFieldException ? problem.getMessage()
                    : "it is called in another way");
            }
        }
    }

    private void say(String name, long... values) {
        sayAbout("", name, values);
    }

    private void sayAbout(String text, String name, long... values) {
        ByteBuffer bytes = ByteBuffer.allocate(VALUES * Long.BYTES);
        for (long value : values) {
            bytes.putLong(value);
        }
        server.say(Output.OBSERVE, server.host.observations.get(name), 0, text, bytes.array());
    }

    private static Object first(Object arguments) {
        return ((Object[]) arguments)[0];
    }

    /** It may be an AtomicLong. */
    private static long number(Object object, String... fields) throws ReflectiveOperationException {
        return ((Number) Fields.get(object, fields)).longValue();
    }

    private long applied() throws ReflectiveOperationException {
        return number(database, "dataTree", "lastProcessedZxid");
    }

    private long treeDigest() throws ReflectiveOperationException {
        return number(database, "dataTree", "nodes", "hash", "hash");
    }

    private long epoch() throws ReflectiveOperationException {
        return peer == null ? 0 : number(peer, "currentEpoch");
    }

    // Starts and elections

    private void loadedDatabase(Object loaded, Object zxid) throws ReflectiveOperationException {
        database = loaded;
        if (peer == null) {
            recover();
        }
    }

    private void recover() throws ReflectiveOperationException {
        logged = applied();
        appended = 0;
        say("recovered", logged, peer == null ? 0 : number(peer, "acceptedEpoch"), epoch(), treeDigest());
    }

    private void serve(Object started, Object none) throws ReflectiveOperationException {
        if (peer == null) {
            say("serves-alone", applied());
        }
    }

    private long maskOf(Object members) {
        return ((Map<?, ?>) members).keySet().stream().mapToLong(id -> server.numberOf((Long) id))
            .filter(number -> number > 0 && number < Long.SIZE).map(number -> 1L << number).sum();
    }

    private void configure(Object self, Object arguments) throws ReflectiveOperationException {
        Object next = first(arguments);
        Object now = Fields.get(self, "quorumVerifier");
        long version = number(next, "version");
        if (now != null && number(now, "version") >= version) {
            return;
        }
        Map<?, ?> groups = (Map<?, ?>) Fields.getIfAny(next, "serverGroup");
        Map<?, ?> voters = (Map<?, ?>) Fields.get(next, groups == null ? "votingMembers" : "participatingMembers");
        Map<?, ?> seats = groups == null ? Map.of() : new TreeMap<>(groups);
        say("membership", version, maskOf(voters), voters.size(), maskOf(Fields.get(next, "observingMembers")),
            seats.size());
        for (Map.Entry<?, ?> seat : seats.entrySet()) {
            say("seat", version, server.numberOf((Long) seat.getKey()), (Long) seat.getValue(),
                (Long) ((Map<?, ?>) Fields.get(next, "serverWeight")).get(seat.getKey()));
        }
    }

    private void look(Object election, Object none) throws ReflectiveOperationException {
        if (!isLooking) {
            say("looking", number(election, "logicalclock"), server.numberOf(number(election, "proposedLeader")),
                number(election, "proposedZxid"), number(election, "proposedEpoch"), applied());
        }
        isLooking = true;
    }

    private void elect(Object election, Object arguments) throws ReflectiveOperationException {
        isLooking = false;
        hasRole = true;
        leader = server.numberOf(number(first(arguments), "id"));
        server.log.takeError();
        say("elected", number(election, "logicalclock"), leader, number(first(arguments), ZXID),
            number(first(arguments), "peerEpoch"));
    }

    /** sim/apache/reasons.c makes the reason from these words. */
    private void stepDown(Object role, Object arguments) throws ReflectiveOperationException {
        if (hasRole) {
            sayAbout(server.log.takeError() + " " + List.of((Object[]) arguments), "stepped-down", epoch());
        }
        hasRole = false;
        isUpToDate = false;
        owesAck = false;
    }

    // Synchronisation

    private void sendSync(Object handler, Object needsSnap) throws ReflectiveOperationException {
        long learner = server.numberOf(number(handler, "sid"));
        long learnerZxid = remembered.remove(Thread.currentThread());
        Object opening = ((Queue<?>) Fields.get(handler, "queuedPackets")).peek();
        if ((Boolean) needsSnap) {
            say("sync-sent", learner, SNAP, applied(), learnerZxid);
            return;
        }
        say("sync-sent", learner, number(opening, TYPE), number(opening, ZXID), learnerZxid);
        if (learnerZxid != applied() && learnerZxid < number(database, "minCommittedLog")) {
            say("log-sent", learner, learnerZxid, number(database, "minCommittedLog"));
        }
    }

    private void receive(Object learner, Object none) throws ReflectiveOperationException {
        long type = number(packet, TYPE);
        if (type >= DIFF && type <= SNAP) {
            committed = 0;
            syncZxid = number(packet, ZXID);
            beforeSync = applied();
            say("sync-received", leader, type, syncZxid, beforeSync);
        } else if ((type == COMMIT || type == INFORM) && !isUpToDate) {
            committed = number(packet, ZXID);
        }
        owesAck |= type == NEWLEADER;
        isUpToDate |= type == UPTODATE;
        followIfApplied();
    }

    /** Apache may apply a DIFF after UPTODATE. Until then it is only behind, as any learner may be. */
    private void followIfApplied() throws ReflectiveOperationException {
        if (isUpToDate && applied() >= committed) {
            isUpToDate = false;
            boolean observes = "OBSERVER".equals(Fields.get(peer, "learnerType").toString());
            say("following", epoch(), leader, applied(), observes ? 1 : 0);
        }
    }

    private void acknowledge(Object learner, Object arguments) throws ReflectiveOperationException {
        Object sent = first(arguments);
        if (owesAck && sent != null && number(sent, TYPE) == ACK && (int) number(sent, ZXID) == 0) {
            owesAck = false;
            say("newleader-acked", epoch());
        }
    }

    private void truncate(Object self, Object hasSucceeded) throws ReflectiveOperationException {
        if ((Boolean) hasSucceeded) {
            logged = applied();
            appended = 0;
            say("truncated", logged, beforeSync);
        }
    }

    // Transactions

    /** The leader's time stands for the bytes, which a learner does not keep. */
    private void sayTransaction(String name, Object header, long last) throws ReflectiveOperationException {
        say(name, number(header, ZXID), number(header, "clientId"), number(header, "cxid"), number(header, TYPE),
            number(header, "time"), last);
    }

    private void propose(Object request) throws ReflectiveOperationException {
        Object header = Fields.get(request, "hdr");
        if (number(header, TYPE) == DELETE_CONTAINER) {
            sayAbout((String) Fields.get(request, "txn", "path"), "swept", number(header, ZXID));
        }
        sayTransaction("proposed", header, number(header, TYPE) == MULTI && Fields.get(request, "e") != null ? 1 : 0);
    }

    private void proposeAlone(Object processor, Object arguments) throws ReflectiveOperationException {
        if (peer == null && Fields.get(first(arguments), "hdr") != null) {
            propose(first(arguments));
        }
    }

    private void commit(Object self, Object arguments) {
        say("committed", (Long) first(arguments));
    }

    private void append(Object log, Object hasAppended) throws ReflectiveOperationException {
        appended = (Boolean) hasAppended ? number(log, "lastZxidSeen") : appended;
    }

    private void sync(Object log, Object none) throws ReflectiveOperationException {
        if (appended > logged) {
            logged = appended;
            say("logged", logged, (Boolean) Fields.get(log, "forceSync") ? 0 : 1);
        }
        appended = 0;
    }

    private void deliver(Object self, Object result) throws ReflectiveOperationException {
        sayTransaction("delivered", applying, treeDigest());
        applying = null;
        followIfApplied();
    }

    private void beginSnapshot(Object files, Object arguments) throws ReflectiveOperationException {
        remembered.put(Thread.currentThread(), number(first(arguments), "lastProcessedZxid"));
        if ((Boolean) ((Object[]) arguments)[2]) {
            forcing.add(Thread.currentThread());
        }
    }

    /** The snapshot of an empty disk comes before the server has recovered. */
    private void endSnapshot(Object files, Object result) {
        long zxid = remembered.remove(Thread.currentThread());
        boolean isForced = forcing.remove(Thread.currentThread());
        if (database != null) {
            say("snapshot-taken", zxid, isForced ? 0 : 1);
        }
    }

    private void mismatch(Object tree, Object arguments) throws ReflectiveOperationException {
        if (tree != mismatched) {
            say("digest-mismatch", (Long) first(arguments), 0, number(tree, "nodes", "hash", "hash"));
        }
        mismatched = tree;
    }

    // Sessions

    private void track(Object tracker, Object arguments) throws ReflectiveOperationException {
        Long session = (Long) first(arguments);
        if (((Map<?, ?>) Fields.get(tracker, "sessionsById")).containsKey(session)) {
            return;
        }
        if (tracker.getClass().getName().endsWith(".LocalSessionTracker")) {
            localSessions.add(session);
            say("session-local", session);
        } else {
            localSessions.remove(session);
            say("session-opened", session, (Integer) ((Object[]) arguments)[1]);
        }
    }

    private void attach(Object self, Object arguments) throws ReflectiveOperationException {
        boolean isResumed = resuming.remove(Server.idOf(Fields.get(first(arguments), "sock")));
        if ((Boolean) ((Object[]) arguments)[1]) {
            say("session-attached", number(first(arguments), SESSION),
                Server.idOf(Fields.get(first(arguments), "sock")), isResumed ? 1 : 0);
        }
    }

    private void expire(Object self, Object arguments) throws ReflectiveOperationException {
        long session = first(arguments) instanceof Long id ? id : number(first(arguments), SESSION);
        say(localSessions.contains(session) ? "local-expired" : "session-expired", session);
    }

    /** Between steps: gives the tree as a SNAP has it, or nothing. The server's own code writes it. */
    void describeTree(ClassLoader loader) {
        if (database == null || applying != null) {
            return;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            Class<?> face = loader.loadClass("org.apache.jute.OutputArchive");
            Object archive = loader.loadClass("org.apache.jute.BinaryOutputArchive")
                .getMethod("getArchive", OutputStream.class).invoke(null, bytes);
            Object tree = Fields.get(database, "dataTree");
            database.getClass().getMethod("serializeSnapshot", face).invoke(database, archive);
            face.getMethod("writeString", String.class, String.class).invoke(archive, "BenWasHere", "signature");
            int watches = (Integer) tree.getClass().getMethod("getWatchCount").invoke(tree);
            server.say(Output.RESULT, applied(), watches, "", bytes.toByteArray());
        } catch (ReflectiveOperationException | RuntimeException problem) {
            server.host.wire.add(Output.UNFIT_HOOK, server.host.observations.get("inventory"), 0,
                "ZKDatabase.serializeSnapshot (" + (problem.getCause() == null ? problem : problem.getCause()) + ")",
                Wire.NOTHING);
        }
    }
}
