/* guarantee.h -- The catalogue: what a run must have kept, and the verdicts of one record.
 *
 * A verdict is `holds`, `violated` (with a finding, see finding.h) or
 * `unknown` (with the reason).  A check that had nothing to check holds with checked 0.
 *
 * The guarantees are grouped in passes over one prepared history (history.h): a pass walks the rows once and judges several guarantees.
 * guarantee.c says what each guarantee means, and docs/reference/guarantees.md adds the exceptions.
 */
#ifndef CHECKER_GUARANTEE_H
#define CHECKER_GUARANTEE_H

#include <glib.h>

#include "sim/record/record.h"

enum guarantee_id {
    GUARANTEE_LINEARIZABLE_WRITES,
    GUARANTEE_FIFO_CLIENT_ORDER,
    GUARANTEE_WATCH_BEFORE_STATE,
    GUARANTEE_MONOTONIC_READS,
    GUARANTEE_READ_YOUR_WRITES,
    GUARANTEE_WATCH_EXACTLY_ONCE,
    GUARANTEE_NO_LOST_WATCH,
    GUARANTEE_EPHEMERAL_LIFETIME,
    GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES,
    GUARANTEE_REPLICA_AGREEMENT,
    GUARANTEE_TOTAL_ORDER,
    GUARANTEE_AGREEMENT,
    GUARANTEE_INTEGRITY,
    GUARANTEE_LOCAL_PRIMARY_ORDER,
    GUARANTEE_GLOBAL_PRIMARY_ORDER,
    GUARANTEE_PRIMARY_INTEGRITY,
    GUARANTEE_ONE_LEADER_PER_EPOCH,
    GUARANTEE_COMMITTED_NEVER_TRUNCATED,
    GUARANTEE_AVAILABLE_AFTER_HEAL,
    GUARANTEE_ATOMIC_MULTI,
    GUARANTEE_SEQUENTIAL_NAMES,
    GUARANTEE_SESSION_UNIQUENESS,
    GUARANTEE_BOUNDED_STALENESS,
    GUARANTEE_AC_AGREEMENT,
    GUARANTEE_AC_VALIDITY,
    GUARANTEE_AC_STABILITY,
    GUARANTEE_AC_NON_BLOCKING,
    GUARANTEE_MUTUAL_EXCLUSION,
    GUARANTEE_FENCED_EXCLUSION,
    GUARANTEE_ONE_MASTER,
    GUARANTEE_AT_MOST_ONCE_TASK,
    GUARANTEE_BARRIER_ORDER,
    GUARANTEE_QUEUE_EXACTLY_ONCE,
    GUARANTEE_NO_HERD,
    GUARANTEE_NO_ABANDONED_LOCK,
    GUARANTEE_FRESH_READS,
    GUARANTEE_WHOLE_CONFIGURATION,
    GUARANTEE_NO_FORGOTTEN_TASK,
    GUARANTEE_GROUP_MEMBERSHIP,
    GUARANTEE_COUNTER_EXACTLY_ONCE,
    GUARANTEE_NO_CRASH,
    GUARANTEE_RULES,
    GUARANTEE_SESSION_LIFETIME,
    GUARANTEE_DURABLE_SERVER_STATE,
    GUARANTEE_STABLE_AFTER_HEAL,
    GUARANTEE_NO_LEAK,
    GUARANTEE_SERVER_CONFORMANCE,
    GUARANTEE_CLIENT_CONFORMANCE,
    GUARANTEE_RECIPE_CONFORMANCE,
    GUARANTEE_AC_CONFORMANCE,
    GUARANTEE_QUORUM_AVAILABLE,
};
#define GUARANTEE_COUNT 51

#define GUARANTEE_SET(name) (UINT64_C(1) << GUARANTEE_##name)

/* Those that ZooKeeper's servers keep, as a set. */
#define GUARANTEES_OF_SERVERS                                                                                          \
    ((GUARANTEE_SET(AC_AGREEMENT) - 1) | GUARANTEE_SET(SESSION_LIFETIME) | GUARANTEE_SET(DURABLE_SERVER_STATE) |       \
     GUARANTEE_SET(STABLE_AFTER_HEAL) | GUARANTEE_SET(NO_LEAK) | GUARANTEE_SET(SERVER_CONFORMANCE) |                   \
     GUARANTEE_SET(QUORUM_AVAILABLE))

struct guarantee {
    const char *name;      /* stable */
    const char *statement; /* one line */
    const char *source;    /* where the promise is made */
};

const struct guarantee *guarantee_info(enum guarantee_id id);
/* False when no guarantee has that name. */
bool guarantee_find(const char *name, enum guarantee_id *id);

/* ---- checks that were split off ---- */

/* Some checks of `id` were reported under `former` in a release, and that name still covers them. */
struct guarantee_split {
    enum guarantee_id id, former;
};
#define GUARANTEE_SPLIT_COUNT 24

const struct guarantee_split *guarantee_split_at(size_t index);

/* Whether `name` is `id`, or covers some checks of `id`.  Of a run, ask violation_of(): it knows which check failed. */
bool guarantee_covers(enum guarantee_id name, enum guarantee_id id);

/* ---- verdicts ---- */

/* "holds", "violated", "unknown" */
const char *verdict_name(enum verdict verdict);

bool verdict_is_named(const struct record *record, const struct verdict_row *row, const char *name);

/* Whether the row is one of record->rules. */
bool verdict_is_of_rule(const struct record *record, const struct verdict_row *row);

/* The verdicts as users see them, by index: where there are rules, they take the place of the guarantee `rules`.  NULL
 * after the last. */
const struct verdict_row *verdict_shown(const struct record *record, guint index);

/* The row of the guarantee or rule with exactly this name, or NULL. */
const struct verdict_row *verdict_named(const struct record *record, const char *guarantee);

/* Returns the verdict of the row's checks that `name` covers, or VERDICT_HOLDS if it covers none. */
enum verdict verdict_under(const struct record *record, const struct verdict_row *row, const char *name);

/* Whether any check that the name covers had something to check. */
bool was_checked(const struct record *record, const char *name);

/* The shown verdict with a failed check that the name covers, the guarantee's own first; the first violated one if the
 * name is NULL; else NULL. */
const struct verdict_row *violation_of(const struct record *record, const char *guarantee);

/* The same, but without a name the one closest to the cause: Zab's come before what clients see. */
const struct verdict_row *main_violation(const struct record *record, const char *guarantee);

#endif
