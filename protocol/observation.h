/* observation.h -- What a node says about itself, only to be recorded and checked: an enum and integers, never text.
 */
#ifndef PROTOCOL_OBSERVATION_H
#define PROTOCOL_OBSERVATION_H

#include "protocol/base/types.h"

/* X(observation, name, values, member, fields).  `values` tells users what its values are, separated by ", "; the rest
 * are 0.  Code reads them as `member.field`.
 * Histories store the numbers of this file: a new row comes last, and no row or field ever moves. */
#define OBSERVATIONS(X)                                                                                                \
    /* the life of a server */                                                                                         \
    /* the tree digest is that at the last zxid */                                                                     \
    X(OBSERVE_RECOVERED, "recovered", "last zxid, accepted epoch, current epoch, tree digest", recovered,              \
      (zxid, accepted_epoch, current_epoch, tree_digest))                                                              \
    X(OBSERVE_REFUSED, "refused", "exit reason", refused, (reason)) /* the disk cannot be served from */               \
    /* a limit of ours was reached; verdicts become unknown */                                                         \
    X(OBSERVE_CAPACITY, "capacity", "bytes of memory used", capacity, (bytes))                                         \
    /* election */                                                                                                     \
    X(OBSERVE_LOOKING, "looking", "round, proposed leader, its zxid, its epoch, own last zxid", looking,               \
      (round, leader, zxid, epoch, own_zxid))                                                                          \
    /* for whom it voted */                                                                                            \
    X(OBSERVE_ELECTED, "elected", "round, leader, its zxid, its epoch", elected, (round, leader, zxid, epoch))         \
    /* discovery and synchronisation */                                                                                \
    X(OBSERVE_EPOCH_ACCEPTED, "epoch-accepted", "epoch", epoch_accepted, (epoch)) /* acceptedEpoch is durable */       \
    X(OBSERVE_EPOCH_CURRENT, "epoch-current", "epoch", epoch_current, (epoch))    /* currentEpoch is durable */        \
    /* quorum packet type: DIFF, TRUNC, SNAP */                                                                        \
    X(OBSERVE_SYNC_SENT, "sync-sent", "learner, packet type, its zxid, last zxid of the learner", sync_sent,           \
      (learner, method, zxid, learner_zxid))                                                                           \
    X(OBSERVE_SYNC_RECEIVED, "sync-received", "leader, packet type, its zxid, own last zxid before", sync_received,    \
      (leader, method, zxid, own_zxid))                                                                                \
    /* this learner sent its ACK of NEWLEADER */                                                                       \
    X(OBSERVE_NEWLEADER_ACKED, "newleader-acked", "epoch", newleader_acked, (epoch))                                   \
    /* a leader has its quorum of NEWLEADER acks and serves */                                                         \
    X(OBSERVE_ESTABLISHED, "established", "epoch, zxid", established, (epoch, zxid))                                   \
    /* a learner got UPTODATE and serves */                                                                            \
    X(OBSERVE_FOLLOWING, "following", "epoch, leader, last zxid, 1 for an observer, tree digest, queued zxid",         \
      following, (epoch, leader, zxid, is_observer, tree_digest, queued_zxid))                                         \
    /* a leader or learner stops and looks again */                                                                    \
    X(OBSERVE_STEPPED_DOWN, "stepped-down", "epoch, step-down reason", stepped_down, (epoch, reason))                  \
    /* broadcast */                                                                                                    \
    X(OBSERVE_PROPOSED, "proposed",                                                                                    \
      "zxid, session, cxid, transaction type, digest of the bytes, 1 for a multi that failed", proposed,               \
      (zxid, session, cxid, type, digest, has_failed))                                                                 \
    /* durable up to here; if is_unforced is 1, only written */                                                        \
    X(OBSERVE_LOGGED, "logged", "zxid", logged, (zxid, is_unforced))                                                   \
    X(OBSERVE_COMMITTED, "committed", "zxid, acks", committed, (zxid, acks)) /* the leader decided */                  \
    /* the tree digest is that after it */                                                                             \
    X(OBSERVE_DELIVERED, "delivered", "zxid, session, cxid, transaction type, digest of the bytes, tree digest",       \
      delivered, (zxid, session, cxid, type, digest, tree_digest))                                                     \
    X(OBSERVE_TRUNCATED, "truncated", "last zxid kept, last zxid before the truncation", truncated,                    \
      (zxid, zxid_before))                                                                                             \
    /* the state was replaced by the leader's; digest 0: not told, for the leader may have gone on while it sent it */ \
    X(OBSERVE_SNAPSHOT_LOADED, "snapshot-loaded", "zxid, tree digest", snapshot_loaded, (zxid, tree_digest))           \
    /* a snapshot file is complete; if is_unforced is 1, only written */                                               \
    X(OBSERVE_SNAPSHOT_TAKEN, "snapshot-taken", "zxid", snapshot_taken, (zxid, is_unforced))                           \
    /* sessions, at the server that decides */                                                                         \
    /* tracked by this leader from now on */                                                                           \
    X(OBSERVE_SESSION_OPENED, "session-opened", "session, timeout in ms", session_opened, (session, timeout_ms))       \
    /* the leader's clock decided */                                                                                   \
    X(OBSERVE_SESSION_EXPIRED, "session-expired", "session", session_expired, (session))                               \
    /* a server answered a handshake */                                                                                \
    X(OBSERVE_SESSION_ATTACHED, "session-attached", "session, connection, 1 if resumed", session_attached,             \
      (session, connection, is_resumed))                                                                               \
    /* a request was refused because the session lives elsewhere */                                                    \
    X(OBSERVE_SESSION_MOVED, "session-moved", "session", session_moved, (session))                                     \
    /* no correct server says so; reserved for flaws that do */                                                        \
    X(OBSERVE_WATCH_LOST, "watch-lost", "", watch_lost, (none))                                                        \
    /* atomic commit; sites are numbered from 1, sets of sites are masks: bit k is site k */                           \
    /* the coordinator begins */                                                                                       \
    X(OBSERVE_COMMIT_PROPOSED, "transaction-proposed", "transaction, site, mask of all sites", commit_proposed,        \
      (transaction, site, sites))                                                                                      \
    X(OBSERVE_COMMIT_VOTED, "voted", "transaction, site, 1 yes or 0 no", commit_voted, (transaction, site, is_yes))    \
    /* prepared to commit, durably */                                                                                  \
    X(OBSERVE_COMMIT_PRECOMMITTED, "precommitted", "transaction, site", commit_precommitted, (transaction, site))      \
    /* prepared to abort, durably (quorum-based termination) */                                                        \
    X(OBSERVE_COMMIT_PREABORTED, "preaborted", "transaction, site", commit_preaborted, (transaction, site))            \
    /* durable and final */                                                                                            \
    X(OBSERVE_COMMIT_DECIDED, "decided", "transaction, site, 1 commit or 0 abort", commit_decided,                     \
      (transaction, site, is_commit))                                                                                  \
    /* it cannot decide without them */                                                                                \
    X(OBSERVE_COMMIT_BLOCKED, "blocked", "transaction, site, mask of the sites it waits for, its state",               \
      commit_blocked, (transaction, site, awaited, state))                                                             \
    X(OBSERVE_COMMIT_UNBLOCKED, "unblocked", "transaction, site, mask of the sites it had waited for",                 \
      commit_unblocked, (transaction, site, awaited))                                                                  \
    /* what its log says after a crash */                                                                              \
    X(OBSERVE_COMMIT_RECOVERED, "transaction-recovered", "transaction, site, state", commit_recovered,                 \
      (transaction, site, state))                                                                                      \
    /* recipes and applications on clients; the group is that of the clients that run it together */                   \
    /* a client believes to hold a lock, which so many may hold at once (0: any number of readers) */                  \
    X(OBSERVE_ACQUIRED, "acquired", "group, fencing token, limit", acquired, (group, token, limit))                    \
    X(OBSERVE_RELEASED, "released", "group, fencing token", released, (group, token)) /* and does not any more */      \
    /* a client wants to hold or to lead, and goes on wanting until it does */                                         \
    X(OBSERVE_WAITING, "waiting", "group", waiting, (group))                                                           \
    /* a holder uses what the lock protects */                                                                         \
    X(OBSERVE_ACCESSED, "accessed", "group, fencing token", accessed, (group, token))                                  \
    /* a client believes to be the leader (the master, the primary) */                                                 \
    X(OBSERVE_LEADING, "leading", "group, token", leading, (group, token))                                             \
    X(OBSERVE_RESIGNED, "resigned", "group, token", resigned, (group, token)) /* and does not any more */              \
    /* a watch of a waiter fired because somebody released */                                                          \
    X(OBSERVE_NOTIFIED, "notified", "group", notified, (group))                                                        \
    X(OBSERVE_TASK_EXECUTED, "task-executed", "group, task", task_executed, (group, task)) /* a worker has done it */  \
    /* ready to enter */                                                                                               \
    X(OBSERVE_BARRIER_ARRIVED, "barrier-arrived", "group, round, processes", barrier_arrived,                          \
      (group, round, processes))                                                                                       \
    /* let in */                                                                                                       \
    X(OBSERVE_BARRIER_ENTERED, "barrier-entered", "group, round, processes", barrier_entered,                          \
      (group, round, processes))                                                                                       \
    /* ready to leave */                                                                                               \
    X(OBSERVE_BARRIER_LEAVING, "barrier-leaving", "group, round, processes", barrier_leaving,                          \
      (group, round, processes))                                                                                       \
    /* let out */                                                                                                      \
    X(OBSERVE_BARRIER_LEFT, "barrier-left", "group, round, processes", barrier_left, (group, round, processes))        \
    /* a producer knows that it is in the queue */                                                                     \
    X(OBSERVE_ITEM_PUT, "item-put", "group, item", item_put, (group, item))                                            \
    X(OBSERVE_ITEM_TAKEN, "item-taken", "group, item", item_taken, (group, item)) /* a consumer has it */              \
    X(OBSERVE_QUEUE_EMPTY, "queue-empty", "group", queue_empty, (group))          /* a consumer found nothing */       \
    /* a writer knows that it took effect */                                                                           \
    X(OBSERVE_WROTE, "wrote", "group, register, version", wrote, (group, number, version))                             \
    X(OBSERVE_READ_BEGUN, "read-begun", "group, register", read_begun, (group, number)) /* a reader asks */            \
    /* and takes this for the present state */                                                                         \
    X(OBSERVE_READ_DONE, "read-done", "group, register, version", read_done, (group, number, version))                 \
    /* a process acts on it; versions of its parts */                                                                  \
    X(OBSERVE_CONFIGURATION_USED, "configuration-used", "group, lowest version, highest version", configuration_used,  \
      (group, lowest, highest))                                                                                        \
    /* it is there, to be executed */                                                                                  \
    X(OBSERVE_TASK_SUBMITTED, "task-submitted", "group, task", task_submitted, (group, task))                          \
    /* a client believes to be a member */                                                                             \
    X(OBSERVE_GROUP_JOINED, "group-joined", "group, member", group_joined, (group, member))                            \
    X(OBSERVE_GROUP_LEFT, "group-left", "group, member", group_left, (group, member)) /* and does not any more */      \
    /* what a member takes the group for, as of then; bit k is member k */                                             \
    X(OBSERVE_GROUP_VIEWED, "group-viewed", "group, mask of members, zxid", group_viewed, (group, members, zxid))      \
    /* a client is about to add one to the counter */                                                                  \
    X(OBSERVE_INCREMENT_BEGUN, "increment-begun", "group", increment_begun, (group))                                   \
    /* and knows that it did, and made it this */                                                                      \
    X(OBSERVE_INCREMENTED, "incremented", "group, value", incremented, (group, count))                                 \
    /* what a client finds there */                                                                                    \
    X(OBSERVE_COUNTER_READ, "counter-read", "group, value", counter_read, (group, count))                              \
    /* servers, again */                                                                                               \
    /* the leader's own deleteContainer; the hash is hash_octets(HASH_START, path) */                                  \
    X(OBSERVE_SWEPT, "swept", "zxid, path hash", swept, (zxid, path_hash))                                             \
    /* the configuration in force; so many OBSERVE_SEAT follow, 0 where a majority decides */                          \
    X(OBSERVE_MEMBERSHIP, "membership", "version, voters (mask), voters, observers (mask), seats", membership,         \
      (version, voters, voter_count, observers, seats))                                                                \
    /* of a configuration with groups */                                                                               \
    X(OBSERVE_SEAT, "seat", "version, server, group, weight", seat, (version, server, group, weight))                  \
    /* a standalone server leads nobody and serves, from what its log holds */                                         \
    X(OBSERVE_SERVES_ALONE, "serves-alone", "zxid", serves_alone, (zxid))                                              \
    /* the first one since this server loaded its tree; the server goes on */                                          \
    X(OBSERVE_DIGEST_MISMATCH, "digest-mismatch", "zxid, digest that goes with it, digest of the server's tree",       \
      digest_mismatch, (zxid, digest, tree_digest))                                                                    \
    /* this server is not simulated: all that is known of it is what passes */                                         \
    X(OBSERVE_FOREIGN, "foreign", "", foreign, (none))                                                                 \
    /* a leader synchronised a learner with transactions that only its log on disk had */                              \
    X(OBSERVE_LOG_SENT, "log-sent", "learner, last zxid before them, last of them", log_sent,                          \
      (learner, zxid_before, zxid))                                                                                    \
    /* a client opened a session that only this server knows */                                                        \
    X(OBSERVE_SESSION_LOCAL, "session-local", "session", session_local, (session))                                     \
    /* what a server that serves holds when the run ends (inventory.h) */                                              \
    X(OBSERVE_INVENTORY, "inventory", "zxid, znodes, their sum, sessions, their sum, watches", inventory,              \
      (zxid, znodes, znode_sum, sessions, session_sum, watches))                                                       \
    X(OBSERVE_QUOTAS, "quotas", "zxid, 1 if enforced, sum of their statistics, 1 if ACLs are enforced", quotas,        \
      (zxid, is_enforced, sum, has_acls))                                                                              \
    /* what can wake the recipe on a client when the run ends */                                                       \
    X(OBSERVE_AWAITS, "awaits", "group, answers, timers, watches, 1 if its work is done", awaits,                      \
      (group, answers, timers, watches, is_done))                                                                      \
    /* what a server that serves has of clients when the run ends; held: it reads only after an answer */              \
    X(OBSERVE_SERVED, "served", "connections, requests, held without a request", served,                               \
      (connections, requests, held))                                                                                   \
    /* what such a server says in the four-letter words srvr and mntr; without what is below /zookeeper */             \
    X(OBSERVE_TREE_SIZE, "tree-size", "zxid, znodes, ephemerals, bytes", tree_size, (zxid, znodes, ephemerals, bytes)) \
    /* since it serves; carried: by the network */                                                                     \
    X(OBSERVE_TRAFFIC, "traffic", "packets received, sent, carried to it, carried from it, times unread", traffic,     \
      (received, sent, carried_to, carried_from, unread))                                                              \
    X(OBSERVE_LATENCY, "latency", "lowest in ms, mean, highest, ms since it serves", latency,                          \
      (lowest_ms, mean_ms, highest_ms, uptime_ms))                                                                     \
    /* what such a server waits for by its settings, and a slow message of the network; all in ms */                   \
    X(OBSERVE_PATIENCE, "patience", "notifyMin, notifyMax, finalizeWait, initLimit, syncLimit, slow message",          \
      patience, (notify_min_ms, notify_max_ms, finalize_wait_ms, init_limit_ms, sync_limit_ms, slow_message_ms))       \
    /* the world noticed that it looks for a leader and did not answer one that does so in an earlier round */         \
    X(OBSERVE_IGNORED, "ignored", "server, own round", ignored, (server, round))                                       \
    /* memory that such a server still has when it has dropped everything it knows of */                               \
    X(OBSERVE_LEFTOVER, "leftover", "bytes", leftover, (bytes))                                                        \
    /* of every server that runs then; behind: one of the ensemble had not rested for two seconds */                   \
    X(OBSERVE_PACE, "pace", "tick in ms, time in ns until which somebody was behind", pace,                            \
      (tick_ms, behind_until_ns))                                                                                      \
    /* requests since it serves, at once: all that it worked on, those of one client, and when a client had to wait */ \
    X(OBSERVE_THROTTLED, "throttled",                                                                                  \
      "globalOutstandingLimit, requestThrottleLimit, most at work, most of a client, fewest when one waited",          \
      throttled, (outstanding_limit, throttle_limit, most, most_of_one, when_held))                                    \
    /* which four-letter words it answered (words.h; sets); the mode is that of srvr, the access that of isro */       \
    X(OBSERVE_WORDS, "words", "allowed, answered, refused, not now, mode, access", words,                              \
      (allowed, answered, refused, deferred, mode, access))                                                            \
    /* which ZooKeeper such a server behaves like */                                                                   \
    X(OBSERVE_RELEASE, "release", "8: 3.8, 9: 3.9, 1 if znodes may have a time to live", release, (minor, has_ttl))    \
    /* the world noticed that a crash would take the configuration in force from a server, which writes none */        \
    X(OBSERVE_CONFIG_UNSAVED, "config-unsaved", "version, newest on its disk", config_unsaved,                         \
      (version, disk_version))                                                                                         \
    /* in the end, of a client that follows a recipe: what the scenario made of it (sim/record/recipe_kind.h) */       \
    X(OBSERVE_RECIPE, "recipe", "group, kind, variant, place, clients, depth of its root", recipe,                     \
      (group, kind, variant, place, clients, depth))                                                                   \
    X(OBSERVE_RECIPE_PACE, "recipe-pace", "hold in ns, think in ns, delay in ns, size, rounds, read in ppm",           \
      recipe_pace, (hold_ns, think_ns, delay_ns, size, rounds, read_ppm))                                              \
    /* a node failed a step check (sim/record/step_check.h) */                                                         \
    X(OBSERVE_MISSTEP, "misstep", "rule", misstep, (rule))                                                             \
    /* an assertion of the conformance tests (sim/record/assertion.h): its first failing case, or its last */          \
    X(OBSERVE_VISITED, "visited", "assertion, cases, case, expected, seen", visited,                                   \
      (assertion, cases, which, expected, seen))                                                                       \
    /* the world noticed that it asks again, although it heard a leader and these servers say that they follow it */   \
    X(OBSERVE_UNCONVINCED, "unconvinced", "leader, servers (mask)", unconvinced, (leader, servers))                    \
    /* the world read the disk of a learner that acknowledged something; -1: the server could not start from it */     \
    X(OBSERVE_DISK_DIFFERS, "disk-differs", "last zxid, that of its disk, tree digest, that of its disk",              \
      disk_differs, (zxid, disk_zxid, tree_digest, disk_digest))                                                       \
    /* the world noticed that it began a snapshot with the name of a transaction that it had not delivered */          \
    X(OBSERVE_SNAPSHOT_EARLY, "snapshot-early", "zxid, last one delivered", snapshot_early, (zxid, delivered))         \
    /* the world noticed that a client told a server of an older state than its application had seen */                \
    X(OBSERVE_UNDERSTATED, "understated", "zxid seen, zxid told", understated, (seen, told))                           \
    /* the world noticed that a server went on with the handshake of a client that had seen more */                    \
    X(OBSERVE_ADMITTED, "admitted", "zxid seen, last one delivered", admitted, (seen, delivered))                      \
    /* the run's settings, and what its network and disks take, all in ms (sim/run/reach.h) */                         \
    X(OBSERVE_TIMEOUTS, "timeouts", "tickTime, initLimit, syncLimit, notifyMin, notifyMax, finalizeWait", timeouts,    \
      (tick_ms, init_limit_ms, sync_limit_ms, notify_min_ms, notify_max_ms, finalize_wait_ms))                         \
    X(OBSERVE_DELAYS, "delays", "usual message, slow message, slow write, connectTimeout, shortest session, longest",  \
      delays,                                                                                                          \
      (message_ms, slow_message_ms, slow_write_ms, connect_timeout_ms, shortest_session_ms, longest_session_ms))       \
    /* what faults have left of a node's machine and of its links to servers (masks), from that time on */             \
    X(OBSERVE_REACH, "reach", "sound links, links that carry something, 1 if the machine is sound, time in ns", reach, \
      (sound, open, is_machine_sound, from_ns))                                                                        \
    /* of a replay: this node's clock stands still between its starts, as in an exploration */                         \
    X(OBSERVE_TIMELESS, "timeless", "1 if its outcomes count", timeless, (has_outcomes))                               \
    /* a piece of a text about an earlier observation of a failed check (sim/record/remark.h) */                       \
    X(OBSERVE_REMARK, "remark", "id of the observation, part, text, text, text, text", remark,                         \
      (about, part, text, text2, text3, text4))                                                                        \
    /* in the end: how many steps were checked, and which kinds of checks were left out (sim/record/step_check.h) */   \
    X(OBSERVE_STEPS_CHECKED, "steps-checked", "of clients, of servers, of sites, acknowledgements, skipped (mask)",    \
      steps_checked, (clients, servers, sites, acks, skipped))                                                         \
    /* the world drew a rare, long delay for a task or disk operation of this server, or for a message at its end */   \
    X(OBSERVE_HELD_UP, "held-up", "ns, node at the other end or -1", held_up, (delay_ns, peer))                        \
    /* a server starts with a list of servers, or an id, that was configured for it alone */                           \
    X(OBSERVE_SERVER_LIST, "server-list", "server whose id it uses, voters (mask), observers (mask)", server_list,     \
      (server, voters, observers))                                                                                     \
    X(OBSERVE_ANSWER_EXPECTED, "answer-expected", "which arrow of the script, id of the operation", answer_expected,   \
      (arrow, operation))                                                                                              \
    X(OBSERVE_FINAL_ZNODE, "final-znode", "path hash, 1 if it exists, data hash, children, zxid", final_znode,         \
      (path_hash, exists, data_hash, children, zxid))                                                                  \
    X(OBSERVE_STREAM_DIALED, "stream-dialed", "server, open streams", stream_dialed, (server, streams))                \
    /* the world lets a server spend time on dataSize (server/data_work.h) */                                          \
    X(OBSERVE_DATA_WORK, "data-work", "work, ns", data_work, (work, needed_ns))                                        \
    X(OBSERVE_INIT_LIMIT_MISSED, "init-limit-missed", "work, needed ns, allowed ns", init_limit_missed,                \
      (work, needed_ns, allowed_ns))                                                                                   \
    /* an application has something to ask, and no connection; call 0 ends with the next connection */                 \
    X(OBSERVE_CALL_QUEUED, "call-queued", "call, 1 if it writes, since ns", call_queued, (call, is_write, from_ns))    \
    X(OBSERVE_CALL_DEQUEUED, "call-dequeued", "call, 1 if it failed without being sent", call_dequeued,                \
      (call, has_failed))                                                                                              \
    /* an expectation means this node by its words */                                                                  \
    X(OBSERVE_NAMED, "named", "hash of the words", named, (hash))                                                      \
    X(OBSERVE_LOCAL_EXPIRED, "local-expired", "session", local_expired, (session))                                     \
    /* what the host of an inspected program reports (sim/record/program_facts.h) */                                   \
    X(OBSERVE_PROGRAM_FACT, "program-fact", "kind, hash of its text, three values", program_fact,                      \
      (kind, text, a, b, c))                                                                                           \
    X(OBSERVE_PROGRAM_TEXT, "program-text", "hash of the text, offset, 32 bytes of it", program_text,                  \
      (text, offset, piece))                                                                                           \
    /* Apache's own server starts */                                                                                   \
    X(OBSERVE_APACHE, "apache", "release as 30906 for 3.9.6, first bytes of the jar's hash", apache, (release, hash))  \
    /* the user accepts these of its known bugs (sim/record/known_bugs.h) */                                           \
    X(OBSERVE_ACCEPTED, "accepted-bugs", "bugs (mask)", accepted, (bugs))                                              \
    /* its hook does not fit the jar, so this observation may be missing */                                            \
    X(OBSERVE_UNFIT_HOOK, "unfit-hook", "observation", unfit_hook, (observation))                                      \
    /* the world noticed that a server empties a snapshot's file, to write it again */                                 \
    X(OBSERVE_SNAPSHOT_EMPTIED, "snapshot-emptied", "zxid", snapshot_emptied, (zxid))                                  \
    /* the world noticed that a power loss took back the rename that had made this file */                             \
    X(OBSERVE_RENAME_LOST, "rename-lost", "kind of file, its zxid", rename_lost, (kind, zxid))                         \
    /* threads of Apache's server wait for each other; remarks name them (sim/plugin/apache/stalls.h) */               \
    X(OBSERVE_DEADLOCKED, "deadlocked", "threads", deadlocked, (threads))                                              \
    /* nothing is under way that could answer this request to Apache's server; remarks say where it is */              \
    X(OBSERVE_REQUEST_STALLED, "request-stalled", "node of the client, xid, opcode", request_stalled,                  \
      (client, xid, opcode))                                                                                           \
    /* what Apache's server could restart from does not give its live state (sim/record/restores.h) */                 \
    X(OBSERVE_BAD_RESTORE, "bad-restore",                                                                              \
      "zxid of the snapshot, hash of the text, zxid compared, source, signs (mask)", bad_restore,                      \
      (snapshot, text, zxid, source, signs))                                                                           \
    /* a thread of Apache's server stops; the fault counts from 0 among the holds in force there */                    \
    X(OBSERVE_THREAD_HELD, "thread-held", "ms at most, fault, line", thread_held, (ms, fault, line))                   \
    X(OBSERVE_THREAD_HELD_BACK, "thread-held-back", "ms at most, fault", thread_held_back, (ms, fault))                \
    /* the world noticed that Apache's leader deletes a log that has no header */                                      \
    X(OBSERVE_EMPTY_LOG_DELETED, "empty-log-deleted", "zxid in its name", empty_log_deleted, (zxid))                   \
    /* at the end of a run, of each client whose script has an `await`; the place is that of the one it is at */       \
    X(OBSERVE_SCRIPT_WAIT, "script-wait", "node that it still waits for or -1, line, column", script_wait,             \
      (node, line, column))                                                                                            \
    /* a server cannot load its data; the sizes are 0 unless something is too long, and only Apache's has a text */    \
    X(OBSERVE_UNLOADABLE, "unloadable", "bytes of a record, jute.maxbuffer, hash of the text", unloadable,             \
      (octets, limit, text))                                                                                           \
    /* of a replay of a plug-in (sim/record/schedule_part.h) */                                                        \
    X(OBSERVE_SCHEDULE_PART, "schedule-part", "part, moves of the loop", schedule_part, (part, moves))                 \
    /* the world noticed that a server which serves closes the connection of a client that has seen a later zxid */    \
    X(OBSERVE_TURNED_AWAY, "turned-away", "node of the client, zxid seen, last one delivered", turned_away,            \
      (client, seen, delivered))                                                                                       \
    /* a leader or an observer's master closes a learner's connection; the learner is -1 until it has said its id */   \
    X(OBSERVE_LEARNER_DROPPED, "learner-dropped", "learner, drop reason", learner_dropped, (learner, reason))

