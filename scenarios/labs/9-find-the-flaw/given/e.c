/* Lab 9: find the flaw.  README.md says what to do.
 * Your number: 4
 *
 * Replicas are passive: they show their cell (query, state), and they save a cell that is more recent than theirs (store, durable).  Clients
 * do the rest.  They look at the cells of a majority, and then update a majority.  To write, they make a cell that is more recent than
 * those.  To read, they pass on the most recent one. */
#include <string.h>
#include <zksim.h>

typedef enum { REPLICA, CLIENT } Role;
typedef enum { WRITE, READ } Action;
typedef enum { QUERY, STATE, STORE, DURABLE } Label;

enum { CELL_FILE = 0, REMINDER = 0 };
enum { REMIND_MS = 200 };
enum { DEBTS = 256 };

typedef struct {
    int tick; /* grows with each write */
    int salt; /* orders writes that have the same tick */
} Clock;

typedef struct {
    int exchange; /* is chosen by the client, and comes back with the response */
    Clock clock;
    char string[32];
} Cell;

typedef struct {
    int creditor;
    int exchange;
} Debt;

ZKSIM_PAYLOAD(Cell, QUERY, STATE, STORE, DURABLE);

static bool precedes(Clock early, Clock late)
{
    if (early.tick < late.tick) {
        return true;
    }
    return early.tick == late.tick && early.salt < late.salt;
}

/*
 * The side of the replicas
 */

static Cell cell;
static Debt debts[DEBTS]; /* A response is owed for each write that the disk has not finished. */
static size_t incurred, paid;

static void respond(int to, Label label, Cell response, int exchange)
{
    response.exchange = exchange;
    zksim_send(to, label, &response, sizeof(Cell));
}

static void update(int source, const Cell *offer)
{
    debts[incurred++ % DEBTS] = (Debt){.creditor = source, .exchange = offer->exchange};
    if (precedes(cell.clock, offer->clock)) {
        cell = *offer;
    }
    zksim_replace(CELL_FILE, &cell, sizeof(Cell));
}

static void flushed(int file_number, bool is_safe)
{
    Debt debt = debts[paid++ % DEBTS];
    if (is_safe) {
        respond(debt.creditor, DURABLE, (Cell){0}, debt.exchange);
    }
}

static void wake_up(void)
{
    size_t extent;
    const Cell *survivor = zksim_read(CELL_FILE, &extent);
    if (survivor != NULL) {
        cell = *survivor;
    }
}

/*
 * The side of the clients
 */

static uint64_t open_request; /* is 0 between two requests */
static Action action;
static Label demand;
static Cell draft;
static Cell recent;
static uint64_t responders; /* has one bit for each replica */
static int missing;         /* So many more responses end this exchange. */

static void remind(int reminder)
{
    zksim_send_all(REPLICA, demand, &draft, sizeof(Cell));
    zksim_arm(reminder, REMIND_MS);
}

static void start_exchange(Label label)
{
    demand = label;
    draft.exchange = draft.exchange + 1;
    missing = zksim_count(REPLICA) / 2;
    responders = 0;
    remind(REMINDER);
}

static void after_looking(void)
{
    switch (action) {
    case READ:
        draft.clock = recent.clock;
        memcpy(draft.string, recent.string, sizeof draft.string);
        break;
    case WRITE:
        draft.clock = (Clock){.tick = recent.clock.tick + 1, .salt = (int)zksim_random(1 << 30)};
        break;
    }
    start_exchange(STORE);
}

static void after_updating(void)
{
    const char *result = NULL;
    if (action == READ && recent.clock.tick > 0) {
        result = recent.string;
    }
    zksim_disarm(REMINDER);
    zksim_answer(open_request, ZKSIM_OK, result);
    open_request = 0;
}

static void take_response(int source, const Cell *response)
{
    const uint64_t bit = UINT64_C(1) << source;
    if (!open_request || response->exchange != draft.exchange) {
        return;
    }
    if (demand == QUERY && precedes(recent.clock, response->clock)) {
        recent = *response;
    }
    missing -= (responders & bit) == 0;
    responders |= bit;
    if (missing <= 0 && demand == QUERY) {
        after_looking();
    } else if (missing <= 0) {
        after_updating();
    }
}

static void take_request(uint64_t which, int what_for, char **strings)
{
    recent = (Cell){0};
    action = what_for;
    open_request = which;
    if (action == WRITE) {
        strncpy(draft.string, strings[0], sizeof draft.string - 1);
    }
    start_exchange(QUERY);
}

static void take_message(int source, int label, const void *bytes, size_t extent)
{
    const Cell *arrived = bytes;
    if (zksim_role(source) == REPLICA) {
        take_response(source, arrived);
    } else if (label == STORE) {
        update(source, arrived);
    } else {
        respond(source, STATE, cell, arrived->exchange);
    }
}

ZKSIM_PROTOCOL(.roles = "replica client", .operations = "write read", .request = take_request, .start = wake_up,
               .messages = "query state store durable", .message = take_message, .files = "value", .stored = flushed,
               .timers = "again", .timer = remind);
