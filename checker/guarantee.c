#include "checker/guarantee.h"

#include <string.h>

#include "checker/finding.h"

static const struct guarantee catalogue[GUARANTEE_COUNT] = {
    [GUARANTEE_LINEARIZABLE_WRITES] =
        {"linearizable-writes",
         "the order of zxids explains the result of every write and read, and agrees with real time",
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
    [GUARANTEE_REPLICA_AGREEMENT] =
        {"replica-agreement",
         "all servers have the same tree after the same transaction: the one that the transactions make",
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
    [GUARANTEE_ONE_LEADER_PER_EPOCH] = {"one-leader-per-epoch",
                                        "no epoch is established twice, and no two leaders have separate quorums",
                                        "ZkV3_7_0.tla, Leadership"},
    [GUARANTEE_COMMITTED_NEVER_TRUNCATED] =
        {"committed-never-truncated",
         "no server removes a committed transaction or is told to, and no leader lacks one",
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
    [GUARANTEE_AC_STABILITY] = {"ac-stability", "a site never changes or forgets its vote or its decision",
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
    [GUARANTEE_NO_CRASH] =
        {"no-crash",
         "no program fails or deadlocks, and no node of your own protocol crashes because of a bug in its code",
         "zksim.h"},
    [GUARANTEE_RULES] =
        {"rules",
         "the scenario's `always` lines hold, and so do the bounds, events, states and answers that it expects",
         "the scenario"},
    [GUARANTEE_SESSION_LIFETIME] =
        {"session-lifetime", "a session lives as long as its client has a path to the leader, and not much longer",
         "zookeeperProgrammers.mdx, sessions"},
    [GUARANTEE_DURABLE_SERVER_STATE] =
        {"durable-server-state",
         "what a server acknowledges, promises or relies on is on its disk, and a crash does not take it away",
         "Zab (DSN 2011), section IV; ZAB 1.0"},
    [GUARANTEE_STABLE_AFTER_HEAL] =
        {"stable-after-heal",
         "once all faults are healed, no server gives up its role and no client loses its connection without a cause",
         "Leader.java, Learner.java, ClientCnxn.java"},
    [GUARANTEE_NO_LEAK] = {"no-leak",
                           "no server or client keeps memory, connections, requests or watches that nobody needs",
                           "zksim's own accounts"},
    [GUARANTEE_SERVER_CONFORMANCE] =
        {"server-conformance",
         "a server follows ZooKeeper's protocols and its own settings in what it answers, votes, reports and waits for",
         "Apache ZooKeeper's server; ZAB 1.0"},
    [GUARANTEE_CLIENT_CONFORMANCE] = {"client-conformance",
                                      "a client library keeps its session and its watches, and informs its application",
                                      "ClientCnxn.java, ZKWatchManager.java"},
    [GUARANTEE_RECIPE_CONFORMANCE] =
        {"recipe-conformance",
         "an application takes the steps of its recipe, reports what its replies show, and does not stop half way",
         "recipes.mdx"},
    [GUARANTEE_AC_CONFORMANCE] = {"ac-conformance",
                                  "a site answers, waits and decides as its commit protocol prescribes",
                                  "Bernstein, Hadzilacos, Goodman (1987), sections 7.4 and 7.5"},
    [GUARANTEE_QUORUM_AVAILABLE] =
        {"quorum-available",
         "a quorum that is up and connected elects a leader and answers the clients that reach it, within a time limit",
         "ZooKeeper (ATC 2010), section 2.3, liveness"},
};

G_STATIC_ASSERT(GUARANTEE_COUNT <= 64); /* sets of guarantees are the bits of a word */

static const struct guarantee_split splits[] = {
    {GUARANTEE_DURABLE_SERVER_STATE, GUARANTEE_ONE_LEADER_PER_EPOCH},
    {GUARANTEE_DURABLE_SERVER_STATE, GUARANTEE_REPLICA_AGREEMENT},
    {GUARANTEE_STABLE_AFTER_HEAL, GUARANTEE_AVAILABLE_AFTER_HEAL},
    {GUARANTEE_NO_LEAK, GUARANTEE_REPLICA_AGREEMENT},
    {GUARANTEE_NO_LEAK, GUARANTEE_AVAILABLE_AFTER_HEAL},
    {GUARANTEE_SERVER_CONFORMANCE, GUARANTEE_ONE_LEADER_PER_EPOCH},
    {GUARANTEE_SERVER_CONFORMANCE, GUARANTEE_REPLICA_AGREEMENT},
    {GUARANTEE_SERVER_CONFORMANCE, GUARANTEE_LINEARIZABLE_WRITES},
    {GUARANTEE_SERVER_CONFORMANCE, GUARANTEE_MONOTONIC_READS},
    {GUARANTEE_SERVER_CONFORMANCE, GUARANTEE_AVAILABLE_AFTER_HEAL},
    {GUARANTEE_CLIENT_CONFORMANCE, GUARANTEE_MONOTONIC_READS},
    {GUARANTEE_CLIENT_CONFORMANCE, GUARANTEE_AVAILABLE_AFTER_HEAL},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_AC_VALIDITY},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_MUTUAL_EXCLUSION},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_AT_MOST_ONCE_TASK},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_BARRIER_ORDER},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_QUEUE_EXACTLY_ONCE},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_FRESH_READS},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_WHOLE_CONFIGURATION},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_GROUP_MEMBERSHIP},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_COUNTER_EXACTLY_ONCE},
    {GUARANTEE_RECIPE_CONFORMANCE, GUARANTEE_AVAILABLE_AFTER_HEAL},
    {GUARANTEE_AC_CONFORMANCE, GUARANTEE_AC_NON_BLOCKING},
    {GUARANTEE_AC_CONFORMANCE, GUARANTEE_AVAILABLE_AFTER_HEAL},
};
G_STATIC_ASSERT(ARRAY_LENGTH(splits) == GUARANTEE_SPLIT_COUNT);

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

