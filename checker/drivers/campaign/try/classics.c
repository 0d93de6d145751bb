#include "checker/drivers/campaign/try/classics.h"

#include "checker/history/history.h"
#include "sim/record/node_ranges.h"
#include "sim/record/queries.h"

#define OUTLASTING_NS (100 * (int64_t)NS_PER_MS) /* The cut behind `expire` heals sooner. */

enum { EXPIRY, LONG_PARTITION, CRASH, LOST_ANSWER, CLASSIC_COUNT };

static const char *const names[CLASSIC_COUNT] = {"an expiry", "a partition that outlasts a session", "a crash",
                                                 "a lost answer"};

static bool is_cut_off(const struct record *record, int32_t node, int64_t time_ns)
{
    bool is_cut = false;
    EACH_FAULT (row, record, ANY_KIND, ANY_NODE, up_to_ns(time_ns - 1)) {
        bool is_about =
            row->a.length == 0 || node_ranges_have(record, row->a, node) || node_ranges_have(record, row->b, node);
        is_cut =
            is_about && (fault_info((enum fault_kind)row->kind)->links & LINK_BLOCKED) != 0 ? !row->is_end : is_cut;
    }
    return is_cut;
}

/* The session of a copy that has crashed expires too, but nobody meets that. */
static void follow_expiry(const struct record *record, const struct observation_row *expiry, bool met[CLASSIC_COUNT])
{
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        if (row->session == expiry->session_expired.session && row->seq < expiry->seq) {
            const struct fault_row *end = process_next_end(record, row->client, row->seq, expiry->seq);
            bool is_met =
                (end == NULL || end->origin == ORIGIN_WORLD) && is_cut_off(record, row->client, expiry->time_ns);
            met[EXPIRY] |= is_met;
            met[LONG_PARTITION] |= is_met && is_cut_off(record, row->client, expiry->time_ns + OUTLASTING_NS);
        }
        met[EXPIRY] |= row->state == SESSION_EXPIRED;
    }
}

static bool has_unanswered_request(const struct record *record, const struct fault_row *loss)
{
    EACH_OPERATION (row, record, ANY_KIND, ANY_NODE, since_ns(loss->time_ns)) {
        if (row->returned_ns != RECORD_NEVER && !operation_is_answered(row) &&
            node_ranges_have(record, loss->a, row->client)) {
            return true;
        }
    }
    return false;
}

void classics_write_notes(const struct record *record, GString *out)
{
    bool met[CLASSIC_COUNT] = {false};
    EACH_OBSERVATION (expiry, record, KINDS(OBSERVE_SESSION_EXPIRED), ANY_NODE, ANY_TIME) {
        follow_expiry(record, expiry, met);
    }
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *row = record_fault_at(record, i);
        met[CRASH] |= fault_ends_process(row->kind) && row->origin != ORIGIN_WORLD && row->node >= 0 &&
                      !g_array_index(record->nodes, struct node_row, row->node).is_server;
        met[LOST_ANSWER] |= row->kind == FAULT_LOSE_ANSWER && has_unanswered_request(record, row);
    }
    for (size_t i = 0; i < CLASSIC_COUNT; i++) {
        if (met[i]) {
            answer_write_note(out, NOTE_CLASSIC, names[i], 0);
        }
    }
}

char *classics_unmet(const struct try_notes *notes, const struct try_order *order)
{
    static const enum fault_kind faults[CLASSIC_COUNT] = {FAULT_EXPIRE, FAULT_ISOLATE, FAULT_CRASH, FAULT_LOSE_ANSWER};
    GString *text = g_string_new(NULL);
    for (size_t i = 0; i < CLASSIC_COUNT; i++) {
        bool is_left_out = try_chooses_faults(order) && !try_allows(order, faults[i]);
        if (!is_left_out && try_notes_find(notes, NOTE_CLASSIC, names[i]) == NULL) {
            g_string_append_printf(text, "%s%s", text->len > 0 ? ", or " : "", names[i]);
        }
    }
    return g_string_free(text, FALSE);
}
