#include "checker/history/unfit_hooks.h"

#define OF_ALL_OBSERVATIONS (~(GUARANTEE_SET(NO_CRASH) | GUARANTEE_SET(RULES) | GUARANTEE_SET(CLIENT_CONFORMANCE)))

static uint64_t guarantees_needing(int64_t observation)
{
    const uint64_t of_epochs = GUARANTEE_SET(DURABLE_SERVER_STATE) | GUARANTEE_SET(SERVER_CONFORMANCE);
    switch (observation) {
    case OBSERVE_EPOCH_ACCEPTED:
    case OBSERVE_EPOCH_CURRENT:
        return of_epochs | GUARANTEE_SET(AVAILABLE_AFTER_HEAL);
    case OBSERVE_NEWLEADER_ACKED:
        return of_epochs | GUARANTEE_SET(QUORUM_AVAILABLE);
    case OBSERVE_SYNC_SENT:
        return GUARANTEE_SET(COMMITTED_NEVER_TRUNCATED) | GUARANTEE_SET(QUORUM_AVAILABLE);
    case OBSERVE_DIGEST_MISMATCH:
        return GUARANTEE_SET(REPLICA_AGREEMENT);
    case OBSERVE_SESSION_OPENED:
        return GUARANTEE_SET(SESSION_LIFETIME);
    case OBSERVE_SESSION_EXPIRED: /* recipes are judged by when a session has ended */
        return GUARANTEE_SET(SESSION_LIFETIME) | (OF_ALL_OBSERVATIONS & ~GUARANTEES_OF_SERVERS);
    case OBSERVE_SNAPSHOT_TAKEN:
        return of_epochs | GUARANTEE_SET(DURABLE_ACKNOWLEDGED_WRITES) | GUARANTEE_SET(COMMITTED_NEVER_TRUNCATED);
    case OBSERVE_INVENTORY:
        return GUARANTEE_SET(REPLICA_AGREEMENT) | GUARANTEE_SET(NO_LEAK) | GUARANTEE_SET(DURABLE_SERVER_STATE);
    case OBSERVE_SESSION_ATTACHED:
        return 0; /* only stories and triggers use it */
    default:
        return OF_ALL_OBSERVATIONS; /* the order of the transactions comes from these */
    }
}

void unfit_hooks_withdraw(struct history *history)
{
    uint64_t guarantees = 0;
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation *said = &observation_at(history, i)->observation;
        guarantees |= said->type == OBSERVE_UNFIT_HOOK ? guarantees_needing(said->unfit_hook.observation) : 0;
    }
    for (size_t id = 0; id < GUARANTEE_COUNT; id++) {
        for (struct report *report = &history->reports[id]; (guarantees >> id & 1U) != 0 && report != NULL;
             report = report->next) {
            if ((GUARANTEES_OF_SERVERS >> id & 1U) != 0 || report->checked + report->violations > 0) {
                g_clear_pointer(&report->finding, finding_free);
                report->violations = 0;
                report->unknown =
                    "a hook that it needs does not fit the jar of Apache's server; a warning names the hook";
            }
        }
    }
}
