#include "sim/run/ensemble.h"
#include "sim/run/plugin_reader.h"

#include <stdlib.h>
#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/client/client.h"
#include "protocol/flaw_history.h"
#include "protocol/pipeline/scheme.h"
#include "protocol/server/server.h"
#include "sim/clients/added_scripts.h"
#include "sim/clients/plugin_client.h"
#include "sim/clients/script.h"
#include "sim/record/tap/stream_tap.h"
#include "sim/run/apache_servers.h"
#include "sim/run/configure.h"
#include "sim/run/drawn_settings.h"
#include "sim/run/jar_part.h"
#include "sim/scenario/own_code_part.h"
#include "sim/scenario/scenario_configure.h"
#include "sim/scenario/scenario_datagrams.h"
#include "sim/timing/data_size.h"
#include "sim/timing/server_setting.h"
#include "sim/timing/setting_spelling.h"
#include "sim/world/external.h"
#include "sim/world/file_system.h"

#define CROWD 1000                           /* more clients than that */
#define CROWDED_OCTETS (UINT64_C(512) << 20) /* must do with less memory each: there is not address space for all */

#define LIVE_TASK_DELAY_NS 1000U
#define EXTENDED_TYPES_ID_MAX 254

/* ---- settings: given, drawn, default ----------------------------------------------------------------------------- */

/* `version` governs; the older lastWatchModeWins only says which one. */
static bool settle_version(struct settings *settings, const char *scenario, GError **error)
{
    if (settings->value[SETTING_LAST_WATCH_MODE_WINS] != 1) {
        return true;
    }
    if (settings->given[SETTING_VERSION] && settings->value[SETTING_VERSION] != ZOOKEEPER_3_8) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: 'lastWatchModeWins 1' means version 3.8, but another version is set; leave one of them out",
                    scenario);
        return false;
    }
    settings->value[SETTING_VERSION] = ZOOKEEPER_3_8;
    return true;
}

static bool check_datagrams(const struct scenario *scenario, const struct settings *settings, GError **error)
{
    const char *problem = scenario_datagrams_problem(scenario, settings);
    if (problem != NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO, "%s: %s", scenario->name, problem);
    }
    return problem == NULL;
}

/* `--set` must not contradict the members. */
static bool check_members(const struct scenario *scenario, const struct settings *settings, GError **error)
{
    const struct scenario_members *members = &scenario->members;
    bool agrees = settings->value[SETTING_SERVERS] == scenario_members_count(members, MEMBER_PARTICIPANT) &&
                  settings->value[SETTING_OBSERVERS] == scenario_members_count(members, MEMBER_OBSERVER) &&
                  settings->value[SETTING_SPARES] >= scenario_members_count(members, MEMBER_OUTSIDE);
    if (members->count > 0 && !agrees) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: the scenario lists its servers, so no option can change their number; change that list",
                    scenario->name);
    }
    return members->count == 0 || agrees;
}

/* The owner of a znode with a TTL begins like a session of server 255, so Apache does not start (EphemeralType.validateServerId). */
static bool check_ids(const struct scenario *scenario, const struct settings *settings, GError **error)
{
    for (uint32_t i = 0; settings->value[SETTING_EXTENDED_TYPES] == 1 && i < scenario->members.count; i++) {
        if (scenario->members.items[i].id > EXTENDED_TYPES_ID_MAX) {
            g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                        "%s: server %" G_GINT64_FORMAT " would not start with extendedTypesEnabled; use ids up to %d",
                        scenario->name, scenario->members.items[i].id, EXTENDED_TYPES_ID_MAX);
            return false;
        }
    }
    return true;
}

/* For a world without ZooKeeper's servers, which may lack what a firewall acts on. */
static bool check_firewalls(const struct scenario *scenario, const struct settings *settings, GError **error)
{
    uint64_t kinds = scenario->chaos_kinds;
    for (guint i = 0; i < scenario->faults->len; i++) {
        kinds |= FAULT_BIT(g_array_index(scenario->faults, struct scenario_fault, i).kind);
    }
    const char *problem = NULL;
    if ((kinds & FAULT_BIT(FAULT_BLOCK_PORT)) != 0) {
        problem = "'block-port' needs ZooKeeper's servers, and there is none";
    } else if ((kinds & FAULT_BIT(FAULT_BLACKHOLE)) != 0 && settings->value[SETTING_DATAGRAMS] == 1) {
        problem = "'blackhole' needs connections, and datagrams have none";
    }
    if (problem != NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO, "%s: %s; use 'partition'", scenario->name,
                    problem);
    }
    return problem == NULL;
}

