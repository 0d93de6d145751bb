#include "sim/clients/plugin_client.h"

#include "protocol/base/ensure.h"
#include "sim/clients/asker.h"
#include "sim/clients/operation.h"

/* A request to ZooKeeper without an answer. */
struct request_under_way {
    struct request_under_way *next;
    uint64_t tag;
    int64_t row; /* in the record; -1: none */
};

struct plugin_client {
    struct asker asker; /* first: it is the state of asker_application */
    struct request_under_way *requests;
    session_id_t session;
    int32_t server; /* node that it is connected to, or -1 */
};

static void on_start(struct world *world, uint32_t node, void *state, const void *setting)
{
    struct plugin_client *self = state;
    self->server = -1;
    if (setting != NULL) {
        asker_application.on_start(world, node, &self->asker, setting);
    }
}

static void on_wake_up(struct world *world, uint32_t node, void *state, uint64_t tag)
{
    asker_application.on_wake_up(world, node, state, tag);
}

static void on_submit(struct world *world, uint32_t node, void *state, const struct output *submit)
{
    struct plugin_client *self = state;
    struct request_under_way *request = arena_alloc(world->nodes[node].machine, sizeof *request);
    *request = (struct request_under_way){self->requests, submit->submit.tag,
                                          operation_record_submission(world, node, submit)};
    self->requests = request;
}

static struct request_under_way take_request(struct world *world, uint32_t node, struct plugin_client *self,
                                             uint64_t tag)
{
    struct request_under_way **place = &self->requests;
    struct request_under_way *found = self->requests;
    while (found->tag != tag) {
        place = &found->next;
        found = found->next;
        ensure(found != NULL);
    }
    struct request_under_way taken = *found;
    *place = taken.next;
    arena_free(world->nodes[node].machine, found, sizeof taken);
    return taken;
}

static void on_sent(struct world *world, uint32_t node, void *state, const struct output *sent)
{
    const struct plugin_client *self = state;
    const struct request_under_way *request = self->requests;
    (void)node;
    while (request->tag != sent->sent.tag) {
        request = request->next;
    }
    if (request->row >= 0) {
        operation_record_sending(world->record, request->row, sent->sent.session, sent->sent.xid);
    }
}

/* Answers to users have no opcode. */
static void on_answer(struct world *world, uint32_t node, void *state, const struct output *output)
{
    struct plugin_client *self = state;
    if (output->answer.opcode == 0) {
        asker_application.on_answer(world, node, &self->asker, output);
        return;
    }
    struct request_under_way request = take_request(world, node, self, output->answer.tag);
    if (request.row >= 0) {
        struct answer answer;
        operation_understand(output, &answer);
        operation_record_answer(world, request.row, self->server, output, &answer);
    }
}

static void on_event(struct world *world, uint32_t node, void *state, const struct output *event)
{
    const struct plugin_client *self = state;
    event_record(world, node, event, self->session);
}

static void on_session(struct world *world, uint32_t node, void *state, const struct output *output)
{
    struct plugin_client *self = state;
    self->session = output->session.session;
    session_record(world, node, &self->server, output);
}

static void on_stop(struct world *world, uint32_t node, void *state)
{
    struct plugin_client *self = state;
    while (self->requests != NULL) {
        take_request(world, node, self, self->requests->tag);
    }
}

const struct application_calls plugin_client_application = {
    .name = "guest-client",
    .state_octets = sizeof(struct plugin_client),
    .on_start = on_start,
    .on_answer = on_answer,
    .on_event = on_event,
    .on_session = on_session,
    .on_wake_up = on_wake_up,
    .on_submit = on_submit,
    .on_sent = on_sent,
    .on_stop = on_stop,
};
