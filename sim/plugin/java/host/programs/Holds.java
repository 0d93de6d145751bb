package zksim.host.programs;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import zksim.host.code.Fields;
import zksim.host.programs.Clients.Client;
import zksim.host.programs.Owners.Owner;
import zksim.runtime.Scheduler;
import zksim.runtime.Task;

/** Reports when a copy enters and leaves locks, semaphores and elections, and what it does meanwhile. */
final class Holds {
    private static final int WAITS = 0;
    private static final int PRINTS = 1;
    private static final int WRITES = 2;
    private static final int BY_HOLDER = 1;
    private static final int WAS_TOLD = 2;
    private static final int CONNECTED = 4;
    /** So many lines tell apart the uses of a helper that logs or writes. */
    private static final int CALLERS = 4;
    private static final int REPEAT_MILLIS = 200;
    /** After a socket has closed, the client needs so long to tell the program. */
    private static final int TELLING_MILLIS = 200;
    private static final int FOLDERS_KEPT = 1000;

    private final ProgramCopy copy;
    private final List<Hold> all = new ArrayList<>();
    /** The folders in which the copy has made ephemeral znodes, with the client that did so last. */
    private final Map<String, Client> folders = new LinkedHashMap<>();
    private int holdCount;

    /** Who acts on a hold. */
    enum Actor {
        /** The thread that has acquired it. */
        THREAD,
        /** Any thread, until the program is told of a lost connection. */
        PROGRAM,
        /** Any thread, for as long as the recipe says so. It follows the connection itself. */
        RECIPE
    }

    static final class Hold {
        Object recipe;
        /** Null unless the actor is a thread. */
        Task task;
        Client client;
        int depth = 1;
        private Actor actor;
        private int number;
        private String path;
        private String place;
        private boolean wasTold;
        private final Map<String, Long> reportedAt = new HashMap<>();
    }

    Holds(ProgramCopy copy) {
        this.copy = copy;
    }

    List<Hold> all() {
        return all;
    }

    void noteEphemeral(Client client, String path) {
        String folder = path.substring(0, path.lastIndexOf('/'));
        folders.remove(folder);
        folders.put(folder, client);
        if (folders.size() > FOLDERS_KEPT) {
            folders.remove(folders.keySet().iterator().next());
        }
    }

    /**
     * `kind` is "holds" or "leads", and `limit` is 0 for a reader. A recipe knows its path without Curator's namespace
     * and the client's chroot, so the shortest folder that ends with it is taken.
     */
    Hold begin(String kind, Object recipe, String path, long limit, Actor actor) throws ReflectiveOperationException {
        Hold hold = new Hold();
        hold.recipe = recipe;
        hold.actor = actor;
        hold.task = actor == Actor.THREAD ? Scheduler.current() : null;
        hold.number = ++holdCount;
        folders.forEach((folder, client) -> {
            if (client != null && (folder + "/").endsWith(path.replaceFirst("/*$", "/"))
                && (hold.path == null || folder.length() <= hold.path.length())) {
                hold.path = folder;
                hold.client = client;
            }
        });
        if (hold.client == null) { // it has taken over a znode that another process made
            return hold;
        }
        hold.place = copy.stackOf(Scheduler.current()).where();
        all.add(hold);
        copy.facts.report(kind, hold.path, hold.number, limit, (Long) Fields.get(hold.client.connection, "sessionId"));
        return hold;
    }

    /** Returns null if there is none. */
    Hold find(Predicate<Hold> test) {
        return all.stream().filter(test).findFirst().orElse(null);
    }

    void letGo(Predicate<Hold> test) {
        for (Hold hold : all.stream().filter(test).toList()) {
            all.remove(hold);
            copy.facts.report("lets-go", "", hold.number);
        }
    }

    // Whether a holder was told of trouble

    void tell(Predicate<Hold> test) {
        for (Hold hold : all) {
            hold.wasTold |= hold.actor != Actor.RECIPE && test.test(hold);
        }
    }

    /** The program's own code has asked a client for its state. */
    void noteLook() {
        List<Place> callers = hasUntold() ? copy.stackOf(Scheduler.current()).places : List.of();
        if (callers.size() > 1 && callers.get(1).owner() == Owner.PROGRAM) {
            tell(hold -> !hold.client.isConnected);
        }
    }

    /** The program's own code does more than log. In a watcher or a listener, that is its reaction. */
    void noteEffect() {
        if (hasUntold() && isListener(copy.stackOf(Scheduler.current()))) {
            tell(hold -> !hold.client.isConnected);
        }
    }

    private boolean hasUntold() {
        for (int i = 0; copy.facts.areWanted && i < all.size(); i++) {
            if (!all.get(i).client.isConnected && !all.get(i).wasTold && all.get(i).actor != Actor.RECIPE) {
                return true;
            }
        }
        return false;
    }

    private static boolean isListener(Stack stack) {
        return stack.has("$EventThread") || stack.has("ListenerManager") || stack.has("ListenerContainer");
    }

    // Work

    void notePrint() {
        Stack stack = copy.stackOf(Scheduler.current());
        if (stack.ownOutsideClient() != null && !stack.has("ConnectionStateManager")) {
            prepareWork(PRINTS, stack).run();
        }
    }

    /** Returns what reports the work, if the write succeeds. */
    Runnable noteWrite(Stack stack, Object request) throws ReflectiveOperationException {
        for (Object operation : Fields.getIfAny(request, "ops") instanceof List<?> parts ? parts : List.of()) {
            if (operation.getClass().getName().endsWith("$Check")) { // it fences its writes with its own znode
                String checked = (String) Fields.get(operation, "path");
                tell(hold -> checked.startsWith(hold.path + "/"));
            }
        }
        return stack.own() == null ? null : prepareWork(WRITES, stack);
    }

    private Runnable prepareWork(int kind, Stack stack) {
        String line = stack.places.stream().filter(place -> place.owner() == Owner.PROGRAM).limit(CALLERS)
            .map(Place::toString).collect(Collectors.joining(", from "));
        if (all.isEmpty()) {
            copy.facts.reportOnce("works", line, 0, kind, 0);
        }
        List<Hold> held = List.copyOf(all);
        Task task = Scheduler.current();
        return () -> held.forEach(hold -> report(hold, kind, line, hold.task == task));
    }

    /** A holder that waits outside the client is at work, as far as anybody can tell. */
    void noteWait(Task task) {
        for (Hold hold : all) {
            Place place = hold.task == task ? copy.stackOf(task).ownOutsideClient() : null;
            if (place != null) {
                report(hold, WAITS, place.toString(), true);
            }
        }
    }

    /** Without a thread, the belief itself counts. */
    void reportBeliefs() {
        for (Hold hold : all) {
            if (hold.actor != Actor.THREAD) {
                report(hold, WAITS, hold.place, true);
            }
        }
    }

    private void report(Hold hold, int kind, String line, boolean isByHolder) {
        String key = kind + line;
        boolean isRepeated = copy.now() < hold.reportedAt.getOrDefault(key, Long.MIN_VALUE / 2) + REPEAT_MILLIS;
        if (kind == WRITES || !isRepeated && copy.now() >= hold.client.closedAt + TELLING_MILLIS) {
            hold.reportedAt.put(key, copy.now());
            copy.facts.report("works", line, hold.number, kind, (isByHolder ? BY_HOLDER : 0)
                | (hold.wasTold ? WAS_TOLD : 0) | (hold.client.isConnected ? CONNECTED : 0));
        }
    }
}
