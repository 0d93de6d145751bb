#include "checker/passes/programs/moved_sites.h"

#include "checker/history/requests.h"
#include "checker/passes/programs/guarded.h"
#include "checker/passes/programs/series.h"
#include "sim/base/text/number_table.h"
#include "sim/record/queries.h"

#define LASTING_SHARE 4 /* Recurring work spans at least a quarter of its usual time. */
#define PACE_FACTOR 2   /* Its mean pause may differ so much from the usual one. */

/* ---- what a run shows ---- */

GArray *seen_calls_of(const struct record *record)
{
    GArray *calls = g_array_new(FALSE, FALSE, sizeof(struct seen_site));
    g_autoptr(GHashTable) texts = fact_texts_of(record), known = number_table_new(NULL);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        if (fact_is(row, FACT_CALL) && number_table_add(known, row->program_fact.text)) {
            struct seen_site call = {call_site_parse(fact_text(texts, row)), .hash = row->program_fact.text};
            g_array_append_val(calls, call);
        }
    }
    for (guint i = 0; i < calls->len; i++) {
        struct call_site *site = &g_array_index(calls, struct seen_site, i).site;
        for (guint k = 0; k < calls->len; k++) {
            const struct call_site *other = &g_array_index(calls, struct seen_site, k).site;
            if (call_sites_are_alike(site, other)) {
                site->peers++;
                site->rank += call_sites_compare(other, site) <= 0;
            }
        }
    }
    return calls;
}

const struct call_site *seen_call_find(const GArray *seen, int64_t hash)
{
    for (guint i = 0; i < seen->len; i++) {
        const struct seen_site *one = &g_array_index(seen, struct seen_site, i);
        if (one->program == NULL && one->hash == hash) {
            return &one->site;
        }
    }
    return NULL;
}

static void see_work(const struct record *record, GHashTable *texts, const GArray *activities, GArray *seen)
{
    g_autoptr(GArray) guarded = routines_new();
    g_autoptr(GHashTable) known = number_table_new(NULL);
    const struct inspection inspection = {.record = record, .texts = texts};
    learn_guarded_lines(record, guarded);
    for (guint i = 0; i < activities->len; i++) {
        const struct observation_row *row = g_array_index(activities, struct activity, i).origin;
        if (row != NULL && number_table_add(known, (int64_t)((uint64_t)row->program_fact.text + (uint64_t)row->node))) {
            g_autofree char *program = node_role(record, (guint)row->node);
            struct seen_site work = {call_site_parse(fact_text(texts, row)), g_intern_string(program), ROUTINE_GUARDS,
                                     .is_guarded = guard_of(&inspection, guarded, row) != NULL};
            g_array_append_val(seen, work);
        }
    }
}

GArray *seen_sites_of(const struct record *record)
{
    GArray *seen = seen_calls_of(record);
    g_autoptr(GHashTable) texts = fact_texts_of(record);
    g_autoptr(GArray) activities = activities_of(record, texts);
    g_autoptr(GPtrArray) all = series_of(record, activities);
    for (guint i = 0; i < all->len; i++) {
        const struct series *series = all->pdata[i];
        const struct activity *first = series->runs->pdata[0], *last = series->runs->pdata[series->runs->len - 1];
        struct seen_site one = {.site = call_site_parse(series->name.text),
                                .program = g_intern_string(series->name.program),
                                .verb = series->name.verb,
                                .count = series->runs->len,
                                .span_ns = last->began_ns - first->began_ns,
                                .run_ns = record->run.simulated_ns};
        g_array_append_val(seen, one);
    }
    see_work(record, texts, activities, seen);
    return seen;
}

/* ---- how well a site fits a line of the scenario ---- */

enum fit {
    FIT_NONE,
    FIT_RAN,       /* It does the same, but does not recur or is not guarded. */
    FIT_PLAUSIBLE, /* It recurs, at another pace. */
    FIT_FULL,
};

static enum fit fit_of_routine(const struct routine *routine, const struct seen_site *seen, bool has_number)
{
    if (has_number && routine->times == 0 && routine->every_ns == 0) { /* a demand, and no measurement */
        return FIT_FULL;
    }
    if (seen->verb == ROUTINE_GUARDS) {
        return seen->is_guarded ? FIT_FULL : FIT_RAN;
    }
    double usual_ns = (double)routine->times * (double)routine->every_ns, span_ns = (double)seen->span_ns;
    if (span_ns * LASTING_SHARE <= MIN(usual_ns > 0 ? usual_ns : (double)routine->within_ns, (double)seen->run_ns)) {
        return FIT_RAN;
    }
    double pace = usual_ns > 0 ? span_ns / (double)(seen->count - 1) / (double)routine->every_ns : 1;
    return pace < PACE_FACTOR && pace * PACE_FACTOR > 1 ? FIT_FULL : FIT_PLAUSIBLE;
}

