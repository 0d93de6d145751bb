/* Gives a student the files of a lab. */
#include <errno.h>

#include "checker/drivers/labs/lab.h"

static bool is_free(const char *folder, const char *name, GError **error)
{
    g_autofree char *target = g_build_filename(folder, name, NULL);
    bool exists = g_file_test(target, G_FILE_TEST_EXISTS);
    if (exists) {
        g_set_error(error, USAGE_ERROR, 0, "%s exists already; name another folder", target);
    }
    return !exists;
}

/* A file that is there may be somebody's work.  Then nothing is written, so that no folder gets two languages. */
static bool has_room(const struct lab *lab, const char *folder, GError **error)
{
    bool ok = is_free(folder, lab->file, error);
    for (char **file = lab->files; ok && *file != NULL; file++) {
        ok = is_free(folder, *file, error);
    }
    return ok && is_free(folder, "README.md", error);
}

static bool put(const char *folder, const char *name, const char *text, gssize length, GError **error)
{
    g_autofree char *target = g_build_filename(folder, name, NULL);
    return g_file_set_contents(target, text, length, error);
}

static bool copy(const struct lab *lab, const char *name, const char *folder, GError **error)
{
    g_autofree char *source = lab_start_file(lab, name);
    g_autofree char *text = NULL;
    gsize length = 0;
    if (!g_file_get_contents(source, &text, &length, error)) {
        return false;
    }
    g_autofree char *scenario = g_str_has_suffix(name, ".scn") ? lab_name_file_in(lab, text) : NULL;
    return scenario != NULL ? put(folder, name, scenario, -1, error) : put(folder, name, text, (gssize)length, error);
}

static bool write_text(const struct lab *lab, const char *folder, GError **error)
{
    g_autofree char *text = lab_read_text(lab, "README.md", error);
    return text != NULL && put(folder, "README.md", text, -1, error);
}

/* A file with a mistake, which the number chooses; without one chance does. */
static bool write_mistaken(const struct lab *lab, uint64_t student, const char *folder, GError **error)
{
    uint64_t number = student == 0 ? 1 + g_random_int() % 10000 : student;
    g_autofree char *text = lab_mistaken_file(lab, number, error);
    return text != NULL && put(folder, lab->file, text, -1, error);
}

/* The usual name of the student's folder is that of the lab, and a copy may lie in the present folder. */
static bool is_no_lab(const char *folder, GError **error)
{
    g_autofree char *ini = g_build_filename(folder, "lab.ini", NULL);
    bool is_lab = g_file_test(ini, G_FILE_TEST_EXISTS);
    if (is_lab) {
        g_set_error(error, USAGE_ERROR, 0, "%s is a lab itself; name another folder", folder);
    }
    return !is_lab;
}

static bool mark_copy(const struct lab *lab, const char *folder, GError **error)
{
    g_autofree char *text = g_strconcat(lab->folder, "\n", NULL);
    return put(folder, LAB_COPY_MARK, text, -1, error);
}

bool lab_start(const struct lab *lab, uint64_t student, const char *folder, GError **error)
{
    bool ok = lab_check_language(lab, error) && is_no_lab(folder, error) && has_room(lab, folder, error);
    if (ok && g_mkdir_with_parents(folder, 0755) != 0) {
        g_set_error(error, G_FILE_ERROR, (int)g_file_error_from_errno(errno), "cannot make the folder %s: %s", folder,
                    g_strerror(errno));
        ok = false;
    }
    for (char **file = ok ? lab->files : NULL; ok && *file != NULL; file++) {
        ok = copy(lab, *file, folder, error);
    }
    ok = ok && (!lab->is_mistaken || write_mistaken(lab, student, folder, error));
    return ok && write_text(lab, folder, error) && (!lab->is_copy || mark_copy(lab, folder, error));
}
