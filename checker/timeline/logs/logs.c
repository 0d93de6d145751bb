#include "checker/timeline/logs/logs.h"

#include "sim/world/fault.h"

struct logs *logs_of(const struct record *record)
{
    struct logs *logs = g_new(struct logs, 1);
    *logs = (struct logs){.record = record,
                          .nodes = g_new0(struct log_node, record->nodes->len + 1),
                          .zxids = g_array_new(FALSE, FALSE, sizeof(int64_t)),
                          .entries = g_array_new(FALSE, TRUE, sizeof(struct log_entry)),
                          .latest = g_array_new(FALSE, TRUE, sizeof(guint)),
                          .changes = g_array_new(FALSE, FALSE, sizeof(struct log_change)),
                          .events = g_array_new(FALSE, FALSE, sizeof(struct log_event)),
                          .texts = g_string_chunk_new(4096)};
    g_array_set_size(logs->entries, 1);
    for (guint i = 0; i < record->nodes->len; i++) {
        logs->nodes[i].cells[LOG_HELD] = g_array_new(FALSE, TRUE, sizeof(struct log_cell));
        logs->nodes[i].cells[LOG_LOST] = g_array_new(FALSE, TRUE, sizeof(struct log_cell));
    }
    logs_read_own(logs);
    if (logs->entries->len == 1) { /* an own protocol's log matters more than that of the ZooKeeper which it uses */
        logs_read_zab(logs);
    }
    return logs;
}

void logs_free(struct logs *logs)
{
    for (guint i = 0; i < logs->record->nodes->len; i++) {
        g_array_free(logs->nodes[i].cells[LOG_HELD], TRUE);
        g_array_free(logs->nodes[i].cells[LOG_LOST], TRUE);
    }
    GArray *const arrays[] = {logs->zxids, logs->entries, logs->latest, logs->changes, logs->events};
    for (size_t i = 0; i < G_N_ELEMENTS(arrays); i++) {
        g_array_free(arrays[i], TRUE);
    }
    g_string_chunk_free(logs->texts);
    g_free(logs->nodes);
    g_free(logs);
}

void logs_add_input(GArray *inputs, uint64_t seq, int table, guint row)
{
    struct log_input input = {seq, table, row};
    g_array_append_val(inputs, input);
}

static gint compare_inputs(gconstpointer a, gconstpointer b)
{
    const struct log_input *left = a, *right = b;
    return (left->seq > right->seq) - (left->seq < right->seq);
}

void logs_sort_inputs(GArray *inputs)
{
    g_array_sort(inputs, compare_inputs);
}

/* ---- words ---- */

const char *logs_text(struct logs *logs, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return g_string_chunk_insert_const(logs->texts, text);
}

static const char *name_column(struct logs *logs, guint column)
{
    return logs->zxids->len == 0
               ? logs_text(logs, "%u", column)
               : logs_text(logs, "0x%" G_GINT64_MODIFIER "x", (uint64_t)g_array_index(logs->zxids, int64_t, column));
}

const char *logs_name_columns(struct logs *logs, guint first, guint last)
{
    const char *noun = logs->zxids->len > 0 ? "" : first == last ? "entry " : "entries ";
    return first == last ? logs_text(logs, "%s%s", noun, name_column(logs, first))
                         : logs_text(logs, "%s%s to %s", noun, name_column(logs, first), name_column(logs, last));
}

void logs_tell(struct logs *logs, int32_t node, bool is_harm, const char *text)
{
    struct log_event event = {logs->now_ns, node, text, is_harm};
    g_array_append_val(logs->events, event);
}

bool logs_explain(struct logs *logs, int32_t node, const char *cause)
{
    guint count = logs->lost.count, committed = logs->lost.committed;
    if (count == 0) {
        return false;
    }
    const char *worth = committed == 0 ? ""
                        : committed == count
                            ? count == 1 ? ", which was committed" : ", which were committed"
                            : logs_text(logs, ", of which %u %s committed", committed, committed == 1 ? "was" : "were");
    logs_tell(
        logs, node, logs->lost.is_harm,
        logs_text(logs, "%s and loses %s%s", cause, logs_name_columns(logs, logs->lost.first, logs->lost.last), worth));
    logs->lost.count = logs->lost.committed = 0;
    logs->lost.is_harm = false;
    return true;
}

