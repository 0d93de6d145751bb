/* Which watches are armed when: from the answer that confirms one until its event, or the end of the session. */
#include "plots/page/page_data.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"

struct watcher {
    struct page_data *data;
    GArray *spans;     /* struct page_state */
    GHashTable *armed; /* "client kind path" -> index of the span + 1 */
};

/* Of a znode's data, of its children, or persistent. */
static char *key_of(const struct record *record, int32_t client, char kind, struct pool_text path)
{
    char *text = record_copy(record, path);
    char *key = g_strdup_printf("%d %c %s", client, kind, text);
    g_free(text);
    return key;
}

static char kind_of(int32_t opcode)
{
    return opcode == OP_ADD_WATCH ? 'p' : opcode == OP_GET_CHILDREN || opcode == OP_GET_CHILDREN2 ? 'c' : 'd';
}

/* A watch that is set again is the same watch. */
static void arm(struct watcher *watcher, const struct operation_row *operation)
{
    const struct record *record = watcher->data->record;
    char kind = kind_of(operation->opcode);
    char *key = key_of(record, operation->client, kind, operation->path);
    if (g_hash_table_contains(watcher->armed, key)) {
        g_free(key);
        return;
    }
    char *path = record_copy(record, operation->path);
    struct page_state span = {.time_ns = operation->returned_ns,
                              .until_ns = RECORD_NEVER,
                              .node = operation->client,
                              .field = PAGE_FIELD_WATCHES,
                              .value = page_text_printf(watcher->data, "%s%s", path,
                                                        kind == 'c'   ? " (children)"
                                                        : kind == 'p' ? " (persistent)"
                                                                      : "")};
    g_array_append_val(watcher->spans, span);
    g_hash_table_insert(watcher->armed, key, GUINT_TO_POINTER(watcher->spans->len));
    g_free(path);
}

static void disarm(struct watcher *watcher, char kind, const struct event_row *event)
{
    char *key = key_of(watcher->data->record, event->client, kind, event->path);
    guint span = GPOINTER_TO_UINT(g_hash_table_lookup(watcher->armed, key));
    if (span > 0) {
        g_array_index(watcher->spans, struct page_state, span - 1).until_ns = event->time_ns;
        g_hash_table_remove(watcher->armed, key);
    }
    g_free(key);
}

static void disarm_all(struct watcher *watcher, int32_t client, int64_t time_ns)
{
    GHashTableIter iterator;
    gpointer span;
    g_hash_table_iter_init(&iterator, watcher->armed);
    while (g_hash_table_iter_next(&iterator, NULL, &span)) {
        struct page_state *armed = &g_array_index(watcher->spans, struct page_state, GPOINTER_TO_UINT(span) - 1);
        if (armed->node == client) {
            armed->until_ns = time_ns;
            g_hash_table_iter_remove(&iterator);
        }
    }
}

static void see_event(struct watcher *watcher, const struct event_row *event)
{
    switch (event->type) {
    case EVENT_NONE: /* without a path: the client has forgotten its watches */
        if (event->path.length <= 0) {
            disarm_all(watcher, event->client, event->time_ns);
        }
        break;
    case EVENT_NODE_CREATED:
    case EVENT_NODE_DATA_CHANGED:
    case EVENT_DATA_WATCH_REMOVED:
        disarm(watcher, 'd', event);
        break;
    case EVENT_NODE_CHILDREN_CHANGED:
    case EVENT_CHILD_WATCH_REMOVED:
        disarm(watcher, 'c', event);
        break;
    case EVENT_NODE_DELETED:
        disarm(watcher, 'd', event);
        disarm(watcher, 'c', event);
        break;
    case EVENT_PERSISTENT_WATCH_REMOVED:
        disarm(watcher, 'p', event);
        break;
    default:
        break;
    }
}

static void end_session(struct watcher *watcher, const struct session_row *change)
{
    if (change->state == SESSION_EXPIRED || change->state == SESSION_CLOSED) {
        disarm_all(watcher, change->client, change->time_ns);
    }
}

static bool leaves_watch(const struct operation_row *operation)
{
    bool is_set = operation->outcome == OUTCOME_OK || (operation->opcode == OP_EXISTS && operation->error == ZNONODE);
    return (operation->watch || operation->opcode == OP_ADD_WATCH) && is_set && operation->returned_ns != RECORD_NEVER;
}

static gint compare_returns(gconstpointer a, gconstpointer b)
{
    const struct operation_row *left = *(const struct operation_row *const *)a;
    const struct operation_row *right = *(const struct operation_row *const *)b;
    return (left->returned_seq > right->returned_seq) - (left->returned_seq < right->returned_seq);
}

static GPtrArray *operations_with_watches(const struct record *record)
{
    GPtrArray *operations = g_ptr_array_new();
    for (guint i = 0; i < record->operations->len; i++) {
        struct operation_row *operation = &g_array_index(record->operations, struct operation_row, i);
        if (leaves_watch(operation)) {
            g_ptr_array_add(operations, operation);
        }
    }
    g_ptr_array_sort(operations, compare_returns);
    return operations;
}

/* Answers, events and changes of sessions, each in order, are told in the order of all. */
void page_tell_watches(struct page_data *data, GArray *spans)
{
    const struct record *record = data->record;
    struct watcher watcher = {data, spans, g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL)};
    GPtrArray *operations = operations_with_watches(record);
    guint answers = 0;
    guint events = 0;
    guint changes = 0;
    for (;;) {
        const struct operation_row *answer = answers < operations->len ? operations->pdata[answers] : NULL;
        const struct event_row *event =
            events < record->events->len ? &g_array_index(record->events, struct event_row, events) : NULL;
        const struct session_row *change =
            changes < record->sessions->len ? &g_array_index(record->sessions, struct session_row, changes) : NULL;
        uint64_t answer_seq = answer == NULL ? UINT64_MAX : answer->returned_seq;
        uint64_t event_seq = event == NULL ? UINT64_MAX : event->seq;
        uint64_t change_seq = change == NULL ? UINT64_MAX : change->seq;
        if (answer != NULL && answer_seq <= MIN(event_seq, change_seq)) {
            arm(&watcher, answer);
            answers++;
        } else if (event != NULL && event_seq <= change_seq) {
            see_event(&watcher, event);
            events++;
        } else if (change != NULL) {
            end_session(&watcher, change);
            changes++;
        } else {
            break;
        }
    }
    g_ptr_array_free(operations, TRUE);
    g_hash_table_destroy(watcher.armed);
}
