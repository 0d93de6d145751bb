/* bugs.h -- Says which known bugs come and go between guard's two jars. */
#ifndef SIM_CMD_GUARD_BUGS_H
#define SIM_CMD_GUARD_BUGS_H

#include "sim/cmd/guard/changes.h"

void guard_bugs_text(const struct guard *guard, enum guard_style style, GString *out);
void guard_bugs_json(const struct guard *guard, GString *out);

#endif
