/* Files as crashes, bad disks and careless operators leave them: a server gets over a crash, and serves from nothing that may lack a transaction. */

#include "protocol/wire/snapshot.h"
#include "sim/conformance/cases.h"
#include "sim/conformance/files.h"

#define RECORDS 3
#define TYPE_AT 28 /* in a transaction */

/* A disk whose last log has three records, which no snapshot holds. */
struct scene {
    struct conformance_test *test;
    struct picture pictures[RECORDS + 1]; /* with so many of them */
    struct file_name name;
    GByteArray *log;
    size_t starts[RECORDS + 1];
    struct bytes transactions[RECORDS];
};

/* False: the files are not what they should be even now, which test_case_files() tells better. */
static bool set_scene(struct conformance_test *test, struct scene *scene)
{
    *scene = (struct scene){.test = test, .starts = {FILES_HEADER_OCTETS}};
    test->config.extended_types = true;
    test->config.snap_count = 6;
    test_start(test);
    struct caller *caller = caller_open(test);
    files_fill(caller, 15);
    test->config.snap_count = 1000;
    test_start(test);
    caller_connect(caller);
    scene->pictures[0] = files_picture(caller);
    scene->name = (struct file_name){FILE_LOG, caller->zxid + 1};
    for (int i = 0; i < RECORDS; i++) {
        caller_do(caller, request_set(bytes_of("/"), test_text(test, "%d", i)));
        scene->pictures[i + 1] = files_picture(caller);
    }
    scene->log = test_file(test, scene->name);
    for (int i = 0; i < RECORDS && scene->log->len > FILES_HEADER_OCTETS; i++) {
        scene->starts[i + 1] = scene->starts[i];
        scene->transactions[i] = test_keep(test, files_next_record(scene->log, &scene->starts[i + 1]));
    }
    return test_expect(test, ASSERTION_FILE_FORMAT, 20, true, scene->transactions[RECORDS - 1].length > TYPE_AT + 4);
}

static void flip_bit(struct conformance_test *test, GByteArray *file, size_t from, size_t until)
{
    file->data[from + test_draw(test, until - from)] ^= (uint8_t)(1U << test_draw(test, 8));
}

/* Twice, for what it logs after the first start must not get lost behind the damage. */
static void expect_records(const struct scene *scene, int64_t which, uint32_t count)
{
    struct conformance_test *test = scene->test;
    files_expect_start(test, which, scene->pictures[count]);
    struct caller *caller = caller_open(test);
    caller_do(caller, request_set(bytes_of("/"), bytes_of("later")));
    files_expect_start(test, which, files_picture(caller));
}

static void expect_refusal(const struct scene *scene, int64_t which, enum exit_reason reason)
{
    struct observation refused = {0};
    test_expect(scene->test, ASSERTION_DAMAGE, which, reason, test_try_start(scene->test));
    test_observed(scene->test, OBSERVE_REFUSED, &refused);
    test_expect(scene->test, ASSERTION_DAMAGE, which, reason, refused.value[0]);
}

static void append_zeros(const struct scene *scene)
{
    guint count = 1 + test_draw(scene->test, 40);
    g_byte_array_append(scene->log, test_alloc(scene->test, count), count);
}

/* ---- logs ----------------------------------------------------------------------------------------------------------- */

/* Apache fills its logs with zeros in advance, and has a number in the header that means nothing. */
static void pad(const struct scene *scene)
{
    append_zeros(scene);
    flip_bit(scene->test, scene->log, 8, FILES_HEADER_OCTETS);
    expect_records(scene, 1, RECORDS);
}

/* Mostly within the first octets of a record, or before its last. */
static void tear(const struct scene *scene)
{
    struct conformance_test *test = scene->test;
    uint32_t whole = test_draw(test, RECORDS);
    const size_t ends[] = {test_draw(test, FILES_HEADER_OCTETS), scene->starts[whole] + test_draw(test, 15),
                           scene->starts[whole] + 11 + test_draw(test, 3), scene->starts[whole + 1] - 1};
    size_t end = TEST_PICK(test, ends);
    g_byte_array_set_size(scene->log, (guint)end);
    if (end >= FILES_HEADER_OCTETS && test_coin_flip(test)) {
        append_zeros(scene);
    }
    expect_records(scene, 2, end < FILES_HEADER_OCTETS ? 0 : whole);
}

