#include "sim/live/live.h"

#include <glib-unix.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "protocol/pipeline/scheme.h"
#include "protocol/server/server.h"
#include "sim/base/text/plural.h"
#include "sim/base/text/printable.h"
#include "sim/live/io/live_control.h"
#include "sim/live/io/live_socket.h"
#include "sim/live/live_command.h"
#include "sim/live/live_leaders.h"
#include "sim/live/ports/live_hold.h"
#include "sim/live/quorum/live_foreign.h"
#include "sim/record/queries.h"
#include "sim/run/ensemble.h"
#include "sim/timing/clockwork.h"
#include "sim/world/external.h"
#include "sim/world/role.h"

#define LEAD_US 1000         /* of the world before the wall clock */
#define EVENTS_PER_TURN 4000 /* then the sockets have a turn */
#define ROWS_PER_TURN 4096   /* to the history: some milliseconds */
#define LAG_MAX_US 200000    /* more is given up */
#define LAG_SAID_EVERY_US 10000000
#define IDLE_US 1000000 /* at most, between two turns */
#define START_NS (2 * NS_PER_SECOND)
#define DRAIN_NS (2 * NS_PER_SECOND)
#define DRAIN_EVENTS 1000000

struct live {
    const struct live_options *options;
    struct record *record;
    struct simulation *simulation;
    struct world *world;
    struct wire_tap *tap;
    struct live_ports *ports;   /* the application of the outside has this place's address */
    struct live_quorum *quorum; /* NULL: there are no foreign servers; their application has this place's address */
    struct live_foreign foreign;
    char *client_addresses[LIVE_SERVERS_MAX]; /* of each server */
    struct live_control *control;
    GMainLoop *loop;
    GSource *heart;
    gint64 wall_start; /* microseconds; moves on when virtual time falls behind */
    instant_ns virtual_start;
    gint64 lag_said;
    gint64 swept;
    struct live_leaders leaders;
    char *why_lost; /* the last one without a fault; NULL */
    bool was_full;
    GString *actions;
    bool has_effect; /* the command under way, besides them */
    GError *error;
};

/* ---- time -------------------------------------------------------------------------------------------------------- */

static instant_ns virtual_at(const struct live *live, gint64 wall)
{
    double elapsed_us = (double)(wall - live->wall_start);
    return live->virtual_start + (instant_ns)(elapsed_us * live->options->speed * 1000);
}

static gint64 wall_at(const struct live *live, instant_ns virtual)
{
    if (virtual == INSTANT_NEVER) {
        return G_MAXINT64;
    }
    double elapsed_ns = virtual > live->virtual_start ? (double)(virtual - live->virtual_start) : 0;
    return live->wall_start + (gint64)(elapsed_ns / live->options->speed / 1000);
}

/* What cannot be caught up with is given up: virtual time goes on from where it is. */
static void give_up_lag(struct live *live, gint64 now)
{
    gint64 lag = now - wall_at(live, live->world->now);
    if (lag <= LAG_MAX_US) {
        return;
    }
    live->wall_start = now;
    live->virtual_start = live->world->now;
    if (now - live->lag_said > LAG_SAID_EVERY_US) {
        char *text = g_strdup_printf("this machine is %.1f s behind, so virtual time runs slower than it should",
                                     (double)lag / 1e6);
        live_say(live, text);
        g_free(text);
        live->lag_said = now;
    }
}

void live_say(struct live *live, const char *text)
{
    char *shown = printable_text(text, strlen(text));
    instant_ns now = live->world == NULL ? 0 : live->world->now; /* faults at 0s happen while it is made */
    fprintf(stderr, "%10.3fs  %s\n", (double)now / (double)NS_PER_SECOND, shown);
    g_free(shown);
}

/* ---- what is worth saying ------------------------------------------------------------------------------------------ */

static void on_action(void *self, const char *detail, uint32_t effects)
{
    struct live *live = self;
    live_leaders_excuse(&live->leaders);
    char *text = g_strdup_printf("%s%s", detail, effects == 0 && !live->has_effect ? " (nothing changed)" : "");
    live->has_effect = false;
    live_say(live, text);
    g_string_append_printf(live->actions, "%s\n", text);
    g_free(text);
}

