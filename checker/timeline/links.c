#include "checker/timeline/links.h"

#include <string.h>

#include "sim/world/fault.h"

static char *pooled(const struct record *record, struct pool_text text)
{
    struct bytes octets = record_octets(record, text);
    return octets.data == NULL ? g_strdup("") : g_strndup((const char *)octets.data, (gsize)octets.length);
}

void links_init(struct links *links, const struct record *record)
{
    guint count = record->nodes->len;
    *links = (struct links){.record = record,
                            .nodes = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
                            .count = count,
                            .states = g_new0(guint8, (gsize)count * count + 1)};
    for (guint i = 0; i < count; i++) {
        g_hash_table_insert(links->nodes, pooled(record, g_array_index(record->nodes, struct node_row, i).name),
                            GUINT_TO_POINTER(i + 1));
    }
}

void links_clear(struct links *links)
{
    g_hash_table_destroy(links->nodes);
    g_free(links->states);
}

/* ---- what the text of a fault says ---- */

/* "partition leader | rest for 5s: server-3 | server-1 server-2", or only what follows the colon. */
static const char *after_colon(const char *detail)
{
    const char *colon = g_strrstr(detail, ": ");
    return colon == NULL ? detail : colon + 2;
}

/* A node's name, "client-1..client-9", or the "rest" of a schedule. */
static bool read_members(const struct links *links, const char *word, enum link_side side, guint8 *sides)
{
    bool is_rest = side == SIDE_B && strcmp(word, "rest") == 0;
    char **ends = g_strsplit(word, "..", 2);
    guint first = is_rest ? 1 : GPOINTER_TO_UINT(g_hash_table_lookup(links->nodes, ends[0] == NULL ? "" : ends[0]));
    guint last = is_rest                         ? links->count
                 : first == 0 || ends[1] == NULL ? first
                                                 : GPOINTER_TO_UINT(g_hash_table_lookup(links->nodes, ends[1]));
    for (guint node = first; node != 0 && node <= last; node++) {
        sides[node - 1] |= is_rest && sides[node - 1] != 0 ? 0 : (guint8)side;
    }
    g_strfreev(ends);
    return first != 0;
}

/* Fills `sides`, by node.  Returns those that have a member. */
static unsigned read_sides(const struct links *links, const struct fault_row *fault, guint8 *sides)
{
    char *detail = pooled(links->record, fault->detail);
    char **groups = g_strsplit(after_colon(detail), "|", 2);
    unsigned found = 0;
    for (guint i = 0; groups[i] != NULL; i++) {
        char **words = g_strsplit(groups[i], " ", -1);
        enum link_side side = i == 0 ? SIDE_A : SIDE_B;
        for (char **word = words; *word != NULL; word++) {
            found |= read_members(links, *word, side, sides) ? side : 0;
        }
        g_strfreev(words);
    }
    g_strfreev(groups);
    g_free(detail);
    return found;
}

guint8 *links_sides(const struct links *links, const struct fault_row *fault)
{
    guint8 *sides = g_new0(guint8, links->count + 1);
    if ((guint)fault->node < links->count && (guint)fault->peer < links->count) {
        sides[fault->node] |= SIDE_A;
        sides[fault->peer] |= SIDE_B;
    } else {
        read_sides(links, fault, sides);
    }
    return sides;
}

/* The end of a scenario's line, a line with the normal value, or the names and that value. */
bool fault_row_restores(const struct record *record, const struct fault_row *fault)
{
    bool is_factor = fault->kind == FAULT_SLOW_LINK || fault->kind == FAULT_SLOW_CPU;
    char *detail = pooled(record, fault->detail);
    bool restores = g_str_has_prefix(detail, "end of: ") || strstr(detail, is_factor ? " 100%:" : " 0%:") != NULL ||
                    g_str_has_suffix(detail, is_factor ? " 100" : " 0");
    g_free(detail);
    return restores;
}

/* ---- the links ---- */

static unsigned states_of(int32_t kind)
{
    switch (kind) {
    case FAULT_PARTITION:
    case FAULT_ONE_WAY:
    case FAULT_ISOLATE:
        return LINK_BLOCKED;
    case FAULT_HEAL:
        return LINK_CUT;
    case FAULT_CLOG:
    case FAULT_UNCLOG:
        return LINK_CLOGGED;
    case FAULT_SLOW_LINK:
        return LINK_SLOW;
    case FAULT_LOSS:
        return LINK_LOSSY;
    case FAULT_FLAKY:
        return LINK_FLAKY;
    case FAULT_TORN_BATCH:
        return LINK_TORN;
    default:
        return 0;
    }
}

static void set_state(struct links *links, guint from, guint to, unsigned states, bool ends)
{
    guint8 *state = &links->states[(gsize)from * links->count + to];
    *state = (guint8)(ends || from == to ? *state & ~states : *state | states);
}

unsigned links_apply(struct links *links, const struct fault_row *fault)
{
    unsigned states = states_of(fault->kind);
    if (states == 0) {
        return 0;
    }
    guint8 *sides = g_new0(guint8, links->count + 1);
    unsigned found = read_sides(links, fault, sides);
    bool is_cut = (states & LINK_CUT) != 0;
    bool ends =
        is_cut ? fault->kind == FAULT_HEAL || fault->kind == FAULT_UNCLOG : fault_row_restores(links->record, fault);
    bool is_one_way = fault->kind == FAULT_ONE_WAY || states == LINK_CLOGGED;
    bool is_everything = fault->kind == FAULT_HEAL && found == 0;
    bool is_to_all = is_everything || fault->kind == FAULT_ISOLATE;
    for (guint a = 0; a < links->count; a++) {
        for (guint b = 0; (is_everything || (sides[a] & SIDE_A) != 0) && b < links->count; b++) {
            if (is_to_all || (sides[b] & SIDE_B) != 0) {
                set_state(links, a, b, states, ends);
                set_state(links, b, a, is_one_way ? 0 : states, ends);
            }
        }
    }
    if (is_cut && (ends || (found != (SIDE_A | SIDE_B) && !is_to_all))) {
        links->unread = ends ? NULL : fault;
    }
    g_free(sides);
    return states;
}
