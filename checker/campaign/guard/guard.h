/* guard.h -- What the files of `zksim guard` share.  docs/guides/guard.md describes the command.
 *
 *   plan.c      sorts the scenarios into the parts of the search
 *   search.c    shares the time among them, as short jobs (jobs.h)
 *   answers.c   reads what a job printed
 *   failure.c   shrinks what was found, and tries it with the base
 *   base.c      finds the version before the change, and compares with it
 *   copies.c    bounds the number of revisions in the cache
 *   verdict.c   prints the result
 */
#ifndef CHECKER_CAMPAIGN_GUARD_GUARD_H
#define CHECKER_CAMPAIGN_GUARD_GUARD_H

#include "checker/campaign/compare/compare.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/guard/jobs.h"
#include "sim/words/output_file.h"

enum guard_part {
    PART_CHAOS,
    PART_CONFORMANCE,
    PART_SCENARIOS,
    PART_EXPLORATIONS,
    PART_DRAWN,
    PART_COMPARE, /* follows the search */
    PART_COUNT,
};

/* The last entry is NULL. */
extern const char *const guard_part_names[PART_COUNT + 1];

/* A target is a scenario that is swept or explored, or else the drawn explorations. */
struct guard_target {
    enum guard_part part;
    char *path;     /* is NULL for the drawn explorations */
    char *protocol; /* is the full path of its own protocol, or NULL */
    bool removes_flaws;
    bool checks_only_crashes; /* is set when the explorer can follow none of its rules */
    uint64_t next_seed;
    uint64_t size;  /* counts the seeds of its next job, or the states */
    double charged; /* The target that was charged least gets its part's next job. */
    unsigned running;
    bool is_finished;
    bool may_be_refused; /* is set for an exploration that the user did not name */
    uint64_t runs, complete, states;
    bool has_checked;
};

/* A task is what one job does. */
struct guard_task {
    struct guard_target *target;
    uint64_t first_seed, size;
};

enum guard_harm {
    HARM_VIOLATION,
    HARM_EXPECTATION,
    HARM_NEVER_SEEN, /* No run met a `sometimes` line. */
    HARM_CRASH,
    HARM_HANG,
    HARM_MEMORY,
};

enum guard_base_does {
    BASE_NOT_TRIED,
    BASE_PASSES,
    BASE_FAILS_TOO,
    BASE_CANNOT_TELL,
};

struct guard_failure {
    const struct guard_target *target;
    uint64_t seed;
    enum guard_harm harm;
    char *guarantee; /* is a guarantee or a rule; only a violation has one */
    char *summary;
    char *cause;           /* tells violations of one guarantee apart, or is NULL */
    char *explanation;     /* is that of the smallest form, in several lines, or NULL */
    char *command;         /* repeats it as it was found */
    char *scenario, *file; /* The smallest form of it is a text and a file, either of which may be NULL. */
    char *file_command;    /* repeats that form */
    enum guard_base_does base;
};

struct guard_base {
    char *program;      /* is another build, or NULL for this one */
    char *name;         /* is NULL if there is no base */
    char *top, *copy;   /* A revision of the repository `top` has been copied to the folder `copy`. */
    int lock;           /* keeps the copy from being removed, or is -1 */
    char **environment; /* is NULL if it needs none of its own */
};

enum guard_format {
    GUARD_TEXT,
    GUARD_JSON,
    GUARD_MARKDOWN,
};

struct guard {
    /* The command line sets these. */
    int64_t started_us, budget_us;
    uint64_t seed;
    unsigned jobs;
    unsigned wanted; /* has a bit for each part */
    bool shrinks;
    struct job_limits limits;
    char **flaws, **thresholds;
    char *folder;
    char *program;
    struct guard_base base;

