/* The conduct of those who stand in line for a lock, a permit or the lead, or storm the door: see protocol/recipes/lock.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/actor.h"

#define USE_NS (500 * (int64_t)NS_PER_MS) /* of what is held for ever */
#define GUID_LENGTH 16
#define ROUNDS_ENOUGH 40 /* to be a reader once, if most rounds are a reader's */

enum { LOCK_QUEUE, LOCK_STUBBORN, LOCK_NAIVE, LOCK_SHARED, LOCK_REVOCABLE, LOCK_NAIVE_SHARED, LOCK_NAIVE_REVOCABLE };
enum { DOOR_OWNER, DOOR_NAIVE };

struct holder {
    bool wants, holds;
    bool may_let_go; /* before its time */
    bool has_synced; /* since a create is in doubt */
    bool is_in_doubt;
    bool may_ask_again; /* for the same name: it has not had that znode */
    bool was_woken;     /* by a deletion, and has not asked for anything since */
    int64_t rounds, readings;
    int64_t token, since_ns;
    char asked[ACTOR_NAME_MAX]; /* the name of its znode without the number */
    char own[ACTOR_NAME_MAX];   /* "": it knows of none */
};

static bool is_lock(const struct actor *actor, int64_t variant)
{
    return actor->part.kind == RECIPE_KIND_LOCK && actor->part.variant == variant;
}

static bool is_shared(const struct actor *actor)
{
    return is_lock(actor, LOCK_SHARED) || is_lock(actor, LOCK_NAIVE_SHARED);
}

static bool is_revocable(const struct actor *actor)
{
    return is_lock(actor, LOCK_REVOCABLE) || is_lock(actor, LOCK_NAIVE_REVOCABLE);
}

/* The third variant of each recipe lacks it. */
static bool has_guid(const struct actor *actor)
{
    return actor->part.variant != LOCK_NAIVE && actor->part.variant < LOCK_NAIVE_SHARED;
}

/* It lets go when it loses its connection. */
static bool is_careful(const struct actor *actor)
{
    return actor->part.kind != RECIPE_KIND_SIMPLE_LOCK && actor->part.variant != LOCK_STUBBORN &&
           !is_lock(actor, LOCK_NAIVE);
}

static bool elects(const struct actor *actor)
{
    return actor->part.kind == RECIPE_KIND_ELECTION;
}

static int64_t permits(const struct actor *actor)
{
    return actor->part.kind == RECIPE_KIND_SEMAPHORE ? actor->part.size : 1;
}

/* ---- wanting, holding, letting go ---- */

static void gets(struct actor *actor, int64_t token, int64_t limit)
{
    actor_owes(actor, elects(actor) ? OBSERVE_LEADING : OBSERVE_ACQUIRED, token, limit);
}

static void loses(struct actor *actor)
{
    struct holder *holder = actor->memory;
    if (holder->holds && !holder->may_let_go) {
        holder->may_let_go = true;
        actor_owes(actor, elects(actor) ? OBSERVE_RESIGNED : OBSERVE_RELEASED, holder->token, 0);
    }
}

static bool is_done(const struct actor *actor)
{
    const struct holder *holder = actor->memory;
    return actor->part.rounds != 0 && holder->rounds >= actor->part.rounds;
}

static void ends_round(struct actor *actor)
{
    struct holder *holder = actor->memory;
    holder->own[0] = '\0';
    actor->is.rests = is_done(actor);
    actor_pauses(actor, actor->part.think_ns / 2, actor->part.think_ns + actor->part.think_ns / 2);
}

static void uses(struct actor *actor)
{
    const struct holder *holder = actor->memory;
    int64_t hold_ns = actor->part.hold_ns;
    int64_t next_ns = hold_ns == 0 ? USE_NS : MIN(hold_ns / 4, holder->since_ns + hold_ns - actor->now_ns);
    actor_alarm(actor, MAX(next_ns, 0), "it uses what it holds again, or lets go after `hold`,");
}

