#include "checker/campaign/guard/jars.h"

#include "checker/expect/expect.h"
#include "checker/expect/repeatable.h"
#include "checker/shrink/signature.h"
#include "sim/apache/jvm.h"
#include "sim/text/json.h"
#include "sim/text/json_read.h"

/* A run with so many events and observations takes about three CPU seconds with a jar. */
#define EVENTS_MOST 30000U
#define EVENTS_OF_STORM (20 * EVENTS_MOST)

static const char *const side_names[SIDE_COUNT] = {"base", "new"};

/* ---- in the worker ---- */

static struct scenario *load(const struct guard_jars *jars, const struct guard_target *target, uint64_t seed,
                             GError **error)
{
    struct run_options options = jars->options[BASE];
    options.without_flaws = target->removes_flaws;
    return run_load_scenario(target->path, seed, &options, error);
}

/* zksim's own server tells that in a fraction of the time. */
static bool is_too_long(const struct scenario *scenario, uint64_t seed)
{
    struct record *record = record_new();
    const struct simulation_options options = {.seed = seed, .level = RECORD_OPS, .events_most = EVENTS_MOST};
    bool is = simulation_run(scenario, &options, record, NULL) && !record->run.finished;
    record_free(record);
    return is;
}

static void add_failure(const char *signature, const char *subject, const char *headline, GString *answer)
{
    json_object(answer, NULL);
    json_string(answer, "signature", signature);
    json_string(answer, "subject", subject);
    json_string(answer, "headline", headline);
    json_object_end(answer);
}

/* Some expectations have no finding, such as `expect observed`.  A violation that is expected may be mended. */
static bool add_unmet(const struct scenario *scenario, const struct record *record, GString *answer)
{
    struct check_outcome outcome = {0};
    bool is_unmet = !guard_expects_violation(scenario) && !judge(scenario, record, &outcome) && outcome.failure != NULL;
    if (is_unmet) {
        add_failure(outcome.failure, NULL, outcome.failure, answer);
    }
    outcome_clear(&outcome);
    return is_unmet;
}

/* Returns whether one of them may be a suspect. */
static bool add_failures(const struct guard_jars *jars, const struct guard_target *target,
                         const struct scenario *scenario, const struct record *record, GString *answer)
{
    const struct finding *main = main_finding(record, NULL);
    bool may_be_suspect = false;
    json_array(answer, "failures");
    for (guint i = 0; main != NULL && i <= record->findings->len; i++) {
        const struct finding *finding = i == 0 ? main : record->findings->pdata[i - 1];
        bool is_fitted = guard_is_fitted(target, finding_subject(finding), finding->rule != NULL);
        if ((i == 0 || finding != main) && !is_fitted) {
            g_autofree char *signature = signature_of_finding(finding);
            may_be_suspect |= target->part != PART_CHAOS || !jars_share_bug(jars, signature);
            add_failure(signature, finding_subject(finding), finding_headline(finding), answer);
        }
    }
    may_be_suspect |= main == NULL && !target->is_of_library && add_unmet(scenario, record, answer);
    json_array_end(answer);
    return may_be_suspect;
}

static void add_checks(const struct record *record, GString *answer)
{
    bool has_checked = false;
    for (guint i = 0; i < record->verdicts->len; i++) {
        has_checked |= g_array_index(record->verdicts, struct verdict_row, i).checked > 0;
    }
    json_bool(answer, "checked", has_checked);
    json_array(answer, "unfit_hooks");
    for (guint i = 0; i < record->warnings->len; i++) {
        struct bytes text = record_octets(record, g_array_index(record->warnings, struct warning_row, i).text);
        if (record_warning_at(record, i)->kind == WARNING_UNFIT_HOOK) {
            json_bytes(answer, NULL, text.data, bytes_size(text));
        }
    }
    json_array_end(answer);
    g_autoptr(GPtrArray) policies = policies_of_run(record);
    policies_json(answer, policies);
}

/* Returns whether the other jar has to run too. */
static bool run_side(const struct guard_jars *jars, guint side, const struct guard_target *target, uint64_t seed,
                     GString *answer)
{
    g_autoptr(GError) error = NULL;
    struct scenario *scenario = load(jars, target, seed, &error);
    struct record *record = record_new();
    const struct simulation_options options = {.seed = seed,
                                               .level = RECORD_OPS,
                                               .settings = &jars->options[side].settings,
                                               .events_most = target->is_of_library ? EVENTS_OF_STORM : 0};
    bool needs_other = true;
    json_object(answer, side_names[side]);
    if (scenario == NULL || !repeatable_run(scenario, &options, record, &error)) {
        json_string(answer, "error", error->message);
        json_bool(answer, "refused",
                  scenario == NULL || g_error_matches(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO));
    } else if (!record->run.finished) {
        json_string(answer, "error", "the run has over twenty times the events that zksim's server needs");
    } else {
        needs_other = add_failures(jars, target, scenario, record, answer);
        add_checks(record, answer);
    }
    json_object_end(answer);
    record_free(record);
    scenario_free(scenario);
    return needs_other;
}

