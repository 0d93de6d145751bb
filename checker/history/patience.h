/* patience.h -- How long servers need to find a leader and to follow it, by their own settings (OBSERVE_PATIENCE).
 *
 * Right after everything was healed, only the run's own bound counts.  TCP tries a blocked way again after a pause, which may be as long as the
 * way was blocked.  Five seconds later it has done so, and nobody waits for anybody who is gone.  An election that begins then takes
 *
 *     2 x finalizeWait      a better vote may come in the last moment
 *     notifyMin per voter   a vote that somebody heard while he still had a leader is told again
 *     0.5 s                 who first hears of the old leader dials him five times
 *     3 x notifyMax         and by then the others ask only so often
 *     20 slow messages      for votes, connections, discovery and synchronisation
 *     1 s                   for disks and processors
 */
#ifndef CHECKER_HISTORY_PATIENCE_H
#define CHECKER_HISTORY_PATIENCE_H

#include "checker/history/history.h"

/* OBSERVE_PACE; zeros: they did not say. */
struct server_pace {
    int64_t tick_ns;
    /* Until then a server had more to do than its processor could (requestTime and the like) or more to send than its network card
     * (cardOctets), and some time later others may still suffer from that: pings, acknowledgements and the news that somebody has gone wait behind
     * all that came before.  So they do in Apache, whose leader then gives the follower up (LearnerHandler.ping, SyncLimitCheck). */
    int64_t behind_until_ns;
};

struct server_pace pace_of(const struct history *history);

/* The bounds of progress follow Apache's back-offs.  If the run shows longer ones, they grow to these percentages. */
struct backoff_factors {
    int64_t client, server;
};

struct backoff_factors backoff_factors_of(const struct history *history);

/* Returns the time that an election may take, or RECORD_NEVER if the servers did not report their settings. */
int64_t patience_of(const struct history *history);

/* Returns that time for an election in which two servers elected themselves.  The one without a quorum waits for
 * initLimit, and so do its learners (FastLeaderElection.lookForLeader, Leader.getEpochToPropose). */
int64_t patience_of_crossed(const struct history *history);

/* Returns the limit for a server that began to look at `from_ns`.  Until the network has healed, that is the run's
 * `bound_ns`. */
int64_t patience_limit_ns(int64_t patience_ns, int64_t bound_ns, const struct history *history, int64_t from_ns);

/* Returns the time in the quiet phase during which a voter had a better vote than another of its round, and was not yet
 * due to repeat it. */
int64_t late_votes_ns(const struct history *history);

#endif
