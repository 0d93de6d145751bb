#include "checker/timeline/downtime.h"

#include "checker/history/requests.h"
#include "checker/timeline/outage.h"
#include "checker/timeline/timeline.h"
#include "protocol/base/ensure.h"
#include "sim/base/text/json.h"
#include "sim/record/queries.h"

#define DOUBT_SHOWN_NS INT64_C(1000000000)

struct servers {
    const struct timeline *timeline;
    GArray *nodes; /* guint */
    bool are_own;  /* of an own protocol */
};

int64_t first_disturbance_ns(const struct record *record)
{
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = record_fault_at(record, i);
        bool is_clients_life = fault_ends_process(fault->kind) && fault->node >= 0 &&
                               record_node_at(record, (guint)fault->node)->server == 0;
        bool is_harmless = fault->is_end || is_clients_life || fault_is(fault->kind, FAULT_CLASS_CLOCK) ||
                           (fault_is(fault->kind, FAULT_CLASS_OTHER) && fault->kind != FAULT_DATAGRAMS);
        if (!is_harmless) {
            return fault->time_ns;
        }
    }
    return RECORD_NEVER;
}

/* ---- one moment ---- */

static bool is_running(const struct node_condition *node)
{
    return node->end == NULL && !node->is_paused;
}

/* A standalone server has no election, after which it could begin to serve. */
static bool can_write(const struct servers *servers, guint index, int64_t now_ns)
{
    const struct timeline *timeline = servers->timeline;
    const struct node_condition *node = &timeline->nodes[index];
    return is_running(node) && (node->serves || servers->are_own || !timeline->knows_roles) && !node->is_full &&
           node->stalled_until_ns <= now_ns;
}

/* Whether the follower can help the leader.  `faults` are the states of a link that rule that out. */
static bool is_within_reach(const struct timeline *timeline, guint leader, guint follower, unsigned faults)
{
    unsigned link = links_state(&timeline->links, leader, follower) | links_state(&timeline->links, follower, leader);
    bool is_slow = timeline->nodes[leader].is_slow || timeline->nodes[follower].is_slow;
    return ((link | (is_slow ? LINK_SLOW : 0)) & faults) == 0;
}

static bool leads_quorum(const struct servers *servers, guint leader, unsigned faults, int64_t now_ns)
{
    const struct timeline *timeline = servers->timeline;
    uint64_t followers = 0;
    guint count = 0;
    for (guint i = 0; i < servers->nodes->len; i++) {
        guint node = g_array_index(servers->nodes, guint, i);
        if (is_within_reach(timeline, leader, node, faults) && can_write(servers, node, now_ns)) {
            followers |= servers->are_own ? 0 : electorate_bit(record_node_at(timeline->record, node));
            count++;
        }
    }
    if (servers->are_own) {
        return 2 * count > servers->nodes->len;
    }
    return (timeline->nodes[leader].serves || !timeline->knows_roles) &&
           electorate_holds_for(&timeline->electorate, record_node_at(timeline->record, leader)->server, followers);
}

enum service { SERVICE_ALL_STOPPED, SERVICE_DOWN, SERVICE_IN_DOUBT, SERVICE_UP };

static enum service service_by(const struct servers *servers, guint index, int64_t now_ns)
{
    const struct timeline *timeline = servers->timeline;
    if (!is_running(&timeline->nodes[index])) {
        return SERVICE_ALL_STOPPED;
    }
    if (timeline->nodes[index].role != LOOK_LEADS && !(servers->are_own && timeline->own_states.count < 2)) {
        return SERVICE_DOWN;
    }
    if (leads_quorum(servers, index, ~0U, now_ns)) {
        return SERVICE_UP;
    }
    return servers->are_own || leads_quorum(servers, index, LINK_CUT, now_ns) ? SERVICE_IN_DOUBT : SERVICE_DOWN;
}