static bool settle(struct ensemble *ensemble, const struct scenario *scenario, const struct simulation_options *options,
                   GError **error)
{
    struct settings *settings = &ensemble->settings;
    drawn_settings_settle(scenario, options->settings, options->seed, settings, &ensemble->knobs);
    if (ensemble->knobs.participants > CHAOS_SERVERS_MAX) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: with chaos, use at most %d servers, ZooKeeper's and those of your protocol together",
                    scenario->name, CHAOS_SERVERS_MAX);
        return false;
    }
    if (!settle_version(settings, scenario->name, error) || !check_datagrams(scenario, settings, error) ||
        !check_members(scenario, settings, error) || !check_ids(scenario, settings, error)) {
        return false;
    }
    int64_t members = settings->value[SETTING_SERVERS] + settings->value[SETTING_OBSERVERS];
    int64_t servers = members + settings->value[SETTING_SPARES];
    int64_t most = scenario->has_chaos ? CHAOS_SERVERS_MAX : SERVER_MEMBERS_MAX;
    if (servers > most) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: there are %d servers, observers and spares together; use at most %d%s", scenario->name,
                    (int)servers, (int)most, scenario->has_chaos ? " with chaos" : "");
        return false;
    }
    const char *conflict = settings_conflict(settings);
    if (conflict != NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO, "%s: %s", scenario->name, conflict);
        return false;
    }
    if (settings->value[SETTING_STANDALONE] == STANDALONE_IF_ALONE && servers == 1) {
        settings->value[SETTING_STANDALONE] = 1;
    }
    if (settings->value[SETTING_STANDALONE] == 1 && servers != 1) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: 'set standalone 1' needs exactly one server, not %d", scenario->name, (int)servers);
        return false;
    }
    uint32_t lacking = scenario_groups_lacks(&scenario->groups, (uint32_t)settings->value[SETTING_SERVERS]);
    if (lacking != 0) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: server %" G_GINT64_FORMAT " votes but is in no group; add it to 'groups'", scenario->name,
                    scenario_members_id(&scenario->members, lacking));
        return false;
    }
    ensemble->members = scenario->members;
    ensemble->groups = scenario->groups;
    ensemble->words = options->words == NULL ? "" : options->words;
    ensemble->has_programs = program_has_streams(scenario->plugins.program);
    ensemble->super_digest = options->super_digest == NULL ? "" : options->super_digest;
    ensemble->participant_count = (uint32_t)settings->value[SETTING_SERVERS];
    ensemble->member_count = (uint32_t)members;
    ensemble->server_count = (uint32_t)servers;
    ensemble->client_count = (uint32_t)settings->value[SETTING_CLIENTS];
    bool is_mixed = scenario_is_mixed(scenario);
    bool has_sites = scenario->commit.means == COMMIT_BY_ZOOKEEPER && !settings->given[SETTING_CLIENTS];
    if (scenario->commit.means == COMMIT_BY_SITES || (scenario->plugins.program != NULL && !is_mixed)) {
        ensemble->participant_count = ensemble->server_count = ensemble->client_count = 0;
    } else if (is_mixed || has_sites) {
        ensemble->client_count = 0; /* the plug-ins or the sites are clients enough */
    }
    return ensemble->server_count > 0 || check_firewalls(scenario, settings, error);
}

/* ---- servers that are not simulated ------------------------------------------------------------------------------- */

static bool find_foreign(struct ensemble *ensemble, const struct scenario *scenario,
                         const struct simulation_options *options, GError **error)
{
    uint32_t count = ensemble->server_count;
    bool is_last = (options->foreign & 1U) != 0;
    ensemble->foreign = is_last ? UINT64_C(1) << ensemble->participant_count : options->foreign;
    uint64_t all = count < 63 ? (UINT64_C(2) << count) - 2 : UINT64_MAX - 1;
    if (options->foreign != 0 && ensemble->settings.value[SETTING_RECONFIG_ENABLED] == 1) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: an ensemble with foreign servers cannot be reconfigured; remove 'reconfigEnabled'",
                    scenario->name);
        return false;
    }
    if (options->foreign == 0 || ((ensemble->foreign & ~all) == 0 && (all & ~ensemble->foreign) != 0)) {
        return true;
    }
    if ((ensemble->foreign & ~all) != 0) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: server %d cannot be foreign, because there are only %u servers", scenario->name,
                    __builtin_ctzll(ensemble->foreign & ~all), count);
    } else {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: all %u servers are foreign, so none is left to simulate; use more servers", scenario->name,
                    count);
    }
    return false;
}

/* ---- configurations ------------------------------------------------------------------------------------------------ */

/* By member.  The hosts are those that the configuration makes up, which a program's host knows too. */
static const char *const *client_addresses(void)
{
    static const char *addresses[SERVER_MEMBERS_MAX];
    for (uint32_t i = 0; i < SERVER_MEMBERS_MAX && addresses[i] == NULL; i++) {
        addresses[i] = g_strdup_printf("10.0.0.%u:2181", i + 1);
    }
    return addresses;
}

/* A run in which no program sends a word is the same as with servers that know none.  `serve` has its own list, which
 * is "*" by default. */
static void configure_words(const struct ensemble *ensemble, struct server_config *config)
{
    g_autofree char *list = setting_text(SETTING_WORDS, ensemble->settings.value[SETTING_WORDS]);
    config->closes_early = ensemble->has_programs && *ensemble->words == '\0';
    bool uses_setting = config->closes_early || g_str_equal(ensemble->words, "*");
    g_strlcpy(config->words, uses_setting ? list : ensemble->words, sizeof config->words);
}

/* Whether standaloneEnabled is false.  That is the default of a jar, which could not otherwise begin with one voter,
 * and so of a release. */
static bool allows_one_voter(const struct ensemble *ensemble)
{
    const struct settings *settings = &ensemble->settings;
    bool is_false = settings->value[SETTING_STANDALONE] == 0;
    if (ensemble->jars->len > 0 || version_is_release(settings_version(settings))) {
        return is_false || ensemble->participant_count == 1;
    }
    return is_false && settings->given[SETTING_STANDALONE];
}

