/* Files as crashes, bad disks and careless operators leave them: a server gets over a crash, and serves from nothing that may lack a transaction. */

#include "protocol/wire/snapshot.h"
#include "sim/conformance/errands.h"
#include "sim/conformance/files.h"

#define RECORDS 3
#define TYPE_AT 28 /* in a transaction */

/* A disk whose last log has three records, which no snapshot holds. */
struct scene {
    struct visit *visit;
    struct picture pictures[RECORDS + 1]; /* with so many of them */
    struct file_name name;
    GByteArray *log;
    size_t starts[RECORDS + 1];
    struct bytes transactions[RECORDS];
};

/* False: the files are not what they should be even now, which errand_files() tells better. */
static bool set_scene(struct visit *visit, struct scene *scene)
{
    *scene = (struct scene){.visit = visit, .starts = {FILES_HEADER_OCTETS}};
    visit->config.extended_types = true;
    visit->config.snap_count = 6;
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    files_fill(caller, 15);
    visit->config.snap_count = 1000;
    visit_start(visit);
    caller_connect(caller);
    scene->pictures[0] = files_picture(caller);
    scene->name = (struct file_name){FILE_LOG, caller->zxid + 1};
    for (int i = 0; i < RECORDS; i++) {
        caller_do(caller, request_set(bytes_of("/"), visit_text(visit, "%d", i)));
        scene->pictures[i + 1] = files_picture(caller);
    }
    scene->log = visit_file(visit, scene->name);
    for (int i = 0; i < RECORDS && scene->log->len > FILES_HEADER_OCTETS; i++) {
        scene->starts[i + 1] = scene->starts[i];
        scene->transactions[i] = visit_keep(visit, files_next_record(scene->log, &scene->starts[i + 1]));
    }
    return visit_expect(visit, CUSTOM_FILE_FORM, 20, true, scene->transactions[RECORDS - 1].length > TYPE_AT + 4);
}

static void flip_bit(struct visit *visit, GByteArray *file, size_t from, size_t until)
{
    file->data[from + visit_draw(visit, until - from)] ^= (uint8_t)(1U << visit_draw(visit, 8));
}

/* Twice, for what it logs after the first start must not get lost behind the damage. */
static void expect_records(const struct scene *scene, int64_t which, uint32_t count)
{
    struct visit *visit = scene->visit;
    files_expect_start(visit, which, scene->pictures[count]);
    struct caller *caller = caller_open(visit);
    caller_do(caller, request_set(bytes_of("/"), bytes_of("later")));
    files_expect_start(visit, which, files_picture(caller));
}

static void expect_refusal(const struct scene *scene, int64_t which, enum exit_reason reason)
{
    struct observation refused = {0};
    visit_expect(scene->visit, CUSTOM_DAMAGE, which, reason, visit_try_start(scene->visit));
    visit_observed(scene->visit, OBSERVE_REFUSED, &refused);
    visit_expect(scene->visit, CUSTOM_DAMAGE, which, reason, refused.value[0]);
}

static void append_zeros(const struct scene *scene)
{
    guint count = 1 + visit_draw(scene->visit, 40);
    g_byte_array_append(scene->log, visit_room(scene->visit, count), count);
}

/* ---- logs ----------------------------------------------------------------------------------------------------------- */

/* Apache fills its logs with zeros in advance, and has a number in the header that means nothing. */
static void pad(const struct scene *scene)
{
    append_zeros(scene);
    flip_bit(scene->visit, scene->log, 8, FILES_HEADER_OCTETS);
    expect_records(scene, 1, RECORDS);
}

/* Mostly within the first octets of a record, or before its last. */
static void tear(const struct scene *scene)
{
    struct visit *visit = scene->visit;
    uint32_t whole = visit_draw(visit, RECORDS);
    const size_t ends[] = {visit_draw(visit, FILES_HEADER_OCTETS), scene->starts[whole] + visit_draw(visit, 15),
                           scene->starts[whole] + 11 + visit_draw(visit, 3), scene->starts[whole + 1] - 1};
    size_t end = VISIT_PICK(visit, ends);
    g_byte_array_set_size(scene->log, (guint)end);
    if (end >= FILES_HEADER_OCTETS && visit_tosses(visit)) {
        append_zeros(scene);
    }
    expect_records(scene, 2, end < FILES_HEADER_OCTETS ? 0 : whole);
}

static void spoil_header(const struct scene *scene)
{
    guint length = visit_tosses(scene->visit) ? scene->log->len : 1 + visit_draw(scene->visit, FILES_HEADER_OCTETS);
    flip_bit(scene->visit, g_byte_array_set_size(scene->log, length), 0, MIN(length, 8));
    expect_refusal(scene, 3, EXIT_CORRUPT_LOG);
}

/* Only the last record's length and last octet cannot be told from a torn one. */
static void spoil_record(const struct scene *scene)
{
    uint32_t record = visit_draw(scene->visit, RECORDS), part = visit_draw(scene->visit, 4);
    size_t start = scene->starts[record], end = scene->starts[record + 1];
    bool is_last = record == RECORDS - 1;
    const size_t parts[][2] = {
        {start, start + 8}, {start + 8, start + (is_last ? 9 : 12)}, {start + 12, end - 1}, {end - 1, end}};
    flip_bit(scene->visit, scene->log, parts[part][0], parts[part][1]);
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
    write_records(scene, VISIT_PICK(scene->visit, orders));
    expect_refusal(scene, 6, EXIT_CORRUPT_LOG);
}

