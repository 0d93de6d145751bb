/* Every order of events of a scenario: a counterexample, or how far the search came. */
#include "sim/cmd/explore/explore.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "checker/explore/search/explorer.h"
#include "checker/guarantee.h"
#include "checker/passes/rules/expectations.h"
#include "checker/runs/choice.h"
#include "checker/runs/saved.h"
#include "checker/runs/scenario_files.h"
#include "plots/page/story_file.h"
#include "protocol/base/ensure.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/cli/limit_options.h"
#include "sim/cmd/explore/explore_keep.h"
#include "sim/cmd/explore/explore_order.h"
#include "sim/cmd/explore/explore_points.h"
#include "sim/cmd/explore/explore_report.h"
#include "sim/cmd/explore/explore_walk.h"
#include "sim/host/terminal.h"
#include "sim/scenario/explore_defaults.h"
#include "sim/text/plural.h"
#include "sim/words/output_file.h"
#include "sim/words/printable.h"
#include "sim/words/text_file.h"

#define PROGRESS_NS (NS_PER_SECOND / 4)
#define KEYS_MAX 40U

#define RECOVERY (UINT64_C(1) << GUARANTEE_AVAILABLE_AFTER_HEAL) /* no monitor's: checker/explore/space/progress.h */

static volatile int interrupted;

static void interrupt(int signal)
{
    (void)signal;
    interrupted = 1;
}

/* ---- progress ---------------------------------------------------------------------------------------------------- */

static void tell(const struct search *search)
{
    const struct search_options *options = search_asked(search);
    g_autofree char *round = options->round == 0 ? g_strdup("") : g_strdup_printf("round %u, ", options->round);
    terminal_progress(PROGRESS_UNKNOWN, "%sdepth %u, %s, %u %s, %" G_GUINT64_FORMAT " MiB", round, search_depth(search),
                      COUNTED(search_states(search), "state"), search_frontier(search),
                      options->order > ORDER_DEPTH ? "walks left" : "to expand", search_memory(search) >> 20);
}

/* ---- the command ------------------------------------------------------------------------------------------------- */

struct order {
    struct run_options run;
    char *seed, *jobs, *check;
    struct explore_output output;
    char *keys[KEYS_MAX]; /* of the plan, as given */
    gboolean keep_going, interactive, run_every_step, recovery;
    struct order_options order;
    struct keep_options keep;
};

static void print_note(enum format format, const GString *note)
{
    if (format == FORMAT_TEXT) {
        command_print(note->str);
        return;
    }
    char *shown = printable_text(note->str, note->len);
    fputs(shown, stderr);
    g_free(shown);
}

/* Who asks for a guarantee by name wants a verdict. */
static bool check_subjects(const struct order *order, const struct search_options *search,
                           const struct explorer *explorer, GError **error)
{
    uint64_t missing = search->guarantees & ~explorer->judged;
    missing &= explorer->monitors.servers == 0 ? UINT64_MAX : ~monitor_covered_if_broken();
    if (order->check == NULL || missing == 0) {
        return true;
    }
    g_set_error(error, USAGE_ERROR, 0,
                scenario_is_mixed(explorer->scenario) ? "%s: a search of %s cannot watch %s; use 'sweep'"
                                                      : "%s: no node in %s can break %s",
                option_typed("--guarantee"), scenario_shown(explorer->scenario->name),
                guarantee_info((enum guarantee_id)__builtin_ctzll(missing))->name);
    return false;
}

static int search_once(const struct scenario *scenario, const struct order *order, const struct explore_plan *plan,
                       const struct search_options *search, uint64_t seed)
{
    GError *error = NULL;
    struct simulation_options options = run_simulation_options(&order->run, seed, RECORD_OPS);
    struct explorer_files files = keep_files(&order->keep);
    struct explorer *explorer = explorer_open(scenario, &options, plan, search, &files, &error);
    if (explorer == NULL) {
        return command_fail(error);
    }
    if (!check_subjects(order, search, explorer, &error)) {
        explorer_free(explorer);
        return command_fail(error);
    }
    const struct shared *memory = explorer->shared;
    if (memory->limit < memory->limit_asked) {
        fprintf(stderr,
                "zksim: --memory is %" G_GUINT64_FORMAT " MiB instead of %" G_GUINT64_FORMAT
                " MiB: there is no more address space (ulimit -v)\n",
                memory->limit >> 20, memory->limit_asked >> 20);
    }
    GString *note = g_string_new(NULL);
    keep_run(&order->keep, explorer, note, &error);
    shards_end_walks(&order->output.shards, explorer);
    terminal_progress_end();
    int status = explore_report(explorer, NULL, &order->run, &order->output, error);
    print_note(order->run.format, note);
    g_string_free(note, TRUE);
    explorer_free(explorer);
    return status;
}

