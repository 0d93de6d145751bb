/* The faults that a slide's rows depend on.  Each fault is weighed by what it did to those rows and their nodes. */
#include <string.h>

#include "checker/timeline/links.h"
#include "plots/slide/slide_story.h"
#include "sim/world/fault.h"

#define DRAWN_MAX 4U
#define LISTED_MAX 8U
#define FLIGHT_NS INT64_C(1000000000) /* a fault may lose a message that was sent this long before it */
#define WALL_CLOCK_DIGITS 13U         /* of milliseconds since 1970 */

enum weight {
    WEIGHT_NONE,
    WEIGHT_NEAR,        /* it hit a node of the slide at about that time */
    WEIGHT_POSSIBLE,    /* it is drawn only if no fault weighs more */
    WEIGHT_MEANWHILE,   /* it hit a node of the evidence between its first and its last piece */
    WEIGHT_IN_FORCE,    /* it lasts until the violation */
    WEIGHT_INTERRUPTS,  /* it is the last one that took a node's memory or connection before the node's evidence */
    WEIGHT_MEETS_WRITE, /* it hit a node that had a part in a missing write, when that was made or may have been lost */
    WEIGHT_ENDS_LEADER, /* it is the first one that stopped a leader of the slide */
    WEIGHT_HOLDS_UP,    /* it lost or delayed a message of the slide */
};

/* What a fault did to one node, or to the way from one node to another. */
struct hit {
    const struct fault_row *fault;
    const struct fault_row *end; /* the row that ends it, or NULL */
    int32_t node, peer;          /* the peer is -1 for a fault of a node */
    int64_t until_ns;            /* when its effect ends, or RECORD_NEVER */
    enum weight weight;
};

struct weighing {
    struct story *story;
    GArray *nodes; /* int32_t: those whose faults count */
    bool *serves;  /* by node: it is no client, and no user asks it anything */
    GArray *hits;
    guint *open; /* by pair of `nodes` and state of the link: the index of the hit that set it */
};

static const struct fault_row *fault_at(const struct story *story, guint index)
{
    return &g_array_index(story->faults, struct fault_row, index);
}

static bool is_clock(int32_t kind)
{
    return fault_is(kind, FAULT_CLASS_CLOCK);
}

static bool stops(int32_t kind)
{
    return fault_ends_process(kind) || kind == FAULT_PAUSE;
}

/* A wait, a server or a plug-in may suffer from a fault of any node that serves, even from one that is over.  What
 * ZooKeeper's clients saw is explained by the nodes and the time of their operations. */
static bool looks_back(const struct story *story)
{
    return story->waiting >= 0 || story->is_about_servers || story->harmed < 0 || story_is_about_peers(story);
}

/* ---- who was hit ------------------------------------------------------------------------------------------------- */

static void choose_nodes(struct weighing *weighing)
{
    const struct story *story = weighing->story;
    const struct record *record = story->record;
    g_autofree bool *is_drawn = g_new0(bool, record->nodes->len + 1);
    memset(weighing->serves, true, record->nodes->len);
    for (guint i = 0; i < record->operations->len; i++) {
        weighing->serves[g_array_index(record->operations, struct operation_row, i).client] = false;
    }
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        if (row->kind == DIAGRAM_ARROW || (row->kind == DIAGRAM_NOTE && row->rank > RANK_NEAR)) {
            is_drawn[row->from] = true;
            is_drawn[row->kind == DIAGRAM_ARROW ? row->to : row->from] = true;
        }
    }

    for (int32_t node = 0; node < (int32_t)record->nodes->len; node++) {
        if (is_drawn[node] || (looks_back(story) && weighing->serves[node])) {
            g_array_append_val(weighing->nodes, node);
        }
    }
}

static void end_hit(struct hit *hit, const struct fault_row *end)
{
    hit->end = end;
    hit->until_ns = end->time_ns;
}

static void add_hit(struct weighing *weighing, const struct fault_row *fault, bool lasts, int32_t node, int32_t peer)
{
    int64_t until_ns = lasts ? RECORD_NEVER : fault_runs_out_ns(fault);
    g_array_append_vals(weighing->hits, &(struct hit){fault, NULL, node, peer, until_ns, WEIGHT_NONE}, 1);
}

