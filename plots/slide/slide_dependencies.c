/* The rows without which a violation cannot be understood: the calls behind an answer, an event or a znode, and the
 * faults that a screen names.  They are marked as needed, so a short slide keeps them longest and counts what it lacks.
 */
#include <inttypes.h>

#include "checker/explanations/findings/summary.h"
#include "checker/passes/rules/expectations.h"
#include "checker/passes/rules/stale_reads.h"
#include "checker/subjects/copies.h"
#include "checker/subjects/lives.h"
#include "plots/slide/slide_story.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/world/searched_faults.h"

#define CALLS_MAX 16U /* the nearest ones; a script may loop */
#define STATES_MAX 4U /* of one client */
#define EVENTS_MAX 4U /* the last ones of a znode, and as many watches */
#define LEADERS_MAX 2U
#define STRIKES_MAX 4U /* the last ones of a fault that repeats */

struct needs {
    struct story *story;
    bool *has_script;   /* by node */
    GPtrArray *calls;   /* the nearest first */
    GHashTable *beyond; /* the calls that are needed too, but only counted */
};

/* What a call or an expectation saw of one znode. */
struct view {
    const char *path;
    bool is_of_children;
    bool counts_changes; /* a version or a watch, for which an overwritten value matters too */
    uint64_t until_seq;
    int64_t zxid; /* later writes were not seen */
};

static const struct effect *effect_of(const struct story *story, const struct operation_row *call)
{
    return g_hash_table_lookup(story->effects.by_call, call);
}

static bool took_effect(const struct story *story, const struct operation_row *call)
{
    const struct effect *effect = effect_of(story, call);
    return call->outcome == OUTCOME_OK ||
           (call->outcome != OUTCOME_FAILED && effect != NULL && effect->applied != NULL && effect->type != OP_ERROR);
}

/* The row after the call's last part. */
static const struct operation_row *end_of_parts(const struct story *story, const struct operation_row *call)
{
    const struct operation_row *end = call + 1;
    while (end < story_operation(story, story->record->operations->len) && end->parent != 0) {
        end++;
    }
    return end;
}

static void mark(struct story *story, int32_t node, uint64_t seq)
{
    for (guint i = 0; i < story->slide->rows->len; i++) {
        struct diagram_row *row = &g_array_index(story->slide->rows, struct diagram_row, i);
        if (row->seq == seq && diagram_row_touches(row, node)) {
            row->rank = MAX(row->rank, RANK_EVIDENCE);
            row->is_needed = true;
            story->until_ns = MAX(story->until_ns, row->time_ns);
        }
    }
}

static void need_leader(struct story *story, const struct observation_row *said, const char *remark)
{
    if (said != NULL) {
        story_note(story, story_point_of(said), RANK_EVIDENCE, "leads epoch %" PRId64 "%s", said->established.epoch,
                   remark);
        mark(story, said->node, said->seq);
    }
}

/* ---- calls ---- */

/* The "ok" of a write says little, unless it shows that a reader came later. */
static void need_call(struct needs *needs, const struct operation_row *call, bool needs_answer)
{
    struct story *story = needs->story;
    if (!g_ptr_array_find(needs->calls, call, NULL)) {
        gpointer row =
            &g_array_index(story->record->operations, struct operation_row, call - story_operation(story, 0));
        if (needs->calls->len >= CALLS_MAX) {
            if (g_hash_table_add(needs->beyond, row)) {
                slide_count_missing(story->slide, call->invoked_ns);
            }
            return;
        }
        g_ptr_array_add(needs->calls, row);
    }
    story_keep_call(story, call, RANK_LINK);
    mark(story, call->client, call->invoked_seq);
    if (call->returned_ns != RECORD_NEVER && (needs_answer || call->outcome != OUTCOME_OK)) {
        mark(story, call->client, call->returned_seq);
    }
}

