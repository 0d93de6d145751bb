#include "checker/timeline/timeline.h"

#include "checker/timeline/restarts.h"
#include "protocol/base/ensure.h"
#include "protocol/node.h"

#define FINALIZE_WAIT_NS (200 * (int64_t)NS_PER_MS) /* Apache's, unless the record has another */
#define LONG_START_NS ((int64_t)NS_PER_SECOND)      /* a shorter one counts as a part of the election */

struct timeline *timeline_new(const struct record *record, enum timeline_scope scope)
{
    struct timeline *timeline = g_new(struct timeline, 1);
    *timeline = (struct timeline){.record = record,
                                  .faults = faults_with_restarts(record),
                                  .own_states = own_states_of(record),
                                  .nodes = g_new0(struct node_condition, record->nodes->len + 1),
                                  .backoffs = g_array_new(FALSE, FALSE, sizeof(struct held_connection)),
                                  .finalize_wait_ns = FINALIZE_WAIT_NS,
                                  .leader = -1};
    guint linked = 0;
    for (guint i = 0; i < record->nodes->len; i++) {
        timeline->nodes[i].server = -1;
        linked = scope == TIMELINE_LINKS || g_array_index(record->nodes, struct node_row, i).is_server ? i + 1 : linked;
    }
    if (scope != TIMELINE_NODES) {
        links_init(&timeline->links, record, linked);
    }
    electorate_init(&timeline->electorate, record);
    return timeline;
}

void timeline_free(struct timeline *timeline)
{
    links_clear(&timeline->links);
    g_array_free(timeline->faults, TRUE);
    g_array_unref(timeline->backoffs);
    g_free(timeline->nodes);
    g_free(timeline);
}

/* ---- TCP's backoff ---- */

static const struct held_connection *held_at(const struct timeline *timeline, guint index)
{
    return &g_array_index(timeline->backoffs, struct held_connection, index);
}

/* A later heal tells anew what waits between two servers. */
static void begin_backoff(struct timeline *timeline, const struct observation_row *row)
{
    struct held_connection held = {.sender = (guint)row->node, .since_ns = row->time_ns};
    if (!remark_read_backoff(row, &held.backoff) || held.backoff.peer < 0 ||
        held.backoff.peer >= timeline->record->nodes->len) {
        return;
    }
    for (guint i = timeline->backoffs->len; i-- > 0;) {
        const struct backoff *old = &held_at(timeline, i)->backoff;
        bool is_same = held_at(timeline, i)->sender == held.sender && old->peer == held.backoff.peer &&
                       old->channel == held.backoff.channel && old->has_dialed == held.backoff.has_dialed &&
                       old->is_of_loss == held.backoff.is_of_loss && held_at(timeline, i)->since_ns < row->time_ns;
        if (is_same || !held_connection_lasts(held_at(timeline, i), row->time_ns)) {
            g_array_remove_index(timeline->backoffs, i);
        }
    }
    g_array_append_val(timeline->backoffs, held);
}

/* A learner needs its connection only for one role, and a server its votes only while its process lives. */
static void end_backoffs(struct timeline *timeline, guint node, bool ends_process)
{
    for (guint i = timeline->backoffs->len; i-- > 0;) {
        const struct held_connection *held = held_at(timeline, i);
        if (held->backoff.channel == CHANNEL_QUORUM ? held_connection_dialer(held) == node
                                                    : ends_process && held->sender == node) {
            g_array_remove_index(timeline->backoffs, i);
        }
    }
}

/* Each vote that a server sends makes it dial again. */
static void redial(struct timeline *timeline, const struct observation_row *vote)
{
    for (guint i = timeline->backoffs->len; i-- > 0;) {
        const struct held_connection *held = held_at(timeline, i);
        if (held->backoff.until_ns <= vote->time_ns &&
            (held->sender == (guint)vote->node || held->backoff.peer == vote->node)) {
            g_array_remove_index(timeline->backoffs, i);
        }
    }
}

