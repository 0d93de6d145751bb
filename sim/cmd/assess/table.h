/* table.h -- An assessment as text, as JSON and as a page. */
#ifndef SIM_CMD_ASSESS_TABLE_H
#define SIM_CMD_ASSESS_TABLE_H

#include "sim/cmd/assess/assessment.h"

/* Each returns a new string. */
char *table_text(const struct assessment *assessment);
char *table_json(const struct assessment *assessment);
char *table_page(const struct assessment *assessment);

#endif
