/* jars.h -- Guard with two jars of Apache's server.  Both have bugs, so a failure alone blames neither.
 *
 * A kind of failure that only one jar shows with a seed is a suspect.  Its run is shrunk if chaos drew it, and both
 * jars then run that scenario with fresh seeds.  The suspect is confirmed if the other jar shows it clearly less often.
 *
 *   jars.c        opens the jars, and names the changed methods
 *   jar_search.c  chooses the runs
 *   jar_runs.c    makes them, in workers that keep their JVM
 *   suspects.c    counts their failures, and decides
 */
#ifndef CHECKER_CAMPAIGN_GUARD_JARS_H
#define CHECKER_CAMPAIGN_GUARD_JARS_H

#include "checker/campaign/guard/guard.h"

/* A kind of failure.  The strings are interned. */
struct jar_failure {
    const char *signature, *unnamed; /* The second is without the name of a known bug. */
    const char *subject;             /* is the guarantee or rule, or NULL for another expectation */
    const char *headline;
    bool is_of_one_release; /* It names a bug that the other release lacks. */
};

/* One seed of a scenario. */
struct jar_runs {
    uint64_t seed;
    GArray *failures[SIDE_COUNT];        /* struct jar_failure, the main one first; NULL: that jar did not run */
    GArray *reached;                     /* guint: the changed lines that ran, rising */
    command_answer *answers[SIDE_COUNT]; /* own the texts below; NULL: that jar did not run */
    GPtrArray *unfit_hooks;
    const char *errors[SIDE_COUNT]; /* says why that jar has no result, or is NULL */
    bool is_refused;                /* The scenario does not suit one of them. */
    bool is_too_long;
    double cpu_seconds;
};

struct failure_count {
    struct jar_failure failure;
    unsigned hits[SIDE_COUNT];
    bool has_shown[SIDE_COUNT]; /* It also counts the runs that were made because the other jar had failed. */
    unsigned suspicions[SIDE_COUNT];
    uint64_t seeds[SIDE_COUNT]; /* are the last ones that showed it */
    GArray *reached;            /* guint: the changed lines that ran whenever the new jar showed it; or NULL */
};

struct failure_counts {
    unsigned runs[SIDE_COUNT];
    GPtrArray *kinds; /* holds struct failure_count, in the order in which they came */
};

enum suspect_state {
    SUSPECT_WAITS,
    SUSPECT_IS_TRIED,
    SUSPECT_CONFIRMED,
    SUSPECT_UNDECIDED,
    SUSPECT_DISMISSED,
};

struct suspect {
    enum suspect_state state;
    guint side; /* whose failure it is */
    struct jar_failure failure;
    struct guard_failure *run;    /* in which it showed, and its shrunk scenario */
    struct guard_target shrunk;   /* has a path if chaos drew that run, and it was shrunk */
    struct failure_counts counts; /* of the fresh seeds */
    double cpu_seconds;

    /* These are set once it has been tried. */
    const struct failure_counts *evidence; /* is `counts`, or those of chaos */
    GPtrArray *confirmed;                  /* holds the struct failure_count of the evidence that differ clearly */
};

struct guard_jars {
    const char *paths[SIDE_COUNT];
    int64_t releases[SIDE_COUNT];
    char *pairs[SIDE_COUNT][2]; /* are lists for --set */
    struct run_options options[SIDE_COUNT];
    GArray *lines;      /* holds struct changed_line; the sites of `changed` have the same order */
    GHashTable *counts; /* maps a target to its struct failure_counts; all of chaos has the key NULL */
    GPtrArray *suspects;
};

static inline guint other_side(guint side)
{
    return side == BASE ? CHANGED : BASE;
}

static inline uint32_t jar_path(const struct guard_jars *jars, guint side)
{
    return (uint32_t)jars->options[side].settings.value[SETTING_APACHE];
}

static inline bool jars_are_upgrade(const struct guard_jars *jars)
{
    return jars->releases[BASE] != jars->releases[CHANGED];
}

/* ---- jars.c ---- */

/* Call it before guard_plan().  The paths must outlive the guard. */
bool guard_take_jars(struct guard *guard, const char *changed, const char *base, GError **error);

struct guard_jars *guard_jars_new(void);
void guard_jars_free(struct guard_jars *jars);

/* This is changed_code_sum(), with one place for each method. */
struct changed_sum guard_jars_sum(const struct guard *guard);

/* Returns a text for each changed method that ran on the suspect's way, the rarest first. */
GPtrArray *suspect_methods(const struct guard *guard, const struct suspect *suspect);

/* ---- jar_search.c ---- */

/* This is guard_search().  A suspect of the new jar may use the reserve. */
void guard_search_jars(struct guard *guard, int64_t reserve_us);

/* ---- jar_runs.c ---- */

/* In a worker.  Unless `wants_both`, the base runs only if the new jar shows what may be a suspect. */
void jar_runs_make(const struct guard_jars *jars, const struct guard_target *target, uint64_t seed, bool wants_both,
                   GString *answer);
struct jar_runs jar_runs_read(const struct guard_jars *jars, const struct guard_target *target, uint64_t seed,
                              const GString *answer);
void jar_runs_clear(struct jar_runs *runs);

/* ---- suspects.c ---- */

/* Whether the signature names a bug that both releases have. */
bool jars_share_bug(const struct guard_jars *jars, const char *signature);

struct jar_failure jar_failure_of(const struct guard_jars *jars, const char *signature, const char *subject,
                                  const char *headline);

/* Counts a seed of the search, and adds its suspects.  `wanted_both` is as for jar_runs_make(). */
void suspects_look(struct guard_jars *jars, const struct guard_target *target, const struct jar_runs *runs,
                   bool wanted_both);

/* Counts a fresh seed of a suspect that is being tried.  Its state changes once that is decided, or after so long. */
void suspect_count(struct guard_jars *jars, struct suspect *suspect, const struct jar_runs *runs, double seconds_most);

/* Whether another suspect has settled this one meanwhile. */
bool suspect_is_settled(const struct guard_jars *jars, const struct suspect *suspect);

/* Whether the user has to hear of it.  A bug that both releases have shows by chance on either side. */
bool suspect_is_news(const struct guard_jars *jars, const struct suspect *suspect);

/* Returns the first confirmed kind, or else the one that was suspected. */
const struct failure_count *suspect_main_count(const struct suspect *suspect);

/* Returns the first confirmed suspect of the new jar, or NULL. */
struct suspect *suspect_to_blame(const struct guard_jars *jars);

/* Names what its evidence comes from, in a new string. */
char *suspect_scenario(const struct suspect *suspect);

void suspect_free(gpointer suspect);
void failure_counts_free(gpointer counts);

#endif
