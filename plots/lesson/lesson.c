/* Makes the steps of a lesson from what its topics propose. */
#include <string.h>

#include "checker/explanations/findings/summary.h"
#include "checker/subjects/fences.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/base/hash.h"
#include "protocol/flaw.h"
#include "sim/base/text/number_table.h"
#include "sim/base/text/order.h"
#include "sim/record/added_requests.h"
#include "sim/record/queries.h"

#define STEPS_USUAL 13U
#define STEPS_MANY 17U    /* even of key steps, unless the user has added some */
#define STEPS_OF_ADDED 4U /* more, for each of those */
#define STEPS_MAX 30U
#define STAYING_MAX 300U    /* the last step then counts the rest */
#define REPEATS_MAX 2U      /* of one sentence about one node; further ones are details */
#define JOINED_NS (10 * MS) /* A shared step has one picture, so its events must not be further apart. */
#define SEQ_OF_VIOLATION UINT64_MAX

struct candidate {
    struct proposal last;
    int64_t from_ns;
    const char *text; /* equal texts have one address */
    GArray *nodes;
    guint distance; /* in candidates, from the nearest key step */
};

void propose(struct lesson_builder *builder, struct proposal step, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    const struct candidate candidate = {step, step.time_ns - step.length_ns,
                                        .text = g_string_chunk_insert_const(builder->texts, text)};
    g_array_append_vals(builder->proposed, &candidate, step.time_ns <= builder->order->scenario->run_for_ns);
}

static struct candidate *candidate_at(const GArray *all, guint index)
{
    return &g_array_index(all, struct candidate, index);
}

static gint compare_times(gconstpointer a, gconstpointer b)
{
    const struct proposal *left = a, *right = b;
    if (left->time_ns != right->time_ns) {
        return left->time_ns < right->time_ns ? -1 : 1;
    }
    return (left->seq > right->seq) - (left->seq < right->seq);
}

static gint compare_times_of(gconstpointer a, gconstpointer b, gpointer unused)
{
    (void)unused;
    return compare_times(a, b);
}

static bool has_node(const GArray *nodes, int32_t node)
{
    for (guint i = 0; i < nodes->len; i++) {
        if (g_array_index(nodes, int32_t, i) == node) {
            return true;
        }
    }
    return false;
}

/* A shared step stands where its last node acts, so it would follow whatever one of the others has done since.
 * `latest` has, for each node, the number of its latest step. */
static bool has_gone_on(const GArray *nodes, const guint *latest, guint number)
{
    bool has = false;
    for (guint i = 0; i < nodes->len && !has; i++) {
        has = latest[g_array_index(nodes, int32_t, i)] != number;
    }
    return has;
}

static bool has_edit_between(const GArray *edits, int64_t after_ns, int64_t until_ns)
{
    bool has = false;
    for (guint i = 0; edits != NULL && i < edits->len; i++) {
        int64_t time_ns = g_array_index(edits, struct edit, i).time_ns;
        has |= after_ns < time_ns && time_ns <= until_ns;
    }
    return has;
}

/* Several nodes that do the same at about the same time share a step, unless a fault, a change of leader or one of the
 * user's edits comes between them. */
static GArray *join_equals(GArray *proposed, guint node_count, const GArray *edits)
{
    GArray *joined = g_array_new(FALSE, FALSE, sizeof(struct candidate));
    g_autoptr(GHashTable) latest = g_hash_table_new(NULL, NULL); /* a text -> 1 + its index */
    g_autofree guint *of_node = g_new0(guint, node_count + 1);
    guint last_change = 0;
    g_array_sort(proposed, compare_times);
    for (guint i = 0; i < proposed->len; i++) {
        struct candidate next = *candidate_at(proposed, i);
        guint at = GPOINTER_TO_UINT(g_hash_table_lookup(latest, next.text));
        struct candidate *same = at == 0 || at < last_change ? NULL : candidate_at(joined, at - 1);
        bool has_plural =
            strchr(next.text, *AS("", "")) != NULL || strchr(next.text, *WHO) == NULL || next.last.look == STEP_FAULT;
        if (same == NULL || !has_plural ||
            next.from_ns - same->from_ns > (next.last.look == STEP_FAULT ? 0 : JOINED_NS) ||
            has_node(same->nodes, next.last.node) || has_edit_between(edits, same->from_ns, next.from_ns) ||
            (next.last.look != STEP_FAULT && has_gone_on(same->nodes, of_node, at))) {
            next.nodes = g_array_new(FALSE, FALSE, sizeof(int32_t));
            g_array_append_val(joined, next);
            same = candidate_at(joined, joined->len - 1);
            g_hash_table_insert(latest, (gpointer)(uintptr_t)next.text, GUINT_TO_POINTER(joined->len));
            at = joined->len;
            last_change = next.last.look == STEP_FAULT || (next.last.stays && next.last.node < 0) ? at : last_change;
        }
        of_node[next.last.node < 0 ? node_count : (guint)next.last.node] = at;
        for (guint node = 0; node < MIN(node_count, 64) && next.last.heard != 0; node++) {
            of_node[node] = (next.last.heard >> node & 1) != 0 ? at : of_node[node];
        }
        next.last.stays |= same->last.stays;
        next.last.weight = MAX(next.last.weight, same->last.weight);
        same->last = next.last;
        same->from_ns = MIN(same->from_ns, next.from_ns);
        g_array_append_vals(same->nodes, &next.last.node, next.last.node >= 0);
    }
    g_array_sort(joined, compare_times);
    return joined;
}

