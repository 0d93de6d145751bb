#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include "sim/plugin/c/libc/libc.h"

#include <fenv.h>
#include <locale.h>
#include <math.h>
#include <netinet/ether.h>
#include <stdlib.h>
#include <uchar.h>

#include "sim/plugin/c/libc/imports.h"
#include "sim/plugin/c/libc/libc_internal.h"

struct libc_state libc_state;

/* ---- invariants ---- */

static struct {
    bool is_running;
    GSList *blocks;
    size_t held;
} invariant;

void libc_begin_invariant(void)
{
    invariant.is_running = true;
    invariant.held = 0;
}

void libc_end_invariant(void)
{
    invariant.is_running = false;
    g_slist_free_full(g_steal_pointer(&invariant.blocks), g_free);
}

void libc_need_heap(void)
{
    if (invariant.is_running) {
        contain_fail("an invariant only looks at nodes: it may not use streams, converters or mappings", NULL);
    }
}

void *libc_allocate(size_t size, const void *place)
{
    if (!invariant.is_running) {
        return heap_allocate_zeroed(size, place);
    }
    invariant.held += size;
    if (invariant.held > HEAP_OCTETS_MAX) {
        contain_fail("holds more than 256 MiB of memory", place);
    }
    invariant.blocks = g_slist_prepend(invariant.blocks, g_malloc0(size));
    return invariant.blocks->data;
}

void libc_release(void *octets, const void *place)
{
    if (!invariant.is_running) {
        heap_release(octets, place);
    }
}

/* ---- the locale and the floating-point environment ---- */

static bool use_utf8(void)
{
    static locale_t utf8;
    if (utf8 == (locale_t)0) {
        utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
    }
    return utf8 != (locale_t)0 && uselocale(utf8) != (locale_t)0;
}

/* Other locales differ from machine to machine.  The empty name stands for that of the environment. */
static const char *node_setlocale(int category, const char *name)
{
    bool has_characters = category == LC_ALL || category == LC_CTYPE;
    bool is_utf8 = name == NULL ? libc_state.is_utf8 : imports_is_listed("C.UTF-8 C.utf8 C.UTF8 C.utf-8", name);
    if (name != NULL && !is_utf8 && name[0] != '\0' && !imports_is_listed("C POSIX", name)) {
        return NULL;
    }
    if (name != NULL && has_characters) {
        uselocale(LC_GLOBAL_LOCALE);
        if (is_utf8 && !use_utf8()) {
            return NULL;
        }
        libc_state.is_utf8 = is_utf8;
    }
    return is_utf8 ? "C.UTF-8" : "C";
}

void libc_enter(const struct plugin_program *program)
{
    if (program->libc_octets > 0 && libc_state.is_utf8) {
        use_utf8();
    }
    if (!program->uses_float_modes) {
        return;
    }
    fesetenv(FE_DFL_ENV);
    fesetround(libc_state.rounding);
    fesetexcept(libc_state.float_flags);
    feenableexcept(libc_state.float_traps);
    signgam = libc_state.gamma_sign;
}

/* Flags that the program never reads would only tell equal states apart. */
void libc_leave(const struct plugin_program *program)
{
    if (program->libc_octets > 0) {
        uselocale(LC_GLOBAL_LOCALE);
    }
    if (!program->uses_float_modes) {
        return;
    }
    libc_state.rounding = fegetround();
    libc_state.float_flags = program->reads_float_flags ? fetestexcept(FE_ALL_EXCEPT) : 0;
    libc_state.float_traps = fegetexcept();
    libc_state.gamma_sign = signgam;
    fesetenv(FE_DFL_ENV);
}

/* ---- characters that arrive in parts; each function has a state of its own ---- */

static size_t node_mbrtowc(wchar_t *to, const char *from, size_t size, mbstate_t *state)
{
    return mbrtowc(to, from, size, state != NULL ? state : &libc_state.partial.wide);
}

static size_t node_mbrlen(const char *from, size_t size, mbstate_t *state)
{
    return mbrtowc(NULL, from, size, state != NULL ? state : &libc_state.partial.length);
}

static size_t node_mbrtoc16(char16_t *to, const char *from, size_t size, mbstate_t *state)
{
    return mbrtoc16(to, from, size, state != NULL ? state : &libc_state.partial.to_utf16);
}

static size_t node_mbrtoc32(char32_t *to, const char *from, size_t size, mbstate_t *state)
{
    return mbrtoc32(to, from, size, state != NULL ? state : &libc_state.partial.to_utf32);
}

static size_t node_c16rtomb(char *to, char16_t from, mbstate_t *state)
{
    return c16rtomb(to, from, state != NULL ? state : &libc_state.partial.from_utf16);
}

