/* zksim drawn: explores many small scenarios, each drawn from a seed. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/cmd/cli/limit_options.h"
#include "sim/cmd/cli/seeds.h"
#include "sim/cmd/drawn/findings.h"
#include "sim/cmd/drawn/pool.h"
#include "sim/host/budget.h"
#include "sim/host/interrupt.h"
#include "sim/host/terminal.h"

#define STATES_MAX UINT64_C(2000000)

struct order {
    struct run_options run;
    char *seeds, *time, *shard, *jobs, *states, *folder, *print;
    gboolean keep_going, no_shrink;
};

struct budget {
    struct seed_series seeds;
    int64_t time_ns; /* 0: no limit */
    unsigned jobs;
};

/* ---- options ----------------------------------------------------------------------------------------------------- */

static bool check_names(const struct run_options *run, GError **error)
{
    static const char empty[] = "run for 1s\n";
    static const enum setting drawn[] = {SETTING_SERVERS, SETTING_OBSERVERS, SETTING_CLIENTS};
    for (size_t i = 0; i < ARRAY_LENGTH(drawn); i++) {
        if (run->settings.given[drawn[i]]) {
            g_set_error(error, USAGE_ERROR, 0, "--set %s: each seed draws that number; leave the option out",
                        setting_info(drawn[i])->name);
            return false;
        }
    }
    if (run->format == FORMAT_JUNIT) {
        g_set_error(error, USAGE_ERROR, 0, "--format: 'drawn' prints text or json");
        return false;
    }
    struct scenario *scenario = scenario_parse("drawn", empty, strlen(empty), 1, run_vocabulary(), error);
    bool are_known = scenario != NULL && run_add_own(scenario, run, error);
    scenario_free(scenario);
    return are_known;
}

static bool read_budget(const struct order *order, struct budget *budget, GError **error)
{
    uint64_t first = 1, last = SEEDS_MAX, shard, shards, jobs = 1;
    if (!budget_parse("--time", order->time, QUANTITY_DURATION, &budget->time_ns, error) ||
        (order->seeds != NULL && !seeds_parse(order->seeds, &first, &last, error)) ||
        !seeds_parse_shard(order->shard, &shard, &shards, error) ||
        (order->jobs != NULL && !choice_number(order->jobs, "-j", 1, POOL_JOBS_MAX, &jobs, error))) {
        return false;
    }
    budget->seeds = (struct seed_series){first + shard - 1, shards, (last - first + 1 + shards - shard) / shards};
    budget->jobs = (unsigned)jobs;
    if (order->folder != NULL && g_mkdir_with_parents(order->folder, 0777) != 0) {
        g_set_error(error, USAGE_ERROR, 0, "--out %s: %s", order->folder, g_strerror(errno));
        return false;
    }
    return true;
}

/* ---- the work ---------------------------------------------------------------------------------------------------- */

static bool check_begun(const struct growth *growth, GError **error)
{
    if (growth->trial.end == TRIAL_REFUSED) {
        g_set_error_literal(error, USAGE_ERROR, 0, growth->trial.explanation);
    }
    return growth->trial.end != TRIAL_REFUSED;
}

static int print_scenario(const struct order *order, const struct trial_options *options)
{
    GError *error = NULL;
    uint64_t seed;
    struct growth growth;
    if (!choice_number(order->print, "--print", 0, UINT64_MAX, &seed, &error)) {
        return command_fail(error);
    }
    growth_run(seed, options, &growth);
    g_autofree char *text = outline_text(&growth.outline, options->run);
    command_print(text);
    return STATUS_AS_EXPECTED;
}

