#include "checker/drivers/runs/scenario_files.h"

#include <string.h>

#include "checker/drivers/runs/choice.h"
#include "sim/base/host/installed.h"
#include "sim/base/host/status.h"
#include "sim/scenario/files_part.h"
#include "sim/store/output/output_folder.h"
#include "sim/syntax/scenario_line.h"

/* ---- folders ------------------------------------------------------------------------------------------------------ */

/* What is in the folder, as paths, sorted. */
static GPtrArray *list_folder(const char *folder, GError **error)
{
    GPtrArray *paths = FILES->folder_names(folder, error);
    for (guint i = 0; paths != NULL && i < paths->len; i++) {
        g_autofree char *name = paths->pdata[i];
        paths->pdata[i] = g_build_filename(folder, name, NULL);
    }
    return paths;
}

#define LABS "/labs"

/* A lab's scenarios need a student's file. */
static bool is_for_labs(const char *path)
{
    return g_str_has_suffix(path, LABS);
}

/* What is written for the explorer would break other expectations when simulated, and not everybody has the library libraft.
 * Nor does everybody have Java, kazoo or Apache's C client, but a user's folder may be called java or programs. */
static bool stands_apart(const char *path)
{
    g_autofree char *example_of_kazoo = g_build_filename(path, "double-barrier-hangs.scn", NULL);
    g_autofree char *example_of_systems = g_build_filename(path, "flink.yaml", NULL);
    return g_str_has_suffix(path, "/explore") || g_str_has_suffix(path, "/libraft") ||
           g_str_has_suffix(path, "protocols/java") || g_file_test(example_of_kazoo, G_FILE_TEST_EXISTS) ||
           g_str_has_suffix(path, "protocols/libzookeeper") || g_str_has_suffix(path, "apache/holds") ||
           (g_str_has_suffix(path, "programs/systems") && g_file_test(example_of_systems, G_FILE_TEST_EXISTS));
}

/* Folders in the folder too: what is in them takes their place.  Those that stand apart are left out, and added to `apart` unless that is NULL. */
static bool add_folder(GPtrArray *files, const char *folder, GPtrArray *apart, GError **error)
{
    GPtrArray *waiting = list_folder(folder, error);
    bool ok = waiting != NULL;
    for (guint next = 0; ok && next < waiting->len; next++) {
        const char *path = waiting->pdata[next];
        if (g_file_test(path, G_FILE_TEST_IS_DIR)) {
            if (stands_apart(path) && apart != NULL) {
                g_ptr_array_add(apart, g_strdup(path));
            }
            if (stands_apart(path) || is_for_labs(path) || strstr(path, "/" OUTPUT_STAGING) != NULL) {
                continue;
            }
            GPtrArray *inner = list_folder(path, error);
            ok = inner != NULL;
            for (guint i = 0; ok && i < inner->len; i++) {
                g_ptr_array_insert(waiting, (gint)(next + 1 + i), g_strdup(inner->pdata[i]));
            }
            if (ok) {
                g_ptr_array_free(inner, TRUE);
            }
        } else if (g_str_has_suffix(path, ".scn")) {
            g_ptr_array_add(files, g_strdup(path));
        }
    }
    if (waiting != NULL) {
        g_ptr_array_free(waiting, TRUE);
    }
    return ok;
}

/* ---- the library --------------------------------------------------------------------------------------------------- */

#define LIBRARY "scenarios"

struct known {
    char *path;
    char *name; /* its path below the library, without .scn */
};

static void free_known(gpointer at)
{
    struct known *known = at;
    g_free(known->path);
    g_free(known->name);
    g_free(known);
}

static char *without_suffix(const char *name)
{
    return g_strndup(name, strlen(name) - (g_str_has_suffix(name, ".scn") ? 4 : 0));
}

static const char *known_name(const void *self, size_t index)
{
    const GPtrArray *library = self;
    return index < library->len ? ((const struct known *)library->pdata[index])->name : NULL;
}

