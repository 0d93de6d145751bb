/* Turns what guard's search and comparison have found into its results, gaps and exit status. */
#include "checker/drivers/campaign/guard/guard.h"
#include "checker/drivers/campaign/guard/jars.h"
#include "checker/drivers/campaign/guard/shard.h"
#include "checker/drivers/runs/scenario_files.h"
#include "protocol/base/ensure.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/lost.h"
#include "sim/base/text/plural.h"

/* A search is starved if it got less than this share of its CPU time.  In a short one, a few seconds mean nothing. */
#define STARVED_SHARE 0.6
#define STARVED_SECONDS_LEAST 10

struct part_sum guard_sum(const struct guard *guard, enum guard_part part)
{
    struct part_sum sum = {0};
    for (guint i = 0; i < guard->targets->len; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        if (target->part == part && !target->is_left_out) {
            sum.scenarios += !target->repeats_another;
            sum.tried += !target->repeats_another && target->runs > 0;
            sum.runs += target->runs;
            sum.is_chosen |= target->chosen_for != NULL && target->variant == VARIANT_WITH_RECOVERY;
            sum.is_excused |= target->excuse != NULL;
            sum.complete += target->is_cut_short ? 0 : target->complete; /* Only an earlier round was. */
            sum.states += target->states;
            bool has_failed = guard->failure != NULL && guard->failure->target == target;
            sum.has_checked = sum.has_checked || target->has_checked || has_failed;
        }
    }
    return sum;
}

/* The rule of three: n runs miss a failure of 3 in n with a chance of 5%. */
struct guard_certainty guard_certainty(const struct guard *guard)
{
    uint64_t of_parts[PART_COUNT] = {0};
    for (guint i = 0; i < guard->targets->len && guard->failure == NULL && guard->jars == NULL; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        bool has_passed =
            target->shared == NULL && target->removal == NULL && !target->is_kept && !target->is_reproduction;
        of_parts[target->part] += has_passed ? target->runs - target->undecided : 0;
    }
    uint64_t runs = of_parts[of_parts[PART_CHAOS] > 0 ? PART_CHAOS : PART_SCENARIOS];
    int64_t spent_us = MAX(guard->budget_us - MIN(guard_left_us(guard), 0), G_USEC_PER_SEC);
    return (struct guard_certainty){runs, of_parts[PART_CHAOS] > 0, runs < 6 ? 0 : runs / 3,
                                    10 * spent_us * (guard->counts_cpu ? guard->jobs : 1)};
}

const char *guard_subject(const struct guard_failure *failure)
{
    static const char *const subjects[] = {[HARM_EXPECTATION] = "a scenario's expectation",
                                           [HARM_NEVER_SEEN] = "a scenario's expectation",
                                           [HARM_CRASH] = "zksim crashed",
                                           [HARM_HANG] = "zksim hangs",
                                           [HARM_MEMORY] = "zksim runs out of memory"};
    return failure->harm == HARM_VIOLATION ? failure->guarantee
           : failure->assertion != NULL    ? failure->assertion
                                           : subjects[failure->harm];
}

void guard_gap(struct guard *guard, enum gap_kind kind, enum exit_status status, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *clause = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    outcome_gap(&guard->outcome, kind, status, "%s", clause);
    g_ptr_array_add(guard->notes, clause);
}

void guard_keep_gaps(struct guard *guard, const struct guard_target *target, const struct check_outcome *of_job)
{
    g_autofree char *name =
        target->path == NULL ? g_strdup(guard_part_names[target->part]) : scenario_to_type(target->path);
    bool is_usual = target->is_of_library || target->part == PART_DRAWN;
    outcome_add_gaps(is_usual ? &guard->usual : &guard->outcome, of_job, name, STATUS_AS_EXPECTED);
}

static bool is_asked_for(const struct guard *guard, enum guard_part part)
{
    bool is = false;
    for (guint i = 0; i < guard->targets->len; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        is |= target->part == part && (target->chosen_for == NULL || guard->names_parts);
    }
    return is;
}

static void add_unfinished_explorations(struct guard *guard)
{
    uint64_t rounds = 0;
    for (guint i = 0; i < guard->targets->len; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        rounds += target->complete;
        if (target->is_cut_short && target->runs > 0 && !target->is_of_library) {
            g_ptr_array_add(
                guard->notes,
                g_strdup_printf("model checking of %s ran out of budget at %s; a larger %s takes it further",
                                guard_target_name(target), COUNTED(target->states, "state"),
                                guard->counts_cpu ? "--cpu" : "--time"));
        }
    }
    if (guard_sum(guard, PART_EXPLORATIONS).runs > 0 && rounds == 0) {
        outcome_gap(&guard->outcome, GAP_BUDGET, guard->is_strict ? STATUS_BROKEN : STATUS_AS_EXPECTED,
                    "no exploration was complete");
    }
}

