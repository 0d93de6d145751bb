/* runtime.h -- The headers and the compiled runtime that every plug-in needs (inside/), embedded in zksim. */
#ifndef SIM_PLUGIN_C_RUNTIME_H
#define SIM_PLUGIN_C_RUNTIME_H

#include <glib.h>

#define RUNTIME_OBJECT "inside.o"
#define RUNTIME_C_CLIENT_OBJECT "inside_c_client.o" /* takes its place for c_client.h */

/* Writes them into a folder of the cache, unless they are there, and returns that folder.  Its name is a digest of
 * their contents.  Returns NULL with an error if it cannot write. */
char *runtime_write(const char *cache, GError **error);

#endif
