#include "tests/support/transaction_clients.h"

#define APPENDS_MAX 32U
#define STALENESS 3U /* commits */

struct write {
    uint32_t commit, value;
};

struct transaction {
    enum { IDLE, INVOKED, COMMITTED, ABORTED } stage;
    uint32_t process, began, count;
    bool is_open;
    struct {
        uint32_t key, value; /* a read has the value 0 */
    } parts[TRANSACTION_PARTS_MAX];
    GString *answer;
};

struct store {
    const struct transaction_clients *clients;
    struct random *random;
    GPtrArray *writes; /* by key: a GArray of struct write */
    uint32_t *active;  /* the keys in use */
    GArray *late;      /* struct transaction: those that timed out and may still commit */
    uint32_t commits, written, invoked, processes;
    GString *out;
};

static uint32_t draw(struct store *store, uint32_t bound)
{
    return (uint32_t)random_below(store->random, bound);
}

static uint32_t new_key(struct store *store)
{
    g_ptr_array_add(store->writes, g_array_new(FALSE, FALSE, sizeof(struct write)));
    return store->writes->len - 1;
}

static void add_part(const struct store *store, const struct transaction *transaction, uint32_t i, GString *out)
{
    const char *verb = transaction->parts[i].value == 0 ? "r" : store->clients->are_lists ? "append" : "w";
    g_string_append_printf(out, "[:%s %u ", verb, transaction->parts[i].key);
    if (transaction->parts[i].value != 0) {
        g_string_append_printf(out, "%u]", transaction->parts[i].value);
    }
}

static void emit(struct store *store, const struct transaction *transaction, const char *type, const GString *answer)
{
    g_string_append_printf(store->out, "{:process %u, :type :%s, :f :txn, :value [%s", transaction->process, type,
                           answer == NULL ? "" : answer->str);
    for (uint32_t i = 0; answer == NULL && i < transaction->count; i++) {
        add_part(store, transaction, i, store->out);
        g_string_append(store->out, transaction->parts[i].value == 0 ? "nil]" : "");
    }
    g_string_append(store->out, "]}\n");
}

static void invoke(struct store *store, struct transaction *transaction)
{
    const struct transaction_clients *clients = store->clients;
    transaction->stage = INVOKED;
    transaction->began = store->commits;
    transaction->count = 1 + draw(store, TRANSACTION_PARTS_MAX);
    transaction->is_open = draw(store, 100) < clients->open;
    for (uint32_t i = 0; i < transaction->count; i++) {
        uint32_t *key = &store->active[draw(store, clients->keys)];
        if (clients->are_lists && ((GArray *)store->writes->pdata[*key])->len >= APPENDS_MAX) {
            *key = new_key(store);
        }
        transaction->parts[i].key = *key;
        transaction->parts[i].value = 0;
        if (draw(store, 2) == 0) {
            transaction->parts[i].value = 1 + store->written++ % (clients->values == 0 ? UINT32_MAX : clients->values);
        }
    }
    store->invoked++;
    emit(store, transaction, "invoke", NULL);
}

/* Appends what a key held after the commit `seen`, with the reader's own writes. */
static void add_read(const struct store *store, const GArray *writes, uint32_t seen, GString *out)
{
    bool are_lists = store->clients->are_lists;
    guint own = writes->len, end;
    while (own > 0 && g_array_index(writes, struct write, own - 1).commit > store->commits) {
        own--;
    }
    for (end = own; end > 0 && g_array_index(writes, struct write, end - 1).commit > seen; end--) {
    }
    guint last = own < writes->len ? writes->len : end;
    g_string_append(out, are_lists ? "[" : last == 0 ? "nil" : "");
    for (guint i = are_lists || last == 0 ? 0 : last - 1; i < last; i++) {
        if (i < end || i >= own) {
            g_string_append_printf(out, " %u", g_array_index(writes, struct write, i).value);
        }
    }
    g_string_append(out, are_lists ? "]]" : "]");
}