/* The first seed may take longer than the budget, so that a sweep never passes without a search. */
static int sweep(const struct order *order, const struct trial_options *options)
{
    GError *error = NULL;
    struct budget budget = {0};
    if (!read_budget(order, &budget, &error)) {
        return command_fail(error);
    }
    struct findings findings = {.options = options, .folder = order->folder, .shrinks = !order->no_shrink};
    int64_t began_us = g_get_monotonic_time();
    interrupt_heed();
    struct pool *pool = drawn_pool_new(options, budget.seeds, budget.jobs);
    for (bool goes_on = true; goes_on && findings.seeds < budget.seeds.count;) {
        struct growth *growth = drawn_pool_next(pool);
        if (growth != NULL && growth->trial.end >= TRIAL_REFUSED) {
            terminal_progress_end();
        }
        goes_on = growth == NULL || (check_begun(growth, &error) && findings_add(&findings, growth, &error));
        terminal_progress("%" PRIu64 " seeds, %" PRIu64 " states", findings.seeds, findings.states);
        bool is_late = budget.time_ns != 0 && (g_get_monotonic_time() - began_us) * 1000 >= budget.time_ns;
        goes_on = goes_on && (findings.count == 0 || order->keep_going) && !(is_late && findings.seeds > 0) &&
                  interrupt_came() == 0 && ferror(stdout) == 0;
    }
    drawn_pool_free(pool);
    terminal_progress_end();
    if (error != NULL) {
        return command_fail(error);
    }
    bool is_cut = interrupt_came() != 0 || (order->seeds != NULL && findings.seeds < budget.seeds.count);
    findings_summarise(&findings, (double)(g_get_monotonic_time() - began_us) / 1e6, is_cut);
    bool proves_nothing = findings.incomplete > 0 && findings.complete + findings.count == 0;
    if (findings.count > findings.unconfirmed || proves_nothing || interrupt_came() != 0) {
        return STATUS_BROKEN;
    }
    return findings.unconfirmed > 0 ? STATUS_MACHINE : STATUS_AS_EXPECTED;
}

static int perform(struct order *order)
{
    GError *error = NULL;
    struct trial_options options = {.run = &order->run, .states = TRIAL_STATES_DEFAULT};
    if (!run_options_check(&order->run, &error) || !check_names(&order->run, &error) ||
        (order->states != NULL && !choice_number(order->states, "--states", 1, STATES_MAX, &options.states, &error))) {
        return command_fail(error);
    }
    return order->print != NULL ? print_scenario(order, &options) : sweep(order, &options);
}

int command_drawn(int argc, char **argv)
{
    struct order order = {0};
    GOptionEntry shared[6];
    command_run_entries(&order.run, shared);
    const GOptionEntry entries[] = {
        {"seeds", 0, 0, G_OPTION_ARG_STRING, &order.seeds, "Seeds to draw from (default: from 1 until --time is over)",
         "A..B"},
        {"time", 0, 0, G_OPTION_ARG_STRING, &order.time, "Stop after this much real time", "TIME"},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &order.jobs, "Number of parallel processes (default 1)", "N"},
        {"shard", 0, 0, G_OPTION_ARG_STRING, &order.shard, "Run only part K of M equal parts", "K/M"},
        {"states", 0, 0, G_OPTION_ARG_STRING, &order.states,
         "Limit of each search; a higher one lets the scenarios grow larger (default " G_STRINGIFY(
             TRIAL_STATES_DEFAULT) ")",
         "N"},
        {"keep-going", 0, 0, G_OPTION_ARG_NONE, &order.keep_going, "Continue after a finding", NULL},
        {"no-shrink", 0, 0, G_OPTION_ARG_NONE, &order.no_shrink, "Report scenarios as they were drawn", NULL},
        {"out", 0, 0, G_OPTION_ARG_FILENAME, &order.folder,
         "Write the scenario of each finding to DIR, for 'zksim explore'", "DIR"},
        {"print", 0, 0, G_OPTION_ARG_STRING, &order.print, "Only print the scenario to which this seed grows", "SEED"},
        shared[1], /* --flaw */
        shared[3], /* --set */
        {"format", 0, 0, G_OPTION_ARG_STRING, &order.run.format_text, "text (default) or json", "FORMAT"},
        {0},
    };
    int status;
    char **split = argv = command_split_short_option(&argc, argv);
    if (command_parse(&argc, &argv, "",
                      "Draws small ZooKeeper scenarios from seeds, tries every order of events in each, and shrinks "
                      "what breaks.",
                      entries, &status)) {
        bool sweeps = order.seeds != NULL || order.time != NULL;
        status = argc > 1 ? command_usage("drawn", "it draws its own scenarios; use 'zksim explore' for yours")
                 : sweeps == (order.print != NULL)
                     ? command_usage("drawn", "expected --seeds A..B or --time TIME, or else --print SEED")
                     : perform(&order);
    }
    run_options_clear(&order.run);
    char *texts[] = {order.seeds, order.time, order.shard, order.jobs, order.states, order.folder, order.print};
    for (size_t i = 0; i < ARRAY_LENGTH(texts); i++) {
        g_free(texts[i]);
    }
    g_free(split);
    return status;
}
