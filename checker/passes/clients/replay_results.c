/* The answers to writes, against what the specification answers. */
#include <inttypes.h>

#include "checker/passes/clients/replay_internal.h"
#include "checker/history/explain.h"
#include "protocol/wire/op.h"

static bool time_fits(int64_t known, int64_t seen)
{
    return known == SPEC_TIME_UNKNOWN || known == seen;
}

static bool result_matches(const struct history *history, int32_t index, const struct spec_result *result)
{
    const struct operation_row *row = operation_at(history, index);
    bool is_part = row->parent != 0;
    int32_t error = row->outcome == OUTCOME_OK && !is_part ? ZOK : row->error;
    if (error != result->error) {
        return false;
    }
    if (error != ZOK) {
        return true;
    }
    if (row->result_path.length >= 0 &&
        !octets_equal(record_octets(history->record, row->result_path), spec_path(history->spec, result->path))) {
        return false;
    }
    if (row->stat < 0) {
        return true;
    }
    const struct stat_row *seen = &g_array_index(history->record->stats, struct stat_row, row->stat);
    return spec_stats_agree(&result->stat, seen) && time_fits(result->stat.ctime_ms, seen->ctime_ms) &&
           time_fits(result->stat.mtime_ms, seen->mtime_ms);
}

static void explain_result(GString *story, const struct history *history, int32_t index,
                           const struct spec_result *result)
{
    const struct operation_row *row = operation_at(history, index);
    g_string_append(story, "  allowed: ");
    explain_error(story, result->error);
    if (result->error == ZOK && result->path != PATH_NONE && row->result_path.length >= 0) {
        struct bytes path = spec_path(history->spec, result->path);
        g_string_append(story, ", made ");
        g_string_append_len(story, (const char *)path.data, path.length);
    }
    if (result->error == ZOK && row->stat >= 0) {
        const struct stat_row *seen = &g_array_index(history->record->stats, struct stat_row, row->stat);
        g_string_append(story, ", ");
        explain_stat(story, &result->stat);
        g_string_append(story, "\n  seen:    ");
        explain_stat(story, seen);
    }
    g_string_append_c(story, '\n');
}

static void explain_history_of(GString *story, const struct history *history, int32_t index)
{
    path_id path = history->paths[index];
    const struct spec_node *node = path == PATH_NONE ? NULL : spec_node(history->spec, path);
    if (node == NULL) {
        return;
    }
    size_t made = history_position(history, node->mzxid, 0);
    if (made == 0 || change_at(history, made - 1)->operation == NO_INDEX ||
        change_at(history, made - 1)->operation == index) {
        return;
    }
    g_string_append(story, "  this operation wrote the znode last:\n");
    explain_operation(story, history, change_at(history, made - 1)->operation);
}

/* A multi that failed, and a part of it that was answered as if it had been done. */
static bool is_left_over(const struct history *history, int32_t part)
{
    const struct operation_row *row = operation_at(history, part);
    bool failed = row->parent != 0 && operation_at(history, row->parent - 1)->outcome == OUTCOME_FAILED;
    return failed && row->error == ZOK && (row->stat >= 0 || row->result_path.length >= 0);
}

/* It was made, but under another name. */
static bool is_misnamed(const struct history *history, int32_t index, const struct spec_result *result)
{
    const struct operation_row *row = operation_at(history, index);
    return operation_is_sequential(row) && result->error == ZOK && result->path != PATH_NONE && row->error == ZOK &&
           row->result_path.length >= 0 &&
           !octets_equal(record_octets(history->record, row->result_path), spec_path(history->spec, result->path));
}

static void report_result(struct history *history, const struct change *change, int32_t index,
                          const struct spec_result *result)
{
    enum guarantee_id id = is_left_over(history, index)          ? GUARANTEE_ATOMIC_MULTI
                           : is_misnamed(history, index, result) ? GUARANTEE_SEQUENTIAL_NAMES
                                                                 : GUARANTEE_LINEARIZABLE_WRITES;
    struct report *report = &history->reports[id];
    if (!tells(history, report)) {
        return;
    }
    if (id == GUARANTEE_ATOMIC_MULTI) {
        g_string_append(report->story, "A multi failed, but one of its parts took effect.\n");
        explain_operation(report->story, history, index);
        g_string_append(report->story, "  allowed: no part takes effect\n");
        return;
    }
    g_string_append_printf(report->story,
                           "The specification replays all transactions in zxid order; at 0x%" PRIx64
                           " it gives this write another result.\n",
                           (uint64_t)change->zxid);
    explain_operation(report->story, history, index);
    explain_result(report->story, history, index, result);
    explain_history_of(report->story, history, index);
}

bool replay_judge_result(struct history *history, const struct change *change, int32_t index,
                         const struct spec_result *result)
{
    if (!is_left_over(history, index) && result_matches(history, index, result)) {
        return true;
    }
    report_result(history, change, index, result);
    return false;
}
