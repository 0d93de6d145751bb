/* A staging folder holds:
 *
 *   lock     its process has locked this file
 *   new/     the new entries
 *   old/     the old ones, once they are moved aside
 *   ready/   new/ gets this name when all old entries are aside
 *
 * So a commit that has ended early is completed if ready/ exists, and is undone otherwise.
 */
#include "sim/store/output/output_folder.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <glib/gstdio.h>

#include "sim/base/files/folder.h"

#define UNIQUE "XXXXXX"
#define MODE_FOLDER 0777 /* less what the umask takes */
#define MODE_BITS 07777U
#define STAGING_TRIES 5

struct output_folder {
    char *path, *staging, *fresh;
    int lock;
    GPtrArray *dropped;
    GHashTable *linked; /* from name to kind: files that go where a link, a pipe or a device leads */
};

/* ---- files ---- */

static bool fail(const char *doing, const char *path, int reason, GError **error)
{
    bool is_machine = reason == ENOSPC || reason == EDQUOT || reason == EIO || reason == ENOMEM;
    g_set_error(error, OUTPUT_ERROR, is_machine ? OUTPUT_ERROR_MACHINE : OUTPUT_ERROR_REFUSED,
                "cannot %s the folder '%s': %s%s", doing, path, g_strerror(reason),
                is_machine ? "" : "; name a folder that you may write in");
    return false;
}

/* Its type and permissions, without following a link; 0 if it is not there. */
static mode_t mode_of(const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    struct stat status;
    return lstat(path, &status) == 0 ? status.st_mode : 0;
}

/* Empty for anything but a folder, also for a link to one. */
static GPtrArray *names_in(const char *path)
{
    GPtrArray *names = S_ISDIR(mode_of(path, NULL)) ? folder_names(path, NULL) : NULL;
    return names != NULL ? names : g_ptr_array_new();
}

/* This and the other functions that return an int give 0, or the reason why not. */
static int sync_one(const char *path)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    /* Some file systems cannot sync a folder, and one that may be written need not be readable. */
    int reason = (file >= 0 && fsync(file) == 0) || errno == EINVAL || errno == EACCES ? 0 : errno;
    if (file >= 0) {
        close(file);
    }
    return reason;
}

static int sync_all(const char *path)
{
    g_autoptr(GPtrArray) names = names_in(path);
    int reason = 0;
    for (guint i = 0; reason == 0 && i < names->len; i++) {
        g_autofree char *inner = g_build_filename(path, names->pdata[i], NULL);
        reason = sync_all(inner);
    }
    return reason != 0 ? reason : sync_one(path);
}

/* Replaces nothing, and passes over a name that `from` lacks. */
static int move(const char *from, const char *to, const GPtrArray *names)
{
    for (guint i = 0; i < names->len; i++) {
        g_autofree char *source = g_build_filename(from, names->pdata[i], NULL);
        g_autofree char *target = g_build_filename(to, names->pdata[i], NULL);
        if (mode_of(source, NULL) != 0 && mode_of(target, NULL) == 0 && g_rename(source, target) != 0) {
            return errno;
        }
    }
    return names->len == 0 ? 0 : sync_one(to);
}

/* ---- staging folders ---- */

/* Returns the open file that holds the lock, or -1 with errno.  Where the file system has no locks, nobody is kept out. */
static int lock(const char *staging)
{
    g_autofree char *path = g_build_filename(staging, "lock", NULL);
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (file >= 0 && ((flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) || mode_of(path, NULL) == 0)) {
        close(file);
        errno = ENOENT; /* to its maker, it is as good as removed */
        return -1;
    }
    return file;
}

/* Completes or undoes its commit, gives up the lock and removes it.  If a move fails, it stays for the next try. */
static bool settle(const char *path, const char *staging, int locked)
{
    g_autofree char *old = g_build_filename(staging, "old", NULL);
    g_autofree char *ready = g_build_filename(staging, "ready", NULL);
    const char *from = mode_of(ready, NULL) != 0 ? ready : old;
    g_autoptr(GPtrArray) names = names_in(from);
    bool ok = move(from, path, names) == 0;
    if (ok) {
        folder_remove(old); /* first, because without ready/ it would be brought back */
    }
    close(locked); /* NFS cannot remove a folder with an open file */
    if (ok) {
        folder_remove(staging);
    }
    return ok;
}

