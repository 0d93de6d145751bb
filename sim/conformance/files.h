/* files.h -- What the errands about a server's files share.  They read files, and compute checksums, without protocol/. */
#ifndef SIM_CONFORMANCE_FILES_H
#define SIM_CONFORMANCE_FILES_H

#include "sim/conformance/caller.h"

#define FILES_HEADER_OCTETS 16U
#define FILES_BEFORE_TRANSACTION 12U /* of a record: its checksum and length */

uint32_t files_adler32(const uint8_t *octets, size_t length);

/* The transaction of the record at `at`, behind which `at` then stands; null: there is no whole record with the right checksum. */
struct bytes files_next_record(const GByteArray *log, size_t *at);
void files_append_record(GByteArray *log, struct bytes transaction);

/* Writes of every kind, some of which fail. */
void files_fill(struct caller *caller, uint32_t writes);

/* All that clients can see of the tree. */
struct picture {
    struct bytes text;
    uint64_t digest; /* ZooKeeper's, as transactions carry it */
};

struct picture files_picture(struct caller *caller);

/* The server starts, has that tree, and finds no digest wrong. */
void files_expect_start(struct conformance_test *test, int64_t which, struct picture picture);

#endif
