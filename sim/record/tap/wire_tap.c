#include "sim/record/tap/wire_tap.h"

#include <string.h>

#include "protocol/wire/frame.h"
#include "protocol/wire/record.h"
#include "sim/clients/operation.h"
#include "sim/record/record.h"
#include "sim/record/tap/wire_claims.h"
#include "sim/record/tap/wire_sessions.h"
#include "sim/record/tap/wire_watches.h"

#define ANSWER_OCTETS_FIRST (1U << 20) /* what is expected before anything was answered */
#define ANSWER_OCTETS_LEAST 64U
#define TEXT_OCTETS_MAX                                                                                                \
    (3U << 30) /* of all texts of a record, with or without a limit: a GByteArray has no more than 4 GiB */

enum phase {
    PHASE_HANDSHAKE, /* the next frame is a ConnectRequest */
    PHASE_ANSWER,    /* and was one: the next frame back is its response */
    PHASE_SERVED,
    PHASE_OPAQUE, /* not the protocol, or not any more */
};

struct waiting {
    int32_t xid;
    int32_t opcode;
    int32_t octets;
    bool is_of_config; /* its answer tells the ensemble's configuration */
    int64_t row;       /* or -1 */
};

struct wire_tap {
    struct world *world;
    uint32_t frame_octets_max;
    uint64_t octets_max;
    bool full;
    bool has_sasl_steps;
    struct wire_sessions *sessions;
    GArray *parts; /* struct operation, scratch */
};

struct tapped {
    struct wire_tap *tap;
    uint32_t server;
    uint32_t node; /* of its client; NODE_NONE: that is outside the world */
    enum phase phase;
    bool is_client;     /* it began with a handshake */
    bool resumed;       /* the session lived before this connection */
    bool has_requested; /* something besides the library's own, on this connection */
    bool has_renewed;   /* it sent setWatches */
    session_id_t asked; /* by the ConnectRequest */
    zxid_t seen;        /* by the client, as that request says */
    const char *unreadable;
    struct wire_session *session;
    uint32_t turn;        /* of this connection among those of the session */
    GByteArray *in, *out; /* what is not a whole frame yet */
    GArray *waiting;      /* struct waiting, oldest first, from `first` on */
    guint first;
    GQueue claims; /* struct claim, without an answer so far */
    struct claim *known;
    uint64_t waiting_octets;
    uint32_t answer_octets; /* of the largest one lately: half of it is forgotten with each smaller one */
    char name[64];
};

/* ---- making --------------------------------------------------------------------------------------------------- */

struct wire_tap *wire_tap_new(struct world *world, uint32_t frame_octets_max)
{
    struct wire_tap *tap = g_new0(struct wire_tap, 1);
    tap->world = world;
    tap->frame_octets_max = frame_octets_max;
    tap->sessions = wire_sessions_new(world);
    tap->parts = g_array_new(FALSE, FALSE, sizeof(struct operation));
    return tap;
}

void wire_tap_free(struct wire_tap *tap)
{
    wire_sessions_free(tap->sessions);
    g_array_free(tap->parts, TRUE);
    g_free(tap);
}

void wire_tap_set_limit(struct wire_tap *tap, uint64_t octets_max)
{
    tap->octets_max = octets_max;
}

void wire_tap_expect_sasl_steps(struct wire_tap *tap)
{
    tap->has_sasl_steps = true;
}

bool wire_tap_is_full(const struct wire_tap *tap)
{
    return tap->full;
}

struct tapped *wire_tap_open(struct wire_tap *tap, uint32_t server, const char *name)
{
    struct tapped *tapped = g_new0(struct tapped, 1);
    tapped->tap = tap;
    tapped->server = server;
    tapped->node = NODE_NONE;
    tapped->in = g_byte_array_new();
    tapped->out = g_byte_array_new();
    tapped->waiting = g_array_new(FALSE, FALSE, sizeof(struct waiting));
    tapped->answer_octets = ANSWER_OCTETS_FIRST;
    g_strlcpy(tapped->name, name, sizeof tapped->name);
    return tapped;
}

