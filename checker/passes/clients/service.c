#include "checker/passes/clients/service.h"

#include "checker/history/requests.h"
#include "protocol/base/types.h"
#include "sim/record/statements.h"

/* The default bound is made for ZooKeeper's slowest recovery, and few runs of a plug-in are that long.  So a service
 * that has not recovered when the run ends gets only this much time, unless the scenario names a bound. */
#define LAST_BOUND_NS (10 * (int64_t)NS_PER_SECOND)
#define LAST_BOUND_OF_PROGRAMS_NS (35 * (int64_t)NS_PER_SECOND) /* real systems often have timeouts of 30 s */

struct ending {
    int64_t time_ns;
    guint index;
};

/* What a node was asked in vain since the last success of any node. */
struct attempts {
    int32_t after; /* that success, or NO_INDEX; attempts after an earlier one count as none */
    guint count, first, last;
    int64_t from_ns, until_ns;
};

struct service {
    struct history *history;
    struct attempts *attempts; /* by node */
    int32_t success;           /* the last one so far, or NO_INDEX */
    int64_t since_ns;          /* its time, or the start of the quiet phase if that is later */
};

static gint compare_endings(gconstpointer a, gconstpointer b)
{
    const struct ending *left = a, *right = b;
    return left->time_ns != right->time_ns ? (left->time_ns > right->time_ns) - (left->time_ns < right->time_ns)
                                           : (left->index > right->index) - (left->index < right->index);
}

static GArray *endings_of(const struct history *history)
{
    const struct record *record = history->record;
    GArray *endings = g_array_new(FALSE, FALSE, sizeof(struct ending));
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        if (operation_is_users(row) && !operation_is_final_read(row) && !request_failed_on_condition(record, row)) {
            const struct ending ending = {request_end_ns(record, row), i};
            g_array_append_val(endings, ending);
        }
    }
    g_array_sort(endings, compare_endings);
    return endings;
}

static int64_t tried_ns(const struct service *service, int32_t node)
{
    const struct attempts *attempts = &service->attempts[node];
    return attempts->count > 0 && attempts->after == service->success ? attempts->until_ns - attempts->from_ns : 0;
}

static void add_attempt(struct service *service, const struct ending *ending)
{
    const struct operation_row *row = operation_at(service->history, ending->index);
    struct attempts *attempts = &service->attempts[row->client];
    if (attempts->count == 0 || attempts->after != service->success) {
        *attempts = (struct attempts){
            .after = service->success, .first = ending->index, .from_ns = MAX(row->invoked_ns, service->since_ns)};
    }
    attempts->count++;
    attempts->last = ending->index;
    attempts->until_ns = ending->time_ns;
}

static void report_no_success(struct service *service, int32_t node, int64_t bound_ns, bool has_recovered)
{
    struct report *report = &service->history->reports[GUARANTEE_AVAILABLE_AFTER_HEAL];
    const struct attempts *attempts = &service->attempts[node];
    report->checked++;
    if (!report_violation(report,
                          service->success == NO_INDEX && !has_recovered ? "never-served" : "service-stopped")) {
        return;
    }
    report->finding->kind = VIOLATION_NO_PROGRESS;
    struct finding *finding = report->finding;
    finding_summary(finding, "Everything was up and connected, but no request succeeded.");
    finding_detail(finding, "quiet from %s on", finding_bound(finding, service->history->record->run.quiet_from_ns));
    finding_request(finding, attempts->first);
    if (attempts->last != attempts->first) {
        finding_request(finding, attempts->last);
    }
    finding_allowed(finding, "a request succeeds before %s", finding_bound(finding, attempts->from_ns + bound_ns));
    if (has_recovered) {
        finding_seen(finding, "the first one succeeded at %s", finding_bound(finding, attempts->until_ns));
    } else if (service->success == NO_INDEX) {
        finding_seen(finding, "no request succeeded in the whole run");
    } else {
        finding_seen(finding, "no request succeeded after %s",
                     finding_bound(finding, operation_at(service->history, service->success)->returned_ns));
    }
}

static void judge_end(struct service *service, int64_t bound_ns)
{
    const struct record *record = service->history->record;
    int32_t longest = 0;
    for (int32_t node = 0; node < (int32_t)record->nodes->len; node++) {
        longest = tried_ns(service, node) > tried_ns(service, longest) ? node : longest;
    }
    /* The node that served last may still be able to. */
    bool has_served = service->since_ns > record->run.quiet_from_ns;
    int32_t node = has_served ? operation_at(service->history, service->success)->client : longest;
    if (tried_ns(service, node) > bound_ns) {
        report_no_success(service, node, bound_ns, false);
    }
}

int64_t check_service(struct history *history, int64_t bound_ns)
{
    const struct run_info *run = &history->record->run;
    GArray *endings = endings_of(history);
    struct service service = {history, g_new0(struct attempts, history->record->nodes->len + 1), NO_INDEX,
                              run->quiet_from_ns};
    for (guint i = 0; i < endings->len; i++) {
        const struct ending *ending = &g_array_index(endings, struct ending, i);
        const struct operation_row *row = operation_at(history, ending->index);
        if (ending->time_ns >= run->quiet_from_ns) {
            add_attempt(&service, ending);
        }
        if (row->outcome != OUTCOME_OK) {
            continue;
        }
        /* A single slow request is the matter of its own user (progress.c). */
        if (tried_ns(&service, row->client) > bound_ns && service.attempts[row->client].count > 1) {
            report_no_success(&service, row->client, bound_ns, true);
        }
        service.success = (int32_t)ending->index;
        service.since_ns = MAX(ending->time_ns, run->quiet_from_ns);
    }
    int64_t last_bound_ns =
        record_has_statement(history->record, STATEMENT_PROGRAM) ? LAST_BOUND_OF_PROGRAMS_NS : LAST_BOUND_NS;
    judge_end(&service, run->available_within_ns > 0 ? bound_ns : last_bound_ns);
    g_free(service.attempts);
    g_array_free(endings, TRUE);
    return service.success == NO_INDEX ? -1 : operation_at(history, service.success)->returned_ns;
}
