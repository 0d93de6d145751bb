/* The steps of single requests: a user's added ones, those of short scripts, and those that show a violation. */
#include <string.h>

#include "checker/explanations/outage_text.h"
#include "checker/explanations/own_requests.h"
#include "checker/history/history.h"
#include "checker/history/requests.h"
#include "checker/passes/rules/stale_reads.h"
#include "checker/subjects/lives.h"
#include "plots/diagram/diagram.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/message.h"
#include "protocol/wire/op.h"
#include "sim/clients/script.h"
#include "sim/record/final_read.h"
#include "sim/record/queries.h"
#include "sim/record/steps.h"

#define FEW_REQUESTS 8U
#define REQUESTS_MAX 30U
#define SENDING_NS (10 * MS)

struct told_request {
    struct lesson_builder *builder;
    const struct operation_row *call;
    struct timeline *timeline; /* at the call */
    const GArray *stale;       /* struct stale_read */
    enum weight weight;        /* of its outcome */
    const char *client, *server;
    const char *what; /* "the write of /x = 11" */
};

static bool is_slow(const struct told_request *request)
{
    return request->call->returned_ns - request->call->invoked_ns > AT_ONCE_NS;
}

static struct proposal at_answer(const struct told_request *request)
{
    const struct operation_row *call = request->call;
    int64_t end_ns = request->builder->order->scenario->run_for_ns;
    return (struct proposal){MIN(call->returned_ns, end_ns), call->returned_seq, call->client, request->weight,
                             .look = STEP_PLAIN};
}

static const char *path_of(const struct told_request *request)
{
    return words_taken(request->builder, record_copy(request->builder->record, request->call->path));
}

static const char *words_of_request(const struct told_request *request)
{
    struct lesson_builder *builder = request->builder;
    const struct operation_row *call = request->call;
    if (operation_is_users(call)) {
        return words_of(builder, "“%s”", words_taken(builder, own_request_text(builder->record, call)));
    }
    return opcode_is_update(call->opcode) ? words_of(builder, "“%s”%s", words_of_write(builder, call),
                                                     operation_is_ephemeral(call) ? " (ephemeral)" : "")
           : call->opcode == OP_SYNC      ? "a sync"
                                          : words_of(builder, "a read of %s", path_of(request));
}

/* ---- repetitions ---- */

/* Only a `retried` script repeats a request because it has had no answer. */
static bool may_be_retried(const struct lesson_builder *builder, const struct operation_row *call)
{
    const struct script *script = script_of_client(builder, call->client);
    return script != NULL && script->retried && !operation_is_final_read(call) &&
           (builder->is_added == NULL || !builder->is_added[index_of_operation(builder->record, call)]);
}

static bool is_repeated_by(const struct lesson_builder *builder, const struct operation_row *call,
                           const struct operation_row *next)
{
    const struct record *record = builder->record;
    return next != NULL && !operation_is_answered(call) && call->returned_ns != RECORD_NEVER &&
           call->returned_seq < next->invoked_seq && call->opcode == next->opcode &&
           bytes_equal(record_octets(record, call->path), record_octets(record, next->path)) &&
           bytes_equal(record_octets(record, call->data), record_octets(record, next->data)) &&
           may_be_retried(builder, call) && may_be_retried(builder, next);
}

static bool is_repeated(const struct lesson_builder *builder, const struct operation_row *call)
{
    return is_repeated_by(builder, call,
                          first_operation(builder->record, ANY_KIND, call->client, after_seq(call->invoked_seq)));
}

/* The latest attempt at the same request that has left the client, or NULL. */
static const struct operation_row *attempt_before(const struct lesson_builder *builder,
                                                  const struct operation_row *call)
{
    EACH_OPERATION_BACKWARDS (earlier, builder->record, ANY_KIND, call->client, before_seq(call->invoked_seq)) {
        if (!is_repeated_by(builder, earlier, call)) {
            return NULL;
        }
        if (earlier->outcome != OUTCOME_NOT_SENT) {
            return earlier;
        }
    }
    return NULL;
}

static bool has_effect(const struct lesson_builder *builder, const struct operation_row *call)
{
    const struct effect *effect = g_hash_table_lookup(builder->effects.by_call, call);
    return effect != NULL && effect->type != OP_ERROR && effect->applied != NULL;
}

