#include "tests/support/client_host.h"

#include <stdlib.h>
#include <string.h>

#include "protocol/base/ensure.h"
#include "protocol/wire/describe.h"
#include "tests/support/test.h"

void host_open(struct host *host)
{
    *host = (struct host){.region = aligned_alloc(4096, CLIENT_HOST_CAPACITY), .told = g_string_new(NULL)};
    memset(host->region, 0, CLIENT_HOST_CAPACITY);
    host->outputs.capacity = 4096;
    host->outputs.items = calloc(host->outputs.capacity, sizeof host->outputs.items[0]);
    host->outputs.size = 4U << 20;
    host->outputs.octets = malloc(host->outputs.size);
}

void host_close(struct host *host)
{
    free(host->region);
    free(host->outputs.items);
    free(host->outputs.octets);
    g_string_free(host->told, TRUE);
}

const char *host_state_name(enum session_state state)
{
    static const char *const names[] = {"CONNECTING", "CONNECTED",   "DISCONNECTED",       "EXPIRED",
                                        "CLOSED",     "AUTH_FAILED", "CONNECTED_READ_ONLY"};
    return names[state];
}

const char *host_timer_name(enum timer timer)
{
    static const char *const names[TIMER_COUNT] = {
        [TIMER_CLIENT_RECONNECT] = "reconnect", [TIMER_CLIENT_CONNECT] = "connect", [TIMER_CLIENT_PING] = "ping",
        [TIMER_CLIENT_READ] = "read",           [TIMER_CLIENT_PROBE] = "probe",     [TIMER_CLIENT_EXPIRE] = "expire",
    };
    return names[timer] == NULL ? "none" : names[timer];
}

static void tell_probe(struct host *host, struct bytes octets)
{
    g_string_append_printf(host->told, "probe sends %.*s\n", octets.length, (const char *)octets.data);
}

static void tell_send(struct host *host, struct bytes octets)
{
    char buffer[600];
    struct text_builder text = text_of(buffer, sizeof buffer);
    struct bytes frame = {octets.data + 4, octets.length - 4};
    CHECK_INT(jute_load32(octets.data), frame.length);
    if (host->handshake) {
        describe_connect_request(&text, frame);
    } else {
        describe_request(&text, frame);
    }
    host->handshake = false;
    g_string_append_printf(host->told, "send %s\n", buffer);
}

static void tell_answer(struct host *host, const struct output *output)
{
    g_string_append_printf(host->told, "answer %" PRIu64 " %s xid=%" PRId32 " %s", output->answer.tag,
                           opcode_name(output->answer.opcode), output->answer.xid, zk_error_name(output->answer.error));
    if (output->answer.zxid != 0) {
        g_string_append_printf(host->told, " zxid=0x%" PRIx64, output->answer.zxid);
    }
    if (!bytes_is_null(output->answer.body)) {
        g_string_append_printf(host->told, " body=%.*s", output->answer.body.length,
                               (const char *)output->answer.body.data);
    }
    g_string_append_c(host->told, '\n');
}

static void tell_session(struct host *host, const struct output *output)
{
    g_string_append_printf(host->told, "session %s 0x%" PRIx64, host_state_name(output->session.state),
                           output->session.session);
    if (output->session.server != 0) {
        g_string_append_printf(host->told, " timeout=%" PRId32 " server=%" PRId64, output->session.timeout_ms,
                               output->session.server);
    }
    g_string_append_c(host->told, '\n');
}

static void tell_output(struct host *host, const struct output *output)
{
    switch (output->type) {
    case OUTPUT_OPEN:
        CHECK_INT(output->open.channel, CHANNEL_CLIENT);
        g_string_append_printf(host->told, "%s server=%" PRId64 "\n",
                               output->open.conn == CONN_PROBE ? "probe" : "open", output->open.server);
        break;
    case OUTPUT_CLOSE:
        g_string_append(host->told, output->close.conn == CONN_PROBE ? "probe ends\n" : "close\n");
        break;
    case OUTPUT_SEND:
        (output->send.conn == CONN_PROBE ? tell_probe : tell_send)(host, output->send.octets);
        break;
    case OUTPUT_ANSWER:
        tell_answer(host, output);
        break;
    case OUTPUT_EVENT:
        g_string_append_printf(host->told, "event %s %.*s zxid=%" PRId64 "\n", event_type_name(output->event.event),
                               output->event.path.length, (const char *)output->event.path.data, output->event.zxid);
        break;
    case OUTPUT_SESSION:
        tell_session(host, output);
        break;
    case OUTPUT_OBSERVE:
        g_string_append_printf(host->told, "observe %s\n", observation_name(output->observation.type));
        break;
    case OUTPUT_LOG:
    case OUTPUT_SENT:
    case OUTPUT_LOOPBACK:
    case OUTPUT_RARE_PATH:
        break;
    case OUTPUT_SUBMIT:
        g_string_append_printf(host->told, "submit %s\n", opcode_name(output->submit.opcode));
        break;
    case OUTPUT_EXIT:
        g_string_append_printf(host->told, "exit %s\n", exit_reason_name(output->exit.reason));
        break;
    case OUTPUT_APPEND:
    case OUTPUT_FSYNC:
    case OUTPUT_TRUNCATE:
    case OUTPUT_SAVE:
    case OUTPUT_DELETE:
    case OUTPUT_LOAD:
    case OUTPUT_CREATE:
    case OUTPUT_RESIZE:
    case OUTPUT_RENAME:
    case OUTPUT_NO_ROOM:
    case OUTPUT_LISTEN:
        g_string_append(host->told, "a client has no disk\n");
        break;
    }
}

