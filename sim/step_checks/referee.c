#include "sim/step_checks/referee.h"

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

struct referee {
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
static void begin_sheet(struct referee *referee, uint32_t index)
{
    const struct world *world = referee->world;
    struct sheet *sheet = &referee->sheets[index];
    const struct world_node *node = &world->nodes[index];
    const struct client_config *client = world_client_config(world, index);
    const struct server_config *server =
        node->kind == NODE_SERVER && !world_is_foreign(world, index) ? node->config : NULL;
    if (client != NULL) {
        watch_sheet_free(sheet->watches);
        *sheet = (struct sheet){SUBJECT_CLIENT, .client = {.config = client, .octets_at_start = node->region->live}};
        sheet->watches = looks_closely(world) ? watch_sheet_new() : NULL;
    } else if (server != NULL && looks_closely(world) && flaws_are_off(&server->flaws)) {
        *sheet = (struct sheet){SUBJECT_SERVER, .server = {.config = server, .logged = referee->logged}};
    } else if (node->kind == NODE_PARTICIPANT) {
        *sheet = (struct sheet){SUBJECT_SITE, .site = {.config = node->config}};
    }
}

static enum misstep judge(struct sheet *sheet, const struct seen_step *step)
{
    if (sheet->subject == SUBJECT_SERVER) {
        return server_rules_judge(&sheet->server, step);
    }
    if (sheet->subject == SUBJECT_SITE) {
        return site_rules_judge(&sheet->site, step);
    }
    enum misstep misstep = client_rules_judge(&sheet->client, step);
    return misstep != MISSTEP_NONE || sheet->watches == NULL ? misstep : watch_rules_judge(sheet->watches, step);
}

static void note(struct referee *referee, uint32_t index, enum misstep misstep)
{
    if (misstep != MISSTEP_NONE) {
        struct observation observation = {OBSERVE_MISSTEP, {misstep}};
        referee->sheets[index].subject = SUBJECT_NONE;
        record_observe(referee->world->record, index, (int64_t)referee->world->now, &observation);
    }
}

static void look_at_step(void *self, const struct world *world, uint32_t index, const struct input *input)
{
    struct sheet *sheet = &((struct referee *)self)->sheets[index];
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
    struct referee *referee = self;
    const struct sheet *sheet = &referee->sheets[index];
    if (input->type == INPUT_BOOT && world->nodes[index].kind == NODE_PARTICIPANT) {
        note(referee, index, trials_of_site_log(world, index, input));
    }
    if (input->type != INPUT_RECEIVED) {
        return;
    }
    if (sheet->subject == SUBJECT_SERVER) {
        note(referee, index, trials_of_server(&referee->trials, world, index, input));
    } else if (sheet->subject == SUBJECT_CLIENT) {
        note(referee, index, trials_of_client(&referee->trials, world, index, input, &sheet->client));
    } else if (sheet->subject == SUBJECT_SITE) {
        note(referee, index, trials_of_site(&referee->trials, world, index, input));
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

struct referee *referee_new(struct world *world, bool are_messages_whole)
{
    struct referee *referee = g_new(struct referee, 1);
    *referee = (struct referee){.world = world, .sheets = g_new0(struct sheet, world->node_count)};
    bool makes_trials = are_messages_whole && looks_closely(world);
    referee->trials.patience = (uint8_t)(world->seed / RUNS_PER_LOOK % PATIENCE_MAX);
    if (world->seed % 2 == 1 || has_sites(world)) {
        world_set_step_watchers(world, makes_trials ? look_before_step : NULL, look_at_step, referee);
    }
    return referee;
}

void referee_free(struct referee *referee)
{
    world_set_step_watchers(referee->world, NULL, NULL, NULL);
    for (uint32_t i = 0; i < referee->world->node_count; i++) {
        watch_sheet_free(referee->sheets[i].watches);
    }
    g_free(referee->sheets);
    g_free(referee);
}
