/* Lab 5, solved in another way: a worker sends one request at a time, and remembers its znode, whose name is random. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zksim.h>

enum { WORKER, STORE };
enum { READ, TEXT, WRITE, WRITTEN, REFUSED };
enum { PATIENCE, AGAIN };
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

static void try_lock(void);

static bool wants, has;
static char label[24]; /* how the name of its znode begins */
static char mine[64];  /* the path of that znode; empty: it knows of none */
static bool is_unsure; /* whether its last create was done */
static bool is_spent;  /* the znode belongs to a turn that is over */
static bool is_busy;   /* a request is under way */
static bool has_news;  /* which came meanwhile */

static const char *number_of(const char *name)
{
    return strchr(name, '_') + 1;
}

/* After a failure, the next connection or the timer goes on. */
static void go_on(bool can)
{
    is_busy = false;
    if (can || has_news) {
        try_lock();
    }
}

static void created(const struct zksim_zk *news)
{
    is_unsure = news->what != ZKSIM_ZK_OK;
    if (!is_unsure) {
        snprintf(mine, sizeof mine, "%s", news->path);
    }
    go_on(!is_unsure);
}

static void searched(const struct zksim_zk *news)
{
    for (int i = 0; news->what == ZKSIM_ZK_OK && news->children[i] != NULL; i++) {
        if (strncmp(news->children[i], label, strlen(label)) == 0) {
            snprintf(mine, sizeof mine, "/lock/%s", news->children[i]);
        }
    }
    is_unsure = news->what != ZKSIM_ZK_OK;
    go_on(!is_unsure);
}

static void deleted(const struct zksim_zk *news)
{
    bool is_gone = news->what == ZKSIM_ZK_OK || news->what == ZKSIM_ZK_NO_NODE;
    if (is_gone) {
        mine[0] = 0;
    }
    go_on(is_gone);
}

static void confirmed(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK && !is_spent) {
        has = true;
        go_ahead(news->created);
    }
    go_on(news->what == ZKSIM_ZK_OK || news->what == ZKSIM_ZK_NO_NODE);
}

static void listed(const struct zksim_zk *news)
{
    const char *before = NULL;
    bool is_listed = false;
    if (news->what != ZKSIM_ZK_OK) {
        go_on(false);
        return;
    }
    for (int i = 0; news->children[i] != NULL; i++) {
        const char *name = news->children[i];
        int order = strcmp(number_of(name), number_of(mine));
        is_listed |= order == 0;
        if (order < 0 && (before == NULL || strcmp(number_of(name), number_of(before)) > 0)) {
            before = name;
        }
    }
    if (!is_listed) { /* its session has ended */
        mine[0] = 0;
        go_on(true);
    } else if (before == NULL) {
        zksim_zk_exists(mine, confirmed, NULL);
    } else {
        char path[64];
        snprintf(path, sizeof path, "/lock/%s", before);
        wait_until_gone(path);
        go_on(false);
    }
}

static void try_lock(void)
{
    char path[64];
    has_news = is_busy;
    if (is_busy) {
        return;
    }
    is_busy = true;
    zksim_arm(AGAIN, 500);
    if (is_unsure) {
        zksim_zk_sync("/lock", NULL);
        zksim_zk_children("/lock", searched, NULL);
    } else if (mine[0] != 0 && is_spent) {
        zksim_zk_delete(mine, -1, deleted);
    } else if (mine[0] == 0 && wants) {
        is_spent = false;
        snprintf(label, sizeof label, "%08x_", (unsigned)zksim_random(1U << 31));
        snprintf(path, sizeof path, "/lock/%s", label);
        zksim_zk_create(path, NULL, 0, ZKSIM_ZK_EPHEMERAL | ZKSIM_ZK_SEQUENTIAL, created);
    } else if (wants && !has) {
        zksim_zk_children("/lock", listed, NULL);
    } else {
        is_busy = false;
        zksim_disarm(AGAIN);
    }
}

static void lock(void)
{
    wants = true;
    try_lock();
}

static void unlock(void)
{
    wants = has = false;
    is_spent = true;
    try_lock();
}

/* ---- at the store ---- */

/* May somebody with this token read and write? */
static bool is_allowed(int64_t token)
{
    static int64_t highest;
    if (token < highest) {
        return false;
    }
    highest = token;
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
    if (timer == AGAIN) {
        try_lock();
    } else if (has_written && operation == APPEND) {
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

ZKSIM_PROTOCOL(.roles = "worker store", .messages = "read text write written refused", .timers = "patience again",
               .operations = "append get", .states = "idle working", .observations = "woken(turn)", .start = start,
               .message = message, .timer = timer, .request = request);
