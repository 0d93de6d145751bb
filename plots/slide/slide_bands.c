/* The faults that touch a slide's rows: they hit a row's node or its way.  Whether they matter, only reruns can tell. */
#include "checker/timeline/links.h"
#include "checker/timeline/timeline.h"
#include "plots/slide/slide_story.h"
#include "sim/record/node_ranges.h"

#define BANDS_MAX 4U
#define TRIES_MAX 6U /* of the last faults that hit the same place, so many are asked whether they still last */

struct touch {
    const struct fault_row *fault;
    int rank;
    int64_t apart_ns; /* from the row */
};

static const struct fault_row *fault_at(const struct story *story, guint index)
{
    return &g_array_index(story->faults, struct fault_row, index);
}

static bool stops(const struct fault_row *fault)
{
    return fault_is(fault->kind, FAULT_CLASS_STOP | FAULT_PAUSES);
}

static bool is_of_links(const struct fault_row *fault)
{
    return fault_is(fault->kind, FAULT_CLASS_CUT | FAULT_CLASS_LINK);
}

/* A fault with one set of nodes has everybody else on its other side. */
static bool is_between(const struct record *record, const struct fault_row *fault, int32_t one, int32_t other)
{
    return fault->b.length > 0 ? fault_is_between(record, fault, one, other)
                               : node_ranges_have(record, fault->a, one) != node_ranges_have(record, fault->a, other);
}

/* ---- how long a fault lasts ---- */

/* The row after which none of the ways that the fault changed is as it left it. */
static const struct fault_row *end_of_links(const struct story *story, const struct fault_row *fault)
{
    const struct fault_row *end = NULL;
    struct links links;
    links_init(&links, story->record, story->record->nodes->len);
    links_apply(&links, fault);
    gsize ways = (gsize)links.count * links.count;
    g_autofree guint16 *left = g_memdup2(links.states, ways * sizeof *left);
    for (const struct fault_row *row = fault + 1; end == NULL && row < fault_at(story, story->faults->len); row++) {
        bool lasts = links_apply(&links, row) == 0;
        for (gsize way = 0; way < ways && !lasts; way++) {
            left[way] &= links.states[way];
            lasts = left[way] != 0;
        }
        end = lasts ? NULL : row;
    }
    links_clear(&links);
    return end;
}

/* The row that ends the fault, or NULL. */
static const struct fault_row *end_of(const struct story *story, const struct fault_row *fault)
{
    if (is_of_links(fault)) {
        return end_of_links(story, fault);
    }
    int32_t opposite = (int32_t)fault_info((enum fault_kind)fault->kind)->opposite;
    for (const struct fault_row *row = fault + 1; row < fault_at(story, story->faults->len); row++) {
        bool undoes = row->kind == opposite && (row->is_end || !fault_is(row->kind, FAULT_OF_THREADS));
        if (row->node == fault->node && (undoes || (row->kind == FAULT_RESTART && stops(fault)))) {
            return row;
        }
    }
    return NULL;
}

static bool lasts_until(const struct story *story, const struct fault_row *fault, int64_t time_ns)
{
    /* A fault of clients takes effect at a later request. */
    bool needs_end = stops(fault) || is_of_links(fault) ||
                     fault_is(fault->kind, FAULT_CLASS_CLOCK | FAULT_OF_CLIENTS) ||
                     fault_info((enum fault_kind)fault->kind)->opposite != FAULT_NONE;
    if (!needs_end || fault->lasts_ns > 0) {
        return fault_runs_out_ns(fault) >= time_ns - STORY_AT_ONCE_NS;
    }
    const struct fault_row *end = end_of(story, fault);
    return end == NULL || end->time_ns >= time_ns;
}

/* ---- what it touches ---- */

typedef bool fault_test(const struct story *story, const struct fault_row *fault, const struct diagram_row *row);

/* It can lose or delay what passes between the row's two nodes. */
static bool hits_way(const struct story *story, const struct fault_row *fault, const struct diagram_row *row)
{
    if (stops(fault)) {
        return fault->node == row->to;
    }
    return (is_of_links(fault) || fault_is(fault->kind, FAULT_CLASS_TRAFFIC | FAULT_OF_CLIENTS)) &&
           (row->is_late || !fault_is(fault->kind, FAULT_ONLY_DELAYS)) &&
           is_between(story->record, fault, row->from, row->to);
}

static bool cuts_way(const struct story *story, const struct fault_row *fault, const struct diagram_row *row)
{
    return fault_is(fault->kind, FAULT_CLASS_CUT) && hits_way(story, fault, row);
}

/* It cuts the row's node off from a drawn node of its own kind. */
static bool cuts_off(const struct story *story, const struct fault_row *fault, const struct diagram_row *row)
{
    for (guint i = 0; fault_is(fault->kind, FAULT_CLASS_CUT) && i < story->slide->columns->len; i++) {
        int32_t other = g_array_index(story->slide->columns, int32_t, i);
        if (story_is_server(story, other) == story_is_server(story, row->from) &&
            is_between(story->record, fault, row->from, other)) {
            return true;
        }
    }
    return false;
}

