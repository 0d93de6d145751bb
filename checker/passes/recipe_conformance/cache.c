/* The conduct of a primary and of readers with caches: see protocol/recipes/applications.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/seat.h"

#define PRIMARIES 2

enum { INVALIDATE, NAIVE };

struct cache {
    struct seat seat;
    int64_t announced;
    int64_t value; /* that it has read; of the primary: that it is about to write */
    int64_t pending_version, value_version;
    int64_t next_reader; /* those before it have confirmed */
    bool is_registered;
    bool is_valid;
};

static bool is_naive(const struct actor *actor)
{
    return actor->part.variant == NAIVE;
}

static bool is_reader(const struct actor *actor)
{
    return actor->part.place >= PRIMARIES;
}

/* ---- the primary ---- */

static void primary_asks(struct actor *actor, const struct deed *deed)
{
    const struct cache *cache = actor->memory;
    actor_must(actor, cache->seat.leads || deed->opcode == OP_CREATE || deed->opcode == OP_EXISTS,
               "only the primary prepares a write");
    if (deed->opcode == OP_SET_DATA) {
        int64_t version = strcmp(deed->name, "value") == 0 ? cache->value_version : cache->pending_version;
        actor_must(actor, data_number(deed->data) == cache->value,
                   "it writes the next number that nobody has announced");
        actor_must(actor, deed->row->version == (is_naive(actor) ? -1 : version),
                   "it writes on condition of the version that it has read");
    }
}

static void sees_readers(struct actor *actor, const struct deed *deed)
{
    const struct cache *cache = actor->memory;
    int64_t first = INT64_MAX;
    char **readers = deed_children(actor, deed);
    for (char **name = readers; *name != NULL; name++) {
        first = name_number(*name) >= cache->next_reader ? MIN(first, name_number(*name)) : first;
    }
    g_strfreev(readers);
    if (first == INT64_MAX) {
        actor_goes_on(actor, OP_SET_DATA, "value");
    } else {
        actor_goes_on(actor, OP_GET_DATA, "readers/*");
    }
}

static void sees_reader(struct actor *actor, const struct deed *deed)
{
    struct cache *cache = actor->memory;
    if (!deed->is_ok || (!data_is(deed->found, "-1") && data_number(deed->found) >= cache->value)) {
        cache->next_reader = name_number(deed->name) + 1;
        actor_goes_on(actor, OP_GET_CHILDREN, "readers");
    } else {
        cache->next_reader = 0;
        actor_waits(actor, deed->name);
        actor->is.has_cause = actor->is.is_crossed;
    }
}

static void has_written(struct actor *actor, const struct deed *deed)
{
    const struct cache *cache = actor->memory;
    if (deed->is_ok && strcmp(deed->name, "pending") == 0) {
        actor_goes_on(actor, OP_GET_CHILDREN, "readers");
        return;
    }
    if (deed->is_ok) {
        actor_owes(actor, OBSERVE_WROTE, 0, cache->value);
    }
    actor_goes_on(actor, OP_GET_DATA, "pending");
    actor_pauses(actor, actor->part.think_ns, actor->part.think_ns);
}

static void primary_learns(struct actor *actor, const struct deed *deed)
{
    struct cache *cache = actor->memory;
    if (strcmp(deed->name, "primary") == 0) {
        seat_learns(actor, &cache->seat, deed);
    } else if (deed_is(deed, OP_GET_DATA, "pending")) {
        cache->announced = data_number(deed->found);
        cache->pending_version = deed->stat.version;
        actor_goes_on(actor, OP_GET_DATA, "value");
    } else if (deed_is(deed, OP_GET_DATA, "value")) {
        cache->value = MAX(data_number(deed->found), cache->announced) + 1;
        cache->value_version = deed->stat.version;
        cache->next_reader = 0;
        actor_goes_on(actor, OP_SET_DATA, is_naive(actor) ? "value" : "pending");
    } else if (deed->opcode == OP_GET_DATA) {
        sees_reader(actor, deed);
    } else if (deed->opcode == OP_GET_CHILDREN) {
        sees_readers(actor, deed);
    } else if (deed->opcode == OP_SET_DATA) {
        has_written(actor, deed);
    }
}

/* ---- readers ---- */

static void set_valid(struct actor *actor, bool is_valid)
{
    struct cache *cache = actor->memory;
    if (is_valid != cache->is_valid) {
        actor_alarm(actor, actor->part.hold_ns, is_valid ? "it answers a read from its cache" : NULL);
    }
    cache->is_valid = is_valid;
}