struct tapped *wire_tap_open_for_node(struct wire_tap *tap, uint32_t server, uint32_t node)
{
    struct tapped *tapped = wire_tap_open(tap, server, tap->world->nodes[node].name);
    tapped->node = node;
    return tapped;
}

void wire_tap_introduce(struct tapped *tapped, const char *scheme, const char *name)
{
    tapped->known = claim_new(0, scheme, name);
}

uint32_t wire_tap_waiting(const struct tapped *tapped)
{
    return tapped->waiting->len - tapped->first;
}

uint64_t wire_tap_waiting_octets(const struct tapped *tapped)
{
    return tapped->waiting_octets;
}

uint32_t wire_tap_answer_octets(const struct tapped *tapped)
{
    return tapped->answer_octets;
}

session_id_t wire_tap_session(const struct tapped *tapped)
{
    return tapped->session == NULL ? 0 : tapped->session->id;
}

zxid_t wire_tap_unanswered_zxid(const struct tapped *tapped)
{
    return tapped->phase == PHASE_ANSWER ? tapped->seen : 0;
}

session_id_t wire_tap_claimed_session(const struct tapped *tapped, struct bytes pending)
{
    if (tapped->session != NULL || tapped->phase != PHASE_HANDSHAKE) {
        return tapped->session != NULL ? tapped->session->id : tapped->asked;
    }
    struct bytes frame;
    size_t consumed;
    int32_t most = (int32_t)tapped->tap->frame_octets_max;
    if (bytes_size(pending) == 0 ||
        frame_find(pending.data, bytes_size(pending), most, &frame, &consumed) != DECODE_COMPLETE) {
        return 0;
    }
    struct connect_request request;
    struct jute_reader reader = jute_reader_of_bytes(frame);
    connect_request_read(&reader, &request);
    return reader.failed ? 0 : request.session;
}

const char *wire_tap_name(const struct tapped *tapped)
{
    return tapped->session == NULL ? "" : tapped->session->name;
}

struct wire_sessions *wire_tap_sessions(const struct wire_tap *tap)
{
    return tap->sessions;
}

bool wire_tap_is_client(const struct tapped *tapped)
{
    return tapped->is_client;
}

const char *wire_tap_unreadable(const struct tapped *tapped)
{
    return tapped->unreadable;
}

/* ---- how much is too much -------------------------------------------------------------------------------------------- */

static uint64_t octets_recorded(const struct record *record)
{
    return (uint64_t)record->operations->len * sizeof(struct operation_row) +
           (uint64_t)record->stats->len * sizeof(guint) + (uint64_t)record->stat_values->len * sizeof(struct stat_row) +
           (uint64_t)record->observations->len * sizeof(struct observation_row) +
           (uint64_t)record->events->len * sizeof(struct event_row) +
           (uint64_t)record->messages->len * sizeof(struct message_row) +
           (uint64_t)record->disks->len * sizeof(struct disk_row) +
           (uint64_t)record->steps->len * sizeof(struct step_row) + record->pool->len;
}

/* From here on the world records nothing either: a part of the story is worth as little as none. */
static void fill_up(struct wire_tap *tap)
{
    struct record *record = tap->world->record;
    record_observe(record, 0, (int64_t)tap->world->now,
                   &(struct observation){OBSERVE_CAPACITY, .value = {(int64_t)octets_recorded(record)}});
    world_forget_steps(tap->world);
    tap->world->record = NULL;
    tap->full = true;
}

static bool is_too_much(const struct wire_tap *tap)
{
    const struct record *record = tap->world->record;
    return (tap->octets_max != 0 && octets_recorded(record) > tap->octets_max) || record->pool->len > TEXT_OCTETS_MAX;
}

static bool may_record(struct wire_tap *tap)
{
    if (!tap->full && is_too_much(tap)) {
        fill_up(tap);
    }
    return !tap->full;
}

/* ---- sessions -------------------------------------------------------------------------------------------------- */

