/* Recipes and applications: what clients said they hold, lead, did, took and read.
 *
 * The rows of the record are walked in their order: observations of clients, and faults, because a process that ended holds nothing any
 * more.  All that is known here is what clients believed; whether the servers were right is the business of the other passes.
 * What was left by a run before this one (before.h) counts as what it is: what nobody here began is not judged.
 */
#include <inttypes.h>

#include "checker/passes/applications/recipes_internal.h"
#include "protocol/wire/op.h"
#include "sim/world/fault.h"

/* ---- groups and what is numbered in them ---- */

/* The shared counter goes on from where it was. */
static int64_t counter_before(const struct scan *scan, int64_t group)
{
    const struct inherited_row *row = before_find(scan->before, group, "counter");
    return row == NULL ? 0 : before_number(scan->history, row);
}

struct group *recipes_group(struct scan *scan, int64_t number)
{
    while (scan->groups->len <= number) {
        struct group group = {.waiters = g_array_new(FALSE, FALSE, sizeof(int32_t)),
                              .floors = g_array_new(FALSE, FALSE, sizeof(struct floor)),
                              .begun = counter_before(scan, scan->groups->len),
                              .abandoned_from = RECORD_NEVER,
                              .empty_ns = -1,
                              .used_by = -1};
        g_array_append_val(scan->groups, group);
    }
    return &g_array_index(scan->groups, struct group, number);
}

/* A barrier's gate shows that the one before it went, so the next one counts, too, and so does the number of opened gates. */
static bool was_there(const struct scan *scan, int64_t group, int64_t number)
{
    char names[5][40];
    g_snprintf(names[0], sizeof names[0], "round-%" PRId64, number);
    g_snprintf(names[1], sizeof names[1], "gate-%" PRId64, number);
    g_snprintf(names[2], sizeof names[2], "gate-%" PRId64, number + 1);
    g_snprintf(names[3], sizeof names[3], "t-%" PRId64, number);
    g_snprintf(names[4], sizeof names[4], "done/%" PRId64, number);
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (before_find(scan->before, group, names[i]) != NULL) {
            return true;
        }
    }
    const struct inherited_row *opened = before_find(scan->before, group, "opened");
    return (opened != NULL && number < before_number(scan->history, opened)) ||
           before_find_holding(scan->before, group, "entries", number) != NULL;
}

struct thing *recipes_thing(struct scan *scan, const struct observation_row *row)
{
    int64_t key[2] = {row->observation.value[0], row->observation.value[1]};
    GBytes *bytes = g_bytes_new(key, sizeof key);
    struct thing *thing = g_hash_table_lookup(scan->thing_of, bytes);
    if (thing != NULL) {
        g_bytes_unref(bytes);
        return thing;
    }
    thing = g_new0(struct thing, 1);
    *thing = (struct thing){(int32_t)key[0],
                            key[1],
                            NO_INDEX,
                            NO_INDEX,
                            was_there(scan, key[0], key[1]),
                            g_array_new(FALSE, FALSE, sizeof(int32_t)),
                            g_array_new(FALSE, FALSE, sizeof(int32_t))};
    g_hash_table_insert(scan->thing_of, bytes, thing);
    g_ptr_array_add(scan->things, thing);
    return thing;
}

static void free_thing(void *data)
{
    struct thing *thing = data;
    g_array_free(thing->arrived, TRUE);
    g_array_free(thing->leaving, TRUE);
    g_free(thing);
}

bool recipes_has_node(const GArray *nodes, int32_t node)
{
    for (guint i = 0; i < nodes->len; i++) {
        if (g_array_index(nodes, int32_t, i) == node) {
            return true;
        }
    }
    return false;
}

void recipes_add_node(GArray *nodes, int32_t node)
{
    if (!recipes_has_node(nodes, node)) {
        g_array_append_val(nodes, node);
    }
}

void recipes_remove_node(GArray *nodes, int32_t node)
{
    for (guint i = 0; i < nodes->len; i++) {
        if (g_array_index(nodes, int32_t, i) == node) {
            g_array_remove_index(nodes, i);
            return;
        }
    }
}

void recipes_tell(const struct scan *scan, struct finding *finding, int64_t row, const char *what)
{
    finding_observation(finding, row_at(scan, row), "%s", what);
}

/* ---- the walk ---- */

