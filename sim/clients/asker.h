/* asker.h -- The users of a protocol of one's own: what they ask its nodes for, and how that stands in the record.
 *
 * A node is asked for one thing at a time.  Either for a list, in order, each when the one before was answered; or again and again, after a pause, for one
 * of the list that is drawn.  Whoever starts anew begins anew.
 *
 * In a record the operation's number is that of the protocol (from OBSERVE_PLUGIN_FIRST), its path the first argument and its data the
 * others; what the node answered is the result's data.
 */
#ifndef SIM_CLIENTS_ASKER_H
#define SIM_CLIENTS_ASKER_H

#include "sim/world/world.h"

#define ASK_ENTRIES_MAX 32U
#define ASK_OCTETS_MAX 128U

/* One thing to ask for: the operation and its arguments, separated by blanks.  In an argument `$` stands for a number that no other request has, and of
 * `a|b|c` one is drawn. */
struct ask_entry {
    int32_t operation;
    char arguments[ASK_OCTETS_MAX];
};

struct ask {
    bool is_endless;
    int64_t pause_least_ns, pause_most_ns;
    struct ask_entry entries[ASK_ENTRIES_MAX];
    uint32_t count;
};

/* The state of the application. */
struct asker {
    const struct ask *ask;
    struct random random;
    uint64_t tag;    /* of the last request */
    bool is_waiting; /* for its answer */
    int64_t row;     /* in the record; -1: none */
};

/* Its setting is a struct ask. */
extern const struct application_calls asker_application;

#endif
