#include "sim/run/account.h"

#include "protocol/base/ensure.h"
#include "protocol/wire/op.h"
#include "sim/base/text/plural.h"
#include "sim/clients/script.h"
#include "sim/record/added_requests.h"
#include "sim/record/program_facts.h"
#include "sim/record/queries.h"
#include "sim/run/lacks.h"
#include "sim/run/simulation_internal.h"
#include "sim/run/test_properties.h"
#include "sim/scenario/own_code_part.h"
#include "sim/scenario/statement_parts.h"

struct account {
    const struct simulation *simulation;
    const struct scenario *scenario;
    const struct ensemble *ensemble;
    struct record *record;
    const struct scenario_line *line;   /* whose turn it is */
    uint32_t index;                     /* of that line among those with its duty */
    guint faults;                       /* so many have had their turn */
    uint32_t requests[WORLD_NODES_MAX]; /* by node, with the parts of multis */
};

#define LEFT_OUT(account, ...)                                                                                         \
    record_warn_of_line((account)->record, WARNING_LEFT_OUT, (account)->line->number, __VA_ARGS__)

/* ---- faults ---- */

/* A rerun may lack the fault of a line. */
static void account_for_fault(struct account *account)
{
    const struct simulation *simulation = account->simulation;
    if (account->faults < simulation->own_faults &&
        simulation_fault_at(simulation, account->faults)->line == account->line->number) {
        struct fate fate = simulation->fates[account->faults];
        fate.had_effect |= in_force_has_prolonged(simulation->in_force, account->faults + 1);
        fate_record(account->scenario, account->ensemble, account->line,
                    simulation_fault_at(simulation, account->faults), &fate);
        account->faults++;
    }
}

/* Returns when a request first came from its site, or RECORD_NEVER. */
static int64_t point_reached_ns(const struct account *account, const struct fault_point *point)
{
    EACH_OBSERVATION (row, account->record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        if (fact_is(row, FACT_CALL) && (row->program_fact.text == point->site ||
                                        account->scenario->plugins.roster.seats[row->node].role == point->role)) {
            return row->time_ns;
        }
    }
    return RECORD_NEVER;
}

static void account_for_point(const struct account *account)
{
    const struct fault_point *point =
        &g_array_index(account->scenario->inspection.points, struct fault_point, account->index);
    if (point->node != NULL) {
        if (account->index >= account->simulation->points.next_exact) {
            LEFT_OUT(account, "%s never made visit %u to a point \"%s\" that can get this fault", point->node,
                     point->visit, point->text);
        }
        return;
    }
    int64_t reached_ns = point_reached_ns(account, point);
    bool was_due = point->role >= 0 || point->site == account->simulation->points.chosen_site;
    if (reached_ns == RECORD_NEVER) {
        LEFT_OUT(account, "no request reached the point \"%s\"; if the program has changed, run 'zksim try' again",
                 point->text);
    } else if (was_due && (instant_ns)reached_ns >= account->simulation->faults_stopped_at) {
        LEFT_OUT(account, "no request reached the point \"%s\" before all faults had ended", point->text);
    }
}

static bool have_ended_before(const struct record *record, int64_t time_ns)
{
    int64_t open = 0, last_ns = RECORD_NEVER;
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        open += row->state == SESSION_CONNECTED ? 1 : -1;
        last_ns = row->time_ns;
    }
    return open <= 0 && last_ns < time_ns;
}

static void account_for_chaos(const struct account *account)
{
    const struct scenario *scenario = account->scenario;
    bool has_struck = false;
    for (guint i = 0; i < account->record->faults->len && !has_struck; i++) {
        const struct fault_row *row = record_fault_at(account->record, i);
        has_struck = row->origin == ORIGIN_CHAOS && !row->is_end && row->time_ns > 0;
    }
    if (exec_has_programs(scenario->plugins.program) && have_ended_before(account->record, scenario->chaos_from_ns)) {
        LEFT_OUT(account, "all programs had ended before chaos began; let it begin at 0s");
    } else if (!has_struck) {
        record_warn_of_line(account->record, WARNING_CALM, account->line->number,
                            "chaos caused no fault; give it more time or other kinds");
    }
}

/* A run that has settled has shown its recovery. */
static void account_for_healing(const struct account *account, const char *statement, int64_t from_ns)
{
    if (from_ns > (int64_t)account->ensemble->world->now && !account->simulation->has_ended_settled) {
        LEFT_OUT(account, "the run ended before '%s from', so nobody knows whether everything recovers", statement);
    }
}

