/* paxos.c -- A register on a log, with one instance of Paxos for each slot (Lamport, "Paxos Made Simple", 2001).
 *
 *   proposer --prepare--> acceptors --promise--> proposer --accept--> acceptors --accepted--> proposer --decide--> all
 *
 * Every server is a proposer, an acceptor and a learner.  It proposes its user's command in the first slot that it
 * does not know, and in the next one if another command wins.  Messages may be lost, duplicated and reordered.
 *
 * The mistakes:
 *   forgets-promise    an acceptor keeps its promise only in memory
 *   no-fsync           an acceptor writes to its file, but never syncs it
 *   takes-first-value  a proposer adopts the first command that it hears of, not that of the highest ballot
 *   counts-twice       a proposer counts replies instead of acceptors, so a duplicate can complete a majority
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zksim.h>

enum { SERVER };
enum { PREPARE, PROMISE, ACCEPT, ACCEPTED, REFUSE, DECIDE };
enum { RETRY };
enum { WRITE, READ };
enum { DECIDED };
enum { LOG };
enum { FORGETS_PROMISE, NO_FSYNC, TAKES_FIRST_VALUE, COUNTS_TWICE };

#define RETRY_MS 100
#define REPLIES_MAX 16
#define CATCH_UP_MAX 16 /* decisions that are sent at once to a server that is behind */

struct command {
    uint64_t request; /* identifies it; 0: there is no command */
    int64_t operation, value;
};

struct letter {
    int64_t slot, ballot;
    uint64_t request;    /* tells proposals apart if a restarted proposer uses a ballot again */
    int64_t last_ballot; /* a promise says when `command` was accepted, and a refusal what was promised */
    struct command command;
};

/* Each change appends a copy of the slot to the file. */
static struct slot {
    int64_t number;
    int64_t promised, accepted; /* ballots; 0: none */
    struct command command;     /* that was accepted */
    struct command decided;
    uint64_t checksum;
} * slots;
static int64_t slot_count;

static struct slot *slot_at(int64_t number)
{
    for (; slot_count <= number; slot_count++) {
        struct slot *more = realloc(slots, (slot_count + 1) * sizeof *slots);
        more[slot_count] = (struct slot){.number = slot_count};
        slots = more;
    }
    return &slots[number];
}

static bool is_decided(int64_t number)
{
    return number < slot_count && slots[number].decided.request != 0;
}

static uint64_t checksum_of(const struct slot *slot)
{
    uint64_t sum = 1;
    for (size_t i = 0; i < offsetof(struct slot, checksum); i++) {
        sum = sum * 31 + ((const uint8_t *)slot)[i];
    }
    return sum;
}

static void append(struct slot *slot)
{
    slot->checksum = checksum_of(slot);
    zksim_append(LOG, slot, sizeof *slot);
}

static void broadcast(int message, struct letter letter)
{
    for (int i = 0; i < zksim_count(SERVER); i++) {
        zksim_send(zksim_node(SERVER, i), message, &letter, sizeof letter);
    }
}

/* ---- the acceptor ---- */

/* Each of these waits for one write.  Writes finish in order. */
static struct reply {
    int to, message;
    struct letter letter;
} replies[REPLIES_MAX + 1];
static int reply_count;
static bool is_recovered;

static void store_and_reply(struct slot *slot, int to, int message, struct letter letter)
{
    if (message == PROMISE && zksim_has_mistake(FORGETS_PROMISE)) {
        zksim_send(to, message, &letter, sizeof letter);
    } else if (zksim_has_mistake(NO_FSYNC)) {
        append(slot);
        zksim_send(to, message, &letter, sizeof letter);
    } else {
        append(slot);
        zksim_sync(LOG);
        replies[reply_count++] = (struct reply){to, message, letter};
    }
}

static void stored(int file, bool ok)
{
    if (!ok) {
        exit(1); /* nobody knows what the file holds now, so the next process reads it */
    }
    if (!is_recovered) {
        is_recovered = true; /* this was the write in start() */
        return;
    }
    zksim_send(replies[0].to, replies[0].message, &replies[0].letter, sizeof replies[0].letter);
    memmove(replies, replies + 1, reply_count-- * sizeof replies[0]);
}

static void vote_on(int from, int message, struct letter letter)
{
    struct slot *slot = slot_at(letter.slot);
    if (is_decided(letter.slot)) {
        for (int64_t i = letter.slot; is_decided(i) && i < letter.slot + CATCH_UP_MAX; i++) {
            zksim_send(from, DECIDE, &(struct letter){.slot = i, .command = slots[i].decided}, sizeof letter);
        }
    } else if (reply_count == REPLIES_MAX) {
        return; /* the disk is behind, and the proposer will try again */
    } else if (message == PREPARE && letter.ballot > slot->promised) {
        slot->promised = letter.ballot;
        letter.last_ballot = slot->accepted;
        letter.command = slot->command;
        store_and_reply(slot, from, PROMISE, letter);
    } else if (message == ACCEPT && letter.ballot >= slot->promised) {
        slot->promised = slot->accepted = letter.ballot;
        slot->command = letter.command;
        store_and_reply(slot, from, ACCEPTED, letter);
    } else {
        letter.last_ballot = slot->promised;
        zksim_send(from, REFUSE, &letter, sizeof letter);
    }
}

