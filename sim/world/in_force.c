#include "sim/world/in_force.h"

#include <string.h>

#include "sim/world/role.h"
#include "sim/world/world_internal.h"

struct held {
    struct fault_tag tag;
    enum fault_kind kind;
    int64_t value;
    GArray *places;   /* struct node_pair, sorted; a node's place is from and to itself */
    uint64_t sides[]; /* the words of both sets that this world uses: a whole fault is kilobytes */
};

struct in_force {
    const struct world *world;
    GPtrArray *faults; /* struct held, the oldest first */
    size_t words;
    GHashTable *prolonging; /* the sources of the faults that have outlasted another */
};

static void free_held(void *held)
{
    g_array_unref(((struct held *)held)->places);
    g_free(held);
}

struct in_force *in_force_new(const struct world *world)
{
    struct in_force force = {world, g_ptr_array_new_with_free_func(free_held), (world->node_count + 63) / 64,
                             g_hash_table_new(NULL, NULL)};
    return g_memdup2(&force, sizeof force);
}

void in_force_free(struct in_force *force)
{
    g_ptr_array_unref(force->faults);
    g_hash_table_unref(force->prolonging);
    g_free(force);
}

void in_force_clear(struct in_force *force)
{
    g_ptr_array_set_size(force->faults, 0);
}

/* ---- kinds ---- */

struct fault fault_ending(const struct world *world, const struct fault *fault)
{
    const struct fault_info *info = fault_info(fault->kind);
    return (struct fault){info->opposite, fault->a, fault->kind == FAULT_ISOLATE ? role_all(world) : fault->b,
                          info->neutral};
}

static struct fault ending_of(const struct in_force *force, const struct held *held)
{
    struct fault fault = {.kind = held->kind};
    memcpy(fault.a.bits, held->sides, force->words * sizeof(uint64_t));
    memcpy(fault.b.bits, held->sides + force->words, force->words * sizeof(uint64_t));
    return fault_ending(force->world, &fault);
}

static bool undoes(enum fault_kind ending, enum fault_kind kind)
{
    return ending == fault_info(kind)->opposite || (fault_info(ending)->links & fault_info(kind)->links) != 0 ||
           (ending == FAULT_CLOCK_OFFSET && kind == FAULT_CLOCK_JUMP);
}

/* While a disk is replaced, a crash of its own keeps the server down. */
static bool lasts(enum fault_kind kind)
{
    return (fault_info(kind)->opposite != FAULT_NONE && !fault_is((int32_t)kind, FAULT_REPLACES_DISK)) ||
           kind == FAULT_CLOCK_JUMP;
}

/* Whether a place that `other` holds is the same with and without `held`.  Of amounts, the latest counts. */
static bool hides(const struct held *other, const struct held *held, bool is_later)
{
    const struct fault_info *a = fault_info(other->kind), *b = fault_info(held->kind);
    bool is_alike = a->opposite == b->opposite && a->links == b->links && a->unit == b->unit;
    return is_alike &&
           (b->opposite == held->kind && b->unit != FAULT_UNIT_HOLD ? is_later : other->value == held->value);
}

/* ---- places ---- */

static struct node_pair place_at(const GArray *places, guint index)
{
    return g_array_index(places, struct node_pair, index);
}

static gint compare_places(gconstpointer one, gconstpointer other)
{
    const struct node_pair *a = one, *b = other;
    return a->from != b->from ? (gint)a->from - (gint)b->from : (gint)a->to - (gint)b->to;
}

static bool holds(const struct held *held, struct node_pair place)
{
    return g_array_binary_search(held->places, &place, compare_places, NULL);
}

static bool covers(const struct world *world, const struct fault *fault, struct node_pair place)
{
    return place.from == place.to ? node_set_has(&fault->a, place.from) : fault_hits_path(world, fault, place);
}

static GArray *places_of(const struct world *world, const struct fault *fault)
{
    GArray *places = g_array_new(FALSE, FALSE, sizeof(struct node_pair));
    bool is_of_links = fault_info(fault->kind)->links != 0;
    for (size_t i = 0; i < (is_of_links ? world->network.pair_count : world->node_count); i++) {
        struct node_pair place = {(uint32_t)i, (uint32_t)i};
        bool exists = !is_of_links || (network_pair_nodes(&world->network, i, &place) && place.from != place.to);
        if (exists && covers(world, fault, place)) {
            g_array_append_val(places, place);
        }
    }
    g_array_sort(places, compare_places);
    return places;
}

