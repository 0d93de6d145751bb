/* A line may stop for good reasons: its work is finished or has moved, its thread takes another branch, or it backs off.
 * So a stop is a finding only if none of these can explain it.
 */
#include "checker/passes/programs/recurrence.h"

#include "checker/history/explain.h"
#include "checker/history/requests.h"
#include "checker/passes/programs/learning.h"
#include "checker/passes/programs/queues.h"
#include "checker/passes/programs/series.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/record/statements.h"

#define MS ((int64_t)NS_PER_MS)
#define BACK_OFF_MS_MAX 120000       /* a longer wait is a way to idle */
#define WRITER_PAUSE_NS (10000 * MS) /* for a line that is not usual */
#define SILENCE_NS (5000 * MS)       /* a shorter one shows nothing in a run that has not settled */
#define ANY_COPY (-1)

struct recurrence {
    const struct inspection *inspection;
    const struct record *record;
    struct period settled;
    GArray *routines, *activities;
    GPtrArray *series;
    GPtrArray *facts; /* struct observation_row: failures, long waits and polls of the processes that run at the end */
};

/* A routine that one copy, or every copy, has not run since the run has settled. */
struct stop {
    const struct routine *routine;
    const struct series *series;
    int32_t node;
    const struct activity *last;
    int64_t since_ns;
    bool has_failed; /* an exception has ended a thread or a task of that copy soon afterwards */
};

GArray *routines_of(const struct record *record)
{
    return routines_parse(record_statements(record));
}

static bool is_failure(const struct observation_row *row)
{
    return fact_is(row, FACT_TASK_FAILS) || fact_is(row, FACT_CONNECTION_ERROR);
}

static bool is_of_last_process(const struct record *record, const struct observation_row *row)
{
    return process_next_end(record, row->node, row->seq, UINT64_MAX) == NULL;
}

struct recurrence *recurrence_new(const struct inspection *inspection, struct period settled)
{
    const struct record *record = inspection->record;
    struct recurrence *self = g_new(struct recurrence, 1);
    *self = (struct recurrence){inspection,
                                record,
                                settled,
                                routines_of(record),
                                activities_of(record, inspection->texts),
                                .facts = g_ptr_array_new()};
    self->series = series_of(record, self->activities);
    for (guint i = 0; i < record->observations->len; i++) {
        struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if ((is_failure(row) || fact_is(row, FACT_SLEEPS) || fact_is(row, FACT_POLLS)) &&
            is_of_last_process(record, row)) {
            g_ptr_array_add(self->facts, row);
        }
    }
    return self;
}

void recurrence_free(struct recurrence *self)
{
    g_ptr_array_unref(self->facts);
    g_ptr_array_unref(self->series);
    g_array_unref(self->activities);
    g_array_unref(self->routines);
    g_free(self);
}

/* ---- what has happened ---- */

static const struct routine *routine_at(const struct recurrence *self, guint index)
{
    return &g_array_index(self->routines, struct routine, index);
}

/* Returns NULL if the series is not usual. */
static const struct routine *routine_of(const struct recurrence *self, const struct series *series)
{
    for (guint i = 0; i < self->routines->len; i++) {
        const struct routine *routine = routine_at(self, i);
        if (routine_action(routine) == series->name.verb && g_str_equal(routine->program, series->name.program) &&
            g_str_equal(routine->text, series->name.text)) {
            return routine;
        }
    }
    return NULL;
}

static int64_t count_since(const struct series *series, int32_t node, int64_t from_ns)
{
    int64_t count = 0;
    for (guint i = 0; i < series->runs->len; i++) {
        const struct activity *run = series->runs->pdata[i];
        count += (node == ANY_COPY || run->node == node) && run->time_ns >= from_ns;
    }
    return count;
}

/* Returns NULL if there is none. */
static const struct activity *last_run(const struct series *series, int32_t node)
{
    for (guint i = series->runs->len; i-- > 0;) {
        const struct activity *run = series->runs->pdata[i];
        if (node == ANY_COPY || run->node == node) {
            return run;
        }
    }
    return NULL;
}

static double usual_count(const struct recurrence *self, const struct routine *routine)
{
    return routine == NULL || routine->every_ns == 0
               ? 0
               : (double)(self->settled.until_ns - self->settled.from_ns) / (double)routine->every_ns;
}