/* On a connection, messages arrive once and in order, or the connection breaks. */
static void add_untried_datagrams(struct guard *guard)
{
    static const char *const faults[][2] = {
        {"lost", " loss=10%"}, {"duplicated", " duplicate=10%"}, {"reordered", " reorder=20%"}};
    bool has_protocol = false;
    for (guint i = 0; i < guard->targets->len; i++) {
        has_protocol |= ((const struct guard_target *)guard->targets->pdata[i])->has_messages;
    }
    g_autoptr(GString) words = g_string_new(NULL), keys = g_string_new(NULL);
    for (size_t i = 0; i < ARRAY_LENGTH(faults) && has_protocol; i++) {
        if ((guard->datagram_faults >> i & 1U) == 0) {
            bool is_last = (~guard->datagram_faults & ((1U << ARRAY_LENGTH(faults)) - 1)) >> (i + 1) == 0;
            g_string_append_printf(words, "%s%s", words->len == 0 ? "" : is_last ? " or " : ", ", faults[i][0]);
            g_string_append(keys, faults[i][1]);
        }
    }
    if (words->len > 0) {
        g_ptr_array_add(
            guard->notes,
            g_strdup_printf("single messages were never %s; to try that, give a scenario the line 'datagrams%s'",
                            words->str, keys->str));
    }
}

/* No budget suffices for every scenario of the library, or for every search.  So what it leaves out costs no status. */
static void add_parts(struct guard *guard)
{
    for (enum guard_part part = 0; part < PART_COMPARE; part++) {
        if (is_asked_for(guard, part) && !guard_sum(guard, part).has_checked) {
            outcome_gap(&guard->outcome, GAP_NOTHING_TO_CHECK, STATUS_BROKEN, "the part '%s' checked nothing",
                        guard_part_names[part]);
        }
    }
    guint waiting = 0;
    bool are_usual = true;
    for (guint i = 0; i < guard->targets->len; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        waiting += target->runs == 0 && !target->is_finished && target->chosen_for == NULL;
        if (target->fair > 0 && target->runs == 0) {
            guard_gap(guard, GAP_BUDGET, STATUS_BROKEN, "no time was left to see whether %s recovers at all",
                      scenario_shown(target->path));
        }
        are_usual = are_usual && (target->is_of_library || target->part == PART_DRAWN);
    }
    if (waiting > 0) {
        outcome_gap(are_usual ? &guard->usual : &guard->outcome, GAP_BUDGET, STATUS_AS_EXPECTED,
                    "%u of %s did not get a turn", waiting, COUNTED(guard->targets->len, "scenario"));
    }
    if (guard->cpu_got < STARVED_SHARE * guard->cpu_due && guard->cpu_due - guard->cpu_got > STARVED_SECONDS_LEAST) {
        guard_gap(guard, GAP_BUDGET, guard->is_strict ? STATUS_BROKEN : STATUS_AS_EXPECTED,
                  "a busy machine gave the search %.0f of %.0f CPU seconds; with --cpu it waits for them",
                  guard->cpu_got, guard->cpu_due);
    }
    add_unfinished_explorations(guard);
    add_untried_datagrams(guard);
}

static void add_search(struct guard *guard)
{
    struct check_outcome *outcome = &guard->outcome;
    for (guint i = 0; i < guard->targets->len; i++) {
        const struct guard_target *target = guard->targets->pdata[i];
        outcome->asked += target->chosen_for == NULL || target->has_checked;
        outcome->checked += target->has_checked;
        guard_keep_gaps(guard, target, &target->explored);
    }
    if (interrupt_came() != 0) {
        outcome_gap(outcome, GAP_INTERRUPTED, STATUS_BROKEN, "guard was interrupted");
    }
    if (guard->failure != NULL) {
        outcome_fail(outcome, "broke: %s", guard_subject(guard->failure));
    } else {
        add_parts(guard);
    }
}

/* A base that crashes is no failure of the machine, so the comparison costs at most status 1. */
static void add_comparison(struct check_outcome *outcome, const struct comparison *comparison)
{
    outcome->asked++;
    outcome->checked += comparison->behaviour != BEHAVIOUR_UNKNOWN;
    outcome_add_gaps(outcome, &comparison->outcome, guard_part_names[PART_COMPARE], STATUS_BROKEN);
    if (comparison->outcome.failed > 0) {
        outcome_fail(outcome, "%s", comparison->outcome.failure);
    }
}

