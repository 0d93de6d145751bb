#include "sim/world/endless_loops.h"

#include "protocol/wire/op.h"
#include "sim/record/node_roles.h"
#include "sim/record/program_facts.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"
#include "sim/syntax/inspection.h"
#include "sim/syntax/routine.h"
#include "sim/syntax/rule.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

#define SECOND ((int64_t)NS_PER_SECOND)
#define REPAIR_NS (5 * SECOND) /* for the program, after the sessions of dead processes have expired */

int64_t inspection_first_fault_ns(const struct record *record)
{
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = record_fault_at(record, i);
        if (fault->origin != ORIGIN_WORLD && !fault->is_end && !fault_is(fault->kind, FAULT_CLASS_CLOCK)) {
            return fault->time_ns;
        }
    }
    return RECORD_NEVER;
}

bool inspection_is_hang_up(const struct record *record, guint index)
{
    const struct session_row *row = &g_array_index(record->sessions, struct session_row, index), *next = row + 1;
    return row->state == SESSION_DISCONNECTED && index + 1 < record->sessions->len && next->state == SESSION_CLOSED &&
           next->session == row->session && next->time_ns == row->time_ns;
}

/* If a close is lost, its session keeps its znodes until it expires.  `first` moves on through the observations. */
static bool is_closed_soon(const struct record *record, const struct session_row *hang_up, guint *first)
{
    for (guint i = *first; i < record->observations->len; i++) {
        const struct observation_row *row = record_observation_at(record, i);
        if (row->time_ns < hang_up->time_ns) {
            *first = i;
        } else if (row->time_ns > hang_up->time_ns + SECOND) {
            break;
        } else if (row->type == OBSERVE_DELIVERED && row->delivered.type == OP_CLOSE_SESSION &&
                   row->delivered.session == hang_up->session) {
            return true;
        }
    }
    return false;
}

/* A client that waits between two attempts to connect may come back long after the last fault. */
static int64_t last_upset_ns(const struct record *record, int64_t now_ns, int64_t *timeout_ns)
{
    int64_t last_ns = 0;
    g_autofree bool *was_cut_off = g_new0(bool, record->nodes->len + 1);
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = record_fault_at(record, i);
        last_ns = MAX(last_ns, fault->time_ns + CLAMP(fault->lasts_ns, 0, now_ns));
    }
    for (guint i = 0, observation = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        if (inspection_is_hang_up(record, i) && is_closed_soon(record, row, &observation)) {
            continue;
        }
        bool is_trouble = row->state == SESSION_DISCONNECTED || row->state == SESSION_EXPIRED;
        last_ns = is_trouble || was_cut_off[row->client] ? MAX(last_ns, row->time_ns) : last_ns;
        was_cut_off[row->client] = is_trouble;
        *timeout_ns = MAX(*timeout_ns, row->timeout_ms * (int64_t)NS_PER_MS);
    }
    return last_ns;
}

struct period settled_period(const struct record *record, int64_t now_ns)
{
    int64_t timeout_ns = 0, upset_ns = last_upset_ns(record, now_ns, &timeout_ns);
    return (struct period){upset_ns + timeout_ns + REPAIR_NS, now_ns};
}

/* A loop that works off a backlog asks about ever new znodes.  Those that it makes and deletes again do not count. */
static bool gets_nowhere(const struct record *record, int32_t node, int64_t from_ns)
{
    g_autoptr(GHashTable) firsts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL); /* by path */
    guint count = 0;
    for (guint i = 0; i < record->operations->len; i++) {
        struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->client != node || row->invoked_ns < from_ns) {
            continue;
        }
        g_autofree char *path = record_copy(record, row->result_path.length > 0 ? row->result_path : row->path);
        const struct operation_row *first = g_hash_table_lookup(firsts, path);
        count++;
        if (first == NULL) {
            g_hash_table_insert(firsts, g_steal_pointer(&path), row);
        } else if (row->opcode == OP_DELETE && opcode_is_create(first->opcode)) {
            g_hash_table_remove(firsts, path);
        }
    }
    return g_hash_table_size(firsts) < count / 8;
}

