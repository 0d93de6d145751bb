/* The conduct of a site whose vote lives in ZooKeeper: see protocol/recipes/two_phase_commit.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/actor.h"

struct site {
    bool has_proposed, has_voted;
    bool has_changed;      /* since this look began */
    bool may_have_changed; /* an event came just when it began, or before it had to ask again */
    bool is_asking_again;
    bool is_patient; /* since `waits_from_ns`, in this session */
    bool has_waited; /* in any */
    int64_t first_wait_ns, waits_from_ns;
    int64_t yes, no; /* votes that this look has found */
};

static int64_t me(const struct actor *actor)
{
    return actor->part.place + 1;
}

static void site_asks(struct actor *actor, const struct deed *deed)
{
    struct site *site = actor->memory;
    bool is_late =
        site->has_waited && (actor->is_untimed || actor->now_ns - site->first_wait_ns >= actor->part.hold_ns);
    actor_must(actor, !actor->is.rests, "a site that has decided asks for nothing");
    actor_must(actor, actor->part.place != 0 || site->has_proposed, "the coordinator says that it begins");
    if (deed->opcode == OP_SET_DATA && name_number(deed->name) == me(actor)) {
        actor_must(actor, site->has_voted, "a site says how it votes before it does");
        actor_must(actor, is_late || data_is(deed->data, actor->part.size == 0 ? "commit" : "abort"),
                   "it votes as the scenario says");
    } else if (deed->opcode == OP_SET_DATA) {
        actor_must(actor, is_late && data_is(deed->data, "abort"),
                   "it aborts for another site after `timeout` of silence");
    } else if (deed_is(deed, OP_GET_DATA, "tx/s-1")) {
        site->yes = site->no = 0;
        site->may_have_changed = actor->is.heard_ns == actor->now_ns ||
                                 (site->is_asking_again && (site->has_changed || site->may_have_changed));
        site->has_changed = false;
    }
}

/* The silence is counted from the first look that left nothing to look at again, anew in each session. */
static void waits(struct actor *actor)
{
    struct site *site = actor->memory;
    site->waits_from_ns = site->is_patient ? site->waits_from_ns : actor->now_ns;
    site->first_wait_ns = site->has_waited ? site->first_wait_ns : actor->now_ns;
    site->is_patient = site->is_patient || !site->may_have_changed;
    site->has_waited = true;
    int64_t least_ns = site->may_have_changed ? 0 : site->first_wait_ns + actor->part.hold_ns - actor->now_ns;
    actor_pauses(actor, least_ns, MAX(site->waits_from_ns + actor->part.hold_ns - actor->now_ns, 0));
}

static void concludes(struct actor *actor)
{
    struct site *site = actor->memory;
    if (site->no > 0 || site->yes == actor->part.clients) {
        actor_owes(actor, OBSERVE_COMMIT_DECIDED, me(actor), site->no == 0);
    } else if (site->has_changed) {
        actor_hurries(actor);
    } else {
        waits(actor);
    }
}

static void site_learns(struct actor *actor, const struct deed *deed)
{
    struct site *site = actor->memory;
    int64_t number = name_number(deed->name);
    site->is_asking_again = false;
    site->yes += deed->opcode == OP_GET_DATA && data_is(deed->found, "commit");
    site->no += deed->opcode == OP_GET_DATA && data_is(deed->found, "abort");
    actor_hurries(actor);
    if (deed->opcode == OP_EXISTS && !deed->is_ok) {
        actor_waits(actor, deed->name);
    } else if (deed->opcode == OP_SET_DATA) {
        actor_goes_on(actor, OP_GET_DATA, "tx/s-1");
    } else if (deed->opcode == OP_GET_DATA && number < actor->part.clients) {
        actor_goes_on(actor, OP_GET_DATA, "tx/s-%" G_GINT64_FORMAT, number + 1);
    } else if (deed->opcode == OP_GET_DATA) {
        concludes(actor);
    }
}

static void site_doubts(struct actor *actor, const struct deed *deed)
{
    struct site *site = actor->memory;
    (void)deed;
    site->is_asking_again = true;
}

static void site_hears(struct actor *actor, int32_t event, const char *name)
{
    struct site *site = actor->memory;
    (void)event;
    (void)name;
    site->has_changed = true;
    actor->is.earliest_ns = 0;
    actor->is.latest_ns = MIN(actor->is.latest_ns, actor->now_ns + ACTOR_RETRY_NS);
}

static void site_says(struct actor *actor, enum observation_type type, const int64_t values[2])
{
    struct site *site = actor->memory;
    if (type == OBSERVE_COMMIT_PROPOSED) {
        actor_must(actor, actor->part.place == 0 && !site->has_proposed, "the coordinator begins once");
        site->has_proposed = true;
    } else if (type == OBSERVE_COMMIT_VOTED) {
        actor_must(actor, !site->has_voted && values[1] == (actor->part.size == 0),
                   "a site votes once, as the scenario says");
        site->has_voted = true;
    } else if (type == OBSERVE_COMMIT_DECIDED) {
        actor->is.rests = true;
    }
}

static void site_moves(struct actor *actor, enum session_state state)
{
    struct site *site = actor->memory;
    site->is_patient = site->is_patient && !session_state_is_over(state);
}

const struct conduct conduct_votes = {
    .memory_octets = sizeof(struct site),
    .guarantee = GUARANTEE_AC_VALIDITY,
    .owed = {OBSERVE_COMMIT_DECIDED},
    .any_event_wakes = true,
    .asks = site_asks,
    .learns = site_learns,
    .doubts = site_doubts,
    .hears = site_hears,
    .says = site_says,
    .moves = site_moves,
};
