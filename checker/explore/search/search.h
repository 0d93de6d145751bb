/* search.h -- Trying orders of events: a counterexample, or the whole space, or how far it came.
 *
 * Orders:  breadth  every event of every state, nearest states first; below is about this one
 *          depth    the same states depth first, without trying twice what commutes (search_depth.c)
 *          walk, pct, guided   walks at random through spaces too large (search_walk.c, search_guided.c): they find, they never prove
 *
 * Model:   states are numbered in the order of their discovery; a level of the search is a range of numbers.  A state is expanded once:
 *          every event of space_events() is applied to it.  With several workers each level is divided among processes that meet at its end; the sets
 *          of states, the counts and the depth of the first violation do not depend on how many.
 * Fewer:   with reductions a state stands for more worlds than itself (postpone.h), and a level is one choice or several, so that the first
 *          violation need not be the nearest.  They are left off where that would be unsound or change what was asked: where recovery is checked, which is
 *          said of every single world; within a depth, which counts choices; and beside symmetry.
 *          They are switched off between two levels if they do not pay.
 * Verdict: `complete` only when every state was expanded and no limit was met, but see search_collision_chance();
 *          whatever cut the search short is named.
 * Path:    a violation is told by the numbers of the events that lead to it from the initial state; search_path() runs them again.
 */
#ifndef CHECKER_EXPLORE_SEARCH_SEARCH_H
#define CHECKER_EXPLORE_SEARCH_SEARCH_H

#include "checker/explore/search/liveness.h"
#include "checker/explore/space/postpone.h"
#include "checker/explore/space/space.h"
#include "checker/explore/space/symmetry.h"
#include "checker/explore/store/states.h"

struct search;

enum search_end {
    SEARCH_COMPLETE, /* everything within the plan was tried */
    SEARCH_VIOLATION,
    SEARCH_DEPTH, /* limits of the plan */
    SEARCH_STATES,
    SEARCH_STEPS,
    SEARCH_MEMORY,
    SEARCH_TIME,
    SEARCH_INTERRUPTED,
    SEARCH_OVERFLOW, /* a node, a connection or a monitor reached a limit of ours */
    SEARCH_WALKED,   /* all walks were made */
    SEARCH_DISK,     /* what was to be spilled did not fit */
    SEARCH_PAUSED,   /* search_run() goes on when it is called again */
    SEARCH_DIED,     /* a worker process ended before its work was done */
};

#define WALKS_PER_STATE 2U /* Among rounds, walks end once they are so many times their states. */

enum search_order {
    ORDER_BREADTH,
    ORDER_DEPTH,
    ORDER_WALK,
    ORDER_PCT,
    ORDER_GUIDED,
};
#define SEARCH_ORDER_COUNT 5

/* Whether one world stands for all that differ in the names of interchangeable nodes (symmetry.h). */
enum symmetry_use {
    SYMMETRY_OFF,
    SYMMETRY_WHERE_SOUND,
    SYMMETRY_ON, /* or it is an error */
};

