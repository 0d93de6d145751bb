#include "sim/step_checks/client_rules.h"

#include <string.h>

#define LENGTH_OCTETS 4U
#define PAUSE_MS 100U
#define SECOND_MS 1000U
#define SEARCH_PAUSE_MS_MAX 60000U
#define PLAIN_PAUSES_MAX 5 /* one in a thousand is so by chance */
#define STEPS_PER_LOOK 16U /* at the timers of a client that only asks and is answered */
#define DEADLINES_MAX 16

/* What one step has done so far. */
struct turn {
    struct client_sheet *sheet;
    const struct seen_step *step;
    instant_ns now;
    bool has_lost;    /* its connection, or the attempt at one */
    bool owes_news;   /* of that */
    bool has_changed; /* more than requests and answers */
    bool has_ended;   /* the session */
    uint32_t submitted;
};

static void require(struct turn *turn, bool is_kept, enum step_check step_check)
{
    step_check_require(&turn->sheet->found, is_kept, step_check);
}

/* ---- what comes in ---- */

static void lose_line(struct turn *turn)
{
    struct client_sheet *sheet = turn->sheet;
    turn->owes_news = sheet->line == LINE_ACCEPTED;
    turn->has_lost = turn->has_changed = true;
    sheet->line = LINE_PAUSED;
    sheet->place = (struct frame_place){0};
}

/* Any whole frame is a sign of life. */
static void follow_frames(struct client_sheet *sheet, struct bytes octets, instant_ns now)
{
    struct frame_place *place = &sheet->place;
    for (size_t at = 0; at < bytes_size(octets);) {
        if (place->have < LENGTH_OCTETS) {
            place->length = place->length << 8 | octets.data[at++];
            place->have++;
            continue;
        }
        size_t done = place->have - LENGTH_OCTETS, left = bytes_size(octets) - at;
        size_t count = place->length - done < left ? place->length - done : left;
        if (sheet->line == LINE_GREETED && done + count <= sizeof place->greeting) {
            memcpy(place->greeting + done, octets.data + at, count);
        }
        at += count;
        place->have += (uint32_t)count;
        if (done + count == place->length) {
            place->have = place->length = 0;
            sheet->heard = now;
            if (sheet->line == LINE_GREETED) {
                return; /* nothing follows before the client has asked for something */
            }
        }
    }
}

static void hear_search(struct turn *turn, const struct input *input)
{
    struct search *search = &turn->sheet->session.search;
    turn->has_changed = true;
    if (input->type == INPUT_CONNECTED) {
        search->patient_until = turn->now + SECOND_MS * NS_PER_MS;
    } else if (input->type == INPUT_RECEIVED) {
        for (int32_t i = 0; i < input->received.octets.length && search->length < sizeof search->answer; i++) {
            search->answer[search->length++] = (char)input->received.octets.data[i];
        }
    } else {
        search->is_asking = false;
        if (search->length == 2 && memcmp(search->answer, "rw", 2) == 0) {
            search->found = search->server;
            search->pause_ms = PAUSE_MS;
        }
    }
}

static void hear_network(struct turn *turn, const struct input *input, conn_id conn)
{
    struct client_sheet *sheet = turn->sheet;
    if (conn != sheet->conn) {
        hear_search(turn, input);
    } else if (input->type == INPUT_RECEIVED) {
        follow_frames(sheet, input->received.octets, turn->now);
    } else if (input->type == INPUT_DISCONNECTED) {
        lose_line(turn);
    } else {
        sheet->line = LINE_GREETED;
        sheet->heard = turn->now;
        sheet->session.has_met = turn->has_changed = true;
    }
}

static void hear(struct turn *turn, const struct input *input)
{
    if (input->type == INPUT_RECEIVED) {
        hear_network(turn, input, input->received.conn);
    } else if (input->type == INPUT_CONNECTED) {
        hear_network(turn, input, input->connected.conn);
    } else if (input->type == INPUT_DISCONNECTED) {
        hear_network(turn, input, input->disconnected.conn);
    } else if (input->type == INPUT_REQUEST) {
        turn->sheet->unanswered += turn->sheet->config->recipe.recipe == NULL;
    } else {
        turn->has_changed = true;
    }
}

/* ---- what goes out ---- */

static void take_turn(struct turn *turn, server_id_t server)
{
    struct session_sheet *session = &turn->sheet->session;
    uint32_t count = (uint32_t)turn->sheet->config->server_count;
    for (uint32_t i = 0; i < count && i < session->turns; i++) {
        require(turn, (session->round[i] == server) == (i == session->turns % count), STEP_CHECK_ROUND_ROBIN);
    }
    session->round[session->turns++ % count] = server;
}

