/* What the suspects saw: reads that the first replay contradicts are looked for in a second one. */
#include "checker/history/explain.h"
#include "checker/passes/clients/replay_internal.h"

static void look_again(struct replay *replay, GHashTable *by_path, path_id path, zxid_t zxid)
{
    gpointer found = g_hash_table_lookup(by_path, GINT_TO_POINTER(path));
    for (int32_t i = GPOINTER_TO_INT(found) - 1; i != NO_INDEX;) {
        struct suspect *suspect = &g_array_index(replay->suspects, struct suspect, i);
        if (zxid <= operation_at(replay->history, suspect->operation)->zxid) {
            if (replay_read_matches(replay->history, suspect->operation)) {
                suspect->matched_until = RECORD_NEVER;
            } else if (suspect->matched_until == RECORD_NEVER) {
                suspect->matched_until = zxid;
            }
        }
        i = suspect->next;
    }
}

static void find_suspects(struct replay *replay)
{
    struct history *history = replay->history;
    GHashTable *by_path = g_hash_table_new(NULL, NULL);
    for (guint i = 0; i < replay->suspects->len; i++) {
        struct suspect *suspect = &g_array_index(replay->suspects, struct suspect, i);
        suspect->next = GPOINTER_TO_INT(g_hash_table_lookup(by_path, GINT_TO_POINTER(suspect->path))) - 1;
        g_hash_table_insert(by_path, GINT_TO_POINTER(suspect->path), GINT_TO_POINTER(i + 1));
    }
    history_begin_spec(history);
    history->is_judged = true;
    for (guint i = 0; i < replay->suspects->len; i++) {
        struct suspect *suspect = &g_array_index(replay->suspects, struct suspect, i);
        suspect->matched_until = replay_read_matches(history, suspect->operation) ? RECORD_NEVER : 0;
    }
    for (size_t i = 0; i < history->changes->len; i++) {
        const struct change *change = change_at(history, i);
        if (change->alternate) {
            continue;
        }
        spec_forget_touches(history->spec);
        replay_change(replay, change);
        size_t count;
        const struct spec_touch *touches = spec_touches(history->spec, &count);
        for (size_t k = 0; k < count; k++) {
            look_again(replay, by_path, touches[k].path, change->zxid);
        }
    }
    history->is_judged = false;
    g_hash_table_destroy(by_path);
}

/* For every operation the session's last acknowledged write before it, or NO_INDEX. */
static int32_t *last_own_writes(const struct history *history)
{
    int32_t *writes = g_new(int32_t, history->record->operations->len);
    for (guint s = 0; s < history->sessions->len; s++) {
        const struct session_index *session = &g_array_index(history->sessions, struct session_index, s);
        int32_t last = NO_INDEX;
        for (size_t i = session->operation_start; i < session->operation_end; i++) {
            int32_t index = history->session_operations[i];
            const struct operation_row *row = operation_at(history, index);
            writes[index] = last;
            if (operation_is_write(row) && row->outcome == OUTCOME_OK) {
                last = index;
            }
        }
    }
    return writes;
}

/* Does this answer show what a part of a failed multi would have written? */
static bool shows_left_over(const struct history *history, int32_t read)
{
    const struct operation_row *row = operation_at(history, read);
    if (row->result_data.length <= 0) {
        return false;
    }
    struct bytes seen = record_octets(history->record, row->result_data);
    for (guint i = 0; i < history->record->operations->len; i++) {
        const struct operation_row *part = operation_at(history, i);
        if (part->parent != 0 && history->paths[i] == history->paths[read] &&
            operation_at(history, part->parent - 1)->outcome == OUTCOME_FAILED &&
            octets_equal(seen, record_octets(history->record, part->data))) {
            return true;
        }
    }
    return false;
}

static void explain_older_state(struct finding *finding, const struct history *history, zxid_t until, int32_t write)
{
    finding_seen(finding, "the state before transaction %s", finding_zxid(finding, until));
    size_t at = history_position(history, until, 0);
    int32_t changed_by = at == 0 ? NO_INDEX : change_at(history, at - 1)->operation;
    if (changed_by != NO_INDEX && changed_by != write) {
        finding_operation(finding, changed_by);
    }
}

static void judge_suspect(struct replay *replay, const struct suspect *suspect, int32_t write, bool is_first)
{
    struct history *history = replay->history;
    /* RECORD_NEVER: all is well but the times of the Stat, which contradict what others saw */
    zxid_t until = suspect->matched_until == RECORD_NEVER ? 0 : suspect->matched_until;
    bool own = until != 0 && write != NO_INDEX && until <= operation_at(history, write)->zxid;
    bool in_part = until == 0 && shows_left_over(history, suspect->operation);
    enum guarantee_id id = in_part      ? GUARANTEE_ATOMIC_MULTI
                           : until == 0 ? GUARANTEE_LINEARIZABLE_WRITES
                           : own        ? GUARANTEE_READ_YOUR_WRITES
                                        : GUARANTEE_MONOTONIC_READS;
    struct report *report = &history->reports[id];
    if (!report_violation(report, until == 0 ? "impossible-read" : own ? "own-write-missing" : "stale-read")) {
        return;
    }
    if (until == 0) {
        finding_summary(report->finding, "A read shows data that the znode never had up to the zxid of the reply.");
    } else if (own) {
        finding_summary(report->finding, "A read shows a state from before an earlier write of its own session.");
        finding_operation(report->finding, write);
    } else {
        finding_summary(report->finding, "A read shows an older state than the zxid of its reply promises.");
    }
    finding_operation(report->finding, suspect->operation);
    finding_blame(report->finding, until == 0 ? "the znode never had this state" : "this state is out of date");
    if (is_first) {
        finding_allowed(report->finding, "at zxid %s: %s",
                        finding_zxid(report->finding, operation_at(history, suspect->operation)->zxid),
                        replay->expected->str);
    }
    if (until != 0) {
        explain_older_state(report->finding, history, until, write);
    }
}

void replay_judge_suspects(struct replay *replay)
{
    find_suspects(replay);
    int32_t *writes = last_own_writes(replay->history);
    for (guint i = 0; i < replay->suspects->len; i++) {
        const struct suspect *suspect = &g_array_index(replay->suspects, struct suspect, i);
        int64_t parent = operation_at(replay->history, suspect->operation)->parent;
        judge_suspect(replay, suspect, writes[parent == 0 ? suspect->operation : parent - 1], i == 0);
    }
    g_free(writes);
}