static void spoil_header(const struct scene *scene)
{
    guint length = test_coin_flip(scene->test) ? scene->log->len : 1 + test_draw(scene->test, FILES_HEADER_OCTETS);
    flip_bit(scene->test, g_byte_array_set_size(scene->log, length), 0, MIN(length, 8));
    expect_refusal(scene, 3, EXIT_CORRUPT_LOG);
}

/* Only the last record's length and last octet cannot be told from a torn one. */
static void spoil_record(const struct scene *scene)
{
    uint32_t record = test_draw(scene->test, RECORDS), part = test_draw(scene->test, 4);
    size_t start = scene->starts[record], end = scene->starts[record + 1];
    bool is_last = record == RECORDS - 1;
    const size_t parts[][2] = {
        {start, start + 8}, {start + 8, start + (is_last ? 9 : 12)}, {start + 12, end - 1}, {end - 1, end}};
    flip_bit(scene->test, scene->log, parts[part][0], parts[part][1]);
    if (is_last && part == 3) {
        expect_records(scene, 4, RECORDS - 1);
    } else {
        expect_refusal(scene, 5, EXIT_CORRUPT_LOG);
    }
}

static void write_records(const struct scene *scene, const char *numbers)
{
    g_byte_array_set_size(scene->log, FILES_HEADER_OCTETS);
    for (; *numbers != '\0'; numbers++) {
        files_append_record(scene->log, scene->transactions[*numbers - '0']);
    }
}

static void disorder(const struct scene *scene)
{
    static const char *const orders[] = {"02", "12", "0121", "0120"};
    write_records(scene, TEST_PICK(scene->test, orders));
    expect_refusal(scene, 6, EXIT_CORRUPT_LOG);
}

/* A log is torn, and another follows: with the record that was torn, or without. */
static void tear_earlier(const struct scene *scene)
{
    bool has_gap = test_coin_flip(scene->test);
    GByteArray *later = test_file(scene->test, (struct file_name){FILE_LOG, scene->name.zxid + 1 + has_gap});
    g_byte_array_append(later, scene->log->data, FILES_HEADER_OCTETS);
    for (int i = 1 + has_gap; i < RECORDS; i++) {
        files_append_record(later, scene->transactions[i]);
    }
    g_byte_array_set_size(scene->log, (guint)scene->starts[2] - 1);
    if (has_gap) {
        expect_refusal(scene, 7, EXIT_CORRUPT_LOG);
    } else {
        expect_records(scene, 8, RECORDS);
    }
}

/* The last record has the right checksum of something else. */
static struct jute_writer copy_last(const struct scene *scene)
{
    struct jute_writer writer = test_writer(scene->test, bytes_size(scene->transactions[RECORDS - 1]) + 1);
    jute_write_raw(&writer, scene->transactions[RECORDS - 1]);
    write_records(scene, "01");
    return writer;
}

static void forge_nonsense(const struct scene *scene)
{
    static const int32_t types[] = {OP_GET_DATA, OP_CHECK, 1000};
    struct jute_writer writer = copy_last(scene);
    uint32_t kind = test_draw(scene->test, 3);
    if (kind == 0) {
        jute_store32(writer.start + TYPE_AT, (uint32_t)TEST_PICK(scene->test, types));
        writer.used = test_coin_flip(scene->test) ? TYPE_AT + 4 : writer.used;
    } else {
        writer.used = kind == 1 ? writer.used + 1 : writer.used - 1;
    }
    files_append_record(scene->log, jute_written(&writer, 0));
    expect_refusal(scene, 9, EXIT_CORRUPT_LOG);
}

