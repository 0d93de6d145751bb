#include "sim/run/drawn_settings.h"

#include "sim/chaos/chaos_fit.h"
#include "sim/chaos/chaos_threads.h"
#include "sim/clients/script.h"
#include "sim/run/apache_servers.h"
#include "sim/scenario/scenario_chaos.h"
#include "sim/scenario/scenario_datagrams.h"

#define MS ((int64_t)NS_PER_MS)
#define MILLION INT64_C(1000000)
#define QUORUM_SERVES_NS (60000 * MS)              /* even after a whole initLimit of long ticks */
#define SATURATING_PER_S 100000                    /* of clients that never pause */
#define OVERLAP_PERCENT 75                         /* of the drawn rate, where chaos adds that workload */
#define BULK_WRITES_PER_S 30U                      /* at most, so that many clients mostly read */
#define SUPERVISOR_NS (2 * (int64_t)NS_PER_SECOND) /* of inspected programs */
#define FAR_NS (2 * NS_PER_MS) /* between data centres: timeouts are drawn as for a wide-area network */
#define USUAL_CLIENTS 8        /* where their number is drawn */

/* ---- what is given ------------------------------------------------------------------------------------------------- */

static void collect_settings(const struct scenario *scenario, const struct settings *overruling,
                             struct settings *settings)
{
    *settings = scenario->settings;
    apache_servers_overrule(scenario, overruling, settings);
    settings_overrule(settings, overruling);
    /* Chaos would draw a network on top of these latencies. */
    settings->given[SETTING_NETWORK] |= scenario->datacenters.count > 0 || settings->given[SETTING_LATENCY];
    if (scenario_is_mixed(scenario) && !settings->given[SETTING_OBSERVERS]) {
        settings->given[SETTING_OBSERVERS] = true; /* none: chaos would draw some */
        settings->value[SETTING_OBSERVERS] = 0;
    }
}

static bool is_drawn(const struct workload_setting *workload, enum workload_parameter parameter)
{
    return workload_is_compound(workload->kind) && (workload->given >> parameter & 1) == 0;
}

/* A workload that writes more than two operations of five counts as a faster one that does not. */
static int64_t operations_per_s(const struct workload_setting *workload, const struct settings *settings)
{
    const int64_t *value = workload->value;
    int64_t rate = value[PARAMETER_RATE] / 1000;
    if (value[PARAMETER_RATE] == 0) {
        int64_t all = settings->given[SETTING_CLIENTS] ? settings->value[SETTING_CLIENTS] : USUAL_CLIENTS;
        int64_t clients = value[PARAMETER_CLIENTS] > 0 ? value[PARAMETER_CLIENTS] : all;
        rate = value[PARAMETER_THINK] == 0 ? SATURATING_PER_S : clients * 1000 * MS / value[PARAMETER_THINK];
    }
    rate = MIN(rate, SATURATING_PER_S);
    if (workload_is_compound(workload->kind)) {
        return workload->kind == WORKLOAD_MIXED ? rate : 2 * rate;
    }
    int64_t writes = workload_info(workload->kind)->recipe != NULL ? MILLION : MILLION - value[PARAMETER_READ];
    return MAX(rate, rate * writes * 5 / 2 / MILLION);
}

static void describe_workloads(const struct scenario *scenario, struct chaos_given *given)
{
    bool has_others = false;
    for (guint i = 0; i < scenario->workloads->len; i++) {
        const struct workload_setting *workload = &g_array_index(scenario->workloads, struct workload_setting, i);
        const struct workload_info *info = workload_info(workload->kind);
        uint32_t churn_ms = is_drawn(workload, PARAMETER_CHURN) ? 0 : (uint32_t)(workload->value[PARAMETER_CHURN] / MS);
        if (churn_ms != 0 && (given->churn_ms == 0 || churn_ms < given->churn_ms)) {
            given->churn_ms = churn_ms;
        }
        if (!is_drawn(workload, PARAMETER_RATE)) {
            given->operations_per_s += (uint32_t)operations_per_s(workload, &given->settings);
        }
        if (info->recipe != NULL) {
            uint32_t clients = (uint32_t)workload->value[PARAMETER_CLIENTS];
            given->clients_least += clients > 0 ? clients : MAX(info->clients_least, 1);
            given->has_recipes = true;
        }
        has_others |= info->recipe == NULL;
    }
    given->clients_least += has_others;
}

