/* guard.h -- What the files of `zksim guard` share.  docs/changes/guard.md describes the command.
 *
 *   guard.c     runs the steps
 *   plan.c      sorts the scenarios into the parts of the search
 *   chosen.c    gives an own protocol faults that its scenarios lack
 *   kept.c      tries the failures that a project keeps as regression tests
 *   removed_rules.c  searches the rules that the change has taken out
 *   shares.c    shares the time among them
 *   search.c    runs them as short jobs
 *   jars.h      runs them with two jars of Apache's server instead
 *   answers.c   reads what a job printed
 *   changed_code.c  measures which changed lines the jobs ran
 *   failure.c   shrinks what was found, and tries it with the base
 *   service.c   compares how often both versions stop serving under faults that last
 *   base.c      finds the version before the change, and compares with it
 *   isolate.c   finds the edits that cause it, among those of hunks.h
 *   blame.c     tells of them
 *   shard.h     joins the results of several machines
 *   conclusion.c  adds up what was checked and left out
 *   results.c   says which result leads, and which ones fail
 *
 * A changed protocol may loop or allocate for ever, so it only runs in jobs: child processes with limits.
 */
#ifndef CHECKER_DRIVERS_CAMPAIGN_GUARD_GUARD_H
#define CHECKER_DRIVERS_CAMPAIGN_GUARD_GUARD_H

#include "checker/drivers/campaign/answer.h"
#include "checker/drivers/campaign/campaign.h"
#include "checker/drivers/campaign/compare/compare.h"
#include "checker/drivers/campaign/guard/changed_code.h"
#include "checker/drivers/runs/run_options.h"
#include "checker/timeline/divergence.h"
#include "sim/base/host/budget.h"
#include "sim/store/output/output_file.h"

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

/* What guard makes of a scenario when it chooses the faults.  All but the first have no quiet phase, and let
 * messages trigger some faults. */
enum guard_variant {
    VARIANT_WITH_RECOVERY,
    VARIANT_SHORT,
    VARIANT_LASTING, /* Only a quorum is healed, and has to serve. */
    VARIANT_DENSE,   /* Guard has chosen the load too. */
};

/* A target is a scenario that is swept or explored, or else the drawn ones. */
struct guard_target {
    enum guard_part part;
    char *path;                    /* is NULL for the drawn scenarios */
    char *text;                    /* is set with jars, if lines about threads can be added to the scenario */
    const char *named_after;       /* replaces the path in the names of its failures' files, or is NULL */
    char *protocol;                /* is the full path of its own protocol, or NULL */
    struct guard_removal *removal; /* is set if it is the base's version of a scenario that has lost lines */
    bool removes_flaws;
    bool is_kept;         /* It expects a violation without a flaw, so it may be a regression test. */
    bool has_messages;    /* Its own protocol could use datagrams. */
    bool has_own_chaos;   /* The user's scenario has that line. */
    bool is_of_library;   /* It was written for today's policies, so it may miss its bounds without harm. */
    bool is_reproduction; /* It shows a bug, and runs to see whether it still does: once, unless it is a jar's. */
    bool repeats_another; /* Another target runs the same scenario without its flaws, or with harder faults. */
    bool has_lost_point;
    bool has_tight_limit;           /* Its time for recovery was fitted to today's timing, and is no guarantee. */
    unsigned fair;                  /* replaces such a limit of an exploration, or is 0 */
    bool has_only_unfollowed_rules; /* The explorer refuses that, unless the protocol has an invariant. */
    bool checks_only_crashes;       /* is set after that refusal */
    bool checks_only_fencing;       /* is set for an exploration in which two clients hold a lock on purpose */
    uint64_t next_seed;
    uint64_t size; /* counts the seeds of its next job, or the states, or the steps of an own protocol's last search */
    double steps_per_second; /* of that search */
    double charged;          /* The target that was charged least for its reach gets its part's next job. */
    double cpu_seconds;      /* of all its jobs */
    double start_seconds;    /* is what its shortest job of an own protocol cost, or 0 */
    double run_seconds;      /* is what each further run costs, or 0 */
    double longest;          /* is the most CPU time that one of its jobs took to finish */
    unsigned running;
    bool is_finished, was_cut;
    unsigned skipped;                 /* counts the seeds that did not suit a jar */
    bool may_be_refused;              /* is set for an exploration of the library */
    char *chosen_for;                 /* is the user's scenario if guard has chosen the faults, or NULL */
    enum guard_variant variant;       /* of such a scenario */
    char **rules_of_service;          /* are the names of its rules `requests succeed` if its faults last, or NULL */
    uint64_t undecided;               /* counts its runs that have left a verdict unknown, or failed like the base */
    bool has_lone_outage;             /* One of its seeds has stopped serving, and no other has confirmed that. */
    unsigned mildness;                /* counts the sets of such faults that the base has not survived either */
    char *excuse;                     /* is the note about the latest of those, or NULL */
    GPtrArray *shared;                /* names what the base violates under its chaos too, or is NULL */
    bool is_left_out;                 /* Guard has chosen it, but it cannot run. */
    bool is_cut_short;                /* Its latest exploration has used up its budget. */
    unsigned starved;                 /* counts the explorations to which a busy machine gave too little time */
    struct check_outcome explored;    /* is that of its latest exploration */
    struct check_outcome idle;        /* has what every sweep of it has left with nothing to check */
    uint64_t failed_runs, aimed_runs; /* with the new jar */
    uint64_t runs, complete, states;
    bool has_checked;
};

