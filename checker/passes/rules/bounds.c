/* `expect MEASURE < VALUE` and its like. */
#include <math.h>

#include "checker/explanations/disconnection.h"
#include "checker/explanations/life_text.h"
#include "checker/history/explain.h"
#include "checker/history/requests.h"
#include "checker/measures/measures.h"
#include "checker/passes/rules/expectations.h"
#include "checker/passes/rules/rules.h"
#include "checker/subjects/lives.h"
#include "checker/timeline/downtime.h"
#include "checker/timeline/outage.h"
#include "checker/timeline/timeline.h"
#include "sim/base/text/plural.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"

/* Whether a request was under way that the measure might have counted. */
static bool has_requests(const struct record *record, enum measure measure, struct period period)
{
    bool has = false;
    for (guint i = 0; i < record->operations->len && !has; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        int64_t last_ns = measure == MEASURE_REQUESTS_LOST ? row->invoked_ns : request_end_ns(record, row);
        has = row->invoked_ns <= period.until_ns && last_ns >= period.from_ns &&
              measure != (operation_is_write(row) ? MEASURE_READS_SUCCEEDED : MEASURE_WRITES_SUCCEEDED);
    }
    return has;
}

static bool has_connection(const struct record *record, struct period period, bool counts_tries)
{
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    bool has = false;
    timeline_advance(timeline, period.from_ns);
    for (guint i = 0; i < record->nodes->len && !has; i++) {
        has = timeline->nodes[i].server >= 0;
    }
    timeline_free(timeline);
    for (guint i = 0; i < record->sessions->len && !has; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        has = row->session != 0 && period_has(period, row->time_ns) &&
              (counts_tries || session_state_is_connected((enum session_state)row->state));
    }
    return has;
}

/* Whether a client that had no connection in the period was trying to get one. */
static bool seeks_connection(const struct record *record, struct period period)
{
    g_autofree bool *is_known = g_new0(bool, record->nodes->len);
    EACH_SESSION_BACKWARDS (row, record, ANY_KIND, ANY_NODE, up_to_ns(period.until_ns)) {
        if (!is_known[row->client]) {
            if (row->state == SESSION_CONNECTING || row->state == SESSION_DISCONNECTED) {
                return true;
            }
            is_known[row->client] = true;
        }
    }
    return false;
}

/* A count of 0 says nothing where nothing could have been counted. */
static const char *why_unmeasured(const struct record *record, const struct expected *expected,
                                  const struct measurement *all)
{
    enum measure measure = expected->measure;
    if (measure_info(measure)->unit == MEASURE_IS_COST && record->run.level != RECORD_MESSAGES) {
        return "messages and disk operations were not recorded";
    }
    bool counts_requests = measure == MEASURE_REQUESTS_LOST || measure_is_better_if_higher(measure);
    if (counts_requests && !(all[measure].most > 0) && !has_requests(record, measure, expected->period)) {
        if (record->sessions->len == 0 || record->operations->len == 0 ||
            has_connection(record, expected->period, false)) {
            return "no client sent such a request then; add a workload or a script";
        }
        if (measure == MEASURE_REQUESTS_LOST || !seeks_connection(record, expected->period)) {
            return "no client sent such a request then, because none had a connection";
        }
    }
    if (measure == MEASURE_DISCONNECTIONS && !has_connection(record, expected->period, true)) {
        return "no client had a connection then";
    }
    if (measure == MEASURE_SESSIONS_LOST) {
        bool has_session = false;
        for (guint i = 0; i < record->sessions->len && !has_session; i++) {
            has_session = g_array_index(record->sessions, struct session_row, i).session != 0;
        }
        return has_session && !isnan(all[measure].value) ? NULL : "no client ever had a session";
    }
    if (!isnan(all[measure].value)) {
        return NULL;
    }
    return measure <= MEASURE_TIME_TO_SERVE  ? "no election began then"
           : measure == MEASURE_WRITE_OUTAGE ? "no ZooKeeper client asked for a write then; add a workload that writes"
           : isnan(all[MEASURE_ANSWERED].value)
               ? "the run has no clients; 'zksim list measures' says what this measures"
               : "the run had none of what it measures; 'zksim list measures' says what";
}

