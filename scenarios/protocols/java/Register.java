// Register.java -- A register on several replicas without a leader, after Attiya, Bar-Noy and Dolev.
//
// The replica that a user asks takes two rounds, and each needs the replies of a majority:
//
//   query --> copy      It learns the newest version.
//   store --> stored    It spreads a newer version for a write, or the version that it found for a read.
//
// With the mistake `skips-write-back`, a read ends after the first round.  It may then return a value that only a
// minority has, and a later read can miss that value.
//
// The class Register speaks the line protocol (docs/reference/line-protocol.md), and Replica is the protocol itself.

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;

public final class Register {
    private static final PrintWriter OUT = new PrintWriter(System.out, false, StandardCharsets.UTF_8);

    /** Writes one output, given as keys and values in turn. */
    static void output(Object... pairs) {
        OUT.println(Json.write(Json.object(pairs)));
    }

    public static void main(String[] arguments) throws IOException {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        var replicas = new HashMap<Object, Replica>();
        for (String line; (line = in.readLine()) != null; OUT.flush()) {
            Map<?, ?> input = Json.read(line);
            if (input.containsKey("zksim")) {
                output("zksim", 1, "roles", List.of("replica"), "operations", List.of("read", "write"),
                       "messages", List.of("query", "copy", "store", "stored"), "timers", List.of("again"),
                       "files", List.of("copy"), "mistakes", List.of("skips-write-back"), "can", List.of("variables"));
            } else if (input.containsKey("variables")) {
                output("variables", replicas.get(input.get("dest")).variables());
            } else {
                step(replicas, input);
            }
        }
    }

    private static void step(Map<Object, Replica> replicas, Map<?, ?> input) {
        Replica replica = replicas.get(input.get("dest"));
        try {
            if (input.get("start") instanceof Map<?, ?> start) {
                replicas.put(input.get("dest"), new Replica(start)); // A new object has forgotten everything.
            } else if (input.get("body") instanceof Map<?, ?> body) {
                replica.message((String) input.get("src"), body);
            } else if (input.get("request") instanceof Long request) {
                replica.request(request, (String) input.get("operation"), (List<?>) input.get("arguments"));
            } else if (input.containsKey("timer")) {
                replica.sendRound();
            } else if (input.containsKey("stored")) {
                replica.stored((Boolean) input.get("ok"));
            }
            output("done", true);
        } catch (RuntimeException | AssertionError | StackOverflowError problem) {
            var trace = new StringWriter();
            problem.printStackTrace(new PrintWriter(trace));
            output("fail", problem.toString(), "trace", trace.toString());
        }
    }
}

/** A value and its version.  The number of the request that wrote it orders two writes with the same count. */
record Copy(long count, long request, String value) {
    static Copy of(Object json) {
        Map<?, ?> map = (Map<?, ?>) json;
        return new Copy((Long) map.get("count"), (Long) map.get("request"), (String) map.get("value"));
    }

    Map<String, Object> json() {
        return Json.object("count", count, "request", request, "value", value);
    }

    Copy newer(Copy other) {
        return other.count > count || (other.count == count && other.request > request) ? other : this;
    }
}

final class Replica {
    private record Reply(String to, long request) {}

    private final List<String> replicas = new ArrayList<>();
    private final boolean skipsWriteBack;

    private Copy copy = new Copy(0, 0, null);
    private final Queue<Reply> waitingForDisk = new ArrayDeque<>();

    // The request that this replica is working on; 0 is none.
    private long request;
    private String toWrite; // null for a read
    private boolean isStoring;
    private Copy newest;
    private final Set<String> replied = new TreeSet<>();

    Replica(Map<?, ?> start) {
        for (Object node : (List<?>) start.get("nodes")) {
            replicas.add((String) ((Map<?, ?>) node).get("name"));
        }
        skipsWriteBack = ((List<?>) start.get("mistakes")).contains("skips-write-back");
        if (((Map<?, ?>) start.get("files")).get("copy") instanceof String saved) {
            copy = Copy.of(Json.read(saved));
        }
    }

    void request(long number, String operation, List<?> arguments) {
        request = number;
        toWrite = operation.equals("write") ? (String) arguments.get(0) : null;
        newest = copy;
        beginRound(false);
    }

    private void beginRound(boolean stores) {
        isStoring = stores;
        replied.clear();
        sendRound();
    }

