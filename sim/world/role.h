/* role.h -- Which nodes a word like "leader" means, at this moment.
 *
 * Asked from outside of running servers (server_status).  A role nobody has is an empty set.  A foreign server (external.h) cannot be
 * asked: it leads if others follow it, and follows if its leader says so.
 */
#ifndef SIM_WORLD_ROLE_H
#define SIM_WORLD_ROLE_H

#include "sim/world/world.h"

struct server_status;

/* Of a foreign server only the state, whether it serves, its epochs and its leader.  False: it does not run, or nobody knows of it. */
bool role_status(const struct world *world, uint32_t node, struct server_status *status);

/* The serving leader of the highest epoch; NODE_NONE if there is none. */
uint32_t role_leader(const struct world *world);

/* The id of the server that this one follows, or its own if it leads; 0 if neither. */
server_id_t role_leader_of(const struct world *world, uint32_t node);

struct node_set role_all(const struct world *world);
struct node_set role_servers(const struct world *world);     /* ZooKeeper's; without them those of another protocol */
struct node_set role_all_servers(const struct world *world); /* both */
struct node_set role_clients(const struct world *world);
struct node_set role_leaders(const struct world *world);   /* everyone who believes to be leading */
struct node_set role_followers(const struct world *world); /* servers that serve as followers */
struct node_set role_observers(const struct world *world); /* servers without a vote, running */

/* Of the workload master-worker.  A deposed master may still believe that it leads, so the master is the running client
 * with the latest token, or NODE_NONE.  The workers need not run. */
uint32_t role_master(const struct world *world);
struct node_set role_workers(const struct world *world);

/* Servers that vote in the latest configuration that a running server knows, running or not. */
struct node_set role_participants(const struct world *world);

/* Participants: the smallest majority, or largest minority, that holds the leader (if `with_leader` and there is one) or does not; filled
 * up in the order of `random`, or of the index if it is NULL. */
struct node_set role_majority(const struct world *world, bool with_leader, struct random *random);
struct node_set role_minority(const struct world *world, bool with_leader, struct random *random);

/* It uses the same configuration as role_participants(). */
bool role_is_quorum(const struct world *world, const struct node_set *set);

struct node_set role_except(const struct node_set *all, const struct node_set *but);

/* One member, drawn; NODE_NONE of the empty set. */
uint32_t role_one_of(const struct node_set *set, struct random *random);

/* The leader leads an epoch before one that this server has promised: the server elects that leader again and again and may not follow
 * it, until an election in which its promise counts (Leader.java getEpochToPropose: an epoch is not raised once it is agreed on). */
bool role_is_shut_out(const struct world *world, uint32_t node);

/* True when a leader serves, a majority of participants follows it, and every running server serves that is not shut out. */
bool role_is_available(const struct world *world);

#endif
