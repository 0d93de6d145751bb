/* asks-zookeeper.c -- Nodes that use every call to ZooKeeper: they take turns at leading, and count each turn in a znode of its own. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zksim.h>

enum { LEADS, LEFT, TURNS };
enum { FOLLOWER, LEADER };
enum { RESIGN };

static char name[64]; /* of its znode in the line; empty: it has none */
static int64_t number;
static int turns;

static void look(const struct zksim_zk *news);

/* ---- a turn ---- */

static void noted(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK && news->version >= 0) {
        zksim_observe(TURNS, ++turns, news->version);
    }
}

static void read_count(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK) {
        char text[32];
        assert(news->size == strlen(news->data));
        int size = snprintf(text, sizeof text, "%d", atoi(news->data) + 1);
        zksim_zk_set("/count", text, (size_t)size, news->version, noted);
    }
}

static void lead(void)
{
    zksim_become(LEADER);
    zksim_observe(LEADS, number);
    zksim_zk_sync("/count", NULL);
    zksim_zk_get("/count", read_count, NULL);
    zksim_arm(RESIGN, 200 + zksim_random(500));
}

static void leave(void)
{
    if (zksim_is_armed(RESIGN)) {
        zksim_observe(LEFT, number);
    }
    zksim_disarm(RESIGN);
    zksim_become(FOLLOWER);
    name[0] = '\0';
}

/* ---- the line ---- */

static void line_up(void)
{
    zksim_zk_children("/line", look, NULL);
}

static void changed(const struct zksim_zk *news)
{
    assert(news->what == ZKSIM_ZK_DELETED || news->what == ZKSIM_ZK_CHANGED);
    line_up();
}

static void looked_before(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_NO_NODE) {
        line_up();
    }
}

/* Whoever is first leads, the others watch the one before them. */
static void look(const struct zksim_zk *news)
{
    const char *before = NULL;
    if (news->what != ZKSIM_ZK_OK || name[0] == '\0' || zksim_is_armed(RESIGN)) {
        return;
    }
    for (const char *const *child = news->children; *child != NULL; child++) {
        assert(child[1] == NULL || strcmp(child[0], child[1]) < 0);
        if (strcmp(*child, name + strlen("/line/")) < 0) {
            before = *child;
        }
    }
    if (before == NULL) {
        lead();
    } else {
        char path[64];
        snprintf(path, sizeof path, "/line/%s", before);
        zksim_zk_exists(path, looked_before, changed);
    }
}

static void lined_up(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK) {
        strcpy(name, news->path);
        number = news->created;
        line_up();
    }
}

static void join(void)
{
    zksim_zk_create("/count", "0", 1, 0, NULL);
    zksim_zk_create("/line", NULL, 0, 0, NULL);
    zksim_zk_create("/line/n-", zksim_name(zksim_self()), 3, ZKSIM_ZK_EPHEMERAL | ZKSIM_ZK_SEQUENTIAL, lined_up);
}

static void session(const struct zksim_zk *news)
{
    assert(news->path == NULL);
    if (news->what == ZKSIM_ZK_CONNECTED && name[0] == '\0') {
        join();
    } else if (news->what == ZKSIM_ZK_DISCONNECTED) {
        leave(); /* perhaps another one leads already */
        zksim_zk_close();
        zksim_zk_open(session);
    } else if (news->what == ZKSIM_ZK_EXPIRED) {
        leave();
        zksim_zk_open(session);
    }
}

static void start(void)
{
    zksim_zk_open(session);
}

static void rejoin(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK) {
        join();
    }
}

static void timer(int timer)
{
    char old[64];
    strcpy(old, name);
    zksim_observe(LEFT, number);
    leave();
    zksim_zk_delete(old, -1, rejoin);
    (void)timer;
}

static void request(uint64_t request, int operation, char **arguments)
{
    zksim_answer(request, ZKSIM_OK, arguments[0]);
    (void)operation;
}

ZKSIM_PROTOCOL(.roles = "member", .timers = "resign", .operations = "note", .states = "follower leader",
               .observations = "leads(number) left(number) turns(own,all)", .start = start, .timer = timer,
               .request = request);
