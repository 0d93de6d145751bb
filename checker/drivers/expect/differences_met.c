#include "checker/drivers/expect/differences_met.h"

#include "checker/drivers/runs/repeat.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/record/record_release.h"
#include "sim/world/fault.h"

/* What a walk through the observations knows of one server. */
struct server_state {
    uint64_t recovered_seq;
    int64_t elected;                /* the number of the server that it has elected last */
    bool awaits_quorum;             /* it has elected itself, and does not serve yet */
    uint64_t elected_seq;           /* of that election */
    int64_t acl_zxid, closing_zxid; /* its last proposals of a setACL and of a closeSession */
    int64_t delivered_zxid;
};

struct walk {
    const struct record *record;
    struct server_state *servers; /* by node */
    uint64_t stepped_down_seq;    /* of the last role that ended */
    GHashTable *local_sessions;   /* from the id to the server that opened it */
    difference_set met;
};

static void meet(struct walk *walk, enum release_difference difference, bool is_met)
{
    walk->met |= is_met ? difference_set_of(difference) : 0;
}

static void see_election(struct walk *walk, const struct observation_row *row)
{
    struct server_state *server = &walk->servers[row->node];
    int32_t leader = record_server_node(walk->record, row->elected.leader);
    bool returns = leader >= 0 && leader != row->node && server->elected == row->elected.leader &&
                   walk->servers[leader].awaits_quorum && walk->servers[leader].elected_seq < server->elected_seq;
    meet(walk, DIFFERENCE_ELECTIONS, returns && !record_node_at(walk->record, row->node)->is_observer);
    server->elected = row->elected.leader;
    server->elected_seq = row->seq;
    server->awaits_quorum = leader == row->node;
}

static void see_proposal(struct walk *walk, const struct observation_row *row)
{
    struct server_state *leader = &walk->servers[row->node];
    int64_t type = row->proposed.type;
    bool may_delete = type == OP_DELETE || type == OP_MULTI;
    meet(walk, DIFFERENCE_QUEUED_REQUESTS,
         leader->acl_zxid > leader->delivered_zxid || (may_delete && leader->closing_zxid > leader->delivered_zxid));
    meet(walk, DIFFERENCE_CONTAINER_SWEEPS, row->proposed.session == 0); /* only a sweep belongs to no session */
    leader->acl_zxid = type == OP_SET_ACL ? row->proposed.zxid : leader->acl_zxid;
    leader->closing_zxid = type == OP_CLOSE_SESSION ? row->proposed.zxid : leader->closing_zxid;
}

/* A local session can move only once its upgrade has begun. */
static void see_attachment(struct walk *walk, const struct observation_row *row)
{
    const struct server_state *opener = g_hash_table_lookup(walk->local_sessions, &row->any_session.session);
    meet(walk, DIFFERENCE_QUEUED_REQUESTS, opener != NULL && opener != &walk->servers[row->node]);
}

static void see_observation(struct walk *walk, const struct observation_row *row)
{
    struct server_state *server = &walk->servers[row->node];
    if (row->type == OBSERVE_PROPOSED) {
        see_proposal(walk, row);
    } else if (row->type == OBSERVE_DELIVERED) {
        server->delivered_zxid = row->delivered.zxid;
    } else if (row->type == OBSERVE_ELECTED) {
        see_election(walk, row);
    } else if (row->type == OBSERVE_ESTABLISHED || row->type == OBSERVE_LOOKING) {
        server->awaits_quorum = false;
        server->acl_zxid = server->closing_zxid = 0;
    } else if (row->type == OBSERVE_STEPPED_DOWN) {
        walk->stepped_down_seq = row->seq;
    } else if (row->type == OBSERVE_RECOVERED) {
        server->recovered_seq = row->seq;
    } else if (row->type == OBSERVE_SESSION_LOCAL) {
        g_hash_table_insert(walk->local_sessions, g_memdup2(&row->any_session.session, sizeof(int64_t)), server);
    } else if (row->type == OBSERVE_SESSION_ATTACHED) {
        see_attachment(walk, row);
    }
    meet(walk, DIFFERENCE_LOG_SIZE, row->type == OBSERVE_LOG_SENT);
    meet(walk, DIFFERENCE_SYNCHRONISATION, row->type == OBSERVE_TRUNCATED);
    meet(walk, DIFFERENCE_ELECTIONS, row->type == OBSERVE_SEAT && row->seat.weight == 0);
    meet(walk, DIFFERENCE_OBSERVER_MASTERS,
         row->type == OBSERVE_SYNC_RECEIVED && row->sync_received.leader != server->elected);
}

