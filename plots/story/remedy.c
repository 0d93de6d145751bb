#include "plots/story/remedy.h"

#include "checker/drivers/shrink/signature.h"
#include "checker/explanations/findings/advice.h"
#include "sim/record/known_bugs.h"
#include "sim/syntax/release_words.h"
#include "sim/timing/setting_spelling.h"

#define NOT_TESTED "No rerun has tested this remedy.\n"
#define NO_FIX " No release fixes %s, so avoid what triggers it"

/* A zoo.cfg takes only plain milliseconds and bytes, which `set` takes too. */
static void add_setting(GString *out, enum setting setting, int64_t value)
{
    enum quantity quantity = setting_info(setting)->quantity;
    g_autofree char *text = quantity == QUANTITY_DURATION
                                ? g_strdup_printf("%" G_GINT64_FORMAT " (ms)", value / (int64_t)NS_PER_MS)
                            : quantity == QUANTITY_OCTETS ? g_strdup_printf("%" G_GINT64_FORMAT, value)
                                                          : setting_spelled_text(setting, value);
    g_string_append_printf(out, "%s to %s", setting_spelled_name(setting), text);
}

static void add_settings(GString *out, const struct settings *settings)
{
    bool is_first = true;
    for (enum setting i = 0; i < SETTING_COUNT; i++) {
        if (settings->given[i] && settings->value[i] == 0) { /* 0 stands for "not set" */
            g_string_append_printf(out, "%s the setting %s", is_first ? " Remove" : ", and remove",
                                   setting_spelled_name(i));
        } else if (settings->given[i]) {
            add_setting(g_string_append(out, is_first ? " Set " : ", and set "), i, settings->value[i]);
        }
        is_first &= !settings->given[i];
    }
    g_string_append_c(out, '.');
}

static void add_procedure(GString *out, const struct remedy *remedy)
{
    const struct procedure_change *change = &remedy->change.procedure;
    if (change->waits_until_serving) {
        g_string_append(out, " Restart the next server only when the one before serves again.");
    }
    if (remedy->halts) {
        g_string_append(out, " The rolling restart then halts at a server that does not rejoin.");
    }
    if (change->takes_leader_last) {
        g_string_append(out, " Restart the leader last.");
    }
    if (change->more_time_ns > 0) {
        g_string_append_printf(out, " Leave %g s more between the steps.", (double)change->more_time_ns / 1e9);
    }
    if (change->probes_ruok) {
        g_string_append(out, " Let the liveness probe ask ruok, which needs no quorum.");
    }
    if (change->failures_factor > 0) {
        g_string_append_printf(out, " Let the liveness probe tolerate %d times as many failures in a row.",
                               (int)change->failures_factor);
    }
    if (change->probe_later_ns > 0) {
        g_string_append_printf(out, " Let the liveness probe begin %g s later after each start.",
                               (double)change->probe_later_ns / 1e9);
    }
}

static void add_lines(GString *out, const GArray *lines)
{
    for (guint i = 0; i < lines->len; i++) {
        const struct procedure_line *line = &g_array_index(lines, struct procedure_line, i);
        g_string_append_printf(out, "  line %u: %s\n", line->number, line->text);
    }
}

void remedy_add_means(GString *out, enum measure measure, double mean, double usual)
{
    static const char *const words[MEASURE_COUNT] = {[MEASURE_WRITE_OUTAGE] = "writes stop for",
                                                     [MEASURE_LONGEST_OUTAGE] = "nobody is answered for",
                                                     [MEASURE_SESSIONS_LOST] = "the number of lost sessions is"};
    g_autofree char *plain = g_strconcat(measure_info(measure)->name, " is", NULL);
    g_autofree char *mean_text = measure_text(measure, mean), *usual_text = measure_text(measure, usual);
    g_string_append_printf(out, "%s %s instead of %s", words[measure] != NULL ? words[measure] : plain, mean_text,
                           usual_text);
}

static void add_prices(GString *out, const struct remedy *remedy)
{
    for (enum price i = 0; i < PRICE_COUNT; i++) {
        if (remedy->prices[i].is_higher && !(i == PRICE_OUTAGE && remedy->prices[PRICE_WRITE_OUTAGE].is_higher)) {
            g_string_append(out, "It has a price: on average, ");
            remedy_add_means(out, price_measures[i], remedy->prices[i].after, remedy->prices[i].before);
            g_string_append(out, ".\n");
        }
    }
}

static void add_evidence(GString *out, const struct remedy *remedy)
{
    g_string_append_printf(out, "The seeds %u..%u then pass too, and %u with the faults moved.\n", REMEDY_FRESH_SEED,
                           REMEDY_FRESH_SEED + remedy->fresh_seeds - 1, REMEDY_MOVED_SEEDS);
    add_lines(out, remedy->lines);
    if (remedy->fails_ns > 0) {
        g_string_append_printf(
            out, "It only outlasts the fault: this seed survives `%s` for %g s, and fails again at %g s.\n",
            fault_info(remedy->outlasted->fault)->name, (double)remedy->passes_ns / 1e9,
            (double)remedy->fails_ns / 1e9);
    } else if (remedy->outlasted != NULL) {
        g_string_append_printf(out, "It only outlasts the fault: a longer `%s` fails again.\n",
                               fault_info(remedy->outlasted->fault)->name);
    }
    add_prices(out, remedy);
}

