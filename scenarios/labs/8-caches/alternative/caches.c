/* Lab 8, solved in another way: the members never talk to one another.
 *
 * One znode has all values and counts its changes.  Each member watches it and keeps a copy, which may be a little old.  A client says
 * which change it has seen last, and a member with an older copy asks ZooKeeper first.  That is sequential, but not linearizable. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zksim.h>

enum { MEMBER, CLIENT };
enum { PUT, GET, ANSWER, STOP, STOPPED, GO };
enum { AGAIN, PATIENCE };
enum { WRITES };
enum { FOLLOWER, LEADER };

#define KEYS 26
#define WAITING_MAX 64
#define PATIENCE_MS 400
#define PAUSE_MS 10

struct letter {
    int number, ok, key, value;
    int seen; /* the latest change that the client knows; -1: it has just started, and may have known any */
};

struct wish {
    int client;
    struct letter letter;
};

struct wishes {
    struct wish all[WAITING_MAX];
    int count;
};

/* ==== the members =========================================================================================================== */

static struct table {
    int change;
    int values[KEYS];
} table, proposal;
static bool is_current; /* The watch is set. */
static bool is_leader;

static void answer(const struct wish *wish, bool ok)
{
    const struct letter letter = {
        .number = wish->letter.number, .ok = ok, .value = table.values[wish->letter.key], .seen = table.change};
    zksim_send(wish->client, ANSWER, &letter, sizeof letter);
}

static void answer_all(struct wishes *wishes)
{
    for (int i = 0; i < wishes->count; i++) {
        answer(&wishes->all[i], true);
    }
    wishes->count = 0;
}

static bool add(struct wishes *wishes, const struct wish *wish)
{
    if (wishes->count == WAITING_MAX) {
        return false;
    }
    wishes->all[wishes->count++] = *wish;
    return true;
}

static bool learn(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK) {
        memcpy(&table, news->data, sizeof table);
    }
    return news->what == ZKSIM_ZK_OK;
}

static void watched(const struct zksim_zk *news)
{
    is_current = learn(news);
}

static void watch(const struct zksim_zk *news)
{
    zksim_zk_get("/table", watched, watch);
}

/* ---- gets that need ZooKeeper share one request ---- */

static struct wishes gets_queued, gets_sent;

static void fetch(void);

static void fetched(const struct zksim_zk *news)
{
    if (learn(news)) {
        answer_all(&gets_sent);
    }
    gets_sent.count = 0;
    fetch();
}

static void fetch(void)
{
    if (gets_sent.count == 0 && gets_queued.count > 0) {
        gets_sent = gets_queued;
        gets_queued.count = 0;
        zksim_zk_sync("/table", NULL);
        zksim_zk_get("/table", fetched, NULL);
    }
}

static void take_get(const struct wish *wish)
{
    if (is_current && wish->letter.seen >= 0 && wish->letter.seen <= table.change) {
        answer(wish, true);
    } else if (add(&gets_queued, wish)) {
        fetch();
    }
}

/* ---- and so do puts ---- */

static struct wishes puts_queued, puts_sent;

static void store(void);

static void stored(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK) {
        table = proposal.change > table.change ? proposal : table;
        answer_all(&puts_sent);
    }
    puts_sent.count = 0;
    store();
}

/* The number of changes is the version of the znode, so ZooKeeper refuses a table that is made from an old one. */
static void store(void)
{
    if (puts_sent.count > 0 || puts_queued.count == 0) {
        return;
    }
    puts_sent = puts_queued;
    puts_queued.count = 0;
    proposal = table;
    proposal.change++;
    for (int i = 0; i < puts_sent.count; i++) {
        proposal.values[puts_sent.all[i].letter.key] = puts_sent.all[i].letter.value;
    }
    zksim_observe(WRITES, puts_sent.all[0].letter.key);
    zksim_zk_set("/table", &proposal, sizeof proposal, table.change, stored);
}

static void take_put(const struct wish *wish)
{
    if (is_leader && is_current && add(&puts_queued, wish)) {
        store();
    } else {
        answer(wish, false);
    }
}

/* ---- who leads ---- */

static void lead(bool leads)
{
    is_leader = leads;
    zksim_become(leads ? LEADER : FOLLOWER);
}

static void campaign(const struct zksim_zk *news);

static void decide(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_OK) {
        lead(news->is_mine);
    } else if (news->what == ZKSIM_ZK_NO_NODE) {
        campaign(news);
    }
}

static void campaign(const struct zksim_zk *news)
{
    zksim_zk_create("/writer", NULL, 0, ZKSIM_ZK_EPHEMERAL, NULL);
    zksim_zk_get("/writer", decide, campaign);
}

static void session(const struct zksim_zk *news)
{
    if (news->what == ZKSIM_ZK_CONNECTED) {
        zksim_zk_create("/table", &(struct table){0}, sizeof table, 0, NULL);
        watch(news);
        campaign(news);
        return;
    }
    is_current = false;
    puts_queued.count = 0;
    lead(false);
    if (news->what == ZKSIM_ZK_EXPIRED) {
        zksim_zk_open(session);
    }
}

/* ==== clients =============================================================================================================== */

static uint64_t asked; /* the user's request; 0: none */
static struct letter own = {.seen = -1};
static int wanted, member;
static bool is_refused;

static void ask(void)
{
    is_refused = false;
    zksim_send(zksim_node(MEMBER, member % zksim_count(MEMBER)), wanted, &own, sizeof own);
    zksim_arm(PATIENCE, PATIENCE_MS);
}

static void request(uint64_t request, int operation, char **arguments)
{
    asked = request;
    wanted = operation;
    own.number = (int)request;
    own.key = arguments[0][0] - 'a';
    own.value = operation == PUT ? atoi(arguments[1]) : 0;
    member = zksim_self();
    ask();
}

static void timer(int timer)
{
    member++;
    if (wanted == PUT && !is_refused) {
        zksim_answer(asked, ZKSIM_MAYBE, NULL);
        asked = 0;
    } else {
        ask();
    }
}

static void take_answer(const struct letter *letter)
{
    char text[16];
    if (asked == 0 || letter->number != own.number) {
        return;
    }
    if (!letter->ok) {
        is_refused = true;
        zksim_arm(PATIENCE, PAUSE_MS);
        return;
    }
    own.seen = letter->seen;
    snprintf(text, sizeof text, "%.0d", letter->value); /* nothing for 0 */
    zksim_disarm(PATIENCE);
    zksim_answer(asked, ZKSIM_OK, wanted == GET ? text : NULL);
    asked = 0;
}

/* ==== both ================================================================================================================== */

static void start(void)
{
    if (zksim_role(zksim_self()) == MEMBER) {
        zksim_zk_open(session);
    }
}

static void message(int from, int message, const void *data, size_t size)
{
    const struct wish wish = {from, *(const struct letter *)data};
    if (message == ANSWER) {
        take_answer(&wish.letter);
    } else if (message == GET) {
        take_get(&wish);
    } else {
        take_put(&wish);
    }
}

ZKSIM_PAYLOAD(struct letter, PUT, GET, ANSWER);

ZKSIM_PROTOCOL(.roles = "member client", .messages = "put get answer stop stopped go", .timers = "again patience",
               .operations = "put get", .observations = "writes(key)", .states = "follower leader", .start = start,
               .message = message, .timer = timer, .request = request);
