/* Load: the benchmark of the ZooKeeper paper (section 5.1).  Each client keeps `window` requests outstanding, and
 * sends the next one when an answer arrives.  Each request reads or blindly writes one of a few znodes. */
#include "sim/clients/workload_turn.h"

enum step {
    STEP_READ,
    STEP_WRITE,
};

static bool setup(struct workload_turn *turn, uint32_t n, struct operation *create, char path[TURN_PATH_MAX])
{
    static char value[TURN_VALUE_MAX]; /* so that reads before the first write have the same size */
    create->path = turn_path(turn, "l", n, path);
    create->data = turn_value(turn, value);
    return n < turn_setting(turn, PARAMETER_KEYS);
}

static void submit_one(struct workload_turn *turn)
{
    char path[TURN_PATH_MAX];
    char value[TURN_VALUE_MAX];
    struct operation operation = {.opcode = OP_GET_DATA, .path = turn_path(turn, "l", turn_draw_key(turn), path)};
    if (turn_draw(turn, PARAMETER_READ)) {
        turn_submit(turn, &operation, STEP_READ, 0);
        return;
    }
    operation.opcode = OP_SET_DATA;
    operation.data = turn_value(turn, value);
    operation.version = -1;
    turn_submit(turn, &operation, STEP_WRITE, 0);
}

static void act(struct workload_turn *turn)
{
    while (turn_room(turn) > 0) {
        submit_one(turn);
    }
}

/* After a failure, the application pauses before it refills its window. */
static void answer(struct workload_turn *turn, uint32_t step, uint64_t detail, const struct answer *answer)
{
    (void)step;
    (void)detail;
    if (answer_is_certain(answer)) {
        act(turn);
    }
}

const struct workload_calls workload_load = {
    .info =
        {
            .name = "load",
            .description = "as much as servers bear: each client always has a window of reads and writes under way",
            .path = "/load",
            .parameters = 1U << PARAMETER_WINDOW | 1U << PARAMETER_CLIENTS | 1U << PARAMETER_READ |
                          1U << PARAMETER_KEYS | 1U << PARAMETER_VALUE,
            .defaults =
                {
                    [PARAMETER_WINDOW] = 16,
                    [PARAMETER_READ] = 500000,
                    [PARAMETER_KEYS] = 4,
                    [PARAMETER_VALUE] = 1000,
                },
            .keys_max = 1000000,
        },
    .setup = setup,
    .act = act,
    .answer = answer,
};
