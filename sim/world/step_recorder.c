#include "sim/world/step_recorder.h"

#include "protocol/base/hash.h"
#include "sim/record/queries.h"
#include "sim/record/steps.h"
#include "sim/world/fault.h"

/* Each step compares all deadlines of its node.  With more, their causes stay unknown. */
#define DEADLINES_MAX 64U

/* Steps and messages are named by their ids here, and 0 is none. */
struct armed {
    struct deadline deadline;
    uint32_t step;
};

struct begun {
    uint64_t op;
    uint32_t step;
};

struct node_causes {
    GArray *armed;
    GArray *disk; /* struct begun, in their order; a plug-in has one number for all operations on a file */
    uint32_t tasks;
    size_t unwatched; /* steps until its deadlines are compared again */
    bool has_gap;     /* they were not in its last step */
};

struct later {
    uint64_t key;
    uint32_t step;
    uint32_t faults; /* that had been recorded */
    instant_ns time;
    uint32_t sender; /* of a link */
};

struct step_recorder {
    GArray *nodes;
    GHashTable *laters;
    struct world_event event;
    bool is_in_event;
    uint64_t event_seq; /* the last one before the event */
    guint steps_before; /* the event */
    uint32_t open, message;
};

static void clear_node(void *node)
{
    g_array_unref(((struct node_causes *)node)->armed);
    g_array_unref(((struct node_causes *)node)->disk);
}

struct step_recorder *step_recorder_new(void)
{
    struct step_recorder *recorder = g_new0(struct step_recorder, 1);
    recorder->nodes = g_array_new(FALSE, FALSE, sizeof(struct node_causes));
    g_array_set_clear_func(recorder->nodes, clear_node);
    recorder->laters = g_hash_table_new_full(g_int64_hash, g_int64_equal, NULL, g_free);
    return recorder;
}

void step_recorder_free(struct step_recorder *recorder)
{
    if (recorder != NULL) {
        g_array_unref(recorder->nodes);
        g_hash_table_unref(recorder->laters);
        g_free(recorder);
    }
}

static struct node_causes *causes_of(const struct world *world, uint32_t node)
{
    while (world->steps->nodes->len <= node) {
        const struct node_causes fresh = {.armed = g_array_new(FALSE, FALSE, sizeof(struct armed)),
                                          .disk = g_array_new(FALSE, FALSE, sizeof(struct begun))};
        g_array_append_val(world->steps->nodes, fresh);
    }
    return &g_array_index(world->steps->nodes, struct node_causes, node);
}

static struct step_row *step_at(const struct world *world, uint32_t id)
{
    return &g_array_index(world->record->steps, struct step_row, id - 1);
}

/* ---- inputs that come later ---- */

static uint64_t key_of(enum later_input kind, uint32_t node_or_link, uint64_t tag)
{
    return hash_finish(hash_mix(hash_mix(HASH_START, (uint64_t)kind << 32 | node_or_link), tag));
}

void steps_note_cause(struct world *world, enum later_input kind, uint32_t node_or_link, uint64_t tag)
{
    /* An application asks for its first things, and a connection is accepted, just before the node takes its step. */
    const bool starts = world->steps->is_in_event && world->record->steps->len == world->steps->steps_before &&
                        (kind == LATER_CONNECTION ? tag == 0 : world->steps->event.kind == EVENT_BOOT);
    struct later *later = g_new(struct later, 1);
    *later =
        (struct later){key_of(kind, node_or_link, tag), starts ? world->record->steps->len + 1 : world->steps->open,
                       world->record->faults->len, world->now, NODE_NONE};
    if (kind == LATER_CONNECTION) {
        later->sender = world->network.connections[node_or_link / 2].ends[node_or_link % 2].node;
    }
    g_hash_table_replace(world->steps->laters, &later->key, later);
}

static struct later take_later(const struct world *world, enum later_input kind, uint32_t node_or_link, uint64_t tag)
{
    const uint64_t key = key_of(kind, node_or_link, tag);
    const struct later *known = g_hash_table_lookup(world->steps->laters, &key);
    const struct later later = known == NULL ? (struct later){0} : *known;
    g_hash_table_remove(world->steps->laters, &key);
    return later;
}

static bool is_same_timer(const struct deadline *one, const struct deadline *other)
{
    return one->timer == other->timer && one->subject == other->subject;
}

/* Returns its place, or the length of the array.  It is mostly where it was after the node's last step. */
static guint find_armed(const GArray *armed, const struct deadline *deadline, guint likely)
{
    if (likely < armed->len && is_same_timer(&g_array_index(armed, struct armed, likely).deadline, deadline)) {
        return likely;
    }
    guint place = 0;
    while (place < armed->len && !is_same_timer(&g_array_index(armed, struct armed, place).deadline, deadline)) {
        place++;
    }
    return place;
}

