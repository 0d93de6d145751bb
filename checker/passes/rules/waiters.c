#include "checker/passes/rules/waiters.h"

#include <string.h>

#include "checker/history/history.h"
#include "checker/passes/programs/inspect.h"
#include "checker/subjects/standing.h"
#include "protocol/base/ensure.h"
#include "protocol/wire/jute.h"
#include "sim/record/own_words.h"
#include "sim/record/queries.h"
#include "sim/world/exit_words.h"

#define STILL_NS INT64_C(500000000) /* a node that got a message later than this before the end may still answer */

/* ---- programs ---- */

static const struct observation_row *last_end_report(const struct record *record, int32_t node, uint64_t seq)
{
    for (guint i = record->observations->len; i-- > 0 && record_observation_at(record, i)->seq > seq;) {
        const struct observation_row *said = record_observation_at(record, i);
        if (said->node == node && own_is_end_report(record, said)) {
            return said;
        }
    }
    return NULL;
}

enum blockage waiter_blockage(const struct record *record, int32_t node, uint64_t seq)
{
    const struct observation_row *said = last_end_report(record, node, seq);
    return said == NULL ? UNBLOCKED : (enum blockage)CLAMP(said->observation.value[0], UNBLOCKED, BLOCKED_AGAIN);
}

/* Only a copy that is started again leaves a row when it ends with status 0.  Any other just answers no more. */
uint64_t waiter_regular_end(const struct record *record, int32_t node, uint64_t seq)
{
    const struct fault_row *end = process_next_end(record, node, seq, UINT64_MAX);
    if (end != NULL) {
        return exit_is_success(record, end) ? end->seq : 0;
    }
    return record->run.finished && last_end_report(record, node, seq) == NULL ? UINT64_MAX : 0;
}

const struct finding_waiter *waiter_of(const struct finding *finding, int32_t node)
{
    for (guint i = 0; i < finding->waiters->len; i++) {
        if (finding_waiter_at(finding, i)->node == node) {
            return finding_waiter_at(finding, i);
        }
    }
    return NULL;
}

/* The failure names a znode, or the parent of a recipe's znodes.  Other copies probably wait for a sibling. */
static int likeness(const struct record *record, const struct operation_row *watch, const char *failure)
{
    g_autofree char *path = record_copy(record, watch->path), *parent = g_path_get_dirname(path);
    g_autofree char *itself = g_strconcat(" for ", path, ",", NULL), *child = g_strconcat(" for ", parent, ",", NULL);
    g_autofree char *sibling = g_strconcat(" for ", parent, "/", NULL);
    bool is_named = strstr(failure, itself) != NULL || strstr(failure, child) != NULL;
    return is_named ? 2 : strstr(failure, sibling) != NULL;
}

/* Other threads may have set watches later.  `most` is the likeness above which none is better. */
static const struct operation_row *awaited_watch(const struct record *record, int32_t node, const char *failure,
                                                 int most)
{
    const struct operation_row *found = NULL;
    int best = -1;
    for (guint i = record->operations->len; i-- > 0 && best < most;) {
        const struct operation_row *call = record_operation_at(record, i);
        if (call->client == node && call->watch && !standing_is_housekeeping(record, call) &&
            likeness(record, call, failure) > best) {
            found = call;
            best = likeness(record, call, failure);
        }
    }
    return found;
}

/* Anybody may delete a persistent znode or add a child, so only an ephemeral znode tells for whom a watch waits. */
static const struct operation_row *awaited_create(const struct record *record, const GPtrArray *znodes,
                                                  const struct operation_row *watch)
{
    for (guint i = 0; watch->children.length < 0 && i < znodes->len; i++) {
        const struct znode_change *znode = znodes->pdata[i];
        if (change_is_ephemeral(znode) && bytes_equal(record_octets(record, watch->path), bytes_of(znode->path))) {
            return znode->effect->call;
        }
    }
    return NULL;
}

/* Adds the node and those that it waits for.  False if one of them is blocked without any watch. */
static bool cite_chain(struct finding *finding, const GPtrArray *znodes, int32_t node, const char *failure)
{
    const struct record *record = finding->record;
    while (node >= 0 && waiter_of(finding, node) == NULL && waiter_blockage(record, node, 0) != UNBLOCKED) {
        struct finding_waiter waiter = {
            .node = node, .request = awaited_watch(record, node, failure, finding->waiters->len == 0 ? 2 : 1)};
        if (waiter.request == NULL) {
            return false;
        }
        waiter.create = awaited_create(record, znodes, waiter.request);
        waiter.awaited = waiter.create == NULL ? -1 : waiter.create->client;
        g_array_append_val(finding->waiters, waiter);
        node = waiter.awaited;
    }
    return true;
}

