/* A finding's evidence as the first rows of its slide. */
#include <string.h>

#include "checker/explanations/findings/summary.h"
#include "checker/explanations/own_requests.h"
#include "plots/slide/slide_story.h"
#include "protocol/node.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define WAIT_NS INT64_C(1000000000) /* an answer that takes longer is late */
#define EVIDENCE_FIRST 6U           /* of long evidence, a slide takes the first pieces and the last */
#define EVIDENCE_LAST 10U

/* ---- where evidence stands --------------------------------------------------------------------------------------- */

/* The number of the last thing that happened until then. */
static uint64_t seq_at(const struct story *story, int64_t time_ns)
{
    const struct record *record = story->record;
    uint64_t seq = 0;
    for (guint i = 0; i < record->observations->len && story_observation(story, i)->time_ns <= time_ns; i++) {
        seq = story_observation(story, i)->seq;
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        seq = MAX(seq, row->returned_ns <= time_ns  ? row->returned_seq
                       : row->invoked_ns <= time_ns ? row->invoked_seq
                                                    : 0);
    }
    for (guint i = 0; i < record->messages->len; i++) {
        const struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        seq = MAX(seq, row->delivered_ns <= time_ns ? row->delivered_seq : row->sent_ns <= time_ns ? row->seq : 0);
    }
    return seq;
}

/* Evidence without a time holds at the last time that the finding names, or else at the end of the run. */
static int64_t time_of_state(const struct story *story)
{
    const GArray *times = story->finding->times;
    int64_t time_ns = story->from_ns == RECORD_NEVER ? -1 : story->until_ns;
    for (guint i = 0; i < times->len; i++) {
        time_ns = MAX(time_ns, g_array_index(times, struct finding_time, i).ns);
    }
    return time_ns < 0 ? story->record->run.simulated_ns : MIN(time_ns, story->record->run.simulated_ns);
}

static bool has_node(const struct story *story, const struct evidence *evidence)
{
    return evidence->node >= 0 && (guint)evidence->node < story->record->nodes->len;
}

/* The change of a server's list or id is a circumstance, and never the violating event. */
static bool is_configure(const struct story *story, const struct evidence *evidence)
{
    return evidence->kind == EVIDENCE_FAULT &&
           record_fault_at(story->record, (size_t)evidence->row)->kind == FAULT_CONFIGURE;
}

/* Unless the check blames one, the violating event is the piece of evidence that begins last.
 * One without a time counts only if all are such.
 * So does a delivery at the head of the evidence, which only shows that its transaction was committed.  A node
 * at the head is what the finding is about, and the rest describes its circumstances.  So does all that
 * follows the first phase of a wait. */
static guint find_harm(const struct story *story)
{
    guint harm = 0;
    int64_t last_ns = -1;
    for (guint i = 0; i < story->finding->evidence->len && finding_evidence_at(story->finding, i)->part != PART_PHASE;
         i++) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        bool is_premise = i == 0 && evidence->part == PART_DELIVERY;
        int64_t time_ns = evidence->time_ns == RECORD_NEVER || is_premise ? -1 : evidence->time_ns;
        bool is_subject = i == 0 && evidence->kind == EVIDENCE_NODE && evidence->time_ns == RECORD_NEVER;
        time_ns = evidence->part == PART_WAITING || is_subject || evidence->is_blamed ? RECORD_NEVER : time_ns;
        if (has_node(story, evidence) && time_ns >= last_ns && !is_configure(story, evidence) &&
            (i == 0 || evidence != subject_bug_step(story->finding))) {
            harm = i;
            last_ns = time_ns;
        }
    }
    return harm;
}

/* ---- by the kind of evidence ------------------------------------------------------------------------------------- */

