/* Lab 9: find the flaw.  README.md says what to do.
 * Your number: 1
 *
 * This register survives the loss of any minority of its replicas.
 *
 *   1. The client sends `query`.  Each replica sends its record back in `state`.
 *   2. The client sends `store` with a record.  Each replica keeps the later of the two records, saves it, and says `durable`.
 *
 * Both phases wait for a quorum.  A write stores a record with a later tag than it has seen.  A read stores the latest that it has seen. */
#include <stdint.h>
#include <string.h>
#include <zksim.h>

#define RETRY 0  /* the only timer */
#define RECORD 0 /* the only file */

enum { WRITE, READ };
enum { QUERY, STATE, STORE, DURABLE };
enum { REPLICA, CLIENT };

static const int retry_after_ms = 200;

typedef struct {
    int phase;        /* Each client numbers its phases. */
    int major, minor; /* These two are the tag.  The minor part is drawn, so that tags differ. */
    char data[32];
} record;

ZKSIM_PAYLOAD(record, QUERY, STATE, STORE, DURABLE);

/* The variable of a replica */
static record kept;

/* The variables of a client */
static bool is_active, is_reading;
static uint64_t ticket;
static int outgoing_type;
static record outgoing, best;
static uint64_t heard_from; /* Bit N stands for replica N. */

static bool is_later(record x, record y)
{
    return x.major > y.major || (x.major == y.major && x.minor > y.minor);
}

static bool is_quorum(uint64_t replicas)
{
    return __builtin_popcountll(replicas) >= zksim_count(REPLICA) / 2 + 1;
}

static void recover(void)
{
    size_t bytes = 0;
    const void *contents = zksim_read(RECORD, &bytes);
    if (contents == NULL) {
        return;
    }
    memcpy(&kept, contents, sizeof(record));
}

static void replica_receives(int client, int type, record in)
{
    record out = {0};
    if (type == QUERY) {
        out = kept;
    } else {
        kept = is_later(in, kept) ? in : kept;
        zksim_replace(RECORD, &kept, sizeof(record));
    }
    out.phase = in.phase;
    zksim_send(client, type == QUERY ? STATE : DURABLE, &out, sizeof(record));
}

static void transmit(int timer)
{
    zksim_send_all(REPLICA, outgoing_type, &outgoing, sizeof(record));
    zksim_arm(timer, retry_after_ms);
}

static void enter_phase(int type)
{
    heard_from = 0;
    outgoing_type = type;
    ++outgoing.phase;
    transmit(RETRY);
}

static void choose_record(void)
{
    outgoing.major = is_reading ? best.major : best.major + 1;
    outgoing.minor = is_reading ? best.minor : (int)zksim_random(1 << 30);
    if (is_reading) {
        memcpy(outgoing.data, best.data, sizeof best.data);
    }
}

static void client_receives(int replica, int type, record in)
{
    if (!is_active || in.phase != outgoing.phase) {
        return;
    }
    heard_from |= (uint64_t)1 << replica;
    if (type == STATE) {
        best = is_later(in, best) ? in : best;
        if (is_quorum(heard_from)) {
            choose_record();
            enter_phase(STORE);
        }
    } else if (is_quorum(heard_from)) {
        is_active = false;
        zksim_disarm(RETRY);
        zksim_answer(ticket, ZKSIM_OK, is_reading && best.major >= 1 ? best.data : NULL);
    }
}

static void user_asks(uint64_t number, int what, char **argv)
{
    is_active = true;
    is_reading = what == READ;
    ticket = number;
    best = (record){0};
    if (!is_reading) {
        strncpy(outgoing.data, argv[0], sizeof outgoing.data - 1);
    }
    enter_phase(QUERY);
}

static void receive(int peer, int type, const void *payload, size_t bytes)
{
    const record *in = payload;
    if (zksim_role(zksim_self()) == REPLICA) {
        replica_receives(peer, type, *in);
    } else {
        client_receives(peer, type, *in);
    }
}

ZKSIM_PROTOCOL(.timers = "again", .timer = transmit, .files = "value", .start = recover, .operations = "write read",
               .request = user_asks, .messages = "query state store durable", .message = receive,
               .roles = "replica client");
