/* Whether the disks of servers are what the servers take them for.  If they are not, that shows only when a server starts again before its next
 * snapshot has covered the mistake.
 *
 * A snapshot is named after a transaction that was wholly applied when it began, because recovery replays only later ones.
 * A learner that acknowledges NEWLEADER has on its disk what it holds.  Reading a disk takes long, so that is tried only where the learner's files were
 * not simply added to or replaced: after a truncation, and after a snapshot that it had loaded in vain.  There its next
 * record has to be found again, too.  And now and then a snapshot that was written while the tree changed has to agree with the digests in the log.
 */
#include "protocol/base/ensure.h"
#include "protocol/base/hash.h"
#include "protocol/inventory.h"
#include "sim/world/region.h"
#include "sim/world/world_internal.h"

#define SNAPSHOTS_PER_LOOK 8U

/* `logged`: it has to reach that far; 0: it has to give the tree that the server holds. */
static void read_disk(struct world *world, uint32_t index, zxid_t logged)
{
    const struct world_node *node = &world->nodes[index];
    struct arena *scratch = region_new_small(node->region->capacity);
    ensure_memory(scratch);
    struct disk_image disk = world_read_disk(world, index);
    struct observation difference = {OBSERVE_DISK_DIFFERS, {logged}};
    if (logged != 0) {
        difference.value[1] = server_would_recover(node->node, &disk, scratch);
    }
    if (logged != 0 ? difference.value[1] < logged : server_disk_differs(node->node, &disk, scratch, &difference)) {
        world_observe(world, index, &difference);
    }
    region_free(scratch);
}

static bool is_chosen(const struct world *world, zxid_t snapshot)
{
    return hash_finish(hash_mix(world->now, (uint64_t)snapshot)) % SNAPSHOTS_PER_LOOK == 0;
}

void world_note_replica(struct world *world, uint32_t index, const struct observation *observation)
{
    struct replica_notes *notes = &world->nodes[index].replica;
    switch ((int)observation->type) {
    case OBSERVE_DELIVERED:
    case OBSERVE_SERVES_ALONE:
        notes->applied = observation->value[0];
        break;
    case OBSERVE_ESTABLISHED:
        notes->applied = observation->value[1];
        break;
    case OBSERVE_FOLLOWING:
        notes->applied = observation->value[2];
        break;
    case OBSERVE_RECOVERED:
    case OBSERVE_STEPPED_DOWN:
        notes->applied = INT64_MAX; /* it applies what it has logged without a word */
        break;
    case OBSERVE_SNAPSHOT_LOADED:
        notes->has_new_tree = true;
        break;
    case OBSERVE_SYNC_RECEIVED:
        notes->is_in_doubt |= notes->has_new_tree;
        break;
    case OBSERVE_TRUNCATED:
        notes->is_in_doubt = true;
        break;
    case OBSERVE_NEWLEADER_ACKED:
        notes->log_is_in_doubt = notes->is_in_doubt && world->record != NULL && !world->live;
        if (notes->log_is_in_doubt) {
            read_disk(world, index, 0);
        }
        notes->has_new_tree = notes->is_in_doubt = false;
        break;
    case OBSERVE_LOGGED:
        if (notes->log_is_in_doubt && !notes->has_new_tree) {
            read_disk(world, index, observation->value[0]);
        }
        notes->log_is_in_doubt = false;
        break;
    case OBSERVE_SNAPSHOT_TAKEN:
        if (!notes->has_new_tree && world->record != NULL && !world->live && is_chosen(world, observation->value[0])) {
            read_disk(world, index, observation->value[0]);
        }
        break;
    default:
        break;
    }
}

void world_note_append(struct world *world, uint32_t index, struct file_name file)
{
    const struct world_node *node = &world->nodes[index];
    if (file.kind == FILE_SNAPSHOT && node->kind == NODE_SERVER && file.zxid > node->replica.applied &&
        disk_find(&node->disk, file) == NULL) {
        world_observe(world, index, &(struct observation){OBSERVE_SNAPSHOT_EARLY, {file.zxid, node->replica.applied}});
    }
}
