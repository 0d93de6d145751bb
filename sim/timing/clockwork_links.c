/* Times the arrival of segments from the latency, bandwidth, loss and fragmentation of their link. */
#include "protocol/base/hash.h"
#include "sim/record/remark.h"
#include "sim/timing/clockwork_internal.h"
#include "sim/timing/pieces.h"
#include "sim/world/datagram.h"
#include "sim/world/fault.h"

#define NOTED_LOSS_NS (500 * NS_PER_MS)
#define HANDSHAKE_RETRANSMIT_NS NS_PER_SECOND
#define RETRANSMIT_NS_MAX (120 * NS_PER_SECOND)
#define PARTS_PER_SECOND 10U
#define VOTE_REPEATS_DAMPED 8
#define VOTE_DELAY_NS (30 * NS_PER_MS)
#define VOTE_GAP_NS (4 * VOTE_DELAY_NS) /* a storm stays one when both of its directions are delayed */

static uint32_t sender_of(const struct network *network, uint32_t link)
{
    return network->connections[link / 2].ends[link % 2].node;
}

static struct random *line_of(struct clockwork *clockwork, uint32_t from, uint32_t to)
{
    return &clockwork->lines[network_pair(&clockwork->world->network, from, to)];
}

/* ---- sending ---- */

static inline duration_ns draw_latency(struct clockwork *clockwork, uint32_t from, uint32_t to, struct random *line,
                                       const struct path *path, duration_ns *lost_ns)
{
    duration_ns latency = draw_delay(clockwork, &clockwork->config.line.latency, line, from, to);
    latency += distance_between(&clockwork->config.distances, from, to);
    if (path->slow_percent != 100) {
        latency = latency * path->slow_percent / 100;
    }
    duration_ns retransmit = clockwork->config.retransmit_ns;
    for (int tries = 0; path->loss_ppm > 0 && tries < 8; tries++) {
        if (!random_chance(line, path->loss_ppm, 1000000)) {
            break;
        }
        fault_strikes(clockwork->world, FAULT_LOSS, from, to, 0);
        latency += retransmit;
        *lost_ns += retransmit;
        retransmit *= 2;
    }
    return latency;
}

/* Returns when the segment leaves the sender.  A link transmits one segment at a time. */
static instant_ns transmit(struct link *link, uint64_t ns_per_kib, uint32_t length, instant_ns now)
{
    instant_ns start = later(now, link->line_free);
    link->line_free = start + (length * ns_per_kib >> 10);
    return link->line_free;
}

/* Two of Apache's servers may answer each other's votes for seconds, as fast as the network allows.  Returns the delay
 * of a segment that is about to be transmitted. */
static duration_ns damp_vote(struct link *link, const struct segment *segment, instant_ns now)
{
    uint32_t vote = (uint32_t)hash_finish(hash_octets(HASH_START, segment->octets, segment->length));
    bool is_repeated = vote == link->vote && now < link->line_free + VOTE_GAP_NS;
    link->vote = vote;
    link->vote_repeats = is_repeated ? (uint8_t)(link->vote_repeats + (link->vote_repeats < VOTE_REPEATS_DAMPED)) : 0;
    return link->vote_repeats == VOTE_REPEATS_DAMPED ? VOTE_DELAY_NS : 0;
}

/* The timeouts of a quorum connection measure silence, so a message that takes long to transmit must arrive in parts.
 * Cuts the first part off the next segment that needs an arrival time. */
static void cut_slow_message(struct clockwork *clockwork, uint32_t index, uint64_t card)
{
    struct network *network = &clockwork->world->network;
    const struct link *link = network_link(network, index);
    const struct segment *segment = link_segment(link, link->stamped);
    uint64_t line = clockwork->config.line.octets_per_second;
    uint64_t slowest = card == 0 || (line != 0 && line < card) ? line : card;
    uint64_t part = MAX(LARGE_OCTETS, slowest / PARTS_PER_SECOND);
    if (slowest != 0 && bytes_size(segment_payload(segment)) >= 2 * part) {
        network_cut(network, index, link->stamped, (uint32_t)part);
    }
}

/* Nothing else in a record shows which connection a lossy path holds up.  A single retransmission is not worth a row. */
static void note_loss(const struct world *world, uint32_t index, instant_ns arrival)
{
    const struct connection *of = &world->network.connections[index / 2];
    if (world->record != NULL && (of->channel == CHANNEL_QUORUM || of->channel == CHANNEL_CLIENT) &&
        of->ends[0].state == END_UP) {
        remark_add_backoff(world->record, of->ends[index % 2].node, (int64_t)world->now,
                           (struct backoff){of->ends[1 - index % 2].node, of->channel, (int64_t)arrival, index % 2 == 0,
                                            .is_of_loss = true});
    }
}