static void opens(struct turn *turn, const struct output *output)
{
    struct client_sheet *sheet = turn->sheet;
    struct search *search = &sheet->session.search;
    if (sheet->line == LINE_ACCEPTED) {
        uint32_t pause_ms = 2 * search->pause_ms < SEARCH_PAUSE_MS_MAX ? 2 * search->pause_ms : SEARCH_PAUSE_MS_MAX;
        *search = (struct search){.is_asking = true,
                                  .conn = output->open.conn,
                                  .server = output->open.server,
                                  .pause_ms = pause_ms,
                                  .asked = turn->now,
                                  .patient_until = turn->now + SECOND_MS * NS_PER_MS};
        take_turn(turn, output->open.server);
        return;
    }
    if (search->found == 0) {
        take_turn(turn, output->open.server);
    }
    require(turn, search->found == 0 || search->found == output->open.server, STEP_CHECK_PROBE);
    search->found = 0;
    sheet->line = LINE_DIALED;
    sheet->conn = output->open.conn;
    sheet->server = output->open.server;
    sheet->sent = turn->now;
}

static void greets(struct turn *turn, struct bytes octets)
{
    const struct client_sheet *sheet = turn->sheet;
    struct connect_request request;
    struct jute_reader reader = jute_reader_of_bytes(octets);
    jute_read_int32(&reader);
    connect_request_read(&reader, &request);
    bool is_known = !reader.failed && request.session == (sheet->session.is_resumed ? sheet->session.id : 0) &&
                    bytes_equal(request.password, (struct bytes){sheet->session.password, PASSWORD_LENGTH});
    require(turn, is_known && (sheet->session.id != 0 || request.last_zxid_seen == 0), STEP_CHECK_HANDSHAKE);
}

static void sends(struct turn *turn, struct bytes octets)
{
    struct client_sheet *sheet = turn->sheet;
    sheet->sent = turn->now;
    if (sheet->line == LINE_GREETED) {
        greets(turn, octets);
        return;
    }
    int32_t xid = bytes_size(octets) >= 2 * LENGTH_OCTETS ? (int32_t)jute_load32(octets.data + LENGTH_OCTETS) : 0;
    if (xid >= 0) {
        require(turn, xid == sheet->session.xid % (INT32_MAX - 1) + 1, STEP_CHECK_XID);
        sheet->session.xid = xid;
    }
}

static void is_accepted(struct turn *turn, const struct output *output)
{
    struct client_sheet *sheet = turn->sheet;
    struct session_sheet *session = &sheet->session;
    struct connect_response response;
    struct jute_reader reader = jute_reader_of(sheet->place.greeting, sizeof sheet->place.greeting);
    connect_response_read(&reader, &response);
    bool is_true = !reader.failed && bytes_size(response.password) == PASSWORD_LENGTH && sheet->line == LINE_GREETED &&
                   response.read_only == (output->session.state == SESSION_CONNECTED_READ_ONLY);
    require(turn, is_true && output->session.server == sheet->server, STEP_CHECK_SESSION_EVENT);
    if (is_true) {
        session->id = response.session;
        session->timeout_ms = (uint32_t)response.timeout_ms;
        session->is_read_only = response.read_only;
        session->is_resumed = session->is_resumed || !response.read_only;
        session->good_turn = (session->turns - 1) % (uint32_t)sheet->config->server_count;
        memcpy(session->password, response.password.data, PASSWORD_LENGTH);
    }
    sheet->line = LINE_ACCEPTED;
}

static void tells(struct turn *turn, const struct output *output)
{
    struct client_sheet *sheet = turn->sheet;
    enum session_state state = output->session.state;
    turn->has_changed = true;
    if (state == SESSION_CONNECTING) {
        sheet->session = (struct session_sheet){.timeout_ms = sheet->config->session_timeout_ms,
                                                .search = {.pause_ms = PAUSE_MS, .asked = turn->now}};
        sheet->heard = turn->now;
        turn->has_ended = false;
    } else if (session_state_is_connected(state)) {
        is_accepted(turn, output);
    } else {
        require(turn, turn->has_lost && output->session.server == 0, STEP_CHECK_SESSION_EVENT);
        turn->owes_news = false;
        turn->has_ended = session_state_is_over(state);
        sheet->line = turn->has_ended ? LINE_UNWANTED : sheet->line;
    }
    bool is_true = output->session.session == sheet->session.id &&
                   (uint64_t)output->session.timeout_ms == sheet->session.timeout_ms;
    require(turn, is_true, STEP_CHECK_SESSION_EVENT);
}

static void see(struct turn *turn, const struct output *output)
{
    struct client_sheet *sheet = turn->sheet;
    if (output->type == OUTPUT_SEND && output->send.conn == sheet->conn) {
        sends(turn, output->send.octets);
    } else if (output->type == OUTPUT_ANSWER) {
        sheet->unanswered--;
    } else if (output->type == OUTPUT_SUBMIT) {
        sheet->unanswered++;
        turn->submitted++;
    } else if (output->type == OUTPUT_OPEN) {
        opens(turn, output);
    } else if (output->type == OUTPUT_CLOSE && output->close.conn == sheet->conn) {
        lose_line(turn);
    } else if (output->type == OUTPUT_CLOSE) {
        sheet->session.search.is_asking = false;
    } else if (output->type == OUTPUT_SESSION) {
        tells(turn, output);
    }
}

