/* policy.h -- The policies from which runs differ (sim/record/policies.h), and which of them are accepted.
 *
 * A difference violates no guarantee, so it stops no search.  Only the commands that report it fail for it.
 */
#ifndef CHECKER_POLICY_H
#define CHECKER_POLICY_H

#include "checker/outcome.h"
#include "sim/record/record.h"

#define POLICY_FILE "protocol/accepted-policies.txt"

/* ---- the file, which is built into the program ---- */

bool policy_is_accepted(const char *name);

/* Returns the names in such a text, or NULL with an error. */
GStrv policy_parse_accepted(const char *text, size_t length, GError **error);

/* Returns false with an error if the built-in file or ZKSIM_ACCEPT is malformed. */
bool policy_check_accepted(GError **error);

/* ---- arrays of differences, sorted by name, with the lowest seed of each ---- */

struct answered_policy {
    char *name, *expected, *seen;
    uint64_t seed;
    char *scenario;
    bool is_accepted; /* by the program that made the run */
};

GPtrArray *policies_new(void);
GPtrArray *policies_of_run(const struct record *record);

/* Empties `from`. */
void policies_move(GPtrArray *from, GPtrArray *policies);

/* These write and add the member "policies" of an object. */
void policies_json(GString *out, const GPtrArray *policies);
void policies_read(struct bytes object, GPtrArray *policies);

void policies_text(GString *out, const GPtrArray *policies, const char *(*name_of)(const char *path));

/* Fails for each one that is not accepted, unless ZKSIM_ACCEPT is "all". */
void policies_judge(const GPtrArray *policies, struct check_outcome *outcome);

#endif
