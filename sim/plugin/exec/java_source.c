#include "sim/plugin/exec/java_source.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/files/text_file.h"
#include "sim/base/host/cache.h"
#include "sim/base/host/child.h"
#include "sim/base/host/lost.h"
#include "sim/base/host/scratch.h"
#include "sim/plugin/exec/jvm_limits.h"
#include "sim/plugin/program.h"

#define SOURCE_OCTETS_MAX (1U << 20)
#define COMPILER_SECONDS 60U

/* Their manifests name the other jars that they need. */
static const char *const libraries[] = {"slf4j-nop", "zookeeper", "curator-client", "curator-framework",
                                        "curator-recipes"};

static char *jar_of(const char *library)
{
    return g_strconcat(JAVA_SOURCE_JARS "/", library, ".jar", NULL);
}

bool java_source_has_libraries(GError **error)
{
    for (size_t i = 0; i < G_N_ELEMENTS(libraries); i++) {
        g_autofree char *jar = jar_of(libraries[i]);
        if (!g_file_test(jar, G_FILE_TEST_IS_REGULAR)) {
            g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_MACHINE,
                        "a Java source file needs %s; install Debian's libcurator-recipes-java", jar);
            return false;
        }
    }
    return true;
}

char *java_source_class_path(const char *first)
{
    GString *path = g_string_new(first);
    for (size_t i = 0; i < G_N_ELEMENTS(libraries); i++) {
        g_autofree char *jar = jar_of(libraries[i]);
        g_string_append_printf(path, ":%s", jar);
    }
    return g_string_free(path, FALSE);
}

static bool fail_to_write(const char *path, GError **error)
{
    g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_MACHINE,
                "%s: %s; set XDG_CACHE_HOME to a folder that you may write", path, g_strerror(errno));
    return false;
}

/* It runs in the folder that has a copy of the source, so that its messages name the file and nothing else. */
static bool run_compiler(const struct jdk *jdk, const char *folder, const char *name, GError **error)
{
    g_autofree char *own_library = g_build_filename(jdk->results, "library", NULL);
    g_autofree char *class_path = java_source_class_path(own_library);
    g_autofree char *file = g_strconcat(*name == '-' || *name == '@' ? "./" : "", name, NULL);
    g_auto(GStrv) environment = jdk_environment();
    const struct child_options options = {.limits.cpu_seconds = COMPILER_SECONDS,
                                          .output = CHILD_CAPTURES,
                                          .errors = CHILD_CAPTURES,
                                          .environment = environment,
                                          .folder = folder};
    const char *const words[] = {jdk->java,
                                 "-XX:TieredStopAtLevel=1",
                                 "-XX:+UseSerialGC",
                                 "-XX:-UsePerfData",
                                 "-Xmx512m",
                                 JDK_SMALL_CLASS_SPACE,
                                 "-m",
                                 "jdk.compiler/com.sun.tools.javac.Main",
                                 "-g",
                                 "-proc:none",
                                 "-implicit:none",
                                 "-nowarn",
                                 "-Xmaxerrs",
                                 "5",
                                 "-encoding",
                                 "UTF-8",
                                 "-cp",
                                 class_path,
                                 "-d",
                                 ".",
                                 file,
                                 NULL};
    g_autoptr(child_process) child = child_run(words, &options);
    if (child_succeeded(child)) {
        return true;
    }
    if (child->end != CHILD_OVER_CPU) {
        lost_require(child, "the Java compiler");
    }
    jvm_limits_check(child->output->str); /* the JVM's own words; the compiler's may quote the source */
    if (g_regex_match_simple("^\\S+:\\d+: error: error while writing ", child->errors->str, G_REGEX_RAW, 0)) {
        errno = ENOSPC;
        return fail_to_write(folder, error);
    }
    g_autofree char *said = g_utf8_make_valid(g_strchomp(child->errors->str), -1);
    g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_FILE, "%s does not compile:\n%s", name,
                *said == '\0' ? child->reason : said);
    return false;
}

/* The folder appears whole or not at all.  Another process may have been faster. */
static bool compile(const struct jdk *jdk, const char *name, const char *text, const char *classes, GError **error)
{
    g_autoptr(scratch_path) unfinished = g_strdup_printf("%s.%ld.partial", classes, (long)getpid());
    g_autofree char *copy = g_build_filename(unfinished, name, NULL);
    if (g_mkdir_with_parents(unfinished, 0700) != 0 || !g_file_set_contents(copy, text, -1, NULL)) {
        return fail_to_write(unfinished, error);
    }
    return run_compiler(jdk, unfinished, name, error) &&
           (g_rename(unfinished, classes) == 0 || g_file_test(classes, G_FILE_TEST_IS_DIR) ||
            fail_to_write(classes, error));
}

/* A file may declare a package, so its class may lie in a folder below.  Returns its name in a new string, or NULL. */
static char *find_class(const char *classes, const char *stem)
{
    g_autoptr(GPtrArray) packages = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(packages, g_strdup(""));
    for (guint i = 0; i < packages->len; i++) {
        const char *package = packages->pdata[i];
        g_autofree char *folder = g_build_filename(classes, package, NULL);
        g_autofree char *file = g_strconcat(folder, "/", stem, ".class", NULL);
        if (g_file_test(file, G_FILE_TEST_IS_REGULAR)) {
            return g_strdelimit(g_strconcat(package, stem, NULL), "/", '.');
        }
        g_autoptr(GDir) entries = g_dir_open(folder, 0, NULL);
        for (const char *name; entries != NULL && (name = g_dir_read_name(entries)) != NULL;) {
            if (strchr(name, '.') == NULL) {
                g_ptr_array_add(packages, g_strconcat(package, name, "/", NULL));
            }
        }
    }
    return NULL;
}

bool java_source_compile(const struct jdk *jdk, const char *path, struct java_source *source, GError **error)
{
    *source = (struct java_source){0};
    g_autofree char *name = g_path_get_basename(path);
    gsize length = 0;
    g_autofree char *octets = text_file_read(path, SOURCE_OCTETS_MAX, &length, error);
    g_autofree char *text = octets == NULL ? NULL : text_decode(path, octets, length, SOURCE_OCTETS_MAX, error);
    if (text == NULL || !java_source_has_libraries(error)) {
        return false;
    }
    g_autofree char *all = g_strjoin("\n", jdk->results, name, text, NULL);
    g_autofree char *key = g_compute_checksum_for_string(G_CHECKSUM_SHA256, all, -1);
    source->classes = cache_path(CACHE_CLASSES, key);
    if (strchr(source->classes, ':') != NULL) {
        g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_MACHINE,
                    "%s: a class path cannot have a colon; set XDG_CACHE_HOME to another folder", source->classes);
        return false;
    }
    cache_use(source->classes);
    if (!g_file_test(source->classes, G_FILE_TEST_IS_DIR) && !compile(jdk, name, text, source->classes, error)) {
        return false;
    }
    cache_hold(source->classes); /* until zksim ends, because a JVM may load a class at any time */
    g_autofree char *stem = g_strndup(name, strlen(name) - strlen(".java"));
    source->class_path = java_source_class_path(source->classes);
    source->main_class = find_class(source->classes, stem);
    if (source->main_class == NULL) {
        g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_FILE, "%s has no class %s; name its main class after the file",
                    name, stem);
    }
    return source->main_class != NULL;
}

void java_source_clear(struct java_source *source)
{
    g_free(source->classes);
    g_free(source->class_path);
    g_free(source->main_class);
}
