/* network.h -- What libraft sends, receives and knows of the time: its half of struct raft_io that is not about disks. */
#include <assert.h>

#include "disk.h"

#if !IS_LIBRAFT_22
#define RAFT_APPEND_ENTRIES RAFT_IO_APPEND_ENTRIES
#define RAFT_APPEND_ENTRIES_RESULT RAFT_IO_APPEND_ENTRIES_RESULT
#define RAFT_REQUEST_VOTE RAFT_IO_REQUEST_VOTE
#define RAFT_REQUEST_VOTE_RESULT RAFT_IO_REQUEST_VOTE_RESULT
#define RAFT_INSTALL_SNAPSHOT RAFT_IO_INSTALL_SNAPSHOT
#define RAFT_TIMEOUT_NOW RAFT_IO_TIMEOUT_NOW
#endif

enum { TICK, RETRY };

/* ---- the network ---- */

/* What the library waits for once its vote is kept: a letter that leaves, or a snapshot. */
struct letter {
    struct letter *next;
    int to, type;
    struct octets text;
    struct raft_io_send *send;
    struct raft_io_snapshot_get *get;
    raft_io_snapshot_get_cb got;
    struct snapshot snapshot;
};
static struct letter *letters;

static void push_letter(struct letter letter)
{
    struct letter **last = &letters;
    while (*last != NULL) {
        last = &(*last)->next;
    }
    *last = malloc(sizeof letter);
    **last = letter;
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request, raft_io_snapshot_get_cb done)
{
    push_letter((struct letter){.get = request, .got = done, .snapshot = latest});
    return 0;
}

static void deliver_letters(void)
{
    while (letters != NULL && has_log && is_vote_kept && !is_keeping_vote) {
        struct letter letter = *letters;
        free(letters);
        letters = letter.next;
        if (letter.get != NULL) {
            bool is_there = letter.snapshot.index != 0;
            letter.got(letter.get, is_there ? take_snapshot(&letter.snapshot) : NULL, is_there ? 0 : RAFT_NOTFOUND);
            continue;
        }
        zksim_send(letter.to, letter.type, letter.text.data, letter.text.size);
        free(letter.text.data);
        if (letter.send != NULL && letter.send->cb != NULL) {
            letter.send->cb(letter.send, 0);
        }
    }
}

#define FIELDS 6
#define ADD(text, ...) add(text, (const int[FIELDS]){__VA_ARGS__}, sizeof(int[FIELDS]))

static int io_send(struct raft_io *io, struct raft_io_send *request, const struct raft_message *message,
                   raft_io_send_cb done)
{
    struct octets text = {0};
    assert(message->server_id != 0); /* the library's own struct raft_io would read the address, which is NULL */
    if (message->type == RAFT_APPEND_ENTRIES) {
        const struct raft_append_entries *of = &message->append_entries;
        ADD(&text, of->term, of->prev_log_index, of->prev_log_term, of->leader_commit);
        add_entries(&text, of->entries, of->n_entries);
    } else if (message->type == RAFT_APPEND_ENTRIES_RESULT) {
        const struct raft_append_entries_result *of = &message->append_entries_result;
        ADD(&text, of->term, of->rejected, of->last_log_index);
    } else if (message->type == RAFT_REQUEST_VOTE) {
        const struct raft_request_vote *of = &message->request_vote;
        ADD(&text, of->term, of->candidate_id, of->last_log_index, of->last_log_term, of->disrupt_leader, of->pre_vote);
    } else if (message->type == RAFT_REQUEST_VOTE_RESULT) {
        const struct raft_request_vote_result *of = &message->request_vote_result;
        ADD(&text, of->term, of->vote_granted, of->pre_vote);
    } else if (message->type == RAFT_INSTALL_SNAPSHOT) {
        const struct raft_install_snapshot *of = &message->install_snapshot;
        struct snapshot kept = keep_snapshot(of->last_index, of->last_term, of->conf_index, &of->conf, &of->data);
        ADD(&text, of->term);
        add(&text, &kept, sizeof kept);
    } else {
        const struct raft_timeout_now *of = &message->timeout_now;
        ADD(&text, of->term, of->last_log_index, of->last_log_term);
    }
    request->cb = done;
    push_letter((struct letter){.to = message->server_id - 1, .type = message->type, .text = text, .send = request});
    return 0;
}

static struct raft_io *started;
static raft_io_recv_cb receive;
static raft_io_tick_cb tick;
static unsigned tick_ms;

static void take_message(int from, int type, const void *data, size_t size)
{
    const int *field = data;
    struct octets rest = {(uint8_t *)data + sizeof(int[FIELDS]), size - sizeof(int[FIELDS])};
    /* The fields are filled from the term on: in 0.22 a version comes first, and 0 means a message without the later additions. */
    struct raft_message message = {.type = type, .server_id = from + 1, .server_address = zksim_name(from)};
    if (type == RAFT_APPEND_ENTRIES) {
        size_t count;
        struct raft_entry *taken = take_entries(rest, &count);
        message.append_entries =
            (struct raft_append_entries){.term = field[0], field[1], field[2], field[3], taken, count};
    } else if (type == RAFT_APPEND_ENTRIES_RESULT) {
        message.append_entries_result = (struct raft_append_entries_result){.term = field[0], field[1], field[2]};
    } else if (type == RAFT_REQUEST_VOTE) {
        message.request_vote =
            (struct raft_request_vote){.term = field[0], field[1], field[2], field[3], field[4], field[5]};
    } else if (type == RAFT_REQUEST_VOTE_RESULT) {
        message.request_vote_result = (struct raft_request_vote_result){.term = field[0], field[1], field[2]};
    } else if (type == RAFT_INSTALL_SNAPSHOT) {
        const struct snapshot *kept = (const struct snapshot *)rest.data;
        message.install_snapshot = (struct raft_install_snapshot){.term = field[0],
                                                                  kept->index,
                                                                  kept->term,
                                                                  take_members(kept->members),
                                                                  kept->members_index,
                                                                  take_value(kept)};
    } else {
        message.timeout_now = (struct raft_timeout_now){.term = field[0], field[1], field[2]};
    }
    receive(started, &message);
}

/* ---- time and chance ---- */

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
    return 0;
}

static int io_start(struct raft_io *io, unsigned milliseconds, raft_io_tick_cb on_tick, raft_io_recv_cb on_message)
{
    started = io;
    tick_ms = milliseconds;
    tick = on_tick;
    receive = on_message;
    zksim_arm(TICK, tick_ms);
    return 0;
}

/* Explorations have no clock: there, time passes with the ticks. */
static raft_time ticked_until;

static raft_time io_time(struct raft_io *io)
{
    raft_time now = zksim_monotonic();
    return now > ticked_until ? now : ticked_until;
}

static int io_random(struct raft_io *io, int least, int end)
{
    return least + (int)zksim_random(end - least);
}
