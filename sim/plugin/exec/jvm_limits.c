#include "sim/plugin/exec/jvm_limits.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include "sim/base/host/child.h"
#include "sim/base/host/status.h"
#include "sim/base/text/quantity.h"
#include "sim/plugin/contain.h"
#include "sim/plugin/exec/supervisor.h"

#define MIB (INT64_C(1) << 20)
#define GIB (INT64_C(1) << 30)
#define FEW_FILES 1024

enum limit { LIMIT_HEAP, LIMIT_ARRAY, LIMIT_THREADS, LIMIT_MEMORY, LIMIT_FILES };

/* The first that fits counts, because a JVM also calls a lack of threads a lack of memory. */
static const struct {
    const char *words;
    enum limit limit;
} signs[] = {
    {"OutOfMemoryError: Java heap space", LIMIT_HEAP},
    {"OutOfMemoryError: Requested array size", LIMIT_ARRAY},
    {"bytes of direct buffer memory", LIMIT_HEAP},
    {"pthread_create failed", LIMIT_THREADS},
    {"unable to create native thread", LIMIT_THREADS},
    {"Out of system resources", LIMIT_THREADS},
    {"no process can be started", LIMIT_THREADS},
    {"Could not reserve enough space", LIMIT_MEMORY},
    {"Could not allocate compressed class space", LIMIT_MEMORY},
    {"Failed to reserve memory", LIMIT_MEMORY},
    {"insufficient memory for the Java Runtime", LIMIT_MEMORY},
    {"failed to map segment", LIMIT_MEMORY},
    {"OutOfMemoryError: Metaspace", LIMIT_MEMORY},
    {"OutOfMemoryError: Compressed class space", LIMIT_MEMORY},
    {"Too many open files", LIMIT_FILES},
};

int64_t jvm_limits_heap_mib(void)
{
    const char *text = g_getenv(JVM_HEAP_VARIABLE);
    int64_t octets = GIB;
    bool is_size = text == NULL || *text == '\0' || quantity_parse(QUANTITY_OCTETS, text, &octets);
    return is_size && octets >= 128 * MIB && octets <= 1024 * GIB ? octets / MIB : 0;
}

static _Noreturn void fail(enum limit limit)
{
    char heap[QUANTITY_TEXT_MAX], larger[QUANTITY_TEXT_MAX], why[CHILD_REASON_MAX];
    quantity_print(QUANTITY_OCTETS, jvm_limits_heap_mib() * MIB, heap);
    quantity_print(QUANTITY_OCTETS, 4 * jvm_limits_heap_mib() * MIB, larger);
    struct rlimit addresses;
    bool has_limit = getrlimit(RLIMIT_AS, &addresses) == 0 && addresses.rlim_cur != RLIM_INFINITY;
    if (limit == LIMIT_HEAP) {
        g_snprintf(why, sizeof why, "the JVM's heap of %s is full; set a larger one, such as " JVM_HEAP_VARIABLE "=%s",
                   heap, larger);
    } else if (limit == LIMIT_ARRAY) {
        g_strlcpy(why, "the Java code asks for a longer array than any JVM allows", sizeof why);
    } else if (limit == LIMIT_THREADS) {
        g_snprintf(why, sizeof why,
                   "the JVM cannot start a thread; raise the limit on processes and threads (ulimit -u, or a "
                   "container's pids.max)%s",
                   has_limit ? " or on virtual memory (ulimit -v)" : "");
    } else if (limit == LIMIT_MEMORY) {
        g_snprintf(why, sizeof why, "the JVM gets too little memory; %s",
                   has_limit ? "raise the limit on virtual memory (ulimit -v)"
                             : "raise the limit on data (ulimit -d), or lower -j or " JVM_HEAP_VARIABLE);
    } else {
        g_strlcpy(why, "the JVM needs more open files; raise their limit (ulimit -n)", sizeof why);
    }
    fflush(stdout); /* what has finished stays in the output */
    host_machine_failed(why);
}

void jvm_limits_check(const char *words)
{
    for (size_t i = 0; i < G_N_ELEMENTS(signs); i++) {
        if (strstr(words, signs[i].words) == NULL) {
            continue;
        }
        /* A lab's tests need a small part of the heap, so the student's code has failed, and not the machine.  The
         * other limits are a grader's own. */
        if (contain_is_in_lab() &&
            (signs[i].limit == LIMIT_HEAP || signs[i].limit == LIMIT_ARRAY || exec_supervisor != NULL)) {
            return;
        }
        fail(signs[i].limit);
    }
    /* A JVM does not say why it cannot open the host's classes.  It raises its soft limit itself. */
    bool lacks_host =
        strstr(words, "initialization of boot layer") != NULL || strstr(words, "NoClassDefFoundError: zksim/") != NULL;
    struct rlimit files;
    if (lacks_host && getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_max < FEW_FILES) {
        fail(LIMIT_FILES);
    }
}

void jvm_limits_fail_to_start(int problem)
{
    fail(problem == EAGAIN ? LIMIT_THREADS : problem == ENOMEM ? LIMIT_MEMORY : LIMIT_FILES);
}
