/* jvm_limits.h -- The limits that a JVM can reach: its heap, and the machine's threads, memory and open files.
 *
 * Reaching one is the machine's failure, even if the simulated code would catch the error.
 */
#ifndef SIM_PLUGIN_EXEC_JVM_LIMITS_H
#define SIM_PLUGIN_EXEC_JVM_LIMITS_H

#include <stdint.h>

#define JVM_HEAP_VARIABLE "ZKSIM_JAVA_HEAP"
#define JVM_HEAP_RANGE "from 128MiB to 1024GiB"

/* Returns 0 if the variable has no size in that range. */
int64_t jvm_limits_heap_mib(void);

/* Ends this process as host_machine_failed() does if these words of a JVM tell of a limit. */
void jvm_limits_check(const char *words);

/* Ends it because no JVM could be started.  `problem` is an errno. */
_Noreturn void jvm_limits_fail_to_start(int problem);

#endif
