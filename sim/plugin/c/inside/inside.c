/* inside.c -- The runtime that is linked into a plug-in.  It forwards the functions of zksim.h to zksim, and keeps
 * the plug-in away from the C library's memory, output and clocks.
 *
 * The parts are compiled as one unit, so that a plug-in costs one more run of the compiler and links them all.  Each
 * is also listed in ../runtime.c.  Their names begin with "inside", by which place.c skips their lines.
 */
#include "inside.h"

void zksim_attach(const struct zksim_host *given)
{
    host = given;
    patience = given->patience;
    watched = given->watched;
}

/* NOLINTBEGIN(bugprone-suspicious-include) */
#include "inside_access.c"
#include "inside_api.c"
#include "inside_checks.c"
#include "inside_heap.c"
#include "inside_languages.c"
#include "inside_libc.c"
#include "inside_output.c"
#include "inside_refused.c"
#include "inside_sanitizer.c"
#include "inside_start.c"
#include "inside_threads.c"
#ifdef INSIDE_C_CLIENT
#include "inside_handles.c"
#endif
/* NOLINTEND(bugprone-suspicious-include) */
