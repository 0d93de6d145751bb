/* failure_folders.h -- Writes a folder for each way in which a sweep failed. */
#ifndef PLOTS_FAILURES_FAILURE_FOLDERS_H
#define PLOTS_FAILURES_FAILURE_FOLDERS_H

#include "checker/campaign/sweep/sweep_worker.h"

/* Whether failures of these scenarios can be written into the folder: what has such a name there has to be zksim's. */
bool failures_check(const char *folder, const struct sweep_job *job, GError **error);

/* What takes longer comes last, for all: whoever is interrupted has the commands at least. */
enum failure_files {
    FAILURE_COMMANDS,  /* with the seed and the version */
    FAILURE_HISTORIES, /* history.db and the reports; error.txt if the program died */
    FAILURE_SHRUNK,    /* shrunk.scn, if it can be shrunk */
};

/* Writes these files for each failure. */
bool failures_write(enum failure_files files, const GPtrArray *failures, const char *folder,
                    const struct sweep_job *job, unsigned jobs, GError **error);

#endif
