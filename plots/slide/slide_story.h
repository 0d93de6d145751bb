/* slide_story.h -- A slide while its rows are chosen.  Each step adds what the rows before it depend on:
 *
 *   slide_story.c      the evidence of the finding
 *   slide_messages.c   the messages that led to what a site or a plug-in did, and those that failed to arrive
 *   slide_writes.c     a write to an own protocol that went missing
 *   slide_programs.c   the lost answer or forgotten watch that misled a program
 *   slide_zab.c        the way of a transaction, and how a server came by its history
 *   slide_leaders.c    who led
 *   slide_faults.c     the faults that lost those messages or stopped those nodes
 */
#ifndef PLOTS_SLIDE_SLIDE_STORY_H
#define PLOTS_SLIDE_SLIDE_STORY_H

#include "checker/finding.h"
#include "plots/diagram/diagram.h"

#define STORY_BEFORE_NS (2 * INT64_C(1000000000)) /* how far a step looks back beyond the first evidence */

/* What a node has to do with the story's write. */
enum write_part {
    NO_PART_IN_WRITE,
    HOLDS_WRITE,  /* the writer's answer depended on it */
    RIVALS_WRITE, /* it was paused meanwhile, and then sent something to a holder */
};

struct story {
    const struct record *record;
    const struct finding *finding;
    struct diagram *slide;
    GArray *faults;                    /* with the restarts that a replayed schedule lacks */
    bool *is_overtaken;                /* by message */
    uint64_t *last_act;                /* by node: the seq of its last part in the evidence; 0: it has none */
    int64_t *sessions;                 /* by node: that of its first operation in the evidence, or 0 */
    GArray *zxids;                     /* int64_t: the transactions that the evidence names */
    uint64_t written_seq;              /* of the row that tells the write which the violation contradicts; 0: none */
    int32_t harmed;                    /* the node whose state or answer is wrong; -1: none */
    int32_t waiting;                   /* the node whose vain wait is the violation; -1: none */
    bool is_about_servers;             /* the evidence is what ZooKeeper's servers did, not only what clients saw */
    int64_t from_ns, until_ns;         /* of the evidence */
    const struct operation_row *write; /* the update of an own protocol that the violation is about, or NULL */
    enum write_part *parts;            /* by node */
    uint64_t missed_seq; /* of an answer that lacks the write, if the finding itself cites neither; otherwise 0 */
};

static inline bool story_is_server(const struct story *story, int32_t node)
{
    return g_array_index(story->record->nodes, struct node_row, (guint)node).is_server;
}

/* Whether the wrong node is a site or a plug-in, and so neither a server of ZooKeeper nor one of its clients. */
static inline bool story_is_about_peers(const struct story *story)
{
    return story->harmed >= 0 && !story_is_server(story, story->harmed) && story->sessions[story->harmed] == 0;
}

static inline const struct observation_row *story_observation(const struct story *story, guint index)
{
    return &g_array_index(story->record->observations, struct observation_row, index);
}

/* Adds a copy of the row.  If the slide has that event already, its rank only rises. */
void story_keep(struct story *story, const struct diagram_row *row);
void story_keep_message(struct story *story, const struct message_row *message, enum diagram_rank rank);

/* Notes that the node has a part in the evidence. */
void story_involve(struct story *story, int32_t node, int64_t time_ns, uint64_t seq);

/* Returns the index of the first message that was sent at that time or later. */
guint story_first_message(const struct story *story, int64_t time_ns);

void story_add_evidence(struct story *story);
/* Adds a request to an own protocol and its answer, which gets the rank. */
void story_add_request(struct story *story, const struct operation_row *request, enum diagram_rank rank);
void story_add_operation(struct story *story, const struct operation_row *operation, enum diagram_rank rank);
void story_add_programs(struct story *story);
void story_add_messages(struct story *story);
/* Marks the nodes that hold the story's write. */
void story_find_holders(struct story *story);
void story_add_write(struct story *story);
void story_add_zab(struct story *story);
void story_add_leaders(struct story *story);
void story_add_faults(struct story *story);

/* The fault `configure` that this evidence cites; NULL: it cites none. */
const struct fault_row *story_configure_of(const struct story *story, const struct evidence *evidence);

#endif
