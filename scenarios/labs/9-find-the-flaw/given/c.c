/* Lab 9: find the flaw.  README.md says what to do.
 * Your number: 2
 *
 * Every value of the register has a revision, and the highest revision is the current one.  A client first asks a majority of the replicas
 * what they hold (query, state).  Then it has a majority save something (store, durable).  A writer saves its own value under the next
 * revision.  A reader saves the value that it is going to return, so that no later reader gets an earlier one. */
#include <string.h>
#include <zksim.h>

enum roles { REPLICA, CLIENT };
enum timers { REPEAT };
enum files { HELD };
enum operations { WRITE, READ };
enum messages { QUERY, STATE, STORE, DURABLE };

#define REPEAT_EVERY_MS 200
#define REPLICAS_MAX 64
#define RING_SIZE 256

struct note {
    int call; /* tells which call of the client this note belongs to */
    int revision;
    char content[32];
};

static void serve(int caller, int subject, const struct note *note);
static void collect(int replica, const struct note *note);

static void deliver(int origin, int subject, const void *note, size_t note_size)
{
    if (subject == STATE || subject == DURABLE) {
        collect(origin, note);
    } else {
        serve(origin, subject, note);
    }
}

/* -- Replicas ------------------------------------------------------------------------------------------------------ */

struct receipt {
    int caller;
    struct note note;
};

static struct note held;
static struct receipt ring[RING_SIZE]; /* Each receipt is sent when its write has reached the disk. */
static int ring_in, ring_out;

static void synced(int which_file, bool success)
{
    const struct receipt *receipt = &ring[ring_out];
    ring_out = (ring_out + 1) % RING_SIZE;
    if (!success) {
        return; /* The caller will repeat its call. */
    }
    zksim_send(receipt->caller, DURABLE, &receipt->note, sizeof receipt->note);
}

static void serve(int caller, int subject, const struct note *note)
{
    if (subject == STORE) {
        if (held.revision < note->revision) {
            held = *note;
        }
        zksim_replace(HELD, &held, sizeof held);
        ring[ring_in] = (struct receipt){.caller = caller, .note.call = note->call};
        ring_in = (ring_in + 1) % RING_SIZE;
    } else {
        struct note report = held;
        report.call = note->call;
        zksim_send(caller, STATE, &report, sizeof report);
    }
}

static void boot(void)
{
    size_t file_size;
    const void *file = zksim_read(HELD, &file_size);
    if (file != NULL) {
        memcpy(&held, file, file_size);
    }
}

/* -- Clients ------------------------------------------------------------------------------------------------------- */

static enum { IDLE, ASKING, SAVING } stage;
static uint64_t user;
static bool writes;
static struct note mine, highest;
static bool responded[REPLICAS_MAX];

static void call_replicas(void)
{
    zksim_send_all(REPLICA, stage == ASKING ? QUERY : STORE, &mine, sizeof mine);
    zksim_arm(REPEAT, REPEAT_EVERY_MS);
}

static void repeat(int which_timer)
{
    call_replicas();
}

static void new_call(void)
{
    mine.call++;
    memset(responded, 0, sizeof responded);
    call_replicas();
}

static void accept_request(uint64_t handle, int verb, char **parameters)
{
    user = handle;
    writes = verb == WRITE;
    if (writes) {
        strncpy(mine.content, parameters[0], sizeof mine.content - 1);
    }
    highest = (struct note){.revision = 0};
    stage = ASKING;
    new_call();
}

static bool most_responded(void)
{
    int balance = 0;
    for (int replica = 0; replica < zksim_count(REPLICA); replica++) {
        balance += responded[replica] ? 1 : -1;
    }
    return balance > 0;
}

static void collect(int replica, const struct note *note)
{
    if (note->call != mine.call || stage == IDLE) {
        return; /* That call is over. */
    }
    responded[replica] = true;
    if (stage == ASKING && highest.revision < note->revision) {
        highest = *note;
    }
    if (!most_responded()) {
        return;
    }
    if (stage == SAVING) {
        stage = IDLE;
        zksim_disarm(REPEAT);
        zksim_answer(user, ZKSIM_OK, writes || highest.revision == 0 ? NULL : highest.content);
        return;
    }
    if (writes) {
        mine.revision = highest.revision + 1;
    } else {
        mine.revision = highest.revision;
        memcpy(mine.content, highest.content, sizeof highest.content);
    }
    stage = SAVING;
    new_call();
}

ZKSIM_PAYLOAD(struct note, QUERY, STORE, STATE, DURABLE);
ZKSIM_PROTOCOL(.roles = "replica client", .timers = "again", .files = "value", .operations = "write read",
               .messages = "query state store durable", .message = deliver, .stored = synced, .start = boot,
               .timer = repeat, .request = accept_request);
