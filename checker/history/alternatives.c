#include "checker/history/alternatives.h"

#include "checker/history/matching.h"
#include "protocol/base/hash.h"
#include "protocol/wire/op.h"

#define FEW_ALTERNATIVES 8U
/* Limits on the combinations since the last improvement, and on the observations that judging them reads. */
#define COMBINATIONS_MAX 1024U
#define ROWS_MAX 200000000U

/* A matching whose alternatives are still to be tried. */
struct trial {
    GArray *preferred, *alternatives; /* struct match */
};

struct search {
    history_judge *judge;
    struct history *best;
    GQueue trials;
    GHashTable *matchings; /* digests of those that were seen */
    guint judged;          /* matchings since the last improvement */
    bool is_exhaustive;
    bool varies[GUARANTEE_COUNT]; /* its finding may depend on a choice that the answers leave open */
};

static int64_t count_violations(const struct history *history)
{
    int64_t count = 0;
    for (size_t id = 0; id < GUARANTEE_COUNT; id++) {
        for (const struct report *report = &history->reports[id]; report != NULL; report = report->next) {
            count += report->violations;
        }
    }
    return count;
}

static uint64_t digest_of_findings(const struct history *history, size_t id)
{
    g_autoptr(GString) text = g_string_new(NULL);
    for (const struct report *report = &history->reports[id]; report != NULL; report = report->next) {
        if (report->violations > 0) {
            finding_explain(report->finding, text);
        }
    }
    return hash_octets(HASH_START, text->str, text->len);
}

/* Returns false if it was seen before. */
static bool note_matching(const struct search *search, const struct history *history)
{
    size_t size = history->record->operations->len * sizeof *history->change_made;
    uint64_t digest = hash_octets(HASH_START, history->change_made, size);
    return g_hash_table_add(search->matchings, g_memdup2(&digest, sizeof digest));
}

/* Whether the request, or a part of it, creates or deletes a znode whose path begins with `path`. */
static bool changes_names(const struct history *history, int32_t request, struct bytes path)
{
    for (int32_t i = request; (guint)i < history->record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        if (i > request && row->parent != request + 1) {
            break;
        }
        struct bytes own = record_octets(history->record, row->path);
        if ((opcode_is_create(row->opcode) || row->opcode == OP_DELETE) && path.length > 0 &&
            own.length >= path.length && memcmp(own.data, path.data, bytes_size(path)) == 0) {
            return true;
        }
    }
    return false;
}

/* A finding about a list of children does not show the expected names, so its words may hide that they changed. */
static bool may_change_listing(const struct history *history, const struct report *report, struct match match)
{
    const struct change *change = change_at(history, (size_t)match.change);
    for (guint i = 0; report->violations > 0 && i < report->finding->evidence->len; i++) {
        const struct evidence *evidence = &g_array_index(report->finding->evidence, struct evidence, i);
        const struct operation_row *row =
            evidence->kind == EVIDENCE_OPERATION ? operation_at(history, evidence->row) : NULL;
        if (row != NULL && row->children.length >= 0 && row->zxid >= change->zxid &&
            changes_names(history, match.operation, record_octets(history->record, row->path))) {
            return true;
        }
    }
    return false;
}

/* `history` has as many violations as the best one, and `match` led to it. */
static void note_variation(struct search *search, const struct history *history, struct match match)
{
    for (size_t id = 0; id < GUARANTEE_COUNT; id++) {
        search->varies[id] =
            search->varies[id] || digest_of_findings(history, id) != digest_of_findings(search->best, id);
    }
    search->varies[GUARANTEE_LINEARIZABLE_WRITES] |=
        may_change_listing(history, &history->reports[GUARANTEE_LINEARIZABLE_WRITES], match);
}

static void add_trial(struct search *search, const struct history *history, GArray *preferred)
{
    struct trial trial = {g_array_ref(preferred), g_array_ref(history->alternatives)};
    g_queue_push_tail(&search->trials, g_memdup2(&trial, sizeof trial));
}

static void free_trial(void *data)
{
    struct trial *trial = data;
    g_array_unref(trial->preferred);
    g_array_unref(trial->alternatives);
    g_free(trial);
}

static void start_from_best(struct search *search, GArray *preferred)
{
    if (!search->is_exhaustive) {
        g_queue_clear_full(&search->trials, free_trial);
    }
    search->judged = 0;
    memset(search->varies, 0, sizeof search->varies);
    add_trial(search, search->best, preferred);
}

/* Returns true if the alternative gives the best matching so far. */
static bool try_alternative(struct search *search, const struct trial *trial, guint index)
{
    g_autoptr(GArray) preferred = g_array_new(FALSE, FALSE, sizeof(struct match));
    g_array_append_vals(preferred, trial->preferred->data, trial->preferred->len);
    g_array_append_val(preferred, g_array_index(trial->alternatives, struct match, index));
    struct history *history = history_new_matched(search->best->record, preferred);
    if (note_matching(search, history)) {
        search->judge(history);
        search->judged++;
        int64_t more = count_violations(history) - count_violations(search->best);
        if (more < 0) {
            history_free(search->best);
            search->best = history;
            start_from_best(search, preferred);
            return true;
        }
        if (more == 0) {
            note_variation(search, history, g_array_index(trial->alternatives, struct match, index));
        }
        if (more == 0 || search->is_exhaustive) {
            add_trial(search, history, preferred);
        }
    }
    history_free(history);
    return false;
}

static void give_up(const struct search *search)
{
    for (size_t id = 0; id < GUARANTEE_COUNT; id++) {
        for (struct report *report = &search->best->reports[id]; report != NULL; report = report->next) {
            if (search->varies[id] && report->violations > 0) {
                report->violations = 0;
                g_clear_pointer(&report->finding, finding_free);
                report->unknown = "too many unanswered writes share their xids, and no tried choice among them "
                                  "explains the answers";
            }
        }
    }
}

static void run_search(struct search *search)
{
    guint combinations = MIN(COMBINATIONS_MAX, ROWS_MAX / (search->best->record->observations->len + 1));
    while (!g_queue_is_empty(&search->trials) && count_violations(search->best) > 0) {
        if (search->judged > search->best->alternatives->len + combinations) {
            give_up(search);
            return;
        }
        struct trial *trial = g_queue_pop_head(&search->trials);
        for (guint i = 0; i < trial->alternatives->len; i++) {
            if (try_alternative(search, trial, i) && !search->is_exhaustive) {
                break;
            }
        }
        free_trial(trial);
    }
}

struct history *history_judged(const struct record *record, history_judge *judge)
{
    struct history *history = history_new(record);
    judge(history);
    if (history->alternatives->len == 0) {
        return history;
    }
    struct search search = {
        .judge = judge,
        .best = history,
        .matchings = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL),
        .is_exhaustive = history->alternatives->len <= FEW_ALTERNATIVES,
    };
    g_autoptr(GArray) none = g_array_new(FALSE, FALSE, sizeof(struct match));
    note_matching(&search, history);
    start_from_best(&search, none);
    run_search(&search);
    g_queue_clear_full(&search.trials, free_trial);
    g_hash_table_destroy(search.matchings);
    return search.best;
}
