#include "checker/explore/search/explorer.h"

#include <string.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "checker/explore/search/counterexample.h"
#include "checker/explore/search/lasso_replay.h"
#include "checker/explore/space/outcomes.h"
#include "checker/explore/store/checkpoint.h"
#include "checker/passes/rules/stale_reads.h"
#include "protocol/base/hash.h"
#include "protocol/recipes/applications.h"
#include "protocol/recipes/barrier.h"
#include "protocol/recipes/group.h"
#include "sim/base/host/machine_share.h"
#include "sim/clients/script.h"
#include "sim/plugin/c/movable.h"
#include "sim/plugin/exec/exec.h"
#include "sim/plugin/exec/state.h"
#include "sim/run/inputs_digest.h"
#include "sim/run/schedules/schedule.h"
#include "sim/scenario/scenario_progress.h"

#define MEMORY_DEFAULT (UINT64_C(8) << 30)
#define PARTITION_NODES_MAX 9U /* 255 ways to cut them in two, half of SPACE_EVENTS_MAX */
#define WORLD_OCTETS shared_addresses_for(UINT64_C(4) << 40)

struct explorer_root {
    double seconds, cpu_seconds;
    _Atomic uint64_t marks[MARK_KINDS];
    uint32_t runs;
    bool timers_move_clocks;
    char description[];
};

/* The world's addresses, for its arenas hold pointers and images of them are in the region. */
static bool find_place(struct shared *shared, struct region_place *place)
{
    bool is_old;
    struct region_place *kept = shared_make(shared, sizeof *kept, &is_old);
    if (kept != NULL && !is_old) {
        *kept = (struct region_place){shared_set_aside(shared, WORLD_OCTETS), WORLD_OCTETS};
    }
    *place = kept == NULL ? (struct region_place){NULL, 0} : *kept;
    return kept != NULL;
}

/* As a scenario calls it: "server 1". */
static const char *name_of(const struct world_node *node)
{
    if (node->kind != NODE_SERVER && node->kind != NODE_CLIENT) {
        return node->name;
    }
    char *words = g_strdelimit(g_strdup(node->name), "-", ' ');
    const char *name = g_intern_string(words);
    g_free(words);
    return name;
}

static void describe_nodes(const struct ensemble *ensemble, struct monitor_config *monitors)
{
    const struct world *world = ensemble->world;
    monitors->node_count = world->node_count;
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        uint64_t bit = UINT64_C(1) << i;
        monitors->names[i] = name_of(node);
        monitors->servers |= node->kind == NODE_SERVER ? bit : 0;
        monitors->voters |= node->kind == NODE_SERVER && !node->is_observer ? bit : 0;
        monitors->clients |= explore_is_client(node) ? bit : 0;
        monitors->server_ids[i] = node->kind == NODE_SERVER ? node->server : 0;
        monitors->sites |= node->kind == NODE_PARTICIPANT ? bit : 0;
        const struct recipe *recipe = node->kind == NODE_CLIENT ? world_recipe(world, i) : NULL;
        monitors->meeting |= recipe == &recipe_double_barrier ? bit : 0;
        monitors->members |= recipe == &recipe_group ? bit : 0;
        if (recipe == &recipe_master_worker &&
            world_client_config(world, i)->recipe.count < MASTER_WORKER_CLIENTS_LEAST) {
            monitors->without_workers |= bit;
        }
    }
    monitors->has_groups =
        scenario_groups_hierarchy(&ensemble->groups, ensemble->participant_count, &monitors->hierarchy);
    for (uint32_t i = 0; i < monitors->hierarchy.count; i++) {
        struct seat *seat = &monitors->hierarchy.seats[i];
        seat->bit = UINT64_C(1) << ensemble->servers[seat->server - 1];
    }
}

