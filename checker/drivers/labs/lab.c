/* Finds the lab that is meant: among the installed ones, or in a lecturer's folder. */
#include "checker/drivers/labs/lab.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "checker/drivers/runs/choice.h"
#include "sim/base/host/installed.h"

#define LABS "scenarios/labs"
#define FIRST_RELEASE_LABS 9

static void free_lab(gpointer at)
{
    lab_free(at);
}

gint lab_compare(gconstpointer a, gconstpointer b)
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
        g_autofree char *path = g_build_filename(folder == NULL ? LABS : folder, name, NULL);
        struct lab *lab = g_ascii_isdigit(name[0]) ? lab_read(path, error) : NULL;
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
        g_ptr_array_sort(labs, lab_compare);
    }
    g_free(folder);
    return labs;
}

/* A lecturer may have installed a lab under a number before zksim used it.  That lab has no track, and keeps it. */
static bool yields_number(const GPtrArray *labs, const struct lab *lab)
{
    for (guint i = 0; i < labs->len && lab->number > FIRST_RELEASE_LABS && *lab->track != '\0'; i++) {
        const struct lab *other = labs->pdata[i];
        if (other->number == lab->number && *other->track == '\0') {
            return true;
        }
    }
    return false;
}

const struct lab *lab_numbered(const GPtrArray *labs, const char *text, GError **error)
{
    uint64_t number;
    if (!choice_number(text, "the number of the lab", 1, 1000, &number, NULL)) {
        g_set_error(error, USAGE_ERROR, 0, "'%s' is not the number of a lab; 'zksim lab list' shows them", text);
        return NULL;
    }
    const struct lab *found = NULL;
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = g_ptr_array_index(labs, i);
        if (lab->number != number || yields_number(labs, lab)) {
            continue;
        }
        if (found != NULL) {
            g_set_error(error, USAGE_ERROR, 0, "%s and %s have the same number; name one with --lab FOLDER",
                        found->folder, lab->folder);
            return NULL;
        }
        found = lab;
    }
    if (found == NULL) {
        g_set_error(error, USAGE_ERROR, 0, "there is no lab %s; 'zksim lab list' shows them", text);
    }
    return found;
}

static void add_extras(const struct lab *lab, GPtrArray *names)
{
    for (guint i = 0; i < lab->tests->len; i++) {
        const GArray *parts = ((const struct lab_test *)lab->tests->pdata[i])->parts;
        for (guint k = 0; k < parts->len; k++) {
            char *name = g_array_index(parts, struct lab_part, k).extra;
            if (name != NULL && !g_ptr_array_find_with_equal_func(names, name, g_str_equal, NULL)) {
                g_ptr_array_add(names, name);
            }
        }
    }
}

bool lab_check_extras(const GPtrArray *labs, const struct lab *lab, char **names, GError **error)
{
    g_autoptr(GPtrArray) known = g_ptr_array_new();
    for (guint i = 0; i < (lab != NULL ? 1 : labs->len); i++) {
        add_extras(lab != NULL ? lab : labs->pdata[i], known);
    }
    g_ptr_array_add(known, NULL);
    for (; names != NULL && *names != NULL; names++) {
        if (!g_strv_contains((const char *const *)known->pdata, *names)) {
            g_autofree char *list = g_strjoinv(", ", (char **)known->pdata);
            g_set_error(
                error, USAGE_ERROR, 0, "--with '%s': %s%s", *names,
                *list == '\0' ? "this lab has no further part; leave the option out" : "the further parts are: ", list);
            return false;
        }
    }
    return true;
}

static bool is_same_folder(const char *one, const char *other)
{
    struct stat a, b;
    return stat(one, &a) == 0 && stat(other, &b) == 0 && a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

const struct lab *lab_named(GPtrArray *labs, const char *text, GError **error)
{
    if (text[strspn(text, "0123456789")] == '\0') {
        return lab_numbered(labs, text, error);
    }
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = g_ptr_array_index(labs, i);
        if (is_same_folder(lab->folder, text)) {
            return lab;
        }
    }
    char *folder = realpath(text, NULL);
    g_autofree char *ini = g_build_filename(text, "lab.ini", NULL);
    bool is_lab = folder != NULL && g_file_test(ini, G_FILE_TEST_IS_REGULAR);
    struct lab *lab = is_lab ? lab_read(folder, error) : NULL;
    free(folder);
    if (!is_lab) {
        g_set_error(error, USAGE_ERROR, 0, "--lab '%s': a lab's number or a folder with lab.ini is needed", text);
    } else if (lab != NULL) {
        for (struct lab *version = lab; version != NULL; version = version->translation) {
            version->is_copy = true;
        }
        g_ptr_array_add(labs, lab);
    }
    return lab;
}

