/* state.h -- Saves and loads the state of an external program's node, for the explorer.
 *
 * In an exploration, the node's journal (journal.h) is one line: the input that loads the state after its last step.
 * So nodes that came to one state by different paths are equal, and the explorer runs each of their steps once.
 *
 * Every step begins by loading, even if the process has just saved that state.  A copy may differ from its original in
 * what the state leaves out, such as the order of a set, and a replay has to take the same steps as the search.
 */
#ifndef SIM_PLUGIN_EXEC_STATE_H
#define SIM_PLUGIN_EXEC_STATE_H

#include "sim/plugin/program.h"

/* Whether the explorer can save the nodes of a program, which it always can in C. */
bool exec_can_save(const struct plugin_program *program);

/* Returns why a state could not be saved or loaded since the last call, or NULL.  That step has ended its node. */
const char *exec_take_unsaved(void);

/* What a program says that a saved state has lost, although its later steps might depend on it. */
enum { STATE_LOSES_ORDER = 1, STATE_LOSES_IDENTITY = 2 };

/* Returns those bits for the states that were saved since the last call. */
unsigned exec_take_losses(void);

/* Returns the CPU time of the processes that save states for this one.  getrusage() counts them only after their end. */
double exec_saving_seconds(void);

/* Ends those processes.  A worker calls it last, so that their time counts as its own. */
void exec_end_saving(void);

#endif
