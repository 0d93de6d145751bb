#include "checker/drivers/campaign/answer.h"

#include <math.h>
#include <string.h>

#include "sim/base/text/json_read.h"
#include "sim/base/text/printable.h"

#define COMPLAINT_MAX 600U

/* ---- checks ---- */

static void free_check(gpointer at)
{
    struct answered_check *check = at;
    g_free(check->name);
    g_free(check->explanation);
    g_free(check->warning);
    g_free(check->cause);
    g_free(check);
}

static char *cause_of(struct bytes finding)
{
    g_autofree char *check = json_get_text(finding, "check");
    if (check == NULL) {
        return NULL;
    }
    g_autofree char *variant = json_get_text(finding, "variant");
    g_autofree char *cause = g_strconcat(check, " ", variant, NULL);
    g_autoptr(GRegex) varying = g_regex_new("\\S*/|[0-9]+", G_REGEX_RAW, 0, NULL);
    return g_regex_replace_literal(varying, cause, -1, 0, "", 0, NULL);
}

static void read_checks(struct bytes array, enum answered_kind kind, const char *key, GPtrArray *checks)
{
    for (struct json_item item = {0}; json_next(array, &item);) {
        struct bytes json = item.value;
        g_autofree char *verdict = json_get_text(json, "verdict");
        struct answered_check *check = g_new(struct answered_check, 1);
        *check = (struct answered_check){.kind = kind,
                                         .name = json_text_or_empty(json, key),
                                         .warning = json_get_text(json, "warning"),
                                         .holds = g_strcmp0(verdict, "holds") == 0,
                                         .is_violated = g_strcmp0(verdict, "violated") == 0};
        if (kind == ANSWERED_SOMETIMES) {
            check->checked = json_get_uint(json, "seen");
            check->runs = MAX(json_get_uint(json, "runs"), 1);
        } else if (verdict != NULL) {
            check->checked = json_get_uint(json, "checked");
        } else {
            check->checked = json_get_uint(json, "holds") + json_get_uint(json, "violated") -
                             json_get_uint(json, "nothing_to_check");
        }
        if (check->is_violated) {
            check->explanation = json_text_or_empty(json, "explanation");
            check->cause = cause_of(json_member(json, "finding"));
        }
        g_ptr_array_add(checks, check);
    }
}

const struct answered_check *answer_violation(const command_answer *answer, const char *name)
{
    for (guint i = 0; i < answer->checks->len; i++) {
        const struct answered_check *check = answer->checks->pdata[i];
        if (check->is_violated && (name == NULL || strcmp(check->name, name) == 0)) {
            return check;
        }
    }
    return NULL;
}

bool answer_has_checked(const command_answer *answer)
{
    for (guint i = 0; i < answer->checks->len; i++) {
        const struct answered_check *first = answer->checks->pdata[0], *check = answer->checks->pdata[i];
        if (check->kind == first->kind && check->checked > 0) {
            return true;
        }
    }
    return false;
}

/* ---- workers ---- */

static struct signature read_signature(struct bytes json)
{
    g_autofree char *text = json_text_or_empty(json, "signature");
    return signature_parse(text);
}

static void clear_finding(gpointer at)
{
    struct answered_finding *finding = at;
    g_free(finding->subject);
    g_free(finding->headline);
    g_free(finding->message);
    g_free(finding->bug);
}

static GArray *read_findings(struct bytes array)
{
    GArray *findings = g_array_new(FALSE, FALSE, sizeof(struct answered_finding));
    g_array_set_clear_func(findings, clear_finding);
    for (struct json_item item = {0}; json_next(array, &item);) {
        struct bytes json = item.value;
        const struct answered_finding finding = {read_signature(json),
                                                 json_get_text(json, "subject"),
                                                 json_get_text(json, "summary"),
                                                 json_get_text(json, "message"),
                                                 json_get_text(json, "known_bug"),
                                                 json_get_bool(json, "of_rule"),
                                                 json_get_bool(json, "main"),
                                                 json_get_bool(json, "unwanted"),
                                                 (enum node_end)json_get_uint(json, "end")};
        g_array_append_val(findings, finding);
    }
    return findings;
}

static void clear_note(gpointer note)
{
    g_free(((struct answered_note *)note)->text);
}

static GArray *read_notes(struct bytes array)
{
    GArray *notes = g_array_new(FALSE, FALSE, sizeof(struct answered_note));
    g_array_set_clear_func(notes, clear_note);
    for (struct json_item item = {0}; json_next(array, &item);) {
        struct answered_note note = {(unsigned)json_get_uint(item.value, "kind"), json_get_text(item.value, "text"), 0};
        json_read_int(json_member(item.value, "value"), &note.value);
        g_array_append_val(notes, note);
    }
    return notes;
}

/* ---- runs ---- */

static uint64_t digest_of(struct bytes json, const char *name)
{
    g_autofree char *digits = json_text_or_empty(json, name);
    return g_ascii_strtoull(digits, NULL, 16);
}

