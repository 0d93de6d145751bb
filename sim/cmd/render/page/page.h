/* page.h -- The page of a run: one HTML file that explains it in any browser, without a network.
 *
 * At the top it says in words what was promised and what happened; below stand the messages, and what every node believes at the instant that
 * the reader chooses.  C decides and decodes everything (page_data.h); the scripts plots/page*.js only show it, and plots/page.css makes it look so.
 * Both are part of the program (Makefile).
 */
#ifndef SIM_CMD_RENDER_PAGE_PAGE_H
#define SIM_CMD_RENDER_PAGE_PAGE_H

#include "sim/record/record.h"

/* Whether a report of that name is a page: it ends with .html or .htm. */
bool page_is_meant(const char *path);

/* Of a checked record.  `repeat` is the command that shows the run again. */
void page_add(GString *out, const struct record *record, const char *repeat);

/* The same for a run that fails a test for another reason than a violation.  `reason` stands at the top. */
void page_add_failed(GString *out, const struct record *record, const char *repeat, const char *reason);

/* A page that has no run to show. */
void page_add_plain(GString *out, const char *title, const char *text);

#endif
