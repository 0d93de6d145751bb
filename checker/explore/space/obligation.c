#include "checker/explore/space/obligation.h"

#include "checker/explore/space/built_in_waits.h"
#include "checker/explore/space/space_internal.h"
#include "protocol/base/ensure.h"
#include "sim/syntax/expected.h"

#define PENDING_OBLIGATION 1U
#define PENDING_FIRST_SITE 2U

/* ---- which ones a world has ---- */

static bool watches_rules(const struct space *space)
{
    return (space->monitors_config.guarantees >> GUARANTEE_RULES & 1U) != 0;
}

bool obligations_can_open(const struct space *space, bool must_recover)
{
    const struct monitor_config *config = &space->monitors_config;
    if (pending_width(space) > SPACE_WIDTH_MAX) {
        return false;
    }
    if (!space->has_plugins) {
        return must_recover || built_in_guarantees(space) != 0;
    }
    return ((must_recover && space->has_askers) || monitor_has_rule_about_progress(config)) &&
           monitor_config_follows_progress(config);
}

enum guarantee_id obligation_guarantee(const struct space *space, uint32_t rule)
{
    return rule == OBLIGATION_OF_RECOVERY ? GUARANTEE_AVAILABLE_AFTER_HEAL
           : space->has_plugins           ? GUARANTEE_RULES
                                          : (enum guarantee_id)rule;
}

const char *obligation_name(const struct space *space, uint32_t rule)
{
    const enum guarantee_id id = obligation_guarantee(space, rule);
    return id != GUARANTEE_RULES ? guarantee_info(id)->name
           : space->has_plugins  ? space->monitors_config.rules.all[rule].text
                                 : SCRIPT_ANSWERS;
}

uint64_t obligation_line_mark(const struct space *space, uint32_t rule)
{
    if (obligation_guarantee(space, rule) != GUARANTEE_RULES) {
        return 0;
    }
    return space->has_plugins ? MARK(rule) : built_in_await_mark(space);
}

static uint64_t running_nodes(const struct space *space, const uint32_t *vector)
{
    uint64_t nodes = 0;
    for (uint32_t node = 0; node < space->node_count; node++) {
        const struct site *site = space_site(space, vector, node);
        nodes |= (uint64_t)(site->life == LIFE_UP && !site->paused && !site->disk_fails) << node;
    }
    return nodes;
}

static bool reaches_quorum(const struct space *space, const uint32_t *vector, uint32_t rule, uint32_t node)
{
    const GArray *quorums = space->monitors_config.quorums;
    const uint64_t side = space_partition(space, vector);
    const uint64_t reached = running_nodes(space, vector) & ((side >> node & 1U) != 0 ? side : ~side);
    bool does = (reached >> node & 1U) != 0;
    for (guint i = 0; i < quorums->len; i++) {
        const struct role_quorum *quorum = &g_array_index(quorums, struct role_quorum, i);
        does &= quorum->rule != rule || (uint32_t)__builtin_popcountll(quorum->nodes & reached) >= quorum->needed;
    }
    return does;
}

static bool has_faults_in_force(const struct space *space, const uint32_t *vector)
{
    return space_partition(space, vector) != 0 ||
           (uint32_t)__builtin_popcountll(running_nodes(space, vector)) < space->node_count;
}

/* Whether the node's user has not got what this kind of rule demands. */
static bool user_waits(const struct space *space, const uint32_t *vector, uint32_t node, enum rule_kind kind)
{
    const struct site *site = space_site(space, vector, node);
    return site->waiting > 0 || (kind == RULE_SUCCEED && site->was_refused);
}

static void add_users(const struct space *space, const uint32_t *vector, struct obligation like, GArray *obligations)
{
    for (like.node = 0; like.node < space->node_count; like.node++) {
        if (user_waits(space, vector, like.node, (enum rule_kind)like.kind) &&
            (!like.keeps_faults || reaches_quorum(space, vector, like.rule, like.node))) {
            g_array_append_val(obligations, like);
        }
    }
}

static void add_waiters(const struct space *space, const uint32_t *vector, struct obligation like, GArray *obligations)
{
    for (uint32_t i = 0; i < space->monitor_count; i++) {
        g_autoptr(GArray) waits =
            space->monitors[i]->subject != SUBJECT_PLUGINS
                ? NULL
                : monitor_rules_waits(&space->monitors_config, space_monitor_state(space, vector, i), like.rule);
        for (guint k = 0; waits != NULL && k < waits->len; k++) {
            like.key = g_array_index(waits, struct rule_wait, k).key;
            like.node = (uint8_t)g_array_index(waits, struct rule_wait, k).node;
            g_array_append_val(obligations, like);
        }
    }
}