static int search_in_rounds(const struct scenario *scenario, const struct order *order, const struct explore_plan *plan,
                            const struct search_options *search, uint64_t seed)
{
    GError *error = NULL;
    struct simulation_options options = run_simulation_options(&order->run, seed, RECORD_OPS);
    struct explorer_files files = keep_files(&order->keep);
    struct rounds *rounds = rounds_run(scenario, &options, plan, search, &files, &error);
    terminal_progress_end();
    if (rounds == NULL) {
        return command_fail(error);
    }
    int status = check_subjects(order, search, rounds->result, &error)
                     ? explore_report(rounds->result, rounds, &order->run, &order->output, NULL)
                     : command_fail(error);
    rounds_free(rounds);
    return status;
}

/* A scenario that names only guarantees that should hold asks about those, even if another one breaks first. */
static uint64_t asked_to_hold(const struct scenario *scenario)
{
    uint64_t guarantees = 0;
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        enum guarantee_id id;
        if (expectation->kind == EXPECT_VIOLATED || expectation->kind == EXPECT_ALL) {
            return 0;
        }
        if (expectation->kind == EXPECT_HOLDS && guarantee_find(expectation->name, &id)) {
            guarantees |= monitor_covered_by(id) | UINT64_C(1) << id;
        }
    }
    return guarantees & (monitor_covered() | RECOVERY);
}

/* An order, a depth or a checkpoint asks for one particular search. */
static int explore(const struct scenario *scenario, const struct order *order, struct explore_plan *plan,
                   const struct search_options *search, uint64_t seed)
{
    GError *error = NULL;
    bool is_single =
        order->order.order != NULL || plan->depth != 0 || order->keep.checkpoint != NULL || order->keep.resume != NULL;
    if (!is_single && explore_has_defaults(scenario, plan)) {
        struct search_options asked = *search;
        asked.ends_at = scenario->plugins.program == NULL && order->check == NULL ? asked_to_hold(scenario) : 0;
        return search_in_rounds(scenario, order, plan, &asked, seed);
    }
    uint32_t level = search->order > ORDER_DEPTH ? EXPLORE_LEVEL_WALKS : EXPLORE_LEVEL_SINGLE;
    return explore_complete(scenario, level, plan, &error) ? search_once(scenario, order, plan, search, seed)
                                                           : command_fail(error);
}

static int walk_by_hand(struct scenario *scenario, const struct order *order, const struct explore_plan *plan,
                        uint64_t seed)
{
    struct walk_options options = {
        .scenario = scenario, .simulation = run_simulation_options(&order->run, seed, RECORD_OPS), .plan = *plan};
    options.simulation.reseeds = scenario->plugins.program != NULL;
    options.simulation.timers_move_clocks = options.simulation.reseeds && !plan->clock_stands;
    return explore_walk(&options, &order->output);
}

/* --from is a time in `zksim show`. */
static const char *key_option(const struct explore_key *key)
{
    return strcmp(key->name, "from") == 0 ? "start-from" : key->name;
}

static bool read_plan(const struct order *order, struct explore_plan *plan, GError **error)
{
    struct explore_key key;
    for (size_t i = 0; explore_key(i, &key); i++) {
        if (order->keys[i] != NULL && explore_plan_set(plan, key.name, order->keys[i]) != EXPLORE_SET_OK) {
            g_autofree char *option = g_strconcat("--", key_option(&key), NULL);
            g_set_error(error, USAGE_ERROR, 0, "%s takes %s, not '%s' (%s)", option_typed(option), key.value,
                        order->keys[i], key.description);
            return false;
        }
    }
    return true;
}

static bool expects(const struct scenario *scenario, const char *guarantee)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        if (g_strcmp0(g_array_index(scenario->expectations, struct expectation, i).name, guarantee) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds the guarantee, and those in `covered` to which checks were moved from it. */
static bool add_guarantee(const char *name, uint64_t covered, uint64_t *guarantees)
{
    enum guarantee_id id;
    uint64_t more = guarantee_find(name, &id) ? (monitor_covered_by(id) | UINT64_C(1) << id) & covered : 0;
    *guarantees |= more;
    return more != 0;
}

static void add_expected(const struct scenario *scenario, enum expectation_kind kind, uint64_t covered,
                         uint64_t *guarantees)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == kind) {
            bool is_rule = scenario->plugins.program != NULL && choice_is_rule(expectation->name) &&
                           !expectation_is_named(expectation->name);
            add_guarantee(is_rule ? guarantee_info(GUARANTEE_RULES)->name : expectation->name,
                          covered & ~monitor_covered_if_broken(), guarantees);
        }
    }
}

