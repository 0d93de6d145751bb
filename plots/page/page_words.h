/* page_words.h -- What a page says in words below its first screen: the evidence, what happened around it, and all verdicts. */
#ifndef PLOTS_PAGE_PAGE_WORDS_H
#define PLOTS_PAGE_PAGE_WORDS_H

#include "plots/page/page_focus.h"

/* HTML that needs no script.  Each time ("3.031682 s") is a link to its moment.  `sentence` is the first screen's. */
void page_add_words(GString *out, const struct record *record, const struct page_focus *focus, const char *sentence);

/* In a new string.  A scenario that came with zksim is named without the folder in which it is installed. */
char *page_scenario_name(const struct record *record);

struct page_verdicts {
    guint violated, unknown, held;
    guint idle; /* had nothing to check; these do not count as held */
};

struct page_verdicts page_count_verdicts(const struct record *record);

#endif
