/* lasting.h -- Forked processes that each answer one question after another with yes or no.
 *
 * They serve where a process for each question (workers.h) would spend most of its time starting an external program.
 */
#ifndef SIM_CMD_SHRINK_LASTING_H
#define SIM_CMD_SHRINK_LASTING_H

#include "sim/cmd/shrink/workers.h"

struct lasting;

/* Runs in a worker.  A zero byte follows the question. */
typedef bool lasting_function(const void *question, uint64_t *number);

/* A worker starts when it gets its first question, and again after it has died. */
struct lasting *lasting_new(size_t jobs, lasting_function *answer);
void lasting_free(struct lasting *lasting);

/* Drops the answer to this worker's earlier question, if nobody has waited for it. */
void lasting_ask(struct lasting *lasting, size_t worker, const void *question, size_t size);

/* As workers_wait().  `number` is 0 if the worker has died. */
enum worker_answer lasting_wait(struct lasting *lasting, size_t worker, uint64_t *number);

#endif