static void end_backoffs_of_client(struct timeline *timeline, guint client)
{
    for (guint i = timeline->backoffs->len; i-- > 0;) {
        const struct held_connection *held = held_at(timeline, i);
        if (held->backoff.channel == CHANNEL_CLIENT && held_connection_dialer(held) == client) {
            g_array_remove_index(timeline->backoffs, i);
        }
    }
}

/* The next time at which a backoff ends or begins to count. */
static int64_t next_backoff_change(const struct timeline *timeline, int64_t now_ns)
{
    int64_t change_ns = RECORD_NEVER;
    for (guint i = 0; i < timeline->backoffs->len; i++) {
        int64_t until_ns = held_at(timeline, i)->backoff.until_ns;
        change_ns = until_ns > now_ns ? MIN(change_ns, until_ns) : change_ns;
    }
    bool settles = timeline->backoffs->len > 0 && timeline->votes_settle_ns > now_ns;
    return settles ? MIN(change_ns, timeline->votes_settle_ns) : change_ns;
}

/* ---- faults ---- */

static void end_role(struct timeline *timeline, int32_t node, const struct fault_row *end,
                     const struct observation_row *resignation)
{
    if (node == timeline->leader && timeline->leader_end == NULL && timeline->leader_resignation == NULL) {
        timeline->leader_end = end;
        timeline->leader_resignation = resignation;
        for (guint i = 0; (guint)node < timeline->links.count && i < timeline->links.count; i++) {
            timeline->nodes[i].link_at_leader_end = links_state(&timeline->links, (guint)node, i);
        }
    }
    end_backoffs(timeline, (guint)node, end != NULL);
    timeline->nodes[node].serves = false;
    timeline->nodes[node].vote = NULL;
    timeline->nodes[node].works_until_ns = 0;
    timeline->nodes[node].is_blackholed = timeline->nodes[node].met_blackhole = false;
}

/* A server has started when it first reports anything but the work of loading. */
static int64_t end_of_long_start(const struct timeline *timeline, const struct fault_row *restart)
{
    const struct record *record = timeline->record;
    if (restart->kind != FAULT_RESTART || !timeline->knows_roles || !record_node_at(record, restart->node)->is_server) {
        return 0;
    }
    int64_t end_ns = record->run.simulated_ns;
    for (guint i = timeline->next_observation; i < record->observations->len; i++) {
        const struct observation_row *row = record_observation_at(record, i);
        if (row->node == restart->node && row->type != OBSERVE_DATA_WORK) {
            end_ns = row->time_ns;
            break;
        }
    }
    return end_ns - LONG_START_NS > restart->time_ns ? end_ns : 0;
}

static void change_node(struct timeline *timeline, struct node_condition *node, const struct fault_row *fault)
{
    if (fault_changes_life(fault->kind)) {
        node->end = fault->kind == FAULT_RESTART ? NULL : fault;
        end_role(timeline, fault->node, node->end, NULL);
        node->starts_until_ns = end_of_long_start(timeline, fault);
        node->is_paused = false;
        node->unloadable = fault->kind == FAULT_EXIT ? node->unloadable : NULL;
        node->held_until_ns = 0;
        node->role = LOOK_USUAL;
        node->own_state = 0;
        node->server = -1;
    } else if (fault_is(fault->kind, FAULT_PAUSES) || fault->kind == FAULT_RESUME) {
        node->is_paused = !fault->is_end;
    } else if (fault->kind == FAULT_DISK_FULL || fault->kind == FAULT_DISK_FREE) {
        node->is_full = !fault->is_end;
    } else if (fault->kind == FAULT_SLOW_CPU) {
        node->is_slow = !fault->is_end;
    } else if (fault->kind == FAULT_DISK_STALL) {
        int64_t written_ns = fault->origin == ORIGIN_CHAOS ? 0 : fault_runs_out_ns(fault);
        node->written_stall_ns = fault->is_end ? 0 : MAX(node->written_stall_ns, written_ns);
        bool replaces = fault->is_end || fault->origin == ORIGIN_CHAOS;
        node->stalled_until_ns =
            MAX(fault_runs_out_ns(fault), replaces ? node->written_stall_ns : node->stalled_until_ns);
    }
}

