#include "sim/world/thread_hold.h"

#include "protocol/base/ensure.h"
#include "sim/base/text/quantity.h"
#include "sim/world/grow.h"
#include "sim/world/world_internal.h"

static GHashTable *known; /* struct thread_hold, by the GQuark of its text */

static GString *places;

const char *thread_hold_places(void)
{
    return places == NULL ? "" : places->str;
}

void thread_hold_foresee(const char *place)
{
    static GHashTable *foreseen;
    foreseen = foreseen != NULL ? foreseen : g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    if (g_hash_table_add(foreseen, g_strdup(place))) {
        places = places != NULL ? places : g_string_new(NULL);
        g_string_append_printf(places, "%s\n", place);
    }
}

static void add_quantity(GString *text, const char *before, enum quantity quantity, int64_t value)
{
    char printed[QUANTITY_TEXT_MAX];
    quantity_print(quantity, value, printed);
    if (value != 0) {
        g_string_append_printf(text, "%s %s", before, printed);
    }
}

int64_t thread_hold_value(const struct thread_hold *hold)
{
    ensure(hold->ms > 0);
    g_autoptr(GString) text = g_string_new(hold->place);
    add_quantity(text, "", QUANTITY_DURATION, hold->ms * (int64_t)NS_PER_MS);
    add_quantity(text, " chance", QUANTITY_PERCENT, hold->chance_ppm);
    add_quantity(text, " depth", QUANTITY_COUNT, hold->depth);
    GQuark value = g_quark_from_string(text->str);
    known = known != NULL ? known : g_hash_table_new(NULL, NULL);
    if (!g_hash_table_contains(known, GUINT_TO_POINTER(value))) {
        struct thread_hold *kept = g_memdup2(hold, sizeof *hold);
        kept->place = g_intern_string(hold->place);
        thread_hold_foresee(hold->place);
        g_hash_table_insert(known, GUINT_TO_POINTER(value), kept);
    }
    return value;
}

const struct thread_hold *thread_hold_of(int64_t value)
{
    const struct thread_hold *hold = g_hash_table_lookup(known, GUINT_TO_POINTER((GQuark)value));
    ensure(hold != NULL);
    return hold;
}

const char *thread_hold_text(int64_t value)
{
    return value == 0 ? "0" : g_quark_to_string((GQuark)value);
}

struct thread_holds *thread_holds_of(struct world_node *node)
{
    if (node->holds == NULL) {
        node->holds = arena_alloc(node->machine, sizeof *node->holds);
        *node->holds = (struct thread_holds){0};
    }
    return node->holds;
}

bool thread_holds_have(const struct world_node *node, enum fault_kind kind)
{
    bool has = false;
    for (uint32_t i = 0; node->holds != NULL && i < node->holds->count; i++) {
        has |= node->holds->items[i].kind == kind;
    }
    return has;
}

bool thread_holds_apply(struct world *world, uint32_t index, const struct fault *fault)
{
    struct world_node *node = &world->nodes[index];
    if (node->kind != NODE_SERVER || (fault->value == 0 && !thread_holds_have(node, fault->kind))) {
        return false;
    }
    struct thread_holds *holds = thread_holds_of(node);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < holds->count; i++) {
        if (holds->items[i].kind != fault->kind || (fault->value != 0 && holds->items[i].value != fault->value)) {
            holds->items[kept++] = holds->items[i];
        }
    }
    if (fault->value != 0) {
        holds->items = grow_for_one(node->machine, holds->items, kept, &holds->capacity, sizeof *holds->items);
        holds->items[kept++] = (struct hold_in_force){fault->kind, fault->value};
    } else if (node->life == LIFE_UP) {
        world_announce(world, FRESH_NODE, index); /* a held thread can go on */
    }
    holds->count = kept;
    holds->changes++;
    return true;
}