static void configure_servers(const struct ensemble *ensemble, const struct flaws *flaws, struct server_config *config)
{
    const struct settings *settings = &ensemble->settings;
    server_config_default(config);
    config->flaws = *flaws;
    config->wide_flaws = ensemble->named_flaws;
    config->learns_addresses = settings->value[SETTING_CLIENTS_PER_ADDRESS] > 0;
    if (ensemble->world->timeless) { /* these need a thread that stalls between two statements, as any may here */
        flaw_turn_on(&config->wide_flaws, FLAW_ZK_4537);
        flaw_turn_on(&config->wide_flaws, FLAW_ZK_4685);
        flaw_turn_on(&config->wide_flaws, FLAW_ZK_4689);
    }
    config->member_count = ensemble->server_count;
    config->numbers_are_places = ensemble->members.count > 0;
    config->hosts = ensemble->members.count == 0 ? NULL : ensemble->members.hosts;
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        config->members[i].id = scenario_members_id(&ensemble->members, i + 1);
        config->members[i].role = i < ensemble->participant_count ? MEMBER_PARTICIPANT
                                  : i < ensemble->member_count    ? MEMBER_OBSERVER
                                                                  : MEMBER_OUTSIDE;
    }
    scenario_groups_configure(&ensemble->groups, ensemble->participant_count, config);
    server_settings_apply(config, settings);
    config->zxid_counter_max = (uint32_t)settings->value[SETTING_ZXID_COUNTER_MAX];
    config->data_octets = (uint64_t)settings->value[SETTING_DATA_SIZE];
    config->standalone = settings->value[SETTING_STANDALONE] == 1;
    config->extended_types = settings->value[SETTING_EXTENDED_TYPES] == 1;
    config->digest_enabled = settings->value[SETTING_DIGEST_ENABLED] == 1;
    config->enforce_quota = settings->value[SETTING_ENFORCE_QUOTA] == 1;
    config->skip_acl = settings->value[SETTING_SKIP_ACL] == 1;
    configure_words(ensemble, config);
    g_strlcpy(config->super_digest, ensemble->super_digest, sizeof config->super_digest);
    config->version = settings_version(settings);
    config->reconfig_enabled = settings->value[SETTING_RECONFIG_ENABLED] == 1;
    config->allows_one_voter = allows_one_voter(ensemble);
    config->client_addresses = settings->value[SETTING_CLIENT_ADDRESSES] == 1 ? client_addresses() : NULL;
    config->observer_masters = settings->value[SETTING_OBSERVER_MASTERS] == 1;
    config->schemes |= settings->value[SETTING_AUTH_PROVIDERS] == 1 ? SCHEME_SASL | SCHEME_X509 : 0;
    config->local_sessions = settings->value[SETTING_LOCAL_SESSIONS] == 1;
    config->local_sessions_upgrading = settings->value[SETTING_LOCAL_SESSIONS_UPGRADING] == 1;
}

/* All servers; of more than a connect string lists, as many from another one on for each client. */
static void list_servers(const struct ensemble *ensemble, uint32_t client, struct client_config *config)
{
    uint32_t count = ensemble->server_count;
    uint32_t first = count > CLIENT_SERVERS_USUAL ? client % count : 0;
    config->server_count = MIN(count, CLIENT_SERVERS_USUAL);
    for (uint32_t i = 0; i < config->server_count; i++) {
        config->servers[i] = (server_id_t)((first + i) % count) + 1;
    }
}

/* add_scripts() refuses a server that is not there. */
static void list_script_servers(const struct script *script, struct client_config *config)
{
    _Static_assert(SCRIPT_SERVERS_MAX <= CLIENT_SERVERS_MAX, "a connect string has room for them");
    config->keeps_order = script != NULL && script->server_count > 0;
    for (uint32_t i = 0; config->keeps_order && i < script->server_count; i++) {
        config->servers[i] = script->servers[i];
        config->server_count = i + 1;
    }
}

static void place_client(const struct ensemble *ensemble, uint32_t first, struct client_config *config)
{
    config->keeps_order = true;
    for (uint32_t i = 0; i < config->server_count; i++) {
        config->servers[i] = (server_id_t)((first - 1 + i) % ensemble->server_count) + 1;
    }
}

static void configure_clients(const struct ensemble *ensemble, const struct server_config *servers,
                              struct client_config *config)
{
    *config = (struct client_config){
        .version = servers->version,
        .session_timeout_ms = (uint32_t)(ensemble->settings.value[SETTING_SESSION_TIMEOUT] / (int64_t)NS_PER_MS),
        .packet_octets_max = servers->packet_octets_max,
        .pause_ms_max = (uint32_t)(ensemble->settings.value[SETTING_RECONNECT_PAUSE] / (int64_t)NS_PER_MS),
        .set_watches_octets_max = (uint32_t)ensemble->settings.value[SETTING_SET_WATCHES_MAX],
        .connect_at_boot = true,
        .can_be_read_only = ensemble->settings.value[SETTING_CAN_BE_READ_ONLY] == 1,
        .flaws = servers->flaws,
    };
    list_servers(ensemble, 0, config);
}

static void configure_processor(const struct settings *settings, struct processor *processor)
{
    *processor = *processor_at((size_t)settings->value[SETTING_PROCESSOR]);
    if (settings->given[SETTING_REQUEST_TIME]) {
        processor->request = (duration_ns)settings->value[SETTING_REQUEST_TIME];
    }
    if (settings->given[SETTING_MESSAGE_TIME]) {
        processor->message = (duration_ns)settings->value[SETTING_MESSAGE_TIME];
    }
    if (settings->given[SETTING_TRANSACTION_TIME]) {
        processor->transaction = (duration_ns)settings->value[SETTING_TRANSACTION_TIME];
    }
    if (settings->given[SETTING_CARD_OCTETS]) {
        processor->card = (uint64_t)settings->value[SETTING_CARD_OCTETS];
    }
}

