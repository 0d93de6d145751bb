#include "plots/diagram/happenings.h"

#include <string.h>

#include "checker/finding.h"
#include "plots/diagram/diagram.h"
#include "plots/diagram/mishaps.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/op.h"
#include "sim/record/fields/recorded_fields.h"
#include "sim/record/observation_info.h"
#include "sim/record/queries.h"
#include "sim/record/record_names.h"

/* ---- which ------------------------------------------------------------------------------------------------------- */

static gint compare_happenings(gconstpointer a, gconstpointer b)
{
    const struct happening *left = a;
    const struct happening *right = b;
    return (left->seq > right->seq) - (left->seq < right->seq);
}

static void add(GArray *happenings, uint64_t seq, enum happening_kind kind, guint row)
{
    const struct happening happening = {seq, kind, row};
    if (seq != 0) {
        g_array_append_val(happenings, happening);
    }
}

GArray *happenings_of(const struct record *record)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct happening));
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *message = &g_array_index(record->messages, struct message_row, i);
        add(all, message->seq, HAPPENING_SENT, i);
        add(all, message->delivered_seq, HAPPENING_ARRIVED, i);
    }
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *said = &g_array_index(record->observations, struct observation_row, i);
        add(all, observation_class(said->observation.type) == OBSERVATION_BOOKKEEPING ? 0 : said->seq, HAPPENING_SAID,
            i);
    }
    for (guint i = 0; i < record->faults->len; i++) {
        add(all, g_array_index(record->faults, struct fault_row, i).seq, HAPPENING_FAULT, i);
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *operation = &g_array_index(record->operations, struct operation_row, i);
        add(all, operation->parent == 0 ? operation->invoked_seq : 0, HAPPENING_ASKED, i);
        add(all, operation->parent == 0 ? operation->returned_seq : 0, HAPPENING_TOLD, i);
    }
    for (guint i = 0; i < record->events->len; i++) {
        add(all, g_array_index(record->events, struct event_row, i).seq, HAPPENING_EVENT, i);
    }
    for (guint i = 0; i < record->sessions->len; i++) {
        add(all, g_array_index(record->sessions, struct session_row, i).seq, HAPPENING_SESSION, i);
    }
    for (guint i = 0; i < record->variables->len; i = variables_next_step(record, i)) {
        add(all, variable_at(record, i)->seq, HAPPENING_CHANGED, i);
    }
    g_array_sort(all, compare_happenings);
    return all;
}

/* ---- when, to whom ------------------------------------------------------------------------------------------------- */

int64_t happening_time(const struct record *record, const struct happening *happening)
{
    switch (happening->kind) {
    case HAPPENING_SENT:
        return record_message_at(record, happening->row)->sent_ns;
    case HAPPENING_ARRIVED:
        return record_message_at(record, happening->row)->delivered_ns;
    case HAPPENING_SAID:
        return g_array_index(record->observations, struct observation_row, happening->row).time_ns;
    case HAPPENING_FAULT:
        return g_array_index(record->faults, struct fault_row, happening->row).time_ns;
    case HAPPENING_ASKED:
        return record_operation_at(record, happening->row)->invoked_ns;
    case HAPPENING_TOLD:
        return record_operation_at(record, happening->row)->returned_ns;
    case HAPPENING_EVENT:
        return g_array_index(record->events, struct event_row, happening->row).time_ns;
    case HAPPENING_SESSION:
        return g_array_index(record->sessions, struct session_row, happening->row).time_ns;
    case HAPPENING_CHANGED:
        return variable_at(record, happening->row)->time_ns;
    }
    return 0;
}

int32_t happening_node(const struct record *record, const struct happening *happening)
{
    switch (happening->kind) {
    case HAPPENING_SENT:
        return record_message_at(record, happening->row)->from;
    case HAPPENING_ARRIVED:
        return record_message_at(record, happening->row)->to;
    case HAPPENING_SAID:
        return g_array_index(record->observations, struct observation_row, happening->row).node;
    case HAPPENING_FAULT:
        return -1;
    case HAPPENING_ASKED:
    case HAPPENING_TOLD:
        return record_operation_at(record, happening->row)->client;
    case HAPPENING_EVENT:
        return g_array_index(record->events, struct event_row, happening->row).client;
    case HAPPENING_SESSION:
        return g_array_index(record->sessions, struct session_row, happening->row).client;
    case HAPPENING_CHANGED:
        return variable_at(record, happening->row)->node;
    }
    return -1;
}

bool node_has_streams(const struct record *record, int32_t node)
{
    return node >= 0 && first_observation(record, KINDS(OBSERVE_STREAM_DIALED), node, ANY_TIME) != NULL;
}

