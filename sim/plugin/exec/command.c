/* command.c -- What a scenario's name of an external program means: the words of a command, and its folder. */
#include <string.h>

#include "sim/plugin/exec/exec.h"
#include "sim/plugin/exec/exec_internal.h"
#include "sim/plugin/exec/supervisor.h"

static char *python_folder;

void exec_set_python_folder(char *folder)
{
    g_free(python_folder);
    python_folder = folder;
}

const char *exec_python_folder(void)
{
    return python_folder;
}

static bool refuse(const char *path, enum program_error code, const char *why, GError **error)
{
    g_set_error(error, PROGRAM_ERROR, (int)code, "%s: %s", path, why);
    return false;
}

static bool python_command(const struct plugin_program *program, struct exec_command *command, GError **error)
{
    const char *path = program->path;
    const char *chosen = exec_has_programs(program) ? g_getenv("ZKSIM_PYTHON") : NULL;
    g_autofree char *python = g_find_program_in_path(chosen != NULL ? chosen : "python3");
    if (python == NULL && chosen != NULL) {
        return refuse(chosen, PROGRAM_ERROR_COMPILER, "there is no such program; correct ZKSIM_PYTHON", error);
    }
    if (python == NULL) {
        return refuse(path, PROGRAM_ERROR_COMPILER, "there is no python3 in the PATH; install Python 3.9 or later",
                      error);
    }
    if (python_folder == NULL) {
        return refuse(path, PROGRAM_ERROR_MACHINE, "zksim's Python module is missing; install zksim again", error);
    }
    g_autofree char *file = g_canonicalize_filename(path, NULL);
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_strv_builder_add_many(words, python, "-B", python_folder, exec_has_programs(program) ? "--programs" : file, NULL);
    if (exec_has_programs(program)) {
        g_auto(GStrv) programs = exec_programs_of(program);
        g_strv_builder_addv(words, (const char **)(void *)programs);
    }
    command->words = g_strv_builder_end(words);
    command->environment = g_environ_setenv(g_get_environ(), "PYTHONHASHSEED", "0", TRUE);
    command->folder = g_path_get_dirname(file);
    command->is_lent = exec_has_programs(program);
    return true;
}

bool exec_command_of(const struct plugin_program *program, struct exec_command *command, GError **error)
{
    const char *path = program->path;
    if (exec_supervisor != NULL) {
        return exec_supervisor->admit(program, command, error);
    }
    if (exec_has_java(program)) {
        return exec_java_command(program, command, NULL, error);
    }
    if (!exec_is_command(path)) {
        return python_command(program, command, error);
    }
    const char *line = exec_name_split(path, &command->folder);
    if (!g_shell_parse_argv(line, NULL, &command->words, NULL)) {
        return refuse(path, PROGRAM_ERROR_FILE,
                      *line == '\0' ? "a command is missing, such as 'java Echo.java'" : "a quote is not closed",
                      error);
    }
    command->environment = g_get_environ();
    g_autofree char *found = g_find_program_in_path(command->words[0]);
    return found != NULL || strchr(command->words[0], '/') != NULL ||
           refuse(path, PROGRAM_ERROR_COMPILER,
                  "there is no such program in the PATH; install it, or write ./NAME for one in this folder", error);
}