static void configure_clockwork(const struct ensemble *ensemble, struct clockwork_config *config)
{
    const struct settings *settings = &ensemble->settings;
    clockwork_config_default(config);
    config->line = network_preset_at((size_t)settings->value[SETTING_NETWORK])->line;
    config->line.latency.least_ns += (uint32_t)settings->value[SETTING_LATENCY];
    config->distances = ensemble->distances;
    config->real_steps = ensemble->world->live;
    if (config->real_steps) {
        config->task_delay = (struct distribution){.least_ns = LIVE_TASK_DELAY_NS};
    }
    configure_processor(settings, &config->processor);
    if (processor_is_limited(&config->processor)) {
        config->task_delay = (struct distribution){0}; /* a task waits for the processor, for nothing else */
    }
    if (settings->given[SETTING_TASK_DELAY]) {
        config->task_delay = task_pace_at((size_t)settings->value[SETTING_TASK_DELAY])->time;
    }
    if (settings->given[SETTING_FSYNC]) {
        config->fsync = fsync_pace_at((size_t)settings->value[SETTING_FSYNC])->time;
    } else if (settings->given[SETTING_DISK]) {
        config->fsync = disk_preset_at((size_t)settings->value[SETTING_DISK])->fsync;
    }
    if (settings->given[SETTING_DISK]) {
        const struct disk_preset *disk = disk_preset_at((size_t)settings->value[SETTING_DISK]);
        config->save = disk->save;
        config->load = disk->load;
        config->disk_octets_per_second = disk->octets_per_second;
    }
    config->client_start_ns = (duration_ns)settings->value[SETTING_CLIENT_START];
    if (settings->given[SETTING_BOOT_TIME]) {
        config->boot_ns = (duration_ns)settings->value[SETTING_BOOT_TIME];
    }
    if (settings->given[SETTING_SUPERVISOR]) {
        config->supervisor_ns = (duration_ns)settings->value[SETTING_SUPERVISOR];
    }
    config->pieces_ppm = (uint32_t)settings->value[SETTING_TCP_PIECES];
    config->datagrams = (struct datagram_rates){
        .loss_ppm = (uint32_t)settings->value[SETTING_DATAGRAM_LOSS],
        .duplicate_ppm = (uint32_t)settings->value[SETTING_DATAGRAM_DUPLICATE],
        .reorder_ppm = (uint32_t)settings->value[SETTING_DATAGRAM_REORDER],
        .delay_ns = (duration_ns)settings->value[SETTING_DATAGRAM_DELAY],
    };
    config->data = (struct data_times){
        .is_on = settings->value[SETTING_DATA_SIZE] > 0,
        .send = (duration_ns)data_size_send_ns(settings),
        .write = (duration_ns)data_size_write_ns(settings),
        .load = (duration_ns)data_size_load_ns(settings),
        .card = (duration_ns)data_size_network_ns(settings),
    };
    config->heals_at_once = settings->value[SETTING_TCP_BACKOFF] == 0;
    config->damps_votes = settings->value[SETTING_DAMP_VOTES] == 1;
    config->livelock_steps = (uint64_t)settings->value[SETTING_LIVELOCK_STEPS];
    if (settings->given[SETTING_CONNECT_TIMEOUT]) {
        config->connect_timeout_ns = (duration_ns)settings->value[SETTING_CONNECT_TIMEOUT];
    }
}

/* ---- nodes --------------------------------------------------------------------------------------------------------- */

static const char *name_of(struct ensemble *ensemble, const char *kind, int64_t number)
{
    char name[32];
    g_snprintf(name, sizeof name, "%s-%" G_GINT64_FORMAT, kind, number);
    return g_string_chunk_insert(ensemble->names, name);
}

static uint32_t add_foreign(struct ensemble *ensemble, const struct simulation_options *options, const char *name,
                            uint32_t index)
{
    bool is_observer = index >= ensemble->participant_count;
    uint32_t node = world_add_foreign(ensemble->world, name, (server_id_t)index + 1, is_observer);
    world_set_application(ensemble->world, node, options->foreign_calls, options->foreign_setting);
    return node;
}

static void add_nodes(struct ensemble *ensemble, const struct simulation_options *options, const struct flaws *flaws)
{
    struct server_config server;
    struct client_config client;
    configure_servers(ensemble, flaws, &server);
    configure_clients(ensemble, &server, &client);
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        server.id = server.members[i].id;
        const char *kind = i < ensemble->participant_count ? "server"
                           : i < ensemble->member_count    ? "observer"
                                                           : "spare";
        const char *name = name_of(ensemble, kind, server.id);
        bool is_foreign = i + 1 < 64 && (ensemble->foreign >> (i + 1) & 1U) != 0;
        ensemble->servers[i] =
            is_foreign ? add_foreign(ensemble, options, name, i) : world_add_server(ensemble->world, name, &server);
    }
    ensemble->client_scripts = scripts_by_client(ensemble->scripts, ensemble->client_count);
    for (uint32_t i = 0; i < ensemble->client_count; i++) {
        list_servers(ensemble, i, &client);
        list_script_servers(ensemble->client_scripts[i], &client);
        if (i < PLACED_CLIENTS_MAX && options->placement.servers[i] != 0) {
            place_client(ensemble, options->placement.servers[i], &client);
        }
        ensemble->clients[i] = world_add_client(ensemble->world, name_of(ensemble, "client", i + 1), &client);
    }
}

static void add_sites(struct ensemble *ensemble, const struct scenario_commit *commit, const struct flaws *flaws)
{
    struct server_config server;
    struct client_config client;
    configure_servers(ensemble, flaws, &server);
    configure_clients(ensemble, &server, &client);
    ensemble->site_count = commit->sites;
    for (uint32_t site = 1; site <= commit->sites; site++) {
        const char *name = g_string_chunk_insert(ensemble->names, commit->names[site]);
        ensemble->sites[site] = scenario_commit_add_site(commit, site, ensemble->world, name, &client);
    }
}

