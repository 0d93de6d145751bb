#include "checker/explanations/findings/reasons.h"

#include "checker/explanations/life_text.h"
#include "checker/history/history.h"
#include "checker/subjects/copies.h"
#include "checker/subjects/lives.h"
#include "checker/subjects/standing.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"
#include "sim/record/steps.h"

/* "client-1's delete of /a" */
static void add_write(GString *out, const struct record *record, const struct znode_change *change)
{
    g_autofree char *writer = node_name_of(record, change->part->client);
    g_string_append_printf(out, " %s's %s of %s", writer, opcode_name(change->part->opcode), change->path);
}

/* ---- answers ---- */

/* The part of a multi that has failed, or else the call. */
static const struct operation_row *deciding_part(const struct record *record, const struct operation_row *call)
{
    const struct operation_row *end = record_operation_at(record, 0) + record->operations->len;
    for (const struct operation_row *part = call + 1; part < end && part->parent != 0; part++) {
        if (part->error == call->error && call->error != ZOK) {
            return part;
        }
    }
    return call;
}

static void add_loss(GString *out, const struct record *record, const struct znode_loss *loss)
{
    g_autofree char *server = node_name_of(record, loss->dropped->node);
    add_write(out, record, loss->write);
    g_string_append_printf(out, " had been acknowledged, but is lost: %s dropped it at %.3f s, when it %s.", server,
                           (double)loss->dropped->time_ns / 1e9,
                           loss->dropped->type == OBSERVE_RECOVERED ? "started from a disk without it"
                                                                    : "synchronised with a leader that lacked it");
}

static void add_staleness(GString *out, const struct record *record, const struct operation_row *read,
                          const struct znode_change *missed)
{
    g_autofree char *behind = node_name_of(record, read->server);
    g_autofree char *ahead = node_name_of(record, missed->effect->applied->node);
    g_string_append_printf(out, " %s answered from its own copy, which still lacked", behind);
    add_write(out, record, missed);
    g_string_append_printf(out, ". %s had applied that at %.3f s.", ahead,
                           (double)missed->effect->applied->time_ns / 1e9);
}

static void add_absence(GString *out, const struct record *record, const struct effects *effects, const char *path,
                        int64_t until_ns)
{
    for (guint i = 0; i < effects->changes->len; i++) {
        const struct znode_change *change = &g_array_index(effects->changes, struct znode_change, i);
        if (g_str_equal(change->path, path)) {
            if (opcode_is_create(change->part->opcode)) {
                add_write(out, record, change);
                g_string_append_printf(out, " took effect only at %.3f s.",
                                       (double)change->effect->applied->time_ns / 1e9);
            }
            return;
        }
    }
    znode_add_failed_create(out, record, path, until_ns);
}

/* The znode whose state has decided the answer, in a new string. */
static char *deciding_path(const struct record *record, const struct effects *effects, const struct operation_row *part,
                           int64_t zxid)
{
    g_autofree char *path = record_copy(record, part->path);
    if (opcode_is_create(part->opcode) && part->error == ZNONODE) {
        return g_path_get_dirname(path);
    }
    const struct znode_change *child = znode_life_at(effects, path, zxid).child;
    bool is_of_children = part->error == ZNOTEMPTY || (part->error == ZOK && part->children.length >= 0);
    return g_strdup(is_of_children && child != NULL ? child->path : path);
}

static bool explains(const struct operation_row *part, const struct znode_life *life)
{
    bool exists = znode_life_lasts(life);
    if (part->error == ZOK) {
        return part->children.length >= 0 || exists != opcode_is_create(part->opcode);
    }
    return part->error == ZNONODE
               ? !exists
               : exists && (part->error == ZNODEEXISTS || part->error == ZBADVERSION || part->error == ZNOTEMPTY);
}