static void record_session(const struct tapped *tapped, const struct wire_session *session, enum session_state state,
                           int32_t timeout_ms)
{
    struct world *world = tapped->tap->world;
    if (!may_record(tapped->tap)) {
        return;
    }
    struct session_row row = {
        .client = (int32_t)session->client,
        .state = (int32_t)state,
        .session = session->id,
        .timeout_ms = timeout_ms,
        .server = state == SESSION_CONNECTED ? (int32_t)tapped->server : -1,
        .time_ns = (int64_t)world->now,
        .seq = record_next_seq(world->record),
    };
    g_array_append_val(world->record->sessions, row);
}

static void record_identity(const struct tapped *tapped, const struct claim *claim)
{
    struct record *record = tapped->tap->world->record;
    if (claim == NULL || !may_record(tapped->tap)) {
        return;
    }
    struct identity_row row = {
        .client = (int32_t)tapped->session->client,
        .session = tapped->session->id,
        .scheme = record_string(record, claim->scheme),
        .name = record_string(record, claim->name),
        .time_ns = (int64_t)tapped->tap->world->now,
        .seq = record_next_seq(record),
    };
    g_array_append_val(record->identities, row);
}

/* Its client has gone on with the session elsewhere: what still arrives here reaches nobody. */
static bool is_left(const struct tapped *tapped)
{
    return tapped->session != NULL && tapped->turn != tapped->session->turn;
}

static void record_event(const struct tapped *tapped, int32_t type, zxid_t zxid, struct bytes path)
{
    struct output output = {.type = OUTPUT_EVENT};
    output.event.event = type;
    output.event.zxid = zxid;
    output.event.path = path;
    if (may_record(tapped->tap)) {
        event_record(tapped->tap->world, tapped->session->client, &output, tapped->session->id);
    }
}

/* ---- requests --------------------------------------------------------------------------------------------------------- */

static void receive_connect_request(struct tapped *tapped, struct bytes frame)
{
    struct connect_request request;
    struct jute_reader reader = jute_reader_of_bytes(frame);
    connect_request_read(&reader, &request);
    tapped->phase = reader.failed ? PHASE_OPAQUE : PHASE_ANSWER;
    tapped->asked = request.session;
    tapped->seen = request.last_zxid_seen;
    tapped->is_client = !reader.failed;
}

static void record_uncertain_watches(const struct tapped *tapped, const GPtrArray *paths)
{
    for (guint i = 0; i < paths->len; i++) {
        const char *path = g_ptr_array_index(paths, i);
        if (*path != '\0') {
            record_event(tapped, EVENT_NONE, -1, bytes_of(path));
        }
    }
}

static void hear_set_watches(struct tapped *tapped, int32_t opcode, struct jute_reader reader)
{
    struct request_body body;
    request_body_read(&reader, opcode, &body);
    if (reader.failed || is_left(tapped)) {
        return;
    }
    g_autoptr(GPtrArray) unexpected = wire_watches_renew(tapped->session->watched, &body.set_watches, tapped->turn);
    record_uncertain_watches(tapped, unexpected);
    tapped->has_renewed = true;
    tapped->session->watches = true;
}

/* A watch that is not set again before the first request or ping on a connection may miss a change. */
static void notice_request(struct tapped *tapped)
{
    if (tapped->has_requested || is_left(tapped)) {
        return;
    }
    tapped->has_requested = true;
    g_autoptr(GPtrArray) dropped = wire_watches_drop_older(tapped->session->watched, tapped->turn);
    if (tapped->has_renewed) {
        record_uncertain_watches(tapped, dropped);
    } else if (tapped->resumed && tapped->session->watches) {
        record_event(tapped, EVENT_NONE, -1, bytes_null());
        tapped->session->watches = false;
    }
}

static bool is_recorded(int32_t opcode)
{
    return opcode != OP_SET_WATCHES && opcode != OP_SET_WATCHES2 && opcode != OP_AUTH && opcode != OP_SASL;
}

