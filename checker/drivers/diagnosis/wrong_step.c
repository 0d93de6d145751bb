#include "checker/drivers/diagnosis/wrong_step.h"

#include <string.h>

#include "checker/drivers/diagnosis/needed_bugs.h"
#include "checker/drivers/shrink/signature.h"
#include "checker/passes/check_all.h"
#include "protocol/recipes/recipe.h"
#include "sim/base/host/child.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/lost.h"
#include "sim/clients/workload_recipe.h"
#include "sim/record/queries.h"

#define RERUN_CPU_SECONDS 30U
#define RERUNS_LEAST 5U
#define OTHER_SEEDS 3U
#define NO_STEP UINT64_MAX

struct search {
    const struct scenario *scenario;
    struct simulation_options options;
    const struct record *failing;
    struct signature signature;
    int64_t harm_ns;

    /* The correct run lacks these flaws and mistakes, and has these workloads. */
    struct flaws flaws;
    uint64_t mistakes;
    GArray *workloads; /* NULL: the scenario's */
};

/* ---- reruns ---- */

enum ending { RERUN_DIED, RERUN_FAILS, RERUN_IS_CURED };

struct rerun {
    const struct search *search;
    bool is_correct; /* from the start; otherwise `repair` says from when on */
    struct repair repair;
    enum ending ending;
    uint64_t digest;
    guint exits;
};

static struct rerun repaired_from(const struct search *search, uint64_t step)
{
    return (struct rerun){search, .repair = {.flaws = search->flaws,
                                             .mistakes = search->mistakes,
                                             .workloads = search->workloads,
                                             .from_step = step}};
}

static struct record *perform(struct rerun *rerun, enum record_level level)
{
    const struct search *search = rerun->search;
    struct simulation_options options = search->options;
    struct scenario scenario = *search->scenario;
    options.level = level;
    if (rerun->is_correct) {
        scenario.plugins.mistakes &= ~search->mistakes;
        scenario.workloads = search->workloads != NULL ? search->workloads : scenario.workloads;
        flaws_add(&options.repaired, &search->flaws);
    } else {
        options.gate = repair_gate;
        options.gate_self = &rerun->repair;
    }
    struct record *record = record_new();
    if (!simulation_run(&scenario, &options, record, NULL)) {
        g_clear_pointer(&record, record_free);
    }
    return record;
}

static guint count_exits(const struct record *record)
{
    guint exits = 0;
    EACH_FAULT (row, record, KINDS(FAULT_EXIT), ANY_NODE, ANY_TIME) {
        exits++;
    }
    return exits;
}

static void judge_in_child(void *data)
{
    struct rerun *rerun = data;
    struct record *record = perform(rerun, RECORD_OPS);
    if (record != NULL) {
        check_all(record);
        rerun->ending =
            finding_with_signature(record, &rerun->search->signature) != NULL ? RERUN_FAILS : RERUN_IS_CURED;
        rerun->digest = record->run.digest;
        rerun->exits = count_exits(record);
    }
}

/* Only a rerun that has survived this may be performed in this process. */
static struct rerun judged(struct rerun rerun)
{
    const struct child_options options = {
        .limits.cpu_seconds = RERUN_CPU_SECONDS, .output = CHILD_DISCARDS, .errors = CHILD_DISCARDS};
    if (interrupt_came() == 0 && lost_reason() == NULL) {
        g_autoptr(child_process) child = child_call(judge_in_child, &rerun, sizeof rerun, &options);
        lost_note(child, "a rerun");
    }
    return rerun;
}

/* ---- the decisive step ---- */

/* A repaired node may notice the damage and exit.  That avoids the violation, but the wrong step was earlier. */
static enum ending ending_from(const struct search *search, uint64_t step, guint exits_most)
{
    struct rerun rerun = judged(repaired_from(search, step));
    return rerun.ending == RERUN_IS_CURED && rerun.exits > exits_most ? RERUN_FAILS : rerun.ending;
}

/* Returns a step from which a repair cures the run, and from whose successor it does not; or NO_STEP.  A rerun may die
 * of a harmless state that only the flaw knows, so the first pass searches on behind such a one. */
