#include "sim/world/losses.h"

#include "sim/world/datagram.h"
#include "sim/world/fault.h"
#include "sim/world/step_recorder.h"

/* What the world knows of a message at the instant of its loss. */
struct lost_message {
    guint message;
    int64_t time_ns;
    bool is_cut, is_blocked; /* by anything, and by a partition of some kind */
    bool is_unreliable, is_datagram;
    bool has_no_receiver; /* it is down, or has lost power since the connection was opened */
};

GArray *losses_new(void)
{
    return g_array_new(FALSE, FALSE, sizeof(struct lost_message));
}

/* Of the cuts since the way was last healed, the first one counts.  Returns its id. */
static guint find_cut(const struct record *record, const struct lost_message *loss)
{
    const struct message_row *message = record_message_at(record, loss->message);
    guint found = 0;
    for (guint id = record->faults->len; id > 0; id--) {
        const struct fault_row *fault = record_fault_at(record, id - 1);
        const bool is_of_kind =
            fault->kind == FAULT_BLOCK_PORT ? !loss->is_blocked && fault->value == message->channel
            : fault->kind == FAULT_BLACKHOLE
                ? !loss->is_blocked
                : loss->is_blocked && (fault_info((enum fault_kind)fault->kind)->links & LINK_BLOCKED) != 0;
        if ((is_of_kind || fault->kind == FAULT_HEAL) && fault_is_on_way(record, fault, message->from, message->to)) {
            if (fault->is_end) {
                break;
            }
            found = id;
        }
    }
    return found;
}

static bool explains(const struct record *record, const struct fault_row *fault, const struct lost_message *loss)
{
    const struct message_row *message = record_message_at(record, loss->message);
    const bool is_now = fault->time_ns == loss->time_ns;
    if (fault_ends_process(fault->kind)) {
        return fault->node == message->to ? loss->has_no_receiver || is_now
                                          : fault->node == message->from && is_now && !loss->is_datagram;
    }
    const bool is_of_rate =
        fault->kind == FAULT_FLAKY || fault->kind == (loss->is_datagram ? FAULT_LOSS : FAULT_TORN_BATCH);
    const bool may =
        (is_now && fault_breaks_connections(fault->kind)) || (loss->is_unreliable && is_of_rate) ||
        (loss->is_datagram && (fault->kind == FAULT_DATAGRAMS || fault_is(fault->kind, FAULT_HITS_DATAGRAM)));
    return may && !fault->is_end && !loss->has_no_receiver &&
           fault_is_on_way(record, fault, message->from, message->to);
}

static guint find_other_fault(const struct record *record, const struct lost_message *loss)
{
    const bool may_be_earlier = loss->has_no_receiver || loss->is_unreliable || loss->is_datagram;
    for (guint id = record->faults->len;
         id > 0 && (may_be_earlier || record_fault_at(record, id - 1)->time_ns == loss->time_ns); id--) {
        if (explains(record, record_fault_at(record, id - 1), loss)) {
            return id;
        }
    }
    return 0;
}

static void name_fault(struct record *record, const struct lost_message *loss)
{
    g_array_index(record->messages, struct message_row, loss->message).fault =
        loss->is_cut ? find_cut(record, loss) : find_other_fault(record, loss);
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
        .is_unreliable = is_datagram(of) ? path->loss_ppm > 0 || path->reset_ppm > 0
                                         : (path->reset_ppm > 0 || path->torn_ppm > 0) && !steps_is_open(world),
        .is_blocked = path->blocked,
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
    const bool changes_ways =
        !fault_is(record_fault_at(world->record, world->record->faults->len - 1)->kind, FAULT_CLASS_TRAFFIC);
    for (uint32_t link = 0; changes_ways && link < 2 * world->network.count; link++) {
        if (network_link(&world->network, link)->count > 0) {
            losses_note_path(world, link, 0);
        }
    }
}
