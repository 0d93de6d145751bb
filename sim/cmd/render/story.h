/* story.h -- The report of a violation: what was promised and where, the smallest excerpt of the history that breaks it, the faults and
 * leaders around it, and the command that shows it again.
 */
#ifndef SIM_CMD_RENDER_STORY_H
#define SIM_CMD_RENDER_STORY_H

#include "sim/cmd/cli/command.h"
#include "sim/words/output_file.h"

/* From a little before the first to a little after the last time that an explanation names; 0 and RECORD_NEVER if it names none. */
void story_times(const char *explanation, int64_t *from_ns, int64_t *until_ns);

/* Of every violated guarantee of a checked record; says so if there is none. */
void story_add(GString *out, const struct record *record, const char *repeat);

/* What a report of that name is: a page if it ends with .html, else text. */
enum output_kind story_kind(const char *path);

/* The same into a file, as story_kind() says; `path` NULL: nothing.  `repeat` NULL: nothing repeats the run. */
bool story_write(const char *path, const struct record *record, const char *repeat, GError **error);

#endif
