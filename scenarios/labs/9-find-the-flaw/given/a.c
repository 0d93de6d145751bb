/* Lab 9: find the flaw.  README.md says what to do.
 * Your number: 0
 *
 * Several replicas keep one register.  A client serves each request in two rounds, and a round ends when a majority has replied.  The
 * first round (query, state) learns the latest value and its version.  The second one (store, durable) puts a value on the replicas'
 * disks: a new one with a higher version for a write, and the one that was learnt for a read. */
#include <string.h>
#include <zksim.h>

enum role { REPLICA, CLIENT };
enum kind { QUERY, STATE, STORE, DURABLE };
enum operation { WRITE, READ };
enum { RESEND_TIMER };
enum { COPY_FILE };
enum { RESEND_MS = 200, BACKLOG = 256, VALUE_SIZE = 32 };

struct version {
    int serial;
    int lot; /* is random, and decides between equal serials */
};

struct packet {
    int round; /* A reply repeats the round of its question. */
    struct version version;
    char value[VALUE_SIZE];
};

static bool supersedes(const struct packet *one, const struct packet *other)
{
    if (one->version.serial == other->version.serial) {
        return one->version.lot > other->version.lot;
    }
    return one->version.serial > other->version.serial;
}

/* ==== The client ==== */

static struct {
    uint64_t id; /* is 0 while no user waits */
    enum operation operation;
    enum kind kind; /* of the question */
    struct packet question, latest;
    int replies;
} job;

static void broadcast(void)
{
    zksim_send_all(REPLICA, job.kind, &job.question, sizeof job.question);
    zksim_arm(RESEND_TIMER, RESEND_MS);
}

static void open_round(enum kind kind)
{
    job.question.round += 1;
    job.replies = 0;
    job.kind = kind;
    broadcast();
}

static void close_round(void)
{
    if (job.kind == STORE) {
        bool has_value = job.operation == READ && job.latest.version.serial != 0;
        zksim_disarm(RESEND_TIMER);
        zksim_answer(job.id, ZKSIM_OK, has_value ? job.latest.value : NULL);
        job.id = 0;
        return;
    }
    job.question.version = job.latest.version;
    if (job.operation == READ) {
        memcpy(job.question.value, job.latest.value, VALUE_SIZE);
    } else {
        job.question.version.serial += 1;
        job.question.version.lot = (int)zksim_random(1 << 30);
    }
    open_round(STORE);
}

static void on_reply(const struct packet *reply)
{
    if (job.id != 0 && reply->round == job.question.round) {
        if (job.kind == QUERY && supersedes(reply, &job.latest)) {
            job.latest = *reply;
        }
        job.replies += 1;
        if (2 * job.replies > zksim_count(REPLICA)) {
            close_round();
        }
    }
}

static void on_request(uint64_t id, int operation, char **words)
{
    if (operation == WRITE) {
        strncpy(job.question.value, words[0], VALUE_SIZE - 1);
    }
    memset(&job.latest, 0, sizeof job.latest);
    job.operation = operation;
    job.id = id;
    open_round(QUERY);
}

static void on_timer(int which)
{
    broadcast();
}

/* ==== The replica ==== */

static struct packet copy;

/* The disk finishes its writes in their order, so these are queues. */
static int owed_to[BACKLOG], owed_round[BACKLOG];
static unsigned writes_begun, writes_ended;

static void on_query(int client, const struct packet *question)
{
    struct packet reply = copy;
    reply.round = question->round;
    zksim_send(client, STATE, &reply, sizeof reply);
}

static void on_store(int client, const struct packet *question)
{
    unsigned place = writes_begun++ % BACKLOG;
    owed_to[place] = client;
    owed_round[place] = question->round;
    if (supersedes(question, &copy)) {
        copy = *question;
    }
    zksim_replace(COPY_FILE, &copy, sizeof copy);
}

static void on_disk(int file, bool is_written)
{
    unsigned place = writes_ended++ % BACKLOG;
    struct packet reply = {.round = owed_round[place]};
    if (is_written) {
        zksim_send(owed_to[place], DURABLE, &reply, sizeof reply);
    }
}

static void on_start(void)
{
    size_t length;
    const struct packet *on_file = zksim_read(COPY_FILE, &length);
    if (on_file) {
        copy = *on_file;
    }
}

/* ==== What zksim calls ==== */

static void on_message(int sender, int kind, const void *packet, size_t length)
{
    switch (kind) {
    case QUERY:
        on_query(sender, packet);
        break;
    case STORE:
        on_store(sender, packet);
        break;
    default:
        on_reply(packet);
    }
}

ZKSIM_PAYLOAD(struct packet, QUERY, STATE, STORE, DURABLE);

ZKSIM_PROTOCOL(.start = on_start, .request = on_request, .message = on_message, .stored = on_disk, .timer = on_timer,
               .roles = "replica client", .operations = "write read", .messages = "query state store durable",
               .files = "value", .timers = "again");