static void describe_scripts(const struct scenario *scenario, struct chaos_given *given)
{
    uint32_t last = 0;
    for (guint i = 0; i < scenario->scripts->len; i++) {
        const struct script *script = &g_array_index(scenario->scripts, struct script, i);
        last = MAX(last, script->is_added ? 0 : script->client);
        for (uint32_t k = 0; script->awaits != 0 && k < script->count; k++) {
            last = MAX(last, script_operation_at(script, k)->awaited);
        }
    }
    given->clients_least = MAX(given->clients_least + scripts_own_count(scenario->scripts), last);
}

static void describe_targets(const struct targets *targets, struct chaos_given *given)
{
    for (uint32_t i = 0; i < targets->count; i++) {
        const struct selector *selector = &targets->items[i];
        if (selector->kind == SELECT_SERVER) {
            given->servers_least = MAX(given->servers_least, selector->number);
        } else if (selector->kind == SELECT_CLIENT) {
            given->clients_least = MAX(given->clients_least, selector->number);
        } else if (selector->kind == SELECT_CLIENTS) {
            given->clients_least = MAX(given->clients_least, selector->drawn);
        } else if (selector->kind == SELECT_SERVERS) {
            given->servers_least = MAX(given->servers_least, MIN(selector->drawn, SERVER_VOTERS_MAX));
        }
    }
}

static void describe_datacenters(const struct scenario_datacenters *datacenters, struct chaos_given *given)
{
    for (uint32_t i = 1; datacenters->count > 0 && i <= WORLD_NODES_MAX; i++) {
        bool has_server = i <= SERVER_MEMBERS_MAX && datacenters->of_server[i] != 0;
        given->servers_least = MAX(given->servers_least, has_server ? i : 0);
        given->clients_least = MAX(given->clients_least, datacenters->of_client[i] != 0 ? i : 0);
    }
    if (scenario_datacenters_farthest(datacenters) + (duration_ns)given->settings.value[SETTING_LATENCY] >= FAR_NS) {
        settings_set(&given->settings, SETTING_NETWORK, "wan");
    }
}

static void describe(const struct scenario *scenario, const struct settings *settings, struct chaos_given *given)
{
    given->settings = *settings;
    describe_workloads(scenario, given);
    describe_scripts(scenario, given);
    describe_datacenters(&scenario->datacenters, given);
    for (guint i = 0; i < scenario->faults->len; i++) {
        const struct scenario_fault *fault = &g_array_index(scenario->faults, struct scenario_fault, i);
        if (fault->is_added) {
            continue;
        }
        describe_targets(&fault->a, given);
        describe_targets(&fault->b, given);
        for (uint32_t k = 0; k < fault->change_count; k++) {
            given->servers_least = MAX(given->servers_least, g_bit_storage(fault->changes[k].servers) - 1);
        }
    }
    for (uint32_t server = 1; server <= SERVER_MEMBERS_MAX; server++) {
        given->grouped_servers = scenario->groups.group[server] != 0 ? server : given->grouped_servers;
    }
    int64_t end_ns = scenario->run_for_ns - scenario->longer_ns;
    int64_t quiet_ns = scenario->quiet_from_ns == 0 ? 0 : MAX(end_ns - scenario->quiet_from_ns, 0);
    int64_t within_ns = scenario->available_within_ns > 0 ? scenario->available_within_ns : quiet_ns;
    given->recovery_ms = (uint32_t)(MIN(quiet_ns, within_ns) / MS);
    bool is_quorum_healed = scenario->quorum_from_ns != 0 && !scenario->quorum_unless_finale &&
                            end_ns - scenario->quorum_from_ns >= QUORUM_SERVES_NS;
    given->ends_in_faults = scenario->quiet_from_ns == 0 && !is_quorum_healed;
}

/* ---- what is drawn ------------------------------------------------------------------------------------------------- */

/* A quorum remains without the victims. */
static bool are_spared(const struct scenario_groups *groups, uint32_t servers, uint32_t victims)
{
    struct hierarchy hierarchy;
    if (scenario_groups_hierarchy(groups, servers, &hierarchy)) {
        return hierarchy_holds(&hierarchy, ~(uint64_t)victims);
    }
    return (uint32_t)__builtin_popcount(victims) <= (servers - 1) / 2;
}

