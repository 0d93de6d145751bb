/* apache_bugs.h -- Gives a finding the name of the known bug of Apache's server that explains it.
 *
 * A mark (bug_marks.h) explains only findings about what it has harmed (bug_harm.h).  Of marks that fit equally well,
 * the last one counts, unless its bug is accepted.
 */
#ifndef CHECKER_HISTORY_APACHE_BUGS_H
#define CHECKER_HISTORY_APACHE_BUGS_H

#include "checker/history/history.h"

/* Before the passes.  With Apache's servers, a report then keeps a finding of every violation. */
void apache_bugs_prepare(struct history *history);

/* After them.  Each report is left with the finding that has precedence. */
void apache_bugs_name(struct history *history);

#endif
