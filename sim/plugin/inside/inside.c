/* inside.c -- The runtime that is linked into a plug-in.  It forwards the functions of zksim.h to zksim, and keeps
 * the plug-in away from the C library's memory, output and clocks.
 *
 * It includes no header of the C library, because it defines some of its functions with other types.  It needs
 * -fno-builtin, or a compiler would turn malloc() and memset() into a recursive call of calloc().  Only
 * zksim_attach() is visible outside the object.
 */
/* NOLINTBEGIN(readability-identifier-naming): the C library's names */
#include <stdarg.h>

#pragma GCC visibility push(hidden)
#include "host.h"

#define LINE_OCTETS 512

static const struct zksim_host *host;
static uint64_t no_hurry = UINT64_MAX; /* for code that runs while the object is being loaded */
static uint64_t *patience = &no_hurry;

#pragma GCC visibility pop
/* These come from the C library unchanged. */
int snprintf(char *buffer, size_t size, const char *format, ...);
int vsnprintf(char *buffer, size_t size, const char *format, va_list arguments);
size_t strlen(const char *text);
void *memcpy(void *to, const void *from, size_t size);

void zksim_attach(const struct zksim_host *given)
{
    host = given;
    patience = given->patience;
}
#pragma GCC visibility push(hidden)

/* ---- zksim.h ---- */

int zksim_self(void)
{
    return host->self();
}

int zksim_role(int node)
{
    return host->role(node);
}

int zksim_count(int role)
{
    return host->count(role);
}

int zksim_node(int role, int index)
{
    return host->node(role, index);
}

const char *zksim_name(int node)
{
    return host->name(node);
}

int zksim_find(const char *name)
{
    return host->find(name);
}

bool zksim_has_mistake(int mistake)
{
    return host->has_mistake(mistake);
}

void zksim_send(int to, int message, const void *data, size_t size)
{
    host->send(to, message, data, size);
}

void zksim_send_all(int role, int message, const void *data, size_t size)
{
    host->send_all(role, message, data, size);
}

void zksim_arm(int timer, uint64_t milliseconds)
{
    host->arm(timer, milliseconds);
}

void zksim_disarm(int timer)
{
    host->disarm(timer);
}

bool zksim_is_armed(int timer)
{
    return host->is_armed(timer);
}

uint64_t zksim_now(void)
{
    return host->now();
}

uint64_t zksim_monotonic(void)
{
    return host->monotonic();
}

uint64_t zksim_random(uint64_t below)
{
    return host->random(below);
}

void zksim_answer(uint64_t request, enum zksim_result result, const char *value)
{
    host->answer(request, result, value);
}

void zksim_append(int file, const void *data, size_t size)
{
    host->append(file, data, size);
}

void zksim_sync(int file)
{
    host->sync(file);
}

void zksim_replace(int file, const void *data, size_t size)
{
    host->replace(file, data, size);
}

const void *zksim_read(int file, size_t *size)
{
    return host->read(file, size);
}

void zksim_observe_values(const int64_t *values)
{
    host->observe_values(values);
}

void zksim_become(int state)
{
    host->become(state);
}

int64_t zksim_setting(int setting)
{
    return host->setting(setting);
}

/* ---- ZooKeeper ---- */

void zksim_zk_open(zksim_zk_function *session)
{
    host->zk_open(session);
}

void zksim_zk_close(void)
{
    host->zk_close();
}

void zksim_zk_create(const char *path, const void *data, size_t size, int flags, zksim_zk_function *then)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_CREATE, flags, path, data, size, then, 0});
}

void zksim_zk_delete(const char *path, int version, zksim_zk_function *then)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_DELETE, version, path, 0, 0, then, 0});
}

void zksim_zk_set(const char *path, const void *data, size_t size, int version, zksim_zk_function *then)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_SET, version, path, data, size, then, 0});
}

void zksim_zk_get(const char *path, zksim_zk_function *then, zksim_zk_function *watch)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_GET, 0, path, 0, 0, then, watch});
}

void zksim_zk_exists(const char *path, zksim_zk_function *then, zksim_zk_function *watch)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_EXISTS, 0, path, 0, 0, then, watch});
}

