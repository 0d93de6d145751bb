/* What a site or a plug-in depends on: the messages that it got or missed, the values that it read, and who led. */
#include <string.h>

#include "checker/explanations/own_requests.h"
#include "checker/history/history.h"
#include "plots/diagram/mishaps.h"
#include "plots/slide/slide_story.h"
#include "sim/record/own_words.h"
#include "sim/record/queries.h"

#define KINDS_MAX 2U                /* of the messages that a node missed, or sent while it waited */
#define RECEIVERS_MAX 6U            /* of a round */
#define WAIT_NS INT64_C(1000000000) /* an answer that takes longer is late */

/* ---- messages ---- */

static struct story_point sending_of(const struct message_row *message)
{
    return (struct story_point){message->from, message->sent_ns, message->seq};
}

static bool is_among_peers(const struct story *story, const struct message_row *message)
{
    return message->from != message->to && !story_is_server(story, message->from) &&
           !story_is_server(story, message->to);
}

/* It was lost or late, or it arrived once more. */
static bool went_wrong(const struct story *story, const struct message_row *message)
{
    return message_is_duplicate(message)
               ? message->delivered_seq != 0
               : message->delivered_seq == 0 ||
                     diagram_is_late(message, story->is_overtaken[message - story_message(story, 0)]);
}

/* The message of a peer or a server that prompted the row with this seq, or NULL.  A client's are drawn as calls. */
static const struct message_row *prompt_of(const struct story *story, uint64_t seq)
{
    const struct message_row *input = message_that_prompted(story->record, seq);
    return input != NULL && input->channel != CHANNEL_CLIENT ? input : NULL;
}

/* The first message that the receiver sent back, or NULL. */
static const struct message_row *answer_to(const struct story *story, const struct message_row *question)
{
    for (guint i = first_message_from(story->record, question->delivered_ns),
               end = first_message_from(story->record, story->until_ns);
         i < end; i++) {
        const struct message_row *message = story_message(story, i);
        if (message->from == question->to && message->to == question->from && message->seq > question->delivered_seq) {
            return message->sent_ns - question->delivered_ns < WAIT_NS ? message : NULL;
        }
    }
    return NULL;
}

void story_visit_message(struct story *story, const void *row, int rank)
{
    const struct message_row *message = row, *trigger = prompt_of(story, message->seq);
    story_keep_message(story, message, rank);
    story_reach(story, story_visit_message, trigger,
                trigger != NULL && trigger->from == message->to ? rank - 1 : rank - 2);
}

/* Notes the message's name.  False if `kinds` has it already, or is full. */
static bool is_new_kind(const struct story *story, const struct message_row *message, const char *kinds[KINDS_MAX])
{
    const char *name = diagram_name_message(story->record, message);
    for (guint i = 0; i < KINDS_MAX && g_strcmp0(kinds[i], name) != 0; i++) {
        if (kinds[i] == NULL) {
            kinds[i] = name;
            return true;
        }
    }
    return false;
}

/* The first messages to the node since that time which went wrong. */
static void follow_mishaps(struct story *story, int64_t from_ns, struct story_point at, int rank)
{
    const char *kinds[KINDS_MAX] = {NULL};
    for (guint i = first_message_from(story->record, from_ns), end = first_message_from(story->record, at.time_ns);
         i < end; i++) {
        const struct message_row *message = story_message(story, i);
        if (message->to == at.node && is_among_peers(story, message) && went_wrong(story, message) &&
            is_new_kind(story, message, kinds)) {
            story_reach(story, story_visit_message, message, rank);
        }
    }
}

/* ---- what nodes say of themselves ---- */

/* The observation by which a node says that it leads, or -1.  `leads(term)` tells more than a leading state. */
static int32_t type_of_leading(const struct record *record)
{
    for (guint i = 0; i < record->words->len; i++) {
        const struct word_row *word = &g_array_index(record->words, struct word_row, i);
        g_autofree char *name = record_copy(record, word->name);
        if (word->kind == WORD_OBSERVATION && word->code >= OBSERVE_PLUGIN_FIRST && word->meaning.length > 0 &&
            g_str_has_prefix(name, "lead")) {
            return word->code;
        }
    }
    struct own_states states = own_states_of(record);
    return states.count > 0 ? states.first + states.count - 1 : -1;
}