/* What is on a disk matters only to a server that starts from it.  Returns whether one did. */
static bool see_fault(struct walk *walk, const struct fault_row *fault)
{
    if (fault->node < 0 || !record_node_at(walk->record, fault->node)->is_server) {
        return false;
    }
    bool restarts = walk->servers[fault->node].recovered_seq > fault->seq;
    meet(walk, DIFFERENCE_UNSYNCED_FILES, restarts && fault_is(fault->kind, FAULT_LOSES_POWER));
    meet(walk, DIFFERENCE_DAMAGED_FILES, fault_is(fault->kind, FAULT_DAMAGES_FILE | FAULT_FAILS_DISK));
    meet(walk, DIFFERENCE_SYNCHRONISATION, fault->kind == FAULT_DISK_STALL && walk->stepped_down_seq > fault->seq);
    return restarts;
}

static void see_operations(struct walk *walk, bool has_restart)
{
    const struct record *record = walk->record;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        bool is_multi = row->opcode == OP_MULTI || row->opcode == OP_MULTI_READ;
        meet(walk, is_multi ? DIFFERENCE_OVERLOAD : DIFFERENCE_INVALID_REQUESTS,
             row->error == ZMARSHALLINGERROR || row->error == ZUNIMPLEMENTED);
        meet(walk, DIFFERENCE_QUEUED_REQUESTS, is_multi && row->error == ZSESSIONMOVED);
        meet(walk, DIFFERENCE_RECONFIG,
             row->opcode == OP_RECONFIG && (record->faults->len > 0 || walk->stepped_down_seq > row->invoked_seq));
        meet(walk, DIFFERENCE_CREATE2_IN_MULTI, row->opcode == OP_CREATE2 && row->parent != 0 && has_restart);
    }
}

difference_set differences_met(const struct record *record)
{
    difference_set possible = release_differences(simulation_recorded_releases(record));
    if (possible == 0) {
        return 0;
    }
    g_autofree struct server_state *servers = g_new0(struct server_state, record->nodes->len);
    g_autoptr(GHashTable) local_sessions = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    struct walk walk = {.record = record, .servers = servers, .local_sessions = local_sessions};
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = record_observation_at(record, i);
        if (row->node >= 0 && record_node_at(record, row->node)->is_server) {
            see_observation(&walk, row);
        }
    }
    bool has_restart = false;
    for (guint i = 0; i < record->faults->len; i++) {
        has_restart |= see_fault(&walk, record_fault_at(record, i));
    }
    see_operations(&walk, has_restart);
    meet(&walk, DIFFERENCE_READ_ONLY_MODE,
         first_session(record, KINDS(SESSION_CONNECTED_READ_ONLY), ANY_NODE, ANY_TIME) != NULL);
    return walk.met & possible;
}

char *differences_note(const struct scenario *scenario, const struct record *record, bool has_names)
{
    difference_set met = differences_met(record);
    if (met == 0) {
        return NULL;
    }
    g_autofree char *names = release_differences_text(met), *command = repeat_running_on_jar(scenario);
    const char *first =
        record_configured_releases(record) != 0 ? "configure apache=JAR in place of release=, and " : "";
    return g_strdup_printf("the real release may differ %s%s; to ask its jar, %srun: %s", has_names ? "in " : "here",
                           has_names ? names : "", first, command);
}