static void begins_to_hold(struct actor *actor, int64_t token)
{
    struct holder *holder = actor->memory;
    actor_must(actor, holder->wants, "it says `waiting` before it takes anything");
    holder->wants = false;
    holder->holds = true;
    holder->token = token;
    holder->since_ns = actor->now_ns;
    actor_owes(actor, OBSERVE_ACCESSED, token, 0);
    actor_idles(actor);
}

static void ends_to_hold(struct actor *actor, int64_t token)
{
    struct holder *holder = actor->memory;
    bool is_time =
        actor->part.hold_ns > 0 && (actor->is_untimed || actor->now_ns - holder->since_ns >= actor->part.hold_ns);
    actor_must(actor, holder->holds && token == holder->token, "it lets go of what it holds, once");
    actor_must(actor, is_time || holder->may_let_go,
               "it holds for `hold`, unless it is disconnected or asked to let go");
    holder->holds = holder->may_let_go = false;
    actor_alarm(actor, 0, NULL);
    if (actor->is.has_session) {
        actor_goes_on(actor, OP_DELETE, "%s", holder->own);
    }
}

static void holder_says(struct actor *actor, enum observation_type type, const int64_t values[2])
{
    struct holder *holder = actor->memory;
    if (type == OBSERVE_WAITING) {
        actor_must(actor, !holder->holds && !is_done(actor), "it begins `rounds` rounds, one after the other");
        holder->wants = true;
        holder->rounds++;
        actor->is.latest_ns = actor->now_ns;
    } else if (type == OBSERVE_ACQUIRED || type == OBSERVE_LEADING) {
        begins_to_hold(actor, values[0]);
    } else if (type == OBSERVE_RELEASED || type == OBSERVE_RESIGNED) {
        actor_must(actor, elects(actor) == (type == OBSERVE_RESIGNED), "leaders resign, and holders release");
        ends_to_hold(actor, values[0]);
    } else if (type == OBSERVE_ACCESSED) {
        actor_must(actor, holder->holds && values[0] == holder->token, "it uses only what it holds, with its token");
        uses(actor);
    } else if (type == OBSERVE_NOTIFIED) {
        actor_must(actor, holder->was_woken && !is_shared(actor),
                   "a deletion notifies who waits for an exclusive lock");
    }
}

static void holder_moves(struct actor *actor, enum session_state state)
{
    struct holder *holder = actor->memory;
    if (session_state_is_over(state) || (state == SESSION_DISCONNECTED && is_careful(actor))) {
        loses(actor);
    }
    if (state == SESSION_CONNECTING) {
        holder->wants = holder->is_in_doubt = false;
        holder->own[0] = '\0';
        actor->is.rests = is_done(actor);
    }
}

static void holder_hears(struct actor *actor, int32_t event, const char *name)
{
    struct holder *holder = actor->memory;
    holder->was_woken = event == EVENT_NODE_DELETED;
    if (holder->was_woken && actor->is.waits && strcmp(name, actor->is.awaited) == 0 && !is_shared(actor)) {
        actor_owes(actor, OBSERVE_NOTIFIED, 0, 0);
    }
    if (event == EVENT_NODE_DATA_CHANGED && is_revocable(actor) && strcmp(name, holder->own) == 0) {
        loses(actor);
        holder->may_let_go = holder->holds || actor->is.debt_count > 0;
    }
}

/* ---- in line ---- */

static bool is_reader(const char *name)
{
    return strstr(name, "r-") != NULL;
}

static void joins_line(struct actor *actor, const struct deed *deed)
{
    struct holder *holder = actor->memory;
    bool is_again = strcmp(deed->name, holder->asked) == 0;
    actor_must(actor, holder->own[0] == '\0' && !holder->is_in_doubt,
               "it has one znode, and looks for one that is in doubt");
    actor_must(actor, strlen(deed->name) == (has_guid(actor) ? GUID_LENGTH + 1 : 0) + strlen("w-"),
               "its znode bears a GUID, as its variant says");
    actor_must(actor, is_shared(actor) || !is_reader(deed->name), "only shared locks have readers");
    actor_must(actor, !has_guid(actor) || holder->may_ask_again || strncmp(deed->name, holder->asked, GUID_LENGTH) != 0,
               "each new znode has a new GUID");
    holder->may_ask_again = true;
    holder->readings += is_reader(deed->name) && !is_again;
    bool is_due = is_shared(actor) && actor->part.read_ppm >= 500000 && holder->rounds > ROUNDS_ENOUGH;
    actor_must(actor, !is_due || holder->readings > 0, "it is a reader in `read` of its rounds");
    g_strlcpy(holder->asked, deed->name, sizeof holder->asked);
}