static double measure_of(struct bytes json, const char *name)
{
    double value = 0;
    return json_read_double(json_member(json, name), &value) && value >= 0 ? value : (double)NAN;
}

/* Releases without --measures have these among their other results.  An outage that is null did not happen. */
static void read_older_measures(struct bytes json, double *values)
{
    values[MEASURE_SESSIONS_LOST] = measure_of(json_member(json, "counts"), "sessions_expired");
    for (struct json_item item = {0}; json_next(json, &item);) {
        if (json_is_named(&item, "longest_outage")) {
            values[MEASURE_LONGEST_OUTAGE] = json_is_object(item.value) ? measure_of(item.value, "duration_ns") : 0;
        }
    }
}

static void read_run(struct bytes json, command_answer *answer)
{
    struct run_figures *figures = &answer->run.figures;
    struct bytes behaviour = json_member(json, "behaviour"), measures = json_member(json, "measures");
    answer->run.is_there = json_member(json, "digest").data != NULL && json_member(json, "seed").data != NULL;
    answer->run.as_expected = json_get_bool(json, "as_expected");
    answer->run.assertion = json_get_text(json, "assertion");
    answer->run.tested = json_get_text(json_member(json, "causes"), "guarantee");
    g_autofree char *shrinking = json_get_text(json_member(json, "causes"), "command");
    answer->run.tests_smaller_run = shrinking != NULL;
    answer->run.causes = json_get_text(json_member(json, "causes"), "sentence");
    struct bytes regression = json_member(json, "regression");
    answer->regression.has_failed = json_member(regression, "failing_seed").data != NULL;
    answer->regression.seeds_tried = json_get_uint(regression, "seeds_tried");
    answer->regression.failing_seed = json_get_uint(regression, "failing_seed");
    figures->digest = digest_of(json, "digest");
    figures->by_bytes = digest_of(behaviour, "by_bytes");
    figures->by_fields = digest_of(behaviour, "by_fields");
    figures->nodes = json_get_uint(behaviour, "nodes");
    figures->events = json_get_uint(behaviour.data != NULL ? behaviour : json, "events");
    for (enum measure i = 0; i < MEASURES_COMPARED; i++) {
        figures->values[i] = answer->run.error == NULL ? measure_of(measures, measure_info(i)->name) : (double)NAN;
    }
    if (measures.data == NULL && answer->run.error == NULL) {
        read_older_measures(json, figures->values);
    }
    figures->values[MEASURE_FAILED_RUNS] = !answer->run.as_expected;
}

/* ---- the other commands ---- */

static bool is_limit(const char *end)
{
    return end != NULL && g_strv_contains((const char *[]){"states", "steps", "time", NULL}, end);
}

static void read_exploration(struct bytes json, command_answer *answer)
{
    static const char *const ends[ANSWERED_OTHER_END] = {NULL, "complete", "states", "steps", "depth", "time"};
    g_autofree char *end = json_get_text(json, "end_reason");
    while (answer->explore.end < ANSWERED_OTHER_END && g_strcmp0(end, ends[answer->explore.end]) != 0) {
        answer->explore.end++;
    }
    answer->explore.is_out_of_time = answer->explore.end == ANSWERED_TIME;
    answer->explore.reaches_limit = is_limit(end);
    answer->explore.most_states = json_get_uint(json, "distinct");
    struct bytes rounds = json_member(json, "rounds");
    for (struct json_item round = {0}; json_next(rounds, &round);) {
        g_autofree char *reason = json_get_text(round.value, "end_reason");
        answer->explore.is_out_of_time |= g_strcmp0(reason, ends[ANSWERED_TIME]) == 0;
        answer->explore.reaches_limit |= is_limit(reason);
        answer->explore.most_states = MAX(answer->explore.most_states, json_get_uint(round.value, "distinct"));
        answer->explore.steps += json_get_uint(round.value, "steps");
    }
    answer->explore.steps = MAX(answer->explore.steps, json_get_uint(json, "steps"));
    answer->explore.is_undecided = json_get_bool(json, "undecided");
    answer->explore.loses_identity = json_get_bool(json, "loses_identity");
    answer->explore.has_schedule = json_member(json, "schedule").data != NULL;
}

static void read_summary(struct bytes json, command_answer *answer)
{
    struct json_item failure = {0};
    json_next(json_member(json, "different_failures"), &failure);
    answer->sweep.runs = json_get_uint(json, "runs");
    answer->sweep.failures = json_get_uint(json, "failures");
    answer->sweep.died = json_get_uint(json, "died");
    answer->sweep.failed_seed = json_get_uint(failure.value, "seed");
    answer->sweep.signature = read_signature(failure.value);
    answer->sweep.incomplete_because = json_get_text(json, "incomplete_because");
    answer->drawn.seeds = json_get_uint(json, "seeds");
    answer->drawn.explorations = json_get_uint(json, "explorations");
    answer->drawn.complete = json_get_uint(json, "complete");
    answer->drawn.states = json_get_uint(json, "states");
}

