/* story_file.h -- Writes the report of a run to a file, as text (../story.h) or as a page. */
#ifndef PLOTS_PAGE_STORY_FILE_H
#define PLOTS_PAGE_STORY_FILE_H

#include "sim/record/record.h"
#include "sim/store/output/output_file.h"

/* What a report of that name is: a page if it ends with .html, else text. */
enum output_kind story_kind(const char *path);

struct diagnosis;
struct check_outcome;

/* Only the record is required, and it has been checked. */
struct story_order {
    const struct record *record;
    const char *repeat;                  /* the command that repeats the run */
    const struct diagnosis *diagnosis;   /* what reruns have shown */
    const struct check_outcome *outcome; /* of this run; without it, the record is judged as by `zksim check` */
};

/* Writes what story_kind() says, or nothing if `path` is NULL. */
bool story_write(const char *path, const struct story_order *order, GError **error);

#endif
