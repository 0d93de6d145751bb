#include "plots/labs/lab_story.h"

#include <string.h>

#include "checker/drivers/shrink/signature.h"
#include "checker/explanations/findings/summary.h"
#include "checker/guarantee.h"
#include "plots/diagram/diagram.h"
#include "plots/page/page.h"
#include "plots/slide/slide.h"
#include "plots/story/diagnosis_text.h"
#include "plots/story/program_text.h"
#include "sim/base/text/plural.h"
#include "sim/plugin/exec/exec.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define WIDTH 100
#define END_ROWS 24U

static void add_names(GString *out, const char *what, const struct program_names *names, uint64_t unused,
                      const char *never)
{
    for (uint32_t i = 0; i < names->count; i++) {
        if ((unused >> i & 1U) != 0) {
            g_string_append_printf(out, "  The %s '%s' was %s.\n", what, names->items[i], never);
        }
    }
}

static uint64_t mask_of(const struct program_names *names, const char *name)
{
    int index = program_find(names, name);
    return index < 0 ? 0 : UINT64_C(1) << index;
}

static uint64_t messages_sent(const struct program_names *names, const struct record *record, int64_t until_ns)
{
    uint64_t sent = 0;
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        sent |= row->sent_ns <= until_ns ? mask_of(names, diagram_name_message(record, row)) : 0;
    }
    return sent;
}

static bool has_written(const struct record *record, int32_t node)
{
    for (guint i = 0; i < record->disks->len; i++) {
        if (g_array_index(record->disks, struct disk_row, i).node == node) {
            return true;
        }
    }
    return false;
}

/* The first node that came back before the failure and never writes, where the protocol has files to remember by. */
static void add_forgetful(GString *out, const struct plugin_program *program, const struct record *record,
                          int64_t failed_ns)
{
    EACH_FAULT (row, record, KINDS(FAULT_RESTART), ANY_NODE, up_to_ns(failed_ns)) {
        if (program->files.count > 0 && row->node >= 0 && !has_written(record, row->node)) {
            struct bytes name =
                record_octets(record, g_array_index(record->nodes, struct node_row, (guint)row->node).name);
            g_string_append_printf(out, "  %.*s started again at %.3f s without any file: it remembered nothing.\n",
                                   name.length, (const char *)name.data, (double)row->time_ns / 1e9);
            return;
        }
    }
}

static void add_unhandled(GString *out, bool is_dropped, const char *field)
{
    if (is_dropped) {
        g_string_append_printf(
            out, "  .%s is missing in ZKSIM_PROTOCOL(), so no function of yours is called for a %s.\n", field, field);
    }
}

/* A correct run leaves names unused too.  So one is a hint only if the lab says that the scenario needs it, or if the
 * run stalls and uses no timer or no message at all. */
static void add_remarks(GString *out, const struct lab_failure *failure, const struct record *record,
                        const struct finding *finding, uint64_t armed)
{
    const struct plugin_program *program = failure->scenario->plugins.program;
    bool stalls = finding == NULL || violation_is_of_progress(finding->kind);
    int64_t from_ns = 0, failed_ns = RECORD_NEVER;
    if (!stalls) {
        finding_window(finding, &from_ns, &failed_ns);
    }
    failed_ns = failed_ns == RECORD_NEVER ? INT64_MAX : failed_ns - FINDING_AFTER_NS;
    uint64_t sent = messages_sent(&program->messages, record, INT64_MAX);
    if (!program_is_external(program)) {
        add_unhandled(out, armed != 0 && !program->takes_timers, "timer");
        add_unhandled(out, sent != 0 && !program->takes_messages, "message");
        add_unhandled(out, program->operations.count > 0 && !program->takes_requests, "request");
    }
    uint64_t timers = stalls && armed == 0 ? UINT64_MAX : 0, messages = stalls && sent == 0 ? UINT64_MAX : 0;
    for (char **name = failure->needs; *name != NULL; name++) {
        timers |= mask_of(&program->timers, *name);
        messages |= mask_of(&program->messages, *name);
    }
    /* What a node did in the step that ended it may not be on record. */
    if (violation_of(record, guarantee_info(GUARANTEE_NO_CRASH)->name) == NULL) {
        uint64_t late = sent & ~messages_sent(&program->messages, record, failed_ns);
        add_names(out, "timer", &program->timers, timers & ~armed, "never armed");
        add_names(out, "message", &program->messages, messages & ~sent, "never sent");
        add_names(out, "message", &program->messages, messages & late, "never sent before that went wrong");
    }
    add_forgetful(out, program, record, failed_ns);
}

static void add_violation(GString *out, const struct finding *original, const struct diagnosis *diagnosis)
{
    g_string_append(out, "What went wrong:\n");
    finding_explain(diagnosis != NULL ? diagnosis->finding : original, out);
    if (original->promise != NULL) {
        g_string_append_printf(out, "\n  Promised: %s.", original->promise);
    } else if (!summary_is_of_query(original)) { /* the name of its file says nothing */
        g_string_append_printf(out, "\n  This breaks '%s'.", finding_subject(original));
    }
}

static void add_slide(GString *out, const struct finding *original, const struct diagnosis *diagnosis)
{
    struct diagram *slide = diagnosis != NULL ? diagnosis_slide(diagnosis) : slide_of_finding(original);
    g_clear_pointer(&slide->title, g_free); /* it says the same */
    diagram_text(slide, WIDTH, g_string_append(out, "\n\n"));
    diagram_free(slide);
    if (diagnosis != NULL) {
        diagnosis_add_text(out, diagnosis, ", in the folder of your file");
    }
}