bool explorer_expects_violation(const struct scenario *scenario, const char *name)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_VIOLATED && strcmp(expectation->name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* A rule that breaks early must not hide the one that the scenario is about.  The invariant cannot be passed, because
 * it ends a node in the replay. */
static uint64_t rules_to_pass(const struct scenario *scenario, const struct monitor_config *monitors)
{
    const struct bound_rules *rules = &monitors->rules;
    uint64_t expected = 0;
    for (guint i = 0; i < monitors->outcomes->len; i++) {
        const char *name = g_array_index(monitors->outcomes, struct watched_outcome, i).expected.name;
        expected |= (uint64_t)explorer_expects_violation(scenario, name) << i;
    }
    for (uint32_t i = 0; scenario->plugins.program != NULL && i < rules->count; i++) {
        expected |= (uint64_t)explorer_expects_violation(scenario, rules->all[i].text) << i;
    }
    return expected != 0 || explorer_expects_violation(scenario, RECORD_INVARIANT) ? ~expected : 0;
}

static uint64_t clients_with_scripts(const struct explorer *explorer)
{
    uint64_t nodes = 0;
    for (uint32_t i = 0; i < explorer->ensemble->client_count; i++) {
        nodes |= (uint64_t)(script_of(explorer->scenario->scripts, i + 1) != NULL) << explorer->ensemble->clients[i];
    }
    return nodes;
}

static uint32_t count_answers(const struct explorer *explorer)
{
    uint32_t answers = 0;
    for (uint32_t i = 0; i < explorer->ensemble->client_count; i++) {
        const struct script *script = script_of(explorer->scenario->scripts, i + 1);
        answers += script == NULL ? 0 : script->answers;
    }
    return answers;
}

static uint64_t guarantees_to_hold(const struct scenario *scenario)
{
    uint64_t guarantees = 0;
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        enum guarantee_id id;
        guarantees |=
            expectation->kind == EXPECT_HOLDS && guarantee_find(expectation->name, &id) ? UINT64_C(1) << id : 0;
    }
    return guarantees;
}

/* A role that the rule does not name needs a majority if it serves. */
static void add_quorums(const struct explorer *explorer, uint32_t rule, struct monitor_config *monitors)
{
    const struct scenario_plugins *plugins = &explorer->scenario->plugins;
    const struct bound_rule *of = &monitors->rules.all[rule];
    for (uint32_t role = 0; role < plugins->program->roles.count; role++) {
        struct role_quorum quorum = {.rule = rule};
        bool counts = false;
        uint32_t needed = RULE_QUORUM_MOST;
        for (uint32_t seat = 0; seat < plugins->roster.count; seat++) {
            const uint32_t node = explorer->ensemble->plugins[seat];
            quorum.nodes |= (uint64_t)(plugins->roster.seats[seat].role == role) << node;
            counts |=
                (quorum.nodes >> node & 1U) != 0 && explorer->ensemble->world->nodes[node].stands_for == NODE_SERVER;
        }
        for (uint32_t i = 0; i < of->quorum_count; i++) {
            if (scenario_find_role(plugins->program, of->quorums[i].role.text) == (int)role) {
                needed = of->quorums[i].count;
                counts = true;
            }
        }
        quorum.needed = rule_quorum_size(needed, (uint32_t)__builtin_popcountll(quorum.nodes));
        g_array_append_vals(monitors->quorums, &quorum, counts);
    }
}

/* What the scenario says must hold of its scripts, and of a protocol of one's own. */
static void describe_rules(const struct explorer *explorer, struct monitor_config *monitors)
{
    struct record *record = record_new();
    simulation_describe(explorer->scenario, &explorer->options, record);
    rules_bind(record, &monitors->rules);
    sometimes_bind(record, &monitors->sometimes);
    monitors->fresh_readers = stale_reads_are_judged(record) ? clients_with_scripts(explorer) : 0;
    monitors->marks = explorer->root->marks;
    monitors->outcomes = outcomes_of(explorer->scenario);
    for (guint i = 0; i < monitors->outcomes->len; i++) {
        struct watched_outcome *outcome = &g_array_index(monitors->outcomes, struct watched_outcome, i);
        outcome->client = outcome->client == 0 ? NODE_NONE : ensemble_client(explorer->ensemble, outcome->client);
        outcome->answers = count_answers(explorer);
    }
    monitors->named = guarantees_to_hold(explorer->scenario);
    monitors->passed_rules = rules_to_pass(explorer->scenario, monitors);
    record_free(record);
    for (uint32_t i = 0; i < explorer->ensemble->plugin_count; i++) {
        uint32_t node = explorer->ensemble->plugins[i];
        monitors->plugins |= UINT64_C(1) << node;
        monitors->names[node] = explorer->ensemble->world->nodes[node].name;
    }
    monitors->quorums = monitors->plugins == 0 ? NULL : g_array_new(FALSE, FALSE, sizeof(struct role_quorum));
    for (uint32_t i = 0; i < monitors->rules.count && monitors->plugins != 0; i++) {
        if (monitors->rules.all[i].kind == RULE_SUCCEED) {
            add_quorums(explorer, i, monitors);
        }
    }
}