const struct guarantee_split *guarantee_split_at(size_t index)
{
    return &splits[index];
}

bool guarantee_covers(enum guarantee_id name, enum guarantee_id id)
{
    for (size_t i = 0; i < GUARANTEE_SPLIT_COUNT; i++) {
        if (splits[i].id == id && splits[i].former == name) {
            return true;
        }
    }
    return name == id;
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

static const struct verdict_row *verdict_at(const struct record *record, guint index)
{
    return &g_array_index(record->verdicts, struct verdict_row, index);
}

bool verdict_is_named(const struct record *record, const struct verdict_row *row, const char *name)
{
    struct bytes own = record_octets(record, row->guarantee);
    return strlen(name) == bytes_size(own) && memcmp(name, own.data, bytes_size(own)) == 0;
}

static bool has_name(uint64_t names, const char *name)
{
    enum guarantee_id id;
    return names != 0 && guarantee_find(name, &id) && (names >> id & 1U) != 0;
}

static const struct verdict_row *rule_at(const struct record *record, guint index)
{
    return &g_array_index(record->rules, struct verdict_row, index);
}

bool verdict_is_of_rule(const struct record *record, const struct verdict_row *row)
{
    for (guint i = 0; i < record->rules->len; i++) {
        if (row == rule_at(record, i)) {
            return true;
        }
    }
    return false;
}

const struct verdict_row *verdict_named(const struct record *record, const char *guarantee)
{
    guint guarantees = record->verdicts->len;
    for (guint i = 0; i < guarantees + record->rules->len; i++) {
        const struct verdict_row *row = i < guarantees ? verdict_at(record, i) : rule_at(record, i - guarantees);
        if (verdict_is_named(record, row, guarantee)) {
            return row;
        }
    }
    return NULL;
}

/* Every loop over the verdicts asks for this row at each turn, so its usual place is tried before a search. */
static const struct verdict_row *sum_of_rules(const struct record *record)
{
    const char *name = catalogue[GUARANTEE_RULES].name;
    bool is_in_place =
        record->verdicts->len > GUARANTEE_RULES && verdict_is_named(record, verdict_at(record, GUARANTEE_RULES), name);
    return is_in_place ? verdict_at(record, GUARANTEE_RULES) : verdict_named(record, name);
}

const struct verdict_row *verdict_shown(const struct record *record, guint index)
{
    const struct verdict_row *sum = record->rules->len == 0 ? NULL : sum_of_rules(record);
    if (sum != NULL && !verdict_is_of_rule(record, sum) && index >= (guint)(sum - verdict_at(record, 0))) {
        guint rule = index - (guint)(sum - verdict_at(record, 0));
        if (rule < record->rules->len) {
            return rule_at(record, rule);
        }
        index -= record->rules->len - 1;
    }
    return index < record->verdicts->len ? verdict_at(record, index) : NULL;
}

enum verdict verdict_under(const struct record *record, const struct verdict_row *row, const char *name)
{
    bool is_covered = verdict_is_of_rule(record, row) && strcmp(name, catalogue[GUARANTEE_RULES].name) == 0;
    return is_covered || verdict_is_named(record, row, name) ? row->verdict
           : has_name(row->violated_under, name)             ? VERDICT_VIOLATED
           : has_name(row->unknown_under, name)              ? VERDICT_UNKNOWN
                                                             : VERDICT_HOLDS;
}

bool was_checked(const struct record *record, const char *name)
{
    const struct verdict_row *own = verdict_named(record, name);
    bool is_checked = own != NULL && own->checked > 0;
    for (guint i = 0; i < record->verdicts->len && !is_checked; i++) {
        is_checked = has_name(verdict_at(record, i)->checked_under, name);
    }
    return is_checked;
}

/* A guarantee comes before those that were split off from it. */
const struct verdict_row *violation_of(const struct record *record, const char *guarantee)
{
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED &&
            (guarantee == NULL || verdict_under(record, row, guarantee) == VERDICT_VIOLATED)) {
            return row;
        }
    }
    return NULL;
}

