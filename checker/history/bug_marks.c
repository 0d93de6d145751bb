#include "checker/history/bug_marks.h"

#include "checker/history/walk.h"
#include "protocol/wire/op.h"
#include "protocol/wire/packet.h"
#include "sim/world/fault.h"

/* So long after its last write, a power loss may still take a file's bytes; see sim/world/file_system.h. */
#define WRITE_BACK_NS (30 * (int64_t)NS_PER_SECOND)

#define GUARANTEE_SET(name) (UINT64_C(1) << GUARANTEE_##name)

#define TORE_SNAPSHOT "emptied its snapshot, and died before that was safe"
#define READ_CACHE "read transactions that it had not synced"
#define FAILED_WRITE "stepped down because a write had failed"

static const struct bug_effect changes_data = {PRECEDENCE_DATA, .guarantees = UINT64_MAX, .is_lasting = true};
/* The other checks of progress apply only while a quorum is up. */
static const struct bug_effect stays_down = {PRECEDENCE_START, .guarantees = GUARANTEE_SET(AVAILABLE_AFTER_HEAL),
                                             .except = "server-not-rejoined", .check = "exit-without-cause"};
static const struct bug_effect stays_out = {PRECEDENCE_START, .guarantees = GUARANTEE_SET(AVAILABLE_AFTER_HEAL) |
                                                                            GUARANTEE_SET(QUORUM_AVAILABLE)};
static const struct bug_effect reads_gap = {PRECEDENCE_START, .check = "digest-mismatch"};
static const struct bug_effect revives_config = {PRECEDENCE_DATA, .check = "abandoned-config-in-force"};
static const struct bug_effect forgets_promise = {PRECEDENCE_RISK, .check = "promise-forgotten"};
static const struct bug_effect enters_early = {PRECEDENCE_RISK, .check = "epoch-before-history"};
static const struct bug_effect leaves_leader = {PRECEDENCE_RISK, .check = "left-on-protocol-error"};
static const struct bug_effect refuses_delete = {PRECEDENCE_RISK, .check = "wrong-write-result", .error = ZNOTEMPTY};
static const struct bug_effect tells_early = {PRECEDENCE_RISK, .check = "read-older-than-event",
                                              .path = "/zookeeper/config"};

/* Rows that say what a power loss could take, or has taken.  Each may be NULL. */
struct unsynced {
    const struct observation_row *rewritten; /* a snapshot that was emptied */
    const struct observation_row *snapshot;  /* its last one, if it has not synced that */
    const struct observation_row *log;       /* a start at which it read more than it had synced */
};

struct server {
    int64_t release; /* 0: it is zksim's own */

    const struct observation_row *sync; /* the last DIFF, TRUNC or SNAP that it got */
    int64_t entered;                    /* the epoch that it has entered since, or 0 */
    bool is_joining;                    /* it does not follow that leader yet */
    zxid_t voted;                       /* its last zxid at an election, until a leader synchronises it */
    int64_t accepted;                   /* the last epoch that it has saved as that */
    zxid_t diff_end;                    /* of the last DIFF with transactions that this process has got */
    zxid_t config;                      /* the version that is in force */

    zxid_t closing; /* the last closeSession that it has proposed, until it has delivered that */

    zxid_t logged;     /* what it has last synced */
    zxid_t received;   /* the snapshot of its last SNAP; its logs do not lead up to that */
    bool is_rewriting; /* a snapshot that it has emptied is not whole yet */
    struct unsynced unsynced;

    /* These are for its next start. */
    struct unsynced lost;
    const struct observation_row *lost_rename, *failed_write;
    const struct observation_row *unsaved; /* it has entered an epoch above `accepted` */
    bool has_flipped_bit, has_failed_fsync;
    bool has_crashed;  /* the page cache has outlived its last process */
    bool has_mismatch; /* its tree contradicts a digest */
};