/* X(member, fields): for code that handles several types with the same leading fields.  observation.c lists the types
 * of each view, and asserts that they have those fields. */
#define OBSERVATION_VIEWS(X)                                                                                           \
    X(any_zxid, (zxid))                                     /* of a transaction, a log or a tree */                    \
    X(any_epoch, (epoch))                                   /* of a server's promise or role */                        \
    X(any_transaction, (zxid, session, cxid, type, digest)) /* proposed or delivered */                                \
    X(any_session, (session))                               /* of what a server says about a session */                \
    X(any_recipe, (group))                                  /* from OBSERVE_ACQUIRED to OBSERVE_COUNTER_READ */        \
    X(any_hold, (group, token))                             /* of a lock or a leadership */                            \
    X(any_barrier, (group, round, processes))               /* of the four steps through a barrier */                  \
    X(any_register, (group, number))                        /* of a write or a read */                                 \
    X(any_work, (work))                                     /* on a server's data */                                   \
    X(any_held_thread, (ms, fault))                         /* held or held back */                                    \
    X(longer_wait, (about, part, is_server, percent))       /* a remark of that part (sim/record/remark.h) */

#define MEMBER(member, ...) member,
enum observation_type { OBSERVATIONS(MEMBER) };
#undef MEMBER

#define ONE(...) +1
enum { OBSERVATION_COUNT = OBSERVATIONS(ONE) };
#undef ONE