/* A run demands a decision and the end of an `await` while faults last, and the others only after they have ended. */
static void add_built_in(struct space *space, const uint32_t *vector, GArray *obligations)
{
    struct space_event events[SPACE_EVENTS_MAX];
    for (uint64_t rest = built_in_guarantees(space); rest != 0; rest &= rest - 1) {
        const enum guarantee_id id = (enum guarantee_id)__builtin_ctzll(rest);
        const struct obligation obligation = {.rule = (uint8_t)id,
                                              .kind = RULE_ANSWERED,
                                              .keeps_faults = id == GUARANTEE_AC_NON_BLOCKING || id == GUARANTEE_RULES};
        if (built_in_waits(space, vector, id, built_in_memory(space, vector, id)) &&
            !(obligation.keeps_faults && has_faults_in_force(space, vector) &&
              space_is_repair_due(space, events, space_events(space, vector, events)))) {
            g_array_append_vals(obligations, &obligation, 1);
        }
    }
    if (space->must_recover) {
        g_array_append_vals(obligations, &(struct obligation){.rule = OBLIGATION_OF_RECOVERY, .kind = RULE_ANSWERED},
                            1);
    }
}

void obligations_list(struct space *space, const uint32_t *vector, GArray *obligations)
{
    if (!space->has_plugins) {
        add_built_in(space, vector, obligations);
        return;
    }
    if (space_waits_for_draws(space, vector)) { /* its successors have them */
        return;
    }
    const struct bound_rules *rules = &space->monitors_config.rules;
    const bool is_excused = space_may_leave_requests_open(space, vector);
    bool demands_answers = false;
    for (uint32_t i = 0; i < rules->count && watches_rules(space); i++) {
        const enum rule_kind kind = rules->all[i].kind;
        const struct obligation like = {.rule = (uint8_t)i, .kind = (uint8_t)kind};
        if (!rule_opens_obligations(&rules->all[i])) {
            continue;
        }
        if (kind == RULE_SUCCEED && has_faults_in_force(space, vector) && !space_budgets(space, vector)->came_early) {
            add_users(space, vector, (struct obligation){0, like.rule, like.kind, .keeps_faults = true}, obligations);
        }
        if (is_excused) {
            continue;
        }
        if (kind == RULE_AGREE) {
            g_array_append_vals(obligations, &like, 1);
        } else {
            (kind == RULE_LEADS_TO ? add_waiters : add_users)(space, vector, like, obligations);
        }
        demands_answers |= kind == RULE_ANSWERED;
    }
    if (space->must_recover && !demands_answers) {
        add_users(space, vector, (struct obligation){0, OBLIGATION_OF_RECOVERY, .kind = RULE_ANSWERED}, obligations);
    }
}

/* ---- when one closes ---- */

struct watch {
    struct space *space;
    const struct obligation *obligation;
    bool has_closed;
    uint32_t memory;          /* of a built-in protocol's wait */
    struct space_sight sight; /* the limits that its monitor has met */
};

static bool has_memory(const struct space *space, const struct obligation *obligation)
{
    return !space->has_plugins && obligation->rule != OBLIGATION_OF_RECOVERY;
}

static void remember(void *self, uint32_t happenings)
{
    struct watch *watch = self;
    watch->memory = built_in_hear(watch->space, (enum guarantee_id)watch->obligation->rule, watch->memory, happenings,
                                  &watch->sight);
}

static void hear(void *self, uint32_t happenings)
{
    struct watch *watch = self;
    const struct bound_rule *rule = &watch->space->monitors_config.rules.all[watch->obligation->rule];
    const struct bytes octets = sites_happenings(watch->space->sites, happenings);
    struct happening happening;
    for (uint32_t position = 0; happenings_next(octets, &position, &happening);) {
        watch->has_closed |=
            rule_ends_wait(rule, (struct rule_wait){watch->obligation->key, watch->obligation->node}, &happening);
    }
}

static void watch_begin(struct watch *watch, struct space *space, const struct obligation *obligation)
{
    watch->space = space;
    watch->obligation = obligation;
    watch->has_closed = false;
    watch->memory = (uint32_t)obligation->key;
    space_sight_clear(&watch->sight);
    space->monitors_ignored = true;
    space->happening_listener = obligation->kind == RULE_LEADS_TO ? hear
                                : has_memory(space, obligation)   ? remember
                                                                  : NULL;
    space->happening_listener_self = watch;
}

static void watch_end(const struct watch *watch)
{
    space_ignore(watch->space, false);
    watch->space->happening_listener = NULL;
    watch->space->happening_listener_self = NULL;
}

static bool is_closed(void *self, const uint32_t *vector)
{
    const struct watch *watch = self;
    const enum rule_kind kind = (enum rule_kind)watch->obligation->kind;
    if (has_memory(watch->space, watch->obligation)) {
        return !built_in_waits(watch->space, vector, (enum guarantee_id)watch->obligation->rule, watch->memory);
    }
    if (!watch->space->has_plugins) {
        return space_is_at_rest(watch->space, vector);
    }
    return kind == RULE_LEADS_TO
               ? watch->has_closed
               : kind != RULE_AGREE && !user_waits(watch->space, vector, watch->obligation->node, kind);
}

/* ---- pending states ---- */

bool obligations_prepare(struct space *space, bool must_recover)
{
    space->must_recover = must_recover;
    space->obligations = intern_new(space->shared);
    return space->obligations != NULL;
}