static void fail_to_begin(const struct explorer *explorer, GError **error)
{
    g_set_error_literal(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE,
                        atomic_load(&explorer->shared->disk_full)
                            ? "the disk of --spill is too full to begin"
                            : "the memory limit is too low to begin; raise it with --memory");
}

static int64_t value_of(const struct scenario *scenario, const struct settings *given, enum setting setting)
{
    return (given != NULL && given->given[setting] ? given : &scenario->settings)->value[setting];
}

static bool has_room_for(const struct explorer *explorer, int64_t nodes, GError **error)
{
    if (nodes > SPACE_NODES_MAX) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_UNSUPPORTED,
                    "%s: there are %" G_GINT64_FORMAT
                    " nodes, but the explorer takes at most %u servers and clients together; remove some",
                    explorer->scenario->name, nodes, SPACE_NODES_MAX);
    }
    return nodes <= SPACE_NODES_MAX;
}

/* A world with very many of them would not even fit into its place. */
static int64_t count_servers_and_clients(const struct explorer *explorer)
{
    static const enum setting counts[] = {SETTING_SERVERS, SETTING_OBSERVERS, SETTING_SPARES, SETTING_CLIENTS};
    int64_t count = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(counts); i++) {
        count += value_of(explorer->scenario, explorer->options.settings, counts[i]);
    }
    return count;
}

static bool make_world(struct explorer *explorer, GError **error)
{
    struct simulation_options options = explorer->options;
    if (explorer->scenario->plugins.program == NULL && explorer->scenario->commit.sites == 0 &&
        !has_room_for(explorer, count_servers_and_clients(explorer), error)) {
        return false;
    }
    if (!find_place(explorer->shared, &options.place)) {
        fail_to_begin(explorer, error);
        return false;
    }
    GError *refusal = NULL;
    explorer->ensemble = ensemble_new_timeless(explorer->scenario, &options, NULL, &refusal);
    if (explorer->ensemble == NULL) {
        bool is_of_scenario = g_error_matches(refusal, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO);
        refusal->code = is_of_scenario ? SIMULATION_ERROR_UNSUPPORTED : refusal->code;
        g_propagate_error(error, refusal);
        return false;
    }
    struct world *world = explorer->ensemble->world;
    if (!has_room_for(explorer, world->node_count, error)) {
        return false;
    }
    world->network_is_elsewhere = true;
    return explore_check_aim(&explorer->plan, world, explorer->scenario->name, error);
}

/* ---- memory, new or of a checkpoint ------------------------------------------------------------------------------ */

/* The name of a compiled object is a digest of all that went into it, the compiler's options too. */
static void describe_object(const struct plugin_program *program, GString *text)
{
    if (program != NULL && !program_is_external(program)) {
        g_autofree char *name = g_path_get_basename(program->object);
        g_string_append_printf(text, "code that is compiled as %s\n", name);
    }
}

/* The nodes in a checkpoint fit only the code that they came from. */
static void describe_code(const struct scenario *scenario, GString *text)
{
    g_autofree char *digest = inputs_digest_of_code(scenario);
    g_string_append_printf(text, "a protocol whose files have the digest %.16s\n", digest);
    describe_object(scenario->plugins.program, text);
    for (size_t i = 0; i < ARRAY_LENGTH(scenario->plugins.role_files); i++) {
        describe_object(scenario->plugins.role_files[i], text);
    }
}

/* What must be equal for a run to go on: everything said of the exploration but its limits. */
static GString *describe(const struct explorer *explorer)
{
    struct explore_plan plan = explorer->plan;
    plan.depth = 0;
    plan.states = plan.steps = plan.memory_octets = plan.time_ns = 0;
    GString *text = g_string_new(NULL);
    struct schedule *schedule = schedule_new(explorer->scenario, &explorer->options, plan.from);
    schedule->timers_move_clocks = false; /* the first run finds that out */
    schedule_print(schedule, text);
    schedule_free(schedule);
    if (explorer->files.has_checkpoint && explorer->scenario->plugins.program != NULL) {
        describe_code(explorer->scenario, text);
    }
    explore_plan_print(&plan, text);
    g_string_append(text, explorer->monitors.blames_timeouts ? "timeouts excuse no abort\n" : "");
    g_string_append(text, plan.may_stay_down ? "nodes may stay down\n" : "");
    g_string_append(text, explorer->may_fold ? "symmetry where sound\n" : "");
    g_string_append(text, explorer->reductions == 0 ? "no reductions" : "reductions");
    for (unsigned i = 0; i < REDUCTION_COUNT; i++) {
        if ((explorer->reductions >> i & 1U) != 0) {
            g_string_append_printf(text, " %s", reduction_name((enum reduction)i));
        }
    }
    g_string_append(text, explorer->keeps_reductions ? " throughout" : "");
    g_string_append_printf(text, "\nwatched %" G_GINT64_MODIFIER "x%s\n", explorer->watched,
                           explorer->watches_recovery ? " and recovery" : "");
    return text;
}