/* A set of them: a bit for each, and the last one for all of plug-ins. */
struct observation_set {
    uint64_t bits[2];
};
_Static_assert(OBSERVATION_COUNT < 128, "a bit for each, and one for plug-ins");

static inline void observation_set_add(struct observation_set *set, int32_t type)
{
    uint32_t bit = (uint32_t)type < OBSERVATION_COUNT ? (uint32_t)type : 127U;
    set->bits[bit / 64] |= UINT64_C(1) << bit % 64;
}

static inline bool observation_set_is_empty(const struct observation_set *set)
{
    return (set->bits[0] | set->bits[1]) == 0;
}

static inline bool observation_set_has(const struct observation_set *set, int32_t type)
{
    uint32_t bit = (uint32_t)type < OBSERVATION_COUNT ? (uint32_t)type : 127U;
    return (set->bits[bit / 64] >> bit % 64 & 1U) != 0;
}

/* From here on the number of an observation is a plug-in's own: the record has its name. */
#define OBSERVE_PLUGIN_FIRST 1000

/* Each member has six fields, because an initialiser need not clear a union beyond the member that it names. */
#define OBSERVATION_SIX(a, b, c, d, e, f, ...) a, b, c, d, e, f
#define OBSERVATION_PADDED(...) OBSERVATION_SIX(__VA_ARGS__, unused1, unused2, unused3, unused4, unused5, unused6)
#define OBSERVATION_VIEW(member, fields)                                                                               \
    struct {                                                                                                           \
        int64_t OBSERVATION_PADDED fields;                                                                             \
    } member;
