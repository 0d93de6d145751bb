/* Lab 3, solved in another way: a participant appends only its promises to a journal, and asks the other participants as well. */
#include <string.h>
#include <zksim.h>

enum { COORDINATOR, PARTICIPANT };
enum { PREPARE, YES, NO, DECISION, DONE, INQUIRY, WHO_KNOWS, OUTCOME };
enum { VOTES, AGAIN, DOUBT };
enum { PREPARED, DECIDED, WRITTEN, COMMITTED, COMPLETE };
enum { LIFE, LOG, JOURNAL };

#define VOTES_MS 1000 /* a vote that takes longer counts as a no */
#define AGAIN_MS 400
#define KEPT 1000

/* What all messages carry. */
struct letter {
    int tx;
    int value; /* PREPARE: what to write.  DONE: what was written.  DECISION: 1 commits, 0 aborts */
};

/* ==== the coordinator: nothing to do here ================================================================================ */

static uint64_t asked;           /* the user's request that is voted on; 0: none */
static uint64_t owed;            /* the one that is committed, but not written everywhere */
static int life, count;          /* transactions are numbered so that none has the number of one before a crash */
static bool is_ready;            /* the new life stands in its file */
static struct letter offer;      /* what is voted on; tx 0: nothing */
static struct letter latest;     /* committed, and sent until everybody has written it; tx 0: nothing */
static uint64_t yes, done;       /* who said so, a bit for each participant */
static struct letter kept[KEPT]; /* all that was committed */
static int kept_count;

static uint64_t everybody(void)
{
    return (UINT64_C(1) << zksim_count(PARTICIPANT)) - 1;
}

static uint64_t bit_of(int node)
{
    return UINT64_C(1) << (node - zksim_node(PARTICIPANT, 0));
}

static void start_coordinator(void)
{
    size_t size;
    const int *before = zksim_read(LIFE, &size);
    life = before == NULL ? 1 : *before + 1;
    zksim_replace(LIFE, &life, sizeof life);
    const struct letter *log = zksim_read(LOG, &size);
    for (; log != NULL && (size_t)(kept_count + 1) * sizeof *log <= size; kept_count++) {
        latest = kept[kept_count] = log[kept_count];
    }
    zksim_arm(AGAIN, AGAIN_MS);
}

/* The user wants all participants to write a value. */
static void request(uint64_t request, int operation, char **arguments)
{
    if (!is_ready || latest.tx != 0 || kept_count == KEPT) {
        zksim_answer(request, ZKSIM_FAILED, NULL);
        return;
    }
    asked = request;
    offer = (struct letter){life * KEPT + ++count, 1 + (int)zksim_random(1000000)};
    yes = 0;
    zksim_send_all(PARTICIPANT, PREPARE, &offer, sizeof offer);
    zksim_arm(VOTES, VOTES_MS);
}

static void tell_all(int tx, int decision)
{
    const struct letter letter = {tx, decision};
    zksim_send_all(PARTICIPANT, DECISION, &letter, sizeof letter);
}

static void abort_it(void)
{
    zksim_disarm(VOTES);
    zksim_observe(DECIDED, offer.tx, 0);
    tell_all(offer.tx, 0);
    zksim_answer(asked, ZKSIM_FAILED, NULL);
    asked = 0;
    offer.tx = 0;
}

/* The decision is what stands in the log. */
static void commit_it(void)
{
    zksim_disarm(VOTES);
    kept[kept_count++] = offer;
    zksim_replace(LOG, kept, (size_t)kept_count * sizeof *kept);
}

static void committed(void)
{
    latest = offer;
    offer.tx = 0;
    owed = asked;
    asked = 0;
    done = 0;
    zksim_observe(DECIDED, latest.tx, latest.value);
    zksim_observe(WRITTEN, latest.tx, latest.value);
    zksim_observe(COMMITTED, latest.tx);
    tell_all(latest.tx, 1);
}

static void has_written(int participant, const struct letter *letter)
{
    zksim_observe(WRITTEN, letter->tx, letter->value);
    done |= bit_of(participant);
    if (done == everybody()) {
        zksim_observe(COMPLETE, latest.tx);
        latest.tx = 0;
        if (owed != 0) {
            zksim_answer(owed, ZKSIM_OK, NULL);
            owed = 0;
        }
    }
}

/* Whoever asks about a transaction that is neither voted on nor in the log learns that it was aborted. */
static void answer_inquiry(int participant, int tx)
{
    struct letter decision = {tx, 0};
    for (int i = 0; i < kept_count; i++) {
        decision.value |= kept[i].tx == tx;
    }
    if (tx != offer.tx) {
        zksim_send(participant, DECISION, &decision, sizeof decision);
    }
}

static void coordinate(int from, int message, const struct letter *letter)
{
    bool is_offer = offer.tx != 0 && letter->tx == offer.tx && yes != everybody();
    if (message == INQUIRY) {
        answer_inquiry(from, letter->tx);
    } else if (message == DONE && latest.tx != 0 && letter->tx == latest.tx) {
        has_written(from, letter);
    } else if (message == NO && is_offer) {
        abort_it();
    } else if (message == YES && is_offer) {
        yes |= bit_of(from);
        if (yes == everybody()) {
            commit_it();
        }
    }
}

