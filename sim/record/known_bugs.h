/* known_bugs.h -- The names of the bugs that zksim knows in Apache's own server.
 *
 * checker/history/known_bugs.c recognises them, and docs/results/bugs.md describes them.  Histories store sets of these
 * numbers, so a new row comes last.
 */
#ifndef SIM_RECORD_KNOWN_BUGS_H
#define SIM_RECORD_KNOWN_BUGS_H

#include <stddef.h>
#include <stdint.h>

/* X(bug, name, what the server does) */
#define KNOWN_BUGS(X)                                                                                                  \
    X(BUG_REWRITTEN_SNAPSHOT, "rewritten-snapshot", "a new leader empties a snapshot that it needs, to write it again")

#define MEMBER(member, ...) member,
enum known_bug { KNOWN_BUGS(MEMBER) KNOWN_BUG_COUNT };
#undef MEMBER

/* A name_list: NULL after the last. */
const char *known_bug_name(const void *self, size_t index);
const char *known_bug_mechanism(enum known_bug bug);

/* Reads names with commas between them, `all` or `none`.  Returns a bit for each, or -1. */
int64_t known_bugs_parse(const char *text);

/* The reverse, in a new string. */
char *known_bugs_text(int64_t bugs);

#endif
