/* Handshakes, and how long sessions and connections last (ZooKeeperServer.processConnectRequest, ExpiryQueue, NIOServerCnxnFactory). */
#include "sim/conformance/errands.h"

#define HANDSHAKE_OCTETS 44 /* without the last one, which may be missing */
#define SESSIONLESS_NS (10 * NS_PER_SECOND)

/* They divide the ten seconds by which idle connections are looked at. */
static void draw_tick(struct visit *visit)
{
    static const uint32_t ticks_ms[] = {100, 250, 1000, 2000, 2500};
    visit->config.tick_ms = VISIT_PICK(visit, ticks_ms);
}

/* From now to the first multiple of the tick behind the timeout. */
static duration_ns time_to_expiry(const struct visit *visit, duration_ns timeout, duration_ns tick)
{
    return timeout + tick - (visit->now + timeout) % tick;
}

void errand_timeouts(struct visit *visit)
{
    struct server_config *config = &visit->config;
    draw_tick(visit);
    config->id = config->members[0].id = 1 + visit_draw(visit, 127);
    config->session_timeout_ms_min = visit_tosses(visit) ? 0 : 1 + visit_draw(visit, 2000);
    config->session_timeout_ms_max = visit_tosses(visit) ? 0 : 5000 + visit_draw(visit, 60000);
    int32_t low = (int32_t)(config->session_timeout_ms_min != 0 ? config->session_timeout_ms_min : 2 * config->tick_ms);
    int32_t high =
        (int32_t)(config->session_timeout_ms_max != 0 ? config->session_timeout_ms_max : 20 * config->tick_ms);
    const int32_t asked[] = {INT32_MIN, 0, low - 1, low, low + 1, high - 1, high, high + 1, INT32_MAX};
    visit_start(visit);
    for (size_t i = 0; i < ARRAY_LENGTH(asked); i++) {
        struct caller *caller = caller_new(visit);
        struct observation opened = {0};
        caller->hello.timeout_ms = asked[i];
        caller_connect(caller);
        visit_observed(visit, OBSERVE_SESSION_OPENED, &opened);
        visit_expect(visit, CUSTOM_TIMEOUT, asked[i], CLAMP(asked[i], low, high), caller->welcome.timeout_ms);
        visit_expect(visit, CUSTOM_TIMEOUT, asked[i], CLAMP(asked[i], low, high), opened.value[1]);
    }
}

/* ---- passwords ------------------------------------------------------------------------------------------------------ */

/* Apache's are what java.util.Random gives for the id and a constant, so a session outlives a change between its servers and ours. */
static struct bytes password_of(struct visit *visit, session_id_t session)
{
    uint8_t *octets = visit_room(visit, 16);
    uint64_t seed = (uint64_t)session ^ UINT64_C(0xB3415C00) ^ UINT64_C(25214903917);
    for (unsigned i = 0; i < 16; i++) {
        seed = i % 4 == 0 ? seed * UINT64_C(25214903917) + 11 : seed;
        octets[i] = (uint8_t)(seed >> (16 + 8 * (i % 4)));
    }
    return (struct bytes){octets, 16};
}

static struct bytes wrong_password(struct visit *visit, session_id_t session)
{
    struct jute_writer writer = visit_writer(visit, 17);
    jute_write_raw(&writer, password_of(visit, session));
    static const int32_t lengths[] = {16, 16, 16, 17, 15, 0, -1};
    int32_t length = VISIT_PICK(visit, lengths);
    writer.start[visit_draw(visit, 16)] ^= length == 16 ? 1 : 0;
    return (struct bytes){writer.start, length};
}

