/* zookeeper.h -- A plug-in as a client of ZooKeeper's servers: the client of protocol/client/ inside the plug-in's own node.
 *
 *   zksim_zk_get() --> OUTPUT_SUBMIT --> client --> OUTPUT_ANSWER --> the function that the call named
 *
 * Steps:   an input that is the client's goes to it.  Then the outputs of the step are read once, from the first to the last: requests go to the
 *          client, its news to the plug-in, and what both put out comes behind and gets its turn.
 * Record:  OUTPUT_SUBMIT, OUTPUT_ANSWER, OUTPUT_EVENT and OUTPUT_SESSION stand there as for every client with an application inside.  The answers to
 *          the plug-in's own users bear no opcode.
 * Memory:  all in the plug-in's arena.  Functions are addresses in the object, which stays where it is.
 */
#ifndef SIM_PLUGIN_ZOOKEEPER_H
#define SIM_PLUGIN_ZOOKEEPER_H

#include "protocol/client/client.h"
#include "sim/plugin/plugin_internal.h"

struct zookeeper *zookeeper_create(struct arena *arena, const struct client_config *config);

void zookeeper_boot(struct plugin *self, const struct input *input, struct outputs *outputs);

/* Whether an input is the client's; then zookeeper_step() takes it. */
bool zookeeper_takes(const struct plugin *self, const struct input *input);
void zookeeper_step(struct plugin *self, const struct input *input, struct outputs *outputs);

const struct node *zookeeper_client(const struct plugin *self);

#define ZOOKEEPER_DEADLINES_MAX 16
size_t zookeeper_deadlines(const struct plugin *self, struct deadline *deadlines, size_t capacity);

/* The second half of each step. */
void zookeeper_listen(struct plugin *self, const struct input *input, struct outputs *outputs);

/* What the plug-in's calls do, inside contain(). */
void zookeeper_open(struct plugin *self, struct outputs *outputs, zksim_zk_function *session);
void zookeeper_close(struct plugin *self, struct outputs *outputs);
void zookeeper_ask(struct plugin *self, struct outputs *outputs, const struct zksim_zk_request *request);

#endif