static size_t node_mbsnrtowcs(wchar_t *to, const char **from, size_t size, size_t room, mbstate_t *state)
{
    return mbsnrtowcs(to, from, size, room, state != NULL ? state : &libc_state.partial.string);
}

/* ---- a generator that the program seeds ---- */

static unsigned short *node_seed48(const unsigned short *seed)
{
    unsigned short given[3] = {seed[0], seed[1], seed[2]};
    memcpy(libc_state.old_seed, libc_state.seed, sizeof given);
    memcpy(libc_state.seed, given, sizeof given);
    return libc_state.old_seed;
}

void libc_srand48(unsigned long seed)
{
    node_seed48((unsigned short[]){0x330e, (unsigned short)seed, (unsigned short)(seed >> 16)});
}

static long node_mrand48(void)
{
    return jrand48(libc_state.seed);
}

/* ---- results in static buffers ---- */

static char *keep_digits(const char *digits)
{
    if (libc_state.digits == NULL || invariant.is_running) {
        libc_state.digits = libc_allocate(LIBC_DIGITS_MAX, NULL);
    }
    g_strlcpy(libc_state.digits, digits, LIBC_DIGITS_MAX);
    return libc_state.digits;
}

static char *node_ecvt(double value, int count, int *point, int *sign)
{
    return keep_digits(ecvt(value, count, point, sign));
}

static char *node_fcvt(double value, int count, int *point, int *sign)
{
    return keep_digits(fcvt(value, count, point, sign));
}

static char *node_l64a(long value)
{
    g_strlcpy(libc_state.base64, l64a(value), sizeof libc_state.base64);
    return libc_state.base64;
}

static char *node_ether_ntoa(const struct ether_addr *address)
{
    return ether_ntoa_r(address, libc_state.ether_text);
}

static struct ether_addr *node_ether_aton(const char *text)
{
    return ether_aton_r(text, (struct ether_addr *)libc_state.ether);
}

/* ---- binding ---- */

static const struct libc_import static_imports[] = {
    {"setlocale", (uintptr_t)node_setlocale, true},
    {"mbrtowc", (uintptr_t)node_mbrtowc, true},
    {"mbrlen", (uintptr_t)node_mbrlen, true},
    {"mbrtoc16", (uintptr_t)node_mbrtoc16, true},
    {"mbrtoc32", (uintptr_t)node_mbrtoc32, true},
    {"c16rtomb", (uintptr_t)node_c16rtomb, true},
    {"mbsnrtowcs", (uintptr_t)node_mbsnrtowcs, true},
    {"seed48", (uintptr_t)node_seed48, true},
    {"srand48", (uintptr_t)libc_srand48, true},
    {"mrand48", (uintptr_t)node_mrand48, true},
    {"ecvt", (uintptr_t)node_ecvt, true},
    {"fcvt", (uintptr_t)node_fcvt, true},
    {"l64a", (uintptr_t)node_l64a, true},
    {"ether_ntoa", (uintptr_t)node_ether_ntoa, true},
    {"ether_aton", (uintptr_t)node_ether_aton, true},
    {NULL, 0, false},
};

static void give_state(struct plugin_program *program)
{
    memset(&libc_state, 0, sizeof libc_state);
    libc_state.option_index = libc_state.option_reports = 1;
    libc_state.rounding = FE_TONEAREST;
    program->libc_data = &libc_state;
    program->libc_octets = sizeof libc_state;
}

static uintptr_t find_in(struct plugin_program *program, const struct libc_import *const *tables, const char *name)
{
    for (; *tables != NULL; tables++) {
        const struct libc_import *one = *tables;
        while (one->names != NULL && !imports_is_listed(one->names, name)) {
            one++;
        }
        if (one->needs_state) {
            give_state(program);
        }
        if (one->names != NULL) {
            return one->address;
        }
    }
    return 0;
}

uintptr_t libc_find(struct plugin_program *program, const char *name)
{
    static const struct libc_import *const tables[] = {static_imports,
                                                       libc_search_imports,
                                                       libc_stream_imports,
                                                       libc_option_imports,
                                                       libc_iconv_imports,
                                                       libc_memory_imports,
                                                       NULL};
    static const struct libc_import *const client_tables[] = {libc_socket_imports, libc_machine_imports, NULL};
    if (imports_is_listed("fe*except* fe*env fe*mode fesetround signgam", name)) {
        program->uses_float_modes = true;
        program->reads_float_flags |= imports_is_listed("fetestexcept fegetexceptflag", name);
        give_state(program);
    }
    uintptr_t address = find_in(program, tables, name);
    return address == 0 && program_has_streams(program) ? find_in(program, client_tables, name) : address;
}
