/* server-conformance, of the times in a Stat: a transaction has one time, that of its leader's wall clock when it proposed it.
 *
 *   1. Whoever sees a znode that the transaction created or changed sees the same time.
 *   2. Between two proposals of a leader its clock goes on as the world's does, but for its drift, unless a fault set it.  So a time that was not
 *      brought up to date is off by all that has passed since.
 * Clocks of real machines are set by somebody else: there only the first can be judged, and so it is where servers are silent, and
 * in a replay, whose clocks stand still.  Apache's own server may wait for any time between reading its clock and proposing.
 */
#include <inttypes.h>

#include "checker/history/explain.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define ROUNDING_NS (10 * (int64_t)NS_PER_MS)

struct times {
    struct history *history;
    int64_t *of_change; /* ms, or SPEC_TIME_UNKNOWN */
    int32_t *seen_in;   /* the stat that told it */
};

/* What a leader's clock was ahead of the world's. */
struct sample {
    int64_t at_ns, ahead_ns;
    bool is_known;
};

/* ---- one time for a transaction ------------------------------------------------------------------------------------- */

static void tell_where(struct finding *finding, const struct history *history, int32_t stat)
{
    for (guint i = 0; i < history->record->operations->len; i++) {
        if (operation_at(history, i)->stat == stat) {
            finding_operation(finding, i);
            return;
        }
    }
}

static void report_two_times(const struct times *times, size_t change, int64_t time_ms, int32_t stat)
{
    struct report *report = &times->history->reports[GUARANTEE_SERVER_CONFORMANCE];
    if (!report_violation(report, "inconsistent-timestamp")) {
        return;
    }
    finding_summary(report->finding, "Two answers show different times of the same transaction.");
    tell_where(report->finding, times->history, times->seen_in[change]);
    tell_where(report->finding, times->history, stat);
    finding_allowed(report->finding, "transaction %s has one time (ctime or mtime)",
                    finding_zxid(report->finding, change_at(times->history, change)->zxid));
    finding_seen(report->finding, "%" PRId64 " and %" PRId64 " ms", times->of_change[change], time_ms);
}

/* Each server writes down the configuration by itself, at a time of its own. */
static bool has_one_time(const struct change *change)
{
    return !change->alternate && change->type != OP_RECONFIG;
}

static void see(struct times *times, zxid_t zxid, int64_t time_ms, int32_t stat)
{
    size_t at = history_position(times->history, zxid, 0);
    if (time_ms == SPEC_TIME_UNKNOWN || at == 0 || change_at(times->history, at - 1)->zxid != zxid ||
        !has_one_time(change_at(times->history, at - 1))) {
        return;
    }
    if (times->of_change[at - 1] == SPEC_TIME_UNKNOWN) {
        times->of_change[at - 1] = time_ms;
        times->seen_in[at - 1] = stat;
    } else if (times->of_change[at - 1] != time_ms) {
        report_two_times(times, at - 1, time_ms, stat);
    }
}

/* ---- that of the leader's clock --------------------------------------------------------------------------------------- */

static bool is_clock_set(const struct history *history, int32_t node, int64_t from_ns, int64_t until_ns)
{
    EACH_FAULT (fault, history->record, ANY_KIND, node, between_ns(from_ns, until_ns)) {
        if (fault_is(fault->kind, FAULT_CLASS_CLOCK)) {
            return true;
        }
    }
    return false;
}

static void report_off(const struct times *times, size_t change, int64_t off_ns)
{
    struct report *report = &times->history->reports[GUARANTEE_SERVER_CONFORMANCE];
    if (!report_violation(report, "wrong-timestamp")) {
        return;
    }
    finding_summary(report->finding, "An answer shows a time at which its transaction was not proposed.");
    tell_where(report->finding, times->history, times->seen_in[change]);
    finding_allowed(report->finding, "transaction %s has the time of its leader's clock (ctime or mtime)",
                    finding_zxid(report->finding, change_at(times->history, change)->zxid));
    finding_seen(report->finding, "%" PRId64 " ms, which is off by %" PRId64 " ms", times->of_change[change],
                 off_ns / (int64_t)NS_PER_MS);
}

static void compare_clock(const struct times *times, struct sample *samples, size_t change,
                          const struct change *proposal)
{
    const struct observation_row *row = observation_at(times->history, proposal->observation);
    struct sample *last = &samples[row->node];
    struct sample now = {row->time_ns, times->of_change[change] * (int64_t)NS_PER_MS - row->time_ns, true};
    int64_t off_ns = now.ahead_ns - last->ahead_ns;
    int64_t allowed_ns = ROUNDING_NS + ABS(now.at_ns - last->at_ns) / 2; /* no drift is that large */
    if (last->is_known && ABS(off_ns) > allowed_ns &&
        !is_clock_set(times->history, row->node, last->at_ns, now.at_ns)) {
        report_off(times, change, off_ns);
        return;
    }
    *last = now;
}

/* Both are in the order of zxids. */
static void compare_clocks(const struct times *times)
{
    struct history *history = times->history;
    struct sample *samples = g_new0(struct sample, history->record->nodes->len + 1);
    guint next = 0;
    for (size_t i = 0; i < history->changes->len; i++) {
        zxid_t zxid = change_at(history, i)->zxid;
        const struct change *proposal = NULL;
        guint count = 0;
        for (; next < history->proposals->len; next++) {
            const struct change *candidate = &g_array_index(history->proposals, struct change, next);
            if (candidate->zxid > zxid) {
                break;
            }
            count += candidate->zxid == zxid;
            proposal = candidate;
        }
        if (count == 1 && times->of_change[i] != SPEC_TIME_UNKNOWN) {
            compare_clock(times, samples, i, proposal);
        }
    }
    g_free(samples);
}

void pass_times(struct history *history)
{
    const struct record *record = history->record;
    struct times times = {.history = history,
                          .of_change = g_new(int64_t, history->changes->len + 1),
                          .seen_in = g_new(int32_t, history->changes->len + 1)};
    for (size_t i = 0; i < history->changes->len; i++) {
        times.of_change[i] = SPEC_TIME_UNKNOWN;
    }
    for (guint i = 0; i < record->stats->len; i++) {
        const struct stat_row *stat = record_stat_at(record, i);
        see(&times, stat->czxid, stat->ctime_ms, (int32_t)i);
        see(&times, stat->mzxid, stat->mtime_ms, (int32_t)i);
    }
    if (record->run.digest != 0 && !history_is_timeless(history) && !history->has_apache) {
        compare_clocks(&times);
    }
    g_free(times.of_change);
    g_free(times.seen_in);
}