/* Compares one way before and after a fault of links. */
static void follow_way(struct weighing *weighing, const struct fault_row *fault, guint pair, unsigned state)
{
    guint count = weighing->nodes->len;
    for (guint bit = 0; bit < LINK_STATE_COUNT; bit++) {
        guint *open = &weighing->open[pair * LINK_STATE_COUNT + bit];
        if ((state >> bit & 1U) != 0 && *open == 0) {
            add_hit(weighing, fault, true, g_array_index(weighing->nodes, int32_t, pair / count),
                    g_array_index(weighing->nodes, int32_t, pair % count));
            *open = weighing->hits->len;
        } else if ((state >> bit & 1U) == 0 && *open != 0) {
            end_hit(&g_array_index(weighing->hits, struct hit, *open - 1), fault);
            *open = 0;
        }
    }
}

static void follow_network(struct weighing *weighing, struct links *links, const struct fault_row *fault)
{
    guint count = weighing->nodes->len;
    bool lasts = links_apply(links, fault) != 0;
    for (guint pair = 0; pair < count * count; pair++) {
        int32_t from = g_array_index(weighing->nodes, int32_t, pair / count);
        int32_t to = g_array_index(weighing->nodes, int32_t, pair % count);
        if (lasts) {
            follow_way(weighing, fault, pair, links_state(links, (guint)from, (guint)to));
        } else if (from != to && fault_is_between(links->record, fault, from, to)) {
            add_hit(weighing, fault, false, from, to);
        }
    }
}

static bool ends(const struct fault_row *fault, int32_t kind)
{
    return (fault->kind == FAULT_RESTART && stops(kind)) ||
           fault->kind == (int32_t)fault_info((enum fault_kind)kind)->opposite ||
           (fault->kind == kind && is_clock(kind));
}

/* `lasting` has the indexes of the node's hits that have not ended. */
static void follow_node(struct weighing *weighing, const struct fault_row *fault, GArray *lasting)
{
    for (guint i = lasting->len; i-- > 0;) {
        struct hit *hit = &g_array_index(weighing->hits, struct hit, g_array_index(lasting, guint, i));
        if (hit->node == fault->node && ends(fault, hit->fault->kind)) {
            end_hit(hit, fault);
            g_array_remove_index_fast(lasting, i);
        }
    }
    bool lasts =
        stops(fault->kind) || is_clock(fault->kind) ||
        (fault_info((enum fault_kind)fault->kind)->opposite != FAULT_NONE && !fault_replaces_disk(fault->kind));
    for (guint i = 0; i < weighing->nodes->len && !fault->is_end; i++) {
        if (g_array_index(weighing->nodes, int32_t, i) == fault->node) {
            g_array_append_vals(lasting, &weighing->hits->len, lasts ? 1 : 0);
            add_hit(weighing, fault, lasts, fault->node, -1);
        }
    }
}

static void find_hits(struct weighing *weighing)
{
    const struct story *story = weighing->story;
    g_autoptr(GArray) lasting = g_array_new(FALSE, FALSE, sizeof(guint));
    struct links links;
    links_init(&links, story->record);
    uint64_t last_act = story->harmed < 0 ? UINT64_MAX : 0;
    for (guint node = 0; node < story->record->nodes->len; node++) {
        last_act = MAX(last_act, story->last_act[node]);
    }
    for (guint i = 0; i < story->faults->len && fault_at(story, i)->time_ns <= story->until_ns &&
                      fault_at(story, i)->seq <= last_act;
         i++) {
        const struct fault_row *fault = fault_at(story, i);
        bool is_of_node =
            fault->kind != FAULT_ISOLATE && fault_info((enum fault_kind)fault->kind)->targets == FAULT_TARGETS_NODES;
        if (is_of_node) {
            follow_node(weighing, fault, lasting);
        } else {
            follow_network(weighing, &links, fault);
        }
    }
    links_clear(&links);
}

/* ---- what it weighs ---------------------------------------------------------------------------------------------- */

static bool is_in_force(const struct story *story, const struct hit *hit)
{
    return hit->until_ns > story->until_ns;
}

static bool holds_up(const struct hit *hit, const struct diagram_row *row)
{
    int32_t kind = hit->fault->kind;
    bool is_on_way =
        hit->peer >= 0 ? row->from == hit->node && row->to == hit->peer : row->to == hit->node && stops(kind);
    const struct fault_row *last = hit->until_ns == hit->fault->time_ns && hit->end == NULL ? hit->fault : hit->end;
    bool has_ended = last != NULL && last->seq < row->seq;
    if (row->kind != DIAGRAM_ARROW || !is_on_way || has_ended) {
        return false;
    }
    bool only_delays = kind == FAULT_SLOW_LINK || kind == FAULT_LOSS || kind == FAULT_DELAY;
    bool only_breaks = kind == FAULT_RESET || kind == FAULT_FLAKY || kind == FAULT_TORN_BATCH;
    return row->is_lost ? !only_delays && hit->fault->time_ns <= row->time_ns + FLIGHT_NS
                        : row->is_late && !only_breaks && hit->fault->seq < row->arrives;
}