/* The minority whose data may be hit has to be one of the ensemble as it is. */
static void limit_victims(const struct scenario_groups *groups, struct chaos_knobs *knobs)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < knobs->participants; i++) {
        uint32_t more = kept | (knobs->victims & UINT32_C(1) << i);
        kept = are_spared(groups, knobs->participants, more) ? more : kept;
    }
    knobs->victims = kept;
}

/* Whoever has no vote yet may have one later, and then be needed. */
static void spare_durable_data(struct chaos_knobs *knobs)
{
    knobs->kinds &= ~FAULT_BIT(FAULT_FLIP_BIT);
    knobs->surprises &= ~FAULT_BIT(FAULT_FLIP_BIT);
}

static void overrule_knobs(const struct scenario *scenario, struct chaos_knobs *knobs)
{
    knobs->session_ns = (duration_ns)scenario->chaos_session_ns;
    knobs->long_pause_ns = (duration_ns)scenario->chaos_pause_ns;
    knobs->message_gap_ns = (duration_ns)scenario->chaos_message_gap_ns;
    knobs->message_kinds = scenario->chaos_kinds != 0 ? scenario->chaos_kinds : chaos_kinds();
    if (scenario->chaos_ambush_gap_ns != 0) {
        knobs->ambush_gap_ns = (duration_ns)scenario->chaos_ambush_gap_ns;
    }
    if (scenario->chaos_crash_gap_ns != 0) {
        knobs->crash_gap_ns = (duration_ns)scenario->chaos_crash_gap_ns;
    }
    if (scenario->chaos_network_gap_ns != 0) {
        knobs->network_gap_ns = (duration_ns)scenario->chaos_network_gap_ns;
    }
    if (scenario->chaos_other_gap_ns != 0) {
        knobs->other_gap_ns = knobs->client_gap_ns = (duration_ns)scenario->chaos_other_gap_ns;
    }
    if (scenario->chaos_outage_ns != 0) {
        knobs->outage_ns = knobs->cut_ns = (duration_ns)scenario->chaos_outage_ns;
    }
}

/* Chaos takes some plug-ins for servers and the others for clients.  What they wrote durably stays as it is: who can bear other octets only the
 * protocol knows. */
static void aim_at_plugins(const struct scenario *scenario, struct chaos_knobs *knobs)
{
    bool has_others = scenario_is_mixed(scenario);
    knobs->participants = has_others ? knobs->participants + knobs->observers : 0;
    knobs->victims = has_others ? knobs->victims : 0;
    knobs->observers = 0;
    knobs->traps = 0; /* they are set for moments in the life of a ZooKeeper server */
    for (uint32_t i = 0; i < scenario->plugins.roster.count; i++) {
        knobs->participants += scenario_plugin_serves(&scenario->plugins, i);
    }
}

static bool has_zookeeper(const struct scenario *scenario)
{
    return scenario->plugins.program == NULL || scenario_is_mixed(scenario);
}

bool drawn_settings_matter(const struct scenario *scenario, enum setting setting)
{
    static const enum setting of_the_world[] = {
        SETTING_NETWORK,    SETTING_DISK,       SETTING_BOOT_TIME,   SETTING_SUPERVISOR, SETTING_CONNECT_TIMEOUT,
        SETTING_FSYNC,      SETTING_WRITE_BACK, SETTING_TCP_BACKOFF, SETTING_TCP_PIECES, SETTING_END_WHEN_SETTLED,
        SETTING_RARE_PATHS, SETTING_DROP_PAGES, SETTING_LATENCY,
    };
    bool matters = has_zookeeper(scenario) || setting_is_of_datagrams(setting);
    for (size_t i = 0; i < ARRAY_LENGTH(of_the_world); i++) {
        matters |= of_the_world[i] == setting;
    }
    return matters;
}

