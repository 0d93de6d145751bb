#include <gio/gio.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "checker/passes/check_all.h"
#include "plots/page/story_file.h"
#include "protocol/pipeline/scheme.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/cli/limit_options.h"
#include "sim/cmd/live/hosting.h"
#include "sim/live/live.h"
#include "sim/live/quorum/live_forgetful.h"
#include "sim/live/quorum/live_quorum.h"
#include "sim/live/tap/live_heirs.h"
#include "sim/store/data_directory.h"
#include "sim/store/store.h"

#define SHA1_OCTETS 20

struct serve_options {
    struct run_options run;
    char *servers, *port, *seed, *history, *report, *speed, *bind, *socket, *connections, *record_limit, *load_disks,
        *dump_disks, *data, *words, *super_digest, *secure_port;
    char *certificate, *authorities;
    char *jaas, *super_user, *required;
    char *foreign, *quorum_port;
    gboolean quorum, is_verbose;
    enum ci_service ci;
    uint64_t seed_number;
    struct live_options live;
};

/* ---- options -------------------------------------------------------------------------------------------------------- */

static bool parse_speed(const char *text, double *speed, GError **error)
{
    char *end = NULL;
    *speed = text == NULL ? 1 : g_ascii_strtod(text, &end);
    if (text != NULL && (end == text || *end != '\0' || !isfinite(*speed) || *speed < 0.001 || *speed > 1000)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--speed %s: expected a factor from 0.001 to 1000, such as 0.5", text);
        return false;
    }
    return true;
}

static bool parse_numbers(struct serve_options *options, GError **error)
{
    uint64_t port = 2181;
    uint64_t connections = 1000;
    uint64_t megabytes = mebibytes_default(2048);
    options->seed_number = 1;
    if ((options->port != NULL && !choice_number(options->port, "--port", 0, 65535, &port, error)) ||
        (options->seed != NULL &&
         !choice_number(options->seed, "--seed", 0, UINT64_MAX, &options->seed_number, error)) ||
        (options->connections != NULL &&
         !choice_number(options->connections, "--connections", 1, 100000, &connections, error)) ||
        !mebibytes_parse(options->record_limit, 0, 1U << 20, &megabytes, error)) {
        return false;
    }
    options->live.port = (uint16_t)port;
    options->live.connections_max = (uint32_t)connections;
    options->live.record_octets_max = megabytes << 20;
    options->live.address = options->bind == NULL ? "127.0.0.1" : options->bind;
    options->live.vocabulary = run_vocabulary();
    return parse_speed(options->speed, &options->live.speed, error);
}

static bool parse_tls(struct serve_options *options, GError **error)
{
    uint64_t port = 0;
    if (options->certificate == NULL && (options->secure_port != NULL || options->authorities != NULL)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--secure-port and --client-ca need the servers' certificate; name its file with --certificate");
        return false;
    }
    if (options->secure_port != NULL &&
        !choice_number(options->secure_port, "--secure-port", 0, UINT16_MAX, &port, error)) {
        return false;
    }
    options->live.secure_port = (uint16_t)port;
    options->live.certificate = options->certificate;
    options->live.authorities = options->authorities;
    return true;
}

/* "sasl,x509" as a set of schemes. */
static bool parse_required(const char *text, uint32_t *schemes, GError **error)
{
    char **names = g_strsplit(text, ",", -1);
    bool ok = true;
    for (size_t i = 0; ok && names[i] != NULL; i++) {
        const struct scheme *scheme = scheme_find(bytes_of(g_strstrip(names[i])));
        ok = scheme != NULL;
        *schemes |= ok ? scheme->bit : 0;
    }
    g_strfreev(names);
    if (!ok) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--require-auth %s: expected some of sasl, x509, digest and ip, with commas between them", text);
    }
    return ok;
}

/* What Apache's DigestAuthenticationProvider makes of "user:password". */
static char *hash_password(const char *text)
{
    guint8 sum[SHA1_OCTETS];
    gsize length = sizeof sum;
    GChecksum *checksum = g_checksum_new(G_CHECKSUM_SHA1);
    g_checksum_update(checksum, (const guchar *)text, -1);
    g_checksum_get_digest(checksum, sum, &length);
    g_checksum_free(checksum);
    return g_base64_encode(sum, length);
}