/* A log is torn, and another follows: with the record that was torn, or without. */
static void tear_earlier(const struct scene *scene)
{
    bool has_gap = visit_tosses(scene->visit);
    GByteArray *later = visit_file(scene->visit, (struct file_name){FILE_LOG, scene->name.zxid + 1 + has_gap});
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
    struct jute_writer writer = visit_writer(scene->visit, bytes_size(scene->transactions[RECORDS - 1]) + 1);
    jute_write_raw(&writer, scene->transactions[RECORDS - 1]);
    write_records(scene, "01");
    return writer;
}

static void forge_nonsense(const struct scene *scene)
{
    static const int32_t types[] = {OP_GET_DATA, OP_CHECK, 1000};
    struct jute_writer writer = copy_last(scene);
    uint32_t kind = visit_draw(scene->visit, 3);
    if (kind == 0) {
        jute_store32(writer.start + TYPE_AT, (uint32_t)VISIT_PICK(scene->visit, types));
        writer.used = visit_tosses(scene->visit) ? TYPE_AT + 4 : writer.used;
    } else {
        writer.used = kind == 1 ? writer.used + 1 : writer.used - 1;
    }
    files_append_record(scene->log, jute_written(&writer, 0));
    expect_refusal(scene, 9, EXIT_CORRUPT_LOG);
}

/* Digests of another version are not compared, nor any where they are switched off.  A mismatch is told once, and stops nobody. */
static void forge_digest(const struct scene *scene)
{
    struct visit *visit = scene->visit;
    struct jute_writer writer = copy_last(scene);
    struct observation told = {0};
    uint32_t kind = visit_draw(visit, 4);
    int64_t right = (int64_t)scene->pictures[RECORDS].digest, count = kind >= 2;
    jute_store64(writer.start + writer.used - 8, (uint64_t)right + 1);
    jute_store32(writer.start + writer.used - 12, kind == 0 ? 3 : 2);
    visit->config.digest_enabled = kind != 1;
    files_append_record(scene->log, jute_written(&writer, 0));
    visit_start(visit);
    visit_expect(visit, CUSTOM_MISMATCH, 10, count, visit_observed(visit, OBSERVE_DIGEST_MISMATCH, &told));
    visit_expect(visit, CUSTOM_MISMATCH, 11, count * (scene->name.zxid + RECORDS - 1), told.value[0]);
    visit_expect(visit, CUSTOM_MISMATCH, 12, count * (right + 1), told.value[1]);
    visit_expect(visit, CUSTOM_MISMATCH, 13, count * right, told.value[2]);
    caller_open(visit);
    visit_expect(visit, CUSTOM_MISMATCH, 14, count, visit_observed(visit, OBSERVE_DIGEST_MISMATCH, NULL));
    visit_expect(visit, CUSTOM_MISMATCH, 15, count,
                 visit_figure(visit_say(visit, bytes_of("mntr")), "zk_digest_mismatches_count\t"));
}

void errand_damaged_log(struct visit *visit)
{
    static void (*const damages[])(const struct scene *) = {
        pad,          tear,     tear,         spoil_header,   spoil_record,
        spoil_record, disorder, tear_earlier, forge_nonsense, forge_digest};
    struct scene scene;
    if (set_scene(visit, &scene)) {
        VISIT_PICK(visit, damages)(&scene);
    }
}

/* ---- snapshots ------------------------------------------------------------------------------------------------------ */

static void keep_snapshots(struct visit *visit, guint kept)
{
    for (guint first; visit_count_files(visit, FILE_SNAPSHOT, &first) > kept;) {
        visit_delete(visit, visit_file_at(visit, first)->name);
    }
}

/* Often in the seals and the digest at its end. */
static void spoil_snapshot(struct visit *visit, GByteArray *file)
{
    guint from = visit_tosses(visit) ? file->len - 50 : 0;
    if (visit_draw(visit, 4) == 0) {
        g_byte_array_set_size(file, visit_tosses(visit) ? visit_draw(visit, 30) : file->len - 1);
    } else {
        flip_bit(visit, file, from, file->len);
    }
}

/* From 3.9 on Apache's end with the last zxid, behind the digest or in its place. */
static void add_last_zxid(struct visit *visit, struct visit_file *snapshot)
{
    GByteArray *file = snapshot->octets;
    g_byte_array_set_size(file, file->len - (visit_tosses(visit) ? 33 : 0));
    struct snapshot_writer so_far = {SNAPSHOT_FILE, files_adler32(file->data, file->len)};
    struct jute_writer writer = visit_writer(visit, 32);
    snapshot_write_last_zxid(&so_far, &writer, snapshot->name.zxid);
    g_byte_array_append(file, writer.start, (guint)writer.used);
}

/* The one before will do for a snapshot that cannot be read, which is then removed; the logs alone will not. */
void errand_damaged_snapshot(struct visit *visit)
{
    struct scene scene;
    bool is_set = set_scene(visit, &scene);
    guint first, count = visit_count_files(visit, FILE_SNAPSHOT, &first);
    if (!is_set || !visit_expect(visit, CUSTOM_HOUSEKEEPING, 10, true, count >= 3)) {
        return;
    }
    struct visit_file newest = *visit_file_at(visit, first + count - 1);
    switch (visit_draw(visit, 4)) {
    case 0:
        add_last_zxid(visit, &newest);
        keep_snapshots(visit, 1);
        expect_records(&scene, 20, RECORDS);
        break;
    case 1:
        spoil_snapshot(visit, newest.octets);
        expect_records(&scene, 21, RECORDS);
        visit_expect(visit, CUSTOM_HOUSEKEEPING, 11, true,
                     visit_count_files(visit, FILE_SNAPSHOT, &first) == count - 1);
        break;
    default:
        spoil_snapshot(visit, newest.octets);
        keep_snapshots(visit, visit_draw(visit, 4) != 0);
        expect_refusal(&scene, 22, EXIT_NO_SNAPSHOT);
        break;
    }
}
