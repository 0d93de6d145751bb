#include "checker/explanations/obstacle.h"

#include <inttypes.h>
#include <string.h>

#include "protocol/server/data_work.h"
#include "protocol/wire/jute.h"
#include "sim/record/program_facts.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

#define AHEAD_PER_NODE 8U /* changes of sessions that are searched for the end of a wait */
#define BACKOFF_WORDS "TCP's backoff after the heal"
#define LOSS_WORDS "lost packets"
#define NAMES_MAX 5U /* more are only counted */

/* How far a server gets; each state includes those before it. */
enum fitness {
    FIT_DOWN,
    FIT_UNLOADED,
    FIT_PAUSED,
    FIT_STALLED,
    FIT_FULL,
    FIT_WELL,
};

struct scene {
    const struct timeline *timeline;
    const struct outage *outage;
    int64_t now_ns;
    bool is_zookeeper; /* the servers are ZooKeeper's, and not the nodes of one's own protocol */
    GArray *servers;   /* guint */
    struct obstacle *obstacle;
    guint outside; /* see find_outside() */
    const GArray *running;
    uint64_t absent; /* these voters do not count for a quorum */
};

static const struct node_row *row_of(const struct scene *scene, guint node)
{
    return &g_array_index(scene->timeline->record->nodes, struct node_row, node);
}

static guint server_at(const struct scene *scene, guint index)
{
    return g_array_index(scene->servers, guint, index);
}

/* The node through which real clients reach simulated servers, or G_MAXUINT.  Their own nodes come after it. */
static guint find_outside(const struct record *record)
{
    for (guint node = 0; record->run.digest == 0 && node < record->nodes->len; node++) {
        struct bytes name = record_octets(record, g_array_index(record->nodes, struct node_row, node).name);
        if (bytes_equal(name, bytes_of("outside"))) {
            return node;
        }
    }
    return G_MAXUINT;
}

/* The node whose faults hit this one. */
static guint host_of(const struct scene *scene, guint node)
{
    return node > scene->outside && !row_of(scene, node)->is_server ? scene->outside : node;
}

static enum fitness fitness_of(const struct scene *scene, guint node)
{
    const struct node_condition *condition = &scene->timeline->nodes[host_of(scene, node)];
    return condition->end != NULL                        ? FIT_DOWN
           : condition->unloadable != NULL               ? FIT_UNLOADED
           : condition->is_paused                        ? FIT_PAUSED
           : condition->stalled_until_ns > scene->now_ns ? FIT_STALLED
           : condition->is_full                          ? FIT_FULL
                                                         : FIT_WELL;
}

static unsigned link_between(const struct scene *scene, guint a, guint b)
{
    guint one = host_of(scene, a), other = host_of(scene, b);
    return links_state(&scene->timeline->links, one, other) | links_state(&scene->timeline->links, other, one);
}

static bool is_cut(const struct scene *scene, guint a, guint b)
{
    return (link_between(scene, a, b) & LINK_CUT) != 0;
}

/* ---- quorums ---- */

/* Counts only servers that are at least so fit.  Unless `centre` is -1, it must reach them too.  One server may be
 * enough for a protocol of one's own. */
static bool has_quorum(const struct scene *scene, enum fitness least, int32_t centre)
{
    uint64_t bits = 0;
    guint count = 0;
    for (guint i = 0; i < scene->servers->len; i++) {
        guint node = server_at(scene, i);
        if (fitness_of(scene, node) >= least && (centre < 0 || !is_cut(scene, (guint)centre, node))) {
            bits |= electorate_bit(row_of(scene, node));
            count++;
        }
    }
    return scene->is_zookeeper ? electorate_holds(&scene->timeline->electorate, bits & ~scene->absent) : count > 0;
}

/* Whether some server that could lead a quorum is `node` or reaches it; -1: whether there is one at all. */
static bool is_near_quorum(const struct scene *scene, enum fitness least, int32_t node)
{
    for (guint i = 0; i < scene->servers->len; i++) {
        guint centre = server_at(scene, i);
        if (fitness_of(scene, centre) >= least && (node < 0 || !is_cut(scene, centre, (guint)node)) &&
            has_quorum(scene, least, (int32_t)centre)) {
            return true;
        }
    }
    return false;
}

static bool votes(const struct scene *scene, guint node)
{
    return !scene->is_zookeeper || (electorate_bit(row_of(scene, node)) & scene->timeline->electorate.voters) != 0;
}

/* ---- words ---- */

static void say(const struct scene *scene, const char *words)
{
    g_string_append(scene->obstacle->text, words);
}

static void end_clause(const struct scene *scene)
{
    struct obstacle *obstacle = scene->obstacle;
    obstacle->first_clause = obstacle->first_clause > 0 ? obstacle->first_clause : obstacle->text->len;
}

