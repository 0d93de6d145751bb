/* The messages on a slide of sites, recipes or an own protocol: those that the evidence follows from, and those that
 * failed to arrive before it. */
#include "checker/history/history.h"
#include "plots/diagram/mishaps.h"
#include "plots/diagram/summary.h"
#include "plots/slide/slide_story.h"
#include "protocol/wire/jute.h"

#define LOST_MAX 2U
#define MISHAPS_MAX 3U                 /* of datagrams */
#define ATTEMPTS_MAX 2U                /* of a request, before the one that was answered */
#define EFFORTS_MAX 3U                 /* messages to and from a node that waits */
#define WAIT_NS INT64_C(1000000000)    /* an answer that takes longer is late */
#define AT_ONCE_NS INT64_C(50000000)   /* a request that is sent later than this was repeated or held back */
#define FLIGHT_NS INT64_C(60000000000) /* no message that was sent this long before a step is taken for its cause */

static const struct message_row *message_at(const struct story *story, guint index)
{
    return &g_array_index(story->record->messages, struct message_row, index);
}

guint story_first_message(const struct story *story, int64_t time_ns)
{
    guint low = 0, high = story->record->messages->len;
    while (low < high) {
        guint middle = low + (high - low) / 2;
        if (message_at(story, middle)->sent_ns < time_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool is_overtaken(const struct story *story, const struct message_row *message)
{
    return story->is_overtaken[message - message_at(story, 0)];
}

void story_keep_message(struct story *story, const struct message_row *message, enum diagram_rank rank)
{
    struct diagram *rows = diagram_empty(story->record);
    diagram_add_message(rows, message, is_overtaken(story, message), story->until_ns);
    for (guint i = 0; i < rows->rows->len; i++) {
        struct diagram_row row = *diagram_row_at(rows, i);
        row.rank = rank;
        story_keep(story, &row);
    }
    diagram_free(rows);
}

/* Operations stand for the messages between clients and ZooKeeper, and slide_zab.c chooses those among its servers. */
static bool is_among_peers(const struct story *story, const struct message_row *message)
{
    return message->from != message->to && !story_is_server(story, message->from) &&
           !story_is_server(story, message->to);
}

static bool fails(const struct story *story, const struct message_row *message)
{
    return message->delivered_seq == 0 ? !message_is_duplicate(message)
                                       : diagram_is_late(message, is_overtaken(story, message));
}

/* The last message that reached a node before that moment, from `sender` unless that is -1; NULL if none did. */
static const struct message_row *last_arrival(const struct story *story, int32_t sender, int32_t node, int64_t time_ns,
                                              uint64_t seq)
{
    const struct message_row *last = NULL;
    for (guint i = story_first_message(story, time_ns - FLIGHT_NS);
         i < story->record->messages->len && message_at(story, i)->seq <= seq; i++) {
        const struct message_row *message = message_at(story, i);
        if (message->to == node && (sender < 0 || message->from == sender) && is_among_peers(story, message) &&
            message->delivered_seq != 0 && message->delivered_seq <= seq &&
            (last == NULL || message->delivered_seq > last->delivered_seq)) {
            last = message;
        }
    }
    return last;
}

static const struct message_row *cause_of(const struct story *story, const struct message_row *message)
{
    return last_arrival(story, -1, message->from, message->sent_ns, message->seq);
}

/* Keeps a message, and the one that it answers one rank lower. */
static void keep_exchange(struct story *story, const struct message_row *message, enum diagram_rank rank)
{
    const struct message_row *earlier = cause_of(story, message);
    story_keep_message(story, message, rank);
    if (earlier != NULL && earlier->from == message->to) {
        story_keep_message(story, earlier, rank - 1);
    }
}

/* ---- requests ---------------------------------------------------------------------------------------------------- */

static void keep_note(struct story *story, int32_t node, int64_t time_ns, uint64_t seq, char *label,
                      enum diagram_rank rank)
{
    story_keep(story, &(struct diagram_row){DIAGRAM_NOTE, time_ns, seq, node, -1, .label = label, .rank = rank});
    story_involve(story, node, time_ns, seq);
    story->harmed = rank == RANK_HARM ? node : story->harmed;
}

/* The message is drawn with the user's words, because those are what the rule is about. */
static void keep_as(struct story *story, const struct message_row *message, char *label, enum diagram_rank rank)
{
    g_autofree char *name = g_strdup_printf("(%s)", diagram_name_message(story->record, message));
    story_keep(story,
               &(struct diagram_row){DIAGRAM_ARROW, message->sent_ns, message->seq, message->from, message->to,
                                     .arrives = message->delivered_seq, .label = label, .detail = name, .rank = rank});
    story_involve(story, message->from, message->sent_ns, message->seq);
    story->harmed = rank == RANK_HARM ? message->from : story->harmed;
}

/* The first messages of different names that a node sent or got while it waited. */
static void keep_efforts(struct story *story, const struct operation_row *request, int64_t until_ns)
{
    const char *names[EFFORTS_MAX + 1] = {NULL};
    guint count = 0;
    for (guint i = story_first_message(story, request->invoked_ns);
         i < story->record->messages->len && message_at(story, i)->sent_ns <= until_ns && count < EFFORTS_MAX; i++) {
        const struct message_row *message = message_at(story, i);
        bool concerns = message->from == request->client || message->to == request->client;
        if (!concerns || message->seq < request->invoked_seq || !is_among_peers(story, message)) {
            continue;
        }
        const char *name = diagram_name_message(story->record, message);
        if (!g_strv_contains(names, name)) {
            names[count++] = name;
            story_keep_message(story, message, RANK_LINK);
        }
    }
}

/* When the finding gave up on a request without an answer: at the last bound that it names, or at the run's end. */
static int64_t deadline_of(const struct story *story, const struct operation_row *request)
{
    const GArray *times = story->finding->times;
    for (guint i = times->len; i-- > 0;) {
        const struct finding_time *time = &g_array_index(times, struct finding_time, i);
        if (!time->is_instant && time->ns > request->invoked_ns) {
            return MIN(time->ns, story->record->run.simulated_ns);
        }
    }
    return MAX(story->record->run.simulated_ns, request->invoked_ns);
}

static void add_wait(struct story *story, const struct operation_row *request, char *asked, const char *answer)
{
    bool is_answered = request->returned_ns != RECORD_NEVER;
    int64_t until_ns = is_answered ? request->returned_ns : deadline_of(story, request);
    g_autofree char *label = g_strdup_printf("%s: %s after %.3f s", asked, is_answered ? answer : "no answer",
                                             diagram_seconds(until_ns - request->invoked_ns));
    keep_note(story, request->client, request->invoked_ns, request->invoked_seq, asked, RANK_EVIDENCE);
    keep_note(story, request->client, until_ns, is_answered ? request->returned_seq : UINT64_MAX, label, RANK_HARM);
    keep_efforts(story, request, until_ns);
    story->waiting = request->client;
}

/* The checks of an order of requests give a reason in place of a summary. */
static bool is_about_order(const struct story *story)
{
    return finding_line_at(story->finding, 0)->role != LINE_SUMMARY;
}

static bool is_update(const struct story *story, const struct operation_row *request)
{
    return request->outcome == OUTCOME_OK && !diagram_is_own_read(story->record, request);
}

static void note_update(struct story *story, const struct operation_row *request, uint64_t seq, enum diagram_rank rank)
{
    if (rank != RANK_HARM && is_update(story, request)) {
        story->written_seq = seq;
    }
}

/* A repetition has the same bytes, or at least the same name and the user's value. */
static bool is_attempt(const struct story *story, const struct operation_row *request,
                       const struct message_row *message, const struct message_row *sent)
{
    const struct record *record = story->record;
    if (message->from != sent->from || message->seq < request->invoked_seq || message_is_duplicate(message) ||
        strcmp(diagram_name_message(record, message), diagram_name_message(record, sent)) != 0) {
        return false;
    }
    g_autofree char *value = record_copy(record, request->data);
    g_autofree char *fields = diagram_describe_message(record, message);
    return bytes_equal(record_octets(record, message->octets), record_octets(record, sent->octets)) ||
           diagram_find_value(fields, fields, value) != NULL;
}

/* The first message that the receiver of an attempt sent back before the answer that counted, or NULL. */
static const struct message_row *answer_to(const struct message_row *attempt, const struct message_row *reply)
{
    for (const struct message_row *message = attempt; attempt->delivered_seq != 0 && message < reply; message++) {
        if (message->from == attempt->to && message->to == attempt->from && message->seq > attempt->delivered_seq) {
            return message;
        }
    }
    return NULL;
}

/* Draws the earlier attempts whose answers failed to arrive, and returns whether there were any.  Otherwise it draws
 * only the first attempt. */
static bool keep_attempts(struct story *story, const struct operation_row *request, char *asked,
                          const struct message_row *sent, const struct message_row *reply)
{
    const struct message_row *first = NULL;
    guint kept = 0;
    for (const struct message_row *message = message_at(story, story_first_message(story, request->invoked_ns));
         message < sent && sent->sent_ns - message->sent_ns >= AT_ONCE_NS && kept < ATTEMPTS_MAX; message++) {
        if (!is_attempt(story, request, message, sent)) {
            continue;
        }
        first = first == NULL ? message : first;
        const struct message_row *answer = answer_to(message, reply);
        if (answer != NULL && fails(story, answer)) {
            keep_as(story, message, asked, kept == 0 ? RANK_EVIDENCE : RANK_CONTEXT);
            story_keep_message(story, answer, kept == 0 ? RANK_EVIDENCE : RANK_DETAIL);
            kept++;
        }
    }
    if (kept == 0 && first != NULL) {
        story_keep_message(story, first, RANK_DETAIL);
    }
    return kept > 0;
}

/* Draws the message that made the node answer, and the node's last one to its sender.  False if there are none. */
static bool add_round_trip(struct story *story, const struct operation_row *request, char *asked, char *answer,
                           enum diagram_rank rank)
{
    const struct message_row *reply =
        last_arrival(story, -1, request->client, request->returned_ns, request->returned_seq);
    const struct message_row *sent =
        reply == NULL ? NULL : last_arrival(story, request->client, reply->from, reply->sent_ns, reply->seq);
    if (sent == NULL || sent->seq < request->invoked_seq || request->returned_ns - reply->delivered_ns > AT_ONCE_NS) {
        return false;
    }
    g_autofree char *label = keep_attempts(story, request, asked, sent, reply) ? g_strdup_printf("%s (again)", asked)
                             : sent->sent_ns - request->invoked_ns < AT_ONCE_NS
                                 ? g_strdup(asked)
                                 : g_strdup_printf("%s (since %.3f s)", asked, diagram_seconds(request->invoked_ns));
    keep_as(story, sent, label, RANK_EVIDENCE);
    keep_as(story, reply, answer, rank);
    note_update(story, request, reply->seq, rank);
    const struct message_row *cause = cause_of(story, reply);
    if (cause->from != request->client && rank == RANK_HARM) {
        keep_exchange(story, cause, RANK_CONTEXT);
    }
    return true;
}

/* The value of the last other update that the finding cites, or "".  Returns a new string. */
static char *cited_value(const struct story *story, const struct operation_row *request)
{
    for (guint i = story->finding->evidence->len; i-- > 0;) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        const struct operation_row *row =
            evidence->part != PART_REQUEST
                ? request
                : &g_array_index(story->record->operations, struct operation_row, evidence->row);
        if (row != request && row->data.length > 0) {
            return record_copy(story->record, row->data);
        }
    }
    return g_strdup("");
}

static void add_request(struct story *story, const struct operation_row *request, enum diagram_rank rank)
{
    g_autofree char *asked = diagram_describe_own_request(story->record, request);
    g_autofree char *value = cited_value(story, request);
    g_autofree char *answer = diagram_describe_own_answer_about(story->record, request, value);
    bool is_answered = request->returned_ns != RECORD_NEVER;

    bool is_slow =
        !is_answered || request->outcome != OUTCOME_OK || request->returned_ns - request->invoked_ns > WAIT_NS;
    g_autofree char *label = g_strdup_printf("%s -> %s", asked, is_answered ? answer : "no answer");

    if (is_update(story, request) &&
        (rank != RANK_HARM || (story->write == NULL && summary_is_of_query(story->finding)))) {
        story->write = request;
    }
    if (rank == RANK_HARM && is_slow && !is_about_order(story)) {
        add_wait(story, request, asked, answer);
    } else if (!is_answered) {
        keep_note(story, request->client, request->invoked_ns, request->invoked_seq, label, rank);
    } else if (!add_round_trip(story, request, asked, label, rank)) {
        keep_note(story, request->client, request->returned_ns, request->returned_seq, label, rank);
        note_update(story, request, request->returned_seq, rank);
    }
}

/* An answer that no order explains may be all the evidence.  Then the last update before it is added. */
void story_add_request(struct story *story, const struct operation_row *request, enum diagram_rank rank)
{
    const struct record *record = story->record;
    bool is_alone = story->finding->evidence->len == 1 && is_about_order(story);
    for (guint i = record->operations->len; is_alone && i-- > 0;) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        bool is_same_key = !diagram_is_own_read(record, request) || request->path.length <= 0 ||
                           bytes_equal(record_octets(record, row->path), record_octets(record, request->path));
        if (operation_is_users(row) && row->returned_seq < request->invoked_seq && is_same_key &&
            is_update(story, row)) {
            add_request(story, row, RANK_EVIDENCE);
            break;
        }
    }
    add_request(story, request, rank);
}

/* The holders are the node that answered the writer, and the one whose answer it got last during the write. */
void story_find_holders(struct story *story)
{
    const struct operation_row *write = story->write;
    const struct message_row *reply = last_arrival(story, -1, write->client, write->returned_ns, write->returned_seq);
    if (reply == NULL || reply->seq < write->invoked_seq) {
        return;
    }
    story->parts[reply->from] = HOLDS_WRITE;
    const struct message_row *cause = cause_of(story, reply);
    const struct message_row *question = cause == NULL ? NULL : cause_of(story, cause);
    if (question != NULL && cause->from != write->client && question->from == reply->from &&
        question->seq > write->invoked_seq) {
        story->parts[cause->from] = HOLDS_WRITE;
        story_keep_message(story, cause, story->missed_seq == 0 ? RANK_NEAR : RANK_LINK);
    }
}

/* ---- notes ------------------------------------------------------------------------------------------------------- */

/* The last message before a note, and what was lost on the way to its node since. */
static void keep_causes(struct story *story, const struct diagram_row *note)
{
    int64_t from_ns = story->from_ns - STORY_BEFORE_NS;
    const struct message_row *cause = last_arrival(story, -1, note->from, note->time_ns, note->seq);
    if (cause != NULL && cause->delivered_ns >= from_ns) {
        keep_exchange(story, cause, RANK_LINK);
        from_ns = cause->sent_ns;
    }
    const char *names[LOST_MAX + 1] = {NULL};
    guint lost = 0;
    for (guint i = story_first_message(story, from_ns);
         i < story->record->messages->len && message_at(story, i)->sent_ns <= note->time_ns && lost < LOST_MAX; i++) {
        const struct message_row *message = message_at(story, i);
        if (message->to != note->from || message->seq > note->seq || !is_among_peers(story, message) ||
            !fails(story, message)) {
            continue;
        }
        const char *name = diagram_name_message(story->record, message);
        if (!g_strv_contains(names, name)) {
            names[lost++] = name;
            story_keep_message(story, message, RANK_LINK);
        }
    }
}

/* The last datagrams to the nodes of the evidence that were lost, late or duplicated. */
static void keep_mishaps(struct story *story)
{
    guint first = story_first_message(story, story->from_ns - STORY_BEFORE_NS), kept = 0;
    for (guint i = story_first_message(story, story->until_ns); i-- > first && kept < MISHAPS_MAX;) {
        const struct message_row *message = message_at(story, i);
        bool is_copy = message_is_duplicate(message) && message->delivered_ns <= story->until_ns;
        if (message->seq < story->last_act[message->to] && is_among_peers(story, message) &&
            (is_copy || fails(story, message))) {
            story_keep_message(story, message, RANK_DETAIL);
            kept++;
        }
    }
}

void story_add_messages(struct story *story)
{
    guint count = story->slide->rows->len;
    for (guint i = 0; i < count; i++) {
        const struct diagram_row note = *diagram_row_at(story->slide, i);
        if (note.kind == DIAGRAM_NOTE && !story_is_server(story, note.from) && note.from != story->waiting) {
            keep_causes(story, &note);
        }
    }
    if (mishaps_are_possible(story->record)) {
        keep_mishaps(story);
    }
}
