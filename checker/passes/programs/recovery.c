/* After the faults, the copies of a program must have again what they have when all is well.
 *
 * Only the sums of all copies are compared, because roles may change hands.  The lines `usually` give those sums.
 * Without any, the time before the first fault does, and then only what a copy has visibly lost counts.  That a znode
 * or a watch never comes back is a prediction, which expect/predictions.h tries.
 */
#include "checker/history/explain.h"
#include "checker/history/requests.h"
#include "checker/passes/programs/inspect.h"
#include "checker/passes/programs/losses.h"
#include "checker/passes/programs/possessions.h"
#include "checker/passes/programs/recurrence.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/record/remark.h"
#include "sim/record/statements.h"
#include "sim/syntax/routine.h"
#include "sim/world/fault.h"

#define SECOND ((int64_t)NS_PER_SECOND)
#define LOOK_NS (5 * SECOND) /* the shortest time that shows anything */
#define CALM_NS (2 * SECOND) /* the same before the first fault */

struct recovery_check {
    const struct inspection *inspection;
    struct period settled;
    struct recurrence *recurrence;
    bool has_lines, has_routines, has_other_copies;
    bool *runs; /* by node: at the end of the run */
    const char *role;
    struct habits usual;
    struct possessions now;
};

/* Returns false unless each copy has ended or runs with its connections, and there was time to repair things. */
static bool find_settled(struct recovery_check *self, const struct record *record)
{
    g_autofree bool *is_settled = g_new0(bool, record->nodes->len + 1);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        if (fact_is(row, FACT_AT_END) || fact_is(row, FACT_EXITS)) {
            self->runs[row->node] = fact_is(row, FACT_AT_END);
            is_settled[row->node] =
                row->program_fact.a == 0 && process_next_end(record, row->node, row->seq, UINT64_MAX) == NULL;
        }
    }
    self->settled = settled_period(record, record->run.simulated_ns);
    bool are_all = self->settled.until_ns - self->settled.from_ns >= LOOK_NS;
    for (guint i = 0; i < record->nodes->len; i++) {
        are_all &= is_settled[i] || g_array_index(record->nodes, struct node_row, i).is_server;
    }
    return are_all;
}

bool programs_have_settled(const struct record *record)
{
    g_autofree bool *runs = g_new0(bool, record->nodes->len + 1);
    return inspection_first_fault_ns(record) != RECORD_NEVER &&
           find_settled(&(struct recovery_check){.runs = runs}, record);
}

/* The first write by another client that a lost watch would have reported, or -1. */
static int64_t change_after(const struct record *record, const struct loss_of_possession *loss)
{
    const struct operation_row *rows = (const struct operation_row *)(void *)record->operations->data;
    const struct operation_row *watch = &rows[loss->operation];
    bool lists = opcode_lists_children(watch->opcode);
    g_autofree char *watched = record_copy(record, watch->path);
    g_autofree char *below = g_strconcat(watched, g_str_equal(watched, "/") ? "" : "/", NULL);
    for (guint i = (guint)loss->operation; i < record->operations->len; i++) {
        const struct operation_row *row = &rows[i];
        bool adds_or_removes = opcode_is_create(row->opcode) || row->opcode == OP_DELETE;
        if (row->outcome == OUTCOME_OK && row->invoked_ns > loss->time_ns &&
            (adds_or_removes || (!lists && row->opcode == OP_SET_DATA))) {
            g_autofree char *path = record_copy(record, row->path);
            g_autofree char *parent = g_path_get_dirname(path);
            bool is_below = watch->flags == ADD_WATCH_PERSISTENT_RECURSIVE
                                ? g_str_has_prefix(path, below)
                                : adds_or_removes && g_str_equal(watched, parent);
            if (g_str_equal(watched, lists ? parent : path) || (watch->opcode == OP_ADD_WATCH && is_below)) {
                return i;
            }
        }
    }
    return -1;
}

/* Returns NULL if no running copy has one.  A watch whose znode has changed comes first. */
static const struct loss_of_possession *find_loss(const struct recovery_check *self, enum habit habit, int64_t *change)
{
    const struct loss_of_possession *found = NULL;
    *change = -1;
    for (guint i = 0; i < self->now.losses[habit]->len && *change < 0; i++) {
        const struct loss_of_possession *loss = &g_array_index(self->now.losses[habit], struct loss_of_possession, i);
        if (self->runs[loss->node]) {
            *change = habit == HABIT_WATCHES ? change_after(self->inspection->record, loss) : -1;
            found = found == NULL || *change >= 0 ? loss : found;
        }
    }
    return found;
}