struct guard_unfinished {
    const struct guard_target *target;
    uint64_t seed;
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
    BASE_FAILS_LESS,
    BASE_CANNOT_TELL,
};

/* Both arrays have struct hunk, and are NULL until guard_isolate() has run. */
struct guard_isolation {
    GPtrArray *all;
    GPtrArray *left;        /* The failure needs no others.  Renames come last. */
    const char *obstacle;   /* says why it may need fewer, or is NULL */
    bool depends_on_timing; /* Most other seeds of the smallest form pass. */
};

struct guard_failure {
    const struct guard_target *target;
    uint64_t seed;
    const char *jar; /* is the path of Apache's server with which it ran, or NULL */
    char **pairs[2]; /* are its further lists for --set, of a variation and of the user; they belong to the jars */
    enum guard_harm harm;
    char *assertion; /* names the one that failed, or is NULL */
    char *guarantee; /* is a guarantee or a rule; only a violation has one */
    char *summary;
    char *cause;            /* tells violations of one guarantee apart, or is NULL */
    char *explanation;      /* is that of the smallest form, in several lines, or NULL */
    char *command;          /* repeats it as it was found */
    char *scenario, *file;  /* The smallest form of it is a text and a file, either of which may be NULL. */
    char *file_command;     /* repeats that form */
    char *causes;           /* says what reruns of that form have shown, or is NULL */
    char *tested;           /* is the guarantee of those reruns */
    bool tests_smaller_run; /* they have shrunk the file further */
    char *first_difference; /* says where its run parts from the base's, or is NULL */
    char *page;             /* is the path of its page, or NULL */
    char *kept;             /* is the file that has the scenario with guard's chaos, or NULL */
    struct record *record;  /* is that of the smallest form if the answer is brief, or NULL */
    enum guard_base_does base;
    uint64_t other_seeds;  /* counts those with which the change has shown it too */
    bool is_more_frequent; /* than with the base, by a test of many seeds */
    bool has_swept_base;
    bool is_shared;   /* The base has shown it with some of those. */
    int64_t lacks_us; /* of the budget, for the seeds that the base has to pass */
    struct guard_isolation isolation;
};

/* A scenario that the change has taken rules or expectations from. */
struct guard_removal {
    char *file;
    GPtrArray *lines;
    bool has_run;                  /* The base's version of it suits the new code. */
    struct guard_failure *failure; /* of that version, or NULL */
};

