/* Limits: clients send requests of the maximum size and one byte more; invalid paths, flags and versions; empty and
 * absent data; multis with no parts and with very many; and deep trees.  Servers refuse much of it, and a refusal
 * changes nothing. */
#include <string.h>

#include "protocol/tree/tree.h"
#include "sim/clients/workload_turn.h"

#define CROWD 100 /* children that are created and deleted together */
#define CHAIN 20  /* nested znodes that are created and deleted together */

/* The overhead of a setData request and of an answer to getData. */
#define AROUND_REQUEST 20
#define AROUND_ANSWER 88

enum step {
    STEP_LOOK,
    STEP_CHANGE,
};

static bool setup(struct workload_turn *turn, uint32_t n, struct operation *create, char path[TURN_PATH_MAX])
{
    static const char *const names[] = {"full", "readable"};
    if (n >= ARRAY_LENGTH(names)) {
        return false;
    }
    create->path = turn_path(turn, names[n], -1, path);
    return true;
}

static bool is_one_in(struct workload_turn *turn, uint64_t count)
{
    return random_chance(turn->random, 1, count);
}

/* ---- sizes ---- */

/* Sends the longest request that a server accepts, or one byte more, which makes it disconnect.  Or writes data that
 * makes the longest answer that a client accepts. */
static void fill(struct workload_turn *turn)
{
    char path[TURN_PATH_MAX], value[TURN_VALUE_MAX];
    size_t most = turn_packet_max(turn);
    struct operation operation = {.opcode = OP_SET_DATA, .version = -1};
    if (is_one_in(turn, 2)) {
        operation.path = turn_path(turn, "readable", -1, path);
        operation.data = turn_long_value(turn, most - AROUND_ANSWER, value);
    } else {
        operation.path = turn_path(turn, "full", -1, path);
        most += is_one_in(turn, 8) ? 1 : 0;
        operation.data = turn_long_value(turn, most - AROUND_REQUEST - bytes_size(operation.path), value);
    }
    turn_submit(turn, &operation, STEP_CHANGE, 0);
}

/* The data is empty, absent, or a single byte. */
static void empty(struct workload_turn *turn)
{
    static const struct bytes data[] = {{(const uint8_t *)"", 0}, {NULL, -1}, {(const uint8_t *)"\0", 1}};
    char path[TURN_PATH_MAX];
    struct operation operation = {
        .opcode = OP_SET_DATA,
        .path = turn_path(turn, "readable", -1, path),
        .data = data[random_below(turn->random, ARRAY_LENGTH(data))],
        .version = -1,
    };
    turn_submit(turn, &operation, STEP_CHANGE, 0);
}

/* ---- numbers of parts, children and levels ---- */

/* All children of a znode in one transaction, or none, in which it comes or goes itself. */
static void crowd(struct workload_turn *turn)
{
    char paths[CROWD][TURN_PATH_MAX], path[TURN_PATH_MAX];
    struct operation parts[CROWD + 1];
    bool creates = is_one_in(turn, 2);
    uint32_t count = is_one_in(turn, 4) ? (uint32_t)random_below(turn->random, 2) : CROWD + 1;
    int32_t opcode = creates ? OP_CREATE : OP_DELETE;
    for (uint32_t i = 0; i < CROWD; i++) {
        struct bytes child = turn_path(turn, "crowd/", i, paths[i]);
        parts[creates ? i + 1 : i] = (struct operation){.opcode = opcode, .path = child, .version = -1};
    }
    parts[creates ? 0 : CROWD] =
        (struct operation){.opcode = opcode, .path = turn_path(turn, "crowd", -1, path), .version = -1};
    struct operation all = {.opcode = OP_MULTI, .parts = parts, .part_count = count};
    turn_submit(turn, &all, STEP_CHANGE, 0);
}

