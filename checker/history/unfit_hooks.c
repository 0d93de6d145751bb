#include "checker/history/unfit_hooks.h"

#include "sim/record/queries.h"

static unsigned hook_of(int64_t observation)
{
    switch (observation) {
    case OBSERVE_EPOCH_ACCEPTED:
    case OBSERVE_EPOCH_CURRENT:
        return HOOK_EPOCH;
    case OBSERVE_NEWLEADER_ACKED:
        return HOOK_NEWLEADER;
    case OBSERVE_SYNC_SENT:
        return HOOK_SYNC;
    case OBSERVE_DIGEST_MISMATCH:
        return HOOK_DIGEST;
    case OBSERVE_SESSION_OPENED:
        return HOOK_SESSION;
    case OBSERVE_SESSION_EXPIRED:
        return HOOK_EXPIRY;
    case OBSERVE_SNAPSHOT_TAKEN:
        return HOOK_SNAPSHOT;
    case OBSERVE_BAD_RESTORE:
        return HOOK_RESTORE;
    case OBSERVE_INVENTORY:
        return HOOK_INVENTORY;
    case OBSERVE_REQUEST_STALLED:
        return HOOK_STALL;
    case OBSERVE_SESSION_ATTACHED:
        return HOOK_NONE; /* only stories and triggers use it */
    default:
        return HOOK_ORDER;
    }
}

static void withdraw(struct history *history, unsigned hook)
{
    for (enum guarantee_id id = 0; id < GUARANTEE_COUNT; id++) {
        bool is_needed = hook != HOOK_NONE && (guarantee_info(id)->hooks & hook) == hook;
        for (struct report *report = &history->reports[id]; is_needed && report != NULL; report = report->next) {
            if (guarantee_info(id)->kept_by == KEPT_BY_SERVERS || report->checked + report->violations > 0) {
                report_withdraw(
                    report, "a hook that it needs does not fit the jar of Apache's server; a warning names the hook");
            }
        }
    }
}

void unfit_hooks_withdraw(struct history *history)
{
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_UNFIT_HOOK), ANY_NODE, ANY_TIME) {
        withdraw(history, hook_of(row->unfit_hook.observation));
    }
}