/* In a world with ZooKeeper's servers.  In an exploration the clients of a recipe begin at the followers in turn: the
 * last participant wins the first election, and a follower that does not lag is as good as the leader. */
static void make_client_of_plugin(struct ensemble *ensemble, const struct flaws *flaws, struct plugin_config *config)
{
    struct server_config server;
    struct client_config *client = &ensemble->plugin_clients[config->number];
    configure_servers(ensemble, flaws, &server);
    configure_clients(ensemble, &server, client);
    client->connect_at_boot = false;
    client->can_be_read_only = false;
    if (config->is_explored && config->is_of_recipe) {
        place_client(ensemble, config->number % MAX(ensemble->participant_count - 1, 1) + 1, client);
    }
    config->zookeeper = client;
}

static void add_application(struct ensemble *ensemble, const struct scenario_plugins *plugins, uint32_t seat)
{
    const struct ask *ask = plugins->ask_of[seat] == 0 ? NULL : &plugins->asks[plugins->ask_of[seat] - 1];
    bool has_zookeeper = ensemble->server_count > 0;
    if (has_zookeeper || ask != NULL) {
        world_set_application(ensemble->world, ensemble->plugins[seat],
                              has_zookeeper ? &plugin_client_application : &asker_application, ask);
    }
}

static const char *ask_invariant(const struct world *world)
{
    const struct node *plugins[PLUGIN_NODES_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        if (node->kind == NODE_PLUGIN && node->life == LIFE_UP &&
            ((const struct plugin_config *)node->config)->protocol == NULL) {
            plugins[count++] = node->node;
        }
    }
    if (world->record != NULL) {
        world->record->run.invariant_checks++;
    }
    return OWN_CODE->invariant_ask(plugins, count);
}

/* An exploration has every path on, unless the scenario has none on, and tries both results of each call. */
static struct rare_paths rare_paths_of(const struct ensemble *ensemble)
{
    uint32_t on_ppm = (uint32_t)ensemble->settings.value[SETTING_RARE_PATHS];
    struct random random;
    world_stream(ensemble->world, "rare paths", 0, &random);
    if (ensemble->world->timeless) {
        return (struct rare_paths){.on_ppm = on_ppm == 0 ? 0 : 1000000, .one_in = 2};
    }
    return (struct rare_paths){.seed = random_next(&random), .on_ppm = on_ppm, .one_in = 4};
}

/* The first nodes of the world, so that a plug-in's seat is its index. */
static void add_plugins(struct ensemble *ensemble, const struct scenario *scenario, const struct flaws *flaws)
{
    const struct scenario_plugins *plugins = &scenario->plugins;
    struct plugin_config config = {.mistakes = plugins->mistakes, .roster = plugins->roster};
    config.is_explored = ensemble->world->timeless;
    config.is_inspected = scenario->inspection.is_on;
    memcpy(config.settings, plugins->settings, sizeof config.settings);
    config.sends_datagrams = ensemble->settings.value[SETTING_DATAGRAMS] == 1;
    config.rare_paths = rare_paths_of(ensemble);
    config.rare_paths.named = plugins->rare_names;
    config.is_of_recipe = scenario_has_recipe(scenario);
    bool has_invariant = plugins->program != NULL && plugins->program->invariant != NULL;
    ensemble->world->reader = &plugin_reader.reader;
    ensemble->world->inspector = has_invariant ? ask_invariant : NULL;
    ensemble->plugin_count = plugins->roster.count;
    struct volumes *volumes = plugins->program == NULL
                                  ? NULL
                                  : OWN_CODE->volumes_create(ensemble->world->arena, plugins->program, &plugins->roster,
                                                             &ensemble->world->now);
    for (uint32_t i = 0; i < plugins->roster.count; i++) {
        const struct plugin_program *other = plugins->role_files[plugins->roster.seats[i].role];
        config.number = i;
        if (scenario_is_mixed(scenario)) {
            make_client_of_plugin(ensemble, flaws, &config);
        }
        config.program = other != NULL ? other : plugins->program;
        config.protocol = other != NULL ? plugins->program : NULL;
        ensemble->plugins[i] = world_add_node(
            ensemble->world,
            &(struct node_spec){.name = g_string_chunk_insert(ensemble->names, plugins->roster.seats[i].name),
                                .kind = NODE_PLUGIN,
                                .stands_for = scenario_plugin_serves(plugins, i) ? NODE_SERVER : NODE_CLIENT,
                                .server = plugin_server_id(&config, i),
                                .create = OWN_CODE->volumes_create_plugin,
                                .config = &(struct volumes_config){config, volumes},
                                .config_octets = sizeof(struct volumes_config)});
        add_application(ensemble, plugins, i);
    }
}

static void place_nodes(struct ensemble *ensemble, const struct scenario_datacenters *datacenters)
{
    if (datacenters->count == 0) {
        return;
    }
    uint8_t *of_node = ensemble->datacenter;
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        uint32_t node = ensemble->servers[i];
        of_node[node] = datacenter_of_server(datacenters, i + 1, ensemble->world->nodes[node].is_observer);
    }
    for (uint32_t i = 0; i < ensemble->client_count; i++) {
        uint8_t own = datacenters->of_client[i + 1];
        of_node[ensemble->clients[i]] = own != 0 ? own : datacenters->of_clients;
    }
    for (uint32_t site = 1; site <= ensemble->site_count; site++) {
        of_node[ensemble->sites[site]] = datacenters->of_site[site];
    }
    for (uint32_t i = 0; i < ensemble->plugin_count; i++) {
        of_node[ensemble->plugins[i]] = datacenters->of_plugin[i];
    }
    if (ensemble->outside != NODE_NONE) {
        of_node[ensemble->outside] = datacenters->of_clients;
    }
    ensemble->distances = (struct distances){of_node, datacenters->latency, scenario_datacenters_farthest(datacenters)};
}

