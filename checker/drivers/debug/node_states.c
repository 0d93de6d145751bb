#include "checker/drivers/debug/node_states.h"

#include <string.h>

#include "sim/record/record.h"
#include "sim/run/simulation.h"

#define CHANGES_MAX 15000U /* of clients, and as many of the other nodes */

struct node_states {
    struct timers *timers;
    GArray *changes;             /* struct node_state */
    GArray *latest;              /* the same, by node */
    struct node_set lost;        /* the clients whose latest connection has no other end */
    guint of_clients, of_others; /* changes */
    uint32_t stepped;
    guint faults; /* that the record had at the last look */
};

struct node_states *node_states_new(void)
{
    struct node_states *states = g_new(struct node_states, 1);
    *states = (struct node_states){timers_new(), g_array_new(FALSE, FALSE, sizeof(struct node_state)),
                                   g_array_new(FALSE, TRUE, sizeof(struct node_state)), .stepped = NODE_NONE};
    return states;
}

void node_states_free(struct node_states *states)
{
    timers_free(states->timers);
    g_array_unref(states->changes);
    g_array_unref(states->latest);
    g_free(states);
}

/* A server that serves has a new zxid with each write, which the logs show. */
static void ask_server(const struct node *node, struct server_status *kept)
{
    struct server_status all;
    server_status(node, &all);
    kept->state = all.state;
    kept->serving = all.serving;
    kept->read_only = all.read_only;
    kept->leader = all.leader;
    kept->current_epoch = all.current_epoch;
    kept->last_logged = all.serving ? 0 : all.last_logged;
    kept->vote.candidate = all.vote.candidate;
    kept->vote.epoch = all.vote.epoch;
    kept->vote.zxid = all.vote.zxid;
    kept->vote.has_quorum = all.vote.has_quorum;
}

static void ask_site(const struct node *node, struct participant_status *kept)
{
    struct participant_status all;
    participant_status(node, &all);
    kept->state = all.state;
    kept->activity = all.activity == ACTIVITY_VOTES ? ACTIVITY_VOTES : ACTIVITY_IDLE;
    kept->blocked_on = all.blocked_on;
}

static void ask(const struct node_states *states, const struct world *world, uint32_t index, struct node_state *state)
{
    const struct world_node *node = &world->nodes[index];
    state->is_paused = node->paused;
    state->stalled_until_ns = (int64_t)MIN(node->disk_stalled_until, (instant_ns)INT64_MAX);
    if (node->life == LIFE_DOWN && node->boots == 0) {
        state->kind = STATE_NOT_STARTED;
    } else if (node->life != LIFE_UP) {
        state->kind = node->starting ? STATE_STARTING : STATE_DOWN;
    } else if (node->kind == NODE_SERVER && !node->is_apache) {
        state->kind = STATE_SERVER;
        ask_server(node->node, &state->server);
    } else if (node->kind == NODE_PARTICIPANT) {
        state->kind = STATE_SITE;
        ask_site(node->node, &state->site);
    } else if (node->kind == NODE_CLIENT && world_client_config(world, index) != NULL) {
        struct client_status all;
        client_status(node->node, &all);
        state->kind = STATE_CLIENT;
        state->client.state = all.state;
        state->client.server = all.server;
        state->has_lost_connection = all.server != 0 && node_set_has(&states->lost, index);
    }
}

static bool is_same_server(const struct server_status *a, const struct server_status *b)
{
    return a->state == b->state && a->serving == b->serving && a->read_only == b->read_only && a->leader == b->leader &&
           a->current_epoch == b->current_epoch && a->last_logged == b->last_logged &&
           a->vote.candidate == b->vote.candidate && a->vote.epoch == b->vote.epoch && a->vote.zxid == b->vote.zxid &&
           a->vote.has_quorum == b->vote.has_quorum;
}

/* It compares the members that ask() sets. */
static bool is_same(const struct node_state *a, const struct node_state *b)
{
    if (a->kind != b->kind || a->is_paused != b->is_paused || a->has_lost_connection != b->has_lost_connection ||
        a->stalled_until_ns != b->stalled_until_ns) {
        return false;
    }
    if (a->kind == STATE_SITE) {
        return a->site.state == b->site.state && a->site.activity == b->site.activity &&
               a->site.blocked_on == b->site.blocked_on;
    }
    if (a->kind == STATE_CLIENT) {
        return a->client.state == b->client.state && a->client.server == b->client.server;
    }
    return a->kind != STATE_SERVER || is_same_server(&a->server, &b->server);
}

static void look_at(struct node_states *states, const struct world *world, uint32_t index, bool is_of_fault)
{
    struct node_state *latest = &g_array_index(states->latest, struct node_state, index), now;
    memset(&now, 0, sizeof now);
    guint *count = world->nodes[index].kind == NODE_CLIENT ? &states->of_clients : &states->of_others;
    if (*count < CHANGES_MAX) {
        ask(states, world, index, &now);
    }
    if (!is_same(latest, &now)) {
        *latest = now;
        now.time_ns = (int64_t)world->now;
        now.node = (int32_t)index;
        now.is_of_fault = is_of_fault;
        g_array_append_val(states->changes, now);
        ++*count;
    }
}

static bool has_output(const struct world *world, enum output_type type)
{
    for (size_t i = 0; i < world->outputs->count; i++) {
        if (world->outputs->items[i].type == type) {
            return true;
        }
    }
    return false;
}

static void find_lost_connections(struct node_states *states, const struct world *world, bool is_of_fault)
{
    for (uint32_t i = 0; i < world->network.count; i++) {
        const struct connection *of = &world->network.connections[i];
        if (of->serial != 0 && of->channel == CHANNEL_CLIENT && connection_is_lost(of, 0) &&
            !node_set_has(&states->lost, of->ends[0].node)) {
            node_set_add(&states->lost, of->ends[0].node);
            look_at(states, world, of->ends[0].node, is_of_fault);
        }
    }
}

/* A node that has made no step changes only by a fault, or because another has closed its connection. */
static void look_around(void *self, const struct world *world)
{
    struct node_states *states = self;
    const bool has_stepped = states->stepped != NODE_NONE;
    const bool asks_all = states->latest->len == 0 || world->record->faults->len > states->faults;
    g_array_set_size(states->latest, world->node_count);
    if (has_stepped) {
        if (has_output(world, OUTPUT_OPEN)) {
            node_set_remove(&states->lost, states->stepped);
        }
        look_at(states, world, states->stepped, false);
        timers_look_at(states->timers, world, states->stepped);
    }
    if (asks_all || (has_stepped && has_output(world, OUTPUT_CLOSE))) {
        find_lost_connections(states, world, !has_stepped);
    }
    for (uint32_t node = 0; asks_all && node < world->node_count; node++) {
        look_at(states, world, node, !has_stepped);
        if (world->nodes[node].life != LIFE_UP) {
            timers_look_at(states->timers, world, node);
        }
    }
    states->faults = world->record->faults->len;
    states->stepped = NODE_NONE;
}

static void note_event(void *self, struct world *world, const struct world_event *event)
{
    struct node_states *states = self;
    timers_expect(states->timers, world, event);
    states->stepped = event == NULL ? NODE_NONE : event->node;
}

void node_states_watch(struct node_states *states, struct simulation_options *options)
{
    options->gate = note_event;
    options->at_rest = look_around;
    options->gate_self = states;
}

const GArray *node_states_changes(const struct node_states *states)
{
    return states->changes;
}

const struct timers *node_states_timers(const struct node_states *states)
{
    return states->timers;
}