static const struct wording {
    enum inferred_check check;
    const char *name, *things, *loses;
} wordings[HABIT_COUNT] = {
    [HABIT_SESSIONS] = {INFERRED_SESSIONS, "no-session", "sessions", "loses its connection, and never gets another"},
    [HABIT_EPHEMERALS] = {INFERRED_EPHEMERALS, "no-ephemeral", "ephemeral znodes", "loses that znode with its session"},
    [HABIT_WATCHES] = {INFERRED_WATCHES, "no-watch", "watches", "drops that watch, and never looks at the znode again"},
    [HABIT_WRITERS] = {INFERRED_PROGRESS, "no-writes", "writing copies", "has stopped writing"},
};

/* The picture then shows what it waits for. */
static void cite_waiting(struct finding *finding, int32_t node, int64_t time_ns, const char *words)
{
    finding_moment(finding, node, time_ns, "%s", words);
    g_array_index(finding->evidence, struct evidence, finding->evidence->len - 1).part = PART_WAITING;
}

/* A handle whose session has ended never connects again, however often the program calls it. */
static void cite_lost_session(struct finding *finding, const struct loss_of_possession *loss)
{
    const struct session_row *end =
        first_session(finding->record, KINDS(SESSION_EXPIRED, SESSION_CLOSED), loss->node, since_ns(loss->time_ns));
    if (end == NULL) {
        finding_moment(finding, loss->node, loss->time_ns, "%s", wordings[HABIT_SESSIONS].loses);
    } else {
        finding_moment(finding, loss->node, end->time_ns, "%s, and connects no new handle",
                       end->state == SESSION_EXPIRED ? "is told that its session has expired" : "closes its session");
    }
}

/* Each missing writer needs a reason of its own.  Sets `blamed` to the first that has none. */
static bool are_writers_excused(const struct recovery_check *self, int64_t missing,
                                const struct loss_of_possession **blamed)
{
    if (*blamed == NULL) {
        return recurrence_excuses_writer(self->recurrence, self->role, -1, 0);
    }
    const GArray *losses = self->now.losses[HABIT_WRITERS];
    *blamed = NULL;
    for (guint i = 0; i < losses->len; i++) {
        const struct loss_of_possession *loss = &g_array_index(losses, struct loss_of_possession, i);
        if (self->runs[loss->node] &&
            recurrence_excuses_writer(self->recurrence, self->role, loss->node, loss->time_ns)) {
            missing--;
        } else if (self->runs[loss->node] && *blamed == NULL) {
            *blamed = loss;
        }
    }
    return missing <= 0 || *blamed == NULL;
}

/* A create that failed is about the same znode as the one before it. */
static bool is_same_call(const struct record *record, int64_t index, const struct operation_row *other)
{
    const struct operation_row *one = record_operation_at(record, index);
    return one->client == other->client && opcode_is_create(one->opcode) == opcode_is_create(other->opcode) &&
           bytes_equal(record_octets(record, one->path), record_octets(record, other->path));
}

/* What a copy gets back when it needs it is as good as had. */
static void credit_withdrawals(struct recovery_check *self)
{
    const struct record *record = self->inspection->record;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_REMARK), ANY_NODE, ANY_TIME) {
        const struct operation_row *call = remark_read_withdrawal(record, row);
        g_autofree char *role = call == NULL ? NULL : node_role(record, (guint)call->client);
        if (role == NULL || !g_str_equal(role, self->role)) {
            continue;
        }
        enum habit habit = opcode_is_create(call->opcode) ? HABIT_EPHEMERALS : HABIT_WATCHES;
        GArray *losses = self->now.losses[habit], *creates = self->now.vain_creates;
        self->now.most[habit]++;
        for (guint k = losses->len; k-- > 0;) {
            if (is_same_call(record, g_array_index(losses, struct loss_of_possession, k).operation, call)) {
                g_array_remove_index(losses, k);
            }
        }
        for (guint k = creates->len; k-- > 0;) {
            if (is_same_call(record, g_array_index(creates, guint, k), call)) {
                g_array_remove_index(creates, k);
            }
        }
    }
}

/* The finding has cited the request that it is about.  A change that the copy has missed needs no experiment. */
static void predict(struct finding *finding, enum habit habit, const struct loss_of_possession *loss, int64_t change)
{
    if (habit == HABIT_WATCHES && change < 0) {
        finding->prediction = PREDICTION_NO_LOOK;
        finding->predicted = record_operation_at(finding->record, loss->operation);
    }
    for (guint i = 0; i < finding->evidence->len && habit == HABIT_EPHEMERALS && finding->predicted == NULL; i++) {
        const struct evidence *evidence = finding_evidence_at(finding, i);
        const struct operation_row *row =
            evidence->kind == EVIDENCE_OPERATION ? record_operation_at(finding->record, evidence->row) : NULL;
        if (row != NULL && opcode_is_create(row->opcode)) {
            finding->prediction = PREDICTION_NO_ZNODE;
            finding->predicted = row;
        }
    }
}

