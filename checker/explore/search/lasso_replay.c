#include "checker/explore/search/lasso_replay.h"

#include "checker/explore/search/counterexample.h"
#include "checker/passes/check_all.h"
#include "protocol/base/ensure.h"
#include "sim/base/text/plural.h"

#define RECOVERY_NS (10 * (int64_t)NS_PER_SECOND) /* as long as a run gives a service that has stopped */

/* The moves, and how many there are after the healing and before the loop. */
struct marked_moves {
    GArray *moves;
    guint marks[2], mark_count;
};

static void mark(void *self)
{
    struct marked_moves *path = self;
    ensure(path->mark_count < ARRAY_LENGTH(path->marks));
    path->marks[path->mark_count++] = path->moves->len;
}

static const struct bound_rule *rule_of(const struct explorer *explorer, const struct lasso *lasso)
{
    const uint32_t rule = lasso->obligation.rule;
    return rule == OBLIGATION_OF_RECOVERY || explorer->monitors.plugins == 0 ? NULL
                                                                             : &explorer->monitors.rules.all[rule];
}

static bool has_fault(const GArray *moves)
{
    bool has = false;
    for (guint i = 0; i < moves->len; i++) {
        has |= move_is_fault(&g_array_index(moves, struct move, i));
    }
    return has;
}

/* A retry has to fail as well, and a stretch with a quorum must be longer than the deadline. */
static int64_t time_to_miss(const struct bound_rule *rule)
{
    const int64_t within_ns = rule == NULL ? RECOVERY_NS : rule->within_ns * (rule->kind == RULE_SUCCEED ? 2 : 1);
    return MIN(within_ns + (int64_t)NS_PER_SECOND, SCENARIO_TIME_NS_MAX);
}

/* Only a timed run records which nodes reach each other, so a plug-in's trap under lasting faults gets no loop.
 * Nor does one of ZooKeeper: the graph leaves out the pings, and time has to show that they change nothing. */
static bool repeats_trap(const struct explorer *explorer, bool keeps_faults)
{
    return explorer->monitors.plugins != 0 ? !keeps_faults : explorer->monitors.servers == 0;
}

static struct schedule *schedule_of(const struct explorer *explorer, const struct lasso *lasso,
                                    const struct marked_moves *path)
{
    const struct bound_rule *rule = rule_of(explorer, lasso);
    const bool keeps_faults = lasso->obligation.keeps_faults;
    struct schedule *schedule = counterexample_schedule(explorer, path->moves);
    schedule->shows = g_strdup(guarantee_info(obligation_guarantee(explorer->space, lasso->obligation.rule))->name);
    if (lasso->kind == LASSO_LIVELOCK || (lasso->kind == LASSO_TRAP && repeats_trap(explorer, keeps_faults))) {
        schedule->loop_from = path->marks[1];
        schedule->loop_ns = time_to_miss(rule);
        schedule->quiet_moves = !keeps_faults && (rule == NULL || has_fault(path->moves)) ? path->marks[0] : 0;
        schedule->within_ns = rule == NULL ? RECOVERY_NS : rule->within_ns;
    } else if (explorer->monitors.plugins == 0) {
        counterexample_let_time_pass(schedule, keeps_faults);
    } else if (lasso->obligation.kind == RULE_AGREE) {
        schedule->settle_ns = (int64_t)NS_PER_MS; /* the rule gives the nodes its own time */
        schedule->reads_finally = true;
    } else {
        *(keeps_faults ? &schedule->wait_ns : &schedule->settle_ns) = time_to_miss(rule);
    }
    return schedule;
}

static const char *describe_built_in_wait(enum guarantee_id id)
{
    return id == GUARANTEE_AC_NON_BLOCKING     ? "a running site is in doubt"
           : id == GUARANTEE_NO_ABANDONED_LOCK ? "a client waits for a lock that nobody holds"
           : id == GUARANTEE_NO_FORGOTTEN_TASK ? "a task waits for a worker"
           : id == GUARANTEE_RULES             ? "a script waits at an 'await'"
                                               : "some servers do not serve or some requests have no answer";
}

static char *describe_wait(const struct explorer *explorer, const struct lasso *lasso)
{
    if (explorer->monitors.plugins == 0) {
        return g_strdup(describe_built_in_wait(obligation_guarantee(explorer->space, lasso->obligation.rule)));
    }
    const char *node = explorer->monitors.names[lasso->obligation.node];
    if (lasso->obligation.kind == RULE_LEADS_TO) {
        const struct program_names *names = &explorer->scenario->plugins.program->observations;
        return g_strdup_printf("%s waits for '%s'", node,
                               names->items[rule_of(explorer, lasso)->other - OBSERVE_PLUGIN_FIRST]);
    }
    return g_strdup_printf("a request to %s %s", node,
                           lasso->obligation.kind == RULE_SUCCEED ? "has not succeeded" : "is open");
}

/* The report puts "It ends in a" before it. */
static char *describe_end(const struct explorer *explorer, const struct lasso *lasso, const struct marked_moves *path)
{
    g_autofree char *wait = describe_wait(explorer, lasso);
    const guint loop = path->moves->len - path->marks[1];
    if (lasso->obligation.kind == RULE_AGREE) {
        return g_strdup("state in which the nodes stay for ever, and in which the final reads break the rule");
    }
    switch (lasso->kind) {
    case LASSO_DEADLOCK:
        return g_strdup_printf("deadlock: %s, but %s", wait,
                               lasso->obligation.keeps_faults ? "nothing can happen while the faults last"
                                                              : "no message is under way and no timer is armed");
    case LASSO_TRAP:
        return g_strdup_printf("trap: %s, and the nodes keep busy, but no order of events changes that", wait);
    case LASSO_LIVELOCK:
        return g_strdup_printf("livelock: %s, and a fair loop of %s keeps it so, although there is a way out", wait,
                               COUNTED(loop, "move"));
    case LASSO_UNDECIDED:
        break;
    }
    return g_strdup_printf("state in which %s, and no continuation that was tried changes that", wait);
}

enum verdict lasso_replay(void *self, const uint32_t *events, uint32_t count, const struct lasso *lasso,
                          char explanation[MONITOR_EXPLANATION_MAX])
{
    struct explorer *explorer = self;
    g_autoptr(GArray) moves = g_array_new(FALSE, FALSE, sizeof(struct move));
    struct marked_moves path = {.moves = moves};
    explorer_keep_moves(explorer, moves);
    search_follow_lasso(explorer->search, events, count, lasso, mark, &path);
    explorer_keep_moves(explorer, NULL);
    struct schedule *schedule = schedule_of(explorer, lasso, &path);
    struct record *record = record_new();
    if (counterexample_perform(explorer, schedule, record)) {
        check_all(record);
    }
    const struct verdict_row *row = verdict_named(record, obligation_name(explorer->space, lasso->obligation.rule));
    const bool is_idle = row == NULL || (row->verdict == VERDICT_HOLDS && row->checked == 0);
    const enum verdict verdict = is_idle ? VERDICT_UNKNOWN : row->verdict;
    if (verdict == VERDICT_VIOLATED) {
        g_autofree char *end = describe_end(explorer, lasso, &path);
        g_strlcpy(explanation, end, MONITOR_EXPLANATION_MAX);
        schedule_free(explorer->lasso);
        explorer->lasso = g_steal_pointer(&schedule);
    }
    schedule_free(schedule);
    record_free(record);
    return verdict;
}
