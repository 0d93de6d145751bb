/* Decides in which language a lab is meant, and gives its texts in that language. */
#include <stdio.h>
#include <string.h>

#include "checker/drivers/labs/lab.h"
#include "sim/plugin/c/compiler.h"

static const struct {
    const char *name, *title;
} languages[LAB_LANGUAGES] = {[LAB_C] = {"c", "C"}, [LAB_PYTHON] = {"python", "Python"}, [LAB_JAVA] = {"java", "Java"}};

enum lab_language lab_language_of(const struct lab *lab)
{
    return g_str_has_suffix(lab->file, ".py") ? LAB_PYTHON : g_str_has_suffix(lab->file, ".java") ? LAB_JAVA : LAB_C;
}

bool lab_check_language(const struct lab *lab, GError **error)
{
    if (lab_language_of(lab) == LAB_C && !g_str_has_suffix(lab->file, ".c") && !compiler_is_cxx(lab->file)) {
        g_set_error(error, USAGE_ERROR, 0, "%s/lab.ini: zksim cannot grade %s; write the lab in C, C++, Python or Java",
                    lab->folder, lab->file);
        return false;
    }
    return true;
}

const char *lab_language(const struct lab *lab)
{
    return languages[lab_language_of(lab)].name;
}

const char *lab_language_title(const struct lab *lab)
{
    return languages[lab_language_of(lab)].title;
}

static const struct lab *find_version(const struct lab *lab, const char *language)
{
    while (lab != NULL && g_ascii_strcasecmp(lab_language(lab), language) != 0) {
        lab = lab->translation;
    }
    return lab;
}

const struct lab *lab_in_language(const GPtrArray *labs, const struct lab *lab, const char *language, GError **error)
{
    const struct lab *found = language == NULL ? lab : find_version(lab, language);
    if (found != NULL) {
        return found;
    }
    g_autoptr(GString) numbers = g_string_new(NULL);
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *other = g_ptr_array_index(labs, i);
        if (!other->is_copy && find_version(other, language) != NULL) {
            g_string_append_printf(numbers, "%s%" G_GUINT64_FORMAT, numbers->len == 0 ? "" : ", ", other->number);
        }
    }
    if (numbers->len == 0) {
        g_set_error(error, USAGE_ERROR, 0, "--language '%s': the labs are in c, python and java", language);
    } else {
        g_set_error(error, USAGE_ERROR, 0, "this lab is only in %s%s%s; the labs in %s are %s", lab_language(lab),
                    lab->translation == NULL ? "" : " and ",
                    lab->translation == NULL ? "" : lab_language(lab->translation), language, numbers->str);
    }
    return NULL;
}

/* ---- the present folder ---- */

const struct lab *lab_version_here(const struct lab *lab)
{
    while (lab != NULL && !g_file_test(lab->file, G_FILE_TEST_IS_REGULAR)) {
        lab = lab->translation;
    }
    return lab;
}

static bool is_unchanged(const struct lab *lab)
{
    g_autofree char *path = lab_start_file(lab, lab->file);
    g_autofree char *given = NULL;
    g_autofree char *own = NULL;
    return g_file_get_contents(path, &given, NULL, NULL) && g_file_get_contents(lab->file, &own, NULL, NULL) &&
           strcmp(given, own) == 0;
}

/* The scenarios name the original file, so they find the translation only where that one is alone. */
const struct lab *lab_version_to_check(const struct lab *lab, const char *language, GError **error)
{
    const struct lab *here = lab_version_here(lab);
    const struct lab *wanted = language == NULL ? NULL : find_version(lab, language);
    if (here == NULL || (wanted != NULL && lab_version_here(wanted) != wanted)) {
        bool has_two = wanted == NULL && lab->translation != NULL;
        g_set_error(error, USAGE_ERROR, 0, "this folder has no file %s%s%s, which the lab needs",
                    (wanted == NULL ? lab : wanted)->file, has_two ? " or " : "",
                    has_two ? lab->translation->file : "");
        return NULL;
    }
    const struct lab *other = lab_version_here(here->translation);
    if (other != NULL && (wanted == other || (wanted == NULL && is_unchanged(here) && !is_unchanged(other)))) {
        g_set_error(error, USAGE_ERROR, 0, "this folder has both %s and %s; move %s elsewhere to check %s", here->file,
                    other->file, here->file, other->file);
        return NULL;
    }
    if (other != NULL && wanted == NULL) {
        fprintf(stderr, "zksim: %s is checked; move it elsewhere to check %s\n", here->file, other->file);
    }
    return here;
}

/* ---- texts ---- */

/* Returns the language that the line begins, or NULL if it is no mark. */
static const char *read_mark(const char *line)
{
    static const char *const marks[][2] = {
        {"<!-- c -->", "c"}, {"<!-- python -->", "python"}, {"<!-- java -->", "java"}, {"<!-- both -->", "both"}};
    for (size_t i = 0; i < G_N_ELEMENTS(marks); i++) {
        if (g_str_has_prefix(line, marks[i][0])) {
            return marks[i][1];
        }
    }
    return NULL;
}

char *lab_name_file_in(const struct lab *lab, const char *text)
{
    if (!lab->is_translation) {
        return g_strdup(text);
    }
    g_autofree char *original = g_regex_escape_string(lab->original_file, -1);
    g_autofree char *pattern = g_strconcat("\\b", original, "\\b", NULL);
    g_autoptr(GRegex) name = g_regex_new(pattern, G_REGEX_RAW, 0, NULL);
    return g_regex_replace_literal(name, text, -1, 0, lab->file, 0, NULL);
}

char *lab_read_text(const struct lab *lab, const char *name, GError **error)
{
    g_autofree char *path = g_build_filename(lab->folder, name, NULL);
    g_autofree char *text = NULL;
    if (!g_file_get_contents(path, &text, NULL, error)) {
        return NULL;
    }
    g_auto(GStrv) lines = g_strsplit_set(text, "\n", -1);
    g_autoptr(GString) kept = g_string_new(NULL);
    bool is_meant = true;
    for (char **line = lines; *line != NULL; line++) {
        const char *language = read_mark(*line);
        if (language != NULL) {
            is_meant = strcmp(language, "both") == 0 || strcmp(language, lab_language(lab)) == 0;
        } else if (is_meant) {
            g_string_append_printf(kept, "%s%s", *line, line[1] == NULL ? "" : "\n");
        }
    }
    return lab_name_file_in(lab, kept->str);
}