static bool stops_between(const struct story *story, int32_t node, uint64_t after, uint64_t before)
{
    guint low = 0, high = story->faults->len;
    while (low < high) {
        guint middle = low + (high - low) / 2;
        if (fault_at(story, middle)->seq <= after) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (guint i = low; i < story->faults->len && fault_at(story, i)->seq < before; i++) {
        if (fault_at(story, i)->node == node && stops(fault_at(story, i)->kind)) {
            return true;
        }
    }
    return false;
}

/* A leader's end matters only if it came before the next leader of the slide. */
static bool ends_leader(const struct story *story, const struct hit *hit)
{
    const struct diagram_row *last = NULL;
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        if (row->is_turn && row->kind == DIAGRAM_NOTE && row->rank > RANK_DETAIL && row->seq < hit->fault->seq &&
            (last == NULL || row->seq > last->seq)) {
            last = row;
        }
    }
    return last != NULL && last->from == hit->node && !stops_between(story, hit->node, last->seq, hit->fault->seq);
}

static bool carries_wall_time(const struct diagram_row *row)
{
    for (const char *at = row->has_fields ? strchr(row->detail, '=') : NULL; at != NULL; at = strchr(at + 1, '=')) {
        if (strspn(at + 1, "0123456789") == WALL_CLOCK_DIGITS) {
            return true;
        }
    }
    return false;
}

/* Chaos sets every clock wrong in many runs, and few protocols notice.  So a clock counts if a line of the scenario
 * sets it, if the slide's messages carry its time, or if it drifts under a rule about leases. */
static enum weight weigh_clock(const struct story *story, const struct hit *hit)
{
    const char *rule = story->finding->rule;
    bool is_drift = hit->fault->kind == FAULT_CLOCK_DRIFT;
    bool is_used = is_drift && rule != NULL && strstr(rule, " excludes ") != NULL;
    for (guint i = 0; i < story->slide->rows->len && !is_drift; i++) {
        is_used |=
            diagram_row_at(story->slide, i)->from == hit->node && carries_wall_time(diagram_row_at(story->slide, i));
    }
    return hit->fault->origin == ORIGIN_SCENARIO ? WEIGHT_MEANWHILE : is_used ? WEIGHT_POSSIBLE : WEIGHT_NONE;
}

static enum weight weigh_node(const struct story *story, const struct hit *hit)
{
    uint64_t act = story->last_act[hit->node];
    bool is_sender = false;
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        is_sender |= row->from == hit->node && !row->is_turn &&
                     row->rank >= (row->seq < hit->fault->seq ? RANK_LINK : RANK_CONTEXT);
    }
    enum weight lasting = is_sender || story->waiting >= 0 ? WEIGHT_IN_FORCE : WEIGHT_POSSIBLE;
    if (!stops(hit->fault->kind)) {
        return !looks_back(story)        ? WEIGHT_NEAR
               : is_in_force(story, hit) ? lasting
               : act > hit->fault->seq   ? WEIGHT_MEANWHILE
                                         : WEIGHT_NEAR;
    }
    if (ends_leader(story, hit)) {
        return WEIGHT_ENDS_LEADER;
    }
    if (act > hit->fault->seq) {
        return stops_between(story, hit->node, hit->fault->seq, act) ? WEIGHT_POSSIBLE : WEIGHT_INTERRUPTS;
    }
    return is_in_force(story, hit) ? lasting : WEIGHT_POSSIBLE;
}

