/* Disks go into a folder of their own first, and take the place of older ones when they are whole. */
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include <glib/gstdio.h>

#include "sim/store/data_file.h"
#include "sim/store/data_mark.h"
#include "sim/words/folder.h"
#include "sim/world/external.h"

static bool is_server_name(const char *name)
{
    return g_regex_match_simple("^(server|observer|spare)-\\d+$", name, 0, 0) != FALSE;
}

/* The folders in `path` that older disks are in, in a new array; NULL with an error if one is not zksim's. */
static GPtrArray *older_disks(const char *path, GError **error)
{
    GPtrArray *found = g_ptr_array_new_with_free_func(g_free);
    GDir *folder = g_dir_open(path, 0, NULL);
    g_autofree char *foreign = NULL;
    for (const char *name; folder != NULL && foreign == NULL && (name = g_dir_read_name(folder)) != NULL;) {
        if (is_server_name(name)) {
            char *server = g_build_filename(path, name, NULL);
            g_ptr_array_add(found, server);
            foreign = data_mark_find_foreign(server);
        }
    }
    if (folder != NULL) {
        g_dir_close(folder);
    }
    if (foreign != NULL) {
        g_set_error(error, DATA_DIRECTORY_ERROR, DATA_DIRECTORY_ERROR_INPUT,
                    "%s: already exists and has changed since zksim wrote it, or is not a dump (see %s); "
                    "name another folder",
                    (const char *)found->pdata[found->len - 1], foreign);
        g_ptr_array_free(found, TRUE);
        return NULL;
    }
    return found;
}

bool data_directory_check(const char *path, GError **error)
{
    if (data_directory_has_version(path)) {
        return data_directory_refuse(error, DATA_DIRECTORY_ERROR_INPUT, path,
                                     "is the data directory of one server; name another folder for the dump");
    }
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

static bool save_server(const char *path, const struct world *world, const struct world_node *node, GError **error)
{
    char *version = g_build_filename(path, VERSION_FOLDER, NULL);
    bool ok = g_mkdir_with_parents(version, FOLDER_MODE) == 0 ||
              data_directory_refuse(error, DATA_DIRECTORY_ERROR_MACHINE, version, g_strerror(errno));
    char *myid = g_strdup_printf("%" PRId64 "\n", world_server_id(world, node->server));
    char *mark = data_mark_text(world, &node->disk);
    ok = ok && save_file(path, "myid", myid, strlen(myid), error) &&
         save_file(path, DATA_MARK, mark, strlen(mark), error);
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
    g_free(mark);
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
            ok = save_server(folder, world, node, error);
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
