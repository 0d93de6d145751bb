/* When memory runs out, the program ends with one line, whoever asked for it.
 *
 * GLib would end it too, but needs memory to say so: it asks again and again until the stack is full.  So the program brings its own malloc(), as
 * glibc's manual ("Replacing malloc") allows: glibc's, which ends the process instead of returning nothing.  Sanitizers bring theirs. */
#include <stdlib.h>

#if defined __GLIBC__ && !defined __SANITIZE_ADDRESS__

#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include "protocol/base/ensure.h"
#include "sim/cmd/command.h"

#define HUGE_FROM ((size_t)4 << 20)

/* NOLINTBEGIN(readability-identifier-naming): glibc's names */
void *__libc_malloc(size_t octets);
void *__libc_calloc(size_t count, size_t octets);
void *__libc_realloc(void *old, size_t octets);
/* NOLINTEND(readability-identifier-naming) */

static void *given(void *region)
{
    if (region == NULL) {
        command_machine_failed(ENSURE_MEMORY);
    }
    return region;
}

/* What grows this large is a table of the record, and is written from its beginning to its end.  A page fault for each 4 KiB of it would take a
 * tenth of a long run. */
static void *in_huge_pages(void *region, size_t octets)
{
    if (octets >= HUGE_FROM) {
        size_t before = (uintptr_t)region % (size_t)sysconf(_SC_PAGESIZE);
        (void)madvise((char *)region - before, before + malloc_usable_size(region), MADV_HUGEPAGE);
    }
    return region;
}

void *malloc(size_t octets)
{
    return given(__libc_malloc(octets));
}

void *calloc(size_t count, size_t octets)
{
    return given(__libc_calloc(count, octets));
}

/* Of no octets it is free(), which gives nothing. */
void *realloc(void *old, size_t octets)
{
    void *region = __libc_realloc(old, octets);
    return octets == 0 ? region : in_huge_pages(given(region), octets);
}

#endif
