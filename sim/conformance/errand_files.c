/* The files that a server leaves, as Apache's tools would read them (FileTxnLog, FileSnap, SyncRequestProcessor, PurgeTxnLog). */
#include <string.h>

#include "sim/conformance/errands.h"
#include "sim/conformance/files.h"

#define SEAL_OCTETS 13U
#define DIGEST_OCTETS 20U /* of a snapshot: zxid, version, digest */
#define ZXID_AT 12        /* in a transaction */

static bool has_header(const GByteArray *file, const char *header)
{
    return file->len >= FILES_HEADER_OCTETS && memcmp(file->data, header, FILES_HEADER_OCTETS) == 0;
}

/* ---- logs ----------------------------------------------------------------------------------------------------------- */

/* Its records go on from its name, one zxid after the other, up to its end.  Returns the last transaction. */
static struct bytes read_log(struct visit *visit, const struct visit_file *log, zxid_t *next)
{
    struct bytes last = bytes_null();
    size_t at = FILES_HEADER_OCTETS;
    if (!visit_expect(visit, CUSTOM_FILE_FORM, 0, true, has_header(log->octets, "ZKLG\0\0\0\2\0\0\0\0\0\0\0\0"))) {
        return last;
    }
    visit_expect(visit, CUSTOM_FILE_FORM, 1, true, *next == 0 || *next == log->name.zxid);
    *next = log->name.zxid;
    for (struct bytes found; (found = files_next_record(log->octets, &at)).length > ZXID_AT + 8; last = found) {
        visit_expect(visit, CUSTOM_FILE_FORM, 2, true, (zxid_t)jute_load64(found.data + ZXID_AT) == (*next)++);
    }
    visit_expect(visit, CUSTOM_FILE_FORM, 3, true, at == log->octets->len);
    return last;
}

/* The last transaction made the version 1 of a znode without data, and so ends with that, or with the digest behind it. */
static void read_logs(struct visit *visit, zxid_t last_zxid, uint64_t digest)
{
    guint first, count = visit_count_files(visit, FILE_LOG, &first);
    struct bytes last = bytes_null();
    zxid_t next = 0;
    for (guint i = first; i < first + count; i++) {
        last = read_log(visit, visit_file_at(visit, i), &next);
    }
    if (!visit_expect(visit, CUSTOM_FILE_FORM, 4, true, next == last_zxid + 1)) {
        return;
    }
    const uint8_t *end = last.data + last.length;
    if (visit->config.digest_enabled) {
        visit_expect(visit, CUSTOM_FILE_FORM, 5, true, jute_load32(end - 12) == 2);
        visit_expect(visit, CUSTOM_TREE_DIGEST, 0, (int64_t)digest, (int64_t)jute_load64(end - 8));
    } else {
        visit_expect(visit, CUSTOM_FILE_FORM, 6, true, jute_load64(end - 8) == 1);
    }
}

/* ---- snapshots ------------------------------------------------------------------------------------------------------ */

static bool is_sealed_at(const GByteArray *file, size_t end)
{
    const uint8_t *seal = file->data + end - SEAL_OCTETS;
    return jute_load64(seal) == files_adler32(file->data, end - SEAL_OCTETS) && memcmp(seal + 8, "\0\0\0\1/", 5) == 0;
}

/* The digest of a snapshot is that of a moment at which it was begun, or later. */
static void read_snapshot(struct visit *visit, const struct visit_file *snapshot)
{
    const GByteArray *file = snapshot->octets;
    bool is_whole =
        has_header(file, "ZKSN\0\0\0\2\xff\xff\xff\xff\xff\xff\xff\xff") && file->len > 3 * SEAL_OCTETS + DIGEST_OCTETS;
    if (!visit_expect(visit, CUSTOM_FILE_FORM, 10, true, is_whole && is_sealed_at(file, file->len))) {
        return;
    }
    size_t before = file->len - SEAL_OCTETS - DIGEST_OCTETS;
    visit_expect(visit, CUSTOM_FILE_FORM, 11, visit->config.digest_enabled, is_sealed_at(file, before));
    if (visit->config.digest_enabled) {
        visit_expect(visit, CUSTOM_FILE_FORM, 12, true,
                     (zxid_t)jute_load64(file->data + before) >= snapshot->name.zxid);
        visit_expect(visit, CUSTOM_FILE_FORM, 13, true,
                     (jute_load64(file->data + before + 12) != 0) == (snapshot->name.zxid != 0));
    }
}

/* A log ends, and a snapshot begins, after more than half of snapCount transactions and at most all.  Old logs go one snapshot late. */
static void look_at_housekeeping(struct visit *visit)
{
    guint first_log, logs = visit_count_files(visit, FILE_LOG, &first_log);
    guint first, snapshots = visit_count_files(visit, FILE_SNAPSHOT, &first);
    visit_expect(visit, CUSTOM_HOUSEKEEPING, 0, true, snapshots == visit->config.snap_retain_count);
    visit_expect(visit, CUSTOM_HOUSEKEEPING, 1, true, logs <= snapshots + 2);
    for (guint i = first_log + 1; i < first_log + logs; i++) {
        zxid_t records = visit_file_at(visit, i)->name.zxid - visit_file_at(visit, i - 1)->name.zxid;
        visit_expect(visit, CUSTOM_HOUSEKEEPING, 2, true,
                     records > visit->config.snap_count / 2 && records <= visit->config.snap_count);
    }
    for (guint i = first; i < first + snapshots; i++) {
        read_snapshot(visit, visit_file_at(visit, i));
    }
}

/* Any of the snapshots that are kept will do. */
void errand_files(struct visit *visit)
{
    struct server_config *config = &visit->config;
    config->extended_types = true;
    config->digest_enabled = visit_draw(visit, 4) != 0;
    config->snap_count = 4 + visit_draw(visit, 6);
    config->snap_retain_count = 3 + visit_draw(visit, 2);
    config->snap_step_znodes = 1 + visit_draw(visit, 4);
    visit_start(visit);
    struct caller *caller = caller_open(visit);
    files_fill(caller, 60);
    caller_do(caller, request_on(OP_CREATE, bytes_of("/last")));
    caller_do(caller, request_on(OP_SET_DATA, bytes_of("/last")));
    struct picture picture = files_picture(caller);
    read_logs(visit, caller->zxid, picture.digest);
    look_at_housekeeping(visit);
    guint first, count = visit_count_files(visit, FILE_SNAPSHOT, &first);
    for (guint kept = 1 + visit_draw(visit, config->snap_retain_count); count > kept; count--) {
        visit_delete(visit, visit_file_at(visit, first + count - 1)->name);
    }
    files_expect_start(visit, 0, picture);
}
