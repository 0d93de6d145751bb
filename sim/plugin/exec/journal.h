/* journal.h -- The lines that a node's program has received since the node started.  They stand for the node's state.
 *
 * The journal lies in the node's arena, so it is copied and restored with the world.  The process may lack that state:
 * it was stopped, zksim has forked, or the world was restored.  It then gets the lines again, and its outputs are
 * dropped.
 */
#ifndef SIM_PLUGIN_EXEC_JOURNAL_H
#define SIM_PLUGIN_EXEC_JOURNAL_H

#include "sim/plugin/exec/answer.h"

struct journal {
    char *lines; /* inputs, each followed by the replies to its questions */
    uint32_t length, capacity;
    uint64_t digest; /* of the lines and the answers to them; 0: there are none */
    uint32_t steps;
    uint32_t is_too_long; /* the lines were given up */
};

/* Adds a step that the process has just taken.  `lines` holds the input and the replies. */
void journal_add(struct journal *journal, const struct plugin *self, struct bytes lines, uint64_t answer_digest);

/* Makes the process run and have the node's state.  Returns the problem, or NULL. */
const char *journal_restore(const struct journal *journal, const struct plugin *self);

/* Between two steps, the journal is in the node's copy of the variables. */
static inline const struct journal *journal_of(const struct plugin *self)
{
    return (const struct journal *)(const void *)self->data;
}

#endif
