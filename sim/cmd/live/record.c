#include <string.h>

#include "checker/passes/check_all.h"
#include "plots/page/story_file.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/cli/limit_options.h"
#include "sim/cmd/live/hosting.h"
#include "sim/live/proxy/proxy.h"
#include "sim/live/proxy/relay.h"
#include "sim/live/proxy/strangers.h"
#include "sim/live/tap/live_heirs.h"
#include "sim/run/simulation_version.h"
#include "sim/store/store.h"

#define DESCRIPTORS_EACH 2 /* the client's socket and the server's */

struct record_options {
    char *upstream, *port, *bind, *history, *report, *socket, *connections, *record_limit, *level_text, *format_text;
    gboolean is_verbose, rewrites_config;
    enum format format;
    enum ci_service ci;
    struct proxy_options proxy;
};

/* ---- options ---------------------------------------------------------------------------------------------------------- */

static bool is_address(const char *text)
{
    const char *colon = strrchr(text, ':');
    char *end = NULL;
    guint64 port = colon == NULL ? 0 : g_ascii_strtoull(colon + 1, &end, 10);
    return colon != NULL && colon != text && end != colon + 1 && *end == '\0' && port >= 1 && port <= UINT16_MAX;
}

static bool parse_upstream(const char *text, char ***servers, GError **error)
{
    *servers = g_strsplit(text == NULL ? "" : text, ",", -1);
    guint count = g_strv_length(*servers);
    if (count == 0 || count > RELAY_SERVERS_MAX) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--upstream: expected the client ports of 1 to %d servers, such as 'zk1:2181,zk2:2181'",
                    RELAY_SERVERS_MAX);
        return false;
    }
    for (guint i = 0; i < count; i++) {
        g_strstrip((*servers)[i]);
        if (!is_address((*servers)[i])) {
            char *name = printable_line((*servers)[i]);
            g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                        "--upstream: expected HOST:PORT, such as zk1:2181, not '%s'", name);
            g_free(name);
            return false;
        }
    }
    return true;
}

static bool parse(struct record_options *options, GError **error)
{
    uint64_t port = 0, connections = 1000, megabytes = mebibytes_default(2048);
    struct proxy_options *proxy = &options->proxy;
    if (!parse_upstream(options->upstream, &proxy->upstream, error) ||
        !output_check(options->report, story_kind(options->report), error) ||
        !ci_take_format(&options->format_text, &options->ci, error) ||
        !run_parse_format(options->format_text, &options->format, error) ||
        (options->port != NULL && !choice_number(options->port, "--port", 0, 65535, &port, error)) ||
        (options->connections != NULL &&
         !choice_number(options->connections, "--connections", 1, 100000, &connections, error)) ||
        !mebibytes_parse(options->record_limit, 0, 1U << 20, &megabytes, error) ||
        !run_parse_level(options->level_text, &proxy->level, error) || !hosting_find_socket(&options->socket, error)) {
        return false;
    }
    proxy->rewrites_config = options->rewrites_config;
    proxy->port = (uint16_t)port;
    proxy->connections_max = (uint32_t)connections;
    proxy->record_octets_max = megabytes << 20;
    proxy->address = options->bind == NULL ? "127.0.0.1" : options->bind;
    proxy->socket_path = options->socket;
    proxy->check = hosting_check_so_far;
    hosting_raise_descriptor_limit(&proxy->connections_max, DESCRIPTORS_EACH);
    return true;
}

/* ---- recording -------------------------------------------------------------------------------------------------------- */

/* Nothing is expected in particular: no guarantee may be violated. */
static struct scenario *describe(const struct record_options *options, struct record *record)
{
    char *text =
        g_strdup_printf("title Between clients and the servers at %s\nclients 0\nrun for 1s\n", options->upstream);
    struct scenario *scenario = scenario_parse("record", text, strlen(text), 0, run_vocabulary(), NULL);
    record->run.scenario = record_string(record, "record");
    record->run.scenario_text = record_string(record, text);
    record->run.version = record_string(record, program_version);
    record->run.flaws = record_string(record, "");
    record->run.simulation = SIMULATION_VERSION;
    record->run.has_real_data = true;
    record->run.quiet_from_ns = RECORD_NEVER;
    record->run.livelock_node = -1;
    record->run.level = options->proxy.level;
    g_free(text);
    return scenario;
}

