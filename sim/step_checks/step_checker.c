#include "sim/step_checks/step_checker.h"

#include "protocol/outputs.h"
#include "sim/record/record.h"
#include "sim/step_checks/client_rules.h"
#include "sim/step_checks/server_rules.h"
#include "sim/step_checks/site_rules.h"
#include "sim/step_checks/trials.h"
#include "sim/step_checks/watch_rules.h"
#include "sim/world/external.h"

#define RUNS_PER_LOOK 4U /* at servers and watches, and with trials: in every run they would cost too much */
#define PATIENCE_MAX 7U

enum subject {
    SUBJECT_NONE,
    SUBJECT_CLIENT,
    SUBJECT_SERVER,
    SUBJECT_SITE,
};

struct sheet {
    enum subject subject;
    struct watch_sheet *watches; /* of a client; NULL: nobody looks */
    union {
        struct client_sheet client;
        struct server_sheet server;
        struct site_sheet site;
    };
};

struct step_checker {
    struct world *world;
    struct sheet *sheets; /* by node */
    struct trials trials;
    zxid_t logged[UINT8_MAX + 1];
};

static bool looks_closely(const struct world *world)
{
    return world->seed % RUNS_PER_LOOK == 1;
}

/* A flaw of a server breaks rules on purpose. */
static void begin_sheet(struct step_checker *checker, uint32_t index)
{
    const struct world *world = checker->world;
    struct sheet *sheet = &checker->sheets[index];
    const struct world_node *node = &world->nodes[index];
    const struct client_config *client = world_client_config(world, index);
    const struct server_config *server =
        node->kind == NODE_SERVER && !world_is_foreign(world, index) ? node->config : NULL;
    if (client != NULL) {
        watch_sheet_free(sheet->watches);
        *sheet = (struct sheet){SUBJECT_CLIENT, .client = {.config = client, .octets_at_start = node->region->live}};
        sheet->watches = looks_closely(world) ? watch_sheet_new() : NULL;
    } else if (server != NULL && looks_closely(world) && flaws_are_off(&server->flaws)) {
        *sheet = (struct sheet){SUBJECT_SERVER, .server = {.config = server, .logged = checker->logged}};
    } else if (node->kind == NODE_PARTICIPANT) {
        *sheet = (struct sheet){SUBJECT_SITE, .site = {.config = node->config}};
    }
}

static enum step_check judge(struct sheet *sheet, const struct seen_step *step)
{
    if (sheet->subject == SUBJECT_SERVER) {
        return server_rules_judge(&sheet->server, step);
    }
    if (sheet->subject == SUBJECT_SITE) {
        return site_rules_judge(&sheet->site, step);
    }
    enum step_check step_check = client_rules_judge(&sheet->client, step);
    return step_check != STEP_CHECK_NONE || sheet->watches == NULL ? step_check
                                                                   : watch_rules_judge(sheet->watches, step);
}

static void note(struct step_checker *checker, uint32_t index, enum step_check step_check)
{
    if (step_check != STEP_CHECK_NONE) {
        struct observation observation = {OBSERVE_MISSTEP, {step_check}};
        checker->sheets[index].subject = SUBJECT_NONE;
        record_observe(checker->world->record, index, (int64_t)checker->world->now, &observation);
    }
}

static void look_at_step(void *self, const struct world *world, uint32_t index, const struct input *input)
{
    struct sheet *sheet = &((struct step_checker *)self)->sheets[index];
    const struct world_node *node = &world->nodes[index];
    if (input->type == INPUT_BOOT) {
        begin_sheet(self, index);
    }
    if (sheet->subject == SUBJECT_NONE) {
        return;
    }
    struct seen_step step = {
        world, index, node->node, node->region, input, world->outputs->items, world->outputs->count};
    if (step.count > 0 && step.outputs[step.count - 1].type == OUTPUT_EXIT) {
        return;
    }
    note(self, index, judge(sheet, &step));
}

static void look_before_step(void *self, const struct world *world, uint32_t index, const struct input *input)
{
    struct step_checker *checker = self;
    const struct sheet *sheet = &checker->sheets[index];
    if (input->type == INPUT_BOOT && world->nodes[index].kind == NODE_PARTICIPANT) {
        note(checker, index, trials_of_site_log(world, index, input));
    }
    if (input->type != INPUT_RECEIVED) {
        return;
    }
    if (sheet->subject == SUBJECT_SERVER) {
        note(checker, index, trials_of_server(&checker->trials, world, index, input));
    } else if (sheet->subject == SUBJECT_CLIENT) {
        note(checker, index, trials_of_client(&checker->trials, world, index, input, &sheet->client));
    } else if (sheet->subject == SUBJECT_SITE) {
        note(checker, index, trials_of_site(&checker->trials, world, index, input));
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
    *checker = (struct step_checker){.world = world, .sheets = g_new0(struct sheet, world->node_count)};
    bool makes_trials = are_messages_whole && looks_closely(world);
    checker->trials.patience = (uint8_t)(world->seed / RUNS_PER_LOOK % PATIENCE_MAX);
    if (world->seed % 2 == 1 || has_sites(world)) {
        world_set_step_watchers(world, makes_trials ? look_before_step : NULL, look_at_step, checker);
    }
    return checker;
}

void step_checker_free(struct step_checker *checker)
{
    world_set_step_watchers(checker->world, NULL, NULL, NULL);
    for (uint32_t i = 0; i < checker->world->node_count; i++) {
        watch_sheet_free(checker->sheets[i].watches);
    }
    g_free(checker->sheets);
    g_free(checker);
}