int64_t endless_loop_start_ns(const struct record *record, int32_t node, struct period settled)
{
    int64_t start_ns = INT64_MAX;
    for (guint i = record->observations->len; i-- > 0;) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->time_ns + SLOWED_NS_MAX <= MIN(start_ns, settled.until_ns)) {
            break;
        }
        start_ns = row->node == node && fact_is(row, FACT_POLLS) && row->program_fact.a != 0 ? row->time_ns : start_ns;
    }
    return start_ns != INT64_MAX && gets_nowhere(record, node, settled.from_ns) ? start_ns : INT64_MAX;
}

/* Returns 0 if it has never had a connection with another copy. */
static uint64_t last_meeting_seq(const struct record *record, int32_t node)
{
    EACH_OBSERVATION_BACKWARDS (row, record, KINDS(OBSERVE_PROGRAM_FACT), node, ANY_TIME) {
        if (fact_is(row, FACT_MEETS)) {
            return row->seq;
        }
    }
    return 0;
}

/* A copy may poll for as long as another is down or cut off. */
static bool is_missing(const struct record *record, int32_t node)
{
    const struct session_row *last = last_session(record, ANY_KIND, node, ANY_TIME);
    uint64_t seen_seq = last != NULL ? last->seq : last_meeting_seq(record, node);
    bool is_away = last == NULL ? seen_seq == 0 : last->state != SESSION_CONNECTED && last->state != SESSION_CLOSED;
    return is_away || process_next_end(record, node, seen_seq, UINT64_MAX) != NULL;
}

struct ending {
    const struct record *record;
    struct period settled;
    bool is_checked, needs_rest;
};

/* What was learned after the run cannot have ended it. */
static bool has_loop(const struct ending *self)
{
    g_autoptr(GArray) routines = routines_parse(record_statements(self->record));
    bool has = false;
    for (guint i = 0; i < routines->len; i++) {
        const struct routine *routine = &g_array_index(routines, struct routine, i);
        bool forbids_loops = routine->verb == ROUTINE_RUNS && !routine->is_learned;
        for (guint node = 0; forbids_loops && node < self->record->nodes->len; node++) {
            has |= node_has_role(self->record, node, routine->program) &&
                   endless_loop_start_ns(self->record, (int32_t)node, self->settled) <=
                       self->settled.until_ns - LOOP_CERTAIN_NS;
        }
    }
    return has;
}

static void read_question(struct scenario_line *line, struct ending *self)
{
    char words[RULE_TEXT_MAX];
    rule_text(line, 0, words);
    if (line->kind == STATEMENT_INSPECT) {
        self->is_checked = (inspection_read(line) >> INFERRED_PROGRESS & 1U) != 0;
    } else if (statement_info(line->kind)->duty == DUTY_CHECK && line->kind != STATEMENT_USUALLY) {
        self->needs_rest |=
            !g_str_equal(words, "expect all guarantees") && !g_str_equal(words, "expect violated inspect progress");
    }
}

bool endless_loop_ends_run(const struct record *record, int64_t now_ns)
{
    struct ending self = {record, .settled = settled_period(record, now_ns)};
    if (now_ns - self.settled.from_ns < LOOP_CERTAIN_NS || inspection_first_fault_ns(record) == RECORD_NEVER) {
        return false;
    }
    if (!has_loop(&self)) {
        return false;
    }
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_ANY, &line);) {
        read_question(&line, &self);
    }
    for (guint node = 0; node < record->nodes->len; node++) {
        self.needs_rest |=
            !g_array_index(record->nodes, struct node_row, node).is_server && is_missing(record, (int32_t)node);
    }
    return self.is_checked && !self.needs_rest;
}
