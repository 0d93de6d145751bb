package zksim;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Runs `zksim try` from a test of any framework. */
public final class Try {
    private Try() { }

    /**
     * Tries the main method of this class, with the test's class path. The options are those of `zksim try`, and the
     * program's arguments follow "--". The command is $ZKSIM, or else zksim in the PATH.
     *
     * @throws AssertionError with zksim's report, unless it has tried the program and found nothing
     */
    public static void program(Class<?> main, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(Arrays.asList(System.getenv().getOrDefault("ZKSIM", "zksim"), "try",
            "--class-path", System.getProperty("java.class.path"), main.getName()));
        command.addAll(Arrays.asList(options));
        Process zksim = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader lines =
            new BufferedReader(new InputStreamReader(zksim.getInputStream(), StandardCharsets.UTF_8))) {
            String report = lines.lines().collect(Collectors.joining("\n"));
            if (zksim.waitFor() != 0) {
                throw new AssertionError("zksim try ends with status " + zksim.exitValue() + "\n" + report);
            }
        } finally {
            zksim.destroy();
        }
    }
}