static enum service service_at(const struct servers *servers, int64_t now_ns)
{
    enum service best = SERVICE_ALL_STOPPED;
    for (guint i = 0; i < servers->nodes->len && best != SERVICE_UP; i++) {
        enum service service = service_by(servers, g_array_index(servers->nodes, guint, i), now_ns);
        best = MAX(best, service);
    }
    return best;
}

/* ---- the whole run ---- */

static bool may_change_service(enum observation_type type)
{
    return type == OBSERVE_LOOKING || type == OBSERVE_ESTABLISHED || type == OBSERVE_FOLLOWING ||
           type == OBSERVE_STEPPED_DOWN || type == OBSERVE_SERVES_ALONE || type == OBSERVE_MEMBERSHIP ||
           type == OBSERVE_SEAT || type >= OBSERVE_PLUGIN_FIRST;
}

/* Skips the rows about transactions, which are most of a run. */
static int64_t next_change_ns(const struct servers *servers, int64_t now_ns)
{
    const struct timeline *timeline = servers->timeline;
    const GArray *observations = timeline->record->observations;
    int64_t next_ns = timeline->record->run.simulated_ns;
    if (timeline->next_fault < timeline->faults->len) {
        next_ns = MIN(next_ns, g_array_index(timeline->faults, struct fault_row, timeline->next_fault).time_ns);
    }
    for (guint i = 0; i < servers->nodes->len; i++) {
        int64_t until_ns = timeline->nodes[g_array_index(servers->nodes, guint, i)].stalled_until_ns;
        next_ns = until_ns > now_ns ? MIN(next_ns, until_ns) : next_ns;
    }
    for (guint i = timeline->next_observation; i < observations->len; i = record_next_news(timeline->record, i)) {
        const struct observation_row *row = &g_array_index(observations, struct observation_row, i);
        if (row->time_ns >= next_ns || may_change_service(row->type)) {
            next_ns = MIN(next_ns, row->time_ns);
            break;
        }
    }
    return MAX(next_ns, now_ns + 1); /* the times of a stored history may be out of order */
}

void downtimes_add(GArray *downtimes, struct downtime more)
{
    struct downtime *last = downtimes->len == 0 ? NULL : &g_array_index(downtimes, struct downtime, downtimes->len - 1);
    ensure(more.from_ns < more.until_ns && (last == NULL || last->from_ns <= more.from_ns));
    if (last != NULL && last->until_ns >= more.from_ns) {
        last->until_ns = MAX(last->until_ns, more.until_ns);
        last->all_stopped_ns += more.all_stopped_ns;
    } else {
        g_array_append_val(downtimes, more);
    }
}

/* Requests are in the order in which they were sent, and so are the times that are asked about. */
static bool has_successful_write(const struct servers *servers, guint *next, int64_t from_ns, int64_t until_ns)
{
    const GArray *operations = servers->timeline->record->operations;
    for (; *next < operations->len; ++*next) {
        const struct operation_row *row = &g_array_index(operations, struct operation_row, *next);
        bool has_succeeded =
            servers->are_own ? operation_is_users(row) && row->outcome == OUTCOME_OK : outage_is_ended_by_write(row);
        if (row->invoked_ns >= until_ns ||
            (has_succeeded && row->invoked_ns >= from_ns && row->returned_ns <= until_ns)) {
            return row->invoked_ns < until_ns;
        }
    }
    return false;
}

/* Real servers say nothing about themselves, a fork may lack a hook, and the times of a replay mean nothing. */
static bool can_tell(const struct record *record)
{
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_UNFIT_HOOK), ANY_NODE, ANY_TIME) {
        if (may_change_service((enum observation_type)row->unfit_hook.observation)) {
            return false;
        }
    }
    return first_observation(record, KINDS(OBSERVE_FOREIGN, OBSERVE_TIMELESS), ANY_NODE, ANY_TIME) == NULL &&
           first_observation(record, KINDS(OBSERVE_RECOVERED), ANY_NODE, ANY_TIME) != NULL;
}

