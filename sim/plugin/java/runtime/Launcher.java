package zksim.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import jdk.internal.loader.BuiltinClassLoader;
import jdk.internal.loader.URLClassPath;
import jdk.internal.misc.Unsafe;

/** Starts a host from a folder whose name the option -cp would mangle: Launcher CLASS RESULTS [ARGUMENT...] */
public final class Launcher {
    private Launcher() { }

    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        Unsafe unsafe = Unsafe.getUnsafe();
        ClassLoader loader = ClassLoader.getSystemClassLoader();
        Object classPath = unsafe.getReference(loader, unsafe.objectFieldOffset(BuiltinClassLoader.class, "ucp"));
        ((URLClassPath) classPath).addURL(Path.of(arguments[1], "host").toUri().toURL());
        loader.loadClass(arguments[0]).getMethod("main", String[].class)
            .invoke(null, (Object) Arrays.copyOfRange(arguments, 1, arguments.length));
    }
}