static void tell_repetition(const struct told_request *request, const struct operation_row *attempt)
{
    const struct operation_row *call = request->call;
    const bool acts_twice = has_effect(request->builder, attempt) && has_effect(request->builder, call);
    propose(request->builder,
            (struct proposal){call->invoked_ns, call->invoked_seq, call->client, WEIGHT_HIGH, .look = STEP_PLAIN},
            WHO " " HAS " had no answer to %s, so " IT " repeat" S " that request%s.%s", request->what,
            request->timeline->nodes[call->client].server < 0 ? " as soon as " IT " can" : "",
            acts_twice ? " The first attempt has survived, so the write takes effect twice." : "");
}

/* ---- the call ---- */

static bool has_lost_connection(const struct told_request *request)
{
    const GArray *states = request->builder->order->states;
    bool has = false;
    for (guint i = 0; i < states->len; i++) {
        const struct node_state *state = &g_array_index(states, struct node_state, i);
        if (state->node == request->call->client && state->time_ns <= request->call->invoked_ns) {
            has = state->has_lost_connection;
        }
    }
    return has;
}

static void tell_call(const struct told_request *request)
{
    const struct operation_row *call = request->call;
    int32_t server = request->timeline->nodes[call->client].server;
    bool is_write = opcode_is_update(call->opcode);
    const struct proposal step = {call->invoked_ns, call->invoked_seq, call->client,
                                  is_slow(request)                  ? request->weight
                                  : request->weight == WEIGHT_ADDED ? WEIGHT_USUAL
                                                                    : WEIGHT_DETAIL,
                                  .look = STEP_PLAIN};
    const struct operation_row *attempt = attempt_before(request->builder, call);
    if (attempt != NULL && call->outcome != OUTCOME_NOT_SENT) {
        tell_repetition(request, attempt);
    } else if (operation_is_users(call)) {
        propose(request->builder, step, WHO " ask" S " for %s.", request->what);
    } else if (server < 0) {
        if (call->outcome != OUTCOME_NOT_SENT) {
            propose(request->builder, step, WHO " " HAS " no connection, so %s must wait.", request->what);
        }
    } else if (has_lost_connection(request)) {
        propose(request->builder, step, WHO " send" S " %s on a connection that %s no longer has.", request->what,
                request->server);
    } else if (is_write || is_slow(request)) {
        bool leads = request->timeline->nodes[server].role == LOOK_LEADS;
        propose(request->builder, step, WHO " send" S " %s to %s%s.", request->what, request->server,
                leads      ? ", the leader"
                : is_write ? ". A follower passes each write to the leader"
                           : "");
    }
}

/* ---- a write ---- */

/* The followers that have it on disk by the time of the commit. */
static void tell_acknowledgements(const struct told_request *request, const struct effect *effect, enum weight weight)
{
    const struct record *record = request->builder->record;
    const struct observation_row *end = record_observation_at(record, record->observations->len);
    uint64_t told = electorate_bit(record_node_at(record, effect->proposed->node));
    end = effect->committed != NULL ? effect->committed : end;
    for (const struct observation_row *said = effect->proposed;
         said < end && said->time_ns < effect->proposed->time_ns + AT_ONCE_NS; said++) {
        uint64_t bit = electorate_bit(record_node_at(record, said->node));
        told |= said->type == OBSERVE_STEPPED_DOWN ? bit : 0;
        if (said->type == OBSERVE_LOGGED && said->logged.zxid >= effect->zxid &&
            zxid_epoch(said->logged.zxid) == zxid_epoch(effect->zxid) && (told & bit) == 0) {
            told |= bit;
            propose(request->builder, step_of(said, weight),
                    WHO " " HAS " written %s to " ITS " disk" AS("", "s") ", so " IT " acknowledge" S " it.",
                    request->what);
        }
    }
}

/* A leader may have no follower left.  Apache's server sends from other threads, a little later. */
static bool is_sent_to_followers(const struct record *record, const struct observation_row *proposed)
{
    const struct step_row *step = step_that_made(record, proposed->seq);
    for (guint i = messages_until(record, step != NULL ? step->after_seq : proposed->seq);
         i < record->messages->len && record_message_at(record, i)->sent_ns < proposed->time_ns + SENDING_NS; i++) {
        const struct message_row *row = record_message_at(record, i);
        if (row->from == proposed->node && row->channel == CHANNEL_QUORUM &&
            channel_language(CHANNEL_QUORUM)->numbers(true, record_octets(record, row->octets)).zxid ==
                proposed->proposed.zxid) {
            return true;
        }
    }
    return false;
}

