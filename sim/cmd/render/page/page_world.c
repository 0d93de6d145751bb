/* What the network and the clocks are at any instant, told from the faults in the order of the record. */
#include <string.h>

#include "sim/cmd/render/clock_errors.h"
#include "sim/cmd/render/page/page_data.h"
#include "sim/world/fault.h"

#define NS_PER_US 1000

struct wires {
    struct page_data *data;
    GHashTable *nodes; /* name -> id + 1 */
    guint count;
    guint8 *blocked; /* from * count + to */
    int64_t before_us;
};

/* ---- what the text of a fault says ---------------------------------------------------------------------------------- */

/* "partition leader | rest for 5s: server-3 | server-1 server-2", or only what follows the colon. */
static const char *after_colon(const char *detail)
{
    const char *colon = g_strrstr(detail, ": ");
    return colon == NULL ? detail : colon + 2;
}

/* Names of nodes, or "client-1..client-9", until `|` or the end.  Returns what follows; sets members[node]. */
static const char *read_group(const struct wires *network, const char *text, guint8 *members)
{
    gsize length = strcspn(text, "|");
    char *group = g_strndup(text, length);
    char **words = g_strsplit(group, " ", -1);
    for (char **word = words; *word != NULL; word++) {
        char **ends = g_strsplit(*word, "..", 2);
        guint first = GPOINTER_TO_UINT(g_hash_table_lookup(network->nodes, ends[0] == NULL ? "" : ends[0]));
        guint last =
            first == 0 || ends[1] == NULL ? first : GPOINTER_TO_UINT(g_hash_table_lookup(network->nodes, ends[1]));
        for (guint node = first; node != 0 && node <= last; node++) {
            members[node - 1] = 1;
        }
        g_strfreev(ends);
    }
    g_strfreev(words);
    g_free(group);
    return text + length + (text[length] == '|');
}

/* ---- the network ---------------------------------------------------------------------------------------------------- */

static bool is_one_way(int32_t kind)
{
    return kind == FAULT_ONE_WAY || kind == FAULT_CLOG || kind == FAULT_UNCLOG;
}

static void set_paths(struct wires *network, const struct fault_row *fault, const char *detail)
{
    guint count = network->count;
    guint8 *sides = g_new0(guint8, 2 * (gsize)count + 1);
    const char *rest = read_group(network, after_colon(detail), sides);
    read_group(network, rest, sides + count);
    bool is_blocked = fault->kind != FAULT_HEAL && fault->kind != FAULT_UNCLOG;
    bool is_everything = fault->kind == FAULT_HEAL && memchr(sides, 1, 2 * (gsize)count) == NULL;
    bool is_alone = fault->kind == FAULT_ISOLATE;
    for (guint from = 0; from < count; from++) {
        for (guint to = 0; to < count; to++) {
            bool is_meant = is_everything || (is_alone && (sides[from] || sides[to])) ||
                            (sides[from] && sides[count + to]) ||
                            (!is_one_way(fault->kind) && sides[to] && sides[count + from]);
            if (from != to && is_meant) {
                network->blocked[from * count + to] = is_blocked;
            }
        }
    }
    g_free(sides);
}

static void print_paths(struct wires *network, int64_t time_ns)
{
    static const char digits[] = "0123456789abcdef";
    guint count = network->count;
    GString *text = g_string_new(NULL);
    for (guint from = 0; from < count; from++) {
        g_string_append(text, from == 0 ? "" : " ");
        for (guint digit = (count + 3) / 4; digit-- > 0;) {
            unsigned value = 0;
            for (guint bit = 0; bit < 4 && digit * 4 + bit < count; bit++) {
                value |= (unsigned)network->blocked[from * count + digit * 4 + bit] << bit;
            }
            g_string_append_c(text, digits[value]);
        }
    }
    page_add_time(network->data, time_ns, &network->before_us);
    page_add_text(network->data, page_text(network->data, text->str));
    g_string_free(text, TRUE);
}

static bool concerns_paths(int32_t kind)
{
    return kind == FAULT_PARTITION || kind == FAULT_ISOLATE || kind == FAULT_HEAL || is_one_way(kind);
}

static void add_cuts(struct wires *network)
{
    const GArray *faults = network->data->record->faults;
    page_begin_array(network->data, "cuts");
    for (guint i = 0; i < faults->len; i++) {
        const struct fault_row *fault = &g_array_index(faults, struct fault_row, i);
        if (concerns_paths(fault->kind)) {
            char *detail = page_pooled(network->data->record, fault->detail);
            set_paths(network, fault, detail);
            print_paths(network, fault->time_ns);
            g_free(detail);
        }
    }
    page_end_array(network->data);
}

/* ---- clocks --------------------------------------------------------------------------------------------------------- */

static void add_clocks(struct wires *network)
{
    GArray *errors = clock_errors_of(network->data->record);
    page_begin_array(network->data, "clocks");
    network->before_us = 0;
    for (guint i = 0; i < errors->len; i++) {
        const struct clock_error *error = &g_array_index(errors, struct clock_error, i);
        page_add_time(network->data, error->since_ns, &network->before_us);
        page_add_number(network->data, error->node);
        page_add_number(network->data, error->error_ns / NS_PER_US);
        page_add_number(network->data, error->ppm);
    }
    page_end_array(network->data);
    g_array_free(errors, TRUE);
}

void page_add_world(struct page_data *data)
{
    guint count = data->record->nodes->len;
    struct wires network = {.data = data,
                            .nodes = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL),
                            .count = count,
                            .blocked = g_new0(guint8, (gsize)count * count + 1)};
    for (guint i = 0; i < count; i++) {
        g_hash_table_insert(network.nodes,
                            page_pooled(data->record, g_array_index(data->record->nodes, struct node_row, i).name),
                            GUINT_TO_POINTER(i + 1));
    }
    add_cuts(&network);
    add_clocks(&network);
    g_hash_table_destroy(network.nodes);
    g_free(network.blocked);
}