static const struct observation_row *failure_since(const struct recurrence *self, int32_t node, int64_t since_ns)
{
    for (guint i = 0; i < self->facts->len; i++) {
        const struct observation_row *row = self->facts->pdata[i];
        if (is_failure(row) && row->node == node && row->time_ns >= MAX(since_ns, self->inspection->first_fault_ns)) {
            return row;
        }
    }
    return NULL;
}

struct attempts {
    guint count;
    int64_t last;  /* the index of an operation */
    bool competes; /* for a znode, which another copy may win each time */
};

/* The requests of a copy since the run has settled, with those that have failed. */
static struct attempts attempts_of(const struct recurrence *self, int32_t node)
{
    struct attempts attempts = {0};
    for (guint i = 0; i < self->record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(self->record, i);
        if (row->client == node && row->invoked_ns >= self->settled.from_ns) {
            attempts.count++;
            attempts.last = row->parent == 0 && row->returned_ns != RECORD_NEVER ? i : attempts.last;
            attempts.competes |=
                opcode_is_create(row->opcode) && (row->error == ZNODEEXISTS || row->flags == MODE_EPHEMERAL_SEQUENTIAL);
        }
    }
    return attempts;
}

/* ---- good reasons ---- */

struct report *recurrence_doubt(const struct inspection *inspection, const char *reason)
{
    g_autofree char *sentence = g_strconcat("work may have stopped unnoticed, because ", reason, NULL);
    return inspection_doubt(inspection, INFERRED_PROGRESS, sentence);
}

/* Whether a copy looks at ZooKeeper, where the sleeper has stopped a write or may keep a role. */
static bool may_wait_for(const struct recurrence *self, int32_t node, int32_t sleeper)
{
    bool looks = attempts_of(self, node).count > 0, has_stopped = false;
    for (guint i = 0; i < self->series->len; i++) {
        const struct series *series = self->series->pdata[i];
        looks |= series->name.verb == ROUTINE_READS && count_since(series, node, 0) > 0;
        has_stopped |= series->name.verb <= ROUTINE_WRITES && count_since(series, sleeper, 0) > 0 &&
                       count_since(series, sleeper, self->settled.from_ns) == 0;
    }
    return looks && has_stopped;
}

/* A thread that slept as long before the faults explains only its own line.  A new sleep may also be that of a
 * supervisor or a timer, which will start the work again. */
static bool sleep_concerns(const struct recurrence *self, const struct observation_row *sleep, const struct stop *stop)
{
    bool is_new = sleep->program_fact.c <= (sleep->time_ns - self->inspection->first_fault_ns) / MS + 1;
    if (stop->last == NULL) {
        return is_new;
    }
    if (sleep->node == stop->last->node ||
        (stop->node == ANY_COPY && node_has_role(self->record, (guint)sleep->node, stop->series->name.program))) {
        return is_new || sleep->program_fact.text == stop->last->line;
    }
    return is_new && !stop->has_failed && may_wait_for(self, stop->last->node, sleep->node);
}

/* Whether a thread that the work depends on has slept since the trouble, and will wake up soon. */
static bool is_backing_off(const struct recurrence *self, const struct stop *stop)
{
    for (guint i = 0; i < self->facts->len; i++) {
        const struct observation_row *row = self->facts->pdata[i];
        int64_t began_ns = row->time_ns - CLAMP(row->program_fact.a, 0, BACK_OFF_MS_MAX) * MS;
        if (fact_is(row, FACT_SLEEPS) && row->program_fact.b <= BACK_OFF_MS_MAX &&
            began_ns + MS >= MAX(stop->since_ns - SLOWED_NS_MAX, self->inspection->first_fault_ns) &&
            began_ns <= self->settled.from_ns && sleep_concerns(self, row, stop)) {
            const char *sentence = "work had stopped, and a thread still backed off at the end";
            report_lacks_time(inspection_warn(self->inspection, INFERRED_PROGRESS, sentence), "");
            return true;
        }
    }
    return false;
}

static bool has_run_out(const struct recurrence *self, const struct stop *stop)
{
    return !stop->has_failed && queue_has_run_out(self->record, stop->since_ns,
                                                  stop->routine == NULL ? WRITER_PAUSE_NS : stop->routine->within_ns);
}

/* The run without faults shows nothing of what follows after so many times. */
static bool may_be_finished(const struct routine *routine, const struct series *series, int32_t node)
{
    int64_t share = routine->times / (node == ANY_COPY ? 1 : MAX(routine->copies, 1));
    return routine->times > 0 && count_since(series, node, 0) >= share - share / 10;
}

