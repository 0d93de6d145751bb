/* page_foreign.h -- The page of a history that is judged only by what clients asked and were told. */
#ifndef PLOTS_PAGE_PAGE_FOREIGN_H
#define PLOTS_PAGE_PAGE_FOREIGN_H

#include "plots/bars/foreign_story.h"

/* `text` is what `command` prints. */
void page_add_foreign(GString *out, const struct foreign_story *story, const char *text, const char *command);

#endif