struct search_options {
    uint32_t jobs;        /* worker processes; 1: this one */
    bool keep_going;      /* to other violations: breadth and depth also beyond one, walks with the next walk */
    uint64_t guarantees;  /* bit per enum guarantee_id: those watched, all others may break; 0: all */
    uint64_t ends_at;     /* those whose violation ends the search, whereas it goes past the others; 0: all */
    uint64_t progress_ns; /* between calls of `progress` */
    void (*progress)(const struct search *search);
    uint32_t round;          /* its number among the rounds, from 1; 0: it is the only search */
    volatile int *interrupt; /* not 0: stop at once; may be NULL */
    bool
        run_every_step; /* nothing is remembered of what nodes do: each step is run again, and must come out the same */
    bool recovery;      /* also that every state has a continuation that makes the ensemble available (progress.h) */
    /* Gets the numbers of the events of a path whose end is undecided, and returns the guarantees that its replay
     * violates or leaves without a verdict.  `violated` gets the former.  NULL: such a path passes. */
    uint64_t (*replay)(void *self, const uint32_t *events, uint32_t count, uint64_t *violated);
    /* Gets those of the path to a lasso's state, and returns the verdict of its rule in a replay.  It explains a
     * violation.  NULL: rules about progress are not checked. */
    enum verdict (*replay_lasso)(void *self, const uint32_t *events, uint32_t count, const struct lasso *lasso,
                                 char explanation[MONITOR_EXPLANATION_MAX]);
    void *replay_self;
    bool judges_endless_paths; /* `replay` also gets the path to each state in a trap (endless.h) */
    bool fails_livelocks;      /* otherwise they are only marked */
    bool may_be_resumed;       /* from a checkpoint, if a limit ends it */
    bool blames_timeouts;      /* see struct monitor_config */
    bool unwatched;            /* without monitors: nothing is judged */
    bool keeps_vectors;        /* breadth, for tests: states_vector() works for all states */
    uint32_t fingerprint_bits; /* for tests: see states_shorten_fingerprints(); 0: all */
    uint32_t level_for_jobs;   /* breadth: the workers begin at a level of so many states; 0: a default */
    enum search_order order;
    bool no_reduction;                 /* depth: every event of every state */
    bool verify;                       /* depth: do what is said to commute in both orders, and compare (ensured) */
    uint64_t seed;                     /* walk, pct, guided: the same seed, the same walks */
    uint32_t walks;                    /* how many */
    struct walk_shard *shard;          /* walk, pct: see walk_shard.h; NULL: it makes all walks */
    uint32_t pct_depth;                /* pct: ordering constraints that a bug needs */
    const struct explore_start *start; /* before the first state; they outlive the search */
    uint32_t start_count;
    uint64_t pause_ns;          /* breadth: search_run() returns SEARCH_PAUSED so often; 0: never */
    uint32_t reductions;        /* breadth: mask of enum reduction, those that may be used */
    bool keeps_reductions;      /* also if they do not pay */
    enum symmetry_use symmetry; /* breadth; whoever makes the search decides, and gives it what it is to use */
};

/* The first violation found, of the least depth. */
struct search_violation {
    uint64_t broken;
    uint32_t state; /* before its last event */
    uint32_t event; /* its number, or UINT32_MAX: the state itself, at its end */
    uint32_t depth;
    bool explains_several; /* its event broke several guarantees, and the explanation is about one of them */
    bool is_at_start;      /* it came about on the way to the first state */
    bool is_of_replay;     /* no monitor has seen it, but the replay of an undecided end */
    bool is_unknown;       /* that replay has no verdict either */
    bool is_lasso;         /* it goes on from its state, as options.replay_lasso has seen */
    char explanation[MONITOR_EXPLANATION_MAX];
};

struct search_counts {
    uint64_t expanded;         /* states whose every event was tried */
    uint64_t transitions;      /* events tried */
    uint64_t steps;            /* single events performed, prompt ones included */
    uint64_t terminal;         /* states where nothing can happen any more */
    uint64_t ends;             /* states where nothing but a fault can */
    uint64_t ends_not_serving; /* those of them with a server that runs and does not serve */
    uint64_t replays;          /* of those ends that were undecided */
    uint64_t coverage;
    uint64_t broken; /* every guarantee seen broken */
    bool overflow;
    uint64_t put_off; /* events, by a reduction */
    bool has_put_off; /* in states that are to be expanded again */
};

/* What the walks were like. */
struct search_tour {
    uint64_t walks; /* made */
    uint64_t cut;   /* by the limit of depth */
    uint64_t choices;
    uint32_t longest;
    uint32_t threads;  /* pct: n of its guarantee */
    uint32_t steps;    /* pct: k of its guarantee */
    uint64_t restarts; /* guided: walks that began at a state which had shown something rare */
};

