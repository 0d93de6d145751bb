package zksim.runtime;

import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A copy starts with a fixed set of properties. One more would change the run of each program that lists them. */
final class SystemProperties {
    /** These describe the JDK and the machine, or sim/plugin/exec/jdk.c sets them for the copies. */
    private static final Pattern INHERITED = Pattern.compile(String.join("|",
        "(file|native|stderr|stdin|stdout|sun.io.unicode|sun.jnu).encoding",
        "(file|line|path).separator",
        "http.keepAlive",
        "java.(class.version|home|io.tmpdir|library.path|version|version.date)",
        "java.(runtime|specification|vm|vm.specification).(name|vendor|version|maintenance.version)",
        "java.vendor(|.url|.url.bug|.version)",
        "jdk.debug",
        "os.(arch|name|version)",
        "sun.(arch.data.model|boot.library.path|cpu.endian|java.launcher)",
        "user.(country|dir|home|language|name|timezone)").replace(".", "\\."));
    /** The JVM's own values of these follow its command line. */
    private static final String[][] FIXED = {
        {"java.class.path", ""},
        {"java.vm.compressedOopsMode", "32-bit"},
        {"java.vm.info", "mixed mode"},
        {"sun.java.command", ""},
        {"sun.management.compiler", "HotSpot 64-Bit Tiered Compilers"},
    };

    private static Map<String, String> common;

    private SystemProperties() { }

    static Properties ofCopy(Properties ofJvm, Map<String, String> given) {
        if (common == null) {
            common = select(ofJvm);
        }
        Properties own = new Properties();
        own.putAll(common);
        own.putAll(given);
        return own;
    }

    private static Map<String, String> select(Properties ofJvm) {
        Map<String, String> selected = new TreeMap<>();
        for (String name : ofJvm.stringPropertyNames()) {
            if (INHERITED.matcher(name).matches()) {
                selected.put(name, ofJvm.getProperty(name));
            }
        }
        for (String[] property : FIXED) {
            selected.put(property[0], property[1]);
        }
        return selected;
    }
}