static bool is_known(const GPtrArray *library, const char *name)
{
    const char *other;
    for (size_t i = 0; (other = known_name(library, i)) != NULL; i++) {
        if (strcmp(other, name) == 0) {
            return true;
        }
    }
    return false;
}

/* What is there already under the same name hides the other one. */
static bool add_known(GPtrArray *library, const char *folder, GError **error)
{
    GPtrArray *files = g_ptr_array_new_with_free_func(g_free);
    GPtrArray *apart = g_ptr_array_new_with_free_func(g_free);
    bool ok = add_folder(files, folder, apart, error);
    for (guint i = 0; ok && i < apart->len; i++) {
        ok = add_folder(files, apart->pdata[i], apart, error);
    }
    for (guint i = 0; ok && i < files->len; i++) {
        const char *path = files->pdata[i];
        char *name = without_suffix(path + strlen(folder) + 1);
        if (is_known(library, name)) {
            g_free(name);
            continue;
        }
        struct known *known = g_new(struct known, 1);
        *known = (struct known){g_strdup(path), name};
        g_ptr_array_add(library, known);
    }
    g_ptr_array_free(apart, TRUE);
    g_ptr_array_free(files, TRUE);
    return ok;
}

/* Here, and beside the program; NULL after the last. */
static char **library_folders(void)
{
    char **folders = g_new0(char *, 3);
    unsigned count = 0;
    if (g_file_test(LIBRARY, G_FILE_TEST_IS_DIR)) {
        folders[count++] = g_strdup(LIBRARY);
    }
    folders[count] = installed_path(LIBRARY);
    return folders;
}

static GPtrArray *load_library(GError **error)
{
    GPtrArray *library = g_ptr_array_new_with_free_func(free_known);
    char **folders = library_folders();
    bool ok = true;
    for (char **folder = folders; ok && *folder != NULL; folder++) {
        ok = add_known(library, *folder, error);
    }
    g_strfreev(folders);
    if (!ok) {
        g_ptr_array_free(library, TRUE);
        return NULL;
    }
    return library;
}

char **scenario_library(GError **error)
{
    GPtrArray *library = load_library(error);
    if (library == NULL) {
        return NULL;
    }
    char **paths = g_new0(char *, library->len + 1);
    for (guint i = 0; i < library->len; i++) {
        paths[i] = g_steal_pointer(&((struct known *)library->pdata[i])->path);
    }
    g_ptr_array_free(library, TRUE);
    return paths;
}

/* Where it can only be a path, whoever opens it says what is wrong with it. */
static bool is_plain_path(const char *name)
{
    return g_path_is_absolute(name) || name[0] == '.' || name[0] == '\0';
}

/* The folder here, or that of the library; NULL if no folder has that name. */
static char *find_folder(const char *name)
{
    if (g_file_test(name, G_FILE_TEST_IS_DIR)) {
        return g_strdup(name);
    }
    if (is_plain_path(name)) {
        return NULL;
    }
    bool is_whole = g_str_has_prefix(name, LIBRARY) && (name[strlen(LIBRARY)] == '/' || name[strlen(LIBRARY)] == '\0');
    char *found = NULL;
    char **folders = library_folders();
    for (char **folder = folders; *folder != NULL && found == NULL; folder++) {
        char *path = g_build_filename(*folder, is_whole ? name + strlen(LIBRARY) : name, NULL);
        found = g_file_test(path, G_FILE_TEST_IS_DIR) ? g_steal_pointer(&path) : NULL;
        g_free(path);
    }
    g_strfreev(folders);
    return found;
}

/* ---- by name ------------------------------------------------------------------------------------------------------- */

enum nearness {
    MEANT_EXACTLY,
    MEANT_IN_PART,
    FOR_OTHERS_EXACTLY, /* for the explorer when it does not ask, or for simulations when it does */
    FOR_OTHERS_IN_PART,
    NOT_MEANT,
};

struct wanted {
    const char *text; /* as typed */
    char *name;
    bool is_whole; /* scenarios/NAME: no other folder is meant */
    bool explores;
};

static bool is_explored(const char *name)
{
    return g_str_has_prefix(name, "explore/") || strstr(name, "/explore/") != NULL;
}

