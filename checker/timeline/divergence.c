#include "checker/timeline/divergence.h"

#include <string.h>

#include "protocol/base/hash.h"
#include "protocol/message.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define DESCRIPTION_MAX 400
#define DRIFT_NS (50 * (int64_t)NS_PER_MS) /* between two steps that stand for each other, once the timing differs */

struct runs {
    const struct record *records[RUN_COUNT];
    GArray *acts[RUN_COUNT];
    int64_t *elsewhere_ns[RUN_COUNT]; /* by act, from `common` on: when the other run has it, or RECORD_NEVER */
    guint common;
};

static guint other_than(guint run)
{
    return run == FAILING ? CORRECT : FAILING;
}

static bool is_input(const struct record *record, const struct act *act)
{
    if (act->kind == ACT_DISK) {
        return g_array_index(record->disks, struct disk_row, act->row).started_ns < act->time_ns;
    }
    return act->kind == ACT_ARRIVAL;
}

static bool is_output(const struct record *record, const struct act *act)
{
    if (act->kind == ACT_FAULT) {
        return act->node >= 0 && record_fault_at(record, act->row)->kind == FAULT_EXIT;
    }
    return !is_input(record, act);
}

static int32_t actor_of(const struct act *act)
{
    return act->kind == ACT_ARRIVAL ? act->peer : act->node;
}

/* ---- what both runs do, at whatever time ---- */

/* ZooKeeper's messages hold timestamps, which their descriptions leave out, and session ids, which come from a clock. */
static uint64_t timeless_hash(const struct record *record, const struct act *act)
{
    if (act->kind != ACT_SEND && act->kind != ACT_ARRIVAL) {
        return act->by_fields;
    }
    const struct message_row *message = record_message_at(record, act->row);
    const struct language *language = channel_language((enum channel)message->channel);
    if (language->describe == NULL) {
        return act->by_fields;
    }
    char buffer[DESCRIPTION_MAX];
    struct text_builder text = text_of(buffer, sizeof buffer);
    language->describe(&text, g_array_index(record->nodes, struct node_row, act->node).is_server,
                       record_octets(record, message->octets));
    char *session = strstr(buffer, "session=");
    if (session != NULL) {
        memset(session, '-', strcspn(session, " "));
    }
    return hash_bytes(hash_mix(hash_mix(hash_mix(HASH_START, act->kind), (uint64_t)act->node), (uint64_t)act->peer),
                      text_octets(&text));
}

/* The timing decides how many pings and votes there are, which ids sessions get, and how a log is cut into batches. */
static bool follows_timing(const struct record *record, const struct act *act)
{
    if (act->kind == ACT_SEND || act->kind == ACT_ARRIVAL) {
        const struct message_row *message = record_message_at(record, act->row);
        const struct language *language = channel_language((enum channel)message->channel);
        bool from_server = g_array_index(record->nodes, struct node_row, act->node).is_server;
        return message->channel == CHANNEL_ELECTION ||
               (language->chatter != NULL &&
                g_strcmp0(language->name(from_server, record_octets(record, message->octets)), language->chatter) == 0);
    }
    if (act->kind == ACT_OBSERVATION) {
        int32_t type = (int32_t)g_array_index(record->observations, struct observation_row, act->row).observation.type;
        return type == OBSERVE_LOGGED || type == OBSERVE_COMMITTED || type == OBSERVE_SNAPSHOT_TAKEN ||
               (type < OBSERVE_PLUGIN_FIRST && strstr(observation_values(type), "session") != NULL);
    }
    return act->kind == ACT_DISK || act->kind == ACT_SESSION;
}

struct keyed_act {
    uint64_t hash;
    guint index;
};

static gint compare_keys(gconstpointer a, gconstpointer b)
{
    const struct keyed_act *left = a, *right = b;
    return (left->hash > right->hash) - (left->hash < right->hash);
}

/* The sort is stable, so equal acts stay in the order of time. */
static GArray *sorted_keys(const struct runs *runs, guint run)
{
    GArray *keys = g_array_new(FALSE, FALSE, sizeof(struct keyed_act));
    for (guint i = runs->common; i < runs->acts[run]->len; i++) {
        struct keyed_act key = {timeless_hash(runs->records[run], act_at(runs->acts[run], i)), i};
        g_array_append_val(keys, key);
    }
    g_array_sort(keys, compare_keys);
    return keys;
}

