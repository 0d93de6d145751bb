#include "sim/scenario/protocol_path.h"

#include <glib.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text/printable.h"
#include "sim/plugin/exec/exec.h"
#include "sim/scenario/statement_parts.h"
#include "sim/store/output/output_folder.h"

#define LIBRARY "scenarios/"

static char *library;

void protocol_path_set_library(char *folder)
{
    g_free(library);
    library = folder;
}

/* Returns the absolute path with a slash at its end.  Links are followed, because `..` follows them too. */
static char *real_folder(const char *folder)
{
    char *real = realpath(folder, NULL);
    g_autofree char *absolute = real == NULL ? g_canonicalize_filename(folder, NULL) : g_strdup(real);
    free(real);
    return g_strconcat(absolute, g_str_has_suffix(absolute, "/") ? "" : "/", NULL);
}

/* The file itself may stay a link. */
static char *real_file(const char *path)
{
    g_autofree char *folder = g_path_get_dirname(path);
    g_autofree char *real = real_folder(folder);
    g_autofree char *name = g_path_get_basename(path);
    return g_strconcat(real, name, NULL);
}

/* ---- reading ---- */

/* Others shorten `link/..` without asking the file system, so such a path is resolved here. */
static char *file_in(const char *folder, const char *name)
{
    g_autofree char *path = folder == NULL ? g_strdup(name) : g_build_filename(folder, name, NULL);
    if (!g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        return NULL;
    }
    g_autofree char *shortened = g_canonicalize_filename(path, NULL);
    g_autofree char *as_shortened = real_file(shortened);
    g_autofree char *real = real_file(path);
    return strcmp(as_shortened, real) == 0 ? g_steal_pointer(&path) : g_steal_pointer(&real);
}

static char *in_library(const char *name)
{
    return library != NULL && g_str_has_prefix(name, LIBRARY) ? file_in(library, name + strlen(LIBRARY)) : NULL;
}

char *protocol_path_find_fixed(const char *file, const char *name)
{
    g_autofree char *folder = g_path_is_absolute(name) ? NULL : g_path_get_dirname(file);
    char *path = file_in(folder, name);
    return path != NULL ? path : in_library(name);
}

static char *look_for(const char *file, const char *name)
{
    g_autofree char *folder = g_path_get_dirname(file);
    char *path = g_path_is_absolute(name) ? NULL : file_in(folder, name);
    path = path != NULL ? path : file_in(NULL, name);
    return path != NULL ? path : in_library(name);
}

/* A scenario is parsed again for each seed. */
static void tell_once(const char *name, const char *path)
{
    static GHashTable *told;
    g_autofree char *line = g_strdup_printf("zksim: there is no protocol '%s', so '%s' is used", name, path);
    told = told != NULL ? told : g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    if (g_hash_table_add(told, g_strdup(line))) {
        g_autofree char *printable = printable_text(line, strlen(line));
        fprintf(stderr, "%s\n", printable);
    }
}

char *protocol_path_translate(const char *name)
{
    if (g_str_has_suffix(name, ".c")) {
        return g_strdup_printf("%.*spy", (int)strlen(name) - 1, name);
    }
    if (!g_str_has_suffix(name, ".py") || strchr(name, '/') != NULL) {
        return NULL;
    }
    GString *class = g_string_new(NULL);
    for (const char *at = name, *end = name + strlen(name) - strlen(".py"); at < end; at++) {
        if (*at != '-' && *at != '_') {
            g_string_append_c(class, at == name || at[-1] == '-' || at[-1] == '_' ? g_ascii_toupper(*at) : *at);
        }
    }
    return g_string_free(g_string_append(class, ".java"), FALSE);
}

char *protocol_path_find_translation(const char *file, const char *name)
{
    g_autofree char *above = g_path_get_dirname(file);
    g_autofree char *folder = g_build_filename(above, g_str_has_suffix(name, ".c") ? "python" : "java", NULL);
    g_autofree char *translated = protocol_path_translate(name);
    return translated == NULL ? NULL : file_in(folder, translated);
}