/* An upgrade has to pass the fixes of all the run's bugs. */
static void add_known_bugs(GString *out, const struct record *record)
{
    int64_t fixed = 0, open = 0, release = 0;
    bool has_unnamed = false;
    for (guint i = 0; i < record->findings->len; i++) {
        enum known_bug bug = finding_known_bug(record->findings->pdata[i]);
        has_unnamed |= bug == KNOWN_BUG_COUNT;
        if (bug != KNOWN_BUG_COUNT) {
            *(known_bug_fixed_in(bug) == 0 ? &open : &fixed) |= INT64_C(1) << bug;
            release = MAX(release, known_bug_fixed_in(bug));
        }
    }
    g_string_append(out, "Remedy:");
    if (fixed != 0) {
        g_autofree char *names = known_bugs_text(fixed), *number = release_words_of_number((uint16_t)(release % 10000));
        g_string_append_printf(out, " Upgrade ZooKeeper. No release from %s on has %s.", number, names);
    }
    if (open != 0) {
        g_autofree char *names = known_bugs_text(open);
        g_string_append_printf(out, NO_FIX " (docs/results/bugs.md).", names);
        g_string_append(out, has_unnamed ? "" : " The setting `accept` lets such runs pass.");
    }
    g_string_append(out, fixed != 0 ? "\n" NOT_TESTED : "\n");
}

/* Returns whether it names a change. */
static bool add_flaws(GString *out, const struct record *record, const struct flaws *flaws)
{
    struct flaws own = simulation_recorded_own_flaws(record);
    bool has_change = false;
    g_string_append(out, "Remedy:");
    for (enum flaw flaw = 0; flaw < FLAW_COUNT; flaw++) {
        const struct flaw_history *history = flaw_history(flaw);
        const char *name = flaw_info(flaw)->name;
        if (!flaw_is_on(flaws, flaw)) {
            continue;
        }
        if (flaw_is_on(&own, flaw) || history == NULL) {
            g_string_append_printf(out, " Remove the flaw %s, which the scenario or --flaw switches on.", name);
        } else if (history->fixed.numbers[0] == 0) {
            g_string_append_printf(out, NO_FIX ".", name);
            continue;
        } else {
            g_autofree char *fix = release_words_of_fix(history);
            g_string_append_printf(out, " Upgrade ZooKeeper, because %s is %s.", name, fix);
        }
        has_change = true;
    }
    g_string_append_c(out, '\n');
    return has_change;
}

static void list_untested(GPtrArray *list, const GArray *factors)
{
    for (guint i = 0; i < factors->len; i++) {
        if (factor_at(factors, i)->result == FACTOR_UNTESTED) {
            g_ptr_array_add(list, factor_at(factors, i));
        }
    }
}

static void add_untested(GString *out, const struct diagnosis *diagnosis)
{
    g_autoptr(GPtrArray) list = g_ptr_array_new();
    list_untested(list, diagnosis->causes.factors);
    bool is_all = list->len > 1 && list->len == diagnosis->causes.factors->len && diagnosis->small == NULL;
    if (diagnosis->small != NULL) {
        list_untested(list, diagnosis->small->causes.factors);
    }
    const char *remedies = diagnosis->remedy != NULL ? "the remedy's limit" : "remedies";
    g_string_append(out, "Untested: ");
    if (is_all) {
        g_string_append(out, "which of the scenario's lines are causes");
    } else if (list->len > 0) {
        factors_add_names(out, list);
        if (diagnosis->is_remedy_untested) {
            g_string_append_printf(out, "; %s", remedies);
        }
    } else {
        g_string_append(out, diagnosis->is_remedy_untested ? remedies : "whether these are all the causes");
    }
    g_string_append(out, diagnosis->completion == NULL ? ".\n" : ". To complete the diagnosis:\n");
    if (diagnosis->completion != NULL) {
        g_string_append_printf(out, "  %s\n", diagnosis->completion);
    }
}

void remedy_add(GString *out, const struct finding *finding, const struct diagnosis *diagnosis)
{
    gsize start = out->len;
    if (finding->bug != NULL) {
        add_known_bugs(out, finding->record);
    } else if (diagnosis != NULL && !flaws_are_off(&diagnosis->blamed) &&
               add_flaws(out, finding->record, &diagnosis->blamed)) {
        g_string_append(out, "No rerun with other seeds has tested this remedy.\n");
    }
    const struct remedy *remedy = diagnosis == NULL ? NULL : diagnosis->remedy;
    if (remedy != NULL && flaws_are_off(&remedy->change.removed_flaws)) {
        if (remedy->lines->len > 0) {
            add_procedure(g_string_append(out, "Remedy:"), remedy);
        } else {
            add_settings(g_string_append(out, "Remedy:"), &remedy->change.settings);
        }
        g_string_append_printf(out, " Of the seeds %u..%u, %u fail without this change, and none with it. ",
                               RERUN_FIRST_SEED, RERUN_FIRST_SEED + remedy->count.seeds - 1, remedy->count.with);
        add_evidence(out, remedy);
    } else if (remedy != NULL) {
        add_flaws(out, finding->record, &remedy->change.removed_flaws);
        add_evidence(out, remedy);
    } else if (diagnosis != NULL && diagnosis->lacks_remedy && out->len == start) {
        g_string_append(out, "No remedy was found: reruns confirm none of the changes that zksim has tried.\n");
    }
    const struct advice *advice = diagnosis == NULL ? advice_for(finding) : diagnosis->advice;
    if (advice != NULL) {
        g_string_append_printf(out, "Advice: %s\n", advice->text);
    }
    if (diagnosis != NULL && diagnosis->is_cut_short && diagnosis->effort != EFFORT_NONE) {
        add_untested(out, diagnosis);
    }
}
