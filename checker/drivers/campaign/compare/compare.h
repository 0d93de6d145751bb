/* compare.h -- Runs the same scenarios and seeds on two sides, and says how they differ.
 *
 * Each side is a zksim program with options, which runs `sweep` for batches of seeds and `run` for a history.  So a
 * side may be any release, and nothing here loads a protocol.  The output calls the sides "base" and "new".
 */
#ifndef CHECKER_DRIVERS_CAMPAIGN_COMPARE_COMPARE_H
#define CHECKER_DRIVERS_CAMPAIGN_COMPARE_COMPARE_H

#include "checker/measures/measures.h"
#include "checker/outcome.h"
#include "checker/paired.h"
#include "checker/timeline/behaviour.h"

#define COMPARE_RUNS_MAX 1000000U /* of one side, over all scenarios */

enum { BASE, CHANGED, SIDE_COUNT };

/* Any member may be NULL. */
struct compare_side {
    char *program;  /* NULL: this one */
    char *protocol; /* replaces the scenarios' own; a folder stands for the file of the same name in it */
    char **set_pairs, **flaw_names;
    char **environment; /* of its processes; NULL: that of this one */
};

/* The run of one side. */
struct side_history {
    struct record *record;
    GArray *acts;
};

/* Returns NULL after the last one. */
static inline const struct act *side_history_act(const struct side_history *run, guint index)
{
    return index < run->acts->len ? &g_array_index(run->acts, struct act, index) : NULL;
}

struct first_difference;

struct compare_order {
    struct compare_side base, changed;
    struct compare_side both; /* only its settings and flaws count */
    char **scenarios;         /* paths, as scenario_files() gives them */
    uint64_t first_seed;
    uint64_t seed_count; /* 0: until the time is over */
    int64_t time_ns;     /* after which no further runs begin; 0: no limit */
    bool counts_cpu;     /* that time is CPU time for each of the jobs */
    int64_t timeout_ns;  /* for one run; 0: the default */
    unsigned jobs;
    char **thresholds;       /* as typed */
    bool may_lack_seeds;     /* A threshold that too few seeds leave unchecked costs no status. */
    bool tells_no_gaps;      /* of its budget, because the verdict is already certain */
    bool reads_no_histories; /* No time is left to find the first difference. */
    bool wants_same, shows_all;
    char *folder; /* for the two histories of the first difference; NULL: they are not kept */
    int width;    /* of the two diagrams together; 0: the default */

    /* Fills the time, the events and the diagram.  A higher layer has it: first_difference_diagram.h. */
    void (*describe)(const struct side_history runs[SIDE_COUNT], guint common, int width,
                     struct first_difference *first_difference);
};

enum behaviour {
    BEHAVIOUR_SAME,
    BEHAVIOUR_DIFFERENT,
    BEHAVIOUR_UNKNOWN,
};

enum threshold_result {
    THRESHOLD_NONE,
    THRESHOLD_WITHIN,
    THRESHOLD_UNDECIDED, /* the interval reaches beyond it */
    THRESHOLD_EXCEEDED,
};

struct difference {
    enum measure measure;
    struct paired_estimate estimate;
    bool is_worse;
    bool is_better; /* never while the service is worse, because a run that stops serving also costs less */
    enum threshold_result threshold;
};

struct verdict_change {
    uint64_t seed;
    const char *verdicts[SIDE_COUNT];
};

struct compared_scenario {
    char *name;               /* as users type it */
    GArray *runs[SIDE_COUNT]; /* struct side_history (runs.h), by seed */
    guint seeds, different_runs;
    GArray *verdict_changes; /* struct verdict_change */
    GArray *differences;     /* struct difference: each measure that both sides have */
};

/* The first event at which the two runs of a seed differ. */
struct first_difference {
    const struct compared_scenario *scenario;
    uint64_t seed;
    int64_t time_ns;
    char *events[SIDE_COUNT]; /* in words */
    char *diagram;
    char *command; /* shows more */
};

struct side {
    const char *name;
    char *program, *version;
    char *label;         /* the program and the options that only this side has */
    GPtrArray *options;  /* char *: for each of its commands */
    GPtrArray *files;    /* char *: of the scenarios, as it runs them */
    char **environment;  /* belongs to the order */
    uint64_t simulation; /* its version; 0: it does not say */
    bool has_measures;
    bool has_jar; /* its options name Apache's server */
};

struct comparison {
    const struct compare_order *order;
    enum behaviour behaviour;
    bool is_of_itself; /* it checks determinism */
    struct side sides[SIDE_COUNT];
    struct compared_scenario *scenarios;
    guint scenario_count, runs, different_runs;
    struct first_difference *first_difference; /* NULL: none was found */
    struct check_outcome outcome;              /* counts pairs of runs */
    GPtrArray *failures, *notes;               /* char *: sentences; a failure is one that costs a status */
    char *scratch;                             /* a temporary folder while the sides run */
};

/* For a caller that refuses a mistake before other long work.  Returns false with an error. */
bool compare_check_thresholds(char *const *texts, GError **error);

/* Returns NULL with an error for bad input.  The order must outlive the result.  An interrupt or a failure of the
 * machine ends the runs, and the result has those that were complete. */
struct comparison *compare_run(const struct compare_order *order, GError **error);
void comparison_free(struct comparison *comparison);

#endif