/* For a blackhole or a heal.  Only the heal of everything has no targets. */
static void change_connections(struct timeline *timeline, const struct fault_row *fault)
{
    for (guint i = 0; i < timeline->record->nodes->len; i++) {
        struct node_condition *node = &timeline->nodes[i];
        int32_t peer = node->serves ? timeline->leader : node->server;
        if (peer >= 0 && peer != (int32_t)i &&
            (fault->a.length <= 0 || fault_is_between(timeline->record, fault, (int32_t)i, peer))) {
            node->met_blackhole |= !fault->is_end && fault->value == 0; /* with a value, it only stays in force */
            node->is_blackholed = !fault->is_end && node->met_blackhole;
        }
    }
}

static void suffer(struct timeline *timeline, const struct fault_row *fault)
{
    timeline->upset = fault_is(fault->kind, FAULT_CLASS_TRAFFIC) ? fault : timeline->upset;
    if (timeline->links.states != NULL) {
        links_apply(&timeline->links, fault);
        if (fault->kind == FAULT_BLACKHOLE || fault->kind == FAULT_HEAL) {
            change_connections(timeline, fault);
        }
    }
    if (fault->node >= 0) {
        struct node_condition *node = &timeline->nodes[fault->node];
        timeline->stopped -= node->end != NULL || node->is_paused;
        change_node(timeline, node, fault);
        timeline->stopped += node->end != NULL || node->is_paused;
        ensure(timeline->stopped <= timeline->record->nodes->len);
    }
}

/* ---- what nodes say ---- */

/* The last state of an own protocol leads. */
static void hear_role(struct own_states states, struct node_condition *node, const struct observation *said)
{
    int64_t state = (int64_t)said->type - states.first;
    struct belief belief;
    if (state >= 0 && state < states.count) {
        node->own_state = (int32_t)state;
        node->role = state + 1 == states.count ? LOOK_LEADS : LOOK_USUAL;
    } else if (belief_after(said, &belief) && !belief.is_about_waiting) {
        node->role = belief.look;
    }
}

static void hear_vote(struct timeline *timeline, struct node_condition *node, const struct observation_row *row)
{
    const struct observation_row *last = node->vote;
    if (last == NULL || last->looking.round != row->looking.round || last->looking.leader != row->looking.leader) {
        int64_t wait_ns = timeline->finalize_wait_ns + timeline->finalize_wait_ns / 8;
        timeline->votes_settle_ns = row->time_ns + MIN(wait_ns, RECORD_NEVER - MAX(row->time_ns, 0));
    }
    redial(timeline, row);
    timeline->knows_roles = true;
    node->vote = row;
    node->unloadable = NULL;
}

