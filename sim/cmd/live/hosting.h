/* hosting.h -- What `serve` and `record` share: both run until their user ends them, with clients at real ports. */
#ifndef SIM_CMD_LIVE_HOSTING_H
#define SIM_CMD_LIVE_HOSTING_H

#include "sim/cmd/sweep/ci.h"

/* `each` descriptors for each connection; lowers `connections` to what the system grants. */
void hosting_raise_descriptor_limit(uint32_t *connections, uint32_t each);

/* Where the control socket goes if nobody said it: into this user's runtime directory.  False with an error. */
bool hosting_find_socket(char **path, GError **error);

/* What is violated up to now, as text in a new string.  What has not been answered yet is not judged. */
char *hosting_check_so_far(struct record *record);

struct hosting_output {
    struct store *store; /* or NULL */
    const char *report;
    enum format format;
    enum ci_service ci;
    bool is_verbose;
};

/* Judges the checked record, writes and prints the results, and returns the exit status. */
int hosting_conclude(const struct scenario *scenario, struct record *record, const GString *unmet,
                     const struct hosting_output *output);

#endif
