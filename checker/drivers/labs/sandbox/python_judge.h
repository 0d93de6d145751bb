/* python_judge.h -- Makes a judge (judge.h) run each Python file in a confined process of its own.
 *
 * The judge speaks the line protocol with that process, and checks each output as it does for any external program.
 * So the process sees nothing but the inputs of its own nodes.  The lab's files are confined too, because they read
 * what the student's nodes send.  The programs of a scenario share one confinement, in which each copy is a process.
 * In Java they share one JVM (jvm.h).  Any other external program is refused.
 */
#ifndef CHECKER_DRIVERS_LABS_SANDBOX_PYTHON_JUDGE_H
#define CHECKER_DRIVERS_LABS_SANDBOX_PYTHON_JUDGE_H

#include "checker/drivers/labs/sandbox/grading_state.h"
#include "sim/plugin/program.h"

void python_judge_begin(struct grading_state *state);

/* Keeps the lives (lives.h) of that program's nodes in the run that begins.  NULL: no lives are kept. */
void python_judge_keep_lives(const struct plugin_program *program);

/* Repeats the last lives that were kept, each in another process.  Returns NULL, or the name of a node that acts
 * differently in a new string. */
char *python_judge_repeat_lives(void);

#endif