/* The version before the change, or that version with some of the edits. */
struct guard_base {
    bool is_named;       /* The user asked for a base, which may not exist. */
    char *program;       /* is another build, or NULL for this one */
    char *name;          /* is NULL if there is no base */
    char *commit;        /* is NULL if it is not known */
    char *top, *copy;    /* A revision of the repository `top` has been copied to the folder `copy`. */
    int lock;            /* keeps the copy from being removed, or is -1 */
    char **environment;  /* is NULL if it needs none of its own */
    GHashTable *renames; /* maps where the copy would have a protocol to where it has it; or is NULL */
};

/* Several may apply, and one of them leads.  A set of them has a bit for each. */
enum guard_result {
    GUARD_BROKE,
    GUARD_INCOMPLETE,
    GUARD_NOT_EXERCISED,
    GUARD_NOT_COMPARED,
    GUARD_SAME,
    GUARD_CHANGED,
    GUARD_NOT_DECIDED,
    GUARD_EXCEPTION, /* A new unchecked one is confirmed.  That is also a change, so it never leads. */
    GUARD_RESULT_COUNT,
};

extern const char *const guard_result_names[GUARD_RESULT_COUNT];
extern const char *const guard_result_words[GUARD_RESULT_COUNT + 1]; /* are those of --fail-on, and then NULL */

static inline bool guard_has(unsigned results, enum guard_result result)
{
    return (results >> result & 1U) != 0;
}

#define GUARD_SHARD_SEEDS UINT64_C(1000000000) /* lie between the first seeds of two shards */
#define GUARD_UNDECIDED "whether the change causes '%s' is not decided"

struct guard_jars;

struct guard {
    /* The command line sets these. */
    int64_t started_us, budget_us;
    bool counts_cpu; /* The budget is CPU time for each of the jobs, instead of real time. */
    bool is_strict, is_verbose;
    bool is_brief; /* The answer is its screen, without the details. */
    uint64_t seed;
    uint64_t shard, shards; /* are 0 without --shard; `seed` is the first one of this shard */
    unsigned jobs;
    unsigned wanted;  /* has a bit for each part */
    bool names_parts; /* by --only */
    bool is_for_ci;   /* Its reader is on another machine. */
    unsigned fail_on; /* is a set of results, or 0 for the default statuses */
    bool shrinks;
    struct child_limits limits;
    char **flaws, **thresholds, **changed_ranges;
    char *folder;
    char *program;
    struct guard_base base;
    struct guard_jars *jars; /* is NULL unless both sides are Apache's server */
    char *(*describe_first_difference)(
        const struct divergence *divergence); /* of a higher layer: plots/story/step_text.h */

    struct changed_code *changed; /* is NULL if the changed lines are not known */
    uint64_t input_hash;          /* is that of the scenarios and their protocols */
    GPtrArray *targets;
    char *scratch;            /* is the folder of the scenarios that guard has written, or NULL */
    GPtrArray *removals;      /* struct guard_removal */
    GPtrArray *compared;      /* holds the targets of the comparison */
    double cpu_at_start;      /* A program inherits the CPU time of the script that executes it. */
    double cpu_of_workers;    /* getrusage() does not count those that still run. */
    double cpu_of_cut;        /* Nor does it count the children of a job that was killed. */
    uint64_t datagram_faults; /* has a bit for each setting of them that some scenario turns on */
    bool counts_runs;         /* Each run of a jar costs a second, and all else nothing.  Only tests ask for that. */
    GArray *unfinished;       /* struct guard_unfinished: the runs that the budget has cut */
    bool may_hang;            /* One of them took unusually long. */
    bool base_lacks_time;     /* for the seeds that would confirm a failure */

