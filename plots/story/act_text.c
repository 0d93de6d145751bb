#include "plots/story/act_text.h"

#include <string.h>

#include "checker/explanations/own_requests.h"
#include "plots/diagram/diagram.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/op.h"
#include "protocol/wire/packet.h"
#include "sim/base/text/plural.h"
#include "sim/record/record_names.h"
#include "sim/store/data_file.h"
#include "sim/world/exit_words.h"

static const char *known(const char *name)
{
    return name != NULL ? name : "?";
}

static const struct message_row *message_of(const struct record *record, const struct act *act)
{
    return &g_array_index(record->messages, struct message_row, act->row);
}

static const struct observation *observation_of(const struct record *record, const struct act *act)
{
    return &g_array_index(record->observations, struct observation_row, act->row).observation;
}

/* `name` is as in protocol/observation.h.  Returns NULL for a value that tells a reader nothing. */
static char *describe_value(const struct record *record, const char *name, int64_t value)
{
    static const char *const servers[] = {"leader", "proposed leader", "learner", NULL};
    const char *alternative = strstr(name, " or 0 ");
    if (strstr(name, "digest") != NULL) {
        return NULL;
    }
    if (g_str_equal(name, "transaction type")) {
        return g_strdup(known(opcode_name((int32_t)value)));
    }
    if (g_str_equal(name, "packet type")) {
        return g_strdup(known(packet_type_name((int32_t)value)));
    }
    if (g_str_equal(name, "step-down reason")) {
        return g_strdup(step_down_reason_name((enum step_down_reason)value));
    }
    if (g_str_equal(name, "drop reason")) {
        return g_strdup(drop_reason_name((enum drop_reason)value));
    }
    if (alternative != NULL) { /* "1 commit or 0 abort" */
        const char *first = name + strlen("1 ");
        return value != 0 ? g_strndup(first, (gsize)(alternative - first)) : g_strdup(alternative + strlen(" or 0 "));
    }
    if (g_str_has_prefix(name, "1 ")) { /* "1 if resumed" */
        return value != 0 ? g_strdup(strchr(name + strlen("1 "), ' ') + 1) : NULL;
    }
    g_autofree char *key =
        g_strdelimit(g_strdup(name + (g_str_has_prefix(name, "its ") ? strlen("its ") : 0)), " ", '-');
    if (strstr(name, "zxid") != NULL || strstr(name, "mask") != NULL || g_str_equal(name, "session")) {
        return g_strdup_printf("%s=0x%" G_GINT64_MODIFIER "x", key, (uint64_t)value);
    }
    return g_strdup_printf("%s=%" G_GINT64_FORMAT, key,
                           g_strv_contains(servers, name) ? record_server_id(record, value) : value);
}

/* A diagram's words leave out most values, but two runs may differ in any. */
static char *describe_observation(const struct record *record, const struct observation *observation)
{
    if ((int)observation->type >= OBSERVE_PLUGIN_FIRST) {
        return diagram_describe_observation(record, observation);
    }
    g_auto(GStrv) names = g_strsplit(observation_values((int32_t)observation->type), ", ", -1);
    GString *text = g_string_new(observation_name(observation->type));
    for (guint i = 0; names[i] != NULL; i++) {
        g_autofree char *value = describe_value(record, names[i], observation->value[i]);
        if (g_str_equal(names[i], "transaction type")) { /* it comes first, where a short label keeps it */
            gssize end = (gssize)strcspn(text->str, " ");
            g_string_insert_c(g_string_insert(text, end, value), end, ' ');
        } else if (value != NULL) {
            g_string_append_printf(text, " %s", value);
        }
    }
    return g_string_free(text, FALSE);
}

/* A diagram has no room for the parts of a multi. */
static char *describe_result(const struct record *record, guint index)
{
    const struct operation_row *row = &g_array_index(record->operations, struct operation_row, index);
    if (row->opcode >= OBSERVE_PLUGIN_FIRST) {
        return own_answer_text(record, row);
    }
    g_autofree char *reply = diagram_describe_whole_reply(record, row);
    GString *text = g_string_new(reply);
    for (guint i = 1; index + i < record->operations->len && row[i].parent == (int64_t)index + 1; i++) {
        g_autofree char *part = diagram_describe_whole_reply(record, &row[i]);
        g_string_append_printf(text, "; %s", part);
    }
    return g_string_free(text, FALSE);
}