/* Each request takes some time, so a bound of 0 on an outage asks that none was long enough to be reported. */
static void take_measures(const struct record *record, const struct expected *expected, struct measurement *all)
{
    measures_take(record, expected->period, all);
    enum measure measure = expected->measure,
                 longest = measure == MEASURE_TOTAL_OUTAGE ? MEASURE_LONGEST_OUTAGE : measure;
    if (expected->bound == 0 && expected->relation <= RELATION_EQUAL &&
        (longest == MEASURE_LONGEST_OUTAGE || longest == MEASURE_WRITE_OUTAGE) && !isnan(all[longest].value) &&
        !outage_is_noticed(record, (int64_t)all[longest].value)) {
        all[measure].most = outage_is_noticed(record, (int64_t)all[longest].most) ? all[measure].most : 0;
        all[measure].value = 0;
        all[measure].until_ns = 0;
    }
}

double bound_value(const struct record *record, const struct expected *expected)
{
    struct measurement all[MEASURE_COUNT];
    take_measures(record, expected, all);
    return all[expected->measure].value;
}

struct bounded_time bound_exceeded_time(const struct finding *finding, const struct record *record)
{
    g_autoptr(GArray) lines =
        g_str_equal(finding->check, BOUND_EXCEEDED) ? expected_all(record_statements(record)) : NULL;
    for (guint i = 0; lines != NULL && i < lines->len; i++) {
        const struct expected *line = &g_array_index(lines, struct expected, i);
        if (line->kind == EXPECTED_BOUND && g_strcmp0(line->name, finding->rule) == 0 &&
            measure_info(line->measure)->unit == MEASURE_IS_TIME) {
            struct measurement all[MEASURE_COUNT];
            take_measures(record, line, all);
            return (struct bounded_time){line->measure, all[line->measure].value, all[line->measure].most};
        }
    }
    return (struct bounded_time){MEASURE_COUNT, NAN, NAN};
}

static char *seen_text(enum measure measure, const struct measurement *all)
{
    g_autofree char *value = measure_text(measure, all[measure].value);
    double lost = all[MEASURE_REQUESTS_LOST].value;
    if (all[measure].value == 0 && (measure == MEASURE_LONGEST_OUTAGE || measure == MEASURE_WRITE_OUTAGE)) {
        return g_strdup("none");
    }
    if (all[measure].until_ns != 0 && measure != MEASURE_TOTAL_OUTAGE) {
        return g_strdup_printf("%s, from %.3f s to %.3f s", value, (double)all[measure].from_ns / 1e9,
                               (double)all[measure].until_ns / 1e9);
    }
    if (measure >= MEASURE_WRITE_P50 && measure <= MEASURE_P99 && lost > 0) {
        return g_strdup_printf("%s, without %.0f lost request%s", value, lost, lost == 1 ? "" : "s");
    }
    return g_steal_pointer(&value);
}

/* Whether the answer depends on what nobody has seen. */
static bool is_undecided(const struct expected *expected, const struct measurement *measured)
{
    return expected_is_kept_by(expected, measured->value) != expected_is_kept_by(expected, measured->most) ||
           (measured->value < expected->bound && expected->bound < measured->most); /* of `=` */
}

static const char *why_undecided(enum measure measure, const struct measurement *measured)
{
    g_autofree char *value = measure_text(measure, measured->value);
    g_autofree char *most = measure_text(measure, measured->most);
    const char *then = measure <= MEASURE_TIME_TO_SERVE   ? "no quorum served, and no server looked for a leader"
                       : measure == MEASURE_REQUESTS_LOST ? "at the end no quorum served, and requests still waited"
                       : measured->until_ns != 0 || measured->value == 0
                           ? "the quorum was lost or slowed, and no client asked"
                           : "clients could not be served, and the measured requests do not show it";
    g_autofree char *why =
        g_strdup_printf("%s, but it could be %s: for %.3f s %s", value, most, (double)measured->unseen_ns / 1e9, then);
    return g_intern_string(why);
}

/* A refusal ends an outage, but a reader must not take it for a success.  Workloads provoke some all the time, so the
 * note comes only if no write succeeded for as long as the bound. */
static void note_refusals(const struct record *record, const struct expected *expected, GString *seen)
{
    const struct operation_row *first = NULL, *last = NULL;
    guint count = 0;
    bool has_success = false;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent != 0 || !operation_is_write(row) || !period_has(expected->period, row->invoked_ns)) {
            continue;
        }
        if (row->outcome == OUTCOME_FAILED) {
            first = count++ == 0 ? row : first;
            last = row;
        } else if (row->outcome == OUTCOME_OK) {
            has_success = true;
            if (count > 0 && (double)(last->returned_ns - first->invoked_ns) >= expected->bound) {
                break;
            }
            count = 0;
        }
    }
    if (count > 0 && (!has_success || (double)(last->returned_ns - first->invoked_ns) >= expected->bound)) {
        g_string_append_printf(seen, "; but from %.3f s to %.3f s no write succeeded, and %s refused, the first with ",
                               (double)first->invoked_ns / 1e9, (double)last->returned_ns / 1e9,
                               COUNTED_AS(count, "was", "were"));
        explain_error(seen, first->error);
    }
}

