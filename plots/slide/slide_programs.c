/* What misleads a program that has its own client library: a watch that the library forgot with its connection, or a
 * write that took effect although its answer was lost.  The checker cannot know a program's logic, so both are guesses. */
#include "plots/diagram/happenings.h"
#include "plots/slide/slide_story.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/own_words.h"

#define RETRY_REQUESTS 2U /* a retry often reads before it writes */
#define LOST_WRITES_MAX 100U

static const struct operation_row *operation_at(const struct story *story, guint index)
{
    return &g_array_index(story->record->operations, struct operation_row, index);
}

/* Returns the last row before `seq` in which the session has that state, or NULL. */
static const struct session_row *last_state(const struct story *story, int64_t session, int32_t state, uint64_t seq)
{
    for (guint i = story->record->sessions->len; i-- > 0;) {
        const struct session_row *row = &g_array_index(story->record->sessions, struct session_row, i);
        if (row->session == session && row->state == state && row->seq < seq) {
            return row;
        }
    }
    return NULL;
}

/* A program prints the source line of each call, in the step in which it writes the request. */
static void keep_call(struct story *story, const struct operation_row *request, enum diagram_rank rank)
{
    const GArray *messages = story->record->messages;
    const struct message_row *line = NULL;
    for (guint i = story_first_message(story, request->invoked_ns);
         i < messages->len && g_array_index(messages, struct message_row, i).seq < request->invoked_seq; i++) {
        const struct message_row *message = &g_array_index(messages, struct message_row, i);
        line = message->from == request->client && own_is_printed_line(story->record, message) ? message : line;
    }
    if (line != NULL) {
        story_keep_message(story, line, rank);
    }
}

/* ---- a forgotten watch ---- */

/* Returns the program's last request with a watch, unless an event of its path followed. */
static const struct operation_row *find_open_watch(const struct story *story, int32_t node)
{
    const struct record *record = story->record;
    const struct operation_row *watch = NULL;
    for (guint i = 0; i < record->operations->len && operation_at(story, i)->invoked_ns <= story->until_ns; i++) {
        const struct operation_row *row = operation_at(story, i);
        watch = row->client == node && row->watch && row->server >= 0 ? row : watch;
    }
    for (guint i = 0; watch != NULL && i < record->events->len; i++) {
        const struct event_row *event = &g_array_index(record->events, struct event_row, i);
        if (event->session == watch->session && event->seq > watch->invoked_seq && event->time_ns <= story->until_ns &&
            bytes_equal(record_octets(record, event->path), record_octets(record, watch->path))) {
            return NULL;
        }
    }
    return watch;
}

/* Returns the seq of the row which shows that the watch is gone, or 0. */
static uint64_t find_forgetting(const struct story *story, const struct operation_row *watch)
{
    for (guint i = 0; i < story->record->events->len; i++) {
        const struct event_row *event = &g_array_index(story->record->events, struct event_row, i);
        if (event->session == watch->session && event->seq > watch->returned_seq && event->time_ns <= story->until_ns &&
            event->type == EVENT_NONE && event->path.length <= 0) {
            return event->seq;
        }
    }
    const struct session_row *expired = last_state(story, watch->session, SESSION_EXPIRED, UINT64_MAX);
    return expired != NULL && expired->time_ns <= story->until_ns ? expired->seq : 0;
}

/* Returns whether the watch was forgotten. */
static bool keep_watch(struct story *story, const struct operation_row *watch)
{
    story_add_operation(story, watch, RANK_LINK);
    keep_call(story, watch, RANK_LINK);
    const struct session_row *lost =
        last_state(story, watch->session, SESSION_DISCONNECTED, find_forgetting(story, watch));
    if (lost != NULL) {
        char label[] = "loses its connection, and the watch with it";
        story_keep(story, &(struct diagram_row){DIAGRAM_NOTE, lost->time_ns, lost->seq, lost->client, -1,
                                                .label = label, .is_suspect = true, .rank = RANK_CAUSE});
    }
    return lost != NULL;
}

/* ---- a lost answer ---- */

