#define _GNU_SOURCE /* dl_iterate_phdr() */ /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include "sim/plugin/reading.h"

#include <link.h>
#include <string.h>

#include "sim/plugin/c/memory/heap_internal.h"
#include "sim/plugin/c/values/declared_log.h"
#include "sim/plugin/plugin_internal.h"

#define SEGMENTS_MAX 8U

/* What is known of a program. */
struct description {
    const struct plugin_program *program;
    const struct debug_info *info;
    const struct type *payloads[PROGRAM_NAMES_MAX]; /* by message; NULL: not declared */
    struct extent segments[SEGMENTS_MAX];           /* of the loaded object; there may be gaps between them */
    uint32_t segment_count;
};

struct node_memory {
    struct memory memory;
    const struct description *description;
    const struct arena *arena;
    const struct plugin *plugin; /* NULL: only a message is read */
};

/* ---- addresses ---- */

/* If the address is among the `size` bytes at `place`, returns the rest of them as `copy` has them. */
static struct extent find_in(uint64_t address, const void *place, const void *copy, uint64_t size)
{
    uint64_t offset = address - (uintptr_t)place;
    return offset < size ? (struct extent){.octets = (const uint8_t *)copy + offset, .size = size - offset}
                         : (struct extent){0};
}

static struct extent find_in_object(const struct description *description, uint64_t address)
{
    struct extent found = {0};
    for (uint32_t i = 0; i < description->segment_count && found.octets == NULL; i++) {
        const struct extent *segment = &description->segments[i];
        found = find_in(address, segment->octets, segment->octets, segment->size);
    }
    return found;
}

static struct extent find_in_heap(const struct heap *heap, uint64_t address)
{
    if (heap->count == 0 || address - (uintptr_t)heap->arena >= heap->arena->used) {
        return (struct extent){0};
    }
    const struct block *block = heap_find(heap, address);
    const uint8_t *octets = block_octets(heap, block);
    uint64_t end = (uint64_t)(octets - (const uint8_t *)heap->arena) + block->size;
    /* A library's stray write may have damaged the table. */
    struct extent found = find_in(address, octets, octets, end <= heap->arena->used ? block->size : 0);
    found.is_block = found.octets == octets;
    struct extent freed = {.is_freed = found.octets != NULL};
    return block->is_freed ? freed : found;
}

/* Between two steps, the node's variables are in its copy and not at their addresses. */
static struct extent find(const struct memory *memory, uint64_t address)
{
    const struct node_memory *self = (const struct node_memory *)memory;
    const struct plugin_program *program = self->description->program;
    const struct plugin_roster *roster = &self->plugin->config.roster; /* zksim_name() points there */
    struct extent found = find_in(address, program->data, self->plugin->data, program->data_octets);
    if (found.octets == NULL) {
        found =
            find_in(address, program->thread_data, self->plugin->data + program->data_octets, program->thread_octets);
    }
    found = found.octets != NULL ? found : find_in(address, roster, roster, sizeof *roster);
    found = found.octets != NULL ? found : find_in_object(self->description, address);
    return found.octets != NULL ? found : find_in_heap(self->plugin->heap, address);
}

static bool is_address(const struct memory *memory, uint64_t number)
{
    const struct node_memory *self = (const struct node_memory *)memory;
    const struct plugin_program *program = self->description->program;
    return number - (uintptr_t)self->arena <= self->arena->used ||
           number - program->first <= program->end - program->first;
}

/* ---- the program ---- */

static int find_segments(struct dl_phdr_info *info, size_t size, void *self)
{
    struct description *description = self;
    const struct plugin_program *program = description->program;
    (void)size;
    for (int i = 0; i < info->dlpi_phnum && description->segment_count < SEGMENTS_MAX; i++) {
        const ElfW(Phdr) *part = &info->dlpi_phdr[i];
        uintptr_t first = info->dlpi_addr + part->p_vaddr;
        if (part->p_type == PT_LOAD && (part->p_flags & PF_R) != 0 && first >= program->first && first < program->end) {
            description->segments[description->segment_count++] =
                (struct extent){.octets = (const uint8_t *)first, .size = part->p_memsz};
        }
    }
    return 0;
}

