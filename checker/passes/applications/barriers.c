/* Barriers: nobody enters before all have arrived, nobody leaves before all are done, and nobody comes back to a round that it has been at. */
#include <inttypes.h>

#include "checker/passes/applications/recipes_internal.h"
#include "protocol/node.h"
#include "sim/base/text/plural.h"
#include "sim/record/queries.h"

static void client_is_gone(struct scan *scan, int32_t client)
{
    for (guint i = 0; i < scan->things->len; i++) {
        const struct thing *thing = scan->things->pdata[i];
        if (recipes_has_node(thing->arrived, client)) {
            recipes_add_node(thing->leaving, client);
        }
    }
}

/* The others leave a barrier without whoever's session ended in it. */
void barriers_session_ended(struct scan *scan, int64_t session)
{
    const GArray *sessions = scan->history->sessions;
    for (guint i = 0; i < sessions->len; i++) {
        const struct session_index *entry = &g_array_index(sessions, struct session_index, i);
        if (entry->session == session) {
            client_is_gone(scan, entry->client);
        }
    }
}

/* A client that has lost its session begins its round anew. */
static bool lost_its_session(const struct scan *scan, int32_t client, uint64_t from_seq, uint64_t until_seq)
{
    EACH_SESSION (row, scan->history->record, ANY_KIND, client, between_seqs(from_seq, until_seq)) {
        if (session_state_is_over((enum session_state)row->state)) {
            return true;
        }
    }
    return false;
}

/* A process that ended has forgotten its round as well. */
static bool has_restarted(const struct scan *scan, int32_t client, uint64_t from_seq, uint64_t until_seq)
{
    return process_next_end(scan->history->record, client, from_seq, until_seq) != NULL;
}

static bool begins_anew(const struct scan *scan, int32_t client, uint64_t from_seq, uint64_t until_seq)
{
    return lost_its_session(scan, client, from_seq, until_seq) || has_restarted(scan, client, from_seq, until_seq);
}

/* There is one, for the client is among those that have arrived. */
static int64_t arrival_before(const struct scan *scan, int64_t index)
{
    const struct observation_row *row = row_at(scan, index);
    const struct observation_row *before;
    do {
        before = row_at(scan, --index);
    } while (before->observation.type != OBSERVE_BARRIER_ARRIVED || before->node != row->node ||
             before->barrier_arrived.group != row->any_barrier.group ||
             before->barrier_arrived.round != row->any_barrier.round);
    return index;
}

void barriers_arrive(struct scan *scan, const struct observation_row *row, int64_t index)
{
    struct thing *thing = recipes_thing(scan, row);
    struct report *report = &scan->history->reports[GUARANTEE_RECIPE_CONFORMANCE];
    report->checked++;
    if (!recipes_has_node(thing->arrived, row->node)) {
        recipes_add_node(thing->arrived, row->node);
        return;
    }
    int64_t before = arrival_before(scan, index);
    if (!begins_anew(scan, row->node, row_at(scan, before)->seq, row->seq) &&
        report_violation(report, "arrived-twice")) {
        finding_summary(report->finding, "A client came to a barrier twice, in round %" PRId64 ".", thing->number);
        recipes_tell(scan, report->finding, before, "arrived");
        recipes_tell(scan, report->finding, index, "arrived again");
        finding_allowed(report->finding,
                        "it goes on to the next round, unless its session is over or its process ended");
    }
}

void barriers_pass(struct scan *scan, const struct observation_row *row, int64_t index)
{
    struct thing *thing = recipes_thing(scan, row);
    struct report *report = report_of(scan, GUARANTEE_BARRIER_ORDER);
    bool enters = row->observation.type == OBSERVE_BARRIER_ENTERED;
    const GArray *ready = enters ? thing->arrived : thing->leaving;
    if (thing->was_there) {
        return;
    }
    report->checked++;
    if (ready->len < row->any_barrier.processes && report_violation(report, enters ? "entered-early" : "left-early")) {
        finding_summary(report->finding, "A barrier let a client %s too early, in round %" PRId64 ".",
                        enters ? "in" : "out", thing->number);
        recipes_tell(scan, report->finding, index, enters ? "entered" : "left");
        finding_allowed(report->finding, "it opens when %s ready",
                        COUNTED_AS(row->any_barrier.processes, "client is", "clients are"));
        finding_seen(report->finding, "only %u were", ready->len);
    }
}