/* The first whose file is in the present folder; NULL: none.  A translated file counts only if no lab has its own. */
static const struct lab *first_here(const GPtrArray *labs)
{
    const struct lab *found = NULL;
    for (guint i = 0; i < labs->len && found == NULL; i++) {
        const struct lab *lab = g_ptr_array_index(labs, i);
        found = g_file_test(lab->file, G_FILE_TEST_IS_REGULAR) ? lab : NULL;
    }
    for (guint i = 0; i < labs->len && found == NULL; i++) {
        const struct lab *lab = g_ptr_array_index(labs, i);
        found = lab_version_here(lab) != NULL ? lab : NULL;
    }
    return found;
}

static bool lies_in(const struct lab *lab)
{
    g_autofree char *translated =
        g_build_filename(lab->folder, lab->translation == NULL ? NULL : lab_language(lab->translation), NULL);
    return is_same_folder("..", lab->folder) || is_same_folder("..", translated);
}

/* Whether the present folder has the name that `lab start` gives it, or lies in the lab's own. */
static bool is_folder_of(const struct lab *lab)
{
    g_autofree char *here = g_get_current_dir();
    g_autofree char *name = g_path_get_basename(here);
    g_autofree char *usual = g_path_get_basename(lab->folder);
    return strcmp(name, usual) == 0 || lies_in(lab);
}

/* A copy among the installed labs has the same file as its original. */
static const struct lab *choose_among_alike(const GPtrArray *labs, const struct lab *first, GError **error)
{
    const struct lab *other = NULL;
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = g_ptr_array_index(labs, i);
        if (strcmp(lab->file, first->file) == 0 && is_folder_of(lab)) {
            return lab;
        }
        other = lab != first && strcmp(lab->file, first->file) == 0 ? lab : other;
    }
    if (other != NULL) {
        g_set_error(error, USAGE_ERROR, 0,
                    "the labs %" G_GUINT64_FORMAT " and %" G_GUINT64_FORMAT " both have a file %s; name one with --lab",
                    first->number, other->number, first->file);
    }
    return other == NULL ? first : NULL;
}

/* A student can write what lies in or beside the folder, so that never chooses a lab that is not installed. */
const struct lab *lab_of_folder(const GPtrArray *labs, GError **error)
{
    const struct lab *lab = first_here(labs);
    if (g_file_test(LAB_COPY_MARK, G_FILE_TEST_EXISTS)) {
        g_set_error_literal(error, USAGE_ERROR, 0,
                            "this folder belongs to a lab that is not installed (see " LAB_COPY_MARK
                            "); name that lab with --lab FOLDER");
        return NULL;
    }
    if (lab == NULL) {
        g_set_error_literal(
            error, USAGE_ERROR, 0,
            "this folder has no file of a lab, such as exactly-once.c or .py; 'zksim lab start N' makes one");
        return NULL;
    }
    lab = choose_among_alike(labs, lab, error);
    bool is_below_lab = g_file_test("../lab.ini", G_FILE_TEST_EXISTS) ||
                        ((is_same_folder("..", "../../python") || is_same_folder("..", "../../java")) &&
                         g_file_test("../../lab.ini", G_FILE_TEST_EXISTS));
    bool is_in_copy = lab != NULL && (g_file_test("lab.ini", G_FILE_TEST_EXISTS) || (is_below_lab && !lies_in(lab)));
    if (is_in_copy) {
        fprintf(stderr,
                "zksim: the installed lab %" G_GUINT64_FORMAT " is used; for your copy of it, add --lab FOLDER\n",
                lab->number);
    }
    return lab;
}
