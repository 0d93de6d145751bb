/* What a client of ZooKeeper depends on: its calls, the znodes that they name, its session and its watches. */
#include <string.h>

#include "checker/history/history.h"
#include "checker/subjects/lives.h"
#include "checker/subjects/standing.h"
#include "plots/diagram/happenings.h"
#include "plots/diagram/mishaps.h"
#include "plots/slide/slide_story.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"

#define CALLS_MAX 4   /* the last different ones of a program */
#define STATES_MAX 2U /* of a session */
#define PATH_SHOWN_MAX 80

static const struct session_row *session_at(const struct story *story, guint index)
{
    return &g_array_index(story->record->sessions, struct session_row, index);
}

/* The server that the client had last connected to until then, or -1. */
static int32_t server_of(const struct story *story, int32_t client, uint64_t seq)
{
    for (guint i = story->record->sessions->len; i-- > 0;) {
        const struct session_row *row = session_at(story, i);
        if (row->client == client && row->seq <= seq && (guint)row->server < story->record->nodes->len) {
            return row->server;
        }
    }
    return -1;
}

/* ---- sessions ---- */

void story_visit_state(struct story *story, const void *row, int rank)
{
    const struct session_row *state = row;
    struct story_point at = {state->client, state->time_ns, state->seq};
    int32_t server = server_of(story, state->client, state->seq);
    g_autofree char *name = server < 0 ? g_strdup("a server") : node_name_of(story->record, server);
    if (session_state_is_connected((enum session_state)state->state)) {
        story_note(story, at, rank, "connects to %s", name);
    } else if (state->state == SESSION_DISCONNECTED) {
        story_note(story, at, rank, "loses its connection to %s", name)->to = server;
    } else if (state->state == SESSION_EXPIRED) {
        story_note(story, at, rank, "%s",
                   session_was_given_up(story->record, state) ? "gives up its session"
                                                              : "takes its session for expired");
    }
}

/* Its expiry, its last watch and, unless it is connected, its last changes of state. */
void story_follow_session_life(struct story *story, int64_t session)
{
    story_follow_session(story, session, RANK_LINK);
    for (guint i = story->record->operations->len; story->subject.kind == SUBJECT_SESSION && i-- > 0;) {
        const struct operation_row *call = story_operation(story, i);
        if (call->session == session && call->watch && call->returned_ns <= story->until_ns) {
            story_keep_call(story, call, RANK_DETAIL);
            break;
        }
    }
    for (guint i = story->record->sessions->len, count = 0; i-- > 0 && count < STATES_MAX;) {
        const struct session_row *row = session_at(story, i);
        if (row->session == session && row->time_ns <= story->until_ns && row->state != SESSION_CONNECTING) {
            if (count++ == 0 && session_state_is_connected((enum session_state)row->state)) {
                return;
            }
            story_reach(story, story_visit_state, row, RANK_LINK);
        }
    }
}

/* How the connection on which a call was made ended, and what came next. */
static void follow_connection(struct story *story, const struct operation_row *call, int rank)
{
    for (guint i = 0, count = 0; i < story->record->sessions->len && count < STATES_MAX; i++) {
        const struct session_row *row = session_at(story, i);
        if (row->client == call->client && row->seq > call->invoked_seq && row->time_ns <= story->until_ns &&
            row->state != SESSION_CONNECTING && (count > 0 || row->state != SESSION_CONNECTED)) {
            story_reach(story, story_visit_state, row, rank);
            count++;
        }
    }
}

/* ---- znodes ---- */

static const struct znode_change *znode_change_at(const struct story *story, guint index)
{
    return &g_array_index(story->effects.changes, struct znode_change, index);
}

/* Whether the change is one of the call's znode or, if the call lists them, of its children. */
static bool concerns(const struct story *story, const struct znode_change *change, const struct operation_row *call)
{
    struct bytes path = record_octets(story->record, call->result_path.length > 0 ? call->result_path : call->path);
    const char *end = call->children.length < 0 ? strchr(change->path, '\0') : strrchr(change->path, '/');
    return end != NULL && MAX(end - change->path, 1) == path.length &&
           memcmp(change->path, path.data, (size_t)path.length) == 0 &&
           (call->children.length < 0 || change->part->opcode != OP_SET_DATA);
}