/* An attempt that never got its answer may still be in a log. */
static void need_logging(struct story *story, const struct operation_row *call)
{
    const struct effect *effect = effect_of(story, call);
    if (effect == NULL || effect->type == OP_ERROR || operation_is_answered(call)) {
        return;
    }
    if (effect->applied != NULL && effect->applied->time_ns <= story->until_ns) {
        mark(story, effect->applied->node, effect->applied->seq);
    }
    for (const struct observation_row *said = effect->proposed;
         said < story_observation(story, story->record->observations->len) && said->time_ns <= story->until_ns &&
         (effect->applied == NULL || effect->applied->seq > call->returned_seq);
         said++) {
        if (said->type == OBSERVE_LOGGED && said->logged.zxid >= effect->zxid &&
            zxid_epoch(said->logged.zxid) == zxid_epoch(effect->zxid)) {
            g_autofree char *request = diagram_name_write(story->record, call);
            story_note(story, story_point_of(said), RANK_EVIDENCE, "logs %s", request)->is_needed = true;
            return;
        }
    }
}

static bool is_same_request(const struct story *story, const struct operation_row *one,
                            const struct operation_row *other)
{
    ptrdiff_t count = end_of_parts(story, one) - one;
    bool is_same = one->client == other->client && count == end_of_parts(story, other) - other;
    for (ptrdiff_t i = 0; is_same && i < count; i++) {
        is_same = one[i].opcode == other[i].opcode && story_same_text(story, one[i].path, other[i].path) &&
                  story_same_text(story, one[i].data, other[i].data);
    }
    return is_same;
}

static void need_attempts(struct needs *needs, const struct operation_row *call)
{
    for (const struct operation_row *earlier = call; earlier > story_operation(needs->story, 0);) {
        if ((--earlier)->parent == 0 && is_same_request(needs->story, call, earlier)) {
            if (operation_is_answered(earlier)) {
                return;
            }
            need_call(needs, earlier, true);
        }
    }
}

/* ---- znodes ---- */

/* The call's last part that writes what the view sees, or NULL. */
static const struct operation_row *part_in_view(const struct story *story, const struct operation_row *call,
                                                const struct view *view)
{
    const struct operation_row *found = NULL;
    for (const struct operation_row *part = call, *end = end_of_parts(story, call); part < end; part++) {
        if (!opcode_is_update(part->opcode) || part->opcode == OP_MULTI) {
            continue;
        }
        g_autofree char *path =
            record_copy(story->record, part->result_path.length > 0 ? part->result_path : part->path);
        g_autofree char *parent = g_path_get_dirname(path);
        bool is_seen = view->is_of_children ? g_str_equal(parent, view->path) && part->opcode != OP_SET_DATA
                                            : g_str_equal(path, view->path);
        found = is_seen ? part : found;
    }
    return found;
}

static void need_end_of_session(struct needs *needs, const struct operation_row *create,
                                const struct operation_row *part, const struct view *view)
{
    struct story *story = needs->story;
    const struct effect *end = g_hash_table_lookup(story->effects.by_closed_session, &create->session);
    if (end == NULL || end->applied->seq > view->until_seq) {
        return;
    }
    if (end->call != NULL) {
        need_call(needs, end->call, false);
    }
    g_autofree char *path = record_copy(story->record, part->result_path.length > 0 ? part->result_path : part->path);
    story_keep_end_of_owner(story, end, create->client, path)->is_needed = true;
}

/* The writes back to the znode's creation, or to its deletion and the creation before that.  One that failed or got
 * lost is why the znode is not otherwise.  Of a workload's or a program's many writes, only the last ones count. */
