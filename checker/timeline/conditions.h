/* conditions.h -- What faults and elections had left of nodes and links at an instant; time only goes forward. */
#ifndef CHECKER_TIMELINE_CONDITIONS_H
#define CHECKER_TIMELINE_CONDITIONS_H

#include "checker/passes/servers/electorate.h"
#include "checker/timeline/links.h"

struct node_condition {
    const struct fault_row *end;      /* of its process; NULL: it runs */
    bool is_paused, is_slow, is_full; /* its process, its processor, its disk */
    bool has_lost_disk;               /* it got an empty one, or a backup */
    bool serves;                      /* it leads, follows or observes */
    int64_t stalled_until_ns;         /* its disk, at the latest */
    int32_t server;                   /* of a client that is connected, or else -1 */
};

struct conditions {
    const struct record *record;
    struct node_condition *nodes;
    struct links links;
    struct electorate electorate;
    bool knows_roles; /* the servers tell of elections */
    int32_t leader;   /* the one that was established last, or -1 */
    /* Why it does not lead any more; both NULL while it does. */
    const struct fault_row *leader_end;
    const struct observation_row *leader_resignation;
    const struct fault_row *upset; /* the last reset or delay, which leaves no state behind */
    guint next_fault, next_observation, next_session;
};

struct conditions *conditions_new(const struct record *record);
void conditions_free(struct conditions *conditions);

/* Applies all that happened up to and at this instant.  Returns a later one before which nothing changes, or RECORD_NEVER. */
int64_t conditions_advance(struct conditions *conditions, int64_t now_ns);

#endif
