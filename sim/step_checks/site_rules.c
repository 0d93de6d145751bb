#include "sim/step_checks/site_rules.h"

#include <string.h>

#include "protocol/commit/commit_message.h"

#define COORDINATOR 1U
#define BACKLOG_MAX 60U /* a site may lose messages behind so many */
#define UNMOVED 0U      /* the same stance until the same time */

struct turn {
    struct site_sheet *sheet;
    uint32_t allowed;       /* stances after the step */
    enum step_check if_not; /* what any other one is */
    uint32_t blocked_on;    /* if it is blocked then; 0: on anybody */
    uint32_t to_tell;       /* sites that it gives its order or its decision */
    uint32_t told[COMMIT_MESSAGE_TYPE_COUNT];
    uint32_t written; /* a stance; 0: nothing */
};

static void require(struct site_sheet *sheet, bool is_kept, enum step_check step_check)
{
    step_check_require(&sheet->found, is_kept, step_check);
}

static uint32_t me(const struct site_sheet *sheet)
{
    return site_bit(sheet->config->site);
}

static uint32_t others(const struct site_sheet *sheet)
{
    return sites_all(sheet->config->sites) & ~me(sheet);
}

static uint32_t writes(enum commit_state state)
{
    return (uint32_t)STANCE_WRITES << state;
}

static bool is_writing(const struct site_sheet *sheet)
{
    return sheet->stance >= STANCE_REPAIRS;
}

/* ---- what follows from what it has heard ---- */

static uint32_t in_state(const struct site_sheet *sheet, enum commit_state state)
{
    return sheet->in_state[state] | (sheet->state == state ? me(sheet) : 0);
}

static uint32_t decision_for_goal(const struct site_sheet *sheet)
{
    return writes(sheet->goal == COMMIT_PRECOMMITTED ? COMMIT_COMMITTED : COMMIT_ABORTED);
}

static bool have_agreed(const struct site_sheet *sheet)
{
    const struct participant_config *config = sheet->config;
    if (config->protocol != COMMIT_QUORUM) {
        return (sheet->electorate & ~sheet->agreed) == 0;
    }
    return sites_count(sheet->agreed) >=
           (sheet->goal == COMMIT_PRECOMMITTED ? config->quorum_commit : config->quorum_abort);
}

static void gives_orders(struct turn *turn)
{
    struct site_sheet *sheet = turn->sheet;
    sheet->agreed = in_state(sheet, sheet->goal);
    turn->to_tell = sheet->electorate & ~sheet->agreed & others(sheet);
    turn->allowed = have_agreed(sheet) ? decision_for_goal(sheet) : STANCE_ORDERS;
}

static void leads_to(struct turn *turn, enum commit_state goal, uint32_t electorate)
{
    struct site_sheet *sheet = turn->sheet;
    sheet->leads = true;
    sheet->goal = goal;
    sheet->electorate = electorate;
    if (sheet->state == COMMIT_WAIT || commit_is_decided(goal)) {
        turn->allowed = writes(goal);
    } else {
        gives_orders(turn);
    }
}

static void concludes(struct turn *turn)
{
    const struct site_sheet *sheet = turn->sheet;
    const struct participant_config *config = sheet->config;
    uint32_t all = sheet->answered | me(sheet), waiting = in_state(sheet, COMMIT_WAIT);
    uint32_t precommitted = in_state(sheet, COMMIT_PRECOMMITTED);
    bool is_complete = sheet->answered == others(sheet);
    uint32_t trusted = is_complete ? all : all & ~sheet->failed & ~(sheet->has_failed ? me(sheet) : 0);
    turn->allowed = STANCE_BLOCKED;
    turn->blocked_on = others(sheet) & ~(is_complete ? sheet->in_state[sheet->state] : sheet->answered);
    if (config->protocol == COMMIT_TWO_PHASE) {
        turn->allowed = (sheet->answered & site_bit(COORDINATOR)) != 0 ? STANCE_OBEYS : STANCE_BLOCKED;
    } else if (config->protocol == COMMIT_THREE_PHASE && (trusted & me(sheet)) == 0) {
        turn->allowed = trusted != 0 ? STANCE_OBEYS : STANCE_BLOCKED;
    } else if (config->protocol == COMMIT_THREE_PHASE) {
        leads_to(turn, (precommitted & trusted) != 0 ? COMMIT_PRECOMMITTED : COMMIT_ABORTED, trusted);
    } else if (precommitted != 0 && sites_count(precommitted | waiting) >= config->quorum_commit) {
        leads_to(turn, COMMIT_PRECOMMITTED, all);
    } else if (sites_count(in_state(sheet, COMMIT_PREABORTED) | waiting) >= config->quorum_abort) {
        leads_to(turn, COMMIT_PREABORTED, all);
    }
}

