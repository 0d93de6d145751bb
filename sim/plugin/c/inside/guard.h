/* guard.h -- Included before a user's file, so that calls of what refused.h lists do not compile. */
#ifndef SIM_PLUGIN_C_INSIDE_GUARD_H
#define SIM_PLUGIN_C_INSIDE_GUARD_H

/* compile.c finds this in the preprocessed text, so that another compiler gives another object. */
static const char zksim_compiler[] __attribute__((unused)) = __VERSION__;

/* The headers of C++ mention many of these functions in code that may never run.  So there a call ends the node. */
#ifndef __cplusplus
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/select.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* Avoids <sys/socket.h>, because it also declares send() and other names that users like to give their own
 * functions. */
extern int socket(int domain, int type, int protocol);

#ifdef __clang__
#define REFUSAL(text) diagnose_if(1, text, "error")
#else
#define REFUSAL(text) error(text)
#endif
#define REFUSED(function, instead)                                                                                     \
    extern __typeof__(function) function __attribute__((REFUSAL("not in a node of zksim: " instead)));
#define REFUSED_HERE REFUSED
#define REFUSED_THERE(function, instead)
#include "refused.h"
#undef REFUSED_HERE
#undef REFUSED_THERE
#undef REFUSED
#undef REFUSAL

/* gcc would not initialise this as it does local variables. */
#undef alloca
#define alloca(size)                                                                                                   \
    __extension__({                                                                                                    \
        size_t zksim_size = (size);                                                                                    \
        __builtin_memset(__builtin_alloca(zksim_size), 0, zksim_size);                                                 \
    })
#endif

/* The processor's clock and its random numbers need no library. */
#if __has_attribute(error)
extern unsigned zksim_asks_the_processor(void)
    __attribute__((error("not in a node of zksim: use zksim_monotonic() or zksim_random()")));
#define __builtin_readcyclecounter(...) zksim_asks_the_processor()
#define __builtin_ia32_rdtsc(...) zksim_asks_the_processor()
#define __builtin_ia32_rdtscp(...) zksim_asks_the_processor()
#define __builtin_ia32_rdrand16_step(...) zksim_asks_the_processor()
#define __builtin_ia32_rdrand32_step(...) zksim_asks_the_processor()
#define __builtin_ia32_rdrand64_step(...) zksim_asks_the_processor()
#ifdef __clang__
#define __rdtsc(...) zksim_asks_the_processor()
#define __builtin_ia32_rdseed16_step(...) zksim_asks_the_processor()
#define __builtin_ia32_rdseed32_step(...) zksim_asks_the_processor()
#define __builtin_ia32_rdseed64_step(...) zksim_asks_the_processor()
#else
#define __builtin_ia32_rdseed_hi_step(...) zksim_asks_the_processor()
#define __builtin_ia32_rdseed_si_step(...) zksim_asks_the_processor()
#define __builtin_ia32_rdseed_di_step(...) zksim_asks_the_processor()
#endif
#endif

#endif