/* Whether a line that is new, or lines and copies that are busier than usual, may do the work instead. */
static bool may_have_moved(const struct recurrence *self, const struct stop *stop)
{
    enum routine_verb verb = stop->routine->verb;
    double usual = usual_count(self, stop->routine), surplus = 0;
    double missing = stop->node == ANY_COPY ? usual : usual / (double)stop->routine->copies;
    for (guint i = 0; i < self->series->len; i++) {
        const struct series *other = self->series->pdata[i];
        const struct routine *routine = routine_of(self, other);
        bool is_new =
            routine == NULL && count_since(other, ANY_COPY, self->inspection->first_fault_ns) == other->runs->len;
        if (is_new && (other->name.verb == verb || verb >= ROUTINE_READS) &&
            count_since(other, stop->node, self->settled.from_ns) > 0) {
            return true;
        }
        if (other->name.verb == verb) {
            double count = (double)count_since(other, ANY_COPY, self->settled.from_ns);
            double expected = other == stop->series ? usual - missing : 1.25 * usual_count(self, routine);
            surplus += MAX(count - expected, 0);
        }
    }
    return surplus > missing / 2;
}

/* Whether the same copies still do something that says as much about progress. */
static bool does_as_much(const struct recurrence *self, const struct stop *stop)
{
    for (guint i = 0; i < self->series->len; i++) {
        const struct series *other = self->series->pdata[i];
        if (other->name.verb <= stop->routine->verb && g_str_equal(other->name.program, stop->routine->program) &&
            count_since(other, stop->node, self->settled.from_ns) > 0) {
            return true;
        }
    }
    return false;
}

/* Whether the line read a child of a znode that the copy still lists, and always finds empty. */
static bool has_no_child_to_read(const struct recurrence *self, const struct stop *stop)
{
    if (stop->routine->verb != ROUTINE_READS || stop->last->operation == NULL) {
        return false;
    }
    g_autofree char *child = record_copy(self->record, stop->last->operation->path);
    g_autofree char *parent = g_path_get_dirname(child != NULL ? child : "");
    guint lists = 0, empty = 0;
    EACH_OPERATION (row, self->record, ANY_KIND, stop->last->node, since_ns(self->settled.from_ns)) {
        g_autofree char *path = record_copy(self->record, row->path);
        g_autofree char *children = record_copy(self->record, row->children);
        bool is_list = row->outcome == OUTCOME_OK && g_strcmp0(path, parent) == 0 && opcode_lists_children(row->opcode);
        lists += is_list;
        empty += is_list && (children == NULL || *children == '\0');
    }
    return lists > 0 && empty == lists;
}

/* Many lines run only while copies contend, or while a queue is empty.  A line that all copies run with a fixed period
 * is not one of those, unless it only prints, or a single copy reads there. */
static bool may_take_other_branch(const struct recurrence *self, const struct stop *stop, int64_t copies)
{
    enum routine_verb verb = stop->routine->verb;
    struct attempts attempts = attempts_of(self, stop->last->node);
    bool is_unconditional = stop->routine->fixed == copies && !attempts.competes &&
                            (verb == ROUTINE_WRITES || verb == ROUTINE_SAVES || (verb == ROUTINE_READS && copies > 1));
    return !stop->has_failed && (!is_unconditional || has_no_child_to_read(self, stop)) &&
           (does_as_much(self, stop) || (stop->node != ANY_COPY && attempts.count > 0));
}

bool recurrence_excuses_writer(const struct recurrence *self, const char *program, int32_t node, int64_t last_ns)
{
    double usual = 0, count = 0;
    bool is_finished = false, has_successor = false;
    struct stop stop = {.node = node, .since_ns = last_ns, .has_failed = failure_since(self, node, last_ns) != NULL};
    for (guint i = 0; i < self->series->len; i++) {
        const struct series *series = self->series->pdata[i];
        const struct routine *routine = routine_of(self, series);
        if (series->name.verb == ROUTINE_WRITES) {
            int64_t late = count_since(series, ANY_COPY, self->settled.from_ns);
            bool is_own = g_str_equal(series->name.program, program);
            usual += usual_count(self, routine);
            count += (double)late;
            is_finished |= is_own && routine != NULL && late == 0 && may_be_finished(routine, series, ANY_COPY);
            has_successor |= !is_own && routine == NULL && late > 0;
            const struct activity *last = node < 0 ? NULL : last_run(series, node);
            if (last != NULL && (stop.last == NULL || last > stop.last)) {
                stop.last = last;
                stop.series = series;
                stop.routine = routine;
            }
        }
    }
    bool has_moved = usual > 0 && count >= 0.9 * usual && (has_successor || attempts_of(self, node).count > 0);
    return ((is_finished || has_moved) && !stop.has_failed) || has_run_out(self, &stop) || is_backing_off(self, &stop);
}

