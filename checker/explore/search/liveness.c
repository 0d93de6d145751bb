#include "checker/explore/search/liveness.h"

#include "checker/explore/search/pending_graph.h"
#include "protocol/base/ensure.h"

/* With reductions, the search has fewer states than the graph. */
#define UNTIMED_LEAST 200000U
#define UNTIMED_PER_STATE 4U
#define TIMED_LEAST 2000U
#define TIMED_LEAST_OF_SITES 50000U /* the steps of an atomic commit are cheap */
#define STATES_PER_TIMED 2U
#define BYTES_PER_VERTEX 512U /* of --memory; its edges and marks lie outside the shared region */
/* The ends of a built-in protocol's paths are judged without the graph, which adds mainly the livelocks.  Unless --fair
 * asks for those, only the first states become roots, and the search keeps its speed. */
#define BUILT_IN_ROOTS 5000U
#define BUILT_IN_ROOM 20000U
#define CONTINUATION_STEPS_LEAST 100000U
#define REPLAYS_MAX 32U         /* that find nothing; each takes as long as a run */
#define FINAL_STATES_MAX 1024U  /* in its place, if they can show that `agree in the end` holds */
#define STEPS_PER_REPLAY 10000U /* of the search's limit */

struct liveness {
    struct shared *shared;
    struct space *space;
    struct progress *progress;
    struct states *states;
    uint32_t *untimed; /* in the region, for a pass that is resumed: see struct pending_graph */
    GArray *obligations;
    uint32_t taken; /* the states of the search below it become roots */
    uint32_t room;  /* for states of the graph */
};

static bool is_of_zookeeper(const struct space *space)
{
    return space_has_servers(space) && !space_has_plugins(space);
}

struct liveness *liveness_new(struct shared *shared, struct space *space, bool must_recover, bool is_fair)
{
    const uint32_t room = (uint32_t)MIN(shared->limit / BYTES_PER_VERTEX, UINT32_MAX / 2);
    const bool is_small = !is_fair && !space_has_plugins(space);
    struct states *states =
        obligations_prepare(space, must_recover) ? states_new(shared, pending_width(space), true) : NULL;
    struct progress *progress = states == NULL ? NULL : progress_new(shared, space, 0);
    bool is_old;
    uint32_t *untimed = progress == NULL ? NULL : shared_make(shared, sizeof *untimed, &is_old);
    if (untimed == NULL) {
        g_clear_pointer(&progress, progress_free);
        return NULL;
    }
    struct liveness *liveness = g_new(struct liveness, 1);
    *liveness = (struct liveness){shared,
                                  space,
                                  progress,
                                  states,
                                  untimed,
                                  g_array_new(FALSE, FALSE, sizeof(struct obligation)),
                                  is_small ? MIN(room, BUILT_IN_ROOTS) : room,
                                  is_small ? MIN(room, BUILT_IN_ROOM) : room};
    return liveness;
}

void liveness_free(struct liveness *liveness)
{
    progress_free(liveness->progress);
    g_array_unref(liveness->obligations);
    g_free(liveness);
}

bool liveness_takes(const struct liveness *liveness, uint32_t state)
{
    return state < liveness->taken;
}

void liveness_hold(struct liveness *liveness, const uint32_t *vector, uint32_t state, GArray *held,
                   struct space_sight *sight)
{
    if (!liveness_takes(liveness, state) && !space_has_plugins(liveness->space)) {
        return;
    }
    g_array_set_size(liveness->obligations, 0);
    obligations_list(liveness->space, vector, liveness->obligations);
    for (guint i = 0; i < liveness->obligations->len; i++) {
        const struct obligation *obligation = &g_array_index(liveness->obligations, struct obligation, i);
        uint32_t pending[SPACE_WIDTH_MAX];
        struct space_sight healing;
        space_sight_clear(&healing);
        healing.overflow = !liveness_takes(liveness, state);
        if (!healing.overflow && pending_begin(liveness->progress, vector, obligation, pending, &healing)) {
            states_hold(liveness->states, held, pending, pending, (struct states_origin){state, PENDING_ROOT});
        }
        sight->exhausted |= healing.exhausted;
        if (!space_has_plugins(liveness->space)) {
            continue;
        }
        if (healing.overflow) {
            space_mark(liveness->space, MARKS_UNDECIDED, MARK(obligation->rule));
        } else if (obligation->rule != OBLIGATION_OF_RECOVERY && obligation->kind != RULE_AGREE) {
            space_mark(liveness->space, MARKS_CHECKED, MARK(obligation->rule));
            space_note_checked(liveness->space, GUARANTEE_RULES);
        }
    }
}

