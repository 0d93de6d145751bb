/* The explanation of a violation names what matters, in lines of six forms:
 *
 *   "  server-2 at 1.002000 s: decided to commit"                                      a note at a node
 *   "  server-2 ended at 1.002000 s: echo.c:38: divides by zero"                       the same: why it ended by itself
 *   "  A (wait) is blocked on coordinator since 1.002000 s"                              a note, too
 *   "  waiting: client-1 client-2"                                                      a note at each, from when on it waited
 *   "  client-1: setData /a "x" at 1.000000 s -> ok, ..., at 1.002000 s"                an operation
 *   "  client-1: event NodeDataChanged /a at 1.002000 s, zxid 0x100000003"              of a watch */
#include <string.h>

#include "checker/history/explain.h"
#include "protocol/wire/op.h"
#include "sim/cmd/render/diagram/slide_story.h"
#include "sim/world/fault.h"

#define RECENT_NS INT64_C(1000000000)
#define MICROSECOND 1000 /* as exactly as explanations tell */
#define ZXIDS_MAX 3U
#define BLOCKED ") is blocked on "
#define SINCE " since "
#define STEP "the invariant, after a step of "
#define WAITING "waiting: "
#define WAIT_NS INT64_C(1000000000) /* what is shown of a node that waits for ever */

/* "1.002000 s": a new time_ns, and where the text goes on; NULL if there is none. */
static const char *read_time(const char *text, int64_t *time_ns)
{
    char *end = NULL;
    double seconds = g_ascii_strtod(text, &end);
    if (end == text || !g_str_has_prefix(end, " s")) {
        return NULL;
    }
    *time_ns = (int64_t)(seconds * 1e9 + 0.5);
    return end + 2;
}

/* " (wait) is blocked on coordinator since 1.002000 s": what follows a site's name. */
static bool is_blocked(const char *text)
{
    return g_str_has_prefix(text, " (") && strstr(text, BLOCKED) != NULL && strstr(text, SINCE) != NULL;
}

/* Which node the line is about, and the text after its name; real clients have names such as "ann (127.0.0.1:50248)". */
static int32_t read_node(const struct record *record, const char *line, const char **after)
{
    for (guint i = 0; i < record->nodes->len; i++) {
        struct bytes name = record_octets(record, g_array_index(record->nodes, struct node_row, i).name);
        *after = line + bytes_size(name);
        if (strncmp(line, (const char *)name.data, bytes_size(name)) == 0 &&
            (g_str_has_prefix(*after, ": ") || g_str_has_prefix(*after, " at ") ||
             g_str_has_prefix(*after, " ended at ") || is_blocked(*after))) {
            return (int32_t)i;
        }
    }
    return -1;
}

static bool is_at(int64_t time_ns, int64_t told_ns)
{
    return time_ns >= told_ns && time_ns - told_ns < MICROSECOND;
}

/* What the node said then, NULL if nothing. */
static const struct observation_row *find_observation(const struct record *record, int32_t node, int64_t told_ns)
{
    const struct observation_row *found = NULL;
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *said = &g_array_index(record->observations, struct observation_row, i);
        if (said->node == node && is_at(said->time_ns, told_ns)) {
            found = said;
        }
    }
    return found;
}

void story_widen(struct story *story, int64_t time_ns)
{
    story->from_ns = MIN(story->from_ns, time_ns);
    story->until_ns = MAX(story->until_ns, time_ns);
}

static void add_zxid(struct story *story, int64_t zxid)
{
    if (zxid > 0 && story->zxids->len < ZXIDS_MAX) {
        g_array_append_val(story->zxids, zxid);
    }
}

static void add_note(struct story *story, const struct diagram_row *row)
{
    g_array_append_vals(story->notes, row, 1);
    story->has_servers |= story_is_server(story, row->from);
    story_widen(story, row->time_ns);
}

/* The node ended by itself. */
static void read_end(struct story *story, int32_t node, int64_t time_ns, const char *words)
{
    const GArray *faults = story->record->faults;
    for (guint i = 0; i < faults->len; i++) {
        const struct fault_row *fault = &g_array_index(faults, struct fault_row, i);
        if (fault->kind == FAULT_EXIT && fault->node == node && is_at(fault->time_ns, time_ns)) {
            const struct diagram_row row = {DIAGRAM_NOTE, fault->time_ns,          fault->seq, node,
                                            -1,           .label = g_strdup(words)};
            add_note(story, &row);
            return;
        }
    }
}

