/* fetch.h -- Asks memory for octets that will be needed soon, a line of the cache at a time.
 *
 * Changes nothing but the time that the next look at them takes.  What it is given need not point to anything.
 */
#ifndef PROTOCOL_BASE_FETCH_H
#define PROTOCOL_BASE_FETCH_H

#include <stddef.h>
#include <stdint.h>

#define CACHE_LINE 64U

/* gcc takes a function that only prefetches for one without an effect, and drops its calls: the empty statement is an effect. */
static inline void fetch_line(const void *at)
{
    __builtin_prefetch(at);
    __asm__ volatile("");
}

static inline void fetch(const void *from, size_t octets)
{
    for (size_t i = 0; i < octets; i += CACHE_LINE) {
        fetch_line((const uint8_t *)from + i);
    }
}

#endif