    GPtrArray *targets;
    GPtrArray *compared; /* holds the targets of the comparison */
    double cpu_seconds[PART_COUNT];
    GTree *unchecked; /* maps each rule and `sometimes` line to what the sweeps saw of it (answers.c) */
    GPtrArray *notes; /* say what was left out */
    struct guard_failure *failure;
    struct compare_order order;
    struct comparison *comparison;
    char *not_compared;    /* says why there is no comparison */
    bool needs_comparison; /* The user gave a threshold. */
    bool has_gap;          /* A scenario could not run, or the comparison broke down. */
};

static inline bool guard_wants(const struct guard *guard, enum guard_part part)
{
    return (guard->wanted >> part & 1U) != 0;
}

static inline int64_t guard_left_us(const struct guard *guard)
{
    return guard->started_us + guard->budget_us - g_get_monotonic_time();
}

/* ---- plan.c ---- */

/* Fills `targets` and `compared` from the scenarios and folders, or from the library if there are none. */
bool guard_plan(struct guard *guard, char **names, GError **error);
void guard_target_free(gpointer target);

/* ---- search.c ---- */

/* Searches until `until_us` or the first failure.  Each part gets one job even if the time is over. */
bool guard_search(struct guard *guard, int64_t until_us, GError **error);

/* Runs one seed of a scenario, and may set `failure`. */
void guard_try_seed(struct guard *guard, struct guard_target *target, uint64_t seed);

void guard_add_argument(GStrvBuilder *arguments, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* Adds --without-flaws and --check, as the target needs them. */
void guard_add_target_options(const struct guard_target *target, GStrvBuilder *arguments);

/* An exploration that is merely large has to stop by itself, well before it is taken for a hang or a leak. */
void guard_add_exploration_limits(const struct guard *guard, const struct guard_target *target, int64_t time_us,
                                  GStrvBuilder *arguments);

/* Adds the flaws of the command line. */
void guard_add_flaws(const struct guard *guard, GStrvBuilder *arguments);

/* ---- answers.c ---- */

/* Counts what the job did, and may set `failure`. */
void guard_read_answer(struct guard *guard, const struct guard_task *task, const struct job *job);

/* Reports the rules and `sometimes` lines that no sweep got to see. */
void guard_judge_unchecked(struct guard *guard);

/* Says whether a job of `run` or `explore` shows the same failure. */
bool guard_shows_failure(const struct job *job, const struct guard_failure *failure);

/* Returns the explanation of a violation in the result of a run or an exploration, or NULL if it has no such one. */
char *guard_explanation_of(const char *result, const char *name);

/* Returns the cause of that violation in the same way.  It has no numbers or folders, which differ between versions. */
char *guard_cause_of(const char *result, const char *name);

/* Returns the first value of a query about the JSON text ?1, in a new string, or NULL. */
char *guard_select(const char *json, const char *sql);

/* ---- failure.c ---- */

/* Returns FOLDER/SCENARIO-SEED.ENDING, in a new string.  It adds a number if somebody else's file has that name. */
char *guard_file_for(const struct guard *guard, const struct guard_target *target, uint64_t seed,
                     enum output_kind kind);

/* Fills in what the search left open of `failure`. */
void guard_follow_up(struct guard *guard);
void guard_failure_free(struct guard_failure *failure);

/* ---- base.c ---- */

bool guard_take_program(struct guard *guard, const char *program, GError **error);
bool guard_take_revision(struct guard *guard, const char *revision, GError **error);

/* Runs the base with the arguments and a scenario.  If the base is a revision, the scenario gets that revision's
 * protocol.  Returns NULL if the base cannot be started with it. */
struct job *guard_run_base(const struct guard *guard, char **arguments, const char *path);

/* Sets `comparison` or `not_compared`, and may set `failure`. */
void guard_compare(struct guard *guard, int64_t time_us);

/* ---- copies.c ---- */

/* Removes the copies beside `copy` that were used least recently.  Returns a file descriptor, or -1.  While that is
 * open, no other guard removes a copy. */
int guard_reserve_copy(const char *copy);

/* ---- verdict.c ---- */

/* Nothing broke, every part checked something, and the comparison passed. */
bool guard_has_passed(const struct guard *guard);

void guard_print(const struct guard *guard, enum guard_format format);

#endif
