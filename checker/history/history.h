/* history.h -- A record prepared for checking: who asked what, what it became, in which order.
 *
 *   observations --> changes     every transaction that took effect, by zxid, each with the operation that asked for it
 *   operations   --> replies     of every session, in the order the client saw them
 *   events       --> per session, in the order the client saw them
 *
 * A transaction took effect if some server delivered it, or if it stands in the log of a leader at the moment its leadership was
 * established (nobody needs to deliver it then: new leaders apply what they have logged without a word), or in that of a server that looked for
 * a leader (it does the same) and went on behind it in the same epoch, or if a client was told so.
 * matching.h finds its operation.
 *
 * Memory: everything belongs to the history; it borrows the record, which must not change meanwhile.
 */
#ifndef CHECKER_HISTORY_HISTORY_H
#define CHECKER_HISTORY_HISTORY_H

#include "checker/finding.h"
#include "checker/spec/spec.h"
#include "protocol/base/fetch.h"
#include "sim/world/exit_words.h"

#define NO_INDEX (-1)

struct change {
    zxid_t zxid;
    int64_t session;
    int64_t digest;
    int32_t cxid;
    int32_t type;
    int32_t operation;   /* index of the operation that asked for it, or NO_INDEX */
    int32_t observation; /* of its first delivery, or NO_INDEX */
    zxid_t after;        /* of a proposal: the last transaction that its leader had applied */
    bool known;          /* seen in an observation; false: only claimed by an answer */
    bool effective;      /* it changed something, as far as the replay knows; false before the replay */
    bool alternate;      /* another transaction has the same zxid and was delivered earlier */
    bool swept_ordinary; /* the replay found that this deleteContainer deleted an ordinary znode */
};

/* An answer that a server gave to one operation. */
struct reply {
    zxid_t zxid;     /* of its header */
    zxid_t zxid_max; /* greatest of this session up to here */
    uint64_t seq;
    int32_t operation;
    int32_t connection; /* how many times the session had been connected before */
};

struct session_index {
    int64_t session;
    int32_t client;
    size_t operation_start, operation_end; /* into history->session_operations, in the order of issue */
    size_t reply_start, reply_end;         /* into history->replies */
    size_t event_start, event_end;         /* into history->session_events */
    size_t state_start, state_end;         /* into history->session_states */
    bool inherits_watches;                 /* its client had another one before, at a server that serves reads only */
    zxid_t heard_until;                    /* when the run ends: see clients/idle.h; 0: nobody knows */
};

enum watch_table {
    WATCH_TABLE_DATA,     /* exists, getData: the znode itself */
    WATCH_TABLE_CHILDREN, /* getChildren: its children, and its end */
};

/* A change of something that is watched. */
struct touch {
    zxid_t zxid;
    int32_t key; /* path and table, see touch_key() */
    enum spec_touch_kind kind;
};

static inline size_t touch_key(path_id path, enum watch_table table)
{
    return (size_t)path * 2 + (size_t)table;
}

struct establishment {
    int64_t epoch;
    zxid_t log; /* last zxid in the leader's log at that moment */
    int32_t observation;
    bool is_alone; /* a standalone server began to serve: its epoch is the same at each start */
};

struct history {
    const struct record *record;
    struct spec *spec;
    bool capacity;     /* a node reached a limit */
    bool knows_quotas; /* servers told whether they enforce quotas */
    bool enforces_quotas;
    bool enforces_acls;    /* and clients are simulated: nobody knows what others have proved */
    int64_t release;       /* 8: servers behave like 3.8, 9: like 3.9; 0: nobody knows, or clients are not simulated */
    bool makes_ttls;       /* if the release is known: znodes may have a time to live */
    GArray **proofs;       /* by node: guint, indices of the identities that it proved, in order of time */
    bool orphan_inherited; /* a znode from before the run has no parent */

    /* Indices of operations (guint), in order: who looks for one of these kinds need not read all rows. */
    GArray *writes;     /* that may have happened */
    GArray *unanswered; /* pending, indeterminate or not sent */
    GArray *watching;   /* that ask for a watch, one-shot or standing */

    GArray *final_facts; /* guint, see final_facts.h */