/* ZKSIM_PAYLOAD() defines a struct with a pointer to the type, and the messages up to -1. */
static void add_payload(struct description *description, const struct variable *declaration)
{
    const struct type *table = declaration->type;
    uint64_t address = description->program->offset + g_array_index(declaration->pieces, struct piece, 0).address;
    struct extent found = find_in_object(description, address);
    if (table->kind != TYPE_STRUCT || table->member_count != 2 || table->members[0].type->kind != TYPE_POINTER) {
        return;
    }
    int message = 0;
    for (uint64_t at = table->members[1].offset; message >= 0 && at + sizeof message <= MIN(found.size, table->size);
         at += sizeof message) {
        memcpy(&message, found.octets + at, sizeof message);
        if (message >= 0 && message < PROGRAM_NAMES_MAX) {
            description->payloads[message] = table->members[0].type->target;
        }
    }
}

static const struct description *describe(const struct plugin_program *program)
{
    static GHashTable *known; /* programs stay loaded */
    known = known != NULL ? known : g_hash_table_new(NULL, NULL);
    struct description *description = g_hash_table_lookup(known, program);
    if (description == NULL) {
        description = g_new(struct description, 1);
        *description = (struct description){.program = program, .info = debug_info_read(program->object)};
        dl_iterate_phdr(find_segments, description);
        for (guint i = 0; i < description->info->payloads->len; i++) {
            add_payload(description, &g_array_index(description->info->payloads, struct variable, i));
        }
        g_hash_table_insert(known, (gpointer)(uintptr_t)program, description);
    }
    return description;
}

static struct node_memory memory_of(const struct plugin_program *program, const struct arena *arena)
{
    const struct description *description = describe(program);
    return (struct node_memory){.memory = {.info = description->info,
                                           .offset = program->offset,
                                           .thread_variables = (uintptr_t)program->thread_data,
                                           .unset = PATTERN_NEW,
                                           .find = find,
                                           .is_address = is_address},
                                .description = description,
                                .arena = arena};
}

/* ---- reading ---- */

void reading_variables(const struct node *node, GString *json)
{
    const struct plugin *plugin = (const struct plugin *)node;
    if (program_is_external(plugin->config.program)) {
        plugin->config.program->external->variables(node, json);
        return;
    }
    struct node_memory self = memory_of(plugin->config.program, node->arena);
    const GArray *variables = self.memory.info->variables;
    int values = 0;
    size_t start = json->len;
    self.plugin = plugin;
    g_string_append_c(json, '{');
    for (guint i = 0; i < variables->len; i++) {
        const struct variable *variable = &g_array_index(variables, struct variable, i);
        g_string_append_c(g_string_append(g_string_append(json, i == 0 ? "" : ","), variable->quoted), ':');
        if (values < READING_VALUES_MAX) {
            values += value_add_variable(json, &self.memory, variable);
        } else {
            g_string_append(json, "\"<more>\"");
        }
    }
    g_string_append_c(json, '}');
    if (plugin_is_remote(plugin->config.program)) {
        plugin_remote->fields(json, start, true);
    }
}

void reading_log_layout(const struct node *node, GString *json)
{
    const struct plugin *plugin = (const struct plugin *)node;
    if (program_is_external(plugin->config.program)) {
        plugin->config.program->external->log_layout(node, json);
        return;
    }
    struct node_memory self = memory_of(plugin->config.program, node->arena);
    size_t start = json->len;
    self.plugin = plugin;
    declared_log_add(json, &self.memory, plugin->config.program->protocol->files);
    if (plugin_is_remote(plugin->config.program)) {
        plugin_remote->fields(json, start, true);
    }
}

bool reading_message(const struct plugin_config *config, const struct arena *arena, struct bytes octets, GString *json)
{
    size_t head = strnlen((const char *)octets.data, bytes_size(octets)) + MESSAGE_OVERHEAD;
    if (program_is_external(config->program)) {
        return head < bytes_size(octets) &&
               config->program->external->message((struct bytes){octets.data + head, octets.length - (int32_t)head},
                                                  json);
    }
    struct node_memory self = memory_of(config->program, arena);
    int message = head > bytes_size(octets) ? -1 : program_find(&config->program->messages, (const char *)octets.data);
    const struct type *type = message < 0 ? NULL : self.description->payloads[message];
    size_t start = json->len;
    if (type != NULL) {
        value_add_payload(json, &self.memory, type, octets.data + head, bytes_size(octets) - head);
    }
    return plugin_is_remote(config->program) ? plugin_remote->fields(json, start, type != NULL) : type != NULL;
}
