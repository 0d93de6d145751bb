/* measuring.h -- What the files share that take the measures of a run (measures.h). */
#ifndef CHECKER_MEASURES_MEASURING_H
#define CHECKER_MEASURES_MEASURING_H

#include "checker/measures/measures.h"
#include "checker/timeline/downtime.h"

struct counted {
    int64_t time_ns; /* first, for order_int64() */
    int32_t node;
    int64_t operation;
};

struct measuring {
    const struct record *record;
    struct period period;
    bool has_users;    /* of an own protocol */
    GArray *downtimes; /* of what the clients ask, with the times in doubt */
    GArray *queued;    /* struct queued_call */
    struct measurement *all;
    enum measure listed;
    GArray *list; /* NULL, or it gets a struct counted for each thing that `listed` counts */
};

static inline void measuring_list(struct measuring *self, enum measure measure, struct counted counted)
{
    if (self->list != NULL && measure == self->listed) {
        g_array_append_val(self->list, counted);
    }
}

static inline void measuring_set(struct measuring *self, enum measure measure, double value)
{
    self->all[measure].value = value;
}

/* measures_elections.c: the times of elections, and the leaders. */
void measure_elections(struct measuring *self, bool has_servers);

/* measures_waits.c: outages and the longest waits.  Also notes how high the latencies could have been. */
void measure_waits(struct measuring *self);

#endif
