/* Which edits cause a failure: delta debugging over the hunks of the change.
 *
 * A set of hunks is applied to a copy of the base, which then runs the smallest form of the failure.  One run that
 * shows the same violation proves that the set suffices.  A run that passes proves little, because a harmless edit may
 * only have changed the timing.  So a first pass makes one run for each set, and a second pass takes further seeds
 * for what the first has left.  With a scenario, its sets share the time that remains.
 */
#include "checker/drivers/campaign/guard/hunks.h"
#include "checker/paired.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/scratch.h"
#include "sim/base/host/terminal.h"

#define LEAST_US (5 * (int64_t)G_USEC_PER_SEC) /* of a small budget, even if that is spent */
#define PAGE_US (2 * (int64_t)G_USEC_PER_SEC)  /* stays for the steps that follow */
#define OVERRUN_SHARE 30                       /* of the budget; the other steps may overrun it too */
#define SEEDS_MAX 200U
#define FIRST_SEEDS 8U
#define HITS_WANTED 8U /* A set that fails as often then passes all those seeds with a chance of 1 in 3,000. */
#define FIRST_SEED 1001U
#define SEARCH_MOST_US (40 * (int64_t)G_USEC_PER_SEC) /* of CPU time, for one set */
#define LEAST_SHARES 3U  /* No set of the second pass takes more than a third of the time. */
#define SEARCH_FACTOR 5U /* A search is made again with so many times the runs that the failure took. */

/* A version that does not build, or that crashes in another way, says nothing about its hunks. */
enum trial_result { TRIAL_UNTRIED, TRIAL_SHOWS, TRIAL_PASSES, TRIAL_UNRESOLVED };

struct trials {
    struct guard *guard;
    struct guard_failure *failure;
    struct guard_base version;
    int64_t stop_us;        /* of the budget that is left */
    uint64_t seeds;         /* in so many, the whole change has shown the failure several times; or 0 */
    bool depends_on_timing; /* Most other seeds of the smallest form pass. */
    bool lacks_seeds;       /* Some smaller set has passed the failing seed, but got fewer others than it should. */
    guint sets_left;        /* of the second pass, about; 0 in the first */
    GHashTable *known;      /* has the result of each set in this pass */
};

static bool is_over(const struct trials *trials)
{
    return guard_left_us(trials->guard) <= trials->stop_us || interrupt_came() != 0;
}

static bool has_small_scenario(const struct guard_failure *failure)
{
    return failure->file != NULL && failure->target->part != PART_EXPLORATIONS && failure->target->path != NULL;
}

/* ---- further seeds ---- */

struct tally {
    uint64_t runs, hits;
};

/* Goes on with growing batches until the tally has so many runs or hits, or until only `stop_us` is left. */
static void count_hits(const struct trials *trials, const struct guard_base *version, const char *path,
                       struct tally most, int64_t stop_us, struct tally *tally)
{
    for (bool is_whole = true; is_whole && tally->runs < most.runs && tally->hits < most.hits &&
                               guard_left_us(trials->guard) > stop_us && interrupt_came() == 0;) {
        uint64_t end = MIN(MAX(2 * tally->runs, FIRST_SEEDS), most.runs);
        g_autoptr(GArray) failing = g_array_new(FALSE, FALSE, sizeof(uint64_t));
        tally->runs +=
            guard_sweep_version(trials->guard, version, path, FIRST_SEED + tally->runs, end - tally->runs, failing);
        tally->hits += failing->len;
        is_whole = tally->runs == end;
    }
}

/* A weakness of the base may show with other seeds than before.  Then no edit is its cause. */
static void compare_with_base(struct trials *trials)
{
    struct guard *guard = trials->guard;
    const char *file = trials->failure->file;
    struct tally changed = {0}, base = {0};
    int64_t share_us = (guard_left_us(guard) - trials->stop_us) / 5;
    count_hits(trials, NULL, file, (struct tally){SEEDS_MAX, HITS_WANTED}, guard_left_us(guard) - share_us, &changed);
    trials->seeds = changed.hits == 0 ? 0 : changed.runs;
    trials->depends_on_timing = 2 * changed.hits < changed.runs;
    count_hits(trials, &guard->base, file, (struct tally){trials->seeds, UINT64_MAX}, trials->stop_us, &base);
    if (base.hits > 0 && !share_is_larger(changed.hits, changed.runs, base.hits, base.runs)) {
        count_hits(trials, NULL, file, (struct tally){SEEDS_MAX, UINT64_MAX}, guard_left_us(guard) - share_us,
                   &changed);
        count_hits(trials, &guard->base, file, (struct tally){changed.runs, UINT64_MAX}, trials->stop_us, &base);
    }
    if (base.hits > 0) {
        trials->failure->base =
            share_is_larger(changed.hits, changed.runs, base.hits, base.runs) ? BASE_FAILS_LESS : BASE_FAILS_TOO;
    }
    trials->failure->other_seeds += changed.hits;
}

