#include "checker/history/apache_bugs.h"

#include <inttypes.h>

#include "checker/history/explain.h"
#include "checker/history/walk.h"
#include "protocol/wire/packet.h"
#include "sim/record/known_bugs.h"
#include "sim/world/fault.h"

/* So long after its last write, a power loss may still take a file's bytes; see sim/world/file_system.h. */
#define WRITE_BACK_NS (30 * (int64_t)NS_PER_SECOND)

#define OF_PROGRESS                                                                                                    \
    (GUARANTEE_SET(AVAILABLE_AFTER_HEAL) | GUARANTEE_SET(STABLE_AFTER_HEAL) | GUARANTEE_SET(QUORUM_AVAILABLE))

struct effect {
    enum precedence precedence;
    uint64_t guarantees; /* of which it may fail any check */
    const char *check;   /* which it may fail at the same server, or NULL */
    const char *path;    /* it explains any finding about an event of this znode; or NULL */
};

static const struct effect changes_data = {PRECEDENCE_DATA, GUARANTEES_OF_SERVERS, NULL, NULL};
static const struct effect stays_down = {PRECEDENCE_START, OF_PROGRESS, "exit-without-cause", NULL};
static const struct effect forgets_promise = {PRECEDENCE_RISK, 0, "promise-forgotten", NULL};
static const struct effect enters_early = {PRECEDENCE_RISK, 0, "epoch-before-history", NULL};
static const struct effect tells_early = {PRECEDENCE_RISK, 0, NULL, "/zookeeper/config"};

struct mark {
    enum known_bug bug;
    const struct effect *effect;
    const struct observation_row *row;
    const char *words;
};

struct server {
    int64_t release;                        /* 0: it is zksim's own */
    const struct observation_row *sync;     /* the last DIFF, TRUNC or SNAP that it got */
    int64_t entered;                        /* the epoch that it has entered since, or 0 */
    zxid_t received;                        /* the snapshot of its last SNAP; its logs do not lead up to that */
    const struct observation_row *emptied;  /* the last snapshot that it has emptied, until that is safe again */
    bool is_rewriting;                      /* that one is not whole yet */
    const struct observation_row *unsynced; /* its last snapshot, if it has not synced that */
    zxid_t logged;                          /* what it has last synced */
    const struct observation_row *cached;   /* a start at which it read more than that */
    bool has_recovered, has_crashed;        /* ever, and the last time that it ended */
    bool has_mismatch;                      /* since its start, its tree has contradicted a digest */
    /* What the ends of its processes have left, until it starts again: */
    const struct observation_row *torn, *lost_snapshot, *lost_log, *lost_rename;
};

struct marking {
    struct server *servers; /* by node */
    GArray *marks;
    int64_t accepted;
};

/* ---- marks ---- */

static void mark(struct marking *marking, enum known_bug bug, const struct effect *effect,
                 const struct observation_row *row, const char *words)
{
    int64_t release = marking->servers[row->node].release;
    if (release != 0 && known_bug_is_in(bug, release)) {
        g_array_append_vals(marking->marks, &(struct mark){bug, effect, row, words}, 1);
    }
}

static void refuse(struct marking *marking, const struct server *server, const struct observation_row *row)
{
    bool is_of_snapshot = row->refused.reason == EXIT_NO_SNAPSHOT || row->refused.reason == EXIT_CORRUPT_SNAPSHOT;
    if (is_of_snapshot && server->torn != NULL) {
        mark(marking, BUG_REWRITTEN_SNAPSHOT, &stays_down, server->torn,
             "emptied its snapshot, and died before that was safe");
    } else if (is_of_snapshot && server->lost_snapshot != NULL) {
        mark(marking, BUG_UNSYNCED_SNAPSHOT, &stays_down, row, "had lost all its snapshots with its power");
    } else if (row->refused.reason == EXIT_EPOCH_MISMATCH && server->sync != NULL && server->entered == 0) {
        mark(marking, BUG_ZK_2354, &stays_down, server->sync,
             "got its leader's history, and died before it had entered the epoch");
    } else if (row->refused.reason == EXIT_EPOCH_MISMATCH && server->lost_rename != NULL) {
        mark(marking, BUG_UNSYNCED_RENAME, &stays_down, server->lost_rename, "lost a rename with its power");
    } else if (row->refused.reason == EXIT_BROKEN && server->lost_log != NULL) {
        mark(marking, BUG_UNSYNCED_LOG, &stays_down, server->lost_log, "read transactions that it had not synced");
    } else if (row->refused.reason == EXIT_CORRUPT_LOG) {
        mark(marking, BUG_ZK_2332, &stays_down, row, "could not read its log");
    }
}

