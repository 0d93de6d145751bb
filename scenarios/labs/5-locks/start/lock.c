/* Lab 5: a lock on ZooKeeper.  README.md says what to do; your part is `the lock`. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zksim.h>

enum { WORKER, STORE };
enum { READ, TEXT, WRITE, WRITTEN, REFUSED };
enum { PATIENCE };
enum { APPEND, GET };
enum { IDLE, WORKING };
enum { WOKEN };

#define PATIENCE_MS 300

/* What a worker and the store tell each other. */
struct letter {
    int64_t token; /* 0: the worker only wants to read */
    int64_t number;
    char text[8192];
};

static void tell(int to, int message, const struct letter *letter)
{
    zksim_send(to, message, letter, offsetof(struct letter, text) + strlen(letter->text));
}

/* ==== the lock: yours ======================================================================================================= */

static void go_ahead(int64_t token); /* call it when you have the lock; what you do then shows the store this number */
static void wait_until_gone(char *path); /* then try_lock() is called; the judge counts how many are woken */

static bool wants; /* the lock, or has it already */

static void created(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK) {
        go_ahead(1);
    } else if (news->what == ZKSIM_ZK_NODE_EXISTS) {
        wait_until_gone("/lock/holder");
    }
}

/* A user wants something, the connection is back, or a znode is gone for which you waited. */
static void try_lock(void)
{
    if (wants) {
        zksim_zk_create("/lock/holder", NULL, 0, ZKSIM_ZK_EPHEMERAL, created);
    }
}

static void lock(void)
{
    wants = true;
    try_lock();
}

static void unlock(void)
{
    wants = false;
    zksim_zk_delete("/lock/holder", -1, NULL);
}

/* ---- at the store ---- */

/* May somebody with this token read and write? */
static bool is_allowed(int64_t token)
{
    return true;
}

/* ==== the store: nothing to do here ========================================================================================= */

static struct letter stored;

static void serve(int worker, int message, const struct letter *letter)
{
    if (letter->token != 0 && !is_allowed(letter->token)) {
        const struct letter refusal = {.number = letter->number};
        tell(worker, REFUSED, &refusal);
        return;
    }
    if (message == WRITE) {
        strcpy(stored.text, letter->text);
    }
    stored.number = letter->number;
    tell(worker, message == WRITE ? WRITTEN : TEXT, &stored);
}

/* ==== the worker: nothing to do here ======================================================================================== */

static bool is_ready;  /* it has found ZooKeeper */
static uint64_t asked; /* the user's request; 0: none */
static int operation;
static char addition[32];
static struct letter work; /* what was sent to the store */
static bool has_written;   /* or perhaps it has */

static void tell_store(int message)
{
    work.number++;
    tell(zksim_node(STORE, 0), message, &work);
    zksim_arm(PATIENCE, PATIENCE_MS);
}

static void go_ahead(int64_t token)
{
    zksim_become(WORKING);
    work = (struct letter){.token = token, .number = work.number};
    has_written = false;
    tell_store(READ);
}

static void answer(enum zksim_result result, const char *value)
{
    zksim_disarm(PATIENCE);
    zksim_answer(asked, result, value);
    asked = 0;
    work.number++; /* so a late reply is not taken for one to the next request */
    if (operation == APPEND) {
        zksim_become(IDLE);
        unlock();
    }
}

static void request(uint64_t request, int new_operation, char **arguments)
{
    if (!is_ready) {
        zksim_answer(request, ZKSIM_FAILED, NULL);
        return;
    }
    asked = request;
    operation = new_operation;
    if (operation == APPEND) {
        strncpy(addition, arguments[1], sizeof addition - 1);
        lock();
    } else {
        work = (struct letter){.number = work.number};
        tell_store(READ);
    }
}

/* Nothing was written yet: all begins again. */
static void begin_again(void)
{
    if (operation == GET) {
        tell_store(READ);
        return;
    }
    work.number++; /* so a late reply is not taken for one in the next turn */
    zksim_become(IDLE);
    unlock();
    lock();
}

static void take_reply(int message, const struct letter *letter)
{
    if (asked == 0 || letter->number != work.number) {
        return;
    }
    if (message == REFUSED) {
        begin_again();
    } else if (message == WRITTEN) {
        answer(ZKSIM_OK, NULL);
    } else if (operation == GET) {
        answer(ZKSIM_OK, letter->text);
    } else {
        strcpy(work.text, letter->text);
        strncat(work.text, addition, sizeof work.text - strlen(work.text) - 1);
        has_written = true;
        tell_store(WRITE);
    }
}

/* The store does not answer. */
static void timer(int timer)
{
    if (has_written && operation == APPEND) {
        answer(ZKSIM_MAYBE, NULL);
    } else {
        begin_again();
    }
}

/* ---- its connection to ZooKeeper ---- */

static int64_t watched; /* when the znode was created whose end we wait for */

static void woken(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_DELETED) {
        zksim_observe(WOKEN, watched);
    }
    try_lock();
}

static void watching(const struct zksim_zk *news)
{
    watched = news->created;
    if (news->what == ZKSIM_ZK_NO_NODE) {
        try_lock();
    }
}

static void wait_until_gone(char *path)
{
    zksim_zk_exists(path, watching, woken);
}

static void create_parent(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_CONNECTED || news->what == ZKSIM_ZK_LOST) {
        zksim_zk_create("/lock", NULL, 0, 0, create_parent);
    }
}

static void session(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_CONNECTED && !is_ready) {
        create_parent(news);
        is_ready = true;
    } else if (news->what == ZKSIM_ZK_CONNECTED) {
        try_lock(); /* answers may be lost */
    } else if (news->what == ZKSIM_ZK_EXPIRED) {
        zksim_zk_open(session);
    }
}

/* ==== both ================================================================================================================== */

static void start(void)
{
    if (zksim_role(zksim_self()) == WORKER) {
        zksim_zk_open(session);
    }
}

static void message(int from, int message, const void *data, size_t size)
{
    if (message == READ || message == WRITE) {
        serve(from, message, data);
    } else {
        take_reply(message, data);
    }
}

/* Diagrams show the data of these messages as this type. */
ZKSIM_PAYLOAD(struct letter, READ, TEXT, WRITE, WRITTEN, REFUSED);

ZKSIM_PROTOCOL(.roles = "worker store", .messages = "read text write written refused", .timers = "patience",
               .operations = "append get", .states = "idle working", .observations = "woken(turn)", .start = start,
               .message = message, .timer = timer, .request = request);
