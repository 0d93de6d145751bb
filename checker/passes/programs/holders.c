/* A copy that goes on working as a holder after another one has got its lock, lease or leadership.
 *
 * A holder that was not told of any trouble believes that it holds, so all that its thread does is work.  One that was
 * told may idle without letting go.  It works only if it prints or writes from a line that is the holders' own.
 */
#include "checker/passes/programs/inspect.h"
#include "protocol/wire/jute.h"

#define SAME_STEP_NS ((int64_t)NS_PER_MS) /* a last word before it lets go is no work */

enum site_use { SITE_OF_HOLDER = 1, SITE_OUTSIDE = 2 };

struct hold {
    const struct observation_row *began;
    const struct observation_row *successor; /* NULL: it is still the rightful holder */
    const struct observation_row *printed;   /* its first such work since then */
};

struct holders {
    const struct inspection *inspection;
    GArray *holds;       /* that have not ended */
    GHashTable *sites;   /* the hash of a source line -> enum site_use */
    GHashTable *expired; /* sessions */
};

static struct hold *hold_at(const struct holders *self, guint index)
{
    return &g_array_index(self->holds, struct hold, index);
}

static void blame(const struct holders *self, const struct hold *hold, const struct observation_row *work)
{
    static const char *const deeds[] = {
        [WORK_WAITS] = "is still there", [WORK_PRINTS] = "still prints", [WORK_WRITES] = "still writes"};
    bool leads = fact_is(hold->began, FACT_LEADS);
    struct finding *finding =
        inspection_blame(self->inspection, INFERRED_HOLDERS, leads ? "two-leaders" : "too-many-holders");
    if (finding == NULL) {
        return;
    }
    const char *path = finding_path(finding, bytes_of(fact_text(self->inspection->texts, hold->began))),
               *gets = leads ? "wins the election" : "acquires";
    finding_summary(finding, "%s",
                    leads ? "A copy went on leading after another had won the election."
                          : "A copy went on working under a lock after another had acquired it.");
    finding_observation(finding, hold->began, "%s %s", gets, path);
    finding_observation(finding, hold->successor, "%s %s", gets, path);
    finding_observation(finding, work, "%s: %s", deeds[work->program_fact.b],
                        finding_quote(finding, fact_text(self->inspection->texts, work)));
    finding_allowed(finding, "the first stops when its connection is lost, because its session may expire");
    finding_seen(finding, "%s",
                 (work->program_fact.c & WORK_WAS_TOLD) != 0 ? "it knew of the trouble, and went on"
                                                             : "nothing in it had reacted to the trouble");
}

static void end_hold(struct holders *self, guint index, int64_t time_ns)
{
    const struct hold *hold = hold_at(self, index);
    if (hold->printed != NULL && time_ns - hold->printed->time_ns >= SAME_STEP_NS) {
        blame(self, hold, hold->printed);
    }
    g_array_remove_index(self->holds, index);
}

/* Ends the holds of the processes that have ended before this row. */
static void end_dead_holds(struct holders *self, uint64_t seq)
{
    for (guint i = self->holds->len; i-- > 0;) {
        const struct observation_row *began = hold_at(self, i)->began;
        const struct fault_row *end = process_next_end(self->inspection->record, began->node, began->seq, seq);
        if (end != NULL) {
            end_hold(self, i, end->time_ns);
        }
    }
}

static bool is_rival(const struct hold *hold, const struct observation_row *fresh)
{
    const struct observation_row *began = hold->began;
    return hold->successor == NULL && began->node != fresh->node &&
           began->program_fact.text == fresh->program_fact.text &&
           (began->program_fact.b != 0 || fresh->program_fact.b != 0);
}