static bool make_root(struct explorer *explorer)
{
    GString *text = describe(explorer);
    explorer->root = shared_alloc(explorer->shared, sizeof *explorer->root + text->len + 1);
    if (explorer->root != NULL) {
        memcpy(explorer->root->description, text->str, text->len + 1);
        explorer->root->timers_move_clocks = explorer->options.timers_move_clocks;
        explorer->shared->root = explorer->root;
    }
    g_string_free(text, TRUE);
    return explorer->root != NULL;
}

/* The first lines that differ. */
static void say_difference(const char *then, const char *now, const char *file, GError **error)
{
    char **old = g_strsplit(then, "\n", -1);
    char **new = g_strsplit(now, "\n", -1);
    size_t line = 0;
    while (old[line] != NULL && new[line] != NULL && strcmp(old[line], new[line]) == 0) {
        line++;
    }
    g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                "checkpoint %s belongs to another search: that was '%s', and this is '%s'", file,
                old[line] == NULL ? "" : g_strstrip(old[line]), new[line] == NULL ? "" : g_strstrip(new[line]));
    g_strfreev(old);
    g_strfreev(new);
}

static bool find_root(struct explorer *explorer, const char *file, GError **error)
{
    GString *text = describe(explorer);
    explorer->root = explorer->shared->root;
    explorer->options.timers_move_clocks = explorer->root->timers_move_clocks;
    bool is_same = strcmp(explorer->root->description, text->str) == 0;
    if (!is_same) {
        say_difference(explorer->root->description, text->str, file, error);
    }
    g_string_free(text, TRUE);
    shared_find_again(explorer->shared);
    return is_same;
}

static bool check_directory(const char *directory, GError **error)
{
    if (directory == NULL || (g_file_test(directory, G_FILE_TEST_IS_DIR) && access(directory, W_OK | X_OK) == 0)) {
        return true;
    }
    g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                "'%s' is not a directory that zksim can write to; name another", directory);
    return false;
}

static bool make_memory(struct explorer *explorer, const struct explorer_files *files, bool many_processes,
                        GError **error)
{
    char reason[1024];
    struct shared_options options = {
        .limit_octets =
            explorer->plan.memory_octets == 0 ? machine_share_budget(MEMORY_DEFAULT) : explorer->plan.memory_octets,
        .many_processes = many_processes,
        .spill_directory = files->spill_directory,
    };
    if (!check_directory(files->spill_directory, error)) {
        return false;
    }
    const char *version = explorer->options.version == NULL ? "?" : explorer->options.version;
    explorer->shared = files->resume == NULL ? shared_new(&options, reason, sizeof reason)
                                             : checkpoint_read(files->resume, version, &options, reason, sizeof reason);
    if (explorer->shared == NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE, "%s%s",
                    files->resume == NULL ? "cannot get memory for a search: " : "", reason);
        return false;
    }
    if (files->resume != NULL) {
        return find_root(explorer, files->resume, error);
    }
    if (!make_root(explorer)) {
        fail_to_begin(explorer, error);
        return false;
    }
    return true;
}

/* A node that cannot be saved ends as a broken one does, but that is no fault of the protocol. */
static bool check_saved(const struct explorer *explorer, GError **error)
{
    const char *why = sites_facts(space_sites(explorer->space)).unsaved;
    if (why != NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_UNSUPPORTED, "%s: %s", explorer->scenario->name, why);
    }
    return why == NULL;
}

/* Whether the first state came about as the scenario wants it. */
static bool check_beginning(const struct explorer *explorer, uint32_t started, GError **error)
{
    const struct space_sight *prefix = &explorer->prefix;
    bool is_broken = (prefix->broken & ~monitor_covered_if_broken()) != 0 || space_is_halted(explorer->space, prefix);
    if (prefix->exhausted) {
        fail_to_begin(explorer, error);
    } else if (prefix->overflow) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: the start of the search never finishes; try 'explore from boot'", explorer->scenario->name);
    } else if (is_broken && explorer->start->len > 0) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: a guarantee breaks before the search begins: %s", explorer->scenario->name,
                    prefix->explanation);
    } else if (started < explorer->start->len) {
        explore_start_refuse(explorer->scenario, started, error);
    } else {
        return true;
    }
    return false;
}