/* Somebody names the session with a wrong password, then its owner comes back twice. */
static void try_passwords(struct visit *visit, struct caller *owner)
{
    struct caller *stranger = caller_new(visit);
    session_id_t session = owner->hello.session;
    visit_expect(visit, CUSTOM_PASSWORD, 0, true, bytes_equal(owner->hello.password, password_of(visit, session)));
    stranger->hello = owner->hello;
    stranger->hello.password = wrong_password(visit, session);
    visit_expect(visit, CUSTOM_PASSWORD, 1, true, caller_connect(stranger) == ZSESSIONEXPIRED);
    for (int again = 0; again < 2; again++) {
        struct observation attached = {0};
        conn_id old = owner->conn;
        visit_expect(visit, CUSTOM_PASSWORD, 2, true, caller_connect(owner) == ZOK && owner->hello.session == session);
        visit_expect(visit, CUSTOM_PASSWORD, 3, false, visit_is_open(visit, old));
        visit_observed(visit, OBSERVE_SESSION_ATTACHED, &attached);
        visit_expect(visit, CUSTOM_PASSWORD, 4, true, attached.value[1] == owner->conn && attached.value[2] == 1);
        caller_do(owner, request_on(OP_EXISTS, bytes_of("/")));
    }
}

void errand_passwords(struct visit *visit)
{
    visit_start(visit);
    struct caller *owner = caller_open(visit);
    if (visit_tosses(visit)) {
        visit_start(visit);
    }
    try_passwords(visit, owner);
}

/* ---- silence -------------------------------------------------------------------------------------------------------- */

/* The caller was heard just now.  He comes back at the last moment, or is too late; true in the first case. */
static bool fall_silent(struct visit *visit, struct caller *caller, int32_t refusal)
{
    duration_ns timeout = (duration_ns)caller->welcome.timeout_ms * NS_PER_MS;
    bool is_in_time = visit_tosses(visit);
    visit_wait(visit, time_to_expiry(visit, timeout, visit->config.tick_ms * NS_PER_MS) - (is_in_time ? 1 : 0));
    visit_expect(visit, CUSTOM_EXPIRY, 0, is_in_time, visit_is_open(visit, caller->conn));
    visit_expect(visit, CUSTOM_EXPIRY, 1, true, caller_connect(caller) == (is_in_time ? ZOK : refusal));
    return is_in_time;
}

static void be_heard_again(struct visit *visit, struct caller *caller)
{
    while (visit_tosses(visit)) {
        visit_wait(visit, visit_draw(visit, (size_t)caller->welcome.timeout_ms + 1) * NS_PER_MS);
        if (visit_tosses(visit)) {
            caller_do(caller, request_on(OP_PING, bytes_null()));
        } else {
            visit_expect(visit, CUSTOM_EXPIRY, 2, true, caller_connect(caller) == ZOK);
        }
    }
}

void errand_expiry(struct visit *visit)
{
    draw_tick(visit);
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    caller_do(caller, request_create_of(bytes_of("/e"), bytes_of(""), MODE_EPHEMERAL));
    be_heard_again(visit, caller);
    bool lives = fall_silent(visit, caller, ZSESSIONEXPIRED);
    visit_expect(visit, CUSTOM_EXPIRY, 3, lives,
                 caller_ask(caller_open(visit), request_on(OP_EXISTS, bytes_of("/e"))) == ZOK);
    visit_expect(visit, CUSTOM_EXPIRY, 4, !lives, visit_observed(visit, OBSERVE_SESSION_EXPIRED, NULL));

    conn_id idle = visit_dial(visit, CHANNEL_CLIENT, NULL, bytes_null());
    visit_wait(visit, time_to_expiry(visit, SESSIONLESS_NS, SESSIONLESS_NS) - 1);
    visit_expect(visit, CUSTOM_SILENCE, 0, true, visit_is_open(visit, idle));
    visit_wait(visit, 1);
    visit_expect(visit, CUSTOM_SILENCE, 1, false, visit_is_open(visit, idle));
}

/* ---- who is turned away --------------------------------------------------------------------------------------------- */