    double cpu_seconds[PART_COUNT];
    double cpu_got, cpu_due; /* are the seconds of a search that real time ended: on this machine, and on an idle one */
    GPtrArray *policies;     /* holds those that differ (checker/policy.h) */
    GPtrArray *lost_points;  /* holds a struct guard_failure for each scenario that no longer shows its point */
    struct changed_sum exercised; /* Its `missed` is NULL if nothing was measured. */
    GTree *unchecked;             /* maps each rule and `sometimes` line to what the sweeps saw of it (answers.c) */
    GPtrArray *notes;             /* say what was left out */
    struct check_outcome usual;   /* has the gaps of the library's scenarios; `outcome` gets them last */
    struct check_outcome unusual; /* has the other gaps of the search */

    /* Another shard may close the provisional gaps.  So `merge` gets `outcome` and `unusual` without them. */
    struct check_outcome provisional, outcome_to_merge, unusual_to_merge;
    struct guard_failure *failure;
    struct compare_order order;
    struct comparison *comparison;
    char *not_compared;           /* says why there is no comparison */
    bool needs_comparison;        /* The user gave a threshold, or the comparison has begun. */
    struct check_outcome outcome; /* counts targets, and the comparison as one more */
    enum guard_result result;
    unsigned results;
    const char *overrun; /* is the note that names the least budget, or NULL */
};

static inline bool guard_wants(const struct guard *guard, enum guard_part part)
{
    return (guard->wanted >> part & 1U) != 0;
}

static inline double guard_cpu_seconds(const struct guard *guard)
{
    double own = guard->counts_runs ? 0 : budget_cpu_seconds_so_far() - guard->cpu_at_start;
    return own + guard->cpu_of_workers + guard->cpu_of_cut;
}

static inline int64_t guard_left_us(const struct guard *guard)
{
    return guard->budget_us - (guard->counts_cpu ? (int64_t)(guard_cpu_seconds(guard) * 1e6 / guard->jobs)
                                                 : g_get_monotonic_time() - guard->started_us);
}

/* The steps after a failure each start jobs, so they cannot keep to a budget as small as this. */
static inline bool guard_has_small_budget(const struct guard *guard)
{
    return guard->budget_us * (guard->counts_cpu ? guard->jobs : 1) < 20 * (int64_t)G_USEC_PER_SEC;
}

/* How much of the time is used, for terminal_progress(). */
static inline double guard_share(const struct guard *guard)
{
    return 1 - (double)guard_left_us(guard) / (double)MAX(guard->budget_us, 1);
}

/* ---- guard.c ---- */

/* The caller then sets the options, calls guard_plan(), and may take a base. */
void guard_init(struct guard *guard);
void guard_clear(struct guard *guard);

/* Searches, follows up a failure, compares and concludes. */
void guard_run(struct guard *guard);

/* ---- plan.c ---- */

/* Fills `targets` and `compared` from the scenarios and folders, or from the library if there are none. */
bool guard_plan(struct guard *guard, char **names, GError **error);
bool guard_plan_file(struct guard *guard, const char *path);

/* Whether that file of the folder `named` is a failure that an earlier call has written. */
bool guard_is_output(const struct guard *guard, const char *path, const char *named);
void guard_target_free(gpointer target);

/* Returns a new target that the caller adds to the guard, or frees. */
struct guard_target *guard_target_new(const struct guard *guard, enum guard_part part, const char *path,
                                      const struct scenario *scenario);

/* ---- kept.c ---- */

/* Runs those that have not run yet, and may set `failure`. */
void guard_try_kept(struct guard *guard);

/* Adds the command with which it ran, without its file. */
void guard_add_regression(const struct guard_target *target, GStrvBuilder *arguments);

/* ---- removed_rules.c ---- */

/* Compares these scenarios and folders with the revision's, and adds targets for what they have lost. */
void guard_find_removals(struct guard *guard, char **names);
void guard_removal_free(gpointer removal);

/* The failure of a removed line goes to its removal, and the search may go on.  Returns whether that has happened. */
bool guard_set_aside(struct guard *guard);

