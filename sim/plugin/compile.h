/* compile.h -- From a user's C file to an object that can be loaded.
 *
 * The compiler is `cc`, or what the environment variable CC names; CFLAGS come behind our options.  Objects are kept in the user's cache folder, named by a digest of everything that
 * goes into them: the preprocessed text, the compiler, its options and our own part.  So a file is compiled again when it or a header of it changed.
 */
#ifndef SIM_PLUGIN_COMPILE_H
#define SIM_PLUGIN_COMPILE_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* The path of the object, in a new string; NULL with a PROGRAM_ERROR.  Libraries are linked into it. */
char *compile_plugin(const char *source, uint64_t address, bool *has_libraries, GError **error);

#endif
