/* Computes what a server would recover from its disk now. */
#include "protocol/inventory.h"
#include "protocol/server/replica.h"
#include "protocol/server/server_state.h"
#include "protocol/storage/recovery.h"

/* Its last zxid; -1: the server would refuse to start. */
static zxid_t recover(const struct server *server, struct recovery *recovery, struct arena *scratch,
                      const struct disk_image *disk)
{
    replica_begin_recovery(server, recovery, scratch, *disk);
    return recovery_run(recovery) == RECOVERY_OK ? recovery->tree->last_processed : -1;
}

zxid_t server_would_recover(const struct node *node, const struct disk_image *disk, struct arena *scratch)
{
    struct recovery recovery;
    zxid_t read = recover((const struct server *)node, &recovery, scratch, disk);
    return recovery.tree->check.mismatches > 0 ? -1 : read;
}

bool server_disk_differs(const struct node *node, const struct disk_image *disk, struct arena *scratch,
                         const struct tree_probe *probe, struct observation *difference)
{
    const struct server *server = (const struct server *)node;
    struct recovery recovery;
    zxid_t held = server->tree->last_processed, read = recover(server, &recovery, scratch, disk);
    held = held < server->learner.read_back ? server->learner.read_back : held;
    int64_t held_digest = server_tree_digest(server), read_digest = server_digest_of(server, recovery.tree);
    if (probe != NULL && held_digest != 0 && read_digest != 0) {
        probe->look(probe->self, server->config.id, server->tree, held_digest);
        probe->look(probe->self, server->config.id, recovery.tree, read_digest);
    }
    *difference = (struct observation){
        OBSERVE_DISK_DIFFERS,
        .disk_differs = {.zxid = held, .disk_zxid = read, .tree_digest = held_digest, .disk_digest = read_digest}};
    /* The start of an epoch is not a transaction, so no log has it. */
    bool is_behind = read < held && zxid_counter(held) != 0;
    return read < 0 || read > held || is_behind || (held_digest != 0 && read_digest != 0 && held_digest != read_digest);
}