/* ---- requests ---- */

static void count_requests(struct account *account)
{
    for (guint i = 0; i < account->record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(account->record->operations, struct operation_row, i);
        if ((uint32_t)row->client < account->ensemble->world->node_count && row->opcode != OP_CREATE_SESSION) {
            account->requests[row->client]++;
        }
    }
}

/* A client that waits for a connection acts too, if the scenario asks for something that such a wait can show. */
static bool shows_by_waiting(const struct account *account, const struct node_set *clients)
{
    const struct scenario *scenario = account->scenario;
    const struct record *record = account->record;
    bool asks = scenario->quiet_from_ns != 0;
    for (guint i = 0; i < scenario->expectations->len; i++) {
        asks |= g_array_index(scenario->expectations, struct expectation, i).kind != EXPECT_ALL;
    }
    struct node_set connected = {{0}};
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        if ((uint32_t)row->client < WORLD_NODES_MAX) {
            bool is_connected = session_state_is_connected((enum session_state)row->state);
            (is_connected ? node_set_add : node_set_remove)(&connected, (uint32_t)row->client);
        }
    }
    for (uint32_t i = node_set_next(clients, 0); asks && i != NODE_NONE; i = node_set_next(clients, i + 1)) {
        if (account->ensemble->world->nodes[i].life == LIFE_UP && !node_set_has(&connected, i)) {
            return true;
        }
    }
    return false;
}

/* A live run is about its real clients, whose user may end it before the simulated ones have begun. */
static bool has_any_asked(const struct account *account, const struct node_set *clients, uint32_t more_than)
{
    uint32_t node = node_set_next(clients, 0);
    while (node != NODE_NONE && account->requests[node] <= more_than) {
        node = node_set_next(clients, node + 1);
    }
    return node != NODE_NONE || account->ensemble->world->live || shows_by_waiting(account, clients);
}

/* Recipes and scripts take their clients first. */
static void account_for_workload(const struct account *account)
{
    const struct workload_plan *plan = &account->ensemble->plan;
    g_autoptr(GString) idle = g_string_new(NULL);
    for (uint32_t i = 0; i < plan->count; i++) {
        const char *name = workload_info(plan->settings[i].kind)->name;
        uint32_t least = workload_clients_least(&plan->settings[i]);
        if (plan->sources[i] != account->index) {
            continue;
        }
        if (node_set_count(&plan->clients[i]) == 0) {
            g_string_append_printf(idle, "%s%s", idle->len > 0 ? ", " : "", name);
        } else if (plan->runners[i] < least) {
            LEFT_OUT(account, "the workload %s needs %u clients to show anything, and has %u", name, least,
                     plan->runners[i]);
        } else if (plan->settings[i].kind != WORKLOAD_STRAWMAN && !has_any_asked(account, &plan->clients[i], 0)) {
            LEFT_OUT(account, "no client of the workload %s ever made a request", name);
            return;
        }
    }
    if (idle->len > 0) {
        LEFT_OUT(account, "no client was left for the workload %s; add clients", idle->str);
    }
}

static void account_for_script(const struct account *account)
{
    const struct ensemble *ensemble = account->ensemble;
    const struct script_line *line =
        &g_array_index(account->scenario->script_lines, struct script_line, account->index);
    const struct script *script = &g_array_index(ensemble->scripts, struct script, line->script);
    const char *lack = script->is_added ? simulation_added_lack(account->simulation, line->script) : NULL;
    if (lack != NULL) {
        LEFT_OUT(account, "client %u never made an added request, because %s", script->client, lack);
    }
    struct node_set clients = {{0}};
    uint32_t unsent = 0;
    uint32_t end = script->client == 0 ? ensemble->client_count : MIN(script->client, ensemble->client_count);
    for (uint32_t i = script->client == 0 ? 0 : script->client - 1; i < end; i++) {
        if (ensemble->client_scripts[i] == script) {
            node_set_add(&clients, ensemble->clients[i]);
            unsent = MAX(unsent, script_unsent_requests(ensemble->world, ensemble->clients[i]));
        }
    }
    if (line->last_at_ns > 0 && line->last_at_ns >= (int64_t)ensemble->world->now) {
        LEFT_OUT(account, "an operation of a script never happened, because the run ended before its time");
    } else if (line->requests > 0 && !has_any_asked(account, &clients, line->requests_before)) {
        LEFT_OUT(account, "no client got as far as the first request of a script's line");
    } else if (line->requests > 0 && line->requests_before + line->requests > script->requests - unsent) {
        LEFT_OUT(account, "an operation of a script never happened, because its client's session had ended");
    }
}