/* ---- stops ---- */

/* Any program may hold the role.  Returns false if one does. */
static bool find_vacancy(const struct recurrence *self, struct stop *stop)
{
    for (guint i = 0; i < self->activities->len && stop->since_ns < self->settled.from_ns; i++) {
        const struct activity *run = &g_array_index(self->activities, struct activity, i);
        bool is_same = run->kind == ACTIVITY_ROLE && g_str_equal(run->text, stop->routine->text);
        int64_t end_ns = is_same ? role_end_ns(self->record, run) : -1;
        if (end_ns >= stop->since_ns) {
            stop->last = run;
            stop->since_ns = end_ns;
        }
    }
    for (guint i = 0; i < self->series->len; i++) { /* its name may depend on a session or on chance */
        const struct series *other = self->series->pdata[i];
        if (other->name.verb == ROUTINE_TAKES && routine_of(self, other) == NULL &&
            role_end_ns(self->record, other->runs->pdata[other->runs->len - 1]) == self->settled.until_ns) {
            return false;
        }
    }
    return stop->last != NULL && stop->since_ns < self->settled.from_ns && !has_run_out(self, stop) &&
           !is_backing_off(self, stop);
}

/* Returns whether it has stopped without a good reason.  A copy that began anew may wait for a start that is over. */
static bool find_stop(const struct recurrence *self, struct stop *stop, int64_t copies)
{
    stop->last = last_run(stop->series, stop->node);
    if (stop->last == NULL || stop->last->time_ns >= self->settled.from_ns) {
        return false;
    }
    stop->since_ns = stop->last->time_ns;
    const struct observation_row *failure = failure_since(self, stop->last->node, stop->since_ns);
    stop->has_failed = failure != NULL && (stop->routine->copies == copies ||
                                           failure->time_ns <= stop->since_ns + stop->routine->within_ns);
    return (stop->node == ANY_COPY || stop->has_failed || is_of_last_process(self->record, stop->last->row)) &&
           !may_be_finished(stop->routine, stop->series, stop->node) && !may_take_other_branch(self, stop, copies) &&
           !may_have_moved(self, stop) && !has_run_out(self, stop) && !is_backing_off(self, stop);
}

/* One stop often causes others.  That with an exception explains most. */
static void find_worst_stop(const struct recurrence *self, const struct series *series, struct stop *worst)
{
    const struct routine *routine = routine_of(self, series);
    if (routine == NULL) {
        return;
    }
    if (self->settled.until_ns - self->settled.from_ns < routine->within_ns) {
        const char *reason = "some of it recurs too rarely for the time after the faults";
        report_lacks_time(recurrence_doubt(self->inspection, reason), "");
        return;
    }
    inspection_count(self->inspection, INFERRED_PROGRESS);
    int64_t copies = living_copies(self->record, routine->program);
    bool is_for_each = routine->verb != ROUTINE_HOLDS && routine->copies == copies &&
                       count_since(series, ANY_COPY, self->settled.from_ns) > 0;
    for (int32_t node = ANY_COPY; copies > 0 && node < (is_for_each ? (int32_t)self->record->nodes->len : 0); node++) {
        struct stop stop = {routine, series, .node = node};
        if ((routine->verb == ROUTINE_HOLDS ? find_vacancy(self, &stop) : find_stop(self, &stop, copies)) &&
            (worst->routine == NULL ||
             (stop.has_failed != worst->has_failed ? stop.has_failed : routine->verb < worst->routine->verb))) {
            *worst = stop;
        }
    }
}

void recurrence_cite_failure(const struct recurrence *self, struct finding *finding, int32_t node, int64_t since_ns)
{
    const struct observation_row *failure = failure_since(self, node, since_ns);
    if (failure != NULL) {
        finding_observation(finding, failure, "loses a thread or a task to %s",
                            finding_quote(finding, fact_text(self->inspection->texts, failure)));
    }
}