bool explorer_can_walk(const struct explorer *explorer)
{
    const struct bound_rules *rules = &explorer->monitors.rules;
    bool can = rules->count == 0 || explorer->monitors.plugins == 0 || explorer->ensemble->world->inspector != NULL;
    for (uint32_t i = 0; i < rules->count; i++) {
        can = can || rule_can_be_followed(&rules->all[i]) || rules->all[i].kind == RULE_ANSWERED;
    }
    return can || (explorer->judged >> GUARANTEE_RULES & 1U) == 0;
}

/* Some rules may be left out, with a warning.  A search that checks none of them would only mislead. */
static bool check_rules(const struct explorer *explorer, GError **error)
{
    const struct bound_rules *rules = &explorer->monitors.rules;
    const bool has_graph = explorer->asked.order <= ORDER_DEPTH && monitor_config_follows_progress(&explorer->monitors);
    if (explorer_can_walk(explorer) || (has_graph && monitor_has_rule_about_progress(&explorer->monitors))) {
        return true;
    }
    g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_UNSUPPORTED,
                "%s: 'explore' cannot check '%s'; add a rule such as 'at most', 'same', 'excludes' or 'linearizable "
                "register', or use --guarantee no-crash",
                explorer->scenario->name, rules->all[0].text);
    return false;
}

/* Whether vectors and lists of events are long enough. */
static bool check_size(const struct explorer *explorer, GError **error)
{
    const struct world *world = explorer->ensemble->world;
    uint32_t width = space_width_of(world, &explorer->monitors);
    bool is_split = explorer->plan.budget[BUDGET_PARTITIONS] != 0;
    if (width > SPACE_WIDTH_MAX) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_UNSUPPORTED,
                    "%s: %u nodes and their connections make a state of %u parts, but the explorer takes at most %u; "
                    "use fewer nodes",
                    explorer->scenario->name, world->node_count, width, SPACE_WIDTH_MAX);
    } else if (is_split && world->node_count > PARTITION_NODES_MAX) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_UNSUPPORTED,
                    "%s: there are too many ways to partition %u nodes; with partitions, use at most %u",
                    explorer->scenario->name, world->node_count, PARTITION_NODES_MAX);
    } else {
        return true;
    }
    return false;
}

/* Finds out whether names may be exchanged.  False with an error if that was asked for and may not be done. */
static bool fold(struct explorer *explorer, const struct search_options *options, GError **error)
{
    if (options->symmetry == SYMMETRY_OFF) {
        return true;
    }
    const char *reason = options->start_count > 0 ? "a move before the search may name one of them"
                         : explorer->watches_recovery
                             ? "'fair' checks the recovery of servers"
                             : symmetry_refusal(explorer->space, explorer->ensemble->world, &explorer->plan);
    if (reason != NULL && options->symmetry == SYMMETRY_ON) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO, "%s: --symmetry on is impossible: %s",
                    explorer->scenario->name, reason);
        return false;
    }
    explorer->folds = reason == NULL;
    if (explorer->folds) {
        explorer->symmetry = symmetry_new(explorer->shared, explorer->space, explorer->ensemble->world);
    }
    return true;
}

static void keep_move(void *self, const struct space *space, const uint32_t *vector, const struct space_event *event)
{
    GArray *moves = self;
    if (event->kind == SPACE_DRAW) {
        g_array_index(moves, struct move, moves->len - 1).draws = event->subject;
        return;
    }
    struct move move = space_move(space, vector, event);
    g_array_append_val(moves, move);
}

void explorer_keep_moves(const struct explorer *explorer, GArray *moves)
{
    space_listen(explorer->space, moves == NULL ? NULL : keep_move, moves);
}

/* Whether the scenario names something that has a verdict only where a path ends. */
static bool names_ends(const struct monitor_config *monitors)
{
    return monitors->plugins == 0 &&
           (monitors->outcomes->len > 0 || (monitors->named & monitor_covered_in_time()) != 0);
}

