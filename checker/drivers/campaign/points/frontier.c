#include "checker/drivers/campaign/points/frontier.h"

#include <inttypes.h>

#include "checker/drivers/campaign/points/victims.h"
#include "protocol/base/ensure.h"
#include "protocol/base/hash.h"
#include "protocol/wire/op.h"
#include "sim/base/text/number_table.h"
#include "sim/record/program_facts.h"

/* These let an operation fail while its node lives on, and may repeat it. */
#define FAILING (FAULT_HITS_REQUEST | FAULT_FAILS_DISK)

/* A priority is a number with these fields, and the class above them.  It fits into any pointer. */
#define DEPTH_SHIFT 16
#define RANK_SHIFT 8
#define CLASS_SHIFT 28
#define RANK_MAX ((1U << (DEPTH_SHIFT - RANK_SHIFT)) - 1)
#define DEPTH_MAX ((1U << (CLASS_SHIFT - DEPTH_SHIFT)) - 1)

#define PATHS_OF_TURN 6U /* So many first visits run for each variant at a request. */
#define SEEDS_OF_TURN 6U /* So many placements of the clients join in with each turn. */
#define EARLY_VISITS 3U  /* So many of a client's requests of one kind are different situations. */
#define EARLY_PHASES 8U  /* the same for the pauses between requests */

/* Far more than can ever run.  Further ones are only counted. */
#define REPEATED_PATHS_MAX 2000000U
#define VARIANTS_OF_RUN_MAX 20000U /* Its later points get none. */

struct frontier {
    const struct point_plan *plan;
    GTree *waiting;                 /* has a GQueue of paths for each priority */
    GPtrArray *taken;               /* owns the other paths */
    GPtrArray *lists;               /* owns their points */
    GHashTable *counts;             /* of places, faults and their pairs */
    GHashTable *victims;            /* has an array of them for each layout */
    uint64_t dealt, dealt_variants; /* first faults, among all shards */
    guint placements;               /* counts the seeds that have placed the clients in a new way */
    uint64_t kept, taken_of[PATH_REPEATED + 1];
};

static gint compare_priorities(gconstpointer one, gconstpointer other, gpointer unused)
{
    (void)unused;
    return (GPOINTER_TO_SIZE(one) > GPOINTER_TO_SIZE(other)) - (GPOINTER_TO_SIZE(one) < GPOINTER_TO_SIZE(other));
}

static void free_paths(gpointer paths)
{
    g_queue_free_full(paths, g_free);
}

struct frontier *frontier_new(const struct point_plan *plan)
{
    struct frontier *frontier = g_new(struct frontier, 1);
    *frontier = (struct frontier){.plan = plan,
                                  .waiting = g_tree_new_full(compare_priorities, NULL, NULL, free_paths),
                                  .taken = g_ptr_array_new_with_free_func(g_free),
                                  .lists = g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref),
                                  .counts = number_table_new(NULL),
                                  .victims = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_array_unref)};
    return frontier;
}

void frontier_free(struct frontier *frontier)
{
    g_tree_unref(frontier->waiting);
    g_ptr_array_unref(frontier->taken);
    g_ptr_array_unref(frontier->lists);
    g_hash_table_unref(frontier->counts);
    g_hash_table_unref(frontier->victims);
    g_free(frontier);
}

/* ---- paths ---- */

static unsigned count_faults(const struct point_path *path, uint64_t kinds)
{
    return path->before == NULL ? 0 : ((FAULT_BIT(path->kind) & kinds) != 0) + count_faults(path->before, kinds);
}

static bool is_within(unsigned count, uint8_t budget)
{
    return budget == BUDGET_UNLIMITED || count <= budget;
}

uint64_t point_path_kinds_left(const struct point_path *path, const struct point_plan *plan)
{
    uint64_t kinds = 0;
    for (size_t i = 0; i < POINT_FAULT_COUNT && (plan->depth == 0 || path->depth < plan->depth); i++) {
        uint64_t bit = FAULT_BIT(point_faults[i]);
        kinds |= is_within(count_faults(path, bit) + 1, plan->budgets[point_faults[i]]) ? bit : 0;
    }
    return kinds;
}

