/* contain.h -- Calls into code that may do anything, from which we come back.
 *
 * Caught:   signals that end a process (SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT), contain_fail(), and calls that do not return.
 * Endless:  code compiled by zksim counts its blocks, and PATIENCE_BLOCKS of them in one call are too many, on every machine.  A library that does
 *           not count gets PATIENCE_SECONDS of processor time.  An instruction that jumps to itself is seen at once.
 * Not seen: a write to memory that belongs to somebody else in this process.
 */
#ifndef SIM_PLUGIN_CONTAIN_H
#define SIM_PLUGIN_CONTAIN_H

#include "sim/plugin/program.h"

#define PATIENCE_BLOCKS (UINT64_C(1) << 27)
#define PATIENCE_SECONDS 10
#define HURRIED_BLOCKS (UINT64_C(1) << 21)

/* Calls call(argument).  NULL when it returned; otherwise what went wrong, with file and line if the object tells: valid until the next call. */
const char *contain(const struct plugin_program *program, void (*call)(void *argument), void *argument);

/* Within contain(): ends the call.  `why` is copied; `place` is where a function was called from, or NULL. */
void contain_fail(const char *why, const void *place) __attribute__((noreturn));
void contain_lose_patience(const void *place) __attribute__((noreturn));

/* For a program that is judged again and again: from now on, or once a call has taken all PATIENCE_BLOCKS, calls may only take HURRIED_BLOCKS. */
void contain_hurry(bool at_once);
bool contain_is_hurrying(void);
/* Whether a call was ended after HURRIED_BLOCKS since contain_hurry().  Perhaps it would have returned. */
bool contain_has_cut_short(void);

/* What is left of PATIENCE_BLOCKS. */
extern uint64_t contain_patience;

#endif
