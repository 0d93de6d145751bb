/* outage.h -- The longest time in which clients asked and nobody was answered, and why.
 *
 * A client asks from its application's call until the answer or the loss, also while it has no connection.  A short pause between two
 * lost requests does not end an outage.  Of a protocol of one's own, its users' requests count, not what its nodes ask of ZooKeeper.
 * A request that it refuses, or answers with "maybe", counts as lost.
 */
#ifndef CHECKER_TIMELINE_OUTAGE_H
#define CHECKER_TIMELINE_OUTAGE_H

#include "sim/record/record.h"
#include "sim/syntax/expected.h"

#define OUTAGE_RETRY_NS INT64_C(250000000) /* who asks again so soon after a loss has never stopped asking */
#define OUTAGE_LONG_NS INT64_C(1000000000) /* a shorter wait may just be due to a slow network */

/* A time in which a client asked. */
struct client_wait {
    int64_t from_ns, until_ns;
    int32_t client;
    bool is_lost;   /* or refused; the wait of a process that has ended is just over */
    bool has_reply; /* of a plug-in, which may be a refusal or a "maybe" */
    bool is_queued; /* its end is no answer */
};

struct outage {
    int64_t from_ns, until_ns;
    int64_t waited_ns;   /* the sum of all waits, however short */
    int64_t total_ns;    /* of all outages of the run */
    bool has_ended;      /* an answer came at its end or later */
    bool is_of_users;    /* of a protocol of one's own */
    bool has_refusals;   /* users were refused, or told "maybe" */
    bool *asks;          /* by node: it asked during the outage */
    bool *is_user;       /* by node: it asked at some time */
    const GArray *waits; /* struct client_wait of the whole run, by from_ns; or NULL */
    bool is_of_writes;
    GArray *long_ones; /* if not NULL, it gets a struct downtime for each outage of OUTAGE_LONG_NS or more */
};

/* "longest outage: ...", as one line without a newline, in a new string. */
char *outage_text(const struct record *record);

/* The same, but without the causes if the outage lies within `told`, whose causes the reader has.  The length is
 * the longest of outage_lengths(). */
char *outage_text_beside(const struct record *record, struct period told, int64_t *length_ns);

/* "writes stopped for ...", in the same form; NULL if they did not.  The length is outage_of_writes_ns(). */
char *outage_of_writes_text(const struct record *record, int64_t *length_ns);

/* Fills the times of the longest wait within the period, however short it is.  False if nobody waited then. */
bool outage_within(const struct record *record, bool is_of_writes, struct period period, struct outage *outage);

/* The same if one more client had asked during each struct downtime. */
bool outage_with_downtimes(const struct record *record, bool is_of_writes, struct period period,
                           const GArray *downtimes, struct outage *outage);

/* Returns a new array with a struct downtime for each long outage of the run. */
GArray *outages_long(const struct record *record, bool is_of_writes);

/* Whether a summary reports a wait of this length. */
bool outage_is_noticed(const struct record *record, int64_t length_ns);

/* Its times alone, however short it is; both 0 if nobody waited. */
void outage_times(const struct record *record, int64_t *from_ns, int64_t *until_ns);

/* How long the outage of outage_text() is, and how long all waits of 100 ms or more are together. */
void outage_lengths(const struct record *record, int64_t *longest_ns, int64_t *total_ns);

/* The longest outage if only writes and their answers count; 0 if it is shorter than 100 ms. */
int64_t outage_of_writes_ns(const struct record *record);

/* Whether the operation is a write that succeeded. */
bool outage_is_ended_by_write(const struct operation_row *row);

/* The member "longest_outage". */
void outage_json(GString *out, const struct record *record);

#endif
