/* server-conformance, of elections (sim/world/world_elections.c notices): whoever looks for a leader answers those who lag behind in its rounds,
 * and joins an ensemble that it hears of.
 *
 * Whether the run had a quiet phase does not matter: somebody asks again, later and later, and that is all that anybody would see.
 * Where the ensemble may be reconfigured or lists differ, servers are of two minds about who votes, and need not answer who has no vote (election.h).
 */
#include <inttypes.h>

#include "checker/history/electorate.h"
#include "checker/history/explain.h"
#include "sim/record/queries.h"

static bool is_reconfigured(const struct history *history)
{
    return first_observation(history->record, KINDS(OBSERVE_MEMBERSHIP, OBSERVE_SERVER_LIST), ANY_NODE, ANY_TIME) !=
           NULL;
}

static void report_ignored(struct history *history, const struct observation_row *row)
{
    struct report *report = &history->reports[GUARANTEE_SERVER_CONFORMANCE];
    report->checked++;
    if (report_danger(report, "vote-unanswered", GUARANTEE_AVAILABLE_AFTER_HEAL)) {
        finding_summary(report->finding, "A server in an election did not answer one that lagged behind.");
        finding_observation(report->finding, row, "in round %" PRId64 ", did not answer server %" PRId64,
                            row->ignored.round, record_server_id(history->record, row->ignored.server));
        finding_allowed(report->finding, "it answers at once, or the other one waits until it asks again");
    }
}

static void report_unconvinced(struct history *history, const struct observation_row *row)
{
    struct report *report = &history->reports[GUARANTEE_SERVER_CONFORMANCE];
    report->checked++;
    if (report_danger(report, "leader-ignored", GUARANTEE_AVAILABLE_AFTER_HEAL)) {
        finding_summary(report->finding, "A server did not join an ensemble that it heard of.");
        finding_observation(report->finding, row,
                            "went on looking, although server %" PRId64
                            " had said that it leads, and a quorum that they follow it",
                            record_server_id(history->record, row->unconvinced.leader));
        finding_allowed(report->finding, "it follows at once");
    }
}

void pass_votes(struct history *history)
{
    if (is_reconfigured(history)) {
        return;
    }
    struct electorate electorate;
    electorate_init(&electorate, history->record);
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_IGNORED, OBSERVE_UNCONVINCED), ANY_NODE, ANY_TIME) {
        if (row->type == OBSERVE_IGNORED) {
            report_ignored(history, row);
        } else if (electorate_holds(&electorate, (uint64_t)row->unconvinced.servers)) {
            report_unconvinced(history, row);
        }
    }
}
