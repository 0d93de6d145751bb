/* zoo_cfg_internal.h -- What zoo_cfg.c and zoo_cfg_servers.c share. */
#ifndef SIM_SCENARIO_ZOO_CFG_INTERNAL_H
#define SIM_SCENARIO_ZOO_CFG_INTERNAL_H

#include "sim/scenario/zoo_cfg.h"
#include "sim/words/properties.h"

struct cfg_reader {
    const char *path; /* of the file that is being read */
    struct zoo_cfg *cfg;
    GString *lines;
    GError *error; /* only the first one is kept */
};

/* `property` is NULL where the whole file is meant.  If it holds the placeholder of a template, cfg_fail() reports that
 * instead.  It returns false. */
bool cfg_fail(struct cfg_reader *reader, const struct property *property, const char *format, ...) G_GNUC_PRINTF(3, 4);
void cfg_remark(struct cfg_reader *reader, const struct property *property, const char *format, ...)
    G_GNUC_PRINTF(3, 4);

/* Whether the key is that of a server, a group or a weight. */
bool cfg_is_membership(const char *key);

/* Fills the members from those keys, and adds their lines. */
bool cfg_read_servers(struct cfg_reader *reader, const GPtrArray *properties);

#endif
