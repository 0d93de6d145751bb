#include "sim/step_checks/server_rules.h"

#include <string.h>

#include "protocol/wire/packet.h"

#define DIAL_MS 5000U
#define DIALS_MAX 5U
#define REDIAL_MS 100U
#define RECEIPTS_PER_LOOK 64U
#define RECEIPTS_WHOLE 8U /* so many have surely brought a whole packet */
#define PACKET_HEAD_OCTETS 12U
#define DEADLINES_MAX 256U

/* What a step has done that sets a timer; a mask. */
enum cue {
    CUE_VOTED = 1 << 0,       /* it told all whom it proposes */
    CUE_DIALED_PEER = 1 << 1, /* for an election */
    CUE_ELECTED = 1 << 2,     /* itself */
    CUE_WAITS = 1 << 3,       /* a leader, for the next quorum */
    CUE_CHOSE_EPOCH = 1 << 4,
    CUE_PINGS = 1 << 5,
    CUE_LISTENS = 1 << 6, /* a learner, from now on */
    CUE_REFUSED = 1 << 7, /* a learner, before its leader said anything */
    CUE_CLOSED = 1 << 8,
};

struct turn {
    struct server_sheet *sheet;
    const struct seen_step *step;
    enum timer fired;
    uint32_t cues;
    uint32_t pinged; /* wards */
    size_t count;
    const struct deadline *armed;
};

static void require(struct turn *turn, bool is_kept, enum step_check step_check)
{
    step_check_require(&turn->sheet->found, is_kept, step_check);
}

static struct ward *ward_at(struct server_sheet *sheet, conn_id conn)
{
    for (size_t i = 0; i < SERVER_WARDS_MAX; i++) {
        if (sheet->wards[i].conn == conn) {
            return &sheet->wards[i];
        }
    }
    return NULL;
}

static void forget_ward(struct server_sheet *sheet, conn_id conn)
{
    struct ward *ward = ward_at(sheet, conn);
    if (ward != NULL) {
        ward->conn = CONN_NONE;
    }
}

/* ---- what comes in ---- */

static void receives(struct turn *turn, conn_id conn)
{
    struct server_sheet *sheet = turn->sheet;
    struct ward *ward = sheet->stage == SERVER_STAGE_LEADS ? ward_at(sheet, conn) : NULL;
    if (ward != NULL) {
        ward->heard = turn->step->input->now;
        ward->receipts++;
    } else if (conn == sheet->leader_conn && sheet->receipts++ % RECEIPTS_PER_LOOK == 0) {
        turn->cues |= CUE_LISTENS;
    }
}

static void hear(struct turn *turn, const struct input *input)
{
    struct server_sheet *sheet = turn->sheet;
    if (input->type == INPUT_RECEIVED) {
        receives(turn, input->received.conn);
    } else if (input->type == INPUT_DEADLINE) {
        turn->fired = input->deadline.timer;
        turn->cues |= turn->fired == TIMER_LEADER_PING ? CUE_PINGS : 0;
    } else if (input->type == INPUT_CONNECTED && input->connected.conn == sheet->leader_conn) {
        turn->cues |= CUE_LISTENS;
    } else if (input->type == INPUT_DISCONNECTED && input->disconnected.conn == sheet->leader_conn) {
        turn->cues |= sheet->receipts == 0 ? CUE_REFUSED : 0;
        sheet->leader_conn = CONN_NONE;
    } else if (input->type == INPUT_DISCONNECTED) {
        forget_ward(sheet, input->disconnected.conn);
    }
}

/* ---- what goes out ---- */

static void begin_stage(struct turn *turn, enum server_stage stage)
{
    struct server_sheet *sheet = turn->sheet;
    *sheet =
        (struct server_sheet){.config = sheet->config, .logged = sheet->logged, .found = sheet->found, .stage = stage};
    turn->cues &= CUE_DIALED_PEER | CUE_CLOSED;
    turn->fired = turn->fired == TIMER_ELECTION_NOTIFY ? TIMER_NONE : turn->fired;
}

