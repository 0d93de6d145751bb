/* rules_register.h -- Monitors `always linearizable register`: some order of all requests must explain every answer.
 * One key of `kv` is such a register, to which clients can also append.
 *
 * The state is the set of possibilities that the register and the open requests may have reached.  An open request
 * takes effect when another answer needs it, and at the latest with its own (just-in-time linearization: Lowe,
 * "Testing for linearizability", 2017).
 *
 * A ghost is a write whose client got no answer or has ended; it may still take effect at any time.  Values are kept
 * as 61-bit digests.
 */
#ifndef CHECKER_EXPLORE_MONITORS_RULES_REGISTER_H
#define CHECKER_EXPLORE_MONITORS_RULES_REGISTER_H

#include "checker/explore/monitors/monitor_internal.h"

#define REGISTER_NODES_MAX 16U
#define REGISTER_REQUESTS_MAX 24U /* the open one of each node, by its index; then ghosts */
#define REGISTER_POSSIBILITIES_MAX 64U

enum register_function { REGISTER_READ, REGISTER_WRITE, REGISTER_CAS, REGISTER_APPEND };

struct register_request {
    uint64_t value;    /* to be written */
    uint64_t expected; /* of a compare-and-set: it takes effect only then */
    uint64_t factor;   /* of an append: for the digest of the earlier value */
    bool is_open;
    uint8_t function; /* enum register_function */
};

struct register_possibility {
    uint64_t value;
    uint64_t result[REGISTER_NODES_MAX]; /* of reads that took effect */
    uint64_t happened;                   /* bit per open request */
    uint64_t differed; /* bit per node whose open compare-and-set has not happened, and has met another value */
};

struct register_state {
    bool failed; /* no room */
    uint32_t count;
    struct register_request requests[REGISTER_REQUESTS_MAX];
    struct register_possibility all[REGISTER_POSSIBILITIES_MAX];
};

void register_start(struct register_state *state);
void register_write(const struct register_state *state, struct octet_writer *writer);
void register_read(struct register_state *state, struct octet_reader *reader);

/* Each argument ends with a zero byte, as plug-ins get them. */
void register_ask(struct register_state *state, uint32_t node, enum register_function function, struct bytes arguments);
/* Returns what follows the first argument. */
struct bytes register_skip_argument(struct bytes arguments);
/* Whether the answer to the node's open request could show a write: it is no write itself, and there has been one. */
bool register_may_show_write(const struct register_state *state, uint32_t node);
/* False if no order explains the answer. */
bool register_answer(struct register_state *state, uint32_t node, struct bytes value);
/* The same for "definitely not done", and for "the comparison failed". */
bool register_refuse(struct register_state *state, uint32_t node);
bool register_mismatch(struct register_state *state, uint32_t node);
void register_abandon(struct register_state *state, uint32_t node); /* no answer will come */

#endif
