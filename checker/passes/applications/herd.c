/* The herd: how many clients an event woke, though only one of them could go on. */
#include <inttypes.h>

#include "checker/history/explain.h"
#include "protocol/base/hash.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"

#define WOKEN_CITED 3

/* A znode at whose events waiters were woken. */
struct woken {
    struct bytes path;
    int64_t created; /* how often it was, or may have been: as often at most can it have gone */
    int64_t count;
    int64_t last_row;
};

static guint hash_path(gconstpointer key)
{
    const struct bytes *path = key;
    return (guint)hash_finish(hash_bytes(HASH_START, *path));
}

static gboolean is_same_path(gconstpointer a, gconstpointer b)
{
    return bytes_equal(*(const struct bytes *)a, *(const struct bytes *)b);
}

/* By path, in the order in which they woke somebody first. */
struct herd {
    GPtrArray *all; /* struct woken */
    GHashTable *of_path;
};

static struct woken *woken_at(struct herd *herd, struct bytes path)
{
    struct woken *woken = g_hash_table_lookup(herd->of_path, &path);
    if (woken == NULL) {
        woken = g_new(struct woken, 1);
        *woken = (struct woken){path, 0, 0, NO_INDEX};
        g_ptr_array_add(herd->all, woken);
        g_hash_table_insert(herd->of_path, &woken->path, woken);
    }
    return woken;
}

/* The event behind each `notified` is the last one of that client before it. */
static void count_woken(const struct history *history, struct herd *herd)
{
    const struct record *record = history->record;
    int32_t *last = index_array(record->nodes->len);
    guint event = 0;
    for (guint i = 0; i < record->observations->len; i = history_next_news(history, i)) {
        const struct observation_row *row = observation_at(history, i);
        if (row->observation.type != OBSERVE_NOTIFIED) {
            continue;
        }
        for (; event < record->events->len; event++) {
            const struct event_row *next = &g_array_index(record->events, struct event_row, event);
            if (next->seq > row->seq) {
                break;
            }
            last[next->client] = (int32_t)event;
        }
        if (last[row->node] != NO_INDEX) {
            struct pool_text path = g_array_index(record->events, struct event_row, last[row->node]).path;
            struct woken *woken = woken_at(herd, record_octets(record, path));
            woken->count++;
            woken->last_row = i;
        }
    }
    g_free(last);
}

static void count_creations(const struct history *history, const struct herd *herd)
{
    const struct record *record = history->record;
    for (guint i = 0; i < record->inherited->len && herd->all->len > 0; i++) {
        struct bytes path = record_octets(record, g_array_index(record->inherited, struct inherited_row, i).path);
        struct woken *woken = g_hash_table_lookup(herd->of_path, &path);
        if (woken != NULL) {
            woken->created++;
        }
    }
    for (guint i = 0; i < record->operations->len && herd->all->len > 0; i++) {
        const struct operation_row *row = operation_at(history, i);
        bool is_lost = row->outcome == OUTCOME_INDETERMINATE || row->outcome == OUTCOME_PENDING;
        if (opcode_is_create(row->opcode) && (is_lost || row->outcome == OUTCOME_OK)) {
            struct bytes made = record_octets(record, is_lost ? row->path : row->result_path);
            struct woken *woken = g_hash_table_lookup(herd->of_path, &made);
            if (woken != NULL) {
                woken->created++;
            }
        }
    }
}

/* Cites the last deletion before that time, and the first of the events that it caused. */
static void cite_deletion(const struct history *history, struct finding *finding, struct bytes path, int64_t until_ns)
{
    const struct record *record = history->record;
    int64_t from_ns = RECORD_NEVER, count = 0;
    for (guint i = record->operations->len; i-- > 0 && from_ns == RECORD_NEVER;) {
        const struct operation_row *row = operation_at(history, i);
        if (row->opcode == OP_DELETE && row->outcome == OUTCOME_OK && row->invoked_ns < until_ns &&
            bytes_equal(record_octets(record, row->path), path)) {
            finding_cite(finding, EVIDENCE_OPERATION, i, "deleted it");
            from_ns = row->invoked_ns;
        }
    }
    guint first[WOKEN_CITED];
    for (guint i = 0; i < record->events->len; i++) {
        const struct event_row *event = &g_array_index(record->events, struct event_row, i);
        if (event->time_ns >= from_ns && event->time_ns <= until_ns &&
            bytes_equal(record_octets(record, event->path), path) && count++ < WOKEN_CITED) {
            first[count - 1] = i;
        }
    }
    for (int64_t i = 0; i < MIN(count - 1, WOKEN_CITED); i++) {
        g_autofree char *words = g_strdup_printf("is woken, as number %" PRId64 " of %" PRId64, i + 1, count);
        finding_cite(finding, EVIDENCE_EVENT, first[i], words);
    }
}

static void report_herd(struct history *history, const struct woken *woken)
{
    struct report *report = &history->reports[GUARANTEE_NO_HERD];
    int64_t allowed = MAX(1, woken->created);
    report->checked += woken->count;
    if (woken->count > allowed && report_violation(report, "herd-effect")) {
        finding_summary(report->finding,
                        "Waiting clients were woken %" PRId64
                        " times by deleting %s, but after each deletion only one could continue.",
                        woken->count, finding_bytes(report->finding, woken->path));
        finding_path(report->finding, woken->path);
        cite_deletion(history, report->finding, woken->path, observation_at(history, woken->last_row)->time_ns);
        finding_observation(report->finding, observation_at(history, woken->last_row), "was the last one woken");
        finding_allowed(report->finding, "%" PRId64 ", one for each deletion", allowed);
    }
}

void pass_herd(struct history *history)
{
    struct herd herd = {g_ptr_array_new_with_free_func(g_free), g_hash_table_new(hash_path, is_same_path)};
    count_woken(history, &herd);
    count_creations(history, &herd);
    for (guint i = 0; i < herd.all->len; i++) {
        report_herd(history, herd.all->pdata[i]);
    }
    g_hash_table_destroy(herd.of_path);
    g_ptr_array_free(herd.all, TRUE);
}
