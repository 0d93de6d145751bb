#include "sim/cmd/gallery.h"

#include <string.h>

#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/runs/repeat.h"
#include "checker/explanations/findings/summary.h"
#include "checker/guarantee.h"
#include "plots/gallery/cure.h"
#include "plots/gallery/index.h"
#include "plots/page/page.h"
#include "plots/page/page_focus.h"
#include "plots/page/page_frame.h"
#include "plots/page/page_lesson.h"
#include "plots/slide/slide.h"
#include "plots/story/diagnosis_text.h"
#include "sim/base/host/installed.h"
#include "sim/base/host/lost.h"
#include "sim/base/text/printable.h"
#include "sim/cmd/cli/command.h"
#include "sim/plugin/program.h"
#include "sim/store/output/output_folder.h"

#define LIST "scenarios/gallery.ini"

struct gallery {
    const char *folder; /* NULL: only the pictures are wanted */
    char *library;      /* the folder of the list */
    GArray *classics;   /* struct exhibit */
    bool is_untrue;     /* a run did not go as the list says */
};

struct run {
    struct record *record;
    char *command;
    struct scenario *scenario;
    struct diagnosis *diagnosis; /* of a failure */
    struct node_states *states;
};

/* ---- the runs ---- */

/* Scenarios come from beside the list, whatever the current folder holds.  They get their short names, so that no page
 * shows a path of this machine. */
static struct scenario *load(const struct gallery *gallery, const struct exhibit *exhibit, struct repeat *repeat,
                             GError **error)
{
    g_autofree char *path = g_strdup_printf("%s/%s.scn", gallery->library, exhibit->scenario);
    *repeat = (struct repeat){.path = exhibit->scenario, .options.without_flaws = exhibit->without_flaws};
    struct scenario *scenario = run_options_check(&repeat->options, error)
                                    ? run_load_with_seed(path, NULL, &repeat->seed, &repeat->options, error)
                                    : NULL;
    if (scenario != NULL) {
        g_free(scenario->name);
        scenario->name = g_strdup(exhibit->scenario);
    }
    return scenario;
}

/* A guarantee that had nothing to check does not count as holding. */
static bool is_as_listed(const struct exhibit *exhibit, enum verdict wanted, const struct record *record,
                         struct check_outcome *outcome, GError **error)
{
    const struct verdict_row *row = verdict_named(record, exhibit->guarantee);
    if (row == NULL || row->verdict != wanted || row->checked == 0) {
        outcome_clear(outcome);
        outcome_fail(outcome, "%s %s", exhibit->guarantee,
                     wanted == VERDICT_HOLDS ? "was not shown to hold" : "is not violated");
    }
    g_autofree char *why = outcome_why(outcome);
    if (*why != '\0') {
        g_set_error_literal(error, USAGE_ERROR, 0, why);
    }
    return command_finish(outcome) == STATUS_AS_EXPECTED;
}

/* The scenarios also use faults to choose a leader or a client's server.  A lecture leaves those out. */
static void leave_out_set_up(struct diagnosis *diagnosis)
{
    struct diagram *slide = slide_of_finding(diagnosis->finding);
    for (guint i = diagnosis->causes.factors->len; i-- > 0;) {
        const struct factor *factor = factor_at(diagnosis->causes.factors, i);
        int64_t time_ns = factor->row == NULL ? RECORD_NEVER : factor->row->time_ns;
        bool is_drawn = factor->result == FACTOR_CAUSE && (factor->kind != FACTOR_FAULT || factor->group != 0);
        for (guint k = 0; k < slide->rows->len; k++) {
            is_drawn |= diagram_row_at(slide, k)->kind == DIAGRAM_BAND && diagram_row_at(slide, k)->time_ns == time_ns;
        }
        if (!is_drawn) {
            g_array_remove_index(diagnosis->causes.factors, i);
        }
    }
    diagram_free(slide);
}