/* What follows a key step matters more than what came before it.  Without any, the beginning matters most. */
static void measure_distances(const GArray *all)
{
    guint distance = G_MAXUINT / 2;
    bool has_key = false;
    for (guint i = all->len; i-- > 0;) {
        has_key |= candidate_at(all, i)->last.weight >= WEIGHT_KEY;
        distance = candidate_at(all, i)->last.weight >= WEIGHT_KEY ? 0 : distance + 2;
        candidate_at(all, i)->distance = distance;
    }
    distance = has_key ? STEPS_USUAL / 2 : 0;
    for (guint i = 0; i < all->len; i++) {
        distance = candidate_at(all, i)->last.weight >= WEIGHT_KEY ? 0 : distance + 1;
        candidate_at(all, i)->distance = MIN(candidate_at(all, i)->distance, distance);
    }
}

static bool stays(const struct candidate *candidate)
{
    return candidate->last.stays || candidate->last.look != STEP_PLAIN;
}

/* The violation is never left out.  Of too many key steps, the earliest are kept. */
static gint compare_worths(gconstpointer a, gconstpointer b)
{
    const struct candidate *left = a, *right = b;
    if ((left->last.look == STEP_HARM) != (right->last.look == STEP_HARM)) {
        return left->last.look == STEP_HARM ? -1 : 1;
    }
    if (left->last.weight != right->last.weight) {
        return left->last.weight > right->last.weight ? -1 : 1;
    }
    return (left->distance > right->distance) - (left->distance < right->distance);
}

static void demote_repeats(const GArray *all)
{
    g_autoptr(GHashTable) counts = number_table_new(NULL);
    for (guint i = 0; i < all->len; i++) {
        struct candidate *one = candidate_at(all, i);
        int64_t key =
            (int64_t)hash_mix(hash_octets(HASH_START, one->text, strlen(one->text)), (uint64_t)one->last.node);
        if (one->last.weight != WEIGHT_ADDED && number_table_increase(counts, key) >= REPEATS_MAX) {
            one->last.weight = WEIGHT_DETAIL;
        }
    }
}

/* Returns how many of the steps that should stay had no room. */
static guint keep_worthiest(GArray *all)
{
    demote_repeats(all);
    measure_distances(all);
    g_array_sort(all, compare_worths); /* it is stable */
    guint high = 0, most = STEPS_MANY;
    for (; high < all->len && candidate_at(all, high)->last.weight >= WEIGHT_HIGH; high++) {
        most += candidate_at(all, high)->last.weight == WEIGHT_ADDED ? STEPS_OF_ADDED : 0;
        most += candidate_at(all, high)->last.stays;
    }
    guint count = MAX(MIN(all->len, STEPS_USUAL), MIN(high, MIN(most, STEPS_MAX))), kept = count, lost = 0;
    if (count < all->len) {
        g_qsort_with_data(candidate_at(all, count), (gint)(all->len - count), sizeof(struct candidate),
                          compare_times_of, NULL);
    }
    for (guint i = count; i < all->len; i++) {
        if (stays(candidate_at(all, i)) && kept < STAYING_MAX) {
            *candidate_at(all, kept++) = *candidate_at(all, i);
        } else {
            lost += stays(candidate_at(all, i));
            g_array_unref(candidate_at(all, i)->nodes);
        }
    }
    g_array_sort(g_array_set_size(all, kept), compare_times);
    return lost;
}