static void say_also(const struct scene *scene, const char *words)
{
    end_clause(scene);
    say(scene, ", and ");
    say(scene, words);
}

static void say_pooled(const struct scene *scene, struct pool_text text)
{
    struct bytes octets = record_octets(scene->timeline->record, text);
    g_string_append_len(scene->obstacle->text, (const char *)octets.data, (gssize)bytes_size(octets));
}

static void blame(const struct scene *scene, guint node)
{
    for (guint i = 0; i < scene->obstacle->nodes->len; i++) {
        if (g_array_index(scene->obstacle->nodes, guint, i) == node) {
            return;
        }
    }
    g_array_append_val(scene->obstacle->nodes, node);
}

/* Names those that were blamed after the first `from`, and adds one of two endings. */
static void say_blamed(const struct scene *scene, guint from, const char *of_one, const char *of_more)
{
    guint count = scene->obstacle->nodes->len - from;
    for (guint i = 0; i < MIN(count, NAMES_MAX); i++) {
        say(scene, i == 0 ? "" : i + 1 == count ? " and " : ", ");
        say_pooled(scene, row_of(scene, g_array_index(scene->obstacle->nodes, guint, from + i))->name);
    }
    if (count > NAMES_MAX) {
        g_string_append_printf(scene->obstacle->text, " and %u more", count - NAMES_MAX);
    }
    say(scene, count == 1 ? of_one : of_more);
}

static void say_one(const struct scene *scene, const char *before, guint node, const char *after)
{
    blame(scene, node);
    say(scene, before);
    say_pooled(scene, row_of(scene, node)->name);
    say(scene, after);
}

/* Says nothing and returns false if no voter is in that state. */
static bool say_unfit(const struct scene *scene, const char *before, enum fitness fitness)
{
    static const char *const words[][2] = {
        [FIT_DOWN] = {" was down", " were down"},
        [FIT_UNLOADED] = {" could not load its data", " could not load their data"},
        [FIT_PAUSED] = {" was paused", " were paused"},
        [FIT_STALLED] = {" had a stalled disk", " had stalled disks"},
        [FIT_FULL] = {" had a full disk", " had full disks"},
    };
    guint from = scene->obstacle->nodes->len;
    for (guint i = 0; i < scene->servers->len; i++) {
        if (votes(scene, server_at(scene, i)) && fitness_of(scene, server_at(scene, i)) == fitness) {
            blame(scene, server_at(scene, i));
        }
    }
    if (scene->obstacle->nodes->len > from) {
        say(scene, before);
        say_blamed(scene, from, words[fitness][0], words[fitness][1]);
    }
    return scene->obstacle->nodes->len > from;
}

/* Why a server has ended itself, or cannot load its data.  Apache's is quoted. */
static void say_reason(const struct scene *scene, const struct node_condition *node)
{
    const struct record *record = scene->timeline->record;
    const struct observation_row *row = node->unloadable;
    bool is_too_long = row != NULL && row->unloadable.octets > 0;
    bool has_exception = row == NULL || row->unloadable.text != 0;
    if (is_too_long) {
        g_string_append_printf(scene->obstacle->text,
                               "a transaction or znode has %" PRId64 " bytes, but jute.maxbuffer %" PRId64
                               " allows only %d%s",
                               row->unloadable.octets, row->unloadable.limit,
                               jute_length_max((uint32_t)row->unloadable.limit), has_exception ? "; " : "");
    }
    if (has_exception && node->end != NULL) {
        say_pooled(scene, exit_words(record, node->end));
    } else if (has_exception && row != NULL) {
        g_autoptr(GHashTable) texts = fact_texts_of(record);
        const char *text = g_hash_table_lookup(texts, &row->unloadable.text);
        say(scene, text == NULL ? "" : text);
    }
}

/* Nothing else in the line says that no fault stopped these servers. */
static void say_exit(const struct scene *scene)
{
    for (guint i = 0; i < scene->obstacle->nodes->len; i++) {
        guint node = g_array_index(scene->obstacle->nodes, guint, i);
        const struct node_condition *condition = &scene->timeline->nodes[node];
        if (condition->end != NULL ? condition->end->kind == FAULT_EXIT : condition->unloadable != NULL) {
            gsize at = scene->obstacle->text->len;
            say_one(scene, " (", node, condition->end != NULL ? " had ended itself: " : ": ");
            say_reason(scene, condition);
            say(scene, ")");
            scene->obstacle->quote = (struct exit_quote){at, scene->obstacle->text->len - at};
            return;
        }
    }
}

