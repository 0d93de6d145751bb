/* compiler.h -- Runs the user's C or C++ compiler, and explains its failures. */
#ifndef SIM_PLUGIN_C_COMPILER_H
#define SIM_PLUGIN_C_COMPILER_H

#include <glib.h>
#include <stdbool.h>

struct compiler {
    bool is_cxx;
    const char *command, *flags; /* from the environment: CC and CFLAGS, or CXX and CXXFLAGS */
    const char *source;          /* the file that an error names */
    const char *runtime;         /* the folder of zksim.h */
};

/* Whether the name ends as that of a C++ file does. */
bool compiler_is_cxx(const char *source);

/* The texts are not copied. */
struct compiler compiler_choose(bool is_cxx, const char *source, const char *runtime);

/* Runs it with `options`, which are split at blanks, and with `arguments` up to NULL unchanged.  Returns its standard
 * output in a new string, and shows its warnings to the user.  Returns NULL with a PROGRAM_ERROR if it fails. */
char *compiler_run(const struct compiler *compiler, const char *options, const char *const *arguments, GError **error);

/* Sets `path` to that of a library such as "libraft.a" in the compiler's own folders, or to NULL if it is not there. */
bool compiler_find_library(const struct compiler *compiler, const char *file, char **path, GError **error);

#endif
