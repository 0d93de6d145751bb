/* lesson_builder.h -- What the topics of a lesson share.  Only plots/lesson includes it. */
#ifndef PLOTS_LESSON_LESSON_BUILDER_H
#define PLOTS_LESSON_LESSON_BUILDER_H

#include "checker/explanations/outage_cause.h"
#include "checker/finding.h"
#include "checker/subjects/effects.h"
#include "checker/timeline/timeline.h"
#include "plots/lesson/lesson.h"

/* Marks in a proposed sentence.  WHO stands for its nodes, and AS() agrees with their number.  No text of a user has
 * such characters once it is printable. */
#define WHO "\1"
#define AS(one, many) "\2" one "\3" many "\4"
#define HAS AS("has", "have")
#define IT AS("it", "they")
#define ITS AS("its", "their")
#define S AS("s", "")

#define MS INT64_C(1000000)
#define AT_ONCE_NS (300 * MS) /* a lecture takes events that are this close for one */

/* Of too many steps, the lower ones are left out first.  The highest are the user's own faults and requests. */
enum weight { WEIGHT_DETAIL, WEIGHT_USUAL, WEIGHT_HIGH, WEIGHT_KEY, WEIGHT_ADDED };

struct proposal {
    int64_t time_ns;
    uint64_t seq;
    int32_t node; /* or -1 */
    enum weight weight;
    enum step_look look;
    bool stays; /* however long the lesson is: a change of leader, a dropped entry or an expiry.  So does a fault. */
    uint64_t heard;    /* has a bit for the node whose news it tells; that node's latest step must stay before it */
    int64_t length_ns; /* it has begun so long before its time */
};

struct lesson_builder {
    const struct lesson_order *order;
    const struct record *record;
    const struct finding *finding; /* or NULL */
    struct lesson *lesson;
    struct effects effects;
    const bool *is_added; /* by operation: a line `then` has asked for it; NULL if there is none */
    GArray *proposed;
    GStringChunk *texts;
    GHashTable *in_doubt;     /* the writes that were told as proposed, and that their leader never committed */
    const char *trouble;      /* the headline of the last request that went wrong, or NULL */
    const char *lost_session; /* the same of a session */
    bool has_stale_read, has_refusal, has_dropped;
    bool has_recipes; /* some client waits for a lock or to lead */
    bool shares_lock; /* several clients may hold some lock at once */
};

void propose(struct lesson_builder *builder, struct proposal step, const char *format, ...) G_GNUC_PRINTF(3, 4);

static inline struct proposal step_of(const struct observation_row *said, enum weight weight)
{
    return (struct proposal){said->time_ns, said->seq, said->node, weight, .look = STEP_PLAIN};
}

static inline struct proposal staying(struct proposal step)
{
    step.stays = true;
    return step;
}

/* What a leader has sent to a learner before NEWLEADER. */
struct catch_up {
    const struct message_row *choice, *arrived; /* DIFF, TRUNC or SNAP; and the last entry that has arrived, or that */
    int32_t method;
    int64_t zxid; /* of the choice */
    guint count;  /* of the entries behind it */
    int64_t first_zxid, last_zxid;
};

/* Returns false unless the message with this index begins one. */
bool catch_up_read(const struct record *record, guint index, struct catch_up *catch_up);

/* ---- words; the lesson owns them ---- */

const char *words_of(struct lesson_builder *builder, const char *format, ...) G_GNUC_PRINTF(2, 3);
const char *words_taken(struct lesson_builder *builder, char *text); /* makes it printable, and frees it */
const char *words_of_node(struct lesson_builder *builder, int32_t node);
const char *words_of_nodes(struct lesson_builder *builder, const GArray *nodes); /* int32_t: "A, B and C" */
const char *words_of_servers(struct lesson_builder *builder, uint64_t numbers);  /* a mask of servers or sites */
const char *words_of_server(struct lesson_builder *builder, int64_t number);
const char *words_of_zxid(struct lesson_builder *builder, int64_t zxid);                       /* "2.3" */
const char *words_of_entries(struct lesson_builder *builder, const struct catch_up *catch_up); /* "1.4 (/x = 2)" */
const char *words_of_duration(struct lesson_builder *builder, int64_t length_ns);
const char *words_of_write(struct lesson_builder *builder,
                           const struct operation_row *call); /* "x = 11", "delete /x" */
const char *words_of_brief_write(struct lesson_builder *builder,
                                 const struct operation_row *call); /* without the parents */

/* "1 of 3 servers is no majority" if too few voters run at that time; otherwise NULL. */
const char *words_of_minority(struct lesson_builder *builder, const struct timeline *timeline);

/* The rest of an outage's cause names settings, which a lecture does without. */
const char *words_of_cause(struct lesson_builder *builder, const struct outage_phase *phase);

/* Returns NULL if the client has none. */
const struct script *script_of_client(const struct lesson_builder *builder, int32_t client);

/* " The scenario ties client-1 to server-3.", or "" if each majority has a server that it may use. */
const char *words_of_tie(struct lesson_builder *builder, int32_t client);

/* ---- the topics ---- */

void tell_faults(struct lesson_builder *builder);
void tell_commit(struct lesson_builder *builder);
void tell_servers(struct lesson_builder *builder);
void tell_logs(struct lesson_builder *builder);
void tell_sessions(struct lesson_builder *builder);
void tell_requests(struct lesson_builder *builder);
void tell_applications(struct lesson_builder *builder);
void tell_headline(struct lesson_builder *builder);
void tell_labels(struct lesson_builder *builder);
void tell_envelopes(struct lesson_builder *builder);

#endif