static void account_for_ask(const struct account *account)
{
    const struct scenario_plugins *plugins = &account->scenario->plugins;
    for (uint32_t seat = 0; seat < plugins->roster.count; seat++) {
        if (plugins->ask_of[seat] == account->index + 1 && account->requests[account->ensemble->plugins[seat]] > 0) {
            return;
        }
    }
    LEFT_OUT(account, "'ask' never made a request");
}

static bool has_asked(const struct account *account, const bool *is_added, const struct added_ask *added)
{
    bool has = false;
    for (guint i = 0; is_added != NULL && i < account->record->operations->len && !has; i++) {
        const struct operation_row *row = record_operation_at(account->record, i);
        has = is_added[i] && row->client == (int32_t)account->ensemble->plugins[added->seat] &&
              row->opcode == OBSERVE_PLUGIN_FIRST + added->entry.operation && row->invoked_ns >= added->at_ns;
    }
    return has;
}

static void account_for_added_ask(const struct account *account)
{
    const struct scenario_plugins *plugins = &account->scenario->plugins;
    g_autofree bool *is_added = added_requests(account->record);
    for (uint32_t i = 0; i < plugins->added_ask_count; i++) {
        const struct added_ask *added = &plugins->added_asks[i];
        if (added->line == account->line->number && !has_asked(account, is_added, added)) {
            LEFT_OUT(account, "%s never got an added request, because %s", plugins->roster.seats[added->seat].name,
                     (instant_ns)added->at_ns >= account->simulation->end
                         ? "the run ended first"
                         : "it was down, or had not answered the request before");
            return;
        }
    }
}

/* Programs are the world's first nodes, so a client in the record is a seat. */
static void account_for_program(const struct account *account)
{
    const struct scenario_plugins *plugins = &account->scenario->plugins;
    for (guint i = 0; i < account->record->sessions->len; i++) {
        uint32_t seat = (uint32_t)g_array_index(account->record->sessions, struct session_row, i).client;
        if (seat < plugins->roster.count && plugins->roster.seats[seat].role == account->index) {
            return;
        }
    }
    /* A part of a cluster may leave ZooKeeper to the others. */
    for (guint i = 0; account->record->sessions->len > 0 && i < account->record->observations->len; i++) {
        const struct observation_row *row = record_observation_at(account->record, i);
        if (fact_is(row, FACT_MEETS) && plugins->roster.seats[row->node].role == account->index) {
            return;
        }
    }
    LEFT_OUT(account, "no copy of the program %s ever had a session with ZooKeeper",
             plugins->program->roles.items[account->index]);
}

/* ---- what is there ---- */

static void check_datacenters(const struct scenario *scenario, const struct ensemble *ensemble, struct record *record)
{
    const struct scenario_datacenters *datacenters = &scenario->datacenters;
    for (uint32_t i = ensemble->server_count + 1; datacenters->count > 0 && i <= SERVER_MEMBERS_MAX; i++) {
        if (datacenters->of_server[i] != 0) {
            record_warn(record, WARNING_LEFT_OUT,
                        "the data centre %s names server %" G_GINT64_FORMAT ", which does not exist",
                        datacenters->names[datacenters->of_server[i]], scenario_members_id(&scenario->members, i));
        }
    }
    for (uint32_t i = ensemble->client_count + 1; datacenters->count > 0 && i <= WORLD_NODES_MAX; i++) {
        if (datacenters->of_client[i] != 0) {
            record_warn(record, WARNING_LEFT_OUT, "the data centre %s names client %u, which does not exist",
                        datacenters->names[datacenters->of_client[i]], i);
        }
    }
}

void account_for_libc(const struct scenario *scenario, struct record *record)
{
    const struct scenario_plugins *plugins = &scenario->plugins;
    for (uint32_t i = 0; i < plugins->roster.count; i++) {
        const struct plugin_program *other = plugins->role_files[plugins->roster.seats[i].role];
        const char *text = (other != NULL ? other : plugins->program)->outside_state;
        if (text != NULL) {
            record_warn(record, WARNING_LEFT_OUT, "%s", text);
        }
    }
}

