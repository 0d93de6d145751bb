package zksim.host.servers;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import zksim.runtime.Copy;
import zksim.runtime.Scratch.Link;

/** A server's snapshots and logs by their zxids. A trial gets only its own, so its cost does not grow with the run. */
final class DataFiles {
    private static final Pattern NAME = Pattern.compile("(?:log|snapshot)\\.([0-9a-f]{1,16})(?:\\.gz|\\.snappy)?");

    private final NavigableMap<Long, Link> snapshots = new TreeMap<>();
    private final NavigableMap<Long, Link> logs = new TreeMap<>();

    /** Returns -1 for any other file. */
    static long zxidOf(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? Long.parseUnsignedLong(parts.group(1), 16) : -1;
    }

    void add(Copy owner, String name) {
        long zxid = zxidOf(name);
        if (zxid != -1) {
            kindOf(name).put(zxid, new Link(owner, DataFolder.DATA + "/" + name));
        }
    }

    void remove(String name) {
        kindOf(name).remove(zxidOf(name));
    }

    private Map<Long, Link> kindOf(String name) {
        return name.startsWith("log") ? logs : snapshots;
    }

    DataFiles copy() {
        DataFiles copy = new DataFiles();
        copy.snapshots.putAll(snapshots);
        copy.logs.putAll(logs);
        return copy;
    }

    DataFiles withLogsOf(DataFiles later) {
        DataFiles both = copy();
        both.logs.putAll(later.logs);
        return both;
    }

    boolean hasSnapshot(long zxid) {
        return snapshots.containsKey(zxid);
    }

    boolean isNewest(long snapshot) {
        return snapshots.higherKey(snapshot) == null;
    }

    /** The snapshots that have lost a log which they may need, and the newest one if it is gone itself. */
    List<Long> affectedSince(DataFiles before) {
        long lastLost = before.logs.keySet().stream().filter(log -> !logs.containsKey(log)).reduce(-1L, Math::max);
        return before.snapshots.keySet().stream()
            .filter(zxid -> hasSnapshot(zxid) ? before.firstLogFor(zxid) <= lastLost : before.isNewest(zxid)).toList();
    }

    private long firstLogFor(long snapshot) {
        return Objects.requireNonNullElse(logs.floorKey(snapshot), snapshot);
    }

    /** The newest snapshot up to that one, and the logs from there to `last`. A log that is being made is left out. */
    List<Link> select(long snapshot, long last) {
        Long found = snapshots.floorKey(snapshot);
        List<Link> files = logsFor(found == null ? 0 : found, last);
        if (found != null) {
            files.add(snapshots.get(found));
        }
        return files;
    }

    List<Link> logsFor(long snapshot, long last) {
        List<Link> files =
            new ArrayList<>(logs.subMap(firstLogFor(snapshot), true, Math.max(snapshot, last), true).values());
        files.removeIf(log -> log.size() == 0 && log == logs.lastEntry().getValue());
        return files;
    }
}