/* Digests of another version are not compared, nor any where they are switched off.  A mismatch is told once, and stops nobody. */
static void forge_digest(const struct scene *scene)
{
    struct conformance_test *test = scene->test;
    struct jute_writer writer = copy_last(scene);
    struct observation told = {0};
    uint32_t kind = test_draw(test, 4);
    int64_t right = (int64_t)scene->pictures[RECORDS].digest, count = kind >= 2;
    jute_store64(writer.start + writer.used - 8, (uint64_t)right + 1);
    jute_store32(writer.start + writer.used - 12, kind == 0 ? 3 : 2);
    test->config.digest_enabled = kind != 1;
    files_append_record(scene->log, jute_written(&writer, 0));
    test_start(test);
    test_expect(test, ASSERTION_MISMATCH, 10, count, test_observed(test, OBSERVE_DIGEST_MISMATCH, &told));
    test_expect(test, ASSERTION_MISMATCH, 11, count * (scene->name.zxid + RECORDS - 1), told.value[0]);
    test_expect(test, ASSERTION_MISMATCH, 12, count * (right + 1), told.value[1]);
    test_expect(test, ASSERTION_MISMATCH, 13, count * right, told.value[2]);
    caller_open(test);
    test_expect(test, ASSERTION_MISMATCH, 14, count, test_observed(test, OBSERVE_DIGEST_MISMATCH, NULL));
    test_expect(test, ASSERTION_MISMATCH, 15, count,
                test_parse_number(test_four_letter_word(test, bytes_of("mntr")), "zk_digest_mismatches_count\t"));
}

void test_case_damaged_log(struct conformance_test *test)
{
    static void (*const damages[])(const struct scene *) = {
        pad,          tear,     tear,         spoil_header,   spoil_record,
        spoil_record, disorder, tear_earlier, forge_nonsense, forge_digest};
    struct scene scene;
    if (set_scene(test, &scene)) {
        TEST_PICK(test, damages)(&scene);
    }
}

/* ---- snapshots ------------------------------------------------------------------------------------------------------ */

static void keep_snapshots(struct conformance_test *test, guint kept)
{
    for (guint first; test_count_files(test, FILE_SNAPSHOT, &first) > kept;) {
        test_delete(test, test_file_at(test, first)->name);
    }
}

/* Often in the seals and the digest at its end. */
static void spoil_snapshot(struct conformance_test *test, GByteArray *file)
{
    guint from = test_coin_flip(test) ? file->len - 50 : 0;
    if (test_draw(test, 4) == 0) {
        g_byte_array_set_size(file, test_coin_flip(test) ? test_draw(test, 30) : file->len - 1);
    } else {
        flip_bit(test, file, from, file->len);
    }
}

/* From 3.9 on Apache's end with the last zxid, behind the digest or in its place. */
static void add_last_zxid(struct conformance_test *test, struct test_file *snapshot)
{
    GByteArray *file = snapshot->octets;
    g_byte_array_set_size(file, file->len - (test_coin_flip(test) ? 33 : 0));
    struct snapshot_writer so_far = {SNAPSHOT_FILE, files_adler32(file->data, file->len)};
    struct jute_writer writer = test_writer(test, 32);
    snapshot_write_last_zxid(&so_far, &writer, snapshot->name.zxid);
    g_byte_array_append(file, writer.start, (guint)writer.used);
}

/* The one before will do for a snapshot that cannot be read, which is then removed; the logs alone will not. */
void test_case_damaged_snapshot(struct conformance_test *test)
{
    struct scene scene;
    bool is_set = set_scene(test, &scene);
    guint first, count = test_count_files(test, FILE_SNAPSHOT, &first);
    if (!is_set || !test_expect(test, ASSERTION_HOUSEKEEPING, 10, true, count >= 3)) {
        return;
    }
    struct test_file newest = *test_file_at(test, first + count - 1);
    switch (test_draw(test, 4)) {
    case 0:
        add_last_zxid(test, &newest);
        keep_snapshots(test, 1);
        expect_records(&scene, 20, RECORDS);
        break;
    case 1:
        spoil_snapshot(test, newest.octets);
        expect_records(&scene, 21, RECORDS);
        test_expect(test, ASSERTION_HOUSEKEEPING, 11, true, test_count_files(test, FILE_SNAPSHOT, &first) == count - 1);
        break;
    default:
        spoil_snapshot(test, newest.octets);
        keep_snapshots(test, test_draw(test, 4) != 0);
        expect_refusal(&scene, 22, EXIT_NO_SNAPSHOT);
        break;
    }
}
