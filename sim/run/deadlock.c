#include "sim/run/deadlock.h"

#include "protocol/base/ensure.h"
#include "protocol/outputs.h"
#include "sim/plugin/names.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define OBSERVE_AT_END OBSERVE_PLUGIN_FIRST

enum copy_state { COPY_ENDED, COPY_RUNS, COPY_BLOCKED };

static void fire(struct world *world, uint32_t node, const struct plugin_program *program, const char *timer)
{
    struct input input = {.type = INPUT_DEADLINE};
    input.deadline = (struct deadline){0, TIMER_PLUGIN, (uint32_t)program_find(&program->timers, timer)};
    world_step_node(world, node, &input);
}

/* Threads that a backlog has woken run with the copy's next timer.  A copy that has ended sets none. */
static bool is_held_up(const struct world_node *node)
{
    return node->paused || (node->took_backlog && node_next_deadline(node->node).at != INSTANT_NEVER);
}

static enum copy_state ask(struct world *world, uint32_t node, const struct plugin_program *program)
{
    if (world->nodes[node].life != LIFE_UP || is_held_up(&world->nodes[node])) {
        return world->nodes[node].life == LIFE_UP ? COPY_RUNS : COPY_ENDED;
    }
    fire(world, node, program, "end");
    for (size_t i = 0; i < world->outputs->count; i++) {
        const struct output *output = &world->outputs->items[i];
        if (output->type == OUTPUT_OBSERVE && output->observation.type == OBSERVE_AT_END) {
            return output->observation.value[0] != 0 ? COPY_BLOCKED : COPY_RUNS;
        }
    }
    return COPY_ENDED;
}

/* A session that nobody uses keeps its znodes until it expires, and a new leader counts its timeout again. */
static bool may_session_expire(const struct record *record, instant_ns now)
{
    int64_t latest_ns = 0, timeout_ms = 0;
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        timeout_ms = MAX(timeout_ms, row->timeout_ms);
        latest_ns = row->state == SESSION_DISCONNECTED ? row->time_ns : latest_ns;
    }
    for (guint i = 0; i < record->faults->len; i++) {
        latest_ns = MAX(latest_ns, record_fault_at(record, i)->time_ns + record_fault_at(record, i)->lasts_ns);
    }
    return latest_ns > 0 && (int64_t)now < latest_ns + 2 * timeout_ms * (int64_t)NS_PER_MS;
}

uint32_t deadlock_ask(const struct scenario *scenario, const struct ensemble *ensemble)
{
    const struct plugin_program *program = scenario->plugins.program;
    uint32_t blocked = NODE_NONE;
    bool does_any_run = false;
    for (uint32_t i = 0; exec_has_programs(program) && i < ensemble->plugin_count; i++) {
        enum copy_state state = ask(ensemble->world, ensemble->plugins[i], program);
        does_any_run |= state == COPY_RUNS;
        blocked = state == COPY_BLOCKED && blocked == NODE_NONE ? ensemble->plugins[i] : blocked;
    }
    return does_any_run ? NODE_NONE : blocked;
}

void deadlock_check(const struct scenario *scenario, const struct ensemble *ensemble, struct record *record)
{
    uint32_t blocked = deadlock_ask(scenario, ensemble);
    if (blocked == NODE_NONE) {
        return;
    }
    if (may_session_expire(record, ensemble->world->now)) {
        record_note(record, TOPIC_PREDICTION,
                    DEADLOCK_DOUBT "; to find out, run for two session timeouts after the last fault");
    } else {
        fire(ensemble->world, blocked, scenario->plugins.program, "deadlock");
    }
}

/* Nothing happens after it, so its row is the last.  Only the messages that were under way to the program name it. */
void deadlock_withdraw(struct record *record)
{
    ensure(record->faults->len > 0 && fault_is_exit(record_fault_at(record, record->faults->len - 1), EXIT_BROKEN));
    for (guint i = 0; i < record->messages->len; i++) {
        struct message_row *message = &g_array_index(record->messages, struct message_row, i);
        if (message->fault == record->faults->len) {
            message->fault = 0;
            message->is_lost = false;
        }
    }
    g_array_set_size(record->faults, record->faults->len - 1);
}

bool deadlock_needs_time(const struct record *record)
{
    guint blocked = 0, running = 0;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_AT_END), ANY_NODE, ANY_TIME) {
        blocked += row->observation.value[0] != 0;
        running += row->observation.value[0] == 0;
    }
    return blocked > 0 && running == 0 && may_session_expire(record, (instant_ns)record->run.simulated_ns);
}