static void commit(struct store *store, struct transaction *transaction)
{
    enum isolation isolation = store->commits < store->clients->strict ? ISOLATION_STRICT : store->clients->isolation;
    bool only_reads = true;
    for (uint32_t i = 0; i < transaction->count; i++) {
        const GArray *writes = store->writes->pdata[transaction->parts[i].key];
        only_reads = only_reads && transaction->parts[i].value == 0;
        if (isolation == ISOLATION_SNAPSHOT && transaction->parts[i].value != 0 && writes->len > 0 &&
            g_array_index(writes, struct write, writes->len - 1).commit > transaction->began) {
            transaction->stage = ABORTED;
            return;
        }
    }
    uint32_t seen = isolation == ISOLATION_SNAPSHOT ? transaction->began : store->commits;
    seen -= isolation == ISOLATION_STALE && only_reads ? draw(store, 1 + MIN(seen, STALENESS)) : 0;
    g_string_truncate(transaction->answer, 0);
    for (uint32_t i = 0; i < transaction->count; i++) {
        GArray *writes = store->writes->pdata[transaction->parts[i].key];
        struct write write = {store->commits + 1, transaction->parts[i].value};
        add_part(store, transaction, i, transaction->answer);
        if (write.value != 0) {
            g_array_append_val(writes, write);
            continue;
        }
        if (isolation >= ISOLATION_COMMITTED) {
            bool is_locked =
                writes->len > 0 && g_array_index(writes, struct write, writes->len - 1).commit > store->commits;
            uint32_t oldest = isolation == ISOLATION_NONE ? 0 : is_locked ? store->commits : transaction->began;
            seen = oldest + draw(store, store->commits - oldest + 1);
        }
        add_read(store, writes, seen, transaction->answer);
    }
    store->commits++;
    transaction->stage = COMMITTED;
}

/* As in Jepsen, the client of a transaction that timed out usually goes on as a new process. */
static void time_out(struct store *store, struct transaction *transaction)
{
    emit(store, transaction, "info", NULL);
    if (transaction->stage == INVOKED && draw(store, 2) == 0) {
        g_array_append_val(store->late, *transaction);
    }
    transaction->process = draw(store, 4) == 0 ? transaction->process : store->processes++;
}

/* Returns false if the client has finished. */
static bool go_on(struct store *store, struct transaction *transaction)
{
    if (transaction->stage == IDLE) {
        if (store->invoked == store->clients->transactions) {
            return false;
        }
        invoke(store, transaction);
    } else if (transaction->is_open && (transaction->stage != INVOKED || draw(store, 2) == 0)) {
        time_out(store, transaction);
        transaction->stage = IDLE;
    } else if (transaction->stage == INVOKED) {
        commit(store, transaction);
    } else {
        bool is_committed = transaction->stage == COMMITTED;
        emit(store, transaction, is_committed ? "ok" : "fail", is_committed ? transaction->answer : NULL);
        transaction->stage = IDLE;
    }
    return true;
}

static void commit_late(struct store *store)
{
    guint index = draw(store, store->late->len);
    struct transaction transaction = g_array_index(store->late, struct transaction, index);
    g_array_remove_index_fast(store->late, index);
    transaction.answer = g_string_new(NULL);
    commit(store, &transaction);
    g_string_free(transaction.answer, TRUE);
}

GString *transaction_clients_edn(const struct transaction_clients *clients, struct random *random)
{
    struct store store = {
        .clients = clients, .random = random, .processes = clients->clients, .out = g_string_new(NULL)};
    struct transaction *running = g_new0(struct transaction, clients->clients);
    store.writes = g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref);
    store.active = g_new(uint32_t, clients->keys);
    store.late = g_array_new(FALSE, FALSE, sizeof(struct transaction));
    for (uint32_t i = 0; i < clients->keys; i++) {
        store.active[i] = new_key(&store);
    }
    for (uint32_t i = 0; i < clients->clients; i++) {
        running[i] = (struct transaction){.process = i, .answer = g_string_new(NULL)};
    }
    for (uint32_t busy = clients->clients; busy > 0;) {
        struct transaction *transaction = &running[draw(&store, busy)];
        if (!go_on(&store, transaction)) {
            g_string_free(transaction->answer, TRUE);
            *transaction = running[--busy];
        }
        if (store.late->len > 0 && draw(&store, 4 * clients->clients) < store.late->len) {
            commit_late(&store);
        }
    }
    g_free(running);
    g_free(store.active);
    g_array_free(store.late, TRUE);
    g_ptr_array_free(store.writes, TRUE);
    return store.out;
}
