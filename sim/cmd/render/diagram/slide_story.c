#include "sim/cmd/render/diagram/slide_story.h"

#include "protocol/wire/op.h"

#define RECENT_NS INT64_C(1000000000)
#define ZXIDS_MAX 3U
#define WAIT_NS INT64_C(1000000000) /* what is shown of a node that waits for ever */

void story_widen(struct story *story, int64_t time_ns)
{
    story->from_ns = MIN(story->from_ns, time_ns);
    story->until_ns = MAX(story->until_ns, time_ns);
}

static void add_zxid(struct story *story, int64_t zxid)
{
    if (zxid > 0 && story->zxids->len < ZXIDS_MAX) {
        g_array_append_val(story->zxids, zxid);
    }
}

static void add_operation(struct story *story, const struct operation_row *operation)
{
    bool is_answered = operation->server >= 0 && operation->returned_ns != RECORD_NEVER;
    if (!diagram_add_operation(story->slide, operation)) {
        return;
    }
    story->has_servers = true;
    story_widen(story, operation->invoked_ns);
    if (is_answered) {
        story_widen(story, operation->returned_ns);
    }
    add_zxid(story, is_answered && !opcode_is_read(operation->opcode) ? operation->zxid : 0);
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
            (last == NULL || operation->returned_seq > last->returned_seq)) {
            last = operation;
        }
    }
    if (last != NULL) {
        add_operation(story, last);
    }
}

static void add_note(struct story *story, int32_t node, int64_t time_ns, uint64_t seq, const char *label)
{
    const struct diagram_row row = {DIAGRAM_NOTE, time_ns, seq, node, -1, .label = g_strdup(label)};
    g_array_append_vals(story->notes, &row, 1);
    story->has_servers |= story_is_server(story, node);
    story_widen(story, time_ns);
}

/* A note of what a node did or concluded; of a client also the answer that led to it. */
static void add_belief(struct story *story, int32_t node, int64_t time_ns, uint64_t seq, const char *label)
{
    add_note(story, node, time_ns, seq, label);
    if (!story_is_server(story, node)) {
        add_cause_of_belief(story, &g_array_index(story->notes, struct diagram_row, story->notes->len - 1));
    }
}

/* A note where the node said this for the last time before that number. */
static void add_last(struct story *story, int32_t node, enum observation_type type, uint64_t before, const char *label)
{
    const struct observation_row *last = NULL;
    for (guint i = 0; i < story->record->observations->len; i++) {
        const struct observation_row *said = &g_array_index(story->record->observations, struct observation_row, i);
        if (said->node == node && said->observation.type == type && said->seq < before) {
            last = said;
        }
    }
    if (last != NULL) {
        add_belief(story, node, last->time_ns, last->seq, label);
    }
}

/* ---- by the kind of evidence ------------------------------------------------------------------------------------- */

static void read_operation(struct story *story, const struct evidence *evidence)
{
    const struct operation_row *row = &g_array_index(story->record->operations, struct operation_row, evidence->row);
    if (evidence->part != PART_REQUEST) {
        if (row->parent == 0) {
            add_operation(story, row);
        }
    } else if (row->returned_ns != RECORD_NEVER) {
        add_belief(story, row->client, row->returned_ns, row->returned_seq, evidence->words);
    } else {
        add_belief(story, row->client, row->invoked_ns, row->invoked_seq, evidence->words);
        g_array_append_vals(story->waits, &(struct wait){row->client, row->invoked_seq}, 1);
        story_widen(story, row->invoked_ns + WAIT_NS);
    }
}

static void read_observation(struct story *story, const struct evidence *evidence)
{
    uint64_t seq = g_array_index(story->record->observations, struct observation_row, evidence->row).seq;
    add_belief(story, evidence->node, evidence->time_ns, seq, evidence->words);
    if (evidence->part == PART_DELIVERY) {
        add_zxid(story, evidence->zxid);
    } else if (evidence->part == PART_BLOCKED) { /* since its vote it is bound to what others decide */
        add_last(story, evidence->node, OBSERVE_COMMIT_VOTED, seq, "votes yes");
    }
}

/* The number of the last thing that the node said or asked until then; 0 if there is none. */
static uint64_t last_seq(const struct record *record, int32_t node, int64_t time_ns)
{
    uint64_t seq = 0;
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        seq = row->node == node && row->time_ns <= time_ns ? MAX(seq, row->seq) : seq;
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->client == node && row->invoked_ns <= time_ns) {
            seq = MAX(seq, row->returned_ns <= time_ns ? row->returned_seq : row->invoked_seq);
        }
    }
    return seq;
}

static void read_node(struct story *story, const struct evidence *evidence)
{
    if (evidence->part == PART_WAITING) {
        add_last(story, evidence->node, OBSERVE_WAITING, UINT64_MAX, evidence->words);
    } else if (evidence->time_ns != RECORD_NEVER) {
        add_belief(story, evidence->node, evidence->time_ns, last_seq(story->record, evidence->node, evidence->time_ns),
                   evidence->words);
    }
}

static void read_evidence(struct story *story, const struct evidence *evidence)
{
    const struct record *record = story->record;
    if (evidence->node < 0 || (guint)evidence->node >= record->nodes->len) {
        return;
    }
    switch (evidence->kind) {
    case EVIDENCE_OPERATION:
        read_operation(story, evidence);
        break;
    case EVIDENCE_OBSERVATION:
        read_observation(story, evidence);
        break;
    case EVIDENCE_EVENT:
        add_note(story, evidence->node, evidence->time_ns,
                 g_array_index(record->events, struct event_row, evidence->row).seq, evidence->words);
        break;
    case EVIDENCE_FAULT:
        add_belief(story, evidence->node, evidence->time_ns,
                   g_array_index(record->faults, struct fault_row, evidence->row).seq, evidence->words);
        break;
    case EVIDENCE_NODE:
        read_node(story, evidence);
        break;
    }
}

void story_read(struct story *story, const struct finding *finding)
{
    for (guint i = 0; i < finding->evidence->len; i++) {
        read_evidence(story, finding_evidence_at(finding, i));
    }
}
