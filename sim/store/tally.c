#include "sim/store/tally.h"

#include <string.h>

#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/base/text/json.h"
#include "sim/world/fault.h"
#include "sim/world/searched_faults.h"

static void count_operations(const struct record *record, struct tally *tally)
{
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->parent == 0) {
            tally->operations++;
            tally->acknowledged_writes += row->outcome == OUTCOME_OK && opcode_is_update(row->opcode);
            tally->indeterminate += row->outcome == OUTCOME_INDETERMINATE;
        }
    }
}

static void count_faults(const struct record *record, struct tally *tally)
{
    for (guint i = 0; i < record->faults->len; i++) {
        int32_t kind = g_array_index(record->faults, struct fault_row, i).kind;
        if (kind >= 0 && kind < FAULT_KIND_COUNT) {
            const struct fault_row *row = record_fault_at(record, i);
            tally->faults += kind != FAULT_RARE_PATH && !row->is_end && !fault_row_is_idle(record, row);
            tally->crashes += fault_ends_process(kind);
            tally->partitions += fault_info((enum fault_kind)kind)->links == LINK_BLOCKED;
        }
    }
}

/* A leader's decision counts once it is a transaction, which no client asked for: its cxid is 0.  Every server delivers it. */
static bool ends_expired_session(const struct observation *observation)
{
    return observation->type == OBSERVE_DELIVERED && observation->value[2] == 0 &&
           observation->value[3] == OP_CLOSE_SESSION;
}

static void count_observations(const struct record *record, struct tally *tally)
{
    GHashTable *expired = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < record->observations->len; i++) {
        struct observation *observation = &g_array_index(record->observations, struct observation_row, i).observation;
        tally->leaders += observation->type == OBSERVE_ESTABLISHED;
        if (ends_expired_session(observation)) {
            g_hash_table_add(expired, &observation->value[1]);
        }
    }
    tally->sessions_expired = g_hash_table_size(expired);
    g_hash_table_unref(expired);
}

void tally_count(const struct record *record, struct tally *tally)
{
    memset(tally, 0, sizeof *tally);
    count_operations(record, tally);
    count_faults(record, tally);
    count_observations(record, tally);
    tally->messages = record->messages->len;
    tally->warnings = record_count_warnings(record);
}

void tally_add(struct tally *sum, const struct tally *more)
{
    sum->operations += more->operations;
    sum->acknowledged_writes += more->acknowledged_writes;
    sum->indeterminate += more->indeterminate;
    sum->crashes += more->crashes;
    sum->partitions += more->partitions;
    sum->faults += more->faults;
    sum->leaders += more->leaders;
    sum->sessions_expired += more->sessions_expired;
    sum->messages += more->messages;
    sum->warnings += more->warnings;
}

bool tally_item(const struct tally *tally, size_t index, struct tally_item *item)
{
    const struct tally_item items[] = {
        {"crashes", "crash", "crashes", tally->crashes},
        {"partitions", "partition", "partitions", tally->partitions},
        {"faults", "fault", "faults", tally->faults},
        {"leaders", "leader", "leaders", tally->leaders},
        {"operations", "operation", "operations", tally->operations},
        {"acknowledged_writes", "acknowledged write", "acknowledged writes", tally->acknowledged_writes},
        {"indeterminate", "indeterminate", "indeterminate", tally->indeterminate},
        {"sessions_expired", "session expired", "sessions expired", tally->sessions_expired},
        {"messages", "message", "messages", tally->messages},
        {"warnings", "warning", "warnings", tally->warnings},
    };
    if (index >= ARRAY_LENGTH(items)) {
        return false;
    }
    *item = items[index];
    return true;
}

void tally_set_item(struct tally *tally, size_t index, uint64_t value)
{
    uint64_t *const items[] = {
        &tally->crashes,       &tally->partitions,       &tally->faults,
        &tally->leaders,       &tally->operations,       &tally->acknowledged_writes,
        &tally->indeterminate, &tally->sessions_expired, &tally->messages,
        &tally->warnings,
    };
    if (index < ARRAY_LENGTH(items)) {
        *items[index] = value;
    }
}

void tally_json(GString *out, const struct tally *tally)
{
    struct tally_item item;
    json_object(out, "counts");
    for (size_t i = 0; tally_item(tally, i, &item); i++) {
        json_uint(out, item.name, item.value);
    }
    json_object_end(out);
}