bool liveness_insert_held(struct liveness *liveness, GArray *held)
{
    return states_insert_held(liveness->states, held);
}

void liveness_show(struct liveness *liveness, const uint32_t *vector, const struct lasso *lasso,
                   void (*mark)(void *self), void *self)
{
    uint32_t pending[SPACE_WIDTH_MAX];
    struct space_event events[SPACE_EVENTS_MAX];
    struct space_sight sight = {0};
    bool is_open = pending_begin(liveness->progress, vector, &lasso->obligation, pending, &sight);
    mark(self);
    for (guint i = 0; i <= lasso->numbers->len; i++) {
        ensure(is_open);
        if (i == lasso->loop) {
            mark(self);
        }
        if (i < lasso->numbers->len) {
            const uint32_t number = g_array_index(lasso->numbers, uint32_t, i);
            const uint32_t count = pending_events(liveness->space, pending, events);
            ensure(number < count);
            is_open = pending_apply(liveness->space, pending, &events[number], &sight);
        }
    }
}

/* ---- the pass ---- */

/* Of a component, and of all that it reaches. */
struct outlook {
    bool can_close, reaches_frontier;
    bool is_last;   /* it reaches no other */
    uint32_t first; /* the least of its states that is no random choice */
};

struct pass {
    struct liveness *liveness;
    const struct liveness_order *order;
    struct pending_graph pending;
    struct cycles *cycles;
    struct components components;
    uint32_t *component_of;
    struct outlook *outlooks;
    uint64_t settled;                /* a bit for each rule about which nothing more is to be learnt */
    uint32_t replays[RULES_MAX + 1]; /* of each rule, that found nothing */
    bool reads_everywhere;           /* The replays may be as many as there are final states. */
    bool has_violation;
};

static const struct obligation *obligation_at(const struct pass *pass, uint32_t id)
{
    return pending_graph_obligation(&pass->pending, id);
}

/* A plug-in is judged within its plan.  The ends of a built-in protocol's paths get further timers anyway. */
static uint32_t states_to_judge(const struct pass *pass)
{
    return space_has_plugins(pass->liveness->space) ? pass->pending.untimed : pass->pending.graph.vertices->len;
}

static bool is_unsettled(const struct pass *pass, uint32_t id)
{
    return !pass->has_violation && (pass->settled & MARK(obligation_at(pass, id)->rule)) == 0;
}

static void mark_rule(const struct pass *pass, enum mark_kind kind, uint32_t id)
{
    const uint32_t rule = obligation_at(pass, id)->rule;
    const struct space *space = pass->liveness->space;
    /* What the graph of a built-in protocol leaves open, its ends decide, apart from livelocks.  That of ZooKeeper is
     * always cut, because its numbers grow. */
    const bool is_lacking = kind == MARKS_UNDECIDED && pass->order->is_fair && !is_of_zookeeper(space);
    if (kind == MARKS_BROKEN) {
        space_mark(space, kind, obligation_line_mark(space, rule));
    } else if (space_has_plugins(space) || kind == MARKS_LIVELOCKED || kind == MARKS_COLLIDING || is_lacking) {
        space_mark(space, kind, MARK(rule));
    }
}

static void settle_as(struct pass *pass, enum mark_kind kind, uint32_t id)
{
    mark_rule(pass, kind, id);
    pass->settled |= MARK(obligation_at(pass, id)->rule);
}

/* Adds what the component's successors are known to do by now. */
static void look_ahead(struct pass *pass, guint index)
{
    const struct component component = components_at(&pass->components, index);
    struct outlook *outlook = &pass->outlooks[index];
    *outlook = (struct outlook){.can_close = outlook->can_close, .is_last = true, .first = UINT32_MAX};
    for (uint32_t i = 0; i < component.count; i++) {
        pass->component_of[component.members[i]] = index;
    }
    for (uint32_t i = 0; i < component.count; i++) {
        const uint32_t id = component.members[i];
        outlook->first = graph_is_random_choice(&pass->pending.graph, id) ? outlook->first : MIN(outlook->first, id);
        outlook->reaches_frontier |= pending_graph_is_frontier(&pass->pending, id);
        for (uint32_t k = 0; k < graph_vertex(&pass->pending.graph, id)->degree; k++) {
            const struct edge *edge = graph_edge(&pass->pending.graph, id, k);
            const struct outlook *next =
                edge_has_target(edge) ? &pass->outlooks[pass->component_of[edge->to]] : outlook;
            outlook->can_close |= edge->to == EDGE_CLOSES || next->can_close;
            outlook->reaches_frontier |= next->reaches_frontier;
            outlook->is_last &= next == outlook;
        }
    }
}