/* Pairs the n-th occurrence of an act with its n-th occurrence in the other run. */
static void pair_acts(struct runs *runs)
{
    g_autoptr(GArray) failing = sorted_keys(runs, FAILING);
    g_autoptr(GArray) correct = sorted_keys(runs, CORRECT);
    for (guint i = 0, k = 0; i < failing->len && k < correct->len;) {
        const struct keyed_act *left = &g_array_index(failing, struct keyed_act, i);
        const struct keyed_act *right = &g_array_index(correct, struct keyed_act, k);
        if (left->hash == right->hash) {
            runs->elsewhere_ns[FAILING][left->index] = act_at(runs->acts[CORRECT], right->index)->time_ns;
            runs->elsewhere_ns[CORRECT][right->index] = act_at(runs->acts[FAILING], left->index)->time_ns;
        }
        i += left->hash <= right->hash;
        k += left->hash >= right->hash;
    }
}

static void runs_init(struct runs *runs, const struct record *failing, const struct record *correct)
{
    *runs = (struct runs){.records = {failing, correct}};
    for (guint run = 0; run < RUN_COUNT; run++) {
        runs->acts[run] = behaviour_acts(runs->records[run]);
        runs->elsewhere_ns[run] = g_new(int64_t, runs->acts[run]->len + 1);
        for (guint i = 0; i <= runs->acts[run]->len; i++) {
            runs->elsewhere_ns[run][i] = RECORD_NEVER;
        }
    }
    runs->common = behaviour_common(runs->acts[FAILING], runs->acts[CORRECT]);
    pair_acts(runs);
}

static void runs_clear(struct runs *runs)
{
    for (guint run = 0; run < RUN_COUNT; run++) {
        g_array_unref(runs->acts[run]);
        g_free(runs->elsewhere_ns[run]);
    }
}

/* ---- one instant ---- */

static bool has_act(const struct runs *runs, guint run, const struct act *act)
{
    for (guint i = runs->common; i < runs->acts[run]->len && act_at(runs->acts[run], i)->time_ns <= act->time_ns; i++) {
        if (act_at(runs->acts[run], i)->time_ns == act->time_ns && act_is_like(act_at(runs->acts[run], i), act)) {
            return true;
        }
    }
    return false;
}

static struct conduct conduct_at(const struct runs *runs, guint run, int32_t node, int64_t time_ns, bool counts_timing)
{
    struct conduct conduct = {runs->records[run],
                              time_ns,
                              g_array_new(FALSE, FALSE, sizeof(struct act)),
                              g_array_new(FALSE, FALSE, sizeof(struct act)),
                              g_array_new(FALSE, FALSE, sizeof(struct act)),
                              RECORD_NEVER};
    for (guint i = 0; i < runs->acts[run]->len; i++) {
        const struct act *act = act_at(runs->acts[run], i);
        if (act->time_ns != time_ns || actor_of(act) != node) {
            continue;
        }
        int64_t elsewhere_ns = runs->elsewhere_ns[run][i];
        if (is_input(conduct.record, act)) {
            g_array_append_val(conduct.inputs, *act);
        } else if (i >= runs->common && is_output(conduct.record, act) &&
                   (counts_timing ? !has_act(runs, other_than(run), act)
                                  : elsewhere_ns == RECORD_NEVER && !follows_timing(conduct.record, act))) {
            conduct.elsewhere_ns = conduct.outputs->len == 0 ? elsewhere_ns : conduct.elsewhere_ns;
            g_array_append_val(conduct.outputs, *act);
        } else if (act->kind != ACT_FAULT && act->kind != ACT_DISK) {
            g_array_append_val(conduct.shared, *act);
        }
    }
    return conduct;
}

static uint64_t last_seq_until(const struct record *record, int64_t time_ns)
{
    uint64_t seq = 0;
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        uint64_t latest = row->delivered_ns <= time_ns ? row->delivered_seq : row->sent_ns <= time_ns ? row->seq : 0;
        seq = MAX(seq, latest);
    }
    const struct observation_row *said = last_observation(record, ANY_KIND, ANY_NODE, up_to_ns(time_ns));
    return said == NULL ? seq : MAX(seq, said->seq);
}