/* The first request that was waiting when the outage began, or that was sent during it. */
static int64_t request_in(const struct record *record, const struct measurement *outage, bool is_of_writes)
{
    EACH_OPERATION (row, record, ANY_KIND, ANY_NODE, up_to_ns(outage->until_ns - 1)) {
        if (row->parent == 0 && request_end_ns(record, row) > outage->from_ns &&
            (!is_of_writes || operation_is_write(row))) {
            return index_of_operation(record, row);
        }
    }
    return -1;
}

/* When the first server began to look for a leader within that time. */
static int64_t election_ns(const struct record *record, struct period period)
{
    const struct observation_row *said =
        first_observation(record, KINDS(OBSERVE_LOOKING), ANY_NODE, between_ns(period.from_ns, period.until_ns));
    return said == NULL ? period.until_ns : said->time_ns;
}

/* Elections are measured as means, and leaders are counted.  The longest time without a quorum stands for them.  The
 * means begin only when the loss of the leader is noticed. */
static void cite_downtime(struct finding *finding, enum measure measure, struct period period)
{
    g_autoptr(GArray) downtimes = downtimes_of(finding->record, 0);
    struct period longest = {0, 0};
    for (guint i = 0; i < downtimes->len; i++) {
        const struct downtime *down = &g_array_index(downtimes, struct downtime, i);
        if (down->until_ns >= period.from_ns && down->from_ns <= period.until_ns &&
            down->until_ns - down->from_ns > longest.until_ns - longest.from_ns) {
            longest = (struct period){down->from_ns, down->until_ns};
        }
    }
    longest.from_ns = measure == MEASURE_LEADERS ? longest.from_ns : election_ns(finding->record, longest);
    if (longest.until_ns > longest.from_ns) {
        wait_cite(finding, false, -1, longest);
    }
}

static void cite(struct finding *finding, const struct expected *expected, const struct measurement *measured)
{
    const struct record *record = finding->record;
    enum measure measure = expected->measure;
    bool is_of_writes = measure == MEASURE_WRITE_OUTAGE, is_excess = g_str_equal(finding->check, BOUND_EXCEEDED);
    int64_t operation = measured->until_ns != 0 ? request_in(record, measured, is_of_writes) : measured->operation;
    if (operation >= 0) {
        rules_tell_request(finding, (guint)operation);
    }
    if (measured->until_ns != 0) {
        wait_cite(finding, is_of_writes, -1, (struct period){measured->from_ns, measured->until_ns});
        /* A smaller run that ends within the outage would show another length. */
        struct outage outage;
        outage_within(record, is_of_writes, expected->period, &outage);
        finding->trait = is_excess && outage.has_ended ? "the outage ends" : NULL;
    } else if (measure >= MEASURE_WRITE_MAX && measure <= MEASURE_MAX) {
        if (is_excess) {
            wait_cite(finding, false, measured->node,
                      (struct period){measured->from_ns, measured->from_ns + (int64_t)measured->value});
        }
    } else if (operation >= 0 && is_excess && measure_info(measure)->unit == MEASURE_IS_TIME) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, operation);
        int64_t end_ns = request_end_ns(record, row);
        wait_cite(finding, false, row->client, (struct period){MAX(end_ns - (int64_t)measured->value, 0), end_ns});
    } else if (measured->node >= 0) {
        finding_moment(finding, measured->node, measured->from_ns, "%s",
                       measure == MEASURE_LEADERS         ? "begins to lead"
                       : measure == MEASURE_SESSIONS_LOST ? "loses its session"
                                                          : "loses its connection");
    }
    if (measure <= MEASURE_LEADERS && is_excess) {
        int64_t until_ns = MIN(expected->period.until_ns, finding->harm_ns);
        cite_downtime(finding, measure, (struct period){expected->period.from_ns, until_ns});
        finding->harm_ns = MAX(finding->harm_ns, finding->wait.until_ns);
    }
}