/* Lets a replay judge the path to the state, on to `goal` if there is one, and a loop there if the kind has one. */
static enum verdict replay(struct pass *pass, enum lasso_kind kind, uint32_t id, struct component goal)
{
    g_autoptr(GArray) numbers = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    struct states_origin origin = states_origin(pass->pending.states, id);
    for (; origin.event != PENDING_ROOT; origin = states_origin(pass->pending.states, origin.parent)) {
        g_array_prepend_val(numbers, origin.event);
    }
    const uint32_t last = goal.count == 0 ? id : cycles_path_to(pass->cycles, id, goal, numbers);
    const struct lasso lasso = {kind, *obligation_at(pass, id), origin.parent, numbers, numbers->len};
    if (kind == LASSO_TRAP || kind == LASSO_LIVELOCK) {
        cycles_loop(pass->cycles, last, goal, numbers);
    }
    return pass->order->judge(pass->order->self, &lasso);
}

/* Returns whether the replay has closed the obligation in time. */
static bool decide(struct pass *pass, enum lasso_kind kind, uint32_t id, struct component goal)
{
    const uint32_t rule = obligation_at(pass, id)->rule;
    const bool has_no_limit = obligation_at(pass, id)->kind == RULE_AGREE && pass->reads_everywhere;
    if (pass->order->must_stop(pass->order->self)) {
        return false;
    }
    if (pass->replays[rule] == REPLAYS_MAX && !has_no_limit) {
        settle_as(pass, MARKS_UNDECIDED, id);
        return false;
    }
    const enum verdict verdict = replay(pass, kind, id, goal);
    pass->replays[rule] += verdict != VERDICT_VIOLATED;
    if (verdict == VERDICT_VIOLATED && kind == LASSO_LIVELOCK && !pass->order->is_fair) {
        settle_as(pass, MARKS_LIVELOCKED, id);
    } else if (verdict == VERDICT_VIOLATED) {
        settle_as(pass, MARKS_BROKEN, id);
        const uint64_t line = obligation_line_mark(pass->liveness->space, rule);
        pass->has_violation = line == 0 || !space_passes_rule(pass->liveness->space, (uint32_t)__builtin_ctzll(line));
    } else if (verdict == VERDICT_UNKNOWN || kind != LASSO_UNDECIDED) { /* the graph and the replay disagree */
        mark_rule(pass, MARKS_UNDECIDED, id);
    }
    return verdict == VERDICT_HOLDS;
}

/* The nearest component that a doomed state cannot leave again. */
static guint last_component(const struct pass *pass, uint32_t from)
{
    g_autoptr(GArray) queue = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    g_autofree bool *is_seen = g_new0(bool, pass->pending.graph.vertices->len);
    g_array_append_val(queue, from);
    for (guint at = 0;; at++) {
        const uint32_t id = g_array_index(queue, uint32_t, at);
        if (pass->outlooks[pass->component_of[id]].is_last) {
            return pass->component_of[id];
        }
        for (uint32_t k = 0; k < graph_vertex(&pass->pending.graph, id)->degree; k++) {
            const struct edge *edge = graph_edge(&pass->pending.graph, id, k);
            if (edge_has_target(edge) && !is_seen[edge->to]) {
                is_seen[edge->to] = true;
                g_array_append_val(queue, edge->to);
            }
        }
    }
}

static void find_deadlocks_and_traps(struct pass *pass)
{
    for (uint32_t id = 0; id < pass->pending.graph.vertices->len; id++) {
        const struct outlook *outlook = &pass->outlooks[pass->component_of[id]];
        if (outlook->can_close || outlook->reaches_frontier || obligation_at(pass, id)->kind == RULE_AGREE ||
            !is_unsettled(pass, id)) {
            continue;
        }
        if (id >= states_to_judge(pass)) { /* the user may have ruled out those timers on purpose */
            mark_rule(pass, MARKS_STUCK_LATER, id);
        } else {
            const struct component last = components_at(&pass->components, last_component(pass, id));
            decide(pass, component_is_cyclic(&pass->pending.graph, last) ? LASSO_TRAP : LASSO_DEADLOCK, id, last);
        }
    }
}