static void log_line(void *self, const char *text)
{
    live_say(self, text);
}

static void tell_loss(struct live *live)
{
    g_free(live->why_lost);
    live->why_lost = live_leaders_reason(&live->leaders, live->world);
    char *text = g_strdup_printf("a leader was lost without a fault: %s", live->why_lost);
    live_say(live, text);
    g_free(text);
}

static void announce_leader(struct live *live)
{
    uint32_t lost = live->leaders.lost;
    if (!live_leaders_look(&live->leaders, live->world)) {
        return;
    }
    if (live->leaders.lost > lost) {
        tell_loss(live);
    }
    uint32_t leader = live->leaders.leader;
    if (leader == NODE_NONE) {
        live_say(live, "no server leads");
        return;
    }
    struct server_status status;
    role_status(live->world, leader, &status);
    printf("%s leads, epoch %" PRId64 "\n", live->world->nodes[leader].name, status.current_epoch);
    fflush(stdout);
}

static void tell_limit(struct live *live)
{
    if (wire_tap_is_full(live->tap) && !live->was_full) {
        live->was_full = true;
        live_say(live, "the record has reached its limit (--memory), so nothing more is recorded; guarantees "
                       "that have not broken so far will be 'unknown'");
    }
}

/* ---- the heart --------------------------------------------------------------------------------------------------------- */

/* The rows of a busy second at once would hold everything up for as long. */
static void flush(struct live *live, uint64_t rows)
{
    if (live->error == NULL && !simulation_flush(live->simulation, rows, &live->error)) {
        g_main_loop_quit(live->loop);
    }
}

static void sweep(struct live *live, gint64 now)
{
    if (now - live->swept < IDLE_US) {
        return;
    }
    live->swept = now;
    live_ports_sweep(live->ports);
    flush(live, 0);
}

/* To the wall clock and, because poll() waits whole milliseconds, through what is due soon.  The world's clock stays at the last event: a
 * request that comes next comes then, and what it leads to is soon enough as well. */
static bool advance(struct live *live, gint64 now)
{
    const struct world *world = live->world;
    uint64_t last = world->counts.events + EVENTS_PER_TURN;
    bool caught_up = simulation_advance(live->simulation, virtual_at(live, now), EVENTS_PER_TURN);
    instant_ns soon = virtual_at(live, now + LEAD_US);
    instant_ns next = simulation_next_time(live->simulation);
    while (caught_up && next <= soon) {
        next = MAX(next, world->now + 1);
        caught_up =
            world->counts.events < last && simulation_advance(live->simulation, next, last - world->counts.events);
        next = simulation_next_time(live->simulation);
    }
    return caught_up;
}

static void tend_sockets(struct live *live)
{
    live_ports_tend(live->ports);
    if (live->quorum != NULL) {
        live_quorum_tend(live->quorum);
    }
}

static gboolean beat(GSource *source, GSourceFunc callback, gpointer self)
{
    (void)callback;
    struct live *live = self;
    gint64 now = g_get_monotonic_time();
    bool caught_up = advance(live, now);
    tend_sockets(live);
    announce_leader(live);
    if (live->quorum != NULL) {
        live_foreign_look(&live->foreign);
    }
    tell_limit(live);
    sweep(live, now);
    flush(live, ROWS_PER_TURN);
    if (!caught_up) {
        give_up_lag(live, g_get_monotonic_time());
        g_source_set_ready_time(source, 0);
        return G_SOURCE_CONTINUE;
    }
    instant_ns due = MIN(simulation_next_time(live->simulation), live_hold_next_time(live->ports));
    gint64 next = wall_at(live, due);
    next = next == G_MAXINT64 ? next : next - LEAD_US + 1;
    g_source_set_ready_time(source, MIN(next, now + IDLE_US));
    return G_SOURCE_CONTINUE;
}

void live_catch_up(struct live *live)
{
    instant_ns now = virtual_at(live, g_get_monotonic_time());
    if (live->world->now < now) {
        simulation_advance(live->simulation, now, EVENTS_PER_TURN);
    }
}

