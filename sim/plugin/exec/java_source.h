/* java_source.h -- Compiles a Java program that is one source file, for ZooKeeper's client and Curator.
 *
 * The classes stay in the user's cache.  The compiler reads no other source, and runs no annotation processor, so it
 * executes nothing of the program.
 */
#ifndef SIM_PLUGIN_EXEC_JAVA_SOURCE_H
#define SIM_PLUGIN_EXEC_JAVA_SOURCE_H

#include "sim/plugin/exec/jdk.h"

#define JAVA_SOURCE_JARS "/usr/share/java"

struct java_source {
    char *classes;    /* the folder */
    char *class_path; /* that folder and the libraries */
    char *main_class; /* is named after the file */
};

/* False with an error that names the packages to install, unless the libraries are there. */
bool java_source_has_libraries(GError **error);

/* Returns a new class path with that entry and the libraries. */
char *java_source_class_path(const char *first);

/* `path` is absolute.  False with an error of the domain PROGRAM_ERROR. */
bool java_source_compile(const struct jdk *jdk, const char *path, struct java_source *source, GError **error);
void java_source_clear(struct java_source *source);

#endif
