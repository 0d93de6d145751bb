#include "protocol/observation.h"

#define NAME(type, name, values) [type] = name,
#define VALUES(type, name, values) [type] = values,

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
    case EXIT_NOT_LISTED:
        return "not-listed";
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