struct marking {
    const GArray *nodes;
    struct server *servers; /* by node */
    GArray *reconfigs;      /* the zxids of all that were proposed */
    GArray *marks;
    guint *first_open; /* by node: its earlier marks have ended, or last */
    int64_t now_ns;
    zxid_t wrong_sweep;
    int64_t established;                      /* the latest epoch */
    const struct observation_row *lost_epoch; /* the last rename of a currentEpoch that was lost */
};

static void mark(struct marking *marking, enum known_bug bug, const struct bug_effect *effect,
                 const struct observation_row *row, const char *words)
{
    int64_t release = marking->servers[row->node].release;
    if (release != 0 && known_bug_is_in(bug, release)) {
        int64_t until_ns = effect->error != ZOK ? marking->now_ns : RECORD_NEVER;
        g_array_append_vals(marking->marks, &(struct bug_mark){bug, effect, row, marking->now_ns, until_ns, words}, 1);
    }
}

static void end_marks(struct marking *marking, int32_t node)
{
    for (guint *i = &marking->first_open[node]; *i < marking->marks->len; ++*i) {
        struct bug_mark *open = &g_array_index(marking->marks, struct bug_mark, *i);
        open->until_ns = open->row->node == node && !open->effect->is_lasting && open->effect->error == ZOK
                             ? marking->now_ns
                             : open->until_ns;
    }
}

/* ---- ends and starts ---- */

static void lose(const struct observation_row **unsynced, const struct observation_row **lost, int64_t now_ns)
{
    *lost = *unsynced != NULL && now_ns - (*unsynced)->time_ns <= WRITE_BACK_NS ? *unsynced : *lost;
    *unsynced = NULL; /* what is left is durable */
}

static void strike(void *context, const struct fault_row *row)
{
    if (row->node < 0) {
        return;
    }
    struct server *server = &((struct marking *)context)->servers[row->node];
    server->has_flipped_bit |= row->kind == FAULT_FLIP_BIT;
    server->has_failed_fsync |= row->kind == FAULT_FSYNC_FAIL;
    if (!fault_ends_process(row->kind)) {
        return;
    }
    server->lost.rewritten = server->is_rewriting ? server->unsynced.rewritten : server->lost.rewritten;
    server->is_rewriting = server->has_mismatch = false;
    server->has_crashed = row->kind != FAULT_KILL && row->kind != FAULT_TORN_TAIL;
    if (!server->has_crashed) {
        lose(&server->unsynced.rewritten, &server->lost.rewritten, row->time_ns);
        lose(&server->unsynced.snapshot, &server->lost.snapshot, row->time_ns);
        lose(&server->unsynced.log, &server->lost.log, row->time_ns);
    }
}

static void refuse(struct marking *marking, const struct server *server, const struct observation_row *row)
{
    int64_t reason = row->refused.reason;
    bool is_of_log = reason == EXIT_CORRUPT_LOG || reason == EXIT_BROKEN; /* a gap is an exception of its own */
    if (reason == EXIT_NO_SNAPSHOT || reason == EXIT_CORRUPT_SNAPSHOT) {
        if (server->lost.rewritten != NULL) {
            mark(marking, BUG_REWRITTEN_SNAPSHOT, &stays_down, server->lost.rewritten, TORE_SNAPSHOT);
        } else if (server->lost.snapshot != NULL) {
            mark(marking, BUG_UNSYNCED_SNAPSHOT, &stays_down, row, "had lost all its snapshots with its power");
        }
    } else if (reason == EXIT_EPOCH_MISMATCH) {
        if (server->unsaved != NULL) {
            mark(marking, BUG_UNSAVED_EPOCH, &stays_down, server->unsaved, "led an epoch that it had not accepted");
        } else if (server->sync != NULL && server->entered < MAX(1, zxid_epoch(server->sync->sync_received.zxid))) {
            mark(marking, BUG_ZK_2354, &stays_down, server->sync,
                 "got its leader's history, and died before it had entered the epoch");
        } else if (server->lost_rename != NULL) {
            mark(marking, BUG_UNSYNCED_RENAME, &stays_down, server->lost_rename, "lost a rename with its power");
        }
    } else if (reason == EXIT_NOT_LISTED && server->config != 0) {
        mark(marking, BUG_NOT_LISTED, &stays_down, row, "did not find itself in the configuration that it had saved");
    } else if (is_of_log && server->lost.log != NULL) {
        mark(marking, BUG_UNSYNCED_LOG, &stays_down, server->lost.log, READ_CACHE);
        mark(marking, BUG_UNSYNCED_LOG, &reads_gap, server->lost.log, READ_CACHE);
    } else if (is_of_log && server->failed_write != NULL) {
        mark(marking, BUG_ZK_4882, &stays_down, server->failed_write, FAILED_WRITE);
    } else if (reason == EXIT_CORRUPT_LOG && known_bug_is_in(BUG_ZK_2332, server->release)) {
        mark(marking, BUG_ZK_2332, &stays_down, row, "could not read its log");
    } else if (reason == EXIT_CORRUPT_LOG && server->has_failed_fsync) {
        mark(marking, BUG_ZK_4882, &stays_down, row, "could not read a log whose fsync had failed");
    } else if (reason == EXIT_CORRUPT_LOG && server->lost.snapshot != NULL) {
        mark(marking, BUG_EMPTY_LOGS, &stays_down, server->lost.snapshot,
             "began a new log for a snapshot, before it had synced the last");
    }
}