/* Of its own epoch a leader has the last commitLogCount transactions in memory. */
static void synchronises(struct turn *turn, int64_t means, zxid_t last)
{
    const struct server_sheet *sheet = turn->sheet;
    require(turn, means == PACKET_DIFF || means == PACKET_TRUNC || means == PACKET_SNAP, STEP_CHECK_SYNC_METHOD);
    if (sheet->stage != SERVER_STAGE_LEADS || zxid_epoch(last) != sheet->epoch || zxid_counter(last) == 0) {
        return;
    }
    if (last > sheet->delivered) {
        require(turn, means != PACKET_SNAP, STEP_CHECK_SYNC_METHOD);
    } else if (sheet->delivered - last < sheet->config->commit_log_count) {
        require(turn, means == PACKET_DIFF, STEP_CHECK_SYNC_METHOD);
    } else {
        require(turn, means == PACKET_SNAP || (means == PACKET_DIFF && sheet->config->snapshot_size_factor >= 0),
                STEP_CHECK_SYNC_METHOD);
    }
}

static void steps_down(struct turn *turn)
{
    require(turn, (turn->cues & CUE_REFUSED) == 0 || turn->sheet->dials == DIALS_MAX, STEP_CHECK_JOINING);
    begin_stage(turn, SERVER_STAGE_NONE);
}

static void says(struct turn *turn, enum observation_type type, const int64_t *value)
{
    struct server_sheet *sheet = turn->sheet;
    if (type == OBSERVE_DELIVERED) {
        sheet->delivered = value[0];
    } else if (type == OBSERVE_LOGGED) {
        zxid_t *logged = &sheet->logged[(uint8_t)sheet->config->id];
        *logged = value[0] > *logged ? value[0] : *logged;
    } else if (type == OBSERVE_LOOKING) {
        if (sheet->stage != SERVER_STAGE_LOOKS) {
            begin_stage(turn, SERVER_STAGE_LOOKS);
        }
        turn->cues |= CUE_VOTED;
    } else if (type == OBSERVE_ELECTED) {
        begin_stage(turn, value[1] == sheet->config->id ? SERVER_STAGE_GATHERS : SERVER_STAGE_JOINS);
        turn->cues |= value[1] == sheet->config->id ? CUE_ELECTED | CUE_WAITS : 0;
    } else if (type == OBSERVE_EPOCH_ACCEPTED) {
        turn->cues |= CUE_WAITS;
    } else if (type == OBSERVE_ESTABLISHED) {
        begin_stage(turn, SERVER_STAGE_LEADS);
        sheet->epoch = (epoch_t)value[0];
        sheet->delivered = value[1];
        turn->cues |= CUE_PINGS;
    } else if (type == OBSERVE_NEWLEADER_ACKED) {
        sheet->stage = SERVER_STAGE_FOLLOWS;
        turn->cues |= CUE_LISTENS;
    } else if (type == OBSERVE_SYNC_SENT) {
        synchronises(turn, value[1], value[3]);
    } else if (type == OBSERVE_STEPPED_DOWN) {
        steps_down(turn);
    }
}

/* Any other message begins with its length, which is more than these types, or has no room for a zxid. */
static void leader_sends(struct turn *turn, conn_id conn, struct bytes octets)
{
    int32_t type = bytes_size(octets) < PACKET_HEAD_OCTETS ? 0 : (int32_t)jute_load32(octets.data);
    if (type != PACKET_PROPOSAL && type != PACKET_PING && type != PACKET_UPTODATE) {
        return;
    }
    struct jute_reader reader = jute_reader_of(octets.data + sizeof type, PACKET_HEAD_OCTETS - sizeof type);
    zxid_t zxid = jute_read_int64(&reader);
    struct ward *ward = ward_at(turn->sheet, conn);
    if (ward == NULL && type == PACKET_UPTODATE && zxid == -1 && (ward = ward_at(turn->sheet, CONN_NONE)) != NULL) {
        *ward = (struct ward){conn, seen_step_receiver(turn->step, conn), 0, turn->step->input->now, 0};
        turn->pinged |= 1U << (ward - turn->sheet->wards);
    } else if (ward != NULL && type == PACKET_PROPOSAL) {
        ward->proposed = zxid;
    } else if (ward != NULL) {
        turn->pinged |= 1U << (ward - turn->sheet->wards);
    }
}

static void opens(struct turn *turn, const struct output *output)
{
    if (output->open.channel == CHANNEL_QUORUM) {
        turn->sheet->leader_conn = output->open.conn;
        turn->sheet->dials++;
        turn->sheet->receipts = 0;
    }
    turn->cues |= output->open.channel == CHANNEL_QUORUM ? CUE_LISTENS : CUE_DIALED_PEER;
}

