/* Families: clients delete the parents of ephemeral znodes as soon as these are empty, while the children's sessions
 * end.  A parent is deleted alone, or in one transaction with its children.  A client that sees a child disappear
 * deletes the parent at once. */
#include <string.h>

#include "sim/clients/workload_turn.h"

enum step {
    STEP_LIST,
    STEP_CHANGE,
};

struct state {
    struct churn churn;
};

_Static_assert(sizeof(struct state) <= WORKLOAD_STATE_MAX, "fits");

struct family {
    char paths[3][TURN_PATH_MAX];
    struct bytes parent, mine, child; /* this client's child, and one that any client creates */
};

static void name_family(struct workload_turn *turn, struct family *family)
{
    uint32_t key = turn_draw_key(turn);
    family->parent = turn_path(turn, "parent", key, family->paths[0]);
    char child[32];
    g_snprintf(child, sizeof child, "parent%u/of", key);
    family->mine = turn_path(turn, child, turn->client, family->paths[1]);
    g_snprintf(child, sizeof child, "parent%u/child", key);
    family->child = turn_path(turn, child, -1, family->paths[2]);
}

static struct operation create(struct bytes path, int32_t flags)
{
    return (struct operation){.opcode = OP_CREATE, .path = path, .flags = flags};
}

static struct operation delete (struct bytes path)
{
    return (struct operation){.opcode = OP_DELETE, .path = path, .version = -1};
}

static void submit_all(struct workload_turn *turn, const struct operation *parts, uint32_t count)
{
    struct operation all = {.opcode = OP_MULTI, .parts = parts, .part_count = count};
    turn_submit(turn, &all, STEP_CHANGE, 0);
}

static void submit(struct workload_turn *turn, struct operation operation)
{
    turn_submit(turn, &operation, STEP_CHANGE, 0);
}

static void change(struct workload_turn *turn, const struct family *family)
{
    const struct operation founded[] = {create(family->parent, MODE_PERSISTENT), create(family->mine, MODE_EPHEMERAL)};
    const struct operation ended[] = {delete (family->mine), delete (family->parent)};
    const struct operation replaced[] = {delete (family->mine), delete (family->parent),
                                         create(family->parent, MODE_PERSISTENT), create(family->mine, MODE_EPHEMERAL)};
    switch (random_below(turn->random, 8)) {
    case 0:
    case 1:
        submit_all(turn, founded, ARRAY_LENGTH(founded));
        break;
    case 2:
        submit_all(turn, ended, ARRAY_LENGTH(ended));
        break;
    case 3:
        submit_all(turn, replaced, ARRAY_LENGTH(replaced));
        break;
    case 4:
        submit(turn, delete (family->parent));
        break;
    case 5:
        submit(turn,
               random_chance(turn->random, 1, 3) ? create(family->child, MODE_PERSISTENT) : delete (family->child));
        break;
    default:
        submit(turn, create(family->mine, MODE_EPHEMERAL));
        break;
    }
}

/* Its last request creates a child, which is deleted with the session. */
static void leave(struct workload_turn *turn, const struct family *family)
{
    submit(turn, create(family->mine, MODE_EPHEMERAL));
    turn_close_session(turn);
}

static void act(struct workload_turn *turn)
{
    struct state *state = turn->state;
    struct family family;
    name_family(turn, &family);
    if (turn_is_time_to_close(turn, &state->churn)) {
        leave(turn, &family);
    } else if (turn_draw(turn, PARAMETER_READ)) {
        struct operation list = {.opcode = OP_GET_CHILDREN2, .path = family.parent, .watch = true};
        turn_submit(turn, &list, STEP_LIST, 0);
    } else {
        change(turn, &family);
    }
}

static void event(struct workload_turn *turn, int32_t type, struct bytes path)
{
    if (type == EVENT_NODE_CHILDREN_CHANGED && turn_path_number(turn, "parent", path) >= 0) {
        submit(turn, delete (path));
    }
}

const struct workload_calls workload_families = {
    .info =
        {
            .name = "families",
            .description = "parents of ephemeral znodes are deleted, alone or together with their children, while the "
                           "sessions that own the children end",
            .path = "/families",
            .parameters = 1U << PARAMETER_RATE | 1U << PARAMETER_THINK | 1U << PARAMETER_WINDOW |
                          1U << PARAMETER_CLIENTS | 1U << PARAMETER_READ | 1U << PARAMETER_KEYS | 1U << PARAMETER_CHURN,
            .defaults =
                {
                    [PARAMETER_RATE] = 40000,
                    [PARAMETER_WINDOW] = 8,
                    [PARAMETER_READ] = 300000,
                    [PARAMETER_KEYS] = 3,
                    [PARAMETER_CHURN] = INT64_C(4000000000),
                },
        },
    .state_octets = sizeof(struct state),
    .act = act,
    .event = event,
};