static void look_at(struct scan *scan, int64_t index)
{
    const struct observation_row *row = row_at(scan, index);
    switch ((int)row->observation.type) {
    case OBSERVE_ACQUIRED:
    case OBSERVE_LEADING:
        locks_acquire(scan, row, index);
        break;
    case OBSERVE_RELEASED:
    case OBSERVE_RESIGNED:
        locks_release(scan, row);
        break;
    case OBSERVE_WAITING:
        locks_wait(scan, row);
        break;
    case OBSERVE_ACCESSED:
        locks_use(scan, row, index);
        break;
    case OBSERVE_TASK_EXECUTED:
        once_execute_task(scan, row, index);
        break;
    case OBSERVE_ITEM_PUT:
        recipes_thing(scan, row)->first_row = index;
        break;
    case OBSERVE_ITEM_TAKEN:
        once_take_item(scan, row, index);
        break;
    case OBSERVE_QUEUE_EMPTY:
        recipes_group(scan, row->observation.value[0])->empty_ns = row->time_ns;
        break;
    case OBSERVE_BARRIER_ARRIVED:
        barriers_arrive(scan, row, index);
        break;
    case OBSERVE_BARRIER_LEAVING:
        recipes_add_node(recipes_thing(scan, row)->leaving, row->node);
        break;
    case OBSERVE_BARRIER_ENTERED:
    case OBSERVE_BARRIER_LEFT:
        barriers_pass(scan, row, index);
        break;
    case OBSERVE_WROTE:
    case OBSERVE_READ_BEGUN:
    case OBSERVE_READ_DONE:
    case OBSERVE_CONFIGURATION_USED:
        registers_look_at(scan->registers, row, index);
        break;
    case OBSERVE_TASK_SUBMITTED:
        recipes_thing(scan, row)->second_row = index;
        break;
    case OBSERVE_INCREMENT_BEGUN:
        recipes_group(scan, row->observation.value[0])->begun++;
        break;
    case OBSERVE_INCREMENTED:
        once_increment(scan, row, index);
        break;
    case OBSERVE_COUNTER_READ:
        once_read_counter(scan, row, index);
        break;
    case OBSERVE_SESSION_EXPIRED:
        barriers_session_ended(scan, row->observation.value[0]);
        break;
    default:
        break;
    }
}

static void process_ended(struct scan *scan, const struct fault_row *fault)
{
    if (fault_ends_process(fault->kind)) {
        locks_process_ended(scan, fault->node, fault->time_ns);
    }
}

static void walk(struct scan *scan)
{
    const struct record *record = scan->history->record;
    guint fault = 0;
    for (guint i = 0; i < record->observations->len; i = history_next_news(scan->history, i)) {
        const struct observation_row *row = row_at(scan, i);
        if (row->observation.type < OBSERVE_ACQUIRED && row->observation.type != OBSERVE_SESSION_EXPIRED) {
            continue;
        }
        for (; fault < record->faults->len; fault++) {
            const struct fault_row *next = &g_array_index(record->faults, struct fault_row, fault);
            if (next->seq > row->seq) {
                break;
            }
            process_ended(scan, next);
        }
        look_at(scan, i);
    }
    for (; fault < record->faults->len; fault++) {
        process_ended(scan, &g_array_index(record->faults, struct fault_row, fault));
    }
}

/* Maps each session whose client crashed or gave it up to its last struct session_row. */
static GHashTable *sessions_left_behind(const struct history *history)
{
    const struct record *record = history->record;
    GHashTable *left = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < history->sessions->len; i++) {
        const struct session_index *session = &g_array_index(history->sessions, struct session_index, i);
        if (session->state_start == session->state_end) {
            continue;
        }
        struct session_row *last =
            &g_array_index(record->sessions, struct session_row, history->session_states[session->state_end - 1]);
        if (last->state == SESSION_EXPIRED || process_ended_since(history, last->client, last->seq)) {
            g_hash_table_insert(left, &last->session, last);
        }
    }
    return left;
}

static int64_t overdue_at(const struct history *history, const struct session_row *last)
{
    return history->record->run.quiet_from_ns + last->timeout_ms * (int64_t)NS_PER_MS;
}

/* Such a session keeps its lock or its office until the servers end it.  A new leader grants every session its whole timeout again (the
 * constructor of SessionTrackerImpl), so time limits begin after that at the latest. */
static int64_t limits_begin_at(const struct history *history)
{
    int64_t from = before_quiet_from(history);
    if (from == RECORD_NEVER) {
        return from;
    }
    GHashTable *left = sessions_left_behind(history);
    for (guint i = 0; i < history->changes->len && g_hash_table_size(left) > 0; i++) {
        const struct change *change = change_at(history, i);
        bool closes = change->type == OP_CLOSE_SESSION && change->observation != NO_INDEX;
        const struct session_row *last = closes ? g_hash_table_lookup(left, &change->session) : NULL;
        if (last != NULL) {
            int64_t ended = MIN(observation_at(history, change->observation)->time_ns, overdue_at(history, last));
            from = MAX(from, ended);
            g_hash_table_remove(left, &change->session);
        }
    }
    GHashTableIter open;
    g_hash_table_iter_init(&open, left);
    for (gpointer last = NULL; g_hash_table_iter_next(&open, NULL, &last);) {
        from = MAX(from, overdue_at(history, last));
    }
    g_hash_table_destroy(left);
    return from;
}

void pass_recipes(struct history *history)
{
    struct scan scan = {
        .history = history,
        .before = before_new(history),
        .quiet_from_ns = limits_begin_at(history),
        .holds = g_array_new(FALSE, FALSE, sizeof(struct hold)),
        .groups = g_array_new(FALSE, FALSE, sizeof(struct group)),
        .registers = registers_new(history),
        .things = g_ptr_array_new_with_free_func(free_thing),
        .thing_of = g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL),
    };
    walk(&scan);
    once_run_ended(&scan);
    locks_run_ended(&scan);
    registers_run_ended(scan.registers);
    for (guint i = 0; i < scan.groups->len; i++) {
        g_array_free(recipes_group(&scan, i)->waiters, TRUE);
        g_array_free(recipes_group(&scan, i)->floors, TRUE);
    }
    g_array_free(scan.holds, TRUE);
    g_array_free(scan.groups, TRUE);
    registers_free(scan.registers);
    g_hash_table_destroy(scan.thing_of);
    g_ptr_array_free(scan.things, TRUE);
    before_free(scan.before);
}
