#include "checker/explore/search/counterexample.h"

#include "checker/explore/monitors/watched_outcome.h"
#include "checker/finding.h"
#include "checker/passes/check_all.h"
#include "protocol/base/ensure.h"
#include "sim/run/schedules/replay.h"

#define SETTLE_NS (INT64_C(120) * (int64_t)NS_PER_SECOND)
#define UNAVAILABLE_NS (INT64_C(300) * (int64_t)NS_PER_SECOND) /* twice what the offline checker waits, and more */

static enum guarantee_id first_of(uint64_t guarantees)
{
    return (enum guarantee_id)__builtin_ctzll(guarantees);
}

/* The offline checker sees these violations only after a while.  Sites report themselves that they are blocked. */
static bool takes_time(const struct search_violation *violation, enum guarantee_id id)
{
    bool is_at_end = violation->event == UINT32_MAX && !violation->is_at_start;
    return is_at_end && (monitor_covered_in_time() >> id & 1U) != 0 && id != GUARANTEE_AC_NON_BLOCKING;
}

/* A deadlock misses each deadline, once that has passed.  A missed outcome lets the other scripts come to their end. */
static int64_t settle_for_rules(const struct explorer *explorer, const struct search_violation *violation)
{
    bool is_at_end = violation->event == UINT32_MAX && !violation->is_at_start;
    if (explorer->monitors.plugins == 0) {
        return is_at_end ? 0 : SETTLE_NS;
    }
    int64_t settle_ns = 0;
    for (uint32_t i = 0; is_at_end && i < explorer->monitors.rules.count; i++) {
        const struct bound_rule *rule = &explorer->monitors.rules.all[i];
        settle_ns = rule->kind == RULE_ANSWERED ? MAX(settle_ns, rule->within_ns + (int64_t)NS_PER_SECOND) : settle_ns;
    }
    return MIN(settle_ns, SCENARIO_TIME_NS_MAX);
}

bool counterexample_perform(const struct explorer *explorer, const struct schedule *schedule, struct record *record)
{
    struct scenario scenario = *explorer->scenario;
    struct schedule whole = *schedule;
    whole.scenario = &scenario;
    return replay_run(&whole, &(struct replay_options){.version = explorer->options.version}, record, NULL);
}

/* A run's checker looks for protocol errors only in the quiet phase, so that begins just before the last one. */
static void quiet_before_protocol_error(const struct explorer *explorer, struct schedule *schedule)
{
    struct record *record = record_new();
    bool is_performed = counterexample_perform(explorer, schedule, record);
    for (guint i = 0; is_performed && i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (monitor_is_protocol_error(&row->observation)) {
            schedule->quiet_moves = (uint32_t)(row->time_ns / (int64_t)NS_PER_MS) - 1; /* a move takes one */
            schedule->within_ns = UNAVAILABLE_NS;
        }
    }
    record_free(record);
}

struct schedule *counterexample_schedule(const struct explorer *explorer, const GArray *path)
{
    struct schedule *schedule = schedule_new(explorer->scenario, &explorer->options, EXPLORE_FROM_BOOT);
    for (guint i = 0; i < path->len; i++) {
        schedule_add(schedule, explorer->ensemble->world, &g_array_index(path, struct move, i), NULL);
    }
    return schedule;
}

void counterexample_let_time_pass(struct schedule *schedule, bool keeps_faults)
{
    *(keeps_faults ? &schedule->wait_ns : &schedule->settle_ns) = keeps_faults ? SETTLE_NS : UNAVAILABLE_NS;
}

static const char *outcome_name(const struct explorer *explorer, guint index)
{
    return g_array_index(explorer->monitors.outcomes, struct watched_outcome, index).expected.name;
}

/* Returns its row if it is unknown.  An expected violation is not asked of each path. */
static const struct verdict_row *unknown_row(const struct explorer *explorer, const struct record *record,
                                             const char *name)
{
    const struct verdict_row *row = verdict_named(record, name);
    bool is_unknown = row != NULL && row->verdict == VERDICT_UNKNOWN;
    return is_unknown && !explorer_expects_violation(explorer->scenario, name) ? row : NULL;
}

/* Marks the outcomes as their monitor would have.  Returns whether one of them fails the path. */
static bool misses_outcome(const struct explorer *explorer, const struct record *record)
{
    const struct monitor_config *config = &explorer->monitors;
    bool does = false;
    for (guint i = 0; i < config->outcomes->len; i++) {
        bool is_violated = violation_of(record, outcome_name(explorer, i)) != NULL;
        atomic_fetch_or(&config->marks[MARKS_CHECKED], was_checked(record, outcome_name(explorer, i)) ? MARK(i) : 0);
        atomic_fetch_or(&config->marks[MARKS_BROKEN], is_violated ? MARK(i) : 0);
        does |= is_violated ? (config->passed_rules & MARK(i)) == 0
                            : unknown_row(explorer, record, outcome_name(explorer, i)) != NULL;
    }
    return does;
}