/* ---- in words -------------------------------------------------------------------------------------------------------- */

static char *message_text(const struct record *record, const struct message_row *message, bool is_arrival)
{
    char *from = node_name_of(record, message->from);
    char *to = node_name_of(record, message->to);
    char *words = g_strchomp(diagram_describe_message(record, message));
    char *text = is_arrival ? g_strdup_printf("%s gets %s from %s%s", to, words, from,
                                              message_is_duplicate(message) ? " (a duplicate)" : "")
                 : message_is_duplicate(message)
                     ? g_strdup_printf("the network duplicates %s from %s to %s", words, from, to)
                     : g_strdup_printf("%s sends %s to %s%s", from, words, to,
                                       message->delivered_seq == 0 ? " (it never arrives)" : "");
    g_free(words);
    g_free(from);
    g_free(to);
    return text;
}

static char *event_text(const struct record *record, const struct event_row *event)
{
    g_autofree char *words = diagram_describe_event(record, event);
    return g_strconcat(event->type == EVENT_NONE ? "" : "gets the ", words, NULL);
}

static char *session_text(const struct session_row *session)
{
    const char *name = session_state_name(session->state);
    return g_strdup_printf("session 0x%" G_GINT64_MODIFIER "x is %s", (uint64_t)session->session,
                           name == NULL ? "?" : name);
}

static char *operation_text(const struct record *record, const struct operation_row *operation, bool is_reply)
{
    char *words = is_reply ? diagram_describe_reply(record, operation) : diagram_describe_request(record, operation);
    char *text = g_strdup_printf("%s %s", is_reply ? "is told" : "asks for", words);
    g_free(words);
    return text;
}

char *happening_action(const struct record *record, const struct happening *happening)
{
    guint row = happening->row;
    if (happening->kind == HAPPENING_SAID) {
        return diagram_describe_observation(
            record, &g_array_index(record->observations, struct observation_row, row).observation);
    }
    if (happening->kind == HAPPENING_CHANGED) { /* in full, so that a search finds every change */
        GString *text = g_string_new(NULL);
        variables_print_step(record, row, text);
        return g_string_free(text, FALSE);
    }
    if (happening->kind == HAPPENING_EVENT) {
        return event_text(record, &g_array_index(record->events, struct event_row, row));
    }
    if (happening->kind == HAPPENING_SESSION) {
        return session_text(&g_array_index(record->sessions, struct session_row, row));
    }
    return operation_text(record, record_operation_at(record, row), happening->kind == HAPPENING_TOLD);
}

char *happening_text(const struct record *record, const struct happening *happening)
{
    guint row = happening->row;
    if (happening->kind == HAPPENING_SENT || happening->kind == HAPPENING_ARRIVED) {
        return message_text(record, record_message_at(record, row), happening->kind == HAPPENING_ARRIVED);
    }
    if (happening->kind == HAPPENING_FAULT) {
        char *fault = diagram_describe_fault(record, &g_array_index(record->faults, struct fault_row, row));
        char *text = g_strdup_printf("fault: %s", fault);
        g_free(fault);
        return text;
    }
    char *who = node_name_of(record, happening_node(record, happening));
    char *action = happening_action(record, happening);
    char *text = g_strdup_printf("%s %s", who, action);
    g_free(who);
    g_free(action);
    return text;
}

/* ---- searching ---------------------------------------------------------------------------------------------------------- */

static bool is_turn(const struct record *record, const struct happening *happening)
{
    enum observation_type type =
        happening->kind == HAPPENING_SAID
            ? g_array_index(record->observations, struct observation_row, happening->row).observation.type
            : OBSERVATION_COUNT;
    return type == OBSERVE_ESTABLISHED || type == OBSERVE_STEPPED_DOWN || type == OBSERVE_LEADING ||
           type == OBSERVE_RESIGNED;
}

char *happening_simplify(const char *text)
{
    return g_strdelimit(g_ascii_strdown(text, -1), "-", ' ');
}

bool happening_matches(const struct record *record, const struct happening *happening, const char *wanted)
{
    if (strcmp(wanted, "fault") == 0) {
        return happening->kind == HAPPENING_FAULT;
    }
    if (strcmp(wanted, "leader") == 0) {
        return is_turn(record, happening);
    }
    if (happening->kind == HAPPENING_CHANGED && strchr(wanted, '=') == NULL && strstr(wanted, "sets") == NULL &&
        strstr(wanted, "clears") == NULL) {
        return false; /* a variable often has the name of an observation */
    }
    char *text = happening_text(record, happening);
    char *simple = happening_simplify(text);
    bool found = strstr(simple, wanted) != NULL;
    g_free(simple);
    g_free(text);
    return found;
}