static void say_worse(const struct scene *scene, enum fitness than)
{
    end_clause(scene);
    for (int fitness = (int)than - 1; fitness >= FIT_DOWN; fitness--) {
        say_unfit(scene, ", and ", (enum fitness)fitness);
    }
    say_exit(scene);
}

static bool found(const struct scene *scene, const char *name)
{
    scene->obstacle->name = name;
    return true;
}

/* ---- the servers ---- */

/* The states of the links between a node and the servers that run. */
static unsigned links_of(const struct scene *scene, guint node)
{
    unsigned states = 0;
    for (guint i = 0; i < scene->servers->len; i++) {
        guint server = server_at(scene, i);
        states |= fitness_of(scene, server) >= FIT_STALLED ? link_between(scene, node, server) : 0;
    }
    return states;
}

static void say_blocker(const struct scene *scene, unsigned states)
{
    g_autofree char *words = links_blocker_words(states);
    say(scene, words);
}

static void say_separated(const struct scene *scene)
{
    unsigned states = 0;
    for (guint i = 0; i < scene->servers->len; i++) {
        guint node = server_at(scene, i);
        if (votes(scene, node) && fitness_of(scene, node) >= FIT_STALLED) {
            blame(scene, node);
            states |= links_of(scene, node);
        }
    }
    say_blocker(scene, states);
    say(scene, " left no quorum among ");
    say_blamed(scene, 0, "", "");
    say_worse(scene, FIT_STALLED);
}

static bool lacks_quorum(const struct scene *scene)
{
    if (!has_quorum(scene, FIT_UNLOADED, -1)) {
        if (scene->is_zookeeper && !scene->timeline->knows_roles && electorate_is_configured(scene->timeline->record)) {
            return false; /* no server has yet said whom it counts */
        }
        say(scene, scene->is_zookeeper ? "no quorum was up" : "no server was up");
        say_unfit(scene, ", because ", FIT_DOWN);
        say_exit(scene);
        const struct electorate *electorate = &scene->timeline->electorate;
        if (scene->is_zookeeper && electorate->count > 1 && !electorate->has_lists && !electorate->is_hierarchical) {
            say_also(scene, "a quorum needs ");
            g_string_append_printf(scene->obstacle->text, "%u of the %u voters", electorate->count / 2 + 1,
                                   electorate->count);
        }
        return found(scene, "no-quorum");
    }
    if (!has_quorum(scene, FIT_PAUSED, -1)) {
        say_unfit(scene, "", FIT_UNLOADED);
        say_worse(scene, FIT_UNLOADED);
        return found(scene, "unloadable");
    }
    if (!has_quorum(scene, FIT_STALLED, -1)) {
        say_unfit(scene, "", FIT_PAUSED);
        say_worse(scene, FIT_PAUSED);
        return found(scene, "pause");
    }
    if (!scene->is_zookeeper) {
        return false;
    }
    if (!is_near_quorum(scene, FIT_STALLED, -1)) {
        say_separated(scene);
        return found(scene, "partition");
    }
    if (!is_near_quorum(scene, FIT_FULL, -1) && say_unfit(scene, "", FIT_STALLED)) {
        say_worse(scene, FIT_STALLED);
        return found(scene, "disk-stall");
    }
    if (!is_near_quorum(scene, FIT_WELL, -1) && say_unfit(scene, "", FIT_FULL)) {
        say_worse(scene, FIT_FULL);
        return found(scene, "disk-full");
    }
    return false;
}

static void say_timeout(const struct scene *scene, const char *who, struct timeout timeout)
{
    g_autofree char *words = timeout_words(timeout);
    say_also(scene, who);
    g_string_append_printf(scene->obstacle->text, " waited for %s", words);
    scene->obstacle->timeout = timeout;
}

static bool are_needed(const struct scene *scene, uint64_t voters)
{
    struct scene without = *scene;
    without.absent = voters;
    return voters != 0 && !is_near_quorum(&without, FIT_STALLED, -1);
}

/* Names the work on dataSize of a new leader, or else of a voter that a quorum needs while these others wait. */
static bool say_working(const struct scene *scene, uint64_t waiting)
{
    const struct observation_row *told = NULL;
    uint64_t voters = waiting;
    for (guint i = 0; i < scene->servers->len; i++) {
        const struct node_condition *node = &scene->timeline->nodes[server_at(scene, i)];
        if (node->works_until_ns > scene->now_ns && votes(scene, server_at(scene, i))) {
            voters |= electorate_bit(row_of(scene, server_at(scene, i)));
            told = told == NULL || node->work->data_work.work == DATA_WORK_LEAD ? node->work : told;
        }
    }
    if (told == NULL || (told->data_work.work != DATA_WORK_LEAD && !are_needed(scene, voters))) {
        return false;
    }
    int64_t work = told->data_work.work;
    say_also(scene, "");
    say_pooled(scene, row_of(scene, (guint)told->node)->name);
    g_string_append_printf(scene->obstacle->text, " needed %.1f s to %s (dataSize)",
                           (double)told->data_work.needed_ns / 1e9,
                           work == DATA_WORK_LEAD      ? "write a snapshot before it could lead"
                           : work == DATA_WORK_LOAD    ? "load its data"
                           : work == DATA_WORK_RECEIVE ? "receive a snapshot"
                                                       : "write a snapshot");
    return true;
}

