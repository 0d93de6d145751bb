/* answer.h -- What a worker answers, or what another zksim has printed with --format json (docs/reference/json.md).
 *
 * Such a program may be of any release, and may have died half way.  So a missing member is 0, false or NULL.
 */
#ifndef CHECKER_DRIVERS_CAMPAIGN_ANSWER_H
#define CHECKER_DRIVERS_CAMPAIGN_ANSWER_H

#include "checker/drivers/shrink/signature.h"
#include "checker/finding.h"
#include "checker/measures/measures.h"
#include "checker/outcome.h"
#include "checker/policy.h"
#include "sim/base/host/child.h"
#include "sim/scenario/scenario.h"
#include "sim/syntax/node_end.h"

/* Rules come first, because each is more exact than the guarantee `rules`. */
enum answered_kind { ANSWERED_RULE, ANSWERED_GUARANTEE, ANSWERED_SOMETIMES };

struct answered_check {
    enum answered_kind kind;
    char *name;
    bool holds, is_violated; /* in one run or search */
    uint64_t checked;        /* how often it had something to check, or was seen; a sweep counts runs */
    uint64_t runs;           /* of a sweep that looked for a `sometimes` line */
    char *explanation;       /* of a violation */
    char *warning;           /* says what a rule left unchecked, or is NULL */
    char *cause;             /* tells violations apart; it lacks numbers and folders, which differ between versions */
};

struct answered_finding {
    struct signature signature;
    char *subject, *headline;
    char *message; /* is a program's own, or else the headline; it is printable */
    char *bug;     /* is the known bug, or NULL */
    bool is_of_rule, is_main;
    bool is_unwanted;  /* It is the first of its verdict, and the scenario does not allow it. */
    enum node_end end; /* of the program whose message it has */
};

/* What only one search wants to know of a run.  That search numbers the kinds. */
struct answered_note {
    unsigned kind;
    char *text;
    int64_t value;
};

struct run_figures {
    uint64_t digest;
    uint64_t by_bytes, by_fields; /* see behaviour.h */
    uint64_t nodes, events;
    double values[MEASURES_COMPARED]; /* NAN: the run has no such measure */
};

enum answered_end {
    ANSWERED_NO_END,
    ANSWERED_COMPLETE,
    ANSWERED_STATES,
    ANSWERED_STEPS,
    ANSWERED_DEPTH,
    ANSWERED_TIME,
    ANSWERED_OTHER_END
};

/* One line.  Only the part for the command that printed it has a meaning. */
typedef struct command_answer {
    GString *buffer;
    struct bytes json; /* is the whole line, in that buffer */
    uint64_t seed;
    GArray *findings, *notes;     /* Only workers have these. */
    GPtrArray *checks;            /* struct answered_check, in the order of their kinds */
    GPtrArray *policies;          /* struct answered_policy, of a run or a sweep */
    struct check_outcome outcome; /* If the release prints none, its warnings are the gaps. */
    struct {
        bool is_there, as_expected;
        bool is_refused; /* The error is the scenario's. */
        char *error;
        char *assertion; /* is FILE:LINE if one of zksim's has failed, or NULL */
        char *causes;    /* the sentences of --report */
        char *tested;    /* the guarantee that they are about */
        bool tests_smaller_run;
        struct run_figures figures;
    } run;
    struct {
        bool has_failed; /* with another seed or other times */
        uint64_t seeds_tried, failing_seed;
    } regression;
    struct {
        enum answered_end end;
        uint64_t most_states, steps; /* of one round, and of all */
        bool has_schedule;
        bool is_undecided;   /* It has stopped at a path whose replay leaves a named line unknown. */
        bool loses_identity; /* Its saved states may behave otherwise than the protocol. */
        bool reaches_limit;  /* in some round */
        bool is_out_of_time; /* An earlier round may still have been complete. */
    } explore;
    struct {
        uint64_t runs, failures, died, failed_seed;
        struct signature signature;
        char *incomplete_because;
    } sweep;
    struct {
        uint64_t seeds, explorations, complete, states;
    } drawn;
    struct {
        char *kind, *guarantee, *explanation, *scenario, *file;
        bool is_out_of_time;
    } found; /* by drawn or shrink */
} command_answer;

/* A worker writes the members of a judged run, and the elements of "notes" (answer_write.c). */
void answer_write_run(GString *out, const struct scenario *scenario, const struct record *record);
void answer_write_note(GString *out, unsigned kind, const char *text, int64_t value);

/* Writes "verdicts", "rules" and "sometimes".  `add_finding` adds to a row.  If it is NULL, a guarantee that holds is
 * written only if answer_has_checked() needs it, because one parent reads the answers of all workers. */
void answer_write_checks(GString *out, const struct record *record,
                         void (*add_finding)(GString *out, const struct finding *finding));

/* Reads the first line of the text.  The result is never NULL. */
command_answer *answer_decode(const char *text);

/* Counts whole lines from the end, where 0 is the last. */
command_answer *answer_decode_last(const char *text, unsigned index);

void answer_free(command_answer *answer);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(command_answer, answer_free)

/* Returns the violation with that name, or any if the name is NULL.  Returns NULL if there is none. */
const struct answered_check *answer_violation(const command_answer *answer, const char *name);

/* If there are rules, only they count.  A protocol that does nothing does not crash either. */
bool answer_has_checked(const command_answer *answer);

/* Returns FILE:LINE in a new string if an assertion has ended that zksim, or NULL. */
char *answer_assertion(const struct child *child);

/* Says why a zksim gave no answer, in one line and a new string. */
char *answer_complaint(const struct child *child);

#endif
