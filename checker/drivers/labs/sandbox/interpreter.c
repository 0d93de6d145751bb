#include "checker/drivers/labs/sandbox/interpreter.h"

#include <string.h>

#include "checker/drivers/labs/sandbox/runner.h"
#include "sim/base/host/installed.h"
#include "sim/plugin/exec/exec.h"

#define TRIAL_MS 60000
#define TRIAL_FILE "import zksim\nclass Trial(zksim.Node): pass\n"
#define TABLE_BEGINS "{\"zksim\":"

/* The program of a virtual environment may be a copy that finds its libraries only through that environment. */
#define WHERE_IT_IS                                                                                                    \
    "import os, sys\n"                                                                                                 \
    "base = os.path.realpath(sys.base_exec_prefix)\n"                                                                  \
    "program = os.path.join(base, 'bin', 'python%d.%d' % sys.version_info[:2])\n"                                      \
    "print(os.path.realpath(program if os.path.exists(program) else sys.executable))\n"                                \
    "print(os.path.join(base, 'lib'))\n"

#define WHERE_KAZOO_IS                                                                                                 \
    "import greenlet, kazoo\n"                                                                                         \
    "print(':'.join(os.path.realpath(os.path.dirname(one.__path__[0])) for one in (kazoo, greenlet)), end='')\n"

static void add_all(GStrvBuilder *builder, char *const *words)
{
    for (; *words != NULL; words++) {
        g_strv_builder_add(builder, *words);
    }
}

char **interpreter_arguments(const struct grading_state *state, const char *file)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_strv_builder_add_many(words, "python", state->python_libraries, state->python, "-B", "-S", exec_python_folder(),
                            file, NULL);
    return g_strv_builder_end(words);
}

char **interpreter_arguments_of_programs(const struct grading_state *state, char *const *commands)
{
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    g_strv_builder_add_many(words, RUNNER_OF_PROGRAMS, state->python_libraries, state->python_packages, state->python,
                            "-B", "-S", exec_python_folder(), "--programs", NULL);
    add_all(words, commands);
    return g_strv_builder_end(words);
}

char **interpreter_readable(const struct grading_state *state, char *const *files)
{
    g_autoptr(GStrvBuilder) paths = g_strv_builder_new();
    g_autofree char *other_libraries = g_strconcat(state->python_libraries, "64", NULL);
    g_autofree char *package = g_path_get_dirname(exec_python_folder());
    g_autofree char *in_sources = installed_path("sim/live/python");
    const char *const all[] = {state->python, state->python_libraries, other_libraries, package, in_sources};
    for (size_t i = 0; i < G_N_ELEMENTS(all); i++) {
        if (all[i] != NULL && g_file_test(all[i], G_FILE_TEST_EXISTS)) {
            g_strv_builder_add(paths, all[i]);
        }
    }
    g_auto(GStrv) packages = g_strsplit_set(state->python_packages, ":", -1);
    add_all(paths, packages);
    add_all(paths, files);
    return g_strv_builder_end(paths);
}

/* ---- choosing ---- */

/* A judge looks for kazoo.  It stands in the student's folder, where a shim must not look for its version. */
static bool locate(const char *command, bool needs_kazoo, struct grading_state *state)
{
    g_autoptr(GStrvBuilder) builder = g_strv_builder_new();
    g_strv_builder_add_many(builder, command, "-I", "-c", needs_kazoo ? WHERE_IT_IS WHERE_KAZOO_IS : WHERE_IT_IS, NULL);
    g_auto(GStrv) words = g_strv_builder_end(builder);
    g_autofree char *output = NULL;
    if (!g_spawn_sync(needs_kazoo ? "/" : NULL, words, NULL, G_SPAWN_SEARCH_PATH | G_SPAWN_STDERR_TO_DEV_NULL, NULL,
                      NULL, &output, NULL, NULL, NULL)) {
        return false;
    }
    g_auto(GStrv) lines = g_strsplit_set(output, "\n", -1);
    if (g_strv_length(lines) != 3 || !g_path_is_absolute(lines[0]) || !g_path_is_absolute(lines[1]) ||
        (needs_kazoo && !g_path_is_absolute(lines[2]))) {
        return false;
    }
    g_strlcpy(state->python, lines[0], sizeof state->python);
    g_strlcpy(state->python_libraries, lines[1], sizeof state->python_libraries);
    g_strlcpy(state->python_packages, lines[2], sizeof state->python_packages);
    return true;
}

bool interpreter_answers(const struct grading_state *start, char *const *arguments, char *const *readable)
{
    g_autofree struct grading_state *state = g_memdup2(start, sizeof *start);
    g_autofree struct runner *runner = g_new(struct runner, 1);
    state->limit_ms = TRIAL_MS;
    g_snprintf(state->submission, sizeof state->submission, "%s/" GRADING_OBJECTS, start->work);
    g_autoptr(GString) greeting = g_string_new("{\"zksim\":1}\n");
    runner_start(runner, state, (const char *const *)arguments, (const char *const *)readable, false);
    runner_send(runner, greeting);
    bool works = true;
    for (const char *expected = TABLE_BEGINS; works && *expected != '\0'; expected++) {
        works = transcript_take_number(&runner->reader, INT8_MAX) == (uint64_t)*expected;
    }
    runner_stop(runner);
    return works;
}

/* It has to load a protocol or kazoo, so that no student is blamed for a library that it cannot reach. */
static bool does_work(const struct grading_state *state, bool needs_kazoo)
{
    g_autofree char *file = g_build_filename(state->work, GRADING_OBJECTS, "trial.py", NULL);
    if (!g_file_set_contents_full(file, TRIAL_FILE, -1, G_FILE_SET_CONTENTS_NONE, 0600, NULL)) {
        return false;
    }
    g_auto(GStrv) arguments =
        needs_kazoo ? interpreter_arguments_of_programs(state, (char *[]){NULL}) : interpreter_arguments(state, file);
    g_auto(GStrv) readable = interpreter_readable(state, (char *[]){file, NULL});
    return interpreter_answers(state, arguments, readable);
}

static void choose(struct grading_state *state, bool needs_kazoo, const char *remedy)
{
    static const char *const commands[] = {"python3", "/usr/bin/python3"};
    for (size_t i = 0; exec_python_folder() != NULL && i < G_N_ELEMENTS(commands); i++) {
        if (locate(commands[i], needs_kazoo, state) && does_work(state, needs_kazoo)) {
            return;
        }
    }
    g_strlcpy(state->fault, remedy, sizeof state->fault);
}

void interpreter_choose(struct grading_state *state)
{
    choose(state, false, "no Python 3.9 or later works in the confinement; install the system's package python3");
}

void interpreter_choose_with_kazoo(struct grading_state *state)
{
    choose(state, true,
           "no Python with kazoo and greenlet works in the confinement; install the system's packages "
           "python3-kazoo and python3-greenlet");
}