static void note_deadlines(const struct world *world, uint32_t node)
{
    struct node_causes *causes = causes_of(world, node);
    if (causes->unwatched > 0) {
        causes->unwatched--;
        return;
    }
    struct deadline deadlines[DEADLINES_MAX];
    struct armed now[DEADLINES_MAX];
    const size_t all = node_deadlines(world->nodes[node].node, deadlines, DEADLINES_MAX);
    const guint count = all > DEADLINES_MAX ? 0 : (guint)all;
    for (guint i = 0; i < count; i++) {
        const guint place = find_armed(causes->armed, &deadlines[i], i);
        const struct armed *old =
            place < causes->armed->len ? &g_array_index(causes->armed, struct armed, place) : NULL;
        const bool stays = old != NULL && old->deadline.at == deadlines[i].at;
        now[i] = (struct armed){deadlines[i], stays ? old->step : causes->has_gap ? 0 : world->steps->open};
    }
    g_array_append_vals(g_array_set_size(causes->armed, 0), now, count);
    causes->has_gap = all > DEADLINES_MAX;
    causes->unwatched = causes->has_gap ? all : 0;
}

void steps_note_outputs(struct world *world, uint32_t node)
{
    struct node_causes *causes = causes_of(world, node);
    const uint32_t tasks = node_tasks(world->nodes[node].node);
    for (uint32_t rest = tasks & ~causes->tasks; rest != 0; rest &= rest - 1) {
        steps_note_cause(world, LATER_TASK, node, (uint64_t)__builtin_ctz(rest));
    }
    causes->tasks = tasks;
    for (size_t i = 0; i < world->outputs->count; i++) {
        const struct output *output = &world->outputs->items[i];
        if (output->type == OUTPUT_FSYNC || output->type == OUTPUT_TRUNCATE || output->type == OUTPUT_SAVE ||
            output->type == OUTPUT_LOAD) {
            g_array_append_vals(causes->disk, &(struct begun){output->disk.op, world->steps->open}, 1);
        }
    }
    note_deadlines(world, node);
}

/* ---- the input of a step ---- */

static uint32_t id_of_fault(const struct record *record, const struct fault_row *fault)
{
    return fault == NULL ? 0 : (uint32_t)(fault - record_fault_at(record, 0)) + 1;
}

static void take_start(const struct world *world, struct step_row *step)
{
    struct node_causes *causes = causes_of(world, (uint32_t)step->node);
    *causes =
        (struct node_causes){.armed = g_array_set_size(causes->armed, 0), .disk = g_array_set_size(causes->disk, 0)};
    step->input = STEP_START;
    step->fault = id_of_fault(world->record, last_fault(world->record, KINDS(FAULT_RESTART), step->node, ANY_TIME));
}

static void take_message(const struct world *world, struct step_row *step, uint32_t message)
{
    const struct record *record = world->record;
    step->input = STEP_MESSAGE;
    step->message = message;
    const struct message_row *sent = step_message(record, step);
    /* A duplicate has the connection of its original, negated, and a seq of its own. */
    for (const struct message_row *copy = sent; sent != NULL && sent > record_message_at(record, 0) &&
                                                message_is_duplicate(copy) && sent->connection != -copy->connection;) {
        sent--;
    }
    const struct step_row *sender = sent == NULL ? NULL : step_that_made(record, sent->seq);
    step->cause = sender == NULL ? 0 : (uint32_t)(sender - record_step_at(record, 0)) + 1;
}

/* A fault's row may come just before or just after what it does to a connection. */
static uint32_t fault_of_closing(const struct world *world, const struct later *closing, int32_t node)
{
    const struct record *record = world->record;
    for (guint i = MIN(closing->faults + 1, record->faults->len); i > 0 && i >= closing->faults; i--) {
        const struct fault_row *fault = record_fault_at(record, i - 1);
        const bool fits = fault_ends_process(fault->kind)
                              ? fault->node == (int32_t)closing->sender
                              : fault_breaks_connections(fault->kind) &&
                                    fault_is_on_way(record, fault, (int32_t)closing->sender, node);
        if (fits && fault->time_ns == (int64_t)closing->time) {
            return i;
        }
    }
    /* No step has closed it, so a machine has answered for a process that had ended. */
    for (guint i = closing->faults; i > 0 && closing->step == 0; i--) {
        const struct fault_row *fault = record_fault_at(record, i - 1);
        if (fault->node == (int32_t)closing->sender && fault_ends_process(fault->kind)) {
            return i;
        }
    }
    return 0;
}

