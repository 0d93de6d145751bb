/* A worker's answer has a line of its own notes, and then the sweep's line for each jar that ran. */
#include "checker/campaign/guard/jars.h"

#include "checker/campaign/sweep/sweep_worker.h"
#include "sim/apache/jvm.h"
#include "sim/text/json.h"

/* A run with so many events and observations takes about three CPU seconds with a jar. */
#define EVENTS_MOST 30000U
#define EVENTS_OF_STORM (20 * EVENTS_MOST)

enum jar_note { JAR_UNFIT_HOOK, JAR_EXPECTS_VIOLATION, JAR_REACHED_LINE, JAR_TOO_LONG, JAR_CPU_MS };

/* Returns NULL if the run has no result. */
static GArray *failures_of(const struct guard_jars *jars, const struct guard_target *target, const command_answer *run)
{
    if (run->run.error != NULL) {
        return NULL;
    }
    GArray *failures = g_array_new(FALSE, FALSE, sizeof(struct jar_failure));
    for (guint i = 0; i < run->findings->len; i++) {
        const struct answered_finding *found = &g_array_index(run->findings, struct answered_finding, i);
        if (!guard_is_fitted(target, found->subject, found->is_of_rule)) {
            const struct jar_failure failure = jar_failure_of(jars, found->signature, found->subject, found->headline);
            g_array_insert_val(failures, found->is_main ? 0 : failures->len, failure);
        }
    }
    /* Some expectations have no finding, such as `expect observed`.  A violation that is expected may be mended. */
    bool is_unmet = run->findings->len == 0 && run->outcome.failure != NULL && !target->is_of_library;
    for (guint i = 0; i < run->notes->len; i++) {
        is_unmet &= g_array_index(run->notes, struct answered_note, i).kind != JAR_EXPECTS_VIOLATION;
    }
    if (is_unmet) {
        const struct jar_failure failure = jar_failure_of(jars, run->outcome.failure, NULL, run->outcome.failure);
        g_array_append_val(failures, failure);
    }
    return failures;
}

/* ---- in the worker ---- */

/* zksim's own server tells that in a fraction of the time. */
static bool is_too_long(const struct guard_target *target, uint64_t seed)
{
    const struct run_options run = {.without_flaws = target->removes_flaws};
    g_autoptr(owned_scenario) scenario = run_load_scenario(target->path, seed, &run, NULL);
    g_autoptr(owned_record) record = record_new();
    const struct simulation_options options = {.seed = seed, .events_most = EVENTS_MOST};
    return scenario != NULL && simulation_run(scenario, &options, record, NULL) && !record->run.finished;
}

static void note_run(const struct scenario *scenario, const struct record *record, GString *out)
{
    if (scenario_expects_violation(scenario)) {
        answer_write_note(out, JAR_EXPECTS_VIOLATION, NULL, 0);
    }
    for (guint i = 0; i < record->warnings->len; i++) {
        if (record_warning_at(record, i)->kind == WARNING_UNFIT_HOOK) {
            g_autofree char *text = record_copy(record, record_warning_at(record, i)->text);
            answer_write_note(out, JAR_UNFIT_HOOK, text, 0);
        }
    }
}

static void run_side(const struct guard_jars *jars, guint side, const struct guard_target *target, uint64_t seed,
                     GString *lines)
{
    struct run_options options = jars->options[side];
    options.without_flaws = target->removes_flaws;
    const struct sweep_job job = {(char *[]){target->path, NULL}, 1, &options,
                                  .events_most = target->is_of_library ? EVENTS_OF_STORM : 0, .note = note_run};
    g_autoptr(owned_record) record = record_new();
    struct sweep_answer *answer = sweep_worker_run(&job, &(struct campaign_task){.seed = seed}, record);
    g_string_append(lines, answer->texts[SWEEP_TEXT_ANSWER]->str);
    sweep_answer_free(answer);
}