static void reader_asks(struct actor *actor, const struct deed *deed)
{
    const struct cache *cache = actor->memory;
    actor_must(actor, cache->is_registered || deed->opcode == OP_CREATE || deed->opcode == OP_EXISTS,
               "a reader registers before it reads");
    actor_must(actor, deed->opcode != OP_SET_DATA || data_number(deed->data) == cache->announced,
               "it confirms the number that was announced");
}

static void reader_learns(struct actor *actor, const struct deed *deed)
{
    struct cache *cache = actor->memory;
    if (actor->is.is_crossed && cache->is_registered) {
        actor_hurries(actor); /* it begins again */
    } else if (deed_is(deed, OP_GET_DATA, "pending")) {
        cache->announced = data_number(deed->found);
        set_valid(actor, cache->is_valid && cache->value >= cache->announced);
        actor_goes_on(actor, is_naive(actor) ? OP_GET_DATA : OP_SET_DATA, is_naive(actor) ? "value" : "readers/*");
    } else if (deed_is(deed, OP_GET_DATA, "value") && deed->is_ok) {
        cache->value = data_number(deed->found);
        set_valid(actor, is_naive(actor) || cache->value >= cache->announced);
        actor_waits(actor, "value");
    } else if (deed->opcode == OP_GET_DATA) {
        actor_idles(actor);
    } else if (g_str_has_prefix(deed->name, "readers/")) {
        cache->is_registered = deed->opcode == OP_EXISTS ? deed_found_own(actor, deed) : deed->is_ok;
        actor_pauses(actor, 0, cache->is_registered ? 0 : ACTOR_RETRY_NS);
    }
}

static void looks_again(struct actor *actor)
{
    const struct cache *cache = actor->memory;
    if (cache->is_registered) {
        actor->is.has_cause = true;
        actor->is.heard_ns = actor->now_ns;
        actor_hurries(actor);
    }
}

/* ---- both ---- */

static void cache_asks(struct actor *actor, const struct deed *deed)
{
    (is_reader(actor) ? reader_asks : primary_asks)(actor, deed);
}

static void cache_learns(struct actor *actor, const struct deed *deed)
{
    (is_reader(actor) ? reader_learns : primary_learns)(actor, deed);
}

static void cache_hears(struct actor *actor, int32_t event, const char *name)
{
    (void)event;
    if (is_reader(actor)) {
        set_valid(actor, false);
        looks_again(actor);
    } else if (actor->is.waits && (strcmp(actor->is.awaited, "primary") != 0 || strcmp(name, "primary") == 0)) {
        actor_hurries(actor);
    }
}

static void cache_says(struct actor *actor, enum observation_type type, const int64_t values[2])
{
    struct cache *cache = actor->memory;
    if (type == OBSERVE_READ_BEGUN) {
        actor_must(actor, cache->is_valid, "it answers reads only while it knows that its cache is valid");
        actor_owes(actor, OBSERVE_READ_DONE, 0, cache->value);
        actor_alarm(actor, actor->part.hold_ns, "it answers a read from its cache");
    }
    (void)values;
}

static void cache_moves(struct actor *actor, enum session_state state)
{
    struct cache *cache = actor->memory;
    seat_moves(actor, &cache->seat, state, !is_naive(actor));
    cache->is_registered = cache->is_registered && !session_state_is_over(state);
    if (is_reader(actor) && !is_naive(actor) && state == SESSION_DISCONNECTED) {
        set_valid(actor, false);
    } else if (is_reader(actor) && !is_naive(actor) && state == SESSION_CONNECTED) {
        looks_again(actor);
    } else if (cache->is_valid && state == SESSION_CONNECTED) { /* a new session begins with a pause */
        actor_alarm(actor, actor->part.hold_ns, "it answers a read from its cache");
    }
}

const struct conduct conduct_cache = {
    .memory_octets = sizeof(struct cache),
    .guarantee = GUARANTEE_FRESH_READS,
    .owed = {OBSERVE_LEADING, OBSERVE_RESIGNED, OBSERVE_WROTE, OBSERVE_READ_DONE},
    .asks = cache_asks,
    .learns = cache_learns,
    .hears = cache_hears,
    .says = cache_says,
    .moves = cache_moves,
};
