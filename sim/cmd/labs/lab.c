#include "sim/cmd/labs/lab.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cmd/cli/installed.h"

#define LABS "scenarios/labs"
#define START "start"

/* ---- reading a lab's folder --------------------------------------------------------------------------------------------- */

static void free_test(gpointer at)
{
    struct lab_test *test = at;
    g_free(test->name);
    g_free(test->scenario);
    g_free(test->title);
    g_free(test->frame);
    g_strfreev(test->faults);
    g_free(test);
}

static void free_lab(gpointer at)
{
    struct lab *lab = at;
    g_free(lab->folder);
    g_free(lab->title);
    g_free(lab->file);
    g_strfreev(lab->files);
    g_ptr_array_free(lab->tests, TRUE);
    g_free(lab);
}

/* "1..40" */
static bool read_seeds(GKeyFile *file, const char *group, struct lab_test *test, GError **error)
{
    char *text = g_key_file_get_string(file, group, "seeds", error);
    char **ends = g_strsplit(text == NULL ? "" : text, "..", 2);
    bool ok = text != NULL && g_strv_length(ends) == 2 &&
              command_parse_number(ends[0], "seeds", 0, UINT64_MAX, &test->first_seed, error) &&
              command_parse_number(ends[1], "seeds", test->first_seed, UINT64_MAX, &test->last_seed, error);
    if (!ok && error != NULL && *error == NULL) {
        g_set_error(error, COMMAND_ERROR, 0, "[%s] seeds=%s: A..B is needed", group, text);
    }
    g_strfreev(ends);
    g_free(text);
    return ok;
}

static void name_scenario(const struct lab *lab, const char *group, struct lab_test *test)
{
    char *name = g_strconcat(group, ".scn", NULL);
    test->frame = test->faults == NULL ? NULL : g_build_filename(lab->folder, START, name, NULL);
    test->scenario = test->faults == NULL ? g_build_filename(lab->folder, name, NULL) : g_strdup(name);
    g_free(name);
}

static bool read_after(GKeyFile *file, const struct lab *lab, struct lab_test *test, GError **error)
{
    char *name = g_key_file_get_string(file, test->name, "after", NULL);
    for (guint i = 0; name != NULL && i < lab->tests->len - 1; i++) {
        const struct lab_test *before = g_ptr_array_index(lab->tests, i);
        test->after = strcmp(before->name, name) == 0 ? before : test->after;
    }
    bool ok = name == NULL || test->after != NULL;
    if (!ok) {
        g_set_error(error, COMMAND_ERROR, 0, "[%s] after=%s: no test of that name stands before it", test->name, name);
    }
    g_free(name);
    return ok;
}

static bool read_test(GKeyFile *file, const char *group, struct lab *lab, GError **error)
{
    struct lab_test *test = g_new0(struct lab_test, 1);
    g_ptr_array_add(lab->tests, test);
    test->name = g_strdup(group);
    char *faults = g_key_file_get_string(file, group, "faults", NULL);
    test->faults = faults == NULL ? NULL : g_strsplit(faults, " ", -1);
    g_free(faults);
    name_scenario(lab, group, test);
    test->explores = !g_key_file_has_key(file, group, "seeds", NULL);
    test->title = g_key_file_get_string(file, group, "title", error);
    char *points = test->title == NULL ? NULL : g_key_file_get_string(file, group, "points", error);
    uint64_t number = 0;
    bool ok = points != NULL && command_parse_number(points, "points", 1, 1000, &number, error) &&
              (test->explores || read_seeds(file, group, test, error)) && read_after(file, lab, test, error);
    test->points = (unsigned)number;
    g_free(points);
    return ok;
}

static bool read_lab(GKeyFile *file, struct lab *lab, GError **error)
{
    lab->title = g_key_file_get_string(file, "lab", "title", error);
    lab->file = lab->title == NULL ? NULL : g_key_file_get_string(file, "lab", "file", error);
    char *minutes = lab->file == NULL ? NULL : g_key_file_get_string(file, "lab", "minutes", error);
    bool ok = minutes != NULL && command_parse_number(minutes, "minutes", 1, 1000, &lab->minutes, error);
    g_free(minutes);
    lab->is_mistaken = g_key_file_get_boolean(file, "lab", "mistaken", NULL);
    char **groups = g_key_file_get_groups(file, NULL);
    for (size_t i = 0; ok && groups[i] != NULL; i++) {
        ok = strcmp(groups[i], "lab") == 0 || read_test(file, groups[i], lab, error);
    }
    g_strfreev(groups);
    return ok;
}

