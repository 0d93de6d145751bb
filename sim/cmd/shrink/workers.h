/* workers.h -- Forked processes that each answer one question with yes or no.
 *
 * Answers are collected in the order of the questions, so a result does not depend on the number of jobs.
 */
#ifndef SIM_CMD_SHRINK_WORKERS_H
#define SIM_CMD_SHRINK_WORKERS_H

#include "sim/cmd/cli/command.h"

struct workers {
    size_t count, jobs; /* questions in all, and at once; the caller sets these and zeroes the rest */
    size_t started, finished;
    pid_t *pids;
};

enum worker_answer {
    WORKER_NO,
    WORKER_YES,
    WORKER_KILLED, /* by its limit of CPU time, or by SIGKILL */
    WORKER_DIED,
};

/* Forks until `jobs` workers run.  Returns true in a new worker, which has question number `started` and must end with
 * worker_exit(). */
bool workers_fork(struct workers *workers);
_Noreturn void worker_exit(bool yes);

/* Waits for the oldest worker.  Ends the program if that worker ran out of memory. */
enum worker_answer workers_wait(struct workers *workers);

/* The same for one process. */
enum worker_answer worker_reap(pid_t pid);

/* Kills the workers that still run, and frees the pool's memory. */
void workers_end(struct workers *workers);

#endif
