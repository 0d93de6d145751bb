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
    uint64_t digest; /* of the lines and the answers to them; 0: there are none.  plugin_digest() needs it first */
    char *lines;     /* inputs, each followed by the replies to its questions */
    uint32_t length, capacity;
    uint32_t steps;
    uint32_t is_too_long; /* the lines were given up */
};

/* Adds a step that the process has just taken.  `lines` holds the input and the replies. */
void journal_add(struct journal *journal, const struct plugin *self, struct bytes lines, uint64_t answer_digest);

/* Makes the journal one line, which the process has not got yet. */
void journal_replace(struct journal *journal, const struct plugin *self, struct bytes line);

/* Gives the lines to a process that runs.  Returns the problem if it answers differently, or NULL. */
const char *journal_replay(struct exec_program *exec, const struct journal *journal);

/* Makes the process run and have the node's state.  Returns the problem, or NULL. */
const char *journal_restore(const struct journal *journal, const struct plugin *self);

/* Between two steps, the journal is in the node's copy of the variables. */
static inline const struct journal *journal_of(const struct plugin *self)
{
    return (const struct journal *)(const void *)self->data;
}

/* ---- in an exploration (state.h) ---- */

/* Whether the node's journal is its saved state. */
bool state_is_saved(const struct plugin *self);

/* These return the problem, or NULL. */
const char *state_save(struct journal *journal, const struct plugin *self);
const char *state_load(const struct journal *journal, const struct plugin *self);

#endif
