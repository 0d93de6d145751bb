/* Lab 5, solved: a queue of znodes, of which each waits for the one before; and a store that refuses whoever is no longer first.
 * It does not survive a restart of a worker, which could take a late reply from the store for one to its new question. */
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

/* ==== the lock ============================================================================================================== */

static bool wants;                       /* the lock, or has it already */
static bool has;                         /* the lock, as far as it knows */
static void go_ahead(int64_t token);     /* call it when you have the lock */
static void wait_until_gone(char *path); /* then try_lock() is called; the judge counts how many are woken */

static void try_lock(void);

/* The ten digits behind the name of a sequential znode. */
static int64_t place(const char *name)
{
    return atoll(name + strlen(name) - 10);
}

static void created(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK) {
        try_lock();
    }
}

/* The last znode that it has deleted.  A list that was asked for before that may still have it. */
static int64_t given_back = -1;

/* Perhaps an earlier request was done although its answer is lost.  So what counts is what is there. */
static void look_at(const struct zksim_zk *news)
{
    char path[128];
    const char *mine = NULL;
    const char *before = NULL;
    for (int i = 0; news->what == ZKSIM_ZK_OK && news->children[i] != NULL; i++) {
        const char *name = news->children[i];
        bool is_mine = strncmp(name, zksim_name(zksim_self()), strlen(zksim_name(zksim_self()))) == 0;
        if (is_mine && (!wants || place(name) <= given_back)) {
            given_back = place(name) > given_back ? place(name) : given_back;
            snprintf(path, sizeof path, "/lock/%s", name);
            zksim_zk_delete(path, -1, NULL);
        } else if (is_mine && (mine == NULL || place(name) < place(mine))) {
            mine = name;
        }
    }
    if (news->what != ZKSIM_ZK_OK || !wants || has) {
        return;
    }
    if (mine == NULL) {
        snprintf(path, sizeof path, "/lock/%s-", zksim_name(zksim_self()));
        zksim_zk_create(path, NULL, 0, ZKSIM_ZK_EPHEMERAL | ZKSIM_ZK_SEQUENTIAL, created);
        return;
    }
    for (int i = 0; news->children[i] != NULL; i++) {
        const char *name = news->children[i];
        if (place(name) < place(mine) && (before == NULL || place(name) > place(before))) {
            before = name;
        }
    }
    if (before == NULL) {
        has = true;
        go_ahead(place(mine) + 1);
    } else {
        snprintf(path, sizeof path, "/lock/%s", before);
        wait_until_gone(path);
    }
}

/* A user wants something, the connection is back, or a znode is gone. */
static void try_lock(void)
{
    zksim_zk_children("/lock", look_at, NULL);
}

static void lock(void)
{
    wants = true;
    try_lock();
}

static void unlock(void)
{
    wants = has = false;
    try_lock();
}

/* ---- at the store ---- */

static int64_t latest; /* the highest token that was ever shown */

/* May somebody with this token read and write? */
static bool is_allowed(int64_t token)
{
    latest = token > latest ? token : latest;
    return token == latest;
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

ZKSIM_PAYLOAD(struct letter, READ, TEXT, WRITE, WRITTEN, REFUSED);

ZKSIM_PROTOCOL(.roles = "worker store", .messages = "read text write written refused", .timers = "patience",
               .operations = "append get", .states = "idle working", .observations = "woken(turn)", .start = start,
               .message = message, .timer = timer, .request = request);
