/* What the chosen files of GLib need of its others, for one thread, no locale and no files.  Some names stand in
 * brackets because GLib also has macros of them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <glib.h>

#include "protocol/base/ensure.h"
#include "sim/cmd/playground/answer_line.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"
/* NOLINTBEGIN(readability-non-const-parameter,misc-unused-parameters): GLib declares them */

void g_quark_init(void);
void g_error_init(void);

__attribute__((constructor)) static void start_glib(void)
{
    g_quark_init();
    g_error_init();
}

/* ---- one thread ---- */

void g_mutex_lock(GMutex *mutex)
{
}
void g_mutex_unlock(GMutex *mutex)
{
}
void g_rw_lock_writer_lock(GRWLock *lock)
{
}
void g_rw_lock_writer_unlock(GRWLock *lock)
{
}
void g_rw_lock_reader_lock(GRWLock *lock)
{
}
void g_rw_lock_reader_unlock(GRWLock *lock)
{
}

gint(g_atomic_int_get)(const volatile gint *atomic)
{
    return *atomic;
}
gint(g_atomic_int_add)(volatile gint *atomic, gint more)
{
    return __atomic_fetch_add(atomic, more, __ATOMIC_RELAXED);
}
void(g_atomic_int_inc)(volatile gint *atomic)
{
    ++*atomic;
}
gboolean(g_atomic_int_dec_and_test)(volatile gint *atomic)
{
    return --*atomic == 0;
}
gpointer(g_atomic_pointer_get)(const volatile void *atomic)
{
    return *(const volatile gpointer *)atomic;
}
void(g_atomic_pointer_set)(volatile void *atomic, gpointer value)
{
    *(volatile gpointer *)atomic = value;
}
gboolean(g_once_init_enter_pointer)(void *place); /* Debian 12's GLib does not declare these two */
void(g_once_init_leave_pointer)(void *place, gpointer result);
gboolean(g_once_init_enter)(volatile void *place)
{
    return *(volatile gsize *)place == 0;
}
void(g_once_init_leave)(volatile void *place, gsize result)
{
    *(volatile gsize *)place = result;
}
gboolean(g_once_init_enter_pointer)(void *place)
{
    return *(gpointer *)place == NULL;
}
void(g_once_init_leave_pointer)(void *place, gpointer result)
{
    *(gpointer *)place = result;
}

/* ---- memory ---- */

gboolean g_mem_gc_friendly;

gpointer g_slice_alloc(gsize size)
{
    return g_malloc(size);
}
gpointer g_slice_alloc0(gsize size)
{
    return g_malloc0(size);
}
void g_slice_free1(gsize size, gpointer block)
{
    g_free(block);
}

void g_slice_free_chain_with_offset(gsize size, gpointer chain, gsize offset_of_next)
{
    while (chain != NULL) {
        gpointer block = chain;
        chain = G_STRUCT_MEMBER(gpointer, block, (glong)offset_of_next);
        g_free(block);
    }
}

/* ---- the surroundings ---- */

gint64 g_get_monotonic_time(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (gint64)now.tv_sec * G_USEC_PER_SEC + now.tv_nsec / 1000;
}

const gchar *g_getenv(const gchar *variable)
{
    return getenv(variable);
}

/* WASI has no users. */
uid_t getuid(void)
{
    return 0;
}

/* The page hands over only UTF-8, so a text that seems to have another encoding is damaged. */
/* NOLINTNEXTLINE(readability-function-size): GLib declares it */
gchar *g_convert(const gchar *text, gssize length, const gchar *to, const gchar *from, gsize *read, gsize *written,
                 GError **error)
{
    return NULL;
}

gboolean g_get_console_charset(const char **charset)
{
    if (charset != NULL) {
        *charset = "UTF-8";
    }
    return TRUE;
}

int g_strcmp0(const char *one, const char *other)
{
    return one == NULL || other == NULL ? (one != NULL) - (other != NULL) : strcmp(one, other);
}

/* ---- GLib's complaints, each of which ends the run ---- */

void g_log(const gchar *domain, GLogLevelFlags level, const gchar *format, ...)
{
    ensure_memory(strstr(format, "allocat") != NULL ? NULL : format);
    va_list arguments;
    va_start(arguments, format);
    char *message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    answer_line_fail("internal error: %s", message);
}

/* GLib converts only from another charset, and prints only to debug itself. */
gchar *g_locale_to_utf8(const gchar *text, gssize length, gsize *read, gsize *written, GError **error)
{
    ensure_failed("the charset is UTF-8", __FILE__, __LINE__);
}

void g_print(const gchar *format, ...)
{
    ensure_failed(format, __FILE__, __LINE__);
}

void g_return_if_fail_warning(const char *domain, const char *function, const char *expression)
{
    ensure_failed(expression, function, 0);
}

void g_warn_message(const char *domain, const char *file, int line, const char *function, const char *expression)
{
    ensure_failed(expression != NULL ? expression : function, file, line);
}

void g_assertion_message_expr(const char *domain, const char *file, int line, const char *function,
                              const char *expression)
{
    ensure_failed(expression != NULL ? expression : function, file, line);
}

/* NOLINTNEXTLINE(readability-function-size): GLib declares it */
void g_assertion_message_cmpnum(const char *domain, const char *file, int line, const char *function,
                                const char *expression, long double left, const char *comparison, long double right,
                                char type)
{
    ensure_failed(expression, file, line);
}

/* NOLINTEND(readability-non-const-parameter,misc-unused-parameters) */