char *protocol_path_find_folder(const char *file, const char *folder)
{
    g_autofree char *beside = g_path_get_dirname(file);
    bool is_example = library != NULL && g_str_has_prefix(folder, LIBRARY);
    g_autofree char *example = is_example ? g_build_filename(library, folder + strlen(LIBRARY), NULL) : NULL;
    g_autofree char *relative = g_path_is_absolute(folder) ? NULL : g_build_filename(beside, folder, NULL);
    const char *const places[] = {relative, folder, example};
    const char *found = NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(places) && found == NULL; i++) {
        found = places[i] != NULL && g_file_test(places[i], G_FILE_TEST_IS_DIR) ? places[i] : NULL;
    }
    return g_strdup(found);
}

/* If the folder is gone, the command runs beside the scenario. */
static char *find_command(const char *file, const char *command, const char *folder)
{
    g_autofree char *beside = g_path_get_dirname(file);
    g_autofree char *found = folder == NULL ? NULL : protocol_path_find_folder(file, folder);
    g_autofree char *real = real_folder(found != NULL ? found : beside);
    real[MAX(strlen(real) - 1, 1)] = '\0';
    char *name = exec_name_join(real, command);
    if (found == NULL && folder != NULL) {
        g_autofree char *wanted = exec_name_join(folder, command);
        tell_once(wanted, name);
    }
    return name;
}

char *protocol_path_find(const char *file, const char *name)
{
    g_autofree char *translated = strchr(name, '/') == NULL ? protocol_path_translate(name) : NULL;
    char *path = look_for(file, name);
    path = path == NULL && translated != NULL ? look_for(file, translated) : path;
    g_autofree char *folder = NULL;
    const char *command = path == NULL ? exec_name_split(name, &folder) : NULL;
    if (command != NULL) {
        return find_command(file, command, folder);
    }
    for (const char *rest = name; path == NULL && (rest = strchr(rest, '/')) != NULL;) {
        rest += strspn(rest, "/");
        path = look_for(file, rest);
        if (path != NULL) {
            tell_once(name, path);
        }
    }
    return path;
}

/* ---- copies of the library's scenarios ---- */

/* Several folders may have a file of that name.  The right one has the scenario that is most like the copy. */
struct original {
    GHashTable *copy; /* its lines */
    const char *raw, *name;
    char *path; /* of the missing file */
    size_t shared;
};

static void compare_with(struct original *original, const char *scenario, const char *path)
{
    g_autofree char *text = NULL;
    g_autoptr(owned_statements) all = statements_new(g_file_get_contents(scenario, &text, NULL, NULL) ? text : "", 1);
    size_t shared = 1;
    bool has_line = false;
    for (struct scenario_line line = {0}; statements_next(all, STATEMENT_ANY, &line);) {
        has_line |= g_str_equal(line.raw, original->raw);
        shared += g_hash_table_contains(original->copy, line.raw) ? strlen(line.raw) : 0;
    }
    if (!has_line) {
        return;
    }
    if (shared > original->shared || (shared == original->shared && g_strcmp0(path, original->path) < 0)) {
        g_free(original->path);
        original->path = g_strdup(path);
        original->shared = shared;
    }
}

static void find_original(struct original *original, const char *folder)
{
    g_autoptr(GDir) entries = g_dir_open(folder, 0, NULL);
    g_autofree char *wanted = file_in(folder, original->name);
    for (const char *entry; entries != NULL && (entry = g_dir_read_name(entries)) != NULL;) {
        g_autofree char *path = g_build_filename(folder, entry, NULL);
        if (wanted != NULL && g_str_has_suffix(entry, ".scn")) {
            compare_with(original, path, wanted);
        } else if (strchr(entry, '.') == NULL && !g_file_test(path, G_FILE_TEST_IS_SYMLINK)) {
            find_original(original, path);
        }
    }
}