static void refuse_check(const char *name, GError **error)
{
    enum guarantee_id id;
    if (!guarantee_find(name, &id)) {
        char *message = unknown_name("guarantee", name, choice_guarantees, NULL);
        g_set_error(error, USAGE_ERROR, 0, "%s: %s", option_typed("--guarantee"), message);
        g_free(message);
    } else {
        g_set_error(error, USAGE_ERROR, 0, "%s: the explorer cannot watch %s; use 'zksim run' or 'zksim sweep' instead",
                    option_typed("--guarantee"), name);
    }
}

/* A flaw breaks many guarantees, and one that breaks early hides the one it is about. */
static bool choose_guarantees(const struct order *order, const struct scenario *scenario, uint64_t *guarantees,
                              GError **error)
{
    bool ok = true;
    char **names = g_strsplit(order->check == NULL ? "" : order->check, ",", -1);
    for (char **name = names; ok && *name != NULL; name++) {
        ok = add_guarantee(*name, monitor_covered() | RECOVERY, guarantees);
        if (!ok) {
            refuse_check(*name, error);
        }
    }
    g_strfreev(names);
    if (order->check == NULL) {
        add_expected(scenario, EXPECT_VIOLATED, monitor_covered(), guarantees);
    }
    if (order->check == NULL && *guarantees != 0) {
        add_expected(scenario, EXPECT_HOLDS, monitor_covered(), guarantees);
    } else if (order->check == NULL) {
        add_expected(scenario, EXPECT_HOLDS, monitor_covered_if_asked(), guarantees);
        *guarantees |= *guarantees == 0 ? 0 : monitor_covered() & ~monitor_covered_if_asked();
    }
    return ok;
}

/* Nearly every plan in which timeouts may come early has such an abort, which would end the search before it finds anything else. */
static bool asks_for_validity(const struct order *order, const struct scenario *scenario, uint64_t guarantees)
{
    if (order->check == NULL) {
        guarantees = 0;
        add_expected(scenario, EXPECT_VIOLATED, monitor_covered(), &guarantees);
    }
    return (guarantees >> GUARANTEE_AC_VALIDITY & 1U) != 0;
}

/* A scenario that expects one guarantee to break where paths end and another to hold wants to know of all paths. */
static bool wants_all(const struct scenario *scenario)
{
    uint64_t at_ends = 0, holding = 0;
    add_expected(scenario, EXPECT_VIOLATED, monitor_covered_at_end(), &at_ends);
    add_expected(scenario, EXPECT_HOLDS, monitor_covered(), &holding);
    return at_ends != 0 && holding != 0;
}

struct search_options explore_plain_search(const struct scenario *scenario)
{
    const struct order order = {0};
    struct search_options search = {.jobs = 1, .seed = 1, .recovery = expects(scenario, "available-after-heal")};
    order_check(&order.order, &search, NULL);
    choose_guarantees(&order, scenario, &search.guarantees, NULL);
    return search;
}

/* Returns the first option that needs saved states, or NULL. */
static const char *option_of_states(const struct order *order)
{
    const struct {
        const char *name;
        bool is_given;
    } options[] = {
        {"--guarantee", order->check != NULL},
        {"--interactive", order->interactive},
        {"--run-every-step", order->run_every_step},
        {"--recovery", order->recovery},
        {"--order", order->order.order != NULL},
        {"--walks", order->order.walks != NULL},
        {"--pct-depth", order->order.pct_depth != NULL},
        {"--symmetry", order->order.symmetry != NULL},
        {"--reductions", order->order.reductions != NULL},
        {"--no-reduction", order->order.no_reduction},
        {"--checkpoint", order->keep.checkpoint != NULL},
        {"--checkpoint-every", order->keep.every != NULL},
        {"--resume", order->keep.resume != NULL},
        {"--spill", order->keep.spill != NULL},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(options); i++) {
        if (options[i].is_given) {
            return option_typed(options[i].name);
        }
    }
    return NULL;
}

