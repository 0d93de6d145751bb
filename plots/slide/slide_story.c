#include "plots/slide/slide_story.h"

#include <string.h>

#include "protocol/wire/op.h"
#include "sim/world/fault.h"

#define RECENT_NS INT64_C(1000000000)
#define ZXIDS_MAX 2U
#define EVIDENCE_FIRST 6U /* of long evidence, a slide takes the first pieces and the last */
#define EVIDENCE_LAST 10U

/* ---- rows -------------------------------------------------------------------------------------------------------- */

static bool is_same_event(const struct diagram_row *kept, const struct diagram_row *row)
{
    if (kept->kind == DIAGRAM_BAND && row->kind == DIAGRAM_BAND) { /* a fault has a row for each node */
        return kept->time_ns == row->time_ns && strcmp(kept->label, row->label) == 0;
    }
    return kept->seq == row->seq && kept->from == row->from && kept->time_ns == row->time_ns;
}

void story_keep(struct story *story, const struct diagram_row *row)
{
    for (guint i = 0; i < story->slide->rows->len; i++) {
        struct diagram_row *kept = &g_array_index(story->slide->rows, struct diagram_row, i);
        if (is_same_event(kept, row)) {
            kept->rank = MAX(kept->rank, row->rank);
            kept->is_turn |= row->is_turn;
            return;
        }
    }
    diagram_add(story->slide, row);
}

void story_involve(struct story *story, int32_t node, int64_t time_ns, uint64_t seq)
{
    story->last_act[node] = MAX(story->last_act[node], MAX(seq, 1));
    story->from_ns = MIN(story->from_ns, time_ns);
    story->until_ns = MAX(story->until_ns, time_ns);
}

static void add_zxid(struct story *story, int64_t zxid)
{
    bool is_known = story->zxids->len > 0 && g_array_index(story->zxids, int64_t, 0) == zxid;
    if (zxid > 0 && !is_known && story->zxids->len < ZXIDS_MAX) {
        g_array_append_val(story->zxids, zxid);
    }
}

/* The answer gets the rank.  A write's way through the ensemble matters if something else depends on it. */
void story_add_operation(struct story *story, const struct operation_row *operation, enum diagram_rank rank)
{
    struct diagram *rows = diagram_empty(story->record);
    diagram_add_operation(rows, operation);
    for (guint i = 0; i < rows->rows->len; i++) {
        struct diagram_row row = *diagram_row_at(rows, i);
        row.rank = i + 1 == rows->rows->len ? rank : MIN(rank, RANK_EVIDENCE);
        story_keep(story, &row);
        story_involve(story, row.from, row.time_ns, row.seq);
    }
    bool is_answered = rows->rows->len > 1;
    if (is_answered && rank != RANK_HARM && !opcode_is_read(operation->opcode)) {
        story->written_seq = story->written_seq == 0 ? operation->invoked_seq : story->written_seq;
        add_zxid(story, operation->zxid);
    }
    if (rank == RANK_HARM) {
        story->harmed = is_answered ? operation->server : operation->client;
        bool is_late = story->finding->guarantee == GUARANTEE_AVAILABLE_AFTER_HEAL;
        story->waiting = is_answered && !is_late ? -1 : operation->client;
    }
    if (story->sessions[operation->client] == 0) {
        story->sessions[operation->client] = operation->session;
    }
    diagram_free(rows);
}

/* A client knows what it was told last. */
static void add_cause_of_belief(struct story *story, const struct diagram_row *note)
{
    const GArray *operations = story->record->operations;
    const struct operation_row *last = NULL;
    for (guint i = 0; i < operations->len; i++) {
        const struct operation_row *operation = &g_array_index(operations, struct operation_row, i);
        if (operation->client == note->from && operation->parent == 0 && operation->server >= 0 &&
            operation->returned_seq <= note->seq && operation->returned_ns > note->time_ns - RECENT_NS &&
            operation->returned_ns != RECORD_NEVER && (last == NULL || operation->returned_seq > last->returned_seq)) {
            last = operation;
        }
    }
    if (last != NULL) {
        /* A recipe reads its empty znode only to see that it exists.  That only tells which server it uses. */
        bool is_routine = last->opcode == OP_GET_DATA && last->outcome == OUTCOME_OK && last->result_data.length <= 0;
        story_add_operation(story, last, is_routine ? RANK_NEAR : RANK_LINK);
    }
}

