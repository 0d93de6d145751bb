/* The conduct of a member of a group: see protocol/recipes/group.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/actor.h"

#define GUID_LENGTH 16

enum { WATCHED, ONCE, PERSISTENT, UNPROTECTED };

struct member {
    bool is_member, is_in_doubt, has_synced, has_viewed;
    int64_t since_ns;
    char asked[ACTOR_NAME_MAX]; /* the name of its znode without the number */
    char own[ACTOR_NAME_MAX];
};

static void joins(struct actor *actor, int64_t number)
{
    struct member *member = actor->memory;
    g_snprintf(member->own, sizeof member->own, "%s%010" G_GINT64_FORMAT, member->asked, number);
    member->is_member = true;
    member->is_in_doubt = member->has_viewed = false;
    member->since_ns = actor->now_ns;
    actor_owes(actor, OBSERVE_GROUP_JOINED, actor->part.place, 0);
    actor_goes_on(actor, OP_GET_CHILDREN, "%s", "");
    actor_alarm(actor, actor->part.hold_ns, actor->part.hold_ns == 0 ? NULL : "it leaves after `hold`,");
}

static void finds_own(struct actor *actor, char **siblings)
{
    struct member *member = actor->memory;
    member->is_in_doubt = !member->has_synced;
    actor_goes_on(actor, OP_CREATE, "*");
    for (char **name = siblings; *name != NULL && !member->is_member; name++) {
        if (g_str_has_prefix(*name, member->asked)) {
            joins(actor, name_number(*name));
        }
    }
}

static void views(struct actor *actor, const struct deed *deed, char **siblings)
{
    struct member *member = actor->memory;
    int64_t mask = 0;
    for (char **name = siblings; *name != NULL; name++) {
        const char *end = strrchr(*name, '-');
        int64_t place = end == NULL ? -1 : data_number((struct bytes){(const uint8_t *)*name, (int32_t)(end - *name)});
        mask |= place >= 0 && place < ACTOR_PLACES_MAX ? INT64_C(1) << place : 0;
    }
    actor_owes(actor, OBSERVE_GROUP_VIEWED, mask, deed->row->zxid);
    actor_must(actor, deed->row->watch == (actor->part.variant != ONCE || !member->has_viewed),
               "it watches the list, as its variant says");
    member->has_viewed = true;
    actor_idles(actor);
    actor_waits(actor, "");
}

static void member_asks(struct actor *actor, const struct deed *deed)
{
    struct member *member = actor->memory;
    actor_must(actor, deed->opcode == OP_GET_CHILDREN || !member->is_member, "it says that it leaves before it does");
    if (deed->opcode == OP_CREATE) {
        bool has_guid = strlen(deed->name) > GUID_LENGTH;
        actor_must(actor, !member->is_in_doubt, "it looks for a znode that is in doubt before it makes another");
        actor_must(actor, has_guid == (actor->part.variant != UNPROTECTED),
                   "its znode bears a GUID, as its variant says");
        g_strlcpy(member->asked, deed->name, sizeof member->asked);
    }
}

static void member_doubts(struct actor *actor, const struct deed *deed)
{
    struct member *member = actor->memory;
    if (deed->opcode == OP_CREATE && actor->part.variant != UNPROTECTED) {
        member->is_in_doubt = true;
        member->has_synced = false;
    }
}

static void member_learns(struct actor *actor, const struct deed *deed)
{
    struct member *member = actor->memory;
    if (deed->opcode == OP_CREATE && deed->is_ok) {
        joins(actor, data_number(record_octets(actor->history->record, deed->row->result_path)));
    } else if (deed->opcode == OP_SYNC) {
        member->has_synced = true;
        actor_goes_on(actor, OP_GET_CHILDREN, "%s", "");
    } else if (deed->opcode == OP_DELETE) {
        actor_pauses(actor, actor->part.think_ns, actor->part.think_ns);
    } else if (deed->opcode == OP_GET_CHILDREN && deed->is_ok) {
        char **siblings = deed_children(actor, deed);
        if (member->is_member) {
            views(actor, deed, siblings);
        } else {
            finds_own(actor, siblings);
        }
        g_strfreev(siblings);
    }
}

static void member_says(struct actor *actor, enum observation_type type, const int64_t values[2])
{
    struct member *member = actor->memory;
    if (type != OBSERVE_GROUP_LEFT) {
        return;
    }
    bool is_time =
        actor->part.hold_ns > 0 && (actor->is_untimed || actor->now_ns - member->since_ns >= actor->part.hold_ns);
    actor_must(actor, member->is_member && values[0] == actor->part.place, "it leaves once, as the member that it is");
    actor_must(actor, is_time || !actor->is.has_session, "it stays for `hold`, or as long as its session");
    member->is_member = false;
    actor_alarm(actor, 0, NULL);
    if (actor->is.has_session) {
        actor->is.has_cause = true;
        actor_goes_on(actor, OP_DELETE, "%s", member->own);
    }
}

static void member_moves(struct actor *actor, enum session_state state)
{
    struct member *member = actor->memory;
    if (session_state_is_over(state) && member->is_member) {
        actor_owes(actor, OBSERVE_GROUP_LEFT, actor->part.place, 0);
    }
    member->is_in_doubt = member->is_in_doubt && state != SESSION_CONNECTING;
}

const struct conduct conduct_group = {
    .memory_octets = sizeof(struct member),
    .guarantee = GUARANTEE_GROUP_MEMBERSHIP,
    .owed = {OBSERVE_GROUP_JOINED, OBSERVE_GROUP_VIEWED},
    .asks = member_asks,
    .learns = member_learns,
    .doubts = member_doubts,
    .says = member_says,
    .moves = member_moves,
};