/* The last change that the answer could show, and with a watch the next one, which fires it. */
static void follow_znode(struct story *story, const struct operation_row *call, int rank)
{
    const struct effect *own = g_hash_table_lookup(story->effects.by_call, call);
    const struct znode_change *last = NULL, *next = NULL;
    for (guint i = 0; i < story->effects.changes->len && next == NULL; i++) {
        const struct znode_change *change = znode_change_at(story, i);
        if (concerns(story, change, call)) {
            bool is_before =
                own != NULL ? change->effect->zxid < own->zxid : change->effect->applied->seq < call->returned_seq;
            *(is_before ? &last : &next) = change;
        }
    }
    if (last != NULL) {
        bool is_unseen = last->effect->zxid > call->zxid;
        story_reach(story, story_visit_call, last->effect->call, is_unseen || call->error != ZOK ? rank - 1 : rank - 2);
        story_follow_missed(story, last->effect,
                            (struct story_point){call->server, call->returned_ns, call->returned_seq},
                            is_unseen ? rank : RANK_NONE);
    }
    if (next != NULL && call->watch && next->effect->applied->time_ns <= story->until_ns) {
        story_reach(story, story_visit_call, next->effect->call, rank - 1);
        story_follow_missed(story, next->effect, (struct story_point){call->server, story->until_ns, UINT64_MAX},
                            rank - 1);
    }
}

/* The creation of the oldest znode that concerns the call and still exists at the violation, or NULL. */
static const struct znode_change *oldest_standing(const struct story *story, const struct operation_row *call)
{
    g_autoptr(GPtrArray) znodes = standing_znodes(&story->effects, story->until_ns);
    for (guint i = 0; i < znodes->len; i++) {
        if (concerns(story, znodes->pdata[i], call)) {
            return znodes->pdata[i];
        }
    }
    return NULL;
}

static void visit_standing(struct story *story, const void *row, int rank)
{
    const struct znode_change *znode = row;
    const struct operation_row *create = znode->effect->call;
    if (!change_is_ephemeral(znode) && !story_is_about_program(story) && create->error == ZOK &&
        znode->part->data.length <= 0) {
        return; /* a recipe's parent */
    }
    g_autofree char *owner = standing_owner(story->record, znode, story->until_ns);
    g_autofree char *label = g_strdup_printf("%.*s is still there: %s", PATH_SHOWN_MAX, znode->path, owner);
    story_keep(story,
               &(struct diagram_row){DIAGRAM_BAND, story->until_ns, 0, -1, -1, .label = label, .is_remark = true},
               rank);
    story_reach(story, story_visit_call, create, rank);
    for (const struct operation_row *call = create;
         call < story_operation(story, story->record->operations->len) && call->invoked_ns < story->until_ns; call++) {
        if (call->opcode == OP_DELETE && call->parent == 0 && concerns(story, znode, call)) {
            story_reach(story, story_visit_call, call, rank); /* it was in vain */
            return;
        }
        if (call != create && create->outcome == OUTCOME_INDETERMINATE && call->client == create->client &&
            call->outcome == OUTCOME_OK && story_same_text(story, call->path, create->path)) {
            story_keep_call(story, call, rank); /* its retry */
            return;
        }
    }
}

/* The last client that has asked to hear of the znode, and what became of its session.  A named one comes first. */
static void follow_watcher(struct story *story, const struct znode_change *znode)
{
    const struct operation_row *last = NULL;
    for (guint i = 0; i < story->record->operations->len; i++) {
        const struct operation_row *call = story_operation(story, i);
        bool is_better = last == NULL || story->is_named[call->client] || !story->is_named[last->client];
        last = is_better && call->watch && call->returned_ns <= story->until_ns && concerns(story, znode, call) ? call
                                                                                                                : last;
    }
    if (last != NULL) {
        story_keep_call(story, last, RANK_EVIDENCE);
        story_follow_session(story, last->session, RANK_EVIDENCE);
    }
}

/* Whoever has taken the place of the last writer could have gone on with its work. */
static void follow_successor(struct story *story, const struct znode_change *last)
{
    const struct znode_change *place = znode_taken_over(&story->effects, last->effect->call->client, story->until_ns);
    if (place != NULL && last->part->opcode != OP_DELETE && !change_is_ephemeral(last)) {
        story_keep_call(story, place->effect->call, RANK_EVIDENCE);
        story_follow_client(story, (struct story_point){place->effect->call->client, story->until_ns, UINT64_MAX},
                            RANK_LINK);
    }
}

