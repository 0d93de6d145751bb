/* The operations of a run as bars: those of ZooKeeper's clients, and the requests of an own protocol's users. */
#include <string.h>

#include "checker/explanations/own_requests.h"
#include "checker/history/explain.h"
#include "checker/history/history.h"
#include "plots/diagram/diagram.h"
#include "plots/page/page_bars.h"
#include "protocol/wire/op.h"

#define BYTES_MAX 110000U
#define MARKED_MAX 12U
#define PARTS_MAX 8U /* of a multi that its bar lists */
#define NS_PER_S 1e9

struct run {
    const struct record *record;
    bool has_users;
};

/* ---- the source ----------------------------------------------------------------------------------------------- */

static bool measure(const void *context, struct bar *bar)
{
    static const enum bar_outcome outcomes[] = {[OUTCOME_PENDING] = BAR_PENDING,
                                                [OUTCOME_OK] = BAR_OK,
                                                [OUTCOME_FAILED] = BAR_FAILED,
                                                [OUTCOME_INDETERMINATE] = BAR_UNKNOWN,
                                                [OUTCOME_NOT_SENT] = BAR_FAILED};
    const struct run *run = context;
    const struct operation_row *row = record_operation_at(run->record, bar->operation);
    bar->client = (uint32_t)row->client;
    bar->is_secondary = run->has_users && !operation_is_users(row);
    bar->outcome = outcomes[row->outcome];
    bar->begins = row->invoked_seq;
    bar->from_ns = row->invoked_ns;
    bar->ends = row->returned_seq;
    bar->until_ns = row->returned_ns;
    if (row->returned_ns == RECORD_NEVER) {
        const struct fault_row *end = process_next_end(run->record, row->client, row->invoked_seq, UINT64_MAX);
        bar->ends = end == NULL ? BAR_OPEN : end->seq;
        bar->until_ns = end == NULL ? -1 : end->time_ns;
    }
    return row->parent == 0;
}

static void add_request(GString *words, const struct record *record, uint32_t index)
{
    const struct operation_row *row = record_operation_at(record, index);
    if (operation_is_users(row)) {
        g_autofree char *request = own_request_text(record, row);
        g_string_append(words, request);
        return;
    }
    explain_call(words, record, row);
    for (uint32_t part = 1; index + part < record->operations->len; part++) {
        if (record_operation_at(record, index + part)->parent != (int64_t)index + 1) {
            break;
        }
        if (part > PARTS_MAX) {
            g_string_append(words, "; …");
            break;
        }
        explain_call(g_string_append(words, part == 1 ? ": " : "; "), record,
                     record_operation_at(record, index + part));
    }
}

static void add_answer(GString *words, const struct record *record, const struct operation_row *row)
{
    if (operation_is_users(row)) {
        g_autofree char *answer = own_answer_text(record, row);
        g_string_append(words, answer);
    } else {
        g_autoptr(GString) result = g_string_new(NULL);
        explain_returned(result, record, row);
        bool implies_ok = row->error == ZOK && result->len > 0; /* a bar has little room */
        if (!implies_ok) {
            explain_error(words, row->error);
        }
        g_string_append(words, result->str + (implies_ok ? strlen(", ") : 0));
    }
}

char *page_describe_operation(const struct record *record, guint index)
{
    const struct operation_row *row = record_operation_at(record, index);
    GString *words = g_string_new(NULL);
    add_request(words, record, index);
    if (row->outcome == OUTCOME_OK || row->outcome == OUTCOME_FAILED) {
        add_answer(g_string_append(words, " → "), record, row);
    } else {
        g_string_append(words, row->outcome == OUTCOME_PENDING    ? ", never answered"
                               : row->outcome == OUTCOME_NOT_SENT ? ", never sent"
                                                                  : ", outcome unknown");
    }
    return g_string_free(words, FALSE);
}

