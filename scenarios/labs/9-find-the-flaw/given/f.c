/* Lab 9: find the flaw.  README.md says what to do.
 * Your number: 5
 *
 * read:   get the top item of a majority;  put that item on a majority;                       return its text
 * write:  get the top item of a majority;  put the user's text, ranked higher, on a majority;  return
 *
 * To get is `query`, which `state` acknowledges.  To put is `store`, which `durable` acknowledges.  Any two majorities share a replica, so
 * each request sees the work of all that have returned before it. */
#include <string.h>
#include <zksim.h>

enum node_role { REPLICA, CLIENT };
enum user_operation { WRITE, READ };
enum message_name { QUERY, STATE, STORE, DURABLE };
enum file_name { ITEM };
enum timer_name { NUDGE };

#define NUDGE_DELAY 200 /* milliseconds */
#define SLOTS 256

struct item {
    int sequence; /* counts what the client has sent out */
    int rank[2];  /* The first number counts writes.  The second one is random, and breaks ties. */
    char chars[32];
};

/* ........ state of a client ........ */

static uint64_t serving; /* The client serves this request, or none if it is 0. */
static bool wants_text;
static int command;
static struct item out, top;
static uint64_t acknowledged; /* Each replica sets its bit. */

/* ........ state of a replica ........ */

static struct item local;
static struct slot {
    int sequence;
    int requester;
} slots[SLOTS]; /* Each write to the disk takes the next slot until it ends. */
static unsigned long taken, freed;

/* ........ helpers ........ */

static void raise_to(struct item *item, const struct item *candidate)
{
    int i = item->rank[0] == candidate->rank[0] ? 1 : 0;
    if (candidate->rank[i] > item->rank[i]) {
        *item = *candidate;
    }
}

static void send_out(void)
{
    zksim_send_all(REPLICA, command, &out, sizeof out);
    zksim_arm(NUDGE, NUDGE_DELAY);
}

static void issue(int next_command)
{
    out.sequence++;
    command = next_command;
    acknowledged = 0;
    send_out();
}

static bool completes_majority(int replica)
{
    int majority = (zksim_count(REPLICA) + 2) / 2;
    acknowledged |= UINT64_C(1) << replica;
    return __builtin_popcountll(acknowledged) >= majority;
}

/* ........ one handler for each message ........ */

static void handle_query(int requester, const struct item *item)
{
    struct item shown = local;
    shown.sequence = item->sequence;
    zksim_send(requester, STATE, &shown, sizeof shown);
}

static void handle_state(int replica, const struct item *item)
{
    if (serving == 0) {
        return;
    }
    raise_to(&top, item);
    if (!completes_majority(replica)) {
        return;
    }
    if (wants_text) {
        memcpy(out.rank, top.rank, sizeof out.rank);
        memcpy(out.chars, top.chars, sizeof out.chars);
    } else {
        out.rank[0] = top.rank[0] + 1;
        out.rank[1] = (int)zksim_random(1 << 30);
    }
    issue(STORE);
}

static void handle_store(int requester, const struct item *item)
{
    raise_to(&local, item);
    slots[taken++ % SLOTS] = (struct slot){item->sequence, requester};
    zksim_replace(ITEM, &local, sizeof local);
}

static void handle_durable(int replica, const struct item *item)
{
    if (serving != 0 && completes_majority(replica)) {
        zksim_disarm(NUDGE);
        zksim_answer(serving, ZKSIM_OK, wants_text && top.rank[0] > 0 ? top.chars : NULL);
        serving = 0;
    }
}

/* ........ events ........ */

static void handle_message(int node, int name, const void *item, size_t item_size)
{
    static void (*const handlers[])(int, const struct item *) = {
        [QUERY] = handle_query, [STATE] = handle_state, [STORE] = handle_store, [DURABLE] = handle_durable};
    handlers[name](node, item);
}

static void handle_user(uint64_t token, int user_operation, char **values)
{
    serving = token;
    wants_text = user_operation != WRITE;
    memset(&top, 0, sizeof top);
    if (!wants_text) {
        strncpy(out.chars, values[0], sizeof out.chars - 1);
    }
    issue(QUERY);
}

static void handle_nudge(int timer_name)
{
    send_out();
}

static void handle_disk(int file_name, bool has_succeeded)
{
    const struct slot *slot = slots + freed++ % SLOTS;
    if (has_succeeded) {
        struct item empty = {.sequence = slot->sequence};
        zksim_send(slot->requester, DURABLE, &empty, sizeof empty);
    }
}

static void handle_start(void)
{
    size_t item_size;
    const void *item = zksim_read(ITEM, &item_size);
    if (item) {
        memcpy(&local, item, sizeof(struct item));
    }
}

ZKSIM_PAYLOAD(struct item, QUERY, STATE, STORE, DURABLE);

ZKSIM_PROTOCOL(.message = handle_message, .request = handle_user, .timer = handle_nudge, .stored = handle_disk,
               .start = handle_start, .roles = "replica client", .operations = "write read",
               .messages = "query state store durable", .files = "value", .timers = "again");
