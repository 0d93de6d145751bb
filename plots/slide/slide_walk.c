/* The walk from a slide's evidence to what that depends on. */
#include <string.h>

#include "plots/slide/slide_story.h"
#include "protocol/vocabulary.h"
#include "sim/record/queries.h"

#define VISITS_MAX 120U
#define NAMES_MAX 2U                   /* zxids and sessions that are taken from one line */
#define FLIGHT_NS INT64_C(60000000000) /* no message that was sent this long before a step is taken for its input */

struct reached {
    story_visitor *visit;
    const void *row;
    int rank;
    bool is_visited;
};

/* ---- drawing ---- */

static bool is_same_event(const struct diagram_row *kept, const struct diagram_row *row)
{
    if (kept->kind != row->kind || kept->time_ns != row->time_ns) {
        return false;
    }
    /* A fault has a row for each node. */
    return row->kind == DIAGRAM_BAND ? strcmp(kept->label, row->label) == 0
                                     : kept->seq == row->seq && kept->from == row->from;
}

struct diagram_row *story_keep(struct story *story, const struct diagram_row *row, int rank)
{
    guint i = 0;
    while (i < story->slide->rows->len && !is_same_event(diagram_row_at(story->slide, i), row)) {
        i++;
    }
    if (i == story->slide->rows->len) {
        diagram_add(story->slide, row);
    }
    struct diagram_row *kept = &g_array_index(story->slide->rows, struct diagram_row, i);
    kept->rank = (enum diagram_rank)MAX((int)kept->rank, rank);
    return kept;
}

struct diagram_row *story_note(struct story *story, struct story_point at, int rank, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *label = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return story_keep(story, &(struct diagram_row){DIAGRAM_NOTE, at.time_ns, at.seq, at.node, -1, .label = label},
                      rank);
}

/* Whether its receiver took a step of the evidence while the message was under way. */
static bool is_missed(const struct story *story, const struct message_row *message)
{
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        bool is_clock = row->is_state && story->slide->znode == NULL;
        if (row->kind != DIAGRAM_BAND && !is_clock && row->rank >= RANK_EVIDENCE && row->from == message->to &&
            row->seq > message->seq && row->seq < message->delivered_seq && row->time_ns < message->delivered_ns) {
            return true;
        }
    }
    return false;
}

struct diagram_row *story_keep_message(struct story *story, const struct message_row *message, int rank)
{
    struct diagram *rows = diagram_empty(story->record);
    bool is_late = story->is_overtaken[message - story_message(story, 0)] || is_missed(story, message);
    diagram_add_message(rows, message, is_late, story->until_ns);
    struct diagram_row *kept = NULL;
    for (guint i = 0; i < rows->rows->len; i++) {
        story_name_answer(story, message, &g_array_index(rows->rows, struct diagram_row, i));
        kept = story_keep(story, diagram_row_at(rows, i), rank);
        kept->has_fields |= message->channel == CHANNEL_ELECTION; /* "vote" alone does not say for whom */
    }
    diagram_free(rows);
    return kept;
}

/* ---- searching ---- */

const struct message_row *story_last_arrival(const struct story *story, int32_t sender, struct story_point at)
{
    const struct message_row *last = NULL;
    for (guint i = first_message_from(story->record, at.time_ns - FLIGHT_NS);
         i < story->record->messages->len && story_message(story, i)->sent_ns <= at.time_ns; i++) {
        const struct message_row *message = story_message(story, i);
        if (message->to == at.node && message->from != at.node && (sender < 0 || message->from == sender) &&
            message->channel != CHANNEL_CLIENT && message->delivered_ns <= at.time_ns &&
            message->delivered_seq <= at.seq && (last == NULL || message->delivered_seq > last->delivered_seq)) {
            last = message;
        }
    }
    return last;
}

const struct message_row *story_message_of(const struct story *story, const struct diagram_row *row)
{
    const struct step_row *step = row->is_arrival ? step_that_made(story->record, row->seq) : NULL;
    for (guint i = first_message_from(story->record, row->time_ns),
               end = first_message_from(story->record, row->time_ns + 1);
         row->kind == DIAGRAM_ARROW && step == NULL && i < end; i++) {
        if (story_message(story, i)->seq == row->seq) {
            return story_message(story, i);
        }
    }
    return step_message(story->record, step);
}

const struct observation_row *story_last_said(const struct story *story, int32_t type, struct story_point at)
{
    const uint64_t before = at.seq == UINT64_MAX ? at.seq : at.seq + 1;
    return last_observation(story->record, KINDS(type), at.node, (struct row_range){INT64_MIN, at.time_ns, 0, before});
}

/* ---- names ---- */

/* The transaction or the session with this number, if there is one. */
static void follow_number(struct story *story, int64_t number, int rank)
{
    story_reach(story, story_visit_transaction, g_hash_table_lookup(story->effects.by_zxid, &number), rank);
    story_follow_session(story, number, rank);
}

static void follow_mentions(struct story *story)
{
    guint counts[LINE_SEEN + 1] = {0};
    for (guint i = 0; i < story->finding->mentions->len; i++) {
        const struct mention *named = finding_mention_at(story->finding, i);
        bool is_number = named->kind == MENTION_ZXID || named->kind == MENTION_SESSION;
        if (is_number && named->role != LINE_DETAIL && counts[named->role]++ < NAMES_MAX) {
            follow_number(story, named->id, RANK_CONTEXT);
        }
    }
}

static void follow_first_output(struct story *story, const struct conduct *conduct)
{
    const struct record *record = conduct->record;
    const struct act *act = conduct->outputs->len == 0 ? NULL : act_at(conduct->outputs, 0);
    if (act != NULL && act->kind == ACT_SEND) {
        follow_number(story, story_zxid_of(record, &g_array_index(record->messages, struct message_row, act->row)),
                      RANK_LINK);
    } else if (act != NULL && act->kind == ACT_OBSERVATION) {
        follow_number(story, g_array_index(record->observations, struct observation_row, act->row).observation.value[0],
                      RANK_LINK);
    }
}