/* Names the voters that are still starting, if a quorum needs them while these others wait. */
static bool say_starting(const struct scene *scene, uint64_t waiting)
{
    uint64_t starting = 0;
    for (guint i = 0; i < scene->servers->len; i++) {
        guint node = server_at(scene, i);
        bool starts = scene->timeline->nodes[node].starts_until_ns > scene->now_ns && votes(scene, node);
        starting |= starts ? electorate_bit(row_of(scene, node)) : 0;
    }
    if (starting == 0 || !are_needed(scene, starting | waiting)) {
        return false;
    }
    say_also(scene, "a quorum needed servers that were still starting (bootTime)");
    return true;
}

/* Names a timeout only if no quorum can form before it has expired.  Returns whether it has named that or some work. */
static bool say_waiting(const struct scene *scene)
{
    const struct expiry *last = NULL;
    uint64_t voters = 0;
    for (guint i = 0; i < scene->running->len; i++) {
        const struct expiry *expiry = &g_array_index(scene->running, struct expiry, i);
        if (fitness_of(scene, (guint)expiry->said->node) >= FIT_STALLED && votes(scene, (guint)expiry->said->node)) {
            voters |= electorate_bit(row_of(scene, (guint)expiry->said->node));
            last = expiry;
        }
    }
    bool works = say_working(scene, voters) || say_starting(scene, voters);
    if (last == NULL || !are_needed(scene, voters)) {
        return works;
    }
    say_timeout(scene, scene->timeline->nodes[last->said->node].serves ? "its followers" : "servers", last->timeout);
    return true;
}

/* An election begins only when enough followers have noticed that their leader is lost. */
static bool is_still_followed(const struct scene *scene, guint leader)
{
    uint64_t voters = 0;
    for (guint i = 0; i < scene->servers->len; i++) {
        guint node = server_at(scene, i);
        voters |= node != leader && scene->timeline->nodes[node].serves ? electorate_bit(row_of(scene, node)) : 0;
    }
    return are_needed(scene, voters == 0 ? 0 : voters | electorate_bit(row_of(scene, leader)));
}

/* ---- TCP's backoff ---- */

/* The next connection of that channel from `*index` on which only TCP's backoff silences, or NULL. */
static const struct held_connection *next_held(const struct scene *scene, enum channel channel, bool is_of_loss,
                                               guint *index)
{
    const GArray *all = scene->timeline->backoffs;
    while (*index < all->len) {
        const struct held_connection *held = &g_array_index(all, struct held_connection, (*index)++);
        guint peer = (guint)held->backoff.peer;
        if (held->backoff.channel == channel && held->backoff.is_of_loss == is_of_loss &&
            held_connection_lasts(held, scene->now_ns) && !is_cut(scene, held->sender, peer) &&
            fitness_of(scene, held->sender) >= FIT_STALLED && fitness_of(scene, peer) >= FIT_STALLED) {
            return held;
        }
    }
    return NULL;
}

/* No quorum can form without the learners that wait for such a connection. */
static bool learners_are_in_backoff(const struct scene *scene, bool is_of_loss)
{
    const struct held_connection *held;
    uint64_t voters = 0;
    for (guint i = 0; (held = next_held(scene, CHANNEL_QUORUM, is_of_loss, &i)) != NULL;) {
        voters |= electorate_bit(row_of(scene, held_connection_dialer(held)));
    }
    if (!are_needed(scene, voters)) {
        return false;
    }
    for (guint i = 0; i < scene->servers->len; i++) {
        if ((voters & electorate_bit(row_of(scene, server_at(scene, i)))) != 0) {
            blame(scene, server_at(scene, i));
        }
    }
    say(scene, is_of_loss ? LOSS_WORDS " kept " : BACKOFF_WORDS " kept ");
    say_blamed(scene, 0, " from its leader", " from their leader");
    return found(scene, is_of_loss ? "packet-loss" : "tcp-backoff");
}