static int64_t record_request(struct tapped *tapped, struct request_header header, struct jute_reader *reader)
{
    struct wire_tap *tap = tapped->tap;
    struct request_body body;
    request_body_read(reader, header.opcode, &body);
    if (reader->failed || !is_recorded(header.opcode) || !may_record(tap)) {
        return -1;
    }
    struct operation operation = operation_of_body(&body);
    if (body.opcode == OP_MULTI) {
        struct request_body part;
        g_array_set_size(tap->parts, 0);
        for (struct jute_reader walk = multi_walk(body.operations); multi_next_operation(&walk, &part);) {
            struct operation one = operation_of_body(&part);
            g_array_append_val(tap->parts, one);
        }
        operation.parts = (const struct operation *)(const void *)tap->parts->data;
        operation.part_count = tap->parts->len;
    }
    int64_t row = operation_record(tap->world, tapped->session->client, &operation);
    operation_record_sending(tap->world->record, row, tapped->session->id, header.xid);
    tapped->session->watches = tapped->session->watches || body.watch || body.opcode == OP_ADD_WATCH;
    return row;
}

static void hear_claim(struct tapped *tapped, struct request_header header, struct jute_reader reader)
{
    struct request_body body;
    request_body_read(&reader, header.opcode, &body);
    if (!reader.failed) {
        claims_hear(&tapped->claims, header.xid, &body, tapped->tap->has_sasl_steps);
    }
}

static bool is_of_config(int32_t opcode, struct jute_reader body)
{
    static const char path[] = "/zookeeper/config";
    struct bytes asked = opcode == OP_GET_DATA ? jute_read_bytes(&body) : bytes_null();
    return opcode == OP_RECONFIG ||
           (asked.length == (int32_t)sizeof path - 1 && memcmp(asked.data, path, sizeof path - 1) == 0);
}

static void receive_request(struct tapped *tapped, struct bytes frame)
{
    struct jute_reader reader = jute_reader_of_bytes(frame);
    struct request_header header = request_header_read(&reader);
    if (reader.failed) {
        tapped->phase = PHASE_OPAQUE;
        return;
    }
    if (header.opcode == OP_PING) {
        notice_request(tapped);
        return;
    }
    if (header.opcode == OP_AUTH || header.opcode == OP_SASL) {
        hear_claim(tapped, header, reader);
    } else if (header.opcode == OP_SET_WATCHES || header.opcode == OP_SET_WATCHES2) {
        hear_set_watches(tapped, header.opcode, reader);
    } else {
        notice_request(tapped);
    }
    struct waiting waiting = {header.xid, header.opcode, frame.length, is_of_config(header.opcode, reader),
                              record_request(tapped, header, &reader)};
    g_array_append_val(tapped->waiting, waiting);
    tapped->waiting_octets += bytes_size(frame);
}

/* ---- replies ----------------------------------------------------------------------------------------------------------- */

static void answer(struct tapped *tapped, const struct waiting *asked, struct reply_header header, struct bytes body)
{
    struct output output = {.type = OUTPUT_ANSWER};
    output.answer.opcode = asked->opcode;
    output.answer.xid = asked->xid;
    output.answer.error = header.error;
    output.answer.zxid = header.zxid;
    output.answer.session = tapped->session->id;
    output.answer.body = body;
    if (asked->row >= 0 && !tapped->tap->full) {
        struct answer understood;
        operation_understand(&output, &understood);
        if (understood.outcome == OUTCOME_NOT_SENT) { /* it was sent, whatever its xid */
            understood.outcome = zk_error_is_definite(header.error) ? OUTCOME_FAILED : OUTCOME_INDETERMINATE;
        }
        operation_record_answer(tapped->tap->world, asked->row, (int32_t)tapped->server, &output, &understood);
        const struct record *record = tapped->tap->world->record;
        wire_watches_hear_answer(tapped->session->watched, record,
                                 &g_array_index(record->operations, struct operation_row, asked->row), tapped->turn);
    }
}

