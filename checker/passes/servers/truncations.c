/* committed-never-truncated, of what leaders ask for: no leader tells a learner to truncate what this leader has committed.
 *
 * The learner gets it again right away.  But the leader has counted its acknowledgement, so until then one crash of another server loses the
 * transaction, and only runs with that crash would show it.
 */
#include <inttypes.h>

#include "checker/history/explain.h"
#include "protocol/wire/packet.h"
#include "sim/record/queries.h"

static void judge(struct history *history, const struct observation_row *row, zxid_t committed)
{
    struct report *report = &history->reports[GUARANTEE_COMMITTED_NEVER_TRUNCATED];
    zxid_t kept = row->sync_sent.zxid, had = row->sync_sent.learner_zxid;
    bool loses = zxid_epoch(had) == zxid_epoch(committed) && zxid_counter(had) != 0 && kept < MIN(had, committed);
    if (!loses || !report_violation(report, "trunc-below-commit")) {
        return;
    }
    finding_summary(report->finding, "A leader told a learner to truncate a transaction that it had committed.");
    finding_observation(report->finding, row, "sent TRUNC to server %" PRId64,
                        record_server_id(report->finding->record, row->sync_sent.learner))
        ->zxid = MIN(had, committed);
    finding_allowed(report->finding, "the learner keeps all up to %s",
                    finding_zxid(report->finding, MIN(had, committed)));
    finding_seen(report->finding, "only up to %s", finding_zxid(report->finding, kept));
}

/* The last one that this server committed before that observation, while it led as it does then; 0: none. */
static zxid_t last_committed(const struct history *history, guint index)
{
    int32_t leader = observation_at(history, index)->node;
    while (index-- > 0) {
        const struct observation_row *row = observation_at(history, index);
        if (row->node == leader && row->observation.type == OBSERVE_COMMITTED) {
            return row->committed.zxid;
        }
        if (row->node == leader && row->observation.type == OBSERVE_ELECTED) {
            break;
        }
    }
    return 0;
}

void pass_truncations(struct history *history)
{
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_SYNC_SENT), ANY_NODE, ANY_TIME) {
        if (row->sync_sent.method == PACKET_TRUNC) {
            judge(history, row, last_committed(history, index_of_observation(history->record, row)));
        }
    }
}
