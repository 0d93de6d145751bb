#include "protocol/observation.h"

_Static_assert(sizeof(struct observation) == 7 * sizeof(int64_t) && offsetof(struct observation, value) == 8,
               "the names take no room");

/* The types that each view is true for. */
#define SAME(view, member, field) (OBSERVATION_INDEX(view.field) == OBSERVATION_INDEX(member.field))

#define ANY_ZXID(member) (SAME(any_zxid, member, zxid))
_Static_assert(ANY_ZXID(recovered) && ANY_ZXID(proposed) && ANY_ZXID(logged) && ANY_ZXID(committed) &&
                   ANY_ZXID(delivered) && ANY_ZXID(truncated) && ANY_ZXID(snapshot_loaded) &&
                   ANY_ZXID(snapshot_taken) && ANY_ZXID(serves_alone) && ANY_ZXID(inventory) && ANY_ZXID(quotas) &&
                   ANY_ZXID(tree_size) && ANY_ZXID(snapshot_emptied),
               "any_zxid");

#define ANY_EPOCH(member) (SAME(any_epoch, member, epoch))
_Static_assert(ANY_EPOCH(epoch_accepted) && ANY_EPOCH(epoch_current) && ANY_EPOCH(newleader_acked) &&
                   ANY_EPOCH(established) && ANY_EPOCH(following) && ANY_EPOCH(stepped_down),
               "any_epoch");

#define ANY_TRANSACTION(member)                                                                                        \
    (SAME(any_transaction, member, zxid) && SAME(any_transaction, member, session) &&                                  \
     SAME(any_transaction, member, cxid) && SAME(any_transaction, member, type) &&                                     \
     SAME(any_transaction, member, digest))
_Static_assert(ANY_TRANSACTION(proposed) && ANY_TRANSACTION(delivered), "any_transaction");

#define ANY_SESSION(member) (SAME(any_session, member, session))
_Static_assert(ANY_SESSION(session_opened) && ANY_SESSION(session_expired) && ANY_SESSION(session_attached) &&
                   ANY_SESSION(session_moved) && ANY_SESSION(session_local),
               "any_session");

#define ANY_RECIPE(member) (SAME(any_recipe, member, group))
_Static_assert(ANY_RECIPE(acquired) && ANY_RECIPE(released) && ANY_RECIPE(waiting) && ANY_RECIPE(accessed) &&
                   ANY_RECIPE(leading) && ANY_RECIPE(resigned) && ANY_RECIPE(notified) && ANY_RECIPE(task_executed) &&
                   ANY_RECIPE(barrier_arrived) && ANY_RECIPE(barrier_entered) && ANY_RECIPE(barrier_leaving) &&
                   ANY_RECIPE(barrier_left) && ANY_RECIPE(item_put) && ANY_RECIPE(item_taken) &&
                   ANY_RECIPE(queue_empty) && ANY_RECIPE(wrote) && ANY_RECIPE(read_begun) && ANY_RECIPE(read_done) &&
                   ANY_RECIPE(configuration_used) && ANY_RECIPE(task_submitted) && ANY_RECIPE(group_joined) &&
                   ANY_RECIPE(group_left) && ANY_RECIPE(group_viewed) && ANY_RECIPE(increment_begun) &&
                   ANY_RECIPE(incremented) && ANY_RECIPE(counter_read),
               "any_recipe");

#define ANY_HOLD(member) (SAME(any_hold, member, group) && SAME(any_hold, member, token))
_Static_assert(ANY_HOLD(acquired) && ANY_HOLD(released) && ANY_HOLD(accessed) && ANY_HOLD(leading) &&
                   ANY_HOLD(resigned),
               "any_hold");

#define ANY_BARRIER(member)                                                                                            \
    (SAME(any_barrier, member, group) && SAME(any_barrier, member, round) && SAME(any_barrier, member, processes))
_Static_assert(ANY_BARRIER(barrier_arrived) && ANY_BARRIER(barrier_entered) && ANY_BARRIER(barrier_leaving) &&
                   ANY_BARRIER(barrier_left),
               "any_barrier");