static int explore_by_replay(const struct scenario *scenario, const struct order *order, uint64_t seed, unsigned jobs)
{
    GError *error = NULL;
    struct points_order asked = {scenario,
                                 &order->run,
                                 &order->output,
                                 scenario->explore,
                                 order->output.shards.typed,
                                 seed,
                                 order->jobs == NULL ? jobs_default() : jobs,
                                 order->keep_going,
                                 EFFORT_NONE};
    if (option_of_states(order) != NULL) {
        return command_fail(g_error_new(USAGE_ERROR, 0,
                                        "%s cannot apply, because real code is searched by replay; leave it out",
                                        option_of_states(order)));
    }
    const struct explore_output *output = &order->output;
    bool ok =
        output->shards.merged != NULL || effort_parse(output->effort, output->report != NULL, &asked.effort, &error);
    return ok && read_plan(order, &asked.words, &error) ? explore_points(&asked) : command_fail(error);
}

static int walk_from_schedule(const char *path, const struct order *order)
{
    GError *error = NULL;
    const struct explore_output *output = &order->output;
    if (!order->interactive || output->shards.typed != NULL) {
        return command_fail(g_error_new(
            USAGE_ERROR, 0, "%s is a schedule, which cannot be searched; use --interactive or 'zksim replay'", path));
    }
    if (order->seed != NULL || order->run.flaw_names != NULL || order->run.set_pairs != NULL ||
        order->run.without_flaws) {
        return command_fail(
            g_error_new(USAGE_ERROR, 0, "a schedule has its own seed, flaws and settings; leave those options out"));
    }
    bool can_write = output_check(output->report, story_kind(output->report), &error) &&
                     output_check(output->schedule, OUTPUT_SCHEDULE, &error);
    struct schedule *start = can_write ? schedule_load(path, run_vocabulary(), &error) : NULL;
    if (start == NULL) {
        return command_fail(error);
    }
    saved_tell(path, start->simulation);
    struct walk_options options = {.scenario = start->scenario,
                                   .simulation = schedule_options(start),
                                   .plan = start->scenario->explore,
                                   .start = start};
    options.simulation.version = program_version;
    int status = read_plan(order, &options.plan, &error) ? explore_walk(&options, output) : command_fail(error);
    schedule_free(start);
    return status;
}

static int explore_file(const char *path, struct order *order)
{
    GError *error = NULL;
    uint64_t seed = 1;
    unsigned jobs = 1;
    if (!ci_take_format(&order->run.format_text, &order->output.ci, &error) ||
        !run_options_check(&order->run, &error) ||
        (order->seed != NULL && !choice_number(order->seed, "--seed", 0, UINT64_MAX, &seed, &error)) ||
        !jobs_parse(order->jobs, 64, &jobs, &error)) {
        return command_fail(error);
    }
    if (text_file_begins_with(path, "zksim schedule ")) {
        return walk_from_schedule(path, order);
    }
    g_autoptr(owned_scenario) scenario = output_check(order->output.report, story_kind(order->output.report), &error)
                                             ? run_load_scenario(path, seed, &order->run, &error)
                                             : NULL;
    if (scenario == NULL && order->output.shards.merged != NULL) {
        g_prefix_error(&error, "the merge of a search needs its scenario: ");
    }
    if (scenario == NULL || !shards_begin(&order->output.shards, path, scenario, &order->run, &error)) {
        return command_fail(error);
    }
    if (explore_needs_replay(scenario, &order->run)) {
        return explore_by_replay(scenario, order, seed, jobs);
    }
    if (order->output.effort != NULL) {
        return command_fail(g_error_new(USAGE_ERROR, 0, "--diagnosis applies only to real code; leave it out"));
    }
    if (!output_check(order->output.schedule, OUTPUT_SCHEDULE, &error)) {
        return command_fail(error);
    }
    if (order->output.shards.typed != NULL && order->interactive) {
        return command_fail(
            g_error_new(USAGE_ERROR, 0, "--shard and --interactive contradict each other; leave one out"));
    }
    struct explore_plan plan = scenario->explore;
    struct search_options search = {
        .jobs = jobs,
        .seed = seed,
        .keep_going = order->keep_going || wants_all(scenario),
        .run_every_step = order->run_every_step,
        .recovery = order->recovery || expects(scenario, "available-after-heal"),
        .progress_ns = PROGRESS_NS,
        .progress = isatty(STDERR_FILENO) != 0 ? tell : NULL,
        .interrupt = &interrupted,
    };
    int status;
    bool is_clear = order_check(&order->order, &search, &error) && keep_check(&order->keep, scenario, &search, &error);
    if (!is_clear || !read_plan(order, &plan, &error) ||
        !shards_deal_walks(&order->output.shards, &plan, &search, &error) ||
        !choose_guarantees(order, scenario, &search.guarantees, &error)) {
        status = command_fail(error);
    } else if (order->interactive) {
        status = walk_by_hand(scenario, order, &plan, seed);
    } else {
        search.recovery = search.recovery || (search.guarantees & RECOVERY) != 0;
        search.blames_timeouts = asks_for_validity(order, scenario, search.guarantees);
        signal(SIGINT, interrupt);
        signal(SIGTERM, interrupt);
        status = explore(scenario, order, &plan, &search, seed);
    }
    return status;
}