struct point point_path_timing(const struct point_path *path)
{
    struct point point = path->at->point;
    if (path->variant != NULL && path->hits_clients == point_is_of_server(&point)) {
        point.type = path->hits_clients ? POINT_REQUEST : POINT_MESSAGE;
        point.timeout_ns = point.other_timeout_ns;
    }
    return point;
}

/* A fault strikes when the step is over, so a step that receives a message and sends two has three points, but one
 * run.  That does not hold for a fault that depends on the point's peer, request or disk operation.  And the place of a
 * path decides which longer ones it leads to. */
char *point_path_run_key(const struct point_path *path, const struct point_plan *plan)
{
    if (!plan->is_of_own_nodes || path->depth == 0 || !point_is_of_server(&path->at->point) ||
        fault_info(path->kind)->targets == FAULT_TARGETS_PAIR || fault_is((int32_t)path->kind, FAILING) ||
        point_path_kinds_left(path, plan) != 0) {
        return NULL;
    }
    const struct point *point = &path->at->point;
    return g_strdup_printf("%p %" PRIu64 " %" PRIu64 " %s %d %d %d %s", (const void *)path->before, point->at,
                           point->step, path->at->node, (int)path->kind, path->lasts, path->stays_down,
                           path->variant == NULL ? "" : path->variant);
}

static bool has_no_end(const struct point_path *path, const struct point_plan *plan)
{
    unsigned stops = count_faults(path, faults_that_are(FAULT_CLASS_STOP));
    return path->lasts || (fault_ends_process((int32_t)path->kind) &&
                           (path->stays_down || (path->variant == NULL && path->at->point.is_of_own_client) ||
                            !is_within(stops, plan->budgets[FAULT_RESTART])));
}

bool point_path_lasts(const struct point_path *path, const struct point_plan *plan)
{
    return path->before != NULL && (has_no_end(path, plan) || point_path_lasts(path->before, plan));
}

void point_path_print(const struct point_path *path, const struct point_plan *plan, bool is_list, GString *out)
{
    if (path->all != NULL) {
        char at[QUANTITY_TEXT_MAX], lasts[QUANTITY_TEXT_MAX];
        quantity_print(QUANTITY_DURATION, (int64_t)(path->at->point.at - path->at->point.at % NS_PER_MS), at);
        quantity_print(QUANTITY_DURATION, (int64_t)point_lasts_ns(&path->at->point, path->kind), lasts);
        g_string_append_printf(out, "%s%s %s%s for %s%s", is_list ? ", at " : "at       ", at,
                               fault_info(path->kind)->name, path->all, lasts, is_list ? "" : "\n");
    } else if (path->before != NULL) {
        point_path_print(path->before, plan, is_list, out);
        struct point timing = point_path_timing(path);
        timing.is_of_own_client = path->variant != NULL ? plan->is_of_own_nodes : timing.is_of_own_client;
        const char *fault = path->variant != NULL ? path->variant : fault_info(path->kind)->name;
        duration_ns lasts_ns = has_no_end(path, plan) ? 0 : point_lasts_ns(&timing, path->kind);
        if (is_list) {
            listed_point_words(g_string_append(out, ", point "), path->at, fault, lasts_ns);
        } else {
            listed_point_print(out, path->at, fault, lasts_ns);
        }
    }
}

char *point_path_lines(const struct point_path *path, const struct point_plan *plan)
{
    GString *lines = g_string_new(NULL);
    point_path_print(path, plan, false, lines);
    return g_string_free(lines, FALSE);
}

/* ---- their order ---- */

static uint64_t key_of(const struct point_path *path)
{
    return path->at == NULL ? 0 : hash_finish(hash_mix((uint64_t)path->at->point.site + path->stays_down, path->kind));
}

static enum path_class class_of(struct frontier *frontier, const struct point_path *path)
{
    const struct point_path *before = path->before;
    bool is_retry = before->is_typical && fault_is((int32_t)path->kind, FAILING) && path->at->point.visit == 1 &&
                    path->at->node == before->at->node && path->at->point.site == before->at->point.site;
    if (number_table_increase(frontier->counts, (int64_t)key_of(path)) == 0) {
        return path->depth == 1 ? PATH_FIRST_VISIT : PATH_NEW_PLACE;
    }
    if (path->depth == 1 && path->at->has_new_result) {
        return PATH_NEW_RESULT;
    }
    return path->is_typical ? PATH_TYPICAL_VISIT : is_retry ? PATH_RETRY : PATH_REPEATED;
}

