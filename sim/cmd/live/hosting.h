/* hosting.h -- What `serve` and `record` share: both run until their user ends them, with clients at real ports. */
#ifndef SIM_CMD_LIVE_HOSTING_H
#define SIM_CMD_LIVE_HOSTING_H

#include "sim/record/record.h"

/* `each` descriptors for each connection; lowers `connections` to what the system grants. */
void hosting_raise_descriptor_limit(uint32_t *connections, uint32_t each);

/* Where the control socket goes if nobody said it: into this user's runtime directory.  False with an error. */
bool hosting_find_socket(char **path, GError **error);

/* What is violated up to now, as text in a new string.  What has not been answered yet is not judged. */
char *hosting_check_so_far(struct record *record);

#endif
