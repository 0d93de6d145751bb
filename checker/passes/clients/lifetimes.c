/* session-lifetime: a session lives as long as its client is heard, and not much longer.
 *
 * Judged while nothing goes wrong: in the quiet phase, or in a run without a fault.  There a client that is connected is heard, for it sends pings
 * (ClientCnxn.SendThread), and its server passes them on to the leader, which alone decides (SessionTrackerImpl, LearnerHandler).  So
 *   1. no leader lets a session expire whose client has been connected for all of its timeout, unless that is too short for a busy moment
 *      or the client's server still follows an earlier leader;
 *   2. no leader keeps a session whose client fell silent more than twice the timeout ago: it counts anew when it begins to lead, hears of clients
 *      with pings and rounds up to its next tick.  Where a setting allows timeouts of less than two ticks, these come on top.
 * What a leader tracks is what it said it had opened; another leader begins with all sessions that its log has.
 */
#include "checker/history/explain.h"
#include "checker/history/patience.h"
#include "checker/history/walk.h"
#include "protocol/client/client.h"
#include "protocol/wire/op.h"
#include "sim/world/fault.h"

struct life {
    int64_t timeout_ns;
    int32_t client, server, leader; /* nodes; -1: nobody */
    bool is_connected;
    uint64_t told_seq, tracked_seq; /* when its client, and its leader, said that last */
    int64_t told_ns, tracked_ns;
};

/* When a node's process ended last, or it gave up its role. */
struct end {
    uint64_t seq;
    int64_t time_ns;
};

struct lives {
    struct history *history;
    GHashTable *all;  /* struct life by session */
    struct end *ends; /* by node */
    int64_t *epochs;  /* by node: the last one in which it served; 0: none */
    int64_t calm_ns;  /* since when nothing goes wrong */
};

static struct life *life_of(struct lives *lives, int64_t session)
{
    struct life *life = g_hash_table_lookup(lives->all, &session);
    if (life == NULL) {
        life = g_new(struct life, 1);
        *life = (struct life){.client = -1, .server = -1, .leader = -1};
        g_hash_table_insert(lives->all, g_memdup2(&session, sizeof session), life);
    }
    return life;
}

static bool is_tracked(const struct lives *lives, const struct life *life)
{
    return life->leader >= 0 && life->tracked_seq > lives->ends[life->leader].seq;
}

static bool is_heard(const struct lives *lives, const struct life *life)
{
    return life->is_connected && life->told_seq > lives->ends[life->client].seq;
}

/* Since when its client has been heard, or silent, and it has been tracked by this leader. */
static int64_t since(const struct lives *lives, const struct life *life)
{
    bool has_died = life->is_connected && !is_heard(lives, life);
    int64_t told_ns = has_died ? lives->ends[life->client].time_ns : life->told_ns;
    return MAX(MAX(told_ns, life->tracked_ns), lives->calm_ns);
}

static void tell(const struct lives *lives, int64_t session, const struct life *life, const char *what, int64_t now_ns)
{
    struct finding *finding = lives->history->reports[GUARANTEE_SESSION_LIFETIME].finding;
    finding_detail(finding, "session 0x%" G_GINT64_MODIFIER "x", (guint64)session);
    if (life->client >= 0) {
        finding_append(finding, " of %s", finding_name(finding, life->client));
    }
    finding_append(
        finding, " %s %s%s%s, and the timeout is %" G_GINT64_FORMAT " ms", what, finding_instant(finding, now_ns),
        is_heard(lives, life) ? "; its client had been connected since " : "; its client had been silent since ",
        finding_bound(finding, since(lives, life)), life->timeout_ns / 1000000);
}

/* ---- what happens ------------------------------------------------------------------------------------------------- */

/* A server notices only after syncLimit that its leader has lost power.  Until then the next leader does not hear of its clients. */
static bool is_left_behind(const struct lives *lives, const struct life *life, int32_t leader)
{
    return life->server >= 0 && lives->epochs[life->server] != 0 && lives->epochs[life->server] < lives->epochs[leader];
}

