/* What only a holder does, no former holder does once another copy has taken over (docs/reference/inspect.md).
 *
 * A holder that was not told of any trouble believes that it holds, so all that its thread does is work.  Any other may
 * idle, and may finish the step that it had begun.  It works only if it repeats a line that is the holders' own, or if it
 * overwrites its successor's data.
 */
#include "checker/history/requests.h"
#include "checker/passes/programs/activities.h"
#include "checker/passes/programs/guarded.h"
#include "checker/passes/programs/holds.h"
#include "checker/passes/programs/inspect.h"
#include "checker/passes/programs/recurrence.h"
#include "checker/passes/programs/versions.h"
#include "protocol/base/ensure.h"
#include "protocol/vocabulary.h"
#include "protocol/wire/jute.h"
#include "protocol/wire/op.h"
#include "sim/base/text/number_table.h"
#include "sim/record/queries.h"

#define LAST_WORD_NS ((int64_t)NS_PER_MS)     /* output right before it lets go is no work */
#define TELLING_NS (200 * (int64_t)NS_PER_MS) /* a client may need so long to tell the program */
#define HELD_UP_NS (200 * (int64_t)NS_PER_MS) /* a request that takes longer has prolonged the step */

struct work {
    const struct observation_row *row; /* has its line */
    int64_t kind, thread, words;
    const struct operation_row *write; /* or NULL */
    bool opens_step;                   /* the thread has begun it although it knew of the takeover */
};

struct source_line {
    bool is_common;    /* a copy runs it without being a holder */
    GHashTable *nodes; /* that have run it as holders */
    GHashTable *words; /* the hashes of all that they have put out */
};

/* What one holder has done with one line. */
struct line_use {
    int64_t line, kind;
    guint count; /* before any trouble */
    uint64_t first_seq, last_seq;
    int64_t calm_ns, pause_ns; /* its last run and its longest pause before any trouble */
    int64_t total, latest_ns;  /* of all its runs */
    guint waits;               /* of the holder, at the latest run */
    bool comes_first;          /* the holder ran it before its first wait */
    GArray *late;              /* struct work, since the takeover */
};

struct holder {
    const struct hold *hold;
    const struct observation_row *taking; /* has its thread; NULL if the whole copy holds */
    GArray *uses;
    guint waits; /* that its thread has ended */
    int64_t woke_ns;
    struct work unaware; /* the first work of its thread since the takeover, if it was not told */
};

struct holders {
    const struct inspection *inspection;
    const GArray *routines;
    struct holder *all;
    guint count;
    GPtrArray *current;         /* those that have begun, and are not forgotten */
    GHashTable *lines;          /* by hash */
    const struct work *excused; /* a late step, or NULL */
};

/* ---- who has run which line ---- */

static void free_source_line(gpointer line)
{
    g_hash_table_unref(((struct source_line *)line)->nodes);
    g_hash_table_unref(((struct source_line *)line)->words);
    g_free(line);
}

static void clear_use(gpointer use)
{
    g_array_unref(((struct line_use *)use)->late);
}

static struct source_line *line_of(const struct holders *self, int64_t hash)
{
    struct source_line *line = g_hash_table_lookup(self->lines, &hash);
    if (line == NULL) {
        line = g_new0(struct source_line, 1);
        line->nodes = g_hash_table_new_full(g_int_hash, g_int_equal, g_free, NULL);
        line->words = number_table_new(NULL);
        g_hash_table_insert(self->lines, g_memdup2(&hash, sizeof hash), line);
    }
    return line;
}

static struct line_use *use_at(const struct holder *holder, guint index)
{
    return &g_array_index(holder->uses, struct line_use, index);
}

static struct line_use *find_use(const struct holder *holder, int64_t line)
{
    for (guint i = 0; i < holder->uses->len; i++) {
        if (use_at(holder, i)->line == line) {
            return use_at(holder, i);
        }
    }
    return NULL;
}

static struct line_use *use_of(const struct holder *holder, const struct work *work)
{
    struct line_use fresh = {.line = work->row->program_fact.text, .kind = work->kind, .first_seq = work->row->seq};
    struct line_use *known = find_use(holder, fresh.line);
    if (known != NULL) {
        return known;
    }
    fresh.comes_first = holder->waits == 0;
    fresh.late = g_array_new(FALSE, FALSE, sizeof(struct work));
    g_array_append_val(holder->uses, fresh);
    return use_at(holder, holder->uses->len - 1);
}