static void need_writes(struct needs *needs, const struct view *view)
{
    struct story *story = needs->story;
    bool is_overwritten = false;
    for (guint i = story->record->operations->len; i-- > 0;) {
        const struct operation_row *call = story_operation(story, i);
        const struct operation_row *part =
            call->parent != 0 || call->invoked_seq >= view->until_seq ? NULL : part_in_view(story, call, view);
        if (part == NULL) {
            continue;
        }
        const struct effect *effect = effect_of(story, call);
        bool is_effective = took_effect(story, call), creates = opcode_is_create(part->opcode);
        bool is_unseen = is_effective && effect != NULL && effect->zxid > view->zxid;
        if (needs->has_script[call->client]
                ? part->opcode != OP_SET_DATA || !is_overwritten || view->counts_changes
                : is_effective && !is_unseen && (!is_overwritten || (creates && !view->is_of_children))) {
            need_call(needs, call, is_unseen);
            if (is_effective && operation_is_ephemeral(part) && creates &&
                !g_hash_table_contains(needs->beyond, call)) {
                need_end_of_session(needs, call, part, view);
            }
        }
        is_overwritten |= is_effective && !is_unseen;
        if (is_effective && !is_unseen && creates && !view->is_of_children && !view->counts_changes) {
            return;
        }
    }
}

static void need_znode(struct needs *needs, struct view view, bool with_children)
{
    need_writes(needs, &view);
    if (with_children) {
        view.is_of_children = true;
        need_writes(needs, &view);
    }
}

/* How a leader without an acknowledged write came to lead, and where the last copy of that write went. */
static void need_loss(struct story *story, const char *path, const struct operation_row *call)
{
    const struct znode_loss loss = znode_loss_before(story->record, &story->effects, path, call);
    if (loss.write == NULL) {
        return;
    }
    const struct story_point at = story_point_of(loss.dropped);
    g_autofree char *write = diagram_name_write(story->record, loss.write->part);
    story_note(story, at, RANK_EVIDENCE, "drops %s", write)->is_needed = true;
    need_leader(story,
                story_last_said(story, OBSERVE_ESTABLISHED, (struct story_point){-1, call->invoked_ns, UINT64_MAX}),
                ", without that write");
    if (loss.dropped->type != OBSERVE_RECOVERED) {
        story_reach(story, story_visit_server_observation, story_last_said(story, OBSERVE_SYNC_RECEIVED, at),
                    RANK_LINK);
    }
}

/* What decided the outcome of each of its parts. */
static void need_premises(struct needs *needs, const struct operation_row *call)
{
    struct story *story = needs->story;
    bool is_read = !opcode_is_update(call->opcode);
    const struct effect *own = effect_of(story, call);
    for (const struct operation_row *part = call, *end = end_of_parts(story, call); part < end; part++) {
        if (part->path.length <= 0 || part->opcode == OP_SYNC) {
            continue;
        }
        g_autofree char *path = record_copy(story->record, part->path);
        g_autofree char *parent = g_path_get_dirname(path);
        struct view view = {path, false, part->version >= 0 && !is_read && !opcode_is_create(part->opcode),
                            operation_is_answered(call) ? call->returned_seq
                            : own != NULL               ? own->proposed->seq
                                                        : call->invoked_seq,
                            own != NULL                   ? own->zxid - 1
                            : operation_is_answered(call) ? call->zxid
                                                          : INT64_MAX};
        bool creates = opcode_is_create(part->opcode);
        need_znode(needs, view, part->opcode == OP_DELETE || part->children.length >= 0);
        if (call == summary_wrong_answer(story->finding)) {
            need_loss(story, creates && call->error == ZNONODE ? parent : path, call);
        }
        if ((creates || call->error == ZNONODE) && !g_str_equal(parent, "/")) {
            view.path = parent;
            view.counts_changes = false;
            need_znode(needs, view, creates && operation_is_sequential(part));
        } else if (creates && operation_is_sequential(part)) {
            need_writes(needs, &(struct view){parent, true, false, view.until_seq, view.zxid});
        }
    }
}

/* ---- clients ---- */

