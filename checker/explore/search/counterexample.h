/* counterexample.h -- A violation that a search found, as a schedule, and whether the offline checker sees it in a replay.
 *
 * Monitors and the offline checker are two implementations of the guarantees.  Where they disagree one of them is wrong, which is
 * zksim's bug and says nothing about the protocol.
 */
#ifndef CHECKER_EXPLORE_SEARCH_COUNTEREXAMPLE_H
#define CHECKER_EXPLORE_SEARCH_COUNTEREXAMPLE_H

#include "checker/explore/search/explorer.h"
#include "sim/run/schedules/schedule.h"

struct counterexamples {
    struct search_violation first;
    struct schedule *schedule;           /* of the first */
    bool is_shortest;                    /* no path within the plan has fewer choices */
    uint64_t confirmed;                  /* bit per enum guarantee_id: a replay violates it too */
    uint64_t refuted;                    /* only the search says so */
    uint64_t undecided;                  /* the replay has no verdict either, which fails a run */
    char *explanations[GUARANTEE_COUNT]; /* of these three, one line */
    GHashTable *broken_rules;            /* by the name of each rule that a replay violates: one line */
    GHashTable *undecided_rules;         /* the same for those that it leaves unknown */
};

/* Returns the guarantees whose path was replayed, with any result.  `self` may be NULL. */
static inline uint64_t counterexamples_replayed(const struct counterexamples *self)
{
    return self == NULL ? 0 : self->confirmed | self->refuted | self->undecided;
}

/* Returns a schedule of the explorer's scenario with these moves, which are struct move. */
struct schedule *counterexample_schedule(const struct explorer *explorer, const GArray *path);
/* Lets as much time follow its moves as the checks of a built-in protocol need. */
void counterexample_let_time_pass(struct schedule *schedule, bool keeps_faults);
/* Replays such a schedule into the record.  False if a move cannot happen. */
bool counterexample_perform(const struct explorer *explorer, const struct schedule *schedule, struct record *record);

/* Replays a path (of struct move) whose end the monitors leave undecided, and lets time pass after it.  Returns the
 * watched guarantees that are then violated, or named and still unknown.  `violated` gets only the former. */
uint64_t counterexample_decide(const struct explorer *explorer, const GArray *path, uint64_t *violated);

/* Replays a path for each guarantee that the search saw broken.  NULL if there is none.  The search cannot go on after it. */
struct counterexamples *counterexamples_new(struct explorer *explorer);
/* Returns the first with the guarantees that only another search saw broken.  Takes both; either may be NULL. */
struct counterexamples *counterexamples_join(struct counterexamples *self, struct counterexamples *other);
void counterexamples_free(struct counterexamples *counterexamples); /* NULL: nothing */

#endif
