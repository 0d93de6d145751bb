/* Labs whose file has a mistake that the student finds: the number that stands in the file chooses one of given/.  A lab without that
 * folder makes the file from solution/ and a patch of mistakes/, so its students can read both. */
#include <stdio.h>
#include <string.h>

#include "checker/drivers/labs/lab.h"
#include "sim/base/files/folder.h"
#include "sim/base/files/input_file.h"
#include "sim/base/host/child.h"
#include "sim/base/host/scratch.h"

#define NUMBER "Your number: "

/* The path of the file with that number among those with the suffix, counted round and round; NULL with an error. */
static char *find_numbered(const char *folder, const char *suffix, uint64_t number, GError **error)
{
    g_autoptr(GPtrArray) names = folder_names(folder, error);
    if (names == NULL) {
        return NULL;
    }
    for (guint i = names->len; i-- > 0;) {
        if (!g_str_has_suffix(names->pdata[i], suffix)) {
            g_ptr_array_remove_index(names, i);
        }
    }
    char *path = names->len == 0 ? NULL : g_build_filename(folder, g_ptr_array_index(names, number % names->len), NULL);
    if (path == NULL) {
        g_set_error(error, USAGE_ERROR, 0, "%s has no file whose name ends in %s", folder, suffix);
    }
    return path;
}

/* patch keeps its work in the present folder, which may be one that nobody can write to. */
static char *apply(const char *patch, const char *file, GError **error)
{
    g_autofree char *changes = g_canonicalize_filename(patch, NULL);
    const char *const command[] = {"patch", "--silent", "--fuzz=0", "--output=-", "--input", changes, file, NULL};
    g_autoptr(child_process) child =
        child_run(command, &(struct child_options){.output = CHILD_CAPTURES, .folder = g_get_tmp_dir()});
    if (!child_succeeded(child)) {
        g_set_error(error, G_FILE_ERROR, child_machine_failed(child) ? G_FILE_ERROR_AGAIN : G_FILE_ERROR_FAILED,
                    "the file of this lab needs patch (Debian package: patch): %s", child->reason);
        return NULL;
    }
    return g_strdup(child->output->str);
}

static char *patch_solution(const struct lab *lab, const char *patch, GError **error)
{
    char *relative = g_build_filename(lab->folder, "solution", lab->file, NULL);
    char *file = g_canonicalize_filename(relative, NULL);
    char *text = apply(patch, file, error);
    g_free(file);
    g_free(relative);
    return text;
}

char *lab_mistaken_file(const struct lab *lab, uint64_t number, GError **error)
{
    char *given = g_build_filename(lab->folder, "given", NULL);
    char *mistakes = g_build_filename(lab->folder, "mistakes", NULL);
    bool is_whole = g_file_test(given, G_FILE_TEST_IS_DIR);
    const char *suffix = strrchr(lab->file, '.');
    char *file = is_whole ? find_numbered(given, suffix == NULL ? "" : suffix, number, error)
                          : find_numbered(mistakes, ".patch", number, error);
    char *text = NULL;
    if (file != NULL && is_whole) {
        g_file_get_contents(file, &text, NULL, error);
    } else if (file != NULL) {
        text = patch_solution(lab, file, error);
    }
    char *mark = text == NULL ? NULL : strstr(text, NUMBER);
    GString *out = mark == NULL ? NULL : g_string_new_len(text, mark - text);
    if (out != NULL) {
        g_string_append_printf(out, NUMBER "%" G_GUINT64_FORMAT "%s", number,
                               mark + strlen(NUMBER) + strspn(mark + strlen(NUMBER), "0123456789"));
    } else if (text != NULL) {
        g_set_error(error, USAGE_ERROR, 0, "the file that comes from %s does not say '%s'", file, NUMBER);
    }
    g_free(text);
    g_free(file);
    g_free(mistakes);
    g_free(given);
    return out == NULL ? NULL : g_string_free(out, FALSE);
}

/* A student's file may be a link to a device without an end. */
static bool is_regular(const char *path, GError **error)
{
    if (input_is_special(path)) {
        g_set_error(error, USAGE_ERROR, 0, "%s is not a regular file", path);
        return false;
    }
    return true;
}

/* What stands in the student's file. */
static bool read_number(const struct lab *lab, uint64_t *number, GError **error)
{
    char *text = NULL;
    if (!is_regular(lab->file, error) || !g_file_get_contents(lab->file, &text, NULL, error)) {
        return false;
    }
    const char *mark = strstr(text, NUMBER);
    bool ok = mark != NULL && g_ascii_isdigit(mark[strlen(NUMBER)]);
    if (ok) {
        *number = g_ascii_strtoull(mark + strlen(NUMBER), NULL, 10);
    } else {
        g_set_error(error, USAGE_ERROR, 0,
                    "%s does not say '" NUMBER "...' any more, which tells what you were given; put that line back",
                    lab->file);
    }
    g_free(text);
    return ok;
}

char *lab_open_given(const struct lab *lab, const char *scenario, GError **error)
{
    uint64_t number;
    g_autofree char *text = read_number(lab, &number, error) ? lab_mistaken_file(lab, number, error) : NULL;
    g_autofree char *own = NULL;
    bool ok = text != NULL && is_regular(scenario, error) && g_file_get_contents(scenario, &own, NULL, error);
    g_autoptr(scratch_path) folder = ok ? scratch_folder(error) : NULL;
    if (folder == NULL) {
        return NULL;
    }
    g_autofree char *file = g_build_filename(folder, lab->file, NULL);
    g_autofree char *copy = g_build_filename(folder, scenario, NULL);
    ok = g_file_set_contents(file, text, -1, error) && g_file_set_contents(copy, own, -1, error);
    return ok ? g_steal_pointer(&folder) : NULL;
}