/* Chaos sets clocks and speeds in most runs and for their whole length, so those touch every row alike. */
static bool hits_machine(const struct story *story, const struct fault_row *fault, const struct diagram_row *row)
{
    (void)story;
    unsigned lasting = fault->origin == ORIGIN_CHAOS ? 0 : FAULT_CLASS_CLOCK | FAULT_CHANGES_PACE;
    return fault->node == row->from && fault_is(fault->kind, FAULT_CLASS_DISK | FAULT_OF_THREADS | lasting);
}

/* A wait may be for any node. */
static bool takes_node_away(const struct story *story, const struct fault_row *fault, const struct diagram_row *row)
{
    return story->waiting >= 0 && row->rank == RANK_HARM && (stops(fault) || fault_is(fault->kind, FAULT_CLASS_CUT));
}

/* The last such fault that is in force at the row, or begins while its message is under way; or NULL. */
static const struct fault_row *in_force(const struct story *story, fault_test *hits, const struct diagram_row *row)
{
    int64_t flight_ns = row->is_lost || row->is_late ? STORY_AT_ONCE_NS : 0;
    for (guint i = story->faults->len, tries = 0; i-- > 0 && tries < TRIES_MAX;) {
        const struct fault_row *fault = fault_at(story, i);
        if (fault->time_ns - flight_ns <= row->time_ns && !fault->is_end && hits(story, fault, row)) {
            if (lasts_until(story, fault, row->time_ns)) {
                return fault;
            }
            tries++;
        }
    }
    return NULL;
}

/* The story has copies of the record's faults.  The loss rate of datagrams lasts throughout, and gets no band. */
static const struct fault_row *among_faults(const struct story *story, const struct fault_row *fault)
{
    for (guint i = 0; fault != NULL && fault->kind != FAULT_DATAGRAMS && i < story->faults->len; i++) {
        if (fault_at(story, i)->seq == fault->seq && fault_at(story, i)->kind == fault->kind) {
            return fault_at(story, i);
        }
    }
    return NULL;
}

static void add_touch(const struct story *story, GArray *touches, const struct diagram_row *row,
                      const struct fault_row *fault, int rank)
{
    if (fault != NULL && fault->time_ns <= story->until_ns && rank > RANK_NEAR) {
        g_array_append_vals(touches, &(struct touch){fault, rank, ABS(fault->time_ns - row->time_ns)}, 1);
    }
}

/* The last change of its configuration before the row's node ended itself, or NULL. */
static const struct fault_row *configure_before_exit(const struct story *story, const struct diagram_row *row)
{
    const struct fault_row *last = NULL, *found = NULL;
    for (guint i = 0; i < story->faults->len && fault_at(story, i)->time_ns <= row->time_ns; i++) {
        const struct fault_row *fault = fault_at(story, i);
        if (fault->node == row->from) {
            last = fault->kind == FAULT_CONFIGURE ? fault : last;
            found = fault->kind == FAULT_EXIT ? last : found;
        }
    }
    return found;
}

static void find_touches(const struct story *story, const struct diagram_row *row, GArray *touches)
{
    int rank = MIN((int)row->rank, RANK_LINK);
    const struct message_row *lost =
        row->is_lost && story->record->steps->len > 0 ? story_message_of(story, row) : NULL;
    if (lost != NULL) {
        add_touch(story, touches, row, among_faults(story, fault_that_lost(story->record, lost)), rank + 1);
    } else if (row->kind == DIAGRAM_NOTE ? row->to >= 0 : row->is_lost || row->is_late) {
        const struct fault_row *cut = in_force(story, cuts_way, row); /* the other kinds may be waiting still */
        add_touch(story, touches, row, cut != NULL ? cut : in_force(story, hits_way, row), rank + 1);
    }
    add_touch(story, touches, row, in_force(story, cuts_off, row), rank - 1);
    add_touch(story, touches, row, in_force(story, hits_machine, row), rank - 1);
    add_touch(story, touches, row, in_force(story, takes_node_away, row), rank - 1);
    add_touch(story, touches, row, configure_before_exit(story, row), rank);
    const struct fault_row *before = NULL, *after = NULL; /* the stops of its node on either side */
    for (guint i = 0; i < story->faults->len && after == NULL && fault_at(story, i)->time_ns < story->until_ns; i++) {
        const struct fault_row *fault = fault_at(story, i);
        if (fault->node == row->from && stops(fault)) {
            *(fault->seq < row->seq ? &before : &after) = fault;
        }
    }
    add_touch(story, touches, row, after, rank);
    if (before != NULL &&
        lasts_until(story, before,
                    (story->waiting < 0 ? MIN(story->from_ns, row->time_ns) : row->time_ns) - STORY_BEFORE_NS)) {
        add_touch(story, touches, row, before, rank - 1);
    }
}

