/* Detects memory leaks: the server frees everything that it knows of, and whatever is still allocated has leaked. */
#include "protocol/inventory.h"
#include "protocol/server/lifecycle.h"
#include "protocol/server/server_state.h"

static void drop_verifier(struct arena *arena, const struct verifier *verifier)
{
    quorum_release(arena, verifier->quorum);
    arena_free_bytes(arena, verifier->text);
}

static void drop_all(struct server *server)
{
    struct arena *arena = server->arena;
    struct connections *connections = &server->connections;
    lifecycle_drop_role(server);
    server_close_channel(server, CHANNEL_ELECTION);
    connections_sweep(connections);
    arena_free(arena, connections->accepted, connections->accepted_capacity * sizeof(struct connection *));
    arena_free(arena, connections->dialed, connections->dialed_capacity * sizeof(struct connection *));
    log_stage_clear_queues(server);
    log_stage_forget(server);
    log_stage_know_files(server, (struct disk_image){0});
    committed_log_clear(&server->committed);
    drop_verifier(arena, &server->verifier);
    drop_verifier(arena, &server->last_seen);
    watches_destroy(server->watches);
    tree_destroy(server->tree);
}

/* The memory that server_create() allocates once. */
static uint64_t fixed_octets(const struct server *server)
{
    size_t members = server->config.member_count;
    return arena_size(sizeof *server) + arena_size(bytes_size(server->first_config_text)) +
           arena_size(members * sizeof(struct link)) + 2 * arena_size(members * sizeof(struct ballot));
}

bool server_leftover(struct node *node, struct outputs *outputs, struct observation *leftover)
{
    struct server *server = (struct server *)node;
    if (!server->serving || !flaws_are_off(&server->config.flaws)) {
        return false;
    }
    outputs_clear(outputs);
    server->out = outputs;
    drop_all(server);
    *leftover = (struct observation){OBSERVE_LEFTOVER,
                                     .leftover = {.bytes = (int64_t)(server->arena->live - fixed_octets(server))}};
    return true;
}
