/* Watchers: clients set watches of every kind on the same few znodes, and remove or check them by type, while others
 * change the znodes.  A removal affects only watches of that type; the others still fire. */
#include "sim/clients/workload_turn.h"

enum step {
    STEP_WATCH,
    STEP_REMOVE,
    STEP_CHANGE,
};

static void set_watch(struct workload_turn *turn, struct operation *operation)
{
    static const int32_t reads[] = {OP_EXISTS, OP_GET_DATA, OP_GET_CHILDREN, OP_GET_CHILDREN2};
    if (random_chance(turn->random, 1, 2)) {
        operation->opcode = reads[random_below(turn->random, ARRAY_LENGTH(reads))];
        operation->watch = true;
    } else {
        operation->opcode = OP_ADD_WATCH;
        operation->flags = random_chance(turn->random, 1, 2) ? ADD_WATCH_PERSISTENT : ADD_WATCH_PERSISTENT_RECURSIVE;
    }
    turn_submit(turn, operation, STEP_WATCH, 0);
}

/* Version 3.8 knows only the first three types. */
static void remove_watch(struct workload_turn *turn, struct operation *operation)
{
    operation->opcode = random_chance(turn->random, 2, 3) ? OP_REMOVE_WATCHES : OP_CHECK_WATCHES;
    operation->flags = (int32_t)random_between(turn->random, WATCHER_CHILDREN, WATCHER_PERSISTENT_RECURSIVE);
    turn_submit(turn, operation, STEP_REMOVE, 0);
}

static void change(struct workload_turn *turn, struct operation *operation)
{
    static const int32_t opcodes[] = {OP_CREATE, OP_SET_DATA, OP_SET_DATA, OP_DELETE};
    char value[TURN_VALUE_MAX];
    operation->opcode = opcodes[random_below(turn->random, ARRAY_LENGTH(opcodes))];
    operation->version = -1;
    if (operation->opcode != OP_DELETE) {
        operation->data = turn_value(turn, value);
    }
    turn_submit(turn, operation, STEP_CHANGE, 0);
}

/* A znode, or the child of one. */
static struct bytes draw_path(struct workload_turn *turn, char path[TURN_PATH_MAX])
{
    struct bytes parent = turn_path(turn, "w", turn_draw_key(turn), path);
    if (random_chance(turn->random, 2, 3)) {
        return parent;
    }
    path[parent.length] = '/';
    path[parent.length + 1] = 'c';
    return (struct bytes){parent.data, parent.length + 2};
}

static void act(struct workload_turn *turn)
{
    char path[TURN_PATH_MAX];
    struct operation operation = {.path = draw_path(turn, path)};
    if (!turn_draw(turn, PARAMETER_READ)) {
        change(turn, &operation);
    } else if (random_chance(turn->random, 2, 3)) {
        set_watch(turn, &operation);
    } else {
        remove_watch(turn, &operation);
    }
}

const struct workload_calls workload_watchers = {
    .info =
        {
            .name = "watchers",
            .description = "clients set watches of every kind on the same znodes and remove them by type, while others "
                           "change the znodes",
            .path = "/watchers",
            .parameters = 1U << PARAMETER_RATE | 1U << PARAMETER_THINK | 1U << PARAMETER_WINDOW |
                          1U << PARAMETER_CLIENTS | 1U << PARAMETER_READ | 1U << PARAMETER_KEYS | 1U << PARAMETER_VALUE,
            .defaults =
                {
                    [PARAMETER_RATE] = 40000,
                    [PARAMETER_WINDOW] = 8,
                    [PARAMETER_READ] = 500000,
                    [PARAMETER_KEYS] = 3,
                    [PARAMETER_VALUE] = 8,
                },
        },
    .act = act,
};