static void tell_transaction(const struct told_request *request, const struct effect *effect)
{
    struct lesson_builder *builder = request->builder;
    const struct observation_row *committed = effect->committed;
    bool is_usual = committed != NULL && !is_slow(request) && request->call->outcome == OUTCOME_OK;
    enum weight weight = !is_usual ? WEIGHT_HIGH : request->weight > WEIGHT_USUAL ? WEIGHT_USUAL : WEIGHT_DETAIL;
    if (is_sent_to_followers(builder->record, effect->proposed)) {
        propose(builder, step_of(effect->proposed, weight), "The leader " WHO " proposes %s to its followers%s.",
                request->what, committed != NULL ? "" : ", and waits for a majority");
    } else {
        propose(builder, step_of(effect->proposed, weight), "The leader " WHO " adds %s to its log.", request->what);
    }
    if (weight > WEIGHT_DETAIL) {
        tell_acknowledgements(request, effect, is_usual ? WEIGHT_DETAIL : WEIGHT_USUAL);
    }
    int64_t acks = committed == NULL ? 0 : committed->committed.acks, voters = request->timeline->electorate.count;
    if (acks > 0 && !request->timeline->electorate.is_hierarchical) {
        propose(builder, step_of(committed, 2 * acks > voters ? weight : WEIGHT_KEY),
                "%" G_GINT64_FORMAT " of %" G_GINT64_FORMAT " servers %s acknowledged %s. That is %s " WHO
                " commits it.",
                acks, voters, acks == 1 ? "has" : "have", request->what,
                2 * acks > voters ? "a majority, so" : "no majority, but");
    } else if (committed != NULL) {
        propose(builder, step_of(committed, weight), WHO " commits %s.", request->what);
    } else {
        g_hash_table_add(builder->in_doubt, (gpointer)(uintptr_t)request->call);
    }
}

/* ---- a read ---- */

/* Whether the write may take effect during the read. */
static bool is_under_way(const struct lesson_builder *builder, const struct operation_row *write,
                         const struct operation_row *read)
{
    const struct effect *effect = g_hash_table_lookup(builder->effects.by_call, write);
    if (!opcode_is_update(write->opcode) || write->returned_ns < read->invoked_ns || write->outcome == OUTCOME_FAILED ||
        !bytes_equal(record_octets(builder->record, write->path), record_octets(builder->record, read->path))) {
        return false;
    }
    return effect != NULL && effect->committed != NULL && effect->committed->time_ns >= read->invoked_ns;
}

static const char *words_of_staleness(const struct told_request *request)
{
    struct lesson_builder *builder = request->builder;
    const struct record *record = builder->record;
    const struct operation_row *read = request->call;
    for (guint i = 0; i < request->stale->len; i++) {
        const struct stale_read *stale = &g_array_index(request->stale, struct stale_read, i);
        const struct operation_row *write = record_operation_at(record, stale->write);
        if (record_operation_at(record, stale->read) != read) {
            continue;
        }
        const struct operation_row *sync = stale_reads_sync_before(record, read->client, read->invoked_seq);
        bool has_synced = sync != NULL && !stale_reads_sync_is_early(sync, write);
        builder->has_stale_read = true;
        builder->trouble =
            words_of(builder, "%s reads an old value%s", request->client, has_synced ? ", even after a sync" : "");
        return words_of(builder, " It is stale: “%s” was written before.%s", words_of_write(builder, write),
                        has_synced ? " The sync did not help, because a leader answers one without asking a majority."
                                   : " A read does not ask the leader.");
    }
    for (guint i = 0; i < record->operations->len && record_operation_at(record, i)->invoked_seq < read->returned_seq;
         i++) {
        const struct operation_row *write = record_operation_at(record, i);
        if (write->client == read->client && write->invoked_seq < read->invoked_seq && write->outcome == OUTCOME_OK &&
            is_under_way(builder, write, read)) {
            return words_of(builder, " It has waited behind the client's own write “%s”, which it must not miss.",
                            words_of_write(builder, write));
        }
        if (write->client != read->client && is_under_way(builder, write, read)) {
            return words_of(
                builder, " The write “%s” %s, so the read may see it or not.", words_of_write(builder, write),
                write->returned_ns > read->returned_ns ? "is still under way" : "was under way while the read waited");
        }
    }
    return "";
}