/* Nobody will ever know. */
static void lose(struct tapped *tapped, const struct waiting *asked)
{
    answer(tapped, asked, (struct reply_header){asked->xid, ZCONNECTIONLOSS, 0}, bytes_null());
}

static void drop_oldest(struct tapped *tapped)
{
    tapped->waiting_octets -= (uint64_t)g_array_index(tapped->waiting, struct waiting, tapped->first).octets;
    tapped->first++;
    if (tapped->first == tapped->waiting->len) {
        g_array_set_size(tapped->waiting, 0);
        tapped->first = 0;
    } else if (tapped->first >= 1024 && tapped->first * 2 > tapped->waiting->len) {
        g_array_remove_range(tapped->waiting, 0, tapped->first);
        tapped->first = 0;
    }
}

/* The oldest request that waits with this xid, or NULL. */
static const struct waiting *find_waiting(const struct tapped *tapped, int32_t xid)
{
    for (guint i = tapped->first; i < tapped->waiting->len; i++) {
        const struct waiting *waiting = &g_array_index(tapped->waiting, struct waiting, i);
        if (waiting->xid == xid) {
            return waiting;
        }
    }
    return NULL;
}

bool wire_tap_asks_for_config(const struct tapped *tapped, int32_t xid)
{
    const struct waiting *waiting = find_waiting(tapped, xid);
    return waiting != NULL && waiting->is_of_config;
}

/* A server answers authentication at once, whatever waits before it.  go-zookeeper gives it an ordinary xid. */
static bool passes_over_others(const struct tapped *tapped, int32_t xid)
{
    const struct waiting *meant = find_waiting(tapped, xid);
    return xid >= 0 && meant != NULL && meant->opcode != OP_AUTH && meant->opcode != OP_SASL;
}

static void end_with(struct tapped *tapped, const struct waiting *asked, struct reply_header header, struct bytes body)
{
    answer(tapped, asked, header, header.error == ZOK ? body : bytes_null());
    if (asked->opcode == OP_CLOSE_SESSION && header.error == ZOK) {
        record_session(tapped, tapped->session, SESSION_CLOSED, 0);
        tapped->session->closed = true;
    }
}

/* Answers come in order; what was passed over got none. */
static void receive_reply(struct tapped *tapped, struct reply_header header, struct bytes body)
{
    while (tapped->first < tapped->waiting->len) {
        struct waiting asked = g_array_index(tapped->waiting, struct waiting, tapped->first);
        bool is_meant = asked.xid == header.xid;
        if (!is_meant && !passes_over_others(tapped, header.xid)) {
            return;
        }
        drop_oldest(tapped);
        if (is_meant && !is_left(tapped)) {
            end_with(tapped, &asked, header, body);
        } else {
            lose(tapped, &asked);
        }
        if (is_meant) {
            return;
        }
    }
}

/* Of a client that numbers its requests like notifications, the answers are told by their looks. */
static void receive_notification(struct tapped *tapped, struct reply_header header, struct jute_reader *reader)
{
    struct watcher_event event;
    struct jute_reader body = *reader;
    watcher_event_read(reader, &event);
    if (jute_is_done(reader) && event.type >= EVENT_NODE_CREATED && event.state == STATE_SYNC_CONNECTED) {
        if (!is_left(tapped)) {
            record_event(tapped, event.type, header.zxid, event.path);
            wire_watches_hear_event(tapped->session->watched, event.type, event.path);
        }
    } else {
        receive_reply(tapped, header, jute_read_rest(&body));
    }
}

static void receive_answer(struct tapped *tapped, struct bytes frame)
{
    struct jute_reader reader = jute_reader_of_bytes(frame);
    struct reply_header header = reply_header_read(&reader);
    if (reader.failed) {
        tapped->phase = PHASE_OPAQUE;
    } else if (header.xid == XID_NOTIFICATION) {
        receive_notification(tapped, header, &reader);
    } else if (header.xid != XID_PING) {
        struct claim *claim = claims_answer(&tapped->claims, header);
        record_identity(tapped, claim);
        claim_free(claim);
        receive_reply(tapped, header, jute_read_rest(&reader));
    }
}