static uint64_t bisect(const struct search *search, const struct rerun *whole)
{
    struct rerun first = judged(repaired_from(search, 0));
    if (first.ending != RERUN_IS_CURED) {
        return NO_STEP;
    }
    uint64_t cured = 0, late = whole->repair.steps;
    for (bool skips_deaths = true; late - cured > 1; skips_deaths = false) {
        for (uint64_t early = cured; late - early > 1;) {
            uint64_t middle = early + (late - early) / 2;
            enum ending ending = ending_from(search, middle, MAX(first.exits, whole->exits));
            cured = ending == RERUN_IS_CURED ? middle : cured;
            if (ending == RERUN_IS_CURED || (ending == RERUN_DIED && skips_deaths)) {
                early = middle;
            } else {
                late = middle;
            }
        }
    }
    return cured;
}

/* If whole reruns cost too much, the violation may show in their beginning. */
static uint64_t decisive_number(const struct search *search, uint64_t effort)
{
    const struct run_info *run = &search->failing->run;
    struct rerun whole = judged(repaired_from(search, NO_STEP));
    if (whole.digest != run->digest) {
        return NO_STEP;
    }
    struct search cut = *search;
    uint64_t affordable = effort / g_bit_storage(run->events);
    if (run->events > affordable) {
        cut.options.events_most = affordable + 1;
        whole = judged(repaired_from(&cut, NO_STEP));
    }
    uint64_t number = whole.ending == RERUN_FAILS ? bisect(&cut, &whole) : NO_STEP;
    return number != NO_STEP && judged(repaired_from(search, number)).ending == RERUN_IS_CURED ? number : NO_STEP;
}

static void drop_output(struct noted_step *noted, uint32_t index)
{
    noted->output_count--;
    memmove(&noted->outputs[index], &noted->outputs[index + 1], (noted->output_count - index) * sizeof *noted->outputs);
}

static void drop_common_outputs(struct noted_step *one, struct noted_step *other)
{
    for (uint32_t i = one->output_count; i-- > 0;) {
        for (uint32_t k = 0; k < other->output_count; k++) {
            if (memcmp(&one->outputs[i], &other->outputs[k], sizeof *one->outputs) == 0) {
                drop_output(one, i);
                drop_output(other, k);
                break;
            }
        }
    }
}

static bool find_decisive(const struct search *search, uint64_t effort, struct wrong_step *step)
{
    uint64_t number = decisive_number(search, effort);
    if (number == NO_STEP) {
        return false;
    }
    struct rerun failing = judged((struct rerun){search, .repair.from_step = number});
    struct rerun correct = repaired_from(search, number);
    step->correct = failing.ending == RERUN_FAILS ? perform(&correct, RECORD_MESSAGES) : NULL;
    if (step->correct == NULL) {
        return false;
    }
    struct noted_step *noted = step->noted;
    noted[FAILING] = failing.repair.noted;
    noted[CORRECT] = correct.repair.noted;
    drop_common_outputs(&noted[FAILING], &noted[CORRECT]);
    step->divergence = divergence_at(search->failing, step->correct, noted->node, noted->time_ns);
    if (!divergence_is_visible(step->divergence) && noted[FAILING].output_count + noted[CORRECT].output_count == 0) {
        step->effect = divergence_find(search->failing, step->correct, search->harm_ns);
    } else if (step->divergence->runs[FAILING].outputs->len == 0 &&
               step->divergence->runs[CORRECT].elsewhere_ns != RECORD_NEVER) {
        step->effect = divergence_in_messages(search->failing, step->correct, noted->node, search->harm_ns);
        step->is_late = step->effect != NULL;
    }
    return true;
}

/* ---- the correct run ---- */

static bool is_cured_from_start(const struct search *search)
{
    return judged((struct rerun){search, .is_correct = true}).ending == RERUN_IS_CURED;
}

/* Any change may end a violation by luck.  Then it comes back with other seeds. */
static bool is_confirmed(const struct search *search)
{
    struct search other = *search;
    for (unsigned i = 0; i <= OTHER_SEEDS; i++, other.options.seed++) {
        if (!is_cured_from_start(&other)) {
            return false;
        }
        other.flaws = simulation_flaws(search->scenario, &search->options); /* other seeds may meet other bugs */
    }
    return true;
}

/* Most variants are mistakes in the default.  These are the exceptions, each with its correct form. */
static uint32_t correct_variant(const struct workload_setting *workload, const char *const *names)
{
    static const char *const pairs[][2] = {
        {"naive-shared", "shared"}, {"naive-revocable", "revocable"}, {"plain", "sync"}};
    const char *own = names[workload->variant];
    for (size_t k = 0; k < ARRAY_LENGTH(pairs); k++) {
        bool is_of_pair = g_str_equal(own, pairs[k][0]) || g_str_equal(own, pairs[k][1]);
        for (uint32_t i = 0; is_of_pair && names[i] != NULL; i++) {
            if (g_str_equal(names[i], pairs[k][1])) {
                return i;
            }
        }
    }
    return workload_default_variant(workload->kind);
}