static void coordinator_timer(int timer)
{
    if (timer == VOTES) {
        abort_it();
        return;
    }
    if (latest.tx != 0) {
        tell_all(latest.tx, 1);
    }
    zksim_arm(AGAIN, AGAIN_MS);
}

/* ==== the participant ===================================================================================================== */

#define FIRST_WAIT_MS 150
#define LONGEST_WAIT_MS 2400

/* The journal has a record for each promise.  Decisions are not written down: after a crash we ask for the last one again. */
struct record {
    struct letter promised; /* tx 0: nothing */
    struct letter written;  /* the last value that was committed before that promise */
};

static struct record now;
static struct letter known; /* the last decision that we have heard */
static int syncs;           /* under way to the disk */
static uint64_t wait_ms;

static void tell_coordinator(int message, const struct letter *letter)
{
    zksim_send(zksim_node(COORDINATOR, 0), message, letter, sizeof *letter);
}

static void begin_to_wait(void)
{
    wait_ms = FIRST_WAIT_MS;
    zksim_arm(DOUBT, wait_ms);
}

static void start_participant(void)
{
    size_t size;
    const struct record *journal = zksim_read(JOURNAL, &size);
    if (journal == NULL) {
        return;
    }
    if (size >= sizeof now) {
        now = journal[size / sizeof now - 1];
        begin_to_wait();
    }
    syncs++;
    zksim_replace(JOURNAL, &now, size >= sizeof now ? sizeof now : 0); /* a power loss may have left half a record */
}

static void prepare(const struct letter *letter)
{
    /* What is appended while the journal is being replaced could be lost with the old file. */
    if (now.promised.tx != 0 || syncs > 0 || zksim_random(10) == 0) {
        known = (struct letter){letter->tx, 0};
        tell_coordinator(NO, letter);
        return;
    }
    now.promised = *letter;
    syncs++;
    zksim_append(JOURNAL, &now, sizeof now);
    zksim_sync(JOURNAL);
    begin_to_wait();
}

static void decide(const struct letter *decision)
{
    if (decision->tx == now.promised.tx) {
        zksim_observe(DECIDED, decision->tx, decision->value ? now.promised.value : 0);
        known = *decision;
        now.written = decision->value ? now.promised : now.written;
        now.promised.tx = 0;
        zksim_disarm(DOUBT);
    }
    if (decision->value && decision->tx == now.written.tx) {
        tell_coordinator(DONE, &now.written);
    }
}

static void participate(int from, int message, const struct letter *letter)
{
    if (message == PREPARE) {
        prepare(letter);
    } else if (message == DECISION || message == OUTCOME) {
        decide(letter);
    } else if (message == WHO_KNOWS && letter->tx == known.tx) {
        zksim_send(from, OUTCOME, &known, sizeof known);
    }
}

static void participant_timer(int timer)
{
    tell_coordinator(INQUIRY, &now.promised);
    zksim_send_all(PARTICIPANT, WHO_KNOWS, &now.promised, sizeof now.promised);
    wait_ms = wait_ms < LONGEST_WAIT_MS ? 2 * wait_ms : wait_ms;
    zksim_arm(DOUBT, wait_ms);
}

static void participant_stored(void)
{
    if (--syncs == 0 && now.promised.tx != 0) {
        zksim_observe(PREPARED, now.promised.tx);
        tell_coordinator(YES, &now.promised);
    }
}

/* ==== both ================================================================================================================= */

static bool is_coordinator(void)
{
    return zksim_role(zksim_self()) == COORDINATOR;
}

static void start(void)
{
    if (is_coordinator()) {
        start_coordinator();
    } else {
        start_participant();
    }
}

static void message(int from, int message, const void *data, size_t size)
{
    if (is_coordinator()) {
        coordinate(from, message, data);
    } else {
        participate(from, message, data);
    }
}

static void timer(int timer)
{
    if (is_coordinator()) {
        coordinator_timer(timer);
    } else {
        participant_timer(timer);
    }
}

static void stored(int file, bool ok)
{
    if (!is_coordinator()) {
        participant_stored();
    } else if (file == LOG) {
        committed();
    } else {
        is_ready = true;
    }
}

/* Diagrams show the data of these messages as this type. */
ZKSIM_PAYLOAD(struct letter, PREPARE, YES, NO, DECISION, DONE, INQUIRY, WHO_KNOWS, OUTCOME);

ZKSIM_PROTOCOL(.roles = "coordinator participant", .messages = "prepare yes no decision done inquiry who-knows outcome",
               .timers = "votes again doubt", .operations = "write", .files = "life log journal",
               .observations = "prepared(tx) decided(tx,value) written(tx,value) committed(tx) complete(tx)",
               .start = start, .message = message, .timer = timer, .request = request, .stored = stored);