/* The password itself in place of its hash would open nothing, and nobody would be told. */
static bool check_super(const char *text, GError **error)
{
    const char *hash = strrchr(text, ':');
    gsize length = 0;
    g_free(hash == NULL ? NULL : g_base64_decode(hash + 1, &length));
    if (length == SHA1_OCTETS) {
        return true;
    }
    if (hash == NULL) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "--super %s: expected USER:HASH", text);
        return false;
    }
    char *expected = hash_password(text);
    g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                "--super %s: expected USER:HASH; if that is the password, write --super %.*s:%s", text,
                (int)strcspn(text, ":"), text, expected);
    g_free(expected);
    return false;
}

static bool parse_proofs(struct serve_options *options, GError **error)
{
    if (options->super_digest != NULL && !check_super(options->super_digest, error)) {
        return false;
    }
    if (options->required != NULL && !parse_required(options->required, &options->live.required_schemes, error)) {
        return false;
    }
    bool needs_users = options->super_user != NULL || (options->live.required_schemes & SCHEME_SASL) != 0;
    if (needs_users && options->jaas == NULL) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--sasl-super and --require-auth sasl need users; name their file with --jaas");
        return false;
    }
    if ((options->live.required_schemes & SCHEME_X509) != 0 && options->authorities == NULL) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--require-auth x509 needs clients with certificates; see --client-ca");
        return false;
    }
    options->live.jaas = options->jaas;
    options->live.super_user = options->super_user;
    return true;
}

/* "2,3" as a set of servers. */
/* The option has ids, and the set has a bit for each number. */
static bool parse_foreign(const char *text, const struct scenario_members *members, uint64_t *servers, GError **error)
{
    char **numbers = g_strsplit(text, ",", -1);
    bool ok = true;
    for (size_t i = 0; ok && numbers[i] != NULL; i++) {
        uint64_t server = 0;
        bool has_ids = members->count > 0;
        ok = choice_number(numbers[i], "--foreign", has_ids ? 0 : 1, has_ids ? MEMBER_ID_MAX : LIVE_SERVERS_MAX,
                           &server, error);
        uint32_t number = scenario_members_number(members, (server_id_t)server);
        if (ok && has_ids && (number == 0 || number > MIN(members->count, LIVE_SERVERS_MAX))) {
            g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                        "--foreign %s: no server has this id; name one of the scenario's members", numbers[i]);
            ok = false;
        }
        *servers |= ok ? UINT64_C(1) << number : 0;
    }
    g_strfreev(numbers);
    return ok;
}

/* What concerns members of the ensemble that are not simulated. */
static bool parse_quorum(struct serve_options *options, GError **error)
{
    uint64_t port = LIVE_QUORUM_PORT;
    if (options->quorum_port != NULL &&
        !choice_number(options->quorum_port, "--quorum-port", 0, LIVE_QUORUM_PORT_MAX, &port, error)) {
        return false;
    }
    options->live.quorum_port = (uint16_t)port;
    if (!options->quorum && (options->foreign != NULL || options->quorum_port != NULL)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "--foreign and --quorum-port need --quorum");
        return false;
    }
    if (options->quorum && options->live.speed != 1) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--speed %s: the time limits of a foreign server cannot shrink or grow; leave --speed out",
                    options->speed);
        return false;
    }
    GInetAddress *address = g_inet_address_new_from_string(options->live.address);
    bool is_any = address != NULL && g_inet_address_get_is_any(address);
    g_clear_object(&address);
    if (options->quorum && is_any) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--bind %s: with --quorum, name one address at which the servers reach each other",
                    options->live.address);
        return false;
    }
    if (options->quorum && options->foreign == NULL) {
        options->live.foreign = 1; /* the last one that votes */
    }
    return true;
}

/* Without a scenario: an ensemble of its own machine, and nothing goes wrong by itself. */
static struct scenario *make_scenario(const char *path, struct serve_options *options, GError **error)
{
    if (options->servers != NULL) {
        enum setting_result result = settings_set(&options->run.settings, SETTING_SERVERS, options->servers);
        if (result != SETTING_OK) {
            g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE, "--servers %s: expected 1 to 13",
                        options->servers);
            return NULL;
        }
    }
    if (path != NULL) {
        options->run.is_live = true;
        return run_load_scenario(path, options->seed_number, &options->run, error);
    }
    static const char text[] = "title An ensemble for real clients\n"
                               "clients 0\n"
                               "network loopback\n"
                               "disk nvme\n"
                               "run for 1s\n";
    struct scenario *scenario =
        scenario_parse("live", text, strlen(text), options->seed_number, run_vocabulary(), error);
    if (scenario != NULL && options->run.without_flaws) {
        scenario_remove_flaws(scenario);
    }
    if (scenario != NULL && !run_add_own(scenario, &options->run, error)) {
        scenario_free(scenario);
        return NULL;
    }
    return scenario;
}

