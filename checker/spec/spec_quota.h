/* spec_quota.h -- The quotas of the specification: what subtrees hold, may hold, and held a moment ago.
 *
 * The quota of a subtree P is two znodes: /zookeeper/quota/P/zookeeper_limits and /zookeeper/quota/P/zookeeper_stats.  Once there is one of them,
 * everything that happens below P is counted here, so that the statistics can be foretold at each zxid: "count=N,bytes=M".
 *
 * A server looks at quotas when it prepares a write, and what is under way then does not count yet.  So whether a write is refused depends on how far that server was;
 * each quota has all its states, by zxid, and spec_quotas_room() looks at those between the two.
 *
 * Not foretold (`is_doubtful`): the statistics that a client wrote itself, those of a quota without limits, and those of a quota with another one inside, which
 * servers count in one way as they run and in another when they start.  Quotas of the root and below /zookeeper.
 *
 * Sources: the Administrator's Guide (Quotas), Quotas.java, StatsTrack.java, DataTree.java, ZooKeeperServer.java (checkQuota).
 */
#ifndef CHECKER_SPEC_SPEC_QUOTA_H
#define CHECKER_SPEC_SPEC_QUOTA_H

#include "checker/spec/spec.h"

struct spec_quotas;

enum spec_room {
    ROOM_ENOUGH,
    ROOM_UNCLEAR, /* enough in some of the states, or nobody knows */
    ROOM_NONE,
};

/* The specification is borrowed. */
struct spec_quotas *spec_quotas_new(struct spec *spec);
void spec_quotas_free(struct spec_quotas *quotas);

/* Back to no quotas at all. */
void spec_quotas_reset(struct spec_quotas *quotas);

/* The znode was made, written or removed, and was like this before.  zxid 0: it was there before the first transaction. */
void spec_quotas_follow(struct spec_quotas *quotas, zxid_t zxid, path_id path, const struct spec_node *before);

/* As if the last transaction, that one, had not been. */
void spec_quotas_undo(struct spec_quotas *quotas, zxid_t zxid);

/* Whether hard limits leave room for so much more at the path, in each of the states after `since` up to the one before `until`. */
enum spec_room spec_quotas_room(const struct spec_quotas *quotas, path_id path, zxid_t since, zxid_t until,
                                int64_t octets, int64_t znodes);

/* See spec_statistics(). */
bool spec_quotas_sum(const struct spec_quotas *quotas, uint64_t *sum);

/* ---- spec.c ---- */

/* What a znode with statistics holds now; opaque: nobody knows. */
void spec_show_statistics(struct spec *spec, path_id path, struct bytes text, bool opaque);

#endif