void live_stir(struct live *live)
{
    clockwork_refresh(simulation_ensemble(live->simulation)->clockwork);
    if (live->heart != NULL) {
        g_source_set_ready_time(live->heart, 0);
    }
}

static void stir(void *self)
{
    live_catch_up(self);
    live_stir(self);
}

/* ---- making ------------------------------------------------------------------------------------------------------- */

static uint32_t frame_octets_max(const struct ensemble *ensemble)
{
    return (uint32_t)ensemble->settings.value[SETTING_PACKET_MAX];
}

static bool open_quorum(struct live *live, GError **error)
{
    const struct ensemble *ensemble = simulation_ensemble(live->simulation);
    struct live_quorum_config config = {
        .world = live->world,
        .servers = ensemble->servers,
        .server_count = ensemble->server_count,
        .address = live->options->address,
        .port = live->options->quorum_port,
        .stir = stir,
        .log = log_line,
        .self = live,
    };
    live->quorum = live_quorum_new(&config, error);
    if (live->quorum != NULL) {
        live_foreign_begin(&live->foreign, ensemble, live->quorum, live->ports);
    }
    return live->quorum != NULL;
}

/* Who can prove what to the servers. */
static bool set_up_proofs(struct live_ports_config *config, const struct live_options *options, GError **error)
{
    if (options->certificate != NULL &&
        (config->tls = live_tls_new(options->certificate, options->authorities, error)) == NULL) {
        return false;
    }
    if (options->jaas != NULL && (config->sasl = live_sasl_new(options->jaas, error)) == NULL) {
        return false;
    }
    if (options->super_user != NULL && !live_sasl_has_user(config->sasl, options->super_user)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "--sasl-super %s: %s has no such user",
                    options->super_user, options->jaas);
        return false;
    }
    return true;
}

static bool open_ports(struct live *live, GError **error)
{
    const struct ensemble *ensemble = simulation_ensemble(live->simulation);
    const struct live_options *options = live->options;
    struct live_ports_config config = {
        .world = live->world,
        .outside = ensemble->outside,
        .servers = ensemble->servers,
        .server_count = ensemble->server_count,
        .tap = live->tap,
        .address = options->address,
        .port = options->port,
        .secure_port = options->secure_port,
        .connections_max = options->connections_max,
        .packet_octets_max = frame_octets_max(ensemble),
        .per_address_max = (uint32_t)ensemble->settings.value[SETTING_CLIENT_CNXNS_MAX],
        .stir = stir,
        .log = log_line,
        .self = live,
    };
    live->ports = set_up_proofs(&config, options, error) ? live_ports_new(&config, error) : NULL;
    if (live->ports == NULL) {
        live_tls_free(config.tls);
        live_sasl_free(config.sasl);
    }
    return live->ports != NULL && (options->foreign == 0 || open_quorum(live, error));
}

/* The dispatch function does all. */
static gboolean beat_on(gpointer self)
{
    (void)self;
    return G_SOURCE_CONTINUE;
}

/* A client such as Curator follows a configuration that may change, and would look for servers at their simulated addresses. */
static void name_client_addresses(struct live *live)
{
    const struct ensemble *ensemble = simulation_ensemble(live->simulation);
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        GString *address = g_string_new(NULL);
        live_socket_add_address(address, live_socket_reach(live_ports_address(live->ports)),
                                live_ports_number(live->ports, (server_id_t)i + 1));
        live->client_addresses[i] = g_string_free(address, FALSE);
    }
}

/* What only a server with a real port is asked for. */
static void tell_servers(struct live *live)
{
    name_client_addresses(live);
    const struct ensemble *ensemble = simulation_ensemble(live->simulation);
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        if (world_is_foreign(live->world, ensemble->servers[i])) {
            continue;
        }
        struct server_config *config = world_server_config(live->world, ensemble->servers[i]);
        g_strlcpy(config->data_dir, live->world->nodes[ensemble->servers[i]].name, sizeof config->data_dir);
        config->client_port = live_ports_number(live->ports, (server_id_t)i + 1);
        config->client_addresses = config->reconfig_enabled ? (const char *const *)live->client_addresses : NULL;
        config->schemes |= live->options->jaas == NULL ? 0 : SCHEME_SASL;
        config->schemes |= live->options->authorities == NULL ? 0 : SCHEME_X509;
        config->required_schemes = live->options->required_schemes;
        config->super_user = live->options->super_user;
    }
}

