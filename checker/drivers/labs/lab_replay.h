/* lab_replay.h -- Chooses the runs of a test's search by replay, for one seed.
 *
 * `zksim explore` tries one fault at every point before it tries two.  A test can afford only a few runs, so it draws
 * them from the same paths (frontier.h).  The test runs them itself, so that the sandbox treats them like its others.
 */
#ifndef CHECKER_DRIVERS_LABS_LAB_REPLAY_H
#define CHECKER_DRIVERS_LABS_LAB_REPLAY_H

#include "sim/run/points.h"
#include "sim/scenario/scenario.h"

#define LAB_REPLAYS_OF_SEED 12U

struct lab_replay;

/* It begins with the scenario's own run.  The scenario must outlive it.  NULL with an error if its plan is unfit. */
struct lab_replay *lab_replay_new(const struct scenario *scenario, uint64_t seed, GError **error);
void lab_replay_free(struct lab_replay *replay);

/* The present run has to fill this. */
struct point_list *lab_replay_points(struct lab_replay *replay);

/* Gets the record of the present run, which has passed.  Returns the lines that the next run adds to the scenario, in
 * a new string, or NULL after the last. */
char *lab_replay_next(struct lab_replay *replay, const struct record *record);

#endif