/* "write 77, answered at 4.998774 s", of protocols of one's own: told when the answer comes. */
static bool read_call(struct story *story, int32_t node, int64_t time_ns, const char *words)
{
    const GArray *operations = story->record->operations;
    for (guint i = 0; i < operations->len; i++) {
        const struct operation_row *operation = &g_array_index(operations, struct operation_row, i);
        if (operation->client == node && is_at(operation->invoked_ns, time_ns)) {
            bool is_answered = operation->returned_ns != RECORD_NEVER;
            const char *end = g_strrstr(words, ", answered at ");
            gsize length = end == NULL ? strlen(words) : (gsize)(end - words);
            const struct diagram_row row = {DIAGRAM_NOTE,
                                            is_answered ? operation->returned_ns : operation->invoked_ns,
                                            is_answered ? operation->returned_seq : operation->invoked_seq,
                                            node,
                                            -1,
                                            .label = g_strndup(words, length)};
            add_note(story, &row);
            if (!is_answered) {
                g_array_append_vals(story->waits, &(struct wait){node, operation->invoked_seq}, 1);
                story_widen(story, operation->invoked_ns + WAIT_NS);
            }
            return true;
        }
    }
    return false;
}

static void read_note(struct story *story, int32_t node, const char *text)
{
    int64_t time_ns;
    const char *words = read_time(text, &time_ns);
    if (words == NULL || !g_str_has_prefix(words, ": ")) {
        return;
    }
    const struct observation_row *said = find_observation(story->record, node, time_ns);
    if (said == NULL) {
        if (!read_call(story, node, time_ns, words + 2)) {
            read_end(story, node, time_ns, words + 2);
        }
        return;
    }
    const struct diagram_row row = {DIAGRAM_NOTE, said->time_ns, said->seq, node, -1, .label = g_strdup(words + 2)};
    const char *zxid = strstr(row.label, "delivered 0x");
    add_zxid(story, zxid == NULL ? 0 : (int64_t)g_ascii_strtoull(zxid + strlen("delivered "), NULL, 16));
    add_note(story, &row);
}

/* A note where the node said this for the last time before that number. */
static void add_last(struct story *story, int32_t node, enum observation_type type, uint64_t before, const char *label)
{
    const struct observation_row *last = NULL;
    for (guint i = 0; i < story->record->observations->len; i++) {
        const struct observation_row *said = &g_array_index(story->record->observations, struct observation_row, i);
        if (said->node == node && said->observation.type == type && said->seq < before) {
            last = said;
        }
    }
    if (last != NULL) {
        const struct diagram_row row = {DIAGRAM_NOTE, last->time_ns, last->seq, node, -1, .label = g_strdup(label)};
        add_note(story, &row);
    }
}

/* The names of clients, with a blank between two. */
static void read_waiting(struct story *story, const char *text)
{
    char **names = g_strsplit(text, " ", -1);
    for (guint i = 0; i < story->record->nodes->len; i++) {
        struct bytes octets =
            record_octets(story->record, g_array_index(story->record->nodes, struct node_row, i).name);
        char *name = g_strndup((const char *)octets.data, bytes_size(octets));
        if (g_strv_contains((const char *const *)names, name)) {
            add_last(story, (int32_t)i, OBSERVE_WAITING, UINT64_MAX, "waits from now on");
        }
        g_free(name);
    }
    g_strfreev(names);
}

static void read_blocked(struct story *story, int32_t node, const char *text)
{
    const char *words = strstr(text, BLOCKED) + strlen(") is ");
    const char *since = strstr(words, SINCE);
    int64_t time_ns;
    const struct observation_row *said = since == NULL || read_time(since + strlen(SINCE), &time_ns) == NULL
                                             ? NULL
                                             : find_observation(story->record, node, time_ns);
    if (said != NULL) {
        const struct diagram_row row = {
            DIAGRAM_NOTE, said->time_ns, said->seq, node, -1, .label = g_strndup(words, (gsize)(since - words))};
        add_note(story, &row);
        add_last(story, node, OBSERVE_COMMIT_VOTED, said->seq,
                 "votes yes"); /* since then it is bound to what others decide */
    }
}

/* ---- operations ------------------------------------------------------------------------------------------------------ */

