/* table.h -- An assessment as text, as JSON and as a page. */
#ifndef PLOTS_STORY_ASSESSMENT_TEXT_H
#define PLOTS_STORY_ASSESSMENT_TEXT_H

#include "checker/campaign/assess/assessment.h"

/* Each returns a new string. */
char *table_text(const struct assessment *assessment);
char *table_json(const struct assessment *assessment);
char *table_page(const struct assessment *assessment);

#endif
