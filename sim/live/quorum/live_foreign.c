#include "sim/live/quorum/live_foreign.h"

#include <inttypes.h>
#include <stdio.h>

#include "protocol/server/server.h"
#include "sim/live/io/live_socket.h"
#include "sim/run/ensemble.h"
#include "sim/world/external.h"
#include "sim/world/role.h"

/* As the zoo.cfg of `viewer` has them. */
static char *make_lines(const struct live_foreign *foreign, server_id_t viewer)
{
    const struct ensemble *ensemble = foreign->ensemble;
    const struct live_quorum *quorum = foreign->quorum;
    const struct live_ports *ports = foreign->ports;
    GString *lines = g_string_new(NULL);
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        server_id_t server = (server_id_t)i + 1;
        bool is_foreign = world_is_foreign(ensemble->world, ensemble->servers[i]);
        char *address = live_quorum_address(quorum, server, viewer);
        g_string_append_printf(lines, "server.%" PRId64 "=%s;", world_server_id(ensemble->world, server), address);
        live_socket_add_address(lines, live_ports_address(ports),
                                is_foreign ? live_quorum_client_port(quorum, server)
                                           : live_ports_number(ports, server));
        g_string_append_c(lines, '\n');
        g_free(address);
    }
    return g_string_free(lines, FALSE);
}

void live_foreign_begin(struct live_foreign *foreign, const struct ensemble *ensemble, const struct live_quorum *quorum,
                        const struct live_ports *ports)
{
    *foreign = (struct live_foreign){.ensemble = ensemble, .quorum = quorum, .ports = ports};
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        server_id_t server = (server_id_t)i + 1;
        if (world_is_foreign(ensemble->world, ensemble->servers[i])) {
            continue;
        }
        char *lines = make_lines(foreign, server);
        foreign->first_config[i] = g_strconcat(lines, "version=0", NULL);
        foreign->election_address[i] = live_quorum_election_address(quorum, server, server);
        g_free(lines);
        struct server_config *config = world_server_config(ensemble->world, ensemble->servers[i]);
        config->first_config = foreign->first_config[i];
        config->election_address = foreign->election_address[i];
    }
}

void live_foreign_end(struct live_foreign *foreign)
{
    for (size_t i = 0; i < ARRAY_LENGTH(foreign->election_address); i++) {
        g_free(foreign->first_config[i]);
        g_free(foreign->election_address[i]);
    }
}

void live_foreign_print_lines(const struct live_foreign *foreign)
{
    const struct ensemble *ensemble = foreign->ensemble;
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        if (world_is_foreign(ensemble->world, ensemble->servers[i])) {
            char *lines = make_lines(foreign, (server_id_t)i + 1);
            server_id_t id = world_server_id(ensemble->world, (server_id_t)i + 1);
            printf("server %" PRId64 " is yours: its myid is %" PRId64 ", and its zoo.cfg has these lines\n%s", id, id,
                   lines);
            g_free(lines);
        }
    }
}

/* A leader that is foreign is announced as any other. */
static void say_role(const struct world *world, uint32_t node, const struct server_status *status)
{
    const char *name = world->nodes[node].name;
    if (status->leader == 0) {
        printf("%s has left\n", name);
    } else if (status->leader != world->nodes[node].server) {
        printf("%s %s %s, epoch %" PRId64 "\n", name, status->state == PEER_OBSERVING ? "observes" : "follows",
               world->nodes[world->node_of_server[status->leader]].name, status->current_epoch);
    }
    fflush(stdout);
}

void live_foreign_look(struct live_foreign *foreign)
{
    const struct ensemble *ensemble = foreign->ensemble;
    for (uint32_t i = 0; i < ensemble->server_count; i++) {
        uint32_t node = ensemble->servers[i];
        struct server_status status = {0};
        if (!world_is_foreign(ensemble->world, node)) {
            continue;
        }
        if (!role_status(ensemble->world, node, &status) || !status.serving) {
            status.leader = 0;
        }
        if (status.leader != foreign->leader[i]) {
            foreign->leader[i] = status.leader;
            say_role(ensemble->world, node, &status);
        }
    }
}
