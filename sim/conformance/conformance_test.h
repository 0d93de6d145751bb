/* conformance_test.h -- A server by itself, with a disk and a clock of its own, and a visitor who has it all to himself.
 *
 * The visitor does what real clients, operators and other releases do and simulated ones never would, and knows from ZooKeeper's documented
 * behaviour what has to come of it.  Nothing happens unless he makes it: tasks and the disk finish at once, and time passes only while he waits.
 * The server's state is checked after every step.
 *
 * Memory: all octets that are handed out live as long as the visit.
 */
#ifndef SIM_CONFORMANCE_CONFORMANCE_TEST_H
#define SIM_CONFORMANCE_CONFORMANCE_TEST_H

#include <glib.h>

#include "protocol/base/random.h"
#include "protocol/node.h"
#include "protocol/server/server.h"
#include "protocol/wire/jute.h"
#include "sim/record/assertion.h"

/* Of one custom: the first case in which it was not kept, or else the last one. */
struct assertion_result {
    int64_t count; /* of cases */
    int64_t which, expected, seen;
};

/* The visitor's end of a connection. */
struct wire_end {
    bool is_open;
    GByteArray *unread;
};

struct test_file {
    struct file_name name;
    GByteArray *octets;
    bool is_synced; /* since its last append, by the server that runs now */
};

struct conformance_test {
    struct random *random;
    struct assertion_result *results; /* by custom */
    struct outputs *outputs;
    struct server_config config; /* of the next start */
    struct arena *region;
    struct node *node; /* NULL: it does not run */
    enum exit_reason exit;
    instant_ns now;
    duration_ns disk_time; /* that passes with each completion */
    GArray *files;         /* struct test_file, ascending */
    GArray *completions;   /* uint64_t: operations of the disk that are under way */
    GArray *ends;          /* struct wire_end, by conn_id */
    GArray *observations;  /* struct observation, since the start */
    GPtrArray *kept;
};

/* With the settings of a standalone server of either release, which answers all four-letter words.  It does not run yet. */
struct conformance_test *test_new(struct random *random, struct outputs *outputs, struct assertion_result *results);
void test_free(struct conformance_test *test);

/* ---- the server ---- */

/* Before the start: it is the first of so many voters, and the others never answer. */
void test_make_ensemble(struct conformance_test *test, uint32_t voters);
/* From its disk, after a kill if it runs.  Returns why it refuses; EXIT_NONE: it runs. */
enum exit_reason test_try_start(struct conformance_test *test);
/* It has to run then; the only voter of an ensemble is given the time to elect itself. */
void test_start(struct conformance_test *test);
void test_wait(struct conformance_test *test, duration_ns time);
int64_t test_wall_ms(const struct conformance_test *test);
/* How often it observed that since the start; `last` may be NULL. */
int64_t test_observed(const struct conformance_test *test, enum observation_type type, struct observation *last);

/* ---- connections ---- */

conn_id test_dial(struct conformance_test *test, enum channel channel, const struct remote_address *from,
                  struct bytes id);
/* Sometimes in two pieces. */
void test_send(struct conformance_test *test, conn_id conn, struct bytes octets);
void test_send_frame(struct conformance_test *test, conn_id conn, struct bytes content);
/* Null: no whole one has come. */
struct bytes test_take_frame(struct conformance_test *test, conn_id conn);
bool test_is_open(const struct conformance_test *test, conn_id conn);
void test_hang_up(struct conformance_test *test, conn_id conn);
/* The answer to a four-letter word, as a string. */
const char *test_four_letter_word(struct conformance_test *test, struct bytes word);
/* The number behind a label in such an answer; INT64_MIN: there is none. */
int64_t test_parse_number(const char *text, const char *label);

/* ---- the disk (conformance_disk.c) ---- */

static inline struct test_file *test_file_at(const struct conformance_test *test, guint index)
{
    return &g_array_index(test->files, struct test_file, index);
}

/* Made if it is not there. */
GByteArray *test_file(struct conformance_test *test, struct file_name name);
void test_save(struct conformance_test *test, struct file_name name, struct bytes octets);
void test_delete(struct conformance_test *test, struct file_name name);
/* The files of a kind stand together: how many there are, and the index of the first. */
guint test_count_files(const struct conformance_test *test, enum file_kind kind, guint *first);
struct disk_image test_image(struct conformance_test *test);
/* The last two logs are durable: only these can have appends that are not. */
bool test_logs_are_synced(const struct conformance_test *test);
/* Does what an output asks of the disk. */
void test_disk_perform(struct conformance_test *test, const struct output *output);

/* ---- the visitor's notes (conformance_support.c) ---- */

/* `which` tells the cases of a custom apart: a row of the errand's table, or what was drawn.  True if it was kept. */
bool test_expect(struct conformance_test *test, enum assertion assertion, int64_t which, int64_t expected,
                 int64_t seen);
bool test_expect_text(struct conformance_test *test, enum assertion assertion, int64_t which, struct bytes expected,
                      struct bytes seen);

uint32_t test_draw(struct conformance_test *test, size_t bound);
bool test_coin_flip(struct conformance_test *test);
#define TEST_PICK(test, array) ((array)[test_draw(test, ARRAY_LENGTH(array))])

/* Zeros. */
void *test_alloc(struct conformance_test *test, size_t size);
/* With a zero octet behind the copy. */
struct bytes test_keep(struct conformance_test *test, struct bytes octets);
struct bytes test_text(struct conformance_test *test, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Frees the text and returns a copy. */
struct bytes test_keep_text(struct conformance_test *test, GString *text);
struct jute_writer test_writer(struct conformance_test *test, size_t capacity);

#endif
