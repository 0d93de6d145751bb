#include "sim/plugin/c/libc/patterns.h"

#include <glib.h>
#include <regex.h>
#include <string.h>

#include "sim/plugin/c/memory/access.h"

#define KEPT 16U

static struct kept {
    char *pattern; /* NULL: the place is empty */
    int flags;
    regex_t compiled;
} kept[KEPT], *latest;

int patterns_compile(const char *pattern, int flags, size_t *groups)
{
    static size_t replaced;
    access_check_text(pattern);
    for (latest = kept; latest < kept + KEPT; latest++) {
        if (latest->pattern != NULL && latest->flags == flags && strcmp(latest->pattern, pattern) == 0) {
            *groups = latest->compiled.re_nsub;
            return 0;
        }
    }
    latest = &kept[replaced++ % KEPT];
    if (latest->pattern != NULL) {
        regfree(&latest->compiled);
        g_clear_pointer(&latest->pattern, g_free);
    }
    int error = regcomp(&latest->compiled, pattern, flags);
    if (error == 0) {
        latest->pattern = g_strdup(pattern);
        latest->flags = flags;
        *groups = latest->compiled.re_nsub;
    }
    return error;
}

/* regexec() holds a lock.  If the plug-in's text faults meanwhile, the expression must not be used again. */
int patterns_match(const char *text, size_t count, void *matches, int flags)
{
    char *pattern = g_steal_pointer(&latest->pattern);
    int result = pattern == NULL ? REG_BADPAT : regexec(&latest->compiled, text, count, matches, flags);
    latest->pattern = pattern;
    return result;
}