static void see(struct turn *turn, const struct output *output)
{
    if (output->type == OUTPUT_OBSERVE) {
        says(turn, output->observation.type, output->observation.value);
    } else if (output->type == OUTPUT_SEND && turn->sheet->stage == SERVER_STAGE_LEADS) {
        leader_sends(turn, output->send.conn, output->send.octets);
    } else if (output->type == OUTPUT_OPEN) {
        opens(turn, output);
    } else if (output->type == OUTPUT_CLOSE) {
        forget_ward(turn->sheet, output->close.conn);
        turn->cues |= CUE_CLOSED;
    } else if (output->type == OUTPUT_SAVE && output->disk.file.kind == FILE_CURRENT_EPOCH) {
        turn->cues |= CUE_WAITS;
    } else if (output->type == OUTPUT_SAVE && output->disk.file.kind == FILE_ACCEPTED_EPOCH) {
        turn->cues |= CUE_CHOSE_EPOCH;
    }
}

/* ---- what it waits for afterwards ---- */

/* The last one of that kind; of that connection, unless it is CONN_NONE. */
static instant_ns deadline_of(const struct turn *turn, enum timer timer, conn_id conn)
{
    instant_ns last = INSTANT_NEVER;
    for (const struct deadline *at = turn->armed; at < turn->armed + turn->count; at++) {
        if (at->timer == timer && (conn == CONN_NONE || at->subject == conn) &&
            (last == INSTANT_NEVER || at->at > last)) {
            last = at->at;
        }
    }
    return last;
}

static instant_ns after_ms(const struct turn *turn, uint64_t ms)
{
    return turn->step->input->now + ms * NS_PER_MS;
}

static instant_ns after_ticks(const struct turn *turn, uint64_t ticks)
{
    return after_ms(turn, ticks * turn->sheet->config->tick_ms);
}

static void judge_election(struct turn *turn)
{
    struct server_sheet *sheet = turn->sheet;
    const struct server_config *config = sheet->config;
    instant_ns notify_at = deadline_of(turn, TIMER_ELECTION_NOTIFY, CONN_NONE);
    instant_ns finalize_at = deadline_of(turn, TIMER_ELECTION_FINALIZE, CONN_NONE);
    bool has_voted = (turn->cues & CUE_VOTED) != 0;
    if (turn->fired == TIMER_ELECTION_NOTIFY) {
        require(turn, has_voted, STEP_CHECK_VOTING);
        sheet->notify_ms = 2 * sheet->notify_ms < config->notify_ms_max ? 2 * sheet->notify_ms : config->notify_ms_max;
    }
    /* Another configuration begins another election, and when a quorum agrees at once nobody sees that. */
    bool may_begin = config->reconfig_enabled && turn->step->input->type == INPUT_RECEIVED;
    if (sheet->notify_ms == 0 || (may_begin && notify_at == after_ms(turn, config->notify_ms_min))) {
        sheet->notify_ms = config->notify_ms_min;
    }
    bool is_as_it_was = notify_at == INSTANT_NEVER || (notify_at == sheet->notify_at && !has_voted);
    require(turn, is_as_it_was || notify_at == after_ms(turn, sheet->notify_ms), STEP_CHECK_VOTING);
    is_as_it_was = finalize_at == INSTANT_NEVER || finalize_at == sheet->finalize_at;
    require(turn, is_as_it_was || finalize_at == after_ms(turn, config->finalize_wait_ms), STEP_CHECK_VOTING);
    sheet->notify_at = notify_at;
    sheet->finalize_at = finalize_at;
}

static void judge_gathering(struct turn *turn)
{
    const struct server_config *config = turn->sheet->config;
    instant_ns doubt_at = deadline_of(turn, TIMER_LEADER_DOUBT, CONN_NONE);
    if ((turn->cues & CUE_WAITS) != 0) {
        require(turn, deadline_of(turn, TIMER_LEADER_WAIT, CONN_NONE) == after_ticks(turn, config->init_limit_ticks),
                STEP_CHECK_GATHERING);
    }
    if ((turn->cues & CUE_CHOSE_EPOCH) != 0 || config->epoch_wait_ms == 0) {
        require(turn, doubt_at == INSTANT_NEVER, STEP_CHECK_GATHERING);
    } else if ((turn->cues & CUE_ELECTED) != 0 && !config->reconfig_enabled) {
        require(turn, doubt_at == after_ms(turn, config->epoch_wait_ms), STEP_CHECK_GATHERING);
    }
}