/* ---- serving ----------------------------------------------------------------------------------------------------------- */

static bool serve(struct scenario *scenario, struct serve_options *options, struct simulation_options *simulation,
                  struct record *record, GString *unmet, GError **error)
{
    struct live *live = live_new(&options->live, scenario, simulation, record, error);
    if (live == NULL) {
        store_abandon(simulation->store);
        return false;
    }
    bool ok = live_run(live, error) && simulation_dump_disks(live_simulation(live), error);
    live_add_shortcomings(live, unmet);
    simulation_record_fates(live_simulation(live), record);
    live_free(live);
    record->run.finished = ok;
    if (!ok) {
        store_abandon(simulation->store);
        return false;
    }
    check_all(record);
    live_heirs_warn(record);
    live_forgetful_warn(record);
    return true;
}

static int serve_scenario(struct scenario *scenario, struct serve_options *options)
{
    GError *error = NULL;
    struct simulation_options simulation =
        run_simulation_options(&options->run, options->seed_number, options->run.level);
    simulation.words = options->words == NULL ? "*" : options->words;
    simulation.super_digest = options->super_digest;
    simulation.load_disks = options->load_disks;
    simulation.dump_disks = options->dump_disks;
    if (options->history != NULL && (simulation.store = store_create_live(options->history, &error)) == NULL) {
        return command_fail(error);
    }
    g_autoptr(owned_record) record = record_new();
    g_autoptr(GString) unmet = g_string_new(NULL);
    const struct hosting_output output = {simulation.store, options->report, options->run.format, options->ci,
                                          options->is_verbose};
    bool ok = serve(scenario, options, &simulation, record, unmet, &error);
    return ok ? hosting_conclude(scenario, record, unmet, &output) : command_fail(error);
}

static bool find_data(struct serve_options *options, GError **error)
{
    if (options->data == NULL) {
        return true;
    }
    if (options->load_disks != NULL || options->dump_disks != NULL) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--data already includes --load-disks and --dump-disks; remove those");
        return false;
    }
    return data_directory_generations(options->data, &options->load_disks, &options->dump_disks, error);
}

static int serve_file(const char *path, struct serve_options *options)
{
    GError *error = NULL;
    if (!ci_take_format(&options->run.format_text, &options->ci, &error) || !run_options_check(&options->run, &error) ||
        !output_check(options->report, story_kind(options->report), &error) || !parse_numbers(options, &error) ||
        !parse_tls(options, &error) || !parse_proofs(options, &error) || !parse_quorum(options, &error) ||
        !find_data(options, &error)) {
        return command_fail(error);
    }
    hosting_raise_descriptor_limit(&options->live.connections_max,
                                   options->certificate == NULL ? 1 : LIVE_TLS_DESCRIPTORS);
    struct scenario *scenario = make_scenario(path, options, &error);
    if (scenario == NULL ||
        (options->foreign != NULL &&
         !parse_foreign(options->foreign, &scenario->members, &options->live.foreign, &error)) ||
        !hosting_find_socket(&options->socket, &error)) {
        scenario_free(scenario);
        return command_fail(error);
    }
    /* The clients of a test all come from one address: --connections is their limit, unless somebody asks for this one. */
    if (!scenario->settings.given[SETTING_CLIENT_CNXNS_MAX] && !options->run.settings.given[SETTING_CLIENT_CNXNS_MAX]) {
        settings_set(&options->run.settings, SETTING_CLIENT_CNXNS_MAX, "0");
    }
    options->live.socket_path = options->socket;
    options->live.check = hosting_check_so_far;
    int status = serve_scenario(scenario, options);
    scenario_free(scenario);
    return status;
}