/* Whom chaos takes for servers, in the order of its knobs. */
static void list_struck(struct ensemble *ensemble)
{
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        ensemble->struck[ensemble->struck_count++] = ensemble->servers[i];
    }
    for (uint32_t i = 0; i < ensemble->plugin_count && ensemble->struck_count < ARRAY_LENGTH(ensemble->struck); i++) {
        if (ensemble->world->nodes[ensemble->plugins[i]].stands_for == NODE_SERVER) {
            ensemble->struck[ensemble->struck_count++] = ensemble->plugins[i];
        }
    }
}

uint32_t ensemble_client(const struct ensemble *ensemble, uint32_t number)
{
    /* The first plug-in of any other protocol serves. */
    bool has_programs =
        ensemble->plugin_count > 0 && ensemble->world->nodes[ensemble->plugins[0]].stands_for == NODE_CLIENT;
    if (has_programs) {
        return number <= ensemble->plugin_count ? ensemble->plugins[number - 1] : NODE_NONE;
    }
    return number <= ensemble->client_count ? ensemble->clients[number - 1] : NODE_NONE;
}

struct node_set ensemble_plugins_that(const struct ensemble *ensemble, const struct selector *selector)
{
    struct node_set set = {{0}};
    bool by_state = selector->kind == SELECT_PLUGINS_IN_STATE || selector->kind == SELECT_ANY_PLUGIN_IN_STATE;
    for (uint32_t i = 0; i < ensemble->plugin_count; i++) {
        const struct world_node *node = &ensemble->world->nodes[ensemble->plugins[i]];
        const struct plugin_config *config = node->config;
        bool is_meant = by_state ? node->life == LIFE_UP && plugin_state(node->node) == selector->number
                                 : config->roster.seats[i].role == selector->number;
        if (is_meant) {
            node_set_add(&set, ensemble->plugins[i]);
        }
    }
    return set;
}

/* The parser knows neither how many clients a run has, nor their nodes. */
static bool add_signals(struct ensemble *ensemble, const struct scenario *scenario, GError **error)
{
    for (guint i = 0; i < ensemble->scripts->len; i++) {
        const struct script *script = &g_array_index(ensemble->scripts, struct script, i);
        for (uint32_t k = 0; k < script->count; k++) {
            const struct script_operation *operation = script_operation_at(script, k);
            uint32_t giver = operation->opcode == SCRIPT_AWAIT ? operation->awaited : script->client;
            if (operation->signal == 0 || giver == 0) {
                continue;
            }
            if (giver > ensemble->client_count) {
                g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                            "%s:%u:%u: there is no client %u to wait for; raise 'clients'", scenario->name,
                            operation->line, operation->column, giver);
                return false;
            }
            ensemble->world->nodes[ensemble->clients[giver - 1]].signals.own |= operation->signal;
        }
    }
    return true;
}

/* Gives clients their scripts; fills `others` with those that have none.  Returns how many, UINT32_MAX with an error. */
static uint32_t add_scripts(struct ensemble *ensemble, const struct scenario *scenario,
                            uint32_t others[WORLD_NODES_MAX], GError **error)
{
    uint32_t count = 0;
    for (guint i = 0; i < ensemble->scripts->len; i++) {
        const struct script *script = &g_array_index(ensemble->scripts, struct script, i);
        if (script->client > ensemble->client_count && !script->is_added) {
            g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                        "%s: client %u has a script, but there are only %u clients", scenario->name, script->client,
                        ensemble->client_count);
            return UINT32_MAX;
        }
        for (uint32_t k = 0; k < script->server_count; k++) {
            if (script->servers[k] > ensemble->server_count) {
                g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                            "%s: a script is at server %" G_GINT64_FORMAT ", but there are only %u servers",
                            scenario->name, scenario_members_id(&ensemble->members, script->servers[k]),
                            ensemble->server_count);
                return UINT32_MAX;
            }
        }
    }
    for (uint32_t i = 0; i < ensemble->client_count; i++) {
        const struct script *script = ensemble->client_scripts[i];
        if (script == NULL) {
            others[count++] = ensemble->clients[i];
        } else {
            world_set_application(ensemble->world, ensemble->clients[i], &script_application, script);
        }
    }
    return add_signals(ensemble, scenario, error) ? count : UINT32_MAX;
}

/* A client has one watcher, so its application gets the events of added watches too.  A script only records them. */
static const char *problem_of_watches(const struct world *world, uint32_t client, const struct script *script)
{
    for (uint32_t i = 0; i < script->count; i++) {
        const struct script_operation *operation = script_operation_at(script, i);
        if (!operation->watch && operation->opcode != OP_ADD_WATCH) {
            continue;
        }
        if (world_recipe(world, client) != NULL) {
            return "its recipe would take the watch's event for its own; use a client without a recipe";
        }
        if (workload_hears_of(world, client, operation->path, operation->flags == ADD_WATCH_PERSISTENT_RECURSIVE)) {
            return "its workload would take the watch's event for its own; watch another path";
        }
    }
    return NULL;
}

