#include "sim/store/data_mark.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/store/data_file.h"
#include "sim/world/external.h"

#define LOG_TIME_OFFSET 48                            /* header 16, checksum 8, length 4, session 8, cxid 4, zxid 8 */
#define CALENDAR_MS (UINT64_C(30) * 24 * 3600 * 1000) /* how far from its beginning a simulated clock can be */

#define SIZES "sizes"
#define EXPLANATION                                                                                                    \
    "# The disk of a simulated server.  'zksim run --dump-disks' replaces this folder unless another server has\n"     \
    "# added to it.  These are the logs of this server and the snapshots of all servers.\n"

static void list_files(GString *mark, const struct disk *disk, enum file_kind kind)
{
    for (uint32_t i = 0; i < disk->file_count; i++) {
        if (disk->files[i].name.kind == kind) {
            char *name = data_file_text(disk->files[i].name);
            g_string_append_printf(mark, "%s=%" PRIu64 "\n", name, disk->files[i].length);
            g_free(name);
        }
    }
}

char *data_mark_text(const struct world *world, const struct disk *disk)
{
    GString *mark = g_string_new(EXPLANATION "[" SIZES "]\n");
    list_files(mark, disk, FILE_LOG);
    /* An operator restores one server from the snapshots of another. */
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (world_keeps_disk(world, i)) {
            list_files(mark, &world->nodes[i].disk, FILE_SNAPSHOT);
        }
    }
    return g_string_free(mark, FALSE);
}

struct contents {
    GKeyFile *mark;
    bool has_list, has_snapshot, has_foreign;
    uint32_t logs, simulated_logs;
};

static bool is_allocated_ahead(FILE *file, uint64_t dumped_size)
{
    return fseek(file, -1, SEEK_END) == 0 && fgetc(file) == 0 && (uint64_t)ftell(file) > dumped_size;
}

/* Whether its first transaction is of the simulated calendar. */
static bool is_simulated(FILE *file)
{
    uint64_t time_ms = 0;
    if (fseek(file, LOG_TIME_OFFSET, SEEK_SET) != 0 || fread(&time_ms, sizeof time_ms, 1, file) != 1) {
        return false;
    }
    uint64_t begin_ms = CLOCK_EPOCH_NS / NS_PER_MS;
    time_ms = GUINT64_FROM_BE(time_ms);
    return time_ms + CALENDAR_MS > begin_ms && time_ms < begin_ms + CALENDAR_MS;
}

static void note_log(const char *path, const char *name, struct contents *contents)
{
    FILE *file = fopen(path, "rb");
    if (file == NULL || is_allocated_ahead(file, g_key_file_get_uint64(contents->mark, SIZES, name, NULL))) {
        contents->has_foreign = true;
    } else {
        contents->logs++;
        contents->simulated_logs += is_simulated(file) ? 1 : 0;
    }
    if (file != NULL) {
        fclose(file);
    }
}

static void note_file(const char *path, const char *text, bool is_top, struct contents *contents)
{
    struct file_name name;
    bool is_regular = g_file_test(path, G_FILE_TEST_IS_REGULAR);
    bool is_label = is_regular && (strcmp(text, DATA_MARK) == 0 || strcmp(text, "myid") == 0);
    if (is_top && (is_label || strcmp(text, VERSION_FOLDER) == 0)) {
        return;
    }
    if (!is_regular || !data_file_name(text, &name) || data_file_is_config(name) != is_top) {
        contents->has_foreign = true;
    } else if (name.kind == FILE_LOG) {
        note_log(path, text, contents);
    } else if (name.kind == FILE_SNAPSHOT) {
        contents->has_snapshot = true;
        if (contents->has_list && !g_key_file_has_key(contents->mark, SIZES, text, NULL)) {
            contents->has_foreign = true;
        }
    }
}

static void note_folder(const char *path, bool is_top, struct contents *contents)
{
    GDir *folder = g_dir_open(path, 0, NULL);
    if (folder == NULL || g_file_test(path, G_FILE_TEST_IS_SYMLINK)) {
        contents->has_foreign = true;
    }
    for (const char *name; folder != NULL && (name = g_dir_read_name(folder)) != NULL;) {
        char *file = g_build_filename(path, name, NULL);
        note_file(file, name, is_top, contents);
        g_free(file);
    }
    if (folder != NULL) {
        g_dir_close(folder);
    }
}

/* Disks from before the mark are known by the time in their logs; a snapshot alone does not tell who wrote it. */
bool data_mark_allows_replacing(const char *path)
{
    struct contents contents = {.mark = g_key_file_new()};
    char *mark = g_build_filename(path, DATA_MARK, NULL);
    bool has_mark = g_file_test(mark, G_FILE_TEST_IS_REGULAR);
    contents.has_list = has_mark && g_key_file_load_from_file(contents.mark, mark, G_KEY_FILE_NONE, NULL) &&
                        g_key_file_has_group(contents.mark, SIZES);
    g_free(mark);
    char *version = g_build_filename(path, VERSION_FOLDER, NULL);
    note_folder(path, true, &contents);
    if (g_file_test(version, G_FILE_TEST_EXISTS)) {
        note_folder(version, false, &contents);
    }
    g_free(version);
    g_key_file_free(contents.mark);
    bool is_known = contents.logs > 0 ? contents.simulated_logs == contents.logs : !contents.has_snapshot;
    return !contents.has_foreign && (has_mark || is_known);
}
