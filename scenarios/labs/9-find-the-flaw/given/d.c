/* Lab 9: find the flaw.  README.md says what to do.
 * Your number: 3
 *
 * A client never trusts one replica.  It polls all of them twice for each request, and goes on when more than half have voted.
 *
 *   poll     vote       the client learns
 *   query    state      which entry is the freshest
 *   store    durable    that its entry, or a fresher one, is on disk
 *
 * The entry that a write stores is fresher than all that it saw.  A read stores the freshest one again before it returns it. */
#include <string.h>
#include <zksim.h>

#define POLL_INTERVAL_MS 200
#define PENDING_LIMIT 256
#define WORD_LENGTH 31

enum { QUERY, STATE, STORE, DURABLE }; /* messages */
enum { REPLICA, CLIENT };              /* roles */
enum { WRITE, READ };                  /* operations */
enum { ENTRY };                        /* files */
enum { POLL };                         /* timers */

struct entry {
    int generation;
    int nonce; /* Two writers may choose the same generation, but hardly the same nonce. */
    char word[WORD_LENGTH + 1];
};

struct envelope {
    int poll;
    struct entry entry;
};

struct replica {
    struct envelope current;
    struct {
        int node, poll;
    } pending[PENDING_LIMIT]; /* These clients wait for the disk, the oldest at `head`. */
    unsigned head, tail;
};

struct client {
    uint64_t request; /* 0 means that there is none. */
    int operation, topic;
    struct envelope proposal;
    struct entry freshest;
    uint64_t voters; /* This is a set of bits. */
};

static struct replica replica;
static struct client client;

/* The result is positive if the left entry is fresher. */
static int compare(const struct entry *left, const struct entry *right)
{
    int difference = left->generation - right->generation;
    return difference != 0 ? difference : left->nonce - right->nonce;
}

static void client_poll(void)
{
    zksim_send_all(REPLICA, client.topic, &client.proposal, sizeof(struct envelope));
    zksim_arm(POLL, POLL_INTERVAL_MS);
}

static void client_timeout(int name)
{
    client_poll();
}

static void client_advance(int topic)
{
    client.voters = 0;
    client.proposal.poll++;
    client.topic = topic;
    client_poll();
}

static void client_request(uint64_t request, int operation, char **operands)
{
    client.request = request;
    client.operation = operation;
    client.freshest = (struct entry){0};
    if (operation != READ) {
        strncpy(client.proposal.entry.word, operands[0], WORD_LENGTH);
    }
    client_advance(QUERY);
}

/* The result says whether the poll is decided. */
static bool client_count(int voter)
{
    client.voters |= 1ULL << voter;
    int votes = __builtin_popcountll(client.voters);
    return votes > zksim_count(REPLICA) - votes;
}

static void client_state(int voter, const struct entry *entry)
{
    if (compare(entry, &client.freshest) > 0) {
        client.freshest = *entry;
    }
    if (client_count(voter)) {
        if (client.operation == READ) {
            client.proposal.entry = client.freshest;
        } else {
            client.proposal.entry.nonce = (int)zksim_random(1 << 30);
            client.proposal.entry.generation = 1 + client.freshest.generation;
        }
        client_advance(STORE);
    }
}

static void client_durable(int voter)
{
    if (client_count(voter)) {
        const char *word = client.freshest.generation > 0 ? client.freshest.word : NULL;
        zksim_disarm(POLL);
        zksim_answer(client.request, ZKSIM_OK, client.operation == READ ? word : NULL);
        client.request = 0;
    }
}

static void replica_query(int node, int poll)
{
    const struct envelope vote = {poll, replica.current.entry};
    zksim_send(node, STATE, &vote, sizeof vote);
}

static void replica_store(int node, const struct envelope *proposal)
{
    if (compare(&proposal->entry, &replica.current.entry) > 0) {
        replica.current = *proposal;
    }
    zksim_replace(ENTRY, &replica.current, sizeof(struct envelope));
    replica.pending[replica.tail % PENDING_LIMIT].node = node;
    replica.pending[replica.tail % PENDING_LIMIT].poll = proposal->poll;
    replica.tail++;
}

static void replica_saved(int name, bool worked)
{
    if (worked) {
        const struct envelope vote = {.poll = replica.pending[replica.head % PENDING_LIMIT].poll};
        zksim_send(replica.pending[replica.head % PENDING_LIMIT].node, DURABLE, &vote, sizeof vote);
    }
    replica.head++;
}

static void replica_load(void)
{
    size_t count;
    const struct envelope *old = zksim_read(ENTRY, &count);
    if (old != NULL) {
        strcpy(replica.current.entry.word, old->entry.word);
    }
}

static void dispatch(int node, int topic, const void *body, size_t count)
{
    const struct envelope *envelope = body;
    bool is_awaited = client.request != 0 && envelope->poll == client.proposal.poll;
    if (topic == STATE && is_awaited) {
        client_state(node, &envelope->entry);
    } else if (topic == DURABLE && is_awaited) {
        client_durable(node);
    } else if (topic == QUERY) {
        replica_query(node, envelope->poll);
    } else if (topic == STORE) {
        replica_store(node, envelope);
    }
}

ZKSIM_PROTOCOL(.messages = "query state store durable", .roles = "replica client", .operations = "write read",
               .files = "value", .timers = "again", .request = client_request, .timer = client_timeout,
               .start = replica_load, .stored = replica_saved, .message = dispatch);

ZKSIM_PAYLOAD(struct envelope, STATE, DURABLE, QUERY, STORE);