static void line_asks(struct actor *actor, const struct deed *deed)
{
    const struct holder *holder = actor->memory;
    bool is_leaving = deed_is(deed, OP_DELETE, holder->own);
    actor_must(actor, !holder->holds, "it says that it lets go before it does");
    actor_must(actor, holder->wants || is_leaving, "it says `waiting` before it asks");
    if (deed->opcode == OP_CREATE) {
        joins_line(actor, deed);
    }
}

static void line_doubts(struct actor *actor, const struct deed *deed)
{
    struct holder *holder = actor->memory;
    if (deed->opcode == OP_CREATE && has_guid(actor)) {
        holder->is_in_doubt = true;
        holder->has_synced = false;
    }
}

static void finds_own(struct actor *actor, char **siblings)
{
    struct holder *holder = actor->memory;
    holder->is_in_doubt = !holder->has_synced;
    for (char **name = siblings; *name != NULL; name++) {
        if (g_str_has_prefix(*name, holder->asked)) {
            holder->is_in_doubt = false;
            g_strlcpy(holder->own, *name, sizeof holder->own);
        }
    }
}

static void finds_place(struct actor *actor, char **siblings)
{
    struct holder *holder = actor->memory;
    const char *nearest = NULL;
    int64_t ahead = 0;
    holder->may_ask_again = false;
    for (char **name = siblings; *name != NULL; name++) {
        if (name_number(*name) < name_number(holder->own) && !(is_reader(holder->own) && is_reader(*name))) {
            ahead++;
            nearest = nearest == NULL || name_number(*name) > name_number(nearest) ? *name : nearest;
        }
    }
    if (!g_strv_contains((const char *const *)siblings, holder->own)) {
        holder->own[0] = '\0';
        actor_goes_on(actor, OP_CREATE, "*");
    } else if (is_lock(actor, LOCK_NAIVE_SHARED)) {
        actor_hurries(actor);
    } else if (ahead >= permits(actor) && permits(actor) > 1) {
        actor_waits(actor, "");
    } else {
        actor_goes_on(actor, OP_GET_DATA, "%s", ahead < permits(actor) || nearest == NULL ? holder->own : nearest);
    }
}

static void sees_line(struct actor *actor, const struct deed *deed)
{
    const struct holder *holder = actor->memory;
    char **siblings = deed_children(actor, deed);
    if (holder->is_in_doubt) {
        finds_own(actor, siblings);
    } else if (holder->own[0] != '\0') {
        finds_place(actor, siblings);
    } else if (g_strv_length(siblings) < permits(actor)) { /* the naive semaphore looks first */
        actor_goes_on(actor, OP_CREATE, "*");
    } else {
        actor_idles(actor);
    }
    g_strfreev(siblings);
}

static void sees_own(struct actor *actor, const struct deed *deed)
{
    struct holder *holder = actor->memory;
    if (!deed->is_ok) {
        holder->own[0] = '\0';
        actor_goes_on(actor, OP_CREATE, "*");
        return;
    }
    gets(actor, deed->stat.czxid, is_reader(holder->own) ? 0 : permits(actor));
    holder->may_let_go = data_is(deed->found, "unlock");
    if (holder->may_let_go) {
        actor_owes(actor, OBSERVE_RELEASED, deed->stat.czxid, 0);
    }
}

