/* java_command.c -- The command line of the one JVM that runs all Java programs of a scenario. */
#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/plugin/exec/code_identity.h"
#include "sim/plugin/exec/exec.h"
#include "sim/plugin/exec/exec_internal.h"
#include "sim/plugin/exec/java_source.h"

/* Returns the index of the word after the role and the variables. */
static guint first_of_program(char **words)
{
    guint index = 1;
    while (*words[index] != '/' && strchr(words[index], '=') != NULL) {
        index++;
    }
    return index;
}

static char **words_of(const char *command)
{
    char **words = NULL;
    bool is_parsed = g_shell_parse_argv(command, NULL, &words, NULL);
    ensure(is_parsed);
    return words;
}

bool exec_is_java(const char *command)
{
    g_auto(GStrv) words = words_of(command);
    const char *first = words[first_of_program(words)];
    return g_str_equal(first, "java") || g_str_has_suffix(first, ".jar") || g_str_has_suffix(first, ".java");
}

/* Adds its words as zksim.host.Host takes them.  Returns its folder in a new string, or NULL with an error. */
static char *add_program(GStrvBuilder *all, const struct jdk *jdk, const char *command, GStrvBuilder *classes,
                         GError **error)
{
    g_auto(GStrv) words = words_of(command);
    const guint first = first_of_program(words);
    const bool is_file = *words[first] == '/'; /* or else "java in FOLDER" */
    const bool is_source = is_file && g_str_has_suffix(words[first], ".java");
    g_autofree char *folder = is_file ? g_path_get_dirname(words[first]) : g_strdup(words[first + 2]);
    g_autoptr(GStrvBuilder) own = g_strv_builder_new();
    g_strv_builder_add_many(own, words[0], folder, NULL);
    for (guint i = 1; i < first; i++) {
        g_strv_builder_add(own, words[i]);
    }
    g_strv_builder_add(own, "java");
    if (is_source) {
        struct java_source source;
        const bool is_compiled = java_source_compile(jdk, words[first], &source, error);
        if (is_compiled) {
            g_strv_builder_add_many(own, "-cp", source.class_path, source.main_class, NULL);
            g_strv_builder_add(classes, source.classes);
        }
        java_source_clear(&source);
        if (!is_compiled) {
            return NULL;
        }
    } else if (is_file) {
        g_strv_builder_add_many(own, "-jar", words[first], NULL);
    }
    g_strv_builder_addv(own, (const char **)(void *)&words[first + (is_file ? 1 : 3)]);
    g_auto(GStrv) ended = g_strv_builder_end(own);
    g_autofree char *count = g_strdup_printf("%u", g_strv_length(ended));
    g_strv_builder_add(all, count);
    g_strv_builder_addv(all, (const char **)(void *)ended);
    return g_steal_pointer(&folder);
}

bool exec_java_command(const struct plugin_program *program, struct exec_command *command, char ***classes,
                       GError **error)
{
    const struct jdk *jdk = jdk_get(error);
    if (jdk == NULL) {
        return false;
    }
    g_autoptr(GStrvBuilder) words = jdk_begin_command(jdk, JDK_PROGRAM_HOST);
    g_autoptr(GStrvBuilder) folders = g_strv_builder_new();
    g_auto(GStrv) programs = exec_programs_of(program);
    g_autofree char *first = NULL;
    for (char **each = programs; *each != NULL; each++) {
        g_autofree char *folder = add_program(words, jdk, *each, folders, error);
        if (folder == NULL) {
            return false;
        }
        if (first == NULL) {
            first = g_steal_pointer(&folder);
        }
    }
    command->folder = g_steal_pointer(&first);
    jdk_end_command(jdk, words, command);
    if (classes != NULL) {
        *classes = g_strv_builder_end(folders);
    }
    return true;
}

/* The table has the checksums, unless one is unknown. */
char *exec_java_identity(const struct plugin_program *program)
{
    ensure(exec_has_java(program));
    const char *table = exec_of(program)->table;
    return strstr(table, "\"checksums\":") == NULL ? NULL : g_strconcat(program->full_path, "\n", table, NULL);
}
