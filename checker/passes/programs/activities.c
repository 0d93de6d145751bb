#include "checker/passes/programs/activities.h"

#include "checker/passes/programs/inspect.h"
#include "protocol/wire/op.h"
#include "sim/base/text/number_table.h"
#include "sim/record/queries.h"

struct activity_reader {
    const struct record *record;
    GHashTable *texts;
    guint next_operation; /* the first that was invoked after the latest call */
    bool keeps_failures;
};

/* A call is reported in the step that sends it.  Returns NULL if it never reached the wire. */
static const struct operation_row *operation_of(struct activity_reader *self, const struct observation_row *call)
{
    for (guint i = self->next_operation; i < self->record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(self->record, i);
        if (row->invoked_seq < call->seq) {
            self->next_operation = i + 1;
        } else if (row->invoked_ns > call->time_ns) {
            break;
        } else if (row->client == call->node && row->parent == 0 && row->xid == call->program_fact.a) {
            return row;
        }
    }
    return NULL;
}

static bool read_request(struct activity_reader *self, struct activity *activity)
{
    const struct operation_row *row = operation_of(self, activity->row);
    if (row == NULL || (row->returned_ns == RECORD_NEVER && !self->keeps_failures)) {
        return false;
    }
    activity->kind = opcode_is_update(row->opcode) ? ACTIVITY_WRITE : ACTIVITY_READ;
    activity->operation = row;
    activity->time_ns = row->returned_ns;
    return self->keeps_failures || (row->outcome == OUTCOME_OK && row->error == ZOK) ||
           (row->opcode == OP_EXISTS && row->error == ZNONODE);
}

static void read_declared_role(const struct activity_reader *self, struct activity *activity)
{
    const struct observation_row *row = activity->row;
    g_autofree char *text = row->type == OBSERVE_ACQUIRED
                                ? g_strdup_printf("lock %" G_GINT64_FORMAT, row->acquired.group)
                                : g_strdup_printf("group %" G_GINT64_FORMAT, row->leading.group);
    activity->line = fact_text_hash(text);
    if (!g_hash_table_contains(self->texts, &activity->line)) {
        g_hash_table_insert(self->texts, g_memdup2(&activity->line, sizeof(int64_t)), g_steal_pointer(&text));
    }
    activity->text = g_hash_table_lookup(self->texts, &activity->line);
}

/* Returns false if its row is no activity. */
static bool read_activity(struct activity_reader *self, struct activity *activity)
{
    const struct observation_row *row = activity->row;
    if (row->type != OBSERVE_PROGRAM_FACT) {
        read_declared_role(self, activity);
        return true;
    }
    activity->line = row->program_fact.text;
    activity->text = fact_text(self->texts, row);
    if (fact_is(row, FACT_ACTS)) {
        activity->kind = row->program_fact.a == WORK_PRINTS ? ACTIVITY_PRINT : ACTIVITY_FILE;
        activity->origin = row;
        return row->program_fact.a == WORK_PRINTS || row->program_fact.a == WORK_WRITES_FILE;
    }
    return fact_is(row, FACT_CALL) ? read_request(self, activity)
                                   : fact_is(row, FACT_HOLDS) || fact_is(row, FACT_LEADS);
}

static GArray *read_activities(const struct record *record, GHashTable *texts, bool keeps_failures)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct activity));
    struct activity_reader self = {.record = record, .texts = texts, .keeps_failures = keeps_failures};
    const struct observation_row *origin = NULL;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT, OBSERVE_ACQUIRED, OBSERVE_LEADING), ANY_NODE, ANY_TIME) {
        if (row->node < 0) {
            continue;
        }
        struct activity activity = {.kind = ACTIVITY_ROLE,
                                    .node = row->node,
                                    .began_ns = row->time_ns,
                                    .time_ns = row->time_ns,
                                    .row = row,
                                    .origin = origin};
        bool is_activity = read_activity(&self, &activity);
        if (is_activity) {
            g_array_append_val(all, activity);
        }
        origin = !is_activity && fact_is(row, FACT_ACTS) ? row : NULL;
    }
    return all;
}

GArray *activities_of(const struct record *record, GHashTable *texts)
{
    return read_activities(record, texts, false);
}

GArray *activities_with_failures(const struct record *record, GHashTable *texts)
{
    return read_activities(record, texts, true);
}

bool program_does_new_work(const struct record *record, int32_t node, uint64_t seq, bool do_prints_count)
{
    g_autoptr(GHashTable) texts = fact_texts_of(record), known = number_table_new(NULL);
    g_autoptr(GArray) all = activities_with_failures(record, texts);
    for (guint i = 0; i < all->len; i++) {
        const struct activity *activity = &g_array_index(all, struct activity, i);
        if (activity->node != node || number_table_has(known, activity->line) ||
            (activity->kind == ACTIVITY_PRINT && !do_prints_count)) {
            continue;
        }
        if (activity->row->seq > seq) {
            return true;
        }
        if (process_next_end(record, node, activity->row->seq, seq) == NULL) {
            number_table_add(known, activity->line);
        }
    }
    return false;
}