/* After a lost disk, the lost data is the news; reused epochs and zxids only follow from it. */
static const struct verdict_row *loss_with_disks(const struct record *record)
{
    const struct verdict_row *row = violation_of(record, catalogue[GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES].name);
    const struct finding *finding = row == NULL ? NULL : finding_of(record, row);
    return finding != NULL && g_strcmp0(finding->variant, VARIANT_LOST_DISK) == 0 ? row : NULL;
}

static enum precedence precedence_of(const struct record *record, const struct verdict_row *row)
{
    const struct finding *finding = finding_of(record, row);
    return finding == NULL ? PRECEDENCE_NEW : finding->precedence;
}

const struct verdict_row *main_violation(const struct record *record, const char *guarantee)
{
    static const enum guarantee_id first[] = {
        GUARANTEE_DURABLE_SERVER_STATE,
        GUARANTEE_ONE_LEADER_PER_EPOCH,
        GUARANTEE_COMMITTED_NEVER_TRUNCATED,
        GUARANTEE_PRIMARY_INTEGRITY,
        GUARANTEE_INTEGRITY,
        GUARANTEE_GLOBAL_PRIMARY_ORDER,
        GUARANTEE_LOCAL_PRIMARY_ORDER,
        GUARANTEE_TOTAL_ORDER,
        GUARANTEE_AGREEMENT,
        GUARANTEE_REPLICA_AGREEMENT,
    };
    const struct verdict_row *row = guarantee == NULL ? loss_with_disks(record) : NULL;
    for (size_t i = 0; guarantee == NULL && row == NULL && i < ARRAY_LENGTH(first); i++) {
        row = violation_of(record, guarantee_info(first[i])->name);
    }
    row = row != NULL ? row : violation_of(record, guarantee);
    const struct verdict_row *other;
    for (guint i = 0; guarantee == NULL && row != NULL && (other = verdict_shown(record, i)) != NULL; i++) {
        row = other->verdict == VERDICT_VIOLATED && precedence_of(record, other) < precedence_of(record, row) ? other
                                                                                                              : row;
    }
    return row;
}