static bool watch(struct record_options *options, struct record *record, GString *unmet, GError **error)
{
    struct proxy *proxy = proxy_new(&options->proxy, record, error);
    bool ok = proxy != NULL && proxy_run(proxy, error);
    if (proxy != NULL) {
        proxy_end(proxy, unmet);
    }
    record->run.finished = ok;
    if (!ok) {
        store_abandon(options->proxy.store);
        return false;
    }
    check_all(record);
    live_heirs_warn(record);
    strangers_warn(record);
    return true;
}

static int record_to_end(struct record_options *options)
{
    GError *error = NULL;
    if (!parse(options, &error)) {
        return command_fail(error);
    }
    if (options->history != NULL && (options->proxy.store = store_create_live(options->history, &error)) == NULL) {
        return command_fail(error);
    }
    g_autoptr(owned_record) record = record_new();
    g_autoptr(GString) unmet = g_string_new(NULL);
    g_autoptr(owned_scenario) scenario = describe(options, record);
    const struct hosting_output output = {options->proxy.store, options->report, options->format, options->ci,
                                          options->is_verbose};
    return watch(options, record, unmet, &error) ? hosting_conclude(scenario, record, unmet, &output)
                                                 : command_fail(error);
}

int command_record(int argc, char **argv)
{
    struct record_options options = {0};
    const GOptionEntry entries[] = {
        {"upstream", 0, 0, G_OPTION_ARG_STRING, &options.upstream,
         "Client ports of the real servers; zksim never connects to any other address", "HOST:PORT,..."},
        option_entry(OPTION_HISTORY, &options.history, NULL),
        option_entry(OPTION_REPORT, &options.report, NULL),
        option_entry(OPTION_VERBOSE, &options.is_verbose, NULL),
        {"port", 0, 0, G_OPTION_ARG_STRING, &options.port,
         "Port that stands for the first server; the others use the next ones (default: any free ports)", "P"},
        {"bind", 0, 0, G_OPTION_ARG_STRING, &options.bind, "Listen on this address (default 127.0.0.1)", "ADDRESS"},
        {"rewrite-config", 0, 0, G_OPTION_ARG_NONE, &options.rewrites_config,
         "Give these ports to clients that read /zookeeper/config, as Curator does", NULL},
        {"socket", 0, 0, G_OPTION_ARG_FILENAME, &options.socket, "Socket for 'zksim ctl' (default: zksim chooses one)",
         "PATH"},
        {"connections", 0, 0, G_OPTION_ARG_STRING, &options.connections,
         "Largest number of client connections (default 1000)", "N"},
        option_entry(OPTION_MEMORY, &options.record_limit, "for the record; default 2GiB; 0: no limit"),
        option_entry(OPTION_RECORD, &options.level_text, "without passwords"),
        option_entry(OPTION_FORMAT, &options.format_text, ci_formats),
        {0},
    };
    int status;
    if (command_parse(
            &argc, &argv, "[-- PROGRAM [ARGUMENT...]]",
            "Stands between real clients and a real ensemble, with one port here for each server there. zksim records "
            "the traffic, and 'zksim ctl' can disturb it. When Ctrl-C or the end of PROGRAM stops the recording, "
            "zksim checks it and prints the verdicts. PROGRAM finds the addresses to connect to in $ZKSIM_HOSTS.",
            entries, &status)) {
        char **program = argv + 1;
        options.proxy.program = *program == NULL ? NULL : program;
        status = record_to_end(&options);
    }
    g_strfreev(options.proxy.upstream);
    command_free_values(entries);
    return status;
}
