#include "checker/campaign/compare/runs.h"

#include <math.h>
#include <string.h>

#include "checker/campaign/compare/side.h"
#include "sim/cmd/cli/command.h"
#include "sim/host/interrupt.h"
#include "sim/host/terminal.h"
#include "sim/text/json.h"

#define BATCH_MAX 200U
#define BATCH_GROWTH 8U
#define BATCH_TRIAL 3U
#define BATCH_US 1500000 /* a longer batch saves little, and a limit in time is kept less well */

struct batch {
    guint scenario, side, first, count;
};

struct cost {
    int64_t spent_us;
    guint runs;
    int64_t later_us; /* These two leave out the start of each process and its first run. */
    guint later_runs;
};

struct runner {
    struct comparison *comparison;
    struct child *children[COMPARE_JOBS_MAX];
    struct batch batches[COMPARE_JOBS_MAX];
    guint jobs, busy, done;
    struct batch last; /* the other side's turn comes next if this was the base's */
    struct cost *costs;
    int64_t deadline_us;
    sqlite3_stmt *query;
};

/* ---- what a side says of a run ---- */

enum column {
    COLUMN_SEED,
    COLUMN_DIGEST,
    COLUMN_AS_EXPECTED,
    COLUMN_ERROR,
    COLUMN_VIOLATED,
    COLUMN_BY_BYTES,
    COLUMN_BY_FIELDS,
    COLUMN_NODES,
    COLUMN_EVENTS,
    COLUMN_MEASURES,
};

/* Releases without --measures have these among their other results. */
static const char *const older_measures[MEASURE_COUNT] = {
    [MEASURE_LONGEST_OUTAGE] = "CASE json_type(?1, '$.longest_outage') WHEN 'null' THEN 0 "
                               "ELSE json_extract(?1, '$.longest_outage.duration_ns') END",
    [MEASURE_SESSIONS_LOST] = "json_extract(?1, '$.counts.sessions_expired')",
    [MEASURE_FAILED_RUNS] = "NOT json_extract(?1, '$.as_expected')",
};

static sqlite3_stmt *prepare_query(void)
{
    g_autoptr(GString) sql = g_string_new(
        "SELECT json_extract(?1, '$.seed'), json_extract(?1, '$.digest'), json_extract(?1, '$.as_expected'), "
        "json_extract(?1, '$.error'), (SELECT group_concat(name, ', ') FROM ("
        "SELECT json_extract(value, '$.guarantee') AS name FROM json_each(?1, '$.verdicts') "
        "WHERE json_extract(value, '$.verdict') = 'violated' UNION "
        "SELECT quote(json_extract(value, '$.rule')) FROM json_each(?1, '$.rules') "
        "WHERE json_extract(value, '$.verdict') = 'violated') WHERE name != 'rules'), "
        "json_extract(?1, '$.behaviour.by_bytes'), json_extract(?1, '$.behaviour.by_fields'), "
        "json_extract(?1, '$.behaviour.nodes'), "
        "coalesce(json_extract(?1, '$.behaviour.events'), json_extract(?1, '$.events'))");
    for (size_t i = 0; i < MEASURE_COUNT; i++) {
        g_string_append_printf(
            sql, ", iif(json_type(?1, '$.measures') IS NULL, %s, json_extract(?1, '$.measures.\"%s\"'))",
            older_measures[i] != NULL ? older_measures[i] : "NULL", measure_info((enum measure)i)->name);
    }
    return json_query("", sql->str);
}

static const char *text_in(sqlite3_stmt *query, enum column column)
{
    return (const char *)sqlite3_column_text(query, (int)column);
}

static uint64_t digest_in(sqlite3_stmt *query, enum column column)
{
    return text_in(query, column) == NULL ? 0 : g_ascii_strtoull(text_in(query, column), NULL, 16);
}

static char *verdict_in(sqlite3_stmt *query, bool has_failed)
{
    const char *violated = text_in(query, COLUMN_VIOLATED);
    if (text_in(query, COLUMN_ERROR) != NULL) {
        return g_strconcat("no result: ", text_in(query, COLUMN_ERROR), NULL);
    }
    return violated != NULL ? g_strconcat("violates ", violated, has_failed ? "" : " as expected", NULL)
                            : g_strdup(has_failed ? "misses an expectation" : "as expected");
}