/* Keeps the places that the fault covers, or the others. */
static void keep_places(const struct world *world, GArray *places, const struct fault *fault, bool are_covered)
{
    guint kept = 0;
    for (guint i = 0; i < places->len; i++) {
        if (covers(world, fault, place_at(places, i)) == are_covered) {
            g_array_index(places, struct node_pair, kept++) = place_at(places, i);
        }
    }
    g_array_set_size(places, kept);
}

static bool touches(const struct world *world, const struct fault *ending, const struct held *held)
{
    for (guint i = 0; i < held->places->len && undoes(ending->kind, held->kind); i++) {
        if (covers(world, ending, place_at(held->places, i))) {
            return true;
        }
    }
    return false;
}

/* Uses the places up.  Each fault has the first node's peers on one side, and all who have those on the other. */
static void add_faults(const struct world *world, GArray *faults, enum fault_kind kind, int64_t value, GArray *places)
{
    while (places->len > 0) {
        struct fault fault = {.kind = kind == FAULT_ISOLATE ? FAULT_PARTITION : kind, .value = value};
        guint peers = 0;
        for (; fault_info(kind)->links != 0 && peers < places->len &&
               place_at(places, peers).from == place_at(places, 0).from;
             peers++) {
            node_set_add(&fault.b, place_at(places, peers).to);
        }
        g_autofree guint *found = g_new0(guint, world->node_count);
        for (guint i = 0; i < places->len; i++) {
            struct node_pair place = place_at(places, i);
            found[place.from] += node_set_has(&fault.b, place.to);
            if (found[place.from] == peers) {
                node_set_add(&fault.a, place.from);
            }
        }
        keep_places(world, places, &fault, false);
        g_array_append_val(faults, fault);
    }
}

/* ---- beginnings and ends ---- */

/* A pause is over when its process ends, and a crash when a supervisor starts another. */
static void forget_what_is_over(struct in_force *force)
{
    for (guint i = force->faults->len; i-- > 0;) {
        struct held *held = force->faults->pdata[i];
        bool stops = fault_ends_process((int32_t)held->kind);
        for (guint k = held->places->len; (stops || fault_is((int32_t)held->kind, FAULT_PAUSES)) && k-- > 0;) {
            const struct world_node *node = &force->world->nodes[place_at(held->places, k).from];
            if (stops ? node->life == LIFE_UP || node->starting : !node->paused) {
                g_array_remove_index(held->places, k);
            }
        }
        if (held->places->len == 0) {
            g_ptr_array_remove_index(force->faults, i);
        }
    }
}

static bool is_own_end(const struct in_force *force, const struct held *held, const struct fault *fault)
{
    struct fault own = ending_of(force, held);
    return own.kind == fault->kind && memcmp(&own.a, &fault->a, sizeof own.a) == 0 &&
           memcmp(&own.b, &fault->b, sizeof own.b) == 0;
}

static uint64_t end_all(struct in_force *force, const struct fault *ending, uint64_t id)
{
    const struct held *last = NULL;
    guint count = 0;
    forget_what_is_over(force);
    for (guint i = 0; i < force->faults->len; i++) {
        if (touches(force->world, ending, force->faults->pdata[i])) {
            last = force->faults->pdata[i];
            keep_places(force->world, last->places, ending, false);
            count++;
        }
    }
    return count == 1 && last->tag.term != TERM_OWN && is_own_end(force, last, ending) ? last->tag.id : id;
}

