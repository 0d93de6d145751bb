/* libc_options.c -- getopt() and its relatives.  The node keeps the position, and the C library reads one word at a time. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include <getopt.h>

#include "sim/plugin/c/libc/libc_internal.h"
#include "sim/plugin/printed.h"

struct grammar {
    const char *letters;
    const struct option *names;
    int *index;
    bool is_long_only;
};

/* Reads the word at `at` from its start again.  `used` is the number of words that the next option completes. */
static int read_word(int count, char *const *words, int at, const struct grammar *grammar, int *used)
{
    char *part[] = {words[0], words[at], at + 1 < count ? words[at + 1] : NULL, NULL};
    int result = -1;
    optind = opterr = 0;
    for (int i = 0; i <= libc_state.option_letters; i++) {
        result = (grammar->is_long_only ? getopt_long_only : getopt_long)(
            at + 1 < count ? 3 : 2, part, grammar->letters, grammar->names, grammar->index);
    }
    *used = optind - 1;
    libc_state.option_letters = *used == 0 ? libc_state.option_letters + 1 : 0;
    libc_state.option_argument = optarg;
    if (result == '?' || result == ':') {
        libc_state.option_unknown = optopt;
    }
    if (result == '?' && libc_state.option_reports != 0 && grammar->letters[strspn(grammar->letters, "+-")] != ':') {
        char line[128];
        g_snprintf(line, sizeof line, "invalid or incomplete option in '%.64s'\n", words[at]);
        printed_write(2, line, strlen(line));
    }
    return result;
}

/* As in glibc, options move before the other words, unless the letters begin with + or -. */
static int next_option(int count, char **words, const struct grammar *grammar)
{
    if (libc_state.option_index == 0) {
        libc_state.option_index = 1;
        libc_state.option_letters = 0;
    }
    bool moves = grammar->letters[0] != '+' && grammar->letters[0] != '-';
    int at = libc_state.option_index, used = 0;
    while (moves && at < count && (words[at][0] != '-' || words[at][1] == '\0')) {
        at++;
    }
    libc_state.option_argument = NULL;
    int result = at < count ? read_word(count, words, at, grammar, &used) : -1;
    for (; used > 0; used--, at++, libc_state.option_index++) {
        for (int i = at; i > libc_state.option_index; i--) {
            char *word = words[i];
            words[i] = words[i - 1];
            words[i - 1] = word;
        }
    }
    if (result == -1) {
        libc_state.option_letters = 0;
    }
    return result;
}

static int node_getopt(int count, char **words, const char *letters)
{
    return next_option(count, words, &(struct grammar){.letters = letters});
}

static int node_posix_getopt(int count, char **words, const char *letters)
{
    char in_order[1024];
    g_snprintf(in_order, sizeof in_order, "+%s", letters);
    return node_getopt(count, words, strspn(letters, "+-") > 0 ? letters : in_order);
}

static int node_getopt_long(int count, char **words, const char *letters, const struct option *names, int *index)
{
    return next_option(count, words, &(struct grammar){letters, names, index, false});
}

static int node_getopt_long_only(int count, char **words, const char *letters, const struct option *names, int *index)
{
    return next_option(count, words, &(struct grammar){letters, names, index, true});
}

const struct libc_import libc_option_imports[] = {
    {"getopt", (uintptr_t)node_getopt, true},
    {"posix_getopt", (uintptr_t)node_posix_getopt, true},
    {"getopt_long", (uintptr_t)node_getopt_long, true},
    {"getopt_long_only", (uintptr_t)node_getopt_long_only, true},
    {"optarg", (uintptr_t)&libc_state.option_argument, true},
    {"optind", (uintptr_t)&libc_state.option_index, true},
    {"opterr", (uintptr_t)&libc_state.option_reports, true},
    {"optopt", (uintptr_t)&libc_state.option_unknown, true},
    {NULL, 0, false},
};