static char *sentence_of(struct lesson_builder *builder, const struct candidate *candidate)
{
    GString *text = g_string_new(NULL);
    bool is_one = candidate->nodes->len <= 1, is_skipped = false;
    for (const char *at = candidate->text; *at != '\0'; at++) {
        if (*at == *WHO) {
            g_string_append(text, words_of_nodes(builder, candidate->nodes));
        } else if (*at >= '\2' && *at <= '\4') {
            is_skipped = *at == (is_one ? '\3' : '\2');
        } else if (!is_skipped) {
            g_string_append_c(text, *at);
        }
    }
    return g_string_free(text, FALSE);
}

/* Whether the violation shows a flaw that was built in, or something that ZooKeeper allows. */
static const char *words_of_blame(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    g_autofree char *flaws = record_copy(record, record->run.flaws);
    enum flaw only;
    if (*flaws != '\0') {
        return flaw_find(flaws, &only)
                   ? words_of(builder, " A flaw was built in for this run: %s", flaw_info(only)->mechanism)
                   : words_of(builder, " Flaws were built in for this run: %s.", words_taken(builder, g_strdup(flaws)));
    }
    bool is_allowed = record->sessions->len > 0;
    for (guint i = 0; i < record->findings->len; i++) {
        is_allowed &=
            guarantee_info(((const struct finding *)record->findings->pdata[i])->guarantee)->kept_by > KEPT_BY_LIBRARY;
    }
    return is_allowed ? " ZooKeeper allows this: none of its own guarantees is broken." : "";
}

/* The step comes after all events of its microsecond, because findings know their times no better. */
static void tell_violation(struct lesson_builder *builder)
{
    if (builder->finding != NULL) {
        const char *sentence = words_taken(builder, summary_without_reason(builder->record, builder->finding));
        int64_t time_ns = MIN(builder->order->violation_ns / 1000 * 1000 + 999, builder->order->scenario->run_for_ns);
        propose(builder,
                (struct proposal){time_ns, SEQ_OF_VIOLATION, -1, WEIGHT_KEY,
                                  .look = builder->order->is_price ? STEP_PLAIN : STEP_HARM},
                "%s%s%s", builder->order->is_price ? "The price of this cure: " : "", sentence,
                builder->order->is_price ? "" : words_of_blame(builder));
    }
}

static void clear_step(gpointer at)
{
    struct lesson_step *step = at;
    g_array_unref(step->nodes);
    g_free(step->text);
}

static void clear_entry(gpointer at)
{
    g_free(((struct lesson_entry *)at)->text);
    g_free(((struct lesson_entry *)at)->brief);
}

static void clear_box(gpointer at)
{
    struct lesson_box *box = at;
    g_free(box->title);
    g_strfreev(box->items);
}

static GArray *array_of(guint size, GDestroyNotify clear)
{
    GArray *array = g_array_new(FALSE, FALSE, size);
    g_array_set_clear_func(array, clear);
    return array;
}

static void look_at_recipes(struct lesson_builder *builder)
{
    EACH_OBSERVATION (said, builder->record, KINDS(OBSERVE_LEADING, OBSERVE_WAITING, OBSERVE_ACQUIRED), ANY_NODE,
                      ANY_TIME) {
        builder->lesson->has_election |= said->type == OBSERVE_LEADING;
        builder->has_recipes |= said->type == OBSERVE_WAITING;
        builder->shares_lock |= said->type == OBSERVE_ACQUIRED && said->acquired.limit != 1;
    }
}

