/* timeline.h -- Who was up, paused, cut off and leading at each moment of a record.
 *
 * A timeline goes forward through the faults and the observations, row by row or up to a time.
 */
#ifndef CHECKER_TIMELINE_TIMELINE_H
#define CHECKER_TIMELINE_TIMELINE_H

#include "checker/history/electorate.h"
#include "checker/timeline/links.h"
#include "protocol/belief.h"
#include "sim/record/own_words.h"
#include "sim/record/remark.h"

struct node_condition {
    const struct fault_row *end;        /* of its process; NULL: it runs */
    bool is_paused, is_slow, is_full;   /* its process, its processor, its disk */
    bool serves;                        /* it leads, follows or observes */
    int64_t written_stall_ns;           /* the end of a scenario's stall, which chaos does not cut short */
    bool is_blackholed, met_blackhole;  /* its present connection to its server or leader */
    enum look role;                     /* what its process believes, even while it is paused */
    int32_t own_state;                  /* of an own protocol, from 0 */
    int64_t stalled_until_ns;           /* its disk */
    int64_t held_until_ns;              /* one of its threads */
    const struct observation_row *work; /* the last OBSERVE_DATA_WORK */
    int64_t works_until_ns;
    int64_t starts_until_ns;                  /* of a server whose start takes long */
    const struct observation_row *unloadable; /* why this process, or the last one, cannot load its data; or NULL */
    const struct observation_row *vote;       /* its last OBSERVE_LOOKING, until it has elected somebody */
    const struct observation_row *refusal;    /* of a client: its last OBSERVE_TURNED_AWAY in its present state */
    unsigned link_at_leader_end;              /* the state of the way from the leader when that one ended its role */
    int32_t server;                           /* of a client that is connected, or else -1 */
};

/* TCP's backoff holds up what `sender` has written. */
struct held_connection {
    guint sender;
    int64_t since_ns;
    struct backoff backoff;
};

/* A server gives up a dial for which TCP takes too long, and its vote then waits for the next dial. */
static inline bool held_connection_lasts(const struct held_connection *held, int64_t now_ns)
{
    return held->backoff.until_ns > now_ns || (held->backoff.is_opening && held->backoff.channel == CHANNEL_ELECTION);
}

static inline guint held_connection_dialer(const struct held_connection *held)
{
    return held->backoff.has_dialed ? held->sender : (guint)held->backoff.peer;
}

enum timeline_scope {
    TIMELINE_NODES,
    TIMELINE_SERVER_LINKS, /* also the links between servers */
    TIMELINE_LINKS,        /* also all other links, which take time and memory for each pair of nodes */
};

struct timeline {
    const struct record *record;
    GArray *faults; /* with the restarts that the record lacks (restarts.h) */
    struct own_states own_states;
    struct node_condition *nodes;
    guint stopped; /* how many nodes are down or paused */
    struct links links;
    struct electorate electorate;
    bool knows_roles; /* the servers tell of elections */
    int32_t leader;   /* the one that was established last, or -1 */
    /* Why it does not lead any more; both NULL while it does. */
    const struct fault_row *leader_end;
    const struct observation_row *leader_resignation;
    bool has_successor; /* Since then a majority has accepted the epoch of another, which does not serve yet. */
    const struct fault_row *upset; /* the last reset or delay, which leaves no state behind */
    GArray *backoffs;              /* struct held_connection; some may be over */
    int64_t votes_settle_ns;       /* by then an election in which no vote changes any more has ended, if it can */
    int64_t finalize_wait_ns;
    guint next_fault, next_observation, next_session;
};

/* One row; either `fault` or `said` is NULL. */
struct timeline_step {
    const struct fault_row *fault;
    const struct observation_row *said;
    int32_t node; /* or -1 */
    int64_t time_ns;
    uint64_t seq;
};

struct timeline *timeline_new(const struct record *record, enum timeline_scope scope);
void timeline_free(struct timeline *timeline);

/* Applies the next row and describes it.  False after the last one. */
bool timeline_next(struct timeline *timeline, struct timeline_step *step);

/* The same, but it may pass over rows about transactions that change nothing. */
bool timeline_next_change(struct timeline *timeline, struct timeline_step *step);

/* Applies all up to and at this time.  Returns a later time before which nothing changes, or RECORD_NEVER. */
int64_t timeline_advance(struct timeline *timeline, int64_t now_ns);

/* LOOK_DOWN or LOOK_PAUSED, and `running` for a process that is neither. */
static inline enum look condition_look(const struct node_condition *node, enum look running)
{
    return node->end != NULL ? LOOK_DOWN : node->is_paused ? LOOK_PAUSED : running;
}

/* What the name of a fault does not tell, such as " (a power loss of the leader)"; or "". */
const char *timeline_fault_remark(const struct record *record, const struct fault_row *fault);

struct timeline_period {
    int64_t from_ns, until_ns;
};

/* Returns a new array of the periods in which a process was down or paused, or a link was cut.  Periods that are at
 * most `gap_ns` apart become one. */
GArray *timeline_disruptions(const struct record *record, int64_t gap_ns);

#endif
