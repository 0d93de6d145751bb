#include "checker/explanations/timeouts.h"

#include "protocol/node.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define DRIFT_SHARE 8 /* a server's clock may be wrong by an eighth */

/* Returns NULL if no timeout has that reason.  A leader's own syncLimit holds up nobody, so it is left out. */
static const char *setting_of(int64_t reason, bool serves)
{
    if (reason == STEP_DOWN_LEADER_SILENT && serves) {
        return "syncLimit x tickTime";
    }
    bool is_timeout =
        reason == STEP_DOWN_LEADER_SILENT || reason == STEP_DOWN_WAIT_EXPIRED || reason == STEP_DOWN_CONNECT_FAILED;
    return is_timeout && !serves ? TIMEOUT_OF_INIT_LIMIT : NULL;
}

static gint compare_beginnings(gconstpointer a, gconstpointer b)
{
    const struct expiry *left = a, *right = b;
    return (left->from_ns > right->from_ns) - (left->from_ns < right->from_ns);
}

/* The record has only the largest limits of the whole run, so even a later change of one hides its value. */
static bool may_limits_differ(const struct record *record, int64_t time_ns)
{
    static const char *const limits[] = {"tickTime", "initLimit", "syncLimit", NULL};
    EACH_FAULT (row, record, KINDS(FAULT_CONFIGURE), ANY_NODE, ANY_TIME) {
        g_autofree char *key = record_copy(record, row->setting);
        if (row->time_ns <= time_ns || g_strv_contains(limits, key)) {
            return true;
        }
    }
    return false;
}

GArray *expiries_between(const struct record *record, int64_t from_ns, int64_t until_ns)
{
    GArray *expiries = g_array_new(FALSE, FALSE, sizeof(struct expiry));
    g_autofree const struct observation_row **roles = g_new0(const struct observation_row *, record->nodes->len + 1);
    const struct observation_row *limits = NULL;
    bool may_differ = may_limits_differ(record, until_ns);
    EACH_OBSERVATION (said, record,
                      KINDS(OBSERVE_TIMEOUTS, OBSERVE_ELECTED, OBSERVE_FOLLOWING, OBSERVE_ESTABLISHED,
                            OBSERVE_NEWLEADER_ACKED, OBSERVE_STEPPED_DOWN),
                      ANY_NODE, ANY_TIME) {
        if (said->type == OBSERVE_TIMEOUTS) {
            limits = said;
        } else if (said->type != OBSERVE_STEPPED_DOWN) {
            roles[said->node] = said;
        } else if (limits != NULL && roles[said->node] != NULL) {
            const struct observation_row *role = roles[said->node];
            /* A learner that has acknowledged NEWLEADER waits for syncLimit, like one that serves. */
            bool serves = role->type != OBSERVE_ELECTED;
            int64_t limit_ns =
                (serves ? limits->timeouts.sync_limit_ms : limits->timeouts.init_limit_ms) * (int64_t)NS_PER_MS;
            const struct expiry expiry = {{setting_of(said->stepped_down.reason, serves), may_differ ? 0 : limit_ns},
                                          MAX(role->time_ns, said->time_ns - limit_ns - limit_ns / DRIFT_SHARE),
                                          said};
            /* A refused connection has the same reasons, but takes less time. */
            bool has_waited = serves || said->time_ns - role->time_ns >= limit_ns - limit_ns / DRIFT_SHARE;
            g_array_append_vals(expiries, &expiry,
                                expiry.timeout.setting != NULL && has_waited && said->time_ns > from_ns &&
                                    expiry.from_ns < until_ns);
        }
    }
    g_array_sort(expiries, compare_beginnings);
    return expiries;
}

char *timeout_words(struct timeout timeout)
{
    return timeout.limit_ns == 0 ? g_strdup(timeout.setting)
                                 : g_strdup_printf("%s = %.4g s", timeout.setting, (double)timeout.limit_ns / 1e9);
}