#define OBSERVATION_ROW(type, name, values, member, fields) OBSERVATION_VIEW(member, fields)

/* The values by position, and by name as in `delivered.zxid`. */
#define OBSERVATION_VALUES                                                                                             \
    union {                                                                                                            \
        int64_t value[6];                                                                                              \
        OBSERVATIONS(OBSERVATION_ROW)                                                                                  \
        OBSERVATION_VIEWS(OBSERVATION_VIEW)                                                                            \
    }

struct observation {
    enum observation_type type;
    OBSERVATION_VALUES;
};

/* The position of a field such as `delivered.zxid` in `value`. */
#define OBSERVATION_INDEX(field)                                                                                       \
    ((int)((offsetof(struct observation, field) - offsetof(struct observation, value)) / sizeof(int64_t)))

enum exit_reason {
    EXIT_NONE = 0,
    EXIT_CORRUPT_LOG = 1,      /* a bad record before the tail, or zxids out of order */
    EXIT_NO_SNAPSHOT = 2,      /* a log without any valid snapshot */
    EXIT_CORRUPT_SNAPSHOT = 3, /* a snapshot cannot be read and the log does not reach as far */
    EXIT_EPOCH_MISMATCH = 4,   /* acceptedEpoch < currentEpoch, or the log is from a later epoch than currentEpoch */
    EXIT_DISK_FULL = 5,
    EXIT_DISK_FAILED = 6,
    EXIT_TRUNCATE_FAILED = 7, /* the log has nothing to truncate to (Apache's exit code 13) */
    EXIT_COMMIT_MISMATCH = 8, /* COMMIT for another zxid than the oldest pending one (Apache's exit code 12) */
    EXIT_UNDECODABLE = 9,     /* a committed transaction cannot be decoded */
    EXIT_CAPACITY = 10,       /* OBSERVE_CAPACITY was seen */
    EXIT_BROKEN = 11,         /* a plug-in did what ends a process: the detail says what */
    EXIT_INVARIANT =
        12, /* after this plug-in's step what its protocol says of all nodes does not hold: the detail says what */
    EXIT_ON_PURPOSE = 13, /* a plug-in called exit(): the detail says where, and with which status */
    EXIT_NOT_LISTED = 14, /* a server's list of servers lacks its own id, or has no voter */
    EXIT_TOO_LONG = 15,   /* a transaction or znode on its disk is too long for jute.maxbuffer */
};

