#include "checker/drivers/debug/look.h"

#include <inttypes.h>
#include <string.h>

#include "protocol/server/server.h"
#include "protocol/tree/tree.h"
#include "protocol/wire/describe.h"
#include "protocol/wire/log_record.h"
#include "sim/record/fields/fields_text.h"
#include "sim/record/record_names.h"
#include "sim/run/apache_servers.h"
#include "sim/run/schedules/walk_view.h"

#define ZNODES_MAX 200U
#define RECORDS_MAX 20U /* of a log: the last ones */
#define TEXT_MAX 400
#define DATA_MAX 60

char *look_question(enum look look, uint32_t node, const char *path)
{
    return g_strdup_printf("%c%u %s", (char)look, node, path == NULL ? "" : path);
}

/* ---- a node ---------------------------------------------------------------------------------------------------------- */

static void add_connections(const struct world *world, uint32_t node, GString *text)
{
    for (uint32_t i = 0; i < world->network.count; i++) {
        const struct connection *of = &world->network.connections[i];
        for (unsigned end = 0; of->serial != 0 && end < 2; end++) {
            if (of->ends[end].node == node && of->ends[end].state == END_UP) {
                const struct link *out = &of->links[end];
                const struct link *in = &of->links[1 - end];
                g_string_append_printf(text, "    connected to %s (%s): %u under way to it, %u from it%s\n",
                                       world->nodes[of->ends[1 - end].node].name, channel_name((int32_t)of->channel),
                                       out->count, in->count,
                                       connection_is_lost(of, end) ? "; the other end is gone" : "");
            }
        }
    }
}

static void add_waits(const struct world *world, uint32_t index, GString *text)
{
    const struct world_node *node = &world->nodes[index];
    g_string_append(text, node->life == LIFE_DOWN && node->starting ? "    its process is starting\n" : "");
    if (node->disk_stalled_until > world->now) {
        g_string_append_printf(text, "    its disk is stalled until %.6f s\n", (double)node->disk_stalled_until / 1e9);
    }
}

static void add_value(const struct world *world, const char *path, GString *text)
{
    GString *json = g_string_new(NULL);
    gsize before = text->len;
    for (uint32_t node = 0; node < world->node_count; node++) {
        struct bytes value =
            world_read_variables(world, node, json) ? fields_find(fields_of(json), path) : bytes_null();
        if (!bytes_is_null(value)) {
            char *name = g_strdup_printf("%-10s ", world->nodes[node].name);
            fields_print_lines(text, name, path, value);
            g_free(name);
        }
    }
    if (text->len == before) {
        g_string_append_printf(text, "no running node has %s; 'show NODE' lists the variables of an own protocol\n",
                               path);
    }
    g_string_free(json, TRUE);
}

/* ---- a tree ---------------------------------------------------------------------------------------------------------- */

static void add_znode(const struct znode *znode, GString *text)
{
    char buffer[TEXT_MAX];
    struct text_builder data = text_of(buffer, sizeof buffer);
    text_add_escaped(&data, znode->data, DATA_MAX);
    g_string_append_printf(text, "%.*s = \"%s\", version %d, changed by 0x%" PRIx64, znode->path_length,
                           (const char *)znode->path, buffer, znode->stat.version, (uint64_t)znode->stat.mzxid);
    if (znode->owner != NULL) {
        g_string_append_printf(text, ", ephemeral of 0x%" PRIx64, (uint64_t)znode->owner->id);
    }
    g_string_append_c(text, '\n');
}

struct wanted_tree {
    const char *node, *path;
    GString *text;
};

static void add_znodes(void *self, int64_t server, struct tree *tree, int64_t digest)
{
    (void)server;
    (void)digest;
    const struct wanted_tree *of = self;
    const char *path = of->path;
    GString *text = of->text;
    const struct bytes wanted = {(const uint8_t *)path, (int32_t)strlen(path)};
    const struct znode *top = tree_find(tree, wanted);
    uint32_t count = 0;
    for (const struct znode *at = top; at != NULL; at = znode_next(at, top)) {
        if (count++ < ZNODES_MAX) {
            add_znode(at, text);
        }
    }
    if (top == NULL) {
        g_string_append_printf(text, "%s has no %s\n", of->node, path);
    } else if (count > ZNODES_MAX) {
        g_string_append_printf(text, "and %u more: name a longer path\n", count - ZNODES_MAX);
    }
}