static void queue(struct frontier *frontier, const struct point_path *path, enum path_class class, gsize depth,
                  gsize rank, size_t fault)
{
    ensure(depth <= DEPTH_MAX && rank <= RANK_MAX);
    gpointer priority =
        GSIZE_TO_POINTER((gsize) class << CLASS_SHIFT | depth << DEPTH_SHIFT | rank << RANK_SHIFT | fault);
    if (g_tree_lookup(frontier->waiting, priority) == NULL) {
        g_tree_insert(frontier->waiting, priority, g_queue_new());
    }
    g_queue_push_tail(g_tree_lookup(frontier->waiting, priority), g_memdup2(path, sizeof *path));
    frontier->kept++;
}

/* Counts the paths with that key.  So many of them share a rank, by which they take turns with other paths. */
static gsize take_turn(struct frontier *frontier, uint64_t key, guint sharing, guint first)
{
    guint turn = first + number_table_increase(frontier->counts, (int64_t)hash_finish(key)) / sharing;
    return MIN(turn, RANK_MAX);
}

/* Each fault comes to all places before the next one does.  Returns whether this search has the path. */
static bool add(struct frontier *frontier, const struct point_path *path, size_t fault)
{
    const struct point_plan *plan = frontier->plan;
    enum path_class class = class_of(frontier, path);
    /* Other shards' first faults count too, so that a shard has its own in the order of the whole search. */
    guint pairs = number_table_increase(frontier->counts,
                                        (int64_t)hash_mix(hash_mix(HASH_START, key_of(path->before)), key_of(path)));
    if ((class == PATH_REPEATED && plan->skips_repeated) ||
        (path->depth == 1 && plan->shards > 1 && frontier->dealt++ % plan->shards != plan->shard - 1)) {
        return false;
    }
    if (class == PATH_REPEATED && frontier->kept >= REPEATED_PATHS_MAX) {
        return true;
    }
    gsize rank = class == PATH_REPEATED                               ? g_bit_storage(pairs + 1)
                 : class == PATH_FIRST_VISIT && plan->is_of_own_nodes ? take_turn(frontier, fault, PATHS_OF_TURN, 0)
                                                                      : 0;
    queue(frontier, path, class, path->depth, rank, fault);
    return true;
}

/* ---- variants ---- */

static bool is_new(struct frontier *frontier, uint64_t key, uint64_t more)
{
    return number_table_increase(frontier->counts, (int64_t)hash_finish(hash_mix(key, more))) == 0;
}

static bool is_request(const struct point *point)
{
    return point->type == POINT_REQUEST && point->opcode != OP_PING && point->opcode != 0;
}

/* Other protocols have no requests that zksim could tell from their messages. */
static bool is_main(const struct point *point)
{
    return is_request(point) || (point->type == POINT_MESSAGE && point->channel != CHANNEL_HEARTBEAT &&
                                 (point->role == LAYOUT_PEER || point->role == LAYOUT_OTHER_CLIENT));
}

static uint64_t mix_text(uint64_t hash, const char *text)
{
    return hash_mix(hash, (uint64_t)fact_text_hash(text == NULL ? "" : text));
}

/* A variant comes early if it hits a request with the clients placed in a new way, and then if it hits new roles.  Last
 * come other servers in the same roles, and later phases.  `phase` counts the requests so far. */