/* Returns the first whose lines the new code breaks although the base does not, or NULL. */
const struct guard_removal *guard_broken_removal(const struct guard *guard);

/* ---- chosen.c ---- */

/* Adds a target that runs the scenario of an own protocol with chaos in place of its faults.  A dense one
 * also has many requests at once.  That and a lasting one are left out if the scenario repeats no request. */
bool guard_choose_chaos(struct guard *guard, const char *path, enum guard_variant variant, GError **error);

/* Adds the options that leave some faults out of an exploration that guard has chosen. */
void guard_add_mildness(const struct guard_target *target, GStrvBuilder *arguments);

/* Copies such a scenario into the folder of the failures, so that a command can name it. */
void guard_keep_chosen(struct guard *guard, struct guard_failure *failure);

/* Says whether guard has chosen the faults of the failure, and the change is not shown to be its cause. */
bool guard_is_excusable(const struct guard_failure *failure);

/* Such a failure becomes a note, and the search gets milder faults.  Returns whether that has happened. */
bool guard_excuse_failure(struct guard *guard);

static inline bool guard_has_chosen_chaos(const struct guard_target *target)
{
    return target->chosen_for != NULL && target->part == PART_CHAOS;
}

/* Returns the name of its scenario for a message. */
const char *guard_target_name(const struct guard_target *target);

/* ---- shares.c ---- */

/* A batch of seeds doubles while it takes less than this, so that a failure or the deadline is noticed soon. */
#define BATCH_SECONDS 0.3

struct guard_shares {
    int64_t reserve_us; /* of the budget, in which only a part that has not run yet gets a job */
    unsigned running[PART_COMPARE];
    double present[PART_COMPARE];
    double used[PART_COMPARE]; /* adds up the CPU time of each job, divided by the share of its time */
};

/* Fills the task, whose subject is the index of the target.  Returns NULL if nothing is to be started now. */
struct guard_target *guard_begin_job(const struct guard *guard, struct guard_shares *shares,
                                     struct campaign_task *task);
void guard_end_job(struct guard *guard, struct guard_shares *shares, struct guard_target *target, double cpu_seconds);

/* Whether the budget ends this job, which is under way. */
bool guard_must_cut(const struct guard *guard, const struct campaign *campaign, const struct guard_target *target,
                    const struct campaign_task *task);

/* Names the run that such a job was making, and judges it. */
void guard_note_cut(struct guard *guard, struct guard_target *target, uint64_t seed, const struct pool_result *result);

/* The search took `seconds`, and its jobs `job_seconds` of real time in all. */
void guard_note_starving(struct guard *guard, double seconds, double job_seconds, double cpu_seconds);

/* ---- search.c ---- */

/* Searches until only `reserve_us` is left, or until the first failure.  Each part gets one job in any case. */
void guard_search(struct guard *guard, int64_t reserve_us);

/* Runs a zksim within the limits, until it ends or an interrupt comes.  `environment` may be NULL. */
struct child *guard_run_job(const struct guard *guard, GStrvBuilder *arguments, char **environment);

/* Runs one seed of a scenario, and may set `failure`. */
void guard_try_seed(struct guard *guard, struct guard_target *target, uint64_t seed);

