/* scenario.h -- The scenario language: what an ensemble lives through, in lines readable aloud.
 *
 * One statement per line, `#` starts a comment, words are strict: an unknown one is an error "file:line:column: ..." with the nearest
 * known word.  docs/reference/scenarios.md is the reference, made from the same tables as the parser.
 *
 * The seed draws what the text leaves open: `5..30s` is a quantity in that range, `choose a|b|c` one of the words.  Each line
 * draws from a stream of its own, named by its text, so that adding a line leaves the draws of the others as they were.  All
 * alternatives are checked whatever the seed.
 *
 * Memory: one struct, freed with scenario_free(); plain data besides.
 * Limits: the reference lists them; going over one is an error of the text.
 */
#ifndef SIM_SCENARIO_SCENARIO_H
#define SIM_SCENARIO_SCENARIO_H

#include <glib.h>

#include "protocol/flaw.h"
#include "protocol/observation.h"
#include "sim/chaos/chaos_run.h"
#include "sim/clients/workload.h"
#include "sim/record/record.h"
#include "sim/scenario/explore_plan.h"
#include "sim/scenario/scenario_commit.h"
#include "sim/scenario/scenario_datacenters.h"
#include "sim/scenario/scenario_groups.h"
#include "sim/scenario/scenario_inspect.h"
#include "sim/scenario/scenario_members.h"
#include "sim/scenario/scenario_plugins.h"
#include "sim/scenario/scenario_probe.h"
#include "sim/syntax/statements.h"
#include "sim/timing/setting.h"
#include "sim/world/fault.h"

#define SCENARIO_OCTETS_MAX (16U << 20)
#define SCENARIO_FAULTS_MAX 10000U
#define SCENARIO_SELECTORS_MAX 128U

/* Whom a fault is about; resolved when it happens. */
enum selector_kind {
    SELECT_SERVER,  /* number: the server's, see scenario_members.h */
    SELECT_CLIENT,  /* number, from 1 */
    SELECT_LEADER,  /* the serving leader of the highest epoch */
    SELECT_LEADERS, /* everyone who believes to be leading */
    SELECT_ANY_SERVER,
    SELECT_ANY_PARTICIPANT,
    SELECT_ANY_FOLLOWER,
    SELECT_ANY_OBSERVER,
    SELECT_ANY_CLIENT,
    SELECT_SERVERS,
    SELECT_PARTICIPANTS,
    SELECT_FOLLOWERS,
    SELECT_OBSERVERS,
    SELECT_CLIENTS,
    SELECT_MINORITY, /* of the participants, without the leader */
    SELECT_MINORITY_WITH_LEADER,
    SELECT_MAJORITY, /* with the leader */
    SELECT_MAJORITY_WITHOUT_LEADER,
    SELECT_ALL,             /* every node */
    SELECT_REST,            /* every node that the other side does not name */
    SELECT_REST_OF_SERVERS, /* every such server */
    SELECT_SITE,            /* number: a site of the atomic commit, by name */
    SELECT_SITES,           /* all of them */
    SELECT_ANY_SITE,
    SELECT_PLUGIN,  /* number: its seat in the roster */
    SELECT_PLUGINS, /* number: their role */
    SELECT_ANY_PLUGIN,
    SELECT_PLUGINS_IN_STATE, /* number: the state that they are in now */
    SELECT_ANY_PLUGIN_IN_STATE,
    SELECT_DATACENTER, /* number, from 1: every node in it */
    SELECT_MASTER,     /* of the workload master-worker */
    SELECT_WORKERS,
    SELECT_ANY_WORKER,
};

struct selector {
    enum selector_kind kind;
    uint32_t number;
    uint32_t drawn; /* only so many of those that it means, as in `any 2 followers`; 0: all */
};

struct targets {
    struct selector items[SCENARIO_SELECTORS_MAX];
    uint32_t count; /* 0: nothing was said */
};

enum trigger {
    TRIGGER_AT,       /* once at `at` */
    TRIGGER_EVERY,    /* again and again, `period` after the time before */
    TRIGGER_WHEN,     /* when a node says `observation` */
    TRIGGER_SENDS,    /* when `by` sends a message of that name to `peer` */
    TRIGGER_RECEIVES, /* when one reaches `by` from `peer` */
};

/* An observation, perhaps only with one of its values: `sync-received TRUNC`, `stepped-down no-quorum`. */
struct observation_match {
    enum observation_type type;
    int32_t index; /* of the value that matters; -1: none */
    int64_t value;
};

