/* The conduct of the writer and the readers of a letterbox: see protocol/recipes/applications.h. */
#include "checker/passes/recipe_conformance/actor.h"

enum { PLAIN, SYNC };

struct letterbox {
    int64_t version;
    bool is_writing, is_in_doubt;
    bool is_reading, is_thinking;
    bool was_told; /* and may not have got to it yet */
};

static void thinks(struct actor *actor)
{
    struct letterbox *letterbox = actor->memory;
    letterbox->is_writing = letterbox->is_reading = false;
    letterbox->is_thinking = true;
    actor_pauses(actor, letterbox->was_told ? 0 : actor->part.think_ns, actor->part.think_ns);
    letterbox->was_told = false;
}

static void letterbox_asks(struct actor *actor, const struct deed *deed)
{
    struct letterbox *letterbox = actor->memory;
    letterbox->is_thinking = false;
    if (deed->opcode == OP_SET_DATA) {
        actor_must(actor, actor->part.place == 0 && !letterbox->is_in_doubt,
                   "the first client writes, and reads what became of a write in doubt");
        actor_must(actor, data_number(deed->data) == letterbox->version + !letterbox->is_writing,
                   "it writes one version after the other");
        letterbox->version = data_number(deed->data);
        letterbox->is_writing = true;
    } else if (deed->opcode != OP_CREATE) {
        actor_must(actor, letterbox->is_reading || letterbox->is_in_doubt, "a reader says `read-begun` before it asks");
    }
}

static void letterbox_doubts(struct actor *actor, const struct deed *deed)
{
    struct letterbox *letterbox = actor->memory;
    letterbox->is_in_doubt = letterbox->is_in_doubt || deed->opcode == OP_SET_DATA;
    if (letterbox->is_reading && actor->is.has_session) {
        letterbox->is_reading = false;
        actor_pauses(actor, 0, ACTOR_RETRY_NS + actor->part.think_ns);
    }
}

static void letterbox_learns(struct actor *actor, const struct deed *deed)
{
    struct letterbox *letterbox = actor->memory;
    bool is_there = deed->opcode == OP_SET_DATA || (deed->is_ok && data_number(deed->found) == letterbox->version);
    letterbox->is_in_doubt = false;
    if (deed->opcode == OP_SYNC) {
        actor_goes_on(actor, OP_GET_DATA, "letter");
    } else if (letterbox->is_writing && !is_there) {
        actor_goes_on(actor, OP_SET_DATA, "letter");
    } else {
        if (letterbox->is_writing) {
            actor_owes(actor, OBSERVE_WROTE, 0, letterbox->version);
        } else if (letterbox->is_reading && deed->is_ok) {
            actor_owes(actor, OBSERVE_READ_DONE, 0, data_number(deed->found));
        }
        thinks(actor);
    }
}

static void letterbox_says(struct actor *actor, enum observation_type type, const int64_t values[2])
{
    struct letterbox *letterbox = actor->memory;
    (void)values;
    if (type == OBSERVE_READ_BEGUN) {
        actor_must(actor, actor->part.place != 0, "all but the first client read");
        letterbox->is_reading = true;
        int64_t earliest_ns = actor->is.earliest_ns;
        actor_goes_on(actor, actor->part.variant == SYNC ? OP_SYNC : OP_GET_DATA, "letter");
        actor->is.earliest_ns = earliest_ns;
    }
}

static void letterbox_moves(struct actor *actor, enum session_state state)
{
    struct letterbox *letterbox = actor->memory;
    if (session_state_is_over(state) || state == SESSION_CONNECTING) {
        *letterbox = (struct letterbox){.version = letterbox->version, .was_told = letterbox->was_told};
    }
}

static void letterbox_is_told(struct actor *actor)
{
    struct letterbox *letterbox = actor->memory;
    letterbox->was_told = true;
    if (letterbox->is_thinking) {
        actor_hurries(actor);
    }
}

const struct conduct conduct_letterbox = {
    .memory_octets = sizeof(struct letterbox),
    .guarantee = GUARANTEE_FRESH_READS,
    .owed = {OBSERVE_WROTE, OBSERVE_READ_DONE},
    .asks = letterbox_asks,
    .learns = letterbox_learns,
    .doubts = letterbox_doubts,
    .says = letterbox_says,
    .moves = letterbox_moves,
    .is_told = letterbox_is_told,
};
