/* policies.h -- Choices that a correct node may make differently (docs/reference/policies.md).
 *
 * The record holds a run's first difference from each policy as three remarks (remark.h): the name, the expected
 * value and the value seen.  checker/policy.h reads them.
 */
#ifndef SIM_RECORD_POLICIES_H
#define SIM_RECORD_POLICIES_H

#include "sim/record/remark.h"

/* X(policy, name, who made the choice, the choice).  Histories and users' files hold the names, so never change one. */
#define POLICIES(X)                                                                                                    \
    X(POLICY_CLIENT_PING, "client-ping-interval", "Apache", "An idle client pings after 1/3 of its session timeout.")  \
    X(POLICY_CLIENT_READ, "client-read-timeout", "Apache",                                                             \
      "A client leaves a silent server after 2/3 of its session timeout.")                                             \
    X(POLICY_CLIENT_CONNECT, "client-connect-timeout", "Apache",                                                       \
      "A client gives each server an equal share of its session timeout.")                                             \
    X(POLICY_CLIENT_EXPIRY, "client-expiry-timeout", "Apache",                                                         \
      "From 3.9 on, a client without a server gives up after 4/3 of its session timeout.")                             \
    X(POLICY_CLIENT_BACKOFF, "client-backoff", "Apache",                                                               \
      "A client redials after 100 ms and up to 1 s of jitter, and 1 s later after a round.")                           \
    X(POLICY_CLIENT_ORDER, "client-server-order", "Apache",                                                            \
      "A client tries its servers in turn, in the same order in every round.")                                         \
    X(POLICY_CLIENT_XIDS, "client-xids", "Apache", "A client numbers the requests of a session 1, 2, 3 and so on.")    \
    X(POLICY_CLIENT_SEARCH, "read-only-search", "Apache",                                                              \
      "A read-only client asks for a better server after pauses that double, for 1 s each.")                           \
    X(POLICY_TIE_BREAK, "election-tie-break", "Apache",                                                                \
      "Of two candidates with the same epoch and zxid, the higher id wins.")                                           \
    X(POLICY_VOTE_INTERVAL, "election-vote-interval", "Apache", "A server repeats its vote after pauses that double.") \
    X(POLICY_FINALIZE_WAIT, "election-finalize-wait", "Apache",                                                        \
      "A server ends an election finalizeWait after a quorum agrees.")                                                 \
    X(POLICY_ELECTION_DIAL, "election-connect-timeout", "Apache", "A server dials a peer's election port for 5 s.")    \
    X(POLICY_QUORUM_WAIT, "leader-quorum-timeout", "Apache",                                                           \
      "A new leader waits initLimit for each quorum, or maxTimeToWaitForEpoch if in doubt.")                           \
    X(POLICY_LEADER_PING, "leader-ping-interval", "Apache", "A leader pings every learner twice a tick.")              \
    X(POLICY_LEADER_READ, "leader-read-timeout", "Apache",                                                             \
      "A leader gives a learner syncLimit to answer and to acknowledge.")                                              \
    X(POLICY_LEARNER_BACKOFF, "learner-backoff", "Apache", "A learner dials its leader five times, 100 ms apart.")     \
    X(POLICY_LEARNER_READ, "learner-read-timeout", "Apache",                                                           \
      "A learner waits initLimit for its leader, and syncLimit once it is synchronised.")                              \
    X(POLICY_SYNC_METHOD, "sync-method", "Apache",                                                                     \
      "A leader sends no snapshot to a learner that lacks fewer than commitLogCount writes.")                          \
    X(POLICY_SNAPSHOT_INTERVAL, "snapshot-interval", "Apache",                                                         \
      "A server rolls its log and takes a snapshot after snapCount / 2 to snapCount writes.")                          \
    X(POLICY_FILE_RETENTION, "file-retention", "zksim",                                                                \
      "A server keeps only snapRetainCount readable snapshots, and the logs that they need.")                          \
    X(POLICY_ANSWER_DELAY, "answer-delay", "Apache", "An idle server answers without waiting for a timer.")            \
    X(POLICY_SESSION_BOUNDS, "session-timeout-bounds", "Apache",                                                       \
      "Unless it is configured otherwise, a server grants timeouts of 2 to 20 ticks.")                                 \
    X(POLICY_SESSION_EXPIRY, "session-expiry-time", "Apache",                                                          \
      "A silent session expires at the first tick after its timeout.")                                                 \
    X(POLICY_HANDSHAKE_TIMEOUT, "handshake-timeout", "Apache",                                                         \
      "A server closes a connection without a session after 10 to 20 s.")                                              \
    X(POLICY_READ_ONLY_DELAY, "read-only-delay", "Apache",                                                             \
      "A server without a quorum serves reads after a tick, and not before 2 s.")                                      \
    X(POLICY_CONTAINER_REMOVAL, "container-removal-time", "zksim",                                                     \
      "A server removes due containers and TTL znodes at its next check, in path order.")                              \
    X(POLICY_LIST_ORDER, "list-order", "zksim",                                                                        \
      "A server lists children by name, and ephemerals and identities by age.")                                        \
    X(POLICY_REFUSAL_ERROR, "invalid-request-error", "Apache",                                                         \
      "A server refuses each kind of invalid request with a particular error code.")                                   \
    X(POLICY_STRAY_MESSAGES, "stray-messages", "zksim",                                                                \
      "A node hangs up on a well-formed message that it could also ignore.")                                           \
    X(POLICY_SITE_TIMEOUTS, "commit-timeouts", "zksim",                                                                \
      "A site waits one timeout for answers, two for an order, and `retry` while blocked.")                            \
    X(POLICY_SITE_ELECTION, "commit-tie-break", "zksim",                                                               \
      "Of the sites that ask for states, the lowest one that has not failed goes on.")                                 \
    X(POLICY_SITE_BROADCAST, "commit-broadcast", "zksim",                                                              \
      "Only the leading site sends decisions unasked, and orders only where they are needed.")

/* Longer waits extend the bounds of progress up to this. */
#define POLICY_WAIT_PERCENT_MAX 800

#define MEMBER(policy, ...) policy,
enum policy { POLICIES(MEMBER) POLICY_COUNT };
#undef MEMBER

struct policy_info {
    const char *name, *chooser, *sentence;
};

const struct policy_info *policy_info(enum policy policy);
/* Returns NULL if there is none of that name. */
const struct policy_info *policy_named(const char *name);

/* Adds the difference to the record, unless it is already in the mask `noted`. */
void policy_note(struct record *record, uint64_t *noted, enum policy policy, int64_t now_ns, const char *expected,
                 const char *seen);

static inline bool policy_note_begins(const struct record *record, guint row)
{
    const struct observation *said = &g_array_index(record->observations, struct observation_row, row).observation;
    return said->type == OBSERVE_REMARK && said->remark.about == 0 && said->remark.part == REMARK_POLICY;
}

static inline bool policy_is_noted(uint64_t noted, enum policy policy)
{
    return (noted >> policy & 1U) != 0;
}

#endif
