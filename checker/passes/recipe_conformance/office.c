/* The conduct of masters, workers and the one who submits tasks: see protocol/recipes/applications.h. */
#include <string.h>

#include "checker/passes/recipe_conformance/seat.h"

#define MASTERS 2
#define TASKS_MAX 1024

enum { FENCED, NAIVE };

enum progress { TASK_UNTOUCHED, TASK_CLAIMED, TASK_EXECUTED };

struct office {
    struct seat seat;
    bool is_registered;
    bool has_changed;      /* something, since it began to go through the tasks */
    bool may_have_changed; /* an event came in the very instant in which it began */
    uint64_t alive;        /* workers */
    int64_t next;          /* the tasks before this one it has looked at, or submitted */
    int64_t version;
    uint8_t tasks[TASKS_MAX]; /* enum progress */
};

static bool is_master(const struct actor *actor)
{
    return actor->part.place < MASTERS;
}

static bool is_submitter(const struct actor *actor)
{
    return actor->part.place == actor->part.clients - 1;
}

static bool is_alive(const struct office *office, int64_t worker)
{
    return worker >= 0 && worker <= ACTOR_PLACES_MAX && (office->alive >> worker & 1U) != 0;
}

static uint8_t *progress_of(struct office *office, const struct deed *deed)
{
    return &office->tasks[(uint64_t)name_number(deed->name) % TASKS_MAX];
}

static bool has_submitted_all(const struct actor *actor)
{
    const struct office *office = actor->memory;
    return is_submitter(actor) && office->next >= MIN(actor->part.size, TASKS_MAX);
}

/* ---- requests ---- */

static void writes_task(struct actor *actor, const struct deed *deed)
{
    struct office *office = actor->memory;
    bool is_fenced = actor->part.variant == FENCED;
    actor_must(actor, deed->row->version == (is_fenced ? office->version : -1),
               "it writes on condition of the version that it knows");
    if (is_master(actor)) {
        int64_t worker = data_number(deed->data);
        bool is_there = is_alive(office, worker) && data_is(deed->data, "w-%" G_GINT64_FORMAT, worker);
        actor_must(actor, is_there, "a master gives a task to a worker that it has found there");
    } else if (*progress_of(office, deed) == TASK_EXECUTED &&
               !data_is(deed->data, "run-%" G_GINT64_FORMAT, actor->part.place)) {
        actor_must(actor, data_is(deed->data, "done"), "a worker writes \"done\" into a task that it has executed");
    } else {
        actor_must(actor, data_is(deed->data, "run-%" G_GINT64_FORMAT, actor->part.place),
                   "a worker claims a task with its name");
        *progress_of(office, deed) = MAX(*progress_of(office, deed), TASK_CLAIMED);
    }
}

static void office_asks(struct actor *actor, const struct deed *deed)
{
    struct office *office = actor->memory;
    if (deed_is(deed, OP_CREATE, "tasks/*")) {
        actor_must(actor, is_submitter(actor) && !has_submitted_all(actor), "the last client submits `size` tasks");
        actor_must(actor, name_number(deed->name) == office->next, "it submits one task after the other");
    } else if (deed->opcode == OP_SET_DATA) {
        writes_task(actor, deed);
    } else if (deed->opcode == OP_GET_CHILDREN) {
        actor_must(actor, is_master(actor) ? office->seat.leads : office->is_registered,
                   "only the master and workers that have registered look for tasks");
        bool begins = is_master(actor) ? strcmp(deed->name, "workers") == 0 : office->next == 0;
        office->has_changed = office->has_changed && !begins;
        office->may_have_changed = begins ? actor->is.heard_ns == actor->now_ns : office->may_have_changed;
    }
}

/* ---- answers ---- */

static void sees_workers(struct actor *actor, char **workers)
{
    struct office *office = actor->memory;
    office->alive = 0;
    for (char **name = workers; *name != NULL; name++) {
        int64_t worker = name_number(*name);
        office->alive |= worker >= 0 && worker <= ACTOR_PLACES_MAX ? UINT64_C(1) << worker : 0;
    }
    actor_goes_on(actor, OP_GET_CHILDREN, "tasks");
}

static void sees_tasks(struct actor *actor, char **tasks)
{
    struct office *office = actor->memory;
    int64_t first = INT64_MAX;
    for (char **name = tasks; *name != NULL; name++) {
        first = name_number(*name) >= office->next ? MIN(first, name_number(*name)) : first;
    }
    office->next = first == INT64_MAX ? 0 : first + 1;
    if (first != INT64_MAX) {
        actor_goes_on(actor, OP_GET_DATA, "tasks/t-%" G_GINT64_FORMAT, first);
    } else if (office->has_changed) {
        actor_goes_on(actor, OP_GET_CHILDREN, is_master(actor) ? "workers" : "tasks");
    } else {
        actor_waits(actor, "tasks");
        actor->is.has_cause = office->may_have_changed;
    }
}