static void hear(struct timeline *timeline, const struct observation_row *row)
{
    struct node_condition *node = &timeline->nodes[row->node];
    electorate_hear(&timeline->electorate, row);
    hear_role(timeline->own_states, node, &row->observation);
    switch ((int)row->observation.type) {
    case OBSERVE_LOOKING:
        hear_vote(timeline, node, row);
        break;
    case OBSERVE_ELECTED:
        node->vote = NULL;
        break;
    case OBSERVE_PATIENCE:
        timeline->finalize_wait_ns = CLAMP(row->patience.finalize_wait_ms, 0, INT32_MAX) * (int64_t)NS_PER_MS;
        break;
    case OBSERVE_REMARK:
        begin_backoff(timeline, row);
        break;
    case OBSERVE_TURNED_AWAY:
        if (row->turned_away.client >= 0 && row->turned_away.client < timeline->record->nodes->len) {
            timeline->nodes[row->turned_away.client].refusal = row;
        }
        break;
    case OBSERVE_UNLOADABLE:
    case OBSERVE_RECOVERED:
        node->unloadable = row->type == OBSERVE_UNLOADABLE ? row : NULL;
        break;
    case OBSERVE_SYNC_SENT:
        timeline->has_successor |= row->node != timeline->leader;
        break;
    case OBSERVE_ESTABLISHED:
        timeline->leader = row->node;
        timeline->has_successor = false;
        timeline->leader_end = NULL;
        timeline->leader_resignation = NULL;
        node->serves = true;
        break;
    case OBSERVE_FOLLOWING:
        node->serves = true;
        break;
    case OBSERVE_STEPPED_DOWN:
        end_role(timeline, row->node, NULL, row);
        break;
    case OBSERVE_DATA_WORK:
        node->work = row;
        node->works_until_ns = row->time_ns + CLAMP(row->data_work.needed_ns, 0, INT64_MAX - MAX(row->time_ns, 0));
        break;
    case OBSERVE_THREAD_HELD:
    case OBSERVE_THREAD_HELD_BACK:
        node->held_until_ns =
            MAX(node->held_until_ns, row->time_ns + CLAMP(row->any_held_thread.ms, 0, INT32_MAX) * (int64_t)NS_PER_MS);
        break;
    case OBSERVE_REACH:
        node->held_until_ns =
            row->reach.is_machine_sound != 0 ? MIN(node->held_until_ns, row->time_ns) : node->held_until_ns;
        break;
    case OBSERVE_LOGGED:
    case OBSERVE_EPOCH_ACCEPTED:
    case OBSERVE_EPOCH_CURRENT:
        node->stalled_until_ns = 0;
        break;
    default:
        break;
    }
}

/* ---- going forward ---- */

/* Applies the changes of sessions up to this time and row.  Returns the time of the next one. */
static int64_t follow_sessions(struct timeline *timeline, int64_t now_ns, uint64_t seq)
{
    const GArray *sessions = timeline->record->sessions;
    for (; timeline->next_session < sessions->len; timeline->next_session++) {
        const struct session_row *row = &g_array_index(sessions, struct session_row, timeline->next_session);
        if (row->time_ns > now_ns || row->seq > seq) {
            return row->time_ns;
        }
        timeline->nodes[row->client].server = row->state == SESSION_CONNECTED ? row->server : -1;
        timeline->nodes[row->client].refusal = NULL;
        end_backoffs_of_client(timeline, (guint)row->client);
        timeline->nodes[row->client].is_blackholed = timeline->nodes[row->client].met_blackhole = false;
    }
    return RECORD_NEVER;
}

/* An inferred restart has the number of the node's first step, and comes before that. */
static bool peek(const struct timeline *timeline, struct timeline_step *step)
{
    const GArray *observations = timeline->record->observations;
    *step = (struct timeline_step){.time_ns = RECORD_NEVER, .seq = UINT64_MAX};
    if (timeline->next_observation < observations->len) {
        const struct observation_row *said =
            &g_array_index(observations, struct observation_row, timeline->next_observation);
        *step = (struct timeline_step){NULL, said, said->node, said->time_ns, said->seq};
    }
    if (timeline->next_fault < timeline->faults->len) {
        const struct fault_row *fault = &g_array_index(timeline->faults, struct fault_row, timeline->next_fault);
        if (fault->seq <= step->seq) {
            *step = (struct timeline_step){fault, NULL, fault->node, fault->time_ns, fault->seq};
        }
    }
    return step->fault != NULL || step->said != NULL;
}

static void take(struct timeline *timeline, const struct timeline_step *step)
{
    follow_sessions(timeline, step->time_ns, step->seq);
    links_expire(&timeline->links, step->time_ns);
    if (step->fault != NULL) {
        suffer(timeline, step->fault);
        timeline->next_fault++;
    } else {
        hear(timeline, step->said);
        timeline->next_observation++;
    }
}

bool timeline_next(struct timeline *timeline, struct timeline_step *step)
{
    bool has_more = peek(timeline, step);
    if (has_more) {
        take(timeline, step);
    }
    return has_more;
}

