/* liveness.h -- Checks the rules about progress on the graph of a search's pending states (pending_graph.h).
 *
 *   deadlock   an obligation is open, and nothing can happen
 *   trap       no path closes it
 *   livelock   a fair cycle leaves it open, but there is a way out
 *   collision  the same, but only if timers fire in the same unlucky order again and again
 *
 * Where the graph is cut, a few long continuations have to close the obligation.  If none does, a timed replay decides.
 * A replay also confirms each finding but a collision, and makes the final reads of `agree in the end`.
 *
 * For a built-in protocol, space_end() has those continuations, because random walks need them too.
 *
 * What is only noted, and the rules that could not be decided everywhere, go into the marks (monitor.h).
 */
#ifndef CHECKER_EXPLORE_SEARCH_LIVENESS_H
#define CHECKER_EXPLORE_SEARCH_LIVENESS_H

#include "checker/explore/space/obligation.h"
#include "sim/record/record.h"

enum lasso_kind {
    LASSO_DEADLOCK,
    LASSO_TRAP,
    LASSO_LIVELOCK,
    LASSO_UNDECIDED, /* time has to pass after it */
};

/* A path and a loop, which may be empty. */
struct lasso {
    enum lasso_kind kind;
    struct obligation obligation;
    uint32_t state;  /* of the search, where it begins */
    GArray *numbers; /* uint32_t: among the pending_events() of each state from there on */
    uint32_t loop;   /* the index of the loop's first event */
};

/* Returns the verdict that a replay gives the lasso's rule.  A violation ends the pass unless its rule is passed. */
typedef enum verdict(lasso_judge)(void *self, const struct lasso *lasso);

struct liveness;

/* `is_fair`: livelocks are asked for.  NULL when memory is exhausted. */
struct liveness *liveness_new(struct shared *shared, struct space *space, bool must_recover, bool is_fair);
void liveness_free(struct liveness *liveness);

/* Whether the graph still has room for the obligations of this state.  Those states must come in the order of a
 * single process: which of them get a replay or a continuation depends on it, and the final reads on their paths. */
bool liveness_takes(const struct liveness *liveness, uint32_t state);

/* Notes the obligations of a state of the search.  Those of a state that it does not take stay undecided.  The
 * pending states go into `held` (states.h), and count once they are inserted.  That fails if memory is exhausted. */
void liveness_hold(struct liveness *liveness, const uint32_t *vector, uint32_t state, GArray *held,
                   struct space_sight *sight);
bool liveness_insert_held(struct liveness *liveness, GArray *held);

struct liveness_order {
    uint32_t states;    /* of the search */
    uint64_t steps_max; /* of its plan; 0: no limit */
    bool is_fair;       /* a livelock is a violation */
    /* The search is, or has ended undecided.  Otherwise this only looks for a violation, and gives up sooner. */
    bool is_complete;
    lasso_judge *judge;
    bool (*must_stop)(void *self);
    void *self;
};

/* Returns whether the last lasso that it gave to the judge ends the search.  `sight` tells if memory is exhausted. */
bool liveness_check(struct liveness *liveness, const struct liveness_order *order, struct space_sight *sight);

/* Performs the lasso from that world for the space's listener.  Calls `mark` after the healing and before the loop. */
void liveness_show(struct liveness *liveness, const uint32_t *vector, const struct lasso *lasso,
                   void (*mark)(void *self), void *self);

#endif
