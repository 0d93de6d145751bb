/* A test that tries all orders of events: `zksim explore` searches, and `zksim replay` tells what it found.
 *
 * The scenario bounds the search by states or steps, which are the same on every machine.  A solution with many states
 * gets less far, so random walks then take as many steps again. */

#include "checker/drivers/campaign/answer.h"
#include "checker/drivers/labs/lab.h"
#include "checker/explore/monitors/monitor.h"
#include "sim/base/host/installed.h"
#include "sim/base/host/scratch.h"
#include "sim/base/text/shell_word.h"

#define STATES_OF_WALKS "100000000" /* so that only their steps end them */

enum { CODE_DIED, CODE_REFUSED }; /* codes of USAGE_ERROR */

/* A student's nodes can use up the memory, but they can neither kill the search nor fill the disk. */
static bool is_machines_fault(const struct child *child)
{
    return child->end != CHILD_NO_MEMORY &&
           (child_machine_failed(child) || child->end == CHILD_NOT_EXECUTABLE || child->status == STATUS_MACHINE);
}

/* What the command prints, in a new string; "" if it has used up its CPU seconds, where 0 is no limit.  NULL with an
 * error when it could not do its work. */
static char *output_of(const char *const *arguments, unsigned seconds, GError **error)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_autofree char *program = installed_program();
    g_strv_builder_add(words, program);
    for (; *arguments != NULL; arguments++) {
        g_strv_builder_add(words, *arguments);
    }
    g_auto(GStrv) command = g_strv_builder_end(words);
    const struct child_options options = {
        .limits = {.cpu_seconds = seconds}, .output = CHILD_CAPTURES, .errors = CHILD_CAPTURES, .is_zksim = true};
    g_autoptr(child_process) child = child_run((const char *const *)command, &options);
    const char *said = g_strchomp(child->errors->str);
    if (seconds > 0 && child->end == CHILD_OVER_CPU) {
        return g_strdup("");
    }
    if (is_machines_fault(child)) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE, "the search has no result: %s",
                    *said == '\0' ? child->reason : said);
        return NULL;
    }
    if (child->status > STATUS_BROKEN || child->output->len == 0) {
        const bool is_refused = child->end == CHILD_EXITED && child->status == STATUS_USAGE;
        g_set_error_literal(error, USAGE_ERROR, is_refused ? CODE_REFUSED : CODE_DIED,
                            *said == '\0' ? "the search died" : said);
        return NULL;
    }
    return g_strdup(child->output->str);
}

struct search {
    const struct lab_part *part;
    const struct scenario *scenario;
    char *schedule; /* where a counterexample goes */
    uint64_t seed;
    uint64_t walk_steps; /* 0: the search is exhaustive */
};

/* Returns the words after `explore` that decide what is searched.  A grade is that of the search which the test
 * describes, whatever else `explore` could add. */
static char **options_of(const struct search *search)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_autofree char *seed = g_strdup_printf("--seed=%" G_GUINT64_FORMAT, search->seed);
    g_autofree char *steps = g_strdup_printf("--steps=%" G_GUINT64_FORMAT, search->walk_steps);
    g_strv_builder_add_many(words, "--search=states", "--broadcasts=atomic", seed, NULL);
    if (search->walk_steps > 0) {
        g_strv_builder_add_many(words, "--order=walk", "--walks=0", "--states=" STATES_OF_WALKS, steps, NULL);
    }
    return g_strv_builder_end(words);
}

