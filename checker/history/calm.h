/* calm.h -- Since when no fault has touched a machine or a link, so that a fault excuses only what it can have caused.
 *
 *   machine   while it is not sound (condition.h), and at the instants when its process ends or starts
 *   link      while it is not sound, and at the instant of a reset or a delay
 *
 * A step of a wall clock touches nothing.  An overloaded server (patience.h) touches everything.  Whether a process
 * runs is the caller's business.
 *
 * Each calm_*_from() looks back from `now_ns`.  It returns a later time if a fault still lasts.  It returns RECORD_NEVER if
 * the record cannot tell: with real servers or clients, in a replayed schedule, with servers that are configured on
 * their own, and in a history of an earlier simulation.  Only history_calm_from() is known of those.
 */
#ifndef CHECKER_HISTORY_CALM_H
#define CHECKER_HISTORY_CALM_H

#include "checker/history/history.h"

/* Returns the mask of the servers, and fills in the node of each.  `node_of` has room for QUORUM_IDS. */
uint64_t calm_list_servers(const struct record *record, int32_t *node_of);

/* Returns NULL if the record cannot tell. */
struct calm *calm_new(const struct history *history);
void calm_free(struct calm *calm);

int64_t calm_machine_from(const struct history *history, int32_t node, int64_t now_ns);

/* Of the link between a node and a server, and of both machines. */
int64_t calm_link_from(const struct history *history, int32_t node, int32_t server, int64_t now_ns);

/* Of a client that may use any server: its machine and its links, all servers and the links between them.  It includes
 * calm_notice_ns() after a fault among the servers. */
int64_t calm_ensemble_from(const struct history *history, int32_t client, int64_t now_ns);

/* Returns when the servers are free of overload and of the faults before `quiet_ns`.  A write may wait for a stalled
 * disk well into the quiet phase. */
int64_t calm_settled_ns(const struct history *history, int64_t quiet_ns);

/* Returns the time that servers may take to notice what a fault did to their connection: syncLimit and a tick. */
int64_t calm_notice_ns(const struct history *history);

/* Whether a fault has touched anything up to `now_ns`.  In a history of an earlier simulation, any fault counts. */
bool calm_is_broken(const struct history *history, int64_t now_ns);

#endif