/* `symmetry` outlives the search; NULL: every world stands for itself. */
struct search *search_new(struct shared *shared, struct space *space, const struct explore_plan *plan,
                          const struct search_options *options, struct symmetry *symmetry);
void search_free(struct search *search);

/* Interns the initial state; what happened until it had come about is told to `sight`.  Returns how many of options.start were made. */
uint32_t search_begin(struct search *search, struct space_sight *sight);

/* Until it ends.  What cut a search short that goes by breadth can be given more room, and then it goes on when this is called again, in this
 * process or in one that has read the region from a checkpoint: to the same end as if it had never stopped. */
enum search_end search_run(struct search *search);

/* Whether more room would let it go on, after search_run(). */
bool search_can_go_on(const struct search *search);
/* SEARCH_DIED: what happened to the worker. */
const char *search_death(const struct search *search);

uint32_t search_depth(const struct search *search); /* levels completed */
/* How many permutations of nodes; 1: every world stands for itself. */
uint32_t search_permutations(const struct search *search);
/* Mask of enum reduction: those in use, after search_begin(). */
uint32_t search_reductions(const struct search *search);
/* The number of levels after which they were switched off; 0: they were not. */
uint32_t search_reductions_end(const struct search *search);
/* Whether each level is one choice: the search goes by breadth, and nothing was put off. */
bool search_counts_choices(const struct search *search);
uint32_t search_states(const struct search *search);
uint32_t search_frontier(const struct search *search); /* states or walks that wait */
uint64_t search_memory(const struct search *search);   /* octets */
/* What the plan's `steps` limit: single events, and a surcharge for slow work.  Between two levels or two batches of
 * walks it is the same for any number of workers. */
uint64_t search_work(const struct search *search);
/* A bit for each enum timer that was among the events of some state. */
uint64_t search_offered_timers(const struct search *search);
/* The same for each enum explore_budget. */
uint64_t search_offered_budgets(const struct search *search);
const struct search_options *search_asked(const struct search *search);
void search_counts(const struct search *search, struct search_counts *counts);
void search_tour(const struct search *search, struct search_tour *tour);
const struct search_violation *search_violation(const struct search *search); /* NULL: none */
struct states *search_visited(const struct search *search);
/* An estimate of the chance that it took two different states, or two different states of a node, for one. */
double search_collision_chance(const struct search *search);

/* Makes the first violation of that guarantee, which search_counts() has as broken, the one that search_violation() tells.  The search
 * cannot go on after it. */
void search_turn_to(struct search *search, enum guarantee_id id);

/* Where events were put off: finds those that lead to the violation, and leaves out what is not needed.  The search cannot go on after it. */
void search_trace_back(struct search *search);

/* Applies the events that lead to the violation, after search_begin()'s state was loaded; the space's listener hears every one.  If what breaks is
 * that a fair continuation does not recover, that follows; returns how many single events come before it, or 0. */
uint32_t search_path(struct search *search, const struct search_violation *violation);
/* The same for the events that options.replay gets. */
void search_follow(struct search *search, const uint32_t *events, uint32_t count);
/* The same for options.replay_lasso, with the lasso; see liveness_show(). */
void search_follow_lasso(struct search *search, const uint32_t *events, uint32_t count, const struct lasso *lasso,
                         void (*mark)(void *self), void *self);
/* For an owner of options.replay_self that has moved. */
void search_replay_with(struct search *search, void *self);
/* Whether it checks the rules about progress on its graph of states. */
bool search_checks_liveness(const struct search *search);
/* Of the fair continuations that recovered, the longest; 0: none was asked for. */
uint32_t search_longest_recovery(const struct search *search);

const char *search_end_text(enum search_end end);
/* Scripts and the grader of labs read these names, so they never change; the texts may. */
const char *search_end_name(enum search_end end);
const char *search_order_name(enum search_order order); /* "breadth" */

#endif
