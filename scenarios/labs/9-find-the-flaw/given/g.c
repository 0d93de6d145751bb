/* Lab 9: find the flaw.  README.md says what to do.
 * Your number: 6
 *
 * The register lives on replicas that never talk to one another.  Clients carry its value between them, together with a timestamp that
 * says how new it is.  A `query` brings back a replica's `state`.  A `store` offers it a value, and `durable` says that its disk has one
 * that is at least as new.  A client waits for a majority each time, so it does not depend on any single replica. */
#include <string.h>
#include <zksim.h>

enum { REPLICA = 0, CLIENT = 1 };
enum { QUERY = 0, STATE = 1, STORE = 2, DURABLE = 3 };
enum { WRITE = 0, READ = 1 };
enum { IMPATIENCE = 0 };
enum { SNAPSHOT = 0 };

#define TIMEOUT_MS 200
#define QUEUE_LENGTH 256
#define DICE_SIDES (1 << 30)

struct timestamp {
    int count, dice;
};

struct frame {
    int reference; /* lets a client match a frame with what it has sent */
    struct timestamp timestamp;
    char payload[32];
};

ZKSIM_PAYLOAD(struct frame, DURABLE, STORE, STATE, QUERY);

/* Writers throw dice, so that their timestamps differ even if their counts are equal. */
static long long age_order(const struct frame *frame)
{
    return (long long)frame->timestamp.count * DICE_SIDES + frame->timestamp.dice;
}

/* --- client --- */

static struct task {
    bool is_open;
    bool is_write;
    uint64_t user_request;
    struct frame winner; /* has the highest timestamp so far */
} task;

static struct frame last_sent;
static int last_code;
static uint64_t silent; /* The bits of those replicas are set that have yet to answer. */

static void expired(int alarm)
{
    zksim_send_all(REPLICA, last_code, &last_sent, sizeof last_sent);
    zksim_arm(alarm, TIMEOUT_MS);
}

static void ask_everybody(int code)
{
    silent = (UINT64_C(1) << zksim_count(REPLICA)) - 1;
    last_sent.reference++;
    last_code = code;
    expired(IMPATIENCE);
}

static void requested(uint64_t user_request, int code, char **texts)
{
    task = (struct task){.is_open = true, .is_write = code == WRITE, .user_request = user_request};
    if (task.is_write) {
        strncpy(last_sent.payload, texts[0], sizeof last_sent.payload - 1);
    }
    ask_everybody(QUERY);
}

static void conclude(const char *outcome)
{
    task.is_open = false;
    zksim_disarm(IMPATIENCE);
    zksim_answer(task.user_request, ZKSIM_OK, outcome);
}

static void proceed(void)
{
    if (!task.is_write) {
        conclude(task.winner.timestamp.count == 0 ? NULL : task.winner.payload);
    } else if (last_code == QUERY) {
        last_sent.timestamp.count = task.winner.timestamp.count + 1;
        last_sent.timestamp.dice = (int)zksim_random(DICE_SIDES);
        ask_everybody(STORE);
    } else {
        conclude(NULL);
    }
}

static void answered(int replica, int code, const struct frame *frame)
{
    bool is_current = task.is_open && frame->reference == last_sent.reference;
    if (!is_current) {
        return;
    }
    silent &= ~(UINT64_C(1) << replica);
    if (code == STATE && age_order(frame) > age_order(&task.winner)) {
        task.winner = *frame;
    }
    if (__builtin_popcountll(silent) * 2 < zksim_count(REPLICA)) {
        proceed();
    }
}

/* --- replica --- */

static struct frame memory;

static struct {
    int clients[QUEUE_LENGTH], references[QUEUE_LENGTH];
    unsigned pushed, popped;
} unconfirmed; /* The disk confirms the stores in the order in which they came. */

static void started(void)
{
    size_t snapshot_size;
    const void *snapshot = zksim_read(SNAPSHOT, &snapshot_size);
    if (snapshot != NULL) {
        memory = *(const struct frame *)snapshot;
    }
}

static void offered(int client, const struct frame *frame)
{
    if (age_order(frame) > age_order(&memory)) {
        memory = *frame;
    }
    unconfirmed.clients[unconfirmed.pushed % QUEUE_LENGTH] = client;
    unconfirmed.references[unconfirmed.pushed++ % QUEUE_LENGTH] = frame->reference;
    zksim_replace(SNAPSHOT, &memory, sizeof memory);
}

static void confirmed(int snapshot, bool is_on_disk)
{
    unsigned oldest = unconfirmed.popped++ % QUEUE_LENGTH;
    if (is_on_disk) {
        const struct frame frame = {.reference = unconfirmed.references[oldest]};
        zksim_send(unconfirmed.clients[oldest], DURABLE, &frame, sizeof frame);
    }
}

static void questioned(int client, const struct frame *frame)
{
    struct frame state = memory;
    state.reference = frame->reference;
    zksim_send(client, STATE, &state, sizeof state);
}

/* --- every node --- */

static void arrived(int other, int code, const void *frame, size_t frame_size)
{
    switch (code) {
    case STATE:
    case DURABLE:
        answered(other, code, frame);
        return;
    case STORE:
        offered(other, frame);
        return;
    case QUERY:
        questioned(other, frame);
        return;
    }
}

ZKSIM_PROTOCOL(.operations = "write read", .roles = "replica client", .files = "value", .timers = "again",
               .messages = "query state store durable", .timer = expired, .request = requested, .start = started,
               .stored = confirmed, .message = arrived);