static void recover(struct marking *marking, struct server *server, const struct observation_row *row)
{
    const struct unsynced *lost = &server->lost;
    zxid_t zxid = row->recovered.zxid;
    if (server->has_flipped_bit && server->has_mismatch) {
        mark(marking, BUG_OVERLOOK_GAP, &changes_data, row, "started from an older snapshot than the damaged one");
    }
    if (lost->snapshot != NULL && server->has_mismatch) {
        mark(marking, BUG_UNSYNCED_SNAPSHOT, &changes_data, row,
             "started from an old snapshot whose logs it had purged");
    }
    if (lost->log != NULL &&
        (server->has_mismatch || zxid < lost->log->recovered.zxid || lost->log->recovered.zxid == server->received)) {
        mark(marking, BUG_UNSYNCED_LOG, &changes_data, lost->log, READ_CACHE);
    }
    if (server->failed_write != NULL && (server->has_mismatch || zxid < server->logged)) {
        mark(marking, BUG_ZK_4882, &changes_data, server->failed_write, FAILED_WRITE);
    }
    if (lost->rewritten != NULL && server->received != 0 &&
        lost->rewritten->snapshot_emptied.zxid == server->received) {
        mark(marking, BUG_REWRITTEN_SNAPSHOT, &changes_data, lost->rewritten, TORE_SNAPSHOT);
    }
    if (server->entered != 0 && row->recovered.current_epoch == server->entered &&
        server->sync->sync_received.method == PACKET_DIFF && zxid < server->sync->sync_received.zxid) {
        mark(marking, BUG_ZK_4643, &changes_data, row, "started in its leader's epoch, without that leader's history");
    }
    server->unsynced.log = zxid > server->logged && server->has_crashed ? row : server->unsynced.log;
    server->unsynced.snapshot = zxid == 0 ? row : server->unsynced.snapshot; /* it may have written an empty one */
    server->lost = (struct unsynced){0};
    server->lost_rename = server->failed_write = NULL;
    server->accepted = row->recovered.accepted_epoch;
    server->logged = zxid;
    server->voted = server->diff_end = 0;
    server->is_joining = false;
}

/* ---- roles ---- */

static void look(struct marking *marking, struct server *server, const struct observation_row *row)
{
    zxid_t own = row->looking.own_zxid;
    for (guint i = 0; i < marking->reconfigs->len; i++) {
        zxid_t proposed = g_array_index(marking->reconfigs, zxid_t, i);
        if (proposed > server->config && proposed <= own && zxid_epoch(proposed) == zxid_epoch(own)) {
            mark(marking, BUG_PENDING_CONFIG, &stays_out, row,
                 "looked for a leader with a configuration that was only proposed");
        }
    }
    server->is_joining = false;
    server->voted = own;
}

