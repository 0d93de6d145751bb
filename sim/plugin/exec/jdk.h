/* jdk.h -- Finds the JDK, and compiles zksim's Java host for it on first use.
 *
 * The results stay in the user's cache, under a name that depends on the JDK and on the host's sources.  They are
 * compiled again if they do not match their checksum.
 */
#ifndef SIM_PLUGIN_EXEC_JDK_H
#define SIM_PLUGIN_EXEC_JDK_H

#include <glib.h>
#include <stdbool.h>

#include "sim/plugin/exec/keeper.h"

#define JDK_PROGRAM_HOST "zksim.host.Host"

/* With this, a JVM fits into the address space that a grader allows. */
#define JDK_SMALL_CLASS_SPACE "-XX:CompressedClassSpaceSize=128m"

struct jdk {
    char *home;
    char *java;       /* the program */
    char *name;       /* such as "Debian JDK 17.0.15" */
    unsigned release; /* such as 17 */
    char *asm_jar;
    char *results; /* the folder that sim/plugin/java/Build.java has filled */
};

/* Takes over the path of the host's sources; NULL: there are none. */
void jdk_set_sources(char *folder);

/* Returns the same one in each call, or NULL with an error of the domain PROGRAM_ERROR.  A full disk or another
 * limit of the machine ends this process. */
const struct jdk *jdk_get(GError **error);

/* Makes jdk_get() return the JDK and the results that another process has got from it. */
bool jdk_adopt(const char *home, const char *results, GError **error);

/* Returns zksim's environment in a new array, without what would give a JVM other options or another encoding. */
char **jdk_environment(void);

/* Returns the words that start a host, whose first argument is `results`.  The caller adds the others. */
GStrvBuilder *jdk_begin_command(const struct jdk *jdk, const char *main_class);

/* Fills all of the command but its folder. */
void jdk_end_command(const struct jdk *jdk, GStrvBuilder *words, struct exec_command *command);

/* Writes the jar of zksim.Sim and its POM into a Maven repository.  Returns the jar's path in a new string, or NULL. */
char *jdk_write_library(const char *repository, GError **error);

#endif
