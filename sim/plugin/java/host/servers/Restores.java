package zksim.host.servers;

import static zksim.host.servers.Observer.first;
import static zksim.host.servers.Observer.number;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import zksim.host.code.Fields;
import zksim.host.servers.State.Difference;

/**
 * Tries what a server could restart from: each snapshot that it writes or sends, and those that a purge affects.
 *
 * <p>A snapshot may have parts of all transactions up to its end. So the live state is copied afterwards, when no
 * transaction is being applied. The trial then waits until the logs have got as far.
 */
final class Restores {
    /** As enum restore_source in sim/record/restores.h. */
    private enum Source { NEWEST, OLDER, PURGED, SENT }

    private final DataFiles files;
    private final Server server;
    private final Observer observer;
    private final Map<Thread, Trial> writing = new IdentityHashMap<>();
    private final List<Trial> waiting = new ArrayList<>();
    /** The threads that are changing the database, once for each nested call. */
    private final List<Thread> changing = new ArrayList<>();
    private DataFiles beforePurge;
    private Loader loader;

    static final class Trial {
        long zxid;
        /** The last transaction that had begun when the snapshot got its digest. */
        long begun;
        /** The bytes of a SNAP, or null. */
        ByteArrayOutputStream sent;
        State live;
        boolean trustsDigests;
        /** Null unless a purge is tried. */
        DataFiles beforePurge;
    }

    Restores(Server server, Observer observer) {
        this.server = server;
        this.observer = observer;
        files = server.files;
    }

    private boolean isLoaded() throws ReflectiveOperationException {
        return observer.database() != null && (Boolean) Fields.get(observer.database(), "initialized");
    }

    // What is to be tried

    void beginFile(Object arguments) throws ReflectiveOperationException {
        if (((Object[]) arguments)[2] instanceof File file) {
            Trial trial = new Trial();
            trial.zxid = DataFiles.zxidOf(file.getName());
            writing.values().removeIf(other -> other.sent == null && other.zxid == trial.zxid);
            waiting.removeIf(other -> other.sent == null && other.zxid == trial.zxid);
            if (isLoaded() && first(arguments) == Fields.get(observer.database(), "dataTree")) {
                writing.put(Thread.currentThread(), trial);
            }
        }
    }

    void writeDigest(Object tree) throws ReflectiveOperationException {
        Trial trial = writing.get(Thread.currentThread());
        if (trial != null) {
            trial.begun = number(tree, "lastProcessedZxid") + (changing.isEmpty() ? 0 : 1);
        }
    }

    void beginSync(Object needsSnap) {
        if ((Boolean) needsSnap) {
            Trial trial = new Trial();
            trial.sent = new ByteArrayOutputStream();
            writing.put(Thread.currentThread(), trial);
        }
    }

    void send(byte[] bytes) {
        Trial trial = writing.get(Thread.currentThread());
        if (trial != null && trial.sent != null) {
            trial.sent.writeBytes(bytes);
        }
    }

    void endSnapshot() throws ReflectiveOperationException {
        Trial trial = writing.remove(Thread.currentThread());
        if (trial != null) {
            if (trial.sent != null) {
                trial.zxid = ByteBuffer.wrap(trial.sent.toByteArray()).getLong(Integer.BYTES);
            }
            waiting.add(trial);
            advance();
        }
    }

    void beginPurge() {
        beforePurge = files.copy();
    }

    void endPurge() throws ReflectiveOperationException {
        for (long zxid : files.affectedSince(beforePurge)) {
            Trial trial = new Trial();
            trial.zxid = zxid;
            trial.beforePurge = beforePurge;
            waiting.add(trial);
        }
        beforePurge = null;
        advance();
    }

    // When it can be tried

    void beginChange() {
        changing.add(Thread.currentThread());
    }

    void endChange() throws ReflectiveOperationException {
        changing.remove(Thread.currentThread());
        advance();
    }

    /** An exception ends what this thread was doing. */
    void abandon() {
        changing.removeIf(Thread.currentThread()::equals);
        writing.remove(Thread.currentThread());
    }

    /** A TRUNC or a SNAP replaces the history that the snapshots belong to. */
    void clear() {
        writing.clear();
        waiting.clear();
    }

    void advance() throws ReflectiveOperationException {
        if (waiting.isEmpty()) {
            return;
        }
        State live = null;
        for (Trial trial : List.copyOf(waiting)) {
            if (trial.live == null && changing.isEmpty() && isLoaded()) {
                live = live == null ? new State(observer.database()) : live;
                trial.live = live;
                // A SNAP does not say up to where it is fuzzy.
                trial.trustsDigests = trial.sent == null && !observer.hasMismatched();
            }
            if (trial.live != null && trial.live.zxid <= Math.max(trial.zxid, observer.logged())) {
                waiting.remove(trial);
                run(trial);
            }
        }
    }

    private void run(Trial trial) throws ReflectiveOperationException {
        if (trial.sent == null && trial.beforePurge == null && !files.hasSnapshot(trial.zxid)) {
            return;
        }
        loader = loader == null ? new Loader(server, observer.database().getClass()) : loader;
        // An old snapshot may be torn, or older than a SNAP. The purge is at fault only if it was of use before.
        if (trial.beforePurge != null
            && loader.compare(trial, trial.beforePurge.withLogsOf(files).select(trial.zxid, trial.live.zxid)) != null) {
            return;
        }
        Difference difference = loader.compare(trial, trial.sent == null ? files.select(trial.zxid, trial.live.zxid)
            : files.logsFor(trial.zxid, trial.live.zxid));
        observer.say("steps-checked", 0, 0, 0, 1); // it counts for durable-server-state
        Source source = trial.sent != null ? Source.SENT : trial.beforePurge != null ? Source.PURGED
            : files.isNewest(trial.zxid) ? Source.NEWEST : Source.OLDER;
        if (difference != null) {
            observer.sayAbout(difference.kind() + ": " + difference.words(), "bad-restore", trial.zxid, 0,
                trial.live.zxid, source.ordinal(), loader.signs);
        }
    }
}