/* ---- what it waits for afterwards ---- */

static instant_ns deadline_of(const struct deadline *deadlines, size_t count, enum timer timer)
{
    for (size_t i = 0; i < count && i < DEADLINES_MAX; i++) {
        if (deadlines[i].timer == timer) {
            return deadlines[i].at;
        }
    }
    return INSTANT_NEVER;
}

static void judge_pause(struct turn *turn, instant_ns until)
{
    struct client_sheet *sheet = turn->sheet;
    const struct session_sheet *session = &sheet->session;
    bool is_round_over =
        session->search.found == 0 && session->turns % sheet->config->server_count == session->good_turn;
    instant_ns least = turn->now + (PAUSE_MS + (is_round_over ? SECOND_MS : 0)) * NS_PER_MS;
    sheet->plain_pauses = session->has_met && until == least ? sheet->plain_pauses + 1 : 0;
    require(turn, until >= least && until - least < (session->has_met ? SECOND_MS * NS_PER_MS : 1), STEP_CHECK_PAUSE);
    require(turn, sheet->plain_pauses <= PLAIN_PAUSES_MAX, STEP_CHECK_PAUSE);
}

static void judge_search(struct turn *turn, instant_ns next)
{
    const struct session_sheet *session = &turn->sheet->session;
    instant_ns due = session->search.asked + session->search.pause_ms * NS_PER_MS;
    if (turn->sheet->line != LINE_ACCEPTED || !session->is_read_only) {
        require(turn, next == INSTANT_NEVER && !session->search.is_asking, STEP_CHECK_PROBE);
    } else if (session->search.is_asking) {
        require(turn, next == session->search.patient_until, STEP_CHECK_PROBE);
    } else {
        require(turn, session->search.found == 0 && next >= due && (next == due || next <= turn->now),
                STEP_CHECK_PROBE);
    }
}

static void judge_timers(struct turn *turn)
{
    const struct client_sheet *sheet = turn->sheet;
    struct deadline armed[DEADLINES_MAX];
    size_t count = node_deadlines(turn->step->node, armed, DEADLINES_MAX);
    uint64_t timeout_ms = sheet->session.timeout_ms;
    duration_ns silence = timeout_ms * 2 / 3 * NS_PER_MS;
    if (sheet->line == LINE_ACCEPTED) {
        require(turn, deadline_of(armed, count, TIMER_CLIENT_READ) == sheet->heard + silence, STEP_CHECK_TIMER);
        require(turn, deadline_of(armed, count, TIMER_CLIENT_PING) == sheet->sent + silence / 2, STEP_CHECK_TIMER);
    } else if (sheet->line == LINE_DIALED || sheet->line == LINE_GREETED) {
        bool may_expire = sheet->config->version != ZOOKEEPER_3_8 && sheet->session.id != 0;
        instant_ns expiry = may_expire ? sheet->heard + timeout_ms * 4 / 3 * NS_PER_MS : INSTANT_NEVER;
        duration_ns share = timeout_ms / sheet->config->server_count * NS_PER_MS;
        require(turn, deadline_of(armed, count, TIMER_CLIENT_CONNECT) == sheet->sent + share, STEP_CHECK_TIMER);
        require(turn,
                deadline_of(armed, count, TIMER_CLIENT_EXPIRE) == expiry ||
                    flaw_is_on(&sheet->config->flaws, FLAW_ZK_4921),
                STEP_CHECK_TIMER);
    } else if (sheet->line == LINE_PAUSED && turn->has_lost) {
        judge_pause(turn, deadline_of(armed, count, TIMER_CLIENT_RECONNECT));
    }
    judge_search(turn, deadline_of(armed, count, TIMER_CLIENT_PROBE));
}

enum step_check client_rules_judge(struct client_sheet *sheet, const struct seen_step *step)
{
    struct turn turn = {.sheet = sheet, .step = step, .now = step->input->now};
    hear(&turn, step->input);
    for (size_t i = 0; i < step->count; i++) {
        see(&turn, &step->outputs[i]);
    }
    if (turn.has_changed || ++sheet->steps % STEPS_PER_LOOK == 0) {
        bool is_wanted = step->input->type == INPUT_BOOT && sheet->config->connect_at_boot;
        require(&turn, !is_wanted || sheet->line == LINE_DIALED, STEP_CHECK_ROUND_ROBIN);
        require(&turn, !turn.owes_news, STEP_CHECK_SESSION_EVENT);
        require(&turn, !turn.has_lost || sheet->unanswered <= turn.submitted, STEP_CHECK_UNANSWERED);
        require(&turn, !turn.has_ended || step->memory->live == sheet->octets_at_start, STEP_CHECK_MEMORY);
        judge_timers(&turn);
    }
    return sheet->found;
}