struct lesson *lesson_new(const struct lesson_order *order)
{
    struct lesson *lesson = g_new(struct lesson, 1);
    *lesson = (struct lesson){.steps = array_of(sizeof(struct lesson_step), clear_step),
                              .entries = array_of(sizeof(struct lesson_entry), clear_entry),
                              .boxes = array_of(sizeof(struct lesson_box), clear_box),
                              .labels = array_of(sizeof(struct lesson_label), NULL),
                              .envelopes = array_of(sizeof(struct lesson_envelope), NULL),
                              .texts = g_string_chunk_new(4096),
                              .watched = g_ptr_array_new_with_free_func(g_free),
                              .tokens = fences_tokens(order->record)};
    g_autoptr(GArray) proposed = g_array_new(FALSE, FALSE, sizeof(struct candidate));
    struct lesson_builder builder = {order,  order->record,        finding_of(order->record, order->violation),
                                     lesson, .proposed = proposed, .texts = lesson->texts};
    g_autoptr(GHashTable) in_doubt = g_hash_table_new(NULL, NULL);
    builder.in_doubt = in_doubt;
    effects_init(&builder.effects, order->record);
    g_autofree bool *is_added = added_requests(order->record);
    builder.is_added = is_added;
    look_at_recipes(&builder);
    tell_faults(&builder);
    tell_commit(&builder);
    tell_servers(&builder);
    tell_sessions(&builder);
    tell_requests(&builder);
    tell_logs(&builder);
    tell_applications(&builder);
    tell_violation(&builder);
    tell_headline(&builder);
    tell_labels(&builder);
    tell_envelopes(&builder);
    g_autoptr(GArray) kept = join_equals(proposed, builder.record->nodes->len, order->edits);
    guint lost = keep_worthiest(kept);
    const struct lesson_step beginning = {.nodes = g_array_new(FALSE, FALSE, sizeof(int32_t)),
                                          .text = g_strdup("Nothing has happened yet.")};
    g_array_append_val(lesson->steps, beginning);
    for (guint i = 0; i < kept->len; i++) {
        const struct candidate *candidate = candidate_at(kept, i);
        g_array_sort(candidate->nodes, order_uint32); /* none is negative */
        const struct lesson_step step = {candidate->from_ns,
                                         candidate->last.time_ns,
                                         candidate->last.look,
                                         candidate->nodes,
                                         sentence_of(&builder, candidate),
                                         candidate->last.seq == SEQ_OF_VIOLATION ||
                                             candidate->last.time_ns == order->scenario->run_for_ns};
        g_array_append_val(lesson->steps, step);
    }
    if (lost > 0) {
        const int64_t end_ns = order->scenario->run_for_ns;
        const struct lesson_step rest = {
            end_ns,
            end_ns,
            STEP_PLAIN,
            g_array_new(FALSE, FALSE, sizeof(int32_t)),
            g_strdup_printf("This run is too long for a lesson, which has left out %u further faults, changes of "
                            "leader, dropped entries or expiries.",
                            lost),
            true};
        g_array_append_val(lesson->steps, rest);
    }
    effects_clear(&builder.effects);
    return lesson;
}

static void add_copy(GArray *steps, const struct lesson_step *step)
{
    struct lesson_step copy = *step;
    copy.nodes = g_array_ref(step->nodes);
    copy.text = g_strdup(step->text);
    g_array_append_val(steps, copy);
}

static gint compare_steps(gconstpointer a, gconstpointer b)
{
    return order_int64(&((const struct lesson_step *)a)->time_ns, &((const struct lesson_step *)b)->time_ns);
}

/* A step of several nodes may have been cut in two by the edit.  So the lesson's own steps begin right after the last
 * earlier one. */
void lesson_continue(struct lesson *lesson, const struct lesson *earlier, int64_t edit_ns)
{
    g_autoptr(GArray) own = lesson->steps;
    int64_t until_ns = -1;
    lesson->steps = array_of(sizeof(struct lesson_step), clear_step);
    for (guint i = 0; i < earlier->steps->len; i++) {
        const struct lesson_step *step = &g_array_index(earlier->steps, struct lesson_step, i);
        if (step->time_ns < edit_ns && !step->is_of_the_end) {
            add_copy(lesson->steps, step);
            until_ns = step->time_ns;
        }
    }
    for (guint i = 0; i < own->len; i++) {
        const struct lesson_step *step = &g_array_index(own, struct lesson_step, i);
        if (step->time_ns > until_ns || step->is_of_the_end) {
            add_copy(lesson->steps, step);
        }
    }
    g_array_sort(lesson->steps, compare_steps); /* it is stable */
}

void lesson_free(struct lesson *lesson)
{
    g_array_unref(lesson->steps);
    g_array_unref(lesson->entries);
    g_array_unref(lesson->boxes);
    g_array_unref(lesson->labels);
    g_array_unref(lesson->envelopes);
    g_string_chunk_free(lesson->texts);
    g_array_unref(lesson->tokens);
    g_ptr_array_unref(lesson->watched);
    g_free(lesson->headline);
    g_free(lesson->price);
    g_free(lesson);
}
