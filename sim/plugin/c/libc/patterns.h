/* patterns.h -- Compiles and matches a plug-in's regular expressions, of which the node keeps only the text. */
#ifndef SIM_PLUGIN_C_LIBC_PATTERNS_H
#define SIM_PLUGIN_C_LIBC_PATTERNS_H

#include <stddef.h>

/* Returns what regcomp() does, and sets the number of groups.  The latest expressions stay compiled. */
int patterns_compile(const char *pattern, int flags, size_t *groups);

/* Calls regexec() with the expression that was compiled last. */
int patterns_match(const char *text, size_t count, void *matches, int flags);

#endif
