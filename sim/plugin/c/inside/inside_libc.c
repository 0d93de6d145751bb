/* inside_libc.c -- Functions of the C library that keep something between calls.  Here it belongs to the node.
 *
 * All of these are weak, because a user may have a function of the same name.
 */
#include "inside.h"

/* NOLINTBEGIN(readability-identifier-naming): the C library chooses these names */
#pragma GCC visibility push(default)
char *strtok_r(char *text, const char *separators, char **rest);
void *gmtime_r(const int64_t *seconds, void *date);
char *asctime_r(const void *date, char *text);
const char *inet_ntop(int family, const void *address, char *text, unsigned size);
#pragma GCC visibility pop
char *strdup(const char *text);
void free(void *block);

__attribute__((weak)) char *strtok(char *text, const char *separators)
{
    static char *rest;
    char *token = text == 0 && rest == 0 ? 0 : strtok_r(text, separators, &rest);
    rest = token == 0 || *rest == '\0' ? 0 : rest; /* a stale address would tell equal states apart */
    return token;
}

/* ---- dates; a node's time zone is UTC ---- */

static void *to_date(const int64_t *seconds)
{
    static int64_t date[7]; /* a struct tm */
    return gmtime_r(seconds, date);
}
void *gmtime(const int64_t *seconds) __attribute__((weak, alias("to_date")));
void *localtime(const int64_t *seconds) __attribute__((weak, alias("to_date")));

static char *to_text(const void *date)
{
    static char text[26];
    return asctime_r(date, text);
}
char *asctime(const void *date) __attribute__((weak, alias("to_text")));

__attribute__((weak)) char *ctime(const int64_t *seconds)
{
    return to_text(to_date(seconds));
}

__attribute__((weak)) const char *inet_ntoa(uint32_t address)
{
    enum { INTERNET = 2 };
    static char text[16];
    return inet_ntop(INTERNET, &address, text, sizeof text);
}

/* ---- regular expressions ---- */

/* This has the layout of glibc's regex_t, of which users read only `groups`. */
struct expression {
    char *pattern;
    int64_t flags;
    int64_t unused[4];
    size_t groups;
    int64_t unused_too;
};

/* A compiled expression would lie outside the node's memory.  So the node keeps the text, and zksim compiles it. */
__attribute__((weak)) int regcomp(struct expression *expression, const char *pattern, int flags)
{
    *expression = (struct expression){.flags = flags};
    int error = host->compile_pattern(pattern, flags, &expression->groups);
    expression->pattern = error == 0 ? strdup(pattern) : 0;
    return error;
}

__attribute__((weak)) int regexec(const struct expression *expression, const char *text, size_t count, void *matches,
                                  int flags)
{
    host->compile_pattern(expression->pattern, (int)expression->flags, &(size_t){0});
    return host->match_pattern(text, count, matches, flags);
}

__attribute__((weak)) void regfree(struct expression *expression)
{
    free(expression->pattern);
    expression->pattern = 0;
}
/* NOLINTEND(readability-identifier-naming) */
