/* guarantee_table.h -- One row for each guarantee.  `struct guarantee` in guarantee.h explains the columns.
 *
 * Verdicts are shown in this order, so a new row comes last.
 */
#ifndef CHECKER_GUARANTEE_TABLE_H
#define CHECKER_GUARANTEE_TABLE_H

/* X(id, name, kept_by, subject, audience, hooks, scope, rank, statement, source, risk) */
#define GUARANTEES(X)                                                                                                  \
    X(LINEARIZABLE_WRITES, "linearizable-writes", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                   \
      "the order of zxids explains the result of every write and read, and agrees with real time",                     \
      "ZooKeeper (ATC 2010), section 2.3; internals.mdx", NULL)                                                        \
    X(FIFO_CLIENT_ORDER, "fifo-client-order", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                       \
      "the requests of a session take effect and are answered in the order the client sent them",                      \
      "ZooKeeper (ATC 2010), section 2.3", NULL)                                                                       \
    X(WATCH_BEFORE_STATE, "watch-before-state", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                     \
      "a client gets the event for a change it watches before it sees the changed state",                              \
      "watches.mdx, ZooKeeper (ATC 2010), section 2.3", NULL)                                                          \
    X(MONOTONIC_READS, "monotonic-reads", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                           \
      "a session never sees an older state than before, even on another server",                                       \
      "consistency-guarantees.mdx, single system image", NULL)                                                         \
    X(READ_YOUR_WRITES, "read-your-writes", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                         \
      "a read sees every earlier acknowledged write of its session", "ZooKeeper (ATC 2010), section 2.3", NULL)        \
    X(WATCH_EXACTLY_ONCE, "watch-exactly-once", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                     \
      "a watch triggers at most one event, and no event arrives without a watch", "watches.mdx", NULL)                 \
    X(NO_LOST_WATCH, "no-lost-watch", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                               \
      "a client that sees a change it watches has received the event", "watches.mdx; DataTree.java setWatches", NULL)  \
    X(EPHEMERAL_LIFETIME, "ephemeral-lifetime", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                     \
      "ephemeral znodes exist until their session ends, and then all disappear together",                              \
      "ZooKeeper (ATC 2010), section 2.1", NULL)                                                                       \
    X(DURABLE_ACKNOWLEDGED_WRITES, "durable-acknowledged-writes", SERVERS, TRANSACTIONS, WRITERS, HOOK_SNAPSHOT,       \
      BUILT_IN, 0, "every later leader has every acknowledged write in its history",                                   \
      "consistency-guarantees.mdx, reliability", NULL)                                                                 \
    X(REPLICA_AGREEMENT, "replica-agreement", SERVERS, TRANSACTIONS, SERVERS, HOOK_DIGEST | HOOK_INVENTORY, BUILT_IN,  \
      1, "all servers have the same tree after the same transaction: the one that the transactions make",              \
      "DigestCalculator.java", "Clients could read different data from different servers.")                            \
    X(TOTAL_ORDER, "total-order", SERVERS, TRANSACTIONS, SERVERS, HOOK_ORDER, BUILT_IN, 3,                             \
      "all servers deliver transactions in the same order, without gaps", "Zab (DSN 2011), section III",               \
      "Clients could read different data from different servers.")                                                     \
    X(AGREEMENT, "agreement", SERVERS, TRANSACTIONS, SERVERS, HOOK_ORDER, BUILT_IN, 2,                                 \
      "of any two servers, one has delivered a prefix of what the other has; a server that serves in an epoch has "    \
      "everything committed before it",                                                                                \
      "Zab (DSN 2011), section III; ZAB 1.0, synchronisation before NEWLEADER is acknowledged",                        \
      "Clients could read different data from different servers.")                                                     \
    X(INTEGRITY, "integrity", SERVERS, TRANSACTIONS, SERVERS, HOOK_ORDER, BUILT_IN, 6,                                 \
      "servers deliver only what a leader has proposed", "Zab (DSN 2011), section III",                                \
      "Clients could read data that nobody wrote.")                                                                    \
    X(LOCAL_PRIMARY_ORDER, "local-primary-order", SERVERS, TRANSACTIONS, SERVERS, HOOK_ORDER, BUILT_IN, 4,             \
      "servers deliver a leader's proposals in the order it made them, without gaps", "Zab (DSN 2011), section III",   \
      "Clients could read different data from different servers.")                                                     \
    X(GLOBAL_PRIMARY_ORDER, "global-primary-order", SERVERS, TRANSACTIONS, SERVERS, HOOK_ORDER, BUILT_IN, 5,           \
      "no server delivers a leader's proposal after a later leader's", "Zab (DSN 2011), section III",                  \
      "Clients could read different data from different servers.")                                                     \
    X(PRIMARY_INTEGRITY, "primary-integrity", SERVERS, TRANSACTIONS, SERVERS, HOOK_ORDER, BUILT_IN, 7,                 \
      "before a leader proposes anything, it has delivered every proposal of earlier leaders that is ever delivered",  \
      "Zab (DSN 2011), section III", "Clients could be told that two conflicting writes both succeeded.")              \
    X(ONE_LEADER_PER_EPOCH, "one-leader-per-epoch", SERVERS, TRANSACTIONS, SERVERS, HOOK_ORDER, BUILT_IN, 9,           \
      "no epoch is established twice, and no two leaders have separate quorums", "ZkV3_7_0.tla, Leadership",           \
      "Clients could be told that two conflicting writes both succeeded.")                                             \
    X(COMMITTED_NEVER_TRUNCATED, "committed-never-truncated", SERVERS, TRANSACTIONS, SERVERS,                          \
      HOOK_SYNC | HOOK_SNAPSHOT, BUILT_IN, 8,                                                                          \
      "no server removes a committed transaction or is told to, and no leader lacks one",                              \
      "Remix (EuroSys 2025), committed log durability", "Clients could lose a write that had succeeded.")              \
    X(AVAILABLE_AFTER_HEAL, "available-after-heal", SERVERS, WAITS, CLIENTS, HOOK_EPOCH, ANY_QUIET, 0,                 \
      "once all faults are healed, operations finish and servers rejoin within a time limit",                          \
      "ZooKeeper (ATC 2010), section 2.3, liveness", NULL)                                                             \
    X(ATOMIC_MULTI, "atomic-multi", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                                 \
      "either all parts of a multi take effect or none do", "programming guide, transactions; ZooKeeper.java multi",   \
      NULL)                                                                                                            \
    X(SEQUENTIAL_NAMES, "sequential-names", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                         \
      "sequential znodes are numbered by how many children their parent has ever had",                                 \
      "ZooKeeper (ATC 2010), section 2.1", NULL)                                                                       \
    X(SESSION_UNIQUENESS, "session-uniqueness", SERVERS, SESSIONS, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                   \
      "no two sessions get the same id", "SessionTrackerImpl.java initializeNextSessionId", NULL)                      \
    X(BOUNDED_STALENESS, "bounded-staleness", SERVERS, ZNODES, CLIENTS, HOOK_ORDER, BUILT_IN, 0,                       \
      "servers answer only while they lead or follow, and a read after a sync sees everything its leader had "         \
      "committed",                                                                                                     \
      "consistency-guarantees.mdx, timeliness; ZooKeeper (ATC 2010), section 2.3, sync", NULL)                         \
    X(AC_AGREEMENT, "ac-agreement", APPLICATIONS, SITES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                            \
      "no two sites decide differently about the same transaction",                                                    \
      "Bernstein, Hadzilacos, Goodman (1987), section 7.3, AC1", NULL)                                                 \
    X(AC_VALIDITY, "ac-validity", APPLICATIONS, SITES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                              \
      "sites commit only if all voted yes, and abort only if a site voted no or something failed",                     \
      "Bernstein, Hadzilacos, Goodman (1987), section 7.3, AC3 and AC4", NULL)                                         \
    X(AC_STABILITY, "ac-stability", APPLICATIONS, SITES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                            \
      "a site never changes or forgets its vote or its decision",                                                      \
      "Bernstein, Hadzilacos, Goodman (1987), section 7.3, AC2", NULL)                                                 \
    X(AC_NON_BLOCKING, "ac-non-blocking", APPLICATIONS, SITES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                      \
      "running sites decide without waiting for failed ones", "Skeen, Nonblocking Commit Protocols (1981)", NULL)      \
    X(MUTUAL_EXCLUSION, "mutual-exclusion", APPLICATIONS, SESSIONS, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                 \
      "no more clients believe they hold a lock at the same time than it allows", "recipes.mdx, locks", NULL)          \
    X(FENCED_EXCLUSION, "fenced-exclusion", APPLICATIONS, SESSIONS, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                 \
      "every holder's fencing token is higher than the last, so the protected resource can refuse late holders",       \
      "Burrows, Chubby (OSDI 2006), sequencers; recipes.mdx, locks", NULL)                                             \
    X(ONE_MASTER, "one-master", APPLICATIONS, SESSIONS, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                             \
      "no two clients believe they are the leader at the same time", "recipes.mdx, leader election", NULL)             \
    X(AT_MOST_ONCE_TASK, "at-most-once-task", APPLICATIONS, ZNODES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                 \
      "no task is executed twice", "Junqueira and Reed, ZooKeeper (2013), chapter 3", NULL)                            \
    X(BARRIER_ORDER, "barrier-order", APPLICATIONS, ZNODES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                         \
      "no process enters or leaves a barrier before all are ready", "recipes.mdx, barriers and double barriers", NULL) \
    X(QUEUE_EXACTLY_ONCE, "queue-exactly-once", APPLICATIONS, ZNODES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,               \
      "every item put into a queue is taken exactly once", "recipes.mdx, queues", NULL)                                \
    X(NO_HERD, "no-herd", APPLICATIONS, ZNODES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                                     \
      "releasing a lock wakes at most one waiting client",                                                             \
      "ZooKeeper (ATC 2010), section 2.4, simple locks without herd effect", NULL)                                     \
    X(NO_ABANDONED_LOCK, "no-abandoned-lock", APPLICATIONS, WAITS, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                  \
      "while everything is up and connected, no client waits long for a lock that no client believes it holds",        \
      "recipes.mdx, recoverable errors and the GUID", NULL)                                                            \
    X(FRESH_READS, "fresh-reads", APPLICATIONS, ZNODES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                             \
      "an application never takes a state for current that was already known to be outdated when it asked",            \
      "recipes and two channels: consistency-guarantees.mdx, simultaneously consistent cross-client views", NULL)      \
    X(WHOLE_CONFIGURATION, "whole-configuration", APPLICATIONS, ZNODES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,             \
      "no client uses a mixture of two configurations", "ZooKeeper (ATC 2010), section 2.3, the ready znode", NULL)    \
    X(NO_FORGOTTEN_TASK, "no-forgotten-task", APPLICATIONS, WAITS, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                  \
      "while everything is up and connected, every submitted task is executed",                                        \
      "Junqueira and Reed, ZooKeeper (2013), chapter 3", NULL)                                                         \
    X(GROUP_MEMBERSHIP, "group-membership", APPLICATIONS, ZNODES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,                   \
      "no client sees a group member whose session has ended, and while everything is up and connected every view "    \
      "catches up with the actual members",                                                                            \
      "ZooKeeper (ATC 2010), section 2.4, group membership", NULL)                                                     \
    X(COUNTER_EXACTLY_ONCE, "counter-exactly-once", APPLICATIONS, ZNODES, CLIENTS, HOOK_EXPIRY, BUILT_IN, 0,           \
      "a counter counts every successful increment exactly once, and never one that no client requested",              \
      "Junqueira and Reed, ZooKeeper (2013), versions; recipes.mdx, recoverable errors", NULL)                         \
    X(NO_CRASH, "no-crash", USER, ZNODES, CLIENTS, HOOK_NONE, ANY, 0,                                                  \
      "no program fails or deadlocks, and no node of your own protocol crashes because of a bug in its code",          \
      "zksim.h", NULL)                                                                                                 \
    X(RULES, "rules", USER, ZNODES, CLIENTS, HOOK_NONE, ANY, 0,                                                        \
      "the scenario's `always` lines hold, and so do the bounds, events, states and answers that it expects",          \
      "the scenario", NULL)                                                                                            \
    X(SESSION_LIFETIME, "session-lifetime", SERVERS, SESSIONS, CLIENTS, HOOK_SESSION | HOOK_EXPIRY, BUILT_IN, 0,       \
      "a session lives as long as its client has a path to the leader, and not much longer",                           \
      "zookeeperProgrammers.mdx, sessions", NULL)                                                                      \
    X(DURABLE_SERVER_STATE, "durable-server-state", SERVERS, TRANSACTIONS, SERVERS,                                    \
      HOOK_EPOCH | HOOK_NEWLEADER | HOOK_SNAPSHOT | HOOK_INVENTORY | HOOK_RESTORE, BUILT_IN, 10,                       \
      "what a server acknowledges, promises or relies on is on its disk, and a crash does not take it away",           \
      "Zab (DSN 2011), section IV; ZAB 1.0",                                                                           \
      "After a crash, clients could lose a write or see one that was discarded.")                                      \
    X(STABLE_AFTER_HEAL, "stable-after-heal", SERVERS, WAITS, SERVERS, HOOK_ORDER, QUIET, 0,                           \
      "once all faults are healed, no server gives up its role and no client loses its connection without a cause",    \
      "Leader.java, Learner.java, ClientCnxn.java",                                                                    \
      "Clients could lose their connections although nothing is broken.")                                              \
    X(NO_LEAK, "no-leak", SERVERS, ZNODES, NOBODY, HOOK_INVENTORY, BUILT_IN, 0,                                        \
      "no server or client keeps memory, connections, requests or watches that nobody needs", "zksim's own accounts",  \
      NULL)                                                                                                            \
    X(SERVER_CONFORMANCE, "server-conformance", SERVERS, ZNODES, NOBODY, HOOK_EPOCH | HOOK_NEWLEADER | HOOK_SNAPSHOT,  \
      BUILT_IN, 0,                                                                                                     \
      "a server follows ZooKeeper's protocols and its own settings in what it answers, votes, reports and waits for",  \
      "Apache ZooKeeper's server; ZAB 1.0", NULL)                                                                      \
    X(CLIENT_CONFORMANCE, "client-conformance", LIBRARY, SESSIONS, NOBODY, HOOK_NONE, BUILT_IN, 0,                     \
      "a client library keeps its session and its watches, and informs its application",                               \
      "ClientCnxn.java, ZKWatchManager.java", NULL)                                                                    \
    X(RECIPE_CONFORMANCE, "recipe-conformance", APPLICATIONS, ZNODES, NOBODY, HOOK_EXPIRY, BUILT_IN, 0,                \
      "an application takes the steps of its recipe, reports what its replies show, and does not stop half way",       \
      "recipes.mdx", NULL)                                                                                             \
    X(AC_CONFORMANCE, "ac-conformance", APPLICATIONS, SITES, NOBODY, HOOK_EXPIRY, BUILT_IN, 0,                         \
      "a site answers, waits and decides as its commit protocol prescribes",                                           \
      "Bernstein, Hadzilacos, Goodman (1987), sections 7.4 and 7.5", NULL)                                             \
    X(QUORUM_AVAILABLE, "quorum-available", SERVERS, WAITS, CLIENTS, HOOK_NEWLEADER | HOOK_SYNC | HOOK_STALL,          \
      BUILT_IN, 0,                                                                                                     \
      "a quorum that is up and connected elects a leader and answers the clients that reach it, within a time limit",  \
      "ZooKeeper (ATC 2010), section 2.3, liveness", "Clients could wait in vain although enough servers work.")

#endif