/* Of too many holders of a semaphore, those without a session have lost their leases.  Otherwise the oldest has. */
static void acquire(struct holders *self, const struct observation_row *fresh)
{
    end_dead_holds(self, fresh->seq);
    inspection_count(self->inspection, INFERRED_HOLDERS);
    int64_t excess = 1 - MAX(fresh->program_fact.b, 1);
    for (guint i = 0; i < self->holds->len; i++) {
        excess += is_rival(hold_at(self, i), fresh);
    }
    for (int round = 0; round < 2; round++) {
        for (guint i = 0; i < self->holds->len && excess > 0; i++) {
            struct hold *hold = hold_at(self, i);
            if (is_rival(hold, fresh) &&
                (round == 1 || g_hash_table_contains(self->expired, &hold->began->program_fact.c))) {
                hold->successor = fresh;
                excess--;
            }
        }
    }
    g_array_append_vals(self->holds, &(struct hold){.began = fresh}, 1);
}

/* The newest, because a process that starts anew counts its holds anew.  Returns their number if there is none. */
static guint find_hold(const struct holders *self, const struct observation_row *row)
{
    for (guint i = self->holds->len; i-- > 0;) {
        const struct observation_row *began = hold_at(self, i)->began;
        if (began->node == row->node && began->program_fact.a == row->program_fact.a) {
            return i;
        }
    }
    return self->holds->len;
}

static unsigned use_site(const struct holders *self, const struct observation_row *work, unsigned more)
{
    unsigned uses = GPOINTER_TO_UINT(g_hash_table_lookup(self->sites, &work->program_fact.text)) | more;
    g_hash_table_insert(self->sites, g_memdup2(&work->program_fact.text, sizeof(int64_t)), GUINT_TO_POINTER(uses));
    return uses;
}

static void note_work(struct holders *self, const struct observation_row *work)
{
    guint index = find_hold(self, work);
    int64_t kind = work->program_fact.b, flags = work->program_fact.c;
    if (index == self->holds->len || kind < WORK_WAITS || kind > WORK_WRITES) {
        return;
    }
    struct hold *hold = hold_at(self, index);
    if (hold->successor == NULL) {
        use_site(self, work, (flags & WORK_CONNECTED) != 0 && kind != WORK_WAITS ? SITE_OF_HOLDER : 0);
    } else if ((flags & (WORK_BY_HOLDER | WORK_WAS_TOLD)) == WORK_BY_HOLDER ||
               (kind != WORK_WAITS && use_site(self, work, 0) == SITE_OF_HOLDER)) {
        if (kind != WORK_PRINTS) {
            blame(self, hold, work);
        } else if (hold->printed == NULL) {
            hold->printed = work;
        }
    }
}

/* Returns false if the program declares its holders itself, which then counts instead. */
static bool look_ahead(struct holders *self)
{
    const GArray *rows = self->inspection->record->observations;
    for (guint i = 0; i < rows->len; i++) {
        const struct observation_row *row = &g_array_index(rows, struct observation_row, i);
        if (row->type == OBSERVE_ACQUIRED || row->type == OBSERVE_LEADING) {
            return false;
        }
        if (fact_is(row, FACT_WORKS) && row->program_fact.a == 0) {
            use_site(self, row, SITE_OUTSIDE);
        }
    }
    return true;
}

void inspect_holders(const struct inspection *inspection)
{
    const struct record *record = inspection->record;
    g_autoptr(GArray) holds = g_array_new(FALSE, FALSE, sizeof(struct hold));
    g_autoptr(GHashTable) sites = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    g_autoptr(GHashTable) expired = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    struct holders self = {inspection, holds, sites, expired};
    if (!look_ahead(&self)) {
        return;
    }
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->type == OBSERVE_SESSION_EXPIRED) {
            g_hash_table_add(expired, g_memdup2(&row->session_expired.session, sizeof(int64_t)));
        } else if (fact_is(row, FACT_HOLDS) || fact_is(row, FACT_LEADS)) {
            acquire(&self, row);
        } else if (fact_is(row, FACT_WORKS) && row->program_fact.a != 0) {
            note_work(&self, row);
        } else if (fact_is(row, FACT_LETS_GO) && find_hold(&self, row) < holds->len) {
            end_hold(&self, find_hold(&self, row), row->time_ns);
        }
    }
    end_dead_holds(&self, UINT64_MAX);
    while (holds->len > 0) {
        end_hold(&self, 0, record->run.simulated_ns);
    }
}
