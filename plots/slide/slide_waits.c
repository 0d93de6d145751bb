/* Who waits for whom in a deadlock: what each node has asked for, and how the awaited node came to hold it. */
#include "checker/explanations/own_requests.h"
#include "checker/passes/rules/waiters.h"
#include "plots/slide/slide_story.h"

static void add_program(struct story *story, const struct finding_waiter *waiter)
{
    story_keep_call(story, waiter->request, RANK_EVIDENCE);
    if (waiter->create != NULL) {
        story_keep_call(story, waiter->create, RANK_LINK);
    }
}

static void add_peer(struct story *story, const struct finding_waiter *waiter)
{
    const struct operation_row *request = waiter->request;
    if (request != NULL) {
        g_autofree char *asked = own_request_text(story->record, request);
        story_note(story, (struct story_point){waiter->node, request->invoked_ns, request->invoked_seq}, RANK_EVIDENCE,
                   "%s", asked);
    }
    story_reach(story, story_visit_message, waiter->message, RANK_EVIDENCE);
}

void story_add_waits(struct story *story)
{
    const struct finding *finding = story->finding;
    for (guint i = 0; i < finding->waiters->len; i++) {
        const struct finding_waiter *waiter = finding_waiter_at(finding, i);
        g_autofree char *words = waiter_words(story->record, waiter);
        (waiter->message != NULL ? add_peer : add_program)(story, waiter);
        /* These notes stand in the order of the chain, and before the violation at the same time. */
        story_note(story, (struct story_point){waiter->node, story->until_ns, i + 1}, RANK_EVIDENCE, "%s", words)
            ->keeps_node = true;
    }
}
