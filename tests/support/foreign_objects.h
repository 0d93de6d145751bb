/* foreign_objects.h -- Long histories of counters, sets, queues, locks and texts whose clients time out, as Jepsen's history.edn.
 *
 * The object is correct, so the history is linearizable.  An operation that times out has taken effect, takes effect later, or never does.
 */
#ifndef TESTS_SUPPORT_FOREIGN_OBJECTS_H
#define TESTS_SUPPORT_FOREIGN_OBJECTS_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

enum foreign_object { OBJECT_COUNTER, OBJECT_SET, OBJECT_QUEUE, OBJECT_MUTEX, OBJECT_TEXT };

struct foreign_objects {
    enum foreign_object object;
    uint32_t clients, operations;
    uint32_t open;       /* percent of the operations that time out */
    int32_t least, most; /* the numbers that updates carry; both 0: no number twice */
    /* At the end, one client is told what cannot be.  A counter shows more than all adds give, a set is empty, and a text has lost an append.  A queue
     * gives an item that nobody put there, and a lock is acquired more often than it can have been released. */
    bool ends_wrong;
};

GString *foreign_objects_edn(const struct foreign_objects *shape, uint64_t seed);

#endif