/* "ROOT/chain/d/d/d..." in one transaction, or the lower half of it. */
static void chain(struct workload_turn *turn)
{
    char path[TURN_PATH_MAX];
    struct operation parts[CHAIN];
    struct bytes top = turn_path(turn, "chain", -1, path);
    bool creates = is_one_in(turn, 2);
    uint32_t first = is_one_in(turn, 2) ? 0 : CHAIN / 2;
    for (uint32_t level = 0; level < CHAIN; level++) {
        memcpy(path + top.length + 2 * level, "/d", 2);
        parts[creates ? level : CHAIN - 1 - level] = (struct operation){
            .opcode = creates ? OP_CREATE : OP_DELETE,
            .path = {top.data, top.length + 2 * (int32_t)level},
            .version = -1,
        };
    }
    struct operation all = {.opcode = OP_MULTI, .parts = creates ? parts + first : parts, .part_count = CHAIN - first};
    turn_submit(turn, &all, STEP_CHANGE, 0);
}

/* ---- invalid requests ---- */

/* These follow the workload's path; the last ones are valid. */
static const char *const tails[] = {
    "/",         "//a",           "/./a",          "/..",       "/\x1f",        "/\x7f",
    "/\xc2\x9f", "/\xee\x80\x80", "/\xef\xbf\xb0", "/\xe2\x82", "/nobody/here", "/...",
    "/\xc2\xa0", "/\xe2\x82\xac", "/\xef\xbf\xaf",
};

static struct bytes draw_path(struct workload_turn *turn, char path[TURN_PATH_MAX])
{
    static const char *const wholes[] = {"", "/", "x", "x/y"};
    if (is_one_in(turn, 16)) {
        return bytes_null();
    }
    if (is_one_in(turn, 4)) {
        return bytes_of(wholes[random_below(turn->random, ARRAY_LENGTH(wholes))]);
    }
    const char *tail = tails[random_below(turn->random, ARRAY_LENGTH(tails))];
    size_t root = strlen(turn->setting->path), length = strlen(tail);
    memcpy(path, turn->setting->path, root);
    memcpy(path + root, tail, length);
    return (struct bytes){(const uint8_t *)path, (int32_t)(root + length)};
}

static int32_t draw_version(struct workload_turn *turn)
{
    static const int32_t versions[] = {-1, -1, 0, -2, INT32_MIN, INT32_MAX};
    return versions[random_below(turn->random, ARRAY_LENGTH(versions))];
}

/* With an id that nobody can have. */
static struct acl_list acl_for_nobody(void)
{
    static const uint8_t octets[] = "\0\0\0\1\0\0\0\37\0\0\0\5world\0\0\0\6nobody";
    return (struct acl_list){{octets, sizeof octets - 1}};
}

/* By itself or as the only part of a multi. */
static void submit_somehow(struct workload_turn *turn, const struct operation *operation)
{
    struct operation one = {.opcode = OP_MULTI, .parts = operation, .part_count = 1};
    turn_submit(turn, operation->opcode == OP_CHECK || is_one_in(turn, 4) ? &one : operation, STEP_CHANGE, 0);
}

static void stray(struct workload_turn *turn)
{
    static const int32_t opcodes[] = {OP_CREATE, OP_CREATE2, OP_DELETE, OP_DELETE, OP_CHECK, OP_SET_DATA, OP_SET_ACL};
    char path[TURN_PATH_MAX];
    struct operation operation = {
        .opcode = opcodes[random_below(turn->random, ARRAY_LENGTH(opcodes))],
        .path = draw_path(turn, path),
        .version = draw_version(turn),
    };
    if (opcode_is_create(operation.opcode)) {
        operation.flags = (int32_t)random_below(turn->random, MODE_CONTAINER);
    }
    if (operation.opcode == OP_SET_ACL) {
        operation.acl = is_one_in(turn, 2) ? acl_for_nobody() : acl_list_open();
    }
    submit_somehow(turn, &operation);
}

/* Built-in znodes cannot be deleted. */
static void remove_built_in(struct workload_turn *turn)
{
    static const char *const paths[] = {"/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config"};
    struct operation operation = {
        .opcode = OP_DELETE,
        .path = bytes_of(paths[random_below(turn->random, ARRAY_LENGTH(paths))]),
        .version = draw_version(turn),
    };
    turn_submit(turn, &operation, STEP_CHANGE, 0);
}