static enum weight weigh_way(const struct weighing *weighing, const struct hit *hit)
{
    const struct story *story = weighing->story;
    bool is_used_before = false;
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        is_used_before |= row->kind == DIAGRAM_ARROW && row->from == hit->node && row->to == hit->peer &&
                          (row->rank >= RANK_LINK || row->rank == RANK_NEAR) && row->seq < hit->fault->seq;
    }
    int32_t kind = hit->fault->kind;
    bool cuts = fault_is(kind, FAULT_CLASS_CUT);
    bool is_among_servers = weighing->serves[hit->node] && weighing->serves[hit->peer];
    bool is_involved = story->last_act[hit->node] != 0 || story->last_act[hit->peer] != 0;
    bool keeps_waiting =
        story->waiting >= 0 && weighing->serves[hit->peer] && (is_among_servers || hit->node == story->waiting);
    if (is_used_before && story->sessions[hit->node] != 0 && !story->is_about_servers &&
        (cuts || kind == FAULT_RESET)) {
        return WEIGHT_INTERRUPTS;
    }
    /* What ZooKeeper's clients saw depends on a cut only if it held up a message, which not every history can tell. */
    bool may_matter =
        story->is_about_servers || !story_is_server(story, hit->node) || story->record->messages->len == 0;
    if (cuts && (is_used_before || keeps_waiting || (is_among_servers && is_involved && may_matter))) {
        return is_in_force(story, hit) ? WEIGHT_IN_FORCE : WEIGHT_MEANWHILE;
    }
    return is_among_servers || keeps_waiting ? WEIGHT_POSSIBLE : is_used_before ? WEIGHT_NEAR : WEIGHT_NONE;
}

static guint count_causes(const struct story *story)
{
    guint causes = 0;
    for (guint i = 0; i < story->slide->rows->len; i++) {
        causes += diagram_row_at(story->slide, i)->rank == RANK_CAUSE;
    }
    return causes;
}

/* A holder loses a write when its process first ends afterwards.  A rival was paused while the write was made. */
static bool meets_write(const struct story *story, const struct hit *hit)
{
    if (hit->peer >= 0 || story->parts[hit->node] == NO_PART_IN_WRITE) {
        return false;
    }
    const struct operation_row *write = story->write;
    if (hit->fault->seq < write->returned_seq) {
        return hit->until_ns >= write->returned_ns && !is_clock(hit->fault->kind) && hit->fault->kind != FAULT_SLOW_CPU;
    }
    return story->parts[hit->node] == HOLDS_WRITE && fault_ends_process(hit->fault->kind) &&
           !stops_between(story, hit->node, write->returned_seq, hit->fault->seq);
}

/* A message is lost only once: by the first of several faults of one kind. */
static bool was_lost_before(const struct weighing *weighing, const struct hit *hit, const struct diagram_row *row)
{
    for (const struct hit *other = &g_array_index(weighing->hits, struct hit, 0); row->is_lost && other < hit;
         other++) {
        if (other->fault->kind == hit->fault->kind && other->fault->time_ns < hit->fault->time_ns &&
            holds_up(other, row)) {
            return true;
        }
    }
    return false;
}

static enum weight weigh_by_rows(const struct weighing *weighing, const struct hit *hit)
{
    const struct story *story = weighing->story;
    if (is_clock(hit->fault->kind)) {
        return hit->until_ns < story->from_ns ? WEIGHT_NONE : weigh_clock(story, hit);
    }
    for (guint i = 0; i < story->slide->rows->len; i++) {
        const struct diagram_row *row = diagram_row_at(story->slide, i);
        if (holds_up(hit, row) && !was_lost_before(weighing, hit, row)) {
            return row->rank > RANK_DETAIL ? WEIGHT_HOLDS_UP : WEIGHT_MEANWHILE;
        }
    }
    if (hit->until_ns < story->from_ns - STORY_BEFORE_NS && story->waiting < 0) {
        return WEIGHT_NONE;
    }
    enum weight weight = hit->peer < 0 ? weigh_node(story, hit) : weigh_way(weighing, hit);
    if (hit->until_ns < story->from_ns && story->zxids->len > 0 && story->waiting < 0) {
        /* It was over before the transaction began, so it matters only if a server then took a wrong step. */
        return MIN(weight, count_causes(story) > 0 ? WEIGHT_POSSIBLE : WEIGHT_NEAR);
    }
    bool has_lost_memory = weight == WEIGHT_INTERRUPTS && fault_ends_process(hit->fault->kind) && looks_back(story);
    weight = hit->until_ns < story->from_ns && !has_lost_memory ? MIN(weight, WEIGHT_POSSIBLE) : weight;
    return weight == WEIGHT_POSSIBLE && !looks_back(story) ? WEIGHT_NEAR : weight;
}

static enum weight weigh(const struct weighing *weighing, const struct hit *hit)
{
    const struct story *story = weighing->story;
    if (story->missed_seq != 0 && hit->fault->seq > story->missed_seq) {
        return WEIGHT_NONE; /* the write was missing already */
    }
    enum weight weight = weigh_by_rows(weighing, hit);
    if (meets_write(story, hit)) {
        return MAX(weight, WEIGHT_MEETS_WRITE);
    }
    return story->missed_seq != 0 && weight < WEIGHT_HOLDS_UP ? MIN(weight, WEIGHT_POSSIBLE) : weight;
}