    GArray *changes;        /* struct change, by zxid; of equal zxids the first delivered first */
    int32_t *change_of;     /* observation -> change, for OBSERVE_DELIVERED */
    int32_t *change_made;   /* operation -> the change it became, or NO_INDEX */
    GArray *too_long;       /* guint, see too_long.h */
    GArray *proposals;      /* struct change, by zxid then in order of time; observation is that of the proposal */
    GArray *establishments; /* in order of time */
    GHashTable *sweeps;     /* zxid of a deleteContainer -> hash of its path, both int64_t */
    GArray *double_changes; /* indices of changes whose operation had already become another */
    GArray *alternatives;   /* struct match: other requests that fit a change */
    GArray *taken;          /* operations answered with the zxid of somebody else's transaction */

    path_id *paths;       /* of operations */
    path_id *event_paths; /* of events */

    GArray *sessions; /* struct session_index */
    /* Ids of the sessions of servers without a quorum, of which nothing is promised: they have no operations and no
     * events here.  NULL: there is none. */
    GHashTable *read_only;
    /* Ids of the sessions that began at one server alone (localSessionsEnabled).  NULL: there is none. */
    GHashTable *local;
    int32_t *session_operations, *session_events, *session_states;
    struct reply *replies;

    uint8_t *watched; /* by path_id: somebody set a watch there; ids from watched_count on: nobody */
    int32_t watched_count;
    GArray *touches;     /* struct touch, grouped by key after history_sort_touches(), each group by zxid */
    size_t *touch_start; /* by key of the paths below watched_count, and one more */

    /* No server says anything: all that is known of transactions is what clients were told.  See clients/claims.c. */
    bool is_silent;
    zxid_t unseen_until; /* then: the last transaction that the record lacks */

    uint64_t *last_ends; /* by node: the seq of the last fault that ended its process, or 0 */
    int64_t *streams;    /* by node: the most connections that its own client library had at once, or 0 */
    struct calm *calm;   /* see calm.h */
    bool has_faults;     /* record_has_faults() */
    int64_t shown_bugs;  /* a bit for each known bug that explains a violation */
    bool has_apache;     /* a server is Apache's own; apache_bugs_prepare() finds that out */
    bool has_foreign;    /* a server is not simulated: nobody knows what it proposes, logs and delivers */

    bool is_judged;               /* its transactions are replayed for their effects alone */
    bool has_judged_applications; /* whether they make progress */
    struct report reports[GUARANTEE_COUNT];
};

struct history *history_new(const struct record *record);
/* The same with other requests for some transactions; see history_match_changes(). */
struct history *history_new_matched(const struct record *record, const GArray *preferred);
void history_free(struct history *history);

/* Whether the transaction is part of what the servers' disks held before the run: the next server that starts delivers it again. */
static inline bool history_is_inherited(const struct history *history, zxid_t zxid)
{
    return zxid <= history->record->run.inherited_zxid;
}

/* Fills changes, proposals, establishments and sweeps from what was observed. */
void history_gather_changes(struct history *history);

/* Sorts and joins `more` into the changes.  Of the same transaction the first observation stays. */
void history_merge_changes(struct history *history, GArray *more);

/* No server's tree was changed by it.  Of a multi whose answer was lost the servers know whether it failed, its transaction is the same,
 * and the specification may not know why: a list of ACLs, a quota.  Such a multi may take effect or not, but not in part; where servers
 * differ in it their trees do, which is replica-agreement's. */
bool history_changed_nothing(const struct history *history, const struct change *change);

/* What counted when the leader prepared this transaction: the last one that it had applied for sure. */
zxid_t history_prepared_after(const struct history *history, const struct change *change);

/* True if the transaction with this zxid is known to have been proposed only after row `seq`. */
bool history_proposed_after(const struct history *history, zxid_t zxid, uint64_t seq);

/* The seq of the first row that tells of this transaction, or UINT64_MAX. */
uint64_t history_first_seen(const struct history *history, const struct change *change);

/* Fills change_of; asks for the changes to be complete. */
void history_number_deliveries(struct history *history);

/* The specification as it was before the first transaction: empty, or what the servers' disks held. */
void history_begin_spec(struct history *history);

