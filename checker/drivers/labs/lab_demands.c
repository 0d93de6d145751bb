#include "checker/drivers/labs/lab_demands.h"

#include <string.h>

#include "checker/drivers/expect/expect.h"
#include "checker/drivers/expect/service.h"
#include "checker/guarantee.h"
#include "sim/plugin/exec/exec.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

/* ---- one run ---- */

/* A student can break an invariant of their own at will. */
static bool breaks_only_invariant(const struct record *record)
{
    guint broken = 0;
    const struct verdict_row *row;
    for (guint i = 0; (row = verdict_shown(record, i)) != NULL; i++) {
        broken += row->verdict == VERDICT_VIOLATED && verdict_is_of_rule(record, row);
    }
    row = verdict_named(record, RECORD_INVARIANT);
    return broken == 1 && row != NULL && row->verdict == VERDICT_VIOLATED;
}

static const char *find_wrongly_broken(const struct scenario *scenario, const struct record *record)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_HOLDS && violation_of(record, expectation->name) != NULL) {
            return expectation->name;
        }
    }
    return NULL;
}

/* The scenario may leave a guarantee of zksim unknown, but never one of its own rules. */
static void add_unknown(const struct record *record, bool is_as_expected, GString *reason)
{
    const struct verdict_row *row;
    for (guint i = 0; reason->len == 0 && (row = verdict_shown(record, i)) != NULL; i++) {
        if (row->verdict == VERDICT_UNKNOWN && (!is_as_expected || verdict_is_of_rule(record, row))) {
            g_autofree char *name = record_copy(record, row->guarantee);
            g_autofree char *why = record_copy(record, row->explanation);
            g_string_append_printf(reason, "zksim cannot tell whether '%s' holds, so the run does not count:\n  %s\n",
                                   name, why);
        }
    }
}

static void add_unobserved(const struct scenario *scenario, const struct record *record, GString *reason)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_OBSERVED && !judge_was_observed(record, &expectation->observation)) {
            g_string_append_printf(reason, "The test needs a run in which some node reports '%s'.  None did.\n",
                                   expectation->name);
        }
    }
}

static void add_unbroken(const struct scenario *scenario, const struct record *record,
                         const struct lab_demands *demands, GString *reason)
{
    for (guint i = 0; i < scenario->expectations->len && reason->len == 0; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind != EXPECT_VIOLATED || !scenario_is_about_seed(scenario, record->run.seed)) {
            continue;
        }
        bool is_any = strcmp(expectation->name, guarantee_info(GUARANTEE_RULES)->name) == 0;
        bool is_broken = violation_of(record, expectation->name) != NULL;
        if (is_broken && !(is_any && !demands->trusts_invariant && breaks_only_invariant(record))) {
            continue;
        }
        g_autofree char *what = is_any ? g_strdup("a rule") : g_strdup_printf("'%s'", expectation->name);
        g_string_append_printf(reason, "%s  %s has to break %s with each seed that is tried.\n",
                               is_broken ? "Only your own invariant broke, and that does not count."
                               : main_violation(record, NULL) != NULL ? "Something else went wrong in this run."
                                                                      : "Nothing went wrong in this run.",
                               demands->is_own_scenario ? "Your scenario" : "The scenario", what);
    }
}

/* The rules excuse the requests of a node that has ended, so a submission could end its way out of a hard run. */
static void add_deserter(const struct scenario *scenario, const struct record *record, GString *reason)
{
    bool is_supervised = scenario->settings.value[SETTING_SUPERVISOR] > 0;
    for (guint i = 0; i < record->faults->len && reason->len == 0; i++) {
        const struct fault_row *row = &g_array_index(record->faults, struct fault_row, i);
        bool has_users = fault_is_exit(row, EXIT_ON_PURPOSE) && (uint32_t)row->node < scenario->plugins.roster.count &&
                         scenario->plugins.ask_of[row->node] != 0;
        g_autofree char *detail = has_users && !is_supervised ? record_copy(record, row->detail) : NULL;
        if (detail != NULL && first_fault(record, KINDS(FAULT_RESTART), row->node, after_seq(row->seq)) == NULL) {
            g_string_append_printf(reason,
                                   "%s ended itself at %.3f s, and nothing starts it again, so its users get no more "
                                   "answers:\n  %s\n",
                                   scenario->plugins.roster.seats[row->node].name, (double)row->time_ns / 1e9, detail);
        }
    }
}

