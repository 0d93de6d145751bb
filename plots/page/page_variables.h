/* page_variables.h -- The variables of an own protocol's nodes at any instant, as the lines of the page's panel.
 *
 *   variables  until the next of the same node and name:   time, node, name, value; the value 0 is left out
 *
 * All elements of an array share one line, which shows those around the last change.  Each line keeps the changes that
 * are nearest to the moments, and all lines take turns until the budget is used.  A variable that seldom changes is
 * therefore known for longer.  A value in the page is never outdated.
 */
#ifndef PLOTS_PAGE_PAGE_VARIABLES_H
#define PLOTS_PAGE_PAGE_VARIABLES_H

#include "plots/page/page_data.h"

void page_add_variables(struct page_data *data);

#endif