static void observe_sync(struct marking *marking, struct server *server, const struct observation_row *row)
{
    switch ((int)row->observation.type) {
    case OBSERVE_SYNC_RECEIVED:
        if (row->sync_received.own_zxid < server->logged) {
            mark(marking, BUG_ZK_4712, &changes_data, row, "was synchronised as if its log were shorter");
        }
        if (row->sync_received.method == PACKET_DIFF && row->sync_received.own_zxid < row->sync_received.zxid) {
            server->diff_end = row->sync_received.zxid;
        }
        server->sync = row;
        server->entered = server->voted = 0;
        server->is_joining = true;
        break;
    case OBSERVE_SYNC_SENT:
        if (row->sync_sent.method != PACKET_SNAP && row->sync_sent.learner_zxid < server->diff_end) {
            mark(marking, BUG_ZK_4925, &changes_data, row, "sent a DIFF without what it had got in one");
        }
        break;
    case OBSERVE_LOG_SENT:
        if (row->log_sent.zxid_before <= server->received && server->received != 0) {
            mark(marking, BUG_ZK_2846, &changes_data, row, "sent its log, which lacks what it had got as a snapshot");
        }
        break;
    case OBSERVE_TRUNCATED:
        if (server->sync != NULL && row->truncated.zxid > server->sync->sync_received.zxid) {
            mark(marking, BUG_ZK_1549, &changes_data, row, "loaded transactions again that it had been told to drop");
        }
        server->logged = row->truncated.zxid;
        break;
    case OBSERVE_SNAPSHOT_LOADED:
        server->received = row->snapshot_loaded.zxid;
        server->logged = MIN(server->logged, server->received);
        break;
    default:
        break;
    }
}

static void observe_role(struct marking *marking, struct server *server, const struct observation_row *row)
{
    switch ((int)row->observation.type) {
    case OBSERVE_LOOKING:
        look(marking, server, row);
        break;
    case OBSERVE_EPOCH_ACCEPTED:
        server->accepted = row->epoch_accepted.epoch;
        server->unsaved = NULL;
        break;
    case OBSERVE_EPOCH_CURRENT:
        server->unsaved = row->epoch_current.epoch > server->accepted ? row : NULL;
        server->entered = server->sync == NULL ? 0 : row->epoch_current.epoch;
        mark(marking, BUG_ZK_4643, &enters_early, row, NULL);
        break;
    case OBSERVE_ELECTED:
        if (marking->lost_epoch != NULL && row->elected.epoch < marking->established &&
            row->elected.leader == g_array_index(marking->nodes, struct node_row, row->node).server) {
            mark(marking, BUG_UNSYNCED_RENAME, &changes_data, marking->lost_epoch,
                 "lost the rename of currentEpoch, so a server of an earlier epoch was elected");
        }
        break;
    case OBSERVE_ESTABLISHED:
        marking->established = row->established.epoch;
        break;
    case OBSERVE_FOLLOWING:
        server->is_joining = false;
        break;
    case OBSERVE_STEPPED_DOWN:
        server->failed_write = row->stepped_down.reason == STEP_DOWN_DISK ? row : server->failed_write;
        if (row->stepped_down.reason == STEP_DOWN_PROTOCOL && server->is_joining && server->entered != 0) {
            mark(marking, BUG_ZK_4394, &leaves_leader, row, NULL);
        }
        break;
    case OBSERVE_MEMBERSHIP:
        server->config = row->membership.version;
        mark(marking, BUG_EARLY_CONFIG, &tells_early, row, NULL);
        mark(marking, BUG_STALE_CONFIG, &revives_config, row, NULL);
        break;
    default:
        break;
    }
}

/* ---- transactions and files ---- */