/* Gives an arrival time to the segments that have none.  Returns false if the path broke the connection instead. */
static bool stamp(struct clockwork *clockwork, uint32_t index, uint32_t from, uint32_t to)
{
    struct world *world = clockwork->world;
    struct link *link = network_link(&world->network, index);
    enum channel channel = world->network.connections[index / 2].channel;
    struct random *line = line_of(clockwork, from, to);
    const struct path *path = network_path(&world->network, from, to);
    bool is_damped = clockwork->config.damps_votes && channel == CHANNEL_ELECTION;
    uint64_t card = world->nodes[from].kind == NODE_SERVER ? clockwork->config.processor.card : 0;
    while (link->stamped < link->count) {
        struct segment *segment = link_segment(link, link->stamped);
        if (segment->length >= 2 * LARGE_OCTETS && channel == CHANNEL_QUORUM) {
            cut_slow_message(clockwork, index, card);
            segment = link_segment(link, link->stamped);
        }
        uint32_t length = segment->length - segment->ahead;
        if (path->reset_ppm > 0 && segment->kind == SEGMENT_OCTETS && random_chance(line, path->reset_ppm, 1000000)) {
            fault_strikes(world, FAULT_FLAKY, from, to, 0);
            world_reset_connection(world, index / 2);
            return false;
        }
        duration_ns delay = is_damped && segment->kind == SEGMENT_OCTETS ? damp_vote(link, segment, world->now) : 0;
        instant_ns left = card > 0 ? clockwork_leave_card(clockwork, from, link, length) : world->now;
        instant_ns sent = transmit(link, clockwork->ns_per_kib, length, left);
        duration_ns lost_ns = 0;
        instant_ns arrival = sent + delay + draw_latency(clockwork, from, to, line, path, &lost_ns);
        instant_ns before = link->stamped == 0 ? 0 : link_segment(link, link->stamped - 1)->arrival;
        if (lost_ns >= NOTED_LOSS_NS && arrival > before) {
            note_loss(world, index, arrival);
        }
        segment->arrival = later(arrival, before);
        link->stamped++;
    }
    return true;
}

/* Returns when the sender retransmits the lost head of a link.  It does not know that the path has healed. */
static instant_ns next_try(const struct clockwork *clockwork, const struct connection *of, const struct link *link)
{
    instant_ns now = clockwork->world->now;
    if (clockwork->config.heals_at_once) {
        return now;
    }
    bool is_handshake = of->ends[0].state == END_OPENING;
    duration_ns pause = is_handshake ? HANDSHAKE_RETRANSMIT_NS : clockwork->config.retransmit_ns;
    instant_ns at = link->lost_at + pause;
    while (at < now) {
        pause = pause * 2 < RETRANSMIT_NS_MAX ? pause * 2 : RETRANSMIT_NS_MAX;
        at += pause;
    }
    return at;
}

/* Nothing else in a record shows which connection between two servers stays silent although its path is open.  It
 * counts only while one of them relies on it, and on the quorum port both: no backoff keeps a learner from a leader
 * that is gone. */
static void note_backoff(const struct world *world, uint32_t index, instant_ns until)
{
    const struct connection *of = &world->network.connections[index / 2];
    uint32_t from = of->ends[index % 2].node, to = of->ends[1 - index % 2].node;
    bool is_opening = of->ends[0].state == END_OPENING;
    int ends_up = (of->ends[0].state == END_UP) + (of->ends[1].state == END_UP);
    bool is_awaited = is_opening || ends_up >= (of->channel == CHANNEL_QUORUM ? 2 : 1);
    if (world->record != NULL && until > world->now && is_awaited && world->nodes[from].kind == NODE_SERVER &&
        world->nodes[to].kind == NODE_SERVER) {
        remark_add_backoff(world->record, from, (int64_t)world->now,
                           (struct backoff){to, of->channel, (int64_t)until, index % 2 == 0, is_opening, false});
    }
}

/* The path has healed: lost segments are retransmitted, and the others keep their times and order. */
static void send_afresh(struct clockwork *clockwork, const struct connection *of, struct link *link, uint32_t from,
                        uint32_t to)
{
    struct random *line = line_of(clockwork, from, to);
    const struct path *path = network_path(&clockwork->world->network, from, to);
    instant_ns arrival =
        next_try(clockwork, of, link) + draw_latency(clockwork, from, to, line, path, &(duration_ns){0});
    for (uint32_t i = 0; i < link->stamped; i++) {
        struct segment *segment = link_segment(link, i);
        segment->arrival = later(segment->arrival, arrival);
    }
    link->stalled = false;
}

