/* misstep.h -- The rules that a client, a server or a site of an atomic commit can be seen to break in a single step (OBSERVE_MISSTEP, sim/step_checks/). */
#ifndef SIM_RECORD_MISSTEP_H
#define SIM_RECORD_MISSTEP_H

/* X(misstep, what is allowed).  Histories store these numbers: a new one comes last, and none ever changes. */
#define MISSTEPS(X)                                                                                                    \
    X(MISSTEP_TIMER, "a client pings after 1/3 of its timeout, hangs up after 2/3, expires after 4/3, and gives each " \
                     "server its share")                                                                               \
    X(MISSTEP_PAUSE,                                                                                                   \
      "a client pauses for 100 ms between two servers, a second more after all, and up to a second more by chance")    \
    X(MISSTEP_TURN, "a client tries one server after the other")                                                       \
    X(MISSTEP_GREETING, "a client greets a server with the id and the password of its session, or with none")          \
    X(MISSTEP_NEWS,                                                                                                    \
      "a client tells its application of each connection that comes or goes, with the session and its timeout")        \
    X(MISSTEP_XID, "a client numbers the requests of a session from 1")                                                \
    X(MISSTEP_UNANSWERED, "a client that loses its connection answers all requests")                                   \
    X(MISSTEP_MEMORY, "a client whose session is over has no more memory than at its start")                           \
    X(MISSTEP_PROBE, "a read-only client asks for a better server after pauses that double, gives it a second, and "   \
                     "moves to one that says rw")                                                                      \
    X(MISSTEP_REPLY, "a site answers each question, order and request for its vote, and takes each decision")          \
    X(MISSTEP_TRUTH, "a site says in which state it is, whether it has failed, and on whom it is blocked")             \
    X(MISSTEP_PATIENCE, "a site waits one timeout for answers, two for an order, and `retry` while it is blocked")     \
    X(MISSTEP_CONCLUSION,                                                                                              \
      "a site goes on as soon as votes, states, acknowledgements or silence allow, in the way of its protocol")        \
    X(MISSTEP_TELLING, "a site that leads, and no other, tells the others its orders and its decision")                \
    X(MISSTEP_ELECTION, "of the sites that ask for states, the lowest one that has not failed goes on")                \
    X(MISSTEP_VOTING,                                                                                                  \
      "a server votes again after pauses that double, ends an election after finalizeWait, and dials for 5 s")         \
    X(MISSTEP_GATHERING,                                                                                               \
      "a new leader waits for each quorum for initLimit, and has no doubts for maxTimeToWaitForEpoch")                 \
    X(MISSTEP_LEADING,                                                                                                 \
      "a leader pings each learner twice a tick, and gives it syncLimit to answer and to acknowledge")                 \
    X(MISSTEP_JOINING,                                                                                                 \
      "a learner dials five times, 100 ms apart, and waits for initLimit, and for syncLimit once it is synchronised")  \
    X(MISSTEP_MEANS,                                                                                                   \
      "a leader sends a learner what it lacks of the last commitLogCount transactions, and no snapshot")               \
    X(MISSTEP_CREDULITY,                                                                                               \
      "it refuses a message or a log that makes no sense; this one was only tried, and is not in the run")             \
    X(MISSTEP_WATCHES,                                                                                                 \
      "a client holds a watch from its answer until it fires or is removed, and tells of those that it removes")

#define MEMBER(misstep, ...) misstep,
enum misstep { MISSTEP_NONE, MISSTEPS(MEMBER) MISSTEP_COUNT };
#undef MEMBER

/* Of a known one. */
static inline const char *misstep_rule(enum misstep misstep)
{
#define RULE(misstep, rule) rule,
    static const char *const rules[] = {"", MISSTEPS(RULE)};
#undef RULE
    return rules[misstep];
}

#endif
