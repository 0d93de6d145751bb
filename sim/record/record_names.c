#include "sim/record/record_names.h"

#include "protocol/node.h"
#include "sim/record/record.h"

static const char *const outcomes[] = {
    [OUTCOME_PENDING] = "pending",   [OUTCOME_OK] = "ok",
    [OUTCOME_FAILED] = "failed",     [OUTCOME_INDETERMINATE] = "indeterminate",
    [OUTCOME_NOT_SENT] = "not-sent",
};

static const char *const levels[] = {
    [RECORD_OPS] = "ops",
    [RECORD_MESSAGES] = "messages",
};

static const char *const verdicts[] = {
    [VERDICT_HOLDS] = "holds",
    [VERDICT_VIOLATED] = "violated",
    [VERDICT_UNKNOWN] = "unknown",
};

static const char *const disk_operations[] = {
    [OUTPUT_APPEND] = "append", [OUTPUT_FSYNC] = "fsync",   [OUTPUT_TRUNCATE] = "truncate",
    [OUTPUT_SAVE] = "save",     [OUTPUT_DELETE] = "delete", [OUTPUT_LOAD] = "load",
    [OUTPUT_CREATE] = "create", [OUTPUT_RESIZE] = "resize", [OUTPUT_RENAME] = "rename",
};

static const char *const disk_results[] = {
    [DISK_OK] = "ok",
    [DISK_FULL] = "full",
    [DISK_FAILED] = "failed",
};

static const char *name_at(const char *const *names, size_t count, int32_t index)
{
    return index >= 0 && (size_t)index < count ? names[index] : NULL;
}

const char *outcome_name(int32_t outcome)
{
    return name_at(outcomes, ARRAY_LENGTH(outcomes), outcome);
}

const char *record_level_name(int32_t level)
{
    return name_at(levels, ARRAY_LENGTH(levels), level);
}

const char *record_verdict_name(int32_t verdict)
{
    return name_at(verdicts, ARRAY_LENGTH(verdicts), verdict);
}

const char *disk_operation_name(int32_t output_type)
{
    return name_at(disk_operations, ARRAY_LENGTH(disk_operations), output_type);
}

const char *disk_result_name(int32_t result)
{
    return name_at(disk_results, ARRAY_LENGTH(disk_results), result);
}

const char *fault_origin_name(int32_t origin)
{
    static const char *const names[] = {[ORIGIN_WORLD] = "world",
                                        [ORIGIN_SCENARIO] = "scenario",
                                        [ORIGIN_CHAOS] = "chaos",
                                        [ORIGIN_SCHEDULE] = "schedule",
                                        [ORIGIN_LIVE] = "live"};
    return (size_t)origin < ARRAY_LENGTH(names) ? names[origin] : NULL;
}

const char *warning_kind_name(int32_t kind)
{
    static const char *const names[] = {
        [WARNING_NOTE] = "note",           [WARNING_REPORT] = "report",     [WARNING_IDLE] = "idle",
        [WARNING_NO_EFFECT] = "no-effect", [WARNING_LEFT_OUT] = "left-out", [WARNING_UNFIT_HOOK] = "unfit-hook",
        [WARNING_CALM] = "calm",
    };
    return name_at(names, ARRAY_LENGTH(names), kind);
}

const char *step_input_name(int32_t input)
{
    static const char *const names[] = {
        [STEP_START] = "start", [STEP_MESSAGE] = "message", [STEP_CONNECTION] = "connection", [STEP_TIMER] = "timer",
        [STEP_DISK] = "disk",   [STEP_TASK] = "task",       [STEP_REQUEST] = "request"};
    return input >= 0 && (size_t)input < ARRAY_LENGTH(names) ? names[input] : NULL;
}
