/* Whole broadcasts, the votes of an atomic commit, and the timeouts that lead to the evidence. */
#include <string.h>

#include "plots/slide/slide_story.h"
#include "protocol/commit/commit_message.h"
#include "protocol/vocabulary.h"
#include "sim/record/queries.h"

void story_complete_broadcasts(struct story *story)
{
    for (guint i = 0, count = story->slide->rows->len; i < count; i++) {
        const struct diagram_row row = *diagram_row_at(story->slide, i);
        const struct message_row *drawn = story_message_of(story, &row);
        if (drawn == NULL || drawn->seq != row.seq || drawn->channel == CHANNEL_CLIENT || row.shows_detail ||
            strcmp(row.label, diagram_name_message(story->record, drawn)) != 0) {
            continue;
        }
        for (guint k = first_message_from(story->record, row.time_ns),
                   end = first_message_from(story->record, row.time_ns + 1);
             k < end; k++) {
            const struct message_row *other = story_message(story, k);
            if (other->from == row.from && other->to != row.to && other->to != row.from &&
                !message_is_duplicate(other) && diagram_column_of(story->slide, other->to) >= 0 &&
                story_same_text(story, other->octets, drawn->octets)) {
                story_keep_message(story, other, RANK_DETAIL);
            }
        }
    }
}

/* ---- votes ---- */

/* Its type is COMMIT_MESSAGE_NONE if the message is not between sites. */
static struct commit_message order_of(const struct story *story, const struct message_row *message)
{
    struct commit_message read;
    bool ok =
        message->channel == CHANNEL_COMMIT && commit_message_read(record_octets(story->record, message->octets), &read);
    return ok ? read : (struct commit_message){.type = COMMIT_MESSAGE_NONE};
}

bool story_is_about_sites(const struct story *story)
{
    return story->record->messages->len > 0 && story_message(story, 0)->channel == CHANNEL_COMMIT;
}

void story_add_votes(struct story *story)
{
    for (guint i = 0, end = first_message_from(story->record, story->until_ns + 1); i < end; i++) {
        enum commit_message_type type = order_of(story, story_message(story, i)).type;
        if (type == COMMIT_VOTE || type == COMMIT_CAN_COMMIT || type == COMMIT_ACK || type == COMMIT_PRECOMMIT ||
            type == COMMIT_PREABORT) {
            story_keep_message(story, story_message(story, i), type == COMMIT_VOTE ? RANK_EVIDENCE : RANK_LINK);
        }
    }
}

void story_name_answer(const struct story *story, const struct message_row *message, struct diagram_row *row)
{
    struct commit_message vote = order_of(story, message);
    if (vote.type == COMMIT_VOTE) {
        g_free(row->label);
        row->label = g_strconcat("vote ", commit_vote_name(vote.value != 0), NULL);
    }
    if (vote.type == COMMIT_VOTE || vote.type == COMMIT_ACK) {
        g_clear_pointer(&row->detail, g_free);
        row->is_answer = true;
    }
}

/* ---- timeouts ---- */

/* In a server, a program or a recipe, timers also stand for threads and pauses. */
static const struct step_row *timeout_before(const struct story *story, uint64_t seq)
{
    const struct step_row *timer = timer_that_prompted(story->record, seq, TIMER_NONE);
    const bool is_peer = timer != NULL && !story_is_server(story, timer->node) &&
                         first_session(story->record, ANY_KIND, timer->node, ANY_TIME) == NULL;
    return is_peer ? timer : NULL;
}

static bool is_observation(const struct story *story, const struct diagram_row *row)
{
    for (guint i = 0; row->kind == DIAGRAM_NOTE && row->rank != RANK_CAUSE && i < story->finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        const struct observation_row *said =
            evidence->kind == EVIDENCE_OBSERVATION ? story_observation(story, (guint)evidence->row) : NULL;
        if (said != NULL && said->node == row->from && said->seq == row->seq && said->time_ns == row->time_ns) {
            return true;
        }
    }
    return false;
}

static bool has_note(const struct story *story, int32_t node, int64_t time_ns)
{
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        if (row->kind == DIAGRAM_NOTE && row->from == node && row->time_ns == time_ns && row->rank >= RANK_EVIDENCE) {
            return true;
        }
    }
    return false;
}

/* Goes back along the messages that prompted a step, to a timer.  Of an own protocol it takes only one message,
 * because nearly every longer chain begins with some heartbeat. */
static void add_earlier_timeout(struct story *story, uint64_t seq)
{
    const bool is_site = story_is_about_sites(story);
    for (const struct message_row *prompt; (prompt = message_that_prompted(story->record, seq)) != NULL;
         seq = prompt->seq) {
        const struct step_row *timeout = timeout_before(story, prompt->seq);
        if (timeout != NULL && !has_note(story, prompt->from, prompt->sent_ns)) {
            const struct story_point at = {prompt->from, prompt->sent_ns,
                                           step_that_made(story->record, prompt->seq)->after_seq};
            story_note(story, at, is_site ? RANK_EVIDENCE : RANK_LINK, "%s", is_site ? "timeout" : "a timer fires");
            story_keep_message(story, prompt, RANK_LINK);
        }
        if (timeout != NULL || !is_site) {
            return;
        }
    }
}

void story_add_timeouts(struct story *story)
{
    for (guint i = 0, count = story->slide->rows->len; i < count; i++) {
        struct diagram_row *row = &g_array_index(story->slide->rows, struct diagram_row, i);
        if (!is_observation(story, row) && !(row->kind == DIAGRAM_NOTE && row->is_turn)) {
            continue;
        }
        if (timeout_before(story, row->seq) != NULL) {
            g_autofree char *label = row->label;
            row->label = g_strconcat(label, " (timeout)", NULL);
        } else if (row->rank == RANK_HARM || story_is_about_sites(story)) {
            add_earlier_timeout(story, row->seq);
        }
    }
}