uint32_t pending_width(const struct space *space)
{
    return PENDING_FIRST_SITE + space->width - space->first_site;
}

const struct obligation *pending_obligation(const struct space *space, const uint32_t *pending)
{
    return intern_get(space->obligations, pending[PENDING_OBLIGATION]).data;
}

static void load_world(const struct space *space, const uint32_t *pending, uint32_t *vector)
{
    memcpy(vector, space->initial, space->first_site * sizeof *vector);
    vector[0] = pending[0];
    memcpy(&vector[space->first_site], &pending[PENDING_FIRST_SITE],
           (space->width - space->first_site) * sizeof *vector);
}

/* Ends the watch.  Returns whether the obligation is still open. */
static bool store_world(struct watch *watch, const uint32_t *vector, uint32_t *pending, struct space_sight *sight)
{
    const struct space *space = watch->space;
    watch_end(watch);
    if (has_memory(space, watch->obligation)) {
        struct obligation now = *watch->obligation;
        now.key = watch->memory;
        sight->overflow |= watch->sight.overflow;
        sight->exhausted |= watch->sight.exhausted || intern_add(space->obligations, &now, sizeof now,
                                                                 &pending[PENDING_OBLIGATION]) == INTERN_FULL;
    }
    pending[0] = vector[0];
    memcpy(&pending[PENDING_FIRST_SITE], &vector[space->first_site],
           (space->width - space->first_site) * sizeof *vector);
    return !sight->exhausted && !sight->overflow && !is_closed(watch, vector);
}

bool pending_begin(struct progress *progress, const uint32_t *vector, const struct obligation *obligation,
                   uint32_t *pending, struct space_sight *sight)
{
    struct space *space = progress_space(progress);
    uint32_t world[SPACE_WIDTH_MAX];
    struct watch watch;
    memcpy(world, vector, space->width * sizeof *world);
    watch_begin(&watch, space, obligation);
    if (has_memory(space, obligation)) {
        watch.memory = built_in_memory(space, vector, (enum guarantee_id)obligation->rule);
    }
    if (!obligation->keeps_faults && has_faults_in_force(space, world)) {
        space_ignore(space, true); /* the seed draws for a node that starts */
        progress_heal(progress, world, sight);
        space->seed_draws = false;
        space_settle(space, world, sight);
    }
    const struct budgets *old = space_budgets(space, world);
    space_intern_budgets(space, world,
                         &(struct budgets){.partition = old->partition, .choices = old->choices, .drawer = old->drawer},
                         sight);
    sight->exhausted |=
        intern_add(space->obligations, obligation, sizeof *obligation, &pending[PENDING_OBLIGATION]) == INTERN_FULL;
    return store_world(&watch, world, pending, sight);
}

/* A node that is down stays down, and the users have stopped before the final reads. */
static bool is_unforced(const struct obligation *obligation, const struct space_event *event)
{
    return event->kind != MOVE_BOOT && (event->kind != MOVE_WAKE_UP || obligation->kind != RULE_AGREE);
}

static bool happens_by_itself(void *self, const struct space_event *event)
{
    const struct watch *watch = self;
    return is_unforced(watch->obligation, event);
}

uint32_t pending_events(struct space *space, const uint32_t *pending, struct space_event *events)
{
    uint32_t vector[SPACE_WIDTH_MAX], kept = 0;
    load_world(space, pending, vector);
    if (space_waits_for_draws(space, vector)) {
        return space_events(space, vector, events);
    }
    uint32_t count = space_unforced_events(space, vector, events);
    if (!space->has_plugins && space->monitors_config.servers != 0) {
        count = space_keep_timers_with_cause(space, vector, events, count);
    }
    for (uint32_t i = 0; i < count; i++) {
        if (is_unforced(pending_obligation(space, pending), &events[i])) {
            events[kept] = events[i];
            events[kept++].budget = BUDGET_NONE;
        }
    }
    return kept;
}

bool pending_apply(struct space *space, uint32_t *pending, const struct space_event *event, struct space_sight *sight)
{
    uint32_t vector[SPACE_WIDTH_MAX];
    struct watch watch;
    load_world(space, pending, vector);
    watch_begin(&watch, space, pending_obligation(space, pending));
    space_apply(space, vector, event, sight);
    return store_world(&watch, vector, pending, sight);
}

bool pending_can_close(struct progress *progress, const uint32_t *pending, struct space_sight *sight)
{
    struct space *space = progress_space(progress);
    uint32_t vector[SPACE_WIDTH_MAX];
    struct watch watch;
    load_world(space, pending, vector);
    ensure(!space_waits_for_draws(space, vector));
    watch_begin(&watch, space, pending_obligation(space, pending));
    space_ignore(space, true);
    const struct progress_goal goal = {is_closed, happens_by_itself, &watch, pending[PENDING_OBLIGATION] + 1U};
    const bool can = progress_reaches(progress, vector, &goal, sight);
    watch_end(&watch);
    return can;
}