void zksim_zk_children(const char *path, zksim_zk_function *then, zksim_zk_function *watch)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_CHILDREN, 0, path, 0, 0, then, watch});
}

void zksim_zk_sync(const char *path, zksim_zk_function *then)
{
    host->zk_ask(&(struct zksim_zk_request){ZK_SYNC, 0, path, 0, 0, then, 0});
}

bool zksim_visit(int node)
{
    return host->visit(node);
}

void zksim_broken(const char *format, ...)
{
    char line[LINE_OCTETS];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    host->fail(line, __builtin_return_address(0));
}

/* ---- lines of text ---- */

static int log_arguments(const char *format, va_list arguments)
{
    char line[LINE_OCTETS];
    int length = vsnprintf(line, sizeof line, format, arguments);
    host->log(line);
    return length;
}

void zksim_log(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    log_arguments(format, arguments);
    va_end(arguments);
}

int printf(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int length = log_arguments(format, arguments);
    va_end(arguments);
    return length;
}

int fprintf(void *file, const char *format, ...)
{
    va_list arguments;
    (void)file;
    va_start(arguments, format);
    int length = log_arguments(format, arguments);
    va_end(arguments);
    return length;
}

int vprintf(const char *format, va_list arguments)
{
    return log_arguments(format, arguments);
}

int vfprintf(void *file, const char *format, va_list arguments)
{
    (void)file;
    return log_arguments(format, arguments);
}

int puts(const char *text)
{
    host->log(text);
    return 0;
}

int fputs(const char *text, void *file)
{
    (void)file;
    host->log(text);
    return 0;
}

int putchar(int character)
{
    const char text[2] = {(char)character, '\0'};
    host->log(text);
    return character;
}

int fputc(int character, void *file)
{
    (void)file;
    return putchar(character);
}

size_t fwrite(const void *data, size_t size, size_t count, void *file)
{
    char line[LINE_OCTETS];
    size_t length = size * count < sizeof line ? size * count : sizeof line - 1;
    (void)file;
    memcpy(line, data, length);
    line[length] = '\0';
    host->log(line);
    return count;
}

int fflush(void *file)
{
    (void)file;
    return 0;
}

/* Nothing here reads a FILE.  Libraries compiled without -fPIC can reach the standard streams only if they are
 * defined here too. */
static const char no_file;
const void *const stdin = &no_file;
const void *const stdout = &no_file;
const void *const stderr = &no_file;
/* The same holds for the name of the program, which libraft 0.22 reads. */
__attribute__((weak)) const char *const __progname = "zksim";

/* Libraries compiled with _FORTIFY_SOURCE, such as those of distributions, call these. */
int __printf_chk(int flag, const char *format, ...)
{
    va_list arguments;
    (void)flag;
    va_start(arguments, format);
    int length = log_arguments(format, arguments);
    va_end(arguments);
    return length;
}

int __fprintf_chk(void *file, int flag, const char *format, ...)
{
    va_list arguments;
    (void)file;
    (void)flag;
    va_start(arguments, format);
    int length = log_arguments(format, arguments);
    va_end(arguments);
    return length;
}

int __vprintf_chk(int flag, const char *format, va_list arguments)
{
    (void)flag;
    return log_arguments(format, arguments);
}

int __vfprintf_chk(void *file, int flag, const char *format, va_list arguments)
{
    (void)file;
    (void)flag;
    return log_arguments(format, arguments);
}

/* ---- the environment ---- */

/* A node has no environment.  Libraries read it when they start, so that must not end the node. */
char *getenv(const char *name)
{
    (void)name;
    return 0;
}

char *secure_getenv(const char *name)
{
    (void)name;
    return 0;
}

/* ---- memory ---- */

void *malloc(size_t size)
{
    return host == 0 ? 0 : host->allocate(size);
}

void *calloc(size_t count, size_t size)
{
    size_t octets;
    return __builtin_mul_overflow(count, size, &octets) ? 0 : malloc(octets); /* which is zeroed */
}

void *realloc(void *block, size_t size)
{
    return host->reallocate(block, size);
}

void free(void *block)
{
    host->release(block);
}

void *aligned_alloc(size_t alignment, size_t size)
{
    if (alignment > 16) {
        host->fail("asks for memory that is aligned to more than 16 bytes, which zksim does not support",
                   __builtin_return_address(0));
    }
    return malloc(size);
}

