#include "sim/referee/referee.h"

#include "protocol/outputs.h"
#include "sim/record/record.h"
#include "sim/referee/client_rules.h"
#include "sim/referee/site_rules.h"

enum subject {
    SUBJECT_NONE,
    SUBJECT_CLIENT,
    SUBJECT_SITE,
};

struct sheet {
    enum subject subject;
    union {
        struct client_sheet client;
        struct site_sheet site;
    };
};

struct referee {
    struct world *world;
    struct sheet *sheets; /* by node */
};

static void begin_sheet(struct sheet *sheet, const struct world *world, uint32_t index)
{
    const struct world_node *node = &world->nodes[index];
    const struct client_config *client = world_client_config(world, index);
    if (client != NULL) {
        *sheet = (struct sheet){SUBJECT_CLIENT, .client = {.config = client, .octets_at_start = node->region->live}};
    } else if (node->kind == NODE_PARTICIPANT) {
        *sheet = (struct sheet){SUBJECT_SITE, .site = {.config = node->config}};
    }
}

static void look_at_step(void *self, const struct world *world, uint32_t index, const struct input *input)
{
    struct sheet *sheet = &((struct referee *)self)->sheets[index];
    const struct world_node *node = &world->nodes[index];
    if (input->type == INPUT_BOOT) {
        begin_sheet(sheet, world, index);
    }
    if (sheet->subject == SUBJECT_NONE) {
        return;
    }
    struct seen_step step = {
        world, index, node->node, node->region, input, world->outputs->items, world->outputs->count};
    if (step.count > 0 && step.outputs[step.count - 1].type == OUTPUT_EXIT) {
        return;
    }
    enum misstep misstep = sheet->subject == SUBJECT_CLIENT ? client_rules_judge(&sheet->client, &step)
                                                            : site_rules_judge(&sheet->site, &step);
    if (misstep != MISSTEP_NONE) {
        sheet->subject = SUBJECT_NONE;
        record_observe(world->record, index, (int64_t)world->now, &(struct observation){OBSERVE_MISSTEP, {misstep}});
    }
}

struct referee *referee_new(struct world *world)
{
    struct referee *referee = g_new(struct referee, 1);
    *referee = (struct referee){world, g_new0(struct sheet, world->node_count)};
    world_set_step_watcher(world, look_at_step, referee);
    return referee;
}

void referee_free(struct referee *referee)
{
    world_set_step_watcher(referee->world, NULL, NULL);
    g_free(referee->sheets);
    g_free(referee);
}