uint64_t counterexample_decide(const struct explorer *explorer, const GArray *path, uint64_t *violated)
{
    struct schedule *schedule = counterexample_schedule(explorer, path);
    schedule->wait_ns = SETTLE_NS;
    struct record *record = record_new();
    bool is_performed = counterexample_perform(explorer, schedule, record);
    ensure(is_performed);
    check_all(record);
    schedule_free(schedule);
    uint64_t failing = 0;
    *violated = 0;
    for (uint64_t rest = explorer->judged & explorer->monitors.guarantees; rest != 0; rest &= rest - 1) {
        const char *name = guarantee_info(first_of(rest))->name;
        /* Sites alone wait for nothing but their timers, so one that is still in doubt never passes. */
        bool is_named = (explorer->monitors.named & rest & -rest) != 0 ||
                        (first_of(rest) == GUARANTEE_AC_NON_BLOCKING && explorer->monitors.servers == 0);
        bool fails = first_of(rest) == GUARANTEE_RULES ? misses_outcome(explorer, record)
                                                       : main_finding(record, name) != NULL ||
                                                             (is_named && unknown_row(explorer, record, name) != NULL);
        failing |= fails ? rest & -rest : 0;
        *violated |= main_finding(record, name) != NULL ? rest & -rest : 0;
    }
    record_free(record);
    return failing;
}

/* Returns the schedule of the search's current violation. */
static struct schedule *schedule_of(struct explorer *explorer, enum guarantee_id id)
{
    uint32_t quiet;
    const struct search_violation *violation = search_violation(explorer->search);
    if (violation->is_lasso) {
        ensure(explorer->lasso != NULL); /* a search has one, and it is replayed once */
        return g_steal_pointer(&explorer->lasso);
    }
    GArray *path = explorer_path(explorer, violation, &quiet);
    struct schedule *schedule = counterexample_schedule(explorer, path);
    schedule->shows = g_strdup(guarantee_info(id)->name);
    if (violation->is_of_replay) {
        schedule->wait_ns = SETTLE_NS; /* nothing may be repaired */
    } else if (takes_time(violation, id)) {
        schedule->settle_ns = SETTLE_NS;
    } else if (id == GUARANTEE_RULES) {
        schedule->settle_ns = settle_for_rules(explorer, violation);
    } else if (id == GUARANTEE_AVAILABLE_AFTER_HEAL && quiet > 0 && path->len - quiet > explorer->plan.fair) {
        schedule->quiet_moves = quiet;
        schedule->within_ns = (int64_t)explorer->plan.fair * (int64_t)NS_PER_MS; /* a move takes one */
    } else if (id == GUARANTEE_AVAILABLE_AFTER_HEAL) {
        schedule->settle_ns = UNAVAILABLE_NS;
    }
    g_array_free(path, TRUE);
    if (id == GUARANTEE_STABLE_AFTER_HEAL) {
        quiet_before_protocol_error(explorer, schedule);
    }
    return schedule;
}

/* Returns why the replay of an undecided path has no verdict on that guarantee in a new string, or NULL. */
static char *why_undecided(struct counterexamples *self, const struct explorer *explorer, const struct record *record,
                           enum guarantee_id id)
{
    const struct verdict_row *last =
        id == GUARANTEE_RULES ? NULL : unknown_row(explorer, record, guarantee_info(id)->name);
    for (guint i = 0; id == GUARANTEE_RULES && i < explorer->monitors.outcomes->len; i++) {
        const struct verdict_row *row = unknown_row(explorer, record, outcome_name(explorer, i));
        if (row != NULL) {
            g_hash_table_insert(self->undecided_rules, g_strdup(outcome_name(explorer, i)),
                                record_copy(record, row->explanation));
            last = row;
        }
    }
    return last == NULL ? NULL : record_copy(record, last->explanation);
}

/* The table of expectations has what was seen, as after a run.  The story has the sentence. */
static const char *row_of(const struct finding *finding)
{
    for (guint i = 0; finding->kind == VIOLATION_EXPECTATION && i < finding->lines->len; i++) {
        if (finding_line_at(finding, i)->role == LINE_SEEN) {
            return finding_line_at(finding, i)->text;
        }
    }
    return finding_headline(finding);
}

/* The search sees only that nothing recovers.  A run may stop at the cause, and report that under another guarantee. */
static const struct finding *cause_of_no_recovery(const struct record *record)
{
    for (guint i = 0; i < record->findings->len; i++) {
        const struct finding *finding = g_ptr_array_index(record->findings, i);
        if (finding->guarantee == GUARANTEE_STABLE_AFTER_HEAL || finding->endangers == GUARANTEE_AVAILABLE_AFTER_HEAL) {
            return finding;
        }
    }
    return NULL;
}

