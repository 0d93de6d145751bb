#include "sim/store/data_mark.h"

#include <inttypes.h>
#include <string.h>

#include "protocol/wire/snapshot.h"
#include "sim/store/data_file.h"
#include "sim/world/external.h"

#define LOG_TIME_OFFSET 48                            /* header 16, checksum 8, length 4, session 8, cxid 4, zxid 8 */
#define CALENDAR_MS (UINT64_C(30) * 24 * 3600 * 1000) /* how far from its beginning a simulated clock can be */

#define SIZES "sizes"
#define EXPLANATION                                                                                                    \
    "# The disk of a simulated server.  'zksim run --dump-disks' replaces this folder unless it finds new data of a\n" \
    "# real server.  These are the logs of this server and the snapshots of all servers.\n"

static void list_files(GString *mark, GHashTable *listed, const struct disk *disk, enum file_kind kind)
{
    for (uint32_t i = 0; i < disk->file_count; i++) {
        if (disk->files[i].name.kind == kind) {
            char *name = data_file_text(disk->files[i].name);
            if (g_hash_table_add(listed, name)) {
                g_string_append_printf(mark, "%s=%" PRIu64 "\n", name, disk->files[i].length);
            }
        }
    }
}

char *data_mark_text(const struct world *world, const struct disk *disk)
{
    g_autoptr(GHashTable) listed = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    GString *mark = g_string_new(EXPLANATION "[" SIZES "]\n");
    list_files(mark, listed, disk, FILE_LOG);
    list_files(mark, listed, disk, FILE_SNAPSHOT);
    /* An operator restores one server from the snapshots of another. */
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (world_keeps_disk(world, i)) {
            list_files(mark, listed, &world->nodes[i].disk, FILE_SNAPSHOT);
        }
    }
    return g_string_free(mark, FALSE);
}

struct contents {
    GKeyFile *mark;
    bool has_mark, has_list, has_log, has_snapshot;
};

static bool is_simulated_time(uint64_t time_ms)
{
    uint64_t begin_ms = CLOCK_EPOCH_NS / NS_PER_MS;
    return time_ms + CALENDAR_MS > begin_ms && time_ms < begin_ms + CALENDAR_MS;
}

/* Dumps without a mark are known by the time of each log's first transaction. */
static bool is_foreign_log(const uint8_t *log, size_t length, uint64_t listed, bool has_mark)
{
    if (length > listed && log[length - 1] == 0) {
        return true;
    }
    bool has_time = length >= LOG_TIME_OFFSET + sizeof(uint64_t);
    return !has_mark && !(has_time && is_simulated_time(jute_load64(log + LOG_TIME_OFFSET)));
}

/* The znodes that every tree begins with have the time 0 or -1. */
static bool has_real_time(const uint8_t *snapshot, size_t length)
{
    struct snapshot_reader reader = snapshot_reader_of(SNAPSHOT_FILE, INT32_MAX);
    struct snapshot_element element;
    size_t at = 0, used = 0;
    while (at < length && snapshot_next(&reader, snapshot + at, length - at, &element, &used) == DECODE_COMPLETE) {
        int64_t time_ms = element.kind == SNAPSHOT_NODE ? element.node.stat.mtime_ms : 0;
        if (time_ms > 0 && !is_simulated_time((uint64_t)time_ms)) {
            return true;
        }
        at += used;
    }
    return false;
}

static bool is_foreign_file(const char *path, const char *text, bool is_top, struct contents *contents)
{
    struct file_name name;
    if (!g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        return true;
    }
    if (!data_file_name(text, &name) || data_file_is_config(name) != is_top) {
        return !is_top || (strcmp(text, DATA_MARK) != 0 && strcmp(text, "myid") != 0);
    }
    bool is_log = name.kind == FILE_LOG, is_snapshot = name.kind == FILE_SNAPSHOT;
    contents->has_log |= is_log;
    contents->has_snapshot |= is_snapshot;
    if (!is_log && !(is_snapshot && contents->has_list)) {
        return false;
    }
    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);
    if (file == NULL) {
        return true;
    }
    const uint8_t *bytes = (const uint8_t *)g_mapped_file_get_contents(file);
    size_t length = g_mapped_file_get_length(file);
    uint64_t listed = g_key_file_get_uint64(contents->mark, SIZES, text, NULL);
    if (is_log) {
        return is_foreign_log(bytes, length, listed, contents->has_mark);
    }
    return length != listed && snapshot_looks_valid(bytes, length) && has_real_time(bytes, length);
}

static char *find_in_folder(const char *path, bool is_top, struct contents *contents)
{
    g_autoptr(GDir) folder = g_dir_open(path, 0, NULL);
    if (folder == NULL || g_file_test(path, G_FILE_TEST_IS_SYMLINK)) {
        return g_strdup(path);
    }
    for (const char *name; (name = g_dir_read_name(folder)) != NULL;) {
        char *file = g_build_filename(path, name, NULL);
        if (!(is_top && strcmp(name, VERSION_FOLDER) == 0) && is_foreign_file(file, name, is_top, contents)) {
            return file;
        }
        g_free(file);
    }
    return NULL;
}

char *data_mark_find_foreign(const char *path)
{
    g_autofree char *mark_path = g_build_filename(path, DATA_MARK, NULL);
    g_autofree char *version = g_build_filename(path, VERSION_FOLDER, NULL);
    g_autoptr(GKeyFile) mark = g_key_file_new();
    struct contents contents = {.mark = mark, .has_mark = g_file_test(mark_path, G_FILE_TEST_IS_REGULAR)};
    contents.has_list = contents.has_mark && g_key_file_load_from_file(mark, mark_path, G_KEY_FILE_NONE, NULL) &&
                        g_key_file_has_group(mark, SIZES);
    char *foreign = find_in_folder(path, true, &contents);
    if (foreign == NULL && g_file_test(version, G_FILE_TEST_EXISTS)) {
        foreign = find_in_folder(version, false, &contents);
    }
    /* A snapshot alone may not tell who wrote it. */
    bool is_unknown = !contents.has_mark && !contents.has_log && contents.has_snapshot;
    return foreign == NULL && is_unknown ? g_strdup(version) : foreign;
}
