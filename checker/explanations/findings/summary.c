#include "checker/explanations/findings/summary.h"

#include <string.h>

#include "checker/explanations/findings/reasons.h"
#include "checker/explanations/own_requests.h"
#include "checker/history/electorate.h"
#include "checker/passes/rules/expectations.h"
#include "checker/subjects/lives.h"
#include "checker/subjects/subject.h"
#include "sim/base/text/printable.h"
#include "sim/record/fields/fields_text.h"
#include "sim/syntax/inspection.h"

#define SENTENCE_MAX 200U /* bytes; evidence that makes a sentence longer is left to the picture */
#define HEADLINE_MAX 400U
#define SUMMARY_AT_ONCE_NS INT64_C(50000000)
#define TIDYING_CALLS 4U
#define LONG_BEFORE_NS (5 * INT64_C(1000000000))

static const struct operation_row *request_of(const struct finding *finding, guint index)
{
    const struct evidence *evidence = finding_evidence_at(finding, index);
    return evidence->part == PART_REQUEST
               ? &g_array_index(finding->record->operations, struct operation_row, evidence->row)
               : NULL;
}

/* ---- which violation ---- */

static enum audience audience_of(const struct finding *finding)
{
    return g_strcmp0(finding->trait, TRAIT_OLD_DATA) == 0 ? AUDIENCE_READERS
                                                          : guarantee_info(finding->guarantee)->audience;
}

/* A violation without a name comes first, and an accepted one last. */
static int familiarity_of(const struct finding *finding)
{
    return (finding->precedence != PRECEDENCE_NEW) + (finding->precedence == PRECEDENCE_ACCEPTED);
}

/* Two ensembles then use the same zxids, so the other guarantees may compare unrelated transactions. */
static bool is_split_by_lists(const struct finding *finding)
{
    return finding->guarantee == GUARANTEE_ONE_LEADER_PER_EPOCH && electorate_is_configured(finding->record);
}

static bool comes_before(const struct finding *finding, const struct finding *other)
{
    if (familiarity_of(finding) != familiarity_of(other)) {
        return familiarity_of(finding) < familiarity_of(other);
    }
    if (finding->rule == NULL && other->rule == NULL && is_split_by_lists(finding) != is_split_by_lists(other)) {
        return is_split_by_lists(finding);
    }
    if (audience_of(finding) != audience_of(other)) {
        return audience_of(finding) < audience_of(other);
    }
    int64_t until_ns, other_from_ns, unused_ns;
    finding_window(finding, &unused_ns, &until_ns);
    finding_window(other, &other_from_ns, &unused_ns);
    return until_ns < other_from_ns - LONG_BEFORE_NS;
}

const struct verdict_row *summary_violation(const struct record *record)
{
    const struct verdict_row *shown = main_violation(record, NULL), *row;
    for (guint i = 0; finding_of(record, shown) != NULL && (row = verdict_shown(record, i)) != NULL; i++) {
        if (finding_of(record, row) != NULL && comes_before(finding_of(record, row), finding_of(record, shown))) {
            shown = row;
        }
    }
    return shown;
}

const struct finding *summary_of_guarantees(const struct record *record)
{
    const struct finding *shown = NULL;
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        const struct finding *finding = finding_of(record, row);
        if (finding != NULL && finding->rule == NULL && (shown == NULL || comes_before(finding, shown))) {
            shown = finding;
        }
    }
    return shown;
}

/* ---- a read that misses a write ---- */

/* The text of an append is only a part of what a read returns. */
static bool is_seen_in(const char *request, const char *value)
{
    g_autofree char *end = g_strconcat(" ", value, NULL);
    return g_str_has_suffix(request, end) ||
           (g_str_has_prefix(request, "append ") && strstr(value, strrchr(request, ' ') + 1) != NULL);
}