#define ANY_REGISTER(member) (SAME(any_register, member, group) && SAME(any_register, member, number))
_Static_assert(ANY_REGISTER(wrote) && ANY_REGISTER(read_begun) && ANY_REGISTER(read_done), "any_register");

#define ANY_WORK(member) (SAME(any_work, member, work))
_Static_assert(ANY_WORK(data_work) && ANY_WORK(init_limit_missed), "any_work");

#define ANY_HELD(member) (SAME(any_held_thread, member, ms) && SAME(any_held_thread, member, fault))
_Static_assert(ANY_HELD(thread_held) && ANY_HELD(thread_held_back), "any_held_thread");

_Static_assert(SAME(longer_wait, remark, about) && SAME(longer_wait, remark, part), "longer_wait");

#define NAME(type, name, values, ...) [type] = name,
#define VALUES(type, name, values, ...) [type] = values,

static const char *const names[] = {OBSERVATIONS(NAME)};
static const char *const values_of[] = {OBSERVATIONS(VALUES)};

const char *observation_name(enum observation_type type)
{
    return (uint32_t)type < OBSERVATION_COUNT ? names[type] : "unknown";
}

const char *observation_values(int32_t type)
{
    return (uint32_t)type < OBSERVATION_COUNT ? values_of[type] : NULL;
}

const char *exit_reason_name(enum exit_reason reason)
{
    switch (reason) {
    case EXIT_NONE:
        return "none";
    case EXIT_CORRUPT_LOG:
        return "corrupt-log";
    case EXIT_NO_SNAPSHOT:
        return "no-snapshot";
    case EXIT_CORRUPT_SNAPSHOT:
        return "corrupt-snapshot";
    case EXIT_EPOCH_MISMATCH:
        return "epoch-mismatch";
    case EXIT_DISK_FULL:
        return "disk-full";
    case EXIT_DISK_FAILED:
        return "disk-failed";
    case EXIT_TRUNCATE_FAILED:
        return "truncate-failed";
    case EXIT_COMMIT_MISMATCH:
        return "commit-mismatch";
    case EXIT_UNDECODABLE:
        return "undecodable";
    case EXIT_CAPACITY:
        return "capacity";
    case EXIT_BROKEN:
        return "broken";
    case EXIT_INVARIANT:
        return "invariant";
    case EXIT_ON_PURPOSE:
        return "on-purpose";
    case EXIT_TOO_LONG:
        return "above-maxbuffer";
    case EXIT_NOT_LISTED:
        return "not-listed";
    }
    return "unknown";
}

const char *drop_reason_name(enum drop_reason reason)
{
    switch (reason) {
    case DROP_SILENT:
        return "silent";
    case DROP_SLOW:
        return "slow";
    case DROP_AHEAD:
        return "ahead";
    case DROP_LATER_CONFIG:
        return "later-config";
    case DROP_PROTOCOL:
        return "protocol";
    case DROP_DISK:
        return "disk-failed";
    }
    return "unknown";
}

const char *step_down_reason_name(enum step_down_reason reason)
{
    switch (reason) {
    case STEP_DOWN_NONE:
        return "none";
    case STEP_DOWN_NO_QUORUM:
        return "no-quorum";
    case STEP_DOWN_WAIT_EXPIRED:
        return "wait-expired";
    case STEP_DOWN_EPOCH_AHEAD:
        return "epoch-ahead";
    case STEP_DOWN_LEADER_LOST:
        return "leader-lost";
    case STEP_DOWN_LEADER_SILENT:
        return "leader-silent";
    case STEP_DOWN_CONNECT_FAILED:
        return "connect-failed";
    case STEP_DOWN_PROTOCOL:
        return "protocol";
    case STEP_DOWN_ROLLOVER:
        return "rollover";
    case STEP_DOWN_NEEDS_SNAPSHOT:
        return "needs-snapshot";
    case STEP_DOWN_RECONFIG:
        return "reconfig";
    case STEP_DOWN_DISK:
        return "disk-failed";
    }
    return "unknown";
}
