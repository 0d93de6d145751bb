#include "checker/drivers/diagnosis/reruns.h"

#include <math.h>
#include <string.h>

#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/expect/other_harm.h"
#include "checker/drivers/shrink/reruns/attempt.h"
#include "checker/drivers/shrink/signature.h"
#include "checker/measures/measures.h"
#include "checker/timeline/outage.h"
#include "protocol/base/ensure.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/lost.h"
#include "sim/base/host/pool.h"
#include "sim/base/host/terminal.h"
#include "sim/scenario/own_code_part.h"
#include "sim/syntax/scenario_editor.h"

/* Starting and checking a run costs about as much as so many of its events. */
#define START_EVENTS 1000U
#define JAVA_START_EVENTS 8000U
#define OCTETS_PER_EVENT 100U /* sending so many costs as much as an event */
#define LONG_TEXT 65536U      /* parsing a shorter scenario is part of the start */
#define SECONDS_MOST 120
#define LONGER_RUN_FACTOR 20U /* a cured run may do far more than one that has failed early */
#define LONGER_RUN_EVENTS UINT64_C(2000000)
#define MOVE_MOST_NS (4 * NS_PER_SECOND) /* two ticks, and more than the time between two pings of a client */

const enum measure price_measures[PRICE_COUNT] = {MEASURE_WRITE_OUTAGE, MEASURE_LONGEST_OUTAGE, MEASURE_SESSIONS_LOST};

struct question {
    struct rerun_change change;
    uint64_t seed;
};

/* ---- the changed scenario ---- */

static struct scenario_fault *fault_on(const struct scenario *scenario, uint32_t line)
{
    for (guint i = 0; i < scenario->faults->len; i++) {
        if (scenario_fault_at(scenario, i)->line == line) {
            return scenario_fault_at(scenario, i);
        }
    }
    return NULL;
}

/* Only two different numbers are certain to be different nodes. */
static bool may_overlap(const struct targets *one, const struct targets *other)
{
    bool may = one->count == 0 || other->count == 0;
    for (uint32_t i = 0; i < one->count * other->count && !may; i++) {
        const struct selector *a = &one->items[i % one->count], *b = &other->items[i / one->count];
        may = a->kind > SELECT_CLIENT || b->kind > SELECT_CLIENT || (a->kind == b->kind && a->number == b->number);
    }
    return may;
}

/* Returns the first line that may end the fault, or NULL. */
static struct scenario_fault *end_of(const struct scenario *scenario, const struct scenario_fault *fault)
{
    struct scenario_fault *end = NULL;
    for (guint i = 0; i < scenario->faults->len && fault->trigger == TRIGGER_AT; i++) {
        struct scenario_fault *other = scenario_fault_at(scenario, i);
        if (other->trigger == TRIGGER_AT && other->at_ns > fault->at_ns && (end == NULL || other->at_ns < end->at_ns) &&
            other->kind == fault_info(fault->kind)->opposite && fault_is_end(other->kind, other->value) &&
            (other->b.count > 0 || may_overlap(&fault->a, &other->a))) {
            end = other;
        }
    }
    return end;
}

static int64_t length_ns(const struct scenario *scenario, const struct scenario_fault *fault)
{
    if (fault->lasts.most > 0) {
        return (int64_t)fault->lasts.most;
    }
    const struct scenario_fault *end = end_of(scenario, fault);
    return fault_info(fault->kind)->unit == FAULT_UNIT_DURATION ? fault->value
           : end != NULL                                        ? end->at_ns - fault->at_ns
                                                                : 0;
}

static void set_length(struct scenario *scenario, struct scenario_fault *fault, int64_t lasts_ns)
{
    int64_t more_ns = MAX(lasts_ns - length_ns(scenario, fault), 0);
    int64_t end_ns = fault->at_ns + MAX(length_ns(scenario, fault), 1);
    if (fault->lasts.most > 0) {
        fault->lasts = (struct span){lasts_ns, lasts_ns};
    } else if (fault_info(fault->kind)->unit == FAULT_UNIT_DURATION) {
        fault->value = lasts_ns;
    }
    /* What came after it still does, because a later line could end it too. */
    for (guint i = 0; i < scenario->faults->len && fault->trigger == TRIGGER_AT; i++) {
        scenario_fault_at(scenario, i)->at_ns += scenario_fault_at(scenario, i)->at_ns >= end_ns ? more_ns : 0;
    }
    scenario->quiet_from_ns += scenario->quiet_from_ns != 0 ? more_ns : 0;
    scenario->run_for_ns += more_ns;
}

