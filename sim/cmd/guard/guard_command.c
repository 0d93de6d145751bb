/* zksim guard: what a change broke, and what it changed. */
#include "checker/campaign/guard/guard.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <string.h>
#include <unistd.h>

#include "checker/runs/choice.h"
#include "sim/cmd/cli/limit_options.h"
#include "sim/host/budget.h"
#include "sim/host/installed.h"
#include "sim/host/interrupt.h"
#include "sim/host/terminal.h"

#define BUDGET "60s"
#define THRESHOLD "25%"
#define TIMEOUT "15s" /* zksim ends a step of an own protocol after 10 s, and then says more about it. */
#define MEMORY "2GiB"
#define FOLDER "failures"
#define JOBS_MAX 256U

/* The search leaves this share of the budget to the comparison, or to shrinking if it finds something late. */
#define RESERVE_PERCENT 22
#define COMPARE_LEAST_US G_USEC_PER_SEC
#define COMPARE_AFTER_FAILURE_US (5 * (int64_t)G_USEC_PER_SEC)

struct guard_texts {
    char *base, *revision, *budget, *seed, *jobs, *only, *timeout, *memory, *format;
    gboolean no_shrink;
};

/* ---- the command line ---- */

static bool take_parts(const char *text, unsigned *wanted, GError **error)
{
    *wanted = text == NULL ? (1U << PART_COUNT) - 1 : 0;
    g_auto(GStrv) names = g_strsplit_set(text == NULL ? "" : *text == '\0' ? "," : text, ",", -1);
    for (char **name = names; *name != NULL; name++) {
        size_t part;
        if (!choice_find("part", *name, name_in_strings, guard_part_names, &part, error)) {
            return false;
        }
        *wanted |= 1U << part;
    }
    return true;
}

static const char *given_or(const char *text, const char *usual)
{
    return text != NULL ? text : usual;
}

static bool take_options(struct guard *guard, const struct guard_texts *texts, size_t *format, GError **error)
{
    static const char *const formats[] = {
        [GUARD_TEXT] = "text", [GUARD_JSON] = "json", [GUARD_MARKDOWN] = "markdown", NULL};
    uint64_t jobs = MIN(g_get_num_processors(), JOBS_MAX);
    int64_t budget_ns = 0;
    guard->needs_comparison = guard->thresholds != NULL;
    guard->thresholds = guard->thresholds != NULL ? guard->thresholds : g_strsplit(THRESHOLD, " ", 1);
    guard->folder = guard->folder != NULL ? guard->folder : g_strdup(FOLDER);
    guard->shrinks = !texts->no_shrink;
    bool ok =
        choice_find("format", given_or(texts->format, "text"), name_in_strings, formats, format, error) &&
        budget_parse("--budget", given_or(texts->budget, BUDGET), QUANTITY_DURATION, &budget_ns, error) &&
        budget_parse("--timeout", given_or(texts->timeout, TIMEOUT), QUANTITY_DURATION, &guard->limits.cpu_ns, error) &&
        budget_parse("--memory", given_or(texts->memory, MEMORY), QUANTITY_OCTETS, &guard->limits.memory_octets,
                     error) &&
        choice_number(given_or(texts->seed, "1"), "--seed", 0, UINT64_MAX / 4, &guard->seed, error) &&
        (texts->jobs == NULL || choice_number(texts->jobs, "-j", 1, JOBS_MAX, &jobs, error)) &&
        take_parts(texts->only, &guard->wanted, error) && compare_check_thresholds(guard->thresholds, error);
    guard->jobs = (unsigned)jobs;
    guard->budget_us = budget_ns / 1000;
    return ok;
}

/* ---- the work ---- */

static bool can_compare(struct guard *guard)
{
    const struct guard_failure *failure = guard->failure;
    const char *why = guard->base.name == NULL                         ? "no --base or --revision was given"
                      : !guard_wants(guard, PART_COMPARE)              ? "--only leaves it out"
                      : interrupt_came() != 0                          ? "guard was interrupted"
                      : failure != NULL && failure->harm >= HARM_CRASH ? "not every run comes to an end"
                                                                       : NULL;
    guard->not_compared = guard->not_compared != NULL ? guard->not_compared : g_strdup(why);
    return why == NULL;
}

static bool work(struct guard *guard, GError **error)
{
    int64_t reserve_us = guard->shrinks || can_compare(guard) ? guard->budget_us / 100 * RESERVE_PERCENT : 0;
    if (!guard_search(guard, guard->started_us + guard->budget_us - reserve_us, error)) {
        return false;
    }
    bool search_has_failed = guard->failure != NULL;
    if (search_has_failed) {
        guard_follow_up(guard);
    }
    if (can_compare(guard)) {
        /* The search may have ended early.  More time than its share would only keep the user waiting. */
        int64_t most_us = guard->targets->len == 0 ? guard->budget_us : reserve_us;
        most_us = guard->failure != NULL ? MIN(most_us, COMPARE_AFTER_FAILURE_US) : most_us;
        guard_compare(guard, MAX(MIN(guard_left_us(guard), most_us), MIN(reserve_us, COMPARE_LEAST_US)));
    }
    if (!search_has_failed && guard->failure != NULL) {
        guard_follow_up(guard);
    }
    return true;
}

