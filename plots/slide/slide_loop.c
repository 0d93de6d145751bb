/* The end of a replayed path on which a node waits in vain: its loop, drawn once, and the last state of each node. */
#include "plots/slide/slide_story.h"
#include "sim/base/text/plural.h"
#include "sim/record/queries.h"
#include "sim/record/schedule_part.h"

static bool is_about_waiting(const struct story *story)
{
    const enum guarantee_id id = story->finding->guarantee;
    return story->finding->kind == VIOLATION_NO_PROGRESS || story->finding->kind == VIOLATION_LEADS_TO ||
           story->finding->kind == VIOLATION_EXPECTATION || id == GUARANTEE_AVAILABLE_AFTER_HEAL ||
           id == GUARANTEE_AC_NON_BLOCKING || id == GUARANTEE_NO_ABANDONED_LOCK || id == GUARANTEE_NO_FORGOTTEN_TASK;
}

static const struct observation_row *find_part(const struct story *story, enum schedule_part part)
{
    EACH_OBSERVATION (row, story->record, KINDS(OBSERVE_SCHEDULE_PART), ANY_NODE, ANY_TIME) {
        if (row->schedule_part.part == part && is_about_waiting(story)) {
            return row;
        }
    }
    return NULL;
}

static void add_band(struct story *story, const struct observation_row *at, char *label)
{
    story_keep(story,
               &(struct diagram_row){DIAGRAM_BAND, at->time_ns, at->seq, -1, -1, .label = label, .is_remark = true},
               RANK_EVIDENCE);
}

void story_add_loop(struct story *story)
{
    const struct observation_row *begins = find_part(story, SCHEDULE_LOOP_BEGINS);
    const struct observation_row *repeats = find_part(story, SCHEDULE_LOOP_REPEATS);
    if (begins == NULL || repeats == NULL) {
        return;
    }
    for (guint i = story->slide->rows->len; i-- > 0;) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        if (row->time_ns > repeats->time_ns && row->rank < RANK_EVIDENCE) {
            g_array_remove_index(story->slide->rows, i);
        }
    }
    for (guint i = 0; i < story->record->messages->len && story_message(story, i)->seq < repeats->seq; i++) {
        const struct message_row *message = story_message(story, i);
        struct diagram_row *row = message->seq > begins->seq ? story_keep_message(story, message, RANK_LINK) : NULL;
        if (row != NULL) {
            row->is_needed = true; /* so that a slide without room for the whole loop says so */
        }
    }
    g_autofree char *first = g_strdup_printf("a loop of %s begins", COUNTED(begins->schedule_part.moves, "move"));
    g_autofree char *last = g_strdup("the loop repeats until the end");
    add_band(story, begins, first);
    add_band(story, repeats, last);
}

void story_add_last_states(struct story *story)
{
    if (find_part(story, SCHEDULE_LOOP_BEGINS) != NULL || find_part(story, SCHEDULE_TIME_PASSES) != NULL) {
        diagram_add_last_variables(story->slide);
    }
}