static void tell_read(const struct told_request *request)
{
    struct lesson_builder *builder = request->builder;
    const struct operation_row *call = request->call;
    const char *found = call->error == ZNONODE        ? words_of(builder, "there is no %s", path_of(request))
                        : call->opcode == OP_GET_DATA ? words_of_write(builder, call)
                        : call->opcode == OP_EXISTS   ? words_of(builder, "%s exists", path_of(request))
                                                      : words_of(builder, "the children of %s", path_of(request));
    bool watches = call->watch && (call->error == ZOK || call->opcode == OP_EXISTS);
    propose(builder, at_answer(request), WHO " read" S " the copy at %s: %s.%s%s", request->server, found,
            watches ? " A watch stays there for the next change." : "", words_of_staleness(request));
}

/* ---- the outcome ---- */

/* A server answers a read by itself, but not before the client's earlier requests that need the leader. */
static const char *words_of_dependence(const struct told_request *request)
{
    const struct operation_row *call = request->call, *first = record_operation_at(request->builder->record, 0);
    if (call->outcome == OUTCOME_NOT_SENT || operation_is_users(call) || opcode_is_update(call->opcode)) {
        return "";
    }
    if (call->opcode == OP_SYNC) {
        return " A sync has to reach the leader.";
    }
    for (const struct operation_row *earlier = call; earlier-- > first;) {
        if (earlier->client == call->client && earlier->parent == 0 && !operation_is_answered(earlier) &&
            (earlier->opcode == OP_SYNC || opcode_is_update(earlier->opcode)) &&
            request_end_ns(request->builder->record, earlier) > call->invoked_ns) {
            return earlier->opcode == OP_SYNC ? " The read has to wait behind the sync."
                                              : " The read has to wait behind the client's write.";
        }
    }
    return "";
}

static void tell_failure(const struct told_request *request)
{
    struct lesson_builder *builder = request->builder;
    const struct operation_row *call = request->call;
    struct proposal step = at_answer(request);
    struct outage_causes *causes =
        outage_causes_between(builder->record, opcode_is_update(call->opcode), call->client,
                              (struct period){call->invoked_ns, MAX(step.time_ns, call->invoked_ns + 1)});
    const char *tie = operation_is_users(call) ? "" : words_of_tie(builder, call->client);
    int32_t server = request->timeline->nodes[call->client].server;
    const struct session_row *connection = session_of_client(builder->record, call->client, call->invoked_ns);
    const struct fault_row *end =
        server < 0 || connection == NULL
            ? NULL
            : process_next_end(builder->record, server, connection->seq,
                               call->returned_ns == RECORD_NEVER ? UINT64_MAX : call->returned_seq);
    if (end != NULL && end->time_ns > call->invoked_ns + AT_ONCE_NS && causes->phases->len > 0) {
        end = NULL; /* Something else had held the request up before. */
    }
    bool is_local = opcode_is_read(call->opcode) && server >= 0 && *words_of_dependence(request) == '\0';
    const char *why =
        call->error == ZSESSIONEXPIRED ? "its session has expired"
        : end != NULL                  ? words_of(builder, "its server, %s, has %s", request->server,
                                 fault_is(end->kind, FAULT_LOSES_POWER) ? "lost power"
                                                  : end->kind == FAULT_EXIT              ? "ended"
                                                                                         : "crashed")
        : causes->phases->len > 0 && causes->nodes->len > 0 && !(is_local && g_str_equal(causes->name, "no-quorum"))
            ? words_of_cause(builder, &g_array_index(causes->phases, struct outage_phase, 0))
        : call->outcome == OUTCOME_PENDING ? "it still waits when the run ends"
        : operation_is_users(call)         ? "its protocol gave up"
        : call->outcome == OUTCOME_NOT_SENT
            ? "it has no connection, and the server that it tries next does not let it in"
            : words_of(builder, "its connection to %s ended first", request->server);
    const bool may_act = opcode_is_update(call->opcode) || operation_is_users(call);
    const char *outcome = "gets no answer to";
    if (call->outcome == OUTCOME_NOT_SENT) {
        outcome = attempt_before(builder, call) != NULL ? "cannot repeat" : "cannot send";
    } else if (may_act && call->outcome != OUTCOME_PENDING && !is_repeated(builder, call)) {
        outcome = "never learns what became of";
    }
    bool is_of_workload = step.weight < (operation_is_users(call) ? WEIGHT_ADDED : WEIGHT_HIGH);
    step.weight = MAX(step.weight, WEIGHT_HIGH);
    propose(builder, step, "%s %s %s: %s.%s%s", request->client, outcome, request->what, why,
            words_of_dependence(request), tie);
    if (!builder->has_stale_read && !is_of_workload && !is_repeated(builder, call)) {
        builder->trouble = words_of(builder, "%s %s %s", request->client, outcome, request->what);
    }
    outage_causes_free(causes);
}

