#include "sim/run/final_reads.h"

#include "sim/clients/asker.h"

#define LOOK_NS (5 * NS_PER_MS)
#define ATTEMPTS 50 /* of one read within the rule's time */
#define ROUNDS 3
#define NO_ROW (-1)

struct reader {
    uint32_t node;
    guint next;           /* index of the key that it reads */
    int64_t row;          /* of that read while it is under way */
    instant_ns due, late; /* when to ask it again, and when to give it up */
    bool has_failed;
};

struct key {
    char *arguments;
    int64_t row; /* of the first answer in this round */
    bool differs;
};

struct final_reads {
    struct world *world;
    const struct record *record;
    int32_t operation;
    duration_ns within_ns;
    struct reader readers[PLUGIN_NODES_MAX];
    uint32_t reader_count, rounds;
    GArray *keys; /* struct key: what this round reads */
};

static struct key *key_at(const struct final_reads *reads, guint index)
{
    return &g_array_index(reads->keys, struct key, index);
}

/* ---- what to read, and where ---- */

static char *arguments_of(const struct record *record, const struct operation_row *row, bool is_key_only)
{
    struct bytes first = record_octets(record, row->path);
    struct bytes others = is_key_only ? bytes_null() : record_octets(record, row->data);
    GString *text = g_string_new_len((const char *)first.data, (gssize)bytes_size(first));
    if (!bytes_is_null(others)) {
        g_string_append_c(text, ' ');
        g_string_append_len(text, (const char *)others.data, others.length);
    }
    return g_string_free(text, FALSE);
}

static void add_key(struct final_reads *reads, char *arguments)
{
    const struct key key = {.arguments = arguments, .row = NO_ROW};
    g_array_append_val(reads->keys, key);
}

static void list_keys(struct final_reads *reads, const struct final_reads_plan *plan)
{
    GHashTable *known = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < reads->record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(reads->record, i);
        if (row->opcode < OBSERVE_PLUGIN_FIRST || (plan->sources >> (row->opcode - OBSERVE_PLUGIN_FIRST) & 1U) == 0) {
            continue;
        }
        char *arguments = arguments_of(reads->record, row, plan->has_keys);
        if (g_hash_table_contains(known, arguments)) {
            g_free(arguments);
        } else {
            g_hash_table_add(known, arguments);
            add_key(reads, arguments);
        }
    }
    g_hash_table_unref(known);
    if (reads->keys->len == 0 && !plan->has_keys) {
        add_key(reads, g_strdup(""));
    }
}

static void begin_round(struct final_reads *reads, duration_ns pause_ns)
{
    instant_ns from = reads->world->now + pause_ns;
    reads->rounds++;
    for (uint32_t i = 0; i < reads->reader_count; i++) {
        struct reader *reader = &reads->readers[i];
        *reader = (struct reader){.node = reader->node, .row = NO_ROW, .due = from, .late = from + reads->within_ns};
    }
}

static void clear_key(gpointer key)
{
    g_free(((struct key *)key)->arguments);
}

struct final_reads *final_reads_new(const struct scenario_plugins *plugins, const struct ensemble *ensemble,
                                    const struct record *record)
{
    const struct final_reads_plan *plan = &plugins->final_reads;
    struct final_reads *reads = g_new(struct final_reads, 1);
    *reads = (struct final_reads){.world = ensemble->world,
                                  .record = record,
                                  .operation = plan->operation,
                                  .within_ns = (duration_ns)plan->within_ns,
                                  .keys = g_array_new(FALSE, FALSE, sizeof(struct key))};
    g_array_set_clear_func(reads->keys, clear_key);
    for (uint32_t seat = 0; seat < ensemble->plugin_count; seat++) {
        asker_stop(reads->world, ensemble->plugins[seat]);
        if (plan->role < 0 ? plugins->ask_of[seat] != 0 : plugins->roster.seats[seat].role == plan->role) {
            reads->readers[reads->reader_count++].node = ensemble->plugins[seat];
        }
    }
    list_keys(reads, plan);
    begin_round(reads, reads->within_ns);
    return reads;
}

void final_reads_free(struct final_reads *reads)
{
    if (reads != NULL) {
        g_array_free(reads->keys, TRUE);
        g_free(reads);
    }
}

/* ---- reading ---- */

static void take_answer(struct final_reads *reads, struct reader *reader)
{
    const struct operation_row *row = record_operation_at(reads->record, reader->row);
    if (row->outcome == OUTCOME_OK) {
        struct key *key = key_at(reads, reader->next++);
        key->row = key->row == NO_ROW ? reader->row : key->row;
        g_autofree char *answer = record_copy(reads->record, row->result_data);
        g_autofree char *first = record_copy(reads->record, record_operation_at(reads->record, key->row)->result_data);
        key->differs |= !g_str_equal(answer, first);
        reader->late = reads->world->now + reads->within_ns;
    } else {
        reader->due = reads->world->now + reads->within_ns / ATTEMPTS;
    }
    reader->row = NO_ROW;
}

/* Returns false if the reader has nothing more to do in this round. */
static bool advance(struct final_reads *reads, struct reader *reader)
{
    struct world *world = reads->world;
    bool is_idle = asker_is_idle(world, reader->node);
    if (is_idle && reader->row != NO_ROW) {
        take_answer(reads, reader);
    }
    if (reader->has_failed || reader->next == reads->keys->len) {
        return reads->keys->len == 0 && world->now < reader->due; /* its user may still get an answer */
    }
    if (world->now > reader->late) {
        reader->has_failed = true;
        return false;
    }
    if (is_idle && world->now >= reader->due) {
        reader->row = asker_read_finally(world, reader->node, reads->operation, key_at(reads, reader->next)->arguments);
    }
    return true;
}

/* Keeps the keys that need another round. */
static void keep_differing(struct final_reads *reads)
{
    guint kept = 0;
    for (guint i = 0; i < reads->keys->len; i++) {
        struct key key = *key_at(reads, i);
        if (key.differs) {
            *key_at(reads, i) = *key_at(reads, kept);
            *key_at(reads, kept++) = (struct key){.arguments = key.arguments, .row = NO_ROW};
        }
    }
    g_array_set_size(reads->keys, kept);
}

instant_ns final_reads_step(struct final_reads *reads)
{
    instant_ns now = reads->world->now, next = INSTANT_NEVER;
    bool has_failed = false;
    for (uint32_t i = 0; i < reads->reader_count; i++) {
        struct reader *reader = &reads->readers[i];
        if (advance(reads, reader)) {
            next = MIN(next, MAX(reader->due, now + LOOK_NS));
        }
        has_failed |= reader->has_failed && reads->world->nodes[reader->node].life == LIFE_UP;
    }
    if (next != INSTANT_NEVER) {
        return next;
    }
    keep_differing(reads);
    if (has_failed || reads->keys->len == 0 || reads->rounds == ROUNDS) {
        return now;
    }
    begin_round(reads, 0);
    return now + LOOK_NS;
}
