/* A wait or an outage as the evidence of a finding. */
#include <inttypes.h>

#include "checker/explanations/disconnection.h"
#include "checker/explanations/outage_text.h"
#include "checker/history/explain.h"
#include "checker/passes/rules/expectations.h"
#include "sim/base/text/order.h"
#include "sim/record/queries.h"

#define PHASES_MAX 5U
#define EXPIRIES_MAX 2U

/* The length below which a phase is not among the longest. */
static int64_t least_length_ns(const GArray *phases, struct period period)
{
    g_autoptr(GArray) lengths = g_array_new(FALSE, FALSE, sizeof(int64_t));
    for (guint i = 0; i < phases->len; i++) {
        const struct outage_phase *phase = &g_array_index(phases, struct outage_phase, i);
        int64_t length_ns = phase->until_ns - phase->from_ns;
        g_array_append_val(lengths, length_ns);
    }
    g_array_sort(lengths, order_int64);
    int64_t brief_ns =
        MIN((period.until_ns - period.from_ns) / 1000, g_array_index(lengths, int64_t, lengths->len - 1));
    return MAX(brief_ns, g_array_index(lengths, int64_t, lengths->len - MIN(lengths->len, PHASES_MAX)));
}

static void cite_phases(struct finding *finding, const GArray *phases, int32_t client, struct period period)
{
    int64_t least_ns = least_length_ns(phases, period);
    g_autoptr(GString) told = g_string_new(NULL);
    const struct outage_phase *last = NULL;
    for (guint i = 0, cited = 0; i < phases->len && cited < PHASES_MAX; i++) {
        const struct outage_phase *phase = &g_array_index(phases, struct outage_phase, i);
        int64_t length_ns = phase->until_ns - phase->from_ns;
        if (length_ns >= least_ns) {
            g_autofree char *text = obstacle_text_once(phase->text, phase->quote, told);
            bool repeats = last != NULL && g_str_equal(last->text, phase->text) && length_ns >= OUTAGE_LONG_NS &&
                           last->until_ns - last->from_ns >= OUTAGE_LONG_NS;
            g_autofree char *words =
                g_strdup_printf("for %.3f s, %s", (double)length_ns / 1e9, repeats ? "the same again" : text);
            last = phase;
            struct evidence *evidence = finding_cite(finding, EVIDENCE_NODE, MAX(client, 0), words);
            evidence->part = PART_PHASE;
            evidence->time_ns = phase->from_ns;
            evidence->until_ns = phase->until_ns;
            finding_detail(finding, "from %s, %s", finding_instant(finding, phase->from_ns), words);
            finding_line_tells_evidence(finding);
            cited++;
        }
    }
}

/* Whether the timeout ran during most of the wait, and expired shortly before its end. */
static bool ends_wait(const struct expiry *expiry, struct period period)
{
    int64_t length_ns = period.until_ns - period.from_ns;
    return expiry->said->time_ns - MAX(expiry->from_ns, period.from_ns) > length_ns / 2 &&
           period.until_ns - expiry->said->time_ns < length_ns / 10;
}

/* Those of the timeout that decided, at one server or with -1 at any. */
static void cite_expiries(struct finding *finding, struct timeout timeout, int32_t server, struct period period)
{
    g_autoptr(GArray) expiries = expiries_between(finding->record, period.from_ns, period.until_ns);
    for (guint i = 0, cited = 0; i < expiries->len && cited < EXPIRIES_MAX; i++) {
        const struct expiry *expiry = &g_array_index(expiries, struct expiry, i);
        bool decides =
            timeout.setting != NULL ? g_str_equal(expiry->timeout.setting, timeout.setting) : ends_wait(expiry, period);
        if (decides && expiry->said->time_ns <= period.until_ns && (server < 0 || expiry->said->node == server)) {
            g_autofree char *words = timeout_words(expiry->timeout);
            finding_observation(finding, expiry->said, "times out: %s", words);
            cited++;
        }
    }
}

/* The last new leader, and the answer that ends the wait. */
static void cite_end(struct finding *finding, int32_t client, struct period period)
{
    const struct record *record = finding->record;
    const struct observation_row *said =
        last_observation(record, KINDS(OBSERVE_ESTABLISHED), ANY_NODE, between_ns(period.from_ns, period.until_ns));
    if (said != NULL) {
        finding_observation(finding, said, "leads epoch %" PRId64, said->established.epoch);
    }
    for (guint i = 0; client < 0 && i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent == 0 && row->returned_ns == period.until_ns && operation_is_answered(row) &&
            !operation_is_users(row)) {
            const struct evidence *first = finding->evidence->len > 0 ? finding_evidence_at(finding, 0) : NULL;
            if (first == NULL || first->kind != EVIDENCE_OPERATION ||
                first->row != i) { /* it may have begun the wait */
                finding_operation(finding, i);
            }
            return;
        }
    }
}

static bool is_server(const struct record *record, int32_t node)
{
    return node >= 0 && g_array_index(record->nodes, struct node_row, (guint)node).is_server;
}

static void cite_wait(struct finding *finding, bool is_of_writes, int32_t node, struct period period)
{
    bool is_of_server = is_server(finding->record, node);
    struct outage_causes *causes = is_of_server ? outage_causes_of_server(finding->record, node, period)
                                                : outage_causes_between(finding->record, is_of_writes, node, period);
    bool is_explained = !g_str_equal(causes->name, "unexplained");
    if (is_explained) {
        finding->obstacle = causes->name;
        cite_phases(finding, causes->phases, finding->evidence->len > 0 ? finding_evidence_at(finding, 0)->node : node,
                    period);
        cite_expiries(finding, causes->timeout, is_of_server ? node : -1, period);
        cite_end(finding, node, period);
    }
    if (!is_explained || disconnection_long_frame(finding->record, node, period) != NULL) {
        g_autoptr(GString) reason = g_string_new(NULL);
        disconnection_add_first(reason, finding->record, node, period);
        if (reason->len > 0) {
            finding_detail(finding, "%s", g_strchug(reason->str));
        }
    }
    outage_causes_free(causes);
}

void wait_cite(struct finding *finding, bool is_of_writes, int32_t client, struct period period)
{
    finding->wait = (struct finding_wait){client, period.from_ns, period.until_ns};
    finding_detail(finding, "the longest wait lasts from %s to %s", finding_instant(finding, period.from_ns),
                   finding_instant(finding, period.until_ns));
    cite_wait(finding, is_of_writes, client, period);
}

void wait_cite_own(struct finding *finding)
{
    const struct period period = {finding->wait.from_ns,
                                  MIN(finding->wait.until_ns, finding->record->run.simulated_ns)};
    if (finding->rule == NULL && period.until_ns > period.from_ns) {
        guint times = finding->times->len;
        cite_wait(finding, false, finding->wait.node, period);
        /* Reruns stop at the finding's last time, so the phases must not add times. */
        g_array_set_size(finding->times, times);
    }
}