bool lab_meets_demands(const struct scenario *scenario, const struct record *record, const struct lab_demands *demands,
                       GString *reason, const char **rule)
{
    struct check_outcome outcome = {0};
    bool is_as_expected = judge(scenario, record, &outcome);
    g_autofree char *unmet = outcome_why(&outcome);
    outcome_clear(&outcome);
    bool wants_violation = scenario_expects_violation(scenario);
    const char *no_crash = guarantee_info(GUARANTEE_NO_CRASH)->name;
    const struct verdict_row *crash = main_violation(record, no_crash);
    bool has_crashed = crash != NULL && bytes_equal(record_octets(record, crash->guarantee), bytes_of(no_crash));
    /* A node that has crashed breaks other rules too, but only this one names the line. */
    *rule = wants_violation ? find_wrongly_broken(scenario, record) : has_crashed ? no_crash : NULL;
    if (*rule != NULL || (!wants_violation && main_violation(record, NULL) != NULL)) {
        return false;
    }
    g_autofree char *limit = service_limit(record);
    if (limit != NULL) {
        g_string_append_printf(reason, "The run reached a limit of zksim, so it does not count: %s.\n", limit);
    } else if (wants_violation) {
        add_unbroken(scenario, record, demands, reason);
    }
    add_deserter(scenario, record, reason);
    add_unobserved(scenario, record, reason);
    if (!wants_violation) {
        add_unknown(record, is_as_expected, reason);
    }
    if (!is_as_expected && reason->len == 0) {
        g_string_append_printf(reason, "The run is not what the scenario expects: %s.\n", unmet);
    }
    return reason->len == 0;
}

char *lab_describe_flood(const struct scenario *scenario, const struct record *record, uint64_t events_most)
{
    const char *causes = exec_has_programs(scenario->plugins.program)
                             ? "a loop that calls ZooKeeper or prints without waiting"
                             : "a timer that is far too short, for messages that answer each other without end,\n"
                               "and for a loop that sends or prints far too much";
    return g_strdup_printf("The run was stopped at %.3f s of simulated time, after %" G_GUINT64_FORMAT
                           " events, which is the limit of this test.\n"
                           "Look for %s.\n",
                           (double)record->run.simulated_ns / 1e9, events_most, causes);
}

/* ---- all runs ---- */

/* A rule, a `sometimes` line or a warning. */
struct entry {
    char *key;
    char *text;                  /* what the first run said of it */
    const struct lab_part *part; /* of that run */
    uint64_t seed;
    uint64_t runs;          /* that checked, saw or had it */
    enum warning_kind kind; /* of a warning in the first run */
};

struct lab_tally {
    GArray *demands, *warnings; /* struct entry */
};

static void clear_entry(gpointer at)
{
    struct entry *entry = at;
    g_free(entry->key);
    g_free(entry->text);
}

struct lab_tally *lab_tally_new(void)
{
    struct lab_tally *tally = g_new0(struct lab_tally, 1);
    tally->demands = g_array_new(FALSE, FALSE, sizeof(struct entry));
    tally->warnings = g_array_new(FALSE, FALSE, sizeof(struct entry));
    g_array_set_clear_func(tally->demands, clear_entry);
    g_array_set_clear_func(tally->warnings, clear_entry);
    return tally;
}

void lab_tally_free(struct lab_tally *tally)
{
    g_array_unref(tally->demands);
    g_array_unref(tally->warnings);
    g_free(tally);
}

static struct entry *entry_for(GArray *entries, const char *key, const struct lab_part *part, uint64_t seed)
{
    for (guint i = 0; i < entries->len; i++) {
        if (strcmp(g_array_index(entries, struct entry, i).key, key) == 0) {
            return &g_array_index(entries, struct entry, i);
        }
    }
    const struct entry entry = {.key = g_strdup(key), .part = part, .seed = seed};
    g_array_append_vals(entries, &entry, 1);
    return &g_array_index(entries, struct entry, entries->len - 1);
}