static void move_faults(struct scenario *scenario, uint64_t seed)
{
    struct random random;
    random_seed(&random, seed);
    int64_t shift_ns = (int64_t)random_below(&random, MOVE_MOST_NS);
    scenario_shift_faults(scenario, shift_ns);
    for (guint i = 0; i < scenario->faults->len; i++) {
        struct scenario_fault *fault = scenario_fault_at(scenario, i);
        fault->lasts.least = fault->lasts.most;
        if (fault->trigger != TRIGGER_AT && fault->trigger != TRIGGER_EVERY) {
            fault->after = (struct span){fault->after.least + shift_ns, fault->after.most + shift_ns};
        }
    }
}

/* A removed line becomes empty, so that the others keep their numbers. */
static char *changed_text(const struct scenario *scenario, const struct rerun_change *change)
{
    struct scenario_editor *editor = editor_new(scenario_text(scenario));
    g_autoptr(GArray) lines = procedure_lines(scenario, &change->procedure);
    for (guint i = 0; i < lines->len; i++) {
        const struct procedure_line *line = &g_array_index(lines, struct procedure_line, i);
        editor_replace(editor, line->number, line->text);
    }
    for (size_t i = 0; i < CHANGE_LINES_MOST; i++) {
        if (change->removed_lines[i] != 0) {
            editor_replace(editor, change->removed_lines[i], "");
        }
    }
    editor_add(editor, "%s", change->added_line);
    return editor_finish(editor);
}

/* Returns NULL if the parser refuses it.  `options` get their part of the change. */
static struct scenario *changed_scenario(const struct scenario *original, const struct rerun_change *change,
                                         uint64_t seed, struct run_options *options)
{
    g_autofree char *text = changed_text(original, change);
    struct scenario *scenario = run_parse_scenario(original->origin, text, seed, options, NULL);
    if (scenario == NULL) {
        return NULL;
    }
    flaws_remove(&scenario->flaws, &change->removed_flaws);
    flaws_remove(&options->flaws, &change->removed_flaws);
    for (enum setting i = 0; i < SETTING_COUNT; i++) {
        if (change->removed_settings[i]) { /* chaos would draw one that is not given */
            scenario->settings.value[i] = setting_initial(i);
            scenario->settings.given[i] = scenario->has_chaos && setting_initial(i) >= 0;
            options->settings.given[i] = false;
        }
    }
    settings_overrule(&options->settings, &change->settings);
    struct scenario_fault *timed = change->timed_line == 0 ? NULL : fault_on(scenario, change->timed_line);
    if (timed != NULL) {
        set_length(scenario, timed, change->lasts_ns);
    }
    if (change->moves_faults) {
        move_faults(scenario, seed);
    }
    scenario->run_for_ns += change->longer_ns;
    return scenario;
}

int64_t reruns_fault_ns(const struct reruns *reruns, uint32_t line, uint64_t seed)
{
    g_autoptr(owned_scenario) scenario =
        run_parse_scenario(reruns->scenario->origin, scenario_text(reruns->scenario), seed, reruns->options, NULL);
    const struct scenario_fault *fault = scenario == NULL ? NULL : fault_on(scenario, line);
    if (fault == NULL) {
        return 0;
    }
    bool is_late = fault->is_added && fault->at_ns >= scenario->quiet_from_ns;
    int64_t end_ns = scenario->quiet_from_ns != 0 && !is_late ? scenario->quiet_from_ns : scenario->run_for_ns;
    return MIN(length_ns(scenario, fault), MAX(end_ns - fault->at_ns, 0));
}

/* ---- one run ---- */

static void reseed(void *self, struct simulation *simulation, int64_t at_ns)
{
    (void)at_ns;
    simulation_reseed(simulation, ((const struct question *)self)->seed);
}

static struct record *run(const struct reruns *reruns, struct question *question, struct check_outcome *outcome)
{
    const struct run_info *failing = &reruns->finding->record->run;
    const struct rerun_change *change = &question->change;
    uint64_t seed = change->from_ns > 0 ? failing->seed : question->seed;
    struct run_options given = *reruns->options;
    g_autoptr(owned_scenario) scenario = changed_scenario(reruns->scenario, change, seed, &given);
    struct simulation_options options = run_simulation_options(&given, seed, RECORD_OPS);
    options.repaired = change->repaired;
    options.events_most = LONGER_RUN_FACTOR * failing->events + LONGER_RUN_EVENTS / reruns_weight(reruns);
    options.pause = reseed;
    options.pause_self = question;
    options.pauses_ns = &change->from_ns;
    options.pause_count = change->from_ns > 0;
    g_autoptr(owned_record) record = record_new();
    const struct judging judging = {REPEATS_NEVER, .skips_unfinished = true, .outcome = outcome};
    bool has_run = scenario != NULL && judged_run(scenario, &options, judging, record, NULL);
    return has_run ? g_steal_pointer(&record) : NULL;
}