static bool install_added_scripts(struct ensemble *ensemble, const struct scenario *scenario, GError **error)
{
    for (guint i = 0; i < ensemble->scripts->len; i++) {
        const struct script *script = &g_array_index(ensemble->scripts, struct script, i);
        if (!script->is_added) {
            continue;
        }
        const char *problem = NULL;
        if (ensemble->world->timeless) {
            problem = "model checking has no time; use 'script'";
        } else if (script->client > ensemble->client_count) {
            problem = "zksim runs no such client";
        } else if (world_client_config(ensemble->world, ensemble->clients[script->client - 1]) == NULL) {
            problem = "a strawman does not use ZooKeeper";
        } else {
            problem = problem_of_watches(ensemble->world, ensemble->clients[script->client - 1], script);
        }
        if (problem != NULL) {
            g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                        "%s: 'then' gives client %u a request, but %s", scenario->name, script->client, problem);
            return false;
        }
        added_script_install(ensemble->world, ensemble->clients[script->client - 1], script);
    }
    return true;
}

static bool add_workloads(struct ensemble *ensemble, const struct scenario *scenario, GError **error)
{
    for (guint i = 0; i < drawn_settings_workload_count(scenario, &ensemble->knobs); i++) {
        struct workload_setting setting = drawn_settings_workload(scenario, &ensemble->knobs, i);
        setting.meets_old_servers = ensemble->has_old_jar || (scenario_configured_releases(scenario) &
                                                              (release_set_of(ZOOKEEPER_3_9_0) - 1)) != 0;
        if (!workload_plan_add(&ensemble->plan, &setting)) {
            g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                        "%s: more than %d workloads (mixed counts as its parts); leave some out", scenario->name,
                        WORKLOADS_MAX);
            return false;
        }
    }
    uint32_t clients[WORLD_NODES_MAX];
    uint32_t count = add_scripts(ensemble, scenario, clients, error);
    if (count == UINT32_MAX) {
        return false;
    }
    if (!workload_plan_install(&ensemble->plan, ensemble->world, clients, count)) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: the recipes need more than %u clients, because each client runs at most one recipe and a "
                    "strawman needs two; add clients",
                    scenario->name, count);
        return false;
    }
    return install_added_scripts(ensemble, scenario, error);
}

static bool make_world(struct ensemble *ensemble, const struct simulation_options *options, bool timeless,
                       GError **error)
{
    bool is_crowded = ensemble->settings.value[SETTING_CLIENTS] > CROWD;
    struct world_config config = {
        .seed = options->seed,
        .client_octets_max = is_crowded ? CROWDED_OCTETS : 0,
        .timeless = timeless,
        .page_cache_stays_dirty = ensemble->settings.value[SETTING_WRITE_BACK] == 0,
        .server_octets_max = (uint64_t)ensemble->settings.value[SETTING_SERVER_MEMORY],
        .live = options->live,
        .place = options->place,
    };
    ensemble->world = world_new(&config);
    if (ensemble->world == NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE,
                    "this machine does not have enough address space for the simulated world");
    }
    return ensemble->world != NULL;
}

/* A server must survive a failed fsync whether or not its data is still there, so the seed gives it either kind of
 * disk.  Plug-ins and explorations drop pages only if the scenario asks for it. */
static void choose_failed_pages(struct ensemble *ensemble)
{
    struct world *world = ensemble->world;
    for (uint32_t i = 0; i < world->node_count; i++) {
        struct world_node *node = &world->nodes[i];
        if (ensemble->settings.given[SETTING_DROP_PAGES]) {
            node->disk.failed_pages = (enum failed_pages)ensemble->settings.value[SETTING_DROP_PAGES];
        } else if (node->kind == NODE_SERVER && !world->timeless) {
            struct random random;
            world_stream(world, "dropPages", (uint64_t)node->server, &random);
            node->disk.failed_pages = random_chance(&random, 3, 4) ? PAGES_EVICTED : PAGES_STAY_DIRTY;
        }
    }
}

static void prepare_servers(struct ensemble *ensemble)
{
    struct world *world = ensemble->world;
    world->create_apache = ensemble->jars->len > 0 ? JAR->apache_create : NULL;
    world->inspect_apache = jar_part == NULL ? NULL : JAR->apache_notice_stalls;
    world->has_both_servers = ensemble->has_both_servers;
    for (uint32_t i = 0; ensemble->settings.value[SETTING_FILE_SYSTEM] == 1 && i < ensemble->server_count; i++) {
        file_system_make(&world->nodes[ensemble->servers[i]].disk);
    }
}

/* All zero except the plan's assignments, of which workload_plan_install() sets those that it uses.  Clearing their two
 * megabytes would take a fifth of a short run, and the program's malloc() would give them huge pages. */
static struct ensemble *empty_ensemble(void)
{
    struct ensemble *ensemble = aligned_alloc(_Alignof(struct ensemble), sizeof *ensemble);
    ensure_memory(ensemble);
    size_t begin = offsetof(struct ensemble, plan.assignments), end = begin + sizeof ensemble->plan.assignments;
    memset(ensemble, 0, begin);
    memset((char *)ensemble + end, 0, sizeof *ensemble - end);
    return ensemble;
}

static void share_addresses(struct world *world, uint32_t clients_per_address)
{
    for (uint32_t i = 0, count = 0; i < world->node_count && clients_per_address > 0; i++) {
        struct world_node *node = &world->nodes[i];
        bool is_client =
            world_client_config(world, i) != NULL || (node->kind == NODE_PLUGIN && node->stands_for == NODE_CLIENT);
        node->address = is_client ? 1 + count++ / clients_per_address : 0;
    }
}

