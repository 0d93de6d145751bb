/* slide_story.h -- A slide while its rows are chosen, by a walk backwards from the evidence of a finding.
 *
 * Each row of the record that the walk reaches is drawn, and names the rows that it depends on, mostly one rank lower.
 * The nearest rows are visited first and their number is bounded, so a visit may scan a table.
 *
 *   slide_evidence.c   where the walk starts
 *   slide_dependencies.c  the calls and faults that a slide needs, whatever the walk reaches
 *   slide_walk.c       the walk, and what the finding names
 *   slide_peers.c      what a site or a plug-in depends on: messages, values and terms
 *   slide_clients.c    a client of ZooKeeper: calls, znodes, sessions and watches
 *   slide_servers.c    a server of ZooKeeper: transactions, synchronisations and elections
 *   slide_waits.c      who waits for whom in a deadlock
 *   slide_loop.c       the loop of a replayed livelock, and the nodes' last states
 *   slide_rounds.c     whole broadcasts, votes and timeouts
 *   slide_states.c     the values and clocks that differ between nodes
 *   slide_bands.c      the faults that touch the drawn rows
 */
#ifndef PLOTS_SLIDE_SLIDE_STORY_H
#define PLOTS_SLIDE_SLIDE_STORY_H

#include "checker/subjects/subject.h"
#include "plots/slide/slide.h"
#include "protocol/wire/jute.h"
#include "sim/record/steps.h"

#define STORY_BEFORE_NS (2 * INT64_C(1000000000)) /* how far a step looks back beyond the first evidence */
#define STORY_AT_ONCE_NS INT64_C(50000000)        /* a reader takes what happens within this for one moment */

struct story {
    const struct record *record;
    const struct finding *finding;
    struct diagram *slide;
    GArray *faults; /* with the restarts that a replayed schedule lacks */
    struct effects effects;
    struct subject subject;
    bool *is_overtaken; /* by message */
    bool *is_named;     /* by node: the slide's sentence has its name */
    GArray *reached;    /* the rows that the walk has visited or may visit */
    int32_t waiting;    /* the node whose vain wait is the violation; -1: none */
    int64_t waits_from_ns;
    bool waits_for_answer;     /* to a request of its user */
    bool is_about_servers;     /* the evidence is what ZooKeeper's servers did, not only what clients saw */
    int64_t from_ns, until_ns; /* of the evidence */
};

/* A place on a node's life line. */
struct story_point {
    int32_t node;
    int64_t time_ns;
    uint64_t seq;
};

static inline bool story_is_server(const struct story *story, int32_t node)
{
    return g_array_index(story->record->nodes, struct node_row, (guint)node).is_server;
}

/* Whether the user's code is judged, and not ZooKeeper or a built-in recipe. */
static inline bool story_is_about_program(const struct story *story)
{
    return story->finding->rule != NULL || story->finding->guarantee == GUARANTEE_NO_CRASH;
}

static inline const struct observation_row *story_observation(const struct story *story, guint index)
{
    return &g_array_index(story->record->observations, struct observation_row, index);
}

static inline const struct operation_row *story_operation(const struct story *story, guint index)
{
    return &g_array_index(story->record->operations, struct operation_row, index);
}

static inline const struct message_row *story_message(const struct story *story, guint index)
{
    return &g_array_index(story->record->messages, struct message_row, index);
}

static inline struct story_point story_point_of(const struct observation_row *said)
{
    return (struct story_point){said->node, said->time_ns, said->seq};
}

static inline bool story_same_text(const struct story *story, struct pool_text left, struct pool_text right)
{
    return bytes_equal(record_octets(story->record, left), record_octets(story->record, right));
}

/* ---- the walk.  A rank is an int here, because a step may lead below the lowest one. ---- */

typedef void story_visitor(struct story *story, const void *row, int rank);

/* The walk will visit the row once, with the highest rank by which it is reached.  NULL is no row. */
void story_reach(struct story *story, story_visitor *visit, const void *row, int rank);

story_visitor story_visit_message, story_visit_request, story_visit_own_observation; /* of peers */
story_visitor story_visit_call, story_visit_state, story_visit_event;                /* of a client */
story_visitor story_visit_transaction, story_visit_server_observation;