struct record *reruns_record(const struct reruns *reruns, const struct rerun_change *change)
{
    return run(reruns, &(struct question){*change, reruns->finding->record->run.seed}, NULL);
}

static void take_prices(const struct record *record, struct rerun *rerun)
{
    struct measurement measures[MEASURE_COUNT];
    measures_take(record, PERIOD_WHOLE, measures);
    for (enum price i = 0; i < PRICE_COUNT; i++) {
        double value = measures[price_measures[i]].value;
        rerun->prices[i] = isnan(value) ? 0 : value;
    }
    struct outage outage = {0};
    rerun->ends_in_outage = outage_within(record, true, PERIOD_WHOLE, &outage) && !outage.has_ended &&
                            outage.until_ns - outage.from_ns >= OUTAGE_LONG_NS;
}

static bool falls_short(const struct record *record, uint32_t line)
{
    bool does = false;
    for (guint i = 0; i < record->warnings->len; i++) {
        const struct warning_row *row = record_warning_at(record, i);
        does |= row->line == line && (row->kind == WARNING_LEFT_OUT || row->kind == WARNING_NO_EFFECT);
    }
    return does;
}

static void take_steps(const struct reruns *reruns, const struct record *record, struct rerun *rerun)
{
    for (guint i = 0; i < record->warnings->len; i++) {
        uint32_t line = record_warning_at(record, i)->line;
        if (line != 0 && falls_short(record, line) && procedure_has_line(reruns->scenario, line)) {
            bool is_rollout = procedure_has_rollout(reruns->scenario, line);
            rerun->has_unfinished_rollout |= is_rollout;
            rerun->leaves_steps_out |= !is_rollout && !falls_short(reruns->finding->record, line);
        }
    }
}

static int64_t wait_ns(const struct finding *finding)
{
    return finding->wait.until_ns - finding->wait.from_ns;
}

static void work(void *self, const void *asked, GString *answer)
{
    const struct reruns *reruns = self;
    struct question question;
    memcpy(&question, asked, sizeof question);
    struct check_outcome outcome = {0}, warnings = {0};
    g_autoptr(owned_record) record = run(reruns, &question, &outcome);
    struct rerun rerun = {.events = record == NULL ? 0 : record->run.events,
                          .octets = record == NULL ? 0 : record->run.octets};
    if (record != NULL && record->run.finished) {
        const char *subject = finding_subject(reruns->finding);
        const struct verdict_row *row = verdict_named(record, subject);
        rerun.is_judged = true;
        rerun.violates = violation_of(record, subject) != NULL;
        rerun.holds = row != NULL && row->verdict == VERDICT_HOLDS;
        const struct finding *alike = finding_like(record, reruns->finding);
        rerun.is_alike = alike != NULL;
        rerun.is_milder = alike != NULL && 2 * wait_ns(alike) < wait_ns(reruns->finding);
        rerun.has_other_harm = has_other_harm(reruns->finding, record);
        /* A scenario that asks for a violation is not as expected once that is cured. */
        rerun.passes = rerun_is_cured(&rerun) && !rerun.violates &&
                       (scenario_expects_violation(reruns->scenario) ? !judge_has_violation(record)
                                                                     : outcome_status(&outcome) == STATUS_AS_EXPECTED);
        rerun.passes &= !reruns->options->strict || judge_warnings(record, &warnings);
        rerun.time = bound_exceeded_time(reruns->finding, record);
        take_steps(reruns, record, &rerun);
        take_prices(record, &rerun);
    }
    outcome_clear(&warnings);
    outcome_clear(&outcome);
    g_string_append_len(answer, (const char *)&rerun, sizeof rerun);
}

/* ---- effort ---- */

unsigned reruns_weight(const struct reruns *reruns)
{
    return attempt_is_external(reruns->scenario, reruns->options) ? ATTEMPT_EXTERNAL_WEIGHT : 1;
}

static uint64_t cost_of(const struct reruns *reruns, uint64_t events, uint64_t octets)
{
    unsigned weight = reruns_weight(reruns);
    size_t text = strlen(scenario_text(reruns->scenario));
    bool is_java = own_code_part != NULL && OWN_CODE->exec_has_java(reruns->scenario->plugins.program);
    return MAX(events * weight, octets / OCTETS_PER_EVENT) +
           (uint64_t)(is_java ? JAVA_START_EVENTS : START_EVENTS) * weight + (text > LONG_TEXT ? text / 4 : 0);
}