/* The nodes and what they do, before the world starts. */
static struct ensemble *make_ensemble(const struct scenario *scenario, const struct simulation_options *options,
                                      bool timeless, GError **error)
{
    struct ensemble *ensemble = empty_ensemble();
    struct flaws flaws = simulation_first_flaws(scenario, options);
    ensemble->named_flaws = scenario->flaws;
    flaws_add(&ensemble->named_flaws, &options->flaws);
    flaws_remove(&ensemble->named_flaws, &options->repaired);
    ensemble->bugs_off = scenario->flaws_removed ? flaws_of_servers(~(release_set)0) : options->repaired;
    ensemble->names = g_string_chunk_new(256);
    ensemble->jars = g_ptr_array_new();
    ensemble->scripts = scripts_copy(scenario->scripts);
    struct scenario calm = *scenario; /* only for the settings: nodes keep pointers into the scenario itself */
    calm.has_chaos &= !timeless;
    if (!settle(ensemble, &calm, options, error) || !find_foreign(ensemble, scenario, options, error) ||
        !apache_servers_prepare(ensemble, scenario, options, timeless, error) ||
        !make_world(ensemble, options, timeless, error)) {
        ensemble_free(ensemble);
        return NULL;
    }
    add_plugins(ensemble, scenario, &flaws);
    add_nodes(ensemble, options, &flaws);
    add_sites(ensemble, &scenario->commit, &flaws);
    list_struck(ensemble);
    choose_failed_pages(ensemble);
    prepare_servers(ensemble);
    ensemble->outside = NODE_NONE;
    if (options->outside != NULL) {
        ensemble->outside = world_add_external(ensemble->world, "outside");
        world_set_application(ensemble->world, ensemble->outside, options->outside, options->outside_setting);
    }
    share_addresses(ensemble->world, (uint32_t)ensemble->settings.value[SETTING_CLIENTS_PER_ADDRESS]);
    place_nodes(ensemble, &scenario->datacenters);
    if (!add_workloads(ensemble, scenario, error) || !configure_prepare(ensemble, scenario, error)) {
        ensemble_free(ensemble);
        return NULL;
    }
    return ensemble;
}

/* A query rule may need messages that nobody else asks for.  Their fields are then read only if it needs them too. */
static void set_record(struct world *world, const struct scenario *scenario, const struct simulation_options *options,
                       struct record *record)
{
    bool is_raised = record != NULL && scenario->plugins.needs_messages && options->level != RECORD_MESSAGES;
    world_set_record(world, record, (int)(is_raised ? RECORD_MESSAGES : options->level));
    if (is_raised && !scenario->plugins.needs_fields) {
        world->reader = &plugin_reader_without_fields.reader;
    }
    if (record != NULL && scenario_is_mixed(scenario)) {
        stream_tap_install(world);
    }
}

struct ensemble *ensemble_new(const struct scenario *scenario, const struct simulation_options *options,
                              struct record *record, GError **error)
{
    struct ensemble *ensemble = make_ensemble(scenario, options, false, error);
    if (ensemble == NULL) {
        return NULL;
    }
    ensemble->world->crashes_end_starts = ensemble->settings.value[SETTING_DATA_SIZE] > 0;
    set_record(ensemble->world, scenario, options, record);
    world_set_gate(ensemble->world, options->gate, options->gate_self);
    ensemble->world->at_rest = options->at_rest;
    world_start(ensemble->world);
    for (uint32_t i = 0; options->epoch != 0 && i < ensemble->world->node_count; i++) {
        clock_set_epoch(&ensemble->world->nodes[i].clock, options->epoch);
    }
    ensemble_add_clockwork(ensemble);
    return ensemble;
}

struct ensemble *ensemble_new_timeless(const struct scenario *scenario, const struct simulation_options *options,
                                       struct record *record, GError **error)
{
    if (scenario->has_chaos && scenario->plugins.program == NULL) {
        g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_SCENARIO,
                    "%s: model checking has no time, so 'chaos' cannot work in it; use 'explore' lines instead",
                    scenario->name);
        return NULL;
    }
    struct ensemble *ensemble = make_ensemble(scenario, options, true, error);
    if (ensemble != NULL) {
        set_record(ensemble->world, scenario, options, record);
        ensemble->world->timers_move_clocks = options->timers_move_clocks;
        ensemble->world->reseeds = options->reseeds;
        ensemble->world->retried = options->users_retry ? scenario->plugins.retried : 0;
        world_set_gate(ensemble->world, options->gate, options->gate_self);
        world_start(ensemble->world);
    }
    return ensemble;
}

void ensemble_add_clockwork(struct ensemble *ensemble)
{
    struct clockwork_config config;
    configure_clockwork(ensemble, &config);
    ensemble->clockwork = clockwork_new(ensemble->world, &config);
}

bool ensemble_note_livelock(const struct ensemble *ensemble, struct record *record)
{
    struct livelock livelock = clockwork_livelock(ensemble->clockwork);
    if (livelock.node == NODE_NONE) {
        return false;
    }
    record->run.livelock_node = (int32_t)livelock.node;
    record->run.livelock_from_ns = (int64_t)livelock.from;
    return true;
}

void ensemble_free(struct ensemble *ensemble)
{
    if (ensemble->world != NULL) {
        stream_tap_remove(ensemble->world);
        world_free(ensemble->world);
    }
    g_string_chunk_free(ensemble->names);
    g_ptr_array_unref(ensemble->jars);
    g_array_free(ensemble->scripts, TRUE);
    g_free(ensemble->client_scripts);
    free(ensemble);
}
