#include "sim/clients/workload_recipe.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/recipes/applications.h"
#include "protocol/recipes/barrier.h"
#include "protocol/recipes/counter.h"
#include "protocol/recipes/group.h"
#include "protocol/recipes/lock.h"
#include "protocol/recipes/queue.h"
#include "protocol/recipes/strawman.h"

#define BIT(parameter) (UINT32_C(1) << PARAMETER_##parameter)
#define MS INT64_C(1000000)

#define HOLDING (BIT(CLIENTS) | BIT(HOLD) | BIT(THINK) | BIT(DELAY) | BIT(ROUNDS))

static const struct workload_info infos[] = {
    {.name = "lock",
     .description = "a lock for which clients queue, each watching the one ahead of it",
     .path = "/lock",
     .parameters = HOLDING | BIT(READ),
     .defaults = {[PARAMETER_HOLD] = 500 * MS, [PARAMETER_THINK] = 500 * MS, [PARAMETER_READ] = 700000},
     .recipe = &recipe_lock},
    {.name = "simple-lock",
     .description = "a lock made of one znode that all waiting clients watch, which causes the herd effect",
     .path = "/simple",
     .parameters = HOLDING,
     .defaults = {[PARAMETER_HOLD] = 500 * MS, [PARAMETER_THINK] = 500 * MS},
     .recipe = &recipe_simple_lock},
    {.name = "semaphore",
     .description = "a lock that several clients may hold, one per permit",
     .path = "/semaphore",
     .parameters = HOLDING | BIT(SIZE),
     .defaults = {[PARAMETER_HOLD] = 500 * MS, [PARAMETER_THINK] = 500 * MS, [PARAMETER_SIZE] = 2},
     .recipe = &recipe_semaphore},
    {.name = "election",
     .description = "one client leads, and the others queue to succeed it",
     .path = "/election",
     .parameters = HOLDING,
     .defaults = {[PARAMETER_THINK] = 500 * MS},
     .recipe = &recipe_election},
    {.name = "group",
     .description = "group membership: each client has an ephemeral znode and keeps its own view of the members",
     .path = "/group",
     .parameters = HOLDING,
     .defaults = {[PARAMETER_HOLD] = 5000 * MS, [PARAMETER_THINK] = 1000 * MS},
     .recipe = &recipe_group},
    {.name = "shared-counter",
     .description = "a counter that each client increments `size` times",
     .path = "/shared-counter",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(SIZE) | BIT(ROUNDS),
     .defaults = {[PARAMETER_THINK] = 200 * MS, [PARAMETER_SIZE] = 50},
     .recipe = &recipe_counter},
    {.name = "queue",
     .description = "a queue: the first half of the clients put items in, and the others take them out",
     .path = "/queue",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(HOLD) | BIT(SIZE),
     .defaults = {[PARAMETER_THINK] = 200 * MS, [PARAMETER_HOLD] = 50 * MS, [PARAMETER_SIZE] = 50},
     .recipe = &recipe_queue,
     .clients_least = 2},
    {.name = "priority-queue",
     .description = "a queue whose items have priorities",
     .path = "/priority",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(HOLD) | BIT(SIZE),
     .defaults = {[PARAMETER_THINK] = 200 * MS, [PARAMETER_HOLD] = 50 * MS, [PARAMETER_SIZE] = 50},
     .recipe = &recipe_priority_queue,
     .clients_least = 2},
    {.name = "barrier",
     .description = "client 1 sets up a barrier and removes it, and the others wait at it",
     .path = "/barrier",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(HOLD) | BIT(ROUNDS),
     .defaults = {[PARAMETER_THINK] = 1000 * MS, [PARAMETER_HOLD] = 1000 * MS},
     .recipe = &recipe_barrier,
     .clients_least = 2},
    {.name = "double-barrier",
     .description = "processes that start and finish each round together",
     .path = "/meeting",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(HOLD) | BIT(ROUNDS) | BIT(SIZE),
     .defaults = {[PARAMETER_THINK] = 300 * MS, [PARAMETER_HOLD] = 500 * MS, [PARAMETER_SIZE] = 3},
     .recipe = &recipe_double_barrier},
    {.name = "master-worker",
     .description = "the application from the ZooKeeper book: clients 1 and 2 compete to be master, the last client "
                    "submits tasks, and the others work; `master`, `workers` and `any worker` are then targets",
     .path = "/office",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(HOLD) | BIT(SIZE),
     .defaults = {[PARAMETER_THINK] = 1000 * MS, [PARAMETER_HOLD] = 200 * MS, [PARAMETER_SIZE] = 20},
     .recipe = &recipe_master_worker,
     .clients_least = MASTER_WORKER_CLIENTS_LEAST},
    {.name = "configuration",
     .description = "client 1 changes a configuration of several znodes, and the others read it",
     .path = "/configuration",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(HOLD) | BIT(SIZE) | BIT(ROUNDS),
     .defaults = {[PARAMETER_THINK] = 500 * MS, [PARAMETER_HOLD] = 50 * MS, [PARAMETER_SIZE] = 4},
     .recipe = &recipe_configuration,
     .clients_least = 2},
    {.name = "letterbox",
     .description = "client 1 writes and the others read, also when a message outside ZooKeeper tells them to",
     .path = "/letterbox",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(ROUNDS),
     .defaults = {[PARAMETER_THINK] = 1000 * MS},
     .recipe = &recipe_letterbox,
     .clients_least = 2},
    {.name = "cache",
     .description =
         "clients 1 and 2 compete to be the primary, which writes; the others answer reads from their caches",
     .path = "/cache",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(HOLD) | BIT(ROUNDS),
     .defaults = {[PARAMETER_THINK] = 1000 * MS, [PARAMETER_HOLD] = 100 * MS},
     .recipe = &recipe_cache,
     .clients_least = 3},
    {.name = "strawman",
     .description =
         "a primary and its backup without ZooKeeper: heartbeats every `hold`, and takeover after `think` of silence; "
         "with a lease, the primary resigns after that time, or after two thirds of it if it is cautious",
     .path = "/strawman",
     .parameters = BIT(CLIENTS) | BIT(THINK) | BIT(HOLD),
     .defaults = {[PARAMETER_CLIENTS] = 2, [PARAMETER_THINK] = 3000 * MS, [PARAMETER_HOLD] = 1000 * MS},
     .recipe = &recipe_strawman},
};