int posix_memalign(void **block, size_t alignment, size_t size)
{
    *block = aligned_alloc(alignment, size);
    return 0;
}

static char *copy(const char *text, size_t length)
{
    char *made = malloc(length + 1);
    memcpy(made, text, length);
    return made;
}

char *strdup(const char *text)
{
    return copy(text, strlen(text));
}

char *__strdup(const char *text) /* NOLINT(readability-identifier-naming): glibc's name */
{
    return copy(text, strlen(text));
}

char *strndup(const char *text, size_t most)
{
    size_t length = 0;
    while (length < most && text[length] != '\0') {
        length++;
    }
    return copy(text, length);
}

int vasprintf(char **made, const char *format, va_list arguments)
{
    va_list again;
    va_copy(again, arguments);
    int length = vsnprintf(0, 0, format, again);
    va_end(again);
    *made = malloc((size_t)length + 1);
    return vsnprintf(*made, (size_t)length + 1, format, arguments);
}

int asprintf(char **made, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int length = vasprintf(made, format, arguments);
    va_end(arguments);
    return length;
}

/* ---- the end of a node ---- */

static const char *base_name(const char *file)
{
    const char *name = file;
    for (const char *at = file; *at != '\0'; at++) {
        name = *at == '/' ? at + 1 : name;
    }
    return name;
}

/* NOLINTNEXTLINE(readability-identifier-naming): glibc's name */
void __assert_fail(const char *condition, const char *file, unsigned line, const char *function)
{
    char why[LINE_OCTETS];
    (void)function;
    snprintf(why, sizeof why, "%s:%u: '%s' does not hold", base_name(file), line, condition);
    host->fail(why, 0);
}

void abort(void)
{
    host->fail("calls abort()", __builtin_return_address(0));
}

/* The compiler calls this in each basic block (-fsanitize-coverage=trace-pc). */
void __sanitizer_cov_trace_pc(void) /* NOLINT(readability-identifier-naming): the compiler's name */
{
    if (__builtin_expect(--*patience == 0, 0)) {
        host->lose_patience(__builtin_return_address(0));
    }
}

/* The compiler calls these before an undefined division or conversion (-fsanitize=...).  x86-64 would trap or
 * produce one value, and arm64 another. */
struct check {
    const char *file;
    uint32_t line, column;
    const struct {
        uint16_t kind, twice_log_bits; /* the lowest bit: signed */
    } * type;
};

static void fail_check(const struct check *check, const char *what)
{
    char why[LINE_OCTETS];
    snprintf(why, sizeof why, "%s:%u: %s", base_name(check->file), check->line, what);
    host->fail(why, 0);
}

/* A divisor of up to 64 bits is passed by value, a wider one by address. */
void __ubsan_handle_divrem_overflow(const struct check *check, const void *dividend, const uint64_t *divisor)
{
    bool is_wide = check->type->twice_log_bits / 2 > 6;
    bool is_zero = is_wide ? divisor[0] == 0 : divisor == 0;
    (void)dividend;
    fail_check(check, is_zero ? "divides by zero" : "divides the most negative number by -1");
}

void __ubsan_handle_float_cast_overflow(const struct check *check)
{
    fail_check(check, "converts a floating-point number to an integer type that cannot hold it");
}

/* Later versions of clang emit these along with the division check, despite -fwrapv.  The result wraps around. */
#define WRAPS(operation)                                                                                               \
    void __ubsan_handle_##operation##_overflow(void)                                                                   \
    {                                                                                                                  \
    }
WRAPS(add)
WRAPS(sub)
WRAPS(mul)
WRAPS(negate)

#define REFUSED(function, instead)                                                                                     \
    void function(void) __attribute__((weak)); /* unless the user defines one of that name */                          \
    void function(void)                                                                                                \
    {                                                                                                                  \
        host->fail("calls " #function "(), which does not work in a node of zksim: " instead,                          \
                   __builtin_return_address(0));                                                                       \
    }
#define REFUSED_HERE(function, instead)
#define REFUSED_THERE REFUSED
#include "refused.h"
/* NOLINTEND(readability-identifier-naming) */
