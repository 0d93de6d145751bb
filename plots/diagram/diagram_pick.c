/* Which rows of a record a diagram has. */
#include <string.h>

#include "checker/drivers/runs/choice.h"
#include "checker/explanations/own_requests.h"
#include "checker/history/history.h"
#include "plots/diagram/diagram.h"
#include "plots/diagram/mishaps.h"
#include "protocol/message.h"
#include "protocol/wire/op.h"
#include "sim/base/host/status.h"
#include "sim/record/fields/recorded_fields.h"
#include "sim/record/observation_info.h"
#include "sim/record/own_words.h"
#include "sim/world/fault.h"
#include "sim/world/held_threads.h"

#define LATE_NS (200 * INT64_C(1000000))
#define AFTERWARDS 10 /* of too many rows this part comes after the time that matters */

struct picker {
    const struct record *record;
    const struct diagram_choice *choice;
    struct diagram *diagram;
    bool *is_chosen; /* by node */
    int64_t zxid, xid;
    int32_t client;            /* of the operation; -1: none */
    struct timeline *timeline; /* NULL until a message is lost */
};

/* ---- which ------------------------------------------------------------------------------------------------------------- */

static bool is_in_window(const struct picker *picker, int64_t time_ns)
{
    return time_ns >= picker->choice->from_ns && time_ns <= picker->choice->until_ns;
}

static bool is_wanted_message(const struct picker *picker, const struct message_row *row)
{
    if (picker->choice->without_zab && (row->channel == CHANNEL_QUORUM || row->channel == CHANNEL_ELECTION)) {
        return false;
    }
    const struct language *language = channel_language((enum channel)row->channel);
    bool wants_all = picker->zxid == 0 && picker->client < 0;
    if (wants_all || language->numbers == NULL) {
        return wants_all;
    }
    struct message_numbers numbers = language->numbers(record_node_at(picker->record, row->from)->is_server,
                                                       record_octets(picker->record, row->octets));
    bool is_of_client = picker->client >= 0 && (row->from == picker->client || row->to == picker->client);
    return (picker->zxid != 0 && numbers.zxid == picker->zxid) ||
           (is_of_client && numbers.xid != 0 && numbers.xid == picker->xid);
}

/* What arrives late has a row where it was sent and another one where it arrives.  A duplicate has only the second. */
static void add_message(struct picker *picker, const struct message_row *message, struct diagram_row row)
{
    if (is_in_window(picker, row.time_ns) && !row.is_duplicate) {
        diagram_add(picker->diagram, &row);
    }
    if ((row.is_late || row.is_duplicate) && row.arrives != 0 && is_in_window(picker, message->delivered_ns)) {
        char *late = g_strdup_printf("%s, sent at %.3f s", row.detail, (double)message->sent_ns / 1e9);
        row.time_ns = message->delivered_ns;
        row.seq = message->delivered_seq;
        row.is_late = false;
        row.is_arrival = true;
        row.arrives = row.is_duplicate ? row.arrives : 0;
        row.detail = late;
        diagram_add(picker->diagram, &row);
        g_free(late);
    }
}

bool diagram_is_late(const struct message_row *message, bool is_overtaken)
{
    return is_overtaken || (message->delivered_seq != 0 && message->delivered_ns - message->sent_ns > LATE_NS);
}