static uint64_t replay_undecided(void *self, const uint32_t *events, uint32_t count, uint64_t *violated)
{
    struct explorer *explorer = self;
    g_autoptr(GArray) moves = g_array_new(FALSE, FALSE, sizeof(struct move));
    explorer_keep_moves(explorer, moves);
    search_follow(explorer->search, events, count);
    explorer_keep_moves(explorer, NULL);
    /* If only a site in doubt has led here, the replay must not blame what the search excuses, such as an abort after
     * an early timeout. */
    const bool is_of_doubt = explorer->monitors.servers == 0 || !names_ends(&explorer->monitors);
    return counterexample_decide(explorer, moves, violated) &
           (is_of_doubt ? UINT64_C(1) << GUARANTEE_AC_NON_BLOCKING : UINT64_MAX);
}

static bool make_search(struct explorer *explorer, const struct search_options *wanted, GError **error)
{
    struct search_options with_start = *wanted;
    const struct search_options *options = &with_start;
    explorer->start = explore_start_read(explorer->scenario, explorer->ensemble->world, error);
    if (explorer->start == NULL) {
        return false;
    }
    with_start.start = (const struct explore_start *)(void *)explorer->start->data;
    with_start.start_count = explorer->start->len;
    describe_nodes(explorer->ensemble, &explorer->monitors);
    describe_rules(explorer, &explorer->monitors);
    explorer->monitors.guarantees = monitor_covered() & explorer->watched;
    explorer->judged = monitor_judged(&explorer->monitors);
    if (!check_rules(explorer, error) || !check_size(explorer, error)) {
        return false;
    }
    with_start.judges_endless_paths = names_ends(&explorer->monitors);
    if (with_start.judges_endless_paths || (explorer->judged >> GUARANTEE_AC_NON_BLOCKING & 1U) != 0) {
        with_start.replay = replay_undecided;
    }
    with_start.replay_lasso = lasso_replay;
    with_start.fails_livelocks = explorer->plan.fair > 0;
    with_start.replay_self = explorer;
    with_start.may_be_resumed = explorer->files.has_checkpoint;
    struct explore_plan plan = explorer->plan;
    if ((explorer->monitors.servers | explorer->monitors.plugins) == 0) { /* nobody who could serve again */
        with_start.recovery = false;
        plan.fair = 0;
    }
    if (options->recovery || plan.fair > 0) {
        explorer->judged |= UINT64_C(1) << GUARANTEE_AVAILABLE_AFTER_HEAL;
    }
    explorer->monitors.impatient = true;
    /* A lost datagram may keep an obligation open, and one that is only late does not.  A partition that is put off
     * would be in no state, although `requests succeed` counts while it lasts. */
    explorer->plan.postpones_losses &= !monitor_has_rule_about_progress(&explorer->monitors);
    with_start.reductions &= explorer->options.users_retry ? ~(1U << REDUCTION_PARTITIONS) : UINT32_MAX;
    explorer->space = space_new(explorer->shared, explorer->ensemble->world, &explorer->plan, &explorer->monitors);
    if (explorer->space != NULL && !fold(explorer, options, error)) {
        return false;
    }
    bool is_made = explorer->space != NULL && (explorer->symmetry != NULL || !explorer->folds);
    explorer->search =
        !is_made ? NULL : search_new(explorer->shared, explorer->space, &plan, options, explorer->symmetry);
    if (!shared_found_all(explorer->shared) && explorer->shared->finding) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE,
                    "the checkpoint and this search do not have the same parts");
        return false;
    }
    if (explorer->search == NULL) {
        fail_to_begin(explorer, error);
        return false;
    }
    uint32_t started = search_begin(explorer->search, &explorer->prefix);
    if (!check_saved(explorer, error) ||
        (!space_needs_clocks(explorer->space) && !check_beginning(explorer, started, error))) {
        return false;
    }
    explorer->states_before = explorer->root->runs > 0 ? search_states(explorer->search) : 0;
    explorer->runs = ++explorer->root->runs;
    return true;
}

static bool may_close_sessions(const struct scenario *scenario)
{
    for (guint i = 0; i < scenario->scripts->len; i++) {
        const struct script *script = &g_array_index(scenario->scripts, struct script, i);
        for (uint32_t k = 0; k < script->count; k++) {
            if (script_operation_at(script, k)->opcode == OP_CLOSE_SESSION) {
                return true;
            }
        }
    }
    return scenario->workloads->len > 0;
}

