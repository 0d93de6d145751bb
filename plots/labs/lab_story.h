/* lab_story.h -- Tells a student of a run that failed. */
#ifndef PLOTS_LABS_LAB_STORY_H
#define PLOTS_LABS_LAB_STORY_H

#include "checker/labs/lab.h"

/* Runs it again with all messages, and fills result->why and result->page.  False with an error when it could not
 * run. */
bool lab_tell(const struct lab_failure *failure, struct lab_result *result, GError **error);

#endif
