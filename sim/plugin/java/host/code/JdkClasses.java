package zksim.host.code;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/** Says how much of the simulation each class of the JDK sees. */
final class JdkClasses {
    /** The JDK's sockets for channels get the simulated channels, and so check arguments and states as they do. */
    private static final Map<String, String> CHANNELS = Map.of(
        "sun/nio/ch/SocketChannelImpl", Bytecode.RUNTIME + "StreamChannel",
        "sun/nio/ch/ServerSocketChannelImpl", Bytecode.RUNTIME + "ListeningChannel",
        "sun/nio/ch/DatagramChannelImpl", Bytecode.RUNTIME + "UdpChannel");
    private static final Pattern ADAPTORS =
        Pattern.compile("sun/nio/ch/(Server|Datagram)?Socket(Adaptor|(In|Out)putStream).*");

    /** Each class's calls of these are redirected, unless it is listed below. */
    private static final Map<String, Set<String>> ALWAYS_REDIRECTED = Map.of(
        "java/lang/System", Set.of("nanoTime", "currentTimeMillis"),
        "java/lang/Thread", Set.of("sleep", "join", "isAlive"),
        "java/io/RandomAccessFile", Set.of("length", "setLength", "getFilePointer"),
        "java/io/FileDescriptor", Set.of("sync"));
    /** Development tools, the desktop, and tables. Reading them would slow each build. */
    private static final Pattern REAL_MODULES = Pattern.compile("java\\.(desktop|compiler)|jdk\\.(compiler|j.*"
        + "|internal\\..*|graal\\..*|incubator\\..*|hotspot\\.agent|attach|accessibility|editpad|management\\.jfr"
        + "|unsupported\\.desktop|localedata|charsets)");
    private static final Pattern REAL_CLASSES = Pattern.compile(String.join("|",
        "java/lang/.*|java/nio/Bits|jdk/internal/(?!net/).*", // the JVM's own threads, memory and class loading
        "java/io/ExpiringCache|java/net/InetAddress.*|sun/security/util/(Memory)?Cache.*", // caches of all copies
        "java/net/URLClassLoader|java/util/zip/ZipFile", // they time themselves for the JVM's statistics
        "sun/nio/ch/.*")); // real channels

    /** All their calls are redirected, and programs call them back or wait while they hold monitors. */
    private static final Pattern SIMULATED = Pattern.compile("java/util/([^/]*|(concurrent|logging)/.*)"
        + "|java/util/zip/ZipOutputStream|sun/security/provider/(NativePRNG|SeedGenerator|SunEntries).*"
        + "|java/time/Clock.*|java/io/(Print|Buffered|Piped|RandomAccessFile|Reader|Writer).*"
        + "|sun/nio/cs/Stream(De|En)coder|java/net/SocksSocketImpl"
        + "|java/nio/channels/(Channels.*|Selector|spi/AbstractSelectableChannel)|sun/nio/ch/Channel(In|Out)putStream");
    /** Like the simulated classes, these make arrays of a length that the program chooses. */
    private static final Pattern ALLOCATORS = Pattern.compile("java/lang/(String|StringUTF16|AbstractStringBuilder)"
        + "|java/nio/Heap.*Buffer|java/io/(ByteArrayOutputStream|CharArrayWriter)");
    private static final int METHOD_REFERENCE = 10;

    private JdkClasses() { }

    static boolean isRealModule(String module) {
        return REAL_MODULES.matcher(module).matches();
    }

    static boolean isReal(String name) {
        return REAL_CLASSES.matcher(name).matches();
    }

    static boolean isSimulated(String name) {
        return SIMULATED.matcher(name).matches();
    }

    static boolean isAdaptor(String name) {
        return ADAPTORS.matcher(name).matches();
    }

    static boolean allocates(String name) {
        return isSimulated(name) || ALLOCATORS.matcher(name).matches();
    }

    /** It avoids ClassRemapper, because the jar in ZKSIM_ASM may lack asm-commons. */
    static ClassNode readAdaptor(byte[] original) {
        ClassNode node = new ClassNode();
        Bytecode.reader(original, bytes -> new ClassReader(bytes) {
            @Override
            public String readUTF8(int offset, char[] buffer) {
                String text = super.readUTF8(offset, buffer);
                return text == null ? null : renameChannels(text);
            }
        }).accept(node, 0);
        return node;
    }

    private static String renameChannels(String nameOrDescriptor) {
        String text = CHANNELS.getOrDefault(nameOrDescriptor, nameOrDescriptor);
        for (Map.Entry<String, String> channel : CHANNELS.entrySet()) {
            text = text.replace(channel.getKey() + ";", channel.getValue() + ";");
        }
        return text;
    }

    static boolean isAlwaysRedirected(String owner, String method) {
        return ALWAYS_REDIRECTED.getOrDefault(owner, Set.of()).contains(method);
    }

    /** It reads only the constant pool, because it is asked about thousands of classes. */
    static boolean callsRedirected(byte[] bytes) {
        ClassReader reader = Bytecode.reader(bytes);
        char[] buffer = new char[reader.getMaxStringLength()];
        for (int item = 1; item < reader.getItemCount(); item++) {
            int at = reader.getItem(item);
            if (at > 0 && bytes[at - 1] == METHOD_REFERENCE && isAlwaysRedirected(reader.readClass(at, buffer),
                reader.readUTF8(reader.getItem(reader.readUnsignedShort(at + 2)), buffer))) {
                return true;
            }
        }
        return false;
    }
}
