/* The conduct of clients at a barrier and at a double barrier: see protocol/recipes/barrier.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/actor.h"

#define NAIVE 1

static bool is_done(const struct actor *actor, int64_t round)
{
    return actor->part.rounds != 0 && round >= actor->part.rounds;
}

/* ---- a gate ---- */

struct gate {
    int64_t round;
    bool has_seen;    /* those who wait: it was up */
    bool has_arrived; /* its keeper said so */
};

static void gate_asks(struct actor *actor, const struct deed *deed)
{
    const struct gate *gate = actor->memory;
    bool looks_ahead = deed->opcode == OP_EXISTS && !deed->row->watch;
    actor_must(actor, (deed->opcode == OP_EXISTS) == (actor->part.place != 0),
               "the first client keeps the gate, and the others look");
    actor_must(actor, name_number(deed->name) == gate->round + looks_ahead, "it takes one round after the other");
    actor_must(actor, deed->opcode != OP_CREATE || !is_done(actor, gate->round), "there are `rounds` gates");
    actor_must(actor, deed->opcode != OP_DELETE || gate->has_arrived,
               "it says `barrier-arrived` before it opens the gate");
}

static void sees_gate(struct actor *actor, const struct deed *deed)
{
    struct gate *gate = actor->memory;
    bool is_next = !deed->row->watch;
    bool was_up = gate->has_seen || (actor->part.variant == NAIVE && gate->round == 0);
    char name[ACTOR_NAME_MAX];
    g_snprintf(name, sizeof name, "gate-%" G_GINT64_FORMAT, gate->round);
    if (is_next ? deed->is_ok : !deed->is_ok && was_up) {
        actor_owes(actor, OBSERVE_BARRIER_ENTERED, gate->round, 1);
    } else if (is_next || deed->is_ok) {
        gate->has_seen = gate->has_seen || !is_next;
        actor_waits(actor, name);
    } else {
        actor_goes_on(actor, OP_EXISTS, "gate-%" G_GINT64_FORMAT, gate->round + 1);
    }
}

static void gate_learns(struct actor *actor, const struct deed *deed)
{
    struct gate *gate = actor->memory;
    if (deed->opcode == OP_EXISTS) {
        sees_gate(actor, deed);
    } else if (deed->opcode == OP_CREATE) {
        gate->has_arrived = false;
        actor_goes_on(actor, OP_DELETE, "%s", deed->name);
        actor_pauses(actor, actor->part.hold_ns, actor->part.hold_ns);
    } else {
        actor->is.rests = is_done(actor, ++gate->round);
        actor_pauses(actor, actor->part.think_ns, actor->part.think_ns);
    }
}

static void gate_says(struct actor *actor, enum observation_type type, const int64_t values[2])
{
    struct gate *gate = actor->memory;
    if (type == OBSERVE_BARRIER_ARRIVED) {
        actor_must(actor, values[0] == gate->round && values[1] == 1, "it arrives at the gate of this round");
        gate->has_arrived = true;
    } else if (type == OBSERVE_BARRIER_ENTERED) {
        gate->has_seen = false;
        actor->is.rests = is_done(actor, ++gate->round);
        actor_pauses(actor, 0, 0);
    }
}

const struct conduct conduct_barrier = {
    .memory_octets = sizeof(struct gate),
    .guarantee = GUARANTEE_BARRIER_ORDER,
    .owed = {OBSERVE_BARRIER_ENTERED},
    .any_event_wakes = true,
    .asks = gate_asks,
    .learns = gate_learns,
    .says = gate_says,
};

/* ---- a meeting ---- */

enum stage {
    STAGE_AWAY,
    STAGE_ARRIVED,
    STAGE_INSIDE,
    STAGE_LEAVING,
};

struct meeting {
    int64_t round;
    enum stage stage;
    bool is_ready;
    bool is_present; /* it knows of a znode of this session */
};

static const char *round_name(const struct actor *actor, const char *below, char name[ACTOR_NAME_MAX])
{
    const struct meeting *meeting = actor->memory;
    g_snprintf(name, ACTOR_NAME_MAX, "round-%" G_GINT64_FORMAT "%s", actor->part.variant == NAIVE ? 0 : meeting->round,
               below);
    return name;
}

static void enters(struct actor *actor)
{
    const struct meeting *meeting = actor->memory;
    actor_owes(actor, OBSERVE_BARRIER_ENTERED, meeting->round, actor->part.size);
}

static void meeting_asks(struct actor *actor, const struct deed *deed)
{
    const struct meeting *meeting = actor->memory;
    char name[ACTOR_NAME_MAX];
    actor_must(actor, meeting->stage == STAGE_ARRIVED || meeting->stage == STAGE_LEAVING,
               "it says that it arrives, or that it leaves, before it does");
    actor_must(actor, g_str_has_prefix(deed->name, round_name(actor, "", name)), "it takes one round after the other");
    actor_must(actor, deed->opcode != OP_GET_CHILDREN || meeting->stage != STAGE_ARRIVED || meeting->is_present,
               "it counts the others when it is there itself");
}