static void correct_recipes(GArray *workloads, GString *words)
{
    for (guint i = 0; i < workloads->len; i++) {
        struct workload_setting *workload = &g_array_index(workloads, struct workload_setting, i);
        const struct workload_info *info = workload_info(workload->kind);
        uint32_t variant = info->recipe == NULL ? 0 : correct_variant(workload, info->recipe->variants);
        if (info->recipe != NULL && variant != workload->variant) {
            g_string_append_printf(words, "%s the variant %s of %s (compared with %s)", words->len > 0 ? " or" : "",
                                   info->recipe->variants[workload->variant], info->name,
                                   info->recipe->variants[variant]);
            workload->variant = variant;
        }
    }
}

/* Keeps only the mistakes without which the violation goes away. */
static void narrow_mistakes(struct search *search)
{
    for (uint64_t rest = search->mistakes; rest != 0; rest &= rest - 1) {
        uint64_t before = search->mistakes;
        search->mistakes &= ~(rest & ~(rest - 1));
        if ((search->mistakes == 0 && flaws_are_off(&search->flaws)) || !is_confirmed(search)) {
            search->mistakes = before;
        }
    }
}

/* Tries the flaws first, and then the variants of recipes.  Returns whether the violation needs either. */
static bool choose_correct_run(struct search *search, struct wrong_step *step)
{
    GString *own = g_string_new(NULL);
    bool is_of_flaws = (search->mistakes != 0 || !flaws_are_off(&search->flaws)) && is_confirmed(search);
    if (is_of_flaws) {
        narrow_mistakes(search);
        struct scenario_plugins named = search->scenario->plugins;
        named.mistakes = search->mistakes;
        scenario_plugins_print_mistakes(&named, " or ", own);
    } else {
        search->flaws = (struct flaws){0};
        search->mistakes = 0;
        search->workloads = g_array_copy(search->scenario->workloads);
        correct_recipes(search->workloads, own);
    }
    step->flaws = search->flaws;
    step->own_flaws = g_strchug(g_string_free(own, FALSE));
    return is_of_flaws || (*step->own_flaws != '\0' && is_confirmed(search));
}

static void find_step(const struct search *search, uint64_t effort, struct wrong_step *step)
{
    bool can_repair = search->mistakes == 0 || !program_is_external(search->scenario->plugins.program);
    step->is_decisive = can_repair && find_decisive(search, effort, step);
    if (!step->is_decisive) {
        step->correct = perform(&(struct rerun){search, .is_correct = true}, RECORD_MESSAGES);
        step->divergence =
            step->correct == NULL ? NULL : divergence_find(search->failing, step->correct, search->harm_ns);
    }
}

struct wrong_step *wrong_step_find(const struct scenario *scenario, const struct run_options *options,
                                   const struct finding *finding, uint64_t effort)
{
    if (finding->record->run.events > effort / RERUNS_LEAST) {
        return NULL;
    }
    struct search search = {
        .scenario = scenario,
        .options = run_simulation_options(options, finding->record->run.seed, RECORD_OPS),
        .failing = finding->record,
        .signature = finding_signature(finding),
        .flaws = cause_narrow(scenario, options, finding, effort),
        .mistakes = scenario->plugins.mistakes,
    };
    int64_t from_ns;
    finding_window(finding, &from_ns, &search.harm_ns);
    struct wrong_step *step = g_new0(struct wrong_step, 1);
    if (choose_correct_run(&search, step)) {
        find_step(&search, effort, step);
    }
    g_clear_pointer(&search.workloads, g_array_unref);
    if (step->divergence == NULL || step->divergence->is_timing) {
        wrong_step_free(step);
        return NULL;
    }
    const struct divergence *shown = step->is_late ? step->effect : step->divergence;
    step->node = shown->node;
    step->time_ns = shown->runs[FAILING].time_ns;
    step->seq = shown->seq;
    return step;
}

void wrong_step_free(struct wrong_step *step)
{
    if (step != NULL) {
        divergence_free(step->divergence);
        divergence_free(step->effect);
        record_free(step->correct);
        g_free(step->own_flaws);
        g_free(step);
    }
}
