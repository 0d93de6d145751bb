/* edits.h -- Turns what a user has clicked into the text of a scenario.
 *
 *   {"time": 1003000, "edits": [{"kind": "crash", "time": 1003000, "nodes": [0], "lasts": 5000000},
 *                               {"kind": "write", "time": 2000000, "nodes": [4], "path": "/x", "value": "11"},
 *                               {"kind": "remove", "line": 7}, {"kind": "remove-all"}]}
 *
 * Times are microseconds.  An edit appends one line that begins with `then`, so the run before it stays the same.  A
 * removed line becomes a comment, so all lines keep their numbers.  Only a znode's path and value come from the request
 * as text, and so it can name no file, program or setting.
 */
#ifndef CHECKER_DEBUG_EDITS_H
#define CHECKER_DEBUG_EDITS_H

#include "checker/runs/run_options.h"

#define EDITS_BYTES_MAX 65536U /* of a request */
#define EDITS_MAX 200U
#define EDIT_TEXT_MAX 200U /* bytes of a path or a value */

/* What `nodes` names. */
enum edit_subject {
    EDIT_NOBODY,
    EDIT_NODES,
    EDIT_SIDE,    /* against all others */
    EDIT_SERVERS, /* against the other servers, so they keep their clients */
    EDIT_PAIR,
    EDIT_MESSAGE, /* its sender and its receiver */
    EDIT_CLIENT,
};

struct edit_kind {
    const char *name;
    const char *label;
    enum edit_subject subject;
    enum fault_kind fault; /* FAULT_NONE: a client's request */
    const char *states;    /* of its nodes or of the network, in which it has an effect; NULL: all */
    const char *operation; /* of a request, as a scenario writes it */
    bool has_value;
};

/* NULL after the last. */
const struct edit_kind *edit_kind_at(size_t index);

/* Plain data, so that a fork can send it. */
struct edit_node {
    char target[96]; /* as a scenario names it */
    bool takes_faults, takes_requests, is_server;
};

/* Returns the index of a record's node among `nodes`, and appends it if it is new.  Edits use these indices, because
 * the record's own change if the line `chaos` is removed. */
guint edit_node_of(GArray *nodes, const struct scenario *scenario, const struct record *record, guint node);

bool edit_applies(const struct edit_kind *kind, const struct edit_node *node);

struct edit {
    const struct edit_kind *kind;
    int64_t time_ns;
    guint line; /* from 1 */
};

struct edited {
    char *request; /* as compact JSON */
    char *text;
    guint own_lines;   /* the others are added */
    GArray *edits;     /* struct edit: those that are not removed */
    GArray *removable; /* guint: numbers of lines */
    int64_t time_ns;   /* at which the user looks; -1: not said */
};

/* Returns NULL with an error of one line.  `options` may be NULL. */
struct edited *edits_apply(const struct scenario *scenario, const struct run_options *options, const GArray *nodes,
                           const GString *request, GError **error);
void edited_free(struct edited *edited);

/* Returns the text for a file in any folder, in a new string.  It has the seed, and `command` as a comment. */
char *edits_saved_text(const struct scenario *scenario, uint64_t seed, const char *command);

#endif
