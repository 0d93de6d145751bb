#include "sim/world/datagram.h"

#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/record/record.h"
#include "sim/world/fault.h"
#include "sim/world/world_internal.h"

int datagram_compare(struct bytes a, struct bytes b)
{
    int order = memcmp(a.data, b.data, MIN(bytes_size(a), bytes_size(b)));
    return order != 0 ? order : a.length - b.length;
}

bool datagram_is_repetition(const struct world *world, uint32_t slot)
{
    const struct connection *of = &world->network.connections[slot];
    for (uint32_t i = 0; i < world->network.count; i++) {
        const struct connection *other = &world->network.connections[i];
        if (is_datagram(other) && other->serial < of->serial && other->ends[0].node == of->ends[0].node &&
            other->ends[1].node == of->ends[1].node &&
            datagram_compare(datagram_octets(other), datagram_octets(of)) == 0) {
            return true;
        }
    }
    return false;
}

bool datagram_reaches(const struct world *world, uint32_t slot)
{
    const struct connection *of = &world->network.connections[slot];
    uint32_t to = of->ends[1].node;
    return world->nodes[to].life == LIFE_UP && network_passage(&world->network, link_of(slot, 0)) != PASSAGE_DROPPED;
}

static struct segment *segment_of(const struct world *world, uint32_t slot)
{
    return link_segment(network_link(&world->network, link_of(slot, 0)), 0);
}

void datagram_send(struct world *world, uint32_t from, const struct output *output)
{
    uint32_t server = output->send.conn ^ CONN_DATAGRAM;
    ensure(server < ARRAY_LENGTH(world->node_of_server) && world->node_of_server[server] != NODE_NONE);
    uint32_t to = world->node_of_server[server];
    uint32_t slot = network_add_datagram(&world->network, from, to, output->send.octets);
    world->counts.messages++;
    world->counts.octets += bytes_size(output->send.octets);
    if (world->record != NULL && world->level == RECORD_MESSAGES) {
        world_record_message(world, slot, 0, output->send.octets);
    }
    if (world->message_watcher != NULL) {
        world_show_message(world, link_of(slot, 0), false, output->send.octets);
    }
    if (network_passage(&world->network, link_of(slot, 0)) == PASSAGE_DROPPED) {
        network_forget(&world->network, slot);
    } else {
        world_announce(world, FRESH_CONNECTION, slot);
    }
}

void datagram_lose(struct world *world, uint32_t slot)
{
    network_forget(&world->network, slot);
    world_announce(world, FRESH_OVER, slot);
}

void datagram_arrive(struct world *world, uint32_t slot, const struct segment *segment)
{
    if (!datagram_reaches(world, slot)) {
        network_note_drop(&world->network, link_of(slot, 0), segment);
        datagram_lose(world, slot);
        return;
    }
    uint32_t to = world->network.connections[slot].ends[1].node;
    struct input input = {.type = INPUT_RECEIVED};
    input.received.conn = CONN_NONE;
    input.received.octets = segment_payload(segment);
    world_record_delivery(world, segment);
    if (world->message_watcher != NULL) {
        world_show_message(world, link_of(slot, 0), true, input.received.octets);
    }
    network_forget(&world->network, slot);
    world_announce(world, FRESH_OVER, slot);
    world_step_node(world, to, &input);
}

/* The copy has a row of its own, which says when the original was sent. */
static int64_t add_row_of_copy(struct record *record, int64_t original)
{
    struct message_row row = g_array_index(record->messages, struct message_row, original);
    row.connection = -ABS(row.connection);
    row.seq = record_next_seq(record);
    row.fault = 0;
    g_array_append_val(record->messages, row);
    return (int64_t)record->messages->len - 1;
}

uint32_t datagram_copy(struct world *world, uint32_t slot)
{
    const struct connection *of = &world->network.connections[slot];
    uint32_t copy = network_add_datagram(&world->network, of->ends[0].node, of->ends[1].node, datagram_octets(of));
    if (segment_of(world, slot)->row >= 0) {
        segment_of(world, copy)->row = add_row_of_copy(world->record, segment_of(world, slot)->row);
    }
    return copy;
}

void datagram_record_fault(struct world *world, const char *detail, bool is_end)
{
    const struct fault_note note = {ORIGIN_SCENARIO, .detail = detail};
    struct fault_row *row = world_record_fault(world, FAULT_DATAGRAMS, NODE_NONE, NODE_NONE, &note);
    if (row != NULL) {
        row->is_end = is_end;
    }
}