/* An own protocol's servers are the nodes that report states, or else those of its first role. */
static GArray *servers_of(const struct record *record, bool are_own)
{
    const struct own_states states = own_states_of(record);
    g_autofree bool *has_states = g_new0(bool, record->nodes->len + 1);
    for (guint i = 0; are_own && i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->node >= 0 && (int32_t)row->type >= states.first && (int32_t)row->type < states.first + states.count) {
            has_states[row->node] = true;
        }
    }
    GArray *nodes = g_array_new(FALSE, FALSE, sizeof(guint));
    g_autofree char *first_role = are_own ? node_role(record, 0) : NULL;
    for (guint i = 0; i < record->nodes->len; i++) {
        bool is_server = !are_own           ? record_node_at(record, i)->is_server
                         : states.count > 1 ? has_states[i]
                                            : node_has_role(record, i, first_role);
        g_array_append_vals(nodes, &i, is_server);
    }
    return nodes;
}

static void drop_first_election(const struct record *record, GArray *all)
{
    struct downtime *first = all->len == 0 ? NULL : &g_array_index(all, struct downtime, 0);
    int64_t disturbed_ns = first_disturbance_ns(record);
    if (first == NULL || first->from_ns > 0 || first->until_ns == record->run.simulated_ns) {
        return;
    }
    if (disturbed_ns >= first->until_ns) {
        g_array_remove_index(all, 0);
    } else {
        first->from_ns = MAX(disturbed_ns, 0);
    }
}

GArray *downtimes_of(const struct record *record, unsigned options)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct downtime));
    bool are_own = (options & DOWNTIME_OF_OWN_PROTOCOL) != 0;
    if (!are_own && !can_tell(record)) {
        return all;
    }
    struct timeline *timeline = timeline_new(record, are_own ? TIMELINE_LINKS : TIMELINE_SERVER_LINKS);
    g_autoptr(GArray) nodes = servers_of(record, are_own);
    const struct servers servers = {timeline, nodes, are_own};
    guint next_operation = 0;
    timeline_advance(timeline, 0);
    enum service service = service_at(&servers, 0);
    for (int64_t from_ns = 0, now_ns = 0; now_ns < record->run.simulated_ns;) {
        now_ns = next_change_ns(&servers, now_ns);
        timeline_advance(timeline, now_ns);
        enum service next = service_at(&servers, now_ns);
        if (next == service && now_ns < record->run.simulated_ns) {
            continue;
        }
        if (service < SERVICE_IN_DOUBT || (service == SERVICE_IN_DOUBT && (options & DOWNTIME_WITH_DOUBTS) != 0 &&
                                           !has_successful_write(&servers, &next_operation, from_ns, now_ns))) {
            downtimes_add(all,
                          (struct downtime){from_ns, now_ns, service == SERVICE_ALL_STOPPED ? now_ns - from_ns : 0});
        }
        from_ns = now_ns;
        service = next;
    }
    timeline_free(timeline);
    drop_first_election(record, all);
    return all;
}

int64_t downtimes_total_ns(const GArray *downtimes)
{
    int64_t total_ns = 0;
    for (guint i = 0; i < downtimes->len; i++) {
        const struct downtime *one = &g_array_index(downtimes, struct downtime, i);
        total_ns += one->until_ns - one->from_ns;
    }
    return total_ns;
}

const struct downtime *downtime_at_end(const struct record *record, const GArray *downtimes)
{
    const struct downtime *last =
        downtimes->len == 0 ? NULL : &g_array_index(downtimes, struct downtime, downtimes->len - 1);
    return last != NULL && last->until_ns == record->run.simulated_ns ? last : NULL;
}

/* ---- telling it ---- */