static struct divergence *divergence_new(const struct runs *runs, int32_t node, const int64_t times_ns[RUN_COUNT],
                                         bool counts_timing)
{
    struct divergence *divergence = g_new(struct divergence, 1);
    divergence->node = node;
    divergence->is_timing = false;
    divergence->seq = last_seq_until(runs->records[FAILING], times_ns[FAILING]);
    for (guint run = 0; run < RUN_COUNT; run++) {
        divergence->runs[run] = conduct_at(runs, run, node, times_ns[run], counts_timing);
    }
    return divergence;
}

struct divergence *divergence_at(const struct record *failing, const struct record *correct, int32_t node,
                                 int64_t time_ns)
{
    struct runs runs;
    runs_init(&runs, failing, correct);
    struct divergence *divergence = divergence_new(&runs, node, (int64_t[]){time_ns, time_ns}, true);
    runs_clear(&runs);
    return divergence;
}

void divergence_free(struct divergence *divergence)
{
    for (guint run = 0; divergence != NULL && run < RUN_COUNT; run++) {
        g_array_unref(divergence->runs[run].inputs);
        g_array_unref(divergence->runs[run].shared);
        g_array_unref(divergence->runs[run].outputs);
    }
    g_free(divergence);
}

/* ---- which instant ---- */

/* A hash of the messages that the node has received since the runs parted, in any order. */
static uint64_t received_until(const struct runs *runs, guint run, int32_t node, int64_t time_ns)
{
    uint64_t sum = 0;
    for (guint i = runs->common; i < runs->acts[run]->len && act_at(runs->acts[run], i)->time_ns <= time_ns; i++) {
        const struct act *act = act_at(runs->acts[run], i);
        if (act->kind == ACT_ARRIVAL && act->peer == node && !follows_timing(runs->records[run], act)) {
            sum += hash_finish(timeless_hash(runs->records[run], act));
        }
    }
    return sum;
}

/* Returns the first output that the other run lacks, or NULL.  `node` may be -1 for any. */
static const struct act *first_own(const struct runs *runs, guint run, int32_t node, bool counts_timing)
{
    for (guint i = runs->common; i < runs->acts[run]->len; i++) {
        const struct act *act = act_at(runs->acts[run], i);
        if ((node < 0 || act->node == node) && is_output(runs->records[run], act) &&
            (counts_timing ? !has_act(runs, other_than(run), act)
                           : runs->elsewhere_ns[run][i] == RECORD_NEVER && !follows_timing(runs->records[run], act))) {
            return act;
        }
    }
    return NULL;
}

/* When the other run takes the step that stands for this one: it has the same input, or else comes soon after. */
static int64_t counterpart_ns(const struct runs *runs, guint run, const struct act *output)
{
    for (guint i = runs->common; i < runs->acts[run]->len; i++) {
        const struct act *act = act_at(runs->acts[run], i);
        if (act->time_ns == output->time_ns && act->kind == ACT_ARRIVAL && act->peer == output->node &&
            runs->elsewhere_ns[run][i] != RECORD_NEVER) {
            return runs->elsewhere_ns[run][i];
        }
    }
    const struct act *instead = first_own(runs, other_than(run), output->node, false);
    return instead != NULL && instead->time_ns - output->time_ns < DRIFT_NS ? instead->time_ns : output->time_ns;
}

/* Returns the sending of the ZooKeeper reply that brought this answer, or NULL. */
static const struct act *reply_behind(const struct runs *runs, guint run, const struct act *answer)
{
    for (guint i = runs->common; answer != NULL && answer->kind == ACT_ANSWER && i < runs->acts[run]->len; i++) {
        const struct act *act = act_at(runs->acts[run], i);
        if (act->kind == ACT_SEND && behaviour_is_reply(runs->records[run], act->row, answer->row)) {
            return act;
        }
    }
    return NULL;
}

/* The description of a reply lacks its body.  So a wrong one shows at the client, but the step is the server's. */
static bool go_back_to_replies(struct runs *runs, const struct act *acts[RUN_COUNT])
{
    const struct act *replies[RUN_COUNT] = {reply_behind(runs, FAILING, acts[FAILING]),
                                            reply_behind(runs, CORRECT, acts[CORRECT])};
    if (replies[FAILING] == NULL || replies[CORRECT] == NULL || act_is_like(replies[FAILING], replies[CORRECT]) ||
        timeless_hash(runs->records[FAILING], replies[FAILING]) !=
            timeless_hash(runs->records[CORRECT], replies[CORRECT])) {
        return false;
    }
    for (guint run = 0; run < RUN_COUNT; run++) {
        acts[run] = replies[run];
        runs->elsewhere_ns[run][replies[run] - act_at(runs->acts[run], 0)] = RECORD_NEVER;
    }
    return true;
}

