package zksim.host.code;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/** The runtime's hooks, as its annotations list them (see zksim.runtime.Hook). */
public final class Hooks extends Bytecode {
    private static final String ANNOTATION = "L" + RUNTIME + "Hook$";

    /** By target: "java/lang/Thread.sleep", or a class for guards. */
    private final Map<String, List<Hook>> byTarget = new HashMap<>();
    private final Set<String> redirectedNames = new HashSet<>();

    enum Kind { Replaces, Redirects, Follows, Guards, PerCopy }

    /** One hook for one entry of its annotation. */
    static final class Hook {
        final Kind kind;
        final String entry;
        final ClassNode home;
        final MethodNode method;
        final Map<String, Object> options;

        Hook(Kind kind, String entry, ClassNode home, MethodNode method, Map<String, Object> options) {
            this.kind = kind;
            this.entry = entry;
            this.home = home;
            this.method = method;
            this.options = options;
        }

        Type[] parameters() {
            return Type.getArgumentTypes(method.desc);
        }

        /** The receiver's type is not compared. */
        boolean fits(String descriptor, boolean isStatic) {
            Type[] own = parameters();
            Type[] given = Type.getArgumentTypes(descriptor);
            int receivers = isStatic ? 0 : 1;
            int missing = receivers + given.length - own.length;
            boolean fits = (missing == 0 || missing > 0 && options.containsKey("ignoresRest"))
                && (kind == Kind.Follows || accepts(Type.getReturnType(method.desc), Type.getReturnType(descriptor)));
            for (int i = receivers; fits && i < own.length; i++) {
                fits = accepts(own[i], given[i - receivers]);
            }
            return fits;
        }

        /** Calls it, and casts the result to what a method of this descriptor returns. */
        InsnList call(String descriptor) {
            InsnList code = list(new MethodInsnNode(INVOKESTATIC, home.name, method.name, method.desc));
            Type wanted = Type.getReturnType(descriptor);
            if (!wanted.equals(Type.getReturnType(method.desc))) {
                code.add(new TypeInsnNode(CHECKCAST, wanted.getInternalName()));
            }
            return code;
        }

        /** Pushes the result of the method that `when` names. Returns null if there is none. */
        InsnList condition() {
            for (MethodNode other : home.methods) {
                Type[] types = Type.getArgumentTypes(other.desc);
                if (other.name.equals(options.get("when"))
                    && Arrays.equals(types, Arrays.copyOf(parameters(), types.length))) {
                    return list(load(types), new MethodInsnNode(INVOKESTATIC, home.name, other.name, other.desc));
                }
            }
            assert !options.containsKey("when") : entry;
            return null;
        }

        private static boolean accepts(Type own, Type given) {
            return own.equals(given) || given.getSort() >= Type.ARRAY && OBJECT.equals(own.getInternalName());
        }
    }

    /** Reads the compiled runtime in the folder of Build's results. */
    public Hooks(Path results) throws IOException {
        File[] files = results.resolve("java.base").resolve(RUNTIME).toFile().listFiles();
        Arrays.sort(files);
        for (File file : files) {
            ClassNode home = read(Files.readAllBytes(file.toPath()), ClassReader.SKIP_CODE);
            for (MethodNode method : home.methods) {
                if (method.invisibleAnnotations != null) {
                    add(home, method, method.invisibleAnnotations.get(0));
                }
            }
        }
    }

    private void add(ClassNode home, MethodNode method, AnnotationNode annotation) {
        Kind kind = Kind.valueOf(annotation.desc.substring(ANNOTATION.length(), annotation.desc.length() - 1));
        Map<String, Object> options = new HashMap<>();
        for (int i = 0; i < annotation.values.size(); i += 2) {
            options.put((String) annotation.values.get(i), annotation.values.get(i + 1));
        }
        for (Object entry : (List<?>) options.get("value")) {
            Hook hook = new Hook(kind, (String) entry, home, method, options);
            for (String name : hook.entry.replace("?", "").split("\\|")) {
                int dot = kind == Kind.Guards ? name.length() : name.lastIndexOf('.');
                String target = name.substring(0, dot).replace('.', '/') + name.substring(dot);
                byTarget.computeIfAbsent(target, key -> new ArrayList<>()).add(hook);
                if (kind == Kind.Redirects) {
                    redirectedNames.add(name.substring(dot + 1));
                }
            }
        }
    }

    Map<String, List<Hook>> byTarget() {
        return byTarget;
    }

    /** Returns null if there is none. */
    Hook find(Kind kind, String target, String descriptor, boolean isStatic) {
        for (Hook hook : byTarget.getOrDefault(target, List.of())) {
            if (hook.kind == kind && (descriptor == null || hook.fits(descriptor, isStatic))) {
                return hook;
            }
        }
        return null;
    }

    /** Says which calls are redirected. */
    interface Scope {
        /** Returns the class from which this one would inherit the method, or null if it has its own. */
        String parentFor(String owner, String name, String descriptor);

        boolean admits(Hook hook, String owner);
    }

    /** Redirects calls, and references to methods such as System::nanoTime. */
    void redirect(MethodNode method, Scope scope) {
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof MethodInsnNode call) {
                Hook hook = redirection(call.owner, call.name, call.desc, call.getOpcode() == INVOKESTATIC, scope);
                if (hook != null) {
                    method.instructions.insert(call, hook.call(call.desc));
                    method.instructions.remove(call);
                }
            } else if (instruction instanceof InvokeDynamicInsnNode site && site.bsmArgs.length > 1
                && site.bsmArgs[1] instanceof Handle to) {
                redirect(site, redirection(to.getOwner(), to.getName(), to.getDesc(), to.getTag() == H_INVOKESTATIC,
                    scope));
            }
        }
    }

    /** A bound receiver must have exactly the type of the hook's first parameter. */
    private static void redirect(InvokeDynamicInsnNode site, Hook hook) {
        if (hook != null) {
            site.bsmArgs[1] = new Handle(H_INVOKESTATIC, hook.home.name, hook.method.name, hook.method.desc, false);
            if (!site.desc.startsWith("()")) {
                site.desc = Type.getMethodDescriptor(Type.getReturnType(site.desc), hook.parameters()[0]);
            }
        }
    }

    private Hook redirection(String owner, String name, String descriptor, boolean isStatic, Scope scope) {
        if (!redirectedNames.contains(name)) {
            return null;
        }
        for (String at = owner; at != null; at = scope.parentFor(at, name, descriptor)) {
            Hook hook = find(Kind.Redirects, at + "." + name, descriptor, isStatic);
            if (hook != null) {
                return scope.admits(hook, at) ? hook : null;
            }
        }
        return null;
    }

    /** Returns the superclass of one of the JDK's classes, Object for an interface or an unknown class, or null. */
    static String parentInJdk(String name) {
        if (OBJECT.equals(name)) {
            return null;
        }
        try {
            Class<?> parent = Class.forName(name.replace('/', '.'), false, ClassLoader.getPlatformClassLoader())
                .getSuperclass();
            return parent == null ? OBJECT : Type.getInternalName(parent);
        } catch (ClassNotFoundException absent) {
            return OBJECT;
        }
    }
}