/* One KEY=VALUE of `configure` (scenario_configure.h). */
struct scenario_change {
    int64_t value;    /* the key and its number, as the fault has them */
    uint64_t servers; /* that it names; bit k is server k */
};
#define SCENARIO_CHANGES_MAX 32U

struct scenario_fault {
    enum trigger trigger;
    bool is_added; /* by `then`: nothing before its time may depend on it */
    int64_t at_ns; /* when: observations before do not count */
    struct span period;
    struct observation_match observation;
    bool is_by; /* only if `by` says so */
    struct selector by;
    char message[RULE_NAME_MAX]; /* sends, receives: its name (protocol/message.h) */
    bool is_peer;                /* sends, receives: only if `peer` is at the other end */
    struct selector peer;
    struct span after; /* when: this much later */
    bool again;        /* when: each time, not only the first */
    enum fault_kind kind;
    struct targets a, b;
    int64_t value;
    struct scenario_change changes[SCENARIO_CHANGES_MAX];
    uint32_t change_count;
    struct span lasts;  /* then its opposite follows; most 0: it has none */
    struct span turn;   /* a rolling restart: the time from one node of `a` to the next; most 0: all at once */
    struct probe probe; /* of a liveness probe, or of a rolling restart that waits; `turn` is then its period */
    char *text;         /* of the fault, as written */
    uint32_t line;
};

enum expectation_kind {
    EXPECT_ALL,      /* every guarantee holds */
    EXPECT_HOLDS,    /* this one holds */
    EXPECT_VIOLATED, /* this one is violated */
    EXPECT_OBSERVED, /* some node says this at least once: the interesting thing did happen */
};

struct expectation {
    enum expectation_kind kind;
    char *name; /* of the guarantee, or the observation as written; NULL for all */
    struct observation_match observation;
    int64_t node_hash;    /* of the words for the node that it is about, or 0 */
    struct selector node; /* those words */
    server_id_t server;   /* its id, if it is one; a later line may still change its number */
    uint32_t line;
};

/* What one line has added to a script.  A part of a multi counts as a request, and a pause does not. */
struct script_line {
    uint32_t script; /* its index */
    uint32_t requests_before, requests;
    int64_t last_at_ns;
};

/* What is known before the run, such as that a line reads one way and runs another. */
struct scenario_warning {
    char *text;
    enum warning_kind kind;
    uint32_t line;
};

struct scenario {
    char *name;                    /* for messages and the record */
    char *origin;                  /* as given to the parser; the paths in the text are relative to it */
    struct statements *statements; /* with the whole text; NULL while the parser tries an alternative of a choice */
    char *title;
    struct settings settings;
    GArray *workloads;       /* struct workload_setting */
    GArray *scripts;         /* struct script */
    GArray *faults;          /* struct scenario_fault */
    GArray *expectations;    /* struct expectation */
    uint32_t expected_count; /* of those that sim/syntax/expected.h describes */
    GArray *script_lines;    /* struct script_line */
    GArray *warnings;        /* struct scenario_warning */
    uint32_t accept_line;    /* of `set accept`, or 0 */
    struct flaws flaws;
    bool flaws_removed; /* scenario_remove_flaws() was called */
    struct scenario_commit commit;
    struct scenario_members members;
    struct scenario_datacenters datacenters;
    struct scenario_groups groups;
    struct scenario_plugins plugins;
    struct scenario_inspection inspection;
    bool has_chaos;
    int64_t chaos_from_ns, chaos_until_ns;
    uint64_t chaos_kinds; /* mask of enum fault_kind; 0: as drawn */
    int64_t chaos_crash_gap_ns, chaos_network_gap_ns, chaos_other_gap_ns, chaos_outage_ns,
        chaos_ambush_gap_ns;                  /* 0: as drawn */
    int64_t chaos_message_gap_ns;             /* of an own protocol; 0: no message triggers a fault */
    int64_t chaos_session_ns, chaos_pause_ns; /* of programs; 0: not given */
    uint32_t chaos_runs;                      /* mask of enum chaos_run_kind; 0: not given, so all runs are full */
    struct chaos_run chaos_run;               /* of this seed; the times here are already shortened for it */
    bool has_chaos_races;
    uint32_t chaos_races_ppm; /* the share of seeds with client races, if it is given */
    int64_t quorum_from_ns;   /* 0: never */
    bool quorum_unless_finale;
    int64_t quiet_from_ns; /* 0: never */
    int64_t run_for_ns;
    int64_t added_end_ns;        /* the longest `then run for`, or 0 */
    int64_t longer_ns;           /* what that has added to run_for_ns */
    struct explore_plan explore; /* for the explorer; a run with time leaves it alone */
    GArray *explore_start;       /* char *: what happens before it (sim/run/schedules/explore_start.h) */
    bool has_seeds;              /* it says for which seeds it is as expected */
    uint64_t first_seed, last_seed;
    uint32_t simulation;         /* the version of the simulation that those seeds were found with; 0: not said */
    bool has_older_names;        /* a release before 1.7.0 stored it; see guarantee_took_checks() */
    int64_t available_within_ns; /* 0: the guarantee's default */
};