static void blame_stop(const struct recurrence *self, const struct stop *stop)
{
    const struct routine *routine = stop->routine;
    bool is_role = routine_action(routine) == ROUTINE_TAKES;
    struct finding *finding =
        inspection_blame(self->inspection, INFERRED_PROGRESS, is_role ? "no-holder" : "line-stopped");
    if (finding == NULL) {
        return;
    }
    const char *text = finding_quote(finding, routine->text);
    bool leads = stop->last->row->type == OBSERVE_LEADING || fact_is(stop->last->row, FACT_LEADS);
    const char *deed = !is_role ? "ran the recurring line"
                       : leads  ? "became the leader of"
                                : "got the lock",
               *last = finding_name(finding, stop->last->node);
    if (stop->node == ANY_COPY) {
        finding_summary(finding, "No instance ever %s \"%s\" again. %s was the last.", deed, routine->text, last);
    } else {
        finding_summary(finding, "%s never %s \"%s\" again.", finding_name(finding, stop->node), deed, routine->text);
    }
    if (stop->last->operation != NULL) {
        const char *line = inspection_line(self->inspection, stop->last->operation, finding);
        bool is_of_library = *line != '\0' && !g_str_has_prefix(stop->last->text, line + strlen(" at "));
        finding_append(finding, " That line used %s%s%s.",
                       finding_path(finding, record_octets(self->record, stop->last->operation->path)),
                       is_of_library ? ", which the program names" : "", is_of_library ? line : "");
    }
    finding_observation(finding, stop->last->row, "%s%s %s for the last time", routine_verbs[routine_action(routine)],
                        is_role ? "" : " at", text);
    if (routine->verb == ROUTINE_HOLDS) {
        finding_moment(finding, stop->last->node, stop->since_ns, "no longer holds it");
        finding_allowed(finding, "some copy holds it, as without faults");
    }
    recurrence_cite_failure(self, finding, stop->last->node, stop->since_ns);
    if (routine->verb != ROUTINE_HOLDS) {
        finding_allowed(finding, "it recurs within %.0f s, as without faults", (double)routine->within_ns / 1e9);
    }
    finding->harm_ns = finding->record->run.simulated_ns;
    finding_seen(finding, "not once from %s to the end", finding_bound(finding, self->settled.from_ns));
}

/* A lost session, znode or watch is a finding already, and stops what depends on it. */
static bool has_found_loss(const struct inspection *inspection)
{
    bool has_found = false;
    for (unsigned check = INFERRED_SESSIONS; check <= INFERRED_WATCHES; check++) {
        has_found |= inspection->reports[check] != NULL && inspection->reports[check]->finding != NULL;
    }
    return has_found;
}

/* With other numbers of living copies nobody knows what is usual, because the work of one may depend on another. */
static const char *why_incomparable(const struct recurrence *self)
{
    for (guint i = 0; i < self->routines->len; i++) {
        const struct routine *routine = routine_at(self, i);
        if (routine->text == NULL && routine->copies != living_copies(self->record, routine->program)) {
            return "another number of copies ran at the end than without faults";
        }
    }
    for (guint i = 0; i < self->facts->len; i++) { /* A loop that a host slows down holds up the rest of its thread. */
        const struct observation_row *row = self->facts->pdata[i];
        if (fact_is(row, FACT_POLLS) && row->program_fact.a != 0 && row->time_ns >= self->settled.from_ns) {
            return "zksim has slowed down a loop that polls";
        }
    }
    return self->routines->len == 0 ? "no successful run without faults has shown what is usual" : NULL;
}

void recurrence_judge_stops(const struct recurrence *self)
{
    const char *reason = why_incomparable(self);
    if (reason != NULL) {
        recurrence_doubt(self->inspection, reason);
        return;
    }
    struct stop worst = {0};
    for (guint i = 0; i < self->series->len; i++) {
        find_worst_stop(self, self->series->pdata[i], &worst);
    }
    if (worst.routine != NULL && (worst.has_failed || !has_found_loss(self->inspection))) {
        blame_stop(self, &worst);
    }
}

/* ---- runs that have not settled ---- */

/* Whether the line recurred until the first fault, and as evenly as a start-up does not.  Sets the time at which it is
 * overdue after its last run. */
