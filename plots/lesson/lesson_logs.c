/* The steps of a lesson in which a log drops entries or commits one that was in doubt, and the words in the logs. */
#include "checker/timeline/logs/logs.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/wire/op.h"
#include "protocol/wire/packet.h"
#include "sim/record/queries.h"

#define NUMBER_MAX 999999999U /* a greater value is no count of a user's */
#define ENTRIES_MAX 2000U

/* Returns NULL for the entries of sessions and of refused requests. */
static const char *words_of_entry(struct lesson_builder *builder, const struct logs *logs,
                                  const struct log_entry *entry)
{
    const struct operation_row *call = entry->request;
    if (logs->zxids->len == 0) {
        return entry->text == NULL ? NULL : words_of(builder, "%s", entry->gist != NULL ? entry->gist : entry->text);
    }
    bool writes = call != NULL && opcode_is_update(call->opcode) && call->outcome != OUTCOME_FAILED &&
                  g_strcmp0(entry->text, "error") != 0;
    return writes ? words_of_write(builder, call) : NULL;
}

/* Whether a leader has replaced the end of the node's log, since the node last looked for one. */
static bool was_ordered(const struct record *record, int32_t node, int64_t time_ns)
{
    bool was = false;
    EACH_OBSERVATION (said, record, KINDS(OBSERVE_SYNC_RECEIVED, OBSERVE_RECOVERED, OBSERVE_FOLLOWING), node,
                      up_to_ns(time_ns)) {
        if (said->type == OBSERVE_SYNC_RECEIVED) {
            was = said->sync_received.method != PACKET_DIFF;
        } else {
            was &= said->type == OBSERVE_FOLLOWING && said->time_ns == time_ns;
        }
    }
    return was;
}

/* Tells of the entries that one node loses at one instant, and returns how many changes those were. */
static guint tell_loss(struct lesson_builder *builder, const struct logs *logs, const struct log_change *first)
{
    const struct log_change *change = first,
                            *end = &g_array_index(logs->changes, struct log_change, logs->changes->len);
    const char *shown = NULL;
    int32_t node = (int32_t)(first->line / LOG_LAYER_COUNT);
    guint count = 0;
    bool is_harm = false, was_durable = false;
    for (; change < end && change->time_ns == first->time_ns && change->line / LOG_LAYER_COUNT == (guint)node;
         change++) {
        const struct log_entry *entry = logs_entry(logs, change->cell.entry);
        bool harms = (change->cell.marks & LOG_HARM) != 0;
        if (change->line == first->line && change->cell.entry != 0 && (change->cell.marks & LOG_SKIPPED) == 0 &&
            (harms || !entry->is_committed) && words_of_entry(builder, logs, entry) != NULL) {
            shown = shown == NULL ? words_of_entry(builder, logs, entry) : shown;
            is_harm |= harms;
            was_durable |= (change->cell.marks & LOG_DURABLE) != 0;
            count++;
        }
    }
    if (count > 0) {
        builder->has_dropped = true;
        bool by_leader = was_ordered(builder->record, node, first->time_ns);
        bool by_crash = !by_leader && !was_durable && logs->zxids->len > 0;
        const char *reason = is_harm      ? ", although that was committed"
                             : by_crash   ? ", because that had not reached " ITS " disk" AS("", "s")
                             : !by_leader ? ""
                             : count == 1 ? ", because it was never committed, and the new leader lacks it"
                                          : ", because they were never committed, and the new leader lacks them";
        propose(builder, (struct proposal){first->time_ns, UINT64_MAX - 1, node, WEIGHT_HIGH, .stays = true},
                WHO " %s" S " %s%s from " ITS " log%s.", by_leader || logs->zxids->len == 0 ? "drop" : "lose", shown,
                count == 1 ? "" : words_of(builder, " and %u more", count - 1), reason);
    }
    return (guint)(change - first);
}

void tell_logs(struct lesson_builder *builder)
{
    struct logs *logs = logs_of(builder->record);
    for (guint i = 0; i < logs->changes->len;) {
        const struct log_change *change = &g_array_index(logs->changes, struct log_change, i);
        const struct operation_row *call = logs_entry(logs, change->cell.entry)->request;
        if (change->line % LOG_LAYER_COUNT == LOG_HELD && (change->cell.marks & LOG_COMMITTED) != 0 &&
            g_hash_table_remove(builder->in_doubt, call)) {
            propose(builder, (struct proposal){change->time_ns, UINT64_MAX - 1, -1, WEIGHT_HIGH, .look = STEP_PLAIN},
                    "The new leader has “%s” in its log, so that write takes effect after all.",
                    words_of_write(builder, call));
        }
        i += change->line % LOG_LAYER_COUNT == LOG_LOST ? tell_loss(builder, logs, change) : 1;
    }
    for (guint i = 1; i < logs->entries->len && builder->lesson->entries->len < ENTRIES_MAX; i++) {
        const struct log_entry *entry = logs_entry(logs, i);
        const char *text = words_of_entry(builder, logs, entry);
        const char *brief =
            text == NULL || entry->request == NULL ? text : words_of_brief_write(builder, entry->request);
        const struct lesson_entry shown = {entry->column, entry->variant, entry->term, g_strdup(text), g_strdup(brief)};
        g_array_append_vals(builder->lesson->entries, &shown, shown.text != NULL);
        if (shown.text != NULL && entry->request != NULL) {
            g_autofree char *data = record_copy(builder->record, entry->request->data);
            guint64 value = 0;
            g_ascii_string_to_unsigned(data, 10, 0, NUMBER_MAX, &value, NULL);
            builder->lesson->greatest_value = MAX(builder->lesson->greatest_value, value);
        }
    }
    builder->lesson->lacks_entries = builder->lesson->entries->len == ENTRIES_MAX;
    logs_free(logs);
}