static void count_rules(struct lab_tally *tally, const struct lab_part *part, uint64_t seed,
                        const struct record *record)
{
    for (guint i = 0; i < record->rules->len; i++) {
        const struct verdict_row *row = &g_array_index(record->rules, struct verdict_row, i);
        g_autofree char *rule = record_copy(record, row->guarantee);
        struct entry *entry = entry_for(tally->demands, rule, part, seed);
        g_autofree char *warning = record_copy(record, row->warning); /* a rule with `if any` gives none */
        entry->runs += row->checked > 0 || row->warning.length <= 0 || row->warning_is_note;
        if (entry->runs == 0 && entry->text == NULL) {
            entry->text = g_strdup_printf("No run of this test put its rule to work.  In this one,\n  %s.\n", warning);
        }
    }
}

static void count_sometimes(struct lab_tally *tally, const struct lab_part *part, uint64_t seed,
                            const struct record *record)
{
    for (guint i = 0; i < record->sometimes->len; i++) {
        const struct sometimes_row *row = &g_array_index(record->sometimes, struct sometimes_row, i);
        g_autofree char *line = record_copy(record, row->line);
        struct entry *entry = entry_for(tally->demands, line, part, seed);
        entry->runs += row->seen > 0;
        if (entry->text == NULL) {
            entry->text = g_strdup_printf("The test demands '%s', and that happened in none of its runs.\n", line);
        }
    }
}

/* The reason why a line did nothing may differ between seeds, but a line that did a part did something. */
static void count_warning(struct lab_tally *tally, const struct lab_part *part, const struct record *record,
                          const struct warning_row *warning)
{
    g_autofree char *text = record_copy(record, warning->text);
    bool is_of_line = warning->line != 0 && warning->kind != WARNING_NOTE;
    g_autofree char *key =
        g_strdup_printf("%p %u %d %s", (const void *)part, warning->line, (int)warning->kind, is_of_line ? "" : text);
    struct entry *entry = entry_for(tally->warnings, key, part, 0);
    if (entry->runs++ == 0) {
        entry->text = g_steal_pointer(&text);
        entry->kind = warning->kind;
    }
}

void lab_tally_add(struct lab_tally *tally, const struct lab_part *part, uint64_t seed, const struct record *record)
{
    count_rules(tally, part, seed, record);
    count_sometimes(tally, part, seed, record);
    for (guint i = 0; i < record->warnings->len; i++) {
        count_warning(tally, part, record, record_warning_at(record, i));
    }
}

char *lab_tally_missing(const struct lab_tally *tally, const struct lab_part **part, uint64_t *seed)
{
    for (guint i = 0; i < tally->demands->len; i++) {
        const struct entry *entry = &g_array_index(tally->demands, struct entry, i);
        if (entry->runs == 0) {
            *part = entry->part;
            *seed = entry->seed;
            return g_strdup(entry->text);
        }
    }
    return NULL;
}

static bool is_of_every_seed(const struct entry *warning)
{
    return warning->runs > warning->part->last_seed - warning->part->first_seed;
}

bool lab_tally_misses_fault(const struct lab_tally *tally)
{
    for (guint i = 0; i < tally->warnings->len; i++) {
        const struct entry *entry = &g_array_index(tally->warnings, struct entry, i);
        if (is_of_every_seed(entry) && entry->kind == WARNING_NO_EFFECT) {
            return true;
        }
    }
    return false;
}

void lab_tally_add_notes(const struct lab_tally *tally, GString *notes)
{
    for (guint i = 0; i < tally->warnings->len; i++) {
        const struct entry *entry = &g_array_index(tally->warnings, struct entry, i);
        if (is_of_every_seed(entry)) {
            g_autofree char *name = g_path_get_basename(entry->part->scenario);
            g_string_append_printf(notes, "  %s, with every seed: %s\n", name, entry->text);
        }
    }
}
