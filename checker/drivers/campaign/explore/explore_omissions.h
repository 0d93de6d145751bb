/* explore_omissions.h -- Warns of what an exploration has left out, although a run would do it. */
#ifndef CHECKER_DRIVERS_CAMPAIGN_EXPLORE_EXPLORE_OMISSIONS_H
#define CHECKER_DRIVERS_CAMPAIGN_EXPLORE_EXPLORE_OMISSIONS_H

#include "checker/explore/search/rounds.h"
#include "checker/outcome.h"

/* Adds the warnings to the record.  `rounds` is NULL if there was only one search. */
void omissions_warn(const struct explorer *explorer, const struct rounds *rounds, struct record *record);

/* Adds the gaps of rounds whose largest complete search is less than was asked for.  `rounds` may be NULL.
 * The record has its verdicts. */
void omissions_judge(const struct rounds *rounds, const struct record *record, struct check_outcome *outcome);

/* Returns a new string such as "with 1 of the 4 requests"; NULL if a path could make all of the scenario's. */
char *omissions_of_requests(const struct explorer *explorer);

/* Says in a new string that a search ignores the scenario's faults; NULL if it has none. */
char *omissions_of_faults(const struct scenario *scenario);

/* Whether no timeout could fire, although the plan has faults or the user has switched timeouts off. */
bool omits_all_timeouts(const struct explorer *explorer);

/* A saved state has lost which equal values are one object, and the protocol may ask for that. */
bool omits_identity(const struct explorer *explorer);

#endif
