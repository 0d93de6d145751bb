#include "checker/guarantee.h"

#include <inttypes.h>
#include <string.h>

#include "checker/history/history.h"

static const struct guarantee catalogue[GUARANTEE_COUNT] = {
    [GUARANTEE_LINEARIZABLE_WRITES] =
        {"linearizable-writes", "the order of zxids explains the result of every write and agrees with real time",
         "ZooKeeper (ATC 2010), section 2.3; internals.mdx"},
    [GUARANTEE_FIFO_CLIENT_ORDER] =
        {"fifo-client-order",
         "the requests of a session take effect and are answered in the order the client sent them",
         "ZooKeeper (ATC 2010), section 2.3"},
    [GUARANTEE_WATCH_BEFORE_STATE] =
        {"watch-before-state", "a client gets the event for a change it watches before it sees the changed state",
         "watches.mdx, ZooKeeper (ATC 2010), section 2.3"},
    [GUARANTEE_MONOTONIC_READS] = {"monotonic-reads",
                                   "a session never sees an older state than before, even on another server",
                                   "consistency-guarantees.mdx, single system image"},
    [GUARANTEE_READ_YOUR_WRITES] = {"read-your-writes", "a read sees every earlier acknowledged write of its session",
                                    "ZooKeeper (ATC 2010), section 2.3"},
    [GUARANTEE_WATCH_EXACTLY_ONCE] = {"watch-exactly-once",
                                      "a watch triggers at most one event, and no event arrives without a watch",
                                      "watches.mdx"},
    [GUARANTEE_NO_LOST_WATCH] = {"no-lost-watch", "a client that sees a change it watches has received the event",
                                 "watches.mdx; DataTree.java setWatches"},
    [GUARANTEE_EPHEMERAL_LIFETIME] =
        {"ephemeral-lifetime", "ephemeral znodes exist until their session ends, and then all disappear together",
         "ZooKeeper (ATC 2010), section 2.1"},
    [GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES] = {"durable-acknowledged-writes",
                                               "every later leader has every acknowledged write in its history",
                                               "consistency-guarantees.mdx, reliability"},
    [GUARANTEE_REPLICA_AGREEMENT] = {"replica-agreement", "all servers have the same tree after the same transaction",
                                     "DigestCalculator.java"},
    [GUARANTEE_TOTAL_ORDER] = {"total-order", "all servers deliver transactions in the same order, without gaps",
                               "Zab (DSN 2011), section III"},
    [GUARANTEE_AGREEMENT] = {"agreement",
                             "of any two servers, one has delivered a prefix of what the other has; a server that "
                             "serves in an epoch has everything committed before it",
                             "Zab (DSN 2011), section III; ZAB 1.0, synchronisation before NEWLEADER is acknowledged"},
    [GUARANTEE_INTEGRITY] = {"integrity", "servers deliver only what a leader has proposed",
                             "Zab (DSN 2011), section III"},
    [GUARANTEE_LOCAL_PRIMARY_ORDER] = {"local-primary-order",
                                       "servers deliver a leader's proposals in the order it made them, without gaps",
                                       "Zab (DSN 2011), section III"},
    [GUARANTEE_GLOBAL_PRIMARY_ORDER] = {"global-primary-order",
                                        "no server delivers a leader's proposal after a later leader's",
                                        "Zab (DSN 2011), section III"},
    [GUARANTEE_PRIMARY_INTEGRITY] =
        {"primary-integrity",
         "before a leader proposes anything, it has delivered every proposal of earlier leaders that is ever delivered",
         "Zab (DSN 2011), section III"},
    [GUARANTEE_ONE_LEADER_PER_EPOCH] = {"one-leader-per-epoch", "no epoch is established twice",
                                        "ZkV3_7_0.tla, Leadership"},
    [GUARANTEE_COMMITTED_NEVER_TRUNCATED] = {"committed-never-truncated",
                                             "no server removes a committed transaction, and no leader lacks one",
                                             "Remix (EuroSys 2025), committed log durability"},
    [GUARANTEE_AVAILABLE_AFTER_HEAL] =
        {"available-after-heal", "once all faults are healed, operations finish and servers rejoin within a time limit",
         "ZooKeeper (ATC 2010), section 2.3, liveness"},
    [GUARANTEE_ATOMIC_MULTI] = {"atomic-multi", "either all parts of a multi take effect or none do",
                                "programming guide, transactions; ZooKeeper.java multi"},
    [GUARANTEE_SEQUENTIAL_NAMES] = {"sequential-names",
                                    "sequential znodes are numbered by how many children their parent has ever had",
                                    "ZooKeeper (ATC 2010), section 2.1"},
    [GUARANTEE_SESSION_UNIQUENESS] = {"session-uniqueness", "no two sessions get the same id",
                                      "SessionTrackerImpl.java initializeNextSessionId"},
    [GUARANTEE_BOUNDED_STALENESS] = {"bounded-staleness",
                                     "servers answer only while they lead or follow, and a read after a sync sees "
                                     "everything its leader had committed",
                                     "consistency-guarantees.mdx, timeliness; ZooKeeper (ATC 2010), section 2.3, sync"},
    [GUARANTEE_AC_AGREEMENT] = {"ac-agreement", "no two sites decide differently about the same transaction",
                                "Bernstein, Hadzilacos, Goodman (1987), section 7.3, AC1"},
    [GUARANTEE_AC_VALIDITY] =
        {"ac-validity", "sites commit only if all voted yes, and abort only if a site voted no or something failed",
         "Bernstein, Hadzilacos, Goodman (1987), section 7.3, AC3 and AC4"},
    [GUARANTEE_AC_STABILITY] = {"ac-stability", "a site never changes or forgets its decision",
                                "Bernstein, Hadzilacos, Goodman (1987), section 7.3, AC2"},
    [GUARANTEE_AC_NON_BLOCKING] = {"ac-non-blocking", "running sites decide without waiting for failed ones",
                                   "Skeen, Nonblocking Commit Protocols (1981)"},
    [GUARANTEE_MUTUAL_EXCLUSION] = {"mutual-exclusion",
                                    "no more clients believe they hold a lock at the same time than it allows",
                                    "recipes.mdx, locks"},
    [GUARANTEE_FENCED_EXCLUSION] =
        {"fenced-exclusion",
         "every holder's fencing token is higher than the last, so the protected resource can refuse late holders",
         "Burrows, Chubby (OSDI 2006), sequencers; recipes.mdx, locks"},
    [GUARANTEE_ONE_MASTER] = {"one-master", "no two clients believe they are the leader at the same time",
                              "recipes.mdx, leader election"},
    [GUARANTEE_AT_MOST_ONCE_TASK] = {"at-most-once-task", "no task is executed twice",
                                     "Junqueira and Reed, ZooKeeper (2013), chapter 3"},
    [GUARANTEE_BARRIER_ORDER] = {"barrier-order", "no process enters or leaves a barrier before all are ready",
                                 "recipes.mdx, barriers and double barriers"},
    [GUARANTEE_QUEUE_EXACTLY_ONCE] = {"queue-exactly-once", "every item put into a queue is taken exactly once",
                                      "recipes.mdx, queues"},
    [GUARANTEE_NO_HERD] = {"no-herd", "releasing a lock wakes at most one waiting client",
                           "ZooKeeper (ATC 2010), section 2.4, simple locks without herd effect"},
    [GUARANTEE_NO_ABANDONED_LOCK] =
        {"no-abandoned-lock",
         "while everything is up and connected, no client waits long for a lock that no client believes it holds",
         "recipes.mdx, recoverable errors and the GUID"},
    [GUARANTEE_FRESH_READS] =
        {"fresh-reads",
         "an application never takes a state for current that was already known to be outdated when it asked",
         "recipes and two channels: consistency-guarantees.mdx, simultaneously consistent cross-client views"},
    [GUARANTEE_WHOLE_CONFIGURATION] = {"whole-configuration", "no client uses a mixture of two configurations",
                                       "ZooKeeper (ATC 2010), section 2.3, the ready znode"},
    [GUARANTEE_NO_FORGOTTEN_TASK] = {"no-forgotten-task",
                                     "while everything is up and connected, every submitted task is executed",
                                     "Junqueira and Reed, ZooKeeper (2013), chapter 3"},
    [GUARANTEE_GROUP_MEMBERSHIP] = {"group-membership",
                                    "no client sees a group member whose session has ended, and while everything is up "
                                    "and connected every view catches up with the actual members",
                                    "ZooKeeper (ATC 2010), section 2.4, group membership"},
    [GUARANTEE_COUNTER_EXACTLY_ONCE] =
        {"counter-exactly-once",
         "a counter counts every successful increment exactly once, and never one that no client requested",
         "Junqueira and Reed, ZooKeeper (2013), versions; recipes.mdx, recoverable errors"},
    [GUARANTEE_NO_CRASH] = {"no-crash", "no node of your own protocol crashes because of a bug in its code", "zksim.h"},
    [GUARANTEE_RULES] = {"rules", "the rules in the scenario's `always` lines hold", "the scenario's `always` lines"},
    [GUARANTEE_SESSION_LIFETIME] =
        {"session-lifetime",
         "while everything is up and connected, a session lives as long as its client is heard, and not much longer",
         "zookeeperProgrammers.mdx, sessions"},
};