/* Returns the sentence if the last request is a read, and a write of another value had succeeded before it began. */
static char *tell_missed_write(const struct record *record, const struct finding *finding, bool *is_named)
{
    const struct operation_row *read = request_of(finding, finding->evidence->len - 1), *write = NULL;
    if (read == NULL || read->outcome != OUTCOME_OK || !own_request_is_read(record, read)) {
        return NULL;
    }
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct operation_row *row = request_of(finding, i);
        if (row != NULL && row->outcome == OUTCOME_OK && row->returned_seq < read->invoked_seq &&
            !own_request_is_read(record, row)) {
            write = row;
        }
    }
    if (write == NULL) {
        return NULL;
    }
    g_autofree char *reader = node_name_of(record, read->client);
    g_autofree char *writer = node_name_of(record, write->client);
    g_autofree char *asked = own_request_text(record, read);
    g_autofree char *value = own_answer_text(record, read);
    g_autofree char *written = own_request_text(record, write);
    if (is_seen_in(written, value)) {
        return NULL;
    }
    is_named[read->client] = is_named[write->client] = true;
    return g_strdup_printf("%s's '%s' returned %s, although %s's '%s' had succeeded before it began.", reader, asked,
                           value, writer, written);
}

/* ---- any other rule ---- */

static void add_evidence(GString *out, const struct finding *finding, guint index)
{
    const struct record *record = finding->record;
    const struct evidence *evidence = finding_evidence_at(finding, index);
    const struct operation_row *request = request_of(finding, index);
    g_autofree char *name = node_name_of(record, evidence->node);
    if (request == NULL) {
        g_string_append_printf(out, evidence->kind == EVIDENCE_OBSERVATION ? "%s said '%s'" : "%s %s", name,
                               evidence->words);
        return;
    }
    g_autofree char *asked = own_request_text(record, request);
    g_autofree char *answer = own_answer_text(record, request);
    g_string_append_printf(out, "%s's '%s' ", name, asked);
    if (request->returned_ns == RECORD_NEVER) {
        g_string_append(out, "was never answered");
    } else {
        g_string_append_printf(out, "%s %s",
                               request->outcome == OUTCOME_FAILED ? "was"
                               : request->outcome == OUTCOME_OK   ? "returned"
                                                                  : "was answered with",
                               answer);
    }
}

static bool has_only_nodes(const struct finding *finding)
{
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        if (evidence->kind == EVIDENCE_FAULT || (guint)evidence->node >= finding->record->nodes->len) {
            return false;
        }
    }
    return finding->evidence->len > 0;
}

static void add_all_evidence(GString *sentence, const struct finding *finding, bool *is_named)
{
    g_autoptr(GString) list = g_string_new(NULL);
    for (guint i = 0; i < finding->evidence->len && list->len < SENTENCE_MAX; i++) {
        g_string_append(list, i == 0 ? ": " : i + 1 == finding->evidence->len ? ", and " : ", ");
        add_evidence(list, finding, i);
    }
    if (sentence->len + list->len < SENTENCE_MAX) {
        g_string_truncate(sentence, sentence->len - (g_str_has_suffix(sentence->str, ".") ? 1U : 0U));
        g_string_append_printf(sentence, "%s.", list->str);
        for (guint i = 0; i < finding->evidence->len; i++) {
            is_named[finding_evidence_at(finding, i)->node] = true;
        }
    }
}

bool summary_is_of_query(const struct finding *finding)
{
    return finding->rule != NULL && g_str_has_prefix(finding->rule, "always query ");
}

/* A program that fails right after an error from ZooKeeper has most likely not expected it. */
const struct operation_row *summary_wrong_answer(const struct finding *finding)
{
    const struct evidence *first = finding->evidence->len == 0 ? NULL : finding_evidence_at(finding, 0);
    if (first != NULL && finding->guarantee == GUARANTEE_NO_CRASH) {
        const struct operation_row *call = last_answer_of(finding->record, first->node, first->time_ns);
        return call != NULL && call->outcome == OUTCOME_FAILED && !operation_is_users(call) &&
                       first->time_ns - call->returned_ns <= SUMMARY_AT_ONCE_NS
                   ? call
                   : NULL;
    }
    return first != NULL && first->kind == EVIDENCE_OPERATION && g_strcmp0(finding->rule, SCRIPT_ANSWERS) == 0
               ? record_operation_at(finding->record, first->row)
               : NULL;
}

/* A recipe lists the znodes in its line, and may then tidy up before its program fails.  Returns NULL if it has not. */
static const struct operation_row *last_listing(const struct finding *finding)
{
    const struct evidence *crash = finding->evidence->len == 0 ? NULL : finding_evidence_at(finding, 0);
    for (guint i = finding->record->operations->len, count = 0; crash != NULL && i-- > 0 && count < TIDYING_CALLS;) {
        const struct operation_row *call = record_operation_at(finding->record, i);
        if (call->client == crash->node && call->returned_ns <= crash->time_ns) {
            if (call->children.length > 0) {
                return call;
            }
            count++;
        }
    }
    return NULL;
}