static void take_connection(const struct world *world, struct step_row *step, enum input_type type)
{
    const struct step_recorder *recorder = world->steps;
    const bool has_arrived = recorder->is_in_event && recorder->event.kind == EVENT_DELIVER;
    const struct later later =
        has_arrived ? take_later(world, LATER_CONNECTION, recorder->event.subject, type == INPUT_DISCONNECTED)
                    : (struct later){0};
    step->input = STEP_CONNECTION;
    step->name = record_string(world->record, type == INPUT_ACCEPTED    ? "accepted"
                                              : type == INPUT_CONNECTED ? "opened"
                                              : has_arrived             ? "closed"
                                                                        : "timed out");
    step->cause = later.step;
    step->fault = later.key != 0 && type == INPUT_DISCONNECTED ? fault_of_closing(world, &later, step->node) : 0;
}

static void take_timer(const struct world *world, struct step_row *step, const struct deadline *deadline)
{
    GArray *armed = causes_of(world, (uint32_t)step->node)->armed;
    const guint place = find_armed(armed, deadline, 0);
    const bool is_own = deadline->timer == TIMER_PLUGIN && world->reader != NULL;
    step->input = STEP_TIMER;
    step->name =
        record_string(world->record, is_own ? world->reader->name_timer(world, (uint32_t)step->node, deadline->subject)
                                            : timer_name((int32_t)deadline->timer));
    if (place < armed->len) {
        step->cause = g_array_index(armed, struct armed, place).step;
        g_array_remove_index(armed, place);
    }
}

static void take_disk(const struct world *world, struct step_row *step, uint64_t op)
{
    GArray *disk = causes_of(world, (uint32_t)step->node)->disk;
    step->input = STEP_DISK;
    for (guint i = 0; i < disk->len; i++) {
        if (g_array_index(disk, struct begun, i).op == op) {
            step->cause = g_array_index(disk, struct begun, i).step;
            g_array_remove_index(disk, i);
            return;
        }
    }
}

static void take_input(const struct world *world, struct step_row *step, const struct input *input)
{
    const uint32_t node = (uint32_t)step->node;
    switch (input->type) {
    case INPUT_BOOT:
        take_start(world, step);
        break;
    case INPUT_ACCEPTED:
    case INPUT_CONNECTED:
    case INPUT_DISCONNECTED:
        take_connection(world, step, input->type);
        break;
    case INPUT_RECEIVED:
        take_message(world, step, world->steps->message);
        break;
    case INPUT_DEADLINE:
        take_timer(world, step, &input->deadline);
        break;
    case INPUT_DISK_DONE:
        take_disk(world, step, input->disk_done.op);
        break;
    case INPUT_TASK:
        step->input = STEP_TASK;
        step->name = record_string(world->record, task_name((int32_t)input->task));
        step->cause = take_later(world, LATER_TASK, node, input->task).step;
        causes_of(world, node)->tasks &= ~(1U << input->task);
        break;
    case INPUT_REQUEST:
        step->input = STEP_REQUEST;
        step->cause = take_later(world, LATER_REQUEST, node, input->request.tag).step;
        break;
    }
}

/* ---- steps and events ---- */

void steps_begin_event(struct world *world, const struct world_event *event)
{
    struct step_recorder *recorder = world->steps;
    recorder->event = *event;
    recorder->is_in_event = true;
    recorder->event_seq = world->record->seq;
    recorder->steps_before = world->record->steps->len;
}

void steps_end_event(struct world *world)
{
    struct step_recorder *recorder = world->steps;
    steps_end(world);
    if (world->record->steps->len > recorder->steps_before) {
        step_at(world, world->record->steps->len)->last_seq = world->record->seq;
    }
    recorder->is_in_event = false;
    recorder->message = 0;
}

void steps_begin(struct world *world, uint32_t node, const struct input *input, uint64_t tag)
{
    struct step_recorder *recorder = world->steps;
    struct record *record = world->record;
    steps_end(world); /* of a step whose outputs have made another node take one */
    const bool is_first = recorder->is_in_event && record->steps->len == recorder->steps_before;
    struct step_row step = {.node = (int32_t)node,
                            .input = STEP_TIMER,
                            .time_ns = (int64_t)world->now,
                            .after_seq = is_first ? recorder->event_seq : record->seq,
                            .last_seq = record->seq,
                            .name = {0, -1}};
    if (input != NULL) {
        take_input(world, &step, input);
    } else {
        step.name = record_string(record, "application");
        step.cause = take_later(world, LATER_WAKE_UP, node, tag).step;
    }
    g_array_append_val(record->steps, step);
    recorder->open = record->steps->len;
    recorder->message = 0;
}

void steps_end(struct world *world)
{
    if (world->steps->open != 0) {
        step_at(world, world->steps->open)->last_seq = world->record->seq;
        world->steps->open = 0;
    }
}

bool steps_is_open(const struct world *world)
{
    return world->steps->open != 0;
}

void steps_note_arrival(struct world *world, guint message)
{
    if (world->steps->open == 0) {
        world->steps->message = message + 1;
    } else { /* a plug-in takes a message to itself in a task */
        step_at(world, world->steps->open)->name = (struct pool_text){0, -1};
        take_message(world, step_at(world, world->steps->open), message + 1);
    }
}
