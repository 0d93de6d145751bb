/* answers.h -- What a run prints first: each `expect` line with what was seen, and what its scripts did. */
#ifndef SIM_CMD_RENDER_ANSWERS_H
#define SIM_CMD_RENDER_ANSWERS_H

#include "sim/record/record.h"
#include "sim/scenario/scenario.h"

struct finding;

/* Nothing if the scenario has no such line, or only the one whose miss the story tells.  NULL stands for the recorded
 * scenario.  Scripts get that line too.  Returns whether it has added the table. */
bool answers_expectations(GString *out, const struct scenario *scenario, const struct record *record,
                          bool is_for_scripts);

/* The same for a search, whose story comes from a replay and not from `record`.  `harm` may be NULL. */
bool answers_expectations_beside(GString *out, const struct scenario *scenario, const struct record *record,
                                 const struct finding *harm);

/* The operations, answers, watch events and sessions of the clients that run scripts, among the faults, and a
 * summary of what recipes did.  Unless it `is_whole`, a long transcript is cut. */
void answers_transcript(GString *out, const struct record *record, bool is_whole);

#endif
