/* Uses every member of ZKSIM_REPLICATED_LOG, which e057d471 added. */
#include "gossip.c"

struct entry {
    int term, value, index, decided;
} entries[4];
int first, last, committed, durable, front, back;

ZKSIM_REPLICATED_LOG(.entries = "entries", .term = "term", .value = "value", .index = "index", .decided = "decided",
                     .first = "first", .last = "last", .committed = "committed", .durable = "durable", .file = "log",
                     .front = "front", .back = "back");