static void add_state(GString *out, const struct record *record, const struct effects *effects,
                      const struct operation_row *call)
{
    const struct operation_row *part = deciding_part(record, call);
    const struct effect *own = g_hash_table_lookup(effects->by_call, call);
    int64_t zxid = own != NULL ? own->zxid - 1 : call->zxid;
    g_autofree char *path = deciding_path(record, effects, part, zxid);
    const struct znode_loss loss = znode_loss_before(record, effects, path, call);
    const struct znode_change *missed = znode_change_missed(record, effects, call);
    struct znode_life life = znode_life_at(effects, path, zxid);
    if (loss.write != NULL) {
        add_loss(out, record, &loss);
    } else if (missed != NULL) {
        add_staleness(out, record, call, missed);
    } else if (life.made == NULL && part->error == ZNONODE) {
        add_absence(out, record, effects, path, call->invoked_ns);
    } else if (life.made != NULL && explains(part, &life)) {
        life.last = part->error == ZNODEEXISTS || part->error == ZNOTEMPTY ? life.made : life.last;
        znode_add_life(out, record, &life, path, znode_life_lasts(&life));
        if (part->error == ZNODEEXISTS && change_is_ephemeral(life.made) && life.made->part->client == call->client &&
            life.made->effect->session != call->session) {
            g_string_append(out, " That is an earlier session of the same client.");
        }
    }
}

void reason_of_answer(GString *out, const struct record *record, const struct operation_row *call)
{
    if (call->error == ZSESSIONEXPIRED) {
        session_add_end(out, record, call->session, 0);
    } else if (operation_is_answered(call) && call->zxid > 0 && deciding_part(record, call)->path.length > 0) {
        struct effects effects;
        effects_init(&effects, record);
        add_state(out, record, &effects, call);
        effects_clear(&effects);
    }
}

/* ---- holders ---- */

void reason_of_second_holder(GString *out, const struct finding *finding)
{
    const struct record *record = finding->record;
    const struct evidence *first = finding_evidence_at(finding, 0);
    const struct session_row *session = session_of_client(record, first->node, first->time_ns);
    struct effects effects;
    effects_init(&effects, record);
    const struct znode_change *owned = NULL;
    for (guint i = 0; session != NULL && i < effects.changes->len; i++) {
        const struct znode_change *change = &g_array_index(effects.changes, struct znode_change, i);
        bool is_owned = change_is_ephemeral(change) && change->effect->session == session->session;
        owned = is_owned && change->effect->applied->time_ns <= first->time_ns ? change : owned;
    }
    const struct effect *end = owned == NULL ? NULL : g_hash_table_lookup(effects.by_closed_session, &session->session);
    struct znode_life life = {0};
    if (end != NULL) {
        life = znode_life_at(&effects, owned->path, end->zxid);
    }
    if (life.end != NULL && life.end->applied->time_ns <= finding_harm_ns(finding)) {
        g_autofree char *name = node_name_of(record, first->node);
        const int32_t server = server_without_leader(record, first->node, finding_harm_ns(finding));
        g_string_append_printf(out, " %s went on although its znode was gone.", name);
        if (server >= 0) {
            g_autofree char *of_server = node_name_of(record, server);
            g_string_append_printf(out, " It was still connected to %s, which was cut off from the leader.", of_server);
        }
        znode_add_life(out, record, &life, owned->path, false);
    }
    effects_clear(&effects);
}

/* The first delete of that znode by its creator that got no answer, or NULL. */
static const struct operation_row *lost_delete(const struct record *record, const struct znode_change *made)
{
    for (const struct operation_row *call = made->part; call < record_operation_at(record, 0) + record->operations->len;
         call++) {
        if (call->opcode == OP_DELETE && call->client == made->part->client && call->error == ZCONNECTIONLOSS &&
            bytes_equal(record_octets(record, call->path), bytes_of(made->path))) {
            return call;
        }
    }
    return NULL;
}