static void recover(struct marking *marking, struct server *server, const struct observation_row *row)
{
    if (server->torn != NULL && server->received != 0 && server->torn->snapshot_emptied.zxid == server->received) {
        mark(marking, BUG_REWRITTEN_SNAPSHOT, &changes_data, server->torn,
             "emptied its snapshot, and died before that was safe");
    }
    if (server->lost_snapshot != NULL && server->has_mismatch) {
        mark(marking, BUG_UNSYNCED_SNAPSHOT, &changes_data, row,
             "started from an old snapshot whose logs it had purged");
    }
    if (server->lost_log != NULL && (server->has_mismatch || row->recovered.zxid < server->lost_log->recovered.zxid)) {
        mark(marking, BUG_UNSYNCED_LOG, &changes_data, server->lost_log, "read transactions that it had not synced");
    }
    server->cached = row->recovered.zxid > server->logged && server->has_crashed ? row : server->cached;
    server->logged = row->recovered.zxid;
    server->has_recovered = true;
    if (server->entered != 0 && row->recovered.current_epoch == server->entered &&
        row->recovered.zxid < server->sync->sync_received.zxid && server->sync->sync_received.method == PACKET_DIFF) {
        mark(marking, BUG_ZK_4643, &changes_data, row, "started in its leader's epoch, without that leader's history");
    }
    server->torn = server->lost_snapshot = server->lost_log = server->lost_rename = NULL;
}

static void observe(void *context, const struct observation_row *row)
{
    struct marking *marking = context;
    struct server *server = &marking->servers[row->node];
    switch ((int)row->observation.type) {
    case OBSERVE_APACHE:
        server->release = row->apache.release;
        server->unsynced = server->has_recovered ? server->unsynced : row; /* it begins with an empty snapshot */
        server->has_mismatch = false;
        break;
    case OBSERVE_DIGEST_MISMATCH:
        server->has_mismatch = true;
        break;
    case OBSERVE_ACCEPTED:
        marking->accepted = row->accepted.bugs;
        break;
    case OBSERVE_SYNC_RECEIVED:
        server->sync = row;
        server->entered = 0;
        break;
    case OBSERVE_EPOCH_CURRENT:
        server->entered = server->sync == NULL ? 0 : row->epoch_current.epoch;
        mark(marking, BUG_ZK_4643, &enters_early, row, NULL);
        break;
    case OBSERVE_LOGGED:
        server->logged = row->logged.zxid;
        break;
    case OBSERVE_LOG_SENT:
        if (row->log_sent.zxid_before < server->received) {
            mark(marking, BUG_ZK_2846, &changes_data, row, "sent its log, which lacks what it had got as a snapshot");
        }
        break;
    case OBSERVE_MEMBERSHIP:
        mark(marking, BUG_EARLY_CONFIG, &tells_early, row, NULL);
        break;
    case OBSERVE_SNAPSHOT_LOADED:
        server->received = server->logged = row->snapshot_loaded.zxid;
        break;
    case OBSERVE_SNAPSHOT_EMPTIED:
        server->emptied = row;
        server->is_rewriting = true;
        break;
    case OBSERVE_SNAPSHOT_TAKEN:
        server->is_rewriting = false;
        server->unsynced = row->snapshot_taken.is_unforced != 0 ? row : NULL;
        break;
    case OBSERVE_TRUNCATED:
        if (server->sync != NULL && row->truncated.zxid > server->sync->sync_received.zxid) {
            mark(marking, BUG_ZK_1549, &changes_data, row, "loaded transactions again that it had been told to drop");
        }
        break;
    case OBSERVE_RENAME_LOST:
        server->lost_rename = row;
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
        break;
    }
}

static bool is_power_loss(const struct fault_row *end)
{
    return end->kind == FAULT_KILL || end->kind == FAULT_TORN_TAIL;
}

static bool is_lost(const struct observation_row *written, const struct fault_row *end)
{
    return written != NULL && is_power_loss(end) && end->time_ns - written->time_ns <= WRITE_BACK_NS;
}

static void strike(void *context, const struct fault_row *row)
{
    if (row->node < 0 || !fault_ends_process(row->kind)) {
        return;
    }
    struct server *server = &((struct marking *)context)->servers[row->node];
    server->torn = server->is_rewriting || is_lost(server->emptied, row) ? server->emptied : server->torn;
    server->lost_snapshot = is_lost(server->unsynced, row) ? server->unsynced : server->lost_snapshot;
    server->lost_log = is_lost(server->cached, row) ? server->cached : server->lost_log;
    server->is_rewriting = false;
    server->has_crashed = !is_power_loss(row);
    if (is_power_loss(row)) { /* what is left is durable */
        server->emptied = server->unsynced = server->cached = NULL;
    }
}