static void take_run(const struct runner *runner, const struct batch *batch, struct side_run *run)
{
    sqlite3_stmt *query = runner->query;
    run->has_failed = sqlite3_column_int(query, COLUMN_AS_EXPECTED) == 0;
    run->has_error = text_in(query, COLUMN_ERROR) != NULL;
    g_autofree char *verdict = verdict_in(query, run->has_failed);
    g_autofree char *message =
        side_message(runner->comparison, &runner->comparison->sides[batch->side], batch->scenario, verdict);
    run->verdict = g_intern_string(g_strdelimit(message, "\n", ' '));
    run->digest = digest_in(query, COLUMN_DIGEST);
    run->by_bytes = digest_in(query, COLUMN_BY_BYTES);
    run->by_fields = digest_in(query, COLUMN_BY_FIELDS);
    run->nodes = (uint64_t)sqlite3_column_int64(query, COLUMN_NODES);
    run->events = (uint64_t)sqlite3_column_int64(query, COLUMN_EVENTS);
    for (int i = 0; i < MEASURE_COUNT; i++) {
        bool is_missing = sqlite3_column_type(query, COLUMN_MEASURES + i) == SQLITE_NULL ||
                          (run->has_error && i != MEASURE_FAILED_RUNS);
        double value = sqlite3_column_double(query, COLUMN_MEASURES + i);
        run->values[i] = is_missing || !isfinite(value) || value < 0 ? (double)NAN : value;
    }
}

/* A sweep prints its runs in order.  Returns how many there were. */
static guint take_runs(const struct runner *runner, const struct batch *batch, const GString *output)
{
    GArray *runs = runner->comparison->scenarios[batch->scenario].runs[batch->side];
    uint64_t seed = runner->comparison->order->first_seed + batch->first;
    guint taken = 0;
    for (const char *line = output->str, *end;
         taken < batch->count && (end = memchr(line, '\n', (size_t)(output->str + output->len - line))) != NULL;
         line = end + 1) {
        sqlite3_bind_text(runner->query, 1, line, (int)(end - line), SQLITE_TRANSIENT);
        if (sqlite3_step(runner->query) == SQLITE_ROW && text_in(runner->query, COLUMN_DIGEST) != NULL &&
            (uint64_t)sqlite3_column_int64(runner->query, COLUMN_SEED) == seed + taken) {
            take_run(runner, batch, &g_array_index(runs, struct side_run, batch->first + taken++));
        }
        sqlite3_reset(runner->query);
    }
    return taken;
}

/* ---- which seeds come next ---- */

static guint given_of(const struct runner *runner, guint scenario)
{
    return runner->comparison->scenarios[scenario].runs[BASE]->len;
}

/* Until a batch has ended, a run is taken to be as long as a batch. */
static double run_us(const struct runner *runner, guint scenario)
{
    const struct cost *cost = &runner->costs[scenario];
    return cost->runs == 0 ? BATCH_US : fmax(1, (double)cost->spent_us / cost->runs);
}

static guint batch_size(const struct runner *runner, guint scenario, int64_t left_us)
{
    const struct compare_order *order = runner->comparison->order;
    if (order->time_ns == 0) {
        return (guint)MIN((order->seed_count + runner->jobs - 1) / runner->jobs, BATCH_MAX);
    }
    double share_us = fmin(BATCH_US, (double)left_us / 2 / runner->comparison->scenario_count);
    /* Loading an own protocol may take as long as ten runs, so only a batch of several runs shows what one costs. */
    const struct cost *cost = &runner->costs[scenario];
    double size = share_us / run_us(runner, scenario);
    if (cost->later_runs > 0) {
        double fitting = share_us * cost->later_runs / fmax(1, (double)cost->later_us);
        size = fmax(size, fmin(fitting, BATCH_GROWTH * given_of(runner, scenario)));
    } else if (run_us(runner, scenario) * BATCH_TRIAL < BATCH_US) {
        size = fmax(size, BATCH_TRIAL);
    }
    return (guint)fmax(1, fmin(size, BATCH_MAX));
}

/* The scenario that has had the least time comes next.  Each gets one seed, however short the time is. */
static bool choose_batch(struct runner *runner, struct batch *batch)
{
    const struct comparison *comparison = runner->comparison;
    uint64_t most = comparison->order->seed_count > 0 ? comparison->order->seed_count
                                                      : MAX(1, COMPARE_RUNS_MAX / comparison->scenario_count);
    int64_t left_us = runner->deadline_us - g_get_monotonic_time();
    double least_us = INFINITY;
    for (guint i = 0; i < comparison->scenario_count; i++) {
        guint given = given_of(runner, i);
        if (given < most && (given == 0 || left_us > 0) && given * run_us(runner, i) < least_us) {
            least_us = given * run_us(runner, i);
            *batch = (struct batch){i, BASE, given, (guint)MIN(batch_size(runner, i, left_us), most - given)};
        }
    }
    return isfinite(least_us);
}