static bool is_taken_over(const struct hold *hold, const struct observation_row *row)
{
    return hold->successor != NULL && hold->successor->seq < row->seq;
}

static bool is_in_its_thread(const struct holder *holder, const struct work *work)
{
    if (fact_is(work->row, FACT_WORKS)) {
        return hold_is_named(holder->hold, work->row) && (work->row->program_fact.c & WORK_BY_HOLDER) != 0;
    }
    return holder->taking != NULL && holder->taking->node == work->row->node &&
           holder->taking->program_fact.b == work->thread;
}

static void note_unaware(struct holder *holder, const struct work *work)
{
    const struct hold *hold = holder->hold;
    const struct observation_row *row = work->row;
    bool is_last_word = work->kind != WORK_WAITS && work->kind != WORK_WRITES &&
                        (hold->ended_ns - row->time_ns < LAST_WORD_NS || hold->told_ns - row->time_ns < TELLING_NS);
    if (holder->unaware.row == NULL && is_taken_over(hold, row) && row->seq < hold->ended_seq &&
        row->time_ns < hold->told_ns && is_in_its_thread(holder, work) && !is_last_word) {
        holder->unaware = *work;
    }
}

static void learn_line(const struct holder *holder, struct source_line *line, const struct work *work)
{
    struct line_use *use = use_of(holder, work);
    use->pause_ns = use->count++ == 0 ? 0 : MAX(use->pause_ns, work->row->time_ns - use->calm_ns);
    use->calm_ns = work->row->time_ns;
    use->last_seq = work->row->seq;
    number_table_add(line->words, work->words);
    g_hash_table_add(line->nodes, g_memdup2(&work->row->node, sizeof(int32_t)));
}

/* A holder that writes first and then pauses begins each step when it wakes.  If that write succeeds at once, its
 * client already has a new session, so a check would have shown the loss. */
static bool opens_step(const struct holder *holder, const struct line_use *use, const struct work *work)
{
    const struct hold *hold = holder->hold;
    return work->kind == WORK_WRITES && is_in_its_thread(holder, work) && use->count > 0 && use->comes_first &&
           holder->waits == use->waits + 1 && holder->woke_ns - use->latest_ns >= STEP_NS &&
           (use->count == 1 || use->pause_ns >= STEP_NS) &&
           holder->woke_ns > MAX(hold->told_ns, hold->successor->time_ns) &&
           work->row->time_ns - holder->woke_ns < TELLING_NS;
}

/* A copy that has lost one lock may run the same line under another. */
static void note_line(const struct holders *self, const struct work *work)
{
    const struct observation_row *row = work->row;
    struct source_line *line = line_of(self, row->program_fact.text);
    bool is_rightful = false, may_be_holders = false;
    for (guint i = 0; i < self->current->len; i++) {
        const struct holder *holder = self->current->pdata[i];
        const struct hold *hold = holder->hold;
        if (hold->began->node == row->node) {
            bool holds = row->seq < hold->ended_seq;
            is_rightful |= holds && !is_taken_over(hold, row) && row->time_ns < hold->expired_ns;
            may_be_holders |= holds || g_hash_table_contains(line->nodes, &row->node);
            if (holds && row->time_ns < hold->troubled_ns) {
                learn_line(holder, line, work);
            }
        }
    }
    line->is_common |= !may_be_holders;
    for (guint i = 0; i < self->current->len && !line->is_common; i++) {
        const struct holder *holder = self->current->pdata[i];
        if (holder->hold->began->node != row->node) {
            continue;
        }
        struct line_use *use = use_of(holder, work);
        if (!is_rightful && is_taken_over(holder->hold, row)) {
            struct work late = *work;
            late.opens_step = opens_step(holder, use, work);
            g_array_append_val(use->late, late);
        }
        use->total++;
        use->latest_ns = row->time_ns;
        use->waits = holder->waits;
    }
}