/* ---- entries ---- */

static guint latest_in(const struct logs *logs, guint column)
{
    return column < logs->latest->len ? g_array_index(logs->latest, guint, column) : 0;
}

guint logs_find_entry(struct logs *logs, guint column, int64_t term, uint64_t key)
{
    struct log_entry made = {
        .column = column, .rival = latest_in(logs, column), .variant = 1, .term = term, .key = key};
    for (guint entry = made.rival; entry != 0; entry = logs_entry(logs, entry)->rival) {
        const struct log_entry *rival = logs_entry(logs, entry);
        if (rival->term == term && rival->key == key) {
            return entry;
        }
        made.variant += rival->term == term;
        made.is_committed |= rival->key == key && rival->is_committed;
    }
    g_array_set_size(logs->latest, MAX(logs->latest->len, column + 1));
    g_array_index(logs->latest, guint, column) = logs->entries->len;
    g_array_append_val(logs->entries, made);
    return logs->entries->len - 1;
}

guint logs_committed_entry(const struct logs *logs, guint column)
{
    guint found = 0;
    for (guint entry = latest_in(logs, column); entry != 0; entry = logs_entry(logs, entry)->rival) {
        found = logs_entry(logs, entry)->is_committed ? entry : found;
    }
    return found;
}

static bool is_same(const struct logs *logs, guint entry, guint other)
{
    return entry != 0 && other != 0 && logs_entry(logs, entry)->key == logs_entry(logs, other)->key;
}

/* ---- cells ---- */

static struct log_cell cell_at(const struct logs *logs, int32_t node, enum log_layer layer, guint column)
{
    const GArray *cells = logs->nodes[node].cells[layer];
    return column < cells->len ? g_array_index(cells, struct log_cell, column) : (struct log_cell){0};
}

struct log_cell logs_held(const struct logs *logs, int32_t node, guint column)
{
    return cell_at(logs, node, LOG_HELD, column);
}

static void add_change(struct logs *logs, int32_t node, enum log_layer layer, guint column, struct log_cell cell)
{
    struct log_change change = {logs->now_ns, (guint)node * LOG_LAYER_COUNT + layer, column, cell};
    g_array_append_val(logs->changes, change);
}

static void set_cell(struct logs *logs, int32_t node, enum log_layer layer, guint column, struct log_cell cell)
{
    struct log_cell before = cell_at(logs, node, layer, column);
    GArray *cells = logs->nodes[node].cells[layer];
    if (before.entry != cell.entry || before.marks != cell.marks) {
        logs->holders_end = MAX(logs->holders_end, node + 1);
        g_array_set_size(cells, MAX(cells->len, column + 1));
        g_array_index(cells, struct log_cell, column) = cell;
        add_change(logs, node, layer, column, cell);
    }
}

static bool is_held(const struct logs *logs, guint entry)
{
    bool is = false;
    for (int32_t node = 0; node < logs->holders_end && !is; node++) {
        is = is_same(logs, logs_held(logs, node, logs_entry(logs, entry)->column).entry, entry);
    }
    return is;
}

/* A node may lose a committed entry that it had not made durable, as long as others have it. */
static guint judge_loss(const struct logs *logs, struct log_cell lost)
{
    const struct log_entry *entry = logs_entry(logs, lost.entry);
    bool is_harm = entry->is_committed && ((lost.marks & LOG_DURABLE) != 0 || !is_held(logs, lost.entry));
    return lost.marks | (entry->is_committed ? LOG_COMMITTED : 0) | (entry->is_acknowledged ? LOG_ACKNOWLEDGED : 0) |
           (is_harm ? LOG_HARM : 0);
}