/* An election that has had its time goes on only with another vote, and that waits in such a connection. */
static bool votes_are_in_backoff(const struct scene *scene)
{
    const struct node_condition *nodes = scene->timeline->nodes;
    const struct held_connection *held;
    for (guint i = 0; (held = next_held(scene, CHANNEL_ELECTION, false, &i)) != NULL;) {
        guint peer = (guint)held->backoff.peer;
        if (scene->now_ns >= scene->timeline->votes_settle_ns && votes(scene, held->sender) && votes(scene, peer) &&
            (nodes[held->sender].vote != NULL || nodes[peer].vote != NULL)) {
            return true;
        }
    }
    return false;
}

/* Says what the servers wait for, and else these words.  Returns the name of the obstacle. */
static const char *say_election(const struct scene *scene, const char *words)
{
    if (say_waiting(scene)) {
        return "election";
    }
    bool is_held = votes_are_in_backoff(scene);
    if (is_held || words != NULL) {
        say_also(scene, is_held ? BACKOFF_WORDS " held up the votes" : words);
    }
    return is_held ? "tcp-backoff" : "election";
}

/* ---- the leader ---- */

static bool found_leader_away(const struct scene *scene, guint leader, const char *name)
{
    if (is_still_followed(scene, leader)) {
        say_waiting(scene);
    } else {
        say_election(scene, "the election of another had not ended");
    }
    return found(scene, name);
}

static bool leader_is_out_of_reach(const struct scene *scene, guint leader)
{
    enum fitness fitness = fitness_of(scene, leader);
    if (fitness == FIT_PAUSED) {
        say_one(scene, "the leader ", leader, " was paused");
        return found_leader_away(scene, leader, "pause");
    }
    if (fitness != FIT_DOWN && !has_quorum(scene, FIT_STALLED, (int32_t)leader)) {
        say_blocker(scene, links_of(scene, leader));
        say_one(scene, " cut the leader ", leader, " off from its quorum");
        return found_leader_away(scene, leader, "partition");
    }
    if (fitness != FIT_DOWN && !has_quorum(scene, FIT_FULL, (int32_t)leader)) {
        return say_unfit(scene, "", FIT_STALLED) && found(scene, "disk-stall");
    }
    return false;
}

/* A quorum is there, but it includes servers that have not joined the leader. */
static bool lacks_followers(const struct scene *scene, guint leader)
{
    uint64_t bits = 0;
    for (guint i = 0; i < scene->servers->len; i++) {
        guint node = server_at(scene, i);
        if (scene->timeline->nodes[node].serves && fitness_of(scene, node) == FIT_WELL &&
            !is_cut(scene, leader, node)) {
            bits |= electorate_bit(row_of(scene, node));
        }
    }
    if (electorate_holds(&scene->timeline->electorate, bits | electorate_bit(row_of(scene, leader)))) {
        return false;
    }
    say_one(scene, "too few working servers had joined the leader ", leader, "");
    return found(scene, say_election(scene, NULL));
}

/* A firewall need not be what holds the election up, so it is only mentioned. */
static bool found_election(const struct scene *scene, const char *words)
{
    const char *name = say_election(scene, words);
    unsigned states = 0;
    for (guint i = 0; i < scene->servers->len; i++) {
        for (guint k = 0; k < i; k++) {
            states |= link_between(scene, server_at(scene, i), server_at(scene, k));
        }
    }
    say(scene, (states & LINK_ELECTION_PORT) != 0 ? ", while an election port was blocked"
               : (states & LINK_FILTERED) != 0    ? ", while a firewall silenced connections between servers"
                                                  : "");
    return found(scene, name);
}

/* The end of a process closes its connections, which tells the followers at once.  Returns the states of the links that
 * kept this from followers which a quorum needs, or 0. */
static unsigned cuts_that_hid_end(const struct scene *scene, guint leader)
{
    uint64_t voters = 0;
    unsigned states = 0;
    for (guint i = 0; i < scene->servers->len; i++) {
        const struct node_condition *node = &scene->timeline->nodes[server_at(scene, i)];
        if (node->serves && (node->link_at_leader_end & LINK_CUT) != 0) {
            voters |= electorate_bit(row_of(scene, server_at(scene, i)));
            states |= node->link_at_leader_end;
        }
    }
    return voters != 0 && are_needed(scene, voters | electorate_bit(row_of(scene, leader))) ? states : 0;
}

