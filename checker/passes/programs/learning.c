#include "checker/passes/programs/learning.h"

#include "checker/history/requests.h"
#include "checker/passes/programs/guarded.h"
#include "checker/passes/programs/possessions.h"
#include "checker/passes/programs/series.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"

#define MS ((int64_t)NS_PER_MS)
#define SECOND ((int64_t)NS_PER_SECOND)
#define ROUND_NS (100 * MS) /* activities that begin within this time count as one round */
#define ROUNDS_MIN 4
#define WITHIN_NS_MIN (10 * SECOND)
#define SPREADS 6 /* With pauses of exponential length, this allows about twenty times their mean. */

static int64_t count_facts(const struct record *record, const char *program, enum fact_kind kind)
{
    int64_t count = 0;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        count += fact_is(row, kind) && (kind != FACT_POLLS || row->program_fact.a != 0) &&
                 node_has_role(record, (guint)row->node, program);
    }
    return count;
}

int64_t living_copies(const struct record *record, const char *program)
{
    return count_facts(record, program, FACT_AT_END);
}

struct rhythm {
    int64_t rounds;
    int64_t within_ns; /* 0: it does not recur, or the run is too short to tell */
    bool is_fixed;
};

/* Of one copy, or of all if `node` is -1.  A copy that starts anew needs the time before the first round again. */
static struct rhythm rhythm_of(const struct series *series, int32_t node, int64_t end_ns)
{
    struct rhythm rhythm = {0};
    int64_t first_ns = 0, last_ns = 0, shortest_ns = end_ns, longest_ns = 0;
    for (guint i = 0; i < series->runs->len; i++) {
        const struct activity *run = series->runs->pdata[i];
        if ((node >= 0 && run->node != node) || (rhythm.rounds > 0 && run->began_ns < last_ns + ROUND_NS)) {
            continue;
        }
        if (rhythm.rounds++ == 0) {
            first_ns = run->began_ns;
        } else {
            shortest_ns = MIN(shortest_ns, run->began_ns - last_ns);
            longest_ns = MAX(longest_ns, run->began_ns - last_ns);
        }
        last_ns = run->began_ns;
    }
    int64_t spread_ns = longest_ns - shortest_ns;
    int64_t within_ns = MAX(first_ns, longest_ns) + longest_ns + SPREADS * spread_ns;
    bool goes_on = end_ns - last_ns <= longest_ns + spread_ns + ROUND_NS;
    if (rhythm.rounds >= ROUNDS_MIN && goes_on && within_ns <= end_ns) {
        rhythm.within_ns = within_ns;
        rhythm.is_fixed = spread_ns <= longest_ns / 4;
    }
    return rhythm;
}

/* Returns false unless the series recurs.  Copies that take turns may later act at the same time, with longer pauses. */
static bool find_recurrence(const struct record *calm, const struct series *series, struct routine *routine)
{
    int64_t end_ns = calm->run.simulated_ns, runners = 0, late = 0;
    for (guint node = 0; node < calm->nodes->len; node++) {
        struct rhythm own = rhythm_of(series, (int32_t)node, end_ns);
        runners += own.rounds > 0;
        routine->copies += own.within_ns > 0;
        routine->fixed += own.is_fixed;
        routine->within_ns = MAX(routine->within_ns, own.within_ns);
    }
    int64_t together_ns = runners * rhythm_of(series, -1, end_ns).within_ns;
    if (routine->copies == 0 || (routine->copies < runners && together_ns > 0 && together_ns < routine->within_ns)) {
        routine->within_ns = together_ns;
    }
    for (guint i = 0; i < series->runs->len; i++) {
        late += ((const struct activity *)series->runs->pdata[i])->began_ns >= end_ns / 2;
    }
    if (routine->within_ns == 0 || routine->within_ns > end_ns || late == 0) {
        return false;
    }
    routine->within_ns = MAX((routine->within_ns + SECOND - 1) / SECOND * SECOND, WITHIN_NS_MIN);
    routine->every_ns = MAX(end_ns / 2 / late / MS, 1) * MS;
    routine->times = series->runs->len;
    return true;
}

/* Returns false unless the role has a holder nearly all the time, up to the end. */
static bool find_tenure(const struct record *calm, const struct series *series, struct routine *routine)
{
    int64_t first_ns = ((const struct activity *)series->runs->pdata[0])->time_ns, until_ns = first_ns;
    for (guint i = 0; i < series->runs->len; i++) {
        const struct activity *run = series->runs->pdata[i];
        int64_t end_ns = run->time_ns <= until_ns + SECOND ? role_end_ns(calm, run) : 0;
        until_ns = MAX(until_ns, end_ns);
    }
    *routine = series->name;
    routine->verb = ROUTINE_HOLDS;
    routine->within_ns = first_ns / SECOND * SECOND + WITHIN_NS_MIN;
    return first_ns <= until_ns / 2 && until_ns == calm->run.simulated_ns;
}

GArray *learn_routines(const struct record *calm)
{
    GArray *routines = routines_new();
    g_autoptr(GHashTable) texts = fact_texts_of(calm);
    g_autoptr(GArray) activities = activities_of(calm, texts);
    g_autoptr(GPtrArray) all = series_of(calm, activities);
    g_auto(GStrv) programs = program_roles(calm);
    for (char **program = programs; *program != NULL; program++) {
        enum routine_verb verb = count_facts(calm, *program, FACT_POLLS) > 0 ? ROUTINE_SPINS : ROUTINE_RUNS;
        routines_add(routines,
                     (struct routine){.program = *program, .verb = verb, .copies = living_copies(calm, *program)});
    }
    learn_guarded_lines(calm, routines);
    for (guint i = 0; i < all->len; i++) {
        const struct series *series = all->pdata[i];
        struct routine routine = series->name;
        if ((find_recurrence(calm, series, &routine) ||
             (routine.verb == ROUTINE_TAKES && find_tenure(calm, series, &routine))) &&
            living_copies(calm, routine.program) > 0) {
            routines_add(routines, routine);
        }
    }
    return routines;
}
