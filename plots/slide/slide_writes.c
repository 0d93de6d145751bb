/* A write to an own protocol that went missing: which one it is, and which nodes had a part in it. */
#include "checker/history/history.h"
#include "plots/slide/slide_story.h"
#include "protocol/wire/jute.h"
#include "sim/world/fault.h"

#define AFTER_PAUSE_NS INT64_C(50000000) /* what a node sends later than this is not what its pause held back */

static const struct operation_row *operation_row_at(const struct story *story, guint index)
{
    return &g_array_index(story->record->operations, struct operation_row, index);
}

static bool is_same_text(const struct story *story, struct pool_text left, struct pool_text right)
{
    return bytes_equal(record_octets(story->record, left), record_octets(story->record, right));
}

static bool is_good_read(const struct story *story, const struct operation_row *row)
{
    return operation_is_users(row) && row->outcome == OUTCOME_OK && diagram_is_own_read(story->record, row);
}

/* ---- which write ------------------------------------------------------------------------------------------------- */

/* The read that was answered in the step in which its node made the observation, or NULL. */
static const struct operation_row *read_behind(const struct story *story, const struct evidence *evidence)
{
    for (guint i = 0; evidence->kind == EVIDENCE_OBSERVATION && i < story->record->operations->len; i++) {
        const struct operation_row *row = operation_row_at(story, i);
        if (row->client == evidence->node && row->returned_ns == evidence->time_ns && is_good_read(story, row)) {
            return row;
        }
    }
    return NULL;
}

/* The node's last read of the same key until the violation. */
static const struct operation_row *last_read_like(const struct story *story, const struct operation_row *read)
{
    const struct operation_row *row = operation_row_at(story, story->record->operations->len - 1);
    while (row != read && (row->client != read->client || row->returned_ns > story->until_ns ||
                           !is_same_text(story, row->path, read->path) || !is_good_read(story, row))) {
        row--;
    }
    return row;
}

/* A write has two words.  Either may be the key, and then the other is the value. */
static bool lacks(const struct story *story, const struct operation_row *read, const struct operation_row *write)
{
    bool is_key_first = is_same_text(story, write->path, read->path);
    if (!is_key_first && !is_same_text(story, write->data, read->path)) {
        return false;
    }
    g_autofree char *value = record_copy(story->record, is_key_first ? write->data : write->path);
    g_autofree char *answer = record_copy(story->record, read->result_data);
    return *value != '\0' && diagram_find_value(answer, answer, value) == NULL;
}

/* A rule may cite only what a node concluded from a read.  This adds the read, and the last write that the node never
 * got to see. */
static void add_missed_write(struct story *story, const struct operation_row *read)
{
    const struct operation_row *last = last_read_like(story, read);
    for (guint i = story->record->operations->len; i-- > 0;) {
        const struct operation_row *row = operation_row_at(story, i);
        if (operation_is_users(row) && row->outcome == OUTCOME_OK && row->returned_seq < read->invoked_seq &&
            !diagram_is_own_read(story->record, row) && lacks(story, read, row) && lacks(story, last, row)) {
            story_add_request(story, row, RANK_EVIDENCE);
            story_add_request(story, read, RANK_EVIDENCE);
            story->missed_seq = read->returned_seq;
            return;
        }
    }
}

/* ---- which nodes ------------------------------------------------------------------------------------------------- */

static const struct message_row *message_row_at(const struct story *story, guint index)
{
    return &g_array_index(story->record->messages, struct message_row, index);
}

/* The first message that a node sends to a holder of the write when its pause ends, or NULL. */
static const struct message_row *held_back(const struct story *story, const struct fault_row *resume)
{
    guint end = story_first_message(story, resume->time_ns + AFTER_PAUSE_NS);
    for (guint i = story_first_message(story, resume->time_ns); i < end; i++) {
        const struct message_row *message = message_row_at(story, i);
        if (message->from == resume->node && message->delivered_seq != 0 && story->parts[message->to] == HOLDS_WRITE) {
            return message;
        }
    }
    return NULL;
}

/* A user's node that was paused during the write knows nothing of it, and may undo it with its next message. */
static void keep_late_rival(struct story *story, uint64_t until_seq)
{
    guint count = story->record->nodes->len;
    g_autofree bool *has_users = g_new0(bool, count + 1);
    g_autofree bool *was_paused = g_new0(bool, count + 1);
    for (guint i = 0; i < story->record->operations->len; i++) {
        has_users[operation_row_at(story, i)->client] |= operation_is_users(operation_row_at(story, i));
    }
    for (guint i = 0; i < story->faults->len; i++) {
        const struct fault_row *fault = &g_array_index(story->faults, struct fault_row, i);
        if ((fault->kind != FAULT_PAUSE && fault->kind != FAULT_RESUME) || (guint)fault->node >= count ||
            fault->seq > until_seq) {
            continue;
        }
        bool is_after = fault->seq > story->write->returned_seq;
        const struct message_row *late =
            is_after && was_paused[fault->node] && has_users[fault->node] ? held_back(story, fault) : NULL;
        if (late != NULL) {
            g_autofree char *label = diagram_describe_fault_briefly(story->record, fault);
            story_keep(story, &(struct diagram_row){DIAGRAM_BAND, fault->time_ns, fault->seq, fault->node, fault->peer,
                                                    .label = label, .rank = RANK_LINK});
            story_keep_message(story, late, RANK_EVIDENCE);
            story->parts[fault->node] = RIVALS_WRITE;
            return;
        }
        was_paused[fault->node] = !is_after && fault->kind == FAULT_PAUSE;
    }
}

void story_add_write(struct story *story)
{
    const struct finding *finding = story->finding;
    for (guint i = 0; finding->rule != NULL && story->write == NULL && i < MIN(finding->evidence->len, 2U); i++) {
        const struct operation_row *read = read_behind(story, finding_evidence_at(finding, i));
        if (read != NULL) {
            add_missed_write(story, read);
        }
    }
    if (story->write == NULL || story->harmed < 0) {
        return;
    }
    story_find_holders(story);
    /* If the evidence ends with the write, the finding does not tell when it was missed. */
    keep_late_rival(story, story->until_ns == story->write->returned_ns ? UINT64_MAX : story->last_act[story->harmed]);
}
