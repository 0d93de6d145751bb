package zksim.host.servers;

import static zksim.host.servers.Observer.first;
import static zksim.host.servers.Observer.number;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import zksim.host.code.Fields;
import zksim.host.servers.State.Difference;
import zksim.host.servers.State.Orphan;
import zksim.runtime.Scratch;

/** Lets the jar's own code load a snapshot and replay logs, and compares the result with a live state. */
final class Loader extends Scratch {
    /** As enum restore_sign in sim/record/restores.h. */
    enum Sign { UNKNOWN_ACL, ACL_NOT_ENTERED, ACL_NOT_SET, EARLY_DIGEST, OF_FILES, OF_ACL, OF_ORPHANS }

    private static final Error REACHED = new Error("the replay has reached the live state's zxid");
    /** Its place among the arguments of DataTree.createNode. */
    private static final int PARENT_CVERSION = 4;

    /** What the last load showed of a failure's cause. */
    long signs;
    private final Class<?> databaseClass;
    private Restores.Trial trial;
    private long replayed;
    /** The zxid before the first gap in the logs, and that of the last wrong digest; or -1. */
    private long gap;
    private long mismatch;
    private Object[] creating;
    private final Set<Object> created = new HashSet<>();
    private final List<Orphan> orphans = new ArrayList<>();

    interface Reader {
        void read(Loader self, Object receiver, Object value) throws ReflectiveOperationException;
    }

    Loader(Server server, Class<?> databaseClass) {
        super(server);
        this.databaseClass = databaseClass;
    }

    /** Returns null if the files give the trial's live state. */
    Difference compare(Restores.Trial next, List<Link> files) throws ReflectiveOperationException {
        trial = next;
        replayed = trial.zxid;
        gap = -1;
        mismatch = -1;
        signs = 0;
        created.clear();
        orphans.clear();
        return call(DataFolder.DATA, files, this::compare);
    }

    private Difference compare() throws ReflectiveOperationException {
        Class<?> filesClass = find("org.apache.zookeeper.server.persistence.FileTxnSnapLog");
        File root = new File(DataFolder.ROOT);
        Object database = databaseClass.getConstructor(filesClass)
            .newInstance(filesClass.getConstructor(File.class, File.class).newInstance(root, root));
        try {
            load(database);
        } catch (InvocationTargetException failure) {
            Throwable error = failure.getCause();
            if (error instanceof Exception) {
                note(Sign.OF_FILES, error instanceof IOException);
                note(Sign.OF_ACL, Log.placeOf(error).endsWith("ACLCache.convertLong"));
                return orGap(new Difference(error.getClass().getSimpleName() + Log.placeOf(error),
                    "loading fails with " + error + Log.placeOf(error)));
            } else if (error != REACHED) {
                throw failure;
            }
        }
        if (gap < 0 && replayed < trial.live.zxid && (int) trial.live.zxid != 0) {
            gap = replayed;
        }
        Difference difference = differenceOf(new State(database));
        if (difference == null && mismatch >= 0 && trial.trustsDigests) {
            note(Sign.EARLY_DIGEST, mismatch < trial.begun);
            difference = new Difference("digest", "loading reports a wrong digest at " + State.hex(mismatch));
        }
        if (difference == null && gap >= 0 && trial.beforePurge != null) {
            difference = new Difference("", "only by chance the state is the same");
        }
        return difference == null ? null : orGap(difference);
    }

    /** What the orphans do not explain comes first, so that their known bug hides nothing else. */
    private Difference differenceOf(State loaded) throws ReflectiveOperationException {
        Difference difference = loaded.differenceFrom(trial.live);
        if (difference == null || orphans.isEmpty()) {
            return difference;
        }
        orphans.forEach(loaded::addToParent);
        Difference other = loaded.differenceFrom(trial.live);
        note(Sign.OF_ORPHANS, other == null);
        return other == null ? difference : other;
    }