uint64_t in_force_note(struct in_force *force, const struct fault *fault, struct fault_tag tag)
{
    if (tag.term != TERM_OWN && fault_is_end(fault->kind, fault->value)) {
        return end_all(force, fault, tag.id);
    }
    if (fault_is((int32_t)fault->kind, FAULT_CLASS_STOP | FAULT_PAUSES)) {
        forget_what_is_over(force);
    }
    if (lasts(fault->kind)) {
        size_t octets = force->words * sizeof(uint64_t);
        struct held *held = g_malloc(sizeof *held + 2 * octets);
        int64_t value = fault->kind == FAULT_BLACKHOLE ? (int64_t)force->world->network.serial + 1 : fault->value;
        *held = (struct held){tag, fault->kind, value, places_of(force->world, fault)};
        memcpy(held->sides, fault->a.bits, octets);
        memcpy(held->sides + force->words, fault->b.bits, octets);
        g_ptr_array_add(force->faults, held);
    }
    return tag.id;
}

bool in_force_has_prolonged(const struct in_force *force, uint32_t source)
{
    return g_hash_table_contains(force->prolonging, GUINT_TO_POINTER(source));
}

/* Returns the places that change when that fault ends, in a new array. */
static GArray *places_freed(struct in_force *force, guint index)
{
    const struct held *held = force->faults->pdata[index];
    GArray *freed = g_array_new(FALSE, FALSE, sizeof(struct node_pair));
    for (guint k = 0; k < held->places->len; k++) {
        struct node_pair place = place_at(held->places, k);
        bool is_hidden = false;
        for (guint i = 0; i < force->faults->len && !is_hidden; i++) {
            const struct held *other = force->faults->pdata[i];
            is_hidden = i != index && hides(other, held, i > index) && holds(other, place);
            if (is_hidden && other->kind != FAULT_BLACKHOLE) { /* that acts only if it finds a connection */
                g_hash_table_add(force->prolonging, GUINT_TO_POINTER(other->tag.source));
            }
        }
        g_array_append_vals(freed, &place, !is_hidden);
    }
    return freed;
}

/* Appends to these endings the faults in force that they undo. */
static void add_undone(const struct in_force *force, GArray *faults)
{
    for (guint i = 0, endings = faults->len; i < force->faults->len; i++) {
        const struct held *held = force->faults->pdata[i];
        for (guint k = 0; k < endings; k++) {
            const struct fault *ending = &g_array_index(faults, struct fault, k);
            if (touches(force->world, ending, held)) {
                g_autoptr(GArray) places = g_array_copy(held->places);
                keep_places(force->world, places, ending, true);
                add_faults(force->world, faults, held->kind, held->value, places);
            }
        }
    }
}

GArray *in_force_end(struct in_force *force, uint64_t id, const struct fault *ending)
{
    GArray *faults = g_array_new(FALSE, FALSE, sizeof(struct fault));
    bool overlaps = false;
    forget_what_is_over(force);
    for (guint i = 0; i < force->faults->len && !overlaps; i++) {
        const struct held *held = force->faults->pdata[i];
        overlaps = held->tag.id != id && touches(force->world, ending, held);
    }
    for (guint i = force->faults->len; i-- > 0;) {
        if (((const struct held *)force->faults->pdata[i])->tag.id != id) {
            continue;
        }
        if (overlaps) {
            g_autoptr(GArray) freed = places_freed(force, i);
            add_faults(force->world, faults, ending->kind, ending->value, freed);
        }
        g_ptr_array_remove_index(force->faults, i);
    }
    add_undone(force, faults);
    return g_array_append_vals(faults, ending, !overlaps);
}

bool in_force_resists_chaos(struct in_force *force, const struct fault *step)
{
    if (!fault_is_end(step->kind, step->value)) {
        return false;
    }
    forget_what_is_over(force);
    for (guint i = 0; i < force->faults->len; i++) {
        const struct held *held = force->faults->pdata[i];
        if (held->tag.term != TERM_CHAOS && touches(force->world, step, held)) {
            return true;
        }
    }
    return false;
}

bool in_force_find_chaos(const struct in_force *force, const struct fault *step, uint64_t *id, struct fault *ending)
{
    for (guint i = 0; i < force->faults->len; i++) {
        const struct held *held = force->faults->pdata[i];
        if (held->tag.term == TERM_CHAOS && fault_info(held->kind)->opposite == step->kind &&
            touches(force->world, step, held)) {
            *id = held->tag.id;
            *ending = ending_of(force, held);
            return true;
        }
    }
    return false;
}