static void add_reason(GString *sentence, const struct finding *finding)
{
    const struct operation_row *call = summary_wrong_answer(finding);
    g_autoptr(GString) reason = g_string_new(NULL);
    if (call != NULL) {
        reason_of_answer(reason, finding->record, call);
    } else if (finding->guarantee == GUARANTEE_MUTUAL_EXCLUSION || finding->guarantee == GUARANTEE_ONE_MASTER) {
        reason_of_second_holder(reason, finding);
    } else if (finding->guarantee == GUARANTEE_NO_ABANDONED_LOCK) {
        reason_of_orphan(reason, finding->record, finding_harm_ns(finding));
    } else if (finding->guarantee == GUARANTEE_NO_CRASH && last_listing(finding) != NULL) {
        reason_of_orphan(reason, finding->record, last_listing(finding)->returned_ns);
    } else if (g_str_equal(finding->check, "view-not-converged")) {
        reason_of_old_view(reason, finding);
    } else {
        reason_of_commit(reason, finding);
    }
    if (reason->len > 0) {
        printable_shorten(reason, 0, HEADLINE_MAX);
        g_string_append_printf(sentence, "%s%s", g_str_has_suffix(sentence->str, ".") ? "" : ".", reason->str);
    }
}

/* Flags the nodes that it adds to the headline. */
static char *sentence_of(const struct record *record, const struct finding *finding, bool has_reason, bool *is_named)
{
    GString *sentence = g_string_new(finding_headline(finding));
    fields_cut(sentence, 0, HEADLINE_MAX);
    if (subject_risk(finding) != NULL) {
        g_string_prepend(g_string_prepend_c(sentence, ' '), subject_risk(finding));
    }
    const struct evidence *step = subject_bug_step(finding);
    if (step != NULL) {
        g_autofree char *name = node_name_of(record, step->node);
        g_string_append_printf(sentence, " The known bug is %s: %s %s.", finding->bug, name, step->words);
        is_named[step->node] = true;
    } else if (has_reason) {
        add_reason(sentence, finding);
    }
    if (finding->rule == NULL || summary_is_of_query(finding) || expectation_is_missed(finding) ||
        inferred_of_rule(finding->rule) >= 0 || !has_only_nodes(finding)) {
        return g_string_free(sentence, FALSE);
    }
    if (finding_line_at(finding, 0)->role != LINE_SUMMARY) { /* the reason why no order of the requests exists */
        char *missed = tell_missed_write(record, finding, is_named);
        if (missed != NULL) {
            g_string_free(sentence, TRUE);
            return missed;
        }
        sentence->str[0] = g_ascii_toupper(sentence->str[0]);
        g_string_append_c(sentence, '.');
    }
    add_all_evidence(sentence, finding, is_named);
    return g_string_free(sentence, FALSE);
}

char *summary_sentence(const struct record *record, const struct finding *finding)
{
    g_autofree bool *is_named = g_new0(bool, record->nodes->len + 1);
    return sentence_of(record, finding, true, is_named);
}

char *summary_without_reason(const struct record *record, const struct finding *finding)
{
    g_autofree bool *is_named = g_new0(bool, record->nodes->len + 1);
    return sentence_of(record, finding, false, is_named);
}

bool *summary_named_nodes(const struct finding *finding)
{
    bool *is_named = g_new0(bool, finding->record->nodes->len + 1);
    g_free(sentence_of(finding->record, finding, false, is_named));
    for (guint i = 0; i < finding->mentions->len; i++) {
        if (finding_mention_at(finding, i)->kind == MENTION_NODE) {
            is_named[finding_mention_at(finding, i)->id] = true;
        }
    }
    return is_named;
}

char *summary_consequences(const struct record *record, const struct verdict_row *first)
{
    GString *line = g_string_new(NULL);
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED && row != first) {
            g_autofree char *name = record_copy(record, row->guarantee);
            g_string_append_printf(line, "%s%s", line->len == 0 ? "Also violated: " : ", ", name);
        }
    }
    if (line->len > 0) {
        g_string_append_c(line, '.');
    }
    return g_string_free(line, line->len == 0);
}