_Static_assert(ARRAY_LENGTH(infos) == WORKLOAD_COUNT - WORKLOAD_FIRST_RECIPE, "a row for each recipe");

const struct workload_info *workload_recipe_info(enum workload_kind kind)
{
    ensure(kind >= WORKLOAD_FIRST_RECIPE && kind < WORKLOAD_COUNT);
    return &infos[kind - WORKLOAD_FIRST_RECIPE];
}

/* Histories store the index, so a better variant comes last even if it becomes the default. */
uint32_t workload_default_variant(enum workload_kind kind)
{
    return kind == WORKLOAD_BARRIER ? BARRIER_COUNTED : 0;
}

uint32_t workload_clients_least(const struct workload_setting *setting)
{
    if (setting->kind == WORKLOAD_DOUBLE_BARRIER) {
        return (uint32_t)setting->value[PARAMETER_SIZE]; /* so many meet */
    }
    uint32_t least = workload_info(setting->kind)->clients_least;
    return least == 0 ? 1 : least;
}

void workload_recipe_setting(const struct workload_setting *from, uint32_t group, uint32_t number, uint32_t count,
                             struct recipe_setting *setting)
{
    memset(setting, 0, sizeof *setting);
    setting->recipe = workload_info(from->kind)->recipe;
    ensure(strlen(from->path) < sizeof setting->path);
    memcpy(setting->path, from->path, strlen(from->path));
    setting->variant = from->variant;
    setting->group = group;
    setting->number = number;
    setting->count = count;
    setting->parameter[RECIPE_HOLD] = from->value[PARAMETER_HOLD];
    setting->parameter[RECIPE_THINK] = from->value[PARAMETER_THINK];
    setting->parameter[RECIPE_SIZE] = from->value[PARAMETER_SIZE];
    setting->parameter[RECIPE_READ] = from->value[PARAMETER_READ];
    setting->parameter[RECIPE_DELAY] = from->value[PARAMETER_DELAY];
    setting->parameter[RECIPE_ROUNDS] = from->value[PARAMETER_ROUNDS];
}