bool output_folder_recover(const char *path)
{
    g_autofree char *itself = g_build_filename(path, ".", NULL); /* the user may name a link */
    g_autoptr(GPtrArray) names = names_in(itself);
    bool is_clean = true;
    for (guint i = 0; i < names->len; i++) {
        if (g_str_has_prefix(names->pdata[i], OUTPUT_STAGING)) {
            g_autofree char *staging = g_build_filename(path, names->pdata[i], NULL);
            int locked = S_ISDIR(mode_of(staging, NULL)) ? lock(staging) : -1;
            is_clean &= locked >= 0 && settle(path, staging, locked);
        }
    }
    return is_clean;
}

bool output_folder_make(const char *path, GError **error)
{
    if (path == NULL) {
        return true;
    }
    if (g_mkdir_with_parents(path, MODE_FOLDER) != 0) {
        return fail("make", path, errno, error);
    }
    if (g_access(path, W_OK | X_OK) != 0) {
        return fail("write in", path, errno, error);
    }
    output_folder_recover(path);
    return true;
}

static void free_folder(struct output_folder *folder)
{
    g_hash_table_unref(folder->linked);
    g_ptr_array_unref(folder->dropped);
    g_free(folder->fresh);
    g_free(folder->staging);
    g_free(folder->path);
    g_free(folder);
}

/* Until it is locked, another process may take it for a leftover and remove it. */
static int make_staging(struct output_folder *folder)
{
    int reason = ENOENT;
    for (int i = 0; reason == ENOENT && i < STAGING_TRIES; i++) {
        g_free(folder->staging);
        folder->staging = g_build_filename(folder->path, OUTPUT_STAGING UNIQUE, NULL);
        bool is_made = g_mkdtemp_full(folder->staging, MODE_FOLDER) != NULL;
        reason = is_made && (folder->lock = lock(folder->staging)) >= 0 ? 0 : errno;
        if (is_made && reason != 0) {
            folder_remove(folder->staging);
        }
    }
    folder->fresh = g_build_filename(folder->staging, "new", NULL);
    return reason != 0 || g_mkdir(folder->fresh, MODE_FOLDER) == 0 ? reason : errno;
}

struct output_folder *output_folder_begin(const char *path, GError **error)
{
    if (!output_folder_make(path, error)) {
        return NULL;
    }
    struct output_folder *folder = g_new(struct output_folder, 1);
    *folder = (struct output_folder){.path = g_strdup(path),
                                     .lock = -1,
                                     .dropped = g_ptr_array_new_with_free_func(g_free),
                                     .linked = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL)};
    int reason = make_staging(folder);
    if (reason != 0) {
        output_folder_end(folder, fail("write in", path, reason, error), NULL);
        return NULL;
    }
    return folder;
}

/* ---- entries ---- */

char *output_folder_path(const struct output_folder *folder, const char *name)
{
    return g_build_filename(folder->fresh, name, NULL);
}

char *output_folder_final(const char *text)
{
    g_autoptr(GRegex) staged = g_regex_new("/\\" OUTPUT_STAGING "\\w+/new\\b", G_REGEX_RAW, 0, NULL);
    return g_regex_replace_literal(staged, text, -1, 0, "", 0, NULL);
}

char *output_folder_file(struct output_folder *folder, const char *name, enum output_kind kind, GError **error)
{
    g_autofree char *path = g_build_filename(folder->path, name, NULL);
    if (!output_check(path, kind, error)) {
        return NULL;
    }
    mode_t mode = mode_of(path, NULL);
    if (mode != 0 && !S_ISREG(mode)) {
        g_hash_table_insert(folder->linked, g_strdup(name), GUINT_TO_POINTER(kind));
    }
    return output_folder_path(folder, name);
}

bool output_folder_write(struct output_folder *folder, const char *name, enum output_kind kind, const char *text,
                         GError **error)
{
    g_autofree char *path = output_folder_file(folder, name, kind, error);
    return path != NULL && output_write(path, kind, text, strlen(text), error);
}

