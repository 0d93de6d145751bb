#include "checker/drivers/campaign/sweep/point_recovery.h"

#include "checker/drivers/expect/expect.h"
#include "checker/passes/programs/inspect.h"
#include "protocol/base/ensure.h"
#include "sim/record/queries.h"
#include "sim/run/deadlock.h"
#include "sim/syntax/scenario_editor.h"

#define SECOND ((int64_t)NS_PER_SECOND)
#define GROWTH 4           /* of the time after the faults, if no check can say how much it lacks */
#define QUIET_PHASES_MAX 8 /* A run of programs gets at most so many times its quiet phase. */

/* ---- times ---- */

struct run_times run_times_of(const struct scenario *scenario)
{
    return (struct run_times){scenario->quorum_from_ns, scenario->quiet_from_ns, scenario->run_for_ns};
}

bool run_times_are_in_range(struct run_times times)
{
    return (uint64_t)times.quorum_ns <= SCENARIO_TIME_NS_MAX && (uint64_t)times.quiet_ns <= SCENARIO_TIME_NS_MAX &&
           (uint64_t)times.end_ns <= SCENARIO_TIME_NS_MAX;
}

/* What chaos draws depends on them, so the run would have other points. */
bool run_times_can_move(const struct scenario *scenario)
{
    return !scenario->has_chaos;
}

int64_t run_times_first(struct run_times times)
{
    return times.quorum_ns != 0 ? times.quorum_ns : times.quiet_ns != 0 ? times.quiet_ns : times.end_ns;
}

static int64_t shift_for(struct run_times times, int64_t lacking_ns)
{
    return CLAMP((lacking_ns + SECOND - 1) / SECOND * SECOND, 0, SCENARIO_TIME_NS_MAX - times.end_ns);
}

struct run_times run_times_behind(struct run_times times, instant_ns instant)
{
    int64_t shift_ns = shift_for(times, (int64_t)instant - run_times_first(times));
    times.quorum_ns += times.quorum_ns == 0 ? 0 : shift_ns;
    times.quiet_ns += times.quiet_ns == 0 ? 0 : shift_ns;
    times.end_ns += shift_ns;
    return times;
}

static void add_time(GString *out, const char *between, const char *words, int64_t time_ns, int64_t written_ns)
{
    if (time_ns != written_ns) {
        char time[QUANTITY_TEXT_MAX];
        quantity_print(QUANTITY_DURATION, time_ns, time);
        g_string_append_printf(out, "%s%s %s", out->len > 0 ? between : "", words, time);
    }
}

char *run_times_joined(struct run_times times, struct run_times written, const char *between)
{
    GString *out = g_string_new(NULL);
    add_time(out, between, "quorum from", times.quorum_ns, written.quorum_ns);
    add_time(out, between, "quiet from", times.quiet_ns, written.quiet_ns);
    add_time(out, between, "run for", times.end_ns, written.end_ns);
    return g_string_free(out, FALSE);
}

char *run_times_lines(struct run_times times, struct run_times written)
{
    g_autofree char *lines = run_times_joined(times, written, "\n");
    return g_strconcat(lines, *lines == '\0' ? "" : "\n", NULL);
}

char *run_times_replace(const char *text, struct run_times times, struct run_times written)
{
    g_autofree char *lines = run_times_lines(times, written);
    g_autoptr(owned_statements) moved = statements_new(lines, 0), all = statements_new(text, 0);
    struct scenario_editor *editor = editor_new(text);
    for (struct scenario_line line = {0}; statements_next(moved, STATEMENT_ANY, &line);) {
        for (struct scenario_line old = {0}; statements_next(all, line.kind, &old);) {
            editor_replace(editor, old.number, line.raw);
        }
    }
    return editor_finish(editor);
}

/* ---- what a run lacks ---- */

const char *recovery_gap_reason(enum recovery_gap gap)
{
    static const char *const reasons[] = {
        [RECOVERY_NO_QUIET] = "not everything was back at the end; add a line 'quiet from'",
        [RECOVERY_TOO_SHORT] = "the run ended too early; run for longer",
        [RECOVERY_UNSETTLED] = "the copies had not settled at the end",
        [RECOVERY_IN_DOUBT] = "work may have stopped unnoticed",
        [RECOVERY_NO_USUAL] = "a copy lost something before the run had shown what is usual; add a line 'usually'",
    };
    ensure(gap != RECOVERY_JUDGED);
    return reasons[gap];
}