static bool may_be_suspect(const struct guard_jars *jars, const struct guard_target *target, const char *line)
{
    g_autoptr(command_answer) run = answer_decode(line);
    g_autoptr(GArray) failures = failures_of(jars, target, run);
    bool may = failures == NULL;
    for (guint i = 0; !may && i < failures->len; i++) {
        may = target->part != PART_CHAOS ||
              !jars_share_bug(jars, g_array_index(failures, struct jar_failure, i).signature);
    }
    return may;
}

/* If the JVM has failed, the run says so too. */
static void note_reached(const struct guard_jars *jars, GString *out)
{
    g_autoptr(GArray) lines = apache_jar_changes(jar_path(jars, CHANGED), jar_path(jars, BASE));
    g_free(apache_take_problem());
    for (guint i = 0; out != NULL && lines != NULL && i < lines->len; i++) {
        if (g_array_index(lines, struct changed_line, i).has_run) {
            answer_write_note(out, JAR_REACHED_LINE, NULL, i);
        }
    }
}

void jar_runs_make(const struct guard_jars *jars, const struct guard_target *target, uint64_t seed, bool wants_both,
                   GString *answer)
{
    double before = budget_cpu_seconds_so_far() + jvm_cpu_seconds();
    g_autoptr(GString) lines = g_string_new(NULL);
    json_object(answer, NULL);
    json_array(answer, "notes");
    if (target->is_of_library && is_too_long(target, seed)) {
        answer_write_note(answer, JAR_TOO_LONG, NULL, 0);
    } else {
        if (!jvm_runs()) { /* A new one has to know the changed lines before it loads their classes. */
            note_reached(jars, NULL);
        }
        run_side(jars, CHANGED, target, seed, lines);
        note_reached(jars, answer);
        if (wants_both || may_be_suspect(jars, target, lines->str)) {
            run_side(jars, BASE, target, seed, lines);
        }
    }
    double seconds = MAX(budget_cpu_seconds_so_far() + jvm_cpu_seconds() - before, 0);
    answer_write_note(answer, JAR_CPU_MS, NULL, (int64_t)(seconds * 1000));
    json_array_end(answer);
    json_line_end(answer);
    g_string_append(answer, lines->str);
}

/* ---- in its parent ---- */

static command_answer *read_line(const char *line, struct jar_runs *runs)
{
    command_answer *answer = answer_decode(line);
    for (guint i = 0; i < answer->notes->len; i++) {
        const struct answered_note *note = &g_array_index(answer->notes, struct answered_note, i);
        if (note->kind == JAR_UNFIT_HOOK) {
            g_ptr_array_add(runs->unfit_hooks, note->text);
        } else if (note->kind == JAR_REACHED_LINE) {
            g_array_append_vals(runs->reached, &(guint){(guint)note->value}, 1);
        }
        runs->is_too_long |= note->kind == JAR_TOO_LONG;
        runs->cpu_seconds += note->kind == JAR_CPU_MS ? (double)note->value / 1000 : 0;
    }
    return answer;
}

struct jar_runs jar_runs_read(const struct guard_jars *jars, const struct guard_target *target, uint64_t seed,
                              const GString *answer)
{
    struct jar_runs runs = {
        .seed = seed, .reached = g_array_new(FALSE, FALSE, sizeof(guint)), .unfit_hooks = g_ptr_array_new()};
    g_auto(GStrv) lines = g_strsplit(answer->str, "\n", -1);
    answer_free(read_line(lines[0], &runs));
    for (guint i = 1; *lines[i] != '\0'; i++) {
        guint side = i == 1 ? CHANGED : BASE;
        const command_answer *run = runs.answers[side] = read_line(lines[i], &runs);
        runs.errors[side] = run->run.error;
        runs.is_refused |= run->run.is_refused;
        runs.failures[side] = failures_of(jars, target, run);
    }
    return runs;
}

void jar_runs_clear(struct jar_runs *runs)
{
    for (guint side = 0; side < SIDE_COUNT; side++) {
        g_clear_pointer(&runs->failures[side], g_array_unref);
        g_clear_pointer(&runs->answers[side], answer_free);
    }
    g_clear_pointer(&runs->reached, g_array_unref);
    g_clear_pointer(&runs->unfit_hooks, g_ptr_array_unref);
}