static void note_work(const struct holders *self, const struct work *work)
{
    if (work->kind < WORK_WAITS || work->kind > WORK_WRITES_FILE) {
        return;
    }
    for (guint i = self->current->len; i-- > 0;) {
        struct holder *holder = self->current->pdata[i];
        if (holder->hold->forgotten_seq < work->row->seq) {
            g_ptr_array_remove_index(self->current, i);
            continue;
        }
        note_unaware(holder, work);
        if (work->kind == WORK_WAITS && is_in_its_thread(holder, work)) {
            holder->waits++;
            holder->woke_ns = work->row->time_ns;
        }
    }
    if (work->kind != WORK_WAITS) {
        note_line(self, work);
    }
}

static void read_work(struct holders *self, const GPtrArray *holds)
{
    const struct record *record = self->inspection->record;
    g_autoptr(GArray) activities = activities_of(record, self->inspection->texts);
    for (guint i = 0, next = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (fact_is(row, FACT_WORKS)) {
            note_work(self, &(struct work){.row = row, .kind = row->program_fact.b});
        }
        if (next == activities->len || g_array_index(activities, struct activity, next).row != row) {
            continue;
        }
        const struct activity *activity = &g_array_index(activities, struct activity, next++);
        const struct observation_row *origin = activity->origin;
        if (activity->kind == ACTIVITY_ROLE) {
            ensure(self->count < holds->len);
            struct holder *holder = &self->all[self->count];
            *holder = (struct holder){.hold = holds->pdata[self->count++], .taking = origin};
            holder->uses = g_array_new(FALSE, FALSE, sizeof(struct line_use));
            g_array_set_clear_func(holder->uses, clear_use);
            g_ptr_array_add(self->current, holder);
        } else if (origin != NULL) {
            note_work(self, &(struct work){origin, origin->program_fact.a, origin->program_fact.b,
                                           origin->program_fact.c, activity->operation, false});
        }
    }
}

/* ---- what excuses a former holder ---- */

static int64_t lock_of(const struct holder *holder)
{
    return holder->hold->began->program_fact.text;
}

/* The line that took the lock, or else the lock. */
static int64_t section_of(const struct holder *holder)
{
    return holder->taking != NULL ? holder->taking->program_fact.text : lock_of(holder);
}

