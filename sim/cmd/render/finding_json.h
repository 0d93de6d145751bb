/* finding_json.h -- A finding as JSON. */
#ifndef SIM_CMD_RENDER_FINDING_JSON_H
#define SIM_CMD_RENDER_FINDING_JSON_H

#include "checker/finding.h"

/* The member "finding" of the open object (json.h); nothing if `finding` is NULL. */
void json_finding(GString *out, const struct finding *finding);

#endif