static void make_heart(struct live *live)
{
    static GSourceFuncs functions = {.dispatch = beat};
    live->heart = g_source_new(&functions, sizeof(GSource));
    g_source_set_callback(live->heart, beat_on, live, NULL);
    g_source_set_ready_time(live->heart, 0);
    g_source_attach(live->heart, NULL);
}

static bool carry_out(void *self, const char *line, GString *answer)
{
    return live_command(self, line, answer);
}

static char *check(void *self)
{
    const struct live *live = self;
    return live->options->check(live->record);
}

struct live *live_new(const struct live_options *options, struct scenario *scenario,
                      struct simulation_options *simulation_options, struct record *record, GError **error)
{
    struct live *live = g_new0(struct live, 1);
    live->options = options;
    live->record = record;
    live->actions = g_string_new(NULL);
    live_leaders_begin(&live->leaders);
    simulation_options->outside = &live_ports_application;
    simulation_options->outside_setting = &live->ports;
    simulation_options->foreign = options->foreign;
    simulation_options->foreign_calls = &live_quorum_application;
    simulation_options->foreign_setting = &live->quorum;
    simulation_options->live = true;
    simulation_options->epoch = (instant_ns)g_get_real_time() * 1000;
    simulation_options->on_action = on_action;
    simulation_options->on_action_self = live;
    live->simulation = simulation_new(scenario, simulation_options, record, error);
    if (live->simulation == NULL) {
        g_string_free(live->actions, TRUE);
        g_free(live);
        return NULL;
    }
    live->world = simulation_ensemble(live->simulation)->world;
    live->tap = wire_tap_new(live->world, frame_octets_max(simulation_ensemble(live->simulation)));
    wire_tap_set_limit(live->tap, options->record_octets_max);
    if (options->jaas != NULL) {
        wire_tap_expect_sasl_steps(live->tap);
    }
    if (!open_ports(live, error)) {
        live_free(live);
        return NULL;
    }
    tell_servers(live);
    live->control = live_control_new(&(struct live_host){live, carry_out, check}, options->socket_path, error);
    if (live->control == NULL) {
        live_free(live);
        return NULL;
    }
    return live;
}

/* ---- running ------------------------------------------------------------------------------------------------------ */

static gboolean end_it(gpointer self)
{
    live_quit(self);
    return G_SOURCE_CONTINUE;
}

void live_quit(struct live *live)
{
    g_main_loop_quit(live->loop);
}

/* What was asked for is answered, if that takes no longer than this. */
static void drain(struct live *live)
{
    instant_ns until = live->world->now + DRAIN_NS;
    uint64_t last = live->world->counts.events + DRAIN_EVENTS;
    live_ports_drain(live->ports);
    while (live_ports_waiting(live->ports) > 0 && live->world->now < until && live->world->counts.events < last) {
        simulation_advance(live->simulation, live->world->now + NS_PER_MS, EVENTS_PER_TURN);
        live_ports_tend(live->ports);
    }
}

/* Nobody has to wait for the first election: virtual time comes to its end at once.  Clients can come from then on, too, although a server that stands
 * alone would be there before them. */
static void elect_first_leader(struct live *live)
{
    const struct world_node *outside = &live->world->nodes[simulation_ensemble(live->simulation)->outside];
    while ((!role_is_available(live->world) || outside->life != LIFE_UP) && live->world->now < START_NS) {
        simulation_advance(live->simulation, live->world->now + NS_PER_MS, EVENTS_PER_TURN);
    }
    tend_sockets(live);
}