static int run_guard(struct guard *guard, const struct guard_texts *texts, char **names)
{
    GError *error = NULL;
    size_t format = GUARD_TEXT;
    if (texts->base != NULL && texts->revision != NULL) {
        return command_usage("guard", "give either --base or --revision");
    }
    if (texts->revision != NULL && *names == NULL) {
        return command_usage("guard", "--revision needs the scenarios of your own protocol");
    }
    if (!take_options(guard, texts, &format, &error) || !guard_plan(guard, names, &error)) {
        return command_fail(error);
    }
    interrupt_heed();
    if ((texts->base != NULL && !guard_take_program(guard, texts->base, &error)) ||
        (texts->revision != NULL && !guard_take_revision(guard, texts->revision, &error))) {
        return command_fail(error);
    }
    bool was_there = g_file_test(guard->folder, G_FILE_TEST_IS_DIR);
    if (g_mkdir_with_parents(guard->folder, 0777) != 0 || access(guard->folder, W_OK) != 0) {
        return command_usage("guard", "--out '%s': %s", guard->folder, g_strerror(errno));
    }
    bool ok = work(guard, &error);
    terminal_progress_end();
    if (!was_there) {
        g_rmdir(guard->folder); /* This fails if a failure was written into it. */
    }
    if (!ok) {
        command_fail(error);
        return STATUS_MACHINE;
    }
    guard_print(guard, (enum guard_format)format);
    return guard_has_passed(guard) ? STATUS_AS_EXPECTED : STATUS_BROKEN;
}

static gint compare_names(gconstpointer a, gconstpointer b, gpointer unused)
{
    (void)unused;
    return strcmp(a, b);
}

static void clear(struct guard *guard, const GOptionEntry *entries)
{
    if (guard->comparison != NULL) {
        comparison_free(guard->comparison);
    }
    for (const GOptionEntry *entry = entries; entry->long_name != NULL; entry++) {
        if (entry->arg == G_OPTION_ARG_STRING_ARRAY) {
            g_strfreev(*(char ***)entry->arg_data);
        } else if (entry->arg != G_OPTION_ARG_NONE) {
            g_free(*(char **)entry->arg_data);
        }
    }
    guard_failure_free(guard->failure);
    g_strfreev(guard->order.scenarios);
    g_free(guard->order.base.protocol);
    g_free(guard->not_compared);
    if (guard->base.lock >= 0) {
        close(guard->base.lock);
    }
    g_free(guard->base.program);
    g_free(guard->base.name);
    g_free(guard->base.top);
    g_free(guard->base.copy);
    g_strfreev(guard->base.environment);
    g_free(guard->program);
    g_tree_unref(guard->unchecked);
    g_ptr_array_unref(guard->notes);
    g_ptr_array_unref(guard->compared);
    g_ptr_array_unref(guard->targets);
}

int command_guard(int argc, char **argv)
{
    char **split = argv = command_split_short_option(&argc, argv);
    struct guard_texts texts = {0};
    struct guard guard = {.started_us = g_get_monotonic_time(),
                          .program = installed_program(),
                          .base = {.lock = -1},
                          .targets = g_ptr_array_new_with_free_func(guard_target_free),
                          .compared = g_ptr_array_new_with_free_func(guard_target_free),
                          .unchecked = g_tree_new_full(compare_names, NULL, g_free, g_free),
                          .notes = g_ptr_array_new_with_free_func(g_free)};
    const GOptionEntry entries[] = {
        {"base", 0, 0, G_OPTION_ARG_FILENAME, &texts.base, "Compare with this other build of zksim", "PROGRAM"},
        {"revision", 0, 0, G_OPTION_ARG_STRING, &texts.revision,
         "Compare your own protocol with its sources at this git revision, such as HEAD", "REVISION"},
        {"budget", 0, 0, G_OPTION_ARG_STRING, &texts.budget, "Real time for all of it (default " BUDGET ")", "TIME"},
        {"seed", 0, 0, G_OPTION_ARG_STRING, &texts.seed, "First seed (default 1)", "N"},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &texts.jobs, "Number of parallel processes (default: one for each core)",
         "N"},
        {"only", 0, 0, G_OPTION_ARG_STRING, &texts.only,
         "Run only some of the parts chaos, conformance, scenarios, explorations, drawn and compare", "PART,..."},
        {"threshold", 0, 0, G_OPTION_ARG_STRING_ARRAY, &guard.thresholds,
         "Fail if a measure gets worse by more than this, as in 'zksim compare'; may be repeated (default " THRESHOLD
         ")",
         "[MEASURE=]LIMIT"},
        {"timeout", 0, 0, G_OPTION_ARG_STRING, &texts.timeout,
         "CPU time after which a run counts as a hang (default " TIMEOUT ")", "TIME"},
        {"memory", 0, 0, G_OPTION_ARG_STRING, &texts.memory, "Most memory that a run may take (default " MEMORY ")",
         "SIZE"},
        {"no-shrink", 0, 0, G_OPTION_ARG_NONE, &texts.no_shrink, "Do not shrink a failing run", NULL},
        {"out", 0, 0, G_OPTION_ARG_FILENAME, &guard.folder,
         "Write the shrunk scenario or the schedule of a failure into DIR (default " FOLDER ")", "DIR"},
        {"flaw", 0, 0, G_OPTION_ARG_STRING_ARRAY, &guard.flaws,
         "Build a known bug into the changed version, to see guard fail; may be repeated", "NAME"},
        {"format", 0, 0, G_OPTION_ARG_STRING, &texts.format, "text (default), json or markdown", "FORMAT"},
        {0},
    };
    int status;
    if (command_parse(&argc, &argv, "[SCENARIO|FOLDER...]",
                      "Searches for what a change broke, shrinks it, and compares the behaviour with that before the "
                      "change.\nWithout a scenario, it uses the library.",
                      entries, &status)) {
        argv[argc] = NULL;
        status = run_guard(&guard, &texts, argv + 1);
    }
    clear(&guard, entries);
    g_free(split);
    return status;
}
