/* libc_streams.c -- Streams of <stdio.h> that read and write the node's memory.  They have no buffer of their own. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include <errno.h>
#include <stdio.h>

#include "protocol/base/ensure.h"
#include "sim/plugin/c/libc/libc_internal.h"
#include "sim/plugin/c/memory/access.h"
#include "sim/plugin/printed.h"

/* glibc's inline functions read the start of this as a FILE.  They find no buffer, and call __uflow() or __overflow(). */
struct stream {
    int flags;
    const void *no_buffer[6];
    void *cookie;
    cookie_io_functions_t functions;
    bool reads, writes, appends, owns_octets;
    uint8_t unread_count, unread[32];

    /* of a stream in memory, which is its own cookie */
    char *octets;
    size_t room, length, position;
    char **told_octets; /* NULL: it does not grow */
    size_t *told_size;
};

static bool is_standard(const void *file)
{
    return (uintptr_t)file - heap_range.first >= heap_range.size;
}

static void check_open(const struct stream *self, const char *function)
{
    if (is_standard(self)) {
        char why[160];
        g_snprintf(why, sizeof why,
                   "calls %s(), which does not work in a node of zksim except on a stream in memory: use zksim_read()",
                   function);
        contain_fail(why, NULL);
    }
    libc_need_heap();
    access_check_read(self, sizeof *self);
}

/* ---- memory ---- */

static void tell_owner(const struct stream *self)
{
    if (self->told_octets != NULL) {
        *self->told_octets = self->octets;
        *self->told_size = self->position;
    }
}

static void grow(struct stream *self, size_t length)
{
    if (self->told_octets != NULL && length >= self->room) {
        size_t room = MAX(length + 1, 2 * self->room);
        self->octets = heap_reallocate(self->octets, room, NULL);
        memset(self->octets + self->room, 0, room - self->room);
        self->room = room;
    }
}

static ssize_t read_memory(void *cookie, char *to, size_t size)
{
    struct stream *self = cookie;
    size = MIN(size, self->length - MIN(self->position, self->length));
    access_check_read(self->octets + self->position, size);
    memmove(to, self->octets + self->position, size);
    self->position += size;
    return (ssize_t)size;
}

static ssize_t write_memory(void *cookie, const char *from, size_t size)
{
    struct stream *self = cookie;
    self->position = self->appends ? self->length : self->position;
    grow(self, self->position + size);
    if (size > self->room - self->position) {
        size = self->room - self->position;
        errno = ENOSPC;
    }
    access_check((uintptr_t)self->octets + self->position, size, true, NULL);
    memmove(self->octets + self->position, from, size);
    self->position += size;
    if (self->position > self->length) {
        self->length = self->position;
        if (self->length < self->room || !self->reads) {
            self->octets[MIN(self->length, self->room - 1)] = '\0';
        }
    }
    tell_owner(self);
    return (ssize_t)size;
}

static int seek_memory(void *cookie, off64_t *offset, int whence)
{
    struct stream *self = cookie;
    size_t position = (size_t)*offset + (whence == SEEK_SET ? 0 : whence == SEEK_CUR ? self->position : self->length);
    if (position > (self->told_octets == NULL ? self->room : HEAP_OCTETS_MAX)) {
        errno = EINVAL;
        return -1;
    }
    grow(self, position);
    self->position = position;
    *offset = (off64_t)position;
    tell_owner(self);
    return 0;
}

static int close_memory(void *cookie)
{
    struct stream *self = cookie;
    tell_owner(self);
    heap_release(self->owns_octets ? self->octets : NULL, NULL);
    return 0;
}

/* ---- opening and closing ---- */

static struct stream *node_fopencookie(void *cookie, const char *mode, cookie_io_functions_t functions)
{
    libc_need_heap();
    if (strspn(mode, "rwa") == 0) {
        errno = EINVAL;
        return NULL;
    }
    struct stream *self = heap_allocate_zeroed(sizeof *self, CALLER);
    self->cookie = cookie;
    self->functions = functions;
    self->reads = strpbrk(mode, "r+") != NULL && functions.read != NULL;
    self->writes = strpbrk(mode, "wa+") != NULL && functions.write != NULL;
    self->appends = mode[0] == 'a';
    return self;
}

static struct stream *node_fmemopen(char *octets, size_t size, const char *mode)
{
    struct stream *self =
        node_fopencookie(NULL, mode, (cookie_io_functions_t){read_memory, write_memory, seek_memory, close_memory});
    if (self == NULL) {
        return NULL;
    }
    self->cookie = self;
    self->owns_octets = octets == NULL;
    self->octets = octets == NULL ? heap_allocate_zeroed(size, CALLER) : octets;
    self->room = size;
    self->position = self->appends ? strnlen(self->octets, size) : 0;
    self->length = mode[0] == 'r' ? size : self->position;
    if (mode[0] == 'w' && self->reads && size > 0) {
        self->octets[0] = '\0';
    }
    return self;
}