/* Each reaches what the node knew at that point. */
void story_follow_peer(struct story *story, struct story_point at, int rank);
void story_follow_client(struct story *story, struct story_point at, int rank);
void story_follow_server(struct story *story, struct story_point at, int rank);
void story_follow_node(struct story *story, struct story_point at, int rank);

/* The messages about a transaction that had not reached a server at that point. */
void story_follow_missed(struct story *story, const struct effect *transaction, struct story_point at, int rank);

/* Each reaches the life of a subject, however far back it begins. */
void story_follow_znode_life(struct story *story, const char *path);
void story_follow_session_life(struct story *story, int64_t session);
void story_follow_transaction_life(struct story *story, int64_t zxid);
void story_follow_session(struct story *story, int64_t session, int rank);

/* If the sentence names an update's value, this reaches the next message like the one that carried it, but without the
 * value.  Returns whether there is one. */
bool story_follow_value(struct story *story, const struct operation_row *update);

/* One round of what the peers tried during the wait. */
void story_follow_peers_round(struct story *story);

/* The election that was under way at that time of the wait, if there is one. */
void story_follow_election(struct story *story, int64_t time_ns);

void story_add_evidence(struct story *story);
void story_add_dependencies(struct story *story);
void story_add_named_faults(struct story *story, const GArray *causes);
void story_add_wrong_step(struct story *story, const struct diagram_row *step, const struct divergence *divergence);
void story_add_waits(struct story *story);
void story_walk(struct story *story);
void story_add_loop(struct story *story);
void story_add_last_states(struct story *story);
void story_add_bands(struct story *story);
void story_add_votes(struct story *story);
void story_add_timeouts(struct story *story);

/* These need the columns of a settled slide. */
void story_add_values(struct story *story);
void story_add_clocks(struct story *story);
void story_complete_broadcasts(struct story *story);

/* Whether the record has the messages of a built-in atomic commit. */
bool story_is_about_sites(const struct story *story);

/* Marks the row of a site's vote or ack.  That of a vote gets to say yes or no. */
void story_name_answer(const struct story *story, const struct message_row *message, struct diagram_row *row);

/* ---- drawing ---- */

/* Adds a copy of the row.  If the slide has that event already, its rank only rises.  The result is valid until the
 * next row is added. */
struct diagram_row *story_keep(struct story *story, const struct diagram_row *row, int rank);
struct diagram_row *story_note(struct story *story, struct story_point at, int rank, const char *format, ...)
    G_GNUC_PRINTF(4, 5);
/* Keeps the message's rows, and returns the last one or NULL. */
struct diagram_row *story_keep_message(struct story *story, const struct message_row *message, int rank);
struct diagram_row *story_keep_fault(struct story *story, const struct fault_row *fault, int rank);

/* The end of the session that has taken an ephemeral znode with it. */
struct diagram_row *story_keep_end_of_owner(struct story *story, const struct effect *end, int32_t owner,
                                            const char *path);

/* A call to ZooKeeper, and a request to an own protocol.  Only the last row can be the violating event. */
void story_keep_call(struct story *story, const struct operation_row *call, int rank);
void story_keep_request(struct story *story, const struct operation_row *request, int rank);

/* ---- searching; NULL if there is none ---- */

/* The operation that a piece of evidence cites; a part of a multi stands for the whole. */
const struct operation_row *story_cited(const struct story *story, const struct evidence *evidence);

/* The number of the row that stands for a piece of evidence; of an operation that is its answer, if it has one. */
uint64_t story_seq_of(const struct story *story, const struct evidence *evidence);

/* The number of the row that shows the answer to a request of an own protocol. */
uint64_t story_seq_of_answer(const struct story *story, const struct operation_row *request);

/* The last message that arrived until then on a channel other than the clients', from `sender` unless that is -1. */
const struct message_row *story_last_arrival(const struct story *story, int32_t sender, struct story_point at);

/* The last observation of that type until then; the node may be -1 for any. */
const struct observation_row *story_last_said(const struct story *story, int32_t type, struct story_point at);

/* The message whose departure or late arrival the row shows. */
const struct message_row *story_message_of(const struct story *story, const struct diagram_row *row);

/* The transaction that a message between servers is about, or 0. */
int64_t story_zxid_of(const struct record *record, const struct message_row *message);

#endif