/* ---- the choice -------------------------------------------------------------------------------------------------- */

/* The heaviest comes first, and of equal ones the latest. */
static gint compare_hits(gconstpointer a, gconstpointer b)
{
    const struct hit *left = a, *right = b;
    if (left->weight != right->weight) {
        return left->weight > right->weight ? -1 : 1;
    }
    return (left->fault->seq < right->fault->seq) - (left->fault->seq > right->fault->seq);
}

/* Returns whether the slide lacked it. */
static bool keep_fault(struct story *story, const struct fault_row *fault, enum diagram_rank rank, bool is_suspect)
{
    g_autofree char *label = diagram_describe_fault_briefly(story->record, fault);
    guint count = story->slide->rows->len;
    struct diagram_row row = {DIAGRAM_BAND,   fault->time_ns,           fault->seq,  fault->node, fault->peer,
                              .label = label, .is_suspect = is_suspect, .rank = rank};
    /* An inferred restart has the number of the node's first step, and belongs before it. */
    if (fault->detail.length < 0) {
        row.seq--;
        row.from = -1;
    }
    story_keep(story, &row);
    return story->slide->rows->len > count;
}

/* Where the servers' own steps explain the violation twice over, one fault tells how they came to them. */
static guint room_for_faults(const struct story *story)
{
    guint causes = count_causes(story);
    return causes > 1 ? 1 : DRAWN_MAX - causes;
}

/* The weights only order the faults.  They cannot show that another one, which may have mattered, did not. */
static bool has_rival(const struct weighing *weighing, const struct hit *chosen)
{
    for (guint i = 0; i < weighing->hits->len; i++) {
        const struct hit *hit = &g_array_index(weighing->hits, struct hit, i);
        if (hit->weight >= WEIGHT_POSSIBLE && hit->fault->time_ns != chosen->fault->time_ns) {
            return true;
        }
    }
    return false;
}

static void keep_heaviest(struct weighing *weighing)
{
    guint count = 0, room = room_for_faults(weighing->story);
    for (guint i = 0; i < weighing->hits->len && count < LISTED_MAX; i++) {
        const struct hit *hit = &g_array_index(weighing->hits, struct hit, i);
        bool is_drawn = hit->weight > WEIGHT_POSSIBLE ? count < room : hit->weight == WEIGHT_POSSIBLE && count == 0;
        bool is_near = hit->until_ns >= weighing->story->until_ns - STORY_BEFORE_NS || hit->weight > WEIGHT_POSSIBLE;
        if (hit->weight == WEIGHT_NONE || (!is_drawn && !is_near)) {
            continue;
        }
        enum diagram_rank rank = !is_drawn                        ? RANK_NEAR
                                 : hit->weight == WEIGHT_POSSIBLE ? RANK_CONTEXT
                                 : count == 0                     ? RANK_CAUSE
                                 : hit->weight >= WEIGHT_IN_FORCE ? RANK_LINK
                                                                  : RANK_CONTEXT;
        bool is_guess = rank == RANK_CAUSE && (hit->weight == WEIGHT_MEETS_WRITE || has_rival(weighing, hit));
        if (keep_fault(weighing->story, hit->fault, rank, is_guess)) {
            count++;
            if (is_drawn && hit->end != NULL) {
                keep_fault(weighing->story, hit->end, RANK_DETAIL, false);
            }
        }
    }
}

void story_add_faults(struct story *story)
{
    struct weighing weighing = {story, g_array_new(FALSE, FALSE, sizeof(int32_t)),
                                g_new(bool, story->record->nodes->len + 1),
                                g_array_new(FALSE, FALSE, sizeof(struct hit)), NULL};
    choose_nodes(&weighing);
    weighing.open = g_new0(guint, (gsize)weighing.nodes->len * weighing.nodes->len * LINK_STATE_COUNT + 1);
    find_hits(&weighing);
    for (guint i = 0; i < weighing.hits->len; i++) {
        struct hit *hit = &g_array_index(weighing.hits, struct hit, i);
        hit->weight = weigh(&weighing, hit);
    }
    g_array_sort(weighing.hits, compare_hits);
    keep_heaviest(&weighing);
    g_array_free(weighing.nodes, TRUE);
    g_array_free(weighing.hits, TRUE);
    g_free(weighing.serves);
    g_free(weighing.open);
}
