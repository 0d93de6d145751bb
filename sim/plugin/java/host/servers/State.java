package zksim.host.servers;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import zksim.host.code.Fields;

/** A copy of the znodes and global sessions of a ZKDatabase. It is made by reading fields only. */
final class State {
    static final long OPEN_ACL = -1;
    /** Each server writes this znode without a transaction, from its own configuration. */
    private static final String CONFIG = "/zookeeper/config";
    private static final List<String> PARTS = List.of("data", "acl", "children", "czxid", "mzxid", "pzxid", "version",
        "cversion", "aversion", "ephemeralOwner", "ctime", "mtime");
    private static final int FIRST_OF_STAT = 3;
    private static final int BYTES_SHOWN = 40;
    private static final List<String> LISTS = List.of("sessions", "paths", "ephemerals", "containers", "ttls");

    final long zxid;
    private final Map<Object, Object[]> znodes = new HashMap<>();
    private final List<Set<?>> lists;

    /** The kind has no numbers. */
    record Difference(String kind, String words) { }

    /** A create that found its znode in the tree, although the parent did not list it. */
    record Orphan(String parent, String name, int cversion, long zxid) { }

    State(Object database) throws ReflectiveOperationException {
        Object tree = Fields.get(database, "dataTree");
        zxid = Observer.number(tree, "lastProcessedZxid");
        Map<?, ?> acls = aclsOf(tree);
        for (Map.Entry<?, ?> znode : znodesOf(tree).entrySet()) {
            if (!"".equals(znode.getKey()) && !CONFIG.equals(znode.getKey())) {
                znodes.put(znode.getKey(), partsOf(znode.getValue(), acls));
            }
        }
        Set<String> sessions = new HashSet<>();
        ((Map<?, ?>) Fields.get(database, "sessionsWithTimeouts"))
            .forEach((id, timeout) -> sessions.add(hex(id) + " with a timeout of " + timeout + " ms"));
        Set<String> ephemerals = new HashSet<>();
        ((Map<?, ?>) Fields.get(tree, "ephemerals"))
            .forEach((id, paths) -> ((Set<?>) paths).forEach(path -> ephemerals.add(path + " of " + hex(id))));
        lists = List.of(sessions, znodes.keySet(), ephemerals, copyOf(Fields.get(tree, "containers")),
            copyOf(Fields.get(tree, "ttls")));
    }

    static Map<?, ?> znodesOf(Object tree) throws ReflectiveOperationException {
        return (Map<?, ?>) Fields.get(tree, "nodes", "nodes");
    }

    static Map<?, ?> aclsOf(Object tree) throws ReflectiveOperationException {
        return (Map<?, ?>) Fields.get(tree, "aclCache", "longKeyMap");
    }

    static String hex(Object number) {
        return "0x" + Long.toHexString((Long) number);
    }

    static Set<?> copyOf(Object set) {
        return set == null ? Set.of() : new HashSet<>((Set<?>) set);
    }

    /** The server replaces data and ACLs, and never changes them. */
    private static Object[] partsOf(Object znode, Map<?, ?> acls) throws ReflectiveOperationException {
        Object[] parts = new Object[PARTS.size()];
        long acl = Observer.number(znode, "acl");
        parts[0] = Fields.get(znode, "data");
        parts[1] = acl == OPEN_ACL ? "open" : acls.get(acl);
        parts[2] = copyOf(Fields.get(znode, "children"));
        Object stat = Fields.get(znode, "stat");
        for (int i = FIRST_OF_STAT; i < parts.length; i++) {
            parts[i] = Fields.get(stat, PARTS.get(i));
        }
        return parts;
    }

    /** Changes this copy of the parent as the create should have, unless that parent has been deleted since. */
    void addToParent(Orphan orphan) {
        Object[] parts = znodes.get(orphan.parent());
        if (parts == null || (Long) parts[PARTS.indexOf("czxid")] > orphan.zxid()) {
            return;
        }
        if (znodes.containsKey(orphan.parent() + "/" + orphan.name())) {
            Set<Object> children = new HashSet<>((Set<?>) parts[2]);
            children.add(orphan.name());
            parts[2] = children;
        }
        int cversion = PARTS.indexOf("cversion");
        int pzxid = PARTS.indexOf("pzxid");
        parts[cversion] = Math.max((Integer) parts[cversion], orphan.cversion());
        parts[pzxid] = Math.max((Long) parts[pzxid], orphan.zxid());
    }

    /** Returns null if they are equal. A wrong ACL comes last, so that its known bug hides nothing else. */
    Difference differenceFrom(State live) throws ReflectiveOperationException {
        for (int i = 0; i < LISTS.size(); i++) {
            if (!lists.get(i).equals(live.lists.get(i))) {
                return new Difference(LISTS.get(i), "the " + LISTS.get(i) + odd(lists.get(i), live.lists.get(i)));
            }
        }
        Difference ofAcl = null;
        for (Map.Entry<Object, Object[]> znode : znodes.entrySet()) {
            Object[] wanted = live.znodes.get(znode.getKey());
            for (int i = 0; i < wanted.length; i++) {
                if (!Objects.deepEquals(znode.getValue()[i], wanted[i])) {
                    ofAcl = describe(PARTS.get(i), (String) znode.getKey(), znode.getValue()[i], wanted[i]);
                    if (i != 1) {
                        return ofAcl;
                    }
                }
            }
        }
        return ofAcl;
    }

    private static String odd(Set<?> loaded, Set<?> live) {
        boolean lacks = !loaded.containsAll(live);
        Set<?> odd = new TreeSet<>(lacks ? live : loaded);
        odd.removeAll(lacks ? loaded : live);
        return (lacks ? " lack " : " also have ") + odd.iterator().next();
    }

    private static Difference describe(String part, String path, Object loaded, Object live)
        throws ReflectiveOperationException {
        return new Difference(part, "the " + part + " of " + path + (loaded instanceof Set<?> children
            ? odd(children, (Set<?>) live) : " is " + show(loaded) + ", and not " + show(live)));
    }

    private static String show(Object part) throws ReflectiveOperationException {
        if (part instanceof List<?> acl) {
            StringBuilder text = new StringBuilder();
            for (Object entry : acl) {
                text.append(text.isEmpty() ? "" : ",").append(Fields.get(entry, "id", "scheme")).append(':')
                    .append(Fields.get(entry, "id", "id")).append(':').append(Fields.get(entry, "perms"));
            }
            return text.toString();
        }
        if (part instanceof byte[] data) {
            return '"' + new String(data, 0, Math.min(data.length, BYTES_SHOWN), StandardCharsets.UTF_8)
                + (data.length > BYTES_SHOWN ? "...\" (" + data.length + " bytes)" : "\"");
        }
        return part instanceof Long ? hex(part) : Objects.toString(part, "missing");
    }
}