/* Several notes may stand for one moment, so only the same words make the same note. */
static void add_note(struct story *story, struct diagram_row note, const char *words)
{
    g_autofree char *label = g_strdup(words);
    bool is_known = false;
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *kept = diagram_row_at(story->slide, i);
        is_known |= is_same_event(kept, &note) && strcmp(kept->label, label) == 0;
    }
    note.label = label;
    if (is_known) {
        story_keep(story, &note);
    } else {
        diagram_add(story->slide, &note);
    }
    story_involve(story, note.from, note.time_ns, note.seq);
    story->is_about_servers |= story_is_server(story, note.from);
    story->harmed = note.rank == RANK_HARM ? note.from : story->harmed;
}

/* A note of what a node did or concluded; of a client also the answer that led to it. */
static void add_belief(struct story *story, struct diagram_row note, const char *words)
{
    add_note(story, note, words);
    if (!story_is_server(story, note.from)) {
        add_cause_of_belief(story, &note);
    }
}

static struct diagram_row note_at(int32_t node, int64_t time_ns, uint64_t seq, enum diagram_rank rank)
{
    return (struct diagram_row){DIAGRAM_NOTE, time_ns, seq, node, -1, .rank = rank};
}

/* ---- where evidence stands --------------------------------------------------------------------------------------- */

static const struct observation_row *last_said(const struct story *story, int32_t node, enum observation_type type,
                                               uint64_t before)
{
    for (guint i = story->record->observations->len; i-- > 0;) {
        const struct observation_row *said = story_observation(story, i);
        if (said->node == node && said->observation.type == type && said->seq < before) {
            return said;
        }
    }
    return NULL;
}

/* The number of the last thing that happened until then. */
static uint64_t seq_at(const struct story *story, int64_t time_ns)
{
    const struct record *record = story->record;
    uint64_t seq = 0;
    for (guint i = 0; i < record->observations->len && story_observation(story, i)->time_ns <= time_ns; i++) {
        seq = story_observation(story, i)->seq;
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        seq = MAX(seq, row->returned_ns <= time_ns  ? row->returned_seq
                       : row->invoked_ns <= time_ns ? row->invoked_seq
                                                    : 0);
    }
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        seq = MAX(seq, row->delivered_ns <= time_ns ? row->delivered_seq : row->sent_ns <= time_ns ? row->seq : 0);
    }
    return seq;
}

/* Evidence without a time holds at the last time that the finding names, or else at the end of the run. */
static int64_t time_of_state(const struct story *story)
{
    const GArray *times = story->finding->times;
    int64_t time_ns = story->from_ns == RECORD_NEVER ? -1 : story->until_ns;
    for (guint i = 0; i < times->len; i++) {
        time_ns = MAX(time_ns, g_array_index(times, struct finding_time, i).ns);
    }
    return time_ns < 0 ? story->record->run.simulated_ns : MIN(time_ns, story->record->run.simulated_ns);
}

static bool has_node(const struct story *story, const struct evidence *evidence)
{
    return evidence->node >= 0 && (guint)evidence->node < story->record->nodes->len;
}

/* Unless the check blames one, the violating event is the piece of evidence that begins last.
 * One without a time counts only if all are such.
 * So does a delivery at the head of the evidence, which only shows that its transaction was committed.  A node
 * at the head is what the finding is about, and the rest describes its circumstances. */