/* The node's most important row, and of equal ones the last; or NULL. */
static struct diagram_row *best_row_of(const struct story *story, int32_t node)
{
    struct diagram_row *best = NULL;
    for (guint i = 0; i < story->slide->rows->len; i++) {
        struct diagram_row *row = &g_array_index(story->slide->rows, struct diagram_row, i);
        if (diagram_row_touches(row, node) &&
            (best == NULL || row->rank > best->rank || (row->rank == best->rank && row->seq > best->seq))) {
            best = row;
        }
    }
    return best;
}

static void keep_named(struct story *story, int32_t node)
{
    struct diagram_row *row = best_row_of(story, node);
    if (row == NULL) {
        row = story_note(story, (struct story_point){node, story->until_ns, 0}, RANK_EVIDENCE, "has no step to show");
    }
    row->rank = MAX(row->rank, RANK_EVIDENCE);
    row->keeps_node = true;
}

/* ---- the wrong step ---- */

/* The first chain of messages that leads from the step's output to a node. */
static void keep_way(struct story *story, const struct diagram_row *step, int32_t goal)
{
    g_autofree const struct message_row **news = g_new0(const struct message_row *, story->record->nodes->len);
    for (guint i = first_message_from(story->record, step->time_ns),
               end = first_message_from(story->record, story->until_ns);
         i < end; i++) {
        const struct message_row *message = story_message(story, i), *heard = news[message->from];
        bool tells = message->from == step->from
                         ? message->sent_ns == step->time_ns
                         : heard != NULL && message_that_prompted(story->record, message->seq) == heard;
        if (tells && message->delivered_seq != 0 && message->channel != CHANNEL_CLIENT && message->to != step->from &&
            news[message->to] == NULL) {
            news[message->to] = message;
        }
    }
    for (const struct message_row *message = news[goal]; message != NULL; message = news[message->from]) {
        story_keep_message(story, message, RANK_LINK);
    }
}

void story_add_wrong_step(struct story *story, const struct diagram_row *step, const struct divergence *divergence)
{
    const struct story_point at = {step->from, step->time_ns, step->seq};
    const struct message_row *input = message_that_prompted(story->record, step->seq);
    if (input != NULL && input->to == step->from && input->channel != CHANNEL_CLIENT) {
        story_keep_message(story, input, RANK_LINK);
    }
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *harm = diagram_row_at(story->slide, i);
        if (harm->rank == RANK_HARM && harm->kind != DIAGRAM_BAND) {
            keep_way(story, step, harm->from);
        }
    }
    story_follow_node(story, at, RANK_CONTEXT);
    follow_first_output(story, &divergence->runs[FAILING]);
    follow_first_output(story, &divergence->runs[CORRECT]);
}

/* ---- the walk ---- */

void story_reach(struct story *story, story_visitor *visit, const void *row, int rank)
{
    if (row == NULL || rank < RANK_NEAR) {
        return;
    }
    if (story->reached == NULL) {
        story->reached = g_array_new(FALSE, FALSE, sizeof(struct reached));
    }
    for (guint i = 0; i < story->reached->len; i++) {
        struct reached *known = &g_array_index(story->reached, struct reached, i);
        if (known->row == row) {
            known->rank = MAX(known->rank, rank);
            return;
        }
    }
    g_array_append_vals(story->reached, &(struct reached){visit, row, rank, false}, 1);
}

void story_follow_node(struct story *story, struct story_point at, int rank)
{
    if (story_is_server(story, at.node)) {
        story_follow_server(story, at, rank);
    } else {
        story_follow_peer(story, at, rank);
        story_follow_client(story, at, rank);
    }
}

static bool visit_nearest(struct story *story)
{
    struct reached *next = NULL;
    for (guint i = 0; story->reached != NULL && i < story->reached->len; i++) {
        struct reached *known = &g_array_index(story->reached, struct reached, i);
        next = !known->is_visited && (next == NULL || known->rank > next->rank) ? known : next;
    }
    if (next == NULL) {
        return false;
    }
    next->is_visited = true;
    next->visit(story, next->row, next->rank);
    return true;
}

void story_walk(struct story *story)
{
    int32_t nodes = (int32_t)story->record->nodes->len;
    for (int32_t node = 0; node < nodes; node++) {
        const struct diagram_row *row = story->is_named[node] ? best_row_of(story, node) : NULL;
        if (story->is_named[node] && (row == NULL || row->rank < RANK_EVIDENCE)) {
            story_follow_node(story, (struct story_point){node, story->until_ns, UINT64_MAX}, RANK_LINK);
        }
    }
    follow_mentions(story);
    if (story->subject.kind == SUBJECT_ZNODE) {
        story_follow_znode_life(story, story->subject.path);
    } else if (story->subject.kind == SUBJECT_SESSION) {
        story_follow_session_life(story, story->subject.id);
    } else if (story->subject.kind == SUBJECT_TRANSACTION) {
        story_follow_transaction_life(story, story->subject.id);
    } else if (subject_amid_wait_ns(story->finding) > 0) {
        story_follow_election(story, subject_amid_wait_ns(story->finding));
    }
    if (story->waiting >= 0) {
        story_follow_peers_round(story);
    }
    for (guint visits = 0; visits < VISITS_MAX && visit_nearest(story); visits++) {
    }
    for (int32_t node = 0; node < nodes; node++) {
        if (story->is_named[node]) {
            keep_named(story, node);
        }
    }
    g_clear_pointer(&story->reached, g_array_unref);
}
