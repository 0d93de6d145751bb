/* The herd: how many clients an event woke, though only one of them could go on.
 *
 * A run is judged by its totals, which forgive two clients that both wait once after an expiry.  A path of the search
 * stands for the runs that end anywhere on it, so each moment counts, as in checker/explore/monitors/monitor_herd.c. */
#include <inttypes.h>

#include "checker/history/explain.h"
#include "protocol/base/hash.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"

#define WOKEN_CITED 3

struct tally {
    int64_t created; /* how often it was, or may have been: as often at most can it have gone */
    int64_t count;
    int64_t last_row;
};

/* A znode at whose events waiters were woken. */
struct woken {
    struct bytes path;
    struct tally now;
    struct tally herd; /* the last one with too many; its count is 0 if there is none */
};

struct count_change {
    uint64_t seq;
    struct woken *woken;
    int64_t created;
    int64_t row; /* of a client that is woken, or NO_INDEX */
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
    GArray *changes; /* struct count_change */
};

static struct woken *woken_at(struct herd *herd, struct bytes path)
{
    struct woken *woken = g_hash_table_lookup(herd->of_path, &path);
    if (woken == NULL) {
        woken = g_new(struct woken, 1);
        *woken = (struct woken){.path = path};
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
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_NOTIFIED), ANY_NODE, ANY_TIME) {
        for (; event < record->events->len; event++) {
            const struct event_row *next = &g_array_index(record->events, struct event_row, event);
            if (next->seq > row->seq) {
                break;
            }
            last[next->client] = (int32_t)event;
        }
        if (last[row->node] != NO_INDEX) {
            struct pool_text path = g_array_index(record->events, struct event_row, last[row->node]).path;
            const struct count_change change = {row->seq, woken_at(herd, record_octets(record, path)), 0,
                                                index_of_observation(record, row)};
            g_array_append_vals(herd->changes, &change, 1);
        }
    }
    g_free(last);
}

static void add_creation(const struct herd *herd, struct bytes path, uint64_t seq, int64_t created)
{
    const struct count_change change = {seq, g_hash_table_lookup(herd->of_path, &path), created, NO_INDEX};
    if (change.woken != NULL) {
        g_array_append_vals(herd->changes, &change, 1);
    }
}

/* A create counts from its call, until it is known to have failed. */
static void count_creations(const struct history *history, const struct herd *herd)
{
    const struct record *record = history->record;
    for (guint i = 0; i < record->inherited->len && herd->all->len > 0; i++) {
        add_creation(herd, record_octets(record, g_array_index(record->inherited, struct inherited_row, i).path), 0, 1);
    }
    for (guint i = 0; i < record->operations->len && herd->all->len > 0; i++) {
        const struct operation_row *row = operation_at(history, i);
        if (!opcode_is_create(row->opcode)) {
            continue;
        }
        struct bytes path = record_octets(record, row->outcome == OUTCOME_OK ? row->result_path : row->path);
        add_creation(herd, path, row->invoked_seq, 1);
        if (row->outcome == OUTCOME_FAILED || row->outcome == OUTCOME_NOT_SENT) {
            add_creation(herd, path, row->returned_seq, -1);
        }
    }
}

static int compare_changes(gconstpointer a, gconstpointer b)
{
    const struct count_change *one = a, *other = b;
    return (one->seq > other->seq) - (one->seq < other->seq);
}

static void count_in_order(const struct herd *herd, bool is_path)
{
    g_array_sort(herd->changes, compare_changes);
    for (guint i = 0; i < herd->changes->len; i++) {
        const struct count_change *change = &g_array_index(herd->changes, struct count_change, i);
        struct tally *now = &change->woken->now;
        now->created += change->created;
        now->count += change->row != NO_INDEX;
        now->last_row = change->row != NO_INDEX ? change->row : now->last_row;
        if (now->count > MAX(1, now->created)) {
            change->woken->herd = *now;
        } else if (!is_path) {
            change->woken->herd.count = 0;
        }
    }
}

/* Cites the last deletion before that time, and the first of the events that it caused. */
static void cite_deletion(const struct history *history, struct finding *finding, struct bytes path, int64_t until_ns)
{
    const struct record *record = history->record;
    int64_t from_ns = RECORD_NEVER, count = 0;
    EACH_OPERATION_BACKWARDS (row, record, KINDS(OP_DELETE), ANY_NODE, up_to_ns(until_ns - 1)) {
        if (row->outcome == OUTCOME_OK && bytes_equal(record_octets(record, row->path), path)) {
            finding_cite(finding, EVIDENCE_OPERATION, index_of_operation(record, row), "deleted it");
            from_ns = row->invoked_ns;
            break;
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
    int64_t allowed = MAX(1, woken->herd.created);
    report->checked += woken->now.count;
    if (woken->herd.count > allowed && report_violation(report, "herd-effect")) {
        finding_summary(report->finding,
                        "Waiting clients were woken %" PRId64
                        " times by deleting %s, but after each deletion only one could continue.",
                        woken->herd.count, finding_bytes(report->finding, woken->path));
        finding_path(report->finding, woken->path);
        cite_deletion(history, report->finding, woken->path, observation_at(history, woken->herd.last_row)->time_ns);
        finding_observation(report->finding, observation_at(history, woken->herd.last_row), "was the last one woken");
        finding_allowed(report->finding, "%" PRId64 ", one for each deletion", allowed);
    }
}

void pass_herd(struct history *history)
{
    struct herd herd = {g_ptr_array_new_with_free_func(g_free), g_hash_table_new(hash_path, is_same_path),
                        g_array_new(FALSE, FALSE, sizeof(struct count_change))};
    count_woken(history, &herd);
    count_creations(history, &herd);
    count_in_order(&herd, herd.all->len > 0 && history_is_timeless(history));
    for (guint i = 0; i < herd.all->len; i++) {
        report_herd(history, herd.all->pdata[i]);
    }
    g_array_free(herd.changes, TRUE);
    g_hash_table_destroy(herd.of_path);
    g_ptr_array_free(herd.all, TRUE);
}