/* The last changes of its connection since the first of its needed calls. */
static void need_states(struct needs *needs, int32_t client, uint64_t until_seq)
{
    struct story *story = needs->story;
    uint64_t from_seq = UINT64_MAX;
    for (guint i = 0; i < needs->calls->len; i++) {
        const struct operation_row *call = needs->calls->pdata[i];
        from_seq = call->client == client ? MIN(from_seq, call->invoked_seq) : from_seq;
    }
    for (guint i = story->record->sessions->len, count = 0; i-- > 0 && count < STATES_MAX;) {
        const struct session_row *state = &g_array_index(story->record->sessions, struct session_row, i);
        if (state->client == client && state->seq <= until_seq && state->state != SESSION_CONNECTING) {
            if (state->seq < from_seq && session_state_is_connected((enum session_state)state->state)) {
                return;
            }
            story_visit_state(story, state, RANK_EVIDENCE);
            mark(story, client, state->seq);
            count++;
        }
    }
}

/* Without its sync, a stale read looks as if the reader had forgotten one.  `write` is what it missed, or NULL. */
static void need_sync(struct needs *needs, int32_t client, uint64_t seq, const struct operation_row *write)
{
    struct story *story = needs->story;
    const struct operation_row *sync = stale_reads_sync_before(story->record, client, seq);
    if (sync != NULL) {
        need_call(needs, sync, true);
    }
    for (guint i = 0; write != NULL && stale_reads_sync_is_early(sync, write) && i < story->slide->rows->len; i++) {
        struct diagram_row *row = &g_array_index(story->slide->rows, struct diagram_row, i);
        if (row->from == client && row->seq == sync->invoked_seq) {
            g_autofree char *label = row->label;
            row->label = g_strconcat(label, ": too early to cover the write", NULL);
        }
    }
}

static void need_await(struct story *story, const struct operation_row *call)
{
    g_autoptr(GArray) answers = script_answers(story->record);
    for (guint i = 0; i < answers->len; i++) {
        const struct script_answer *answer = &g_array_index(answers, struct script_answer, i);
        if (answer->operation == call - story_operation(story, 0) && answer->await != NULL) {
            struct story_point before = {call->client, call->invoked_ns, call->invoked_seq - 1};
            story_note(story, before, RANK_EVIDENCE, "is past '%s'", answer->await)->is_needed = true;
        }
    }
}

/* A server that answers from an earlier epoch has missed a change of leader. */
static void need_later_leaders(struct story *story, const struct operation_row *read)
{
    guint count = 0;
    EACH_OBSERVATION (said, story->record, KINDS(OBSERVE_ESTABLISHED), ANY_NODE, before_seq(read->returned_seq)) {
        if (read->zxid > 0 && said->established.epoch > (int64_t)zxid_epoch(read->zxid) && count++ < LEADERS_MAX) {
            need_leader(story, said, "");
        }
    }
}

/* ---- by what is violated ---- */

static void need_answer(struct needs *needs, const struct operation_row *call)
{
    if (opcode_is_read(call->opcode) && operation_is_answered(call)) {
        need_later_leaders(needs->story, call);
    }
    need_await(needs->story, call);
    need_attempts(needs, call);
    need_premises(needs, call);
    need_states(needs, call->client, call->returned_ns == RECORD_NEVER ? UINT64_MAX : call->returned_seq);
}

static uint64_t last_seq_until(const struct story *story, int64_t time_ns)
{
    const struct observation_row *later =
        time_ns == RECORD_NEVER ? NULL : first_observation(story->record, ANY_KIND, ANY_NODE, since_ns(time_ns + 1));
    return later == NULL ? UINT64_MAX : later->seq;
}

/* The last events of a znode at that client, or with -1 at any. */
static void need_deliveries(struct story *story, int32_t client, const char *path, uint64_t until_seq)
{
    for (guint i = story->record->events->len, count = 0; i-- > 0 && count < EVENTS_MAX;) {
        const struct event_row *event = &g_array_index(story->record->events, struct event_row, i);
        if ((client < 0 || event->client == client) && event->seq <= until_seq &&
            bytes_equal(record_octets(story->record, event->path), bytes_of(path))) {
            story_visit_event(story, event, RANK_EVIDENCE);
            mark(story, event->client, event->seq);
            count++;
        }
    }
}