char *protocol_path_advice(const char *file, const char *raw, const char *name)
{
    g_autofree char *copy = NULL, *beside = protocol_path_find_fixed(file, name);
    if (library == NULL || beside != NULL) {
        return g_strdup("");
    }
    bool has_copy = g_file_test(file, G_FILE_TEST_IS_REGULAR) && g_file_get_contents(file, &copy, NULL, NULL);
    g_autoptr(owned_statements) all = statements_new(has_copy ? copy : "", 1);
    g_autoptr(GHashTable) lines = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (struct scenario_line line = {0}; statements_next(all, STATEMENT_ANY, &line);) {
        g_hash_table_add(lines, g_strdup(line.raw));
    }
    struct original original = {lines, raw, .name = name};
    find_original(&original, library);
    g_autofree char *path = original.path, *top = real_folder(library);
    g_autofree char *real = path == NULL ? g_strdup("") : real_file(path);
    if (!g_str_has_prefix(real, top)) {
        return g_strdup("");
    }
    const char *known = real + strlen(top);
    g_autofree char *source = NULL;
    bool has_headers = g_file_get_contents(real, &source, NULL, NULL) &&
                       g_regex_match_simple("#include \"(?!zksim)", source, G_REGEX_RAW, 0);
    return has_headers || strchr(name, '/') != NULL
               ? g_strdup_printf("; for the library's, write '" LIBRARY "%s'", known)
               : g_strdup_printf("; copy the library's with 'zksim show %s > %s'", known, name);
}

/* ---- writing ---- */

/* Two files that share no folder but the root belong to no common project, so they will not move together. */
static char *path_from(const char *folder, const char *target)
{
    size_t shared = 0;
    for (size_t i = 0; folder[i] != '\0' && folder[i] == target[i]; i++) {
        shared = folder[i] == '/' ? i + 1 : shared;
    }
    if (shared <= 1) {
        return g_strdup(target);
    }
    GString *path = g_string_new(NULL);
    for (const char *at = folder + shared; *at != '\0'; at++) {
        g_string_append(path, *at == '/' ? "../" : "");
    }
    return g_string_free(g_string_append(path, target + shared), FALSE);
}

/* A device or a pipe, such as /dev/stdout, does not say where the text ends up. */
static char *folder_of_output(const char *file)
{
    bool is_special = file == NULL || g_str_has_prefix(file, "/dev/") ||
                      (g_file_test(file, G_FILE_TEST_EXISTS) && !g_file_test(file, G_FILE_TEST_IS_REGULAR));
    g_autofree char *final = is_special ? NULL : output_folder_final(file);
    g_autofree char *folder = is_special ? NULL : g_path_get_dirname(final);
    return is_special ? NULL : real_folder(folder);
}

/* `target` is absolute, and free of links. */
static char *name_of_target(const char *file, const char *target)
{
    g_autofree char *folder = folder_of_output(file);
    g_autofree char *examples = library == NULL ? NULL : real_folder(library);
    if (examples != NULL && g_str_has_prefix(target, examples) &&
        (folder == NULL || !g_str_has_prefix(folder, examples))) {
        return g_strconcat(LIBRARY, target + strlen(examples), NULL);
    }
    return folder == NULL ? g_strdup(target) : path_from(folder, target);
}

static char *name_in(const char *file, const char *path)
{
    g_autofree char *folder = NULL;
    const char *command = exec_is_command(path) ? exec_name_split(path, &folder) : NULL;
    g_autofree char *target = command == NULL ? real_file(path) : real_folder(folder);
    g_autofree char *name = name_of_target(file, target);
    return command == NULL ? g_steal_pointer(&name) : exec_name_join(*name == '\0' ? NULL : name, command);
}

char *protocol_path_relocate(const char *text, const char *file)
{
    g_autoptr(owned_statements) all = statements_new(text, 1);
    struct scenario_editor *editor = editor_new(text);
    for (struct scenario_line line = {0}; statements_next(all, STATEMENT_ANY, &line);) {
        g_autofree char *path = statement_file(&line), *name = path == NULL ? NULL : name_in(file, path);
        if (name != NULL) {
            statement_set_file(editor, &line, name);
        }
    }
    return editor_finish(editor);
}