/* Finds the requests of transactions among those that were never answered, where the record does not tell; see pending.c. */
void history_match_pending(struct history *history);

/* Groups history->touches by key. */
void history_sort_touches(struct history *history);

/* Marks in history->watched every znode that a watch, one-shot or standing, hears of. */
void history_mark_watched(struct history *history);

/* A transaction did this to a znode; kept if somebody watched it. */
void history_note_touch(struct history *history, zxid_t zxid, const struct spec_touch *touch);

/* The first touch of a watched znode, or of its children, after `since`; NULL: there is none. */
const struct touch *history_touch_after(const struct history *history, path_id path, enum watch_table table,
                                        zxid_t since);

/* A watched znode did not exist at that zxid. */
bool history_lacks_znode(const struct history *history, path_id path, zxid_t zxid);

/* Writes have zxids of their own, which agree with time: linearizable-writes. */
void history_check_write_order(struct history *history);

/* The known znodes at or below one, as path_id, in a new array. */
GArray *history_paths_below(const struct history *history, path_id root);

/* How many changes have a zxid <= `zxid`.  `hint` is where to look first. */
size_t history_position(const struct history *history, zxid_t zxid, size_t hint);

static inline bool history_is_local(const struct history *history, int64_t session)
{
    return history->local != NULL && g_hash_table_contains(history->local, &session);
}

static inline bool history_is_read_only(const struct history *history, int64_t session)
{
    return history->read_only != NULL && g_hash_table_contains(history->read_only, &session);
}

static inline const struct operation_row *operation_at(const struct history *history, int64_t index)
{
    return &g_array_index(history->record->operations, struct operation_row, index);
}

/* A session's rows lie far apart, so whoever goes through them asks memory for one that comes later. */
#define HISTORY_FORESIGHT 8U

static inline int32_t history_session_operation(const struct history *history, const struct session_index *session,
                                                size_t place)
{
    if (place + HISTORY_FORESIGHT < session->operation_end) {
        fetch(operation_at(history, history->session_operations[place + HISTORY_FORESIGHT]), 2 * CACHE_LINE);
    }
    return history->session_operations[place];
}

/* The row of the k-th write; those of the next ones are on their way. */
static inline const struct operation_row *history_write_at(const struct history *history, guint k)
{
    if (k + HISTORY_FORESIGHT < history->writes->len) {
        fetch(operation_at(history, g_array_index(history->writes, guint, k + HISTORY_FORESIGHT)), 2 * CACHE_LINE);
    }
    return operation_at(history, g_array_index(history->writes, guint, k));
}

static inline const struct observation_row *observation_at(const struct history *history, int64_t index)
{
    return &g_array_index(history->record->observations, struct observation_row, index);
}

static inline guint history_next_news(const struct history *history, guint index)
{
    return record_next_news(history->record, index);
}

/* Whether it is the replay of a path of the search by states. */
bool history_is_timeless(const struct history *history);

static inline const struct change *change_at(const struct history *history, size_t index)
{
    return &g_array_index(history->changes, struct change, index);
}

static inline bool change_same(const struct change *a, const struct change *b)
{
    return a->zxid == b->zxid && a->session == b->session && a->cxid == b->cxid && a->type == b->type &&
           a->digest == b->digest;
}

/* An array of indices, all NO_INDEX. */
static inline int32_t *index_array(size_t count)
{
    int32_t *indices = g_new(int32_t, count + 1);
    for (size_t i = 0; i <= count; i++) {
        indices[i] = NO_INDEX;
    }
    return indices;
}

/* Operations that become transactions; the others are answered from a server's state. */
bool operation_is_write(const struct operation_row *operation);

/* A transaction that a client was told of, with its zxid. */
bool history_is_acknowledged(const struct history *history, const struct operation_row *operation);

bool operation_is_sequential(const struct operation_row *operation);
bool operation_is_ephemeral(const struct operation_row *operation);

/* What a user asked a node of one's own protocol for; all others are asked of ZooKeeper. */
static inline bool operation_is_users(const struct operation_row *operation)
{
    return operation->opcode >= OBSERVE_PLUGIN_FIRST;
}