static struct divergence *find_first(struct runs *runs, int64_t until_ns, bool counts_timing)
{
    const struct act *acts[RUN_COUNT] = {first_own(runs, FAILING, -1, counts_timing),
                                         first_own(runs, CORRECT, -1, counts_timing)};
    bool are_replies = !counts_timing && go_back_to_replies(runs, acts);
    guint run = acts[FAILING] == NULL || (acts[CORRECT] != NULL && acts[CORRECT]->time_ns < acts[FAILING]->time_ns)
                    ? CORRECT
                    : FAILING;
    if (acts[run] == NULL) {
        return NULL;
    }
    int64_t times_ns[RUN_COUNT] = {acts[run]->time_ns, acts[run]->time_ns};
    if (!counts_timing) {
        times_ns[other_than(run)] = are_replies ? acts[other_than(run)]->time_ns : counterpart_ns(runs, run, acts[run]);
        if (received_until(runs, FAILING, acts[run]->node, times_ns[FAILING]) !=
            received_until(runs, CORRECT, acts[run]->node, times_ns[CORRECT])) {
            return NULL; /* other inputs explain it, and with that all later differences */
        }
    }
    return times_ns[FAILING] > until_ns ? NULL : divergence_new(runs, acts[run]->node, times_ns, counts_timing);
}

/* Moves `*index` behind it.  Returns NULL after the last. */
static const struct act *next_message(const struct runs *runs, guint run, int32_t node, guint *index)
{
    while (*index < runs->acts[run]->len) {
        const struct act *act = act_at(runs->acts[run], (*index)++);
        if (act->kind == ACT_SEND && act->node == node && !follows_timing(runs->records[run], act)) {
            return act;
        }
    }
    return NULL;
}

struct divergence *divergence_in_messages(const struct record *failing, const struct record *correct, int32_t node,
                                          int64_t until_ns)
{
    struct runs runs;
    runs_init(&runs, failing, correct);
    guint next[RUN_COUNT] = {runs.common, runs.common};
    const struct act *wrong, *right;
    do {
        wrong = next_message(&runs, FAILING, node, &next[FAILING]);
        right = next_message(&runs, CORRECT, node, &next[CORRECT]);
    } while (wrong != NULL && right != NULL && timeless_hash(failing, wrong) == timeless_hash(correct, right));
    struct divergence *divergence = NULL;
    if (wrong != NULL && right != NULL && wrong->time_ns <= until_ns) {
        divergence = divergence_new(&runs, node, (int64_t[]){wrong->time_ns, right->time_ns}, true);
        g_array_append_vals(g_array_set_size(divergence->runs[FAILING].outputs, 0), wrong, 1);
        g_array_append_vals(g_array_set_size(divergence->runs[CORRECT].outputs, 0), right, 1);
    }
    runs_clear(&runs);
    return divergence;
}

static bool has_stepped(const struct conduct *conduct)
{
    return conduct->inputs->len + conduct->outputs->len > 0;
}

struct divergence *divergence_find(const struct record *failing, const struct record *correct, int64_t until_ns)
{
    if (failing->nodes->len != correct->nodes->len) {
        return NULL;
    }
    struct runs runs;
    runs_init(&runs, failing, correct);
    struct divergence *first = find_first(&runs, until_ns, true);
    bool is_same_step = first != NULL && has_stepped(&first->runs[FAILING]) && has_stepped(&first->runs[CORRECT]);
    struct divergence *in_content = is_same_step ? NULL : find_first(&runs, until_ns, false);
    runs_clear(&runs);
    if (in_content != NULL) {
        divergence_free(first);
        return in_content;
    }
    if (first != NULL && !is_same_step) {
        first->is_timing = MIN(first->runs[FAILING].elsewhere_ns, first->runs[CORRECT].elsewhere_ns) != RECORD_NEVER;
    }
    return first;
}