/* ---- one set of hunks ---- */

static enum trial_result run_once(struct trials *trials)
{
    const struct guard_failure *failure = trials->failure;
    g_autoptr(child_process) job = guard_repeat(trials->guard, &trials->version, failure->file != NULL);
    enum guard_base_does does = job == NULL ? BASE_CANNOT_TELL : guard_read_base(job, failure);
    g_autoptr(command_answer) answer = answer_decode(job == NULL ? "" : job->output->str);
    bool crashes = answer_violation(answer, guarantee_info(GUARANTEE_NO_CRASH)->name) != NULL;
    return does == BASE_FAILS_TOO ? TRIAL_SHOWS : does == BASE_CANNOT_TELL || crashes ? TRIAL_UNRESOLVED : TRIAL_PASSES;
}

/* Returns the target whose random faults have found the failure, or else the best one for its protocol, or NULL. */
static const struct guard_target *target_to_search(const struct trials *trials)
{
    const struct guard_target *failed = trials->failure->target;
    for (guint i = 0; failed->chosen_for == NULL && i < trials->guard->targets->len; i++) {
        const struct guard_target *target = trials->guard->targets->pdata[i];
        if (target->variant == VARIANT_SHORT && g_strcmp0(target->protocol, failed->protocol) == 0) {
            return target;
        }
    }
    return failed->chosen_for != NULL ? failed : NULL;
}

/* The faults of the smallest form may fit only the timing of the whole change, so others are searched for.  The base
 * has passed many runs only with the faults that have found the failure. */
static bool shows_in_search(struct trials *trials, int64_t stop_us)
{
    const struct guard_target *target = target_to_search(trials);
    bool has_found = target == trials->failure->target;
    int64_t left_us = guard_left_us(trials->guard);
    struct tally tally = {0}, base = {0};
    if (target != NULL) {
        count_hits(trials, &trials->version, target->path,
                   (struct tally){has_found ? SEARCH_FACTOR * target->runs : UINT32_MAX, 1},
                   MAX(stop_us, left_us - SEARCH_MOST_US / trials->guard->jobs), &tally);
    }
    uint64_t wanted = tally.hits == 0 || has_found ? 0 : SEARCH_FACTOR * tally.runs / tally.hits;
    if (wanted > 0) {
        count_hits(trials, &trials->guard->base, target->path, (struct tally){wanted, 1}, trials->stop_us, &base);
    }
    return tally.hits > 0 && base.hits == 0 && base.runs == wanted;
}

/* A schedule fits only versions that send the same messages, so the search is made again. */
static bool shows_otherwise(struct trials *trials)
{
    if (has_small_scenario(trials->failure)) {
        const int64_t left_us = guard_left_us(trials->guard);
        const int64_t stop_us = left_us - (left_us - trials->stop_us) / MAX(trials->sets_left, LEAST_SHARES);
        struct tally tally = {0};
        count_hits(trials, &trials->version, trials->failure->file, (struct tally){trials->seeds, 1}, stop_us, &tally);
        trials->lacks_seeds |= tally.hits == 0 && tally.runs < trials->seeds;
        return tally.hits > 0 || shows_in_search(trials, stop_us);
    }
    g_autoptr(child_process) job =
        trials->failure->file != NULL ? guard_repeat(trials->guard, &trials->version, false) : NULL;
    return job != NULL && guard_read_base(job, trials->failure) == BASE_FAILS_TOO;
}

/* A unit is the index of a hunk.  The first hunk of a rename stands for all, because none of them builds alone. */
static bool *hunks_in(const GPtrArray *all, const GArray *units)
{
    bool *kept = g_new0(bool, all->len), has_renames = false;
    for (guint i = 0; i < units->len; i++) {
        kept[g_array_index(units, guint, i)] = true;
        has_renames |= ((struct hunk *)all->pdata[g_array_index(units, guint, i)])->is_rename;
    }
    for (guint i = 0; i < all->len; i++) {
        kept[i] |= has_renames && ((struct hunk *)all->pdata[i])->is_rename;
    }
    return kept;
}