struct diagram_row *story_keep_end_of_owner(struct story *story, const struct effect *end, int32_t owner,
                                            const char *path)
{
    g_autofree char *name = node_name_of(story->record, owner);
    return story_note(story, story_point_of(end->applied), RANK_EVIDENCE,
                      "ends %s's %ssession, which deletes ephemeral %.*s", name,
                      session_is_replaced(story->record, end->session, owner, end->applied->time_ns) ? "old " : "",
                      PATH_SHOWN_MAX, path);
}

/* Its last creation, the last change since then, and the end of its owner. */
void story_follow_znode_life(struct story *story, const char *path)
{
    const struct znode_life life = znode_life_until(&story->effects, path, story->until_ns);
    const struct znode_change *made = life.made, *last = life.last;
    if (made == NULL) {
        return;
    }
    int rank = story_is_about_program(story) || story->finding->path != NULL ? RANK_LINK : RANK_CONTEXT;
    story_keep_call(story, made->effect->call, change_is_ephemeral(made) || rank == RANK_LINK ? rank : RANK_DETAIL);
    story_keep_call(story, last->effect->call, rank);
    if (story_is_about_program(story)) {
        follow_watcher(story, made);
        follow_successor(story, last);
        story_reach(story, story_visit_call, life.child == NULL ? NULL : life.child->effect->call, RANK_LINK);
    }
    if (!change_is_ephemeral(made) || last->part->opcode == OP_DELETE) {
        return;
    }
    story_follow_session_life(story, made->effect->session);
    if (rank != RANK_LINK) {
        story_reach(story, story_visit_transaction, life.end, RANK_LINK);
    } else if (life.end != NULL) {
        story_keep_end_of_owner(story, life.end, made->effect->call->client, path);
    }
}

/* ---- calls ---- */

/* A client without a connection holds a request back until it has one.  A wait begins before that. */
static int64_t sent_ns(const struct story *story, const struct operation_row *call)
{
    bool is_wait = story->subject.kind == SUBJECT_WAIT || story->finding->wait.until_ns > 0;
    for (guint i = story->record->sessions->len; !is_wait && call->server >= 0 && i-- > 0;) {
        const struct session_row *row = session_at(story, i);
        if (row->client == call->client && row->seq > call->invoked_seq && row->seq < call->returned_seq &&
            session_state_is_connected((enum session_state)row->state)) {
            return MIN(row->time_ns + 1, call->returned_ns); /* rows are sorted by time, and this follows the note */
        }
    }
    return call->invoked_ns;
}

/* The name that a sequential znode has got, which no answer has told; otherwise "". */
static const char *sequential_name(const struct story *story, const struct operation_row *call)
{
    for (guint i = 0;
         i < story->effects.changes->len && opcode_is_create(call->opcode) && operation_is_sequential(call); i++) {
        if (znode_change_at(story, i)->part == call) {
            return strrchr(znode_change_at(story, i)->path, '/') + 1;
        }
    }
    return "";
}

void story_keep_call(struct story *story, const struct operation_row *call, int rank)
{
    const struct effect *effect = g_hash_table_lookup(story->effects.by_call, call);
    int32_t server = call->outcome == OUTCOME_INDETERMINATE && call->server < 0
                         ? server_of(story, call->client, call->returned_seq)
                         : -1;
    if (server >= 0 && effect != NULL && effect->type != OP_ERROR) {
        g_autofree char *request = diagram_describe_whole_request(story->record, call);
        story_keep(story,
                   &(struct diagram_row){DIAGRAM_ARROW, call->invoked_ns, call->invoked_seq, call->client, server,
                                         .arrives = effect->proposed->seq, .label = request},
                   rank);
        if (effect->applied != NULL && effect->applied->time_ns <= MAX(story->until_ns, call->returned_ns)) {
            g_autofree char *write = diagram_name_write(story->record, call);
            const char *made = sequential_name(story, call);
            story_note(story, story_point_of(effect->applied), MIN(rank, RANK_EVIDENCE), "%sapplies %s%s%.*s",
                       effect->applied->type == OBSERVE_ESTABLISHED ? "becomes leader, and " : "", write,
                       *made == '\0' ? "" : " as ", PATH_SHOWN_MAX, made);
        }
        /* This is no arrow, because the server may never have sent one. */
        story_note(story, (struct story_point){call->client, call->returned_ns, call->returned_seq},
                   MIN(rank, RANK_EVIDENCE), "never gets the answer")
            ->to = server;
        return;
    }
    struct diagram *rows = diagram_empty(story->record);
    diagram_add_operation(rows, call);
    g_array_index(rows->rows, struct diagram_row, 0).time_ns = sent_ns(story, call);
    for (guint i = 0; i < rows->rows->len; i++) {
        bool is_last = i + 1 == rows->rows->len;
        const struct diagram_row *next = diagram_row_at(rows, is_last ? i : i + 1);
        bool is_outcome = is_last != (next->is_lost || mishap_row_is_undelivered(next));
        story_keep(story, diagram_row_at(rows, i), is_outcome ? rank : MIN(rank, RANK_EVIDENCE));
    }
    diagram_free(rows);
}

