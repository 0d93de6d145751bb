#include "checker/passes/programs/losses.h"

#include <string.h>

#include "checker/history/explain.h"
#include "checker/history/matching.h"
#include "checker/history/requests.h"
#include "checker/passes/programs/activities.h"
#include "checker/passes/programs/versions.h"
#include "checker/subjects/lives.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"

#define PAUSE_NS (5 * (int64_t)NS_PER_SECOND) /* between two attempts, at the least */

const char *losses_last_request(const struct inspection *inspection, int32_t node, struct finding *finding)
{
    const struct operation_row *row = last_answer_of(inspection->record, node, inspection->record->run.simulated_ns);
    GString *text = g_string_new(NULL);
    if (row != NULL) {
        g_string_printf(text, " Its last request was for %s.", inspection_request(inspection, row, finding));
    }
    return finding_take(finding, text);
}

static bool is_alike(const struct record *record, const struct operation_row *one, const struct operation_row *other)
{
    return one->client == other->client &&
           bytes_equal(record_octets(record, one->path), record_octets(record, other->path));
}

/* ---- attempts to repair a loss ---- */

/* The failed ones, and the last of them.  A call that was never sent has only a fact. */
struct repair_attempts {
    const struct operation_row *sent;
    const struct observation_row *unsent;
    guint count;
    int64_t first_ns, last_ns;
};

bool losses_can_replace(int32_t opcode, const struct operation_row *lost)
{
    if (opcode_is_create(lost->opcode)) {
        return opcode_is_create(opcode);
    }
    if (lost->opcode == OP_ADD_WATCH) { /* no read replaces a persistent watch */
        return opcode == OP_ADD_WATCH;
    }
    return opcode_is_read(opcode) && opcode_lists_children(opcode) == opcode_lists_children(lost->opcode);
}

static void count_attempt(struct repair_attempts *attempts, int64_t time_ns)
{
    attempts->first_ns = attempts->count++ == 0 ? time_ns : MIN(attempts->first_ns, time_ns);
    attempts->last_ns = MAX(attempts->last_ns, time_ns);
}

/* `first` is the index of an operation. */
static struct repair_attempts attempts_since(const struct inspection *inspection, const struct operation_row *lost,
                                             guint first, int64_t from_ns)
{
    const struct record *record = inspection->record;
    struct repair_attempts all = {0};
    for (guint i = first; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i), *call = call_of(record, row);
        bool asks =
            opcode_is_create(row->opcode) ? operation_is_ephemeral(row) : row->watch || row->opcode == OP_ADD_WATCH;
        if (asks && is_alike(record, row, lost) && losses_can_replace(row->opcode, lost) &&
            call->returned_ns >= from_ns && call->returned_ns != RECORD_NEVER && call->error != ZOK) {
            all.sent = row;
            count_attempt(&all, call->returned_ns);
        }
    }
    g_autofree char *path = record_copy(record, lost->path), *prefix = g_strconcat(path, " (", NULL);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), lost->client, since_ns(from_ns)) {
        if (fact_is(row, FACT_CALL_FAILS) && losses_can_replace((int32_t)row->program_fact.a, lost) &&
            g_str_has_prefix(fact_text(inspection->texts, row), prefix)) {
            count_attempt(&all, row->time_ns);
            if (all.sent == NULL || row->seq > call_of(record, all.sent)->returned_seq) {
                all.sent = NULL;
                all.unsent = row;
            }
        }
    }
    return all;
}

/* A pause of a program that backs off may be as long as all its earlier ones together. */
static bool have_stopped(const struct record *record, struct repair_attempts attempts)
{
    return record->run.simulated_ns - attempts.last_ns > attempts.last_ns - attempts.first_ns + PAUSE_NS;
}

static enum repair_result repair_of(const struct record *record, struct repair_attempts attempts)
{
    bool has_stopped = have_stopped(record, attempts);
    if (attempts.sent != NULL) {
        return has_stopped && !operation_is_answered(call_of(record, attempts.sent)) ? REPAIR_GIVEN_UP : REPAIR_FAILS;
    }
    if (attempts.unsent->program_fact.c != 0 || (!has_stopped && attempts.unsent->program_fact.b == ZSESSIONEXPIRED)) {
        return REPAIR_DEAD_CLIENT;
    }
    return has_stopped ? REPAIR_GIVEN_UP : REPAIR_FAILS;
}

static const char *line_of_attempt(const struct inspection *inspection, struct repair_attempts attempt,
                                   const struct operation_row *lost, struct finding *finding)
{
    if (attempt.sent != NULL) {
        return inspection_line(inspection, attempt.sent, finding);
    }
    const char *line = fact_text(inspection->texts, attempt.unsent) + lost->path.length + strlen(" (");
    GString *text = g_string_new(NULL);
    if (strchr(line, ':') != NULL) {
        g_string_printf(text, " at %.*s", (int)strlen(line) - 1, line);
    }
    return finding_take(finding, text);
}