static bool lacks_leader(const struct scene *scene)
{
    const struct timeline *timeline = scene->timeline;
    if (!timeline->knows_roles) {
        return false;
    }
    if (timeline->leader < 0) {
        say(scene, "the first election had not ended");
        return found_election(scene, NULL);
    }
    guint leader = (guint)timeline->leader;
    if (timeline->leader_end != NULL) {
        int32_t kind = timeline->leader_end->kind;
        /* A quick synchronisation counts as a part of the election. */
        bool is_replaced = timeline->has_successor && scene->running->len > 0;
        say_one(scene, is_replaced ? "the former leader " : "the leader ", leader,
                fault_is(kind, FAULT_LOSES_POWER) ? " had lost power"
                : kind == FAULT_EXIT              ? " had ended itself"
                                                  : " had crashed");
        if (kind == FAULT_EXIT) {
            gsize at = scene->obstacle->text->len;
            say(scene, " (");
            bool is_current = timeline->nodes[leader].end == timeline->leader_end;
            say_reason(scene,
                       is_current ? &timeline->nodes[leader] : &(struct node_condition){.end = timeline->leader_end});
            say(scene, ")");
            scene->obstacle->quote = (struct exit_quote){at, scene->obstacle->text->len - at};
        }
        if (!is_still_followed(scene, leader)) {
            return found_election(scene, scene->servers->len == 1 ? "did not serve yet"
                                                                  : "the election of another had not ended");
        }
        const unsigned cuts = fault_is(kind, FAULT_LOSES_POWER) ? 0 : cuts_that_hid_end(scene, leader);
        if (cuts != 0) {
            say(scene, " while ");
            say_blocker(scene, cuts);
            say(scene, " cut it off");
        }
        if (!say_waiting(scene)) {
            say_also(scene, "its followers had not noticed");
        }
        return found(scene, cuts != 0 ? "partition" : "node-down");
    }
    if (leader_is_out_of_reach(scene, leader)) {
        return true;
    }
    if (timeline->leader_resignation != NULL) {
        say_one(scene, "the leader ", leader, " had stepped down (");
        say(scene, step_down_reason_name((enum step_down_reason)timeline->leader_resignation->stepped_down.reason));
        say(scene, ")");
        return found_election(scene, "no new leader was established yet");
    }
    return lacks_followers(scene, leader);
}

/* ---- the clients ---- */

static bool reaches_quorum(const struct scene *scene, guint client)
{
    for (guint i = 0; i < scene->servers->len; i++) {
        guint server = server_at(scene, i);
        if (fitness_of(scene, server) >= FIT_STALLED && !is_cut(scene, client, server) &&
            is_near_quorum(scene, FIT_STALLED, (int32_t)server)) {
            return true;
        }
    }
    return false;
}

static bool is_running(const struct scene *scene, guint client)
{
    return fitness_of(scene, client) >= FIT_STALLED;
}

static bool is_waiting(const struct scene *scene, guint node)
{
    return scene->outage->asks[node] && fitness_of(scene, node) != FIT_DOWN;
}

static bool clients_are_away(const struct scene *scene, bool counts_pauses)
{
    guint count = scene->timeline->record->nodes->len, paused = 0;
    unsigned states = 0;
    for (guint node = 0; node < count; node++) {
        if (is_waiting(scene, node) && (!counts_pauses || is_running(scene, node)) && reaches_quorum(scene, node)) {
            return false;
        }
    }
    for (guint node = 0; node < count; node++) {
        if (is_waiting(scene, node)) {
            blame(scene, node);
            paused += counts_pauses && !is_running(scene, node);
            states |= links_of(scene, node);
        }
    }
    if (scene->obstacle->nodes->len == 0) {
        return false;
    }
    bool are_paused = paused == scene->obstacle->nodes->len;
    say_blamed(scene, 0, " was ", " were ");
    say(scene, are_paused ? "paused" : paused > 0 ? "paused or cut off from " : "cut off from ");
    say(scene, are_paused ? "" : scene->is_zookeeper ? "every server of the quorum" : "every running server");
    if (paused == 0 && (states & LINK_CLIENT_PORT) != 0) {
        say(scene, " by ");
        say_blocker(scene, states);
    }
    return found(scene, are_paused ? "pause" : "clients-cut-off");
}

/* What is wrong with the server that a client is connected to: the name and the words; NULL if nothing is. */
static const char *const *flaw_of_server(const struct scene *scene, guint client, guint server)
{
    static const char *const flaws[][2] = {
        [FIT_DOWN] = {"node-down", "down"},
        [FIT_UNLOADED] = {"unloadable", "unable to load the data"},
        [FIT_PAUSED] = {"pause", "paused"},
        [FIT_WELL] = {"partition", "cut off by "},
    };
    int32_t leader = scene->timeline->leader;
    enum fitness fitness = fitness_of(scene, server);
    bool is_apart = is_cut(scene, client, server) || (leader >= 0 && is_cut(scene, (guint)leader, server));
    return fitness < FIT_STALLED ? flaws[fitness] : is_apart ? flaws[FIT_WELL] : NULL;
}