static const struct observation_row *last_own_observation(const struct story *story, struct story_point at)
{
    EACH_OBSERVATION_BACKWARDS (said, story->record, ANY_KIND, at.node, up_to_ns(at.time_ns)) {
        if ((int)said->type >= OBSERVE_PLUGIN_FIRST && said->seq < at.seq && !own_is_end_report(story->record, said)) {
            return said;
        }
    }
    return NULL;
}

/* An observation that shares a field with the leaders', such as `term`, depends on the leader with that value. */
static void follow_term(struct story *story, const struct observation_row *said, int32_t leading, int rank)
{
    g_autofree char *meaning = record_meaning(story->record, (int32_t)said->observation.type);
    g_autofree char *term = record_meaning(story->record, leading);
    g_auto(GStrv) fields = g_strsplit(meaning, ", ", G_N_ELEMENTS(said->observation.value));
    term[strcspn(term, ",")] = '\0';
    for (guint field = 0; fields[field] != NULL; field++) {
        for (const struct observation_row *turn = story_observation(story, 0);
             strcmp(fields[field], term) == 0 && turn < said; turn++) {
            if ((int32_t)turn->observation.type == leading &&
                turn->observation.value[0] == said->observation.value[field]) {
                story_reach(story, story_visit_own_observation, turn, rank);
                return;
            }
        }
    }
}

void story_visit_own_observation(struct story *story, const void *row, int rank)
{
    const struct observation_row *said = row;
    struct own_states states = own_states_of(story->record);
    int32_t type = (int32_t)said->observation.type, leading = type_of_leading(story->record);
    g_autofree char *words = diagram_describe_observation(story->record, &said->observation);
    story_note(story, story_point_of(said), rank, "%s%s", states.count > 0 && type >= states.first ? "becomes " : "",
               words)
        ->is_turn = type == leading;
    if (type != leading && leading >= 0) {
        follow_term(story, said, leading, rank);
    } else if (type == leading && said->time_ns >= story->from_ns && story->waiting < 0) {
        story_reach(story, story_visit_own_observation,
                    story_last_said(story, leading, (struct story_point){-1, said->time_ns, said->seq - 1}), rank - 1);
    }
    for (guint i = story->record->operations->len; rank == RANK_EVIDENCE && i-- > 0;) {
        const struct operation_row *request = story_operation(story, i);
        if (request->client == said->node && request->returned_ns == said->time_ns && operation_is_users(request)) {
            story_reach(story, story_visit_request, request, rank - 1);
            break;
        }
    }
}

void story_follow_peer(struct story *story, struct story_point at, int rank)
{
    const struct message_row *input = story_last_arrival(story, -1, at);
    int64_t from_ns = story->from_ns - STORY_BEFORE_NS;
    if (at.node != story->waiting && input != NULL && input->delivered_ns >= from_ns) {
        story_reach(story, story_visit_message, input, rank);
        if (mishaps_are_possible(story->record)) { /* datagrams have no order, so a later one proves nothing */
            follow_mishaps(story, MAX(from_ns, at.time_ns - STORY_BEFORE_NS), at, rank - 2);
        }
        from_ns = input->sent_ns;
    }
    follow_mishaps(story, from_ns, at, rank);
    int32_t leading = type_of_leading(story->record);
    story_reach(story, story_visit_own_observation, last_own_observation(story, at),
                at.node == story->waiting  ? rank - 2
                : story->is_named[at.node] ? rank
                                           : rank - 1);
    story_reach(story, story_visit_own_observation, story_last_said(story, leading, at),
                at.node == story->waiting ? RANK_NONE : rank - 1);
    at.node = -1;
    story_reach(story, story_visit_own_observation, story_last_said(story, leading, at), rank);
}

/* ---- requests ---- */

/* Returns the message that made the node answer its user, and sets the node's last one to that sender.  NULL if there
 * are none, or if the sentence is about other nodes than these two. */
static const struct message_row *find_reply(const struct story *story, const struct operation_row *request,
                                            const struct message_row **sent)
{
    const struct message_row *reply = prompt_of(story, request->returned_seq);
    *sent = reply == NULL ? NULL : story_last_arrival(story, request->client, sending_of(reply));
    if (*sent == NULL || (*sent)->seq < request->invoked_seq) {
        return NULL;
    }
    for (const struct message_row *other = story_message(story, first_message_from(story->record, (*sent)->sent_ns));
         other < reply && other->sent_ns == (*sent)->sent_ns; other++) {
        if (other->from == request->client && story->is_named[other->to] && is_among_peers(story, other) &&
            !story->is_named[reply->from]) {
            return NULL;
        }
    }
    return reply;
}

