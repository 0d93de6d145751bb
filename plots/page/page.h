/* page.h -- The page of a run: one HTML file that explains it in any browser, without a network.
 *
 * The first screen has one sentence, a picture and a command, and needs no script.  Below it, pictures of the whole run
 * follow one time cursor.  C decides and decodes everything (page_data.h), and the scripts plots/page*.js only show it.
 * The scripts and style sheets are part of the program (page_frame.h).
 */
#ifndef PLOTS_PAGE_PAGE_H
#define PLOTS_PAGE_PAGE_H

#include "sim/record/record.h"

/* Whether a report of that name is a page: it ends with .html or .htm. */
bool page_is_meant(const char *path);

struct diagnosis;

/* Of a checked record.  `repeat` is the command that shows the run again.  Without a diagnosis it marks no cause.
 * `failure` is the command's last line if its status is not 0, or else NULL. */
void page_add(GString *out, const struct record *record, const char *repeat, const struct diagnosis *diagnosis,
              const char *failure);

/* Returns "No guarantee is violated." with what was not judged, in a new string. */
char *page_peace_sentence(const struct record *record);

/* What stands above the picture.  Only `sentence` is required. */
struct page_heading {
    char *verdict, *sentence, *also;
    const char *navigation;            /* HTML with links to other pages */
    const char *folder;                /* where the command has to be run, or NULL */
    const struct diagnosis *diagnosis; /* the first screen then tells its run */
};

/* The caller chooses the picture and the words.  `title` names the run. */
struct page_focus;
void page_add_focused(GString *out, const struct record *record, const struct page_focus *focus,
                      const struct page_heading *heading, const char *title, const char *repeat);

/* Ignores what the scenario expects, and also keeps all that is near the `moments` (int64_t, ns). */
void page_add_around(GString *out, const struct record *record, const GArray *moments, const char *title,
                     const char *navigation);

/* Why a run fails the test of a lab.  Each part may be NULL. */
struct page_failure {
    const char *title;  /* of the scenario */
    const char *reason; /* if it is not just a violation; its first line becomes the page's sentence */
    const char *rule;   /* the violation to explain, if it is not the main one */
    const char *repeat;
    const struct diagnosis *diagnosis;
};

void page_add_failed(GString *out, const struct record *record, const struct page_failure *failure);

/* The page of a failed test that has no run to show. */
void page_add_plain(GString *out, const char *title, const char *text);

#endif
