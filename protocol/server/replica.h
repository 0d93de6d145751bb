/* replica.h -- Configures this server's copy of the tree, and reports when it disagrees with its digests.
 *
 * Upstream: ZooKeeperServer.isDigestEnabled, DataTree.reportDigestMismatch.
 */
#ifndef PROTOCOL_SERVER_REPLICA_H
#define PROTOCOL_SERVER_REPLICA_H

#include "protocol/storage/recovery.h"
#include "protocol/tree/tree.h"

struct server;

/* Applies this server's settings to a new or newly loaded tree. */
void replica_configure(const struct server *server, struct tree *tree);

/* Like recovery_begin(), with this server's settings. */
void replica_begin_recovery(const struct server *server, struct recovery *recovery, struct arena *arena,
                            struct disk_image image);

/* Call it after applying transactions.  It reports the first digest mismatch (txn_digest.h); the server continues,
 * as Apache's does. */
void replica_report_mismatch(struct server *server);

#endif