void errand_crowd(struct visit *visit)
{
    static const struct remote_address hosts[] = {{{10, 0, 0, 1}, 4, 0},
                                                  {{10, 0, 0, 2}, 4, 0},
                                                  {{10, 0, 0, 1}, 16, 0},
                                                  {{10, 0, 0, 1, [15] = 1}, 16, 0},
                                                  {{0}, 0, 0}};
    uint32_t limit = visit->config.client_cnxns_max = visit_draw(visit, 4), open[ARRAY_LENGTH(hosts)] = {0}, away = 0;
    visit_start(visit);
    for (uint16_t port = 1; port <= 20; port++) {
        uint32_t host = visit_draw(visit, ARRAY_LENGTH(hosts));
        struct remote_address from = hosts[host];
        from.port = port;
        bool is_taken = limit == 0 || from.length == 0 || open[host] < limit;
        conn_id conn = visit_dial(visit, CHANNEL_CLIENT, &from, bytes_null());
        visit_expect(visit, CUSTOM_CROWD, open[host], is_taken, visit_is_open(visit, conn));
        away += !is_taken;
        if (visit_draw(visit, 4) == 0) {
            visit_hang_up(visit, conn);
        } else {
            open[host] += is_taken;
        }
    }
    visit_expect(visit, CUSTOM_CROWD, -1, away,
                 visit_figure(visit_say(visit, bytes_of("mntr")), "zk_connection_rejected\t"));
}

void errand_bad_handshakes(struct visit *visit)
{
    visit_start(visit);
    struct caller *first = caller_open(visit);
    for (int64_t ahead = -1; ahead <= 1; ahead++) {
        struct caller *caller = caller_new(visit);
        caller_do(first, request_on(OP_PING, bytes_null()));
        caller->hello.last_zxid_seen = first->zxid + ahead;
        visit_expect(visit, CUSTOM_BAD_HANDSHAKE, ahead, ahead > 0 ? ZCONNECTIONLOSS : ZOK, caller_connect(caller));
    }
    struct jute_writer writer = visit_writer(visit, HANDSHAKE_OCTETS + 1);
    connect_request_write(&writer, &caller_new(visit)->hello);
    int32_t length = (int32_t)visit_draw(visit, HANDSHAKE_OCTETS);
    conn_id conn = visit_dial(visit, CHANNEL_CLIENT, NULL, bytes_null());
    visit_send_frame(visit, conn, (struct bytes){writer.start, length});
    bool is_refused = !visit_is_open(visit, conn) && bytes_is_null(visit_take_frame(visit, conn));
    visit_expect(visit, CUSTOM_BAD_HANDSHAKE, 2 + length, ZCONNECTIONLOSS, is_refused ? ZCONNECTIONLOSS : ZOK);
}

/* ---- sessions that one server alone knows --------------------------------------------------------------------------- */

static struct caller *new_reader(struct visit *visit, session_id_t session)
{
    struct caller *caller = caller_new(visit);
    caller->hello.has_read_only = caller->hello.read_only = true;
    caller->hello.session = session;
    caller->hello.password = password_of(visit, session);
    return caller;
}

static void ask_without_quorum(struct visit *visit, struct caller *reader)
{
    static const int32_t writes[] = {OP_CREATE, OP_DELETE, OP_SET_DATA, OP_SET_ACL, OP_SYNC};
    session_id_t session = reader->hello.session;
    visit_expect(visit, CUSTOM_GREETING, 4, true, reader->welcome.read_only);
    visit_expect(visit, CUSTOM_READ_ONLY, 2, ZCONNECTIONLOSS, caller_connect(caller_new(visit)));
    visit_expect(visit, CUSTOM_READ_ONLY, 3, ZCONNECTIONLOSS, caller_connect(new_reader(visit, session - 1)));
    visit_expect(visit, CUSTOM_READ_ONLY, 4, ZCONNECTIONLOSS, caller_connect(new_reader(visit, session + 1)));
    visit_expect(visit, CUSTOM_READ_ONLY, 5, ZNOTREADONLY,
                 caller_ask(reader, request_on(VISIT_PICK(visit, writes), bytes_of("/a"))));
    const char *cons = visit_say(visit, bytes_of("cons"));
    visit_expect(visit, CUSTOM_CONNECTION_FIGURES, -1, reader->xid, visit_figure(cons, ",lcxid="));
    visit_expect(visit, CUSTOM_SERVER_FIGURES, -1, 0, visit_figure(visit_say(visit, bytes_of("mntr")), "zk_uptime\t"));
}