static void after_silence(struct turn *turn)
{
    struct site_sheet *sheet = turn->sheet;
    bool is_three_phase = sheet->config->protocol == COMMIT_THREE_PHASE;
    if (sheet->stance == STANCE_BEGINS) {
        sheet->leads = true;
        turn->allowed = writes(COMMIT_WAIT);
    } else if (sheet->stance == STANCE_VOTES) {
        turn->allowed = writes(COMMIT_ABORTED);
    } else if (sheet->stance == STANCE_ORDERS) {
        turn->allowed = is_three_phase ? writes(COMMIT_COMMITTED) : STANCE_BLOCKED;
        turn->blocked_on = others(sheet) & ~sheet->agreed;
    } else if (sheet->stance == STANCE_ASKS) {
        concludes(turn);
    } else if (is_three_phase && sheet->config->termination == TERMINATION_TIMEOUTS && sheet->stance == STANCE_OBEYS &&
               !sheet->has_failed) {
        turn->allowed = writes(sheet->state == COMMIT_PRECOMMITTED ? COMMIT_COMMITTED : COMMIT_ABORTED);
    } else {
        turn->allowed = STANCE_ASKS;
    }
}

/* ---- messages that come in ---- */

/* The sender has the better right to lead. */
static bool goes_first(const struct site_sheet *sheet, const struct commit_message *message)
{
    bool has_failed = (message->flags & COMMIT_FLAG_RECOVERING) != 0;
    return sheet->config->protocol != COMMIT_TWO_PHASE && message->sender < sheet->config->site &&
           (message->flags & COMMIT_FLAG_BLOCKED) == 0 && (!has_failed || sheet->has_failed);
}

static void hears_question(struct turn *turn, const struct commit_message *message)
{
    const struct site_sheet *sheet = turn->sheet;
    bool is_sound = sheet->config->protocol != COMMIT_TWO_PHASE && (message->flags & COMMIT_FLAG_RECOVERING) == 0;
    turn->if_not = STEP_CHECK_ELECTION;
    if (sheet->state == COMMIT_INITIAL) {
        turn->allowed = writes(COMMIT_ABORTED);
    } else if (goes_first(sheet, message)) {
        turn->allowed = sheet->stance == STANCE_OBEYS || sheet->stance == STANCE_ASKS ? STANCE_OBEYS : UNMOVED;
    } else if (is_sound && sheet->stance == STANCE_OBEYS) {
        turn->allowed = STANCE_ASKS;
    }
}

static void hears_state(struct turn *turn, const struct commit_message *message)
{
    struct site_sheet *sheet = turn->sheet;
    if (goes_first(sheet, message)) {
        turn->allowed = STANCE_OBEYS;
        turn->if_not = STEP_CHECK_ELECTION;
        return;
    }
    sheet->answered |= site_bit(message->sender);
    sheet->in_state[message->value % COMMIT_STATE_COUNT] |= site_bit(message->sender);
    sheet->failed |= (message->flags & COMMIT_FLAG_RECOVERING) != 0 ? site_bit(message->sender) : 0;
    if (sheet->answered == others(sheet)) {
        concludes(turn);
    }
}

static void hears_vote(struct turn *turn, const struct commit_message *message)
{
    struct site_sheet *sheet = turn->sheet;
    sheet->answered |= site_bit(message->sender);
    if (message->value == 0) {
        turn->allowed = writes(COMMIT_ABORTED);
    } else if (sheet->answered == others(sheet)) {
        leads_to(turn, sheet->config->protocol == COMMIT_TWO_PHASE ? COMMIT_COMMITTED : COMMIT_PRECOMMITTED,
                 sites_all(sheet->config->sites));
    }
}

static enum commit_state state_ordered(enum commit_message_type type)
{
    return type == COMMIT_PRECOMMIT   ? COMMIT_PRECOMMITTED
           : type == COMMIT_PREABORT  ? COMMIT_PREABORTED
           : type == COMMIT_DO_COMMIT ? COMMIT_COMMITTED
           : type == COMMIT_ABORT     ? COMMIT_ABORTED
                                      : COMMIT_INITIAL;
}

static void hears_order(struct turn *turn, enum commit_state ordered)
{
    struct site_sheet *sheet = turn->sheet;
    bool may_refuse = ordered == COMMIT_ABORTED && sheet->config->site != COORDINATOR;
    if (sheet->state == COMMIT_INITIAL ? may_refuse : sheet->state == COMMIT_WAIT || commit_is_decided(ordered)) {
        sheet->leads = false;
        turn->allowed = writes(ordered);
    } else if (sheet->state == ordered && sheet->stance == STANCE_OBEYS) {
        turn->allowed = STANCE_OBEYS;
    }
}