/* NULL with an error.  The answer is empty if the search has used up its time. */
static command_answer *explore(const struct search *search, GError **error)
{
    /* `explore time` is time on the wall, which a busy machine uses up.  So it becomes a limit of CPU time. */
    unsigned seconds = (unsigned)MIN((search->scenario->explore.time_ns + NS_PER_SECOND - 1) / NS_PER_SECOND, UINT_MAX);
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_auto(GStrv) options = options_of(search);
    g_strv_builder_add_many(words, "explore", search->part->scenario, "--format", "json", "-o", search->schedule,
                            seconds == 0 ? NULL : "--time=720h", NULL);
    for (char **option = options; *option != NULL; option++) {
        g_strv_builder_add(words, *option);
    }
    g_auto(GStrv) command = g_strv_builder_end(words);
    g_autofree char *json = output_of((const char *const *)command, seconds, error);
    g_autoptr(command_answer) answer = json == NULL ? NULL : answer_decode(json);
    if (answer != NULL && answer->explore.loses_identity) {
        g_set_error_literal(error, USAGE_ERROR, CODE_REFUSED, "a saved state may change the result of 'is' or id()");
        return NULL;
    }
    return g_steal_pointer(&answer);
}

static bool tell(const struct search *search, const command_answer *answer, struct lab_result *result, GError **error)
{
    const char *schedule = search->schedule;
    g_autofree char *story = output_of((const char *const[]){"replay", schedule, "--story", NULL}, 0, error);
    if (story == NULL) {
        return false;
    }
    GString *why = g_string_new(NULL);
    if (search->scenario->title != NULL && *search->scenario->title != '\0') {
        g_string_printf(why, "The scenario: %s\n\n", search->scenario->title);
    }
    g_string_append(why, story);
    g_string_append(why, "\nTo see it again, in the folder of your file:\n  zksim explore");
    shell_add_path(why, search->part->scenario);
    g_auto(GStrv) options = options_of(search);
    for (char **option = options; *option != NULL; option++) {
        shell_add_word(why, *option);
    }
    g_string_append(why, " -o found.schedule\n  zksim replay found.schedule\n");
    result->why = g_string_free(why, FALSE);
    result->summary = g_strdup_printf("Some order of events breaks '%s'.", answer_violation(answer, NULL)->name);
    g_autofree char *page = g_strconcat(schedule, ".html", NULL);
    g_autofree char *verdicts = output_of((const char *const[]){"replay", schedule, "--report", page, NULL}, 0, error);
    return verdicts != NULL && g_file_get_contents(page, &result->page, NULL, error);
}

static const struct bound_rule *find_rule(const struct bound_rules *rules, const char *text)
{
    for (uint32_t i = 0; i < rules->count; i++) {
        if (g_strcmp0(rules->all[i].text, text) == 0) {
            return &rules->all[i];
        }
    }
    return NULL;
}

/* A protocol that does nothing breaks no rule on any path. */
static void judge_idle(const char *name, const struct scenario *scenario, const command_answer *answer, GString *reason,
                       GString *notes)
{
    struct bound_rules rules;
    struct record *names = record_new();
    simulation_describe(scenario, &(struct simulation_options){0}, names);
    rules_bind(names, &rules);
    record_free(names);
    for (guint i = 0; i < answer->checks->len; i++) {
        const struct answered_check *check = answer->checks->pdata[i];
        bool is_idle_rule = check->kind == ANSWERED_RULE && check->holds && check->checked == 0;
        const struct bound_rule *rule = is_idle_rule ? find_rule(&rules, check->name) : NULL;
        if (rule != NULL && !rule_can_be_followed(rule)) {
            g_string_append_printf(notes, "  %s: the model checker has not decided '%s'\n", name, rule->text);
        } else if (rule != NULL && !rule->may_be_idle) {
            g_string_append_printf(reason, "In no order of events that was tried did '%s' have anything to check.\n",
                                   rule->text);
        } else if (check->kind == ANSWERED_SOMETIMES && check->checked == 0) {
            g_string_append_printf(reason,
                                   "The test demands '%s', and that happened in no order of events that was tried.\n",
                                   check->name);
        }
    }
}

/* A limit that the scenario sets ends a search on every machine alike.  Out of memory, it says nothing. */
static bool is_conclusive(enum answered_end end)
{
    return end == ANSWERED_COMPLETE || end == ANSWERED_STATES || end == ANSWERED_STEPS || end == ANSWERED_DEPTH;
}