    /** Messages get lost, so the timer repeats this until a majority has replied. */
    void sendRound() {
        Object body = isStoring ? Json.object("type", "store", "request", request, "copy", newest.json())
                                : Json.object("type", "query", "request", request);
        for (String replica : replicas) {
            if (!replied.contains(replica)) {
                Register.output("dest", replica, "body", body);
            }
        }
        Register.output("arm", "again", "ms", 500);
    }

    void message(String from, Map<?, ?> body) {
        long number = (Long) body.get("request");
        Object type = body.get("type");
        if (type.equals("query")) {
            Register.output("dest", from, "body", Json.object("type", "copy", "request", number, "copy", copy.json()));
        } else if (type.equals("store")) {
            copy = copy.newer(Copy.of(body.get("copy")));
            Register.output("replace", "copy", "data", Json.write(copy.json()));
            waitingForDisk.add(new Reply(from, number));
        } else if (number == request && type.equals(isStoring ? "stored" : "copy")) {
            newest = isStoring ? newest : newest.newer(Copy.of(body.get("copy")));
            replied.add(from);
            if (replied.size() > replicas.size() / 2) {
                endRound();
            }
        }
    }

    void stored(boolean ok) {
        Reply reply = waitingForDisk.remove();
        if (ok) {
            Register.output("dest", reply.to(), "body", Json.object("type", "stored", "request", reply.request()));
        }
    }

    private void endRound() {
        if (isStoring || (toWrite == null && skipsWriteBack)) {
            Register.output("answer", request, "value", toWrite == null ? newest.value() : null);
            Register.output("disarm", "again");
            request = 0;
        } else {
            newest = toWrite == null ? newest : new Copy(newest.count() + 1, request, toWrite);
            beginRound(true);
        }
    }

    Map<String, Object> variables() {
        return Json.object("copy", copy.json(), "request", request, "storing", isStoring, "replied", replied);
    }
}

/** As much JSON as this program needs: numbers are whole, and the input is well formed.  It writes only ASCII. */
final class Json {
    private final String text;
    private int at;

    private Json(String text) {
        this.text = text;
    }

    /** Leaves out a key whose value is null.  Map.of() would order the keys differently in each process. */
    static Map<String, Object> object(Object... pairs) {
        var map = new LinkedHashMap<String, Object>();
        for (int i = 0; i < pairs.length; i += 2) {
            if (pairs[i + 1] != null) {
                map.put((String) pairs[i], pairs[i + 1]);
            }
        }
        return map;
    }

    static String write(Object value) {
        if (value instanceof Map<?, ?> map) {
            var members = new StringJoiner(",", "{", "}");
            map.forEach((key, member) -> members.add(write(key) + ":" + write(member)));
            return members.toString();
        }
        if (value instanceof Iterable<?> list) {
            var items = new StringJoiner(",", "[", "]");
            list.forEach(item -> items.add(write(item)));
            return items.toString();
        }
        if (value instanceof String string) {
            var quoted = new StringBuilder("\"");
            for (char c : string.toCharArray()) {
                quoted.append(c == '"' || c == '\\' ? "\\" + c
                              : c < ' ' || c > '~'  ? String.format("\\u%04x", (int) c)
                                                    : c);
            }
            return quoted.append('"').toString();
        }
        return String.valueOf(value);
    }

    static Map<?, ?> read(String text) {
        return (Map<?, ?>) new Json(text).value();
    }

    /** Skips blanks and separators, and returns the next character. */
    private char peek() {
        while (" \t\r\n,:".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        return text.charAt(at);
    }

    private Object value() {
        char first = peek();
        int begin = at++;
        if (first == '{') {
            var map = new LinkedHashMap<Object, Object>();
            while (peek() != '}') {
                map.put(value(), value());
            }
            at++;
            return map;
        }
        if (first == '[') {
            var list = new ArrayList<Object>();
            while (peek() != ']') {
                list.add(value());
            }
            at++;
            return list;
        }
        if (first == '"') {
            return string();
        }
        while (Character.isLetterOrDigit(text.charAt(at))) {
            at++;
        }
        String word = text.substring(begin, at);
        return first == 'n' ? null : first == 't' || first == 'f' ? Boolean.valueOf(word) : Long.valueOf(word);
    }

    private String string() {
        var string = new StringBuilder();
        for (char c; (c = text.charAt(at++)) != '"'; string.append(c)) {
            if (c == '\\' && text.charAt(at) == 'u') {
                c = (char) Integer.parseInt(text, at + 1, at + 5, 16);
                at += 5;
            } else if (c == '\\') {
                c = "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at++)));
            }
        }
        return string.toString();
    }
}