static enum fit fit_of(const struct named_site *named, const struct seen_site *seen)
{
    const struct routine *routine = named->routine;
    if (!call_sites_are_alike(&named->site, &seen->site) ||
        g_strcmp0(routine == NULL ? NULL : routine->program, seen->program) != 0) {
        return FIT_NONE;
    }
    bool has_number = call_sites_compare(&named->site, &seen->site) == 0;
    if (routine != NULL) {
        return routine_action(routine) == seen->verb ? fit_of_routine(routine, seen, has_number) : FIT_NONE;
    }
    if (named->site.peers == seen->site.peers) {
        return named->site.rank == seen->site.rank ? FIT_FULL : FIT_NONE;
    }
    bool may_be_missing = named->site.peers > seen->site.peers;
    return has_number || !may_be_missing ? FIT_FULL : FIT_NONE;
}

static enum fit fit_in_place(const struct named_site *named, const GArray *seen)
{
    if (named->routine != NULL && routine_action(named->routine) == ROUTINE_TAKES) {
        return FIT_FULL; /* A path is data, so it says nothing of the code. */
    }
    enum fit best = FIT_NONE;
    for (guint i = 0; i < seen->len; i++) {
        const struct seen_site *one = &g_array_index(seen, struct seen_site, i);
        enum fit fit = call_sites_compare(&named->site, &one->site) == 0 ? fit_of(named, one) : FIT_NONE;
        best = MAX(best, fit);
    }
    return best;
}

GArray *named_sites_of(const GArray *routines)
{
    GArray *named = g_array_new(FALSE, FALSE, sizeof(struct named_site));
    for (guint i = 0; i < routines->len; i++) {
        const struct routine *routine = &g_array_index(routines, struct routine, i);
        if (routine->text != NULL) {
            struct named_site one = {call_site_parse(routine->text), .routine = routine};
            g_array_append_val(named, one);
        }
    }
    return named;
}

bool named_sites_are_confirmed(const GArray *named, const GArray *seen)
{
    bool are_all = true;
    for (guint i = 0; are_all && i < named->len; i++) {
        are_all = fit_in_place(&g_array_index(named, struct named_site, i), seen) == FIT_FULL;
    }
    return are_all;
}

/* ---- the search ---- */

struct site_choice {
    struct named_site *named;
    enum fit in_place;
    GPtrArray *candidates; /* struct seen_site */
};

struct site_search {
    struct site_choice *choices;
    guint count;
    GHashTable *changed_files;
};

static const struct seen_site *candidate_at(const struct site_choice *choice, guint index)
{
    return choice->candidates->pdata[index];
}

static bool is_named(const struct site_search *self, const struct seen_site *seen)
{
    for (guint i = 0; i < self->count; i++) {
        const struct named_site *named = self->choices[i].named;
        if (fit_of(named, seen) >= FIT_PLAUSIBLE && call_sites_compare(&named->site, &seen->site) == 0) {
            return true;
        }
    }
    return false;
}

/* A site may be missing by chance.  So a file has changed only if a site that no line names fits better. */
static void find_changed_files(const struct site_search *self, const struct site_choice *choice)
{
    for (guint i = 0; i < choice->candidates->len; i++) {
        const struct seen_site *seen = candidate_at(choice, i);
        bool is_better = fit_of(choice->named, seen) > choice->in_place && !is_named(self, seen);
        for (uint32_t k = 0; is_better && k < seen->site.depth; k++) {
            if (seen->site.frames[k].line != choice->named->site.frames[k].line) {
                g_hash_table_add(self->changed_files, g_strdup(seen->site.frames[k].file));
            }
        }
    }
}

static int order_of(struct call_frame a, struct call_frame b)
{
    return a.file != b.file ? 0 : (a.line > b.line) - (a.line < b.line);
}

/* Whether `other` has a candidate that lies to `now` as its written site lies to `was`. */
static bool can_keep_order(const struct call_site *was, const struct call_site *now, const struct site_choice *other)
{
    bool is_kept = false;
    for (guint index = 0; !is_kept && index < other->candidates->len; index++) {
        const struct call_site *other_was = &other->named->site, *other_now = &candidate_at(other, index)->site;
        is_kept = true;
        for (uint32_t i = 0; i < was->depth; i++) {
            for (uint32_t k = 0; k < other_was->depth; k++) {
                is_kept &=
                    order_of(was->frames[i], other_was->frames[k]) == order_of(now->frames[i], other_now->frames[k]);
            }
        }
    }
    return is_kept;
}

