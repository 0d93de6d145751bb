/* datagram.h -- Messages that travel alone, as UDP carries them.  Plug-ins send them if the scenario says `datagrams`.
 *
 * A datagram takes a slot among the network's connections, so schedulers and moves name it like a connection.  Both
 * ends are END_DATAGRAM, and link 0 holds its only segment.  Datagrams can therefore overtake each other.
 *
 * A datagram belongs to no process, so it outlives a crash of its sender or its receiver.  It is lost if its path is
 * blocked when it leaves or when it arrives, or if it arrives while the receiver is down.  A clog and a pause hold it
 * back.  All other losses, and all copies, are a scheduler's decision.
 */
#ifndef SIM_WORLD_DATAGRAM_H
#define SIM_WORLD_DATAGRAM_H

#include "sim/world/world.h"

static inline bool is_datagram(const struct connection *of)
{
    return of->ends[0].state == END_DATAGRAM;
}

static inline struct bytes datagram_octets(const struct connection *of)
{
    return segment_payload(link_segment(&of->links[0], 0));
}

/* Orders the contents of datagrams, which is all that tells those between the same two nodes apart. */
int datagram_compare(struct bytes a, struct bytes b);

/* Whether an older one with the same contents is under way between the same nodes. */
bool datagram_is_repetition(const struct world *world, uint32_t slot);

/* Whether the receiver would get it if it arrived now. */
bool datagram_reaches(const struct world *world, uint32_t slot);

/* Carries out an OUTPUT_SEND on CONN_DATAGRAM. */
void datagram_send(struct world *world, uint32_t from, const struct output *output);

/* The caller has taken its segment off the link.  If it reaches the receiver, that takes a step. */
void datagram_arrive(struct world *world, uint32_t slot, const struct segment *segment);

void datagram_lose(struct world *world, uint32_t slot);

/* Returns the slot of the copy.  The caller schedules it. */
uint32_t datagram_copy(struct world *world, uint32_t slot);

/* Adds a row of FAULT_DATAGRAMS to the record. */
void datagram_record_fault(struct world *world, const char *detail, bool is_end);

#endif
