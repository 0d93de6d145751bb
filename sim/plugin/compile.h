/* compile.h -- Compiles a user's C file into a loadable object.
 *
 * The compiler is `cc`, or the value of the environment variable CC; CFLAGS follow our options.  Objects are kept in
 * the user's cache folder, named by a digest of all their inputs: the preprocessed text, the compiler, its options
 * and our runtime.  So a file is recompiled when it or one of its headers changes.
 */
#ifndef SIM_PLUGIN_COMPILE_H
#define SIM_PLUGIN_COMPILE_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* Returns the object's path in a new string, or NULL with a PROGRAM_ERROR.  Libraries are linked into the object. */
char *compile_plugin(const char *source, uint64_t address, bool *has_libraries, GError **error);

#endif