static void pick_message(struct picker *picker, const struct message_row *message, bool is_overtaken)
{
    const struct record *record = picker->record;
    bool arrives = message->delivered_seq != 0;
    bool is_seen = is_in_window(picker, message->sent_ns) || (arrives && is_in_window(picker, message->delivered_ns));
    if (!is_seen || (!arrives && message_is_duplicate(message))) {
        return;
    }
    g_autofree char *printed = own_printed_line(record, message);
    if (printed != NULL) {
        if (is_wanted_message(picker, message)) {
            diagram_add(picker->diagram, &(struct diagram_row){DIAGRAM_NOTE, message->sent_ns, message->seq,
                                                               message->from, -1, .label = printed});
        }
        return;
    }
    const char *name = diagram_name_message(record, message);
    const char *chatter = channel_language((enum channel)message->channel)->chatter;
    if (!picker->choice->with_pings && chatter != NULL && strcmp(name, chatter) == 0) {
        return;
    }
    char *label = g_strdup(name);
    char *detail = diagram_describe_message(record, message);
    if (is_wanted_message(picker, message)) {
        bool is_undelivered = mishaps_is_undelivered(record, message);
        bool is_lost = !arrives && !is_undelivered;
        if (is_lost && picker->timeline == NULL) {
            picker->timeline = timeline_new(record, TIMELINE_NODES);
        }
        const struct diagram_row row = {
            .kind = DIAGRAM_ARROW,
            .time_ns = message->sent_ns,
            .seq = message->seq,
            .from = message->from,
            .to = message->to,
            .is_lost = is_lost,
            .is_unheard = is_lost && mishaps_is_unheard(picker->timeline, message),
            .is_late = is_undelivered || diagram_is_late(message, is_overtaken),
            .is_duplicate = message_is_duplicate(message),
            .copied = message->seq,
            .arrives = message->delivered_seq,
            .label = label,
            .detail = detail,
            .has_fields = message->fields.length > 0,
        };
        add_message(picker, message, row);
    }
    g_free(label);
    g_free(detail);
}

void diagram_add_message(struct diagram *diagram, const struct message_row *message, bool is_overtaken,
                         int64_t until_ns)
{
    const struct diagram_choice choice = {.until_ns = MAX(until_ns, message->sent_ns), .with_pings = true};
    struct picker picker = {diagram->record, &choice, diagram, .client = -1};
    pick_message(&picker, message, is_overtaken);
    g_clear_pointer(&picker.timeline, timeline_free);
}

/* What a reader wants to see at a life line. */
static bool is_telling(const struct picker *picker, const struct observation *observation)
{
    switch ((int)observation->type) {
    case OBSERVE_ELECTED:
    case OBSERVE_LOOKING:
        return picker->choice->with_pings;
    case OBSERVE_THREAD_HELD_BACK:
        return picker->zxid == 0;
    case OBSERVE_PROPOSED:
    case OBSERVE_LOGGED:
    case OBSERVE_COMMITTED:
    case OBSERVE_DELIVERED:
        return picker->zxid != 0 && observation->value[0] == picker->zxid;
    default:
        return picker->zxid == 0 && observation_class(observation->type) == OBSERVATION_EVENT;
    }
}

static void pick_observations(struct picker *picker)
{
    const struct record *record = picker->record;
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *seen = &g_array_index(record->observations, struct observation_row, i);
        if (is_in_window(picker, seen->time_ns) && picker->is_chosen[seen->node] &&
            !(picker->choice->without_zab && record_node_at(record, seen->node)->is_server) &&
            is_telling(picker, &seen->observation)) {
            char *words = diagram_describe_observation(record, &seen->observation);
            struct diagram_row row = {DIAGRAM_NOTE, seen->time_ns, seen->seq, seen->node, -1, .label = words};
            g_autofree char *thread =
                held_thread_is(&seen->observation) ? held_thread_text(record, i, G_MAXUINT) : NULL;
            g_autofree char *detail = thread == NULL ? NULL : g_strjoin(" ", words, thread, NULL);
            row.detail = detail;
            row.has_fields = detail != NULL;
            row.is_turn = seen->type == OBSERVE_ESTABLISHED || seen->type == OBSERVE_STEPPED_DOWN ||
                          seen->type == OBSERVE_TRUNCATED;
            diagram_add(picker->diagram, &row);
            g_free(words);
        }
    }
}

static void pick_changes(struct picker *picker)
{
    const struct record *record = picker->record;
    for (guint i = 0; i < record->variables->len; i = variables_next_step(record, i)) {
        const struct variable_row *first = variable_at(record, i);
        if (is_in_window(picker, first->time_ns) && picker->is_chosen[first->node]) {
            const char *verb;
            char *detail = diagram_describe_changes(record, i, &verb);
            g_autofree char *label = g_strdup(verb);
            struct diagram_row row = {DIAGRAM_NOTE, first->time_ns, first->seq,       first->node,
                                      -1,           .label = label, .detail = detail, .has_fields = true};
            diagram_add(picker->diagram, &row);
            g_free(detail);
        }
    }
}