/* Several notes may stand for one moment, so only the same words make the same note.  `notes` collects their points. */
static void add_note(struct story *story, GArray *notes, struct story_point at, const char *words,
                     enum diagram_rank rank)
{
    g_autofree char *label = g_strdup(words);
    struct diagram_row *kept = story_note(story, at, RANK_NONE, "%s", label);
    if (strcmp(kept->label, label) == 0) {
        kept->rank = MAX(kept->rank, rank);
    } else {
        diagram_add(story->slide,
                    &(struct diagram_row){DIAGRAM_NOTE, at.time_ns, at.seq, at.node, -1, .label = label, .rank = rank});
    }
    story->is_about_servers |= story_is_server(story, at.node);
    g_array_append_val(notes, at);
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

static void begin_wait(struct story *story, int32_t node, int64_t from_ns)
{
    story->waiting = node;
    story->waits_from_ns = from_ns;
}

static void read_request(struct story *story, GArray *notes, const struct operation_row *request,
                         enum diagram_rank rank)
{
    bool is_answered = request->returned_ns != RECORD_NEVER;
    bool is_slow = request->outcome != OUTCOME_OK || request->returned_ns - request->invoked_ns > WAIT_NS;
    bool is_replaced =
        story->finding->evidence->len == 1 && summary_is_of_query(story->finding) && story_follow_value(story, request);
    /* The checks of an order of requests give a reason in place of a summary. */
    if (rank != RANK_HARM || !is_slow || is_replaced || finding_line_at(story->finding, 0)->role != LINE_SUMMARY) {
        story_keep_request(story, request, (int)rank);
        story_reach(story, story_visit_request, request, RANK_EVIDENCE);
        return;
    }
    int64_t until_ns = is_answered ? request->returned_ns : deadline_of(story, request);
    g_autofree char *asked = own_request_text(story->record, request);
    g_autofree char *answer = own_answer_text(story->record, request);
    g_autofree char *label = g_strdup_printf("%s: %s after %.3f s", asked, is_answered ? answer : "no answer",
                                             diagram_seconds(until_ns - request->invoked_ns));
    story_note(story, (struct story_point){request->client, request->invoked_ns, request->invoked_seq}, RANK_EVIDENCE,
               "%s", asked);
    add_note(story, notes,
             (struct story_point){request->client, until_ns, is_answered ? request->returned_seq : UINT64_MAX}, label,
             RANK_HARM);
    begin_wait(story, request->client, request->invoked_ns);
    story->waits_for_answer = true;
}

const struct operation_row *story_cited(const struct story *story, const struct evidence *evidence)
{
    const struct operation_row *row = story_operation(story, (guint)evidence->row);
    return row->parent > 0 && row->parent <= evidence->row ? story_operation(story, (guint)row->parent - 1) : row;
}

static void read_call(struct story *story, const struct operation_row *call, enum diagram_rank rank)
{
    story_keep_call(story, call, (int)rank);
    story_reach(story, story_visit_call, subject_wait_end_ns(story->finding) < 0 ? call : NULL, RANK_EVIDENCE);
}

static void read_observation(struct story *story, GArray *notes, const struct evidence *evidence,
                             enum diagram_rank rank)
{
    const struct observation_row *said = story_observation(story, (guint)evidence->row);
    struct story_point at = {evidence->node, evidence->time_ns, said->seq};
    g_autofree char *delivery = g_strdup_printf("delivered 0x%" G_GINT64_MODIFIER "x", (uint64_t)evidence->zxid);
    add_note(story, notes, at, evidence->part == PART_DELIVERY ? delivery : evidence->words, rank);
    story_reach(story, story_visit_transaction, g_hash_table_lookup(story->effects.by_zxid, &evidence->zxid),
                RANK_LINK);
    story_reach(story, story_visit_own_observation, (int)said->observation.type >= OBSERVE_PLUGIN_FIRST ? said : NULL,
                RANK_EVIDENCE);
    const struct observation_row *vote =
        evidence->part == PART_BLOCKED ? story_last_said(story, OBSERVE_COMMIT_VOTED, at) : NULL;
    if (vote != NULL && !story_is_about_sites(story)) { /* since then it is bound to what others decide */
        add_note(story, notes, story_point_of(vote), "votes yes", RANK_LINK);
    }
}

/* Evidence at the instant at which a client changes its state is about that change, which must not get a second row. */
static uint64_t seq_of_moment(const struct story *story, int32_t node, int64_t time_ns)
{
    const struct session_row *lost =
        first_session(story->record, KINDS(SESSION_DISCONNECTED), node, between_ns(time_ns, time_ns));
    return lost != NULL ? lost->seq : seq_at(story, time_ns);
}

static void read_node(struct story *story, GArray *notes, const struct evidence *evidence, enum diagram_rank rank)
{
    int64_t time_ns = evidence->time_ns == RECORD_NEVER ? time_of_state(story) : evidence->time_ns;
    add_note(story, notes, (struct story_point){evidence->node, time_ns, seq_of_moment(story, evidence->node, time_ns)},
             evidence->words, rank);
    if (rank == RANK_HARM && !story_is_server(story, evidence->node) &&
        (evidence->time_ns == RECORD_NEVER || evidence->part == PART_WAITING)) {
        for (guint i = 0; i < story->finding->times->len; i++) {
            time_ns = MIN(time_ns, g_array_index(story->finding->times, struct finding_time, i).ns);
        }
        begin_wait(story, evidence->node, time_ns);
    }
}

static void read_message(struct story *story, GArray *notes, const struct evidence *evidence, enum diagram_rank rank)
{
    const struct message_row *message = evidence->message;
    bool is_sending = evidence->node == message->from && evidence->time_ns == message->sent_ns;
    struct story_point at = {evidence->node, evidence->time_ns, is_sending ? message->seq : message->delivered_seq};
    story->until_ns = MAX(story->until_ns, message->delivered_seq != 0 ? message->delivered_ns : at.time_ns);
    story_keep_message(story, message, (int)rank);
    story->is_about_servers |= story_is_server(story, at.node);
    g_array_append_val(notes, at);
}

static void read_evidence(struct story *story, GArray *notes, const struct evidence *evidence, enum diagram_rank rank)
{
    const struct record *record = story->record;
    struct story_point at = {evidence->node, evidence->time_ns, 0};
    switch (evidence->kind) {
    case EVIDENCE_OPERATION:
        if (evidence->part == PART_REQUEST) {
            read_request(story, notes, story_cited(story, evidence), rank);
        } else {
            read_call(story, story_cited(story, evidence), rank);
        }
        break;
    case EVIDENCE_OBSERVATION:
        read_observation(story, notes, evidence, rank);
        break;
    case EVIDENCE_EVENT:
        at.seq = g_array_index(record->events, struct event_row, evidence->row).seq;
        story_note(story, at, (int)rank, "%s", evidence->words);
        break;
    case EVIDENCE_FAULT:
        at.seq = record_fault_at(record, (size_t)evidence->row)->seq;
        add_note(story, notes, at, evidence->words, rank);
        break;
    case EVIDENCE_NODE:
        (evidence->message != NULL ? read_message : read_node)(story, notes, evidence, rank);
        break;
    }
    for (guint i = 0; i < story->slide->rows->len; i++) {
        story->from_ns = MIN(story->from_ns, diagram_row_at(story->slide, i)->time_ns);
        story->until_ns = MAX(story->until_ns, diagram_row_at(story->slide, i)->time_ns);
    }
}

/* A finding such as a query's count may cite no node.  Its violation is then about the whole run. */
static void add_verdict(struct story *story, int64_t until_ns)
{
    g_autofree char *label = g_strdup(finding_headline(story->finding));
    story->from_ns = story->from_ns == RECORD_NEVER ? 0 : story->from_ns;
    story->until_ns = until_ns;
    story_keep(story, &(struct diagram_row){DIAGRAM_BAND, story->until_ns, UINT64_MAX, -1, -1, .label = label},
               RANK_HARM);
}

uint64_t story_seq_of(const struct story *story, const struct evidence *evidence)
{
    const struct record *record = story->record;
    if (evidence->kind != EVIDENCE_OPERATION) {
        return evidence->kind == EVIDENCE_EVENT ? g_array_index(record->events, struct event_row, evidence->row).seq
               : evidence->kind == EVIDENCE_OBSERVATION ? story_observation(story, (guint)evidence->row)->seq
                                                        : 0;
    }
    const struct operation_row *row = story_cited(story, evidence);
    if (evidence->part == PART_REQUEST && evidence->is_blamed) {
        return story_seq_of_answer(story, row);
    }
    return row->server >= 0 && row->returned_ns != RECORD_NEVER ? row->returned_seq : row->invoked_seq;
}

static bool is_remarked_later(const struct story *story, guint index, uint64_t seq)
{
    const char *remark = finding_evidence_at(story->finding, index)->remark;
    for (guint i = index + 1; i < story->finding->evidence->len; i++) {
        const struct evidence *later = finding_evidence_at(story->finding, i);
        if (g_strcmp0(later->remark, remark) == 0 && story_seq_of(story, later) == seq) {
            return true;
        }
    }
    return false;
}

/* An operation may be cited twice in a row.  Then the later remark counts. */
static void add_remarks(struct story *story)
{
    uint64_t later_seq = 0;
    for (guint i = story->finding->evidence->len; i-- > 0;) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        uint64_t seq = evidence->remark == NULL ? 0 : story_seq_of(story, evidence);
        for (guint j = 0; seq != 0 && seq != later_seq && j < story->slide->rows->len; j++) {
            struct diagram_row *row = &g_array_index(story->slide->rows, struct diagram_row, j);
            if (row->seq == seq && (row->from == evidence->node || row->to == evidence->node) &&
                !is_remarked_later(story, i, seq)) {
                g_autofree char *label = row->label;
                row->label = g_strdup_printf("%s: %s", label, evidence->remark);
                break;
            }
        }
        later_seq = seq;
    }
}