/* A server is missing from its crash until it serves again, so that crash may be long over when the wait begins. */
static void find_absences(const struct story *story, GArray *touches)
{
    const struct finding *finding = story->finding;
    if (finding == NULL ||
        (g_strcmp0(finding->obstacle, "election") != 0 && g_strcmp0(finding->obstacle, "no-quorum") != 0)) {
        return;
    }
    g_autoptr(GArray) absences = g_array_new(FALSE, TRUE, sizeof(struct touch));
    g_array_set_size(absences, story->record->nodes->len);
    struct timeline *timeline = timeline_new(story->record, TIMELINE_NODES);
    timeline_advance(timeline, finding->wait.from_ns);
    for (guint i = 0; i < story->faults->len && fault_at(story, i)->time_ns < finding->wait.until_ns; i++) {
        const struct fault_row *fault = fault_at(story, i);
        if (fault->node < 0 || !fault_ends_process(fault->kind) || !story_is_server(story, fault->node)) {
            continue;
        }
        struct touch *last = &g_array_index(absences, struct touch, fault->node);
        bool is_earlier = fault->time_ns <= finding->wait.from_ns;
        if (is_earlier ? !timeline->nodes[fault->node].serves : last->fault == NULL) {
            *last = (struct touch){fault, RANK_EVIDENCE, ABS(fault->time_ns - finding->wait.from_ns)};
        }
    }
    timeline_free(timeline);
    for (guint i = 0; i < absences->len; i++) {
        const struct touch *touch = &g_array_index(absences, struct touch, i);
        g_array_append_vals(touches, touch, touch->fault != NULL && touch->fault->time_ns <= story->until_ns);
    }
}

/* A node that gives a stale answer has missed something, perhaps long before and without a lost message. */
static void find_what_was_missed(const struct story *story, GArray *touches)
{
    const struct diagram_row *answer = NULL;
    for (guint i = 0; story->finding != NULL && i < story->finding->evidence->len; i++) {
        const struct evidence *evidence = finding_evidence_at(story->finding, i);
        for (guint k = 0; evidence->is_blamed && evidence->part == PART_REQUEST && k < story->slide->rows->len; k++) {
            answer = diagram_row_at(story->slide, k)->rank == RANK_HARM ? diagram_row_at(story->slide, k) : answer;
        }
    }
    for (guint i = 0; answer != NULL && i < story->slide->rows->len; i++) {
        struct diagram_row meanwhile = *diagram_row_at(story->slide, i);
        meanwhile.from = answer->from;
        if (meanwhile.rank == RANK_EVIDENCE && meanwhile.kind != DIAGRAM_BAND && meanwhile.seq < answer->seq) {
            add_touch(story, touches, &meanwhile, in_force(story, cuts_off, &meanwhile), RANK_EVIDENCE);
        }
    }
}

/* ---- drawing ---- */

struct diagram_row *story_keep_fault(struct story *story, const struct fault_row *fault, int rank)
{
    g_autofree char *label = diagram_describe_fault_briefly(story->record, fault);
    /* An inferred restart has the number of the node's first step, and belongs before it. */
    uint64_t seq = fault->detail.length < 0 ? fault->seq - 1 : fault->seq;
    return story_keep(
        story, &(struct diagram_row){DIAGRAM_BAND, fault->time_ns, seq, fault->node, fault->peer, .label = label},
        rank);
}

static void keep_end(struct story *story, const struct fault_row *fault, int rank)
{
    const struct fault_row *end = end_of(story, fault);
    bool is_before_row = false; /* a path of the explorer has many steps at one time */
    for (guint i = 0; end != NULL && i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        is_before_row |= row->time_ns > end->time_ns || (row->time_ns == end->time_ns && row->seq >= end->seq);
    }
    if (is_before_row && end->time_ns <= story->until_ns) {
        story_keep_fault(story, end, rank);
    }
}

/* The highest rank comes first, and of equal ones the nearest to its row. */
static gint compare_touches(gconstpointer a, gconstpointer b)
{
    const struct touch *left = a, *right = b;
    return left->rank != right->rank ? right->rank - left->rank
                                     : (left->apart_ns > right->apart_ns) - (left->apart_ns < right->apart_ns);
}

void story_add_bands(struct story *story)
{
    g_autoptr(GArray) touches = g_array_new(FALSE, FALSE, sizeof(struct touch));
    guint bands = 0;
    for (guint i = 0, count = story->slide->rows->len; i < count; i++) {
        const struct diagram_row row = *diagram_row_at(story->slide, i);
        if (row.kind != DIAGRAM_BAND && row.rank > RANK_NEAR) {
            find_touches(story, &row, touches);
        }
        for (guint k = 0; row.kind == DIAGRAM_BAND && row.is_needed && k < story->faults->len; k++) {
            if (fault_at(story, k)->seq == row.seq) {
                keep_end(story, fault_at(story, k), RANK_LINK);
                bands++;
            }
        }
    }
    find_absences(story, touches);
    find_what_was_missed(story, touches);
    g_array_sort(touches, compare_touches);
    for (guint i = 0; i < touches->len && bands < BANDS_MAX; i++) {
        const struct touch *touch = &g_array_index(touches, struct touch, i);
        guint count = story->slide->rows->len;
        story_keep_fault(story, touch->fault, touch->rank);
        if (story->slide->rows->len > count) {
            keep_end(story, touch->fault, MAX(touch->rank - 1, RANK_DETAIL));
            bands++;
        }
    }
}
