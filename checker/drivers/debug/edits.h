/* edits.h -- Turns what a user has clicked into the text of a scenario.
 *
 *   {"time": 1003000, "edits": [{"kind": "crash", "time": 1003000, "nodes": ["server 1"], "lasts": 5000000},
 *                               {"kind": "write", "time": 2000000, "nodes": ["client 2"], "path": "/x", "value": "11"},
 *                               {"kind": "remove", "text": "at 5s crash leader"}, {"kind": "remove-all"},
 *                               {"kind": "start-again"}, {"kind": "servers", "number": 5}]}
 *
 * Times are microseconds.  An edit appends lines that begin with `then`, so the run before it stays the same.  A
 * removed line becomes a comment, so all lines keep their numbers.  Edits name no line by its number and no node by its
 * index, so they can be kept in a link, and be made to another scenario.  Their texts cannot leave their places in a
 * line, and so they can name no file, program or setting.  Only `servers` changes the whole run: it rewrites that line.
 */
#ifndef CHECKER_DRIVERS_DEBUG_EDITS_H
#define CHECKER_DRIVERS_DEBUG_EDITS_H

#include "checker/drivers/runs/run_options.h"

#define EDITS_BYTES_MAX 65536U /* of a request */
#define EDITS_MAX 200U
#define EDIT_TEXT_MAX 200U /* bytes of a path or a value */
#define EDIT_SERVERS_MIN 3
#define EDIT_SERVERS_MAX 5

/* What `nodes` names. */
enum edit_subject {
    EDIT_NOBODY,
    EDIT_NODES,
    EDIT_SIDE,    /* against all others */
    EDIT_SERVERS, /* against the other servers, so they keep their clients */
    EDIT_PAIR,
    EDIT_MESSAGE, /* its sender and its receiver */
    EDIT_OTHERS,  /* its sender, and the other receivers of the same message */
    EDIT_VOTER,   /* a participant of an atomic commit */
    EDIT_MOVER,   /* a client of ZooKeeper, and a server */
    EDIT_CLIENT,  /* of ZooKeeper */
    EDIT_USER,    /* a node of an own protocol that has a line `ask` */
};

struct edit_kind {
    const char *name;
    const char *label;
    enum edit_subject subject;
    enum fault_kind fault; /* FAULT_NONE: a client's request */
    const char *states;    /* of its nodes or of the network, in which it has an effect; NULL: all */
    const char *operation; /* of a request, as a scenario writes it */
    const char *ending;    /* of that, after the path and the value */
    bool has_value;
    bool is_usual; /* in a lecture; the page offers the others on request */
    bool drops;    /* what its nodes have sent is lost first */
};

/* NULL after the last. */
const struct edit_kind *edit_kind_at(size_t index);

/* Returns how an edit names a node of the record, in a new string. */
char *edit_target_of(const struct scenario *scenario, const struct record *record, guint node);

bool edit_applies(const struct edit_kind *kind, const struct scenario *scenario, const struct record *record,
                  guint node);

struct removable_line {
    guint number;
    char *text; /* as an edit `remove` names it */
};

struct edit {
    const struct edit_kind *kind;
    int64_t time_ns;
    guint line; /* from 1 */
    char **nodes;
};

struct edited {
    char *request; /* as compact JSON */
    char *text;
    guint own_lines;    /* the others are added */
    guint servers_line; /* 0: there is none */
    GArray *edits;      /* struct edit: those that are not removed */
    GArray *removable;  /* struct removable_line */
    char *earlier;      /* the request without its last edit, if that is made at an instant; or NULL */
    int64_t time_ns;    /* at which the user looks; -1: not said */
};

/* Returns NULL with an error of one line.  `options` may be NULL. */
struct edited *edits_apply(const struct scenario *scenario, const struct run_options *options, const char *request,
                           GError **error);

/* Returns false with an error if an edit names a node of the run for which a page would not offer it. */
bool edits_check(const struct edited *edited, const struct scenario *scenario, const struct record *record,
                 GError **error);

void edited_free(struct edited *edited);

#endif