char *diagram_band_of(const struct record *record, guint fault)
{
    const struct fault_row *row = record_fault_at(record, fault);
    g_autofree char *label = diagram_describe_fault(record, row);
    g_autofree char *before =
        fault > 0 && row[-1].time_ns == row->time_ns ? diagram_describe_fault(record, row - 1) : NULL;
    return g_strcmp0(label, before) == 0 ? NULL : g_steal_pointer(&label);
}

static void pick_faults(struct picker *picker)
{
    for (guint i = 0; i < picker->record->faults->len; i++) {
        const struct fault_row *fault = record_fault_at(picker->record, i);
        g_autofree char *label = is_in_window(picker, fault->time_ns) ? diagram_band_of(picker->record, i) : NULL;
        if (label != NULL) {
            struct diagram_row row = {DIAGRAM_BAND, fault->time_ns, fault->seq,
                                      fault->node,  fault->peer,    .label = label};
            diagram_add(picker->diagram, &row);
        }
    }
}

/* ---- operations, for want of messages ---------------------------------------------------------------------------------- */

static void add_note(struct picker *picker, int64_t time_ns, uint64_t seq, int32_t node, char *label)
{
    if (is_in_window(picker, time_ns) && picker->is_chosen[node]) {
        diagram_add(picker->diagram, &(struct diagram_row){DIAGRAM_NOTE, time_ns, seq, node, -1, .label = label});
    }
}

/* An answer that no server gave, such as CONNECTIONLOSS, is a note at the client. */
static void pick_answer(struct picker *picker, const struct operation_row *operation)
{
    const struct record *record = picker->record;
    g_autofree char *name = record_word(record, WORD_OPERATION, operation->opcode);
    g_autofree char *path = record_copy(record, operation->path);
    g_autofree char *answer = operation_is_users(operation) ? own_answer_text(record, operation)
                                                            : diagram_describe_whole_reply(record, operation);
    g_autofree char *label = g_strdup_printf("%s%s%s: %s", name, *path == '\0' ? "" : " ", path, answer);
    if (operation->server < 0 || operation->server == operation->client) {
        add_note(picker, operation->returned_ns, operation->returned_seq, operation->client, label);
        return;
    }
    struct diagram_row row = {DIAGRAM_ARROW,     operation->returned_ns, operation->returned_seq,
                              operation->server, operation->client,      .arrives = operation->returned_seq,
                              .label = label};
    diagram_add(picker->diagram, &row);
}

static void pick_operation(struct picker *picker, const struct operation_row *operation)
{
    if (operation->parent != 0 || !picker->is_chosen[operation->client]) {
        return;
    }
    if (is_in_window(picker, operation->invoked_ns)) {
        g_autofree char *label = operation_is_users(operation)
                                     ? own_request_text(picker->record, operation)
                                     : diagram_describe_whole_request(picker->record, operation);
        add_note(picker, operation->invoked_ns, operation->invoked_seq, operation->client, label);
    }
    if (operation->returned_ns != RECORD_NEVER && is_in_window(picker, operation->returned_ns)) {
        pick_answer(picker, operation);
    }
}

static void pick_clients(struct picker *picker)
{
    const struct record *record = picker->record;
    for (guint i = 0; i < record->operations->len; i++) {
        pick_operation(picker, &g_array_index(record->operations, struct operation_row, i));
    }
    for (guint i = 0; i < record->events->len; i++) {
        const struct event_row *event = &g_array_index(record->events, struct event_row, i);
        g_autofree char *label = diagram_describe_event(record, event);
        add_note(picker, event->time_ns, event->seq, event->client, label);
    }
}

/* ---- all of it --------------------------------------------------------------------------------------------------------- */

static bool choose_nodes(struct picker *picker, GError **error)
{
    guint count = picker->record->nodes->len;
    char **known = g_new0(char *, count + 1);
    picker->is_chosen = g_new0(bool, count + 1);
    for (guint i = 0; i < count; i++) {
        known[i] = record_copy(picker->record, record_node_at(picker->record, (int32_t)i)->name);
        picker->is_chosen[i] = picker->choice->nodes == NULL;
    }
    bool ok = true;
    for (char **name = picker->choice->nodes; ok && name != NULL && *name != NULL; name++) {
        size_t index = 0;
        ok = choice_find("node", *name, name_in_strings, known, &index, error);
        picker->is_chosen[index] = true;
    }
    g_strfreev(known);
    return ok;
}