/* ---- findings ---- */

static int64_t last_time_of(const struct finding *finding)
{
    int64_t last_ns = finding->times->len == 0 ? RECORD_NEVER : 0;
    for (guint i = 0; i < finding->times->len; i++) {
        last_ns = MAX(last_ns, g_array_index(finding->times, struct finding_time, i).ns);
    }
    return last_ns;
}

static bool involves(const struct finding *finding, int32_t node)
{
    bool does = false;
    for (guint i = 0; i < finding->evidence->len; i++) {
        does |= finding_evidence_at(finding, i)->node == node;
    }
    return does;
}

static bool cites_event(const struct finding *finding, const char *path)
{
    bool does = false;
    for (guint i = 0; path != NULL && i < finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        const struct record *record = finding->record;
        does |= evidence->kind == EVIDENCE_EVENT &&
                bytes_equal(record_octets(record, g_array_index(record->events, struct event_row, evidence->row).path),
                            bytes_of(path));
    }
    return does;
}

/* 0: the mark cannot explain the finding.  A check that names the mechanism at the same server fits best. */
static int fit_of(const struct mark *mark, const struct finding *finding)
{
    bool is_same_server = involves(finding, mark->row->node);
    /* A finding has its times in microseconds. */
    if (mark->row->time_ns / 1000 > last_time_of(finding) / 1000) {
        return 0;
    }
    if ((is_same_server && g_strcmp0(mark->effect->check, finding->check) == 0) ||
        cites_event(finding, mark->effect->path)) {
        return 3;
    }
    return (mark->effect->guarantees >> finding->guarantee & 1U) == 0 ? 0 : is_same_server ? 2 : 1;
}

static void name(const struct marking *marking, struct finding *finding)
{
    const struct mark *best = NULL;
    for (guint i = 0; i < marking->marks->len; i++) {
        const struct mark *mark = &g_array_index(marking->marks, struct mark, i);
        best = fit_of(mark, finding) > (best == NULL ? 0 : fit_of(best, finding) - 1) ? mark : best;
    }
    if (best == NULL) {
        return;
    }
    bool is_accepted = (marking->accepted >> best->bug & 1) != 0;
    finding->bug = known_bug_name(NULL, best->bug);
    finding->precedence = is_accepted ? PRECEDENCE_ACCEPTED : best->effect->precedence;
    finding_detail(finding, "%s bug %s: %s", is_accepted ? "accepted" : "known", finding->bug,
                   known_bug_mechanism(best->bug));
    if (best->words != NULL) {
        finding_observation(finding, best->row, "%s", best->words);
    }
}

static void choose(const struct marking *marking, struct report *report)
{
    g_autoptr(GPtrArray) findings = g_steal_pointer(&report->earlier);
    if (findings == NULL || report->violations == 0) {
        return;
    }
    g_ptr_array_add(findings, g_steal_pointer(&report->finding));
    for (guint i = 0; i < findings->len; i++) {
        struct finding *finding = findings->pdata[i];
        name(marking, finding);
        bool is_better = report->finding == NULL || finding->precedence < report->finding->precedence;
        finding_free(is_better ? report->finding : finding);
        report->finding = is_better ? finding : report->finding;
    }
}

void apache_bugs_prepare(struct history *history)
{
    for (guint i = 0; i < history->record->observations->len && !history->has_apache;
         i = history_next_news(history, i)) {
        history->has_apache = observation_at(history, i)->observation.type == OBSERVE_APACHE;
    }
    uint64_t guarantees = history->has_apache ? GUARANTEES_OF_SERVERS : 0;
    for (size_t id = 0; id < GUARANTEE_COUNT; id++) {
        for (struct report *report = &history->reports[id]; (guarantees >> id & 1U) != 0 && report != NULL;
             report = report->next) {
            report->earlier = g_ptr_array_new();
        }
    }
}

void apache_bugs_name(struct history *history)
{
    static const struct walk walk = {.observation = observe, .fault = strike};
    if (!history->has_apache) {
        return;
    }
    g_autofree struct server *servers = g_new0(struct server, history->record->nodes->len);
    g_autoptr(GArray) marks = g_array_new(FALSE, FALSE, sizeof(struct mark));
    struct marking marking = {servers, marks, 0};
    history_walk(history, &walk, &marking);
    for (size_t id = 0; id < GUARANTEE_COUNT; id++) {
        for (struct report *report = &history->reports[id]; report != NULL; report = report->next) {
            choose(&marking, report);
        }
    }
}