enum step_down_reason {
    STEP_DOWN_NONE = 0,
    STEP_DOWN_NO_QUORUM = 1,      /* a leader lost its quorum of synchronised learners */
    STEP_DOWN_WAIT_EXPIRED = 2,   /* initLimit passed in discovery or synchronisation */
    STEP_DOWN_EPOCH_AHEAD = 3,    /* somebody promised a later epoch, or is ahead of this leader */
    STEP_DOWN_LEADER_LOST = 4,    /* a learner's connection to the leader closed */
    STEP_DOWN_LEADER_SILENT = 5,  /* a learner heard nothing for syncLimit or initLimit */
    STEP_DOWN_CONNECT_FAILED = 6, /* a learner could not reach the leader's quorum port */
    STEP_DOWN_PROTOCOL = 7,       /* a message that the protocol does not allow here */
    STEP_DOWN_ROLLOVER = 8,       /* the zxid counter is used up; a new epoch is needed */
    STEP_DOWN_NEEDS_SNAPSHOT =
        9,                   /* a learner's log cannot be truncated to where its leader said: it asks for a snapshot */
    STEP_DOWN_RECONFIG = 10, /* a reconfiguration changed a learner's role or its leader */
    STEP_DOWN_DISK = 11,     /* a write to the log or of an epoch failed */
};

enum drop_reason {
    DROP_SILENT = 1,       /* nothing came from the learner for initLimit or syncLimit */
    DROP_SLOW = 2,         /* it did not acknowledge a proposal within syncLimit */
    DROP_AHEAD = 3,        /* it has a later epoch or zxid */
    DROP_LATER_CONFIG = 4, /* it knows a later configuration */
    DROP_PROTOCOL = 5,     /* a packet is too long, malformed or not allowed here */
    DROP_DISK = 6,         /* the leader could not write the new epoch */
};

/* Stable lower-case names with dashes, for records, listings and tests. */
const char *observation_name(enum observation_type type);
const char *exit_reason_name(enum exit_reason reason);
const char *step_down_reason_name(enum step_down_reason reason);
const char *drop_reason_name(enum drop_reason reason);

/* What its values mean, in order, separated by ", "; NULL for a number without a line. */
const char *observation_values(int32_t type);

/* A value that has a word, as in `sync-sent DIFF` and `voted no`. */
struct observation_word {
    const char *text;
    int32_t index; /* of the value */
    int64_t value;
};

/* The words that may follow the name, by index; false after the last, which for most is none (observation_words.c). */
bool observation_word(enum observation_type type, size_t index, struct observation_word *word);

#endif
