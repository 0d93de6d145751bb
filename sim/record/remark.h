/* remark.h -- Words about a failed check, for which the six numbers of its observation have no room.
 *
 * A remark is stored in pieces, as observations of its own (OBSERVE_REMARK), so every history can hold it.  Only
 * failing runs and held threads have any with a text.
 */
#ifndef SIM_RECORD_REMARK_H
#define SIM_RECORD_REMARK_H

#include "sim/record/record.h"

/* Histories store these numbers. */
enum remark_part {
    REMARK_WHERE,
    REMARK_ALLOWED,
    REMARK_SEEN,
    REMARK_POLICY,      /* has no text; the remarks about this row describe a changed policy (policies.h) */
    REMARK_LONGER_WAIT, /* has two numbers for its text: whether a server waited, and the percentage of Apache's wait */
    REMARK_LONG_FRAME,  /* has the numbers of a struct long_frame for its text, and is about no observation */
    REMARK_RESUMED,     /* has no text; the held thread goes on (held_threads.h) */
    REMARK_LONG_TXN,    /* has the numbers of a struct long_txn, and is about no observation */
    REMARK_BACKOFF,     /* likewise those of a struct backoff */
    REMARK_WITHDRAWAL,  /* likewise the id of an operation */
};

/* A frame above jute.maxbuffer has arrived, so its receiver closes the connection. */
struct long_frame {
    bool is_reply;
    uint32_t octets, limit;
};

void remark_add_long_frame(struct record *record, uint32_t client, int64_t now_ns, struct long_frame frame);

/* Returns false for any other row. */
bool remark_read_long_frame(const struct observation_row *row, struct long_frame *frame);

/* A learner is sent a transaction that is too long for its jute.maxbuffer, so it gives up its role. */
struct long_txn {
    int64_t zxid;
    uint32_t octets, limit;
};

void remark_add_long_txn(struct record *record, uint32_t learner, int64_t now_ns, struct long_txn txn);
bool remark_read_long_txn(const struct observation_row *row, struct long_txn *txn);

/* TCP does not yet retransmit what it has lost on a connection.  Either the path to another server is open again, or a
 * lossy one has lost the same segment several times. */
struct backoff {
    int64_t peer, channel;
    int64_t until_ns; /* unless the connection ends before */
    bool has_dialed;  /* the sender has, and not its peer */
    bool is_opening;  /* the connection is not established yet */
    bool is_of_loss;
};

void remark_add_backoff(struct record *record, uint32_t sender, int64_t now_ns, struct backoff backoff);
bool remark_read_backoff(const struct observation_row *row, struct backoff *backoff);

/* What a check has predicted of the program that made this request does not count (checker/drivers/expect/predictions.h).
 * `operation` is an index. */
void remark_add_withdrawal(struct record *record, uint32_t node, int64_t operation);

/* Returns NULL for any other row. */
const struct operation_row *remark_read_withdrawal(const struct record *record, const struct observation_row *row);

/* `about` is the index of an observation.  A long text is cut. */
void remark_add(struct record *record, guint about, enum remark_part part, const char *text);

/* Returns a new printable text, or NULL if the record has none. */
GString *remark_find(const struct record *record, guint about, enum remark_part part);

/* Appends `octets` in quotes and with escapes, cut to what is near the first byte in which `other` differs. */
void remark_quote(GString *out, struct bytes octets, struct bytes other);

#endif