static void hears_undecided(struct turn *turn, const struct commit_message *message)
{
    struct site_sheet *sheet = turn->sheet;
    if (message->type == COMMIT_CAN_COMMIT && sheet->state == COMMIT_INITIAL) {
        turn->allowed = writes(sheet->config->votes_no ? COMMIT_ABORTED : COMMIT_WAIT);
    } else if (message->type == COMMIT_VOTE && sheet->stance == STANCE_VOTES) {
        hears_vote(turn, message);
    } else if (message->type == COMMIT_ACK && sheet->stance == STANCE_ORDERS &&
               message->value == (uint32_t)sheet->goal) {
        sheet->agreed |= site_bit(message->sender);
        turn->allowed = have_agreed(sheet) ? decision_for_goal(sheet) : UNMOVED;
    } else if (message->type == COMMIT_INQUIRE) {
        hears_question(turn, message);
    } else if (message->type == COMMIT_STATE && sheet->stance == STANCE_ASKS && message->round == sheet->round) {
        hears_state(turn, message);
    } else if (state_ordered(message->type) != COMMIT_INITIAL) {
        hears_order(turn, state_ordered(message->type));
    }
}

static void note_debts(struct site_sheet *sheet, const struct commit_message *message)
{
    uint32_t sender = site_bit(message->sender);
    enum commit_state ordered = state_ordered(message->type);
    bool is_order = ordered == COMMIT_PRECOMMITTED || ordered == COMMIT_PREABORTED;
    bool has_decided = commit_is_decided(sheet->state);
    if (message->type == COMMIT_INQUIRE || (has_decided && (is_order || message->type == COMMIT_VOTE))) {
        sheet->owes_state |= sender;
    } else if (message->type == COMMIT_CAN_COMMIT && (sheet->state == COMMIT_INITIAL || has_decided)) {
        sheet->owes_vote |= sheet->stance == STANCE_REPAIRS ? 0 : sender;
    } else if (is_order) {
        sheet->owes_ack[ordered] |= sender;
    } else if (commit_is_decided(ordered) && sheet->state != COMMIT_INITIAL) {
        sheet->owes_decision = true;
    }
}

static void hears(struct turn *turn, struct bytes octets)
{
    struct site_sheet *sheet = turn->sheet;
    struct commit_message message;
    if (!commit_message_read(octets, &message)) {
        return;
    }
    if (message.type == COMMIT_INQUIRE) {
        sheet->rounds_asked[message.sender] |= 1U << message.round % 32;
    }
    if (is_writing(sheet) && ++sheet->backlog > BACKLOG_MAX) {
        return;
    }
    note_debts(sheet, &message);
    if (!is_writing(sheet) && !commit_is_decided(sheet->state)) {
        hears_undecided(turn, &message);
    }
}

/* ---- a record is durable, or has been read ---- */

static void has_written(struct turn *turn, enum commit_state state)
{
    struct site_sheet *sheet = turn->sheet;
    sheet->state = state;
    if (commit_is_decided(state)) {
        turn->allowed = STANCE_RESTS;
        turn->to_tell = sheet->leads ? others(sheet) : 0;
    } else if (!sheet->leads) {
        turn->allowed = STANCE_OBEYS;
    } else if (state == COMMIT_WAIT) {
        turn->allowed = STANCE_VOTES;
    } else {
        gives_orders(turn);
    }
}

static void has_recovered(struct turn *turn, enum commit_state state)
{
    struct site_sheet *sheet = turn->sheet;
    bool is_coordinator = sheet->config->site == COORDINATOR;
    sheet->state = state;
    sheet->has_failed = true;
    sheet->leads = is_coordinator && state == COMMIT_WAIT;
    turn->to_tell = is_coordinator && commit_is_decided(state) ? others(sheet) : 0;
    turn->allowed = commit_is_decided(state) ? STANCE_RESTS : sheet->leads ? writes(COMMIT_ABORTED) : STANCE_ASKS;
}

static void hear(struct turn *turn, const struct input *input)
{
    struct site_sheet *sheet = turn->sheet;
    if (input->type == INPUT_RECEIVED) {
        hears(turn, input->received.octets);
    } else if (input->type == INPUT_DEADLINE) {
        after_silence(turn);
    } else if (input->type == INPUT_BOOT || (input->type == INPUT_DISK_DONE && sheet->stance == STANCE_REPAIRS)) {
        turn->allowed = STANCE_REPAIRS | (sheet->config->site == COORDINATOR ? STANCE_BEGINS : STANCE_RESTS);
    } else if (input->type == INPUT_DISK_DONE) {
        has_written(turn, (enum commit_state)__builtin_ctz(sheet->stance / STANCE_WRITES));
    }
}

