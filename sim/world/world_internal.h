/* world_internal.h -- What the files of the world share: world.c (making, life and death), world_step.c (events), world_outputs.c (what a
 * step brings about), world_enabled.c (what could happen), world_image.c (saving).
 * Three more notice mistakes that nodes do not tell of: world_elections.c, world_disks.c, world_clients.c.
 */
#ifndef SIM_WORLD_WORLD_INTERNAL_H
#define SIM_WORLD_WORLD_INTERNAL_H

#include "sim/world/fault.h"
#include "sim/world/world.h"

/* Carries out what the node's step put out. */
void world_carry_out(struct world *world, uint32_t node);

/* Records what a node said of itself, or what the world noticed about it. */
void world_observe(struct world *world, uint32_t node, const struct observation *observation);

/* A message of an election is about to reach the server.  True: it asks for its vote from an earlier round than that in which the server looks for a
 * leader.  After the step, world_check_vote() notes it if nobody was answered. */
bool world_hear_vote(struct world *world, uint32_t node, uint32_t sender, struct bytes message);
void world_check_vote(struct world *world, uint32_t node, uint32_t asker);

/* Follows what a server says of its election. */
void world_note_election(struct world *world, uint32_t node, const struct observation *observation);

/* Follows what a server says of its tree; and sees what it does to a file, before that happens. */
void world_note_replica(struct world *world, uint32_t node, const struct observation *observation);
void world_note_write(struct world *world, uint32_t node, const struct output *output);

/* Records the renames that it has taken back. */
void world_note_power_loss(struct world *world, uint32_t node);

/* Follows what a client tells its application; and sees its first message to a server. */
void world_note_told(struct world *world, uint32_t node, const struct output *output);
void world_note_greeting(struct world *world, struct connection *connection, struct bytes message);

/* A server has made its step with such a first message, in which the client claimed to have seen that zxid. */
void world_check_admission(struct world *world, uint32_t node, conn_id conn, uint32_t client, zxid_t claimed);

/* What a process of that node reads from its disk; valid until the next call or change. */
struct disk_image world_read_disk(struct world *world, uint32_t node);

/* One end closes by its own will or by the end of its process: the other will learn of it. */
void world_close_end(struct world *world, uint32_t connection, unsigned end);

/* Appends to a link and announces it. */
void world_send(struct world *world, uint32_t link, enum segment_kind kind, struct bytes octets);

/* Takes it off the list; the others keep their order. */
void world_take_wake_up(struct world_node *node, uint32_t position);

/* Add the row of the last segment on a link, and note in a segment's row that it has arrived. */
void world_record_message(struct world *world, uint32_t connection, unsigned end, struct bytes octets);
void world_record_delivery(struct world *world, const struct segment *segment);

/* Tells the watcher of messages. */
void world_show_message(struct world *world, uint32_t link, bool delivered, struct bytes octets);

/* If nothing of the connection matters any more. */
void world_forget_if_over(struct world *world, uint32_t connection);

/* The process ended itself: OUTPUT_EXIT. */
void world_exit(struct world *world, uint32_t node, const struct output *output);

/* A row of record->faults; nodes may be NODE_NONE, detail NULL. */
/* Returns the new row, whose targets are `node` and `peer`; NULL if nothing is recorded. */
struct fault_row *world_record_fault(struct world *world, int32_t kind, uint32_t node, uint32_t peer,
                                     const struct fault_note *note);

void world_record_disk(struct world *world, uint32_t node, const struct output *output);
void world_record_disk_done(struct world *world, uint32_t node, const struct disk_operation *operation,
                            enum disk_result result);

/* Simulated servers have no addresses.  One that uses another server's id gets one, so that a leader tells them apart.
 * So does one that dials Apache's server. */
struct remote_address world_address_of_dialer(const struct world *world, const struct connection *connection);

/* Whether a fault of links concerns the way from one node to another. */
struct fault;
bool fault_hits_path(const struct world *world, const struct fault *fault, struct node_pair pair);

#endif
