/* log_walk.h -- The transactions of the log on disk, one after the other across its files.
 *
 *   log_walk_begin ──▶ log_walk_next, next, ... until false
 *
 * Begins with the first transaction of the last log that may hold the one asked for, or of the first log there is.  Ends with the last
 * transaction, or before a record that cannot be read: only the caller knows how far the log must reach.
 * Memory:  `image` stays the caller's and must outlive the walk; octets handed out lie in it.
 * Source:  FileTxnLog.java (FileTxnIterator).
 */
#ifndef PROTOCOL_STORAGE_LOG_WALK_H
#define PROTOCOL_STORAGE_LOG_WALK_H

#include "protocol/storage/disk_image.h"
#include "protocol/wire/txn.h"

struct log_walk {
    struct disk_image image;
    size_t file;   /* index into image.files; image.count: the end */
    size_t offset; /* in that file; 0: its header comes next */
};

void log_walk_begin(struct log_walk *walk, struct disk_image image, zxid_t zxid);
bool log_walk_next(struct log_walk *walk, struct txn_header *header, struct bytes *octets);

/* The octets of all logs behind the one that the walk is in. */
uint64_t log_walk_octets_behind(const struct log_walk *walk);

/* How the log goes on behind `zxid`. */
struct log_rest {
    zxid_t after;   /* the last transaction up to there; another one than `zxid` if the log does not have that */
    uint32_t count; /* of those behind it */
};

/* False if the log lacks one of them up to `until`, or has none before: of what is older than `since` it may lack any. */
bool log_find_rest(struct log_rest *rest, struct disk_image image, zxid_t zxid, zxid_t since, zxid_t until);

/* The first zxid in one log that is at least `from`; 0 if the log ends or is damaged before it. */
zxid_t log_first_zxid(const struct disk_file *log, zxid_t from);

#endif