/* A session that is closed is gone at once, with its connection. */
static void close_session(struct visit *visit, struct caller *caller, enum custom custom)
{
    caller_do(caller, request_on(OP_CLOSE_SESSION, bytes_null()));
    visit_expect(visit, CUSTOM_HANGS_UP, OP_CLOSE_SESSION, false, visit_is_open(visit, caller->conn));
    visit_expect(visit, custom, OP_CLOSE_SESSION, ZSESSIONEXPIRED, caller_connect(caller));
}

void errand_read_only(struct visit *visit)
{
    draw_tick(visit);
    visit_make_ensemble(visit, 3);
    visit->config.read_only_mode = true;
    visit_start(visit);
    struct caller *reader = new_reader(visit, 0);
    visit_wait(visit, MAX(visit->config.tick_ms, 2000) * NS_PER_MS - 1);
    visit_expect(visit, CUSTOM_READ_ONLY, 0, ZCONNECTIONLOSS, caller_connect(reader));
    visit_wait(visit, 1);
    visit_expect(visit, CUSTOM_READ_ONLY, 1, ZOK, caller_connect(reader));
    ask_without_quorum(visit, reader);
    try_passwords(visit, reader);
    be_heard_again(visit, reader);
    if (fall_silent(visit, reader, ZSESSIONEXPIRED)) {
        close_session(visit, reader, CUSTOM_READ_ONLY);
    }
}

/* By itself, or somewhere in a multi, whose error is that of this part. */
static int32_t create_ephemeral(struct visit *visit, struct caller *caller)
{
    struct request_body parts[] = {request_on(OP_CHECK, bytes_of("/")), request_on(OP_CHECK, bytes_of("/")),
                                   request_on(OP_CHECK, bytes_of("/"))};
    uint32_t place = visit_draw(visit, ARRAY_LENGTH(parts));
    parts[place] = request_on(visit_tosses(visit) ? OP_CREATE : OP_CREATE2, bytes_of("/e"));
    parts[place].flags = visit_tosses(visit) ? MODE_EPHEMERAL : MODE_EPHEMERAL_SEQUENTIAL;
    if (visit_tosses(visit)) {
        return caller_ask(caller, parts[place]);
    }
    struct multi_result result = {.error =
                                      caller_ask(caller, request_many(visit, OP_MULTI, parts, ARRAY_LENGTH(parts)))};
    struct jute_reader walk = multi_walk(caller->body.results);
    while (result.error == ZOK && multi_next_result(&walk, &result)) {
    }
    return result.error;
}

void errand_local_sessions(struct visit *visit)
{
    draw_tick(visit);
    visit_make_ensemble(visit, 1);
    visit->config.local_sessions = true;
    bool upgrades = visit->config.local_sessions_upgrading = visit_tosses(visit), is_global = false;
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    try_passwords(visit, caller);
    struct request_body lasting = request_create_of(bytes_of("/p"), bytes_of(""), MODE_PERSISTENT);
    caller_do(caller, visit_tosses(visit) ? lasting : request_many(visit, OP_MULTI, &lasting, 1));
    if (visit_tosses(visit)) {
        visit_expect(visit, CUSTOM_LOCAL_SESSION, 0, upgrades ? ZOK : ZEPHEMERALONLOCALSESSION,
                     create_ephemeral(visit, caller));
        is_global = upgrades;
    }
    const char *mntr = visit_say(visit, bytes_of("mntr"));
    visit_expect(visit, CUSTOM_SERVER_FIGURES, -2, is_global, visit_figure(mntr, "zk_global_sessions\t"));
    visit_expect(visit, CUSTOM_SERVER_FIGURES, -3, !is_global, visit_figure(mntr, "zk_local_sessions\t"));
    be_heard_again(visit, caller);
    if (fall_silent(visit, caller, ZSESSIONEXPIRED)) {
        close_session(visit, caller, CUSTOM_LOCAL_SESSION);
    }
}