void clockwork_schedule_link(struct clockwork *clockwork, uint32_t index)
{
    struct network *network = &clockwork->world->network;
    struct connection *of = &network->connections[index / 2];
    struct link *link = &of->links[index % 2];
    if (link->count == 0) {
        return;
    }
    uint32_t from = of->ends[index % 2].node;
    uint32_t to = of->ends[1 - index % 2].node;
    /* A time may still be set for an earlier head that a reset dropped, or for an earlier try. */
    bool has_new_head = link->stamped == 0 || link->stalled;
    if (link->stalled && world_link_is_open(clockwork->world, index)) {
        note_backoff(clockwork->world, index, next_try(clockwork, of, link));
        send_afresh(clockwork, of, link, from, to);
    }
    if (link->stamped < link->count && !stamp(clockwork, index, from, to)) {
        return;
    }
    uint32_t source = connection_source(clockwork, index / 2, SOURCE_LINK + index % 2);
    bool is_set = !has_new_head && event_queue_is_set(&clockwork->queue, source);
    if (!link->waiting && !link->stalled && !is_set) {
        event_queue_set(&clockwork->queue, source, later(link_segment(link, 0)->arrival, clockwork->world->now));
    }
}

void clockwork_schedule_links_to(struct clockwork *clockwork, uint32_t index, bool attention_lost)
{
    const struct network *network = &clockwork->world->network;
    for (uint32_t i = 0; i < network->count; i++) {
        for (unsigned end = 0; end < 2; end++) {
            struct connection *of = &network->connections[i];
            if (of->serial == 0 || of->ends[1 - end].node != index) {
                continue;
            }
            if (attention_lost) {
                of->links[end].waiting = false;
            }
            clockwork_schedule_link(clockwork, link_of(i, end));
        }
    }
}

/* ---- arriving ---- */

/* Each cut holds the stream up for one more `latency`.  The sum can be the cause of a timeout, like a single rare delay. */
static void note_cut(struct clockwork *clockwork, uint32_t from, uint32_t to, bool was_rest, duration_ns latency)
{
    duration_ns least =
        clockwork->config.line.latency.least_ns + distance_between(&clockwork->config.distances, from, to);
    duration_ns *delay = &clockwork->in_pieces[network_pair(&clockwork->world->network, from, to)];
    *delay = (was_rest ? *delay : least) + latency;
    if (*delay >= least + HELD_UP_NS) {
        clockwork_record_delay(clockwork, *delay, from, to);
    }
}

/* Decides how much of the stream arrives with the head, and whether the connection breaks after it.  The rest of a
 * cut message is sent later. */
static uint32_t draw_pieces(struct clockwork *clockwork, uint32_t index, uint32_t to, bool *breaks)
{
    struct network *network = &clockwork->world->network;
    uint32_t from = sender_of(network, index);
    struct random *line = line_of(clockwork, from, to);
    const struct path *path = network_path(network, from, to);
    instant_ns now = clockwork->world->now;
    struct link *link = network_link(network, index);
    bool is_rest = link_segment(link, 0)->ahead > 0;
    struct pieces pieces = pieces_draw(network, index, clockwork->config.pieces_ppm, now, line);
    if (pieces.is_cut) {
        instant_ns arrival = now + draw_latency(clockwork, from, to, line, path, &(duration_ns){0});
        note_cut(clockwork, from, to, is_rest, arrival - now);
        for (uint32_t i = pieces.more + 1; i < link->stamped; i++) {
            link_segment(link, i)->arrival = later(link_segment(link, i)->arrival, arrival);
        }
        *breaks = path->reset_ppm > 0 && random_chance(line, path->reset_ppm, 1000000);
    }
    if (*breaks) {
        fault_strikes(clockwork->world, FAULT_FLAKY, from, to, 0);
    }
    return pieces.more;
}

/* The path is blocked: a clog delays the head of the link, and any other fault drops it.  Only TCP sends it again. */
static void stop(struct clockwork *clockwork, uint32_t index)
{
    struct world *world = clockwork->world;
    struct link *link = network_link(&world->network, index);
    link->stalled = network_passage(&world->network, index) != PASSAGE_HELD;
    if (link->stalled && is_datagram(&world->network.connections[index / 2])) {
        datagram_lose(world, index / 2);
        clockwork_refresh(clockwork);
    } else if (is_datagram(&world->network.connections[index / 2])) {
        clockwork_hold_datagram(clockwork, index / 2);
    } else if (link->stalled && link->lost_at == 0) {
        link->lost_at = world->now;
    }
}

