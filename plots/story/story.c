#include "plots/story/story.h"
#include "checker/drivers/runs/scenario_files.h"
#include "plots/story/program_text.h"
#include "plots/story/release_text.h"

#include <string.h>

#include "checker/drivers/expect/expect.h"
#include "checker/drivers/runs/own_protocol.h"
#include "checker/drivers/runs/saved.h"
#include "checker/explanations/findings/summary.h"
#include "checker/explanations/outage_text.h"
#include "checker/finding.h"
#include "checker/timeline/downtime.h"
#include "checker/timeline/outage.h"
#include "plots/diagram/chosen.h"
#include "plots/diagram/diagram.h"
#include "plots/diagram/mishaps.h"
#include "plots/slide/slide.h"
#include "plots/story/data_text.h"
#include "plots/story/diagnosis_text.h"
#include "sim/record/added_requests.h"
#include "sim/record/queries.h"

#define WIDTH 120

static void add_surroundings(GString *out, const struct record *record, const struct verdict_row *violation)
{
    struct diagram *around = surroundings_new(record, violation);
    g_string_append(out, around->rows->len > 0 ? "\nFaults and leaders around it:\n" : "");
    for (guint i = 0; i < around->rows->len; i++) {
        g_autofree char *line = diagram_describe_row(around, diagram_row_at(around, i));
        g_string_append_printf(out, "  %10.6f s  %s\n", diagram_seconds(diagram_row_at(around, i)->time_ns), line);
    }
    diagram_free(around);
}

static void add_violation(GString *out, const struct record *record, const struct verdict_row *row)
{
    char *name = record_copy(record, row->guarantee);
    char *explanation = record_copy(record, row->explanation);
    enum guarantee_id id;
    int64_t from_ns, until_ns;
    finding_window(finding_of(record, row), &from_ns, &until_ns);
    g_autofree char *sentence = summary_sentence(record, finding_of(record, row));
    g_string_append_printf(out, "\n%s is violated\n", name);
    if (strcmp(sentence, finding_headline(finding_of(record, row))) != 0) { /* which "What happened" begins with */
        g_string_append_printf(out, "%s\n", sentence);
    }
    g_string_append_c(out, '\n');
    if (guarantee_find(name, &id)) {
        g_string_append_printf(out, "The guarantee:\n  %s\n  Source: %s\n\n", guarantee_info(id)->statement,
                               guarantee_info(id)->source);
    }
    g_string_append_printf(out, "What happened:\n  %s\n", explanation);
    g_autofree char *others = summary_consequences(record, row);
    if (others != NULL) {
        g_string_append_printf(out, "\n%s\n", others);
    }
    program_text_add(out, record, row);
    if (!data_text_tells(finding_of(record, row))) {
        add_surroundings(out, record, row);
    }
    if (mishaps_are_possible(record)) {
        g_string_append(out, "\nDatagrams that were lost, late or duplicated before it:\n");
        mishaps_text(record, from_ns, MIN(finding_last_evidence_ns(finding_of(record, row)), until_ns), out);
    }
    g_free(explanation);
    g_free(name);
}

static void add_leaders(GString *out, const struct record *record)
{
    g_string_append(out, "\nLeaders and their epochs:\n");
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_ESTABLISHED, OBSERVE_STEPPED_DOWN), ANY_NODE, ANY_TIME) {
        char *name = node_name_of(record, row->node);
        if (row->observation.type == OBSERVE_ESTABLISHED) {
            g_string_append_printf(
                out, "  %10.6f s  %-12s leads epoch %" G_GINT64_FORMAT ", its log ends at 0x%" G_GINT64_MODIFIER "x\n",
                (double)row->time_ns / 1e9, name, row->observation.value[0], (uint64_t)row->observation.value[1]);
        } else {
            g_string_append_printf(out, "  %10.6f s  %-12s leaves epoch %" G_GINT64_FORMAT "\n",
                                   (double)row->time_ns / 1e9, name, row->observation.value[0]);
        }
        g_free(name);
    }
}

static void add_diagnosis(GString *out, const struct diagnosis *diagnosis)
{
    struct diagram *slide = diagnosis_slide(diagnosis);
    diagram_text(slide, WIDTH, g_string_append_c(out, '\n'));
    diagram_free(slide);
    diagnosis_add_text(out, diagnosis, "");
    g_string_append(out, diagnosis->small != NULL ? "\nThe original run:\n" : "\nIn detail:\n");
}

void story_add_body(GString *out, const struct record *record, const struct diagnosis *diagnosis)
{
    if (diagnosis != NULL) {
        add_diagnosis(out, diagnosis);
    }
    const struct verdict_row *first = diagnosis_violation(record, diagnosis);
    if (first != NULL) {
        add_violation(out, record, first);
    } else if (added_fault_is_late(record)) {
        g_string_append(out, "\n" ADDED_LATE_SENTENCE ".\n");
    } else {
        g_autofree char *caveat = judge_caveat(record);
        g_string_append_printf(out, "\nNo guarantee is violated%s.\n", caveat);
    }
    char *outage = outage_text(record);
    g_string_append_printf(out, "\n%s\n", outage);
    g_free(outage);
    g_autofree char *not_serving = not_serving_text(record);
    if (not_serving != NULL) {
        g_string_append_printf(out, "%s\n", not_serving);
    }
    chosen_summarise(out, record);
    if (!own_protocol_ran_alone(record)) {
        add_leaders(out, record);
    }
}

void story_add(GString *out, const struct record *record, const char *repeat, const struct diagnosis *diagnosis)
{
    g_autofree char *path = record_copy(record, record->run.scenario);
    g_autofree char *scenario = g_strdelimit(scenario_to_type(path), "\n", ' ');
    g_autofree char *version = record_copy(record, record->run.version);
    g_autofree char *flaws = record_copy(record, record->run.flaws);
    g_autofree char *release = release_of_run(record);
    g_string_append_printf(out, "%s, seed %" G_GUINT64_FORMAT ", zksim %s%s%s%s%s\n", scenario, record->run.seed,
                           version, release == NULL ? "" : ", ZooKeeper ", release == NULL ? "" : release,
                           *flaws == '\0' ? "" : ", flaws: ", flaws);
    story_add_body(out, record, diagnosis);
    if (repeat != NULL) {
        char *caveat = saved_caveat(record);
        if (caveat != NULL) {
            g_string_append_printf(out, "\n%s\n", caveat);
        }
        g_free(caveat);
        g_string_append_printf(out, "\nTo reproduce it:\n  %s\n", repeat);
    }
}
