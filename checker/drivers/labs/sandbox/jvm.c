#include "checker/drivers/labs/sandbox/jvm.h"

#include <stdlib.h>

#include "checker/drivers/labs/sandbox/interpreter.h"
#include "checker/drivers/labs/sandbox/runner.h"
#include "sim/plugin/exec/exec.h"
#include "sim/plugin/exec/java_source.h"

#define MAVEN_REPOSITORY "/usr/share/maven-repo"

static char **arguments_for(char *const *words)
{
    g_autoptr(GStrvBuilder) all = g_strv_builder_new();
    g_strv_builder_add_many(all, RUNNER_OF_JAVA, *words, JDK_SMALL_CLASS_SPACE, NULL);
    for (words++; *words != NULL; words++) {
        g_strv_builder_add(all, *words);
    }
    return g_strv_builder_end(all);
}

/* Debian keeps the JDK's configuration in /etc, and some jars in its Maven repository, behind links. */
static char **readable_for(const struct jdk *jdk, char *const *classes)
{
    g_autoptr(GStrvBuilder) paths = g_strv_builder_new();
    g_autofree char *link = g_build_filename(jdk->home, "conf", "logging.properties", NULL);
    g_autofree char *file = realpath(link, NULL);
    g_autofree char *configuration = file == NULL ? NULL : g_path_get_dirname(file);
    g_strv_builder_add_many(paths, jdk->home, jdk->results, JAVA_SOURCE_JARS, configuration, NULL);
    if (g_file_test(MAVEN_REPOSITORY, G_FILE_TEST_IS_DIR)) {
        g_strv_builder_add(paths, MAVEN_REPOSITORY);
    }
    for (; *classes != NULL; classes++) {
        g_strv_builder_add(paths, *classes);
    }
    return g_strv_builder_end(paths);
}

void jvm_choose(struct grading_state *state)
{
    g_autoptr(GError) error = NULL;
    const struct jdk *jdk = jdk_get(&error);
    if (jdk == NULL || !java_source_has_libraries(&error)) {
        g_strlcpy(state->fault, error->message, sizeof state->fault);
        return;
    }
    g_strlcpy(state->java_home, jdk->home, sizeof state->java_home);
    g_strlcpy(state->java_host, jdk->results, sizeof state->java_host);
    g_autoptr(GStrvBuilder) builder = jdk_begin_command(jdk, JDK_PROGRAM_HOST);
    /* It has to load Curator, so that no student is blamed for a library that it cannot reach. */
    g_autofree char *class_path = java_source_class_path(jdk->asm_jar);
    g_strv_builder_add_many(builder, "6", "trial", "/", "java", "-cp", class_path,
                            "org.apache.curator.framework.CuratorFrameworkFactory", NULL);
    g_auto(GStrv) words = g_strv_builder_end(builder);
    g_auto(GStrv) arguments = arguments_for(words);
    g_auto(GStrv) readable = readable_for(jdk, (char *[]){NULL});
    if (!interpreter_answers(state, arguments, readable)) {
        g_snprintf(state->fault, sizeof state->fault,
                   "%s with Curator does not work in the confinement; install Debian's default-jdk-headless and "
                   "libcurator-recipes-java",
                   jdk->name);
    }
}

bool jvm_prepare(const struct grading_state *state, const struct plugin_program *program, char ***arguments,
                 char ***readable, GError **error)
{
    struct exec_command plain = {0};
    g_auto(GStrv) classes = NULL;
    if (!jdk_adopt(state->java_home, state->java_host, error) || !exec_java_command(program, &plain, &classes, error)) {
        return false;
    }
    *arguments = arguments_for(plain.words);
    *readable = readable_for(jdk_get(NULL), classes);
    g_strfreev(plain.words);
    g_strfreev(plain.environment);
    g_free(plain.folder);
    return true;
}