/* A failed repair needs a different fix from a loss that the program ignores, so it has its own variant. */
static void mark_attempt(struct finding *finding, enum repair_result repair)
{
    g_autofree char *variant = g_strconcat(finding->rule, ", after a failed attempt", NULL);
    finding_variant(finding, variant);
    finding->repair = repair;
}

/* Returns "got NONODE. That was the last of 3 attempts, at 4 s.", which the finding owns. */
static const char *result_of(struct repair_attempts attempts, struct finding *finding)
{
    GString *text = g_string_new("got ");
    explain_error(text, attempts.sent != NULL ? call_of(finding->record, attempts.sent)->error
                                              : (int32_t)attempts.unsent->program_fact.b);
    g_string_append(text,
                    attempts.sent == NULL && attempts.unsent->program_fact.c != 0 ? " from a stopped client" : "");
    if (attempts.count == 1) {
        g_string_append(text, ". That was its only attempt");
    } else {
        g_string_append_printf(text, ". That was the last of %u attempts", attempts.count);
    }
    g_string_append_printf(text, ", at %s.", finding_instant(finding, attempts.last_ns));
    return finding_take(finding, text);
}

/* Of a lost watch or ephemeral znode.  Returns false if the instance has made none. */
static bool explain_attempt(const struct shortfall *self, struct finding *finding)
{
    const struct record *record = self->inspection->record;
    const struct operation_row *lost = record_operation_at(record, self->loss->operation);
    const struct repair_attempts attempt =
        attempts_since(self->inspection, lost, index_of_operation(record, lost) + 1, self->loss->time_ns);
    if (attempt.count == 0) {
        return false;
    }
    const struct operation_row *call = attempt.sent == NULL ? NULL : call_of(record, attempt.sent);
    bool makes = opcode_is_create(lost->opcode);
    const char *verb = makes ? "make" : "read", *line = line_of_attempt(self->inspection, attempt, lost, finding);
    mark_attempt(finding, repair_of(record, attempt));
    finding->last_repair = attempt.sent;
    finding_summary(
        finding, "%s %s %s, and lost that %s. It tried to %s it again%s, and %s", finding_name(finding, lost->client),
        makes ? "made" : "watched", inspection_request(self->inspection, lost, finding),
        makes ? "znode with its session" : "watch with a connection", verb, line, result_of(attempt, finding));
    finding_operation(finding, index_of_operation(record, lost));
    finding_moment(finding, lost->client, self->loss->time_ns, "%s",
                   makes ? "loses that znode with its session" : "drops that watch");
    if (call != NULL) {
        finding_operation(finding, index_of_operation(record, attempt.sent));
    } else {
        g_autoptr(GString) error = g_string_new(NULL);
        explain_error(error, (int32_t)attempt.unsent->program_fact.b);
        finding_moment(finding, lost->client, attempt.unsent->time_ns, "fails to %s %s again%s: %s", verb,
                       finding_path(finding, record_octets(record, lost->path)), line, error->str);
    }
    return true;
}

/* The same of a lost session.  Call 0 is the wait of a new client for its first connection. */
static bool explain_new_client(const struct loss_of_possession *loss, struct finding *finding)
{
    const struct record *record = finding->record;
    const struct observation_row *start = NULL;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_CALL_QUEUED), loss->node, since_ns(loss->time_ns)) {
        start = row->call_queued.call == 0 ? row : start;
    }
    if (start == NULL || first_session(record, KINDS(SESSION_EXPIRED), loss->node, after_seq(start->seq)) != NULL) {
        return false;
    }
    mark_attempt(finding, REPAIR_GIVEN_UP);
    finding_summary(finding, "%s lost its connection. It tried to connect again, and gave up.",
                    finding_name(finding, loss->node));
    finding_moment(finding, loss->node, loss->time_ns, "loses its connection");
    finding_moment(finding, loss->node, start->time_ns, "begins its last attempt to connect");
    return true;
}

/* ---- ephemeral znodes ---- */

/* The place of a write among the transactions, or NO_INDEX if it had no effect. */
static int32_t place_of(const struct history *history, const struct operation_row *row)
{
    guint call = index_of_operation(history->record, call_of(history->record, row));
    return history_took_effect(history, call) ? history->change_made[call] : NO_INDEX;
}