void story_visit_event(struct story *story, const void *row, int rank)
{
    const struct event_row *event = row;
    g_autofree char *words = diagram_describe_event(story->record, event);
    story_note(story, (struct story_point){event->client, event->time_ns, event->seq}, rank, "%s", words);
}

/* The event that ended the call's watch, or the note that the library forgot it; NULL while it is set. */
static const struct event_row *end_of_watch(const struct story *story, const struct operation_row *call)
{
    for (guint i = 0; i < story->record->events->len; i++) {
        const struct event_row *event = &g_array_index(story->record->events, struct event_row, i);
        if (event->session == call->session && event->seq > call->returned_seq && event->time_ns <= story->until_ns &&
            (event->path.length <= 0 || story_same_text(story, event->path, call->path))) {
            return event;
        }
    }
    return NULL;
}

void story_visit_call(struct story *story, const void *row, int rank)
{
    const struct operation_row *call = row;
    bool is_judged = rank == RANK_EVIDENCE && !story->is_about_servers;
    story_keep_call(story, call, rank);
    const struct message_row *line = standing_source_line(story->record, call);
    struct diagram_row *source = line == NULL ? NULL : story_keep_message(story, line, MIN(rank, RANK_LINK));
    if (source != NULL && call->outcome == OUTCOME_INDETERMINATE) { /* a reader compares it with the retry's line */
        source->keeps_node = true;
    }
    story_follow_session(story, call->session, MIN(rank, RANK_LINK));
    follow_connection(story, call, call->watch || call->server < 0 ? rank - 1 : is_judged ? RANK_CONTEXT : rank - 3);
    story_reach(story, story_visit_event,
                call->watch && story_is_about_program(story) ? end_of_watch(story, call) : NULL, MIN(rank, RANK_LINK));
    if (call->server >= 0 && (opcode_is_read(call->opcode) || call->error != ZOK || is_judged)) {
        follow_znode(story, call, rank);
    }
    if (!story_is_about_program(story)) { /* how the servers agreed says nothing about a program */
        story_reach(story, story_visit_transaction, g_hash_table_lookup(story->effects.by_call, call),
                    story->is_about_servers ? rank - 1 : rank - 3);
        if (call->server >= 0) {
            story_follow_server(story, (struct story_point){call->server, call->returned_ns, call->returned_seq},
                                rank - 2);
        }
    }
}

static bool repeats(const struct story *story, const struct operation_row *call, const struct operation_row *earlier)
{
    return call->opcode == earlier->opcode && call->error == earlier->error && call->watch == earlier->watch &&
           story_same_text(story, call->path, earlier->path) && story_same_text(story, call->data, earlier->data) &&
           story_same_text(story, call->result_path, earlier->result_path) &&
           story_same_text(story, call->result_data, earlier->result_data) &&
           story_same_text(story, call->children, earlier->children);
}

/* The node's calls until then.  Of those that repeat each other only the first is listed. */
static GPtrArray *calls_until(const struct story *story, struct story_point at)
{
    GPtrArray *calls = g_ptr_array_new();
    for (guint i = 0; i < story->record->operations->len; i++) {
        struct operation_row *call = &g_array_index(story->record->operations, struct operation_row, i);
        if (call->client != at.node || call->parent != 0 || operation_is_users(call) || call->invoked_seq > at.seq ||
            call->invoked_ns > at.time_ns) {
            continue;
        }
        if (story_is_about_program(story) && standing_is_housekeeping(story->record, call)) {
            continue;
        }
        bool may_fold = calls->len > 0 && story_is_about_program(story) && call->opcode != OP_MULTI;
        bool is_known = call->returned_ns <= at.time_ns || at.time_ns - call->invoked_ns > STORY_AT_ONCE_NS;
        if (is_known && !(may_fold && repeats(story, call, calls->pdata[calls->len - 1]))) {
            g_ptr_array_add(calls, call);
        }
    }
    return calls;
}