static bool waits_for_draws(const struct pass *pass, uint32_t id)
{
    struct space_event events[SPACE_EVENTS_MAX];
    return pending_events(pass->liveness->space, states_vector(pass->pending.states, id), events) > 0 &&
           events[0].kind == SPACE_DRAW;
}

static bool is_in_question(const struct pass *pass, uint32_t id)
{
    return id < pass->pending.untimed && !pass->outlooks[pass->component_of[id]].can_close &&
           obligation_at(pass, id)->kind != RULE_AGREE && is_unsettled(pass, id) && !waits_for_draws(pass, id);
}

static bool can_close(const struct pass *pass, uint32_t id, struct space_sight *sight)
{
    return pending_can_close(pass->liveness->progress, states_vector(pass->pending.states, id), sight);
}

/* If a number grows at each step, the last state of a trap is as deep as the search has come.  A few of the earlier
 * states are tried, for a shorter counterexample. */
static uint32_t earlier_in_trap(const struct pass *pass, uint32_t last)
{
    for (uint32_t id = 0; id < last; id += 1 + id / 2) {
        if (is_in_question(pass, id) && obligation_at(pass, id) == obligation_at(pass, last) &&
            !can_close(pass, id, &(struct space_sight){0})) {
            return id;
        }
    }
    return last;
}

/* Returns whether a replay closes the obligation after all. */
static bool decide_trap(struct pass *pass, uint32_t id)
{
    const uint32_t earlier = pass->replays[obligation_at(pass, id)->rule] == 0 ? earlier_in_trap(pass, id) : id;
    if (earlier != id) {
        decide(pass, LASSO_UNDECIDED, earlier, (struct component){0});
    }
    return is_unsettled(pass, id) && decide(pass, LASSO_UNDECIDED, id, (struct component){0});
}

/* What closes a component's obligation also closes that of all which reach it, so the later ones come first. */
static void try_continuations(struct pass *pass, struct space_sight *sight)
{
    const uint64_t steps_max = MAX(CONTINUATION_STEPS_LEAST, (uint64_t)pass->order->states * UNTIMED_PER_STATE);
    for (guint i = 0; i < pass->components.ends->len && !pass->has_violation; i++) {
        struct outlook *outlook = &pass->outlooks[i];
        look_ahead(pass, i);
        const uint32_t id = outlook->first;
        if (!is_in_question(pass, id)) {
            continue;
        }
        if (sight->exhausted || pass->order->must_stop(pass->order->self)) {
            return;
        }
        if (sight->steps > steps_max) {
            settle_as(pass, MARKS_UNDECIDED, id);
        } else {
            outlook->can_close = can_close(pass, id, sight) || decide_trap(pass, id);
        }
    }
}

static bool is_final(const struct pass *pass, uint32_t id)
{
    const struct outlook *outlook = &pass->outlooks[pass->component_of[id]];
    return outlook->is_last && !outlook->reaches_frontier && outlook->first == id &&
           obligation_at(pass, id)->kind == RULE_AGREE;
}

static void read_finally(struct pass *pass)
{
    uint32_t finals = 0;
    for (uint32_t id = 0; id < pass->pending.graph.vertices->len; id++) {
        finals += is_final(pass, id);
    }
    pass->reads_everywhere = pass->order->is_complete && finals <= FINAL_STATES_MAX &&
                             (pass->order->steps_max == 0 || finals <= pass->order->steps_max / STEPS_PER_REPLAY);
    for (uint32_t id = 0; id < pass->pending.graph.vertices->len; id++) {
        if (is_final(pass, id) && is_unsettled(pass, id) &&
            decide(pass, LASSO_UNDECIDED, id, components_at(&pass->components, pass->component_of[id]))) {
            mark_rule(pass, MARKS_CHECKED, id);
            space_note_checked(pass->liveness->space, GUARANTEE_RULES);
        }
    }
    for (uint32_t id = 0; id < pass->pending.untimed; id++) {
        if (pass->outlooks[pass->component_of[id]].reaches_frontier && obligation_at(pass, id)->kind == RULE_AGREE) {
            mark_rule(pass, MARKS_UNDECIDED, id);
        }
    }
}

