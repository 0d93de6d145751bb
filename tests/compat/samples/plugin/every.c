/* every.c -- Uses every name of zksim.h, API 2, and checks what each call gives.  A wrong result ends the node. */
#include <string.h>
#include <zksim.h>

ZKSIM_LIBRARY("gcc"); /* every compiler has it */

#define CHECK(condition) ((condition) ? (void)0 : zksim_broken("line %d: %s", __LINE__, #condition))

_Static_assert(ZKSIM_API >= 2 && ZKSIM_OK == 0 && ZKSIM_FAILED == 1 && ZKSIM_MAYBE == 2, "results");
_Static_assert(ZKSIM_ZK_OK == 0 && ZKSIM_ZK_LOST == -4 && ZKSIM_ZK_NO_NODE == -101 && ZKSIM_ZK_BAD_VERSION == -103 &&
                   ZKSIM_ZK_NODE_EXISTS == -110 && ZKSIM_ZK_NOT_EMPTY == -111 && ZKSIM_ZK_EXPIRED == -112,
               "errors");
_Static_assert(ZKSIM_ZK_CREATED == 1 && ZKSIM_ZK_DELETED == 2 && ZKSIM_ZK_CHANGED == 3 && ZKSIM_ZK_CHILDREN == 4 &&
                   ZKSIM_ZK_CONNECTED == 5 && ZKSIM_ZK_DISCONNECTED == 6,
               "events");
_Static_assert(ZKSIM_ZK_EPHEMERAL == 1 && ZKSIM_ZK_SEQUENTIAL == 2, "flags");
#ifndef ZKSIM_H
#error the guard of zksim.h has another name
#endif

enum { KEEPER, USER };
enum { HELLO, WRITE, READ, VALUE };
enum { SOON, NEVER };
enum { OP_WRITE, OP_READ };
enum { BEGAN, REREAD, GREETED, TIMED, TOURED, HOLDS, FREES };
enum { IDLE, READY };
enum { LOG };
enum { FORGETS, OWES };
enum { COPIES };

static char value[32];
static uint64_t asked, armed_at;
static int stores, debt, step, events;
static int64_t parent_created;

/* ---- ZooKeeper: each result is checked, then the next request is sent ---- */

static void watch(const struct zksim_zk *news)
{
    events |= 1 << news->what;
}

static zksim_zk_function tour;

static void tour(const struct zksim_zk *news)
{
    static const enum zksim_zk_what results[] = {
        ZKSIM_ZK_CONNECTED,   ZKSIM_ZK_NO_NODE, ZKSIM_ZK_OK, ZKSIM_ZK_NODE_EXISTS, ZKSIM_ZK_OK,
        ZKSIM_ZK_BAD_VERSION, ZKSIM_ZK_OK,      ZKSIM_ZK_OK, ZKSIM_ZK_OK,          ZKSIM_ZK_NOT_EMPTY,
        ZKSIM_ZK_OK,          ZKSIM_ZK_OK,      ZKSIM_ZK_OK, ZKSIM_ZK_OK};
    CHECK(news->what == results[step]);
    switch (step++) {
    case 0: zksim_zk_exists("/a", tour, watch); break;
    case 1: zksim_zk_create("/a", "one", 3, 0, tour); break;
    case 2: zksim_zk_create("/a", NULL, 0, 0, tour); break;
    case 3: zksim_zk_get("/a", tour, watch); break;
    case 4:
        CHECK(strcmp(news->data, "one") == 0 && news->size == 3 && news->version == 0 && !news->is_mine);
        parent_created = news->created;
        zksim_zk_set("/a", "two", 3, 7, tour);
        break;
    case 5: zksim_zk_set("/a", "two", 3, 0, tour); break;
    case 6:
        CHECK(news->version == 1);
        zksim_zk_children("/a", tour, watch);
        break;
    case 7: zksim_zk_create("/a/b", NULL, 0, ZKSIM_ZK_EPHEMERAL | ZKSIM_ZK_SEQUENTIAL, tour); break;
    case 8:
        CHECK(strcmp(news->path, "/a/b0000000000") == 0);
        zksim_zk_delete("/a", -1, tour);
        break;
    case 9: zksim_zk_children("/a", tour, NULL); break;
    case 10:
        CHECK(strcmp(news->children[0], "b0000000000") == 0 && news->children[1] == NULL);
        zksim_zk_get("/a/b0000000000", tour, watch);
        break;
    case 11:
        CHECK(news->is_mine && news->created > parent_created);
        zksim_zk_delete("/a/b0000000000", 0, tour);
        break;
    case 12: zksim_zk_sync("/a", tour); break;
    default:
        CHECK(events == (1 << ZKSIM_ZK_CREATED | 1 << ZKSIM_ZK_DELETED | 1 << ZKSIM_ZK_CHANGED | 1 << ZKSIM_ZK_CHILDREN));
        zksim_zk_close();
        zksim_observe(TOURED);
    }
}