/* A copy that has ended takes its share along. */
static void judge_habit(const struct recovery_check *self, enum habit habit)
{
    const struct wording *words = &wordings[habit];
    int64_t usual = self->usual.counts[habit], change;
    int64_t due = usual - self->now.ended * ((usual + self->now.copies - 1) / self->now.copies);
    if (due <= 0 ||
        (habit == HABIT_WRITERS && self->settled.until_ns - self->settled.from_ns < WRITER_GAPS * self->usual.gap_ns)) {
        return;
    }
    inspection_count(self->inspection, words->check);
    if (self->now.most[habit] >= due) {
        return;
    }
    const struct loss_of_possession *loss = find_loss(self, habit, &change);
    bool needs_loss = !self->has_lines || habit == HABIT_WATCHES; /* a watch may just have done its job */
    if ((needs_loss && loss == NULL) || (!self->has_lines && habit == HABIT_WATCHES && change < 0)) {
        return;
    }
    if (habit == HABIT_WRITERS && are_writers_excused(self, due - self->now.most[habit], &loss)) {
        return;
    }
    struct finding *finding = inspection_blame(self->inspection, words->check, words->name);
    if (finding == NULL) {
        return;
    }
    finding->harm_ns = finding->record->run.simulated_ns;
    const struct shortfall shortfall = {self->inspection, self->role, self->runs, &self->now, loss};
    loss = losses_explain(&shortfall, habit, finding) ? NULL : loss;
    predict(finding, habit, shortfall.loss, change);
    if (loss != NULL && habit == HABIT_WRITERS) {
        recurrence_cite_failure(self->recurrence, finding, loss->node, loss->time_ns);
        cite_waiting(finding, loss->node, self->settled.until_ns, words->loses);
    } else if (loss != NULL && habit == HABIT_SESSIONS) {
        cite_lost_session(finding, loss);
    } else if (loss != NULL) {
        finding_moment(finding, loss->node, loss->time_ns, "%s", words->loses);
    }
    if (change >= 0) {
        finding_detail(finding, "the znode changes, and nobody tells it");
        finding_introduce(finding);
        finding_operation(finding, (guint)change);
    }
    finding_allowed(finding, "%s of %s, as without faults: %" G_GINT64_FORMAT, words->things, self->role, due);
    finding_seen(finding, "%" G_GINT64_FORMAT " from %s to the end", self->now.most[habit],
                 finding_bound(finding, self->settled.from_ns));
}

/* A copy that began anew may wait for others that have finished. */
static void judge_ends(const struct recovery_check *self)
{
    const struct record *record = self->inspection->record;
    if (self->usual.ends_ns == 0 || self->settled.until_ns - self->settled.from_ns < self->usual.ends_ns) {
        return;
    }
    inspection_count(self->inspection, INFERRED_PROGRESS);
    for (guint node = 0; node < record->nodes->len; node++) {
        g_autofree char *role = node_role(record, node);
        bool is_stuck = self->runs[node] && g_str_equal(role, self->role) &&
                        process_next_end(record, (int32_t)node, 0, UINT64_MAX) == NULL;
        struct finding *finding = is_stuck ? inspection_blame(self->inspection, INFERRED_PROGRESS, "no-end") : NULL;
        if (finding != NULL) {
            finding_summary(finding, "%s never finished.%s", finding_name(finding, (int32_t)node),
                            losses_last_request(self->inspection, (int32_t)node, finding));
            cite_waiting(finding, (int32_t)node, record->run.simulated_ns, "still runs");
            finding_allowed(finding, "it ends, as it does within %.0f s without faults",
                            (double)self->usual.ends_ns / 1e9);
        }
    }
}

static void judge_role(struct recovery_check *self)
{
    possessions_of(self->inspection->history, self->role, self->settled, &self->now);
    credit_withdrawals(self);
    for (unsigned habit = 0; habit < HABIT_COUNT && self->now.copies > 0; habit++) {
        judge_habit(self, (enum habit)habit);
    }
    judge_ends(self);
    possessions_clear(&self->now);
}

/* With other numbers of copies, as when a scenario is shrunk, nobody knows what is usual. */
static void read_lines(struct recovery_check *self)
{
    const struct record *record = self->inspection->record;
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_USUALLY, &line);) {
        if (routine_comes_next(&line)) {
            self->has_routines = true;
            continue;
        }
        const char *role = habits_read(&line, &self->usual);
        for (guint node = 0; node < record->nodes->len; node++) {
            g_autofree char *own = node_role(record, node);
            self->usual.copies -= g_str_equal(own, role);
        }
        self->has_lines = true;
        self->has_other_copies |= self->usual.copies != 0;
    }
}