void host_step(struct host *host, struct input input)
{
    input.now = host->now;
    outputs_clear(&host->outputs);
    host->handshake = input.type == INPUT_CONNECTED;
    node_step(host->node, &input, &host->outputs);
    for (size_t i = 0; i < host->outputs.count; i++) {
        tell_output(host, &host->outputs.items[i]);
    }
}

#define SERVER_CONN CONN_SERVER
bool host_link_is_open(const struct host *host)
{
    enum link_state link = ((const struct client *)host->node)->link;
    return link == LINK_HANDSHAKE || link == LINK_UP;
}

/* As a network may: cut into pieces; what comes after the client closed is lost. */
void host_deliver(struct host *host, const uint8_t *octets, size_t length)
{
    while (length > 0 && host_link_is_open(host)) {
        size_t count = host->piece == 0 || host->piece > length ? length : host->piece;
        struct input input = {.type = INPUT_RECEIVED};
        input.received.conn = SERVER_CONN;
        input.received.octets = (struct bytes){octets, (int32_t)count};
        host_step(host, input);
        octets += count;
        length -= count;
    }
}

void host_deliver_written(struct host *host, struct jute_writer *writer)
{
    frame_end(writer, 0);
    CU_ASSERT_FATAL(!writer->failed);
    host_deliver(host, writer->start, writer->used);
}

void host_create(struct host *host, const struct client_config *config)
{
    host->node = client_create(arena_create(host->region, CLIENT_HOST_CAPACITY), config);
}

void host_boot(struct host *host, uint64_t seed)
{
    struct input input = {.type = INPUT_BOOT};
    input.boot.seed = seed;
    host_step(host, input);
}

void host_connected(struct host *host)
{
    struct input input = {.type = INPUT_CONNECTED};
    input.connected.conn = SERVER_CONN;
    host_step(host, input);
}

void host_disconnected(struct host *host)
{
    struct input input = {.type = INPUT_DISCONNECTED};
    input.disconnected.conn = SERVER_CONN;
    host_step(host, input);
}

void host_connect_response_of(struct host *host, session_id_t session, int32_t timeout_ms, bool read_only)
{
    uint8_t password[PASSWORD_LENGTH];
    memset(password, (int)session & 0x7f, sizeof password);
    struct connect_response response = {
        .timeout_ms = timeout_ms,
        .session = session,
        .password = {password, PASSWORD_LENGTH},
        .has_read_only = true,
        .read_only = read_only,
    };
    uint8_t octets[100];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    frame_begin(&writer);
    connect_response_write(&writer, &response);
    host_deliver_written(host, &writer);
}

void host_connect_response(struct host *host, session_id_t session, int32_t timeout_ms)
{
    host_connect_response_of(host, session, timeout_ms, false);
}

void host_probe_input(struct host *host, enum input_type type)
{
    struct input input = {.type = type};
    input.connected.conn = CONN_PROBE;
    host_step(host, input);
}

/* To isro. */
void host_probe_answer(struct host *host, const char *said)
{
    struct input input = {.type = INPUT_RECEIVED};
    input.received.conn = CONN_PROBE;
    input.received.octets = bytes_of(said);
    host_step(host, input);
}

void host_reply(struct host *host, struct reply_header header, const char *body)
{
    uint8_t octets[1000];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    frame_begin(&writer);
    reply_header_write(&writer, header);
    jute_write_raw(&writer, bytes_of(body));
    host_deliver_written(host, &writer);
}

void host_event(struct host *host, int32_t type, const char *path, zxid_t zxid)
{
    uint8_t octets[1000];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    frame_begin(&writer);
    reply_header_write(&writer, (struct reply_header){XID_NOTIFICATION, 0, zxid});
    watcher_event_write(&writer, &(struct watcher_event){type, STATE_SYNC_CONNECTED, bytes_of(path)});
    host_deliver_written(host, &writer);
}

void host_submit(struct host *host, uint64_t tag, const struct request_body *body)
{
    uint8_t octets[1000];
    struct jute_writer writer = jute_writer_of(octets, sizeof octets);
    if (body->opcode != OP_CREATE_SESSION && body->opcode != OP_CLOSE_SESSION && !bytes_is_null(body->path)) {
        request_body_write(&writer, body);
    }
    struct input input = {.type = INPUT_REQUEST};
    input.request.tag = tag;
    input.request.opcode = body->opcode;
    input.request.body = jute_written(&writer, 0);
    host_step(host, input);
}

struct request_body host_body_of(int32_t opcode, const char *path)
{
    return (struct request_body){
        .opcode = opcode,
        .version = -1,
        .path = path == NULL ? bytes_null() : bytes_of(path),
        .data = bytes_null(),
        .acl = acl_list_open(),
    };
}

void host_request(struct host *host, uint64_t tag, int32_t opcode, const char *path, bool watch)
{
    struct request_body body = host_body_of(opcode, path);
    body.watch = watch;
    host_submit(host, tag, &body);
}

/* Of addWatch, removeWatches and checkWatches. */
void host_request_mode(struct host *host, uint64_t tag, int32_t opcode, const char *path, int32_t mode)
{
    struct request_body body = host_body_of(opcode, path);
    body.flags = mode;
    host_submit(host, tag, &body);
}

void host_fire(struct host *host, struct deadline deadline)
{
    struct input input = {.type = INPUT_DEADLINE};
    input.deadline = deadline;
    host_step(host, input);
}

bool host_find_deadline(const struct host *host, const char *name, struct deadline *deadline)
{
    struct deadline deadlines[LINK_DEADLINES_MAX];
    size_t count = node_deadlines(host->node, deadlines, LINK_DEADLINES_MAX);
    for (size_t i = 0; i < count; i++) {
        if (strcmp(host_timer_name(deadlines[i].timer), name) == 0) {
            *deadline = deadlines[i];
            return true;
        }
    }
    return false;
}
