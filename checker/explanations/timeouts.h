/* timeouts.h -- The timeouts of ZooKeeper's servers that expired, each with the setting that an operator can change. */
#ifndef CHECKER_EXPLANATIONS_TIMEOUTS_H
#define CHECKER_EXPLANATIONS_TIMEOUTS_H

#include "sim/record/record.h"

#define TIMEOUT_OF_INIT_LIMIT "initLimit x tickTime"

struct timeout {
    const char *setting; /* such as "syncLimit x tickTime"; NULL: there is none */
    int64_t limit_ns;    /* 0 if servers may differ in it */
};

/* A server gives up its role, because it has waited for others in vain. */
struct expiry {
    struct timeout timeout;
    int64_t from_ns;
    const struct observation_row *said;
};

/* Returns a new array of those whose wait overlaps that time, in the order in which the waits began. */
GArray *expiries_between(const struct record *record, int64_t from_ns, int64_t until_ns);

/* "syncLimit x tickTime = 10 s", in a new string. */
char *timeout_words(struct timeout timeout);

#endif