static bool next_batch(struct runner *runner)
{
    if (runner->last.side == BASE) {
        runner->last.side = CHANGED;
        return true;
    }
    if (!choose_batch(runner, &runner->last)) {
        return false;
    }
    for (guint side = 0; side < SIDE_COUNT; side++) {
        g_array_set_size(runner->comparison->scenarios[runner->last.scenario].runs[side],
                         runner->last.first + runner->last.count);
    }
    return true;
}

/* ---- the processes ---- */

static bool start_batches(struct runner *runner, GError **error)
{
    for (guint i = 0; i < runner->jobs; i++) {
        if (runner->children[i] != NULL || !next_batch(runner)) {
            continue;
        }
        const struct batch *batch = &runner->last;
        const struct side *side = &runner->comparison->sides[batch->side];
        uint64_t first = runner->comparison->order->first_seed + batch->first;
        g_autofree char *seeds =
            g_strdup_printf("%" G_GUINT64_FORMAT "..%" G_GUINT64_FORMAT, first, first + batch->count - 1);
        const char *const options[] = {"--seeds", seeds, side->has_measures ? "--measures" : NULL, NULL};
        runner->batches[i] = *batch;
        runner->children[i] = side_start(side, "sweep", batch->scenario, options, error);
        if (runner->children[i] == NULL) {
            return false;
        }
        runner->busy++;
    }
    return true;
}

static bool finish_batch(struct runner *runner, const struct batch *batch, const struct child *child, GError **error)
{
    const struct comparison *comparison = runner->comparison;
    const struct side *side = &comparison->sides[batch->side];
    guint taken = take_runs(runner, batch, child->output);
    uint64_t seed = comparison->order->first_seed + batch->first + taken;
    g_autoptr(GError) problem = NULL;
    if (!side_check(comparison, side, batch->scenario, child, &problem)) {
        g_autofree char *where = status_of_error(problem) == STATUS_USAGE || taken == batch->count
                                     ? g_strdup("")
                                     : g_strdup_printf(" (seed %" G_GUINT64_FORMAT ")", seed);
        g_set_error(error, problem->domain, problem->code, "%s%s", problem->message, where);
        return false;
    }
    if (taken < batch->count) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_AGAIN,
                    "the %s side failed in %s: it printed no result for seed %" G_GUINT64_FORMAT, side->name,
                    comparison->scenarios[batch->scenario].name, seed);
        return false;
    }
    struct cost *cost = &runner->costs[batch->scenario];
    cost->spent_us += g_get_monotonic_time() - child->started_us;
    cost->runs += taken;
    if (taken > 1) {
        cost->later_us += child->heard_us - child->first_heard_us;
        cost->later_runs += taken - 1;
    }
    runner->done += taken;
    return true;
}

static bool run_batches(struct runner *runner, GError **error)
{
    bool ok = start_batches(runner, error);
    while (ok && runner->busy > 0 && interrupt_came() == 0) {
        children_wait(runner->children, runner->jobs, side_timeout_ns(runner->comparison->order));
        for (guint i = 0; ok && i < runner->jobs; i++) {
            if (runner->children[i] != NULL && runner->children[i]->state != CHILD_RUNS) {
                ok = finish_batch(runner, &runner->batches[i], runner->children[i], error);
                g_clear_pointer(&runner->children[i], child_free);
                runner->busy--;
            }
        }
        ok = ok && start_batches(runner, error);
        terminal_progress("%u seeds compared", runner->done / SIDE_COUNT);
    }
    terminal_progress_end();
    return ok;
}

static guint count_pairs(const struct compared_scenario *scenario)
{
    guint count = 0;
    while (count < scenario->runs[BASE]->len && run_at(scenario, BASE, count)->verdict != NULL &&
           run_at(scenario, CHANGED, count)->verdict != NULL) {
        count++;
    }
    return count;
}

bool runs_perform(struct comparison *comparison, GError **error)
{
    const struct compare_order *order = comparison->order;
    struct runner runner = {
        .comparison = comparison,
        .jobs = CLAMP(order->jobs, 1, COMPARE_JOBS_MAX),
        .last = {.side = CHANGED},
        .costs = g_new0(struct cost, comparison->scenario_count + 1),
        .deadline_us = order->time_ns == 0 ? INT64_MAX : g_get_monotonic_time() + order->time_ns / 1000,
        .query = prepare_query(),
    };
    bool ok = run_batches(&runner, error);
    for (guint i = 0; i < runner.jobs; i++) {
        if (runner.children[i] != NULL) {
            take_runs(&runner, &runner.batches[i], runner.children[i]->output);
            child_free(runner.children[i]);
        }
    }
    for (guint i = 0; i < comparison->scenario_count; i++) {
        comparison->scenarios[i].seeds = count_pairs(&comparison->scenarios[i]);
        comparison->runs += comparison->scenarios[i].seeds;
    }
    json_query_end(runner.query);
    g_free(runner.costs);
    return ok;
}