/* The caller clears `run` in any case. */
static bool run_exhibit(struct gallery *gallery, const struct exhibit *exhibit, enum verdict wanted, struct run *run,
                        GError **error)
{
    struct repeat repeat;
    struct scenario *scenario = load(gallery, exhibit, &repeat, error);
    if (scenario == NULL) {
        return false;
    }
    *run = (struct run){record_new(), repeat_text(&repeat), scenario, NULL, node_states_new()};
    struct simulation_options options = run_simulation_options(&repeat.options, repeat.seed, RECORD_MESSAGES);
    options.command = run->command;
    node_states_watch(run->states, &options);
    struct check_outcome outcome = {0};
    repeat_now_running(scenario->name, repeat.seed, &repeat.options);
    /* A repetition would pass the gate again. */
    bool ok = judged_run(scenario, &options, (struct judging){REPEATS_NEVER, .outcome = &outcome}, run->record, error);
    if (ok) {
        ok = is_as_listed(exhibit, wanted, run->record, &outcome, error);
        gallery->is_untrue = !ok;
    }
    if (ok && wanted == VERDICT_VIOLATED && gallery->folder != NULL) {
        const struct finding *finding = finding_of(run->record, verdict_named(run->record, exhibit->guarantee));
        run->diagnosis = diagnosis_run(&(struct diagnosis_order){scenario, &repeat.options, finding, EFFORT_THOROUGH,
                                                                 run->command, .keeps_scenario = true});
    }
    if (run->diagnosis != NULL) {
        leave_out_set_up(run->diagnosis);
        g_clear_pointer(&run->diagnosis->remedy, g_free); /* the cure has a page of its own */
    }
    repeat_now_running(NULL, 0, NULL);
    return ok;
}

/* ---- their pages ---- */

/* A cure may have a price.  Returns a new string, or NULL. */
static char *price_of(const struct record *record)
{
    GString *line = g_string_new(NULL);
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_VIOLATED) {
            g_autofree char *name = record_copy(record, row->guarantee);
            g_string_append_printf(line, "%s%s", line->len == 0 ? "What this cure does not give: " : ", ", name);
        }
    }
    return line->len == 0 ? g_string_free(line, TRUE) : g_string_free(g_string_append_c(line, '.'), FALSE);
}

static void make_page(struct exhibit *exhibit, const struct run *run, const struct page_focus *focus,
                      const char *navigation)
{
    const struct record *record = run->record;
    bool is_cure = focus->violation == NULL;
    g_autofree char *verdict = g_strdup_printf("%s %s", exhibit->guarantee, is_cure ? "holds" : "is violated");
    g_autofree char *sentence =
        is_cure ? g_strdup(exhibit->text) : summary_sentence(record, finding_of(record, focus->violation));
    g_autofree char *also = is_cure ? price_of(record) : summary_consequences(record, focus->violation);
    g_autoptr(GString) out = g_string_new(NULL);
    page_add_focused(out, record, focus,
                     &(struct page_heading){.verdict = verdict,
                                            .sentence = sentence,
                                            .also = also,
                                            .navigation = navigation,
                                            .diagnosis = run->diagnosis},
                     exhibit->title, run->command);
    g_autofree char *lesson = page_lesson_json(&(struct page_lesson){record, run->scenario, run->states, exhibit->title,
                                                                     exhibit->guarantee, .price = exhibit->price});
    page_frame_add_lesson(out, lesson, false);
    exhibit->page = printable_text(out->str, out->len);
}

static void make_picture(struct exhibit *exhibit, const struct run *run, const struct page_focus *focus)
{
    struct diagram *tested = run->diagnosis == NULL ? NULL : diagnosis_slide(run->diagnosis);
    GString *out = g_string_new(NULL);
    picture_number_tokens(tested != NULL ? tested : focus->slide);
    diagram_svg_inline(tested != NULL ? tested : focus->slide, FIGURE_LECTURE, out);
    exhibit->picture = g_string_free(out, FALSE);
    g_clear_pointer(&tested, diagram_free);
}