static void receive_connect_response(struct tapped *tapped, struct bytes frame)
{
    struct connect_response response;
    struct jute_reader reader = jute_reader_of_bytes(frame);
    connect_response_read(&reader, &response);
    if (reader.failed) {
        tapped->phase = PHASE_OPAQUE;
        return;
    }
    bool is_refused = response.timeout_ms <= 0 || response.session == 0;
    if (is_refused) {
        tapped->phase = PHASE_OPAQUE;
        struct wire_session *session = wire_sessions_find_open(tapped->tap->sessions, tapped->asked);
        if (session != NULL) {
            record_session(tapped, session, SESSION_EXPIRED, 0);
            session->expired_at = session->expired ? session->expired_at : tapped->tap->world->now;
            session->expired = true;
        }
        return;
    }
    if (response.read_only) {
        tapped->phase = PHASE_OPAQUE; /* no guarantee holds of what a server without a quorum says */
        return;
    }
    tapped->phase = PHASE_SERVED;
    tapped->resumed = tapped->asked != 0;
    bool is_older = tapped->resumed && wire_sessions_find(tapped->tap->sessions, response.session) == NULL;
    tapped->session = wire_sessions_meet(tapped->tap->sessions, response.session, tapped->node, tapped->name);
    /* Older than the record: whoever reads it learns so that there may be watches that it does not know. */
    if (is_older || tapped->session->connections > 0 || tapped->session->is_abandoned) {
        record_session(tapped, tapped->session, SESSION_DISCONNECTED, 0);
    }
    tapped->session->is_abandoned = false;
    tapped->session->connections++;
    tapped->turn = ++tapped->session->turn;
    record_session(tapped, tapped->session, SESSION_CONNECTED, response.timeout_ms);
    record_identity(tapped, tapped->known);
}

/* ---- frames ----------------------------------------------------------------------------------------------------------- */

static void receive_inbound(struct tapped *tapped, struct bytes frame)
{
    if (tapped->phase == PHASE_HANDSHAKE) {
        receive_connect_request(tapped, frame);
    } else {
        receive_request(tapped, frame);
    }
}

static void receive_outbound(struct tapped *tapped, struct bytes frame)
{
    if (tapped->phase == PHASE_HANDSHAKE) { /* no server speaks first */
        tapped->phase = PHASE_OPAQUE;
    } else if (tapped->phase == PHASE_ANSWER) {
        receive_connect_response(tapped, frame);
    } else {
        tapped->answer_octets = MAX((uint32_t)frame.length, tapped->answer_octets / 2);
        tapped->answer_octets = MAX(tapped->answer_octets, ANSWER_OCTETS_LEAST);
        receive_answer(tapped, frame);
    }
}

/* Four-letter words and the questions of health checks are text; TLS begins with a record of type 22 and version 3. */
static void give_up(struct tapped *tapped, struct bytes octets)
{
    tapped->phase = PHASE_OPAQUE;
    if (tapped->is_client) {
        tapped->unreadable = "they contain something that is not a ZooKeeper message";
    } else if (octets.length >= 2 && octets.data[0] == 22 && octets.data[1] == 3) {
        tapped->unreadable = "TLS";
    }
}

/* Takes the first frame of what was kept and what is new.  Returns how many of the new octets belong to it; what is there of an incomplete one is
 * kept. */
static size_t receive_frame(struct tapped *tapped, GByteArray *kept, struct bytes octets, bool inbound)
{
    int32_t most = inbound ? (int32_t)tapped->tap->frame_octets_max : INT32_MAX;
    guint before = kept->len;
    if (before > 0) {
        g_byte_array_append(kept, octets.data, (guint)bytes_size(octets));
    }
    struct bytes all = before > 0 ? (struct bytes){kept->data, (int32_t)kept->len} : octets;
    struct bytes frame;
    size_t consumed = 0;
    switch (frame_find(all.data, bytes_size(all), most, &frame, &consumed)) {
    case DECODE_BAD:
        give_up(tapped, all);
        break;
    case DECODE_INCOMPLETE:
        if (before == 0) {
            g_byte_array_append(kept, octets.data, (guint)bytes_size(octets));
        }
        return bytes_size(octets);
    case DECODE_COMPLETE:
        (inbound ? receive_inbound : receive_outbound)(tapped, frame);
        break;
    }
    g_byte_array_set_size(kept, 0);
    return tapped->phase == PHASE_OPAQUE ? bytes_size(octets) : consumed - before;
}