void logs_remove(struct logs *logs, int32_t node, guint column)
{
    struct log_node *log = &logs->nodes[node];
    struct log_cell cell = logs_held(logs, node, column);
    if (cell.entry == 0) {
        return;
    }
    set_cell(logs, node, LOG_HELD, column, (struct log_cell){0});
    log->committed = MIN(log->committed, column);
    cell.marks = judge_loss(logs, (struct log_cell){cell.entry, cell.marks & LOG_DURABLE});
    if ((cell_at(logs, node, LOG_LOST, column).marks & LOG_HARM) == 0) {
        set_cell(logs, node, LOG_LOST, column, cell);
    }
    for (int32_t other = 0; other < logs->holders_end && (cell.marks & LOG_HARM) != 0; other++) {
        struct log_cell lost = cell_at(logs, other, LOG_LOST, column); /* this may have been the last copy */
        if (is_same(logs, lost.entry, cell.entry)) {
            set_cell(logs, other, LOG_LOST, column, (struct log_cell){lost.entry, judge_loss(logs, lost)});
        }
    }
    logs->lost.first = logs->lost.count == 0 ? column : MIN(logs->lost.first, column);
    logs->lost.last = logs->lost.count == 0 ? column : MAX(logs->lost.last, column);
    logs->lost.count++;
    logs->lost.committed += (cell.marks & LOG_COMMITTED) != 0;
    logs->lost.is_harm |= (cell.marks & LOG_HARM) != 0;
}

void logs_cut(struct logs *logs, int32_t node, guint column)
{
    for (struct log_node *log = &logs->nodes[node]; log->end > column;) {
        logs_remove(logs, node, --log->end);
    }
}

bool logs_put(struct logs *logs, int32_t node, guint entry)
{
    struct log_node *log = &logs->nodes[node];
    guint column = logs_entry(logs, entry)->column;
    struct log_cell before = logs_held(logs, node, column);
    if (before.entry == entry) {
        return false;
    }
    if (!is_same(logs, before.entry, entry)) { /* Paxos may accept the same value again, in a higher ballot */
        logs_remove(logs, node, column);
        before.marks = 0;
    }
    set_cell(logs, node, LOG_HELD, column, (struct log_cell){entry, before.marks & ~(guint)LOG_DURABLE});
    if (is_same(logs, cell_at(logs, node, LOG_LOST, column).entry, entry)) {
        set_cell(logs, node, LOG_LOST, column, (struct log_cell){0});
    }
    log->end = MAX(log->end, column + 1);
    log->durable = MIN(log->durable, column);
    log->committed = MIN(log->committed, column);
    return true;
}

static void add_marks(struct logs *logs, int32_t node, guint column, guint marks)
{
    struct log_cell cell = logs_held(logs, node, column);
    if (cell.entry != 0) {
        set_cell(logs, node, LOG_HELD, column, (struct log_cell){cell.entry, cell.marks | marks});
    }
}

void logs_secure(struct logs *logs, int32_t node, guint column)
{
    add_marks(logs, node, column, LOG_DURABLE);
}

void logs_secure_before(struct logs *logs, int32_t node, guint end)
{
    for (struct log_node *log = &logs->nodes[node]; log->durable < MIN(end, log->end); log->durable++) {
        logs_secure(logs, node, log->durable);
    }
}

/* ---- commits ---- */

/* An entry may be committed or acknowledged after a node has lost it. */
static void judge_losses(struct logs *logs, guint entry)
{
    guint column = logs_entry(logs, entry)->column;
    for (int32_t node = 0; node < logs->holders_end; node++) {
        struct log_cell lost = cell_at(logs, node, LOG_LOST, column);
        if (is_same(logs, lost.entry, entry)) {
            guint marks = judge_loss(logs, lost);
            set_cell(logs, node, LOG_LOST, column, (struct log_cell){lost.entry, marks});
            if ((marks & ~lost.marks & LOG_HARM) != 0) {
                logs_tell(
                    logs, node, true,
                    logs_text(logs, "has lost %s, which is now committed", logs_name_columns(logs, column, column)));
            }
        }
    }
}