/* The message is drawn with the user's words, because those are what the rule is about. */
static void keep_as(struct story *story, const struct message_row *message, char *label, int rank)
{
    g_autofree char *name = g_strdup_printf("(%s)", diagram_name_message(story->record, message));
    story_keep(story,
               &(struct diagram_row){DIAGRAM_ARROW, message->sent_ns, message->seq, message->from, message->to,
                                     .arrives = message->delivered_seq, .label = label, .detail = name},
               rank);
}

/* The value of the last other update that the finding cites, or "".  Returns a new string. */
static char *cited_value(const struct story *story, const struct operation_row *request)
{
    for (guint i = story->finding->evidence->len; i-- > 0;) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        const struct operation_row *row =
            evidence->part != PART_REQUEST ? request : story_operation(story, (guint)evidence->row);
        if (row != request && row->data.length > 0) {
            return record_copy(story->record, row->data);
        }
    }
    return g_strdup("");
}

void story_keep_request(struct story *story, const struct operation_row *request, int rank)
{
    g_autofree char *asked = own_request_text(story->record, request);
    if (request->returned_ns == RECORD_NEVER) {
        story_note(story, (struct story_point){request->client, request->invoked_ns, request->invoked_seq}, rank,
                   "%s -> no answer", asked);
        return;
    }
    g_autofree char *value = cited_value(story, request);
    g_autofree char *answer = own_answer_text_about(story->record, request, value);
    g_autofree char *result = g_strdup_printf("%s -> %s", asked, answer);
    const struct message_row *sent, *reply = find_reply(story, request, &sent);
    if (reply == NULL) {
        story_note(story, (struct story_point){request->client, request->returned_ns, request->returned_seq}, rank,
                   "%s", result);
        return;
    }
    g_autofree char *since = g_strdup_printf("%s (since %.3f s)", asked, diagram_seconds(request->invoked_ns));
    keep_as(story, sent, sent->sent_ns - request->invoked_ns < STORY_AT_ONCE_NS ? asked : since,
            MIN(rank, RANK_EVIDENCE));
    keep_as(story, reply, result, rank);
}

uint64_t story_seq_of_answer(const struct story *story, const struct operation_row *request)
{
    const struct message_row *sent, *reply = find_reply(story, request, &sent);
    return reply != NULL ? reply->seq : request->returned_seq;
}

/* The last update of the request's key that had succeeded before it began.  Either word of an update may be the key. */
static const struct operation_row *last_update(const struct story *story, const struct operation_row *request)
{
    for (guint i = (guint)(request - story_operation(story, 0)); i-- > 0;) {
        const struct operation_row *row = story_operation(story, i);
        if (operation_is_users(row) && row->outcome == OUTCOME_OK && row->returned_seq < request->invoked_seq &&
            (request->path.length <= 0 || story_same_text(story, row->path, request->path) ||
             story_same_text(story, row->data, request->path)) &&
            !own_request_is_read(story->record, row)) {
            return row;
        }
    }
    return NULL;
}

void story_visit_request(struct story *story, const void *row, int rank)
{
    const struct operation_row *request = row;
    struct story_point end = {request->client, request->returned_ns, request->returned_seq};
    story_keep_request(story, request, rank);
    if (request->returned_ns == RECORD_NEVER) {
        return;
    }
    const struct message_row *sent, *reply = find_reply(story, request, &sent);
    follow_mishaps(story, request->invoked_ns, end, rank);
    story_follow_client(story, end, rank - 2);
    if (reply != NULL) {
        story_follow_node(story, sending_of(reply), rank - 1);
    } else {
        story_follow_peer(story, end, rank - 3);
    }
    /* A finding with several requests cites the updates that matter. */
    bool is_alone = story->finding->evidence->len == 1 && rank == RANK_EVIDENCE;
    if (own_request_is_read(story->record, request)
            ? is_alone || rank < RANK_EVIDENCE
            : is_alone && finding_line_at(story->finding, 0)->role != LINE_SUMMARY) {
        story_reach(story, story_visit_request, last_update(story, request), MIN(rank, RANK_LINK));
    }
}

