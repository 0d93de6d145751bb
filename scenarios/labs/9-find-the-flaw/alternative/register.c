/* Lab 9, mended in another way.
 * Your number: 1
 *
 * A replica shows only what its disk has, and one write to the disk serves all stores that came in the meantime.  So a read needs no
 * second step if a majority shows the same stamp.  A client asks again only those who have not answered, and waits longer each time. */
#include <stdio.h>
#include <zksim.h>

enum { REPLICA, CLIENT };
enum { QUERY, STATE, STORE, DURABLE };
enum { AGAIN };
enum { VALUE };
enum { WRITE, READ };

#define NODES_MAX 16
#define FIRST_WAIT_MS 50
#define LONGEST_WAIT_MS 800

struct letter {
    uint64_t step;  /* No two steps of a client have the same number, even if it crashes. */
    uint64_t stamp; /* The upper half counts, and the lower half is the number of the request that wrote. */
    char text[32];
};

ZKSIM_PAYLOAD(struct letter, QUERY, STATE, STORE, DURABLE);

/* ---- a replica ---- */

static struct letter wanted, saving, saved;
static bool is_saving;
static struct letter stores[NODES_MAX]; /* Each client waits for its latest store, unless the step is 0. */

static void start(void)
{
    size_t size;
    const struct letter *file = zksim_read(VALUE, &size);
    if (file != NULL) {
        wanted = *file; /* After a crash it may not be durable yet, so it is saved again. */
    }
}

static void reply(int client, int message, uint64_t step)
{
    struct letter letter = saved;
    letter.step = step;
    zksim_send(client, message, &letter, sizeof letter);
}

static void save(void)
{
    if (!is_saving && wanted.stamp > saved.stamp) {
        is_saving = true;
        saving = wanted;
        zksim_replace(VALUE, &saving, sizeof saving);
    }
}

static uint64_t queries[NODES_MAX]; /* These steps wait until the file of an earlier life is safe. */
static bool is_ready;

static void serve(void)
{
    is_ready = is_ready || saved.stamp == wanted.stamp;
    for (int client = 0; client < NODES_MAX; client++) {
        if (queries[client] != 0 && is_ready) {
            reply(client, STATE, queries[client]);
            queries[client] = 0;
        }
        if (stores[client].step != 0 && stores[client].stamp <= saved.stamp) {
            reply(client, DURABLE, stores[client].step);
            stores[client].step = 0;
        }
    }
}

static void stored(int file, bool ok)
{
    is_saving = false;
    if (ok) {
        saved = saving;
        is_ready = true;
        serve();
        save();
    }
}

/* ---- a client ---- */

static uint64_t asked; /* the user's request; 0: none */
static bool is_read, do_all_agree;
static int sent, wait_ms;
static struct letter own, found;
static unsigned answered; /* a bit for each replica */

static void timer(int timer)
{
    for (int i = 0; i < zksim_count(REPLICA); i++) {
        if ((answered >> zksim_node(REPLICA, i) & 1) == 0) {
            zksim_send(zksim_node(REPLICA, i), sent, &own, sizeof own);
        }
    }
    zksim_arm(AGAIN, wait_ms);
    wait_ms = wait_ms < LONGEST_WAIT_MS ? 2 * wait_ms : wait_ms;
}

static void begin(int message)
{
    sent = message;
    own.step = 2 * asked + (message == STORE);
    answered = 0;
    wait_ms = FIRST_WAIT_MS;
    timer(AGAIN);
}

static void request(uint64_t request, int operation, char **arguments)
{
    asked = request;
    is_read = operation == READ;
    do_all_agree = true;
    own = found = (struct letter){0};
    if (!is_read) {
        snprintf(own.text, sizeof own.text, "%s", arguments[0]);
    }
    begin(QUERY);
}

static void hear(int replica, const struct letter *letter)
{
    if (asked == 0 || letter->step != own.step) {
        return;
    }
    if (sent == QUERY) {
        do_all_agree = do_all_agree && (answered == 0 || letter->stamp == found.stamp);
        found = letter->stamp > found.stamp ? *letter : found;
    }
    answered |= 1U << replica;
    if (2 * __builtin_popcount(answered) <= zksim_count(REPLICA)) {
        return;
    }
    if (sent == STORE || (is_read && do_all_agree)) {
        zksim_disarm(AGAIN);
        zksim_answer(asked, ZKSIM_OK, is_read && found.stamp > 0 ? found.text : NULL);
        asked = 0;
    } else if (is_read) {
        own = found;
        begin(STORE);
    } else {
        own.stamp = ((found.stamp >> 32) + 1) << 32 | asked;
        begin(STORE);
    }
}

/* ---- both ---- */

static void message(int from, int message, const void *data, size_t size)
{
    const struct letter *letter = data;
    if (message == STATE || message == DURABLE) {
        hear(from, letter);
        return;
    }
    if (message == QUERY) {
        queries[from] = letter->step;
    } else {
        stores[from] = *letter;
        wanted = letter->stamp > wanted.stamp ? *letter : wanted;
    }
    serve();
    save();
}

ZKSIM_PROTOCOL(.roles = "replica client", .messages = "query state store durable", .timers = "again", .files = "value",
               .operations = "write read", .start = start, .message = message, .timer = timer, .request = request,
               .stored = stored);