/* Returns whether an entry that says something else is committed in the same column. */
static bool commit_entry(struct logs *logs, guint entry)
{
    bool has_conflict = false;
    for (guint other = latest_in(logs, logs_entry(logs, entry)->column); other != 0;
         other = logs_entry(logs, other)->rival) {
        logs_entry(logs, other)->is_committed |= is_same(logs, other, entry);
        has_conflict |= logs_entry(logs, other)->is_committed && !is_same(logs, other, entry);
    }
    return has_conflict;
}

static void mark_conflict(struct logs *logs, guint column)
{
    for (int32_t node = 0; node < logs->holders_end; node++) {
        struct log_cell lost = cell_at(logs, node, LOG_LOST, column);
        if ((logs_held(logs, node, column).marks & LOG_COMMITTED) != 0) {
            add_marks(logs, node, column, LOG_HARM);
        }
        if ((lost.marks & LOG_COMMITTED) != 0) {
            set_cell(logs, node, LOG_LOST, column, (struct log_cell){lost.entry, lost.marks | LOG_HARM});
        }
    }
}

void logs_commit(struct logs *logs, int32_t node, guint column)
{
    struct log_cell cell = logs_held(logs, node, column);
    if (cell.entry == 0 || (cell.marks & LOG_COMMITTED) != 0) {
        return;
    }
    bool is_new = !logs_entry(logs, cell.entry)->is_committed;
    add_marks(logs, node, column, LOG_COMMITTED);
    if (commit_entry(logs, cell.entry)) {
        mark_conflict(logs, column);
        if (is_new) {
            logs_tell(logs, node, true,
                      logs_text(logs, "commits %s, where a different one was committed before",
                                logs_name_columns(logs, column, column)));
        }
    }
    if (is_new) {
        judge_losses(logs, cell.entry);
    }
    logs_pass(logs, node, column);
}

bool logs_pass(struct logs *logs, int32_t node, guint column)
{
    struct log_cell lost = cell_at(logs, node, LOG_LOST, column);
    guint missing = logs_held(logs, node, column).entry == 0 ? logs_committed_entry(logs, column) : 0;
    if ((lost.marks & LOG_HARM) != 0) {
        return false;
    }
    lost = (struct log_cell){missing, missing == 0 ? 0 : LOG_HARM | (lost.entry == missing ? 0 : LOG_SKIPPED)};
    lost.marks = missing == 0 ? 0 : judge_loss(logs, lost);
    set_cell(logs, node, LOG_LOST, column, lost);
    return missing != 0;
}

void logs_acknowledge(struct logs *logs, guint entry)
{
    logs_entry(logs, entry)->is_acknowledged = true;
    logs_entry(logs, entry)->is_committed = true;
    judge_losses(logs, entry);
}

/* ---- processes ---- */

void logs_set_state(struct logs *logs, int32_t node, guint snapshot, enum log_life life)
{
    struct log_node *log = &logs->nodes[node];
    if (log->snapshot != snapshot || log->life != life) {
        log->snapshot = snapshot;
        log->life = life;
        add_change(logs, node, LOG_STATE, snapshot, (struct log_cell){.marks = life});
    }
}

void logs_take_fault(struct logs *logs, const struct fault_row *fault)
{
    if (fault->node >= 0 && logs->nodes[fault->node].has_log && fault_ends_process(fault->kind)) {
        bool is_power_loss = fault_is(fault->kind, FAULT_LOSES_POWER);
        const struct log_node *log = &logs->nodes[fault->node];
        logs_set_state(logs, fault->node, log->snapshot,
                       is_power_loss || log->life == LOG_POWER_LOST ? LOG_POWER_LOST : LOG_CRASHED);
        logs_tell(logs, fault->node, false,
                  is_power_loss               ? "loses power"
                  : fault->kind == FAULT_EXIT ? "exits"
                                              : "crashes");
    } else if (fault->node >= 0 && logs->nodes[fault->node].has_log && fault->kind == FAULT_WIPE_DISK &&
               !fault->is_end) {
        logs_cut(logs, fault->node, 0);
        logs_explain(logs, fault->node, "has its disk wiped");
    }
}