static enum nearness nearness_of(const struct known *known, const struct wanted *wanted)
{
    bool is_exact = strcmp(known->name, wanted->name) == 0;
    size_t length = strlen(known->name);
    size_t end = strlen(wanted->name);
    bool is_part = !wanted->is_whole && length > end && known->name[length - end - 1] == '/' &&
                   strcmp(known->name + length - end, wanted->name) == 0;
    if (!is_exact && !is_part) {
        return NOT_MEANT;
    }
    if (is_explored(known->name) == wanted->explores) {
        return is_exact ? MEANT_EXACTLY : MEANT_IN_PART;
    }
    return is_exact ? FOR_OTHERS_EXACTLY : FOR_OTHERS_IN_PART;
}

static void refuse_unknown(const GPtrArray *library, const struct wanted *wanted, GError **error)
{
    const char *near = nearest_name(wanted->name, known_name, library);
    char *folder = find_folder(wanted->text);
    if (folder != NULL) {
        g_set_error(error, USAGE_ERROR, 0, "%s is a folder; 'zksim sweep' runs all scenarios in it", folder);
    } else if (near != NULL) {
        g_set_error(error, USAGE_ERROR, 0, "%s: No such file or scenario; did you mean '%s'?", wanted->text, near);
    } else {
        g_set_error(error, USAGE_ERROR, 0, "%s: No such file or scenario; 'zksim list scenarios' shows them",
                    wanted->text);
    }
    g_free(folder);
}

/* The nearest one; NULL with an error if there is none, or several. */
static char *choose(const GPtrArray *library, const struct wanted *wanted, GError **error)
{
    enum nearness nearest = NOT_MEANT;
    const struct known *chosen = NULL;
    GString *names = g_string_new(NULL);
    unsigned count = 0;
    for (guint i = 0; i < library->len; i++) {
        const struct known *known = library->pdata[i];
        enum nearness nearness = nearness_of(known, wanted);
        if (nearness < nearest) {
            nearest = nearness;
            chosen = known;
            count = 0;
            g_string_truncate(names, 0);
        }
        if (nearness == nearest && nearness != NOT_MEANT) {
            g_string_append_printf(names, "%s%s", count++ == 0 ? "" : ", ", known->name);
        }
    }
    if (count == 0) {
        refuse_unknown(library, wanted, error);
    } else if (count > 1) {
        g_set_error(error, USAGE_ERROR, 0, "%s: %u scenarios have this name; choose one of %s", wanted->text, count,
                    names->str);
    }
    g_string_free(names, TRUE);
    return count == 1 ? g_strdup(chosen->path) : NULL;
}

static bool is_file(const char *path)
{
    return g_file_test(path, G_FILE_TEST_EXISTS) && !g_file_test(path, G_FILE_TEST_IS_DIR);
}

/* A file that is not there, while another one with nearly its name is. */
static bool refuse_misspelt(const char *path, GError **error)
{
    char *near = g_file_test(path, G_FILE_TEST_EXISTS) ? NULL : choice_nearest_file(path);
    if (near != NULL) {
        g_set_error(error, USAGE_ERROR, 0, "%s: No such file; did you mean '%s'?", path, near);
    }
    g_free(near);
    return near != NULL;
}

/* Whether load_library() could give a scenario this name, or would if it listed the labs. */
static bool may_be_listed(const char *name)
{
    g_autofree char *path = g_strconcat("/", name, NULL);
    return strstr(path, "/./") == NULL && strstr(path, "/../") == NULL && strstr(path, "//") == NULL &&
           strstr(path, "/" OUTPUT_STAGING) == NULL;
}

/* What choose() would give for a full name, or NULL if only the list can tell.  Listing the library takes longer than a
 * short run, and a campaign asks for each seed. */