/* A section whose transactions check a znode of the lock does not rely on its belief. */
static bool is_fenced(const struct holders *self, const struct holder *former)
{
    const struct record *record = self->inspection->record;
    g_autofree char *role = node_role(record, (guint)former->hold->began->node);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        for (guint k = 0; row->opcode == OP_CHECK && k < self->count; k++) {
            const struct hold *hold = self->all[k].hold;
            if (section_of(&self->all[k]) == section_of(former) && hold->began->node == row->client &&
                hold->began->time_ns <= row->invoked_ns && row->invoked_ns <= hold->ended_ns &&
                node_has_role(record, (guint)row->client, role) &&
                hold_covers(hold, record, self->inspection->texts, row)) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the other line may be the real work: it runs in turn with this one to the end, and does no less. */
static bool may_be_real_work(const struct line_use *other, const struct line_use *use)
{
    return other != use && other->count > 1 && other->last_seq > use->first_seq && other->first_seq < use->last_seq &&
           use->calm_ns - other->calm_ns <= 2 * other->pause_ns + STEP_NS &&
           (other->kind != WORK_PRINTS || use->kind == WORK_PRINTS);
}

static bool has_stopped_other_line(const struct holders *self, const struct holder *former, int64_t line)
{
    for (guint i = 0; i < self->count; i++) {
        const struct line_use *use = lock_of(&self->all[i]) == lock_of(former) ? find_use(&self->all[i], line) : NULL;
        for (guint k = 0; use != NULL && k < self->all[i].uses->len; k++) {
            const struct line_use *other = use_at(&self->all[i], k), *own = find_use(former, other->line);
            if (may_be_real_work(other, use) && !line_of(self, other->line)->is_common &&
                (own == NULL || own->late->len < 2)) {
                return true;
            }
        }
    }
    return false;
}

/* A holder that stops sooner than usual has checked, so what it did until then was one batch.  That does not follow
 * if news of its session has stopped it: it had then ignored the lost connection. */
static bool has_stopped_early(const struct record *record, const struct hold *hold, const struct line_use *use,
                              const struct routine *usual)
{
    int64_t pause_ns = MAX(use->pause_ns, use->count > 1 ? 0 : STEP_NS) + TELLING_NS;
    if (usual == NULL || use->total >= usual->times * 3 / 4 || hold->told_ns > use->latest_ns ||
        hold->ended_ns - use->latest_ns < (hold->has_let_go ? 0 : pause_ns + STEP_NS)) {
        return false;
    }
    const struct row_range around = between_ns(use->latest_ns - pause_ns, use->latest_ns + pause_ns);
    return first_session(record, ANY_KIND, hold->began->node, around) == NULL;
}

static bool do_others_write_there(const struct record *record, const struct operation_row *write)
{
    for (guint i = 0; write != NULL && i < record->operations->len; i++) {
        const struct operation_row *row = record_operation_at(record, i);
        if (row->client != write->client && row->opcode == write->opcode &&
            bytes_equal(record_octets(record, row->path), record_octets(record, write->path))) {
            return true;
        }
    }
    return false;
}

/* Whether the copy may have waited for ZooKeeper in between. */
static bool was_held_up(const struct record *record, const struct observation_row *from,
                        const struct observation_row *until)
{
    if (first_session(record, KINDS(SESSION_CONNECTED), from->node, between_seqs(from->seq, until->seq)) != NULL) {
        return true;
    }
    EACH_OPERATION (row, record, ANY_KIND, from->node, after_seq(from->seq)) {
        if (row->returned_ns <= until->time_ns && row->returned_ns - row->invoked_ns > HELD_UP_NS) {
            return true;
        }
    }
    return false;
}

/* Whether the line now says what no holder has said.  Work may name a new job each time, but does not repeat that. */
static bool says_something_else(const struct source_line *line, const struct line_use *use, const struct work *work)
{
    guint repeats = 0;
    for (guint i = 0; i < use->late->len && repeats < 2; i++) {
        repeats += g_array_index(use->late, struct work, i).words == work->words;
    }
    return !number_table_has(line->words, work->words) && (repeats > 1 || g_hash_table_size(line->words) == 1);
}

/* A standby that waits runs no line at all, so a line may only seem to be the holders' own.  A copy that has let go
 * gets the benefit of that doubt, unless both it and another have run the line as holders. */
static bool is_holders_work(const struct holder *former, const struct source_line *line, const struct work *work)
{
    guint holders = g_hash_table_size(line->nodes);
    bool is_among_them = g_hash_table_contains(line->nodes, &work->row->node);
    if (line->is_common || holders == 0) {
        return false;
    }
    return work->row->seq < former->hold->ended_seq ? is_among_them || is_in_its_thread(former, work)
                                                    : is_among_them && holders > 1;
}

/* Each thread may finish one step.  Returns the first work of a later step, or NULL. */
static const struct work *find_next_step(const struct holders *self, const struct holder *former,
                                         const struct line_use *use)
{
    const struct record *record = self->inspection->record;
    g_autoptr(GHashTable) steps = g_hash_table_new(g_int64_hash, g_int64_equal); /* by thread: their first work */
    for (guint i = 0; i < use->late->len; i++) {
        struct work *work = &g_array_index(use->late, struct work, i);
        const struct work *first = g_hash_table_lookup(steps, &work->thread);
        const struct routine *usual = guard_of(self->inspection, self->routines, work->row);
        int64_t step_ns = usual != NULL ? usual->within_ns : STEP_NS;
        if (!is_holders_work(former, line_of(self, use->line), work) ||
            says_something_else(line_of(self, use->line), use, work) ||
            (first != NULL && work->row->time_ns - first->row->time_ns < step_ns)) {
            continue;
        }
        if ((work->opens_step && step_ns <= STEP_NS) || (first != NULL && !was_held_up(record, first->row, work->row) &&
                                                         !has_stopped_early(record, former->hold, use, usual))) {
            bool counts =
                do_others_write_there(record, work->write) || !has_stopped_other_line(self, former, use->line);
            return counts ? work : NULL;
        }
        g_hash_table_insert(steps, &work->thread, work);
    }
    return NULL;
}

/* ---- the step that it may finish ---- */

static bool is_late_step(const struct holders *self, const struct holder *former, const struct work *work)
{
    const struct source_line *line = line_of(self, work->row->program_fact.text);
    if (work->write == NULL) {
        return is_holders_work(former, line, work) &&
               !says_something_else(line, find_use(former, work->row->program_fact.text), work);
    }
    bool is_inside = !line->is_common && work->row->seq < former->hold->ended_seq && is_in_its_thread(former, work);
    return (is_inside || is_holders_work(former, line, work)) &&
           (work->write->opcode == OP_SET_DATA ||
            !hold_covers(former->hold, self->inspection->record, self->inspection->texts, work->write));
}

/* The holders of a semaphore write side by side in any case. */
static bool is_by_successor(const struct holders *self, const struct holder *former, const struct operation_row *call)
{
    for (const struct holder *later = former + 1; later < self->all + self->count; later++) {
        const struct observation_row *began = later->hold->began;
        if (lock_of(later) == lock_of(former) && began->program_fact.b == 1 && began->node == call->client &&
            began->seq < call->invoked_seq && call->invoked_seq < later->hold->ended_seq) {
            return true;
        }
    }
    return false;
}

/* Returns the version with which this work has undone a write of a later holder, or NULL. */
static const struct data_version *find_overwrite(const struct holders *self, const struct holder *former,
                                                 const struct work *work)
{
    const struct record *record = self->inspection->record;
    const GPtrArray *versions = self->inspection->versions->all;
    for (guint i = 0; work->write != NULL && i < versions->len; i++) {
        const struct data_version *version = versions->pdata[i];
        if (version->call == work->write && data_version_overwrites(version) &&
            is_by_successor(self, former, version->replaced->call) &&
            (!bytes_equal(record_octets(record, version->write->data),
                          record_octets(record, version->replaced->write->data)) ||
             update_is_lost(self->inspection, version))) {
            return version;
        }
    }
    return NULL;
}

/* Returns the late step that overwrites, or NULL.  Keeps one of the others, and prefers a write to a print. */
static const struct work *judge_late_steps(struct holders *self, const struct holder *former, const GArray *late)
{
    for (guint i = 0; i < late->len; i++) {
        const struct work *work = &g_array_index(late, struct work, i);
        if (!is_late_step(self, former, work)) {
            continue;
        }
        if (find_overwrite(self, former, work) != NULL) {
            return work;
        }
        if (self->excused == NULL || (self->excused->kind == WORK_PRINTS && work->kind != WORK_PRINTS)) {
            self->excused = work;
        }
    }
    return NULL;
}

/* ---- the verdict ---- */

/* `overwrite` is NULL unless that is all that it has done wrong. */
static void blame(const struct holders *self, const struct hold *hold, const struct work *work,
                  const struct data_version *overwrite)
{
    static const char *const deeds[] = {[WORK_WAITS] = "is still there",
                                        [WORK_PRINTS] = "still prints",
                                        [WORK_WRITES] = "still writes",
                                        [WORK_WRITES_FILE] = "still writes to a file"};
    bool leads = fact_is(hold->began, FACT_LEADS);
    struct finding *finding =
        inspection_blame(self->inspection, INFERRED_HOLDERS, leads ? "two-leaders" : "too-many-holders");
    if (finding == NULL) {
        return;
    }
    const char *path = finding_path(finding, bytes_of(fact_text(self->inspection->texts, hold->began))),
               *gets = leads ? "wins the election" : "acquires";
    const char *former = finding_name(finding, hold->began->node), *next = finding_name(finding, hold->successor->node);
    if (overwrite != NULL) {
        finding_summary(finding, "%s lost %s to %s, and then overwrote its successor's data in %s.", former, path, next,
                        inspection_request(self->inspection, overwrite->write, finding));
    } else {
        finding_summary(finding, "%s went on %s at %s after %s had %s %s.", former,
                        leads ? "leading" : "working under the lock", fact_text(self->inspection->texts, work->row),
                        next, leads ? "won the election" : "acquired", path);
    }
    finding_observation(finding, hold->began, "%s %s", gets, path);
    finding_observation(finding, hold->successor, "%s %s", gets, path);
    finding_observation(finding, work->row, "%s: %s", deeds[work->kind],
                        finding_quote(finding, fact_text(self->inspection->texts, work->row)));
    if (overwrite != NULL) {
        data_version_cite(overwrite, finding);
        finding_allowed(finding, "a write that may come late names a version, and fails");
        finding_seen(finding, "it names none");
        return;
    }
    finding_allowed(finding, "the first stops when its connection is lost, because its session may expire");
    finding_seen(finding, "%s",
                 hold->ended_seq < work->row->seq
                     ? "its recipe had let go, and it repeated a line that only holders run"
                 : hold->told_ns <= work->row->time_ns ? "it knew of the trouble, and went on"
                                                       : "nothing in it had reacted to the trouble");
}

static void judge_holder(struct holders *self, const struct holder *holder)
{
    bool is_unaware = holder->unaware.row != NULL && !is_fenced(self, holder);
    const struct work *work = is_unaware ? &holder->unaware : NULL;
    for (guint i = 0; i < holder->uses->len && work == NULL; i++) {
        work = find_next_step(self, holder, use_at(holder, i));
    }
    bool goes_on = work != NULL;
    for (guint i = 0; i < holder->uses->len && work == NULL; i++) {
        work = judge_late_steps(self, holder, use_at(holder, i)->late);
    }
    inspection_count(self->inspection, INFERRED_HOLDERS);
    if (work != NULL) {
        blame(self, holder->hold, work, goes_on ? NULL : find_overwrite(self, holder, work));
    }
}

/* One print for each hold, such as "I lead now", shows nothing of its work.  Nor does a leader's one write. */
static bool shows_work(const struct holders *self, const struct holder *holder)
{
    for (guint i = 0; i < holder->uses->len; i++) {
        const struct line_use *use = use_at(holder, i);
        if (use->count > (use->kind == WORK_PRINTS || fact_is(holder->hold->began, FACT_LEADS) ? 1 : 0) &&
            !line_of(self, use->line)->is_common) {
            return true;
        }
    }
    return false;
}

/* Returns a new text, or NULL if each lock shows work.  Locks that one line takes, as for each job, count as one. */
static char *warn_of_unseen_work(const struct holders *self)
{
    g_autoptr(GHashTable) seen = number_table_new(NULL);
    for (guint i = 0; i < self->count; i++) {
        if (shows_work(self, &self->all[i])) {
            number_table_add(seen, lock_of(&self->all[i]));
            number_table_add(seen, section_of(&self->all[i]));
        }
    }
    for (guint i = 0; i < self->count; i++) {
        if (!number_table_has(seen, lock_of(&self->all[i])) && !number_table_has(seen, section_of(&self->all[i]))) {
            return g_strdup_printf(
                "zksim saw too little work that only a holder of %s does, so it cannot tell whether a "
                "former holder stops%s",
                fact_text(self->inspection->texts, self->all[i].hold->began),
                programs_form_cluster(self->inspection->record) ? ""
                                                                : "; declare the work with acquired() or leading()");
        }
    }
    return NULL;
}

static void note_doubts(const struct holders *self)
{
    g_autofree char *unseen = warn_of_unseen_work(self);
    g_autoptr(GString) note = g_string_new(unseen);
    if (self->excused != NULL) {
        g_string_append_printf(note,
                               "%sa former holder still %s at %s after a takeover; zksim has excused that step, "
                               "so make sure that it does no harm",
                               unseen == NULL ? "" : "; also, ",
                               self->excused->kind == WORK_PRINTS ? "printed" : "wrote",
                               fact_text(self->inspection->texts, self->excused->row));
    }
    if (note->len > 0) {
        inspection_doubt(self->inspection, INFERRED_HOLDERS, note->str);
    }
}

static bool declares_holders(const struct record *record)
{
    return first_observation(record, KINDS(OBSERVE_ACQUIRED, OBSERVE_LEADING), ANY_NODE, ANY_TIME) != NULL;
}

void inspect_holders(const struct inspection *inspection)
{
    struct report *report = inspection->reports[INFERRED_HOLDERS];
    g_autoptr(GPtrArray) holds = report == NULL ? NULL : holds_of(inspection->record);
    if (holds == NULL || holds->len == 0 || declares_holders(inspection->record)) {
        return;
    }
    g_autofree struct holder *all = g_new0(struct holder, holds->len);
    g_autoptr(GPtrArray) current = g_ptr_array_new();
    g_autoptr(GHashTable) lines = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, free_source_line);
    g_autoptr(GArray) routines = routines_of(inspection->record);
    struct holders self = {
        .inspection = inspection, .routines = routines, .all = all, .current = current, .lines = lines};
    read_work(&self, holds);
    for (guint i = 0; i < self.count; i++) {
        judge_holder(&self, &all[i]);
    }
    if (report->violations == 0) {
        inspect_failed_attempts(inspection, routines, holds);
    }
    note_doubts(&self);
    for (guint i = 0; i < self.count; i++) {
        g_array_unref(all[i].uses);
    }
}
