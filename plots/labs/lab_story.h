/* lab_story.h -- Tells a student of a run that failed. */
#ifndef PLOTS_LABS_LAB_STORY_H
#define PLOTS_LABS_LAB_STORY_H

#include "checker/drivers/diagnosis/diagnosis.h"
#include "checker/drivers/labs/lab.h"

/* Fills `why`, `summary` and `page`.  The diagnosis may be NULL.  `armed` has a bit for each timer that the run armed. */
void lab_story_fill(struct lab_result *result, const struct lab_failure *failure, const struct record *record,
                    const struct diagnosis *diagnosis, uint64_t armed);

/* Tells the replay of a path that a search has found. */
void lab_story_add_path(GString *out, const struct record *record);

#endif
