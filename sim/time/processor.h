/* processor.h -- A server's processor and network card as resources that can be full.
 *
 * Model:   each step of a server takes processor time for what it did; what arrives meanwhile waits.  All that a server sends leaves
 *          through one card, octet after octet.  So a server has a greatest throughput, and requests queue before it is reached.
 * Costs:   four numbers, each measured on one real machine with a saturating client (docs/results/throughput.md says how):
 *            request      a request of a client, its answer included
 *            message      a message between two servers, for the one that sends it and for the one that receives it
 *            transaction  a transaction that the server logs and applies
 *            card         octets a second that leave the server
 * Default: no such limit: steps take clockwork_config's service times, and lines alone have a bandwidth.
 */
#ifndef SIM_TIME_PROCESSOR_H
#define SIM_TIME_PROCESSOR_H

#include <stddef.h>

#include "sim/world/world.h"

struct processor {
    const char *name;
    duration_ns request, message, transaction;
    uint64_t card; /* octets a second; 0: unlimited */
};

/* By index for listings; NULL after the last.  The first is the default and costs nothing. */
const struct processor *processor_at(size_t index);

/* True if steps cost what they do. */
bool processor_is_limited(const struct processor *processor);

/* What the work of a step costs. */
duration_ns processor_time(const struct processor *processor, const struct node_work *before,
                           const struct node_work *after);

#endif
