/* same_core.h -- Keeps zksim and the process that it talks to on one core.
 *
 * The two never compute at the same time, but the kernel wakes each on an idle core.  That costs more than a short step
 * does.  Now and then zksim is free to move again, and the process follows it.  So several workers still spread over
 * the cores.  A program with several threads or processes is left alone.
 */
#ifndef SIM_PLUGIN_EXEC_SAME_CORE_H
#define SIM_PLUGIN_EXEC_SAME_CORE_H

#include <stdint.h>
#include <sys/types.h>

/* It is zero for a new process. */
struct same_core {
    uint64_t inputs;
    pid_t process; /* 0: it is left alone */
    int core;
};

/* Is called before each input. */
void same_core_keep(struct same_core *self, pid_t keeper);

/* Gives zksim all its cores back. */
void same_core_release(void);

#endif