static bool is_progress_in_doubt(const struct record *record)
{
    const struct verdict_row *progress = verdict_named(record, INSPECTION_PREFIX "progress");
    return progress != NULL && progress->warning.length > 0;
}

static bool has_fact(const struct record *record, enum fact_kind kind)
{
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        if (fact_is(row, kind)) {
            return true;
        }
    }
    return false;
}

/* Returns when the run should end at the earliest.  `healed_ns` is the end of its faults. */
static int64_t needed_end_ns(const struct scenario *scenario, const struct history *history, int64_t healed_ns,
                             bool is_all_back, enum recovery_gap *gap)
{
    const struct record *record = history->record;
    int64_t end_ns = record->run.simulated_ns;
    int64_t last_ns = healed_ns + 2 * progress_bound_ns(history); /* a wait may begin well after the healing */
    int64_t longer_ns = MIN(healed_ns + GROWTH * MAX(end_ns - healed_ns, SECOND), last_ns);
    enum verdict available = verdict_named(record, guarantee_info(GUARANTEE_AVAILABLE_AFTER_HEAL)->name)->verdict;
    bool is_quiet = scenario->quiet_from_ns != 0;
    if (available == VERDICT_UNKNOWN ||
        (available == VERDICT_HOLDS && !is_all_back && (end_ns < last_ns || !is_quiet))) {
        *gap = is_quiet ? RECOVERY_TOO_SHORT : RECOVERY_NO_QUIET;
        return longer_ns;
    }
    bool is_inspected = scenario->inspection.is_on && inspection_first_fault_ns(record) != RECORD_NEVER;
    int64_t judged_ns = is_inspected ? programs_judged_at_ns(record) : 0;
    if (judged_ns > end_ns) { /* a copy that keeps failing moves that time on */
        *gap = end_ns < last_ns ? RECOVERY_TOO_SHORT : RECOVERY_UNSETTLED;
        return end_ns < last_ns ? MAX(judged_ns, MIN(2 * end_ns - healed_ns, last_ns)) : 0;
    }
    *gap = is_inspected && !programs_have_settled(record) ? RECOVERY_UNSETTLED
           : is_progress_in_doubt(record)                 ? RECOVERY_IN_DOUBT
           : is_inspected && programs_lack_usual(history) ? RECOVERY_NO_USUAL
                                                          : RECOVERY_JUDGED;
    /* Of all doubts, more time ends only that about a thread which backs off. */
    return *gap == RECOVERY_UNSETTLED || (*gap == RECOVERY_IN_DOUBT && has_fact(record, FACT_SLEEPS)) ? longer_ns : 0;
}

struct run_times point_recovery_look(const struct scenario *scenario, const struct record *record,
                                     const struct point_list *points, struct point_recovery *recovery)
{
    const struct run_times times = run_times_of(scenario);
    *recovery = (struct point_recovery){times, points->has_acted, RECOVERY_JUDGED};
    if (points->has_missed || judge_has_violation(record)) {
        return (struct run_times){0};
    }
    struct run_times next = run_times_behind(times, points->acts_by);
    if (points->has_acted) {
        struct history *history = history_new(record);
        int64_t healed_ns = times.quiet_ns != 0 ? times.quiet_ns : (int64_t)points->over_at;
        int64_t needed_ns = needed_end_ns(scenario, history, healed_ns, points->is_all_back, &recovery->gap);
        history_free(history);
        next = times;
        next.end_ns += shift_for(times, needed_ns - times.end_ns);
    }
    bool helps = next.end_ns > times.end_ns && run_times_can_move(scenario) && record->run.finished &&
                 record->run.simulated_ns >= times.end_ns;
    return helps ? next : (struct run_times){0};
}

/* ---- runs of programs that last as long as they need ---- */

static bool has_left_something_out(const struct record *record)
{
    bool has = false;
    for (guint i = 0; i < record->warnings->len; i++) {
        has |= record_warning_at(record, i)->kind == WARNING_LEFT_OUT;
    }
    return has;
}

static bool does_rule_lack_time(const struct record *record)
{
    bool does = false;
    for (guint i = 0; i < record->rules->len && !does; i++) {
        does = g_array_index(record->rules, struct verdict_row, i).advice_at != 0;
    }
    return does;
}

