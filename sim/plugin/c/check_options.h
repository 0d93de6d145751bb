/* check_options.h -- The options that make a compiler check a plug-in's use of memory (access.h, sanitizer.h). */
#ifndef SIM_PLUGIN_C_CHECK_OPTIONS_H
#define SIM_PLUGIN_C_CHECK_OPTIONS_H

#include <glib.h>
#include <stdbool.h>

/* Whether CFLAGS or CXXFLAGS name a sanitizer. */
bool check_options_are_in_environment(void);

/* Returns the user's flags in a new string, without the sanitizers that check_options_for() stands for.  Returns NULL
 * with a PROGRAM_ERROR if they name one that zksim cannot serve. */
char *check_options_clean(const char *flags, GError **error);

/* Returns a new string. */
char *check_options_for(bool is_clang, bool is_sanitized);

#endif