/* A zoo.cfg often has the key, so it is worth a note only if there are more clients.  Chaos draws it. */
static void account_for_connection_limit(const struct account *account)
{
    const struct settings *settings = &account->ensemble->settings;
    int64_t limit = settings->value[SETTING_CLIENT_CNXNS_MAX];
    bool is_meant = account->simulation->options->settings != NULL &&
                    account->simulation->options->settings->given[SETTING_CLIENT_CNXNS_MAX];
    is_meant |= settings->given[SETTING_CLIENT_CNXNS_MAX] && account->ensemble->client_count > limit;
    enum setting setting;
    for (struct scenario_line line = {0}; statements_next(account->scenario->statements, STATEMENT_SET, &line);) {
        is_meant |= statement_setting(&line, &setting) && setting == SETTING_CLIENT_CNXNS_MAX;
    }
    if (account->ensemble->world->counts.crowded > 0) {
        record_warn(account->record, WARNING_NOTE,
                    "servers refused %s, because they had maxClientCnxns from the same address",
                    COUNTED(account->ensemble->world->counts.crowded, "connection"));
    }
    if (is_meant && limit > 0 && settings->value[SETTING_CLIENTS_PER_ADDRESS] == 0 && !account->scenario->has_chaos &&
        !account->ensemble->world->live) {
        record_warn(
            account->record, WARNING_NOTE,
            "maxClientCnxns had no effect, because the clients share no address; add 'set clientsPerAddress N'");
    }
}

/* ---- all lines ---- */

static void account_for(struct account *account, enum duty duty)
{
    switch (duty) {
    case DUTY_NONE:
    case DUTY_CHECK:
    case DUTY_COUNT:
        break;
    case DUTY_FAULT:
        account_for_fault(account);
        break;
    case DUTY_POINT:
        account_for_point(account);
        break;
    case DUTY_CHAOS:
        account_for_chaos(account);
        break;
    case DUTY_QUORUM:
        account_for_healing(account, "quorum", account->scenario->quorum_from_ns);
        break;
    case DUTY_QUIET:
        account_for_healing(account, "quiet", account->scenario->quiet_from_ns);
        if (account->scenario->quiet_from_ns != 0 && account->record->run.quiet_from_ns == RECORD_NEVER) {
            LEFT_OUT(account, "'then' adds a fault after 'quiet from', so nobody knows whether everything recovers");
        }
        break;
    case DUTY_WORKLOAD:
        account_for_workload(account);
        break;
    case DUTY_SCRIPT:
        account_for_script(account);
        break;
    case DUTY_ASK:
        account_for_ask(account);
        break;
    case DUTY_ADDED_ASK:
        account_for_added_ask(account);
        break;
    case DUTY_PROGRAM:
        account_for_program(account);
        break;
    }
}

void account_for_lines(const struct simulation *simulation, struct record *record)
{
    const struct scenario *scenario = simulation->scenario;
    struct account account = {simulation, scenario, simulation->ensemble, .record = record};
    count_requests(&account);
    for (guint i = 0; i < scenario->warnings->len; i++) {
        const struct scenario_warning *warning = &g_array_index(scenario->warnings, struct scenario_warning, i);
        record_add_warning(record, warning->kind, warning->line, warning->text);
    }
    check_datacenters(scenario, simulation->ensemble, record);
    account_for_libc(scenario, record);
    account_for_connection_limit(&account);
    scripts_record_waits(simulation->ensemble->world, record);
    uint32_t counts[DUTY_COUNT] = {0};
    for (struct scenario_line line = {0}; statements_next(scenario->statements, STATEMENT_ANY, &line);) {
        enum duty duty = statement_info(line.kind)->duty;
        account.line = &line;
        account.index = counts[duty]++;
        account_for(&account, duty);
    }
    ensure(account.faults == simulation->own_faults);
    g_autofree char *lacks = exec_has_programs(scenario->plugins.program) ? lacks_note(record) : NULL;
    if (lacks != NULL) {
        record_note(record, TOPIC_LACKS, lacks);
    }
    if (exec_has_programs(scenario->plugins.program) && OWN_CODE->exec_has_java(scenario->plugins.program)) {
        g_autofree char *properties = test_properties_note(simulation);
        if (properties != NULL) {
            record_note(record, TOPIC_TEST_PROPERTIES, properties);
        }
        record_warn(record, WARNING_NOTE, "the programs ran on %s; another JDK may give another run",
                    OWN_CODE->jdk_get(NULL)->name);
    }
}