/* Returns whether some changed code is not known to have run.  A failure ends the search, so then it says nothing. */
static bool add_changed_code(struct guard *guard)
{
    if (guard->changed == NULL && guard->base.program != NULL && guard->failure == NULL) {
        g_ptr_array_add(guard->notes,
                        g_strdup("guard was told of no changed code in protocol/, so it cannot say whether that ran"));
    }
    if (guard->changed == NULL || guard->failure != NULL) {
        return false;
    }
    enum exit_status status = guard->is_strict ? STATUS_BROKEN : STATUS_AS_EXPECTED;
    const char *problem = guard->jars == NULL                   ? changed_code_problem(guard->changed)
                          : guard->jars->aiming.lines->len == 0 ? "no method of the new jar differs from the base's"
                                                                : NULL;
    if (problem != NULL) {
        guard_gap(guard, GAP_UNKNOWN, status, "the changed lines were not measured, because %s", problem);
        return true;
    }
    guard->exercised = guard->jars != NULL ? guard_jars_sum(guard) : changed_code_sum(guard->changed);
    guint missed = guard->exercised.missed->len;
    if (missed > 0 && guard->shards > 1) { /* Another shard may have run it, so `merge` judges that. */
        outcome_gap(&guard->provisional, GAP_NOTHING_TO_CHECK, STATUS_AS_EXPECTED,
                    "some changed code did not run in this shard");
        return false;
    }
    if (missed > 0) {
        outcome_gap(&guard->outcome, GAP_NOTHING_TO_CHECK, status, "changed code never ran in %s",
                    COUNTED(missed, "place"));
    }
    return missed > 0;
}

/* Returns whether a scenario has lost its point.  An accepted policy is no news, because the base may have it too. */
static bool add_changes(struct guard *guard)
{
    policies_judge(guard->policies, &guard->outcome);
    guint lost = guard->lost_points->len;
    bool fails = false;
    for (guint i = 0; i < lost; i++) {
        /* Any change of timing may hide a flaw.  What a scenario expects of the correct protocol needs a look. */
        const struct guard_target *target = ((const struct guard_failure *)guard->lost_points->pdata[i])->target;
        fails = fails || guard->is_strict || !(target->is_reproduction || target->part == PART_EXPLORATIONS);
    }
    if (fails) {
        outcome_fail(&guard->outcome, "the point of %s is lost", COUNTED(lost, "scenario"));
    } else if (lost > 0) {
        outcome_gap(&guard->outcome, GAP_LEFT_OUT, STATUS_AS_EXPECTED, "the point of %s is lost",
                    COUNTED(lost, "scenario"));
    }
    return lost > 0;
}

/* Any edit of a jar may reorder its threads, so beside twins only a measure counts. */
static bool shows_change(const struct guard *guard, const struct comparison *comparison)
{
    bool shows = (guard->jars == NULL || guard->jars->twins == 0) && comparison->behaviour == BEHAVIOUR_DIFFERENT;
    for (guint i = 0; guard->jars != NULL && i < comparison->scenario_count; i++) {
        const GArray *differences = comparison->scenarios[i].differences;
        for (guint k = 0; differences != NULL && k < differences->len; k++) {
            shows |= g_array_index(differences, struct difference, k).estimate.is_real;
        }
    }
    return shows;
}

static void add_provisional(const struct guard *guard, struct check_outcome *outcome, struct check_outcome *before)
{
    outcome_add(before, outcome);
    before->failure = g_strdup(outcome->failure);
    outcome_add_gaps(outcome, &guard->provisional, NULL, STATUS_AS_EXPECTED);
}

/* Returns their results.  Another shard may decide what this one could not. */
static unsigned add_suspects(struct guard *guard)
{
    unsigned results = 0;
    for (guint i = 0; guard->jars != NULL && i < guard->jars->suspects->len; i++) {
        const struct suspect *suspect = guard->jars->suspects->pdata[i];
        enum jar_difference difference = suspect_difference(guard->jars, suspect);
        if (difference == JARS_UNDECIDED) {
            bool is_final = guard->shards <= 1;
            outcome_gap(is_final ? &guard->outcome : &guard->provisional, GAP_UNKNOWN,
                        is_final && guard->is_strict ? STATUS_BROKEN : STATUS_AS_EXPECTED, GUARD_UNDECIDED,
                        suspect->symptom.signature);
            results |= 1U << GUARD_NOT_DECIDED;
        } else if (difference == JARS_CHANGED && suspect->symptom.class == SYMPTOM_UNCHECKED) {
            results |= 1U << GUARD_EXCEPTION;
        }
    }
    return results;
}

