/* server-conformance, of a run that came to no end: a server took step after step and got nothing done (sim/timing/clockwork.h).
 *
 * Whether the run had a quiet phase does not matter: all it would have said of availability is not known, and a server that is never done
 * does not become available by waiting.  The finding says what the server said of itself meanwhile, most frequent first.
 */
#include "checker/history/explain.h"
#include "sim/base/text/plural.h"

#define KINDS_SHOWN 3U

/* Per type how often the server said so since then. */
static void count_sayings(const struct history *history, uint64_t counts[OBSERVATION_COUNT])
{
    const struct run_info *run = &history->record->run;
    for (guint i = history->record->observations->len; i > 0; i--) {
        const struct observation_row *row = record_observation_at(history->record, i - 1);
        if (row->time_ns < run->livelock_from_ns) {
            break;
        }
        if (row->node == run->livelock_node && (uint32_t)row->type < OBSERVATION_COUNT) {
            counts[row->type]++;
        }
    }
}

static void tell_sayings(struct finding *finding, uint64_t counts[OBSERVATION_COUNT])
{
    for (uint32_t shown = 0; shown < KINDS_SHOWN; shown++) {
        uint32_t most = 0;
        for (uint32_t type = 1; type < OBSERVATION_COUNT; type++) {
            most = counts[type] > counts[most] ? type : most;
        }
        if (counts[most] > 0) {
            finding_detail(finding, "meanwhile it reported %s %s", observation_name((enum observation_type)most),
                           COUNTED(counts[most], "time"));
        }
        counts[most] = 0;
    }
}

void pass_livelock(struct history *history)
{
    const struct run_info *run = &history->record->run;
    struct report *report = &history->reports[GUARANTEE_SERVER_CONFORMANCE];
    if (run->livelock_node < 0) {
        return;
    }
    report->checked++;
    if (!report_danger(report, "server-livelock", GUARANTEE_AVAILABLE_AFTER_HEAL)) {
        return;
    }
    uint64_t counts[OBSERVATION_COUNT] = {0};
    finding_summary(report->finding, "A server kept working without getting anything done, so the run was stopped.");
    finding_node(report->finding, run->livelock_node,
                 "took one step after another from %s to %s, but wrote nothing, delivered nothing, heard nothing from "
                 "its leader or learners and sent clients nothing",
                 finding_bound(report->finding, run->livelock_from_ns),
                 finding_bound(report->finding, run->simulated_ns));
    report->finding->wait = (struct finding_wait){run->livelock_node, run->livelock_from_ns, run->simulated_ns};
    count_sayings(history, counts);
    tell_sayings(report->finding, counts);
    finding_detail(report->finding,
                   "to change how many such steps are allowed, use 'set livelockSteps N' (0: any number)");
}