/* Every change counts, because those that come while the watch is at no server may cancel each other. */
static void need_events(struct needs *needs, int32_t client, const char *path, uint64_t until_seq)
{
    struct story *story = needs->story;
    bool has_children = false;
    for (guint i = story->record->operations->len, count = 0; i-- > 0 && count < EVENTS_MAX;) {
        const struct operation_row *call = story_operation(story, i);
        if (call->client == client && call->opcode == OP_CLOSE_SESSION && call->invoked_seq <= until_seq &&
            count == 0) {
            need_call(needs, call, false);
        }
        if (call->client != client || !(call->watch || call->opcode == OP_ADD_WATCH) || call->invoked_seq > until_seq) {
            continue;
        }
        g_autofree char *watched = record_copy(story->record, call->path);
        if (g_str_equal(watched, path) || (call->opcode == OP_ADD_WATCH && g_str_has_prefix(path, watched))) {
            need_call(needs, call, true);
            count++;
            has_children |= call->children.length >= 0 || call->opcode == OP_ADD_WATCH;
        }
    }
    need_znode(needs, (struct view){path, false, true, until_seq, INT64_MAX}, has_children);
    need_deliveries(story, client, path, until_seq);
    need_states(needs, client, until_seq);
}

/* Returns NULL for other evidence. */
static const struct operation_row *cited_call(const struct story *story, guint index)
{
    const struct evidence *evidence = finding_evidence_at(story->finding, index);
    return evidence->kind == EVIDENCE_OPERATION && evidence->part != PART_REQUEST ? story_cited(story, evidence) : NULL;
}

static void need_for_expectation(struct needs *needs)
{
    struct story *story = needs->story;
    const struct finding *finding = story->finding;
    const struct evidence *first = finding_evidence_at(finding, 0);
    const struct operation_row *call = cited_call(story, 0);
    if (finding->path != NULL) {
        g_autofree char *parent = g_path_get_dirname(finding->path);
        need_znode(needs, (struct view){finding->path, false, false, UINT64_MAX, INT64_MAX}, true);
        if (!g_str_equal(parent, "/")) { /* of a number of children, the finding names only one */
            need_znode(needs, (struct view){parent, false, false, UINT64_MAX, INT64_MAX}, true);
        }
    } else if (g_str_equal(finding->rule, SCRIPT_ANSWERS)) {
        if (call != NULL) {
            need_sync(needs, opcode_is_read(call->opcode) ? call->client : -1, call->invoked_seq, NULL);
            need_answer(needs, call);
        }
    } else if (call != NULL || first->kind == EVIDENCE_EVENT) {
        const struct event_row *event =
            call != NULL ? NULL : &g_array_index(story->record->events, struct event_row, first->row);
        g_autofree char *path = record_copy(story->record, event == NULL ? call->path : event->path);
        need_events(needs, first->node, path,
                    event != NULL && event->time_ns == finding->harm_ns ? event->seq
                                                                        : last_seq_until(story, finding->harm_ns));
    }
}

/* The program's last write that took effect without an answer, if it then made the same request again. */
static void need_repeated_write(struct needs *needs, const struct evidence *crash)
{
    const struct story *story = needs->story;
    const struct operation_row *later = NULL;
    for (guint i = story->record->operations->len, count = 0; i-- > 0 && count < CALLS_MAX;) {
        const struct operation_row *call = story_operation(story, i);
        if (call->client != crash->node || call->parent != 0 || call->invoked_ns > crash->time_ns ||
            !opcode_is_update(call->opcode)) {
            continue;
        }
        if (later != NULL && !operation_is_answered(call) && took_effect(story, call) &&
            is_same_request(story, call, later)) {
            need_call(needs, later, false);
            need_call(needs, call, true);
            return;
        }
        later = call;
        count++;
    }
}

