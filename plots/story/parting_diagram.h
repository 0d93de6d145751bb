/* parting_diagram.h -- Tells where two runs part: in words, and as two short diagrams side by side. */
#ifndef PLOTS_STORY_PARTING_DIAGRAM_H
#define PLOTS_STORY_PARTING_DIAGRAM_H

#include "checker/campaign/compare/compare.h"
#include "checker/timeline/behaviour.h"

/* The run of one side. */
struct course {
    struct record *record;
    GArray *acts;
};

/* Returns NULL after the last one. */
static inline const struct act *course_act(const struct course *course, guint index)
{
    return index < course->acts->len ? &g_array_index(course->acts, struct act, index) : NULL;
}

/* Fills the time, the events and the diagram.  The runs have their first `common` events in common. */
void parting_describe(const struct course courses[SIDE_COUNT], guint common, int width, struct parting *parting);

#endif
