package zksim.host;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import zksim.runtime.Copy;
import zksim.runtime.Scheduler;

/** The host's side of the line protocol (docs/reference/line-protocol.md). One JVM serves one run after another. */
public final class Conversation implements Scheduler.Steps {
    private final BufferedReader in =
        new BufferedReader(new InputStreamReader(new FileInputStream(FileDescriptor.in), StandardCharsets.UTF_8));
    private final OutputStream out = new FileOutputStream(FileDescriptor.out);
    private final PrintStream errors = System.err;
    private final StringBuilder outputs = new StringBuilder();
    private final Map<String, Node> nodes = new HashMap<>();
    /** An input that is left to the main thread. */
    private Map<?, ?> start;
    /** It is odd while a step is under way. */
    private volatile long stepCount;
    /** Each process of zksim that borrows this JVM greets it again. */
    private String greeting;
    private String table;

    /** Answers zksim's greeting. */
    void greet(String line) {
        greeting = readLine();
        table = line;
        stepCount++;
        answer(line);
    }

    /** Never returns. `maker` gets the name of a node and its input `start`. */
    void serve(BiFunction<String, Map<?, ?>, Node> maker) {
        start = read();
        while (true) {
            String name = (String) start.get("dest");
            if (nodes.containsKey(name)) {
                nodes.remove(name).kill();
            }
            nodes.put(name, maker.apply(name, (Map<?, ?>) start.get("start")));
            nodes.get(name).take(start);
            Scheduler.run(this);
        }
    }

    /** An exception would reach the program, in whose thread this runs. */
    @Override
    public boolean advance() {
        try {
            answer(((Node) Copy.active()).endStep());
            Map<?, ?> input = read();
            if (input.containsKey("start")) {
                start = input;
                return false;
            }
            nodes.get(input.get("dest")).take(input);
        } catch (RuntimeException | Error bug) {
            crash(bug);
        }
        return true;
    }

    /** Ends the JVM, whose state can no longer be trusted. */
    public void crash(Throwable bug) {
        Scheduler.stepOut();
        bug.printStackTrace(errors);
        Runtime.getRuntime().halt(1);
    }

    void say(String line) {
        outputs.append(line).append('\n');
    }

    long stepCount() {
        return stepCount;
    }

    /** From another thread: ends a step that will not end by itself. */
    void abandon(String last) {
        write(last + "\n");
    }

    private void answer(String last) {
        stepCount++;
        write(outputs.append(last).append('\n').toString());
        outputs.setLength(0);
    }

    private void write(String text) {
        try {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException zksimHasEnded) {
            Runtime.getRuntime().halt(0);
        }
    }

    private Map<?, ?> read() {
        String line = readLine();
        while (line.equals(greeting)) {
            write(table + "\n");
            line = readLine();
        }
        stepCount++;
        return Json.parse(line);
    }

    private String readLine() {
        String line;
        try {
            line = in.readLine();
        } catch (IOException zksimHasEnded) {
            line = null;
        }
        if (line == null) {
            Runtime.getRuntime().halt(0);
        }
        return line;
    }
}