/* Decides whether the connection breaks between the segments that arrive now and a message behind them. */
static bool draw_tear(struct clockwork *clockwork, uint32_t index, uint32_t to, uint32_t arriving)
{
    const struct network *network = &clockwork->world->network;
    const struct link *link = network_link(network, index);
    if (link->count <= arriving) {
        return false;
    }
    uint32_t from = sender_of(network, index), torn_ppm = network_path(network, from, to)->torn_ppm;
    return torn_ppm > 0 && link_segment(link, arriving - 1)->kind == SEGMENT_OCTETS &&
           segment_has_octets(link_segment(link, arriving)) &&
           random_chance(line_of(clockwork, from, to), torn_ppm, 1000000);
}

static void deliver(struct clockwork *clockwork, uint32_t index, uint32_t to)
{
    struct world *world = clockwork->world;
    uint64_t serial = world->network.connections[index / 2].serial;
    struct world_event event = {.kind = EVENT_DELIVER, .node = to, .subject = index};
    bool breaks = false;
    bool is_alone = clockwork->config.data.is_on && clockwork_data_begin_sync(clockwork, index, to);
    if (clockwork->config.pieces_ppm > 0 && !is_alone && !is_datagram(&world->network.connections[index / 2]) &&
        !world->nodes[to].has_backlog) {
        event.more = draw_pieces(clockwork, index, to, &breaks);
    }
    if (!breaks && draw_tear(clockwork, index, to, event.more + 1)) {
        fault_strikes(world, FAULT_TORN_BATCH, sender_of(&world->network, index), to, 0);
        breaks = true;
    }
    world_perform(world, &event);
    if (breaks && world->network.connections[index / 2].serial == serial) {
        world_reset_connection(world, index / 2);
    }
    clockwork_refresh(clockwork);
    clockwork_schedule_node(clockwork, to);
    if (network_link(&world->network, index)->count > 0 && world->network.connections[index / 2].serial == serial) {
        clockwork_schedule_link(clockwork, index);
    }
}

static bool perform_link(struct clockwork *clockwork, uint32_t index, uint32_t to)
{
    struct network *network = &clockwork->world->network;
    struct link *link = network_link(network, index);
    link->waiting = false;
    if (link->count == 0) {
        return false;
    }
    if (!world_link_is_open(clockwork->world, index)) {
        stop(clockwork, index);
        return false;
    }
    if (link->stamped == 0 || link_segment(link, 0)->arrival > clockwork->world->now) {
        clockwork_schedule_link(clockwork, index); /* the segment for this event is gone, and another follows */
        return false;
    }
    if (is_datagram(&network->connections[index / 2]) && clockwork_sort_held_datagrams(clockwork, index / 2)) {
        return false;
    }
    link->lost_at = 0;
    if (clockwork->config.data.is_on && clockwork_data_hold(clockwork, index, to)) {
        return false;
    }
    deliver(clockwork, index, to);
    return true;
}

/* ---- connections ---- */

void clockwork_schedule_connect_timeout(struct clockwork *clockwork, uint32_t connection)
{
    event_queue_set(&clockwork->queue, connection_source(clockwork, connection, SOURCE_CONNECT_TIMEOUT),
                    clockwork->world->now + clockwork->config.connect_timeout_ns);
}

void clockwork_forget_connection(struct clockwork *clockwork, uint32_t connection)
{
    for (unsigned i = 0; i < CONNECTION_SOURCES; i++) {
        event_queue_clear(&clockwork->queue, connection_source(clockwork, connection, i));
    }
}

static bool perform_connect_timeout(struct clockwork *clockwork, uint32_t index, uint32_t connection)
{
    const struct connection *of = &clockwork->world->network.connections[connection];
    if (of->serial == 0 || of->ends[0].state != END_OPENING) {
        return false;
    }
    return clockwork_perform(
        clockwork, &(struct world_event){.kind = EVENT_CONNECT_TIMEOUT, .node = index, .subject = connection});
}

bool clockwork_perform_connection_source(struct clockwork *clockwork, uint32_t index, uint32_t source)
{
    uint32_t connection = connection_of_source(clockwork, source);
    uint32_t kind = connection_source_kind(clockwork, source);
    if (kind == SOURCE_CONNECT_TIMEOUT) {
        return perform_connect_timeout(clockwork, index, connection);
    }
    return perform_link(clockwork, link_of(connection, kind), index);
}