static void add_longest(GString *text, const struct record *record, const GArray *all)
{
    const struct downtime *longest = &g_array_index(all, struct downtime, 0);
    for (guint i = 1; i < all->len; i++) {
        const struct downtime *one = &g_array_index(all, struct downtime, i);
        longest = one->until_ns - one->from_ns > longest->until_ns - longest->from_ns ? one : longest;
    }
    g_string_append_printf(text, "%.3f s, %sfrom %.3f s ", (double)downtimes_total_ns(all) / 1e9,
                           all->len > 1 ? "at its longest " : "", (double)longest->from_ns / 1e9);
    if (longest->until_ns == record->run.simulated_ns) {
        g_string_append(text, "to the end");
    } else {
        g_string_append_printf(text, "to %.3f s", (double)longest->until_ns / 1e9);
    }
}

char *downtime_text(const struct record *record)
{
    if (!can_tell(record)) {
        return NULL;
    }
    g_autoptr(GArray) certain = downtimes_of(record, 0);
    g_autoptr(GArray) possible = downtimes_of(record, DOWNTIME_WITH_DOUBTS);
    GString *text = g_string_new("time without a serving quorum: ");
    if (certain->len == 0) {
        g_string_append(text, "none");
    } else {
        add_longest(text, record, certain);
    }
    int64_t doubt_ns = downtimes_total_ns(possible) - downtimes_total_ns(certain);
    if (doubt_ns >= DOUBT_SHOWN_NS) {
        g_string_append_printf(text, "; for %.3f s faults slowed the quorum, and no write succeeded",
                               (double)doubt_ns / 1e9);
    }
    return g_string_free(text, FALSE);
}

void downtime_json(GString *out, const struct record *record)
{
    if (can_tell(record)) {
        g_autoptr(GArray) all = downtimes_of(record, 0);
        json_int(out, "without_quorum_ns", downtimes_total_ns(all));
    } else {
        json_string(out, "without_quorum_ns", NULL);
    }
}

/* ---- single servers at the end ---- */

GArray *not_serving_at_end(const struct record *record)
{
    if (!can_tell(record)) {
        return NULL;
    }
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct not_serving));
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, record->run.simulated_ns);
    for (guint i = 0; i < record->nodes->len; i++) {
        const struct node_condition *node = &timeline->nodes[i];
        bool serves = node->serves || node->role == LOOK_LEADS; /* a standalone server only has the role */
        if (record_node_at(record, i)->is_server && !(is_running(node) && serves)) {
            const char *state = node->end != NULL ? "down" : node->is_paused ? "paused" : "looking";
            const struct not_serving server = {i, state, node->is_full};
            g_array_append_val(all, server);
        }
    }
    timeline_free(timeline);
    return all;
}

char *not_serving_text(const struct record *record)
{
    g_autoptr(GArray) all = not_serving_at_end(record);
    if (all == NULL || all->len == 0) {
        return NULL;
    }
    GString *text = g_string_new("not serving at the end: ");
    for (guint i = 0; i < all->len; i++) {
        const struct not_serving *server = &g_array_index(all, struct not_serving, i);
        g_autofree char *name = record_copy(record, record_node_at(record, server->node)->name);
        g_string_append_printf(text, "%s%s (%s%s)", i == 0 ? "" : ", ", name, server->state,
                               server->has_full_disk ? ", disk full" : "");
    }
    return g_string_free(text, FALSE);
}

void not_serving_json(GString *out, const struct record *record)
{
    g_autoptr(GArray) all = not_serving_at_end(record);
    if (all == NULL) {
        json_string(out, "not_serving", NULL);
        return;
    }
    json_array(out, "not_serving");
    for (guint i = 0; i < all->len; i++) {
        const struct not_serving *server = &g_array_index(all, struct not_serving, i);
        g_autofree char *name = record_copy(record, record_node_at(record, server->node)->name);
        json_object(out, NULL);
        json_string(out, "node", name);
        json_string(out, "state", server->state);
        json_bool(out, "disk_full", server->has_full_disk);
        json_object_end(out);
    }
    json_array_end(out);
}