/* The page of a failure sets `wrong_ns` to the time of its violation, and the page of its cure opens at that time. */
static bool make_exhibit(struct gallery *gallery, guint index, int64_t *wrong_ns, GError **error)
{
    struct exhibit *exhibit = exhibit_at(gallery->classics, index);
    bool is_cure = exhibit->kind != EXHIBIT_FAILURE;
    struct run run = {0};
    struct diagram *picture = NULL;
    bool ok = run_exhibit(gallery, exhibit, is_cure ? VERDICT_HOLDS : VERDICT_VIOLATED, &run, error);
    if (ok && is_cure) {
        picture = cure_picture(exhibit, run.record, *wrong_ns, error);
        ok = picture != NULL;
        gallery->is_untrue = !ok;
    }
    if (ok) {
        g_autofree char *navigation = index_navigation(gallery->classics, index);
        struct page_focus focus;
        if (is_cure) {
            page_focus_init_with(&focus, picture, exhibit->kind == EXHIBIT_CURE ? *wrong_ns : 0);
        } else {
            page_focus_init(&focus, run.record, verdict_named(run.record, exhibit->guarantee));
            *wrong_ns = focus.opens_ns;
        }
        if (gallery->folder != NULL) {
            make_page(exhibit, &run, &focus, navigation);
        }
        make_picture(exhibit, &run, &focus);
        page_focus_clear(&focus);
    } else {
        g_prefix_error(error, "%s/gallery.ini: [%s]: ", gallery->library, exhibit->name);
    }
    diagnosis_free(run.diagnosis);
    g_clear_pointer(&run.scenario, scenario_free);
    g_clear_pointer(&run.record, record_free);
    g_clear_pointer(&run.states, node_states_free);
    g_free(run.command);
    return ok;
}

static bool make_pages(struct gallery *gallery, GError **error)
{
    int64_t wrong_ns = 0;
    for (guint i = 0; i < gallery->classics->len; i++) {
        if (!make_exhibit(gallery, i, &wrong_ns, error)) {
            return false;
        }
    }
    return true;
}

/* ---- the files ---- */

/* Without `staged` it only checks that the page may be written. */
static bool put_page(const struct gallery *gallery, struct output_folder *staged, const char *name, const char *text,
                     GError **error)
{
    g_autofree char *file = g_strconcat(name, ".html", NULL);
    g_autofree char *path = g_build_filename(gallery->folder, file, NULL);
    return staged == NULL ? output_check(path, OUTPUT_PAGE, error)
                          : output_folder_write(staged, file, OUTPUT_PAGE, text, error);
}

static bool put_pages(const struct gallery *gallery, struct output_folder *staged, const char *index, GError **error)
{
    for (guint i = 0; i < gallery->classics->len; i++) {
        const struct exhibit *exhibit = exhibit_at(gallery->classics, i);
        if (!put_page(gallery, staged, exhibit->name, exhibit->page, error)) {
            return false;
        }
    }
    return put_page(gallery, staged, "index", index, error);
}

static bool fill_folder(struct gallery *gallery, GError **error)
{
    if (!output_folder_make(gallery->folder, error) || !put_pages(gallery, NULL, NULL, error) ||
        !make_pages(gallery, error)) {
        return false;
    }
    if (!lost_nothing(error)) { /* a page lacks its causes */
        return false;
    }
    g_autofree char *index = index_page(gallery->classics);
    struct output_folder *staged = output_folder_begin(gallery->folder, error);
    return staged != NULL && output_folder_end(staged, put_pages(gallery, staged, index, error), error);
}

static GArray *read_list(char **library, GError **error)
{
    g_autofree char *list = installed_path(LIST);
    if (list == NULL) {
        g_set_error_literal(error, USAGE_ERROR, 0, "the list " LIST " is missing; install zksim again");
        return NULL;
    }
    *library = g_path_get_dirname(list);
    return classics_read(list, error);
}

GArray *gallery_draw(char **library, GError **error)
{
    g_autoptr(GArray) classics = read_list(library, error);
    struct gallery gallery = {.library = *library, .classics = classics};
    return classics != NULL && make_pages(&gallery, error) ? g_steal_pointer(&classics) : NULL;
}

int gallery_write(const char *folder)
{
    GError *error = NULL;
    g_autofree char *library = NULL;
    g_autoptr(GArray) classics = read_list(&library, &error);
    struct gallery gallery = {folder, library, classics, false};
    if (classics == NULL || !fill_folder(&gallery, &error)) {
        int status = command_fail(error);
        return gallery.is_untrue ? STATUS_BROKEN : status;
    }
    g_autofree char *index = g_build_filename(folder, "index.html", NULL);
    g_autofree char *said = g_strdup_printf("%u HTML reports and their index: %s\n", classics->len, index);
    command_print(said);
    return STATUS_AS_EXPECTED;
}