static bool was_recurring(const struct recurrence *self, const struct series *series, int32_t node, int64_t *overdue_ns)
{
    int64_t fault_ns = self->inspection->first_fault_ns, count = 0, pause_ns = 0, calm_ns = 0, last_ns = 0;
    int64_t shortest_ns = INT64_MAX;
    for (guint i = 0; i < series->runs->len; i++) {
        const struct activity *run = series->runs->pdata[i];
        if (run->node == node && run->time_ns < fault_ns) {
            shortest_ns = count == 0 ? shortest_ns : MIN(shortest_ns, run->time_ns - calm_ns);
            pause_ns = count++ == 0 ? 0 : MAX(pause_ns, run->time_ns - calm_ns);
            calm_ns = run->time_ns;
        }
        last_ns = run->node == node ? run->time_ns : last_ns;
    }
    *overdue_ns = last_ns + MAX(WRITER_GAPS * pause_ns, SILENCE_NS);
    return count > 2 && shortest_ns >= pause_ns / 2 && calm_ns + 2 * pause_ns >= fault_ns;
}

/* Work that only some copies did may have moved to another. */
static bool is_overdue(const struct recurrence *self, const struct series *series, const bool *runs)
{
    int64_t copies = 0, since_ns = RECORD_NEVER;
    for (int32_t node = 0; node < (int32_t)self->record->nodes->len; node++) {
        int64_t overdue_ns;
        if (runs[node] && was_recurring(self, series, node, &overdue_ns)) {
            copies++;
            if (overdue_ns < self->settled.until_ns && is_of_last_process(self->record, last_run(series, node)->row)) {
                since_ns = overdue_ns;
            }
        }
    }
    return since_ns != RECORD_NEVER && (copies == living_copies(self->record, series->name.program) ||
                                        count_since(series, ANY_COPY, since_ns) == 0);
}

void recurrence_warn_of_overdue(const struct recurrence *self, const bool *runs)
{
    for (guint i = 0; i < self->series->len; i++) {
        const struct series *series = self->series->pdata[i];
        if (is_overdue(self, series, runs)) {
            g_autofree char *sentence = g_strdup_printf(
                "work had stopped at %s, and the copies had not settled after the last fault", series->name.text);
            report_lacks_time(inspection_warn(self->inspection, INFERRED_PROGRESS, sentence), "");
        }
    }
}

/* ---- loops that run wild ---- */

static void judge_loop(const struct recurrence *self, int32_t node, bool has_ended_run)
{
    int64_t began_ns = endless_loop_start_ns(self->record, node, self->settled);
    bool is_wild = began_ns <= (has_ended_run ? self->settled.until_ns - LOOP_CERTAIN_NS
                                              : (self->settled.from_ns + self->settled.until_ns) / 2);
    struct finding *finding = is_wild ? inspection_blame(self->inspection, INFERRED_PROGRESS, "endless-loop") : NULL;
    if (finding == NULL) {
        return;
    }
    const struct operation_row *last = record_operation_at(self->record, attempts_of(self, node).last);
    finding_summary(finding, "%s fell into an endless loop of requests", finding_name(finding, node));
    finding_append(finding, "%s%s.", last->client == node ? " for " : "",
                   last->client == node ? inspection_request(self->inspection, last, finding) : "");
    g_autoptr(GHashTable) seen = g_hash_table_new(g_int64_hash, g_int64_equal);
    for (guint i = 0; i < self->facts->len; i++) {
        struct observation_row *row = self->facts->pdata[i];
        if (fact_is(row, FACT_POLLS) && row->node == node && row->program_fact.a != 0 && row->time_ns >= began_ns &&
            g_hash_table_add(seen, &row->program_fact.text)) {
            finding_observation(finding, row, "asks again and again at %s",
                                finding_quote(finding, fact_text(self->inspection->texts, row)));
        }
    }
    finding_operation(finding, (guint)attempts_of(self, node).last);
    finding_allowed(finding, "it waits between its requests, as without faults");
    finding_seen(finding, "the loop never waited and never ended; zksim has slowed it down%s",
                 has_ended_run ? ", and then ended the run" : "");
}

void recurrence_judge_loops(const struct recurrence *self, bool has_ended_run)
{
    for (guint i = 0; i < self->routines->len; i++) {
        const struct routine *routine = routine_at(self, i);
        for (guint node = 0; node < self->record->nodes->len && routine->verb == ROUTINE_RUNS; node++) {
            if (node_has_role(self->record, node, routine->program)) {
                judge_loop(self, (int32_t)node, has_ended_run);
            }
        }
    }
}
