#include "sim/base/host/cache.h"

#include <fcntl.h>
#include <glib/gstdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/files/folder.h"

#define OCTETS_MAX (G_GINT64_CONSTANT(1) << 30)
#define BLOCK_OCTETS 4096
#define RECENT_SECONDS 3600
#define STAMP ".pruned"

static const char *const folders[CACHE_PARTS] = {
    [CACHE_COMPILED] = "",     [CACHE_CLASSES] = "classes",     [CACHE_REPEATABLE] = "repeatable",
    [CACHE_OUTPUT] = "output", [CACHE_REVISIONS] = "revisions", [CACHE_BUGS] = "bugs"};

#define HEX(digits) "[0-9a-f]{" digits "}"
#define UNFINISHED "([.]unfinished|[.][0-9]+[.]partial)?([.]old)*"

/* The names that zksim makes.  Anything else may be a user's file. */
static const char *const patterns[CACHE_PARTS] = {
    [CACHE_COMPILED] = HEX("24") "([.]s?o)?|java-[0-9]+-" HEX("12") "-" HEX("16"),
    [CACHE_CLASSES] = HEX("16") "|" HEX("64"),
    [CACHE_REPEATABLE] = HEX("64"),
    [CACHE_OUTPUT] = ".+-" HEX("10") "[.]txt",
    [CACHE_REVISIONS] = HEX("40") "|" HEX("64"),
    [CACHE_BUGS] = HEX("64"),
};

struct entry {
    gint64 used, octets;
    char path[];
};

char *cache_path(enum cache_part part, const char *name)
{
    g_autofree char *path = g_build_filename(g_get_user_cache_dir(), "zksim", folders[part], name, NULL);
    return g_canonicalize_filename(path, NULL);
}

/* Returns 0 if it is missing.  A folder's time of access would show the latest pruning. */
static gint64 last_use(const char *path)
{
    struct stat status;
    return lstat(path, &status) != 0 ? 0 : MAX(status.st_mtime, S_ISREG(status.st_mode) ? status.st_atime : 0);
}

static bool is_recent(const char *path)
{
    gint64 age = g_get_real_time() / G_USEC_PER_SEC - last_use(path);
    return ABS(age) < RECENT_SECONDS;
}

/* It follows no link. */
static gint64 size_of(const char *top)
{
    gint64 octets = 0;
    g_autoptr(GPtrArray) open = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(open, g_strdup(top));
    while (open->len > 0) {
        g_autofree char *path = g_ptr_array_steal_index(open, open->len - 1);
        struct stat status = {0};
        lstat(path, &status);
        octets += (status.st_size / BLOCK_OCTETS + 1) * BLOCK_OCTETS;
        g_autoptr(GDir) folder = S_ISDIR(status.st_mode) ? g_dir_open(path, 0, NULL) : NULL;
        for (const char *name; folder != NULL && (name = g_dir_read_name(folder)) != NULL;) {
            g_ptr_array_add(open, g_build_filename(path, name, NULL));
        }
    }
    return octets;
}

static bool is_own(const char *path)
{
    struct stat status;
    return lstat(path, &status) == 0 && status.st_uid == geteuid() && !S_ISLNK(status.st_mode);
}

/* Returns their size.  Only the cache as a whole may lie behind a link. */
static gint64 add_entries(GPtrArray *entries, enum cache_part part)
{
    gint64 octets = 0;
    g_autofree char *top = cache_path(part, NULL);
    g_autofree char *pattern = g_strconcat("^(", patterns[part], ")" UNFINISHED "\\z", NULL);
    g_autoptr(GRegex) names = g_regex_new(pattern, G_REGEX_RAW, 0, NULL);
    g_autoptr(GDir) folder = part == CACHE_COMPILED || is_own(top) ? g_dir_open(top, 0, NULL) : NULL;
    for (const char *name; folder != NULL && (name = g_dir_read_name(folder)) != NULL;) {
        g_autofree char *path = cache_path(part, name);
        if (g_regex_match(names, name, 0, NULL) && is_own(path)) {
            struct entry *entry = g_malloc(sizeof *entry + strlen(path) + 1);
            entry->used = last_use(path);
            entry->octets = size_of(path);
            g_stpcpy(entry->path, path);
            octets += entry->octets;
            g_ptr_array_add(entries, entry);
        }
    }
    return octets;
}

static gint compare_uses(gconstpointer a, gconstpointer b)
{
    const struct entry *left = *(struct entry *const *)a, *right = *(struct entry *const *)b;
    return (left->used > right->used) - (left->used < right->used);
}

/* If the removal is interrupted, the rest must not pass for a whole entry. */
static bool remove_unused(const char *path)
{
    g_autofree char *doomed = g_strconcat(path, ".old", NULL);
    int lock = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    bool goes = (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) == 0) && !is_recent(path) && g_rename(path, doomed) == 0;
    if (goes) {
        folder_remove(doomed);
    }
    if (lock >= 0) {
        close(lock);
    }
    return goes;
}

static void prune(void)
{
    gint64 octets = 0;
    g_autoptr(GPtrArray) entries = g_ptr_array_new_with_free_func(g_free);
    for (int part = 0; part < CACHE_PARTS; part++) {
        octets += add_entries(entries, (enum cache_part)part);
    }
    g_ptr_array_sort(entries, compare_uses);
    for (guint i = 0; i < entries->len && octets > OCTETS_MAX; i++) {
        const struct entry *entry = entries->pdata[i];
        octets -= remove_unused(entry->path) ? entry->octets : 0;
    }
}

void cache_use(const char *entry)
{
    bool is_folder = g_file_test(entry, G_FILE_TEST_IS_DIR);
    const struct timespec times[] = {{.tv_nsec = UTIME_NOW}, {.tv_nsec = is_folder ? UTIME_NOW : UTIME_OMIT}};
    utimensat(AT_FDCWD, entry, times, AT_SYMLINK_NOFOLLOW);
    g_autofree char *stamp = cache_path(CACHE_COMPILED, STAMP);
    if (!is_recent(stamp) && g_file_set_contents(stamp, "", 0, NULL)) {
        prune();
    }
}

int cache_hold(const char *entry)
{
    int lock = open(entry, O_RDONLY | O_CLOEXEC);
    if (lock >= 0) {
        flock(lock, LOCK_SH);
    }
    return lock;
}