/* A client stays with a silent server for two thirds of its timeout.  A ping may have used up half of that before. */
static void say_client_waiting(const struct scene *scene)
{
    const struct timeline *timeline = scene->timeline;
    const GArray *sessions = timeline->record->sessions;
    int64_t fault_ns = timeline->next_fault < timeline->faults->len
                           ? g_array_index(timeline->faults, struct fault_row, timeline->next_fault).time_ns
                           : RECORD_NEVER;
    guint end = MIN(sessions->len, timeline->next_session + AHEAD_PER_NODE * timeline->record->nodes->len);
    for (guint i = timeline->next_session; i < end; i++) {
        const struct session_row *row = &g_array_index(sessions, struct session_row, i);
        int64_t limit_ns = (int64_t)row->timeout_ms * 2 / 3 * (int64_t)NS_PER_MS;
        if (is_waiting(scene, (guint)row->client) && timeline->nodes[row->client].server >= 0) {
            if (row->state == SESSION_DISCONNECTED && row->time_ns < fault_ns &&
                row->time_ns - scene->outage->from_ns >= limit_ns / 3) {
                say_timeout(scene, "clients", (struct timeout){"sessionTimeout x 2/3", limit_ns});
            }
            return;
        }
    }
}

static bool own_servers_fail(const struct scene *scene)
{
    const char *const *flaw = NULL;
    int32_t leader = scene->timeline->leader;
    unsigned states = 0;
    for (guint node = 0; node < scene->timeline->record->nodes->len; node++) {
        int32_t server = scene->timeline->nodes[node].server;
        if (!is_waiting(scene, node) || server < 0) {
            continue;
        }
        const char *const *own = flaw_of_server(scene, node, (guint)server);
        if (own == NULL) {
            g_array_set_size(scene->obstacle->nodes, 0);
            return false;
        }
        flaw = flaw == NULL ? own : flaw;
        if (own == flaw) {
            blame(scene, (guint)server);
            states |= link_between(scene, node, (guint)server);
            states |= leader < 0 ? 0 : link_between(scene, (guint)leader, (guint)server);
        }
    }
    if (flaw == NULL) {
        return false;
    }
    say(scene, "clients were connected to ");
    say_blamed(scene, 0, ", which was ", ", which were ");
    say(scene, flaw[1]);
    if (g_str_equal(flaw[0], "partition")) {
        say_blocker(scene, states);
    }
    say_client_waiting(scene);
    return found(scene, flaw[0]);
}

/* ---- blackholes ---- */

static bool leader_is_blackholed(const struct scene *scene)
{
    const struct timeline *timeline = scene->timeline;
    uint64_t heard = 0;
    bool has_silent = false;
    for (guint i = 0; i < scene->servers->len; i++) {
        const struct node_condition *node = &timeline->nodes[server_at(scene, i)];
        has_silent |= node->is_blackholed;
        heard |= node->serves && !node->is_blackholed ? electorate_bit(row_of(scene, server_at(scene, i))) : 0;
    }
    if (!has_silent || electorate_holds(&timeline->electorate, heard)) {
        return false;
    }
    say_one(scene, "a firewall had silenced the connections between the leader ", (guint)timeline->leader,
            " and its quorum");
    say_waiting(scene);
    return found(scene, "partition");
}

static bool clients_are_blackholed(const struct scene *scene)
{
    const struct node_condition *nodes = scene->timeline->nodes;
    for (guint node = 0; node < scene->timeline->record->nodes->len; node++) {
        if (!is_waiting(scene, node) || nodes[node].server < 0) {
            continue;
        }
        if (!nodes[node].is_blackholed && !nodes[nodes[node].server].is_blackholed) {
            g_array_set_size(scene->obstacle->nodes, 0);
            return false;
        }
        blame(scene, nodes[node].is_blackholed ? node : (guint)nodes[node].server);
    }
    if (scene->obstacle->nodes->len == 0) {
        return false;
    }
    say(scene, "a firewall had silenced the ");
    say(scene, scene->obstacle->nodes->len == 1 ? "connection of " : "connections of ");
    say_blamed(scene, 0, "", "");
    say_client_waiting(scene);
    return found(scene, "partition");
}

/* ---- lost packets, and refusals ---- */

/* Whether it is the client's connection to its server, or that server's to the leader. */
static bool is_held_by_loss(const struct scene *scene, guint client, guint server)
{
    const struct held_connection *held;
    bool is = false;
    for (guint i = 0; (held = next_held(scene, CHANNEL_CLIENT, true, &i)) != NULL;) {
        is |= held_connection_dialer(held) == client && (held->sender == server || held->backoff.peer == server);
    }
    for (guint i = 0; (held = next_held(scene, CHANNEL_QUORUM, true, &i)) != NULL;) {
        is |= held_connection_dialer(held) == server;
    }
    return is;
}

