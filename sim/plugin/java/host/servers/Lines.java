package zksim.host.servers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;
import zksim.host.code.Bytecode;
import zksim.host.code.ProgramLoader;
import zksim.runtime.WatchedLines;

/** The lines of a jar, at which threads can be counted and held. A method's name is like "DataTree.deleteNode". */
final class Lines extends Bytecode {
    /** Of all jars, by their numbers. */
    private static final List<Site> ALL = new ArrayList<>();
    /** These have a field `type`, which tells rare visits from common ones. */
    private static final Set<String> SUBJECTS = Set.of("Request", "RequestHeader", "TxnHeader", "QuorumPacket");

    private final Set<String> classes;
    private final Map<String, Map<Integer, Site>> sites = new HashMap<>();
    /** The lines that have code, by class and method. */
    private final Map<String, Map<String, NavigableSet<Integer>>> outlines = new HashMap<>();
    /** Only these methods tell of their lines, because all together would make a run a third slower. */
    private final Set<String> wanted = new HashSet<>();
    private final Set<String> loadedWithout = new HashSet<>();
    /** After one was wanted too late, so that the classes are loaded again only once. */
    private boolean wantsAll;

    /** A line of a method. Line 0 is the start of each method with that name. */
    static final class Site {
        final int number = WatchedLines.add();
        final int line;
        long visits;
        long holds;

        private Site(int line) {
            this.line = line;
            ALL.add(this);
        }
    }

    Lines(Layout layout) throws IOException {
        classes = layout.classNames();
    }

    static Site numbered(int number) {
        return ALL.get(number);
    }

    void want(String method) {
        wanted.add(method);
        wantsAll |= loadedWithout.contains(method);
    }

    boolean takeNeedToReload() {
        boolean needs = wantsAll && !loadedWithout.isEmpty();
        if (needs) {
            loadedWithout.clear();
        }
        return needs;
    }

    /** Its visits count from the next start of a server on. A line that the jar lacks has none. */
    Site site(String method, int line) {
        want(method);
        Site site = sitesOf(method).computeIfAbsent(line, Site::new);
        WatchedLines.watch(site.number);
        return site;
    }

    /** A place is "Class.method" or "Class.method:LINE,LINE". */
    List<Site> sitesAt(String place) {
        return linesIn(place).stream().map(line -> site(place.split(":")[0], line)).toList();
    }

    private Map<Integer, Site> sitesOf(String method) {
        return sites.computeIfAbsent(method, key -> new HashMap<>());
    }

    private static List<Integer> linesIn(String place) {
        return place.contains(":") ? List.of(place.split(":")[1].split(",")).stream().map(Integer::valueOf).toList()
            : List.of(0);
    }

    private static String simple(String className) {
        return className.substring(className.lastIndexOf('/') + 1);
    }

    /** Says what the jar lacks of that place, or returns "". */
    String lackOf(String place, ProgramLoader loader) {
        String[] names = place.split("[.:]");
        Map<String, NavigableSet<Integer>> methods = outlines.computeIfAbsent(names[0], name -> outline(name, loader));
        NavigableSet<Integer> lines = methods.get(names[1]);
        if (lines == null) {
            return methods.isEmpty() ? "the jar has no class " + names[0] + " with code; write an inner class as A$B"
                : "the jar's class " + names[0] + " has no method " + names[1] + "; name one that it implements itself";
        }
        for (int line : linesIn(place)) {
            if (!lines.contains(line)) {
                int near = line > lines.last() ? lines.last() : lines.ceiling(line);
                return names[0] + "." + names[1] + " has no code at line " + line + " in this jar; "
                    + (near == 0 ? "leave the line out" : "try line " + near);
            }
        }
        return "";
    }

    private Map<String, NavigableSet<Integer>> outline(String simpleName, ProgramLoader loader) {
        Map<String, NavigableSet<Integer>> methods = new HashMap<>();
        for (String name : classes.stream().filter(one -> simple(one).equals(simpleName)).toList()) {
            for (MethodNode method : read(loader.read(name), ClassReader.SKIP_FRAMES).methods) {
                for (AbstractInsnNode instruction : method.instructions) {
                    methods.computeIfAbsent(method.name, key -> new TreeSet<>())
                        .add(instruction instanceof LineNumberNode start ? start.line : 0);
                }
            }
        }
        return methods;
    }

    void insertInto(ClassNode node) {
        for (MethodNode method : classes.contains(node.name) ? node.methods : List.<MethodNode>of()) {
            String name = simple(node.name) + "." + method.name;
            if (!wantsAll && !wanted.contains(name)) {
                loadedWithout.add(name);
            } else if (method.instructions.size() > 0) {
                insertInto(method, sitesOf(name));
            }
        }
    }

    private static void insertInto(MethodNode method, Map<Integer, Site> byLine) {
        int subject = slotOfSubject(method);
        InsnList waiting = new InsnList();
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof LineNumberNode start) {
                waiting.add(pass(byLine.computeIfAbsent(start.line, Site::new), subject));
            } else if (instruction.getOpcode() == NEW) { // frames name the new object by the label before it
                method.instructions.insert(instruction, waiting);
            } else if (instruction.getOpcode() >= 0) {
                method.instructions.insertBefore(instruction, waiting);
            }
        }
        if (!has(method.access, ACC_BRIDGE)) {
            method.instructions.insert(pass(byLine.computeIfAbsent(0, Site::new), subject));
        }
    }

    private static InsnList pass(Site site, int subject) {
        return list(subject < 0 ? ACONST_NULL : new VarInsnNode(ALOAD, subject), new LdcInsnNode(site.number),
            runtime("WatchedLines", "pass", "(L" + OBJECT + ";I)V"));
    }

    /** Returns -1 if no parameter is one. */
    private static int slotOfSubject(MethodNode method) {
        int slot = has(method.access, ACC_STATIC) ? 0 : 1;
        for (Type type : Type.getArgumentTypes(method.desc)) {
            if (type.getSort() == Type.OBJECT && SUBJECTS.contains(simple(type.getInternalName()))) {
                return slot;
            }
            slot += type.getSize();
        }
        return -1;
    }
}
