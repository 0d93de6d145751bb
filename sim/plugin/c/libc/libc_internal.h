/* libc_internal.h -- What the files behind libc.h share. */
#ifndef SIM_PLUGIN_C_LIBC_LIBC_INTERNAL_H
#define SIM_PLUGIN_C_LIBC_LIBC_INTERNAL_H

#include <wchar.h>

#include "sim/plugin/c/libc/libc.h"
#include "sim/plugin/c/memory/heap.h"
#include "sim/plugin/contain.h"

#define CALLER __builtin_return_address(0)
#define LIBC_DIGITS_MAX 352
#define LIBC_RANDOM_DESCRIPTOR 3 /* of /dev/urandom */

/* The static variables of the node that is running. */
extern struct libc_state {
    void *table; /* of hsearch() */
    struct libc_socket *sockets;
    char *option_argument;
    int option_index, option_reports, option_unknown;
    int option_letters; /* how many of a word such as -abc have been returned */
    int rounding, float_flags, float_traps, gamma_sign;
    struct {
        mbstate_t wide, length, to_utf16, to_utf32, from_utf16, string;
    } partial;
    unsigned short seed[3], old_seed[3];
    char *digits; /* of ecvt() and fcvt() */
    char base64[8], ether_text[18];
    uint8_t ether[6];
    bool is_utf8; /* its locale is C.UTF-8 */
} libc_state;

/* These also work in an invariant.  The memory is zeroed. */
void *libc_allocate(size_t size, const void *place);
void libc_release(void *octets, const void *place);

/* Fails in an invariant. */
void libc_need_heap(void);

void libc_srand48(unsigned long seed);

/* Each table ends with an entry without names. */
struct libc_import {
    const char *names; /* as for imports_is_listed() */
    uintptr_t address;
    bool needs_state;
};
extern const struct libc_import libc_search_imports[], libc_stream_imports[], libc_option_imports[],
    libc_iconv_imports[], libc_memory_imports[];
/* Only a program with Apache's C client gets these. */
extern const struct libc_import libc_socket_imports[], libc_machine_imports[];

#endif
