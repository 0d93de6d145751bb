/* imports.h -- Decides what a plug-in may use of the C library.
 *
 * A list names the functions whose results depend only on their arguments (imports_allowed.c).  Those with state
 * keep it in the node (libc.h), or cause a warning.  Whatever else the object imports is refused,
 * so the same holds for libraries, precompiled plug-ins and later versions of the C library.
 * A refused import is bound to an address without access.  Its use then faults, and the address tells its name.
 */
#ifndef SIM_PLUGIN_C_LIBC_IMPORTS_H
#define SIM_PLUGIN_C_LIBC_IMPORTS_H

#include "sim/plugin/program.h"

/* `object` is the handle of the loaded program, whose data has not been copied yet.  If all of its code is the user's
 * own, it must not even name a source of chance, a clock or an identity.  Returns NULL, or why it is refused in a new
 * string. */
char *imports_bind(struct plugin_program *program, void *object);

/* Returns the explanation if this is the address of a refused import, and NULL otherwise.  It is safe in a signal
 * handler. */
const char *imports_explain(const void *address);

/* ---- the policy, by names without the parts that the C library's headers add ---- */

#define IMPORTS_USE_SETTING "it differs from machine to machine; take a number from zksim_setting()"

bool imports_is_allowed(const char *name);

/* `list` holds patterns that are separated by blanks. */
bool imports_is_listed(const char *list, const char *name);

/* Returns what the C library keeps outside the node for a function that works otherwise, or NULL. */
const char *imports_outside_state(const char *name);

/* Sets the time zone of this process. */
void imports_choose_utc(void);

/* Returns the address of a function that gives the same answer on every machine, or 0. */
uintptr_t imports_find_answer(const char *name);

/* Returns what a node does instead.  `is_never_needed` tells whether naming it is a mistake already. */
const char *imports_remedy(const char *name, bool *is_never_needed);

#endif
