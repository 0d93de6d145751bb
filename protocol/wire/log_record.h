/* log_record.h -- The transaction log file.
 *
 *   file   = int magic "ZKLG", int version 2, long dbid 0, then records, then zeros (preallocated) or nothing
 *   record = long checksum, int length, `length` octets (a transaction, txn.h), octet 0x42
 *   checksum = Adler-32 of the transaction's octets, zero-extended
 *
 * Reading stops where checksum and length are both zero: there the preallocated zeros begin.  What is no whole record is told apart as
 * Apache's FileTxnIterator does it:
 *
 *   torn     the file ends before the record does, or the octet behind it is not 0x42: the crash came while it was written
 *   corrupt  the record is complete and its checksum is wrong ("CRC check failed"), or its length is one that no transaction has
 *            ("Unreasonable length"): it may have been acknowledged, and loading must stop
 *
 * Difference: what looks torn and has a whole record behind it is corrupt, too.  Apache takes it for the end of the file and forgets the
 * records behind it.  A flipped bit in the last record's length or end octet passes for a torn record, here as there.
 * Source: FileTxnLog.java (FileTxnIterator.next), Util.java (readTxnBytes), BinaryInputArchive.java (checkLength).
 */
#ifndef PROTOCOL_WIRE_LOG_RECORD_H
#define PROTOCOL_WIRE_LOG_RECORD_H

#include "protocol/wire/jute.h"

#define LOG_HEADER_LENGTH 16
#define LOG_RECORD_OVERHEAD 13 /* checksum, length and the end octet */

enum log_status {
    LOG_END,     /* no further record */
    LOG_RECORD,  /* a whole record that matches its checksum */
    LOG_TORN,    /* the end, behind a record that was never completed */
    LOG_CORRUPT, /* a record that was complete once, or has a whole one behind it */
};

void log_header_write(struct jute_writer *writer);

/* INCOMPLETE: fewer octets than a header, all fitting (a crash while the file was made); BAD: not such a file. */
enum decode_status log_header_check(const uint8_t *octets, size_t length);

void log_record_write(struct jute_writer *writer, struct bytes txn);

/* A record whose transaction is written in place. */
size_t log_record_begin(struct jute_writer *writer);
void log_record_end(struct jute_writer *writer, size_t mark);

/* The record at `offset` of a whole file of `length` octets; no transaction is longer than `txn_max`, which only counts for a record that is
 * not whole.  RECORD: sets `txn` and moves `offset` behind it.
 * END, TORN: the file counts up to `offset`; whoever wants to append must cut off what stands behind it (zeros, or the
 * torn record), or the new records will be taken for corruption. */
enum log_status log_record_read(const uint8_t *file, size_t length, int32_t txn_max, size_t *offset, struct bytes *txn);

/* Whether what is no whole record cannot come from a crash while it was written. */
bool log_record_is_damaged(const uint8_t *at, size_t left, int32_t txn_max);

/* Unless the zeros follow a record, some of them count: they may end the header or the length of a record. */
size_t log_length_without_padding(const uint8_t *file, size_t length);

#endif
