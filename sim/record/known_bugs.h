/* known_bugs.h -- The bugs that zksim knows in Apache's own server.
 *
 * checker/history/bug_steps.c recognises them, and docs/results/bugs.md describes them.  Histories store sets of these
 * numbers, so a new row comes last.
 */
#ifndef SIM_RECORD_KNOWN_BUGS_H
#define SIM_RECORD_KNOWN_BUGS_H

#include <stddef.h>
#include <stdint.h>

#include "protocol/flaw.h"
#include "protocol/version.h"

/* X(bug, name, the flaw whose releases have it or FLAW_COUNT for no flaw, what the server does) */
#define KNOWN_BUGS(X)                                                                                                  \
    X(BUG_REWRITTEN_SNAPSHOT, "rewritten-snapshot", FLAW_REWRITTEN_SNAPSHOT,                                           \
      "a server empties a snapshot that it needs, to write it again")                                                  \
    X(BUG_UNSYNCED_SNAPSHOT, "unsynced-snapshot", FLAW_COUNT, "a server relies on snapshots that it has never synced") \
    X(BUG_UNSYNCED_RENAME, "unsynced-rename", FLAW_COUNT,                                                              \
      "a server renames a file into place, and does not sync the folder")                                              \
    X(BUG_ZK_4643, "zk-4643", FLAW_ZK_4643, "a learner enters an epoch before it has logged its leader's history")     \
    X(BUG_ZK_1549, "zk-1549", FLAW_ZK_1549, "a snapshot keeps transactions that a TRUNC has dropped")                  \
    X(BUG_ZK_2354, "zk-2354", FLAW_ZK_2354,                                                                            \
      "a server dies between a leader's history and currentEpoch, and never starts again")                             \
    X(BUG_ZK_2332, "zk-2332", FLAW_ZK_2332, "a server never starts from a log that has no header")                     \
    X(BUG_EARLY_CONFIG, "early-config", FLAW_COUNT,                                                                    \
      "a server changes /zookeeper/config before it has applied the earlier transactions")                             \
    X(BUG_UNSYNCED_LOG, "unsynced-log", FLAW_COUNT,                                                                    \
      "after a crash, a server reads files from the page cache and never syncs them")                                  \
    X(BUG_ZK_2846, "zk-2846", FLAW_ZK_2846, "a leader synchronises a learner from a log that has a gap")               \
    X(BUG_ZK_4882, "zk-4882", FLAW_ZK_4882, "a server goes on logging behind a record that it could not write")        \
    X(BUG_LATE_APPLY, "late-apply", FLAW_COUNT, "a thread of a role that has ended applies a transaction again")       \
    X(BUG_STALE_CONFIG, "stale-config", FLAW_COUNT,                                                                    \
      "a new leader activates a proposed configuration that has been dropped")                                         \
    X(BUG_NOT_LISTED, "not-listed", FLAW_COUNT,                                                                        \
      "a server saves a configuration without itself, and never starts from it")                                       \
    X(BUG_PENDING_CONFIG, "pending-config", FLAW_PENDING_CONFIG,                                                       \
      "a configuration that was only proposed keeps a server from finding a leader")                                   \
    X(BUG_ZK_4394, "zk-4394", FLAW_ZK_4394, "a learner fails at a COMMIT between NEWLEADER and UPTODATE")              \
    X(BUG_ZK_4712, "zk-4712", FLAW_ZK_4712, "a learner goes on logging after it has stopped following")                \
    X(BUG_OVERLOOK_GAP, "overlook-gap", FLAW_OVERLOOK_GAP,                                                             \
      "a server passes over a damaged snapshot, although its logs have a gap there")                                   \
    X(BUG_UNSAVED_EPOCH, "unsaved-epoch", FLAW_UNSAVED_EPOCH,                                                          \
      "a leader goes on although it could not write acceptedEpoch")                                                    \
    X(BUG_ZK_4925, "zk-4925", FLAW_ZK_4925, "a leader's DIFF lacks the transactions that it has got in a DIFF itself") \
    X(BUG_EMPTY_LOGS, "empty-logs", FLAW_COUNT,                                                                        \
      "a server begins a log before it has synced the last, and never starts if one is damaged")                       \
    X(BUG_REPLACED_CONTAINER, "replaced-container", FLAW_REPLACED_CONTAINER,                                           \
      "a leader deletes an ordinary znode that has taken a container's place")                                         \
    X(BUG_STALE_CHILD_COUNT, "stale-child-count", FLAW_COUNT,                                                          \
      "a leader counts the ephemeral children that a close before the request deletes")                                \
    X(BUG_ZK_4537, "zk-4537", FLAW_ZK_4537, "the commit processor goes to sleep although work has just arrived")       \
    X(BUG_TRUNCATE_UNAPPLIED, "truncate-unapplied", FLAW_COUNT,                                                        \
      "a leader makes a learner drop what it has not applied itself, and still counts that learner's ACKs")            \
    X(BUG_FUZZY_ACL, "fuzzy-acl", FLAW_COUNT,                                                                          \
      "a replay uses the number of an ACL that is newer than the snapshot's table of ACLs")                            \
    X(BUG_FUZZY_DIGEST, "fuzzy-digest", FLAW_COUNT,                                                                    \
      "a server reports a wrong digest, because a snapshot has parts of later transactions")                           \
    X(BUG_FUZZY_CHILD, "fuzzy-child", FLAW_COUNT,                                                                      \
      "a replay creates a parent again, and leaves out the children that the snapshot already has")                    \
    X(BUG_LATE_PROPOSAL, "late-proposal", FLAW_COUNT,                                                                  \
      "a thread of a leader's last epoch proposes a transaction in its next one")                                      \
    X(BUG_UNCACHED_COMMIT, "uncached-commit", FLAW_COUNT,                                                              \
      "a server ends because it replays its log while a thread is in the middle of a commit")                          \
    X(BUG_NOTHING_TO_TRUNCATE, "nothing-to-truncate", FLAW_COUNT,                                                      \
      "a learner ends at a TRUNC to a transaction that it has only in a snapshot")                                     \
    X(BUG_CLOSED_SNAPSHOT, "closed-snapshot", FLAW_COUNT,                                                              \
      "a learner ends because a TRUNC closes the files of a snapshot that is under way")                               \
    X(BUG_UNCOMMITTED_CONFIG, "uncommitted-config", FLAW_COUNT,                                                        \
      "a learner that joins activates a configuration that is only proposed")                                          \
    X(BUG_OBSERVER_GAP, "observer-gap", FLAW_OBSERVER_GAP,                                                             \
      "a follower does not pass on to its observers what was proposed while it joined")                                \
    X(BUG_DROPPED_REQUEST, "dropped-request", FLAW_COUNT,                                                              \
      "a server silently drops the requests of a session whose upgrade it has not applied")                            \
    X(BUG_ANSWER_AFTER_MOVE, "answer-after-move", FLAW_COUNT,                                                          \
      "a server skips a request of a session that has moved, and still answers the next one")                          \
    X(BUG_ZK_4466, "zk-4466", FLAW_COUNT, "a watch replaces one of another mode on the same path")                     \
    X(BUG_CLOSING_CONNECTION, "closing-connection", FLAW_COUNT,                                                        \
      "a connection that is being closed has no watches, and still sends answers")                                     \
    X(BUG_DELETED_LOG, "deleted-log", FLAW_COUNT,                                                                      \
      "a leader deletes the log that it has just created, and goes on writing to it")                                  \
    X(BUG_RETURNED_SESSION, "returned-session", FLAW_COUNT,                                                            \
      "a leader accepts a write of an old connection, because the session has returned to that server")                \
    X(BUG_STOPPED_MASTER, "stopped-master", FLAW_COUNT,                                                                \
      "a follower whose role has ended still synchronises an observer, and drops its requests")                        \
    X(BUG_PARTIAL_TRUNC, "partial-trunc", FLAW_COUNT,                                                                  \
      "a learner cuts a log before it deletes the later ones, so a crash leaves a gap")                                \
    X(BUG_ZK_5094, "zk-5094", FLAW_ZK_5094,                                                                            \
      "a learner keeps what it applied after an unfinished TRUNC, and never logs it")

#define MEMBER(member, ...) member,
enum known_bug { KNOWN_BUGS(MEMBER) KNOWN_BUG_COUNT };
#undef MEMBER

/* A name_list: NULL after the last. */
const char *known_bug_name(const void *self, size_t index);
const char *known_bug_mechanism(enum known_bug bug);

/* Whether that release is known to have it.  `release` is 30906 for 3.9.6. */
bool known_bug_is_in(enum known_bug bug, int64_t release);

/* The first release of the newest branch from which on none has it, or 0. */
int64_t known_bug_fixed_in(enum known_bug bug);

/* With the fix of ZOOKEEPER-4846, a create looks for its znode by the path, and sets the ACL of one that exists. */
bool release_has_fix_4846(int64_t release);

/* The nearest release that zksim has a name for. */
enum zookeeper_version version_of_apache(int64_t release);

/* Reads names with commas between them, `all` or `none`.  Returns a bit for each, or -1. */
int64_t known_bugs_parse(const char *text);

/* The reverse, in a new string. */
char *known_bugs_text(int64_t bugs);

#endif
