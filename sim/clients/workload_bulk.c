/* Bulk: many of everything, below one parent.  Each client creates its `keys` znodes in bursts, most of them ephemeral,
 * and watches as many of its neighbour's.  Then it reads, changes, deletes and creates them again.
 *
 * Names grow with their number, so that some hundred watches need several setWatches packets.  Everything stays below
 * packetMax, because Apache's client never gets back into a session whose setWatches is too long.
 */
#include <string.h>

#include "sim/clients/workload_turn.h"

#define KEYS_MAX 1000
#define PADDING_MAX 600
#define BULK_PATH_MAX (TURN_PATH_MAX + PADDING_MAX)
#define HEADERS_OCTETS 512 /* of a packet, besides its names and data */
#define BURSTS 6           /* in which a client gets through its znodes, if its window allows */

struct state {
    uint32_t created, watched; /* in this session */
};

/* Returns how long each name may be, if all of them are to fill at most three quarters of a packet. */
static size_t room_for_name(const struct workload_turn *turn, uint32_t keys)
{
    return turn_packet_max(turn) * 3 / 4 / keys / MAX(turn->runners, 2);
}

static size_t plain_name_octets(const struct workload_turn *turn)
{
    return strlen(turn->setting->path) + sizeof "/of10000-1000" + sizeof(int32_t);
}

static uint32_t key_count(const struct workload_turn *turn)
{
    size_t most = room_for_name(turn, 1) / plain_name_octets(turn);
    return (uint32_t)CLAMP(most, 1, (size_t)turn_setting(turn, PARAMETER_KEYS));
}

static struct bytes name(const struct workload_turn *turn, uint32_t owner, uint32_t key, char path[BULK_PATH_MAX])
{
    char stem[16];
    g_snprintf(stem, sizeof stem, "of%u-", owner % turn->runners);
    struct bytes plain = turn_path(turn, stem, key, path);
    size_t room = MAX(room_for_name(turn, key_count(turn)), plain_name_octets(turn)) - plain_name_octets(turn);
    size_t padding = MIN(MIN(2 * (size_t)key, PADDING_MAX), room);
    memset(path + plain.length, '_', padding);
    return (struct bytes){plain.data, plain.length + (int32_t)padding};
}

static void write_own(struct workload_turn *turn, int32_t opcode, uint32_t key)
{
    char path[BULK_PATH_MAX], value[TURN_VALUE_MAX];
    struct operation write = {.opcode = opcode, .path = name(turn, turn->ordinal, key, path), .version = -1};
    if (opcode != OP_DELETE) {
        size_t room = turn_packet_max(turn) - HEADERS_OCTETS - (size_t)write.path.length;
        write.data = turn_long_value(turn, MIN((size_t)turn_setting(turn, PARAMETER_VALUE), room), value);
    }
    write.flags = opcode == OP_CREATE && key % 4 != 3 ? MODE_EPHEMERAL : MODE_PERSISTENT;
    turn_submit(turn, &write, 0, 0);
}

static void watch_neighbour(struct workload_turn *turn, uint32_t key)
{
    static const int32_t opcodes[] = {OP_EXISTS, OP_EXISTS, OP_GET_DATA, OP_GET_CHILDREN};
    char path[BULK_PATH_MAX];
    struct operation read = {.path = name(turn, turn->ordinal + 1, key, path), .watch = true};
    read.opcode = opcodes[random_below(turn->random, ARRAY_LENGTH(opcodes))];
    turn_submit(turn, &read, 0, 0);
}

static void list_all(struct workload_turn *turn)
{
    const char *root = turn->setting->path;
    struct operation list = {.opcode = OP_GET_CHILDREN2, .path = {(const uint8_t *)root, (int32_t)strlen(root)}};
    list.watch = true;
    if (room_for_name(turn, 1) >= plain_name_octets(turn)) {
        turn_submit(turn, &list, 0, 0);
    }
}

static void use(struct workload_turn *turn, uint32_t keys)
{
    static const int32_t writes[] = {OP_SET_DATA, OP_SET_DATA, OP_CREATE, OP_DELETE};
    uint32_t key = (uint32_t)random_below(turn->random, keys);
    if (!turn_draw(turn, PARAMETER_READ)) {
        write_own(turn, writes[random_below(turn->random, ARRAY_LENGTH(writes))], key);
    } else if (random_chance(turn->random, 1, (uint64_t)turn->runners + keys / 4 + 4)) {
        list_all(turn); /* the longer the list, the rarer */
    } else {
        watch_neighbour(turn, key);
    }
}

static void act(struct workload_turn *turn)
{
    struct state *state = turn->state;
    uint32_t keys = key_count(turn);
    bool is_complete = state->watched == keys;
    uint32_t burst = 1 + keys / (is_complete ? 16 * BURSTS : BURSTS);
    for (; burst > 0 && turn_room(turn) > 0; burst--) {
        if (state->created < keys) {
            write_own(turn, OP_CREATE, state->created++);
        } else if (state->watched < keys) {
            watch_neighbour(turn, state->watched++);
        } else {
            use(turn, keys);
        }
    }
}

static void fresh(struct workload_turn *turn)
{
    *(struct state *)turn->state = (struct state){0};
}

const struct workload_calls workload_bulk = {
    .info =
        {
            .name = "bulk",
            .description = "each client creates up to 1000 children of one znode, most of them ephemeral, and watches "
                           "as many; the rate counts bursts of requests",
            .path = "/bulk",
            .parameters = 1U << PARAMETER_RATE | 1U << PARAMETER_THINK | 1U << PARAMETER_WINDOW |
                          1U << PARAMETER_CLIENTS | 1U << PARAMETER_READ | 1U << PARAMETER_KEYS | 1U << PARAMETER_VALUE,
            .defaults =
                {
                    [PARAMETER_RATE] = 20000,
                    [PARAMETER_WINDOW] = 48,
                    [PARAMETER_READ] = 500000,
                    [PARAMETER_KEYS] = 200,
                    [PARAMETER_VALUE] = 8,
                },
            .keys_max = KEYS_MAX,
        },
    .state_octets = sizeof(struct state),
    .act = act,
    .fresh = fresh,
};