static enum trial_result try_set(struct trials *trials, const GArray *units)
{
    const GPtrArray *all = trials->failure->isolation.all;
    g_autofree bool *kept = hunks_in(all, units);
    g_autoptr(GBytes) key = g_bytes_new(kept, all->len * sizeof *kept);
    enum trial_result result = GPOINTER_TO_UINT(g_hash_table_lookup(trials->known, key));
    if (result != TRIAL_UNTRIED || is_over(trials)) {
        return result;
    }
    terminal_progress(guard_share(trials->guard), "trying the failure with some of the %u edits", all->len);
    bool is_built =
        hunks_write(trials->guard, all, kept, trials->version.copy) && guard_build_version(&trials->version);
    result = is_built ? run_once(trials) : TRIAL_UNRESOLVED;
    if (trials->sets_left > 0 && is_built && result != TRIAL_SHOWS &&
        (result == TRIAL_PASSES || !has_small_scenario(trials->failure))) {
        result = shows_otherwise(trials) ? TRIAL_SHOWS : result;
        trials->sets_left -= trials->sets_left > 1;
    }
    g_hash_table_insert(trials->known, g_bytes_ref(key), GUINT_TO_POINTER(result));
    return result;
}

/* ---- the smallest set ---- */

static GArray *without(const GArray *units, guint first, guint end)
{
    GArray *rest = g_array_new(FALSE, FALSE, sizeof(guint));
    return g_array_remove_range(g_array_append_vals(rest, units->data, units->len), first, end - first);
}

/* Takes the fewer units in place of the others if they show the failure too. */
static enum trial_result try_fewer(struct trials *trials, GArray *units, const GArray *fewer)
{
    const enum trial_result result =
        fewer->len == 0 || fewer->len == units->len ? TRIAL_PASSES : try_set(trials, fewer);
    if (result == TRIAL_SHOWS) {
        g_array_append_vals(g_array_set_size(units, 0), fewer->data, fewer->len);
    }
    return result;
}

/* Leaves out so many units at a time.  The last ones go first, because they may use what the others declare.  Notes
 * the single units without which the failure does not show.  Returns false if the time ends first. */
static bool drop_each(struct trials *trials, GArray *units, guint size, bool *is_needed)
{
    for (guint end = units->len, first; end > 0; end = first) {
        first = end - MIN(size, end);
        const guint unit = g_array_index(units, guint, first);
        g_autoptr(GArray) rest = without(units, first, end);
        const enum trial_result result = is_needed[unit] ? TRIAL_PASSES : try_fewer(trials, units, rest);
        if (result == TRIAL_UNTRIED) {
            return false;
        }
        is_needed[unit] |= end - first == 1 && result == TRIAL_PASSES;
    }
    return true;
}

/* Leaves out parts of that size, and then ever smaller ones.  Each set costs a build, so unlike Zeller's ddmin this
 * does not begin anew after a success.  Returns false if the time ends first. */
static bool reduce(struct trials *trials, GArray *units, guint size)
{
    g_autofree bool *is_needed = g_new0(bool, trials->failure->isolation.all->len + 1);
    for (guint before = 0; size > 1 || before != units->len; size = (size + 1) / 2) {
        before = size > 1 ? 0 : units->len;
        if (!drop_each(trials, units, size, is_needed)) {
            return false;
        }
    }
    /* The others need each other to build, so they can only go together. */
    g_autoptr(GArray) needed = g_array_new(FALSE, FALSE, sizeof(guint));
    for (guint i = 0; i < units->len; i++) {
        if (is_needed[g_array_index(units, guint, i)]) {
            g_array_append_val(needed, g_array_index(units, guint, i));
        }
    }
    return try_fewer(trials, units, needed) != TRIAL_UNTRIED;
}

/* Two harmless edits may work only together, as when both ends of a message change.  Neither can then be left out. */
static bool try_each_alone(struct trials *trials, GArray *units)
{
    for (guint i = 0; i < units->len; i++) {
        g_autoptr(GArray) one = g_array_new(FALSE, FALSE, sizeof(guint));
        if (try_fewer(trials, units, g_array_append_val(one, g_array_index(units, guint, i))) == TRIAL_UNTRIED) {
            return false;
        }
    }
    return true;
}

static gboolean is_worth_more_seeds(gpointer set, gpointer result, gpointer failure)
{
    (void)set;
    return GPOINTER_TO_UINT(result) == TRIAL_PASSES || !has_small_scenario(failure);
}

