/* zksim guard: what a change broke, and what it changed. */

#include <errno.h>
#include <glib/gstdio.h>
#include <string.h>
#include <unistd.h>

#include "checker/runs/choice.h"
#include "plots/story/parting_diagram.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/cli/limit_options.h"
#include "sim/cmd/guard/verdict.h"
#include "sim/host/budget.h"
#include "sim/host/interrupt.h"
#include "sim/host/pool.h"

#define BUDGET "60s"
#define THRESHOLD "25%"
#define TIMEOUT "15s" /* zksim ends a step of an own protocol after 10 s, and then says more about it. */
#define MEMORY "2GiB"
#define FOLDER "failures"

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
    guard->jobs = MIN(g_get_num_processors(), POOL_JOBS_MAX);
    int64_t budget_ns = 0;
    guard->needs_comparison = guard->thresholds != NULL;
    guard->thresholds = guard->thresholds != NULL ? guard->thresholds : g_strsplit(THRESHOLD, " ", 1);
    guard->folder = guard->folder != NULL ? guard->folder : g_strdup(FOLDER);
    guard->base.is_named = texts->base != NULL || texts->revision != NULL;
    guard->shrinks = !texts->no_shrink;
    bool ok = choice_find("format", given_or(texts->format, "text"), name_in_strings, formats, format, error) &&
              budget_parse("--budget", given_or(texts->budget, BUDGET), QUANTITY_DURATION, &budget_ns, error) &&
              budget_parse("--timeout", given_or(texts->timeout, TIMEOUT), QUANTITY_DURATION,
                           &guard->limits.member_cpu_ns, error) &&
              budget_parse("--memory", given_or(texts->memory, MEMORY), QUANTITY_OCTETS,
                           &guard->limits.member_memory_bytes, error) &&
              choice_number(given_or(texts->seed, "1"), "--seed", 0, UINT64_MAX / 4, &guard->seed, error) &&
              jobs_parse(texts->jobs, POOL_JOBS_MAX, &guard->jobs, error) &&
              take_parts(texts->only, &guard->wanted, error) && compare_check_thresholds(guard->thresholds, error);
    guard->budget_us = budget_ns / 1000;
    return ok;
}

/* ---- the work ---- */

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
        return command_fail(g_error_new(G_FILE_ERROR, (int)g_file_error_from_errno(errno), "--out '%s': %s",
                                        guard->folder, g_strerror(errno)));
    }
    guard_run(guard);
    if (!was_there) {
        g_rmdir(guard->folder); /* This fails if a failure was written into it. */
    }
    guard_print(guard, (enum guard_format)format);
    return (int)outcome_status(&guard->outcome);
}

static void clear(struct guard *guard, const GOptionEntry *entries)
{
    guard_clear(guard);
    for (const GOptionEntry *entry = entries; entry->long_name != NULL; entry++) {
        if (entry->arg == G_OPTION_ARG_STRING_ARRAY) {
            g_strfreev(*(char ***)entry->arg_data);
        } else if (entry->arg != G_OPTION_ARG_NONE) {
            g_free(*(char **)entry->arg_data);
        }
    }
}

int command_guard(int argc, char **argv)
{
    struct guard_texts texts = {0};
    struct guard guard;
    guard_init(&guard);
    guard.order.describe = parting_describe;
    const GOptionEntry entries[] = {
        {"base", 0, 0, G_OPTION_ARG_FILENAME, &texts.base, "Compare with this other build of zksim", "PROGRAM"},
        {"revision", 0, 0, G_OPTION_ARG_STRING, &texts.revision,
         "Compare your own protocol with its sources at this git revision, such as HEAD", "REVISION"},
        {"budget", 0, 0, G_OPTION_ARG_STRING, &texts.budget, "Real time for all of it (default " BUDGET ")", "TIME"},
        {"seed", 0, 0, G_OPTION_ARG_STRING, &texts.seed, "First seed (default 1)", "N"},
        jobs_entry(&texts.jobs, "Number of parallel processes (default: one for each core)"),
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
    return status;
}
