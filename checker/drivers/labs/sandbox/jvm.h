/* jvm.h -- Finds a JDK that works in a confinement, and says how a runner starts its JVM.
 *
 * The judge compiles the sources itself, because that executes nothing of them (java_source.h).
 */
#ifndef CHECKER_DRIVERS_LABS_SANDBOX_JVM_H
#define CHECKER_DRIVERS_LABS_SANDBOX_JVM_H

#include "checker/drivers/labs/sandbox/grading_state.h"
#include "sim/plugin/program.h"

/* Sets state->java_home and state->java_host, or else state->fault. */
void jvm_choose(struct grading_state *state);

/* Gives the arguments of a runner (runner.h) for these programs, and what it has to read.  False with an error. */
bool jvm_prepare(const struct grading_state *state, const struct plugin_program *program, char ***arguments,
                 char ***readable, GError **error);

#endif