/* Most rows of a run are about transactions, and they change nothing here unless they end a disk's stall. */
static void skip_transactions(struct timeline *timeline, int64_t now_ns)
{
    const GArray *rows = timeline->record->observations;
    guint next = timeline->next_observation;
    uint64_t fault_seq = timeline->next_fault < timeline->faults->len
                             ? g_array_index(timeline->faults, struct fault_row, timeline->next_fault).seq
                             : UINT64_MAX;
    for (; next < rows->len; next++) {
        const struct observation_row *row = &g_array_index(rows, struct observation_row, next);
        bool changes_nothing =
            row->type == OBSERVE_LOGGED
                ? timeline->nodes[row->node].stalled_until_ns == 0
                : row->type == OBSERVE_PROPOSED || row->type == OBSERVE_COMMITTED || row->type == OBSERVE_DELIVERED;
        if (!changes_nothing || row->time_ns > now_ns || row->seq >= fault_seq) {
            break;
        }
    }
    timeline->next_observation = next;
}

bool timeline_next_change(struct timeline *timeline, struct timeline_step *step)
{
    skip_transactions(timeline, RECORD_NEVER);
    return timeline_next(timeline, step);
}

int64_t timeline_advance(struct timeline *timeline, int64_t now_ns)
{
    struct timeline_step step;
    while (peek(timeline, &step) && step.time_ns <= now_ns) {
        take(timeline, &step);
        skip_transactions(timeline, now_ns);
    }
    int64_t session_ns = follow_sessions(timeline, now_ns, UINT64_MAX);
    int64_t hold_ns = links_expire(&timeline->links, now_ns);
    int64_t change_ns = MIN(MIN(step.time_ns, next_backoff_change(timeline, now_ns)), MIN(session_ns, hold_ns));
    for (guint i = 0; i < timeline->record->nodes->len; i++) {
        int64_t until_ns = timeline->nodes[i].stalled_until_ns;
        change_ns = until_ns > now_ns ? MIN(change_ns, until_ns) : change_ns;
        until_ns = timeline->nodes[i].works_until_ns;
        change_ns = until_ns > now_ns ? MIN(change_ns, until_ns) : change_ns;
    }
    return change_ns;
}

const char *timeline_fault_remark(const struct record *record, const struct fault_row *fault)
{
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, fault->time_ns - 1);
    bool leads = fault->node >= 0 && timeline->leader == fault->node && timeline->nodes[fault->node].serves;
    timeline_free(timeline);
    if (fault_is(fault->kind, FAULT_LOSES_POWER)) {
        return leads ? " (a power loss that hits the leader)" : " (a power loss)";
    }
    return leads ? " (it hits the leader)" : "";
}

static void add_period(GArray *periods, struct timeline_period period, int64_t gap_ns)
{
    struct timeline_period *last =
        periods->len == 0 ? NULL : &g_array_index(periods, struct timeline_period, periods->len - 1);
    if (last != NULL && period.from_ns - last->until_ns <= gap_ns) {
        last->until_ns = period.until_ns;
    } else {
        g_array_append_val(periods, period);
    }
}

GArray *timeline_disruptions(const struct record *record, int64_t gap_ns)
{
    GArray *periods = g_array_new(FALSE, FALSE, sizeof(struct timeline_period));
    struct timeline *timeline = timeline_new(record, TIMELINE_LINKS);
    const GArray *faults = timeline->faults;
    for (int64_t now_ns = 0, until_ns; now_ns < record->run.simulated_ns; now_ns = until_ns) {
        int64_t change_ns = timeline_advance(timeline, now_ns);
        /* Only a fault or the end of a hold changes the answer. */
        until_ns = links_expire(&timeline->links, now_ns);
        if (timeline->next_fault < faults->len) {
            until_ns = MIN(until_ns, g_array_index(faults, struct fault_row, timeline->next_fault).time_ns);
        }
        until_ns = MIN(MAX(until_ns, change_ns), record->run.simulated_ns);
        ensure(until_ns > now_ns);
        if (timeline->stopped > 0 || timeline->links.cut_count > 0 || timeline->links.hold != NULL) {
            add_period(periods, (struct timeline_period){now_ns, until_ns}, gap_ns);
        }
    }
    timeline_free(timeline);
    return periods;
}
