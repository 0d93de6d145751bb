#include "sim/step_checks/step_checker.h"

#include "protocol/outputs.h"
#include "sim/record/record.h"
#include "sim/step_checks/client_rules.h"
#include "sim/step_checks/server_rules.h"
#include "sim/step_checks/site_rules.h"
#include "sim/step_checks/trials.h"
#include "sim/step_checks/watch_rules.h"
#include "sim/world/external.h"

#define RUNS_PER_FULL_CHECK 4U /* servers, watches and trials are too costly for every run */
#define PATIENCE_MAX 7U

enum subject {
    SUBJECT_NONE,
    SUBJECT_CLIENT,
    SUBJECT_SERVER,
    SUBJECT_SITE,
};

/* What the checks know of a node, from its inputs and outputs alone. */
struct shadow {
    enum subject subject;
    struct watch_shadow *watches; /* of a client; NULL: not checked */
    union {
        struct client_shadow client;
        struct server_shadow server;
        struct site_shadow site;
    };
};

struct step_checker {
    struct world *world;
    struct shadow *shadows; /* by node */
    struct trials trials;
    zxid_t logged[UINT8_MAX + 1];
};

static bool checks_everything(const struct world *world)
{
    return world->seed % RUNS_PER_FULL_CHECK == 1;
}

/* A server with a flaw breaks rules on purpose, so it is not checked. */
static void begin_shadow(struct step_checker *checker, uint32_t index)
{
    const struct world *world = checker->world;
    struct shadow *shadow = &checker->shadows[index];
    const struct world_node *node = &world->nodes[index];
    const struct client_config *client = world_client_config(world, index);
    const struct server_config *server =
        node->kind == NODE_SERVER && !world_is_foreign(world, index) ? node->config : NULL;
    if (client != NULL) {
        watch_shadow_free(shadow->watches);
        *shadow = (struct shadow){SUBJECT_CLIENT, .client = {.config = client, .octets_at_start = node->region->live}};
        shadow->watches = checks_everything(world) ? watch_shadow_new() : NULL;
    } else if (server != NULL && checks_everything(world) && flaws_are_off(&server->flaws)) {
        *shadow = (struct shadow){SUBJECT_SERVER, .server = {.config = server, .logged = checker->logged}};
    } else if (node->kind == NODE_PARTICIPANT) {
        *shadow = (struct shadow){SUBJECT_SITE, .site = {.config = node->config}};
    }
}

static enum step_check check_step(struct shadow *shadow, const struct seen_step *step)
{
    if (shadow->subject == SUBJECT_SERVER) {
        return server_rules_check(&shadow->server, step);
    }
    if (shadow->subject == SUBJECT_SITE) {
        return site_rules_check(&shadow->site, step);
    }
    enum step_check step_check = client_rules_check(&shadow->client, step);
    return step_check != STEP_CHECK_NONE || shadow->watches == NULL ? step_check
                                                                    : watch_rules_check(shadow->watches, step);
}

static void record_failure(struct step_checker *checker, uint32_t index, enum step_check step_check)
{
    if (step_check != STEP_CHECK_NONE) {
        struct observation observation = {OBSERVE_MISSTEP, {step_check}};
        checker->shadows[index].subject = SUBJECT_NONE;
        record_observe(checker->world->record, index, (int64_t)checker->world->now, &observation);
    }
}

static void after_step(void *self, const struct world *world, uint32_t index, const struct input *input)
{
    struct shadow *shadow = &((struct step_checker *)self)->shadows[index];
    const struct world_node *node = &world->nodes[index];
    if (input->type == INPUT_BOOT) {
        begin_shadow(self, index);
    }
    if (shadow->subject == SUBJECT_NONE) {
        return;
    }
    struct seen_step step = {
        world, index, node->node, node->region, input, world->outputs->items, world->outputs->count};
    if (step.count > 0 && step.outputs[step.count - 1].type == OUTPUT_EXIT) {
        return;
    }
    record_failure(self, index, check_step(shadow, &step));
}

static void before_step(void *self, const struct world *world, uint32_t index, const struct input *input)
{
    struct step_checker *checker = self;
    const struct shadow *shadow = &checker->shadows[index];
    if (input->type == INPUT_BOOT && world->nodes[index].kind == NODE_PARTICIPANT) {
        record_failure(checker, index, trials_of_site_log(world, index, input));
    }
    if (input->type != INPUT_RECEIVED) {
        return;
    }
    if (shadow->subject == SUBJECT_SERVER) {
        record_failure(checker, index, trials_of_server(&checker->trials, world, index, input));
    } else if (shadow->subject == SUBJECT_CLIENT) {
        record_failure(checker, index, trials_of_client(&checker->trials, world, index, input, &shadow->client));
    } else if (shadow->subject == SUBJECT_SITE) {
        record_failure(checker, index, trials_of_site(&checker->trials, world, index, input));
    }
}

static bool has_sites(const struct world *world)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (world->nodes[i].kind == NODE_PARTICIPANT) {
            return true;
        }
    }
    return false;
}

struct step_checker *step_checker_new(struct world *world, bool are_messages_whole)
{
    struct step_checker *checker = g_new(struct step_checker, 1);
    *checker = (struct step_checker){.world = world, .shadows = g_new0(struct shadow, world->node_count)};
    bool makes_trials = are_messages_whole && checks_everything(world);
    checker->trials.patience = (uint8_t)(world->seed / RUNS_PER_FULL_CHECK % PATIENCE_MAX);
    if (world->seed % 2 == 1 || has_sites(world)) {
        world_set_step_watchers(world, makes_trials ? before_step : NULL, after_step, checker);
    }
    return checker;
}

void step_checker_free(struct step_checker *checker)
{
    world_set_step_watchers(checker->world, NULL, NULL, NULL);
    for (uint32_t i = 0; i < checker->world->node_count; i++) {
        watch_shadow_free(checker->shadows[i].watches);
    }
    g_free(checker->shadows);
    g_free(checker);
}
