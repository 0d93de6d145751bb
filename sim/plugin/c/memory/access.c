#define _GNU_SOURCE /* strchrnul() */ /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include "sim/plugin/c/memory/access.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/plugin/c/memory/heap.h"
#include "sim/plugin/c/memory/sanitizer.h"

void access_check(uintptr_t address, size_t size, bool writes, const void *place)
{
    if (size == 0) {
        return;
    }
    if (address - heap_range.first < heap_range.size) {
        heap_check_access(address, size, writes, place);
    } else {
        sanitizer_check_access(address, size, writes, (uintptr_t)__builtin_dwarf_cfa());
    }
}

static bool is_watched(const void *octets)
{
    return (uintptr_t)octets - heap_watched.first < heap_watched.size;
}

void access_check_read(const void *octets, size_t size)
{
    if (is_watched(octets)) {
        access_check((uintptr_t)octets, size, false, NULL);
    }
}

static void check_write(const void *octets, size_t size)
{
    if (is_watched(octets)) {
        access_check((uintptr_t)octets, size, true, NULL);
    }
}

/* The text ends with a zero byte, or after `most` bytes. */
static void check_text_up_to(const char *text, size_t most)
{
    if (is_watched(text) && most > 0) {
        access_check_read(text, strnlen(text, most - 1) + 1);
    }
}

void access_check_text(const char *text)
{
    check_text_up_to(text, PTRDIFF_MAX);
}

/* ---- <string.h> ---- */

/* The null pointers of a plug-in are no finding for the sanitizers of zksim's own build. */
#define TAKES_NULL __attribute__((no_sanitize("nonnull-attribute")))

/* memcpy() gets this too, because what it does with an overlap differs between processors. */
TAKES_NULL static void *checked_memmove(void *to, const void *from, size_t size)
{
    access_check_read(from, size);
    check_write(to, size);
    return memmove(to, from, size);
}

TAKES_NULL static void *checked_memset(void *to, int value, size_t size)
{
    check_write(to, size);
    return memset(to, value, size);
}

TAKES_NULL static int checked_memcmp(const void *one, const void *other, size_t size)
{
    access_check_read(one, size);
    access_check_read(other, size);
    return memcmp(one, other, size);
}

TAKES_NULL static const void *checked_memchr(const char *octets, int value, size_t size)
{
    const char *found = memchr(octets, value, size);
    access_check_read(octets, found == NULL ? size : (size_t)(found - octets) + 1);
    return found;
}

TAKES_NULL static size_t checked_strlen(const char *text)
{
    size_t length = strlen(text);
    access_check_read(text, length + 1);
    return length;
}

static size_t checked_strnlen(const char *text, size_t most)
{
    check_text_up_to(text, most);
    return strnlen(text, most);
}

static char *checked_stpcpy(char *to, const char *from)
{
    size_t length = strlen(from);
    return (char *)checked_memmove(to, from, length + 1) + length;
}

static char *checked_strcpy(char *to, const char *from)
{
    checked_stpcpy(to, from);
    return to;
}

static char *checked_strncpy(char *to, const char *from, size_t size)
{
    check_text_up_to(from, size);
    check_write(to, size);
    return strncpy(to, from, size);
}

static char *checked_strncat(char *to, const char *from, size_t most)
{
    check_write(to + checked_strlen(to), checked_strnlen(from, most) + 1);
    return strncat(to, from, most);
}

static char *checked_strcat(char *to, const char *from)
{
    checked_stpcpy(to + checked_strlen(to), from);
    return to;
}

/* A comparison reads only up to the first difference. */
static void check_compared(const char *one, const char *other, size_t most)
{
    if (most > 0 && (is_watched(one) || is_watched(other))) {
        size_t last = 0;
        while (last + 1 < most && one[last] == other[last] && one[last] != '\0') {
            last++;
        }
        access_check_read(one, last + 1);
        access_check_read(other, last + 1);
    }
}

static int checked_strncmp(const char *one, const char *other, size_t most)
{
    check_compared(one, other, most);
    return strncmp(one, other, most);
}

static int checked_strcmp(const char *one, const char *other)
{
    check_compared(one, other, SIZE_MAX);
    return strcmp(one, other);
}

static const char *checked_strchr(const char *text, int character)
{
    const char *stop = strchrnul(text, character);
    access_check_read(text, (size_t)(stop - text) + 1);
    return *stop == (char)character ? stop : NULL;
}

static const char *checked_strrchr(const char *text, int character)
{
    access_check_text(text);
    return strrchr(text, character);
}

static const char *checked_strstr(const char *text, const char *part)
{
    const char *found = strstr(text, part);
    size_t length = checked_strlen(part);
    check_text_up_to(text, found == NULL ? PTRDIFF_MAX : (size_t)(found - text) + length);
    return found;
}

/* ---- numbers ---- */

