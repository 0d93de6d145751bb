#include "checker/passes/programs/inspect.h"

#include "checker/passes/programs/versions.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"
#include "sim/syntax/call_site.h"
#include "sim/syntax/rule.h"
#include "sim/world/fault.h"

struct finding *inspection_blame(const struct inspection *inspection, enum inferred_check check, const char *name)
{
    struct report *report = inspection->reports[check];
    if (report == NULL || !report_violation(report, name)) {
        return NULL;
    }
    finding_variant(report->finding, report->rule);
    return report->finding;
}

void inspection_count(const struct inspection *inspection, enum inferred_check check)
{
    if (inspection->reports[check] != NULL) {
        inspection->reports[check]->checked++;
    }
}

/* A library's own thread has no line of the program, so its host may name one in the next fact. */
static const char *site_of(const struct inspection *inspection, const struct activity *request)
{
    const struct observation_row *last =
        record_observation_at(inspection->record, inspection->record->observations->len - 1);
    const struct observation_row *next = request->row;
    while (next < last && (++next)->type == OBSERVE_PROGRAM_TEXT) {
    }
    return fact_is(next, FACT_CALL_FOR) ? fact_text(inspection->texts, next) : request->text;
}

const char *inspection_line(const struct inspection *inspection, const struct operation_row *row,
                            struct finding *finding)
{
    const GArray *requests = inspection->versions->requests;
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < requests->len; i++) {
        const struct activity *request = &g_array_index(requests, struct activity, i);
        struct call_frame frame = request->operation == call_of(inspection->record, row)
                                      ? call_site_parse(site_of(inspection, request)).frames[0]
                                      : (struct call_frame){0};
        if (frame.line != 0) {
            g_string_append_printf(text, " at %s:%u", frame.file, frame.line);
        }
    }
    return finding_take(finding, text);
}

const char *inspection_request(const struct inspection *inspection, const struct operation_row *row,
                               struct finding *finding)
{
    const struct record *record = inspection->record;
    row =
        row->opcode == OP_MULTI && row != record_operation_at(record, record->operations->len - 1) && row[1].parent != 0
            ? row + 1
            : row;
    GString *text = g_string_new(
        finding_path(finding, record_octets(record, row->result_path.length > 0 ? row->result_path : row->path)));
    return finding_take(finding, g_string_append(text, inspection_line(inspection, row, finding)));
}

struct report *inspection_doubt(const struct inspection *inspection, enum inferred_check check, const char *sentence)
{
    struct report *report = inspection->reports[check];
    if (report != NULL && report->violations == 0 && report->warning == NULL) {
        report->warning = g_strdup(sentence);
        report->warning_is_note = true;
        return report;
    }
    return NULL;
}

struct report *inspection_warn(const struct inspection *inspection, enum inferred_check check, const char *sentence)
{
    struct report *report = inspection->reports[check];
    if (report != NULL && (report->warning == NULL || report->warning_is_note)) {
        g_free(report->warning);
        report->warning = g_strdup(sentence);
        report->warning_is_note = false;
        report->advice_at = 0;
        return report;
    }
    return NULL;
}

bool programs_form_cluster(const struct record *record)
{
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        if (fact_is(row, FACT_MEETS)) {
            return true;
        }
    }
    return false;
}

/* The message tells failures apart, as it does for no-crash. */
static void blame_failure(const struct inspection *inspection, enum inferred_check check,
                          const struct observation_row *row, const char *summary)
{
    struct finding *finding = inspection_blame(inspection, check, CHECK_PROGRAM_FAILURE);
    if (finding != NULL) {
        finding_variant(finding, fact_text(inspection->texts, row));
        finding_summary(finding, "%s %s", finding_name(finding, row->node), summary);
        finding_observation(finding, row, "%s", finding_quote(finding, fact_text(inspection->texts, row)));
    }
}

/* A test runner's status only repeats that an assertion has failed. */
static bool is_excused(const struct inspection *inspection, const struct observation_row *exit,
                       const struct observation_row *failed_assertion)
{
    return exit_follows_fault(inspection, exit) ||
           (failed_assertion != NULL &&
            process_next_end(inspection->record, exit->node, failed_assertion->seq, exit->seq) == NULL);
}

static void inspect_failures(const struct inspection *inspection)
{
    const struct record *record = inspection->record;
    g_autofree const struct observation_row **failed = g_new0(const struct observation_row *, record->nodes->len + 1);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        if (fact_is(row, FACT_ASSERTION) && row->program_fact.a != 0) {
            inspection_count(inspection, INFERRED_ASSERTIONS);
        } else if (fact_is(row, FACT_FAILED_ASSERTION)) {
            failed[row->node] = row;
            inspection_count(inspection, INFERRED_ASSERTIONS);
            blame_failure(inspection, INFERRED_ASSERTIONS, row, "failed an assertion, and caught the error.");
        } else if (fact_is(row, FACT_CONNECTION_ERROR)) {
            inspection_count(inspection, INFERRED_CONNECTION_ERRORS);
            blame_failure(inspection, INFERRED_CONNECTION_ERRORS, row, "did not catch a connection error.");
        } else if (fact_is(row, FACT_EXITS)) {
            inspection_count(inspection, INFERRED_EXITS);
            if (row->program_fact.a != 0 && !is_excused(inspection, row, failed[row->node])) {
                blame_failure(inspection, INFERRED_EXITS, row,
                              "exited with an error that zksim cannot trace to a lost connection.");
            }
        }
    }
    for (guint i = 0; i < record->sessions->len; i++) {
        int32_t state = g_array_index(record->sessions, struct session_row, i).state;
        if ((state == SESSION_DISCONNECTED || state == SESSION_EXPIRED) && !inspection_is_hang_up(record, i)) {
            inspection_count(inspection, INFERRED_CONNECTION_ERRORS);
        }
    }
}

void inspect_programs(struct history *history)
{
    const struct record *record = history->record;
    unsigned checks = inspection_checks(record_statements(record));
    if (checks == 0) {
        return;
    }
    g_autoptr(GHashTable) texts = fact_texts_of(record);
    struct data_versions versions;
    data_versions_init(&versions, history, texts);
    struct inspection inspection = {.history = history,
                                    .record = record,
                                    .texts = texts,
                                    .versions = &versions,
                                    .first_fault_ns = inspection_first_fault_ns(record)};
    for (unsigned i = 0; i < INFERRED_COUNT; i++) {
        g_autofree char *rule = g_strconcat(INSPECTION_PREFIX, inferred_infos[i].name, NULL);
        inspection.reports[i] = (checks >> i & 1U) != 0 ? rule_report(history->reports, rule) : NULL;
    }
    inspect_failures(&inspection);
    inspect_holders(&inspection);
    inspect_updates(&inspection);
    inspect_recovery(&inspection);
    inspect_late_watches(&inspection);
    data_versions_clear(&versions);
}
