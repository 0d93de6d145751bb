/* Watchers: clients set watches of every kind on the same few znodes, and remove or check them by type, while others
 * change the znodes.  A removal affects only watches of that type; the others still fire.
 * With `members` and `variety`, the watches also meet ACLs, multis and znodes that the servers remove. */
#include "sim/clients/workload_members.h"

enum step {
    STEP_WATCH,
    STEP_REMOVE,
    STEP_CHANGE,
    STEP_AUTH,
};

static const uint8_t members_acl[] = "\0\0\0\1" ACL_OF_MEMBERS;

/* Identities add up.  So with `variety`, a second one comes before or after the one that the ACLs name. */
static void fresh(struct workload_turn *turn)
{
    const struct operation other = {.opcode = OP_AUTH, .path = bytes_of("digest"), .data = bytes_of("guest:guest")};
    bool has_other = turn_setting(turn, PARAMETER_VARIETY) > 0 && turn_setting(turn, PARAMETER_MEMBERS) > 0;
    if (has_other && turn->ordinal % 3 == 1) {
        turn_submit(turn, &other, STEP_AUTH, 0);
    }
    member_authenticate(turn, STEP_AUTH);
    if (has_other && turn->ordinal % 3 == 0) {
        turn_submit(turn, &other, STEP_AUTH, 0);
    }
}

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

static bool varies(struct workload_turn *turn)
{
    return turn_setting(turn, PARAMETER_VARIETY) > 0 && turn_draw(turn, PARAMETER_VARIETY);
}

static void draw_znode(struct workload_turn *turn, struct operation *create)
{
    if (turn_setting(turn, PARAMETER_MEMBERS) > 0 && random_chance(turn->random, 1, 2)) {
        create->acl = (struct acl_list){{members_acl, sizeof members_acl - 1}};
    }
    if (!varies(turn)) {
        return;
    }
    static const int32_t modes[] = {MODE_EPHEMERAL, MODE_CONTAINER, MODE_PERSISTENT_WITH_TTL};
    create->flags = modes[random_below(turn->random, ARRAY_LENGTH(modes))];
    if (create->flags == MODE_CONTAINER) {
        create->opcode = OP_CREATE_CONTAINER;
    } else if (create->flags == MODE_PERSISTENT_WITH_TTL) {
        create->opcode = OP_CREATE_TTL;
        create->ttl_ms = (int64_t)random_between(turn->random, 100, 3000);
    }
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
    if (operation->opcode == OP_CREATE) {
        draw_znode(turn, operation);
    }
    const struct operation parts[] = {{.opcode = OP_CHECK, .path = bytes_of(turn->setting->path), .version = -1},
                                      *operation};
    const struct operation multi = {.opcode = OP_MULTI, .parts = parts, .part_count = ARRAY_LENGTH(parts)};
    turn_submit(turn, varies(turn) ? &multi : operation, STEP_CHANGE, 0);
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
                          1U << PARAMETER_CLIENTS | 1U << PARAMETER_READ | 1U << PARAMETER_KEYS |
                          1U << PARAMETER_VALUE | 1U << PARAMETER_MEMBERS | 1U << PARAMETER_VARIETY,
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
    .fresh = fresh,
};
