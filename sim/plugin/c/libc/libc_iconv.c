/* libc_iconv.c -- iconv().  The node keeps the input that has led to a converter's state, and each call repeats it. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include <errno.h>
#include <iconv.h>

#include "sim/plugin/c/libc/imports.h"
#include "sim/plugin/c/libc/libc_internal.h"

#define NAME_OCTETS 64

struct converter {
    char to[NAME_OCTETS], from[NAME_OCTETS];
    char *past;
    size_t past_size;
    bool has_shifts; /* otherwise only the first input matters, for its byte order mark */
};

static bool may_shift(const char *encoding)
{
    g_autofree char *name = g_ascii_strup(encoding, (gssize)strcspn(encoding, "/"));
    return !imports_is_listed("UTF*8 UTF*16* UTF*32* UCS* *ASCII *8859* LATIN* WCHAR_T *1250 *1251 *1252 KOI*", name);
}

static void *node_iconv_open(const char *to, const char *from)
{
    libc_need_heap();
    iconv_t real = iconv_open(to, from);
    if ((intptr_t)real == -1) {
        return real;
    }
    iconv_close(real);
    struct converter *self = heap_allocate_zeroed(sizeof *self, CALLER);
    g_strlcpy(self->to, to, sizeof self->to);
    g_strlcpy(self->from, from, sizeof self->from);
    self->has_shifts = may_shift(to) || may_shift(from);
    return self;
}

static void repeat_past(const struct converter *self, iconv_t real)
{
    char *in = self->past;
    for (size_t left = self->past_size, before = SIZE_MAX; left > 0 && left < before;) {
        char unused[1024];
        before = left;
        iconv(real, &in, &left, &(char *){unused}, &(size_t){sizeof unused});
    }
}

static size_t node_iconv(struct converter *self, char **in, size_t *in_left, char **out, size_t *out_left)
{
    static iconv_t real; /* is left open if the plug-in's pointers fault */
    libc_need_heap();
    g_clear_pointer(&real, iconv_close);
    int error = errno;
    const char *first = in == NULL ? NULL : *in;
    real = iconv_open(self->to, self->from);
    repeat_past(self, real);
    size_t result = iconv(real, in, in_left, out, out_left);
    error = result == SIZE_MAX ? errno : error;
    if (first == NULL && result != SIZE_MAX) {
        self->past_size = 0;
    } else if (first != NULL && (self->has_shifts || self->past_size == 0)) {
        size_t size = (size_t)(*in - first);
        self->past = heap_reallocate(self->past, self->past_size + size, CALLER);
        memcpy(self->past + self->past_size, first, size);
        self->past_size += size;
    }
    errno = error;
    return result;
}

static int node_iconv_close(struct converter *self)
{
    if ((intptr_t)self == -1) {
        errno = EBADF;
        return -1;
    }
    libc_need_heap();
    heap_release(self->past, CALLER);
    heap_release(self, CALLER);
    return 0;
}

const struct libc_import libc_iconv_imports[] = {
    {"iconv_open", (uintptr_t)node_iconv_open, false},
    {"iconv", (uintptr_t)node_iconv, false},
    {"iconv_close", (uintptr_t)node_iconv_close, false},
    {NULL, 0, false},
};
