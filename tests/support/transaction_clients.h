/* transaction_clients.h -- Synthetic histories of clients of a transactional store whose isolation level is known. */
#ifndef TESTS_SUPPORT_TRANSACTION_CLIENTS_H
#define TESTS_SUPPORT_TRANSACTION_CLIENTS_H

#include <glib.h>

#include "protocol/base/random.h"

#define TRANSACTION_PARTS_MAX 4U

enum isolation {
    ISOLATION_STRICT,    /* each transaction happens at one moment while it runs */
    ISOLATION_STALE,     /* the same, but one that only reads may see an older state */
    ISOLATION_SNAPSHOT,  /* it reads the state of its invocation, and the first committer wins */
    ISOLATION_COMMITTED, /* each read sees some state that was committed while it ran */
    ISOLATION_NONE,      /* each read sees any committed state */
};

struct transaction_clients {
    uint32_t clients, transactions, keys;
    uint32_t open;   /* percent that time out; they take effect later, or never */
    uint32_t values; /* written values repeat after so many; 0: never */
    bool are_lists;  /* a key is then replaced by a new one after 32 appends, as in Jepsen */
    enum isolation isolation;
    uint32_t strict; /* so many commits come first that keep ISOLATION_STRICT */
};

/* Returns the history as Jepsen's history.edn. */
GString *transaction_clients_edn(const struct transaction_clients *clients, struct random *random);

#endif