/* The last jobs end late by about as much with any budget.  So the time that guard took would be exceeded again, and
 * the excess has to fit into a tenth. */
static void note_overrun(struct guard *guard)
{
    int64_t over_us = -guard_left_us(guard);
    if (over_us <= guard->budget_us / 10 || interrupt_came() != 0) {
        return;
    }
    int64_t least_us = 10 * MAX(over_us, guard->jars == NULL ? 0 : JAR_OVERTIME_US / MAX(guard->jobs, 1));
    least_us *= guard->counts_cpu ? guard->jobs : 1;
    char *note = g_strdup_printf("guard exceeded its budget by over 10%%; next time, give it %s %" G_GINT64_FORMAT "s",
                                 guard->counts_cpu ? "--cpu" : "--time", (least_us - 1) / G_USEC_PER_SEC + 1);
    g_ptr_array_add(guard->notes, note);
    guard->overrun = note;
}

void guard_conclude(struct guard *guard)
{
    if (lost_reason() != NULL) {
        guard_gap(guard, GAP_WORKER_LOST, STATUS_MACHINE, "%s", lost_reason());
    }
    unsigned results = add_suspects(guard);
    add_search(guard);
    bool is_needed = guard->targets->len == 0 || guard->needs_comparison;
    bool is_missed = guard->base.is_named && guard_wants(guard, PART_COMPARE) && guard->failure == NULL;
    if (guard->comparison == NULL && (is_needed || is_missed)) {
        outcome_gap(&guard->outcome, GAP_LEFT_OUT, is_needed ? STATUS_BROKEN : STATUS_AS_EXPECTED,
                    "nothing was compared, because %s", guard->not_compared);
    }
    const struct comparison *comparison = guard->comparison;
    struct check_outcome unfailed = guard->outcome;
    unfailed.failed = guard->failure != NULL ? 0 : unfailed.failed;
    bool is_incomplete = outcome_status(&unfailed) != STATUS_AS_EXPECTED;
    bool has_changed =
        add_changes(guard) || guard_broken_removal(guard) != NULL || suspects_find(guard->jars, JARS_MENDED) != NULL ||
        suspects_find(guard->jars, JARS_REMAINS) != NULL || suspects_find(guard->jars, JARS_RARER) != NULL;
    bool clients_differ = suspects_find(guard->jars, JARS_CHANGED) != NULL;
    bool is_unexercised = add_changed_code(guard);
    struct check_outcome gaps = guard->outcome;
    gaps.asked = 0; /* The usual gaps explain why not all scenarios were checked. */
    guard->unusual.asked = guard->unusual.checked = guard->outcome.checked;
    outcome_add_gaps(&guard->unusual, &gaps, NULL, STATUS_MACHINE);
    outcome_add_gaps(&guard->outcome, &guard->usual, NULL, STATUS_AS_EXPECTED);
    if (comparison != NULL) {
        add_comparison(&guard->outcome, comparison);
        is_incomplete |= comparison->outcome.failed == 0 && outcome_status(&comparison->outcome) != STATUS_AS_EXPECTED;
        has_changed |= shows_change(guard, comparison);
    }
    add_provisional(guard, &guard->outcome, &guard->outcome_to_merge);
    add_provisional(guard, &guard->unusual, &guard->unusual_to_merge);
    bool change_leads = (guard->failure == NULL && guard->outcome.failed > 0) || clients_differ;
    results |= (unsigned)(guard->failure != NULL) << GUARD_BROKE | (unsigned)is_incomplete << GUARD_INCOMPLETE;
    bool is_compared =
        comparison != NULL && !(comparison->behaviour == BEHAVIOUR_UNKNOWN && guard->order.reads_no_histories);
    results |= (unsigned)is_unexercised << GUARD_NOT_EXERCISED | (unsigned)!is_compared << GUARD_NOT_COMPARED;
    results |= (unsigned)(has_changed || change_leads) << GUARD_CHANGED;
    guard->result = guard_leading_result(results, change_leads);
    guard->results = results | 1U << guard->result;
    ensure(guard->result > GUARD_INCOMPLETE || outcome_status(&guard->outcome) != STATUS_AS_EXPECTED);
    guard_fail_on(guard->fail_on, guard->results & ~(guard->shards > 1 ? SHARD_PROVISIONAL : 0), &guard->outcome);
    note_overrun(guard);
}