bool live_run(struct live *live, GError **error)
{
    live->loop = g_main_loop_new(NULL, FALSE);
    guint interrupt = g_unix_signal_add(SIGINT, end_it, live);
    guint terminate = g_unix_signal_add(SIGTERM, end_it, live);
    signal(SIGPIPE, SIG_IGN);
    char *connect = live_ports_connect_string(live->ports);
    char *secure = live_ports_secure_string(live->ports);
    elect_first_leader(live);
    live->wall_start = live->swept = g_get_monotonic_time();
    live->lag_said = live->wall_start - LAG_SAID_EVERY_US;
    live->virtual_start = live->world->now;
    printf("connect string %s\n", connect);
    if (secure != NULL) {
        printf("with TLS %s\n", secure);
    }
    if (live->options->socket_path != NULL) {
        printf("control socket %s\n", live->options->socket_path);
    }
    fflush(stdout);
    if (live->quorum != NULL) {
        live_foreign_print_lines(&live->foreign);
        fflush(stdout);
    }
    make_heart(live);
    g_main_loop_run(live->loop);
    live_say(live, "ends");
    g_source_remove(interrupt);
    g_source_remove(terminate);
    drain(live);
    g_free(connect);
    g_free(secure);
    if (live->error != NULL) {
        g_propagate_error(error, live->error);
        live->error = NULL;
        return false;
    }
    return true;
}

void live_free(struct live *live)
{
    if (live->control != NULL) {
        live_control_free(live->control);
    }
    if (live->heart != NULL) {
        g_source_destroy(live->heart);
        g_source_unref(live->heart);
    }
    if (live->loop != NULL) {
        g_main_loop_unref(live->loop);
    }
    if (live->quorum !=
        NULL) { /* first: the ports let the event loop run until clients with TLS have all their answers */
        live_quorum_free(live->quorum);
    }
    if (live->ports != NULL) {
        live_ports_free(live->ports);
    }
    wire_tap_free(live->tap);
    live->ports = NULL;
    live->quorum = NULL;
    simulation_free(live->simulation);
    live_foreign_end(&live->foreign);
    for (size_t i = 0; i < ARRAY_LENGTH(live->client_addresses); i++) {
        g_free(live->client_addresses[i]);
    }
    g_string_free(live->actions, TRUE);
    g_free(live->why_lost);
    g_free(live);
}

/* ---- how it went --------------------------------------------------------------------------------------------------- */

void live_add_shortcomings(const struct live *live, GString *all)
{
    uint64_t refused = live_ports_refused(live->ports);
    if (live->leaders.found == 0) {
        list_add(all, "no server ever served");
    }
    if (live->leaders.lost >= LIVE_LEADERS_LOST_MAX) {
        list_add(all, "the ensemble lost its leader %s without a fault (%s)", COUNTED(live->leaders.lost, "time"),
                 live->why_lost);
    }
    if (refused > 0) {
        list_add(all, "%s refused (the limit is --connections %u)",
                 COUNTED_AS(refused, "connection was", "connections were"), live->options->connections_max);
    }
    if (wire_tap_is_full(live->tap)) {
        list_add(all, "the record is incomplete (the limit is --memory %" G_GUINT64_FORMAT "MiB)",
                 live->options->record_octets_max >> 20);
    }
    EACH_OBSERVATION (row, live->record, KINDS(OBSERVE_REFUSED, OBSERVE_CAPACITY), ANY_NODE, ANY_TIME) {
        const char *name = live->world->nodes[row->node].name;
        if (row->observation.type == OBSERVE_REFUSED && live->leaders.found == 0) {
            list_add(all, "%s refused its disk (%s)", name,
                     exit_reason_name((enum exit_reason)row->observation.value[0]));
        } else if (row->observation.type == OBSERVE_CAPACITY && !wire_tap_is_full(live->tap)) {
            list_add(all, "%s ran out of memory (the limit is --set serverMemory)", name);
        }
    }
}

/* ---- for the commands ------------------------------------------------------------------------------------------------ */

struct simulation *live_simulation(const struct live *live)
{
    return live->simulation;
}

struct world *live_world(const struct live *live)
{
    return live->world;
}

const struct live_options *live_options(const struct live *live)
{
    return live->options;
}

struct live_ports *live_ports(const struct live *live)
{
    return live->ports;
}

struct record *live_record(const struct live *live)
{
    return live->record;
}

const struct wire_tap *wire_tap(const struct live *live)
{
    return live->tap;
}

const char *live_actions(const struct live *live)
{
    return live->actions->str;
}

void live_begin_actions(struct live *live, bool has_effect)
{
    live->has_effect = has_effect;
    g_string_truncate(live->actions, 0);
}
