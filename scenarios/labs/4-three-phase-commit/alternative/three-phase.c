/* Lab 4, solved in another way: the last participant that is alive brings the others into its own state, and decides by that state. */
#include <zksim.h>

enum { COORDINATOR, PARTICIPANT };
enum { PREPARE, YES, NO, PRECOMMIT, READY, DECISION, DONE, ASK, STATE, RETREAT };
enum { NEXT, ANSWERS, SILENCE, STATES, SETTLED };
enum { VOTED, DECIDED };
enum { LIFE };

#define NEXT_MS 1
#define ANSWERS_MS 100 /* whoever needs longer for an answer is dead */

/* How far a transaction has come. */
enum state { UNKNOWN, VOTING, PREPARED, ABORTED, COMMITTED };

/* What all messages carry. */
struct letter {
    int tx;
    int state; /* enum state, at the sender */
};

static struct letter mine = {0, ABORTED}; /* the latest transaction; before the first, nothing is open */
static bool takes_part;                   /* whoever died stays out */

static void decide(int state)
{
    if (mine.state < ABORTED) {
        mine.state = state;
        zksim_observe(DECIDED, mine.tx, state == COMMITTED);
    }
}

/* ==== whoever leads: nothing to do here ==================================================================================== */

static int news, told;   /* the message to all; how many have got it */
static uint64_t awaited; /* participants that have not answered yet: a bit for each */
static uint64_t asked;   /* the user's request; 0: none */

/* One after the other, because each takes a moment: we may die in between. */
static void tell_next(void)
{
    int to = zksim_node(PARTICIPANT, told++);
    if (to != zksim_self()) {
        zksim_send(to, news, &mine, sizeof mine);
    }
    if (told < zksim_count(PARTICIPANT)) {
        zksim_arm(NEXT, NEXT_MS);
    } else {
        zksim_arm(ANSWERS, ANSWERS_MS);
    }
}

static void tell_all(int message)
{
    awaited = 0;
    for (int i = 0; i < zksim_count(PARTICIPANT); i++) {
        awaited |= UINT64_C(1) << zksim_node(PARTICIPANT, i);
    }
    awaited &= ~(UINT64_C(1) << zksim_self());
    news = message;
    told = 0;
    tell_next();
}

static void decide_all(int state)
{
    decide(state);
    tell_all(DECISION);
}

/* All have answered, or are dead. */
static void go_on(void)
{
    zksim_disarm(ANSWERS);
    if (mine.state == VOTING) {
        mine.state = PREPARED;
        tell_all(PRECOMMIT);
    } else if (mine.state == PREPARED) {
        decide_all(COMMITTED);
    } else if (asked != 0) {
        zksim_answer(asked, mine.state == COMMITTED ? ZKSIM_OK : ZKSIM_FAILED, NULL);
        asked = 0;
    }
}

static void answers_are_due(void)
{
    awaited = 0;
    if (mine.state == VOTING) {
        decide_all(ABORTED);
    } else {
        go_on();
    }
}

static void take_answer(int from, int message)
{
    bool is_awaited = (message == YES && mine.state == VOTING) || (message == READY && mine.state == PREPARED) ||
                      (message == DONE && mine.state >= ABORTED);
    if (message == NO && mine.state == VOTING) {
        decide_all(ABORTED);
    } else if (is_awaited && awaited != 0) {
        awaited &= ~(UINT64_C(1) << from);
        if (awaited == 0) {
            go_on();
        }
    }
}

/* A user wants all participants to do something, or none. */
static void request(uint64_t request, int operation, char **arguments)
{
    if (!takes_part || asked != 0) {
        zksim_answer(request, ZKSIM_FAILED, NULL);
        return;
    }
    asked = request;
    mine = (struct letter){mine.tx + 1, VOTING};
    tell_all(PREPARE);
}

/* ==== the participant ====================================================================================================== */

#define POLL_MS 50

static bool is_led; /* the coordinator or a later participant has answered our question */