int command_serve(int argc, char **argv)
{
    struct serve_options options = {0};
    const GOptionEntry own[] = {
        {"servers", 0, 0, G_OPTION_ARG_STRING, &options.servers, "Number of servers that vote (default 3)", "N"},
        {"port", 0, 0, G_OPTION_ARG_STRING, &options.port,
         "Port of the first server; the others use the next ones (default 2181; 0: any free ports)", "P"},
        {"bind", 0, 0, G_OPTION_ARG_STRING, &options.bind, "Listen on this address (default 127.0.0.1)", "ADDRESS"},
        option_entry(OPTION_SEED, &options.seed, "default 1"),
        option_entry(OPTION_HISTORY, &options.history, NULL),
        option_entry(OPTION_REPORT, &options.report, NULL),
        option_entry(OPTION_VERBOSE, &options.is_verbose, NULL),
        {"speed", 0, 0, G_OPTION_ARG_STRING, &options.speed, "Virtual seconds per real second (default 1)", "F"},
        {"socket", 0, 0, G_OPTION_ARG_FILENAME, &options.socket, "Socket for 'zksim ctl' (default: zksim chooses one)",
         "PATH"},
        {"connections", 0, 0, G_OPTION_ARG_STRING, &options.connections,
         "Largest number of client connections (default 1000)", "N"},
        option_entry(OPTION_MEMORY, &options.record_limit, "for the record; default 2GiB; 0: no limit"),
        {"data", 0, 0, G_OPTION_ARG_FILENAME, &options.data,
         "Keep the disks in DIR: start from the newest of DIR/1, DIR/2, ... and save the next one", "DIR"},
        {"words", 0, 0, G_OPTION_ARG_STRING, &options.words,
         "Four-letter words that servers answer besides srvr, as in 4lw.commands.whitelist (default *)", "LIST"},
        {"super", 0, 0, G_OPTION_ARG_STRING, &options.super_digest,
         "User with access to everything, as in superDigest, such as super:D/InIHSb7yEEbrWz8b9l71RjZJU=", "USER:HASH"},
        {"certificate", 0, 0, G_OPTION_ARG_FILENAME, &options.certificate,
         "Also open ports with TLS; FILE (PEM) has the servers' certificate and private key", "FILE"},
        {"secure-port", 0, 0, G_OPTION_ARG_STRING, &options.secure_port,
         "Port of the first server with TLS; the others use the next ones (default 0: any free ports)", "P"},
        {"client-ca", 0, 0, G_OPTION_ARG_FILENAME, &options.authorities,
         "With TLS: clients must show a certificate that an authority in FILE (PEM) has signed", "FILE"},
        {"jaas", 0, 0, G_OPTION_ARG_FILENAME, &options.jaas,
         "Clients can authenticate by SASL; FILE has their passwords, as the JAAS file of Apache's servers", "FILE"},
        {"sasl-super", 0, 0, G_OPTION_ARG_STRING, &options.super_user,
         "With --jaas: this user has access to everything, as in zookeeper.superUser", "USER"},
        {"require-auth", 0, 0, G_OPTION_ARG_STRING, &options.required,
         "Refuse requests of clients that have not authenticated by one of these schemes, such as sasl", "SCHEME,..."},
        {"quorum", 0, 0, G_OPTION_ARG_NONE, &options.quorum,
         "Let servers that are not simulated, such as Apache ZooKeeper's, be members of the ensemble", NULL},
        {"foreign", 0, 0, G_OPTION_ARG_STRING, &options.foreign,
         "With --quorum: which servers are not simulated (default: the last one that votes)", "K,..."},
        {"quorum-port", 0, 0, G_OPTION_ARG_STRING, &options.quorum_port,
         "With --quorum: quorum port of server 1; elections are 1000 higher (default 2888; 0: any free ports)", "P"},
    };
    g_autoptr(GArray) entries = command_disk_entries(&options.load_disks, &options.dump_disks, ENTRIES_NEW(own));
    command_run_entries(&options.run, ci_formats, entries);
    int status;
    if (command_parse(&argc, &argv, "[SCENARIO]",
                      "Runs an ensemble in real time and opens a real client port for each server. Faults come from "
                      "the scenario, standard input and 'zksim ctl'. Ctrl-C stops the ensemble; zksim then checks "
                      "everything and prints the verdicts.",
                      ENTRIES(entries), &status)) {
        status = argc <= 2 ? serve_file(argc == 2 ? argv[1] : NULL, &options)
                           : command_usage("serve", "expected at most one SCENARIO");
    }
    command_free_values(ENTRIES(entries));
    return status;
}