static void expire(struct lives *lives, const struct observation_row *row)
{
    struct report *report = &lives->history->reports[GUARANTEE_SESSION_LIFETIME];
    int64_t session = row->observation.value[0];
    struct life *life = life_of(lives, session);
    bool is_patient = life->timeout_ns >= PATIENT_SESSION_MS * (int64_t)NS_PER_MS;
    bool is_judged = is_patient && life->leader == row->node && row->time_ns >= lives->calm_ns &&
                     !history_is_stranger(lives->history, life->client) && !is_left_behind(lives, life, row->node);
    report->checked += is_judged;
    if (is_judged && is_heard(lives, life) && row->time_ns - since(lives, life) > life->timeout_ns &&
        report_violation(report, "early-expiry")) {
        tell(lives, session, life, "expired at", row->time_ns);
    }
    life->leader = life->leader == row->node ? -1 : life->leader;
}

static void track(struct lives *lives, const struct observation_row *row)
{
    struct life *life = life_of(lives, row->observation.value[0]);
    life->timeout_ns = row->observation.value[1] * 1000000;
    life->leader = row->node;
    life->tracked_seq = row->seq;
    life->tracked_ns = row->time_ns;
}

static void observe(void *context, const struct observation_row *row)
{
    struct lives *lives = context;
    const int64_t *value = row->observation.value;
    switch ((int)row->observation.type) {
    case OBSERVE_SESSION_OPENED:
        track(lives, row);
        break;
    case OBSERVE_SESSION_EXPIRED:
        expire(lives, row);
        break;
    case OBSERVE_PROPOSED:
        if (value[3] == OP_CLOSE_SESSION) {
            life_of(lives, value[1])->leader = -1;
        }
        break;
    case OBSERVE_ESTABLISHED:
    case OBSERVE_FOLLOWING:
        lives->epochs[row->node] = value[0];
        break;
    case OBSERVE_STEPPED_DOWN:
        lives->ends[row->node] = (struct end){row->seq, row->time_ns};
        break;
    default:
        break;
    }
}

static void hear(void *context, const struct session_row *row)
{
    struct lives *lives = context;
    if (row->session != 0) {
        struct life *life = life_of(lives, row->session);
        life->is_connected = row->state == SESSION_CONNECTED;
        life->client = row->client;
        life->server = row->server;
        life->told_seq = row->seq;
        life->told_ns = row->time_ns;
    }
}

/* ---- all of it ---------------------------------------------------------------------------------------------------- */

static int compare_sessions(const void *left, const void *right)
{
    const int64_t *a = *(int64_t *const *)left, *b = *(int64_t *const *)right;
    return (*a > *b) - (*a < *b);
}

/* What is still tracked, in the order of the sessions' ids, so that the same one is told each time.  Where the run ended too early to tell, nothing was
 * checked. */
static void check_left(struct lives *lives)
{
    struct report *report = &lives->history->reports[GUARANTEE_SESSION_LIFETIME];
    int64_t end_ns = lives->history->record->run.simulated_ns;
    int64_t tick_ns = pace_of(lives->history).tick_ns;
    guint count;
    gpointer *sessions = g_hash_table_get_keys_as_array(lives->all, &count);
    qsort(sessions, count, sizeof *sessions, compare_sessions);
    for (guint i = 0; i < count; i++) {
        int64_t session = *(const int64_t *)sessions[i];
        const struct life *life = life_of(lives, session);
        bool is_well = is_heard(lives, life);
        int64_t late_ns = is_well ? 0 : MAX(life->timeout_ns, 2 * tick_ns);
        bool is_due = end_ns - since(lives, life) > life->timeout_ns + late_ns;
        if (!is_tracked(lives, life) || !is_due) {
            continue;
        }
        report->checked++;
        if (!is_well && report_violation(report, "missed-expiry")) {
            tell(lives, session, life, "still lived at", end_ns);
        }
    }
    g_free(sessions);
}

static void suffer(void *context, const struct fault_row *row)
{
    struct lives *lives = context;
    if (fault_ends_process(row->kind) && row->node >= 0) {
        lives->ends[row->node] = (struct end){row->seq, row->time_ns};
    }
}

void pass_lifetimes(struct history *history)
{
    static const struct walk walk = {.observation = observe, .session = hear, .fault = suffer};
    if (history_calm_from(history) == RECORD_NEVER || history->is_silent) {
        return;
    }
    struct lives lives = {.history = history,
                          .all = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, g_free),
                          .ends = g_new0(struct end, history->record->nodes->len + 1),
                          .epochs = g_new0(int64_t, history->record->nodes->len + 1),
                          .calm_ns = MAX(history_calm_from(history), pace_of(history).behind_until_ns)};
    history_walk(history, &walk, &lives);
    check_left(&lives);
    g_hash_table_destroy(lives.all);
    g_free(lives.ends);
    g_free(lives.epochs);
}