static void executes(struct actor *actor, const struct deed *deed)
{
    *progress_of(actor->memory, deed) = TASK_EXECUTED;
    actor_owes(actor, OBSERVE_TASK_EXECUTED, name_number(deed->name), 0);
    actor_goes_on(actor, OP_SET_DATA, "%s", deed->name);
}

static void worker_sees_task(struct actor *actor, const struct deed *deed)
{
    uint8_t progress = *progress_of(actor->memory, deed);
    bool is_given = data_is(deed->found, "w-%" G_GINT64_FORMAT, actor->part.place);
    bool is_claimed = data_is(deed->found, "run-%" G_GINT64_FORMAT, actor->part.place);
    if ((is_given && actor->part.variant == NAIVE) || (is_claimed && progress == TASK_CLAIMED)) {
        executes(actor, deed);
    } else if (is_given || (is_claimed && progress == TASK_EXECUTED)) {
        actor_goes_on(actor, OP_SET_DATA, "%s", deed->name);
    }
}

static void master_sees_task(struct actor *actor, const struct deed *deed)
{
    const struct office *office = actor->memory;
    int64_t worker = data_number(deed->found);
    bool is_orphan = data_is(deed->found, "w-%" G_GINT64_FORMAT, worker) && !is_alive(office, worker);
    if (office->alive != 0 && (bytes_size(deed->found) == 0 || is_orphan)) {
        actor_goes_on(actor, OP_SET_DATA, "%s", deed->name);
        actor_pauses(actor, actor->part.hold_ns, actor->part.hold_ns);
    }
}

static void learns_of_task(struct actor *actor, const struct deed *deed)
{
    struct office *office = actor->memory;
    if (is_master(actor) && !office->seat.leads) { /* the naive one, in its next session */
        actor_goes_on(actor, OP_CREATE, "master");
        return;
    }
    actor_goes_on(actor, OP_GET_CHILDREN, "tasks");
    if (!deed->is_ok) {
        return;
    }
    office->version = deed->stat.version;
    if (deed->opcode == OP_GET_DATA) {
        (is_master(actor) ? master_sees_task : worker_sees_task)(actor, deed);
    } else if (data_is(deed->data, "run-%" G_GINT64_FORMAT, actor->part.place)) {
        executes(actor, deed);
    }
}

static void office_learns(struct actor *actor, const struct deed *deed)
{
    struct office *office = actor->memory;
    if (strcmp(deed->name, "master") == 0) {
        office->next = 0;
        seat_learns(actor, &office->seat, deed);
    } else if (g_str_has_prefix(deed->name, "workers/")) {
        office->is_registered = deed->opcode == OP_CREATE ? deed->is_ok : deed_found_own(actor, deed);
        actor_pauses(actor, 0, office->is_registered ? 0 : ACTOR_RETRY_NS);
    } else if (deed->opcode == OP_GET_CHILDREN) {
        char **names = deed_children(actor, deed);
        (strcmp(deed->name, "workers") == 0 ? sees_workers : sees_tasks)(actor, names);
        g_strfreev(names);
    } else if (deed_is(deed, OP_CREATE, "tasks/*")) {
        actor_owes(actor, OBSERVE_TASK_SUBMITTED, office->next++, 0);
        actor_pauses(actor, actor->part.think_ns, actor->part.think_ns);
    } else if (g_str_has_prefix(deed->name, "tasks/")) {
        learns_of_task(actor, deed);
    }
    actor->is.rests = has_submitted_all(actor);
}

/* ---- what happens ---- */

static void office_hears(struct actor *actor, int32_t event, const char *name)
{
    struct office *office = actor->memory;
    if (strcmp(name, "master") == 0) {
        return;
    }
    office->has_changed = true;
    if (event != EVENT_NODE_DELETED && actor->is.waits && strcmp(actor->is.awaited, "tasks") == 0) {
        actor_goes_on(actor, OP_GET_CHILDREN, is_master(actor) ? "workers" : "tasks");
    }
}

static void office_moves(struct actor *actor, enum session_state state)
{
    struct office *office = actor->memory;
    seat_moves(actor, &office->seat, state, actor->part.variant == FENCED);
    if (state == SESSION_CONNECTING && !is_submitter(actor)) {
        office->is_registered = false;
        office->next = 0;
    }
}

const struct conduct conduct_office = {
    .memory_octets = sizeof(struct office),
    .guarantee = GUARANTEE_AT_MOST_ONCE_TASK,
    .owed = {OBSERVE_LEADING, OBSERVE_RESIGNED, OBSERVE_TASK_SUBMITTED, OBSERVE_TASK_EXECUTED},
    .asks = office_asks,
    .learns = office_learns,
    .hears = office_hears,
    .moves = office_moves,
};
