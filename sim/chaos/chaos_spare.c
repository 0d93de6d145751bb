#include "sim/chaos/chaos_spare.h"

#include "sim/chaos/chaos_plan.h"
#include "sim/record/known_bugs.h"
#include "sim/world/file_system.h"
#include "sim/world/world_apache.h"

/* What a fault would find at a server, as bits. */
enum weakness {
    ALWAYS = 1,
    UNSYNCED_PROMISE = 1 << 1,
    AHEAD_OF_EPOCH = 1 << 2,
    EMPTIED_SNAPSHOT = 1 << 3,
    NO_SAFE_SNAPSHOT = 1 << 4,
    UNSYNCED_OLD_LOG = 1 << 5,
    EMPTY_LOG = 1 << 6,
    BECOMING_LEADER = 1 << 7,
};

/* The other bugs need no fault, or only those that every run has. */
static const struct trigger {
    enum known_bug bug;
    enum weakness weakness;
    unsigned traits;      /* for fault_is() */
    enum fault_kind kind; /* if it takes this very one */
} triggers[] = {
    {BUG_UNSYNCED_RENAME, UNSYNCED_PROMISE, .traits = FAULT_LOSES_POWER},
    {BUG_ZK_2354, AHEAD_OF_EPOCH, .traits = FAULT_CLASS_STOP | FAULT_FAILS_DISK},
    {BUG_REWRITTEN_SNAPSHOT, EMPTIED_SNAPSHOT, .traits = FAULT_CLASS_STOP},
    {BUG_UNSYNCED_SNAPSHOT, NO_SAFE_SNAPSHOT, .traits = FAULT_LOSES_POWER},
    {BUG_UNSYNCED_LOG, UNSYNCED_OLD_LOG, .traits = FAULT_LOSES_POWER},
    {BUG_EMPTY_LOGS, UNSYNCED_OLD_LOG, .traits = FAULT_LOSES_POWER},
    {BUG_ZK_2332, EMPTY_LOG, .traits = FAULT_CLASS_STOP},
    {BUG_UNSAVED_EPOCH, BECOMING_LEADER, .traits = FAULT_FAILS_DISK},
    {BUG_ZK_4882, ALWAYS, .kind = FAULT_DISK_FULL},
    {BUG_OVERLOOK_GAP, ALWAYS, .traits = FAULT_DAMAGES_FILE},
};

static unsigned weaknesses_of_files(const struct disk *disk, const struct server_status *status, instant_ns now)
{
    unsigned found = 0;
    bool has_snapshot = false, has_dirty_log = false;
    for (uint32_t i = 0; i < disk->file_count; i++) {
        const struct file *file = &disk->files[i];
        bool is_dirty = file_system_is_dirty(file, now), is_safe = file->length > 0 && !is_dirty;
        unsigned ahead = zxid_epoch(file->name.zxid) > status->current_epoch ? AHEAD_OF_EPOCH : 0;
        if (file->name.kind == FILE_SNAPSHOT) {
            found |= ahead | (file->is_rewritten && !is_safe ? EMPTIED_SNAPSHOT : 0U);
            has_snapshot |= is_safe;
        } else if (file->name.kind == FILE_LOG) {
            found |=
                ahead | (has_dirty_log ? UNSYNCED_OLD_LOG : 0U) | (file->durable == 0 && !is_safe ? EMPTY_LOG : 0U);
            has_dirty_log |= is_dirty;
        }
    }
    bool logs_history = has_dirty_log && status->accepted_epoch > status->current_epoch;
    return found | (logs_history ? AHEAD_OF_EPOCH : 0U) | (has_snapshot ? 0U : NO_SAFE_SNAPSHOT);
}

static unsigned weaknesses_of(const struct world_node *node, instant_ns now)
{
    struct server_status status = node->apache->status;
    if (!node->apache->has_recovered) { /* its epoch is not known yet, and it adds no transaction to its disk */
        status.current_epoch = INT32_MAX;
    }
    unsigned found = weaknesses_of_files(&node->disk, &status, now);
    found |= zxid_epoch(node->apache->logged) > status.current_epoch ? AHEAD_OF_EPOCH : 0U;
    found |= status.state == PEER_LEADING && !status.serving ? BECOMING_LEADER : 0U;
    found |= file_system_may_undo(&node->disk, (struct file_name){FILE_ACCEPTED_EPOCH, 0}, now) ? UNSYNCED_PROMISE : 0U;
    return found;
}

static bool seed_avoids(const struct world *world, const char *what)
{
    struct random random;
    chaos_stream(world->seed, what, &random);
    return random_chance(&random, 7, 8);
}

static bool is_spared(const struct world *world, const struct world_node *node, int64_t accepted, uint64_t named_kinds,
                      enum fault_kind kind)
{
    bool is_new = node->boots == 1 && node->apache->status.current_epoch == 0 && !node->apache->status.serving;
    if (is_new && fault_is((int32_t)kind, FAULT_CLASS_STOP | FAULT_FAILS_DISK) && seed_avoids(world, "new disks")) {
        return true;
    }
    unsigned found = weaknesses_of(node, world->now) | ((FAULT_BIT(kind) & named_kinds) == 0 ? ALWAYS : 0U);
    for (const struct trigger *one = triggers; one < triggers + ARRAY_LENGTH(triggers); one++) {
        bool suits = kind == one->kind || fault_is((int32_t)kind, one->traits);
        if ((accepted >> one->bug & 1) != 0 && suits && (one->weakness & found) != 0 &&
            known_bug_is_in(one->bug, node->apache->release) && seed_avoids(world, known_bug_name(NULL, one->bug))) {
            return true;
        }
    }
    return false;
}

bool chaos_spare(const struct world *world, int64_t accepted, uint64_t named_kinds, struct fault *fault)
{
    bool is_end = fault->kind == FAULT_FSYNC_FAIL && fault->value == 0;
    for (uint32_t i = node_set_next(&fault->a, 0); i != NODE_NONE && !is_end; i = node_set_next(&fault->a, i + 1)) {
        const struct world_node *node = &world->nodes[i];
        if (node->is_apache && is_spared(world, node, accepted, named_kinds, fault->kind)) {
            node_set_remove(&fault->a, i);
        }
    }
    return node_set_next(&fault->a, 0) != NODE_NONE;
}

void chaos_spare_disks(const struct world *world, int64_t accepted, uint64_t named_kinds, struct fault *fault)
{
    bool may_crash = named_kinds == 0 || (named_kinds & FAULT_BIT(FAULT_CRASH)) != 0;
    if (may_crash && fault_is((int32_t)fault->kind, FAULT_LOSES_POWER)) {
        struct fault left = *fault;
        chaos_spare(world, accepted, named_kinds, &left);
        fault->kind = node_set_count(&left.a) < node_set_count(&fault->a) ? FAULT_CRASH : fault->kind;
    }
}
