/* lesson.h -- A run as a lecturer would tell it: about a dozen steps, each with one sentence that gives its reason.
 *
 * All sentences come from the record and from the timeouts that ran, so no scenario has any of its own.  Each topic
 * proposes steps (lesson_builder.h).  Equal ones of several nodes become one, and of too many those near the faults,
 * the added requests and the violation are kept.
 */
#ifndef PLOTS_LESSON_LESSON_H
#define PLOTS_LESSON_LESSON_H

#include "checker/drivers/debug/edits.h"
#include "checker/drivers/debug/node_states.h"
#include "sim/scenario/scenario.h"

enum step_look { STEP_PLAIN, STEP_FAULT, STEP_HARM };

struct lesson_step {
    int64_t from_ns, time_ns; /* its first and its last event */
    enum step_look look;
    GArray *nodes; /* int32_t: those that act */
    char *text;
    bool is_of_the_end; /* It rests on a verdict, or on where the run ends. */
};

/* What an entry of the logs writes; the numbers are those of struct log_entry. */
struct lesson_entry {
    guint column, variant;
    int64_t term;
    char *text;
    char *brief; /* without the parents of its znode */
};

/* From then on, a box beside the ring shows this: a lock's queue, or the resource that the lock protects. */
struct lesson_box {
    int64_t time_ns;
    bool is_resource, is_refusal;
    char *title;  /* NULL: there is no such box any more */
    char **items; /* ends with NULL */
};

/* The brief one is for a small picture.  Both are NULL if there is nothing to say. */
struct wordings {
    const char *whole, *brief;
};

/* From then on, the picture shows this of a node. */
struct lesson_label {
    int64_t time_ns;
    int32_t node;
    bool is_of_fault;
    const char *look; /* NULL: what the node's application has said decides */
    struct wordings role, detail;
    int32_t server; /* the node of a client's server, or -1 */
    bool is_paused, is_blocked, has_lost_connection;
    int64_t stalled_until_ns;
};

/* What the picture writes beside a message, in place of its name. */
struct lesson_envelope {
    const struct message_row *message;
    const char *text;
    bool is_catch_up; /* It stands for the messages behind it too. */
};

enum lesson_end { LESSON_ENDS_WELL, LESSON_ENDS_IN_TROUBLE, LESSON_ENDS_IN_VIOLATION };

struct lesson {
    GArray *steps;       /* struct lesson_step, in order; the first is the beginning */
    GArray *entries;     /* struct lesson_entry */
    GArray *boxes;       /* struct lesson_box; those of each kind are in order */
    GArray *labels;      /* struct lesson_label, in order */
    GArray *envelopes;   /* struct lesson_envelope, in order */
    GStringChunk *texts; /* of these two */
    GArray *tokens;      /* int64_t, ascending: sentences call a token by its place here, from 1 */
    GPtrArray *watched;  /* pairs: the path of an ephemeral znode, and what a client watches in it, such as its owner */
    char *headline;      /* what happened to the users */
    enum lesson_end end;
    uint64_t greatest_value; /* of the numbers that those entries write; 0: none */
    bool has_election;       /* among clients */
    bool lacks_entries;      /* the logs have more than `entries` */
    char *price;             /* the headline of a violation that the lesson is not about, or NULL */
};

struct lesson_order {
    const struct record *record; /* checked, with its messages */
    const struct scenario *scenario;
    const GArray *states;                /* struct node_state */
    const struct verdict_row *violation; /* or NULL */
    int64_t violation_ns;
    const GArray *edits; /* struct edit: what the user has added, or NULL */
    bool is_price;       /* the lesson's own guarantee holds; `violation` is of another, which the fix gives up */
};

typedef struct lesson owned_lesson;

struct lesson *lesson_new(const struct lesson_order *order);

/* `earlier` tells the same run without a what-if at that instant.  Its steps until then replace the lesson's own. */
void lesson_continue(struct lesson *lesson, const struct lesson *earlier, int64_t edit_ns);
void lesson_free(struct lesson *lesson);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(owned_lesson, lesson_free)

#endif