static void session(const struct zksim_zk *news)
{
    if (step == 0) {
        tour(news);
    }
}

/* ---- a register on keeper-1; files and timers on keeper-2 ---- */

static void start(void)
{
    int self = zksim_self();
    CHECK(zksim_protocol.version == ZKSIM_API && sizeof(struct zksim_protocol) > 0);
    CHECK(zksim_count(KEEPER) == 2 && zksim_count(USER) == 2 && zksim_node(USER, 1) == 3 && zksim_role(2) == USER);
    CHECK(strcmp(zksim_name(2), "user-1") == 0 && zksim_find("user-2") == 3 && zksim_find("nobody") == -1);
    CHECK(zksim_setting(COPIES) == 5 && zksim_random(10) < 10 && zksim_now() > 0);
    zksim_log("node %d starts", self);
    zksim_observe(BEGAN, 7, 8);
    if (self == 2) {
        zksim_zk_open(session);
    }
    if (self != 1) {
        return;
    }
    debt = zksim_has_mistake(OWES);
    size_t size = 0;
    const void *log = zksim_read(LOG, &size);
    if (log == NULL) {
        zksim_replace(LOG, "ab", 2);
    } else {
        CHECK(size == 4 && memcmp(log, "abcd", 4) == 0);
        zksim_observe_values((const int64_t[7]){REREAD});
    }
    armed_at = zksim_monotonic();
    zksim_arm(SOON, 100);
    zksim_arm(NEVER, 50);
    zksim_disarm(NEVER);
    CHECK(zksim_is_armed(SOON) && !zksim_is_armed(NEVER));
}

static void stored(int file, bool ok)
{
    CHECK(file == LOG && ok);
    if (stores++ == 0) {
        zksim_append(LOG, "cd", 2);
        zksim_sync(LOG);
    }
}

static void timer(int which)
{
    CHECK(which == SOON && zksim_monotonic() >= armed_at + 99);
    zksim_become(READY);
    zksim_observe(HOLDS, 1);
    zksim_observe(TIMED);
    zksim_observe(FREES, 1);
    zksim_send_all(USER, HELLO, "hi", 2);
}

static void request(uint64_t id, int operation, char **arguments)
{
    const char *text = operation == OP_WRITE ? arguments[0] : "";
    asked = id;
    zksim_send(zksim_node(KEEPER, 0), operation == OP_WRITE ? WRITE : READ, text, strlen(text));
}

static void message(int from, int kind, const void *data, size_t size)
{
    CHECK(strlen(data) == size && size < sizeof value);
    if (kind == HELLO) {
        CHECK(from == 1 && strcmp(data, "hi") == 0);
        zksim_observe(GREETED);
    } else if (kind == VALUE) {
        const enum zksim_result result = ZKSIM_OK;
        zksim_answer(asked, result, size == 0 ? NULL : data);
    } else if (kind == READ) {
        zksim_send(from, VALUE, value, strlen(value));
    } else {
        if (!zksim_has_mistake(FORGETS) || value[0] == '\0') {
            strcpy(value, data);
        }
        zksim_send(from, VALUE, "", 0);
    }
}

static void invariant(void)
{
    if (zksim_visit(1) && debt != 0) {
        zksim_broken("the keeper owes %d", debt);
    }
}

ZKSIM_PROTOCOL(.roles = "keeper user", .messages = "hello write read value", .timers = "soon never",
               .operations = "write read",
               .observations = "began(term,choice) reread greeted timed toured holds(term) frees(term)",
               .states = "idle ready", .files = "log", .mistakes = "forgets owes", .settings = "copies=3",
               .start = start, .message = message, .timer = timer, .request = request, .stored = stored,
               .invariant = invariant);
