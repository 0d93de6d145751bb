/* access.h -- Checks a plug-in's reads and writes before they happen, and ends the node at a wrong one.
 *
 * The compiler puts a call before each access (-fsanitize=kernel-address), and the runtime passes on those that fall
 * into heap_watched.  The common functions of <string.h> and <stdio.h> are replaced by ones that check their arguments
 * first, also for libraries and precompiled plug-ins.
 */
#ifndef SIM_PLUGIN_C_MEMORY_ACCESS_H
#define SIM_PLUGIN_C_MEMORY_ACCESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* `place` is the return address in the plug-in, or NULL if the bytes are only copied. */
void access_check(uintptr_t address, size_t size, bool writes, const void *place);

/* These check what zksim itself is about to read for the plug-in. */
void access_check_read(const void *octets, size_t size);
void access_check_text(const char *text);

/* Returns the address of the function that replaces one of the C library, or 0. */
uintptr_t access_find_replacement(const char *name);

#endif