static struct stream *node_open_memstream(char **octets, size_t *size)
{
    libc_need_heap();
    struct stream *self = node_fmemopen(heap_allocate_zeroed(1, CALLER), 1, "w");
    if (self != NULL) {
        self->told_octets = octets;
        self->told_size = size;
        tell_owner(self);
    }
    return self;
}

static int node_fclose(struct stream *self)
{
    if (self != NULL && is_standard(self)) {
        return 0;
    }
    check_open(self, "fclose");
    /* cppcheck-suppress nullPointerRedundantCheck ; check_open() does not return for NULL */
    int result = self->functions.close == NULL ? 0 : self->functions.close(self->cookie);
    heap_release(self, CALLER);
    return result;
}

/* ---- the position and the flags ---- */

static int node_fseek(struct stream *self, off64_t offset, int whence)
{
    check_open(self, "fseek");
    offset -= whence == SEEK_CUR ? self->unread_count : 0;
    if (self->functions.seek == NULL || self->functions.seek(self->cookie, &offset, whence) != 0) {
        return -1;
    }
    self->unread_count = 0;
    self->flags &= ~_IO_EOF_SEEN;
    return 0;
}

static off64_t node_ftell(struct stream *self)
{
    off64_t offset = 0;
    check_open(self, "ftell");
    bool ok = self->functions.seek != NULL && self->functions.seek(self->cookie, &offset, SEEK_CUR) == 0;
    return ok ? offset - self->unread_count : -1;
}

static int node_fgetpos(struct stream *self, off64_t *position)
{
    *position = node_ftell(self);
    return *position < 0 ? -1 : 0;
}

static int node_fsetpos(struct stream *self, const off64_t *position)
{
    return node_fseek(self, *position, SEEK_SET);
}

static int node_feof(const struct stream *self)
{
    return !is_standard(self) && (self->flags & _IO_EOF_SEEN) != 0;
}

static int node_ferror(const struct stream *self)
{
    return !is_standard(self) && (self->flags & _IO_ERR_SEEN) != 0;
}

static void node_clearerr(struct stream *self)
{
    if (!is_standard(self)) {
        self->flags = 0;
    }
}

static void node_rewind(struct stream *self)
{
    node_fseek(self, 0, SEEK_SET);
    node_clearerr(self);
}

/* ---- writing; the runtime has the usual functions ---- */

size_t libc_write_stream(const void *file, const void *data, size_t size)
{
    struct stream *self = (struct stream *)(uintptr_t)file;
    libc_need_heap();
    if (is_standard(self)) {
        printed_write(1, data, size);
        return size;
    }
    check_open(self, "fwrite");
    access_check_read(data, size);
    if (self->unread_count > 0) {
        node_fseek(self, 0, SEEK_CUR);
    }
    ssize_t written = self->writes && size > 0 ? self->functions.write(self->cookie, data, size) : 0;
    self->flags |= written < (ssize_t)size ? _IO_ERR_SEEN : 0;
    return (size_t)MAX(written, 0);
}

static size_t node_fwrite(const void *data, size_t size, size_t count, const struct stream *self)
{
    return size == 0 ? 0 : libc_write_stream(self, data, size * count) / size;
}

static int node_fputs(const char *text, const struct stream *self)
{
    return libc_write_stream(self, text, strlen(text)) == strlen(text) ? 0 : EOF;
}

static int node_overflow(const struct stream *self, int character)
{
    return libc_write_stream(self, &(char){(char)character}, 1) == 1 ? (uint8_t)character : EOF;
}

static int node_putc(int character, const struct stream *self)
{
    return node_overflow(self, character);
}

/* ---- reading ---- */

static int node_getc(struct stream *self)
{
    char character = 0;
    check_open(self, "getc");
    if (self->unread_count > 0) {
        return self->unread[--self->unread_count];
    }
    ssize_t got = self->reads ? self->functions.read(self->cookie, &character, 1) : -1;
    self->flags |= got < 0 ? _IO_ERR_SEEN : got == 0 ? _IO_EOF_SEEN : 0;
    return got > 0 ? (uint8_t)character : EOF;
}

static int node_ungetc(int character, struct stream *self)
{
    check_open(self, "ungetc");
    if (character == EOF || self->unread_count == sizeof self->unread) {
        return EOF;
    }
    self->flags &= ~_IO_EOF_SEEN;
    self->unread[self->unread_count++] = (uint8_t)character;
    return (uint8_t)character;
}

