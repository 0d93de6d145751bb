/* Lab 9: find the flaw.  README.md says what to do.
 * Your number: 7
 *
 * Reads and writes of this register take the same two trips to the replicas, and each trip needs a majority of them.
 *
 * On the first trip, the client gathers copies (query --> state) and picks the one with the greatest edition.  On the second trip, it
 * spreads a copy (store --> durable).  A reader spreads the copy that it picked.  A writer spreads its own text as a greater edition. */
#include <string.h>
#include <zksim.h>

enum Role { REPLICA, CLIENT };
enum Message { QUERY, STATE, STORE, DURABLE };
enum Timer { OVERDUE };
enum Operation { WRITE, READ };
enum File { SHELF };

enum {
    OVERDUE_MS = 200,
    LINE_BYTES = 32,
    PROMISES = 256,
};

struct Edition {
    int number;
    int draw; /* A writer draws it at random.  It only matters if the numbers are equal. */
};

struct Copy {
    int trip;
    struct Edition edition;
    char line[LINE_BYTES];
};

struct Promise {
    int trip, to;
};

/* A replica uses these.  It keeps one promise whenever its disk has finished a write. */
static struct Copy shelf;
static struct Promise promises[PROMISES];
static unsigned promises_made, promises_kept;

/* A client uses these. */
static uint64_t order; /* The user waits for this request, unless it is 0. */
static enum Operation purpose;
static bool is_spreading;
static struct Copy luggage, picked;
static uint64_t visited; /* The replicas of this trip are its bits. */

static void set_out(void);
static void gather(int replica, const struct Copy *copy);
static void spread(int replica);

static void node_starts(void)
{
    size_t how_long;
    const void *from_disk = zksim_read(SHELF, &how_long);
    if (from_disk != NULL) {
        memcpy(&shelf, from_disk, sizeof shelf);
    }
}

static void user_orders(uint64_t new_order, int new_purpose, char **lines)
{
    order = new_order;
    purpose = new_purpose;
    if (purpose == WRITE) {
        strncpy(luggage.line, lines[0], LINE_BYTES - 1);
    }
    picked = (struct Copy){0};
    is_spreading = false;
    set_out();
}

static void copy_arrives(int who, int why, const void *what, size_t how_long)
{
    const struct Copy *copy = what;
    if (why == QUERY) {
        struct Copy lent = shelf;
        lent.trip = copy->trip;
        zksim_send(who, STATE, &lent, sizeof lent);
    } else if (why == STORE) {
        promises[promises_made++ % PROMISES] = (struct Promise){.trip = copy->trip, .to = who};
        shelf = *copy;
        zksim_replace(SHELF, &shelf, sizeof shelf);
    } else if (order != 0 && copy->trip == luggage.trip) {
        if (is_spreading) {
            spread(who);
        } else {
            gather(who, copy);
        }
    }
}

static void disk_reports(int shelf_file, bool went_well)
{
    struct Promise promise = promises[promises_kept++ % PROMISES];
    if (went_well) {
        zksim_send(promise.to, DURABLE, &(struct Copy){.trip = promise.trip}, sizeof(struct Copy));
    }
}

static void trip_is_due(int overdue)
{
    zksim_send_all(REPLICA, is_spreading ? STORE : QUERY, &luggage, sizeof luggage);
    zksim_arm(overdue, OVERDUE_MS);
}

ZKSIM_PAYLOAD(struct Copy, QUERY, STATE, STORE, DURABLE);
ZKSIM_PROTOCOL(.start = node_starts, .roles = "replica client", .request = user_orders, .operations = "write read",
               .message = copy_arrives, .messages = "query state store durable", .stored = disk_reports,
               .files = "value", .timer = trip_is_due, .timers = "again");

/* The two trips of a client follow. */

static void set_out(void)
{
    visited = 0;
    luggage.trip++;
    trip_is_due(OVERDUE);
}

static bool is_last_visit(int replica)
{
    visited |= UINT64_C(1) << replica;
    return zksim_count(REPLICA) / 2 < __builtin_popcountll(visited);
}

static void gather(int replica, const struct Copy *copy)
{
    struct Edition seen = copy->edition, known = picked.edition;
    if (seen.number == known.number ? seen.draw > known.draw : seen.number > known.number) {
        picked = *copy;
    }
    if (is_last_visit(replica)) {
        luggage.edition = picked.edition;
        if (purpose == WRITE) {
            luggage.edition.number++;
            luggage.edition.draw = (int)zksim_random(1 << 30);
        } else {
            memcpy(luggage.line, picked.line, LINE_BYTES);
        }
        is_spreading = true;
        set_out();
    }
}

static void spread(int replica)
{
    if (is_last_visit(replica)) {
        bool is_blank = purpose == WRITE || picked.edition.number == 0;
        zksim_disarm(OVERDUE);
        zksim_answer(order, ZKSIM_OK, is_blank ? NULL : picked.line);
        order = 0;
    }
}
