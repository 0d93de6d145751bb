/* obstacle.h -- What keeps the clients of an outage from being answered at one instant.
 *
 * The first of these that applies:
 * - no quorum is up, loaded, awake, connected or able to write, or the clients reach none of it;
 * - TCP's backoff keeps learners from their leader; the leader is out of reach, or there is none;
 * - each client's own server is down, paused or cut off;
 * - a blackhole has silenced the connections of the leader or of the clients, or lost packets hold up the leader's;
 * - the clients are paused, lost packets hold up their requests, or they are refused for having seen a later zxid.
 *
 * What only may delay an answer, such as a slow link, is no obstacle.  Nor is a lost majority of one's own protocol,
 * whose quorums are not known.
 */
#ifndef CHECKER_EXPLANATIONS_OBSTACLE_H
#define CHECKER_EXPLANATIONS_OBSTACLE_H

#include "checker/explanations/timeouts.h"
#include "checker/timeline/outage.h"
#include "checker/timeline/timeline.h"

/* The part of a text that says why a server had ended itself. */
struct exit_quote {
    gsize at, length;
};

struct obstacle {
    const char *name; /* NULL: nothing is in the way */
    GString *text;
    GArray *nodes;          /* guint: those that the text blames */
    struct timeout timeout; /* that the text names */
    struct exit_quote quote;
    gsize first_clause; /* its length in the text, if others follow; else 0 */
};

/* `running` has the struct expiry of each wait that goes on at that instant. */
struct obstacle obstacle_at(const struct timeline *timeline, const struct outage *outage, const GArray *running,
                            int64_t now_ns);
void obstacle_clear(struct obstacle *obstacle);

/* Returns the text in a new string, without its quote if `told` has that already.  Otherwise `told` gets it. */
char *obstacle_text_once(const char *text, struct exit_quote quote, GString *told);

#endif