/* The request that has deleted the znode of this create, or NULL if that went with its session or was never made. */
static const struct operation_row *deletion_of(const struct history *history, const struct operation_row *made)
{
    const struct record *record = history->record;
    struct bytes path = record_octets(record, made->result_path.length > 0 ? made->result_path : made->path);
    const struct operation_row *next = NULL;
    int32_t own = place_of(history, made);
    for (guint i = 0; own != NO_INDEX && i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        bool changes = (row->opcode == OP_DELETE || opcode_is_create(row->opcode)) &&
                       bytes_equal(record_octets(record, row->path), path);
        int32_t place = changes ? place_of(history, row) : NO_INDEX;
        if ((place > own || (place == own && row > made)) && (next == NULL || place < place_of(history, next))) {
            next = row;
        }
    }
    return next != NULL && next->opcode == OP_DELETE ? next : NULL;
}

/* Returns the instance's last create of that znode until `row` that may have made it, if a restart has followed. */
static const struct operation_row *made_before_restart(const struct record *record, const struct operation_row *row)
{
    const struct operation_row *made = NULL;
    for (const struct operation_row *other = record_operation_at(record, 0); other <= row; other++) {
        bool is_create = opcode_is_create(other->opcode) && operation_is_ephemeral(other);
        made = is_create && is_alike(record, other, row) && call_of(record, other)->error != ZNODEEXISTS ? other : made;
    }
    bool has_restarted =
        made != NULL && process_next_end(record, row->client, call_of(record, made)->invoked_seq, UINT64_MAX) != NULL;
    return has_restarted ? made : NULL;
}

/* The first request of a later process that found the znode of `made` there, or NULL. */
static const struct operation_row *meeting_of(const struct record *record, const struct operation_row *made)
{
    const struct fault_row *end =
        process_next_end(record, made->client, call_of(record, made)->invoked_seq, UINT64_MAX);
    for (guint i = index_of_operation(record, made); i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if (call_of(record, row)->invoked_seq > end->seq && is_alike(record, row, made) &&
            (row->error == ZNODEEXISTS || call_has_succeeded(record, row))) {
            return row;
        }
    }
    return NULL;
}

/* Its cause and its fix differ from those of a znode that went with its session, so it has its own variant. */
static void explain_restart(const struct inspection *inspection, const struct operation_row *made,
                            struct finding *finding)
{
    const struct record *record = inspection->record;
    const struct operation_row *deletion = deletion_of(inspection->history, made),
                               *met = deletion != NULL ? deletion : meeting_of(record, made);
    const char *name = finding_name(finding, made->client);
    g_autofree char *variant = g_strconcat(finding->rule, ", after a restart", NULL);
    finding_variant(finding, variant);
    if (met == NULL) {
        finding_summary(finding, "%s made %s. After its restart, it never makes that znode again.", name,
                        inspection_request(inspection, made, finding));
    } else if (deletion != NULL) {
        finding_summary(finding, "%s deleted %s, which %s had made before its restart and never makes again.",
                        finding_name(finding, deletion->client), inspection_request(inspection, deletion, finding),
                        name);
    } else {
        finding_summary(
            finding,
            "After its restart, %s %s %s. That znode was of its earlier session, which then expired, and it "
            "never makes another.",
            name, met->opcode == OP_SET_DATA ? "wrote to" : "found", inspection_request(inspection, met, finding));
    }
    finding_operation(finding, index_of_operation(record, made));
    if (met != NULL) {
        finding_operation(finding, index_of_operation(record, met));
    }
}

/* As a lock's is when it is released.  An unanswered delete may have done that too. */
static bool is_given_up(const struct record *record, const struct operation_row *made)
{
    struct bytes path = record_octets(record, made->result_path.length > 0 ? made->result_path : made->path);
    const struct fault_row *end =
        process_next_end(record, made->client, call_of(record, made)->invoked_seq, UINT64_MAX);
    for (guint i = index_of_operation(record, made) + 1; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if (row->opcode == OP_DELETE && row->client == made->client &&
            bytes_equal(record_octets(record, row->path), path)) {
            return end == NULL || call_of(record, row)->invoked_seq < end->seq;
        }
    }
    return false;
}

/* A recipe's znode has a new name each time, and one that a fault has taken says nothing once a later one was made. */
static bool is_repeated(const struct inspection *inspection, const struct operation_row *made)
{
    const struct record *record = inspection->record;
    const GArray *requests = inspection->versions->requests;
    const struct activity *own = NULL;
    for (guint i = 0; made->flags == MODE_EPHEMERAL_SEQUENTIAL && i < requests->len; i++) {
        const struct activity *request = &g_array_index(requests, struct activity, i);
        if (own != NULL && request->node == own->node && request->line == own->line && request->operation != NULL &&
            call_has_succeeded(record, request->operation)) {
            return true;
        }
        own = request->operation == call_of(record, made) ? request : own;
    }
    return false;
}

