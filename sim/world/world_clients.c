/* Checks that a reconnecting client sends the latest zxid that its application has seen, and that a server which is
 * behind rejects it.  Otherwise a mistake would show only if the server were still behind at the first read. */
#include "protocol/client/client.h"
#include "protocol/server/server.h"
#include "protocol/wire/frame.h"
#include "protocol/wire/record.h"
#include "sim/world/role.h"
#include "sim/world/world_internal.h"

/* The clients of Apache's releases ignore a watch event's zxid when they reconnect (the flaw forget-events), so this
 * check would fail in nearly every run of them.  A read that goes back in time as a result is still reported. */
static bool must_count_events(const struct world *world, uint32_t index)
{
    const struct client_config *config = world_client_config(world, index);
    return config == NULL || !version_is_release(config->version) || !flaw_is_on(&config->flaws, FLAW_FORGET_EVENTS);
}

void world_note_told(struct world *world, uint32_t index, const struct output *output)
{
    struct client_notes *notes = &world->nodes[index].client;
    if (output->type == OUTPUT_ANSWER && output->answer.zxid > notes->seen) {
        notes->seen = output->answer.zxid;
    } else if (output->type == OUTPUT_EVENT && output->event.zxid > notes->seen && must_count_events(world, index)) {
        notes->seen = output->event.zxid;
    } else if (output->type == OUTPUT_SESSION && output->session.state != SESSION_CONNECTING &&
               output->session.state != SESSION_DISCONNECTED) {
        bool goes_on = output->session.state == SESSION_CONNECTED && output->session.session == notes->session;
        notes->seen = goes_on ? notes->seen : 0;
        notes->session = output->session.state == SESSION_CONNECTED ? output->session.session : 0;
    }
}

void world_note_greeting(struct world *world, struct connection *connection, struct bytes message)
{
    uint32_t index = connection->ends[0].node;
    const struct client_notes *notes = &world->nodes[index].client;
    struct bytes frame;
    size_t consumed = 0;
    if (world->nodes[index].kind != NODE_CLIENT || notes->session == 0 ||
        frame_find(message.data, bytes_size(message), JUTE_MAX_LENGTH, &frame, &consumed) != DECODE_COMPLETE) {
        return;
    }
    struct connect_request request;
    struct jute_reader reader = jute_reader_of_bytes(frame);
    connect_request_read(&reader, &request);
    connection->claimed = reader.failed ? 0 : request.last_zxid_seen;
    if (!reader.failed && request.session == notes->session && request.last_zxid_seen < notes->seen) {
        world_observe(world, index,
                      &(struct observation){OBSERVE_UNDERSTATED,
                                            .understated = {.seen = notes->seen, .told = request.last_zxid_seen}});
    }
}

/* A server that sends nothing has not read the handshake yet. */
void world_check_admission(struct world *world, uint32_t index, conn_id conn, uint32_t client, zxid_t claimed)
{
    const zxid_t applied = world->nodes[index].replica.applied;
    bool goes_on = false, closes = false;
    for (size_t i = 0; i < world->outputs->count; i++) {
        const struct output *output = &world->outputs->items[i];
        closes |= output->type == OUTPUT_CLOSE && output->close.conn == conn;
        goes_on |= output->type == OUTPUT_SEND;
    }
    struct server_status status;
    if (closes && claimed > applied && role_status(world, index, &status) && status.serving) {
        world_observe(world, index,
                      &(struct observation){OBSERVE_TURNED_AWAY,
                                            .turned_away = {.client = client, .seen = claimed, .delivered = applied}});
    } else if (!closes && goes_on && claimed > applied) {
        world_observe(world, index,
                      &(struct observation){OBSERVE_ADMITTED, .admitted = {.seen = claimed, .delivered = applied}});
    }
}