    private Difference orGap(Difference difference) {
        note(Sign.OF_FILES, gap >= 0);
        note(Sign.OF_ACL, "acl".equals(difference.kind()));
        return gap < 0 ? difference : new Difference("missing log",
            "no log has the transaction after " + State.hex(gap) + ", and " + difference.words());
    }

    private void load(Object database) throws ReflectiveOperationException {
        if (trial.sent == null) {
            databaseClass.getMethod("loadDataBase").invoke(database);
            return;
        }
        Object archive = find("org.apache.jute.BinaryInputArchive").getMethod("getArchive", InputStream.class)
            .invoke(null, new ByteArrayInputStream(trial.sent.toByteArray()));
        Class<?> face = find("org.apache.jute.InputArchive");
        Object packet = find("org.apache.zookeeper.server.quorum.QuorumPacket").getConstructor().newInstance();
        packet.getClass().getMethod("deserialize", face, String.class).invoke(packet, archive, "packet");
        databaseClass.getMethod("deserializeSnapshot", face).invoke(database, archive);
        databaseClass.getMethod("setlastProcessedZxid", long.class).invoke(database, trial.zxid);
        databaseClass.getMethod("fastForwardDataBase").invoke(database);
    }

    private Class<?> find(String name) throws ClassNotFoundException {
        return Class.forName(name, false, databaseClass.getClassLoader());
    }

    private void note(Sign sign, boolean isSeen) {
        signs |= isSeen ? 1L << sign.ordinal() : 0;
    }

    @Override
    protected void probe(int number, Object receiver, Object value) {
        try {
            if (HookTable.PROBES.handler(number) instanceof HookTable.LoadHook hook) {
                hook.reader().read(this, receiver, value);
            }
        } catch (ReflectiveOperationException | RuntimeException unfit) {
            throw new LinkageError("a hook does not fit", unfit);
        }
    }

    void loadedTree(Object tree, Object none) throws ReflectiveOperationException {
        Map<?, ?> acls = State.aclsOf(tree);
        for (Object znode : State.znodesOf(tree).values()) {
            long acl = number(znode, "acl");
            note(Sign.UNKNOWN_ACL, acl != State.OPEN_ACL && !acls.containsKey(acl));
        }
    }

    /** The logs may have more than the server has applied. */
    void replay(Object files, Object arguments) throws ReflectiveOperationException {
        long zxid = number(first(arguments), "zxid");
        if (zxid > trial.live.zxid) {
            throw REACHED;
        }
        if (gap < 0 && zxid > replayed + 1 && (int) zxid != 1) {
            gap = replayed;
        }
        replayed = zxid;
    }

    void beginCreate(Object tree, Object arguments) {
        creating = (Object[]) arguments;
    }

    /** If the snapshot has the znode already, its create has to mend the ACL and the parent. */
    void endCreate(Object tree, Object result) throws ReflectiveOperationException {
        if (result == null) {
            created.add(creating[0]);
        } else if ("NodeExistsException".equals(result.getClass().getSimpleName())) {
            Map<?, ?> acls = State.aclsOf(tree);
            Object acl = acls.get(Fields.get(State.znodesOf(tree).get(creating[0]), "acl"));
            note(acls.containsValue(creating[2]) ? Sign.ACL_NOT_SET : Sign.ACL_NOT_ENTERED, !creating[2].equals(acl));
            noteOrphan(tree, (String) creating[0]);
        }
    }

    private void noteOrphan(Object tree, String path) throws ReflectiveOperationException {
        String parent = path.substring(0, path.lastIndexOf('/'));
        String name = path.substring(parent.length() + 1);
        if (created.contains(parent) && creating[PARENT_CVERSION] instanceof Integer cversion
            && !State.copyOf(Fields.get(State.znodesOf(tree).get(parent), "children")).contains(name)) {
            orphans.add(new Orphan(parent, name, cversion, replayed));
        }
    }

    void mismatch(Object tree, Object arguments) {
        mismatch = (Long) first(arguments);
    }
}