void story_add_evidence(struct story *story)
{
    g_autoptr(GArray) notes = g_array_new(FALSE, FALSE, sizeof(struct story_point));
    guint count = story->finding->evidence->len, harm = find_harm(story);
    /* A query about a znode cites a call to say since when something is due.  That call is no mistake. */
    bool is_overdue = summary_is_of_query(story->finding) && story->subject.kind == SUBJECT_ZNODE && count > 0 &&
                      finding_evidence_at(story->finding, harm)->kind == EVIDENCE_NODE;
    /* Nor is any step of a wait that is longer than a scenario expects. */
    int64_t wait_end_ns = subject_wait_end_ns(story->finding);
    is_overdue |= wait_end_ns >= 0 && story->finding->rule != NULL;
    harm = is_overdue ? count : harm;
    for (guint i = 0; i < count; i++) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        if (is_configure(story, evidence)) {
            story_keep_fault(story, record_fault_at(story->record, (size_t)evidence->row), RANK_EVIDENCE);
        } else if (evidence->part == PART_PHASE) {
            g_autofree char *label = g_strdup(evidence->words);
            story_keep(story,
                       &(struct diagram_row){DIAGRAM_BAND, evidence->time_ns, seq_at(story, evidence->time_ns) + 1, -1,
                                             -1, .label = label, .is_remark = true},
                       RANK_EVIDENCE);
        } else if (has_node(story, evidence) && (i < EVIDENCE_FIRST || i + EVIDENCE_LAST >= count || i == harm)) {
            read_evidence(story, notes, evidence, i == harm ? RANK_HARM : RANK_EVIDENCE);
        }
    }
    add_remarks(story);
    const struct finding_wait *wait = &story->finding->wait;
    if (wait->until_ns > 0 && !is_overdue) {
        begin_wait(story, wait->node, wait->from_ns);
        story->until_ns = MAX(story->until_ns, MIN(wait->until_ns, story->record->run.simulated_ns));
    }
    if (story->from_ns == RECORD_NEVER || is_overdue) {
        add_verdict(story, is_overdue ? subject_last_ns(story->finding) : story->record->run.simulated_ns);
    } else if (summary_is_of_query(story->finding)) {
        story->until_ns = MAX(story->until_ns, subject_last_ns(story->finding));
    }
    for (guint i = 0; i < notes->len && wait_end_ns < 0; i++) {
        struct story_point at = g_array_index(notes, struct story_point, i);
        /* How a server came by its history says nothing about a znode that a scenario expects. */
        if (story->finding->rule == NULL || story->subject.kind != SUBJECT_ZNODE || !story_is_server(story, at.node)) {
            story_follow_node(story, at, RANK_LINK);
        }
    }
}
