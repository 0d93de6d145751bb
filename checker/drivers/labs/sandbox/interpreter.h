/* interpreter.h -- Finds a Python that works in a confinement, and says how a runner starts it.
 *
 * `python3` may be a shim of pyenv or belong to a virtual environment.  A runner gets the installation behind it: the
 * program and its libraries, without installed packages on its search path.  Programs also get the folders that
 * hold kazoo and greenlet.
 */
#ifndef CHECKER_DRIVERS_LABS_SANDBOX_INTERPRETER_H
#define CHECKER_DRIVERS_LABS_SANDBOX_INTERPRETER_H

#include <glib.h>

#include "checker/drivers/labs/sandbox/grading_state.h"

#define INTERPRETER_MEMORY_MIB 512

/* Sets state->python and state->python_libraries, or else state->fault.  It tries python3 from the PATH, and then the
 * system's. */
void interpreter_choose(struct grading_state *state);

/* The same for a Python that runs programs.  It also sets state->python_packages. */
void interpreter_choose_with_kazoo(struct grading_state *state);

/* Whether a runner with these arguments answers the greeting of the line protocol. */
bool interpreter_answers(const struct grading_state *start, char *const *arguments, char *const *readable);

/* Returns the arguments of a runner (runner.h) that speaks the line protocol for that file. */
char **interpreter_arguments(const struct grading_state *state, const char *file);

/* The same for the commands of programs (exec_programs_of()). */
char **interpreter_arguments_of_programs(const struct grading_state *state, char *const *commands);

/* Returns what a runner of these files has to read. */
char **interpreter_readable(const struct grading_state *state, char *const *files);

#endif
