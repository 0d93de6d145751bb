#include "sim/store/log_proof.h"

#include <glib.h>

#define SPARE_TICKS 2 /* a leader looks at its followers only now and then */

struct proposal_time {
    zxid_t zxid;
    int64_t busy_ms;
};

struct proof {
    zxid_t committed;
    GHashTable *silent; /* session -> zxid of its creation, until its first request */
    GArray *times;      /* struct proposal_time */
    guint oldest;       /* the first of them that time has not proved yet */
    int64_t last_ms;    /* the leader's clock at the last transaction */
    int64_t busy_ms;    /* how long leaders have been proposing */
};

/* A local session becomes a global one for an ephemeral znode, and that request does not wait for it. */
static bool may_upgrade_session(const struct txn *txn)
{
    return txn->header.type == OP_MULTI || txn->header.type == OP_ERROR || txn->body.ephemeral;
}

static void prove_by_session(struct proof *proof, const struct txn *txn)
{
    const struct txn_header *header = &txn->header;
    if (header->type == OP_CREATE_SESSION) {
        g_hash_table_insert(proof->silent, g_memdup2(&header->session, sizeof header->session),
                            g_memdup2(&header->zxid, sizeof header->zxid));
        return;
    }
    const zxid_t *created = g_hash_table_lookup(proof->silent, &header->session);
    bool is_expiry = header->type == OP_CLOSE_SESSION && header->cxid == 0;
    if (created != NULL && !is_expiry && !may_upgrade_session(txn)) {
        proof->committed = MAX(proof->committed, *created);
    }
    g_hash_table_remove(proof->silent, &header->session);
}

/* A gap counts as one tick at most, because the leader may have been paused, or its clock may have jumped. */
static void prove_by_time(struct proof *proof, const struct txn_header *header, int64_t tick_ms, int64_t limit_ms)
{
    if (proof->times->len > 0 && header->time_ms > proof->last_ms) {
        proof->busy_ms += (int64_t)MIN((uint64_t)header->time_ms - (uint64_t)proof->last_ms, (uint64_t)tick_ms);
    }
    proof->last_ms = header->time_ms;
    struct proposal_time now = {header->zxid, proof->busy_ms};
    g_array_append_val(proof->times, now);
    for (;; proof->oldest++) {
        const struct proposal_time *oldest = &g_array_index(proof->times, struct proposal_time, proof->oldest);
        if (proof->busy_ms - oldest->busy_ms <= limit_ms) {
            return;
        }
        proof->committed = MAX(proof->committed, oldest->zxid);
    }
}

zxid_t log_proof_recover(struct recovery *recovery, uint32_t tick_ms, uint32_t sync_limit_ticks)
{
    struct proof proof = {
        .silent = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, g_free),
        .times = g_array_new(FALSE, FALSE, sizeof(struct proposal_time)),
    };
    struct txn txn;
    struct bytes octets;
    for (zxid_t last = recovery->snapshot_zxid; recovery_next_txn(recovery, &txn, &octets); last = txn.header.zxid) {
        if (zxid_epoch(txn.header.zxid) > zxid_epoch(last) && zxid_counter(last) != 0) {
            proof.committed = MAX(proof.committed, last);
        }
        prove_by_session(&proof, &txn);
        prove_by_time(&proof, &txn.header, tick_ms, ((int64_t)sync_limit_ticks + SPARE_TICKS) * tick_ms);
    }
    g_hash_table_destroy(proof.silent);
    g_array_free(proof.times, TRUE);
    return proof.committed;
}