static bool clients_lose_packets(const struct scene *scene)
{
    const struct node_condition *nodes = scene->timeline->nodes;
    for (guint node = 0; node < scene->timeline->record->nodes->len; node++) {
        if (!is_waiting(scene, node) || nodes[node].server < 0) {
            continue;
        }
        if (!is_held_by_loss(scene, node, (guint)nodes[node].server)) {
            g_array_set_size(scene->obstacle->nodes, 0);
            return false;
        }
        blame(scene, (guint)nodes[node].server);
    }
    if (scene->obstacle->nodes->len == 0) {
        return false;
    }
    say(scene, LOSS_WORDS " held up the requests to ");
    say_blamed(scene, 0, "", "");
    return found(scene, "packet-loss");
}

static bool clients_are_turned_away(const struct scene *scene)
{
    const struct observation_row *last = NULL;
    for (guint node = 0; node < scene->timeline->record->nodes->len; node++) {
        const struct observation_row *refusal = scene->timeline->nodes[node].refusal;
        if (is_waiting(scene, node) && (refusal == NULL || !scene->timeline->nodes[refusal->node].serves)) {
            return false;
        }
        last = is_waiting(scene, node) ? refusal : last;
    }
    if (last == NULL) {
        return false;
    }
    say_one(scene, "", (guint)last->node, " refused ");
    say_pooled(scene, row_of(scene, (guint)last->turned_away.client)->name);
    g_string_append_printf(scene->obstacle->text, ", which had seen the later zxid 0x%" PRIx64,
                           (uint64_t)last->turned_away.seen);
    return found(scene, "client-ahead");
}

/* ---- threads ---- */

/* Nothing tells whether clients needed that thread, so every other obstacle comes first. */
static void blame_held_threads(const struct scene *scene)
{
    for (guint i = 0; i < scene->servers->len; i++) {
        if (scene->timeline->nodes[server_at(scene, i)].held_until_ns > scene->now_ns) {
            blame(scene, server_at(scene, i));
        }
    }
    if (scene->obstacle->nodes->len > 0) {
        say_blamed(scene, 0, " had a held thread", " had held threads");
        found(scene, "pause");
    }
}

/* ---- all of it ---- */

/* Any node without users may serve one's own protocol.  If its first role has users, any node at all may. */
static void choose_servers(const struct scene *scene)
{
    const bool *is_user = scene->outage->is_user;
    for (guint node = 0; node < scene->timeline->record->nodes->len; node++) {
        const struct node_row *row = row_of(scene, node);
        if (row->is_server || (!scene->is_zookeeper && row->server != 0 && (is_user[0] || !is_user[node]))) {
            g_array_append_val(scene->servers, node);
        }
    }
}

static bool servers_cannot_answer(const struct scene *scene)
{
    return learners_are_in_backoff(scene, false) || lacks_leader(scene) || own_servers_fail(scene) ||
           leader_is_blackholed(scene) || clients_are_blackholed(scene) || learners_are_in_backoff(scene, true);
}

struct obstacle obstacle_at(const struct timeline *timeline, const struct outage *outage, const GArray *running,
                            int64_t now_ns)
{
    struct obstacle obstacle = {.text = g_string_new(NULL), .nodes = g_array_new(FALSE, FALSE, sizeof(guint))};
    struct scene scene = {timeline,
                          outage,
                          now_ns,
                          !outage->is_of_users,
                          g_array_new(FALSE, FALSE, sizeof(guint)),
                          &obstacle,
                          find_outside(timeline->record),
                          running,
                          0};
    choose_servers(&scene);
    /* A paused client asks nothing new, so its pause is the cause only if the servers could have answered. */
    if (scene.servers->len > 0 && !lacks_quorum(&scene) && !clients_are_away(&scene, false) &&
        !(scene.is_zookeeper && servers_cannot_answer(&scene)) && !clients_are_away(&scene, true) &&
        scene.is_zookeeper && !clients_lose_packets(&scene) && !clients_are_turned_away(&scene)) {
        blame_held_threads(&scene);
    }
    g_array_free(scene.servers, TRUE);
    return obstacle;
}

char *obstacle_text_once(const char *text, struct exit_quote quote, GString *told)
{
    g_assert(quote.at + quote.length <= strlen(text));
    g_autofree char *words = g_strndup(text + quote.at, quote.length);
    if (strstr(told->str, words) != NULL) {
        return g_strdup_printf("%.*s%s", (int)quote.at, text, text + quote.at + quote.length);
    }
    g_string_append(told, words);
    return g_strdup(text);
}

void obstacle_clear(struct obstacle *obstacle)
{
    g_string_free(obstacle->text, TRUE);
    g_array_unref(obstacle->nodes);
}