/* Stops after `last`, which may be EOF. */
static size_t read_until(struct stream *self, char *to, size_t most, int last)
{
    size_t count = 0;
    for (int character; count < most && (character = node_getc(self)) != EOF;) {
        access_check((uintptr_t)to + count, 1, true, NULL);
        to[count++] = (char)character;
        if (character == last) {
            break;
        }
    }
    return count;
}

static size_t node_fread(void *to, size_t size, size_t count, struct stream *self)
{
    check_open(self, "fread");
    return size == 0 ? 0 : read_until(self, to, size * count, EOF) / size;
}

static char *node_fgets(char *to, int size, struct stream *self)
{
    check_open(self, "fgets");
    size_t count = size < 1 ? 0 : read_until(self, to, (size_t)size - 1, '\n');
    if (count == 0 && size != 1) {
        return NULL;
    }
    to[count] = '\0';
    return to;
}

/* Libraries compiled with _FORTIFY_SOURCE call these two. */
static size_t checked_fread(void *to, size_t room, size_t size, size_t count, struct stream *self)
{
    (void)room;
    return node_fread(to, size, count, self);
}

static char *checked_fgets(char *to, size_t room, int size, struct stream *self)
{
    (void)room;
    return node_fgets(to, size, self);
}

static ssize_t node_getdelim(char **line, size_t *room, int last, struct stream *self)
{
    size_t count = 0;
    check_open(self, "getline");
    for (int character; (character = node_getc(self)) != EOF;) {
        if (*line == NULL || count + 2 > *room) {
            *room = 2 * count + 120;
            *line = heap_reallocate(*line, *room, CALLER);
        }
        (*line)[count++] = (char)character;
        (*line)[count] = '\0';
        if (character == (uint8_t)last) {
            break;
        }
    }
    return count == 0 ? -1 : (ssize_t)count;
}

static ssize_t node_getline(char **line, size_t *room, struct stream *self)
{
    return node_getdelim(line, room, '\n', self);
}

static ssize_t feed_scanner(void *cookie, char *to, size_t size)
{
    struct stream *const *source = cookie;
    int character = *source == NULL || size == 0 ? EOF : node_getc(*source);
    if (character != EOF) {
        *to = (char)character;
    }
    return character != EOF;
}

/* A stream of the C library gets one byte at a time, and gives back the one that it has read too far. */
G_GNUC_SCANF(2, 0) static int node_vfscanf(struct stream *self, const char *format, va_list arguments)
{
    check_open(self, "fscanf");
    struct stream *source = self;
    FILE *scanner = fopencookie(&source, "r", (cookie_io_functions_t){.read = feed_scanner});
    ensure_memory(scanner);
    int result = vfscanf(scanner, format, arguments);
    source = NULL;
    node_ungetc(getc(scanner), self);
    fclose(scanner);
    return result;
}

G_GNUC_SCANF(2, 3) static int node_fscanf(struct stream *self, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int result = node_vfscanf(self, format, arguments);
    va_end(arguments);
    return result;
}

const struct libc_import libc_stream_imports[] = {
    {"fopencookie", (uintptr_t)node_fopencookie, false},
    {"fmemopen", (uintptr_t)node_fmemopen, false},
    {"open_memstream", (uintptr_t)node_open_memstream, false},
    {"fclose", (uintptr_t)node_fclose, false},
    {"fseek*", (uintptr_t)node_fseek, false},
    {"ftell*", (uintptr_t)node_ftell, false},
    {"fgetpos*", (uintptr_t)node_fgetpos, false},
    {"fsetpos*", (uintptr_t)node_fsetpos, false},
    {"feof*", (uintptr_t)node_feof, false},
    {"ferror*", (uintptr_t)node_ferror, false},
    {"clearerr*", (uintptr_t)node_clearerr, false},
    {"rewind", (uintptr_t)node_rewind, false},
    {"fwrite*", (uintptr_t)node_fwrite, false},
    {"fputs*", (uintptr_t)node_fputs, false},
    {"overflow", (uintptr_t)node_overflow, false},
    {"putc putc_unlocked fputc*", (uintptr_t)node_putc, false},
    {"getc getc_unlocked fgetc* uflow", (uintptr_t)node_getc, false},
    {"ungetc", (uintptr_t)node_ungetc, false},
    {"fread fread_unlocked", (uintptr_t)node_fread, false},
    {"fgets fgets_unlocked", (uintptr_t)node_fgets, false},
    {"__fread*_chk", (uintptr_t)checked_fread, false},
    {"__fgets*_chk", (uintptr_t)checked_fgets, false},
    {"getdelim", (uintptr_t)node_getdelim, false},
    {"getline", (uintptr_t)node_getline, false},
    {"vfscanf", (uintptr_t)node_vfscanf, false},
    {"fscanf", (uintptr_t)node_fscanf, false},
    {NULL, 0, false},
};