static guint find_harm(const struct story *story)
{
    guint harm = 0;
    int64_t last_ns = -1;
    for (guint i = 0; i < story->finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        bool is_premise = i == 0 && evidence->part == PART_DELIVERY;
        int64_t time_ns = evidence->time_ns == RECORD_NEVER || is_premise ? -1 : evidence->time_ns;
        bool is_subject = i == 0 && evidence->kind == EVIDENCE_NODE && evidence->time_ns == RECORD_NEVER;
        time_ns = evidence->part == PART_WAITING || is_subject || evidence->is_blamed ? RECORD_NEVER : time_ns;
        if (has_node(story, evidence) && time_ns >= last_ns && story_configure_of(story, evidence) == NULL) {
            harm = i;
            last_ns = time_ns;
        }
    }
    return harm;
}

/* ---- by the kind of evidence ------------------------------------------------------------------------------------- */

static void read_operation(struct story *story, const struct evidence *evidence, enum diagram_rank rank)
{
    const GArray *operations = story->record->operations;
    const struct operation_row *row = &g_array_index(operations, struct operation_row, evidence->row);
    if (evidence->part == PART_REQUEST) {
        story_add_request(story, row, rank);
    } else if (row->parent > 0 && row->parent <= evidence->row) {
        story_add_operation(story, &g_array_index(operations, struct operation_row, row->parent - 1), rank);
    } else {
        story_add_operation(story, row, rank);
    }
}

static void read_observation(struct story *story, const struct evidence *evidence, enum diagram_rank rank)
{
    uint64_t seq = story_observation(story, (guint)evidence->row)->seq;
    g_autofree char *delivery = g_strdup_printf("delivered 0x%" G_GINT64_MODIFIER "x", (uint64_t)evidence->zxid);
    add_belief(story, note_at(evidence->node, evidence->time_ns, seq, rank),
               evidence->part == PART_DELIVERY ? delivery : evidence->words);
    add_zxid(story, evidence->zxid);
    if (evidence->part == PART_BLOCKED) { /* since its vote it is bound to what others decide */
        const struct observation_row *vote = last_said(story, evidence->node, OBSERVE_COMMIT_VOTED, seq);
        if (vote != NULL) {
            add_belief(story, note_at(vote->node, vote->time_ns, vote->seq, RANK_LINK), "votes yes");
        }
    }
}

static void read_node(struct story *story, const struct evidence *evidence, enum diagram_rank rank)
{
    const struct observation_row *begin =
        evidence->part == PART_WAITING ? last_said(story, evidence->node, OBSERVE_WAITING, UINT64_MAX) : NULL;
    if (begin != NULL) {
        add_belief(story, note_at(begin->node, begin->time_ns, begin->seq, rank), evidence->words);
        return;
    }
    int64_t time_ns = evidence->time_ns == RECORD_NEVER ? time_of_state(story) : evidence->time_ns;
    add_belief(story, note_at(evidence->node, time_ns, seq_at(story, time_ns), rank), evidence->words);
    if (rank == RANK_HARM && evidence->time_ns == RECORD_NEVER && !story_is_server(story, evidence->node)) {
        story->waiting = evidence->node;
    }
}

static void read_evidence(struct story *story, const struct evidence *evidence, enum diagram_rank rank)
{
    const struct record *record = story->record;
    struct diagram_row note = note_at(evidence->node, evidence->time_ns, 0, rank);
    switch (evidence->kind) {
    case EVIDENCE_OPERATION:
        read_operation(story, evidence, rank);
        break;
    case EVIDENCE_OBSERVATION:
        read_observation(story, evidence, rank);
        break;
    case EVIDENCE_EVENT:
        note.seq = g_array_index(record->events, struct event_row, evidence->row).seq;
        add_note(story, note, evidence->words);
        break;
    case EVIDENCE_FAULT:
        note.seq = g_array_index(record->faults, struct fault_row, evidence->row).seq;
        add_belief(story, note, evidence->words);
        break;
    case EVIDENCE_NODE:
        read_node(story, evidence, rank);
        break;
    }
}

