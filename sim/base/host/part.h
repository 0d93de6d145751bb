/* part.h -- A part of zksim that only the installed program has, as a table of functions.
 *
 * The linker gives every program the tables of sim/run/installed/parts.c, except the playground, where they are NULL.
 * So code that the playground also runs calls `SQL->query_prepare()`, which refuses the run there.  Code that every run
 * reaches must first test the table for NULL.  A direct call would draw the part into the playground's build, where it
 * may not compile.
 */
#ifndef SIM_BASE_HOST_PART_H
#define SIM_BASE_HOST_PART_H

/* NOLINTBEGIN(bugprone-macro-parentheses): these are the names of fields */
#define PART_FIELD(function) __typeof__(function) *function;
#define PART_VALUE(function) .function = function,
/* NOLINTEND(bugprone-macro-parentheses) */

#define PART(table, what) ((table) != NULL ? (table) : (part_refuse(what), (table)))

/* Ends the run, because it needs `what`, such as "a file". */
_Noreturn void part_refuse(const char *what);

#endif