static struct bytes bytes_after(struct bytes octets, size_t used)
{
    return (struct bytes){octets.data + used, octets.length - (int32_t)used};
}

/* A frame that has begun to pass goes on; another one begins if it may. */
static bool may_go_on(const struct tapped *tapped, uint32_t requests)
{
    return tapped->phase == PHASE_OPAQUE || tapped->phase == PHASE_HANDSHAKE || tapped->in->len > 0 ||
           (tapped->phase == PHASE_SERVED && requests > 0);
}

size_t wire_tap_inbound(struct tapped *tapped, struct bytes octets, uint32_t requests_max)
{
    size_t used = 0;
    uint32_t requests = requests_max;
    while (used < bytes_size(octets) && may_go_on(tapped, requests)) {
        if (tapped->phase == PHASE_OPAQUE) {
            return bytes_size(octets);
        }
        used += receive_frame(tapped, tapped->in, bytes_after(octets, used), true);
        requests -= requests > 0 && tapped->in->len == 0;
    }
    return used;
}

void wire_tap_outbound(struct tapped *tapped, struct bytes octets)
{
    for (size_t used = 0; used < bytes_size(octets) && tapped->phase != PHASE_OPAQUE;) {
        used += receive_frame(tapped, tapped->out, bytes_after(octets, used), false);
    }
}

static void let_go(struct tapped *tapped, struct wire_session *session, bool is_hang_up)
{
    session->connections--;
    if (!session->closed && !is_left(tapped)) {
        record_session(tapped, session, SESSION_DISCONNECTED, 0);
        if (is_hang_up) { /* for the client only, because the request may never arrive */
            record_session(tapped, session, SESSION_CLOSED, 0);
        }
    } else if (session->closed && session->connections == 0 && !session->has_beliefs) {
        wire_sessions_forget(tapped->tap->sessions, session);
    }
}

static void free_tapped(struct tapped *tapped)
{
    g_byte_array_free(tapped->in, TRUE);
    g_byte_array_free(tapped->out, TRUE);
    g_array_free(tapped->waiting, TRUE);
    claims_free(&tapped->claims);
    claim_free(tapped->known);
    g_free(tapped);
}

/* Whether a program has sent closeSession just now.  kazoo 2.10 hangs up without waiting for the answer. */
static bool hangs_up(const struct tapped *tapped)
{
    if (tapped->node == NODE_NONE || tapped->first == tapped->waiting->len || is_left(tapped)) {
        return false;
    }
    const struct world *world = tapped->tap->world;
    const struct waiting *last = &g_array_index(tapped->waiting, struct waiting, tapped->waiting->len - 1);
    return last->opcode == OP_CLOSE_SESSION && last->row >= 0 &&
           g_array_index(world->record->operations, struct operation_row, last->row).invoked_ns == (int64_t)world->now;
}

void wire_tap_close(struct tapped *tapped)
{
    bool is_hang_up = hangs_up(tapped);
    for (; tapped->first < tapped->waiting->len; tapped->first++) {
        lose(tapped, &g_array_index(tapped->waiting, struct waiting, tapped->first));
    }
    if (tapped->session != NULL) {
        let_go(tapped, tapped->session, is_hang_up);
    }
    free_tapped(tapped);
}

void wire_tap_abandon(struct tapped *tapped)
{
    if (tapped->session != NULL) {
        tapped->session->connections--;
        tapped->session->is_abandoned = true;
    }
    free_tapped(tapped);
}