static void sees_other(struct actor *actor, const struct deed *deed)
{
    if (!deed->is_ok) {
        actor_goes_on(actor, OP_GET_CHILDREN, "%s", "");
    } else if (deed->opcode == OP_GET_DATA && is_revocable(actor) && !data_is(deed->found, "unlock")) {
        actor_goes_on(actor, is_lock(actor, LOCK_REVOCABLE) ? OP_SET_DATA : OP_DELETE, "%s", deed->name);
    } else {
        actor_waits(actor, deed->name);
    }
}

static void line_learns(struct actor *actor, const struct deed *deed)
{
    struct holder *holder = actor->memory;
    if (deed->opcode == OP_CREATE && deed->is_ok) {
        struct bytes path = record_octets(actor->history->record, deed->row->result_path);
        g_snprintf(holder->own, sizeof holder->own, "%s%010" G_GINT64_FORMAT, deed->name, data_number(path));
        actor_hurries(actor);
    } else if (deed->opcode == OP_SYNC) {
        holder->has_synced = true;
        actor_goes_on(actor, OP_GET_CHILDREN, "%s", "");
    } else if (deed->opcode == OP_GET_CHILDREN && deed->is_ok) {
        sees_line(actor, deed);
    } else if (deed_is(deed, OP_GET_DATA, holder->own)) {
        sees_own(actor, deed);
    } else if (deed_is(deed, OP_DELETE, holder->own)) {
        ends_round(actor);
    } else if (deed->opcode != OP_CREATE && deed->opcode != OP_GET_CHILDREN) {
        sees_other(actor, deed);
    }
}

const struct conduct conduct_line = {
    .memory_octets = sizeof(struct holder),
    .guarantee = GUARANTEE_MUTUAL_EXCLUSION,
    .owed = {OBSERVE_ACQUIRED, OBSERVE_LEADING},
    .asks = line_asks,
    .learns = line_learns,
    .doubts = line_doubts,
    .hears = holder_hears,
    .says = holder_says,
    .moves = holder_moves,
};

/* ---- at the door ---- */

static void door_asks(struct actor *actor, const struct deed *deed)
{
    struct holder *holder = actor->memory;
    actor_must(actor, !holder->holds, "it says that it lets go before it does");
    actor_must(actor, holder->wants || deed->opcode != OP_CREATE, "it says `waiting` before it asks");
    actor_must(actor, !holder->is_in_doubt || deed->opcode == OP_EXISTS,
               "it deletes again only a znode that is still its own");
    g_strlcpy(holder->own, deed->name, sizeof holder->own);
}

static void door_doubts(struct actor *actor, const struct deed *deed)
{
    struct holder *holder = actor->memory;
    holder->is_in_doubt = holder->is_in_doubt || (deed->opcode == OP_DELETE && actor->part.variant == DOOR_OWNER);
}

static void door_learns(struct actor *actor, const struct deed *deed)
{
    struct holder *holder = actor->memory;
    bool is_own = deed_found_own(actor, deed) && actor->part.variant == DOOR_OWNER;
    holder->is_in_doubt = false;
    if (deed->opcode == OP_CREATE && deed->is_ok) {
        gets(actor, deed->row->zxid, 1);
    } else if (deed->opcode == OP_CREATE) {
        actor_goes_on(actor, OP_EXISTS, "lock");
    } else if (!holder->wants && deed->opcode == OP_EXISTS && is_own) {
        actor_goes_on(actor, OP_DELETE, "lock");
    } else if (!holder->wants) {
        ends_round(actor);
    } else if (is_own) {
        gets(actor, deed->stat.czxid, 1);
    } else if (deed->is_ok) {
        actor_waits(actor, "lock");
    } else {
        actor_goes_on(actor, OP_CREATE, "lock");
    }
}

const struct conduct conduct_door = {
    .memory_octets = sizeof(struct holder),
    .guarantee = GUARANTEE_MUTUAL_EXCLUSION,
    .owed = {OBSERVE_ACQUIRED},
    .asks = door_asks,
    .learns = door_learns,
    .doubts = door_doubts,
    .hears = holder_hears,
    .says = holder_says,
    .moves = holder_moves,
};