/* ---- what goes out ---- */

static void says(struct turn *turn, const struct observation *observation)
{
    struct site_sheet *sheet = turn->sheet;
    uint32_t value = (uint32_t)observation->value[2];
    if (observation->type == OBSERVE_COMMIT_RECOVERED) {
        has_recovered(turn, (enum commit_state)(value % COMMIT_STATE_COUNT));
    } else if (observation->type == OBSERVE_COMMIT_BLOCKED) {
        require(sheet, value != sheet->blocked_on && observation->value[3] == sheet->state, STEP_CHECK_STATE_REPORT);
        sheet->blocked_on = value;
    } else if (observation->type == OBSERVE_COMMIT_UNBLOCKED) {
        require(sheet, value != 0 && value == sheet->blocked_on, STEP_CHECK_STATE_REPORT);
        sheet->blocked_on = 0;
    } else if (observation->type == OBSERVE_COMMIT_DECIDED) {
        require(sheet, sheet->blocked_on == 0, STEP_CHECK_STATE_REPORT);
    }
}

static void asks(struct turn *turn, const struct commit_message *message)
{
    struct site_sheet *sheet = turn->sheet;
    require(sheet, turn->told[COMMIT_INQUIRE] != 0 || message->round != sheet->round, STEP_CHECK_STATE_REPORT);
    sheet->round = message->round;
    sheet->answered = sheet->failed = 0;
    memset(sheet->in_state, 0, sizeof sheet->in_state);
}

static void sends(struct turn *turn, uint32_t to, struct bytes octets)
{
    struct site_sheet *sheet = turn->sheet;
    struct commit_message message;
    if (!commit_message_read(octets, &message)) {
        return;
    }
    uint32_t flags =
        (sheet->has_failed ? COMMIT_FLAG_RECOVERING : 0) | (sheet->blocked_on != 0 ? COMMIT_FLAG_BLOCKED : 0);
    bool tells_state = message.type == COMMIT_STATE || message.type == COMMIT_ACK;
    require(sheet, !tells_state || message.value == (uint32_t)sheet->state, STEP_CHECK_STATE_REPORT);
    require(sheet, (message.type != COMMIT_STATE && message.type != COMMIT_INQUIRE) || message.flags == flags,
            STEP_CHECK_STATE_REPORT);
    require(sheet, message.type != COMMIT_VOTE || (message.value == 0) == (sheet->state == COMMIT_ABORTED),
            STEP_CHECK_STATE_REPORT);
    require(sheet, message.type != COMMIT_STATE || (sheet->rounds_asked[to] >> message.round % 32 & 1U) != 0,
            STEP_CHECK_REPLY);
    if (message.type == COMMIT_INQUIRE) {
        asks(turn, &message);
    }
    turn->told[message.type] |= site_bit(to);
}

static void see(struct turn *turn, const struct seen_step *step, const struct output *output)
{
    if (output->type == OUTPUT_OBSERVE) {
        says(turn, &output->observation);
    } else if (output->type == OUTPUT_SEND) {
        sends(turn, (uint32_t)seen_step_receiver(step, output->send.conn), output->send.octets);
    } else if (output->type == OUTPUT_TRUNCATE) {
        turn->written = STANCE_REPAIRS;
    } else if (output->type == OUTPUT_APPEND && bytes_size(output->disk.octets) >= sizeof(int32_t)) {
        turn->written = writes((enum commit_state)(jute_load32(output->disk.octets.data) % COMMIT_STATE_COUNT));
    }
}

/* ---- the end of a step ---- */

/* Of a timer that was set just now. */
static uint32_t stance_by_timer(struct turn *turn, struct deadline deadline, instant_ns now)
{
    const struct participant_config *config = turn->sheet->config;
    uint32_t stance = deadline.timer == TIMER_COMMIT_BEGIN                 ? STANCE_BEGINS
                      : deadline.timer == TIMER_COMMIT_RETRY               ? STANCE_BLOCKED
                      : deadline.at - now > config->timeout_ms * NS_PER_MS ? STANCE_OBEYS
                      : turn->told[COMMIT_INQUIRE] != 0                    ? STANCE_ASKS
                      : turn->told[COMMIT_CAN_COMMIT] != 0                 ? STANCE_VOTES
                                                                           : STANCE_ORDERS;
    uint64_t ms = stance == STANCE_BEGINS    ? config->begin_ms
                  : stance == STANCE_BLOCKED ? config->retry_ms
                                             : config->timeout_ms * (stance == STANCE_OBEYS ? UINT64_C(2) : 1);
    require(turn->sheet, deadline.at == now + ms * NS_PER_MS, STEP_CHECK_SITE_TIMEOUT);
    return stance;
}

