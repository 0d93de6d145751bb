#include "sim/world/losses.h"

#include "sim/record/node_ranges.h"
#include "sim/world/datagram.h"
#include "sim/world/fault.h"

/* What the world knows of a message at the instant of its loss. */
struct lost_message {
    guint message;
    int64_t time_ns;
    bool is_cut, is_unreliable, is_datagram;
    bool has_no_receiver; /* it is down, or has lost power since the connection was opened */
};

GArray *losses_new(void)
{
    return g_array_new(FALSE, FALSE, sizeof(struct lost_message));
}

/* A fault without a second set of nodes concerns all ways of the first, and one without either concerns all. */
static bool is_on_way(const struct record *record, const struct fault_row *fault, const struct message_row *message)
{
    const bool from = node_ranges_have(record, fault->a, message->from),
               to = node_ranges_have(record, fault->a, message->to);
    if (node_ranges_next(record, fault->b, 0) < 0) {
        return from || to || node_ranges_next(record, fault->a, 0) < 0;
    }
    return (from && node_ranges_have(record, fault->b, message->to)) ||
           (to && node_ranges_have(record, fault->b, message->from) && fault->kind != FAULT_ONE_WAY);
}

static bool explains(const struct record *record, const struct fault_row *fault, const struct lost_message *loss)
{
    const struct message_row *message = record_message_at(record, loss->message);
    const bool is_now = fault->time_ns == loss->time_ns;
    if (fault->is_end || fault_is(fault->kind, FAULT_ONLY_DELAYS)) {
        return false;
    }
    if (fault_is(fault->kind, FAULT_CLASS_STOP)) {
        return !loss->is_cut &&
               (fault->node == message->to ? loss->has_no_receiver || is_now
                                           : fault->node == message->from && is_now && !loss->is_datagram);
    }
    if (loss->is_cut || loss->has_no_receiver) {
        return loss->is_cut && fault_is(fault->kind, FAULT_CLASS_CUT) && is_on_way(record, fault, message);
    }
    const bool may =
        (is_now && fault_is(fault->kind, FAULT_CLASS_TRAFFIC | FAULT_OF_CLIENTS)) ||
        (loss->is_unreliable && (fault->kind == FAULT_LOSS || fault->kind == FAULT_FLAKY)) ||
        (loss->is_datagram && (fault->kind == FAULT_DATAGRAMS || fault_is(fault->kind, FAULT_HITS_DATAGRAM)));
    return may && is_on_way(record, fault, message);
}

static void name_fault(struct record *record, const struct lost_message *loss)
{
    guint id = record->faults->len;
    while (id > 0 && !explains(record, record_fault_at(record, id - 1), loss)) {
        id--;
    }
    g_array_index(record->messages, struct message_row, loss->message).fault = id;
}

static void add_loss(struct world *world, uint32_t link, guint message)
{
    const struct connection *of = &world->network.connections[link / 2];
    const struct message_row *row = record_message_at(world->record, message);
    const struct path *path =
        &world->network.paths[network_pair(&world->network, (uint32_t)row->from, (uint32_t)row->to)];
    const struct lost_message loss = {
        message,
        (int64_t)world->now,
        .is_cut = path_passage(path, of->serial == 0 ? NULL : of) == PASSAGE_DROPPED,
        .is_unreliable = is_datagram(of) ? path->loss_ppm > 0 : path->reset_ppm > 0 || path->torn_ppm > 0,
        .is_datagram = is_datagram(of),
        .has_no_receiver = world->nodes[row->to].life != LIFE_UP || of->ends[1 - link % 2].state == END_GONE};
    GArray *losses = world->losses;
    if (losses->len > 0 && g_array_index(losses, struct lost_message, 0).time_ns != loss.time_ns) {
        g_array_set_size(losses, 0);
    }
    g_array_append_val(losses, loss);
    name_fault(world->record, &loss);
}

void losses_note_drop(void *world, uint32_t link, int64_t message)
{
    struct message_row *row = &g_array_index(((struct world *)world)->record->messages, struct message_row, message);
    row->is_lost = true;
    if (row->fault == 0) { /* otherwise a fault has held it up until its connection ended */
        add_loss(world, link, (guint)message);
    }
}

void losses_note_path(struct world *world, uint32_t link, uint32_t position)
{
    const struct link *of = network_link(&world->network, link);
    const uint32_t to = world->network.connections[link / 2].ends[1 - link % 2].node;
    const bool is_cut = network_passage(&world->network, link) == PASSAGE_DROPPED || world->nodes[to].life == LIFE_OFF;
    for (; position < of->count; position++) {
        const int64_t message = link_segment(of, position)->row;
        if (message >= 0 && !is_cut) {
            g_array_index(world->record->messages, struct message_row, message).fault = 0;
        } else if (message >= 0 && record_message_at(world->record, message)->fault == 0) {
            add_loss(world, link, (guint)message);
        }
    }
}

void losses_note_fault(struct world *world)
{
    const GArray *losses = world->losses;
    for (guint i = 0; i < losses->len; i++) {
        const struct lost_message *loss = &g_array_index(losses, struct lost_message, i);
        if (loss->time_ns == (int64_t)world->now &&
            record_message_at(world->record, loss->message)->delivered_seq == 0) {
            name_fault(world->record, loss);
        }
    }
    for (uint32_t link = 0; link < 2 * world->network.count; link++) {
        if (network_link(&world->network, link)->count > 0) {
            losses_note_path(world, link, 0);
        }
    }
}