static void add_tree(const struct world *world, uint32_t node, const char *path, GString *text)
{
    const struct world_node *of = &world->nodes[node];
    size_t before = text->len;
    if (of->life == LIFE_UP) {
        servers_show_tree(world, node, &(struct tree_probe){add_znodes, &(struct wanted_tree){of->name, path, text}});
    }
    if (text->len == before) {
        g_string_append_printf(text, "%s %s\n", of->name,
                               of->life == LIFE_UP ? "still reads its disk" : "is down: only its disk is left");
    }
}

/* ---- a log ----------------------------------------------------------------------------------------------------------- */

static void add_record(GPtrArray *lines, struct bytes octets, bool is_durable)
{
    char buffer[TEXT_MAX];
    struct text_builder words = text_of(buffer, sizeof buffer);
    struct txn txn;
    if (txn_read(octets, &txn)) {
        describe_txn(&words, &txn);
    } else {
        text_add(&words, "malformed");
    }
    g_ptr_array_add(lines, g_strdup_printf("  %s%s", buffer, is_durable ? "" : " (not on the platter yet)"));
}

static void add_log_file(struct world_node *node, struct file *file, GPtrArray *lines)
{
    file_join(node->disk.arena, file);
    size_t offset = LOG_HEADER_LENGTH;
    struct bytes txn;
    enum log_status status = LOG_END;
    while (file->length > offset &&
           (status = log_record_read(file->octets, (size_t)file->length, INT32_MAX, &offset, &txn)) == LOG_RECORD) {
        add_record(lines, txn, offset <= file->durable);
    }
    if (status == LOG_TORN || status == LOG_CORRUPT) {
        g_ptr_array_add(lines, g_strdup(status == LOG_TORN ? "  a torn record" : "  a corrupt record"));
    }
}

static void add_log(struct world *world, uint32_t node, GString *text)
{
    struct world_node *of = &world->nodes[node];
    GPtrArray *lines = g_ptr_array_new_with_free_func(g_free);
    for (uint32_t i = 0; i < of->disk.file_count; i++) {
        if (of->disk.files[i].name.kind == FILE_LOG) {
            add_log_file(of, &of->disk.files[i], lines);
        }
    }
    guint first = lines->len > RECORDS_MAX ? lines->len - RECORDS_MAX : 0;
    g_string_append_printf(text, "the log of %s has %u records%s\n", of->name, lines->len,
                           first > 0        ? "; the last ones:"
                           : lines->len > 0 ? ":"
                                            : "");
    for (guint i = first; i < lines->len; i++) {
        g_string_append_printf(text, "%s\n", (const char *)lines->pdata[i]);
    }
    g_ptr_array_free(lines, TRUE);
}

/* ---- answers ---------------------------------------------------------------------------------------------------------- */

void look_answer(struct world *world, const char *question, GString *text)
{
    char *path = NULL;
    uint32_t node = (uint32_t)g_ascii_strtoull(question + 1, &path, 10);
    gsize before = text->len;
    if ((*question == LOOK_TREE || *question == LOOK_LOG) && world->nodes[node].kind != NODE_SERVER) {
        g_string_append_printf(text, "%s is no server\n", world->nodes[node].name);
        return;
    }
    switch ((enum look)question[0]) {
    case LOOK_WORLD:
        world_view(world, text);
        break;
    case LOOK_NODE:
        world_view_node(world, node, text);
        add_waits(world, node, text);
        add_connections(world, node, text);
        break;
    case LOOK_VALUE:
        add_value(world, path + 1, text);
        break;
    case LOOK_TREE:
        add_tree(world, node, path + 1, text);
        break;
    case LOOK_LOG:
        add_log(world, node, text);
        break;
    case LOOK_FLIGHT:
        world_view_network(world, text);
        if (text->len == before) {
            g_string_append(text, "nothing is under way\n");
        }
        break;
    }
}