static char *find_exactly(const struct wanted *wanted)
{
    if (!may_be_listed(wanted->name) || (wanted->explores && !wanted->is_whole && !is_explored(wanted->name))) {
        return NULL;
    }
    g_auto(GStrv) folders = library_folders();
    for (char **folder = folders; *folder != NULL; folder++) {
        g_autofree char *path = g_strconcat(*folder, "/", wanted->name, ".scn", NULL);
        if (g_file_test(path, G_FILE_TEST_EXISTS | G_FILE_TEST_IS_SYMLINK) && !g_file_test(path, G_FILE_TEST_IS_DIR)) {
            return g_steal_pointer(&path);
        }
    }
    return NULL;
}

char *scenario_find(const char *name, bool explores, GError **error)
{
    char *file = g_strdup_printf("%s.scn", name);
    if (is_file(name) || (!is_file(file) && is_plain_path(name))) {
        g_free(file);
        return refuse_misspelt(name, error) ? NULL : g_strdup(name);
    }
    if (is_file(file)) {
        return file;
    }
    g_free(file);
    bool is_whole = g_str_has_prefix(name, LIBRARY "/");
    struct wanted wanted = {name, without_suffix(is_whole ? name + strlen(LIBRARY "/") : name), is_whole, explores};
    char *path = find_exactly(&wanted);
    if (path == NULL) {
        g_autoptr(GPtrArray) library = load_library(error);
        path = library == NULL ? NULL : choose(library, &wanted, error);
    }
    g_free(wanted.name);
    return path;
}

char *library_find(const char *name)
{
    if (is_plain_path(name) || strstr(name, "..") != NULL) {
        return NULL;
    }
    g_autofree char *whole =
        g_str_has_prefix(name, LIBRARY "/") ? g_strdup(name) : g_build_filename(LIBRARY, name, NULL);
    char *path = g_file_test(whole, G_FILE_TEST_EXISTS) ? g_steal_pointer(&whole) : installed_path(whole);
    return path != NULL ? path : scenario_find(name, false, NULL);
}

/* ---- what a command line names --------------------------------------------------------------------------------------- */

static bool add_named(GPtrArray *files, const char *name, GError **error)
{
    char *folder = find_folder(name);
    if (folder == NULL) {
        char *file = scenario_find(name, false, error);
        if (file != NULL) {
            g_ptr_array_add(files, file);
        }
        return file != NULL;
    }
    guint before = files->len;
    bool ok = add_folder(files, folder, NULL, error);
    if (ok && files->len == before) {
        g_set_error(error, USAGE_ERROR, 0, "there is no scenario in %s", folder);
        ok = false;
    }
    g_free(folder);
    return ok;
}

char **scenario_files(char *const *names, GError **error)
{
    GPtrArray *files = g_ptr_array_new();
    bool ok = true;
    for (size_t i = 0; ok && names[i] != NULL; i++) {
        ok = add_named(files, names[i], error);
    }
    g_ptr_array_add(files, NULL);
    char **paths = (char **)(void *)g_ptr_array_free(files, FALSE);
    if (!ok) {
        g_strfreev(paths);
        return NULL;
    }
    return paths;
}

char *scenario_to_type(const char *path)
{
    char *folder = installed_path(LIBRARY);
    bool is_inside = folder != NULL && g_str_has_prefix(path, folder) && path[strlen(folder)] == '/';
    char *name = is_inside ? without_suffix(path + strlen(folder) + 1) : NULL;
    char *found = name == NULL || !may_be_listed(name) ? NULL : scenario_find(name, false, NULL);
    char *typed = g_strdup(found != NULL && strcmp(found, path) == 0 ? name : path);
    g_free(found);
    g_free(name);
    g_free(folder);
    return typed;
}

const char *scenario_shown(const char *path)
{
    static const char *last, *shown; /* a sweep asks for each run */
    if (g_strcmp0(path, last) != 0) {
        g_autofree char *name = scenario_to_type(path);
        last = g_intern_string(path);
        shown = g_intern_string(name);
    }
    return shown;
}

char *scenario_shown_in(const char *message)
{
    const char *end = strstr(message, ".scn: ");
    if (end == NULL) {
        return g_strdup(message);
    }
    end += strlen(".scn");
    g_autofree char *path = g_strndup(message, (size_t)(end - message)), *name = scenario_to_type(path);
    return g_strconcat(name, end, NULL);
}
