/* place.h -- Finds the user's line for addresses in a plug-in's code. */
#ifndef SIM_PLUGIN_C_PLACE_H
#define SIM_PLUGIN_C_PLACE_H

#include "sim/plugin/program.h"

/* `places` are a call stack, innermost first, and end with 0.  Returns the first one that is neither in our runtime
 * nor in the standard library of C++ or Rust: "echo.c:12", or "logTruncate()" without debugging information.  Returns
 * "" if there is none. */
const char *place_describe(const struct plugin_program *program, const uintptr_t *places);

#endif
