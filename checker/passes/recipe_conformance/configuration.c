/* The conduct of the writer and the readers of a configuration: see protocol/recipes/applications.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/actor.h"

enum { READY, UNWATCHED, NAIVE };

struct configuration {
    int64_t version;      /* that the writer writes */
    bool is_changing;     /* it has begun, and not ended */
    bool is_stale;        /* `ready` went while a reader read */
    bool is_asking_again; /* for what it asked last */
    int64_t lowest, highest;
};

static bool has_ready(const struct actor *actor)
{
    return actor->part.variant != NAIVE;
}

static void thinks(struct actor *actor)
{
    bool is_writer = actor->part.place == 0;
    if (has_ready(actor)) {
        actor_goes_on(actor, is_writer ? OP_DELETE : OP_EXISTS, "ready");
    } else {
        actor_goes_on(actor, is_writer ? OP_SET_DATA : OP_GET_DATA, "part-%" G_GINT64_FORMAT,
                      is_writer ? 0 : actor->part.size - 1);
    }
    actor_pauses(actor, actor->part.think_ns, actor->part.think_ns);
}

static void takes_part(struct actor *actor, int32_t opcode, int64_t part, int64_t after_ns)
{
    actor_goes_on(actor, opcode, "part-%" G_GINT64_FORMAT, part);
    actor_pauses(actor, after_ns, after_ns);
}

static void configuration_asks(struct actor *actor, const struct deed *deed)
{
    struct configuration *configuration = actor->memory;
    bool begins_to_read =
        has_ready(actor) ? deed->opcode == OP_EXISTS : name_number(deed->name) == actor->part.size - 1;
    actor_must(actor, operation_is_write(deed->row) == (actor->part.place == 0),
               "the first client writes, and the others read");
    if (deed->opcode == OP_SET_DATA) {
        int64_t version = data_number(deed->data);
        actor_must(actor,
                   configuration->is_changing ? version == configuration->version : version > configuration->version,
                   "all parts of a change have the same, new version");
        configuration->version = version;
        configuration->is_changing = true;
    } else if (actor->part.place != 0 && begins_to_read && !configuration->is_asking_again) {
        *configuration = (struct configuration){.lowest = INT64_MAX, .highest = -1};
    }
    configuration->is_asking_again = false;
}

static void configuration_doubts(struct actor *actor, const struct deed *deed)
{
    struct configuration *configuration = actor->memory;
    configuration->is_asking_again = actor->is.has_session;
    (void)deed;
}

static void writer_learns(struct actor *actor, const struct deed *deed)
{
    struct configuration *configuration = actor->memory;
    int64_t part = name_number(deed->name);
    if (deed->opcode == OP_DELETE || deed_is(deed, OP_CREATE, "part-*")) {
        takes_part(actor, OP_SET_DATA, MAX(part, 0), 0);
    } else if (deed->opcode == OP_SET_DATA && deed->row->error == ZNONODE) {
        takes_part(actor, OP_CREATE, part, 0);
    } else if (deed->opcode == OP_SET_DATA && part + 1 < actor->part.size) {
        takes_part(actor, OP_SET_DATA, part + 1, actor->part.hold_ns);
    } else if (deed->opcode == OP_SET_DATA && has_ready(actor)) {
        actor_goes_on(actor, OP_CREATE, "ready");
    } else {
        configuration->is_changing = false;
        thinks(actor);
    }
}

static void sees_part(struct actor *actor, const struct deed *deed)
{
    struct configuration *configuration = actor->memory;
    configuration->lowest = MIN(configuration->lowest, data_number(deed->found));
    configuration->highest = MAX(configuration->highest, data_number(deed->found));
    if (name_number(deed->name) > 0) {
        takes_part(actor, OP_GET_DATA, name_number(deed->name) - 1, actor->part.hold_ns);
    } else {
        actor_owes(actor, OBSERVE_CONFIGURATION_USED, configuration->lowest, configuration->highest);
        thinks(actor);
    }
}

static void configuration_learns(struct actor *actor, const struct deed *deed)
{
    const struct configuration *configuration = actor->memory;
    if (actor->part.place == 0) {
        writer_learns(actor, deed);
    } else if (deed->opcode == OP_EXISTS && deed->is_ok) {
        takes_part(actor, OP_GET_DATA, actor->part.size - 1, 0);
    } else if (deed->opcode == OP_EXISTS && actor->part.variant == READY) {
        actor_waits(actor, "ready");
    } else if (deed->is_ok && !configuration->is_stale) {
        sees_part(actor, deed);
    } else {
        thinks(actor);
    }
}

static void configuration_hears(struct actor *actor, int32_t event, const char *name)
{
    struct configuration *configuration = actor->memory;
    (void)name;
    configuration->is_stale = configuration->is_stale || event != EVENT_NODE_CREATED;
}

/* A new session begins anew. */
static void configuration_moves(struct actor *actor, enum session_state state)
{
    struct configuration *configuration = actor->memory;
    if (state == SESSION_CONNECTING) {
        configuration->is_changing = configuration->is_asking_again = false;
    }
}

const struct conduct conduct_configuration = {
    .memory_octets = sizeof(struct configuration),
    .guarantee = GUARANTEE_WHOLE_CONFIGURATION,
    .owed = {OBSERVE_CONFIGURATION_USED},
    .asks = configuration_asks,
    .learns = configuration_learns,
    .doubts = configuration_doubts,
    .hears = configuration_hears,
    .moves = configuration_moves,
};
