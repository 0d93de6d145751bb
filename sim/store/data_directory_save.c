/* Disks go into a folder of their own first, and take the place of older ones when they are whole. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <glib/gstdio.h>

#include "sim/store/data_file.h"
#include "sim/words/folder.h"
#include "sim/world/external.h"

#define LOG_TIME_OFFSET 48                            /* header 16, checksum 8, length 4, session 8, cxid 4, zxid 8 */
#define CALENDAR_MS (UINT64_C(30) * 24 * 3600 * 1000) /* how far from its beginning a simulated clock can be */

/* Lies beside myid, where ZooKeeper does not look. */
#define MARK "zksim.txt"
#define MARK_TEXT                                                                                                      \
    "The disk of a simulated server.  'zksim run --dump-disks' replaces this folder while this file is in it and no "  \
    "other server\nhas written here.\n"

/* ---- whose folder it is ------------------------------------------------------------------------------------------ */

struct contents {
    bool has_mark, has_snapshot, has_foreign;
    uint32_t logs, simulated_logs;
};

/* A real server allocates ahead, so that its logs end with zeros; ours end with the last transaction. */
static bool ends_with_zero(FILE *file)
{
    return fseek(file, -1, SEEK_END) == 0 && fgetc(file) == 0;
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

static void note_log(const char *path, struct contents *contents)
{
    FILE *file = fopen(path, "rb");
    if (file == NULL || ends_with_zero(file)) {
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
    if (is_top && strcmp(text, MARK) == 0) {
        contents->has_mark = true;
    } else if (is_top && (strcmp(text, "myid") == 0 || strcmp(text, VERSION_FOLDER) == 0)) {
        return;
    } else if (!data_file_name(text, &name) || data_file_is_config(name) != is_top) {
        contents->has_foreign = true;
    } else if (name.kind == FILE_LOG) {
        note_log(path, contents);
    } else if (name.kind == FILE_SNAPSHOT) {
        contents->has_snapshot = true;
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
static bool is_ours(const char *path)
{
    struct contents contents = {0};
    char *version = g_build_filename(path, VERSION_FOLDER, NULL);
    note_folder(path, true, &contents);
    if (g_file_test(version, G_FILE_TEST_EXISTS)) {
        note_folder(version, false, &contents);
    }
    g_free(version);
    bool is_known = contents.logs > 0 ? contents.simulated_logs == contents.logs : !contents.has_snapshot;
    return !contents.has_foreign && (contents.has_mark || is_known);
}

static bool is_server_name(const char *name)
{
    return g_regex_match_simple("^(server|observer|spare)-\\d+$", name, 0, 0) != FALSE;
}

/* The folders in `path` that older disks are in, in a new array; NULL with an error if one is not zksim's. */
static GPtrArray *older_disks(const char *path, GError **error)
{
    GPtrArray *found = g_ptr_array_new_with_free_func(g_free);
    GDir *folder = g_dir_open(path, 0, NULL);
    const char *foreign = NULL;
    for (const char *name; folder != NULL && foreign == NULL && (name = g_dir_read_name(folder)) != NULL;) {
        if (is_server_name(name)) {
            char *server = g_build_filename(path, name, NULL);
            g_ptr_array_add(found, server);
            foreign = is_ours(server) ? NULL : server;
        }
    }
    if (folder != NULL) {
        g_dir_close(folder);
    }
    if (foreign != NULL) {
        data_directory_refuse(error, DATA_DIRECTORY_ERROR_INPUT, foreign,
                              "already exists and has changed since zksim wrote it; name another folder");
        g_ptr_array_free(found, TRUE);
        return NULL;
    }
    return found;
}

bool data_directory_check(const char *path, GError **error)
{
    if (g_mkdir_with_parents(path, FOLDER_MODE) != 0 || g_access(path, W_OK | X_OK) != 0) {
        return data_directory_refuse(error, DATA_DIRECTORY_ERROR_INPUT, path, g_strerror(errno));
    }
    GPtrArray *older = older_disks(path, error);
    if (older != NULL) {
        g_ptr_array_free(older, TRUE);
    }
    return older != NULL;
}

/* ---- writing ----------------------------------------------------------------------------------------------------- */

static GByteArray *octets_of_file(const struct file *file)
{
    GByteArray *octets = g_byte_array_sized_new((guint)file->length);
    for (uint64_t at = 0; at < file->length; at = octets->len) {
        struct bytes piece = file_piece(file, at);
        g_byte_array_append(octets, piece.data, (guint)bytes_size(piece));
    }
    return octets;
}

static bool save_file(const char *folder, const char *name, const void *octets, gsize length, GError **error)
{
    GError *cause = NULL;
    char *path = g_build_filename(folder, name, NULL);
    bool ok = g_file_set_contents(path, octets, (gssize)length, &cause) != FALSE;
    if (!ok) {
        g_set_error(error, DATA_DIRECTORY_ERROR, DATA_DIRECTORY_ERROR_MACHINE, "%s", cause->message);
        g_error_free(cause);
    }
    g_free(path);
    return ok;
}

static bool save_server(const char *path, const struct world_node *node, server_id_t id, GError **error)
{
    char *version = g_build_filename(path, VERSION_FOLDER, NULL);
    bool ok = g_mkdir_with_parents(version, FOLDER_MODE) == 0 ||
              data_directory_refuse(error, DATA_DIRECTORY_ERROR_MACHINE, version, g_strerror(errno));
    char *myid = g_strdup_printf("%" PRId64 "\n", id);
    ok = ok && save_file(path, "myid", myid, strlen(myid), error) &&
         save_file(path, MARK, MARK_TEXT, strlen(MARK_TEXT), error);
    for (uint32_t i = 0; ok && i < node->disk.file_count; i++) {
        const struct file *file = &node->disk.files[i];
        char *name = data_file_text(file->name);
        if (name != NULL) {
            GByteArray *octets = octets_of_file(file);
            ok = save_file(data_file_is_config(file->name) ? path : version, name, octets->data, octets->len, error);
            g_byte_array_free(octets, TRUE);
        }
        g_free(name);
    }
    g_free(myid);
    g_free(version);
    return ok;
}

static bool save_servers(const char *path, const struct world *world, GError **error)
{
    bool ok = true;
    for (uint32_t i = 0; ok && i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        if (world_keeps_disk(world, i)) {
            char *folder = g_build_filename(path, node->name, NULL);
            ok = save_server(folder, node, world_server_id(world, node->server), error);
            g_free(folder);
        }
    }
    return ok;
}

/* ---- taking the place of older ones ------------------------------------------------------------------------------ */

static bool move(const char *from, const char *to, GError **error)
{
    return g_rename(from, to) == 0 || data_directory_refuse(error, DATA_DIRECTORY_ERROR_MACHINE, to, g_strerror(errno));
}

static bool place(const char *unfinished, const char *path, const struct world *world, GError **error)
{
    GPtrArray *older = older_disks(path, error);
    bool ok = older != NULL;
    for (guint i = 0; ok && i < older->len; i++) {
        char *aside = g_strdup_printf("%s/older-%u", unfinished, i);
        ok = move(older->pdata[i], aside, error);
        g_free(aside);
    }
    for (uint32_t i = 0; ok && i < world->node_count; i++) {
        if (world_keeps_disk(world, i)) {
            char *from = g_build_filename(unfinished, world->nodes[i].name, NULL);
            char *to = g_build_filename(path, world->nodes[i].name, NULL);
            ok = move(from, to, error);
            g_free(to);
            g_free(from);
        }
    }
    if (older != NULL) {
        g_ptr_array_free(older, TRUE);
    }
    return ok;
}

bool data_directory_save(const char *path, const struct world *world, GError **error)
{
    if (!data_directory_check(path, error)) {
        return false;
    }
    char *unfinished = g_build_filename(path, UNFINISHED "XXXXXX", NULL);
    bool ok = g_mkdtemp_full(unfinished, FOLDER_MODE) != NULL ||
              data_directory_refuse(error, DATA_DIRECTORY_ERROR_MACHINE, path, g_strerror(errno));
    ok = ok && save_servers(unfinished, world, error) && place(unfinished, path, world, error);
    folder_remove(unfinished);
    g_free(unfinished);
    return ok;
}
