/* node_states.h -- The state of each node throughout a run, as the node itself gives it.
 *
 * A record has what nodes have said about their past.  A lesson shows their present, so this asks a node after each of
 * its steps, and all nodes after a fault.
 */
#ifndef CHECKER_DRIVERS_DEBUG_NODE_STATES_H
#define CHECKER_DRIVERS_DEBUG_NODE_STATES_H

#include "checker/drivers/debug/timers.h"
#include "protocol/client/client.h"
#include "protocol/commit/participant.h"
#include "protocol/server/server.h"

enum state_kind {
    STATE_OTHER, /* only its own code knows: a plug-in, a program, or Apache's server */
    STATE_NOT_STARTED,
    STATE_DOWN,
    STATE_STARTING,
    STATE_SERVER,
    STATE_CLIENT,
    STATE_SITE,
};

/* A status has only the members that a lesson shows.  The others are 0. */
struct node_state {
    int64_t time_ns;
    int32_t node;
    bool is_of_fault; /* a fault has changed it, and no step of a node */

    enum state_kind kind;
    bool is_paused;
    bool has_lost_connection; /* of a client, which has not noticed that yet */
    int64_t stalled_until_ns; /* its disk */
    union {
        struct server_status server;
        struct client_status client;
        struct participant_status site;
    };
};

struct node_states *node_states_new(void);
void node_states_free(struct node_states *states);

/* Lets them watch the run of these options. */
struct simulation_options;
void node_states_watch(struct node_states *states, struct simulation_options *options);

/* After the run: struct node_state, for each change in order.  If there are too many, a node's next one is
 * to STATE_OTHER, and is its last. */
const GArray *node_states_changes(const struct node_states *states);

const struct timers *node_states_timers(const struct node_states *states);

#endif
