/* explore_report.h -- What came of an exploration: verdicts as of a run, in text or JSON, and the counterexample as a file. */
#ifndef SIM_CMD_EXPLORE_EXPLORE_REPORT_H
#define SIM_CMD_EXPLORE_EXPLORE_REPORT_H

#include "checker/explore/search/rounds.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/explore/explore_shards.h"
#include "sim/cmd/sweep/ci.h"

struct explore_output {
    char *schedule, *report;   /* files for the counterexample, or NULL */
    char **words;              /* of the command line, behind "explore" */
    char *effort, *guarantees; /* as typed, or NULL */
    gboolean is_verbose;
    enum ci_service ci;
    struct explore_shards shards;
};

/* The command that searches again and writes the counterexample to this file and to a page, in a new string. */
char *explore_command_to_keep(const struct explore_output *output, const char *file);

/* Confirms what the search found and prints it.  Returns the exit status.  Takes `lost`, the error of a checkpoint or a
 * worker, or NULL. */
int explore_report(struct explorer *explorer, struct rounds *rounds, const struct run_options *options,
                   const struct explore_output *output, GError *lost);

#endif