const struct guarantee *guarantee_info(enum guarantee_id id)
{
    return &catalogue[id];
}

bool guarantee_find(const char *name, enum guarantee_id *id)
{
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        if (strcmp(catalogue[i].name, name) == 0) {
            *id = (enum guarantee_id)i;
            return true;
        }
    }
    return false;
}

const char *verdict_name(enum verdict verdict)
{
    switch (verdict) {
    case VERDICT_HOLDS:
        return "holds";
    case VERDICT_VIOLATED:
        return "violated";
    case VERDICT_UNKNOWN:
        return "unknown";
    }
    return "?";
}

static const char *reason_unknown(const struct history *history, const struct report *report)
{
    if (history->capacity) {
        return "a node reached a capacity limit of the simulator, so nobody knows what it would have done";
    }
    if (history->orphan_inherited) {
        return "the znodes from before the run do not form a tree";
    }
    if (!history->record->run.finished) {
        return "the run did not finish, so its record is incomplete";
    }
    return report->unknown;
}

static void judge(const struct history *history, enum guarantee_id id, struct verdict_row *verdict, GString *text)
{
    const struct report *report = &history->reports[id];
    verdict->checked = report->checked;
    const char *reason = reason_unknown(history, report);
    if (report->violations > 0) {
        verdict->verdict = VERDICT_VIOLATED;
        g_string_append(text, report->story->str);
        if (report->violations > 1) {
            g_string_append_printf(text, "  and %" PRId64 " more like it\n", report->violations - 1);
        }
    } else if (reason != NULL) {
        verdict->verdict = VERDICT_UNKNOWN;
        g_string_append(text, reason);
    } else {
        verdict->verdict = VERDICT_HOLDS;
        g_string_append(text, report->story->str);
    }
    if (text->len == 0 && report->checked == 0) {
        g_string_append(text, "there was nothing to check");
    }
    while (text->len > 0 && text->str[text->len - 1] == '\n') {
        g_string_truncate(text, text->len - 1);
    }
}