static void propose(struct marking *marking, struct server *server, const struct observation_row *row)
{
    g_array_append_vals(marking->reconfigs, &row->proposed.zxid, row->proposed.type == OP_RECONFIG);
    if (row->proposed.zxid == marking->wrong_sweep) {
        mark(marking, BUG_REPLACED_CONTAINER, &changes_data, row, "deleted a znode that had been a container");
    }
    bool may_have_failed = row->proposed.type == OP_ERROR || row->proposed.type == OP_MULTI;
    if (may_have_failed && server->closing != 0 && zxid_epoch(server->closing) == zxid_epoch(row->proposed.zxid)) {
        mark(marking, BUG_STALE_CHILD_COUNT, &refuses_delete, row, "judged a request while a close was under way");
    }
    server->closing = row->proposed.type == OP_CLOSE_SESSION ? row->proposed.zxid : server->closing;
}

static void observe(void *context, const struct observation_row *row)
{
    struct marking *marking = context;
    struct server *server = &marking->servers[row->node];
    enum observation_type type = row->observation.type;
    marking->now_ns = row->time_ns;
    if (type == OBSERVE_RECOVERED || type == OBSERVE_REFUSED || type == OBSERVE_FOLLOWING ||
        type == OBSERVE_ESTABLISHED) {
        end_marks(marking, row->node);
    }
    switch ((int)type) {
    case OBSERVE_APACHE:
        server->release = row->apache.release;
        break;
    case OBSERVE_PROPOSED:
        propose(marking, server, row);
        break;
    case OBSERVE_LOGGED:
        if (server->voted != 0 && row->logged.zxid > server->voted &&
            zxid_epoch(row->logged.zxid) == zxid_epoch(server->voted)) {
            mark(marking, BUG_ZK_4712, &changes_data, row, "logged more than it had voted with");
        }
        server->logged = row->logged.zxid;
        break;
    case OBSERVE_DELIVERED:
        server->closing = row->delivered.zxid >= server->closing ? 0 : server->closing;
        if (row->delivered.zxid <= server->voted) {
            mark(marking, BUG_LATE_APPLY, &changes_data, row, "applied a transaction that its tree had already");
        }
        break;
    case OBSERVE_DIGEST_MISMATCH:
        server->has_mismatch = true;
        break;
    case OBSERVE_SNAPSHOT_EMPTIED:
        server->unsynced.rewritten = row;
        server->is_rewriting = true;
        break;
    case OBSERVE_SNAPSHOT_TAKEN:
        server->unsynced.snapshot = row->snapshot_taken.is_unforced != 0 ? row : NULL;
        server->logged = row->snapshot_taken.is_unforced != 0 ? server->logged : row->snapshot_taken.zxid;
        server->is_rewriting = false;
        break;
    case OBSERVE_RENAME_LOST:
        server->lost_rename = row;
        marking->lost_epoch = row->rename_lost.kind == FILE_CURRENT_EPOCH ? row : marking->lost_epoch;
        if (row->rename_lost.kind == FILE_ACCEPTED_EPOCH) {
            mark(marking, BUG_UNSYNCED_RENAME, &forgets_promise, row,
                 "lost the rename of acceptedEpoch with its power");
        }
        break;
    case OBSERVE_REFUSED:
        refuse(marking, server, row);
        break;
    case OBSERVE_RECOVERED:
        recover(marking, server, row);
        break;
    default:
        observe_sync(marking, server, row);
        observe_role(marking, server, row);
        break;
    }
}

GArray *bug_marks_of(const struct history *history)
{
    static const struct walk walk = {.observation = observe, .fault = strike};
    g_autofree struct server *servers = g_new0(struct server, history->record->nodes->len);
    g_autoptr(GArray) reconfigs = g_array_new(FALSE, FALSE, sizeof(zxid_t));
    g_autofree guint *first_open = g_new0(guint, history->record->nodes->len);
    struct marking marking = {history->record->nodes,
                              servers,
                              reconfigs,
                              g_array_new(FALSE, FALSE, sizeof(struct bug_mark)),
                              .first_open = first_open,
                              .wrong_sweep = history->wrong_sweep};
    history_walk(history, &walk, &marking);
    return marking.marks;
}
