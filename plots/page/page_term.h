/* page_term.h -- Finds the term of an own protocol's node by the names that the field uses: term, epoch, view, ballot.
 *
 * A name may begin with "current", as in current_term and currentTerm.  All results are new strings, or NULL.
 */
#ifndef PLOTS_PAGE_PAGE_TERM_H
#define PLOTS_PAGE_PAGE_TERM_H

#include "sim/record/record.h"

/* The path of such a number outside arrays.  Of several it is the one in the fewest structs, and then the first. */
char *page_term_path(const struct record *record);

/* "term 3", from a change of that variable or from the first such value of an observation. */
char *page_term_of(const struct record *record, const struct variable_row *row);
char *page_term_in(const struct record *record, const struct observation *said);

#endif