static void add_operation(struct story *story, const struct operation_row *operation)
{
    bool is_answered = operation->server >= 0 && operation->returned_ns != RECORD_NEVER;
    if (!diagram_add_operation(story->slide, operation)) {
        return;
    }
    story->has_servers = true;
    story_widen(story, operation->invoked_ns);
    if (is_answered) {
        story_widen(story, operation->returned_ns);
    }
    add_zxid(story, is_answered && !opcode_is_read(operation->opcode) ? operation->zxid : 0);
}

static bool is_told_as(const struct record *record, guint operation, const char *line)
{
    const struct history history = {.record = record};
    GString *told = g_string_new(NULL);
    explain_operation(told, &history, operation);
    bool is = strcmp(g_strstrip(told->str), line) == 0;
    g_string_free(told, TRUE);
    return is;
}

/* "client-1: ... at TIME": its operation that began then.  A client that does not wait for answers begins several at once. */
static void read_operation(struct story *story, int32_t client, const char *line)
{
    const GArray *operations = story->record->operations;
    const struct operation_row *found = NULL;
    int64_t time_ns;
    for (const char *at = strstr(line, " at "); at != NULL && found == NULL; at = strstr(at + 1, " at ")) {
        for (guint i = 0; read_time(at + 4, &time_ns) != NULL && i < operations->len; i++) {
            const struct operation_row *operation = &g_array_index(operations, struct operation_row, i);
            if (operation->client == client && operation->parent == 0 && is_at(operation->invoked_ns, time_ns) &&
                (found == NULL || is_told_as(story->record, i, line))) {
                found = operation;
            }
        }
    }
    if (found != NULL) {
        add_operation(story, found);
    }
}

/* "client-1: event NodeDataChanged /a at TIME, zxid ...": from a watch, as a note. */
static void read_event(struct story *story, int32_t client, const char *text)
{
    const GArray *events = story->record->events;
    const char *at = g_strrstr(text, " at ");
    int64_t time_ns;
    for (guint i = 0; at != NULL && read_time(at + strlen(" at "), &time_ns) != NULL && i < events->len; i++) {
        const struct event_row *event = &g_array_index(events, struct event_row, i);
        if (event->client == client && is_at(event->time_ns, time_ns)) {
            const struct diagram_row row = {
                DIAGRAM_NOTE, event->time_ns, event->seq, client, -1, .label = g_strndup(text, (gsize)(at - text))};
            add_note(story, &row);
            return;
        }
    }
}

/* A client knows what it was told last. */
static void add_cause_of_belief(struct story *story, const struct diagram_row *note)
{
    const GArray *operations = story->record->operations;
    const struct operation_row *last = NULL;
    for (guint i = 0; i < operations->len; i++) {
        const struct operation_row *operation = &g_array_index(operations, struct operation_row, i);
        if (operation->client == note->from && operation->parent == 0 && operation->server >= 0 &&
            operation->returned_seq <= note->seq && operation->returned_ns > note->time_ns - RECENT_NS &&
            (last == NULL || operation->returned_seq > last->returned_seq)) {
            last = operation;
        }
    }
    if (last != NULL) {
        add_operation(story, last);
    }
}

void story_read(struct story *story, const char *explanation)
{
    char **lines = g_strsplit(explanation, "\n", -1);
    for (char **line = lines; *line != NULL; line++) {
        const char *text = g_strstrip(*line);
        text += g_str_has_prefix(text, STEP) ? strlen(STEP) : 0;
        const char *after = NULL;
        int32_t node = read_node(story->record, text, &after);
        if (g_str_has_prefix(text, WAITING)) {
            read_waiting(story, text + strlen(WAITING));
        } else if (node >= 0 && g_str_has_prefix(after, ": event ")) {
            read_event(story, node, after + strlen(": "));
        } else if (node >= 0 && is_blocked(after)) {
            read_blocked(story, node, after);
        } else if (node >= 0 && after[0] == ':') {
            read_operation(story, node, text);
        } else if (node >= 0) {
            read_note(story, node, strstr(after, " at ") + strlen(" at "));
        }
    }
    g_strfreev(lines);
    for (guint i = 0; i < story->notes->len; i++) {
        const struct diagram_row *note = &g_array_index(story->notes, struct diagram_row, i);
        if (!story_is_server(story, note->from) && !g_str_has_prefix(note->label, "event ")) {
            add_cause_of_belief(story, note);
        }
    }
}