static void tell_answer(const struct told_request *request)
{
    struct lesson_builder *builder = request->builder;
    const struct operation_row *call = request->call;
    const char *late = is_slow(request) ? words_of(builder, "After %s, ",
                                                   words_of_duration(builder, call->returned_ns - call->invoked_ns))
                                        : "";
    bool is_refused = call->outcome == OUTCOME_FAILED && (opcode_is_update(call->opcode) || call->error != ZNONODE);
    if (operation_is_users(call)) {
        propose(builder, at_answer(request), "%s" WHO " get" S " the answer to %s: %s.", late, request->what,
                words_taken(builder, own_answer_text(builder->record, call)));
    } else if (is_refused) {
        propose(builder, at_answer(request), "%s refuses %s of " WHO ": %s.", request->server, request->what,
                call->error == ZNONODE
                    ? opcode_is_create(call->opcode) ? "its parent does not exist" : "there is no such znode"
                : call->error == ZNODEEXISTS ? "the znode exists"
                : call->error == ZBADVERSION ? "the znode has another version"
                                             : words_taken(builder, diagram_describe_reply(builder->record, call)));
    } else if (opcode_is_update(call->opcode) && is_slow(request)) { /* the answer may be what was late */
        propose(builder, at_answer(request), "%s" WHO " hear" S " from %s that the write is done: %s.", late,
                request->server, request->what);
    } else if (opcode_is_update(call->opcode)) {
        propose(builder, at_answer(request), "%s has applied %s, so it tells " WHO " that the write is done.",
                request->server, request->what);
    } else if (call->opcode == OP_SYNC) {
        bool leads = call->server >= 0 && request->timeline->nodes[call->server].role == LOOK_LEADS;
        propose(builder, at_answer(request), "%s%s answers the sync of " WHO "%s.", late, request->server,
                leads ? ". A leader does that without asking a majority"
                      : ", because it has caught up with the leader");
    } else {
        tell_read(request);
    }
}

static void tell_request(struct told_request *request)
{
    struct lesson_builder *builder = request->builder;
    const struct operation_row *call = request->call;
    timeline_advance(request->timeline, call->invoked_ns);
    request->client = words_of_node(builder, call->client);
    int32_t server = request->timeline->nodes[call->client].server;
    request->server = words_of_node(builder, server);
    request->what = words_of_request(request);
    tell_call(request);
    request->server = words_of_node(builder, call->server >= 0 ? call->server : server);
    const struct effect *effect = g_hash_table_lookup(builder->effects.by_call, call);
    if (effect != NULL && effect->type != OP_ERROR && effect->proposed->type == OBSERVE_PROPOSED) {
        tell_transaction(request, effect);
    }
    if (operation_is_answered(call) && call->error != ZSESSIONEXPIRED) {
        tell_answer(request);
    } else if (!operation_is_abandoned(builder->record, call)) {
        tell_failure(request);
    }
}

/* ---- which requests ---- */

/* An attempt that has not left its client tells nothing if another one follows. */
static bool is_idle_attempt(const struct lesson_builder *builder, const struct operation_row *call)
{
    return call->outcome == OUTCOME_NOT_SENT && is_repeated(builder, call);
}