const struct fault_row *story_configure_of(const struct story *story, const struct evidence *evidence)
{
    const struct fault_row *fault = evidence->kind == EVIDENCE_FAULT
                                        ? &g_array_index(story->record->faults, struct fault_row, evidence->row)
                                        : NULL;
    return fault != NULL && fault->kind == FAULT_CONFIGURE ? fault : NULL;
}

/* A transaction means more to a reader as the request that it came from. */
static void add_request_of(struct story *story, int64_t zxid)
{
    for (guint i = 0; i < story->record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(story->record->operations, struct operation_row, i);
        if (row->zxid == zxid && row->parent == 0 && row->server >= 0 && !opcode_is_read(row->opcode) &&
            row->opcode != OP_SYNC && row->returned_ns <= story->until_ns) {
            story_add_operation(story, row, RANK_LINK);
            return;
        }
    }
}

/* A finding such as a query's count may cite no node.  Its violation is then about the whole run. */
static void add_verdict(struct story *story)
{
    g_autofree char *label = g_strdup(finding_headline(story->finding));
    story->from_ns = 0;
    story->until_ns = story->record->run.simulated_ns;
    story_keep(story, &(struct diagram_row){DIAGRAM_BAND, story->until_ns, UINT64_MAX, -1, -1, .label = label,
                                            .rank = RANK_HARM});
}

/* The number of the row that stands for a piece of evidence; of an operation that is its answer, if it has one. */
static uint64_t seq_of(const struct story *story, const struct evidence *evidence)
{
    const struct record *record = story->record;
    if (evidence->kind != EVIDENCE_OPERATION) {
        return evidence->kind == EVIDENCE_EVENT ? g_array_index(record->events, struct event_row, evidence->row).seq
               : evidence->kind == EVIDENCE_OBSERVATION ? story_observation(story, (guint)evidence->row)->seq
                                                        : 0;
    }
    const struct operation_row *row = &g_array_index(record->operations, struct operation_row, evidence->row);
    if (row->parent > 0 && row->parent <= evidence->row) {
        row = &g_array_index(record->operations, struct operation_row, row->parent - 1);
    }
    return row->server >= 0 && row->returned_ns != RECORD_NEVER ? row->returned_seq : row->invoked_seq;
}

/* An operation may be cited twice in a row.  Then the later remark counts. */
static void add_remarks(struct story *story)
{
    uint64_t later_seq = 0;
    for (guint i = story->finding->evidence->len; i-- > 0;) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        uint64_t seq = evidence->remark == NULL ? 0 : seq_of(story, evidence);
        for (guint j = 0; seq != 0 && seq != later_seq && j < story->slide->rows->len; j++) {
            struct diagram_row *row = &g_array_index(story->slide->rows, struct diagram_row, j);
            if (row->seq == seq && (row->from == evidence->node || row->to == evidence->node)) {
                g_autofree char *label = row->label;
                row->label = g_strdup_printf("%s: %s", label, evidence->remark);
                break;
            }
        }
        later_seq = seq;
    }
}

void story_add_evidence(struct story *story)
{
    guint count = story->finding->evidence->len, harm = find_harm(story);
    for (guint i = 0; i < count; i++) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        if (story_configure_of(story, evidence) != NULL) {
            continue; /* it becomes the cause when all rows are there */
        }
        if (has_node(story, evidence) && (i < EVIDENCE_FIRST || i + EVIDENCE_LAST >= count || i == harm)) {
            read_evidence(story, evidence, i == harm ? RANK_HARM : RANK_EVIDENCE);
        }
    }
    add_remarks(story);
    if (story->from_ns == RECORD_NEVER) {
        add_verdict(story);
    } else if (story->zxids->len > 0 && story->written_seq == 0) {
        add_request_of(story, g_array_index(story->zxids, int64_t, 0));
    }
}
