/* The walk through all that happened to clients that follow a recipe: see actor.h.  A record that does not say who they are has nothing to check. */
#include "checker/passes/recipe_conformance/actor.h"
#include "protocol/inventory.h"

static const struct conduct *const conducts[RECIPE_KIND_COUNT] = {
    [RECIPE_KIND_LOCK] = &conduct_line,
    [RECIPE_KIND_SIMPLE_LOCK] = &conduct_door,
    [RECIPE_KIND_SEMAPHORE] = &conduct_line,
    [RECIPE_KIND_ELECTION] = &conduct_line,
    [RECIPE_KIND_GROUP] = &conduct_group,
    [RECIPE_KIND_COUNTER] = &conduct_counter,
    [RECIPE_KIND_QUEUE] = &conduct_queue,
    [RECIPE_KIND_PRIORITY_QUEUE] = &conduct_queue,
    [RECIPE_KIND_BARRIER] = &conduct_barrier,
    [RECIPE_KIND_DOUBLE_BARRIER] = &conduct_double_barrier,
    [RECIPE_KIND_MASTER_WORKER] = &conduct_office,
    [RECIPE_KIND_CONFIGURATION] = &conduct_configuration,
    [RECIPE_KIND_LETTERBOX] = &conduct_letterbox,
    [RECIPE_KIND_CACHE] = &conduct_cache,
    [RECIPE_KIND_COMMIT] = &conduct_votes,
};

enum source {
    SOURCE_REQUEST,
    SOURCE_ANSWER,
    SOURCE_EVENT,
    SOURCE_SESSION,
    SOURCE_OBSERVATION,
    SOURCE_FAULT,
};

struct moment {
    uint64_t seq;
    int64_t time_ns;
    int32_t node;
    enum source source;
    guint index;
};

struct cast {
    struct history *history;
    struct actor *actors; /* by node */
    GArray *moments;
};

/* ---- who follows which recipe ---- */

static bool is_plausible(const int64_t *values, int64_t most)
{
    for (size_t i = 0; i < ARRAY_LENGTH((struct observation){0}.value); i++) {
        if (values[i] < 0 || values[i] > most) {
            return false;
        }
    }
    return true;
}

static void add_actor(struct cast *cast, int32_t node, const int64_t *who, const int64_t *pace)
{
    struct actor *actor = &cast->actors[node];
    /* Of a record from elsewhere; no sum or product below may overflow. */
    bool is_known = is_plausible(who, INT16_MAX) && is_plausible(pace, INT64_MAX >> 16) && who[1] < RECIPE_KIND_COUNT;
    if (!is_known || who[3] >= ACTOR_PLACES_MAX || actor->conduct != NULL) {
        return;
    }
    *actor = (struct actor){
        .history = cast->history,
        .conduct = conducts[who[1]],
        .node = node,
        .part = {(enum recipe_kind)who[1], who[2], who[3], who[4], who[5], pace[0], pace[1], pace[2], pace[3], pace[4],
                 pace[5]},
        .memory = g_malloc(conducts[who[1]]->memory_octets),
        .watches = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
    };
    actor_start(actor);
}

/* False: nobody does. */
static bool find_actors(struct cast *cast)
{
    bool any = false;
    guint count = cast->history->record->observations->len;
    for (; count > 1 && observation_is_inventory(&observation_at(cast->history, count - 1)->observation); count--) {
        const struct observation_row *who = observation_at(cast->history, count - 2);
        const struct observation_row *pace = who + 1;
        if (who->observation.type == OBSERVE_RECIPE && pace->observation.type == OBSERVE_RECIPE_PACE) {
            add_actor(cast, who->node, who->observation.value, pace->observation.value);
            any = true;
        }
    }
    return any;
}

/* ---- what happened to them ---- */

static void add(struct cast *cast, struct moment moment)
{
    if (moment.node >= 0 && cast->actors[moment.node].conduct != NULL && moment.time_ns != RECORD_NEVER) {
        g_array_append_val(cast->moments, moment);
    }
}

static void gather(struct cast *cast)
{
    const struct record *record = cast->history->record;
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = operation_at(cast->history, i);
        if (row->parent == 0) {
            add(cast, (struct moment){row->invoked_seq, row->invoked_ns, row->client, SOURCE_REQUEST, i});
            add(cast, (struct moment){row->returned_seq, row->returned_ns, row->client, SOURCE_ANSWER, i});
        }
    }
    for (guint i = 0; i < record->events->len; i++) {
        const struct event_row *row = &g_array_index(record->events, struct event_row, i);
        add(cast, (struct moment){row->seq, row->time_ns, row->client, SOURCE_EVENT, i});
    }
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        add(cast, (struct moment){row->seq, row->time_ns, row->client, SOURCE_SESSION, i});
    }
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = observation_at(cast->history, i);
        add(cast, (struct moment){row->seq, row->time_ns, row->node, SOURCE_OBSERVATION, i});
    }
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *row = &g_array_index(record->faults, struct fault_row, i);
        add(cast, (struct moment){row->seq, row->time_ns, row->node, SOURCE_FAULT, i});
    }
}

static int compare_moments(const void *a, const void *b)
{
    uint64_t left = ((const struct moment *)a)->seq;
    uint64_t right = ((const struct moment *)b)->seq;
    return left < right ? -1 : left > right;
}

static void pass_on(const struct record *record, struct actor *actor, const struct moment *moment)
{
    actor_reach(actor, moment->time_ns);
    switch (moment->source) {
    case SOURCE_REQUEST:
        actor_on_request(actor, (int32_t)moment->index);
        return;
    case SOURCE_ANSWER:
        actor_on_answer(actor, (int32_t)moment->index);
        return;
    case SOURCE_EVENT:
        actor_on_event(actor, &g_array_index(record->events, struct event_row, moment->index));
        return;
    case SOURCE_SESSION:
        actor_on_session(actor, &g_array_index(record->sessions, struct session_row, moment->index));
        return;
    case SOURCE_OBSERVATION:
        actor_on_observation(actor, &observation_at(actor->history, moment->index)->observation);
        return;
    case SOURCE_FAULT:
        actor_on_fault(actor, g_array_index(record->faults, struct fault_row, moment->index).kind);
        return;
    }
}

static void dismiss(struct actor *actor, int64_t end_ns)
{
    actor_end_instant(actor);
    actor_reach(actor, end_ns);
    g_hash_table_destroy(actor->watches);
    g_free(actor->memory);
}

void pass_conduct(struct history *history)
{
    const struct record *record = history->record;
    struct cast cast = {history, g_new0(struct actor, record->nodes->len),
                        g_array_new(FALSE, FALSE, sizeof(struct moment))};
    if (!history->capacity && find_actors(&cast)) {
        gather(&cast);
        g_array_sort(cast.moments, compare_moments);
    }
    for (guint i = 0; i < cast.moments->len; i++) {
        const struct moment *moment = &g_array_index(cast.moments, struct moment, i);
        pass_on(record, &cast.actors[moment->node], moment);
    }
    for (guint i = 0; i < record->nodes->len; i++) {
        if (cast.actors[i].conduct != NULL) {
            dismiss(&cast.actors[i], record->run.simulated_ns);
        }
    }
    g_array_free(cast.moments, TRUE);
    g_free(cast.actors);
}