/* Keeps the candidates that are in order with `other`, or without one those that fit fully.  If none does, as after
 * two functions have changed places, all stay.  Returns whether any has gone. */
static bool narrow(struct site_choice *choice, const struct site_choice *other)
{
    g_autoptr(GPtrArray) kept = g_ptr_array_new();
    for (guint i = 0; i < choice->candidates->len; i++) {
        const struct seen_site *seen = candidate_at(choice, i);
        if (other == NULL ? fit_of(choice->named, seen) == FIT_FULL
                          : can_keep_order(&choice->named->site, &seen->site, other)) {
            g_ptr_array_add(kept, choice->candidates->pdata[i]);
        }
    }
    if (kept->len == 0 || kept->len == choice->candidates->len) {
        return false;
    }
    g_ptr_array_unref(choice->candidates);
    choice->candidates = g_steal_pointer(&kept);
    return true;
}

/* This is arc consistency. */
static void narrow_by_order(const struct site_search *self)
{
    for (bool goes_on = g_hash_table_size(self->changed_files) > 0; goes_on;) {
        goes_on = false;
        for (guint i = 0; i < self->count; i++) {
            for (guint k = 0; k < self->count; k++) {
                goes_on |= narrow(&self->choices[i], &self->choices[k]);
            }
        }
    }
}

/* Returns NULL unless all candidates are one site, which several runs may have shown. */
static const struct seen_site *sole_candidate(const struct site_choice *choice)
{
    for (guint i = 1; i < choice->candidates->len; i++) {
        if (call_sites_compare(&candidate_at(choice, 0)->site, &candidate_at(choice, i)->site) != 0) {
            return NULL;
        }
    }
    return choice->candidates->len == 0 ? NULL : candidate_at(choice, 0);
}

/* If one of two alike calls was deleted, nothing tells which. */
static bool is_contested(const struct site_search *self, const struct named_site *named, const struct seen_site *seen)
{
    for (guint i = 0; i < self->count; i++) {
        const struct site_choice *other = &self->choices[i];
        const struct seen_site *taken = sole_candidate(other);
        if (taken != NULL && fit_of(named, taken) != FIT_NONE && call_sites_compare(&taken->site, &seen->site) == 0 &&
            call_sites_compare(&other->named->site, &named->site) != 0) {
            return true;
        }
    }
    return false;
}

static void decide(const struct site_search *self, const struct site_choice *choice)
{
    struct named_site *named = choice->named;
    const struct seen_site *seen = sole_candidate(choice);
    bool has_changed = false;
    for (uint32_t i = 0; i < named->site.depth; i++) {
        has_changed |= g_hash_table_contains(self->changed_files, named->site.frames[i].file) != FALSE;
    }
    if (!has_changed) {
        named->fate = choice->in_place == FIT_NONE ? SITE_UNSEEN : SITE_STAYS;
    } else if (seen == NULL || is_contested(self, named, seen)) {
        named->fate = SITE_LOST;
    } else {
        named->fate = call_sites_compare(&named->site, &seen->site) == 0 ? SITE_STAYS : SITE_MOVED;
        named->now = *seen;
    }
}

void named_sites_locate(GArray *named, const GArray *seen)
{
    g_autofree struct site_choice *choices = g_new(struct site_choice, named->len + 1);
    g_autoptr(GHashTable) changed_files = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    const struct site_search self = {choices, named->len, changed_files};
    for (guint i = 0; i < self.count; i++) {
        struct named_site *one = &g_array_index(named, struct named_site, i);
        choices[i] = (struct site_choice){one, fit_in_place(one, seen), g_ptr_array_new()};
        for (guint k = 0; k < seen->len; k++) {
            if (fit_of(one, &g_array_index(seen, struct seen_site, k)) >= FIT_PLAUSIBLE) {
                g_ptr_array_add(choices[i].candidates, &g_array_index(seen, struct seen_site, k));
            }
        }
    }
    for (guint i = 0; i < self.count; i++) {
        find_changed_files(&self, &choices[i]);
    }
    narrow_by_order(&self); /* The order counts before the pace, which may be random. */
    for (guint i = 0; i < self.count; i++) {
        narrow(&choices[i], NULL);
    }
    narrow_by_order(&self);
    for (guint i = 0; i < self.count; i++) {
        decide(&self, &choices[i]);
    }
    for (guint i = 0; i < self.count; i++) {
        g_ptr_array_unref(choices[i].candidates);
    }
}