static GString *harm_of(const struct record *record, const struct expected *expected,
                        const struct measurement *measured)
{
    static const char *const relations[] = {[RELATION_BELOW] = "less than ",
                                            [RELATION_AT_MOST] = "at most ",
                                            [RELATION_EQUAL] = "",
                                            [RELATION_AT_LEAST] = "at least ",
                                            [RELATION_ABOVE] = "more than "};
    enum measure measure = expected->measure;
    g_autofree char *value = measure_text(measure, measured->value);
    g_autofree char *bound = measure_text(measure, expected->bound);
    GString *harm = g_string_new(NULL);
    if (measure == MEASURE_WRITE_OUTAGE || measure == MEASURE_LONGEST_OUTAGE) {
        g_string_printf(harm, "%s for %s", measure == MEASURE_WRITE_OUTAGE ? "Writes stopped" : "Nobody was answered",
                        value);
    } else if (measure == MEASURE_SESSIONS_LOST || measure == MEASURE_REQUESTS_LOST) {
        g_string_printf(harm, "Clients lost %s",
                        measure == MEASURE_SESSIONS_LOST ? COUNTED(measured->value, "session")
                                                         : COUNTED(measured->value, "request"));
    } else {
        g_string_printf(harm, "The measure %s is %s", measure_info(measure)->name, value);
    }
    g_string_append_printf(harm, ", but the scenario expects %s%s.", relations[expected->relation], bound);
    if (measure == MEASURE_SESSIONS_LOST && measured->node >= 0) {
        const struct session_row *session = session_of_client(record, measured->node, measured->from_ns);
        session_add_end(harm, record, session == NULL ? 0 : session->session, 0);
    } else if (measure == MEASURE_DISCONNECTIONS && measured->node >= 0) {
        disconnection_add_reason(harm, record, measured->node, measured->from_ns);
    } else if (measure == MEASURE_REQUESTS_LOST && measured->operation >= 0) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, measured->operation);
        disconnection_add_reason(harm, record, row->client, row->returned_ns);
    }
    return harm;
}

/* The evidence of these tells when the harm had happened. */
static bool is_of_one_wait(enum measure measure)
{
    return measure == MEASURE_LONGEST_OUTAGE || (measure >= MEASURE_WRITE_OUTAGE && measure <= MEASURE_MAX);
}

/* A request or an election that begins in the period counts until its own end. */
static int64_t measured_until_ns(const struct record *record, const struct expected *expected)
{
    int64_t until_ns = expected->measure < MEASURE_LEADERS ? RECORD_NEVER : expected->period.until_ns;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if (period_has(expected->period, row->invoked_ns) && row->returned_ns > until_ns) {
            int64_t end_ns = request_end_ns(record, row);
            until_ns = MAX(until_ns, end_ns);
        }
    }
    return MIN(until_ns, record->run.simulated_ns);
}

void bound_judge(const struct expected *expected, struct report *report)
{
    struct measurement all[MEASURE_COUNT];
    take_measures(report->record, expected, all);
    struct measurement *measured = &all[expected->measure];
    report->unknown = why_unmeasured(report->record, expected, all);
    if (report->unknown == NULL && is_undecided(expected, measured)) {
        report->unknown = why_undecided(expected->measure, measured);
    }
    if (report->unknown != NULL) {
        return;
    }
    g_autofree char *value = seen_text(expected->measure, all);
    g_autoptr(GString) seen = g_string_new(value);
    if (expected->measure == MEASURE_WRITE_OUTAGE && expected->bound > 0) {
        note_refusals(report->record, expected, seen);
    }
    bool is_excess = expected->relation <= RELATION_EQUAL && measured->value >= expected->bound &&
                     !measure_is_better_if_higher(expected->measure);
    bool is_met = expected_is_kept_by(expected, measured->value);
    int64_t excess_ns = is_excess && !is_met ? measure_find_excess(report->record, expected, measured) : RECORD_NEVER;
    g_autoptr(GString) harm = harm_of(report->record, expected, measured);
    struct finding *finding =
        expectation_conclude(report, is_met, is_excess ? BOUND_EXCEEDED : EXPECTATION_MISSED, seen->str, harm->str);
    if (finding != NULL) {
        finding->harm_ns = excess_ns != RECORD_NEVER ? excess_ns
                           : is_excess && is_of_one_wait(expected->measure)
                               ? 0
                               : measured_until_ns(report->record, expected);
        cite(finding, expected, measured);
    }
}