/* The monitors know no sessions of one server alone, and would take the end of a read-only one for a transaction. */
static bool can_be_explored(const struct scenario *scenario, const struct explore_plan *plan,
                            const struct settings *given, GError **error)
{
    const char *unknown = NULL;
    struct explore_key key;
    uint32_t of_replay = plan->given >> BUDGET_FIRST_TIMER << BUDGET_FIRST_TIMER;
    if (of_replay != 0 && explore_key((size_t)__builtin_ctz(of_replay), &key)) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_UNSUPPORTED,
                    "%s: '%s' needs the search by replay; leave it out, or ask for no single search", scenario->name,
                    key.name);
        return false;
    }
    if (value_of(scenario, given, SETTING_LOCAL_SESSIONS) == 1) {
        unknown = "localSessionsEnabled";
    } else if (value_of(scenario, given, SETTING_CAN_BE_READ_ONLY) == 1 && may_close_sessions(scenario)) {
        unknown = "canBeReadOnly with workloads, or with scripts that close a session";
    }
    if (unknown != NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_UNSUPPORTED,
                    "%s: the explorer does not support %s; remove it, or use 'zksim run'", scenario->name, unknown);
    }
    return unknown == NULL;
}

static bool can_be_saved(const struct scenario *scenario, GError **error)
{
    const struct scenario_plugins *plugins = &scenario->plugins;
    if (exec_has_programs(plugins->program)) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: this search cannot save the threads of a program; use 'zksim explore'", scenario->name);
        return false;
    }
    for (uint32_t i = 0; i < plugins->roster.count; i++) {
        const struct plugin_program *other = plugins->role_files[plugins->roster.seats[i].role];
        if (!exec_can_save(other != NULL ? other : plugins->program)) {
            g_set_error(
                error, SIMULATION_ERROR, SIMULATION_ERROR_UNSUPPORTED,
                "%s: the program of %s cannot save its state, which the explorer needs; give it the inputs `save` "
                "and `load`, or use 'zksim sweep'",
                scenario->name, plugins->roster.seats[i].name);
            return false;
        }
    }
    return true;
}

/* A random walk delivers nearly everything, so it needs its losses as events. */
static bool may_postpone_losses(const struct explore_plan *plan, const struct search_options *search)
{
    bool is_exhaustive = search->order == ORDER_BREADTH || search->order == ORDER_DEPTH;
    return is_exhaustive && !search->no_reduction && plan->timing == EXPLORE_TIMING_ANY && plan->fair == 0 &&
           !search->recovery && !plan->bounds_delays;
}

struct explorer *explorer_open(const struct scenario *scenario, const struct simulation_options *options,
                               const struct explore_plan *plan, const struct search_options *search,
                               const struct explorer_files *files, GError **error)
{
    struct explorer *explorer = g_new0(struct explorer, 1);
    explorer->scenario = scenario;
    explorer->options = *options;
    explorer->options.reseeds = scenario->plugins.program != NULL;
    explorer->options.users_retry = scenario->plugins.retried != 0;
    explorer->plan = *plan;
    explorer->plan.postpones_losses = may_postpone_losses(plan, search);
    explorer->asked = *search;
    explorer->files = *files;
    uint64_t wanted = search->guarantees == 0 ? ~monitor_covered_if_asked() : search->guarantees;
    if (search->recovery || plan->fair > 0) {
        wanted |= (monitor_covered() & UINT64_C(1) << GUARANTEE_AVAILABLE_AFTER_HEAL) | monitor_covered_if_broken();
    }
    explorer->watched = search->unwatched ? 0 : wanted;
    explorer->watches_recovery = search->recovery;
    explorer->monitors.blames_timeouts = search->blames_timeouts;
    explorer->reductions = search->reductions;
    explorer->keeps_reductions = search->keeps_reductions;
    explorer->may_fold = search->symmetry != SYMMETRY_OFF;
    if (can_be_explored(scenario, plan, options->settings, error) && can_be_saved(scenario, error) &&
        make_memory(explorer, files, search->jobs > 1, error) && make_world(explorer, error) &&
        make_search(explorer, search, error)) {
        return explorer;
    }
    explorer_free(explorer);
    return NULL;
}

struct explorer *explorer_new(const struct scenario *scenario, const struct simulation_options *options,
                              const struct explore_plan *plan, const struct search_options *search, GError **error)
{
    static const struct explorer_files none;
    return explorer_open(scenario, options, plan, search, &none, error);
}

