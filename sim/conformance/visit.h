/* visit.h -- A server by itself, with a disk and a clock of its own, and a visitor who has it all to himself.
 *
 * The visitor does what real clients, operators and other releases do and simulated ones never would, and knows from ZooKeeper's documented
 * behaviour what has to come of it.  Nothing happens unless he makes it: tasks and the disk finish at once, and time passes only while he waits.
 * The server's state is checked after every step.
 *
 * Memory: all octets that are handed out live as long as the visit.
 */
#ifndef SIM_CONFORMANCE_VISIT_H
#define SIM_CONFORMANCE_VISIT_H

#include <glib.h>

#include "protocol/base/random.h"
#include "protocol/node.h"
#include "protocol/server/server.h"
#include "protocol/wire/jute.h"
#include "sim/record/custom.h"

/* Of one custom: the first case in which it was not kept, or else the last one. */
struct finding {
    int64_t count; /* of cases */
    int64_t which, expected, seen;
};

/* The visitor's end of a connection. */
struct wire_end {
    bool is_open;
    GByteArray *unread;
};

struct visit_file {
    struct file_name name;
    GByteArray *octets;
    bool is_synced; /* since its last append, by the server that runs now */
};

struct visit {
    struct random *random;
    struct finding *findings; /* by custom */
    struct outputs *outputs;
    struct server_config config; /* of the next start */
    struct arena *region;
    struct node *node; /* NULL: it does not run */
    enum exit_reason exit;
    instant_ns now;
    duration_ns disk_time; /* that passes with each completion */
    GArray *files;         /* struct visit_file, ascending */
    GArray *completions;   /* uint64_t: operations of the disk that are under way */
    GArray *ends;          /* struct wire_end, by conn_id */
    GArray *observations;  /* struct observation, since the start */
    GPtrArray *kept;
};

/* With the settings of a standalone server of either release, which answers all four-letter words.  It does not run yet. */
struct visit *visit_new(struct random *random, struct outputs *outputs, struct finding *findings);
void visit_free(struct visit *visit);

/* ---- the server ---- */

/* Before the start: it is the first of so many voters, and the others never answer. */
void visit_make_ensemble(struct visit *visit, uint32_t voters);
/* From its disk, after a kill if it runs.  Returns why it refuses; EXIT_NONE: it runs. */
enum exit_reason visit_try_start(struct visit *visit);
/* It has to run then; the only voter of an ensemble is given the time to elect itself. */
void visit_start(struct visit *visit);
void visit_wait(struct visit *visit, duration_ns time);
int64_t visit_wall_ms(const struct visit *visit);
/* How often it observed that since the start; `last` may be NULL. */
int64_t visit_observed(const struct visit *visit, enum observation_type type, struct observation *last);

/* ---- connections ---- */

conn_id visit_dial(struct visit *visit, enum channel channel, const struct remote_address *from, struct bytes id);
/* Sometimes in two pieces. */
void visit_send(struct visit *visit, conn_id conn, struct bytes octets);
void visit_send_frame(struct visit *visit, conn_id conn, struct bytes content);
/* Null: no whole one has come. */
struct bytes visit_take_frame(struct visit *visit, conn_id conn);
bool visit_is_open(const struct visit *visit, conn_id conn);
void visit_hang_up(struct visit *visit, conn_id conn);
/* The answer to a four-letter word, as a string. */
const char *visit_say(struct visit *visit, struct bytes word);
/* The number behind a label in such an answer; INT64_MIN: there is none. */
int64_t visit_figure(const char *text, const char *label);

/* ---- the disk (visit_disk.c) ---- */

static inline struct visit_file *visit_file_at(const struct visit *visit, guint index)
{
    return &g_array_index(visit->files, struct visit_file, index);
}

/* Made if it is not there. */
GByteArray *visit_file(struct visit *visit, struct file_name name);
void visit_save(struct visit *visit, struct file_name name, struct bytes octets);
void visit_delete(struct visit *visit, struct file_name name);
/* The files of a kind stand together: how many there are, and the index of the first. */
guint visit_count_files(const struct visit *visit, enum file_kind kind, guint *first);
struct disk_image visit_image(struct visit *visit);
/* The last two logs are durable: only these can have appends that are not. */
bool visit_logs_are_synced(const struct visit *visit);
/* Does what an output asks of the disk. */
void visit_disk_perform(struct visit *visit, const struct output *output);

/* ---- the visitor's notes (visit_notes.c) ---- */

/* `which` tells the cases of a custom apart: a row of the errand's table, or what was drawn.  True if it was kept. */
bool visit_expect(struct visit *visit, enum custom custom, int64_t which, int64_t expected, int64_t seen);
bool visit_expect_text(struct visit *visit, enum custom custom, int64_t which, struct bytes expected,
                       struct bytes seen);

uint32_t visit_draw(struct visit *visit, size_t bound);
bool visit_tosses(struct visit *visit);
#define VISIT_PICK(visit, array) ((array)[visit_draw(visit, ARRAY_LENGTH(array))])

/* Zeros. */
void *visit_room(struct visit *visit, size_t size);
/* With a zero octet behind the copy. */
struct bytes visit_keep(struct visit *visit, struct bytes octets);
struct bytes visit_text(struct visit *visit, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Frees the text and returns a copy. */
struct bytes visit_keep_text(struct visit *visit, GString *text);
struct jute_writer visit_writer(struct visit *visit, size_t capacity);

#endif