bool story_follow_value(struct story *story, const struct operation_row *update)
{
    g_autofree char *value = record_copy(story->record, update->data);
    const char *sentence = finding_headline(story->finding);
    const struct message_row *carrier = NULL;
    if (update->outcome != OUTCOME_OK || own_text_find_value(sentence, sentence, value) == NULL) {
        return false;
    }
    for (guint i = first_message_from(story->record, update->invoked_ns); i < story->record->messages->len; i++) {
        const struct message_row *message = story_message(story, i);
        bool is_own = message->from == update->client && message->seq < update->returned_seq;
        bool is_alike =
            carrier != NULL && message->to == carrier->to && message->delivered_seq > carrier->delivered_seq &&
            strcmp(diagram_name_message(story->record, message), diagram_name_message(story->record, carrier)) == 0;
        if (!is_among_peers(story, message) || (!is_own && !is_alike)) {
            continue;
        }
        g_autofree char *fields = record_copy(story->record, message->fields);
        if (own_text_find_value(fields, fields, value) != NULL) {
            carrier = is_own ? message : carrier;
        } else if (!is_own) {
            story->until_ns = MAX(story->until_ns, message->sent_ns);
            story_reach(story, story_visit_message, message, RANK_EVIDENCE);
            story_follow_client(story, sending_of(message), RANK_CONTEXT);
            return true;
        }
    }
    return false;
}

/* ---- a wait ---- */

/* A message with its answer.  The sender may wait for the receiver, and so for what that one knew. */
static void keep_exchange(struct story *story, const struct message_row *question)
{
    const struct message_row *answer = answer_to(story, question);
    story_keep_message(story, question, question->delivered_seq == 0 ? RANK_DETAIL : RANK_LINK);
    if (answer != NULL) {
        story_keep_message(story, answer, RANK_LINK);
    }
    if (question->delivered_seq != 0) {
        story_follow_client(story, (struct story_point){question->to, story->until_ns, UINT64_MAX}, RANK_LINK);
    }
}

/* Where the receiver has asked the same, its own question shows what it compared this one with. */
static void keep_counterpart(struct story *story, const struct message_row *question)
{
    const char *name = diagram_name_message(story->record, question);
    for (guint i = first_message_from(story->record, question->sent_ns),
               first = first_message_from(story->record, story->waits_from_ns);
         i-- > first;) {
        const struct message_row *message = story_message(story, i);
        if (message->from == question->to && message->to == question->from &&
            strcmp(diagram_name_message(story->record, message), name) == 0) {
            story_keep_message(story, message, RANK_LINK);
            return;
        }
    }
}

static bool is_same_round(const struct story *story, const struct message_row *first, const struct message_row *next)
{
    return next->from == first->from && next->sent_ns == first->sent_ns && is_among_peers(story, first) &&
           is_among_peers(story, next);
}

/* A round begins when a node sends to several others at once.  One from the middle of the wait is past whatever began
 * the wait, and has had time for its answers. */
static void keep_round(struct story *story)
{
    guint first = first_message_from(story->record, story->waits_from_ns / 2 + story->until_ns / 2);
    guint end = first_message_from(story->record, story->until_ns);
    while (first + 1 < end && !is_same_round(story, story_message(story, first), story_message(story, first + 1))) {
        first++;
    }
    if (first + 1 >= end) {
        return;
    }
    const struct message_row *opening = story_message(story, first);
    story_reach(story, story_visit_own_observation,
                last_own_observation(story, (struct story_point){opening->from, opening->sent_ns, UINT64_MAX}),
                RANK_LINK);
    for (guint i = first; i < MIN(end, first + RECEIVERS_MAX) && is_same_round(story, opening, story_message(story, i));
         i++) {
        keep_exchange(story, story_message(story, i));
        keep_counterpart(story, story_message(story, i));
    }
}

void story_follow_peers_round(struct story *story)
{
    const char *arrived[KINDS_MAX] = {NULL}, *lost[KINDS_MAX] = {NULL};
    for (guint i = first_message_from(story->record, story->waits_from_ns),
               end = first_message_from(story->record, story->until_ns);
         i < end; i++) {
        const struct message_row *message = story_message(story, i);
        if (story->waits_for_answer && message->from == story->waiting && is_among_peers(story, message) &&
            is_new_kind(story, message, message->delivered_seq == 0 ? lost : arrived)) {
            keep_exchange(story, message);
        }
    }
    keep_round(story);
}