/* Whether a thread has begun a new kind of long wait since the first fault, such as a timer, and would wake in time. */
static bool has_pending_reaction(const struct record *record, int64_t end_ns)
{
    int64_t fault_ms = inspection_first_fault_ns(record) / (int64_t)NS_PER_MS;
    bool has = false;
    for (guint i = 0; i < record->observations->len && !has; i++) {
        const struct observation_row *row = record_observation_at(record, i);
        if (fact_is(row, FACT_SLEEPS) && row->program_fact.a == row->program_fact.c) {
            int64_t began_ms = row->time_ns / (int64_t)NS_PER_MS - row->program_fact.a;
            has = began_ms >= fault_ms && row->program_fact.b < end_ns / (int64_t)NS_PER_MS - began_ms;
        }
    }
    return has;
}

static bool do_programs_lack_time(const struct record *record)
{
    const struct verdict_row *progress = verdict_named(record, INSPECTION_PREFIX "progress");
    bool still_runs = has_fact(record, FACT_AT_END); /* copies that have finished need no more time */
    return (still_runs && programs_judged_at_ns(record) > record->run.simulated_ns) || !programs_have_settled(record) ||
           (is_progress_in_doubt(record) && !progress->warning_is_note) || deadlock_needs_time(record) ||
           does_rule_lack_time(record);
}

/* Returns why no length would let the programs settle, or NULL.  Each restart starts the wait for that anew. */
static const char *why_restless(const struct scenario *scenario, const struct record *record)
{
    int64_t from_ns = scenario->run_for_ns - (scenario->run_for_ns - scenario->quiet_from_ns) / 2;
    g_autofree guint *exits = g_new0(guint, record->nodes->len + 1);
    guint failures = 0, most_exits = 0;
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *row = record_fault_at(record, i);
        if (row->node >= 0 && row->time_ns > scenario->quiet_from_ns && exit_is_success(record, row)) {
            exits[row->node]++;
            most_exits = row->time_ns > from_ns ? MAX(most_exits, exits[row->node]) : most_exits;
        } else {
            failures += row->time_ns > from_ns && !row->is_end && fault_ends_process(row->kind);
        }
    }
    return failures > 1     ? "an instance keeps failing"
           : most_exits > 2 ? "an instance keeps ending with status 0 and starting again"
                            : NULL;
}

int64_t point_recovery_end_of_programs(const struct scenario *scenario, const struct record *record,
                                       bool may_have_ended_early)
{
    int64_t end_ns = scenario->run_for_ns, quiet_ns = end_ns - scenario->quiet_from_ns;
    if (!record->run.finished || inspection_first_fault_ns(record) == RECORD_NEVER) {
        return 0;
    }
    if (record->run.simulated_ns < end_ns) {
        bool is_open = judge_has_violation(record) || has_left_something_out(record) || do_programs_lack_time(record) ||
                       has_pending_reaction(record, end_ns);
        return may_have_ended_early && is_open ? end_ns : 0;
    }
    bool may_help = scenario->quiet_from_ns != 0 && quiet_ns < QUIET_PHASES_MAX * (quiet_ns - scenario->longer_ns) &&
                    end_ns + quiet_ns <= SCENARIO_TIME_NS_MAX && why_restless(scenario, record) == NULL;
    return may_help && !judge_has_violation(record) && do_programs_lack_time(record) ? end_ns + quiet_ns : 0;
}

bool point_recovery_give_up(const struct scenario *scenario, struct record *record)
{
    const char *restless = why_restless(scenario, record);
    g_autofree char *reason =
        judge_has_violation(record) ? g_strdup("the run had already failed")
        : restless != NULL          ? g_strdup(restless)
                           : g_strdup_printf("try gave up after %" G_GINT64_FORMAT " s", scenario->run_for_ns / SECOND);
    bool has_changed = false;
    for (guint i = 0; i < record->rules->len; i++) {
        struct verdict_row *rule = &g_array_index(record->rules, struct verdict_row, i);
        if (rule->advice_at != 0) {
            g_autofree char *advised = record_copy(record, rule->warning);
            g_autofree char *note = g_strdup_printf("%.*s; %s", (int)rule->advice_at, advised, reason);
            rule->warning = record_string(record, note);
            rule->advice_at = 0;
            rule->warning_is_note = has_changed = true;
        }
    }
    for (guint i = 0; i < record->warnings->len; i++) {
        struct warning_row *warning = &g_array_index(record->warnings, struct warning_row, i);
        if (warning->topic == TOPIC_PREDICTION && deadlock_needs_time(record)) {
            g_autofree char *note = g_strconcat(RECORD_NOTE DEADLOCK_DOUBT "; ", reason, NULL);
            warning->text = record_string(record, note);
        }
    }
    return has_changed;
}