static bool add_variant(struct frontier *frontier, const struct point_path *path, const struct victims *victims,
                        guint phase)
{
    const struct point_plan *plan = frontier->plan;
    const struct point *point = &path->at->point;
    size_t fault = 0;
    while (point_faults[fault] != path->kind) {
        fault++;
    }
    uint64_t key = hash_mix(hash_mix(HASH_START, (uint64_t)point->site), 2U * path->kind + path->lasts);
    uint64_t of_node = hash_mix(mix_text(key, path->at->node), MIN(point->visit, EARLY_VISITS));
    bool is_usual = is_main(point) && !victims->is_unusual;
    if (!plan->is_of_own_nodes) {
        if (!is_usual || !is_new(frontier, key, victims->roles) ||
            (plan->shards > 1 && frontier->dealt_variants++ % plan->shards != plan->shard - 1)) {
            return false;
        }
        queue(frontier, path, PATH_REPEATED, DEPTH_MAX, 0, fault);
        return true;
    }
    if (path->depth > 1) {
        of_node = mix_text(hash_mix(of_node, key_of(path->before)), path->before->variant);
    }
    bool is_placed_anew = is_main(point) && is_new(frontier, of_node, victims->placement);
    if (path->depth > 1 || point->kinds == 0) { /* a further fault, or a further seed */
        if (!is_usual || !is_placed_anew) {
            return false;
        }
    }
    bool is_idle = point->type == POINT_REQUEST ? !is_request(point) : g_str_has_prefix(point->place, "sending PING");
    bool has_new_roles = path->depth == 1 && (!victims->is_unusual || is_main(point)) &&
                         is_new(frontier, hash_mix(key, is_idle ? 1 + MIN(phase, EARLY_PHASES) : 0), victims->roles);
    bool is_other = is_new(frontier, hash_mix(mix_text(of_node, path->variant), victims->placement), phase);
    if (path->depth == 1 && is_usual && is_placed_anew) {
        uint64_t of_point = hash_mix(hash_mix(of_node, path->seed), point->at);
        frontier->placements += is_new(frontier, HASH_START, path->seed);
        guint first = g_bit_storage(phase) + frontier->placements / SEEDS_OF_TURN;
        queue(frontier, path, PATH_FIRST_VISIT, 1, take_turn(frontier, of_point, 1, first), fault);
    } else if (path->depth == 1 && (has_new_roles || is_placed_anew)) {
        queue(frontier, path, PATH_NEW_ROLES, 1, victims->is_unusual ? 2 : !is_idle && !is_main(point), fault);
    } else if (!is_other || (victims->is_unusual && !is_idle && !is_main(point))) {
        return false;
    } else if (frontier->kept <
               REPEATED_PATHS_MAX) { /* with the paths of two faults, which would never run otherwise */
        guint earlier = number_table_increase(frontier->counts, (int64_t)hash_finish(key));
        queue(frontier, path, PATH_REPEATED, MAX(path->depth, 2), g_bit_storage(earlier + 1), fault);
    }
    return true;
}

/* Unless the plan says whether crashed nodes restart, both are tried.  A client of ZooKeeper never does. */
static uint64_t add_victims(struct frontier *frontier, struct point_path next, const struct victims *victims,
                            guint phase)
{
    const struct point_plan *plan = frontier->plan;
    bool ends = fault_ends_process((int32_t)victims->kind);
    bool must_last = ends && (next.stays_down || plan->budgets[FAULT_RESTART] == 0 || victims->never_restart);
    bool may_last = plan->is_of_own_nodes && !plan->words->ends_faults &&
                    fault_info(victims->kind)->opposite != FAULT_NONE &&
                    (!ends || plan->budgets[FAULT_RESTART] == BUDGET_UNLIMITED);
    bool is_plain = victims->only == next.at->node && (next.at->point.kinds & FAULT_BIT(victims->kind)) != 0;
    next.kind = victims->kind;
    next.variant = victims->fault;
    next.hits_clients = victims->are_clients;
    next.lasts = must_last;
    uint64_t added = !is_plain && add_variant(frontier, &next, victims, phase);
    next.lasts = true;
    return added + (may_last && !must_last && add_variant(frontier, &next, victims, phase));
}

