/* child.h -- Another program that works for this one, and what it has printed.
 *
 * It has a process group of its own, which ends with it.  It also ends when this process does.
 */
#ifndef SIM_CMD_COMPARE_CHILD_H
#define SIM_CMD_COMPARE_CHILD_H

#include <stdbool.h>
#include <stdint.h>

#include <glib.h>

#define child_free compared_child_free /* sim/host/child.h has this name too */

enum child_state {
    CHILD_RUNS,
    CHILD_ENDED,
    CHILD_HUNG,    /* it printed no result within the timeout, and was killed */
    CHILD_FLOODED, /* it printed more than any zksim does, and was killed */
};

struct child {
    enum child_state state;
    int status; /* as waitpid() gives it */
    GString *output, *diagnostics;
    GPid pid;
    int pipes[2]; /* for these two; -1: closed */
    int64_t started_us;
    int64_t first_heard_us, heard_us; /* It printed its first and its latest line then. */
};

/* `argv` ends with NULL, and `environment` may be NULL.  Returns NULL with an error. */
struct child *child_start(char **argv, char **environment, GError **error);

/* Reads what the children print, and notes which have ended.  Returns after a fifth of a second at most. */
void children_wait(struct child **children, guint count, int64_t timeout_ns);

/* Kills it if it still runs.  NULL is allowed. */
void child_free(struct child *child);

#endif
