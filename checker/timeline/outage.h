/* outage.h -- The longest time in which clients asked and nobody was answered.
 *
 * A client asks from its application's call until the answer or the loss, also while it has no connection.  A short pause between two
 * lost requests does not end an outage.  Of a protocol of one's own, its users' requests count, not what its nodes ask of ZooKeeper.
 * A request that it refuses, or answers with "maybe", counts as lost.
 */
#ifndef CHECKER_TIMELINE_OUTAGE_H
#define CHECKER_TIMELINE_OUTAGE_H

#include "sim/record/record.h"
#include "sim/syntax/expected.h"

#define OUTAGE_RETRY_NS INT64_C(250000000)   /* who asks again so soon after a loss has never stopped asking */
#define OUTAGE_NOTICED_NS INT64_C(100000000) /* a shorter wait is no outage; without a fault it has to be long */
#define OUTAGE_LONG_NS INT64_C(1000000000)   /* a shorter wait may just be due to a slow network */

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

/* Who asked and when, and when somebody was answered. */
struct demand {
    const struct record *record;
    bool is_of_writes;
    struct period period;
    bool is_of_users;
    GArray *waits;   /* struct client_wait, by from_ns */
    GArray *answers; /* int64_t, ascending */
};

void demand_init(struct demand *demand, const struct record *record, bool is_of_writes, struct period period);
void demand_clear(struct demand *demand);

/* Fills the times of its longest wait.  `longest` begins without a length. */
void demand_longest_outage(const struct demand *demand, struct outage *longest);

/* Its length, or 0 if that is below OUTAGE_NOTICED_NS. */
int64_t outage_noticed_ns(const struct outage *outage);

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

/* The longest outage if only writes and their answers count; 0 if it is shorter than 100 ms. */
int64_t outage_of_writes_ns(const struct record *record);

/* Whether the operation is a write that succeeded. */
bool outage_is_ended_by_write(const struct operation_row *row);

#endif