static char *describe_operation(const struct record *record, guint index, bool is_answered)
{
    const struct operation_row *row = &g_array_index(record->operations, struct operation_row, index);
    g_autofree char *request = row->opcode >= OBSERVE_PLUGIN_FIRST ? own_request_text(record, row)
                                                                   : diagram_describe_whole_request(record, row);
    g_autofree char *reply = is_answered ? describe_result(record, index) : NULL;
    return reply == NULL ? g_strconcat("asks ", request, NULL) : g_strconcat(request, ": ", reply, NULL);
}

/* The body of a reply can be read only with its request, as the client did. */
static char *describe_message(const struct record *record, const struct act *act)
{
    g_autofree char *text = diagram_describe_message(record, message_of(record, act));
    for (guint i = 0; i < record->operations->len; i++) {
        if (behaviour_is_reply(record, act->row, i)) {
            g_autofree char *operation = describe_operation(record, i, true);
            return g_strdup_printf("%s (%s)", text, operation);
        }
    }
    return g_steal_pointer(&text);
}

char *act_describe(const struct record *record, const struct act *act)
{
    switch (act->kind) {
    case ACT_SEND:
    case ACT_ARRIVAL:
        return describe_message(record, act);
    case ACT_FAULT:
        return diagram_describe_fault(record, &g_array_index(record->faults, struct fault_row, act->row));
    case ACT_DISK: {
        const struct disk_row *row = &g_array_index(record->disks, struct disk_row, act->row);
        g_autofree char *file =
            row->operation == OUTPUT_LOAD || row->file_kind == FILE_PLUGIN
                ? NULL
                : data_file_text((struct file_name){(enum file_kind)row->file_kind, row->file_zxid});
        if (file == NULL && row->octets == 0) { /* The record lacks the size of a file that a plug-in replaces. */
            return g_strdup_printf("%s: %s", known(disk_operation_name(row->operation)),
                                   known(disk_result_name(row->result)));
        }
        return g_strdup_printf("%s of %s%s%s: %s", known(disk_operation_name(row->operation)),
                               row->operation == OUTPUT_DELETE && file != NULL ? "" : COUNTED(row->octets, "byte"),
                               row->operation == OUTPUT_DELETE || file == NULL ? "" : " in ", file == NULL ? "" : file,
                               known(disk_result_name(row->result)));
    }
    case ACT_SESSION:
        return g_strconcat(
            "session ", known(session_state_name(g_array_index(record->sessions, struct session_row, act->row).state)),
            NULL);
    case ACT_WATCH: {
        const struct event_row *row = &g_array_index(record->events, struct event_row, act->row);
        g_autofree char *path = record_copy(record, row->path);
        return g_strconcat(known(event_type_name(row->type)), " ", path, NULL);
    }
    case ACT_REQUEST:
    case ACT_ANSWER:
        return describe_operation(record, act->row, act->kind == ACT_ANSWER);
    case ACT_OBSERVATION:
    case ACT_KIND_COUNT:
        break;
    }
    if (observation_of(record, act)->type == OBSERVE_REFUSED) {
        g_autofree char *words = exit_words_of_refusal(record, record_observation_at(record, act->row));
        return g_strjoin(" ", observation_name(OBSERVE_REFUSED), words, NULL);
    }
    return describe_observation(record, observation_of(record, act));
}

char *act_hidden_difference(const struct record *record, const struct act *act, const struct record *other_record,
                            const struct act *other)
{
    if (act->kind != other->kind || (act->kind != ACT_SEND && act->kind != ACT_ARRIVAL)) {
        return g_strdup("");
    }
    struct bytes own = record_octets(record, message_of(record, act)->octets);
    struct bytes others = record_octets(other_record, message_of(other_record, other)->octets);
    int32_t at = 0;
    while (at < own.length && at < others.length && own.data[at] == others.data[at]) {
        at++;
    }
    return at < own.length ? g_strdup_printf(" (%s; byte %d is 0x%02x)", COUNTED(own.length, "byte"), at, own.data[at])
                           : g_strdup_printf(" (%s)", COUNTED(own.length, "byte"));
}