/* ---- the proposer ---- */

static struct command wanted;  /* this server's user waits for it */
static struct letter proposal; /* its last_ballot is the highest in any promise so far */
static int64_t applied;        /* counts the slots before the first unknown one */
static int64_t highest_ballot; /* it has seen no higher one in that slot */
static int awaited;            /* PROMISE or ACCEPTED */
static uint64_t repliers;      /* a bit for each server */
static int counted;

static void ask_acceptors(int message, int reply)
{
    awaited = reply;
    repliers = counted = 0;
    broadcast(message, proposal);
}

/* Each server has its own ballots.  The wait is random and grows with the ballot, so that one proposer gets through. */
static void propose(void)
{
    int64_t round = highest_ballot / zksim_count(SERVER) + 1;
    highest_ballot = round * zksim_count(SERVER) + zksim_self();
    proposal = (struct letter){.slot = applied, .ballot = highest_ballot, .request = wanted.request, .command = wanted};
    ask_acceptors(PREPARE, PROMISE);
    zksim_arm(RETRY, (RETRY_MS + zksim_random(RETRY_MS)) * (round < 5 ? round : 5));
}

/* Returns true for the reply that completes a majority. */
static bool count_reply(int from)
{
    if ((repliers >> from & 1) != 0 && !zksim_has_mistake(COUNTS_TWICE)) {
        return false;
    }
    repliers |= UINT64_C(1) << from;
    return ++counted == zksim_count(SERVER) / 2 + 1;
}

static void take_reply(int from, int message, struct letter letter)
{
    if (letter.request != wanted.request || letter.slot != applied || letter.ballot != proposal.ballot) {
        return; /* it answers an earlier proposal */
    }
    if (message == REFUSE && letter.last_ballot > highest_ballot) {
        highest_ballot = letter.last_ballot;
    } else if (message == PROMISE && awaited == PROMISE) {
        bool keeps_first = proposal.last_ballot != 0 && zksim_has_mistake(TAKES_FIRST_VALUE);
        if (letter.last_ballot > proposal.last_ballot && !keeps_first) {
            proposal.last_ballot = letter.last_ballot;
            proposal.command = letter.command;
        }
        if (count_reply(from)) {
            ask_acceptors(ACCEPT, ACCEPTED);
        }
    } else if (message == ACCEPTED && awaited == ACCEPTED && count_reply(from)) {
        zksim_observe(DECIDED, proposal.slot, proposal.command.request);
        broadcast(DECIDE, proposal);
    }
}

static void request(uint64_t request, int operation, char **arguments)
{
    wanted = (struct command){request, operation, operation == WRITE ? atoll(arguments[0]) : 0};
    propose();
}

static void timer(int timer)
{
    propose();
}

/* ---- the learner ---- */

static char contents[24]; /* of the register; empty before the first write */

static void apply_decisions(void)
{
    while (is_decided(applied)) {
        struct command command = slots[applied++].decided;
        if (command.operation == WRITE) {
            snprintf(contents, sizeof contents, "%lld", (long long)command.value);
        }
        if (command.request == wanted.request) {
            zksim_answer(wanted.request, ZKSIM_OK, command.operation == READ && *contents != '\0' ? contents : NULL);
            wanted = (struct command){0};
            zksim_disarm(RETRY);
        }
    }
}

static void learn(struct letter letter)
{
    if (is_decided(letter.slot)) {
        return;
    }
    slot_at(letter.slot)->decided = letter.command;
    append(&slots[letter.slot]); /* this needs no sync, because Paxos would decide the same again */
    if (letter.slot == applied) {
        apply_decisions();
        highest_ballot = 0;
        if (wanted.request != 0) {
            propose();
        }
    }
}

/* ---- the server ---- */

/* The file may end with a part of a slot, so only the whole ones are kept. */
static void start(void)
{
    size_t size, whole = 0;
    const char *file = zksim_read(LOG, &size);
    for (struct slot slot; whole + sizeof slot <= size; whole += sizeof slot) {
        memcpy(&slot, file + whole, sizeof slot);
        if (slot.checksum != checksum_of(&slot)) {
            break;
        }
        *slot_at(slot.number) = slot;
    }
    zksim_replace(LOG, file, whole);
    apply_decisions();
}

static void message(int from, int message, const void *data, size_t size)
{
    struct letter letter = *(const struct letter *)data;
    if (message == PREPARE || message == ACCEPT) {
        vote_on(from, message, letter);
    } else if (message == DECIDE) {
        learn(letter);
    } else {
        take_reply(from, message, letter);
    }
}

ZKSIM_PAYLOAD(struct letter, PREPARE, PROMISE, ACCEPT, ACCEPTED, REFUSE, DECIDE);

ZKSIM_REPLICATED_LOG(.entries = "slots", .term = "accepted", .value = "command", .decided = "decided");

ZKSIM_PROTOCOL(.roles = "server", .messages = "prepare promise accept accepted refuse decide", .timers = "retry",
               .operations = "write read", .observations = "decided(slot,command)", .files = "log",
               .mistakes = "forgets-promise no-fsync takes-first-value counts-twice", .start = start,
               .message = message, .timer = timer, .request = request, .stored = stored);