static void draw_knobs(const struct scenario *scenario, const struct settings *settings, uint64_t seed,
                       struct chaos_knobs *knobs)
{
    struct chaos_given given;
    chaos_given_default(&given);
    if (has_zookeeper(scenario)) { /* what another protocol needs, only that one knows */
        describe(scenario, settings, &given);
    }
    bool is_narrow = scenario->plugins.program != NULL || scenario->chaos_kinds != 0;
    given.has_races_share = scenario->has_chaos_races || is_narrow;
    given.races_ppm = scenario->chaos_races_ppm;
    given.run = scenario->chaos_run;
    chaos_draw_knobs(seed, &given, knobs);
}

void drawn_settings_settle(const struct scenario *scenario, const struct settings *overruling, uint64_t seed,
                           struct settings *settings, struct chaos_knobs *knobs)
{
    collect_settings(scenario, overruling, settings);
    if (scenario->inspection.is_on) { /* a run without faults shows what the others have to come back to */
        chaos_settle_for_programs(settings);
        settings_suggest(settings, SETTING_SUPERVISOR, SUPERVISOR_NS);
    }
    if (!scenario->has_chaos) {
        return;
    }
    bool has_apache = apache_servers_exist(scenario, settings);
    if (has_apache) {
        apache_servers_fix_settings(settings);
        chaos_draw_damping(seed, settings);
    } else if (scenario->plugins.program == NULL &&
               settings->value[SETTING_RELEASE] == 0) { /* Apache's are constants */
        chaos_draw_batches(seed, settings);
    }
    if (program_has_streams(scenario->plugins.program)) {
        chaos_draw_for_programs(seed, settings, knobs);
    } else {
        draw_knobs(scenario, settings, seed, knobs);
    }
    if (scenario->chaos_kinds != 0) {
        chaos_keep_kinds(knobs, scenario->chaos_kinds);
    }
    if (has_apache) {
        knobs->commit_log_count =
            MAX(knobs->commit_log_count, (uint32_t)setting_info(SETTING_COMMIT_LOG_COUNT)->initial);
    }
    bool draws_threads = has_apache && scenario->chaos_kinds == 0 && !knobs->has_programs;
    knobs->thread_kinds =
        draws_threads ? chaos_draw_thread_kinds(seed) : scenario->chaos_kinds & faults_that_are(FAULT_OF_THREADS);
    chaos_take_given(settings, knobs);
    if (!knobs->has_programs) {
        chaos_complete_settings(knobs, settings);
    }
    overrule_knobs(scenario, knobs);
    limit_victims(&scenario->groups, knobs);
    if (settings->value[SETTING_RECONFIG_ENABLED] == 1) {
        spare_durable_data(knobs);
    }
    if (scenario->plugins.program != NULL && !knobs->has_programs) {
        aim_at_plugins(scenario, knobs);
        chaos_draw_datagrams(seed, settings);
    }
}

/* ---- workloads ------------------------------------------------------------------------------------------------------ */

static bool adds_bulk(const struct scenario *scenario)
{
    return scenario->chaos_run.kind == CHAOS_RUN_LARGE;
}

static bool adds_overlap(const struct scenario *scenario, const struct chaos_knobs *knobs)
{
    return scenario->has_chaos && knobs->has_races && scenario_chaos_draws_load(scenario) && !adds_bulk(scenario);
}

/* Returns a workload for the same clients as the scenario's only one, and below its path. */
static struct workload_setting added_workload(const struct scenario *scenario, enum workload_kind kind)
{
    const struct workload_setting *only = &g_array_index(scenario->workloads, struct workload_setting, 0);
    struct workload_setting added;
    workload_setting_default(&added, kind);
    g_strlcpy(added.path, only->path, sizeof added.path);
    g_strlcat(added.path, workload_info(kind)->path, sizeof added.path);
    added.value[PARAMETER_CLIENTS] = only->value[PARAMETER_CLIENTS];
    return added;
}

static struct workload_setting drawn_bulk(const struct scenario *scenario, const struct chaos_bulk *drawn)
{
    struct workload_setting bulk = added_workload(scenario, WORKLOAD_BULK);
    bulk.value[PARAMETER_RATE] = drawn->turns_per_s * INT64_C(1000);
    bulk.value[PARAMETER_KEYS] = drawn->keys;
    bulk.value[PARAMETER_VALUE] = drawn->value_octets;
    bulk.value[PARAMETER_READ] = 10000 * (int64_t)(100 - MIN(50, 100 * BULK_WRITES_PER_S / drawn->turns_per_s));
    return bulk;
}