static void describe(const void *context, struct bar *bar)
{
    const struct record *record = ((const struct run *)context)->record;
    const struct operation_row *row = record_operation_at(record, bar->operation);
    g_autofree char *name = record_copy(record, g_array_index(record->nodes, struct node_row, row->client).name);
    bar->client_name = g_strconcat(name, bar->is_secondary ? " (ZooKeeper)" : "", NULL);
    bar->words = page_describe_operation(record, bar->operation);
    bar->start = g_strdup_printf("%.6f s", (double)row->invoked_ns / NS_PER_S);
}

/* ---- what a finding names ------------------------------------------------------------------------------------- */

/* Returns the index of the operation that this evidence stands for, or -1.  What a client observes in the instant of an
 * answer stands for that answer. */
static int64_t operation_of(const struct record *record, const struct evidence *evidence)
{
    int64_t index = evidence->kind == EVIDENCE_OPERATION ? evidence->row : -1;
    for (uint32_t i = 0; evidence->kind == EVIDENCE_OBSERVATION && i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if (row->client == evidence->node && row->returned_ns == evidence->time_ns &&
            row->returned_seq < g_array_index(record->observations, struct observation_row, evidence->row).seq) {
            index = i;
        }
    }
    return index >= 0 && record_operation_at(record, (uint32_t)index)->parent != 0
               ? record_operation_at(record, (uint32_t)index)->parent - 1
               : index;
}

/* Marks the operations of a finding.  Returns whether they are all the evidence that it has. */
static bool mark(struct bars *bars, const struct finding *finding)
{
    bool is_all = true;
    int64_t last_ns = -1, last = -1;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        int64_t index = bars->all->len < MARKED_MAX ? operation_of(finding->record, evidence) : -1;
        int64_t time_ns = evidence->until_ns != RECORD_NEVER ? evidence->until_ns : evidence->time_ns;
        if (index >= 0 && bars_add(bars, (uint32_t)index, BAR_NAMED) == NULL) {
            index = -1;
        }
        is_all = is_all && evidence->kind == EVIDENCE_OPERATION;
        if (time_ns != RECORD_NEVER && time_ns >= last_ns) {
            last_ns = time_ns;
            last = index;
        }
    }
    if (last >= 0) {
        bars_add(bars, (uint32_t)last, BAR_NAMED)->mark = BAR_WRONG;
    }
    return is_all;
}

/* The violation that the page explains may lie inside the servers.  Then the first one that clients saw is marked instead. */
static const struct finding *mark_first_finding(struct bars *bars, const struct record *record,
                                                const struct finding *explained, bool *is_all)
{
    const struct finding *finding = explained;
    *is_all = finding != NULL && mark(bars, finding);
    const struct verdict_row *row;
    for (guint i = 0; bars->all->len == 0 && (row = verdict_shown(record, i)) != NULL; i++) {
        finding = finding_of(record, row);
        *is_all = finding != NULL && mark(bars, finding);
    }
    return bars->all->len == 0 ? NULL : finding;
}

void page_add_bars_of_run(struct page_data *data, int64_t opens_ns)
{
    const struct record *record = data->record;
    struct run run = {record, false};
    uint64_t opens = 0;
    for (uint32_t i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        run.has_users = run.has_users || operation_is_users(row);
        opens = row->invoked_ns <= opens_ns ? MAX(opens, row->invoked_seq) : opens;
    }
    struct bars bars;
    bars_begin(&bars, &(struct bar_source){&run, record->operations->len, measure, describe});
    bool is_all;
    const struct finding *explained = data->violation == NULL ? NULL : finding_of(record, data->violation);
    const struct finding *finding = mark_first_finding(&bars, record, explained, &is_all);
    bool contradict = is_all && bars.all->len > 1;
    g_autofree char *subject = bars_shorten(finding == NULL ? "" : finding_subject(finding), 80);
    g_autofree char *named =
        g_strdup_printf(contradict ? "cannot all be true if “%s” holds" : "part of the violation of “%s”", subject);
    g_autofree char *wrong = g_strdup_printf("here “%s” is violated", subject);
    bars_add_nearest(&bars, opens, page_most(data, BYTES_MAX));
    bars_arrange(&bars);
    page_add_bars(data, &bars,
                  &(struct bars_legend){named, contradict ? "the violation shows here" : wrong,
                                        contradict && finding == explained});
    bars_end(&bars);
}
