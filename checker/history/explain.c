#include "checker/history/explain.h"

#include <inttypes.h>

#include "protocol/base/text.h"
#include "protocol/wire/op.h"

#define OCTETS_SHOWN_MAX 40

void explain_octets(GString *story, struct bytes octets)
{
    if (bytes_is_null(octets)) {
        g_string_append(story, "null");
        return;
    }
    g_string_append_c(story, '"');
    for (size_t i = 0, end = text_boundary(octets, MIN(bytes_size(octets), OCTETS_SHOWN_MAX)); i < end;) {
        uint8_t c = octets.data[i];
        size_t length = g_ascii_isprint(c) ? 1 : text_letter_length(octets, i);
        if (c == '"' || c == '\\') {
            g_string_append_printf(story, "\\%c", c);
        } else if (length > 0) {
            g_string_append_len(story, (const char *)octets.data + i, (gssize)length);
        } else {
            g_string_append_printf(story, "\\x%02x", c);
        }
        i += MAX(length, 1);
    }
    g_string_append(story, octets.length > OCTETS_SHOWN_MAX ? "..\"" : "\"");
}

void explain_error(GString *story, int32_t error)
{
    const char *name = error == ZOK ? "ok" : zk_error_name(error);
    if (name == NULL) {
        g_string_append_printf(story, "error %d", error);
    } else {
        g_string_append(story, name);
    }
}

void explain_stat(GString *story, const struct stat_row *stat)
{
    g_string_append_printf(story,
                           "czxid 0x%" PRIx64 " mzxid 0x%" PRIx64 " pzxid 0x%" PRIx64
                           " version %d cversion %d owner 0x%" PRIx64 " length %d children %d",
                           (uint64_t)stat->czxid, (uint64_t)stat->mzxid, (uint64_t)stat->pzxid, stat->version,
                           stat->cversion, (uint64_t)stat->ephemeral_owner, stat->data_length, stat->num_children);
}

static void explain_opcode(GString *story, int32_t opcode)
{
    const char *name = opcode_name(opcode);
    if (name == NULL) {
        g_string_append_printf(story, "operation %d", opcode);
    } else {
        g_string_append(story, name);
    }
}

const char *finding_transaction(struct finding *finding, const struct change *change)
{
    GString *text = g_string_new(NULL);
    g_string_append_printf(text, "%s (", finding_zxid(finding, change->zxid));
    explain_opcode(text, change->type);
    g_string_append_printf(text, " of session %s, xid %d)", finding_session(finding, change->session), change->cxid);
    return finding_take(finding, text);
}

const char *finding_error(struct finding *finding, int32_t error)
{
    GString *text = g_string_new(NULL);
    explain_error(text, error);
    return finding_take(finding, text);
}

const char *finding_stat(struct finding *finding, const struct stat_row *stat)
{
    GString *text = g_string_new(NULL);
    explain_stat(text, stat);
    finding_zxid(finding, stat->czxid);
    finding_zxid(finding, stat->mzxid);
    finding_zxid(finding, stat->pzxid);
    return finding_take(finding, text);
}

const char *finding_bytes(struct finding *finding, struct bytes bytes)
{
    GString *text = g_string_new(NULL);
    explain_octets(text, bytes);
    return finding_take(finding, text);
}

void explain_call(GString *story, const struct record *record, const struct operation_row *operation)
{
    explain_opcode(story, operation->opcode);
    struct bytes path = record_octets(record, operation->path);
    if (path.length > 0) {
        g_string_append_c(story, ' ');
        g_string_append_len(story, (const char *)path.data, path.length);
    }
    struct bytes data = record_octets(record, operation->data);
    if (data.length > 0 || (!bytes_is_null(data) && operation->opcode == OP_SET_DATA)) {
        g_string_append_c(story, ' ');
        explain_octets(story, data);
    }
    if (opcode_is_create(operation->opcode) && operation->flags != MODE_PERSISTENT) {
        const char *mode = create_mode_name(operation->flags);
        g_string_append_printf(story, " %s", mode == NULL ? "with unknown flags" : mode);
    }
    bool versioned =
        operation->opcode == OP_DELETE || operation->opcode == OP_SET_DATA || operation->opcode == OP_CHECK;
    if (versioned && operation->version != -1) {
        g_string_append_printf(story, " if version %d", operation->version);
    }
    if (operation->watch) {
        g_string_append(story, " with a watch");
    }
}