static struct workload_setting drawn_overlap(const struct scenario *scenario, const struct chaos_knobs *knobs)
{
    struct workload_setting overlap = added_workload(scenario, WORKLOAD_OVERLAP);
    overlap.value[PARAMETER_RATE] = knobs->operations_per_s * INT64_C(1000) * OVERLAP_PERCENT / 100;
    return overlap;
}

guint drawn_settings_workload_count(const struct scenario *scenario, const struct chaos_knobs *knobs)
{
    return scenario->workloads->len + (adds_bulk(scenario) || adds_overlap(scenario, knobs));
}

struct workload_setting drawn_settings_workload(const struct scenario *scenario, const struct chaos_knobs *knobs,
                                                guint index)
{
    if (index == scenario->workloads->len) {
        return adds_bulk(scenario) ? drawn_bulk(scenario, &knobs->bulk) : drawn_overlap(scenario, knobs);
    }
    struct workload_setting setting = g_array_index(scenario->workloads, struct workload_setting, index);
    if (!scenario->has_chaos || !workload_is_compound(setting.kind)) {
        return setting;
    }
    if ((setting.given >> PARAMETER_RATE & 1) == 0) {
        int64_t percent = adds_overlap(scenario, knobs) ? 100 - OVERLAP_PERCENT : 100;
        int64_t rate = knobs->operations_per_s * INT64_C(1000) * percent / 100;
        setting.value[PARAMETER_RATE] = setting.kind == WORKLOAD_MIXED ? rate : rate / 2; /* it writes more */
    }
    if (adds_bulk(scenario) && is_drawn(&setting, PARAMETER_CLIENTS)) {
        setting.value[PARAMETER_CLIENTS] = 2; /* for each part, because every client first creates all of its znodes */
    }
    if ((setting.given >> PARAMETER_CHURN & 1) == 0 && knobs->churn_ms != 0) {
        setting.value[PARAMETER_CHURN] = knobs->churn_ms * (int64_t)NS_PER_MS;
    }
    return setting;
}

/* ---- as text ------------------------------------------------------------------------------------------------------- */

static void add_pair(GString *text, const char *name, const char *value)
{
    g_string_append_printf(text, "%s%s=%s", text->len > 0 ? " " : "", name, value);
}

static void add_setting(GString *text, const struct settings *settings, enum setting setting)
{
    g_autofree char *value = setting_text(setting, settings->value[setting]);
    add_pair(text, setting_info(setting)->name, value);
}

static void add_parameter(GString *text, const struct workload_setting *workload, enum workload_parameter parameter)
{
    const struct workload_parameter_info *info = workload_parameter_info(parameter);
    char number[QUANTITY_TEXT_MAX];
    if (is_drawn(workload, parameter)) {
        quantity_print(info->quantity, workload->value[parameter], number);
        add_pair(text, info->name, number);
    }
}

char *drawn_settings_text(const struct scenario *scenario, const struct settings *overruling, uint64_t seed)
{
    struct settings given, all;
    struct chaos_knobs knobs = {0};
    GString *text = g_string_new(NULL);
    collect_settings(scenario, overruling, &given);
    drawn_settings_settle(scenario, overruling, seed, &all, &knobs);
    if (apache_servers_exist(scenario, &given)) {
        apache_servers_fix_settings(&given);
    }
    for (enum setting setting = 0; setting < SETTING_COUNT; setting++) {
        if (all.given[setting] && !given.given[setting] && drawn_settings_matter(scenario, setting)) {
            add_setting(text, &all, setting);
        }
    }
    for (guint i = 0; scenario->has_chaos && i < scenario->workloads->len; i++) {
        struct workload_setting workload = drawn_settings_workload(scenario, &knobs, i);
        add_parameter(text, &workload, PARAMETER_RATE);
        add_parameter(text, &workload, PARAMETER_CHURN);
    }
    if (__builtin_popcount(scenario->chaos_runs) > 1) {
        add_pair(text, "runs", chaos_run_names[knobs.run]);
    }
    if (knobs.has_races && !(scenario->has_chaos_races && scenario->chaos_races_ppm == MILLION)) {
        add_pair(text, "races", "100%");
    }
    return g_string_free(text, FALSE);
}
