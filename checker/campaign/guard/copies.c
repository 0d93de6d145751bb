#include <fcntl.h>
#include <glib/gstdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "checker/campaign/guard/guard.h"
#include "sim/words/folder.h"

#define COPIES_KEPT 4U

static gint compare_ages(gconstpointer a, gconstpointer b)
{
    struct stat left = {0}, right = {0};
    lstat(*(char *const *)a, &left);
    lstat(*(char *const *)b, &right);
    return (left.st_mtime < right.st_mtime) - (left.st_mtime > right.st_mtime);
}

static void remove_old_copies(const char *folder, const char *used)
{
    g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GDir) copies = g_dir_open(folder, 0, NULL);
    for (const char *name; copies != NULL && (name = g_dir_read_name(copies)) != NULL;) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        if (!g_str_equal(path, used)) {
            g_ptr_array_add(paths, g_steal_pointer(&path));
        }
    }
    g_ptr_array_sort(paths, compare_ages);
    for (guint i = COPIES_KEPT - 1; i < paths->len; i++) {
        /* If the removal is interrupted, the rest must not pass for a whole copy. */
        g_autofree char *doomed = g_strconcat(paths->pdata[i], ".old", NULL);
        if (g_rename(paths->pdata[i], doomed) == 0) {
            folder_remove(doomed);
        }
    }
}

int guard_reserve_copy(const char *copy)
{
    g_autofree char *folder = g_path_get_dirname(copy);
    g_mkdir_with_parents(folder, 0700);
    int lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (lock >= 0) {
        if (flock(lock, LOCK_EX | LOCK_NB) == 0) { /* Otherwise another guard may be using any of the copies. */
            remove_old_copies(folder, copy);
        }
        flock(lock, LOCK_SH);
    }
    utimensat(AT_FDCWD, copy, NULL, 0);
    return lock;
}
