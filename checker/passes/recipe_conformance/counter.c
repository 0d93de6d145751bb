/* The conduct of a client that adds to a shared counter: see protocol/recipes/counter.h. */
#include "checker/passes/recipe_conformance/actor.h"

enum { EXACT, RETRY, NAIVE };

struct adder {
    bool is_adding, is_in_doubt;
    bool has_synced; /* since its last other answer */
    int64_t added;   /* by its mark, and since */
    int64_t value, version;
    int64_t looks;
};

static bool is_write(const struct deed *deed)
{
    return deed->opcode == OP_MULTI || deed->opcode == OP_SET_DATA;
}

static void thinks(struct actor *actor)
{
    const struct adder *adder = actor->memory;
    actor->is.rests = actor->part.rounds != 0 && adder->looks >= actor->part.rounds;
    actor_pauses(actor, 0, 2 * actor->part.think_ns);
}

static void has_added(struct actor *actor)
{
    struct adder *adder = actor->memory;
    adder->is_adding = false;
    actor_owes(actor, OBSERVE_INCREMENTED, adder->value + 1, 0);
    thinks(actor);
}

static void adder_asks(struct actor *actor, const struct deed *deed)
{
    const struct adder *adder = actor->memory;
    if (is_write(deed)) {
        const struct operation_row *write = deed->opcode == OP_MULTI ? deed->row + 1 : deed->row;
        actor_must(actor, adder->is_adding && !adder->is_in_doubt,
                   "it writes for an increment that has surely not been made");
        actor_must(actor, data_number(deed->data) == adder->value + 1, "it writes one more than it has read");
        actor_must(actor, write->version == (actor->part.variant == NAIVE ? -1 : adder->version),
                   "it writes on condition of the version that it has read");
    } else if (deed_is(deed, OP_GET_DATA, "counter") && !adder->is_adding) {
        actor_must(actor, adder->added >= actor->part.size, "it adds `size` times before it only looks");
        actor_must(actor, adder->has_synced && !actor->is.rests, "it looks `rounds` times, each time after a sync");
    }
}

static void adder_doubts(struct actor *actor, const struct deed *deed)
{
    struct adder *adder = actor->memory;
    adder->is_in_doubt = adder->is_in_doubt || deed->opcode == OP_MULTI;
}

static void sees_mark(struct actor *actor, const struct deed *deed)
{
    struct adder *adder = actor->memory;
    actor_must(actor, name_number(deed->name) == actor->part.place, "it reads its own mark");
    if (!adder->is_adding) {
        adder->added = deed->is_ok ? data_number(deed->found) : adder->added;
        return;
    }
    actor_must(actor, adder->has_synced, "it syncs before it reads what became of a write");
    adder->is_in_doubt = false;
    if (deed->is_ok && data_number(deed->found) == adder->added) {
        has_added(actor);
    } else {
        actor_goes_on(actor, OP_GET_DATA, "counter");
    }
}

static void sees_counter(struct actor *actor, const struct deed *deed)
{
    struct adder *adder = actor->memory;
    if (adder->is_adding) {
        adder->value = data_number(deed->found);
        adder->version = deed->stat.version;
        actor_goes_on(actor, actor->part.variant == EXACT ? OP_MULTI : OP_SET_DATA, "counter");
    } else {
        adder->looks++;
        actor_owes(actor, OBSERVE_COUNTER_READ, data_number(deed->found), 0);
        thinks(actor);
    }
}

static void adder_learns(struct actor *actor, const struct deed *deed)
{
    struct adder *adder = actor->memory;
    if (is_write(deed) && deed->is_ok) {
        has_added(actor);
    } else if (is_write(deed)) {
        actor_goes_on(actor, OP_GET_DATA, "counter");
    } else if (deed_is(deed, OP_GET_DATA, "marks/*")) {
        sees_mark(actor, deed);
    } else if (deed_is(deed, OP_GET_DATA, "counter") && deed->is_ok) {
        sees_counter(actor, deed);
    } else if (deed_is(deed, OP_CREATE, "marks/*") && actor->part.variant == EXACT) {
        actor_goes_on(actor, OP_GET_DATA, "%s", deed->name);
    } else if (deed->opcode == OP_SYNC) {
        actor_hurries(actor);
    }
    adder->has_synced = deed->opcode == OP_SYNC;
}

static void adder_says(struct actor *actor, enum observation_type type, const int64_t values[2])
{
    struct adder *adder = actor->memory;
    (void)values;
    if (type == OBSERVE_INCREMENT_BEGUN) {
        actor_must(actor, !adder->is_adding && adder->added < actor->part.size,
                   "it adds `size` times, one after the other");
        adder->is_adding = true;
        adder->added++;
        actor_goes_on(actor, OP_GET_DATA, "counter");
    }
}

const struct conduct conduct_counter = {
    .memory_octets = sizeof(struct adder),
    .guarantee = GUARANTEE_COUNTER_EXACTLY_ONCE,
    .owed = {OBSERVE_INCREMENTED, OBSERVE_COUNTER_READ},
    .asks = adder_asks,
    .learns = adder_learns,
    .doubts = adder_doubts,
    .says = adder_says,
};