void explorer_free(struct explorer *explorer)
{
    if (explorer->search != NULL) {
        search_free(explorer->search);
    }
    if (explorer->symmetry != NULL) {
        symmetry_free(explorer->symmetry);
    }
    if (explorer->space != NULL) {
        space_free(explorer->space);
    }
    if (explorer->start != NULL) {
        g_array_free(explorer->start, TRUE);
    }
    g_clear_pointer(&explorer->monitors.outcomes, g_array_unref);
    g_clear_pointer(&explorer->monitors.quorums, g_array_unref);
    schedule_free(explorer->lasso);
    if (explorer->ensemble != NULL) {
        ensemble_free(explorer->ensemble);
    }
    if (explorer->shared != NULL) {
        shared_free(explorer->shared); /* the world lay in it */
    }
    g_free(explorer);
}

static double seconds_of(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static double cpu_seconds(void)
{
    struct rusage own, workers;
    getrusage(RUSAGE_SELF, &own);
    getrusage(RUSAGE_CHILDREN, &workers);
    struct timeval sum, system;
    timeradd(&own.ru_utime, &workers.ru_utime, &sum);
    timeradd(&own.ru_stime, &workers.ru_stime, &system);
    timeradd(&sum, &system, &sum);
    return (double)sum.tv_sec + (double)sum.tv_usec / 1e6 + exec_saving_seconds();
}

void explorer_run(struct explorer *explorer)
{
    struct explorer_root *root = explorer->root;
    double began = seconds_of(CLOCK_MONOTONIC);
    double cpu_began = cpu_seconds();
    explorer->end = space_needs_clocks(explorer->space) ? SEARCH_PAUSED : search_run(explorer->search);
    root->seconds += seconds_of(CLOCK_MONOTONIC) - began;
    root->cpu_seconds += cpu_seconds() - cpu_began;
    for (unsigned kind = 0; kind < MARK_KINDS; kind++) {
        explorer->marks[kind] = atomic_load(&root->marks[kind]);
    }
    explorer->checked = space_checked(explorer->space);
    explorer->offered_budgets = search_offered_budgets(explorer->search);
    explorer->seconds = root->seconds;
    explorer->cpu_seconds = root->cpu_seconds;
}

bool explorer_search(struct explorer *explorer, GError **error)
{
    explorer_run(explorer);
    if (!space_needs_clocks(explorer->space)) {
        return check_saved(explorer, error);
    }
    struct simulation_options options = explorer->options;
    struct explorer_files files = explorer->files;
    files.resume = NULL;
    options.timers_move_clocks = true;
    struct explorer *again =
        explorer_open(explorer->scenario, &options, &explorer->plan, &explorer->asked, &files, error);
    if (again == NULL) {
        explorer->end = SEARCH_DIED;
        return false;
    }
    struct explorer old = *explorer;
    *explorer = *again;
    *again = old;
    explorer_free(again);
    search_replay_with(explorer->search, explorer);
    explorer_run(explorer);
    return check_saved(explorer, error);
}

/* A later process would follow such an address, and blame the protocol for the crash. */
static bool check_addresses(struct explorer *explorer, GError **error)
{
    struct sites *sites = space_sites(explorer->space);
    struct sites_counts counts;
    sites_counts(sites, &counts);
    for (; explorer->sites_checked < counts.sites; explorer->sites_checked++) {
        const struct site *site = sites_at(sites, explorer->sites_checked);
        if (site->kind != NODE_PLUGIN || site->life != LIFE_UP) {
            continue;
        }
        const struct world_node *node = sites_load(sites, explorer->sites_checked);
        const char *file = movable_find(node->region);
        if (file != NULL) {
            g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                        "no checkpoint is written, because %s keeps an address in %s, which another process loads "
                        "elsewhere; point only at your own code, and name its source instead of a .so",
                        node->name, file);
            return false;
        }
    }
    return true;
}

bool explorer_checkpoint(struct explorer *explorer, const char *path, GError **error)
{
    if (!check_addresses(explorer, error)) {
        return false;
    }
    char reason[1024];
    const char *version = explorer->options.version == NULL ? "?" : explorer->options.version;
    sites_flush_counts(space_sites(explorer->space));
    bool is_written = checkpoint_write(explorer->shared, path, version, reason, sizeof reason);
    if (!is_written) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE, "%s", reason);
    }
    return is_written;
}

GArray *explorer_path(struct explorer *explorer, const struct search_violation *violation, uint32_t *quiet)
{
    GArray *moves = g_array_new(FALSE, FALSE, sizeof(struct move));
    search_trace_back(explorer->search);
    explorer_keep_moves(explorer, moves);
    *quiet = search_path(explorer->search, violation);
    explorer_keep_moves(explorer, NULL);
    return moves;
}