/* What a plug-in chose to do, an exit() or a rare path, does not count: it must not excuse a missed deadline. */
bool record_has_faults(const struct record *record);

/* From here on nothing goes wrong: the quiet phase, or all of a run without a fault; RECORD_NEVER: no such time. */
int64_t history_calm_from(const struct history *history);

bool process_ended_since(const struct history *history, int32_t node, uint64_t seq);

/* It has no answer, and its client's process has ended since: nobody waits for it. */
bool operation_is_abandoned(const struct record *record, const struct operation_row *operation);

static inline bool operation_is_answered(const struct operation_row *operation)
{
    return operation->outcome == OUTCOME_OK || operation->outcome == OUTCOME_FAILED;
}

/* Clients from outside read, send pings and leave as they like. */
static inline bool history_has_strangers(const struct history *history)
{
    return history->record->run.digest == 0;
}

/* So does a node with its own client library, which may also have several sessions at once. */
static inline bool history_is_stranger(const struct history *history, int32_t client)
{
    return history_has_strangers(history) || (client >= 0 && history->streams[client] > 0);
}

/* The bound of available-after-heal. */
int64_t progress_bound_ns(const struct history *history);

/* The passes, in the order in which check_all() runs them. */
void pass_replay(
    struct history *history); /* linearizable-writes, ephemeral-lifetime, contents of reads; fills touches */
void pass_claims(struct history *history);      /* the same where servers are silent */
void pass_acls(struct history *history);        /* which ACLs servers take: linearizable-writes */
void pass_conformance(struct history *history); /* the conformance tests: replica-agreement */
void pass_ensembles(struct history *history);   /* what reconfigurations make: linearizable-writes */
void pass_answers(struct history *history);     /* whether they can be read: linearizable-writes */
void pass_times(struct history *history);       /* the times in answers: linearizable-writes */
void pass_sessions(struct history *history);    /* fifo-client-order, monotonic-reads, read-your-writes */
void pass_watches(struct history *history);     /* watch-before-state, watch-exactly-once, no-lost-watch */
void pass_handshakes(struct history *history);  /* monotonic-reads, of clients that move */
void pass_zab(struct history *history); /* total-order, agreement, integrity, replica-agreement, leaders, durability */
void pass_primaries(struct history *history);   /* local-primary-order, global-primary-order, primary-integrity */
void pass_promises(struct history *history);    /* one-leader-per-epoch, of promises and votes */
void pass_epochs(struct history *history);      /* the same, of the quorums that a new leader needs */
void pass_reconfigs(struct history *history);   /* the same, of the quorums that a reconfiguration needs */
void pass_disks(struct history *history);       /* replica-agreement, of what servers would recover */
void pass_restores(struct history *history);    /* durable-server-state, of what Apache's server would load */
void pass_truncations(struct history *history); /* committed-never-truncated, of what leaders ask for */
void pass_progress(struct history *history);    /* available-after-heal, of clients */
void pass_livelock(struct history *history);    /* available-after-heal, of a run that came to no end */
void pass_exits(struct history *history);       /* available-after-heal, of servers that end themselves */
void pass_stalls(struct history *history);      /* deadlocks and stalled requests of Apache's servers */
void pass_causes(struct history *history);      /* available-after-heal, of those who are thrown out */
void pass_rejoin(struct history *history);      /* available-after-heal, of servers */
void pass_votes(struct history *history);       /* available-after-heal, of elections */
void pass_quorum(struct history *history);      /* quorum-available */
void pass_staleness(struct history *history);   /* bounded-staleness */
void pass_lifetimes(struct history *history);   /* session-lifetime */
void pass_commit(struct history *history);      /* the guarantees of atomic commit */
void pass_recipes(
    struct history *history); /* what applications believe: locks, leaders, tasks, barriers, queues, counters, reads */
void pass_recipe_conformance(struct history *history); /* whether each client follows its recipe */
void pass_step_checks(struct history *history);        /* failed step checks: available-after-heal, ac-non-blocking */
void pass_herd(struct history *history);               /* no-herd */
void pass_members(struct history *history);            /* group-membership */
void pass_rules(struct history *history);              /* no-crash, rules */

#endif