/* To store it, or to parse it again.  Whoever wants to know what it says asks the statements. */
static inline const char *scenario_text(const struct scenario *scenario)
{
    return statements_text(scenario->statements);
}

/* Whether `seeds` names it; without that line, every seed is meant. */
static inline bool scenario_is_about_seed(const struct scenario *scenario, uint64_t seed)
{
    return !scenario->has_seeds || (seed >= scenario->first_seed && seed <= scenario->last_seed);
}

/* Words that the parser cannot know itself. */
struct scenario_vocabulary {
    const char *const *guarantees; /* NULL after the last */
    name_list *models;             /* that `always linearizable` may name; NULL: whatever is there */
    name_list *operations;         /* of the model with this name */
    bool may_be_endless;           /* `run for` may be left out: somebody else ends it */
};

/* The scenario that this seed makes of the text; NULL with the first error.  `name` is only for messages and the
 * record.  scenario_load() reports all mistakes of its file (scenario_mistakes.h). */
struct scenario *scenario_parse(const char *name, const char *text, size_t length, uint64_t seed,
                                const struct scenario_vocabulary *vocabulary, GError **error);
struct scenario *scenario_load(const char *path, uint64_t seed, const struct scenario_vocabulary *vocabulary,
                               GError **error);

/* Adds one line to the faults: at, every, when or whenever as in a text, or a fault alone, which means at once.  False with an
 * error, whose place is the column. */
bool scenario_add_fault(struct scenario *scenario, const char *text, uint64_t seed,
                        const struct scenario_vocabulary *vocabulary, GError **error);

/* Takes the text, which names the line unless that is 0. */
void scenario_warn(struct scenario *scenario, enum warning_kind kind, uint32_t line, char *text);

void scenario_free(struct scenario *scenario);

/* As it would be without its flaws: what was expected to be violated, and all the rest, is expected to hold. */
void scenario_remove_flaws(struct scenario *scenario);

/* Moves the faults that have a time after the start.  If they come later, so do the quiet phase and the end. */
void scenario_shift_faults(struct scenario *scenario, int64_t shift_ns);

/* What an operation of a script looks like, by index; NULL after the last. */
const char *scenario_script_form(size_t index);

/* The same of the words for targets. */
bool scenario_target(size_t index, const char **name, const char **help);

/* It stands where a fault does, and is made of crashes and restarts. */
#define ROLLING_RESTART "rolling-restart"
#define ROLLING_RESTART_HELP                                                                                           \
    "the nodes crash one after the other, in the order of the targets and then by id; each is down for the time "      \
    "after `for`, or else for half the time after `every`; with `when ruok` or `when serving` in place of `every`, "   \
    "each is down for 1s, and the next waits until it passes that probe"

/* Whether an observation is one of those meant. */
bool observation_matches(const struct observation_match *match, const struct observation *observation);

/* What a fault's value looks like in a scenario, as "500%"; NULL if it takes none. */
const char *scenario_fault_value(enum fault_kind kind);

/* Appends a space and the fault's value as a scenario writes it; nothing if it takes none. */
void scenario_fault_print_value(GString *out, const struct fault *fault);

bool scenario_expects_violation(const struct scenario *scenario);

/* Whether it has an expectation other than a violation or an observation, for which one run is enough. */
bool scenario_expects_to_hold(const struct scenario *scenario);

/* Returns NULL if it has none with that name. */
struct expectation *scenario_expectation(const struct scenario *scenario, const char *name);

static inline struct scenario_fault *scenario_fault_at(const struct scenario *scenario, guint index)
{
    return &g_array_index(scenario->faults, struct scenario_fault, index);
}

/* The second takes a pointer to an enum setting. */
name_list flaw_name_at, setting_choice_names;

#endif