/* ---- the passes ----------------------------------------------------------------------------------------------------- */

static void pass_contents(struct history *history)
{
    (history->is_silent ? pass_claims : pass_replay)(history);
}

enum subject {
    OF_CLIENTS = 1,
    OF_SERVERS = 2,
};

static void run_passes(struct history *history, unsigned subjects)
{
    static const struct {
        void (*pass)(struct history *history);
        enum subject subject;
    } passes[] = {
        {pass_times, OF_CLIENTS},
        {pass_contents, OF_CLIENTS},
        {pass_sessions, OF_CLIENTS},
        {pass_watches, OF_CLIENTS},
        {pass_zab, OF_SERVERS},
        {pass_promises, OF_SERVERS},
        {pass_primaries, OF_SERVERS},
        {pass_livelock, OF_SERVERS},
        {pass_progress, OF_CLIENTS},
        {pass_exits, OF_SERVERS},
        {pass_causes, OF_SERVERS},
        {pass_rejoin, OF_SERVERS},
        {pass_staleness, OF_CLIENTS},
        {pass_lifetimes, OF_CLIENTS},
        {pass_commit, OF_CLIENTS},
        {pass_recipes, OF_CLIENTS},
        {pass_herd, OF_CLIENTS},
        {pass_members, OF_CLIENTS},
        {pass_rules, OF_CLIENTS},
        {pass_acls, OF_CLIENTS},
        {pass_answers, OF_CLIENTS},
        {pass_votes, OF_SERVERS},
        {pass_ensembles, OF_CLIENTS},
        {pass_conformance, OF_SERVERS},
        {pass_recipe_conformance, OF_CLIENTS},
        {pass_step_checks, OF_CLIENTS},
        {pass_epochs, OF_SERVERS},
        {pass_disks, OF_SERVERS},
        {pass_truncations, OF_SERVERS},
        {pass_handshakes, OF_CLIENTS},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(passes); i++) {
        if ((passes[i].subject & subjects) != 0) {
            passes[i].pass(history);
        }
    }
}