/* Of a workload's many writes, the first one after the last fault shows what that does.  If it is a repetition, so
 * does the attempt before it. */
static void choose_after_fault(const struct lesson_builder *builder, enum weight *weights)
{
    const struct record *record = builder->record;
    uint64_t after = 0;
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = record_fault_at(record, i);
        after = !fault->is_end && fault->origin == ORIGIN_SCENARIO ? fault->seq : after;
    }
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *call = record_operation_at(record, i);
        if (call->invoked_seq > after && !is_idle_attempt(builder, call) &&
            (call->opcode == OP_SET_DATA || operation_is_users(call) || attempt_before(builder, call) != NULL)) {
            const struct operation_row *attempt = attempt_before(builder, call);
            weights[i] = MAX(weights[i], WEIGHT_USUAL);
            if (attempt != NULL) {
                enum weight *weight = &weights[index_of_operation(record, attempt)];
                *weight = MAX(*weight, WEIGHT_USUAL);
            }
            return;
        }
    }
}

/* Returns a new array with the weight of each operation.  Those of WEIGHT_DETAIL are not told. */
static enum weight *choose(const struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    enum weight *weights = g_malloc0_n(record->operations->len + 1, sizeof *weights);
    const bool *is_added = builder->is_added;
    guint own = 0;
    for (guint i = 0; i < record->operations->len; i++) {
        own += (is_added == NULL || !is_added[i]) && !operation_is_final_read(record_operation_at(record, i));
    }
    for (guint i = 0; i < record->operations->len; i++) {
        bool is_preparation = record->faults->len > 0 &&
                              record_operation_at(record, i)->returned_ns < record_fault_at(record, 0)->time_ns;
        weights[i] = is_added != NULL && is_added[i] ? WEIGHT_ADDED
                     : own > FEW_REQUESTS            ? WEIGHT_DETAIL
                     : is_preparation                ? WEIGHT_USUAL
                                                     : WEIGHT_HIGH;
    }
    for (guint i = 0; builder->finding != NULL && i < builder->finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(builder->finding, i);
        const struct effect *effect = g_hash_table_lookup(builder->effects.by_zxid, &evidence->zxid);
        if (evidence->kind == EVIDENCE_OPERATION) {
            weights[evidence->row] = MAX(weights[evidence->row], WEIGHT_HIGH);
        } else if (effect != NULL && effect->call != NULL) {
            enum weight *weight = &weights[effect->call - record_operation_at(record, 0)];
            *weight = MAX(*weight, WEIGHT_HIGH);
        }
    }
    if (builder->finding == NULL && is_added == NULL && !builder->has_recipes) {
        choose_after_fault(builder, weights);
    }
    return weights;
}

/* A `write` whose znode is missing goes on with a create, and only that is told. */
static bool is_followed_by_create(const struct record *record, guint index)
{
    const struct operation_row *call = record_operation_at(record, index);
    for (guint i = index + 1; call->opcode == OP_SET_DATA && call->error == ZNONODE && i < record->operations->len;
         i++) {
        const struct operation_row *next = record_operation_at(record, i);
        if (next->client == call->client && next->invoked_seq > call->returned_seq) {
            return next->opcode == OP_CREATE && next->invoked_ns == call->returned_ns;
        }
    }
    return false;
}

void tell_requests(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    g_autofree enum weight *weights = choose(builder);
    g_autoptr(GArray) stale = stale_reads(record);
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    for (guint i = 0, count = 0; i < record->operations->len; i++) {
        const struct operation_row *call = record_operation_at(record, i);
        bool is_request = operation_is_users(call) || opcode_is_update(call->opcode) || call->opcode == OP_SYNC ||
                          opcode_is_read(call->opcode);
        if (weights[i] != WEIGHT_DETAIL && (count < REQUESTS_MAX || weights[i] == WEIGHT_ADDED) && is_request &&
            call->parent == 0 && !operation_is_final_read(call) &&
            call->invoked_ns <= builder->order->scenario->run_for_ns && !is_followed_by_create(record, i) &&
            !is_idle_attempt(builder, call)) {
            tell_request(&(struct told_request){builder, call, timeline, stale, .weight = weights[i]});
            count++;
        }
    }
    timeline_free(timeline);
}