/* No line `lose-request` or `lose-answer` hits a sync or a refused write, but a reset does the same. */
static bool add_loss(struct frontier *frontier, struct point_path next, uint64_t left, guint phase)
{
    const struct point *point = &next.at->point;
    bool is_answer = g_str_equal(point->place, PLACE_OF_ANSWERS);
    next.kind = is_answer ? FAULT_LOSE_ANSWER : FAULT_LOSE_REQUEST;
    next.variant = g_intern_static_string(fault_info(FAULT_RESET)->name);
    bool suits = is_answer ? point_plan_aims_at(frontier->plan, EXPLORE_CLIENTS, LAYOUT_OWN_CLIENT)
                           : is_request(point) && point->kinds != 0 && (point->kinds & FAULT_BIT(next.kind)) == 0 &&
                                 point_plan_aims_at(frontier->plan, next.at->node, point->role);
    return suits && frontier->plan->is_of_own_nodes && (left & FAULT_BIT(next.kind)) != 0 &&
           add_variant(frontier, &next, &(struct victims){.roles = point->visit}, phase);
}

static uint64_t add_variants(struct frontier *frontier, const struct point_path *path, const GArray *points)
{
    const struct point_plan *plan = frontier->plan;
    uint64_t added = 0, left = point_path_kinds_left(path, plan);
    bool has_variants = plan->words != NULL && !plan->has_defaults && (plan->is_of_own_nodes || path->depth == 0);
    for (guint i = 0, phase = 0; i < points->len && has_variants && left != 0 && added < VARIANTS_OF_RUN_MAX; i++) {
        const struct listed_point *at = listed_point_at(points, i);
        const struct point_path next = {path, at, .depth = path->depth + 1, .stays_down = plan->has_no_restarts,
                                        .seed = path->seed};
        phase += is_request(&at->point);
        if (!point_plan_covers(plan, &at->point) || (path->depth > 0 && !is_main(&at->point))) {
            continue;
        }
        gpointer layout = GSIZE_TO_POINTER((uintptr_t)at->point.layout);
        if (!g_hash_table_contains(frontier->victims, layout)) {
            g_hash_table_insert(frontier->victims, layout, victims_list(plan, at->point.layout));
        }
        const GArray *all = g_hash_table_lookup(frontier->victims, layout);
        for (guint k = 0; k < all->len; k++) {
            const struct victims *victims = &g_array_index(all, struct victims, k);
            added += (left & FAULT_BIT(victims->kind)) != 0 ? add_victims(frontier, next, victims, phase) : 0;
        }
        added += add_loss(frontier, next, left, phase);
    }
    return added;
}

/* ---- classic faults ---- */

/* A program has settled after a fifth of its points' time, and a fault in the second half may be healed too soon.  A
 * new holder has all its work ahead, and one that pings has some.  A lost answer matters most to a write. */
static unsigned classic_merit(const GArray *points, const struct point *point, enum fault_kind kind)
{
    instant_ns first = listed_point_at(points, 0)->point.at;
    duration_ns span = listed_point_at(points, points->len - 1)->point.at - first;
    bool is_timely = point->at - first >= span / 5 && point->at - first <= span / 2;
    bool suits = kind == FAULT_LOSE_ANSWER ? opcode_is_update(point->opcode) : point->opcode == OP_PING;
    bool is_new = g_str_equal(point->place, PLACE_OF_ROLES);
    bool is_possible = point->type == POINT_REQUEST && (point->kinds & FAULT_BIT(kind)) != 0;
    return is_possible ? 1U + suits + is_new + 4U * point->is_of_holder + 8U * is_timely : 0;
}

static uint64_t add_classics(struct frontier *frontier, const struct point_path *root, const GArray *points,
                             size_t fault)
{
    enum fault_kind kind = classic_faults[fault];
    g_autoptr(GHashTable) served = g_hash_table_new(NULL, NULL);
    g_autoptr(GString) names = g_string_new(NULL);
    for (struct point_path all = {0};;) {
        struct point_path best = {root, .kind = kind, .depth = 1, .seed = root->seed};
        for (guint i = 0, most = 0; i < points->len; i++) {
            const struct listed_point *at = listed_point_at(points, i);
            unsigned merit = g_hash_table_contains(served, at->node) ? 0 : classic_merit(points, &at->point, kind);
            best.at = merit > most ? at : best.at;
            most = MAX(most, merit);
        }
        if (best.at == NULL) {
            bool cuts_all = kind == FAULT_ISOLATE && g_hash_table_size(served) > 1;
            if (cuts_all) {
                all.all = g_intern_string(names->str);
                queue(frontier, &all, PATH_CLASSIC, 1, 0, CLASSIC_FAULT_COUNT);
            }
            return g_hash_table_size(served) + cuts_all;
        }
        all = all.at == NULL ? best : all;
        g_string_append_printf(names, " %s", best.at->node);
        queue(frontier, &best, PATH_CLASSIC, 1, g_hash_table_size(served), fault);
        g_hash_table_add(served, GSIZE_TO_POINTER((uintptr_t)best.at->node));
    }
}

