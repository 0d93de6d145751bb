/* system_calls.h -- Leaves a process only the system calls that a simulation needs (seccomp).
 *
 * It can then read files, use memory and its open descriptors, and exit.  It cannot write to a file, sleep, open a
 * socket, start a process or a thread, or signal another.  Such a call fails with EPERM.
 */
#ifndef CHECKER_DRIVERS_LABS_SANDBOX_SYSTEM_CALLS_H
#define CHECKER_DRIVERS_LABS_SANDBOX_SYSTEM_CALLS_H

#include <stdbool.h>

/* Returns false if the kernel does not offer that.  With `may_execute`, the process can also become another program, for
 * which the same holds. */
bool system_calls_restrict(bool may_execute);

/* The same for a process that runs none of the student's code, but forks a copy for each life of a program.  It can also
 * start, await and signal processes.  Returns NULL, or a new string with the filter that each copy has to add, in
 * hexadecimal.  That one takes these calls away again, and the right to become another program. */
char *system_calls_restrict_router(void);

/* For a process that becomes a JVM: it may also have threads. */
bool system_calls_restrict_jvm(void);

#endif