static void judge_stance(struct turn *turn, const struct seen_step *step)
{
    struct site_sheet *sheet = turn->sheet;
    enum input_type input = step->input->type;
    struct deadline deadline = node_next_deadline(step->node);
    bool is_new = input == INPUT_DEADLINE || input == INPUT_DISK_DONE || input == INPUT_BOOT;
    bool has_moved = is_new || turn->written != 0 || deadline.at != sheet->until || turn->told[COMMIT_INQUIRE] != 0;
    if (has_moved) {
        sheet->stance = turn->written != 0             ? turn->written
                        : deadline.timer == TIMER_NONE ? STANCE_RESTS
                                                       : stance_by_timer(turn, deadline, step->input->now);
    }
    sheet->until = deadline.at;
    sheet->leads = sheet->leads && sheet->stance != STANCE_OBEYS && sheet->stance != STANCE_BLOCKED;
    /* Of two orders in one instant, the second leaves the timer as it is. */
    bool is_renewed =
        sheet->stance == STANCE_OBEYS && deadline.at == step->input->now + 2 * (sheet->config->timeout_ms * NS_PER_MS);
    bool is_allowed =
        turn->allowed == UNMOVED ? !has_moved : (has_moved || is_renewed) && (turn->allowed & sheet->stance) != 0;
    require(sheet, sheet->is_unsure || is_allowed, turn->if_not);
    require(sheet, sheet->is_unsure || turn->allowed != STANCE_BLOCKED || sheet->blocked_on == turn->blocked_on,
            STEP_CHECK_STATE_REPORT);
    require(sheet, sheet->stance != STANCE_RESTS || sheet->state == COMMIT_INITIAL || commit_is_decided(sheet->state),
            STEP_CHECK_SITE_TIMEOUT);
}

static void judge_debts(struct turn *turn)
{
    struct site_sheet *sheet = turn->sheet;
    const uint32_t *told = turn->told;
    uint32_t decisions = told[COMMIT_DO_COMMIT] | told[COMMIT_ABORT];
    uint32_t orders = told[COMMIT_PRECOMMIT] | told[COMMIT_PREABORT] | (decisions & ~sheet->owes_state);
    require(sheet, sheet->is_unsure || orders == (turn->to_tell & ~sheet->owes_state), STEP_CHECK_BROADCAST);
    require(sheet, told[COMMIT_INQUIRE] == 0 || told[COMMIT_INQUIRE] == others(sheet), STEP_CHECK_BROADCAST);
    sheet->owes_state &= ~(told[COMMIT_STATE] | decisions);
    sheet->owes_vote &= ~told[COMMIT_VOTE];
    sheet->owes_ack[sheet->state] &= ~told[COMMIT_ACK];
    if (!is_writing(sheet)) {
        bool has_taken = !sheet->owes_decision || commit_is_decided(sheet->state);
        require(sheet, has_taken && (sheet->owes_state | sheet->owes_vote | sheet->owes_ack[sheet->state]) == 0,
                STEP_CHECK_REPLY);
        memset(sheet->owes_ack, 0, sizeof sheet->owes_ack);
        memset(sheet->rounds_asked, 0, sizeof sheet->rounds_asked);
        sheet->backlog = 0;
    }
}

enum step_check site_rules_judge(struct site_sheet *sheet, const struct seen_step *step)
{
    struct turn turn = {.sheet = sheet, .allowed = UNMOVED, .if_not = STEP_CHECK_CONCLUSION};
    sheet->is_unsure = sheet->is_unsure || (step->input->type == INPUT_DISK_DONE && sheet->backlog > 0);
    hear(&turn, step->input);
    for (size_t i = 0; i < step->count; i++) {
        see(&turn, step, &step->outputs[i]);
    }
    judge_stance(&turn, step);
    judge_debts(&turn);
    node_check(step->node); /* a site takes few steps, so each one is worth it */
    /* Who waits for an order, is blocked or has decided has left everything behind. */
    if (sheet->is_unsure && (sheet->stance & (STANCE_OBEYS | STANCE_BLOCKED | STANCE_RESTS)) != 0) {
        sheet->is_unsure = false;
    }
    return sheet->found;
}