uint64_t reruns_cost(const struct reruns *reruns)
{
    return cost_of(reruns, reruns->finding->record->run.events, reruns->finding->record->run.octets);
}

bool reruns_afford(struct reruns *reruns, uint64_t runs)
{
    reruns->is_exhausted |=
        reruns->spent + runs * reruns_cost(reruns) > reruns->effort || interrupt_came() != 0 || lost_reason() != NULL;
    return !reruns->is_exhausted;
}

/* ---- questions ---- */

struct known {
    struct rerun rerun;
    bool is_paid;
};

/* The padding of the struct must not decide whether a result is known. */
static char *key_of(const struct rerun_change *change, uint64_t seed)
{
    const int64_t numbers[] = {(int64_t)seed,    change->moves_faults, change->timed_line,
                               change->lasts_ns, change->longer_ns,    change->from_ns};
    const struct procedure_change *steps = &change->procedure;
    const int64_t procedure[] = {steps->waits_until_serving, steps->takes_leader_last, steps->probes_ruok,
                                 steps->probe_later_ns,      steps->more_time_ns,      steps->longer_ns,
                                 steps->removed_reconfigs,   steps->failures_factor,   steps->all_later_ns};
    g_autoptr(GChecksum) sum = g_checksum_new(G_CHECKSUM_MD5);
#define ADD(member) g_checksum_update(sum, (const guchar *)&(member), sizeof(member))
    ADD(numbers);
    ADD(procedure);
    ADD(change->removed_lines);
    ADD(change->removed_settings);
    ADD(change->removed_flaws);
    ADD(change->repaired);
    ADD(change->settings.given);
    ADD(change->settings.value);
    ADD(change->added_line);
#undef ADD
    return g_strdup(g_checksum_get_string(sum));
}

static struct known *look_up(const struct reruns *reruns, const struct rerun_change *change, uint64_t seed)
{
    g_autofree char *key = key_of(change, seed);
    return reruns->known == NULL ? NULL : g_hash_table_lookup(reruns->known, key);
}

static void run_seeds(struct reruns *reruns, const struct rerun_change *change, uint64_t seed, uint64_t count)
{
    if (reruns->pool == NULL) {
        reruns->known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
        reruns->pool = pool_new(&(struct pool_options){
            .jobs = MAX(reruns->jobs, 1),
            .work = work,
            .self = reruns,
            .workers_last = true,
            .child = {.limits.cpu_seconds = SECONDS_MOST, .errors = CHILD_DISCARDS},
        });
    }
    for (uint64_t i = 0; i < count && pool_has_room(reruns->pool) && look_up(reruns, change, seed + i) == NULL; i++) {
        pool_ask(reruns->pool, &(struct question){*change, seed + i}, sizeof(struct question));
    }
    while (!pool_is_empty(reruns->pool)) {
        const struct pool_result *result = pool_next(reruns->pool);
        terminal_progress(PROGRESS_UNKNOWN, "testing the causes");
        if (result == NULL) {
            continue;
        }
        struct known *known = g_new0(struct known, 1);
        if (result->answer == NULL) {
            lost_note(result->child, "a rerun");
        } else {
            ensure(result->answer->len == sizeof known->rerun);
            memcpy(&known->rerun, result->answer->str, sizeof known->rerun);
        }
        g_hash_table_insert(reruns->known, key_of(change, seed++), known);
    }
}

const struct rerun *reruns_get(struct reruns *reruns, const struct rerun_change *change, uint64_t seed, uint64_t more)
{
    struct known *known = look_up(reruns, change, seed);
    if (!reruns_afford(reruns, known != NULL && known->is_paid ? 0 : 1)) {
        return NULL;
    }
    if (known == NULL) {
        run_seeds(reruns, change, seed, more + 1);
        known = look_up(reruns, change, seed);
    }
    ensure(known != NULL);
    reruns->spent += known->is_paid ? 0 : cost_of(reruns, known->rerun.events, known->rerun.octets);
    known->is_paid = true;
    return reruns_afford(reruns, 0) ? &known->rerun : NULL;
}

const struct rerun *reruns_get_own(struct reruns *reruns, const struct rerun_change *change)
{
    return reruns_get(reruns, change, reruns->finding->record->run.seed, 0);
}

void reruns_clear(struct reruns *reruns)
{
    g_clear_pointer(&reruns->pool, pool_free);
    g_clear_pointer(&reruns->known, g_hash_table_unref);
    terminal_progress_end();
}