/* Returns why the units that are left are not shown to be the cause, or NULL. */
static const char *find_smallest_set(struct trials *trials, GArray *units)
{
    g_autoptr(GArray) none = g_array_new(FALSE, FALSE, sizeof(guint));
    if (try_set(trials, none) == TRIAL_SHOWS) { /* as by a file that git does not know, or one of data */
        g_array_set_size(units, 0);
        return "the failure needs none of the edits that guard can undo";
    }
    guint all = units->len;
    bool is_done = reduce(trials, units, MAX(all / 2, 1));
    if (is_done && units->len == all && all > 1) {
        enum trial_result of_all = try_set(trials, units);
        if (of_all == TRIAL_PASSES || of_all == TRIAL_UNRESOLVED) {
            return "a copy of the base with all edits does not show the failure";
        }
        is_done = of_all == TRIAL_SHOWS;
    }
    if (!is_done) {
        return "the budget ended";
    }
    is_done = try_each_alone(trials, units);
    trials->sets_left = units->len + 1;
    g_hash_table_foreach_remove(trials->known, is_worth_more_seeds, trials->failure);
    is_done = is_done && reduce(trials, units, 1);
    const bool lacks_seeds = units->len > 1 && (trials->lacks_seeds || !is_done || is_over(trials));
    return lacks_seeds ? "too little time was left to try fewer edits with other seeds" : NULL;
}

static int compare_renames(gconstpointer one, gconstpointer other)
{
    return (*(struct hunk *const *)one)->is_rename - (*(struct hunk *const *)other)->is_rename;
}

static void isolate(struct trials *trials)
{
    struct guard_isolation *found = &trials->failure->isolation;
    found->all = hunks_of(trials->guard);
    g_autoptr(GArray) units = g_array_new(FALSE, FALSE, sizeof(guint));
    for (guint i = 0, renames = 0; i < found->all->len; i++) {
        g_array_append_vals(units, &i, !((struct hunk *)found->all->pdata[i])->is_rename || renames++ == 0);
    }
    if (units->len > 1 && trials->failure->base == BASE_FAILS_LESS) {
        found->obstacle = "the base fails too";
    } else if (units->len > 1 || (units->len == 1 && trials->guard->base.copy != NULL)) { /* zksim's build is slow */
        g_autoptr(scratch_path) folder = scratch_folder(NULL);
        bool is_ready = folder != NULL && guard_begin_version(trials->guard, folder, &trials->version) &&
                        hunks_copy_all(trials->guard, trials->version.copy);
        found->obstacle = is_ready ? find_smallest_set(trials, units) : "guard cannot build a copy of the base";
        guard_base_clear(&trials->version);
    }
    g_autofree bool *kept = hunks_in(found->all, units);
    found->left = g_ptr_array_new();
    for (guint i = 0; i < found->all->len; i++) {
        if (kept[i]) {
            g_ptr_array_add(found->left, found->all->pdata[i]);
        }
    }
    g_ptr_array_sort(found->left, compare_renames);
    found->depends_on_timing = trials->depends_on_timing;
}

/* The edit matters more than the page, which can do without testing the causes.  Each set of edits costs zksim itself a
 * build, which the budget does not limit. */
static int64_t stop_of(const struct guard *guard)
{
    return guard_has_small_budget(guard) || guard->base.program != NULL
               ? MIN(PAGE_US, guard_left_us(guard) - MAX(guard->budget_us / 4, LEAST_US))
               : -guard->budget_us / OVERRUN_SHARE;
}

void guard_isolate(struct guard *guard)
{
    struct guard_failure *failure = guard->failure;
    if (failure->base != BASE_PASSES || guard->jars != NULL || interrupt_came() != 0) {
        return;
    }
    g_autoptr(GHashTable) known =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);
    struct trials trials = {guard, failure, .version = {.lock = -1}, .known = known, .stop_us = stop_of(guard)};
    if (has_small_scenario(failure) && guard->flaws == NULL) {
        terminal_progress(guard_share(guard), "trying the smallest failure with other seeds");
        compare_with_base(&trials);
    }
    const bool is_of_service = guard_is_of_service(failure), fails_less = failure->base == BASE_FAILS_LESS;
    if (guard_has_chosen_chaos(failure->target) && !failure->is_more_frequent &&
        (failure->base == BASE_PASSES || (is_of_service && fails_less))) {
        failure->base = guard_is_lone_outage(failure) ? BASE_CANNOT_TELL : guard_sweep_base(guard);
        trials.stop_us = stop_of(guard);
        failure->is_shared = failure->is_more_frequent = fails_less && failure->base == BASE_PASSES;
    }
    if (failure->base != BASE_FAILS_TOO && !guard_is_excusable(failure) && guard->flaws == NULL) {
        isolate(&trials);
    }
}