/* Each key of a plan is an option too. */
static GOptionEntry key_entry(const struct explore_key *key, char **text)
{
    if (strcmp(key->name, "time") == 0 || strcmp(key->name, "memory") == 0) {
        return option_entry(strcmp(key->name, "time") == 0 ? OPTION_TIME : OPTION_MEMORY, text, NULL);
    }
    return (GOptionEntry){key_option(key), 0, 0, G_OPTION_ARG_STRING, text, key->description, key->value};
}

static int explore_arguments(int argc, char **argv, const char *format, const struct explore_output *output)
{
    struct order order = {.run = {.explores = true, .format_text = g_strdup(format)}, .output = *output};
    const GOptionEntry own[] = {
        option_entry(OPTION_SEED, &order.seed, "in the nodes and in random walks; default 1"),
        option_entry(OPTION_JOBS, &order.jobs,
                     "default 1, because with more the counterexample may differ; for real code, one for each core"),
        option_entry(OPTION_SHARD, &order.output.shards.typed, "for --order walk or pct, and for real code"),
        option_entry(OPTION_OUTPUT, &order.output.schedule,
                     "the counterexample, for 'zksim replay', or a scenario for real code"),
        {"run-every-step", 0, 0, G_OPTION_ARG_NONE, &order.run_every_step,
         "Run every step of a node again instead of remembering it, and check that the result is the same", NULL},
        option_entry(OPTION_GUARANTEE, &order.check,
                     "or several, with commas; default: those that the scenario expects to be violated, or else all"),
        {"recovery", 0, 0, G_OPTION_ARG_NONE, &order.recovery,
         "Also check available-after-heal: from every state, some continuation makes the ensemble serve again", NULL},
        option_entry(OPTION_KEEP_GOING, &order.keep_going, "to find every guarantee that breaks"),
        {"interactive", 'i', 0, G_OPTION_ARG_NONE, &order.interactive,
         "Choose each event yourself; SCENARIO may be a schedule to go on from", NULL},
        option_entry(OPTION_DIAGNOSIS, &order.output.effort, "for real code"),
        option_entry(OPTION_STRICT, &order.run.strict, NULL),
        option_entry(OPTION_VERBOSE, &order.output.is_verbose, NULL),
        option_entry(OPTION_REPORT, &order.output.report, "of the counterexample or the walk"),
    };
    g_autoptr(GArray) entries = order_entries(&order.order, ENTRIES_NEW(own));
    keep_entries(&order.keep, entries);
    struct explore_key key;
    for (size_t i = 0; explore_key(i, &key); i++) {
        ensure(i < KEYS_MAX);
        const GOptionEntry entry = key_entry(&key, &order.keys[i]);
        g_array_append_val(entries, entry);
    }
    command_run_entries(&order.run, ci_formats, entries);
    int status;
    keep_command(&order.keep, argc, argv);
    order.output.shards.entries = ENTRIES(entries);
    order.output.words = order.keep.command;
    if (command_parse(
            &argc, &argv, "SCENARIO",
            "The model checker tries every order of a scenario's events, without regard to time and within the budgets "
            "you set. For real code, which means programs and Apache's server, it replays one run with faults at each "
            "of its points.",
            ENTRIES(entries), &status)) {
        order.output.guarantees = order.check;
        status = argc == 2 ? explore_file(argv[1], &order) : command_usage("explore", "expected one SCENARIO");
    }
    shards_clear(&order.output.shards);
    g_strfreev(order.keep.command);
    command_free_values(ENTRIES(entries));
    return status;
}

int command_explore(int argc, char **argv)
{
    return explore_arguments(argc, argv, NULL, &(struct explore_output){0});
}

int explore_merged(const GPtrArray *shards, const char *incomplete, const char *format, bool is_verbose)
{
    char **arguments = ((const struct search_shard *)shards->pdata[0])->arguments;
    const struct explore_output output = {.is_verbose = is_verbose,
                                          .shards = {.merged = shards, .incomplete = incomplete}};
    return explore_arguments((int)g_strv_length(arguments), arguments, format, &output);
}