/* The choices include one value below the valid range and one above it. */
static int32_t draw_flags(struct workload_turn *turn)
{
    return (int32_t)random_below(turn->random, MODE_PERSISTENT_SEQUENTIAL_WITH_TTL + 3) - 1;
}

/* Creates a znode of an unknown kind or of one that needs another opcode, with a TTL out of range, and then a child
 * of the result.  A request often has several mistakes, and the first one decides the error. */
static void miscreate(struct workload_turn *turn)
{
    static const int32_t opcodes[] = {OP_CREATE, OP_CREATE2, OP_CREATE_TTL, OP_DELETE, OP_DELETE, OP_DELETE};
    static const int64_t ttls_ms[] = {INT64_MIN, -1, 0, 1, TTL_MS_MAX, TTL_MS_MAX + 1, INT64_MAX};
    char path[TURN_PATH_MAX];
    uint32_t key = turn_draw_key(turn);
    struct operation operation = {
        .opcode = opcodes[random_below(turn->random, ARRAY_LENGTH(opcodes))],
        .path = turn_path(turn, "odd", key, path),
        .flags = is_one_in(turn, 3) ? MODE_EPHEMERAL : draw_flags(turn),
        .ttl_ms = ttls_ms[random_below(turn->random, ARRAY_LENGTH(ttls_ms))],
        .version = draw_version(turn),
    };
    if (opcode_is_create(operation.opcode) && is_one_in(turn, 4)) {
        operation.acl = acl_for_nobody();
    }
    if (is_one_in(turn, 3)) {
        memcpy(path + operation.path.length, "/child", sizeof "/child" - 1);
        operation.path.length += (int32_t)sizeof "/child" - 1;
    }
    submit_somehow(turn, &operation);
}

/* ---- turns ---- */

static void look(struct workload_turn *turn)
{
    static const int32_t opcodes[] = {OP_EXISTS, OP_GET_DATA, OP_GET_CHILDREN, OP_GET_CHILDREN2, OP_GET_ACL};
    char path[TURN_PATH_MAX];
    struct operation operation = {.opcode = opcodes[random_below(turn->random, ARRAY_LENGTH(opcodes))]};
    switch (random_below(turn->random, 4)) {
    case 0:
        operation.path = draw_path(turn, path);
        break;
    case 1:
        operation.path = turn_path(turn, "crowd", -1, path);
        break;
    case 2:
        operation.path = turn_path(turn, "full", -1, path);
        operation.opcode = OP_EXISTS; /* the data with a Stat would be longer than clients accept */
        break;
    default:
        operation.path = turn_path(turn, "readable", -1, path);
        break;
    }
    turn_submit(turn, &operation, STEP_LOOK, 0);
}

static void act(struct workload_turn *turn)
{
    static void (*const changes[])(struct workload_turn *) = {fill,  empty,           crowd,     chain,    stray,
                                                              stray, remove_built_in, miscreate, miscreate};
    if (turn_draw(turn, PARAMETER_READ)) {
        look(turn);
    } else {
        changes[random_below(turn->random, ARRAY_LENGTH(changes))](turn);
    }
}

const struct workload_calls workload_limits = {
    .info =
        {
            .name = "limits",
            .description = "requests at and beyond every limit: of length, of parts and children, of paths, flags and "
                           "versions; lengths need 'set packetMax 64KiB' or less",
            .path = "/limits",
            .parameters = 1U << PARAMETER_RATE | 1U << PARAMETER_THINK | 1U << PARAMETER_WINDOW |
                          1U << PARAMETER_CLIENTS | 1U << PARAMETER_READ | 1U << PARAMETER_KEYS,
            .defaults =
                {
                    [PARAMETER_RATE] = 40000,
                    [PARAMETER_WINDOW] = 8,
                    [PARAMETER_READ] = 400000,
                    [PARAMETER_KEYS] = 3,
                },
        },
    .setup = setup,
    .act = act,
};
