#include "sim/run/plugin_reader.h"

#include "sim/record/fields/log_layout.h"
#include "sim/record/fields/recorded_fields.h"
#include "sim/scenario/own_code_part.h"

static bool skips_variables;

void plugin_reader_skip_variables(void)
{
    skips_variables = true;
}

/* The row joins those of the node's first step, which begin with `first_row`.  So no other row gets another seq. */
static void read_log_layout(const struct world *world, uint32_t node, guint first_row)
{
    struct record *record = world->record;
    g_autoptr(GString) json = g_string_new(NULL);
    OWN_CODE->reading_log_layout(world->nodes[node].node, json);
    if (g_str_equal(json->str, "{}")) {
        return;
    }
    struct variable_row row = {.node = (int32_t)node, .time_ns = (int64_t)world->now};
    row.seq = first_row < record->variables->len ? variable_at(record, first_row)->seq : record_next_seq(record);
    row.name = record_string(record, LOG_LAYOUT_ROW);
    row.value = record_text(record, fields_of(json));
    g_array_append_val(record->variables, row);
    g_autofree char *error = log_layout_text(fields_of(json), "error");
    if (error != NULL) {
        record_warn(record, WARNING_NOTE, "%s", error);
    }
}

static void read_variables(const struct world *world, uint32_t node)
{
    if (!skips_variables && variables_are_wanted(world->record, node)) {
        GString *json = g_string_sized_new(2000);
        const GPtrArray *states = world->record->states;
        bool is_first = node >= states->len || states->pdata[node] == NULL;
        guint first_row = world->record->variables->len;
        OWN_CODE->reading_variables(world->nodes[node].node, json);
        variables_record(world->record, node, (int64_t)world->now, json);
        g_string_free(json, TRUE);
        if (is_first) {
            read_log_layout(world, node, first_row);
        }
    }
}

static void read_messages(const struct world *world, uint32_t node, uint32_t first_row)
{
    struct record *record = world->record;
    const struct world_node *sender = &world->nodes[node];
    GString *json = g_string_new(NULL);
    for (guint i = first_row; i < record->messages->len; i++) {
        struct message_row *row = &g_array_index(record->messages, struct message_row, i);
        bool is_printed_line = row->delivered_seq != 0;
        if (row->channel == CHANNEL_PLUGIN && !is_printed_line &&
            OWN_CODE->reading_message(sender->config, sender->region, record_octets(record, row->octets),
                                      g_string_truncate(json, 0))) {
            row->fields = record_text(record, fields_of(json));
        }
    }
    g_string_free(json, TRUE);
}

static void before_end(const struct world *world, uint32_t index, bool loses_power)
{
    const struct world_node *node = &world->nodes[index];
    if (own_code_part == NULL || node->create != OWN_CODE->volumes_create_plugin) {
        return;
    }
    if (node->life == LIFE_UP) {
        OWN_CODE->volumes_save_mappings(node->node);
    }
    if (loses_power) {
        struct random random;
        world_stream(world, "volumes", (uint64_t)node->boots << 32 | index, &random);
        OWN_CODE->volumes_lose_power(node->config, &random);
    }
}

static void skip_variables(const struct world *world, uint32_t node)
{
    (void)world, (void)node;
}

static void skip_messages(const struct world *world, uint32_t node, uint32_t first_row)
{
    (void)world, (void)node, (void)first_row;
}

static const char *name_timer(const struct world *world, uint32_t node, uint64_t timer)
{
    const struct plugin_config *config = world->nodes[node].config;
    return config->program->timers.items[timer];
}

const struct plugin_hooks plugin_reader_without_fields = {{skip_variables, skip_messages, name_timer}, before_end};
const struct plugin_hooks plugin_reader = {{read_variables, read_messages, name_timer}, before_end};