static bool choose_operation(struct picker *picker, struct diagram_choice *choice, GError **error)
{
    const struct record *record = picker->record;
    if (choice->operation > (int64_t)record->operations->len) {
        g_set_error(error, USAGE_ERROR, 0, "--operation %" G_GINT64_FORMAT ": the history has only %u operations",
                    choice->operation, record->operations->len);
        return false;
    }
    if (choice->operation > 0) {
        const struct operation_row *operation = record_operation_at(record, (guint)choice->operation - 1);
        picker->client = operation->client;
        picker->xid = operation->xid;
        picker->zxid = operation->zxid > 0 ? operation->zxid : 0;
        choice->from_ns = operation->invoked_ns;
        if (operation->returned_ns != RECORD_NEVER) {
            choice->until_ns = operation->returned_ns + LATE_NS;
        }
    }
    return true;
}

/* At most rows_max. */
static void keep_some(struct diagram *diagram, const struct diagram_choice *choice)
{
    guint count = diagram->rows->len;
    guint at = 0;
    while (at < count && diagram_row_at(diagram, at)->time_ns <= choice->keep_ns) {
        at++;
    }
    if (count <= choice->rows_max) {
        return;
    }
    guint end = MAX(choice->rows_max, MIN(at + choice->rows_max / AFTERWARDS, count));
    diagram->left_out = count - end;
    diagram->left_out_before = end - choice->rows_max;
    g_array_set_size(diagram->rows, end);
    g_array_remove_range(diagram->rows, 0, diagram->left_out_before);
    diagram_settle(diagram);
}

static void pick_all(struct picker *picker)
{
    const struct record *record = picker->record;
    struct diagram *diagram = picker->diagram;
    g_autofree bool *is_overtaken = mishaps_find_overtaken(record);
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *message = &g_array_index(record->messages, struct message_row, i);
        if (picker->is_chosen[message->from] && picker->is_chosen[message->to]) {
            pick_message(picker, message, is_overtaken[i]);
        }
    }
    g_clear_pointer(&picker->timeline, timeline_free);
    if (record->messages->len == 0) {
        pick_clients(picker);
    }
    pick_observations(picker);
    if (picker->choice->with_changes) {
        pick_changes(picker);
    }
    pick_faults(picker);
    diagram_settle(diagram);
    keep_some(diagram, picker->choice);
}

struct diagram *diagram_new(const struct record *record, const struct diagram_choice *choice, GError **error)
{
    struct diagram *diagram = diagram_empty(record);
    struct diagram_choice settled = *choice;
    struct picker picker = {record, &settled, diagram, NULL, choice->zxid, 0, .client = -1};
    if (choose_nodes(&picker, error) && choose_operation(&picker, &settled, error)) {
        pick_all(&picker);
    } else {
        diagram_free(diagram);
        diagram = NULL;
    }
    g_free(picker.is_chosen);
    return diagram;
}

/* ---- the timeline ------------------------------------------------------------------------------------------------------ */

void timeline_text(const struct record *record, int64_t from_ns, int64_t until_ns, GString *out)
{
    const struct diagram_choice choice = {.from_ns = from_ns, .until_ns = until_ns};
    struct diagram *diagram = diagram_empty(record);
    struct picker picker = {record, &choice, diagram, g_new(bool, record->nodes->len + 1), 0, 0, .client = -1};
    memset(picker.is_chosen, true, record->nodes->len + 1);
    pick_faults(&picker);
    pick_observations(&picker);
    diagram_settle(diagram);
    for (guint i = 0; i < diagram->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(diagram, i);
        if (row->kind == DIAGRAM_BAND || row->is_turn) {
            char *name = row->kind == DIAGRAM_BAND ? g_strdup("fault") : node_name_of(record, row->from);
            g_string_append_printf(out, "  %10.6f s  %-12s %s\n", diagram_seconds(row->time_ns), name, row->label);
            g_free(name);
        }
    }
    diagram_free(diagram);
    g_free(picker.is_chosen);
}