static void counts(struct actor *actor, int64_t count)
{
    const struct meeting *meeting = actor->memory;
    char name[ACTOR_NAME_MAX];
    if (meeting->is_ready) {
        enters(actor);
    } else if (count >= actor->part.size) {
        actor_goes_on(actor, OP_CREATE, "%s", round_name(actor, "/ready", name));
    } else {
        actor_waits(actor, round_name(actor, "/ready", name));
    }
}

static void sees_others(struct actor *actor, const struct deed *deed)
{
    const struct meeting *meeting = actor->memory;
    int64_t count = 0, lowest = INT64_MAX, highest = -1;
    bool is_there = false;
    char **names = deed_children(actor, deed);
    for (char **name = names; *name != NULL; name++) {
        if (g_str_has_prefix(*name, "p-")) {
            count++;
            lowest = MIN(lowest, name_number(*name));
            highest = MAX(highest, name_number(*name));
            is_there = is_there || name_number(*name) == actor->part.place;
        }
    }
    g_strfreev(names);
    if (meeting->stage != STAGE_LEAVING) {
        counts(actor, count);
    } else if (count == 0) {
        actor_owes(actor, OBSERVE_BARRIER_LEFT, meeting->round, actor->part.size);
    } else if (is_there && (count == 1 || lowest != actor->part.place)) {
        actor_goes_on(actor, OP_DELETE, "%s/p-%" G_GINT64_FORMAT, deed->name, actor->part.place);
    } else {
        actor_goes_on(actor, OP_EXISTS, "%s/p-%" G_GINT64_FORMAT, deed->name, is_there ? highest : lowest);
    }
}

static void meeting_learns(struct actor *actor, const struct deed *deed)
{
    struct meeting *meeting = actor->memory;
    bool is_of_ready = g_str_has_suffix(deed->name, "/ready");
    actor_hurries(actor);
    if (deed->opcode == OP_GET_CHILDREN) {
        sees_others(actor, deed);
    } else if (is_of_ready && deed->opcode == OP_EXISTS) {
        meeting->is_ready = deed->is_ok;
    } else if (is_of_ready) {
        enters(actor);
    } else if (meeting->stage == STAGE_LEAVING && deed->opcode == OP_EXISTS && deed->is_ok) {
        actor_waits(actor, deed->name);
    } else if (meeting->stage == STAGE_ARRIVED && strchr(deed->name, '/') != NULL) {
        meeting->is_present = deed->opcode == OP_CREATE ? deed->is_ok : deed_found_own(actor, deed);
        actor_pauses(actor, 0, meeting->is_present ? 0 : ACTOR_RETRY_NS);
    }
}

static void meeting_hears(struct actor *actor, int32_t event, const char *name)
{
    struct meeting *meeting = actor->memory;
    char ready[ACTOR_NAME_MAX];
    if (event == EVENT_NODE_CREATED && strcmp(name, round_name(actor, "/ready", ready)) == 0) {
        meeting->is_ready = true;
        if (actor->is.latest_ns == RECORD_NEVER && meeting->stage == STAGE_ARRIVED) {
            enters(actor);
        }
    }
}

static void meeting_says(struct actor *actor, enum observation_type type, const int64_t values[2])
{
    struct meeting *meeting = actor->memory;
    if (type == OBSERVE_BARRIER_ARRIVED || type == OBSERVE_BARRIER_LEAVING) {
        bool arrives = type == OBSERVE_BARRIER_ARRIVED;
        actor_must(actor, values[0] == meeting->round && values[1] == actor->part.size && !actor->is.rests,
                   "it takes `rounds` rounds, one after the other");
        actor_must(actor, meeting->stage == (arrives ? STAGE_AWAY : STAGE_INSIDE),
                   "it arrives, enters, is leaving and has left, in this order");
        meeting->stage = arrives ? STAGE_ARRIVED : STAGE_LEAVING;
        meeting->is_present = false;
        actor->is.latest_ns = actor->now_ns;
    } else if (type == OBSERVE_BARRIER_ENTERED) {
        meeting->stage = STAGE_INSIDE;
        actor_pauses(actor, actor->part.hold_ns, actor->part.hold_ns);
    } else if (type == OBSERVE_BARRIER_LEFT) {
        meeting->stage = STAGE_AWAY;
        actor->is.rests = is_done(actor, ++meeting->round);
        actor_pauses(actor, 0, 2 * actor->part.think_ns);
    }
}

/* A new session begins the round again, unless it was leaving. */
static void meeting_moves(struct actor *actor, enum session_state state)
{
    struct meeting *meeting = actor->memory;
    if (state == SESSION_CONNECTING && meeting->stage != STAGE_LEAVING) {
        meeting->stage = STAGE_AWAY;
    }
}

const struct conduct conduct_double_barrier = {
    .memory_octets = sizeof(struct meeting),
    .guarantee = GUARANTEE_BARRIER_ORDER,
    .owed = {OBSERVE_BARRIER_ENTERED, OBSERVE_BARRIER_LEFT},
    .any_event_wakes = true,
    .asks = meeting_asks,
    .learns = meeting_learns,
    .hears = meeting_hears,
    .says = meeting_says,
    .moves = meeting_moves,
};