static void read_found(struct bytes json, command_answer *answer)
{
    answer->found.kind = json_get_text(json, "kind");
    answer->found.guarantee = json_get_text(json, "guarantee");
    answer->found.explanation = json_get_text(json, "explanation");
    answer->found.scenario = json_get_text(json, "scenario");
    answer->found.file = json_get_text(json, "file");
    answer->found.is_out_of_time = json_get_bool(json, "out_of_time");
}

/* ---- lines ---- */

command_answer *answer_decode(const char *text)
{
    GString *buffer = g_string_new(NULL);
    struct bytes json = json_parse(text, strcspn(text, "\n"), buffer);
    command_answer *answer = g_new(command_answer, 1);
    *answer = (command_answer){.buffer = buffer, .json = json, .run.error = json_get_text(json, "error")};
    answer->notes = read_notes(json_member(json, "notes"));
    answer->findings = read_findings(json_member(json, "findings"));
    answer->seed = json_get_uint(json, "seed");
    answer->checks = g_ptr_array_new_with_free_func(free_check);
    read_checks(json_member(json, "rules"), ANSWERED_RULE, "rule", answer->checks);
    read_checks(json_member(json, "verdicts"), ANSWERED_GUARANTEE, "guarantee", answer->checks);
    read_checks(json_member(json, "sometimes"), ANSWERED_SOMETIMES, "line", answer->checks);
    answer->policies = policies_new();
    policies_read(json, answer->policies);
    if (!outcome_from_json(json, &answer->outcome)) {
        g_auto(GStrv) warnings = json_get_texts(json, "warnings");
        for (char **warning = warnings; *warning != NULL; warning++) {
            outcome_gap(&answer->outcome, GAP_LEFT_OUT, STATUS_AS_EXPECTED, "%s", *warning);
        }
    }
    if (json_get_bool(json, "summary")) {
        read_summary(json, answer);
    } else if (json_get_bool(json, "worker")) {
        answer->run.is_refused = json_get_bool(json, "refused");
    } else {
        read_run(json, answer);
        read_exploration(json, answer);
        read_found(json, answer);
    }
    return answer;
}

command_answer *answer_decode_last(const char *text, unsigned index)
{
    g_auto(GStrv) lines = g_strsplit_set(text, "\n", -1);
    guint count = g_strv_length(lines);
    return answer_decode(count >= index + 2 ? lines[count - index - 2] : "");
}

void answer_free(command_answer *answer)
{
    g_ptr_array_unref(answer->checks);
    g_ptr_array_unref(answer->policies);
    outcome_clear(&answer->outcome);
    g_string_free(answer->buffer, TRUE);
    g_array_unref(answer->findings);
    g_array_unref(answer->notes);
    g_free(answer->run.error);
    g_free(answer->run.assertion);
    g_free(answer->run.causes);
    g_free(answer->run.tested);
    g_free(answer->sweep.incomplete_because);
    g_free(answer->found.kind);
    g_free(answer->found.guarantee);
    g_free(answer->found.explanation);
    g_free(answer->found.scenario);
    g_free(answer->found.file);
    g_free(answer);
}

/* ---- no answer ---- */

/* Warnings come before zksim's last message, and a compiler's lines follow it. */
static char *last_message(const char *errors)
{
    g_auto(GStrv) lines = g_strsplit_set(errors, "\n", -1);
    const char *own = NULL, *quoted = NULL;
    for (char **line = lines; *line != NULL; line++) {
        if (g_str_has_prefix(*line, "zksim")) {
            own = g_str_has_prefix(*line, "zksim: ") ? *line + strlen("zksim: ") : *line;
            quoted = NULL;
        } else if (quoted == NULL && (strstr(*line, "error") != NULL || strstr(*line, "undefined") != NULL)) {
            quoted = *line;
        }
    }
    GString *text = g_string_new(own != NULL || quoted != NULL ? own : lines[0]);
    if (quoted != NULL) {
        g_string_append_printf(text, "%s%s", text->len > 0 ? " " : "", quoted);
    }
    printable_shorten(text, 0, COMPLAINT_MAX);
    return g_string_free(text, text->len == 0);
}

char *answer_assertion(const struct child *child)
{
    const char *end = child->end == CHILD_INTERNAL_ERROR ? strstr(child->reason, CHILD_PLACE_END) : NULL;
    return end == NULL ? NULL : g_strndup(child->reason, (gsize)(end - child->reason));
}

char *answer_complaint(const struct child *child)
{
    if (child->end == CHILD_CRASHED || child->end == CHILD_KILLED) {
        return g_strdup_printf("it died of signal %d (%s)", child->signal, strsignal(child->signal));
    }
    if (child->end != CHILD_EXITED) {
        return g_strdup(child->reason);
    }
    char *message = last_message(child->errors->str);
    return message != NULL ? message : g_strdup_printf("it ended with status %d", child->status);
}