uint64_t frontier_extend(struct frontier *frontier, const struct point_path *path, GArray *points)
{
    g_autoptr(GHashTable) visits = number_table_new(NULL);
    g_autoptr(GHashTable) so_far = number_table_new(NULL);
    for (guint i = 0; i < points->len; i++) {
        number_table_increase(visits, listed_point_at(points, i)->point.site);
    }
    uint64_t added = 0, kept = frontier->kept, left = point_path_kinds_left(path, frontier->plan);
    for (guint i = 0; i < points->len; i++) {
        const struct listed_point *at = listed_point_at(points, i);
        guint all = number_table_count(visits, at->point.site);
        bool is_middle = path->depth == 0 && number_table_increase(so_far, at->point.site) == (all - 1) / 2;
        uint64_t kinds = left & point_plan_kinds_at(frontier->plan, at);
        for (size_t k = 0; k < POINT_FAULT_COUNT; k++) {
            uint64_t bit = FAULT_BIT(point_faults[k]) & kinds;
            const struct point_path next = {path,
                                            at,
                                            point_faults[k],
                                            path->depth + 1,
                                            .is_typical = is_middle && (bit & faults_that_are(FAILING)) != 0,
                                            .stays_down = path->stays_down,
                                            .seed = path->seed};
            added += bit != 0 && add(frontier, &next, k);
        }
    }
    added += add_variants(frontier, path, points);
    for (size_t k = 0; k < CLASSIC_FAULT_COUNT && path->depth == 0; k++) {
        added += (frontier->plan->classic_kinds & FAULT_BIT(classic_faults[k])) != 0
                     ? add_classics(frontier, path, points, k)
                     : 0;
    }
    if (frontier->kept > kept) {
        g_ptr_array_add(frontier->lists, g_array_ref(points));
    }
    return added;
}

GPtrArray *frontier_take(struct frontier *frontier, guint most)
{
    GPtrArray *paths = g_ptr_array_new();
    gsize group = 0;
    for (GTreeNode *first; paths->len < most && (first = g_tree_node_first(frontier->waiting)) != NULL;) {
        gsize priority = GPOINTER_TO_SIZE(g_tree_node_key(first));
        if (paths->len > 0 && priority >> DEPTH_SHIFT != group) {
            break;
        }
        group = priority >> DEPTH_SHIFT;
        struct point_path *path = g_queue_pop_head(g_tree_node_value(first));
        g_ptr_array_add(frontier->taken, path);
        if (frontier->plan->class_most == 0 ||
            frontier->taken_of[priority >> CLASS_SHIFT]++ < frontier->plan->class_most) {
            g_ptr_array_add(paths, path);
        }
        if (g_queue_is_empty(g_tree_node_value(first))) {
            g_tree_remove(frontier->waiting, GSIZE_TO_POINTER(priority));
        }
    }
    return paths;
}

const struct point_path *frontier_draw(struct frontier *frontier, struct random *random)
{
    GTreeNode *node = g_tree_node_first(frontier->waiting);
    if (node == NULL) {
        return NULL;
    }
    for (uint64_t skips = random_below(random, (uint64_t)g_tree_nnodes(frontier->waiting)); skips > 0; skips--) {
        node = g_tree_node_next(node);
    }
    GQueue *paths = g_tree_node_value(node);
    struct point_path *path = g_queue_pop_nth(paths, (guint)random_below(random, paths->length));
    g_ptr_array_add(frontier->taken, path);
    if (g_queue_is_empty(paths)) {
        g_tree_remove(frontier->waiting, g_tree_node_key(node));
    }
    return path;
}