static void judge_ward(struct turn *turn, const struct ward *ward)
{
    const struct server_sheet *sheet = turn->sheet;
    instant_ns limit = after_ticks(turn, sheet->config->sync_limit_ticks);
    instant_ns read_until = deadline_of(turn, TIMER_HANDLER_READ, ward->conn);
    bool is_behind = ward->proposed > sheet->logged[(uint8_t)ward->learner];
    require(turn, (turn->pinged >> (ward - sheet->wards) & 1U) != 0, STEP_CHECK_LEADING);
    require(turn, ward->receipts < RECEIPTS_WHOLE || read_until <= limit - (turn->step->input->now - ward->heard),
            STEP_CHECK_LEADING);
    require(turn, !is_behind || deadline_of(turn, TIMER_HANDLER_ACK, ward->conn) <= limit, STEP_CHECK_LEADING);
}

static void judge_leading(struct turn *turn)
{
    instant_ns now = turn->step->input->now;
    require(turn, deadline_of(turn, TIMER_LEADER_PING, CONN_NONE) == now + (after_ticks(turn, 1) - now) / 2,
            STEP_CHECK_LEADING);
    for (size_t i = 0; i < SERVER_WARDS_MAX; i++) {
        if (turn->sheet->wards[i].conn != CONN_NONE) {
            judge_ward(turn, &turn->sheet->wards[i]);
        }
    }
}

/* While it writes to its disk it does not listen. */
static void judge_learning(struct turn *turn)
{
    const struct server_sheet *sheet = turn->sheet;
    instant_ns read_until = deadline_of(turn, TIMER_LEARNER_READ, CONN_NONE);
    uint32_t ticks =
        sheet->stage == SERVER_STAGE_FOLLOWS ? sheet->config->sync_limit_ticks : sheet->config->init_limit_ticks;
    if ((turn->cues & CUE_REFUSED) != 0) {
        bool dials_again = deadline_of(turn, TIMER_LEARNER_CONNECT, CONN_NONE) == after_ms(turn, REDIAL_MS);
        require(turn, dials_again && sheet->dials < DIALS_MAX && read_until == INSTANT_NEVER, STEP_CHECK_JOINING);
    } else if ((turn->cues & CUE_LISTENS) != 0) {
        bool may_write = sheet->stage == SERVER_STAGE_JOINS && sheet->receipts > 0;
        require(turn, read_until == after_ticks(turn, ticks) || (may_write && read_until == INSTANT_NEVER),
                STEP_CHECK_JOINING);
    }
}

static void judge_timers(struct turn *turn)
{
    struct deadline armed[DEADLINES_MAX];
    enum server_stage stage = turn->sheet->stage;
    turn->count = node_deadlines(turn->step->node, armed, DEADLINES_MAX);
    if (turn->count > DEADLINES_MAX) {
        turn->sheet->stage = SERVER_STAGE_NONE; /* with so many clients, looking costs too much */
        return;
    }
    turn->armed = armed;
    if ((turn->cues & (CUE_DIALED_PEER | CUE_CLOSED)) == CUE_DIALED_PEER) {
        require(turn, deadline_of(turn, TIMER_ELECTION_DIAL, CONN_NONE) == after_ms(turn, DIAL_MS), STEP_CHECK_VOTING);
    }
    if (stage == SERVER_STAGE_LOOKS) {
        judge_election(turn);
    } else if (stage == SERVER_STAGE_GATHERS) {
        judge_gathering(turn);
    } else if (stage == SERVER_STAGE_LEADS && (turn->cues & CUE_PINGS) != 0) {
        judge_leading(turn);
    } else if (stage == SERVER_STAGE_JOINS || stage == SERVER_STAGE_FOLLOWS) {
        judge_learning(turn);
    }
    turn->armed = NULL;
}

enum step_check server_rules_judge(struct server_sheet *sheet, const struct seen_step *step)
{
    struct turn turn = {.sheet = sheet, .step = step};
    hear(&turn, step->input);
    for (size_t i = 0; i < step->count; i++) {
        see(&turn, &step->outputs[i]);
    }
    bool has_voting_timer = sheet->stage == SERVER_STAGE_LOOKS && step->input->type == INPUT_RECEIVED;
    bool is_due = (turn.cues & ~(uint32_t)CUE_CLOSED) != 0 || turn.fired == TIMER_ELECTION_NOTIFY || has_voting_timer;
    if (is_due && sheet->stage != SERVER_STAGE_NONE) {
        judge_timers(&turn);
    }
    return sheet->found;
}
