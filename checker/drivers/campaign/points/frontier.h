/* frontier.h -- The runs that a search by replay has still to make, in their order.
 *
 * A path is a series of faults at points.  Its run lists the points behind its last fault, and each fault that the
 * budgets allow there makes a longer path.  Paths come in the order of enum path_class.  Within a class, shorter paths
 * come first, and then those whose last two places have been paired least often.
 *
 * A fault usually hits the node that reaches the point, and ends.  For the budgets that the user has named, it also has
 * variants, which hit other nodes (victims.h) or last.  They are far too many, so each comes once to each situation.
 */
#ifndef CHECKER_DRIVERS_CAMPAIGN_POINTS_FRONTIER_H
#define CHECKER_DRIVERS_CAMPAIGN_POINTS_FRONTIER_H

#include "checker/drivers/campaign/points/point_plan.h"

enum path_class {
    PATH_CLASSIC,     /* One fault for each copy once it has settled, and for the holders first; one for all at once. */
    PATH_FIRST_VISIT, /* to a place of the run without faults */
    PATH_NEW_RESULT,  /* A later request from a call site of that run has another kind of result. */
    PATH_TYPICAL_VISIT, /* An operation fails at the middle visit, when the work has settled. */
    PATH_NEW_PLACE,     /* Only a fault has led there. */
    PATH_RETRY,         /* That operation fails again when it is repeated. */
    PATH_NEW_ROLES,     /* A variant hits nodes in roles that none has hit at that place. */
    PATH_REPEATED,
};

struct point_path {
    const struct point_path *before; /* is NULL for the path without faults */
    const struct listed_point *at;
    enum fault_kind kind;
    uint32_t depth; /* counts its faults */
    bool is_typical;
    bool stays_down;     /* No node starts again before the quiet phase. */
    bool lasts;          /* This fault does not end before the quiet phase either. */
    bool hits_clients;   /* of a variant */
    const char *variant; /* Optional and interned: the fault and its targets. */
    uint64_t seed;
    const char *all; /* Optional and interned: the fault hits these nodes at the point's time.  No other follows it. */
    struct run_times times;        /* of its run, once that has begun */
    bool has_acted;                /* Its run is over, and its last fault had an effect. */
    const struct point_path *twin; /* Optional: this earlier path makes the same run, so it gets none itself. */
};

struct frontier;

/* The plan must outlive it. */
struct frontier *frontier_new(const struct point_plan *plan);
void frontier_free(struct frontier *frontier);

/* Gets the points that the path's run has listed.  Returns how many paths they add. */
uint64_t frontier_extend(struct frontier *frontier, const struct point_path *path, GArray *points);

/* Returns a new array of the next paths, which the frontier owns.  They have one class and depth. */
GPtrArray *frontier_take(struct frontier *frontier, guint most);

/* Returns one path by chance instead, or NULL if none is left.  Each priority is equally likely, however many paths
 * have it. */
const struct point_path *frontier_draw(struct frontier *frontier, struct random *random);

/* Returns the faults that may follow the path, as bits. */
uint64_t point_path_kinds_left(const struct point_path *path, const struct point_plan *plan);

/* Returns its last point, but with the type and the timeout that decide how long the fault takes. */
struct point point_path_timing(const struct point_path *path);

/* Returns a new string, which is equal only for paths that make the same run; or NULL if the path needs its own. */
char *point_path_run_key(const struct point_path *path, const struct point_plan *plan);

/* Whether one of its faults has no end of its own. */
bool point_path_lasts(const struct point_path *path, const struct point_plan *plan);

/* Appends its faults as lines for a scenario, or as a list that continues a sentence. */
void point_path_print(const struct point_path *path, const struct point_plan *plan, bool is_list, GString *out);

/* Returns its lines for a scenario, in a new string. */
char *point_path_lines(const struct point_path *path, const struct point_plan *plan);

#endif
