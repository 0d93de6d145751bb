/* page_lesson.h -- Turns the page of a run into a lesson, which goes step by step and may take what-ifs.
 *
 * It is the usual page, followed by one more JSON object.  page_host.js describes its members.
 */
#ifndef PLOTS_PAGE_PAGE_LESSON_H
#define PLOTS_PAGE_PAGE_LESSON_H

#include "checker/drivers/debug/edits.h"
#include "plots/lesson/lesson.h"

struct page_lesson {
    const struct record *record;
    const struct scenario *scenario; /* of the edited text */
    const struct node_states *states;
    const char *title;
    const char *guarantee;        /* that an example of the gallery is about; NULL: the page opens at its verdict */
    const char *price;            /* the guarantee that its cure gives up, or NULL */
    const struct edited *edited;  /* NULL: the run is recorded, and takes no changes */
    const char *file, *command;   /* the name of the saved scenario, and what runs it */
    const struct lesson *earlier; /* tells the run without the last edit, or is NULL */
};

struct lesson *page_lesson_tell(const struct page_lesson *page);

/* Returns the JSON for page_frame_add_lesson(), in a new string. */
char *page_lesson_json(const struct page_lesson *page);

/* Writes the whole page of an edited run.  Returns false with an error if its pictures do not fit. */
bool page_add_lesson(GString *out, const struct page_lesson *page, const char *navigation, GError **error);

#endif
