/* role_file.h -- `nodes 1 store from given.c`: the nodes of a role run another file than the scenario's protocol.
 *
 * A lab uses it for the code that it gives and that judges.  Histories, rules and faults use the names of the
 * protocol, so the other file must number them in the same way.  Messages travel by name.
 */
#ifndef SIM_SCENARIO_ROLE_FILE_H
#define SIM_SCENARIO_ROLE_FILE_H

#include "sim/plugin/program.h"
#include "sim/words/scenario_line.h"

/* Takes the rest of the line, and loads that file.  Returns NULL if the line has failed. */
const struct plugin_program *role_file_take(struct scenario_line *line, const struct plugin_program *protocol);

/* Returns where the path begins in the text of such a line, or NULL for any other line. */
const char *role_file_in(const char *line);

#endif