/* If the JVM has failed, the run says so too. */
static void add_reached(const struct guard_jars *jars, GString *answer)
{
    g_autoptr(GArray) lines = apache_jar_changes(jar_path(jars, CHANGED), jar_path(jars, BASE));
    g_free(apache_take_problem());
    json_array(answer, "reached");
    for (guint i = 0; lines != NULL && i < lines->len; i++) {
        if (g_array_index(lines, struct changed_line, i).has_run) {
            json_uint(answer, NULL, i);
        }
    }
    json_array_end(answer);
}

void jar_runs_make(const struct guard_jars *jars, const struct guard_target *target, uint64_t seed, bool wants_both,
                   GString *answer)
{
    double before = budget_cpu_seconds_so_far() + jvm_cpu_seconds();
    struct scenario *scenario = target->is_of_library ? load(jars, target, seed, NULL) : NULL;
    json_object(answer, NULL);
    if (scenario != NULL && is_too_long(scenario, seed)) {
        json_bool(answer, "too_long", true);
    } else {
        if (!jvm_runs()) { /* A new one has to know the changed lines before it loads their classes. */
            g_autoptr(GString) none = g_string_new(NULL);
            add_reached(jars, none);
        }
        bool needs_base = run_side(jars, CHANGED, target, seed, answer);
        add_reached(jars, answer);
        if (wants_both || needs_base) {
            run_side(jars, BASE, target, seed, answer);
        }
    }
    scenario_free(scenario);
    json_double(answer, "cpu_seconds", "%.3f", MAX(budget_cpu_seconds_so_far() + jvm_cpu_seconds() - before, 0));
    json_object_end(answer);
}

/* ---- in its parent ---- */

static GArray *read_failures(const struct guard_jars *jars, struct bytes array)
{
    GArray *failures = g_array_new(FALSE, FALSE, sizeof(struct jar_failure));
    for (struct json_item item = {0}; json_next(array, &item);) {
        g_autofree char *signature = json_get_text(item.value, "signature");
        g_autofree char *subject = json_get_text(item.value, "subject");
        g_autofree char *headline = json_get_text(item.value, "headline");
        const struct jar_failure failure = jar_failure_of(jars, signature, subject, headline);
        g_array_append_val(failures, failure);
    }
    return failures;
}

struct jar_runs jar_runs_read(const struct guard_jars *jars, uint64_t seed, const GString *answer)
{
    g_autoptr(GString) buffer = g_string_new(NULL);
    struct bytes json = json_parse(answer->str, answer->len, buffer), reached = json_member(json, "reached");
    struct jar_runs runs = {.seed = seed,
                            .reached = g_array_new(FALSE, FALSE, sizeof(guint)),
                            .unfit_hooks = g_ptr_array_new_with_free_func(g_free),
                            .policies = policies_new(),
                            .is_too_long = json_get_bool(json, "too_long"),
                            .has_checked = json_get_bool(json_member(json, side_names[CHANGED]), "checked")};
    json_read_double(json_member(json, "cpu_seconds"), &runs.cpu_seconds);
    policies_read(json_member(json, side_names[CHANGED]), runs.policies);
    for (guint side = 0; side < SIDE_COUNT; side++) {
        struct bytes run = json_member(json, side_names[side]), failures = json_member(run, "failures");
        runs.errors[side] = json_get_text(run, "error");
        runs.is_refused |= json_get_bool(run, "refused");
        runs.failures[side] = failures.data == NULL ? NULL : read_failures(jars, failures);
        for (struct json_item hook = {0}; json_next(json_member(run, "unfit_hooks"), &hook);) {
            g_ptr_array_add(runs.unfit_hooks, json_copy_text(hook.value));
        }
    }
    uint64_t index;
    for (struct json_item line = {0}; json_next(reached, &line) && json_read_uint(line.value, &index);) {
        g_array_append_vals(runs.reached, &(guint){(guint)index}, 1);
    }
    return runs;
}

void jar_runs_clear(struct jar_runs *runs)
{
    for (guint side = 0; side < SIDE_COUNT; side++) {
        g_clear_pointer(&runs->failures[side], g_array_unref);
        g_free(runs->errors[side]);
    }
    g_clear_pointer(&runs->reached, g_array_unref);
    g_clear_pointer(&runs->unfit_hooks, g_ptr_array_unref);
    g_clear_pointer(&runs->policies, g_ptr_array_unref);
}