void output_folder_drop(struct output_folder *folder, const char *name)
{
    if (g_str_has_suffix(name, "/") || !S_ISDIR(mode_of(folder->path, name))) {
        g_ptr_array_add(folder->dropped, g_strndup(name, strcspn(name, "/")));
    }
}

void output_folder_drop_own(struct output_folder *folder, const char *name, enum output_kind kind)
{
    g_autofree char *path = g_build_filename(folder->path, name, NULL);
    if (strchr(name, '/') == NULL && S_ISREG(mode_of(path, NULL)) && output_check(path, kind, NULL)) {
        output_folder_drop(folder, name);
    }
}

/* ---- the commit ---- */

/* Such a file lies outside the folder, so it cannot change together with the rest.  It goes first, as it may fail. */
static bool write_linked(const struct output_folder *folder, GError **error)
{
    GHashTableIter each;
    g_hash_table_iter_init(&each, folder->linked);
    for (gpointer name, kind; g_hash_table_iter_next(&each, &name, &kind);) {
        g_autofree char *staged = output_folder_path(folder, name);
        g_autofree char *path = g_build_filename(folder->path, name, NULL);
        g_autofree char *text = NULL;
        gsize length = 0;
        if (!g_file_get_contents(staged, &text, &length, error) ||
            !output_write(path, (enum output_kind)GPOINTER_TO_UINT(kind), text, length, error)) {
            return false;
        }
        g_unlink(staged);
    }
    return true;
}

/* Each new entry takes the place and the permissions of the old one. */
static bool inherit(struct output_folder *folder, const GPtrArray *names, GError **error)
{
    for (guint i = 0; i < names->len; i++) {
        const char *name = names->pdata[i];
        g_autofree char *staged = output_folder_path(folder, name);
        mode_t mode = mode_of(folder->path, name);
        if (S_ISDIR(mode) && !g_ptr_array_find_with_equal_func(folder->dropped, name, g_str_equal, NULL)) {
            g_set_error(error, OUTPUT_ERROR, OUTPUT_ERROR_REFUSED,
                        "will not overwrite '%s', which is a folder; move it away", staged);
            return false;
        }
        if (S_ISREG(mode) && S_ISREG(mode_of(staged, NULL)) && !output_is_private()) {
            chmod(staged, mode & MODE_BITS); /* where files have no permissions, that fails and is no loss */
        }
        output_folder_drop(folder, name);
    }
    return true;
}

/* After a failure, settle() brings the old entries back. */
static int exchange(const struct output_folder *folder, const GPtrArray *names)
{
    g_autofree char *old = g_build_filename(folder->staging, "old", NULL);
    g_autofree char *ready = g_build_filename(folder->staging, "ready", NULL);
    int reason = g_mkdir(old, MODE_FOLDER) == 0 ? move(folder->path, old, folder->dropped) : errno;
    if (reason != 0 || g_rename(folder->fresh, ready) != 0) {
        return reason != 0 ? reason : errno;
    }
    reason = sync_one(folder->staging);
    reason = reason != 0 ? reason : move(ready, folder->path, names);
    if (reason != 0 && move(folder->path, ready, names) == 0) {
        g_rename(ready, folder->fresh);
    }
    return reason;
}

static void name_final_paths(GError *error)
{
    g_autofree char *message = error->message;
    error->message = output_folder_final(message);
}

bool output_folder_end(struct output_folder *folder, bool commits, GError **error)
{
    g_autoptr(GError) problem = NULL;
    bool ok = commits && write_linked(folder, &problem);
    g_autoptr(GPtrArray) names = names_in(folder->fresh);
    ok = ok && inherit(folder, names, &problem);
    int reason = ok ? sync_all(folder->fresh) : 0;
    sigset_t all, before;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    reason = ok && reason == 0 ? exchange(folder, names) : reason;
    if (folder->lock >= 0) {
        settle(folder->path, folder->staging, folder->lock);
    }
    sigprocmask(SIG_SETMASK, &before, NULL);
    ok = ok && (reason == 0 || fail("write in", folder->path, reason, &problem));
    free_folder(folder);
    if (error != NULL && *error == NULL) {
        *error = g_steal_pointer(&problem);
    }
    if (error != NULL && *error != NULL) {
        name_final_paths(*error);
    }
    return ok;
}