void explain_returned(GString *story, const struct record *record, const struct operation_row *operation)
{
    struct bytes path = record_octets(record, operation->result_path);
    if (!bytes_is_null(path)) {
        g_string_append(story, ", made ");
        g_string_append_len(story, (const char *)path.data, path.length);
    }
    if (operation->opcode == OP_GET_DATA && operation->outcome == OUTCOME_OK) {
        g_string_append(story, ", data ");
        explain_octets(story, record_octets(record, operation->result_data));
    }
    if (operation->children.length >= 0) {
        g_string_append(story, ", children {");
        struct bytes children = record_octets(record, operation->children);
        size_t end = text_boundary(children, MIN(bytes_size(children), (size_t)4 * OCTETS_SHOWN_MAX));
        for (size_t i = 0; i < end; i++) {
            g_string_append_c(story, children.data[i] == '\n' ? ' ' : (char)children.data[i]);
        }
        g_string_append(story, children.length > 4 * OCTETS_SHOWN_MAX ? " ..}" : "}");
    }
    if (operation->stat >= 0) {
        const struct stat_row *stat = record_stat_at(record, operation->stat);
        g_string_append_printf(story, ", version %d", stat->version);
    }
}

static void explain_outcome(GString *story, struct finding *finding, const struct operation_row *operation)
{
    switch (operation->outcome) {
    case OUTCOME_PENDING:
        g_string_append(story, operation_is_abandoned(finding->record, operation) ? "no answer" : "no answer yet");
        return;
    case OUTCOME_INDETERMINATE:
        g_string_append(story, "connection lost, outcome unknown");
        break;
    case OUTCOME_NOT_SENT:
        g_string_append(story, "never sent");
        break;
    case OUTCOME_OK:
    case OUTCOME_FAILED:
        explain_error(story, operation->error);
        explain_returned(story, finding->record, operation);
        if (operation->parent == 0) {
            g_string_append_printf(story, ", zxid %s", finding_zxid(finding, operation->zxid));
        }
        break;
    }
    if (operation->parent == 0) {
        g_string_append_printf(story, ", at %s", finding_instant(finding, operation->returned_ns));
    }
}

void finding_operation(struct finding *finding, int64_t index)
{
    const struct operation_row *operation = &g_array_index(finding->record->operations, struct operation_row, index);
    GString *words = g_string_new(NULL);
    explain_call(words, finding->record, operation);
    if (operation->parent == 0) {
        g_string_append_printf(words, " at %s -> ", finding_instant(finding, operation->invoked_ns));
    } else {
        g_string_append(words, " in a multi -> ");
    }
    explain_outcome(words, finding, operation);
    finding_path(finding, record_octets(finding->record,
                                        operation->result_path.length > 0 ? operation->result_path : operation->path));
    finding_cite(finding, EVIDENCE_OPERATION, index, words->str);
    finding_detail(finding, "%s: %s", finding_name(finding, operation->client), words->str);
    finding_line_tells_evidence(finding);
    g_string_free(words, TRUE);
}

void finding_delivery(struct finding *finding, const struct observation_row *row, const struct change *change)
{
    struct evidence *evidence = finding_observation(finding, row, "delivered %s", finding_transaction(finding, change));
    evidence->part = PART_DELIVERY;
    evidence->zxid = change->zxid;
}

const char *finding_cite_event(struct finding *finding, const struct event_row *event)
{
    const char *name = event_type_name(event->type);
    struct bytes path = record_octets(finding->record, event->path);
    GString *words = g_string_new(NULL);
    g_string_printf(words, "event %s %s", name == NULL ? "of unknown type" : name, finding_path(finding, path));
    int64_t index = event - &g_array_index(finding->record->events, struct event_row, 0);
    return finding_cite(finding, EVIDENCE_EVENT, index, finding_take(finding, words))->words;
}

void finding_event(struct finding *finding, const struct event_row *event)
{
    finding_detail(finding, "%s: %s at %s", finding_name(finding, event->client), finding_cite_event(finding, event),
                   finding_instant(finding, event->time_ns));
    if (event->zxid > 0) {
        finding_append(finding, ", zxid %s", finding_zxid(finding, event->zxid));
    }
}
