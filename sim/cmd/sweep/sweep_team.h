/* sweep_team.h -- The processes that make the runs of a sweep, each one run at a time.
 *
 * A process that dies takes its run with it: that is the run's answer, and another process takes its place.  All end with this one, however
 * it ends.
 */
#ifndef SIM_CMD_SWEEP_SWEEP_TEAM_H
#define SIM_CMD_SWEEP_SWEEP_TEAM_H

#include "checker/campaign/sweep/sweep_worker.h"

#define SWEEP_WORKERS_MAX 256U

struct sweep_team;

/* NULL with an error if the system has no more processes. */
struct sweep_team *sweep_team_start(const struct sweep_job *job, unsigned count, GError **error);

/* False if all are at work. */
bool sweep_team_give(struct sweep_team *team, const struct sweep_task *task);

/* The next answer there is; NULL after a fifth of a second without one, or on an interrupt. */
struct sweep_answer *sweep_team_wait(struct sweep_team *team);

/* Ends them at once, and what they are at. */
void sweep_team_end(struct sweep_team *team);

#endif