/* Confirms what the replay violates of the search's present violation.  If that is not `shown`, this is refuted. */
static void replay(struct counterexamples *self, const struct explorer *explorer, struct schedule *schedule,
                   enum guarantee_id shown)
{
    const struct search_violation *violation = search_violation(explorer->search);
    struct record *record = record_new();
    if (counterexample_perform(explorer, schedule, record)) {
        check_all(record);
    }
    for (guint i = 0; (violation->broken >> GUARANTEE_RULES & 1U) != 0 && i < record->findings->len; i++) {
        const struct finding *finding = g_ptr_array_index(record->findings, i);
        if (finding->rule != NULL) {
            g_hash_table_insert(self->broken_rules, g_strdup(finding->rule), g_strdup(row_of(finding)));
        }
    }
    for (uint64_t rest = violation->broken & ~counterexamples_replayed(self); rest != 0; rest &= rest - 1) {
        enum guarantee_id id = first_of(rest);
        const struct finding *finding = main_finding(record, guarantee_info(id)->name);
        if (finding == NULL && id == GUARANTEE_AVAILABLE_AFTER_HEAL && !violation->is_of_replay) {
            finding = cause_of_no_recovery(record);
            if (finding != NULL && id == shown) {
                g_free(schedule->shows);
                schedule->shows = g_strdup(guarantee_info(finding->guarantee)->name);
            }
        }
        g_autofree char *why = violation->is_of_replay ? why_undecided(self, explorer, record, id) : NULL;
        if (finding == NULL && why != NULL) {
            self->undecided |= rest & -rest;
            self->explanations[id] = g_steal_pointer(&why);
        } else if (finding != NULL || id == shown) {
            *(finding != NULL ? &self->confirmed : &self->refuted) |= rest & -rest;
            bool is_own = finding == NULL || !(violation->explains_several || violation->is_of_replay);
            self->explanations[id] = g_strdup(is_own ? violation->explanation : finding_headline(finding));
        }
    }
    record_free(record);
}

struct counterexamples *counterexamples_new(struct explorer *explorer)
{
    const struct search_violation *violation = search_violation(explorer->search);
    if (violation == NULL) {
        return NULL;
    }
    struct search_counts counts;
    search_counts(explorer->search, &counts);
    struct counterexamples *self = g_new0(struct counterexamples, 1);
    enum guarantee_id shown = first_of(violation->broken);
    self->schedule = schedule_of(explorer, shown);
    self->first = *violation;
    self->is_shortest = (search_counts_choices(explorer->search) && !violation->is_lasso) || violation->is_at_start;
    self->broken_rules = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    self->undecided_rules = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    replay(self, explorer, self->schedule, shown);
    self->first.broken &= counterexamples_replayed(self);
    for (uint64_t rest; (rest = counts.broken & ~counterexamples_replayed(self)) != 0;) {
        search_turn_to(explorer->search, first_of(rest));
        struct schedule *schedule = schedule_of(explorer, first_of(rest));
        replay(self, explorer, schedule, first_of(rest));
        schedule_free(schedule);
    }
    return self;
}

static void add_rules(GHashTable *rules, GHashTable *others)
{
    GHashTableIter each;
    gpointer rule, line;
    for (g_hash_table_iter_init(&each, others); g_hash_table_iter_next(&each, &rule, &line);) {
        if (!g_hash_table_contains(rules, rule)) {
            g_hash_table_insert(rules, g_strdup(rule), g_strdup(line));
        }
    }
}

struct counterexamples *counterexamples_join(struct counterexamples *self, struct counterexamples *other)
{
    if (self == NULL || other == NULL) {
        return self == NULL ? other : self;
    }
    uint64_t added = counterexamples_replayed(other) & ~counterexamples_replayed(self);
    self->undecided |= other->undecided & added;
    self->confirmed |= other->confirmed & added;
    self->refuted |= other->refuted & added;
    for (; added != 0; added &= added - 1) {
        self->explanations[first_of(added)] = g_strdup(other->explanations[first_of(added)]);
    }
    add_rules(self->broken_rules, other->broken_rules);
    add_rules(self->undecided_rules, other->undecided_rules);
    counterexamples_free(other);
    return self;
}

void counterexamples_free(struct counterexamples *counterexamples)
{
    if (counterexamples == NULL) {
        return;
    }
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        g_free(counterexamples->explanations[i]);
    }
    g_hash_table_unref(counterexamples->broken_rules);
    g_hash_table_unref(counterexamples->undecided_rules);
    schedule_free(counterexamples->schedule);
    g_free(counterexamples);
}