/* In a flood, they show which exchange repeats, and which answer never comes. */
static void add_counts(GString *out, const struct program_names *names, const struct record *record)
{
    g_autofree guint *counts = g_new0(guint, names->count + 1);
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        int index = program_find(names, diagram_name_message(record, row));
        counts[index < 0 ? names->count : (uint32_t)index]++;
    }
    for (uint32_t i = 0; i < names->count; i++) {
        g_string_append_printf(out, "%s'%s' %s%s", i == 0 ? "\nIn its first part, the nodes sent " : ", ",
                               names->items[i], COUNTED(counts[i], "time"), i + 1 == names->count ? ".\n" : "");
    }
}

/* The last things that happened show what went on when the run ended or was stopped. */
static void add_end(GString *out, const struct scenario *scenario, const struct record *record)
{
    const struct diagram_choice choice = {.until_ns = RECORD_NEVER,
                                          .without_zab = scenario->plugins.program != NULL,
                                          .rows_max = END_ROWS,
                                          .keep_ns = MAX(record->run.simulated_ns, 1)};
    struct diagram *diagram = diagram_new(record, &choice, NULL);
    if (diagram != NULL && diagram->rows->len > 0) {
        g_string_append(out, record->run.finished ? "\nThe end of the run:\n" : "\nA part of the run:\n");
        diagram->left_out_before = diagram->left_out = 0; /* their line names options of `zksim show` */
        diagram_text(diagram, WIDTH, out);
    }
    g_clear_pointer(&diagram, diagram_free);
}

static void add_warnings(GString *out, const struct record *record)
{
    for (guint i = 0; i < record->warnings->len; i++) {
        g_autofree char *text = record_copy(record, g_array_index(record->warnings, struct warning_row, i).text);
        g_string_append_printf(out, "  %s\n", text);
    }
}

static void add_story(GString *out, const struct lab_failure *failure, const struct record *record,
                      const struct diagnosis *diagnosis, uint64_t armed)
{
    bool is_whole = record->run.finished;
    bool has_programs = exec_has_programs(failure->scenario->plugins.program);
    bool is_smaller = diagnosis != NULL && diagnosis->small != NULL;
    const struct verdict_row *violation = is_whole ? main_violation(record, failure->rule) : NULL;
    if (failure->scenario->title != NULL && *failure->scenario->title != '\0') {
        g_string_append_printf(out, "The scenario: %s\n\n", failure->scenario->title);
    }
    if (failure->added != NULL) {
        g_string_append_printf(out, "The search has added these faults to it:\n%s\n", failure->added);
    }
    if (failure->reason != NULL) {
        g_string_append(out, failure->reason);
        add_warnings(out, record);
    }
    if (violation != NULL) {
        g_string_append(out, failure->reason == NULL ? "" : "\n");
        add_violation(out, finding_of(record, violation), diagnosis);
        if (has_programs) {
            program_text_add(g_string_append_c(out, '\n'), record, violation);
        } else {
            add_slide(out, finding_of(record, violation), diagnosis);
        }
    } else {
        g_string_append(out,
                        failure->reason == NULL ? "A rule was violated, but not when the run was repeated.\n" : "");
        if (!is_whole && failure->scenario->plugins.program != NULL) {
            add_counts(out, &failure->scenario->plugins.program->messages, record);
        }
        add_end(out, failure->scenario, record);
    }
    if (is_whole && failure->scenario->plugins.program != NULL && !has_programs) {
        g_autoptr(GString) remarks = g_string_new(NULL);
        add_remarks(remarks, failure, record, violation == NULL ? NULL : finding_of(record, violation), armed);
        if (remarks->len > 0) {
            g_string_append_printf(out, "\nIn %s run:\n%s", is_smaller ? "the original" : "this", remarks->str);
        }
    }
    if (is_whole) { /* `zksim run` has no limit of events */
        g_string_append_printf(out, "\nTo see %s run again, in the folder of your file:\n  %s\n",
                               is_smaller ? "the original" : "that", failure->repeat);
    }
    if (is_whole && failure->added == NULL) {
        g_string_append_printf(out, "To change its faults in a browser:\n  zksim debug%s --web\n",
                               failure->repeat + strlen("zksim run"));
    }
}

void lab_story_add_path(GString *out, const struct record *record)
{
    const struct finding *finding = main_finding(record, NULL);
    if (finding == NULL) {
        g_string_append(out, "A rule was violated, but not when the path was repeated.\n");
        return;
    }
    add_violation(out, finding, NULL);
    add_slide(out, finding, NULL);
}

static char *summarise(const struct lab_failure *failure, const struct record *record)
{
    const struct finding *finding = failure->reason == NULL ? main_finding(record, failure->rule) : NULL;
    char *text = g_strdup(finding != NULL ? finding_headline(finding) : failure->reason);
    return text == NULL ? NULL : g_strstrip(g_strdelimit(text, "\n", ' '));
}

void lab_story_fill(struct lab_result *result, const struct lab_failure *failure, const struct record *record,
                    const struct diagnosis *diagnosis, uint64_t armed)
{
    GString *out = g_string_new(NULL);
    add_story(out, failure, record, diagnosis, armed);
    result->why = g_string_free(out, FALSE);
    result->summary = summarise(failure, record);
    if (result->wants_page || result->has_runaway) { /* running it again for a page would cost seconds */
        GString *page = g_string_new(NULL);
        page_add_failed(page, record,
                        &(struct page_failure){.title = failure->scenario->title,
                                               .reason = failure->reason,
                                               .rule = failure->rule,
                                               .diagnosis = diagnosis,
                                               .repeat = record->run.finished ? failure->repeat : NULL});
        result->page = g_string_free(page, FALSE);
    }
}