/* Returns whether the search counts. */
static bool judge_exhaustive(const struct search *search, const command_answer *answer, GString *reason, GString *notes,
                             struct lab_result *result)
{
    const enum answered_end end = answer->explore.end;
    result->is_over_limit = !is_conclusive(end);
    if (result->is_over_limit) {
        g_string_append_printf(reason,
                               "The search through the orders of events ran out of %s, so it says nothing.\n"
                               "Look for variables, such as counters, that make equal states differ.\n",
                               answer->json.length <= 0 ? "CPU time" : "memory");
        return false;
    }
    g_autofree char *name = g_path_get_basename(search->part->scenario);
    result->has_searched = true;
    result->has_stopped_search |= end != ANSWERED_COMPLETE || answer->explore.reaches_limit;
    if (end == ANSWERED_STATES || end == ANSWERED_STEPS) {
        g_string_append_printf(notes, "  %s: the search stopped at its limit of %s\n", name,
                               end == ANSWERED_STATES ? "states" : "steps");
    }
    judge_idle(name, search->scenario, answer, reason, notes);
    return true;
}

/* The walks only add to a search that counts, so nothing but a violation costs points. */
static bool walk(struct search search, uint64_t steps, GString *reason, GString *notes, struct lab_result *result,
                 GError **error)
{
    search.walk_steps = search.scenario->explore.steps != 0 ? search.scenario->explore.steps : steps;
    g_autoptr(command_answer) answer = explore(&search, error);
    if (answer == NULL || answer_violation(answer, NULL) != NULL) {
        g_string_truncate(reason, 0);
        return answer != NULL && tell(&search, answer, result, error);
    }
    g_autofree char *name = g_path_get_basename(search.part->scenario);
    if (!is_conclusive(answer->explore.end)) {
        g_string_append_printf(notes, "  %s: the random walks ended before their steps did\n", name);
        return true;
    }
    /* What lies deeper than the search has come may still have happened in a walk. */
    g_autoptr(GString) unseen = g_string_new(NULL);
    g_autoptr(GString) repeated_notes = g_string_new(NULL);
    judge_idle(name, search.scenario, answer, unseen, repeated_notes);
    if (unseen->len == 0) {
        g_string_truncate(reason, 0);
    }
    return true;
}

static bool judge_search(const struct search *search, const command_answer *answer, GString *reason, GString *notes,
                         struct lab_result *result, GError **error)
{
    if (answer_violation(answer, NULL) != NULL) {
        return tell(search, answer, result, error);
    }
    if (!judge_exhaustive(search, answer, reason, notes, result)) {
        return true;
    }
    bool ok = !answer->explore.reaches_limit || walk(*search, answer->explore.steps, reason, notes, result, error);
    result->is_idle = reason->len > 0;
    return ok;
}

enum lab_search_end lab_search(const struct lab_part *part, const struct scenario *scenario, uint64_t seed,
                               struct lab_search_texts texts, struct lab_result *result, GError **error)
{
    g_autoptr(GError) problem = NULL;
    g_autoptr(scratch_path) folder = scratch_folder(&problem);
    if (folder == NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE, "the search cannot start: %s", problem->message);
        return LAB_SEARCH_FAILED;
    }
    g_autofree char *schedule = g_build_filename(folder, "found.schedule", NULL);
    const struct search search = {part, scenario, schedule, .seed = seed};
    g_autoptr(command_answer) answer = explore(&search, &problem);
    if (answer != NULL && judge_search(&search, answer, texts.reason, texts.notes, result, &problem)) {
        return LAB_SEARCH_DONE;
    }
    /* The variables of C can always be saved, but not those of Python, which may hold a generator. */
    const struct plugin_program *program = scenario->plugins.program;
    if (g_error_matches(problem, USAGE_ERROR, CODE_REFUSED) && program != NULL && program_is_external(program)) {
        g_autofree char *name = g_path_get_basename(part->scenario);
        g_string_append_printf(texts.notes, "  %s was searched by replay: %s\n", name,
                               g_strdelimit(problem->message, "\n", ' '));
        return LAB_SEARCH_REFUSED;
    }
    g_propagate_error(error, g_steal_pointer(&problem));
    return LAB_SEARCH_FAILED;
}