/* An instance that has been restarted is the likelier one. */
static const struct operation_row *missing_create(const struct shortfall *self)
{
    const struct record *record = self->inspection->record;
    if (self->loss != NULL) {
        return record_operation_at(record, self->loss->operation);
    }
    const struct operation_row *found = NULL;
    for (guint i = 0; i < self->now->vain_creates->len; i++) {
        const struct operation_row *row = record_operation_at(record, g_array_index(self->now->vain_creates, guint, i));
        if (self->runs[row->client] && !is_given_up(record, row) && !is_repeated(self->inspection, row)) {
            if (made_before_restart(record, row) != NULL) {
                return row;
            }
            found = found != NULL ? found : row;
        }
    }
    return found;
}

static void explain_ephemeral(const struct shortfall *self, const struct operation_row *row, struct finding *finding)
{
    const struct record *record = self->inspection->record;
    const struct operation_row *made = self->loss != NULL ? NULL : made_before_restart(record, row);
    if (made != NULL) {
        explain_restart(self->inspection, made, finding);
        return;
    }
    const char *name = finding_name(finding, row->client), *what = inspection_request(self->inspection, row, finding);
    const struct repair_attempts attempts = attempts_since(self->inspection, row, 0, 0);
    if (self->loss != NULL) {
        finding_summary(finding, "%s made %s, lost that znode with its session, and never makes another.", name, what);
    } else if (call_has_succeeded(record, row)) {
        finding_summary(finding, "%s made %s. That znode is gone, and it never makes another.", name, what);
    } else if (attempts.count > 1 && (attempts.unsent != NULL || !have_stopped(record, attempts))) {
        finding->repair = repair_of(record, attempts);
        finding->last_repair = attempts.sent;
        finding_summary(finding, "%s tried to make %s, and %s", name, what, result_of(attempts, finding));
    } else {
        finding_summary(finding, "%s tried to make %s, and %s. It never tries again, although the znode is missing.",
                        name, what, row->error == ZNODEEXISTS ? "found it there" : "got an error");
    }
    finding_operation(finding, index_of_operation(record, row));
}

/* ---- all habits ---- */

/* Of the running instances, the one that has had no answer for longest; -1 if none runs. */
static int32_t most_silent(const struct shortfall *self)
{
    const struct record *record = self->inspection->record;
    int32_t found = -1;
    int64_t since_ns = INT64_MAX;
    for (guint node = 0; node < record->nodes->len; node++) {
        g_autofree char *role = node_role(record, node);
        const struct operation_row *last = last_answer_of(record, (int32_t)node, record->run.simulated_ns);
        int64_t last_ns = last == NULL ? 0 : last->returned_ns;
        if (self->runs[node] && g_str_equal(role, self->role) && last_ns < since_ns) {
            found = (int32_t)node;
            since_ns = last_ns;
        }
    }
    return found;
}

static void explain_lack(const struct shortfall *self, enum habit habit, struct finding *finding)
{
    static const char *const lacks[HABIT_COUNT] = {"with a session", "with an ephemeral znode", "with a watch",
                                                   "that write"};
    const struct loss_of_possession *loss = self->loss;
    const struct operation_row *row = habit == HABIT_EPHEMERALS ? missing_create(self)
                                      : loss != NULL && loss->operation >= 0
                                          ? record_operation_at(finding->record, loss->operation)
                                          : NULL;
    if (row != NULL && habit == HABIT_EPHEMERALS) {
        explain_ephemeral(self, row, finding);
    } else if (row != NULL) {
        finding_summary(finding,
                        habit == HABIT_WATCHES
                            ? "%s watched %s, lost that watch with a connection, and never sets it again."
                            : "%s wrote %s, and never writes again.",
                        finding_name(finding, row->client), inspection_request(self->inspection, row, finding));
        finding_operation(finding, (guint)loss->operation);
    } else if (loss != NULL) {
        finding_summary(finding, "%s lost its connection, and never gets a session again.%s",
                        finding_name(finding, loss->node), losses_last_request(self->inspection, loss->node, finding));
    } else if (most_silent(self) >= 0) {
        int32_t node = most_silent(self);
        finding_summary(finding,
                        "There are fewer instances of %s %s than without faults. %s has gone longest without an "
                        "answered request.%s",
                        self->role, lacks[habit], finding_name(finding, node),
                        losses_last_request(self->inspection, node, finding));
    } else {
        finding_summary(finding, "There are fewer instances of %s %s than without faults.", self->role, lacks[habit]);
    }
}

bool losses_explain(const struct shortfall *self, enum habit habit, struct finding *finding)
{
    bool has_tried =
        self->loss != NULL && habit != HABIT_WRITERS &&
        (habit == HABIT_SESSIONS ? explain_new_client(self->loss, finding) : explain_attempt(self, finding));
    if (!has_tried) {
        explain_lack(self, habit, finding);
    }
    return has_tried;
}