static void find_livelocks(struct pass *pass)
{
    for (uint32_t id = 0; id < states_to_judge(pass); id++) {
        const struct component component = components_at(&pass->components, pass->component_of[id]);
        if (pass->outlooks[pass->component_of[id]].first != id ||
            !component_is_cyclic(&pass->pending.graph, component) || obligation_at(pass, id)->kind == RULE_AGREE ||
            !is_unsettled(pass, id)) {
            continue;
        }
        g_autoptr(GArray) part = cycles_fair_part(pass->cycles, component, false);
        g_autoptr(GArray) unlucky = part != NULL ? NULL : cycles_fair_part(pass->cycles, component, true);
        if (part != NULL) {
            decide(pass, LASSO_LIVELOCK, id, (struct component){(const uint32_t *)(void *)part->data, part->len});
        } else if (unlucky != NULL) {
            mark_rule(pass, MARKS_COLLIDING, id);
        }
    }
}

/* A violation ends the pass, and a step that met a limit of ours or was not made may lead anywhere. */
static void mark_rest_undecided(const struct pass *pass)
{
    const struct pending_graph *pending = &pass->pending;
    for (uint32_t id = 0; id < pending->untimed; id++) {
        const struct vertex *vertex = graph_vertex(&pending->graph, id);
        bool is =
            !vertex->is_expanded || (pass->has_violation && (pass->settled & MARK(obligation_at(pass, id)->rule)) == 0);
        for (uint32_t k = 0; k < vertex->degree; k++) {
            is |= graph_edge(&pending->graph, id, k)->to == EDGE_LOST;
        }
        if (is) {
            mark_rule(pass, MARKS_UNDECIDED, id);
        }
    }
}

static uint32_t untimed_max(const struct liveness *liveness, const struct liveness_order *order)
{
    const uint64_t roots = MAX(order->states, states_count(liveness->states));
    const uint64_t most = !order->is_complete                ? roots
                          : is_of_zookeeper(liveness->space) ? MAX(BUILT_IN_ROOM, roots)
                                                             : MAX(UNTIMED_LEAST, roots * UNTIMED_PER_STATE);
    return (uint32_t)MIN(most, liveness->room);
}

static uint32_t timed_max(const struct liveness *liveness, const struct liveness_order *order)
{
    const bool is_of_sites = !space_has_plugins(liveness->space) && !is_of_zookeeper(liveness->space);
    return MAX(is_of_sites ? TIMED_LEAST_OF_SITES : TIMED_LEAST,
               MIN(order->states, liveness->taken) / STATES_PER_TIMED);
}

bool liveness_check(struct liveness *liveness, const struct liveness_order *order, struct space_sight *sight)
{
    struct pass pass = {liveness, order,
                        .pending = {liveness->space, liveness->states, .untimed = *liveness->untimed,
                                    .must_stop = order->must_stop, .self = order->self}};
    const struct sites_facts facts = sites_facts(space_sites(liveness->space));
    pending_graph_build(&pass.pending, untimed_max(liveness, order), timed_max(liveness, order));
    *liveness->untimed = pass.pending.has_all_untimed ? pass.pending.untimed : 0;
    sight->exhausted = pass.pending.is_exhausted;
    pass.cycles = cycles_new(&pass.pending.graph);
    pass.components = cycles_components(pass.cycles);
    pass.component_of = g_new(uint32_t, pass.pending.graph.vertices->len + 1);
    pass.outlooks = g_new0(struct outlook, pass.components.ends->len + 1);
    for (guint i = 0; i < pass.components.ends->len; i++) {
        look_ahead(&pass, i);
    }
    if (!sight->exhausted && !order->must_stop(order->self)) {
        find_deadlocks_and_traps(&pass);
        read_finally(&pass);
        if (space_has_plugins(liveness->space)) { /* space_end() has those of a built-in protocol */
            try_continuations(&pass, sight);
        }
        find_livelocks(&pass);
        mark_rest_undecided(&pass);
    }
    sites_restore_facts(space_sites(liveness->space), &facts);
    g_free(pass.outlooks);
    g_free(pass.component_of);
    components_clear(&pass.components);
    cycles_free(pass.cycles);
    pending_graph_clear(&pass.pending);
    return pass.has_violation;
}