static void cite_programs(struct finding *finding, const struct evidence *end)
{
    const struct record *record = finding->record;
    g_autofree char *failure = record_copy(record, record_fault_at(record, (size_t)end->row)->argument);
    struct effects effects;
    effects_init(&effects, record);
    g_autoptr(GPtrArray) znodes = standing_znodes(&effects, RECORD_NEVER);
    bool have_watches = cite_chain(finding, znodes, end->node, failure);
    for (guint node = 0; node < record->nodes->len && finding->waiters->len > 0; node++) {
        have_watches &= cite_chain(finding, znodes, (int32_t)node, failure);
    }
    effects_clear(&effects);
    /* A deadlock within one copy has ended it earlier, and is certain. */
    bool is_at_end = end->row + 1 == record->faults->len && end->time_ns == record->run.simulated_ns;
    if (have_watches && finding->waiters->len > 0 && is_at_end) {
        finding->prediction = PREDICTION_WAITS;
        finding->predicted = finding_waiter_at(finding, 0)->request;
    }
}

/* ---- an own protocol ---- */

/* Its code does not say what a node waits for.  So a node is taken to wait for those to which it sent in its last step
 * that sent anything, if they have not written back.  That counts only where it closes a cycle with two open requests,
 * because many a message needs no answer. */
struct search {
    const struct record *record;
    GArray *path; /* struct finding_waiter */
    bool *is_visited;
};

static const struct message_row *message_at(const struct record *record, guint index)
{
    return &g_array_index(record->messages, struct message_row, index);
}

static const struct operation_row *open_request(const struct record *record, int32_t node)
{
    EACH_OPERATION (row, record, ANY_KIND, node, ANY_TIME) {
        if (operation_is_users(row) && row->returned_ns == RECORD_NEVER && !operation_is_abandoned(record, row)) {
            return row;
        }
    }
    return NULL;
}

static bool is_unanswered(const struct record *record, guint index)
{
    const struct message_row *message = message_at(record, index);
    if (message->delivered_seq == 0 || record->run.simulated_ns - message->delivered_ns < STILL_NS ||
        process_next_end(record, message->from, message->seq, UINT64_MAX) != NULL ||
        process_next_end(record, message->to, message->seq, UINT64_MAX) != NULL) {
        return false;
    }
    for (guint i = index + 1; i < record->messages->len; i++) {
        const struct message_row *later = message_at(record, i);
        if (later->from == message->to && later->to == message->from && later->seq > message->delivered_seq) {
            return false;
        }
    }
    return true;
}

static bool closes_cycle(const GArray *path, int32_t node)
{
    guint requests = 0;
    for (guint i = path->len; i-- > 0;) {
        const struct finding_waiter *waiter = &g_array_index(path, struct finding_waiter, i);
        requests += waiter->request != NULL;
        if (waiter->node == node) {
            return requests >= 2;
        }
    }
    return false;
}

/* Extends the path until it has a cycle, or else leaves it as it was. */
static bool find_cycle(struct search *search, int32_t node) /* NOLINT(misc-no-recursion): it visits each node once */
{
    const struct record *record = search->record;
    if (search->is_visited[node]) {
        return closes_cycle(search->path, node);
    }
    search->is_visited[node] = true;
    int64_t last_ns = -1;
    for (guint i = record->messages->len; i-- > 0 && message_at(record, i)->sent_ns >= last_ns;) {
        const struct message_row *message = message_at(record, i);
        if (message->from != node || message->to == node) {
            continue;
        }
        last_ns = message->sent_ns;
        if (is_unanswered(record, i)) {
            const struct finding_waiter waiter = {node, message->to, open_request(record, node), .message = message};
            g_array_append_val(search->path, waiter);
            if (find_cycle(search, message->to)) {
                return true;
            }
            g_array_set_size(search->path, search->path->len - 1);
        }
    }
    return false;
}

/* ---- both ---- */

void waiters_cite(struct finding *finding)
{
    const struct record *record = finding->record;
    ensure(finding->waiters->len == 0);
    for (guint i = 0; i < finding->evidence->len && finding->waiters->len == 0; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        if (finding->kind == VIOLATION_DEADLOCK && evidence->kind == EVIDENCE_FAULT) {
            cite_programs(finding, evidence);
        } else if (finding->kind == VIOLATION_NO_PROGRESS && evidence->part == PART_REQUEST &&
                   record_operation_at(record, evidence->row)->returned_ns == RECORD_NEVER) {
            g_autofree bool *is_visited = g_new0(bool, record->nodes->len);
            find_cycle(&(struct search){record, finding->waiters, is_visited}, evidence->node);
        }
    }
}

char *waiter_words(const struct record *record, const struct finding_waiter *waiter)
{
    if (waiter->awaited < 0) {
        return g_strdup("waits for a change of a znode");
    }
    if (waiter->awaited == waiter->node) {
        return g_strdup("waits for its own znode");
    }
    g_autofree char *name = node_name_of(record, waiter->awaited);
    return g_strdup_printf("waits for %s%s", name, waiter->create == NULL ? "" : "'s znode");
}