static void need_for_crash(struct needs *needs)
{
    need_repeated_write(needs, finding_evidence_at(needs->story->finding, 0));
    const struct operation_row *call = summary_wrong_answer(needs->story->finding);
    if (call != NULL) {
        need_call(needs, call, true);
        need_attempts(needs, call);
        need_premises(needs, call);
    }
}

void story_add_dependencies(struct story *story)
{
    const struct finding *finding = story->finding;
    g_autofree bool *has_script = script_clients(story->record);
    g_autoptr(GPtrArray) calls = g_ptr_array_new();
    g_autoptr(GHashTable) beyond = g_hash_table_new(NULL, NULL);
    struct needs needs = {story, has_script, calls, beyond};
    bool is_expected = finding->kind == VIOLATION_EXPECTATION && story->subject.kind != SUBJECT_WAIT;
    for (guint i = 0; i < finding->evidence->len && story->subject.kind != SUBJECT_WAIT; i++) {
        const struct operation_row *call = cited_call(story, i);
        if (call != NULL && (is_expected || has_script[call->client])) {
            need_call(&needs, call, true);
        } else if (call != NULL) { /* long evidence is drawn only in part */
            mark(story, call->client, call->invoked_seq);
            mark(story, call->client, call->returned_seq);
        }
    }
    if (is_expected && finding->evidence->len > 0) {
        need_for_expectation(&needs);
    } else if (finding->guarantee == GUARANTEE_NO_CRASH && finding->evidence->len > 0) {
        need_for_crash(&needs);
    } else if (finding->guarantee == GUARANTEE_NO_HERD && finding->evidence->len == 2 && cited_call(story, 0) != NULL) {
        /* The last deletion has woken only one, so the finding cites no event. */
        g_autofree char *deleted = record_copy(story->record, cited_call(story, 0)->path);
        const struct evidence *woken = finding_evidence_at(finding, finding->evidence->len - 1);
        need_deliveries(story, -1, deleted, last_seq_until(story, woken->time_ns));
    }
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *read = finding_evidence_at(finding, i);
        if (read->part == PART_OUTDATED && read->kind == EVIDENCE_OPERATION) {
            need_sync(&needs, read->node, cited_call(story, i)->invoked_seq, cited_call(story, 0));
            need_answer(&needs, cited_call(story, i));
        } else if (read->part == PART_OUTDATED) {
            need_sync(&needs, read->node, story_seq_of(story, read), NULL);
        }
    }
    for (guint i = 0; i < calls->len; i++) { /* it grows meanwhile */
        const struct operation_row *call = calls->pdata[i];
        if (has_script[call->client]) {
            need_attempts(&needs, call);
            need_premises(&needs, call);
            need_logging(story, call);
        }
    }
}

/* ---- faults ---- */

static void need_strikes(struct story *story, const GArray *causes)
{
    for (guint i = causes->len, count = 0; i-- > 0 && count < STRIKES_MAX;) {
        const struct diagram_row *strike = &g_array_index(causes, struct diagram_row, i);
        if (strike->rank < RANK_CAUSE && strike->time_ns <= story->until_ns) {
            story_keep(story, strike, RANK_EVIDENCE)->is_needed = true;
            count++;
        }
    }
}

void story_add_named_faults(struct story *story, const GArray *causes)
{
    const struct record *record = story->record;
    enum fault_origin searched = searched_origin(record);
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = record_fault_at(record, i);
        if (fault->origin == searched && !fault->is_end && !fault_row_is_idle(record, fault)) {
            story_keep_fault(story, fault, RANK_EVIDENCE)->is_needed = true;
        }
    }
    if (causes != NULL) {
        need_strikes(story, causes);
    }
}
