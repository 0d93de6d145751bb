/* scenario_reference.h -- Writes docs/reference/scenarios.md from the parser's tables. */
#ifndef TESTS_SUPPORT_SCENARIO_REFERENCE_H
#define TESTS_SUPPORT_SCENARIO_REFERENCE_H

/* Returns the Markdown in a new string. */
char *scenario_reference(void);

#endif