static GArray *observations_of_clients(const struct record *record)
{
    GArray *rows = g_array_new(FALSE, FALSE, sizeof(struct observation_row));
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (!g_array_index(record->nodes, struct node_row, row->node).is_server) {
            g_array_append_val(rows, *row);
        }
    }
    return rows;
}

static void add_report(struct report *report, const struct report *more)
{
    report->checked += more->checked;
    report->violations += more->violations;
    report->unknown = report->unknown == NULL ? more->unknown : report->unknown;
    g_string_append(report->story, more->story->str);
}

/* With a foreign server, the simulated ones do not know all transactions.  So clients are judged by what they saw, as if all servers were silent;
 * what simulated servers do wrong is wrong, but that they do nothing wrong says nothing of the foreign one. */
static void judge_beside_foreign(struct history *history)
{
    struct record seen = *history->record;
    seen.observations = observations_of_clients(history->record);
    struct history *clients = history_new(&seen);
    run_passes(clients, OF_CLIENTS);
    run_passes(history, OF_SERVERS);
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        struct report *report = &history->reports[i];
        if (report->checked > 0) {
            report->unknown = "a server is foreign, and nobody sees what it proposes, logs and applies; the simulated "
                              "ones did nothing wrong";
        }
        add_report(report, &clients->reports[i]);
    }
    history_free(clients);
    g_array_free(seen.observations, TRUE);
}

void check_all(struct record *record)
{
    struct history *history = history_new(record);
    if (history->has_foreign) {
        judge_beside_foreign(history);
    } else {
        run_passes(history, OF_CLIENTS | OF_SERVERS);
    }
    struct verdict_row verdicts[GUARANTEE_COUNT];
    GString *texts[GUARANTEE_COUNT];
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        texts[i] = g_string_new(NULL);
        judge(history, (enum guarantee_id)i, &verdicts[i], texts[i]);
    }
    history_free(history); /* before the pool grows under what it borrowed */
    g_array_set_size(record->verdicts, 0);
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        verdicts[i].guarantee = record_string(record, catalogue[i].name);
        verdicts[i].explanation = record_string(record, texts[i]->len == 0 ? NULL : texts[i]->str);
        g_array_append_val(record->verdicts, verdicts[i]);
        g_string_free(texts[i], TRUE);
    }
}