static void vote(int coordinator)
{
    if (zksim_random(10) == 0) {
        decide(ABORTED);
        zksim_send(coordinator, NO, &mine, sizeof mine);
        return;
    }
    mine.state = VOTING;
    zksim_observe(VOTED, mine.tx);
    zksim_disarm(STATES);
    zksim_disarm(SETTLED);
    zksim_arm(SILENCE, POLL_MS);
    zksim_send(coordinator, YES, &mine, sizeof mine);
}

/* Does what somebody who leads says. */
static void obey(int from, int message, const struct letter *letter)
{
    if (message == PREPARE && letter->tx > mine.tx) {
        mine = (struct letter){letter->tx, UNKNOWN};
        vote(from);
    } else if (message == PRECOMMIT && letter->tx == mine.tx) {
        mine.state = mine.state == VOTING ? PREPARED : mine.state;
        zksim_send(from, READY, &mine, sizeof mine);
    } else if (message == DECISION && letter->tx == mine.tx) {
        decide(letter->state);
        zksim_send(from, DONE, &mine, sizeof mine);
    }
}

static void take_state(int from, const struct letter *letter)
{
    if (letter->state >= ABORTED) {
        decide(letter->state);
    }
    is_led = is_led || zksim_role(from) == COORDINATOR || from > zksim_self();
}

/* The new leader is not prepared, and takes us back to its own state before it aborts. */
static void retreat(const struct letter *letter)
{
    if (letter->tx == mine.tx && mine.state < ABORTED) {
        mine.state = VOTING;
    }
}

/* Nobody is told the decision: the others find it when they ask the next time. */
static void participant_timer(int timer)
{
    if (mine.state >= ABORTED) {
        return;
    }
    if (timer == SILENCE) {
        is_led = false;
        zksim_send_all(COORDINATOR, ASK, &mine, sizeof mine);
        zksim_send_all(PARTICIPANT, ASK, &mine, sizeof mine);
        zksim_arm(STATES, ANSWERS_MS);
    } else if (timer == SETTLED) {
        decide(mine.state == PREPARED ? COMMITTED : ABORTED);
    } else if (is_led) {
        zksim_arm(SILENCE, POLL_MS);
    } else {
        zksim_send_all(PARTICIPANT, mine.state == PREPARED ? PRECOMMIT : RETREAT, &mine, sizeof mine);
        zksim_arm(SETTLED, ANSWERS_MS);
    }
}

/* ==== both ================================================================================================================= */

/* Whoever is asked about a transaction that it has not heard of will not vote for it any more. */
static void tell_state(int to, const struct letter *letter)
{
    if (letter->tx > mine.tx) {
        mine = (struct letter){letter->tx, ABORTED};
    }
    zksim_send(to, STATE, &mine, sizeof mine);
}

static void start(void)
{
    size_t size;
    if (zksim_read(LIFE, &size) == NULL) {
        zksim_replace(LIFE, "1", 1);
    }
}

static void stored(int file, bool ok)
{
    takes_part = true;
}

static void message(int from, int message, const void *data, size_t size)
{
    const struct letter *letter = data;
    if (!takes_part) {
        return;
    }
    if (message == ASK) {
        tell_state(from, letter);
    } else if (message == RETREAT) {
        retreat(letter);
    } else if (message == STATE && letter->tx == mine.tx) {
        take_state(from, letter);
    } else if (message == PREPARE || message == PRECOMMIT || message == DECISION) {
        obey(from, message, letter);
    } else if (letter->tx == mine.tx) {
        take_answer(from, message);
    }
}

static void timer(int timer)
{
    if (timer == NEXT) {
        tell_next();
    } else if (timer == ANSWERS) {
        answers_are_due();
    } else {
        participant_timer(timer);
    }
}

/* Diagrams show the data of these messages as this type. */
ZKSIM_PAYLOAD(struct letter, PREPARE, YES, NO, PRECOMMIT, READY, DECISION, DONE, ASK, STATE, RETREAT);

ZKSIM_PROTOCOL(.roles = "coordinator participant",
               .messages = "prepare yes no precommit ready decision done ask state retreat",
               .timers = "next answers silence states settled", .operations = "write", .files = "life",
               .observations = "voted(tx) decided(tx,committed)", .start = start, .message = message, .timer = timer,
               .request = request, .stored = stored);