void guard_add_argument(GStrvBuilder *arguments, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* Adds --without-flaws, --defaults, --fair and --guarantee, as the target needs them. */
void guard_add_target_options(const struct guard_target *target, GStrvBuilder *arguments);

/* An exploration that is merely large has to stop by itself, well before it is taken for a hang or a leak.  `size` is
 * as in the target.  With a budget of CPU time, steps stand for `time_us`. */
void guard_add_exploration_limits(const struct guard *guard, const struct guard_target *target, uint64_t size,
                                  int64_t time_us, GStrvBuilder *arguments);

/* The limits of a job that makes such an exploration. */
struct child_limits guard_exploration_limits(const struct guard *guard, const struct guard_target *target,
                                             uint64_t size);

/* Adds the flaws of the command line. */
void guard_add_flaws(const struct guard *guard, GStrvBuilder *arguments);

/* ---- answers.c ---- */

/* Whether the library has fitted that guarantee's limit, or that rule, to today's server or to a flaw. */
bool guard_is_fitted(const struct guard_target *target, const char *name, bool is_rule);

/* Counts what the job did, and may set `failure`. */
void guard_read_answer(struct guard *guard, struct guard_target *target, const struct campaign_task *task,
                       const struct child *job);

/* Sets `failure` from a `run --regression` that has failed. */
void guard_read_regression(struct guard *guard, struct guard_target *target, const struct child *job,
                           const command_answer *answer);

/* Counts a run of the new jar, and keeps its gaps.  Its failures are for suspects.c. */
void guard_read_jar_run(struct guard *guard, struct guard_target *target, const command_answer *run);
void guard_read_aimed_run(struct guard *guard, struct guard_target *target, const command_answer *run);

/* Notes that the job was to write the file of a failure, and did not. */
void guard_lose_file(struct guard *guard, const struct child *job);

/* Reports the rules and `sometimes` lines that no sweep got to see. */
void guard_judge_unchecked(struct guard *guard);

/* Whether that run or search has the failure's violation. */
bool guard_shows(const command_answer *answer, const struct guard_failure *failure);

/* Says whether the base's `run` or `explore` shows the same failure. */
enum guard_base_does guard_read_base(const struct child *job, const struct guard_failure *failure);

/* ---- failure.c ---- */

/* Returns FOLDER/SCENARIO-SEED.ENDING, in a new string.  It adds a number if that name is taken. */
char *guard_file_for(const struct guard *guard, const struct guard_target *target, uint64_t seed,
                     enum output_kind kind);

/* Fills in what the search left open of `failure`. */
void guard_follow_up(struct guard *guard);
void guard_failure_free(gpointer failure);

/* Runs the failure's smallest form with that version, or else the command that has found it.  Returns NULL if the
 * version cannot be started. */
struct child *guard_repeat(struct guard *guard, const struct guard_base *version, bool is_smallest);

/* Runs so many seeds of the scenario with a version, as guard_run_version() does.  Appends those that show the
 * failure's violation to `failing`, as uint64_t.  Returns how many have a result. */
uint64_t guard_sweep_version(struct guard *guard, const struct guard_base *version, const char *path, uint64_t first,
                             uint64_t count, GArray *failing);

/* Says what the base does with many more seeds of the faults that guard has chosen. */
enum guard_base_does guard_sweep_base(struct guard *guard);

/* Whether only one seed has shown the outage so far. */
bool guard_is_lone_outage(const struct guard_failure *failure);

/* Returns `causes` under a heading, in a new string, or NULL. */
char *guard_causes_of(const struct guard_failure *failure);

/* Returns the command that repeats it, in a new string. */
char *guard_command_of(const struct guard *guard, const struct guard_failure *failure);

/* ---- service.c ---- */

/* Whether a quorum has not served after guard had healed only that. */
bool guard_is_of_service(const struct guard_failure *failure);

/* Says whether the base stops serving as often.  The failure may get another seed, with which the base serves. */
enum guard_base_does guard_compare_service(struct guard *guard);

/* ---- base.c ---- */

bool guard_take_program(struct guard *guard, const char *program, GError **error);
bool guard_take_revision(struct guard *guard, const char *revision, GError **error);

void guard_base_clear(struct guard_base *base);

/* Puts the base's sources into that empty folder, where they may be edited.  Returns false if it cannot. */
bool guard_begin_version(const struct guard *guard, const char *folder, struct guard_base *version);

/* Only zksim itself needs that after an edit, because each run builds an own protocol. */
bool guard_build_version(const struct guard_base *version);

/* Runs a version, or with NULL the working tree, with the arguments and a scenario or schedule.  If the version is a
 * revision, that file gets the revision's protocol.  Returns NULL if the version cannot be started with it. */
struct child *guard_run_version(const struct guard *guard, const struct guard_base *version, char **arguments,
                                const char *path);

/* Where the base's copy has a file of the working tree, or would have it.  Returns a new string, or NULL. */
char *guard_path_in_base(const struct guard *guard, const char *path);

/* Returns a scenario of the base's copy with the working tree's protocol, in a new string, or NULL. */
char *guard_text_for_working_tree(const struct guard *guard, const char *path);

static inline const char *guard_top(const struct guard *guard)
{
    return guard->base.top != NULL ? guard->base.top : ".";
}

/* Sets `comparison` or `not_compared`, and may set `failure`. */
void guard_compare(struct guard *guard, int64_t time_us);

/* Returns how the sources differ from the base's, in a new string, or NULL if git cannot tell. */
char *guard_patch(const struct guard *guard);

/* Returns the files that differ from the base's, or else those that git does not know, as lines in a new string. */
char *guard_changed_files(const struct guard *guard, bool are_untracked);

/* ---- isolate.c ---- */

/* Sets the `isolation` of a failure that the base lacks.  With other seeds, the base may turn out to have it. */
void guard_isolate(struct guard *guard);

/* ---- blame.c ---- */

/* Adds the edits that have failed guard.  Returns the remedy in a new string, or NULL if the change is not to blame. */
char *guard_blame(const struct guard *guard, GString *out);

/* Returns the struct hunk that are shown to cause the failure, in a new array. */
GPtrArray *guard_blamed_hunks(const struct guard *guard);

/* Says what the base does.  It must have been tried. */
const char *guard_base_sentence(const struct guard_failure *failure);

/* ---- results.c ---- */

/* Reads some of the words, with commas between them.  Without a text, the set stays as it is. */
bool guard_parse_set(const char *noun, const char *text, const char *const *words, unsigned *set, GError **error);

/* A change leads if it costs a status, or if clients see it. */
enum guard_result guard_leading_result(unsigned results, bool change_leads);

/* Gives the outcome the status that --fail-on has chosen, if any. */
void guard_fail_on(unsigned chosen, unsigned results, struct check_outcome *outcome);

/* Status 0 is not enough for that. */
bool guard_has_passed(unsigned results, const struct check_outcome *outcome);
void guard_results_json(enum guard_result leading, unsigned results, const struct check_outcome *outcome, GString *out);

/* ---- conclusion.c ---- */

struct part_sum {
    uint64_t scenarios, tried, runs, complete, states;
    bool has_checked;
    bool is_chosen;  /* Guard has chosen the faults of some scenario. */
    bool is_excused; /* The base has failed under them too. */
};

struct part_sum guard_sum(const struct guard *guard, enum guard_part part);

/* What the passing runs rule out. */
struct guard_certainty {
    uint64_t runs; /* with random faults if there are any, and otherwise of the scenarios */
    bool have_chaos;
    uint64_t one_in;   /* A failure that is rarer than one run in so many may be missed; 0: any may. */
    int64_t better_us; /* is a budget for ten times as many runs */
};

/* It has no runs if something broke, or with jars. */
struct guard_certainty guard_certainty(const struct guard *guard);

/* Names what broke in a few words. */
const char *guard_subject(const struct guard_failure *failure);

/* Adds a gap to the outcome, and a note with the same words. */
void guard_gap(struct guard *guard, enum gap_kind kind, enum exit_status status, const char *format, ...)
    G_GNUC_PRINTF(4, 5);

/* Adds a job's gaps under the name of its target.  They cost no status. */
void guard_keep_gaps(struct guard *guard, const struct guard_target *target, const struct check_outcome *of_job);

/* Completes `outcome`, and sets `result`. */
void guard_conclude(struct guard *guard);

#endif
