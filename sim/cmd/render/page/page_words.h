/* page_words.h -- What a page says in words, readable without its script: the promise, what happened, how to see it again. */
#ifndef SIM_CMD_RENDER_PAGE_PAGE_WORDS_H
#define SIM_CMD_RENDER_PAGE_PAGE_WORDS_H

#include "sim/cmd/render/page/page_focus.h"

/* HTML.  Each time ("3.031682 s") is a link to its moment. */
void page_add_words(GString *out, const struct record *record, const struct page_focus *focus, const char *repeat,
                    bool has_heading);

/* "ac-agreement is violated, 3pc-partition seed 1", in a new string. */
char *page_title(const struct record *record);

#endif