/* If the read has returned what another client wrote: that write, and what the writer had just read there. */
static void follow_other_writer(struct story *story, const struct operation_row *read, int rank)
{
    const struct znode_change *last = NULL;
    for (guint i = 0; i < story->effects.changes->len; i++) {
        const struct znode_change *change = znode_change_at(story, i);
        last = change->effect->zxid <= read->zxid && concerns(story, change, read) ? change : last;
    }
    const struct operation_row *write = last == NULL ? NULL : last->effect->call;
    if (write == NULL || write->client == read->client) {
        return;
    }
    story_keep_call(story, write, rank);
    g_autoptr(GPtrArray) calls =
        calls_until(story, (struct story_point){write->client, write->invoked_ns, write->invoked_seq - 1});
    const struct operation_row *before = calls->len == 0 ? NULL : calls->pdata[calls->len - 1];
    if (before != NULL && before->opcode == OP_GET_DATA && concerns(story, last, before)) {
        story_keep_call(story, before, MIN(rank, RANK_CONTEXT));
    }
}

/* Nothing is known of a program's logic, so it may depend on its last calls, its last watch and its last lost answer. */
static void follow_program(struct story *story, const GPtrArray *calls, int rank)
{
    bool has_watch = false, has_loss = false;
    guint count = calls->len;
    const struct operation_row *last = calls->pdata[count - 1];
    /* A program that fails mostly closes its session on the way out, after the calls that made it fail. */
    if (last->opcode == OP_CLOSE_SESSION && story->finding->guarantee == GUARANTEE_NO_CRASH) {
        story_keep_call(story, last, MIN(rank, RANK_DETAIL));
        count--;
    }
    for (guint i = count; i-- > 0;) {
        const struct operation_row *call = calls->pdata[i];
        int age = (int)(count - 1 - i);
        if (age < CALLS_MAX) {
            story_reach(story, story_visit_call, call, rank - age / 2);
            bool is_awaited = call->watch || call->children.length > 0 || call->error == ZNODEEXISTS;
            story_reach(story, visit_standing, is_awaited ? oldest_standing(story, call) : NULL,
                        story->waiting < 0          ? MIN(rank, RANK_LINK) - 2
                        : call->children.length > 0 ? RANK_EVIDENCE
                                                    : rank - age / 2);
        }
        const bool has_read = call->opcode == OP_GET_DATA && call->outcome == OUTCOME_OK;
        if (age == 0 && (story->waiting < 0 ? has_read : call->error == ZNONODE)) {
            follow_other_writer(story, call, story->waiting < 0 ? rank : RANK_EVIDENCE);
        }
        if (call->watch && !has_watch) {
            story_reach(story, story_visit_call, call, rank);
        }
        if (call->outcome == OUTCOME_INDETERMINATE && !opcode_is_read(call->opcode) && !has_loss) {
            has_loss = true;
            story_reach(story, story_visit_call, call, age < CALLS_MAX ? rank : rank - 1);
            story_reach(story, story_visit_call, age > 0 ? calls->pdata[i + 1] : NULL, rank - 1);
        }
        has_watch |= call->watch;
    }
}

void story_follow_client(struct story *story, struct story_point at, int rank)
{
    g_autoptr(GPtrArray) calls = calls_until(story, at);
    if (calls->len == 0) {
        return;
    }
    const struct operation_row *last = calls->pdata[calls->len - 1];
    story_follow_session(story, last->session, rank);
    if (story_is_about_program(story) || (at.node == story->waiting && !story->is_about_servers)) {
        follow_program(story, calls, rank);
    } else if (last->opcode != OP_GET_DATA || last->outcome != OUTCOME_OK || last->result_data.length > 0) {
        /* A recipe acts on its last answer, but reads its empty znode only to see that it exists. */
        story_reach(story, story_visit_call, last,
                    (last->returned_ns == at.time_ns && last->server >= 0) ||
                            (last->watch && at.time_ns == story->until_ns)
                        ? rank
                        : rank - 2);
    }
}