void reason_of_orphan(GString *out, const struct record *record, int64_t time_ns)
{
    struct effects effects;
    effects_init(&effects, record);
    g_autoptr(GPtrArray) standing = standing_znodes(&effects, time_ns);
    for (guint i = 0; i < standing->len && out->len == 0; i++) {
        const struct znode_change *made = standing->pdata[i];
        const struct operation_row *lost = change_is_ephemeral(made) ? lost_delete(record, made) : NULL;
        if (lost != NULL && lost->returned_ns <= time_ns) {
            g_autofree char *name = node_name_of(record, lost->client);
            g_string_append_printf(out,
                                   " %s tried to delete its znode %s at %.3f s, but lost its connection. The znode "
                                   "stayed, because its session went on.",
                                   name, made->path, (double)lost->invoked_ns / 1e9);
        } else if (change_is_ephemeral(made) && made->effect->call->outcome == OUTCOME_INDETERMINATE) {
            znode_add_life(out, record, &(struct znode_life){.made = made, .last = made}, made->path, true);
        }
    }
    effects_clear(&effects);
}

/* ---- views ---- */

void reason_of_old_view(GString *out, const struct finding *finding)
{
    const struct evidence *look = finding_evidence_at(finding, 0);
    const struct operation_row *call = last_answer_of(finding->record, look->node, look->time_ns);
    if (call != NULL && call->children.length >= 0 && !call->watch) {
        g_autofree char *name = node_name_of(finding->record, look->node);
        g_string_append_printf(out, " %s last listed the members at %.3f s, and set no watch with that call.", name,
                               (double)call->returned_ns / 1e9);
    }
}

/* ---- atomic commit ---- */

/* Tells of the first cited site that made this decision when its timer fired.  Returns whether there is one. */
static bool add_timed_decision(GString *out, const struct finding *finding, bool is_commit)
{
    const struct record *record = finding->record;
    for (guint i = 0; i < finding->evidence->len; i++) {
        const struct evidence *cited = finding_evidence_at(finding, i);
        const struct observation_row *decision =
            cited->kind != EVIDENCE_OBSERVATION ? NULL : record_observation_at(record, cited->row);
        if (decision == NULL || decision->type != OBSERVE_COMMIT_DECIDED ||
            (decision->commit_decided.is_commit != 0) != is_commit ||
            timer_that_prompted(record, decision->seq, TIMER_COMMIT_TIMEOUT) == NULL) {
            continue;
        }
        const bool is_prepared = last_observation(record, KINDS(OBSERVE_COMMIT_PRECOMMITTED), decision->node,
                                                  before_seq(decision->seq)) != NULL;
        g_autofree char *name = node_name_of(record, decision->node);
        g_string_append_printf(out, " %s %s when its timer fired, and was %sprecommitted then.", name,
                               is_commit ? "committed" : "aborted", is_prepared ? "" : "not ");
        return true;
    }
    return false;
}

void reason_of_commit(GString *out, const struct finding *finding)
{
    static const struct {
        const char *protocol;
        enum guarantee_id guarantee;
        const char *rule;
    } rules[] = {
        {"2pc", GUARANTEE_AC_NON_BLOCKING,
         " In two-phase commit, a site that has voted yes may not decide alone. It waits for the coordinator, or for a "
         "site that knows the decision."},
        {"quorum", GUARANTEE_AC_NON_BLOCKING, " In quorum commit, sites that reach no quorum may not decide."},
    };
    struct scenario_line line = {0};
    const char *protocol =
        statements_next(record_statements(finding->record), STATEMENT_ATOMIC_COMMIT, &line) ? line_peek(&line) : NULL;
    if (finding->guarantee == GUARANTEE_AC_AGREEMENT) {
        const bool has_abort = add_timed_decision(out, finding, false);
        if (add_timed_decision(out, finding, true) || has_abort) {
            g_string_append(out, " A silent site may only be slow or cut off.");
        }
    }
    for (size_t i = 0; i < ARRAY_LENGTH(rules); i++) {
        if (g_strcmp0(protocol, rules[i].protocol) == 0 && finding->guarantee == rules[i].guarantee) {
            g_string_append(out, rules[i].rule);
        }
    }
}
