/* What the network and the clocks are at any instant, told from the faults in the order of the record. */
#include "sim/cmd/render/clock_errors.h"
#include "sim/cmd/render/diagram/links.h"
#include "sim/cmd/render/page/page_data.h"

#define NS_PER_US 1000

struct wires {
    struct page_data *data;
    struct links links;
    int64_t before_us;
};

/* ---- the network ---------------------------------------------------------------------------------------------------- */

static void print_paths(struct wires *network, int64_t time_ns)
{
    static const char digits[] = "0123456789abcdef";
    guint count = network->links.count;
    GString *text = g_string_new(NULL);
    for (guint from = 0; from < count; from++) {
        g_string_append(text, from == 0 ? "" : " ");
        for (guint digit = (count + 3) / 4; digit-- > 0;) {
            unsigned value = 0;
            for (guint bit = 0; bit < 4 && digit * 4 + bit < count; bit++) {
                value |= (unsigned)((links_state(&network->links, from, digit * 4 + bit) & LINK_CUT) != 0) << bit;
            }
            g_string_append_c(text, digits[value]);
        }
    }
    page_add_time(network->data, time_ns, &network->before_us);
    page_add_text(network->data, page_text(network->data, text->str));
    g_string_free(text, TRUE);
}

static void add_cuts(struct wires *network)
{
    const GArray *faults = network->data->record->faults;
    page_begin_array(network->data, "cuts");
    for (guint i = 0; i < faults->len; i++) {
        const struct fault_row *fault = &g_array_index(faults, struct fault_row, i);
        if ((links_apply(&network->links, fault) & LINK_CUT) != 0) {
            print_paths(network, fault->time_ns);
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
    struct wires network = {.data = data};
    links_init(&network.links, data->record);
    add_cuts(&network);
    add_clocks(&network);
    links_clear(&network.links);
}