/* kazoo uses the same xids on each connection, so only a proposal during the request counts. */
static const struct observation_row *find_delivery(const struct story *story, const struct operation_row *write)
{
    int64_t zxid = 0;
    for (guint i = 0; i < story->record->observations->len; i++) {
        const struct observation_row *row = story_observation(story, i);
        const int64_t *value = row->observation.value;
        if (row->observation.type == OBSERVE_PROPOSED && row->seq > write->invoked_seq &&
            row->seq < write->returned_seq && value[1] == write->session && value[2] == write->xid &&
            value[3] != OP_ERROR) {
            zxid = value[0];
        } else if (row->observation.type == OBSERVE_DELIVERED && value[0] == zxid && row->time_ns <= story->until_ns) {
            return row;
        }
    }
    return NULL;
}

/* Returns the last such write of the harmed program, or else of any client; or NULL. */
static const struct operation_row *find_lost_write(const struct story *story)
{
    const struct operation_row *found = NULL;
    for (guint i = story->record->operations->len, tried = 0; i-- > 0 && tried < LOST_WRITES_MAX;) {
        const struct operation_row *row = operation_at(story, i);
        if (row->outcome != OUTCOME_INDETERMINATE || row->parent != 0 || opcode_is_read(row->opcode) ||
            row->opcode == OP_CLOSE_SESSION || row->returned_ns > story->until_ns) {
            continue;
        }
        tried++;
        bool is_better = found == NULL || (found->client != story->harmed && row->client == story->harmed);
        found = is_better && find_delivery(story, row) != NULL ? row : found;
    }
    return found;
}

static void keep_retry(struct story *story, const struct operation_row *write)
{
    for (guint i = 0, count = 0; i < story->record->operations->len && count < RETRY_REQUESTS; i++) {
        const struct operation_row *row = operation_at(story, i);
        if (row->client == write->client && row->parent == 0 && row->invoked_seq > write->returned_seq &&
            row->returned_ns <= story->until_ns) {
            story_add_operation(story, row, RANK_EVIDENCE);
            keep_call(story, row, count++ == 0 ? RANK_LINK : RANK_NEAR);
        }
    }
}

static void keep_lost_write(struct story *story, const struct operation_row *write)
{
    const struct session_row *connected = last_state(story, write->session, SESSION_CONNECTED, write->returned_seq);
    const struct observation_row *delivery = find_delivery(story, write);
    if (connected == NULL || connected->server < 0 || delivery == NULL) {
        return;
    }
    g_autofree char *request = diagram_describe_whole_request(story->record, write);
    char applied[] = "applies it", lost[] = "the answer";
    story_involve(story, write->client, write->invoked_ns, write->invoked_seq);
    keep_call(story, write, RANK_EVIDENCE);
    story_keep(story, &(struct diagram_row){DIAGRAM_ARROW, write->invoked_ns, write->invoked_seq, write->client,
                                            connected->server, .arrives = delivery->seq, .label = request,
                                            .rank = RANK_EVIDENCE});
    story_keep(story, &(struct diagram_row){DIAGRAM_NOTE, delivery->time_ns, delivery->seq, delivery->node, -1,
                                            .label = applied, .rank = RANK_EVIDENCE});
    story_keep(story, &(struct diagram_row){DIAGRAM_ARROW, write->returned_ns, write->returned_seq, connected->server,
                                            write->client, .is_lost = true, .label = lost, .is_suspect = true,
                                            .rank = RANK_CAUSE});
    keep_retry(story, write);
}

void story_add_programs(struct story *story)
{
    enum guarantee_id guarantee = story->finding->guarantee;
    if ((guarantee != GUARANTEE_NO_CRASH && guarantee != GUARANTEE_RULES) ||
        !node_has_streams(story->record, story->harmed)) {
        return;
    }
    const struct operation_row *watch = find_open_watch(story, story->harmed);
    const struct operation_row *write = find_lost_write(story);
    bool has_gone_on = watch == NULL || (write != NULL && write->client == watch->client && write > watch);
    if ((has_gone_on || !keep_watch(story, watch)) && write != NULL) {
        keep_lost_write(story, write);
    }
    g_array_set_size(story->zxids, 0); /* how the servers agreed says nothing about a program */
    story->written_seq = 0;
}