/* The plug-in may have made sure that the number ends before its block does, so only the first byte is checked. */
static long checked_strtol(const char *text, char **end, int base)
{
    access_check_read(text, 1);
    return strtol(text, end, base);
}

static unsigned long checked_strtoul(const char *text, char **end, int base)
{
    access_check_read(text, 1);
    return strtoul(text, end, base);
}

static int checked_atoi(const char *text)
{
    return (int)checked_strtol(text, NULL, 10);
}

/* ---- <stdio.h> ---- */

/* Takes a width or a precision out of a format.  Returns a negative number for a precision that is to be ignored. */
static long take_number(const char **format, va_list *arguments)
{
    if (**format == '*') {
        ++*format;
        return va_arg(*arguments, int);
    }
    long number = 0;
    for (; g_ascii_isdigit(**format); ++*format) {
        number = MIN(number * 10 + (**format - '0'), INT32_MAX);
    }
    return number;
}

/* Checks the argument of the conversion that begins after a percent sign.  Returns what follows it, or NULL if it
 * cannot tell where the next argument is. */
static const char *check_conversion(const char *format, va_list *arguments)
{
    format += strspn(format, "#0- +'");
    take_number(&format, arguments);
    long precision = -1;
    if (*format == '.') {
        format++;
        precision = take_number(&format, arguments);
    }
    size_t modifiers = strspn(format, "hljzt");
    char kind = format[modifiers];
    if (kind == 's' && modifiers == 0) {
        const char *text = va_arg(*arguments, const char *);
        check_text_up_to(text == NULL ? "" : text, precision < 0 ? PTRDIFF_MAX : (size_t)precision);
    } else if (kind != '\0' && strchr("diouxXcp", kind) != NULL) { /* NOLINT(bugprone-branch-clone): types differ */
        (void)va_arg(*arguments, long);                            /* a narrower integer takes the same room */
    } else if (kind != '\0' && strchr("aAeEfFgG", kind) != NULL) {
        (void)va_arg(*arguments, double);
    } else if (kind != '%') {
        return NULL;
    }
    return format + modifiers + 1;
}

static void check_format(const char *format, va_list arguments)
{
    va_list copy;
    va_copy(copy, arguments);
    access_check_text(format);
    while (format != NULL && (format = strchr(format, '%')) != NULL) {
        format = check_conversion(format + 1, &copy);
    }
    va_end(copy);
}

G_GNUC_PRINTF(3, 0) static int checked_vsnprintf(char *to, size_t size, const char *format, va_list arguments)
{
    if (heap_watched.size > 0) {
        check_format(format, arguments);
    }
    if (size > 0 && is_watched(to)) {
        va_list copy;
        va_copy(copy, arguments);
        int length = vsnprintf(NULL, 0, format, copy);
        va_end(copy);
        check_write(to, MIN(size, (size_t)length + 1));
    }
    return size == SIZE_MAX ? vsprintf(to, format, arguments) : vsnprintf(to, size, format, arguments);
}

G_GNUC_PRINTF(2, 0) static int checked_vsprintf(char *to, const char *format, va_list arguments)
{
    return checked_vsnprintf(to, SIZE_MAX, format, arguments);
}

G_GNUC_PRINTF(3, 4) static int checked_snprintf(char *to, size_t size, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int length = checked_vsnprintf(to, size, format, arguments);
    va_end(arguments);
    return length;
}

G_GNUC_PRINTF(2, 3) static int checked_sprintf(char *to, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int length = checked_vsprintf(to, format, arguments);
    va_end(arguments);
    return length;
}

uintptr_t access_find_replacement(const char *name)
{
#define AS(name, function)                                                                                             \
    {                                                                                                                  \
#name, (void (*)(void))checked_##function                                                                      \
    }
#define SAME(function) AS(function, function)
    static const struct {
        const char *name;
        void (*function)(void);
    } replacements[] = {
        AS(memcpy, memmove), SAME(memmove),  SAME(memset),  SAME(memcmp),        AS(bcmp, memcmp),      SAME(memchr),
        SAME(strlen),        SAME(strnlen),  SAME(stpcpy),  SAME(strcpy),        SAME(strncpy),         SAME(strcat),
        SAME(strncat),       SAME(strcmp),   SAME(strncmp), SAME(strchr),        SAME(strrchr),         SAME(strstr),
        SAME(atoi),          SAME(strtol),   SAME(strtoul), AS(strtoll, strtol), AS(strtoull, strtoul), SAME(vsnprintf),
        SAME(vsprintf),      SAME(snprintf), SAME(sprintf),
    };
    for (size_t i = 0; i < G_N_ELEMENTS(replacements); i++) {
        if (strcmp(replacements[i].name, name) == 0) {
            return (uintptr_t)replacements[i].function;
        }
    }
    return 0;
}