/* One of the checks that those lines feed says it for all.  Returns as inspection_warn() does. */
static struct report *warn_of_lines(const struct recovery_check *self, const char *reason)
{
    for (unsigned habit = 0; (self->has_lines || self->has_routines) && habit < HABIT_COUNT; habit++) {
        if (self->inspection->reports[wordings[habit].check] != NULL) {
            g_autofree char *sentence = g_strconcat("'usually' had nothing to check, because ", reason, NULL);
            return inspection_warn(self->inspection, wordings[habit].check, sentence);
        }
    }
    struct recurrence *recurrence = recurrence_new(self->inspection, self->settled);
    recurrence_warn_of_overdue(recurrence, self->runs);
    recurrence_free(recurrence);
    return recurrence_doubt(self->inspection, reason);
}

int64_t programs_judged_at_ns(const struct record *record)
{
    int64_t need_ns = LOOK_NS;
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_USUALLY, &line);) {
        if (routine_comes_next(&line)) {
            struct routine routine;
            routine_read(&line, &routine);
            need_ns = MAX(need_ns, routine.within_ns);
            routine_clear(&routine);
        } else {
            struct habits usual = {0};
            habits_read(&line, &usual);
            need_ns = MAX(need_ns, MAX(usual.ends_ns, WRITER_GAPS * usual.gap_ns));
        }
    }
    return settled_period(record, record->run.simulated_ns).from_ns + need_ns;
}

bool programs_lack_usual(const struct history *history)
{
    const struct record *record = history->record;
    g_autofree bool *runs = g_new0(bool, record->nodes->len + 1);
    struct recovery_check self = {.inspection = &(struct inspection){.record = record}, .runs = runs};
    unsigned checks = inspection_checks(record_statements(record));
    read_lines(&self);
    if (self.has_lines || inspection_first_fault_ns(record) >= CALM_NS || !find_settled(&self, record)) {
        return false;
    }
    bool has_lost = false;
    g_auto(GStrv) roles = program_roles(record);
    for (char **role = roles; *role != NULL; role++) {
        int64_t change;
        possessions_of(history, *role, self.settled, &self.now);
        has_lost |= (checks >> INFERRED_EPHEMERALS & 1U) != 0 && find_loss(&self, HABIT_EPHEMERALS, &change) != NULL;
        has_lost |=
            (checks >> INFERRED_WATCHES & 1U) != 0 && find_loss(&self, HABIT_WATCHES, &change) != NULL && change >= 0;
        possessions_clear(&self.now);
    }
    return has_lost;
}

void inspect_recovery(const struct inspection *inspection)
{
    const struct record *record = inspection->record;
    g_autofree bool *runs = g_new0(bool, record->nodes->len + 1);
    struct recovery_check self = {.inspection = inspection, .runs = runs};
    if (inspection->first_fault_ns == RECORD_NEVER) {
        return;
    }
    read_lines(&self);
    if (endless_loop_ends_run(record, record->run.simulated_ns)) { /* what is missing might still have come back */
        self.recurrence = recurrence_new(inspection, settled_period(record, record->run.simulated_ns));
        recurrence_judge_loops(self.recurrence, true);
        recurrence_free(self.recurrence);
        return;
    }
    if (self.has_other_copies) {
        warn_of_lines(&self, "the run has another number of copies");
        return;
    }
    if (!find_settled(&self, record)) {
        report_lacks_time(warn_of_lines(&self, "the copies had not settled after the last fault"), "");
        return;
    }
    self.recurrence = recurrence_new(inspection, self.settled);
    recurrence_judge_loops(self.recurrence, false);
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_USUALLY, &line);) {
        if (!routine_comes_next(&line)) {
            self.role = habits_read(&line, &self.usual);
            judge_role(&self);
        }
    }
    g_auto(GStrv) roles = program_roles(record);
    for (char **role = roles; *role != NULL && !self.has_lines && inspection->first_fault_ns >= CALM_NS; role++) {
        struct possessions before;
        possessions_of(inspection->history, *role,
                       (struct period){inspection->first_fault_ns / 2, inspection->first_fault_ns - 1}, &before);
        self.role = *role;
        self.usual = (struct habits){
            .counts = {before.least[HABIT_SESSIONS], before.least[HABIT_EPHEMERALS], before.least[HABIT_WATCHES]}};
        possessions_clear(&before);
        judge_role(&self);
    }
    recurrence_judge_stops(self.recurrence);
    recurrence_free(self.recurrence);
}