static gint compare_texts(gconstpointer a, gconstpointer b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static char **files_to_start(const struct lab *lab, GError **error)
{
    char *folder = g_build_filename(lab->folder, START, NULL);
    GDir *dir = g_dir_open(folder, 0, error);
    GPtrArray *names = g_ptr_array_new();
    const char *name;
    while (dir != NULL && (name = g_dir_read_name(dir)) != NULL) {
        g_ptr_array_add(names, g_strdup(name));
    }
    g_ptr_array_sort(names, compare_texts);
    g_ptr_array_add(names, NULL);
    if (dir != NULL && names->len == 1) {
        g_set_error(error, COMMAND_ERROR, 0, "%s has no file", folder);
    }
    g_clear_pointer(&dir, g_dir_close);
    g_free(folder);
    return (char **)g_ptr_array_free(names, FALSE);
}

static struct lab *open_lab(const char *folder, const char *name, GError **error)
{
    struct lab *lab = g_new0(struct lab, 1);
    lab->folder = g_build_filename(folder, name, NULL);
    lab->number = g_ascii_strtoull(name, NULL, 10);
    lab->tests = g_ptr_array_new_with_free_func(free_test);
    char *path = g_build_filename(lab->folder, "lab.ini", NULL);
    GKeyFile *file = g_key_file_new();
    bool ok = g_key_file_load_from_file(file, path, G_KEY_FILE_NONE, error) && read_lab(file, lab, error);
    g_key_file_free(file);
    lab->files = ok ? files_to_start(lab, error) : NULL;
    ok = ok && lab->files[0] != NULL;
    if (!ok) {
        g_prefix_error(error, "%s: ", path);
        free_lab(lab);
    }
    g_free(path);
    return ok ? lab : NULL;
}

static gint compare_labs(gconstpointer a, gconstpointer b)
{
    const struct lab *left = *(struct lab *const *)a;
    const struct lab *right = *(struct lab *const *)b;
    return (left->number > right->number) - (left->number < right->number);
}

GPtrArray *labs_read(GError **error)
{
    char *folder = installed_path(LABS);
    GDir *dir = g_dir_open(folder == NULL ? LABS : folder, 0, error);
    GPtrArray *labs = g_ptr_array_new_with_free_func(free_lab);
    const char *name;
    while (dir != NULL && labs != NULL && (name = g_dir_read_name(dir)) != NULL) {
        struct lab *lab = g_ascii_isdigit(name[0]) ? open_lab(folder, name, error) : NULL;
        if (lab != NULL) {
            g_ptr_array_add(labs, lab);
        } else if (*error != NULL) {
            g_clear_pointer(&labs, g_ptr_array_unref);
        }
    }
    if (dir == NULL) {
        g_clear_pointer(&labs, g_ptr_array_unref);
    } else {
        g_dir_close(dir);
    }
    if (labs != NULL) {
        g_ptr_array_sort(labs, compare_labs);
    }
    g_free(folder);
    return labs;
}

const struct lab *lab_numbered(const GPtrArray *labs, const char *text, GError **error)
{
    uint64_t number;
    if (!command_parse_number(text, "the number of the lab", 1, 1000, &number, error)) {
        return NULL;
    }
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = g_ptr_array_index(labs, i);
        if (lab->number == number) {
            return lab;
        }
    }
    g_set_error(error, COMMAND_ERROR, 0, "there is no lab %s; 'zksim lab list' shows them", text);
    return NULL;
}

/* The first whose file is there; NULL: none. */
static const struct lab *lab_in(const GPtrArray *labs, const char *folder)
{
    const struct lab *found = NULL;
    for (guint i = 0; i < labs->len && found == NULL; i++) {
        const struct lab *lab = g_ptr_array_index(labs, i);
        char *path = g_build_filename(folder, lab->file, NULL);
        found = g_file_test(path, G_FILE_TEST_IS_REGULAR) ? lab : NULL;
        g_free(path);
    }
    return found;
}

const struct lab *lab_of_folder(const GPtrArray *labs, GError **error)
{
    const struct lab *lab = lab_in(labs, ".");
    if (lab == NULL) {
        g_set_error_literal(error, COMMAND_ERROR, 0,
                            "this folder has no file of a lab, such as exactly-once.c; 'zksim lab start N' makes one");
    }
    return lab;
}

char *lab_find_folder(const GPtrArray *labs, const char *folder)
{
    GDir *dir = lab_in(labs, folder) == NULL ? g_dir_open(folder, 0, NULL) : NULL;
    char *found = NULL;
    guint count = 0;
    const char *name;
    while (dir != NULL && (name = g_dir_read_name(dir)) != NULL) {
        char *path = g_build_filename(folder, name, NULL);
        if (lab_in(labs, path) != NULL) {
            g_free(found);
            found = g_strdup(path);
            count++;
        }
        g_free(path);
    }
    g_clear_pointer(&dir, g_dir_close);
    if (count != 1) {
        g_free(found);
        found = g_strdup(folder);
    }
    return found;
}
