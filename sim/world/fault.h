/* fault.h -- Everything that can go wrong, by name.
 *
 * A fault is a value: a kind, one or two sets of nodes and a number.  fault_apply() carries it out on a world at once and
 * records it; what has a duration (a partition, a pause) lasts until its opposite is applied.  Who decides when is a
 * scenario, the chaos generator or the explorer.  How to add one: docs/internals/extending.md.
 */
#ifndef SIM_WORLD_FAULT_H
#define SIM_WORLD_FAULT_H

#include "sim/record/record.h"
#include "sim/world/world.h"

/* Histories store these numbers: a new kind takes the next one, and none ever changes. */
enum fault_kind {
    FAULT_NONE = 0,
    /* network */
    FAULT_PARTITION = 1, /* a | b: no segment passes between a node of a and one of b */
    FAULT_ONE_WAY = 2,   /* a -> b: what nodes of a send does not reach b */
    FAULT_ISOLATE = 3,   /* a: each node of it can reach nobody and nobody it */
    FAULT_HEAL = 4,      /* a | b, or everything when both are empty: every cut ends */
    FAULT_RESET = 5,     /* a, b: connections between them break */
    FAULT_SLOW_LINK = 6, /* a, b, percent: delays both ways; 100 restores */
    FAULT_CLOG = 7,      /* a -> b: segments wait in the network */
    FAULT_UNCLOG = 8,    /* a -> b: and come out all at once */
    FAULT_LOSS = 9,      /* a, b, ppm: segments that have to be sent again; 0 restores */
    FAULT_FLAKY = 10,    /* a, b, ppm: segments that break their connection; 0 restores */
    /* nodes */
    FAULT_CRASH = 11,    /* a: the process ends; the page cache stays */
    FAULT_KILL = 12,     /* a: power loss; unsynced octets are lost in part */
    FAULT_RESTART = 13,  /* a: whatever is down starts */
    FAULT_PAUSE = 14,    /* a: nothing is stepped, the clock runs on */
    FAULT_RESUME = 15,   /* a */
    FAULT_SLOW_CPU = 16, /* a, percent of the usual service times; 100 restores */
    /* disks */
    FAULT_DISK_STALL = 17, /* a, nanoseconds: no disk operation finishes for so long */
    FAULT_DISK_FULL = 18,  /* a: appends and saves fail */
    FAULT_DISK_FREE = 19,  /* a: there is room again */
    FAULT_FSYNC_FAIL = 20, /* a, count: that many next fsyncs report failure */
    FAULT_FLIP_BIT = 21,   /* a, enum file_kind: one durable bit changes; only while the process is not running */
    FAULT_TORN_TAIL = 22,  /* a: power loss that leaves part of an unsynced tail wherever there is one */
    /* clocks */
    FAULT_CLOCK_OFFSET = 23, /* a, nanoseconds from the true time */
    FAULT_CLOCK_DRIFT = 24,  /* a, ppm */
    FAULT_CLOCK_JUMP = 25,   /* a, nanoseconds forwards or backwards */
    /* network, again */
    FAULT_DELAY = 26, /* a -> b, nanoseconds: what is under way arrives so much later */
    /* applications */
    FAULT_TELL = 27, /* a: clients whose recipe takes commands get one, as by a channel outside the network */
    /* never applied, only recorded: a process ended itself (OUTPUT_EXIT); value: enum exit_reason */
    FAULT_EXIT = 28,
    /* never applied, only recorded: a plug-in took a rare path (OUTPUT_RARE_PATH), which the detail names */
    FAULT_RARE_PATH = 29,
    /* never applied, only recorded: the network begins or ceases to lose, duplicate and delay datagrams */
    FAULT_DATAGRAMS = 30,
    /* network, again */
    FAULT_TORN_BATCH = 31, /* a, b, ppm: messages after which their connection breaks while the next is under way */
    /* disks, again */
    FAULT_WIPE_DISK = 32,    /* a: the data is gone; only while the process is not running */
    FAULT_BACKUP_DISK = 33,  /* a: the data is copied as it is now */
    FAULT_RESTORE_DISK = 34, /* a: the last copy replaces the data; only while the process is not running */
    /* never applied, only recorded: a loaded disk lacks what the peer's disk shows to be committed (inheritance.h) */
    FAULT_OLD_DISK = 35,
    /* a, one change (sim/scenario/scenario_configure.h), b: the servers that it names; sim/run/configure.c makes it */
    FAULT_CONFIGURE = 36,
    /* clients; sim/run/client_faults.c makes them */
    FAULT_LOSE_REQUEST = 37, /* a, enum fault_request */
    FAULT_LOSE_ANSWER = 38,  /* a, enum fault_request */
    FAULT_EXPIRE = 39,       /* a */
    /* the next datagram; sim/timing/clockwork_datagrams.c makes them */
    FAULT_LOSE_DATAGRAM = 40,      /* a -> b */
    FAULT_DUPLICATE_DATAGRAM = 41, /* a -> b, the delay of the copy */
    FAULT_DELAY_DATAGRAM = 42,     /* a -> b, the delay */
    /* firewalls */
    FAULT_BLOCK_PORT = 43, /* a | b, enum channel: no segment of a connection to that port passes */
    FAULT_BLACKHOLE = 44,  /* a | b: no segment of the connections that exist now passes */
    /* threads of Apache's server */
    FAULT_HOLD = 45,      /* a, a hold (thread_hold.h) */
    FAULT_HOLD_BACK = 46, /* a, a hold */
    /* network, again */
    FAULT_DROP = 47, /* a -> b: what is under way is lost, and the connections that carry it break */
    /* applications, again */
    FAULT_VOTE_NO = 48, /* a: participants of an atomic commit that have not voted will vote no */
    FAULT_MOVE = 49,    /* a -> b: clients hang up and try that server next; each gets a row */
};
#define FAULT_KIND_COUNT 50

/* Sets of kinds are masks. */
#define FAULT_BIT(kind) (UINT64_C(1) << (kind))
_Static_assert(FAULT_KIND_COUNT <= 64, "a bit for each");

/* "election"; NULL for a channel that is no port of a ZooKeeper server. */
const char *fault_port_name(int64_t channel);

/* Whether two nodes can have a connection to that port.  Each is a ZooKeeper server or is not. */
static inline bool fault_port_is_between(int64_t channel, bool is_server, bool is_other_server)
{
    return channel == CHANNEL_CLIENT ? is_server != is_other_server : is_server && is_other_server;
}

/* Which request a fault waits for.  Histories store these numbers too. */
enum fault_request {
    FAULT_REQUEST_WRITE,
    FAULT_REQUEST_READ,
    FAULT_REQUEST_CREATE,
    FAULT_REQUEST_DELETE,
    FAULT_REQUEST_SET_DATA,
    FAULT_REQUEST_MULTI,
};
#define FAULT_REQUEST_COUNT 6
#define FAULT_REQUEST_SKIP 256 /* is added to the value for each such request that passes first */

/* Returns NULL for any other number. */
const char *fault_request_name(int64_t request);

/* Appends a value, such as " create skip 2". */
void fault_request_print(GString *out, int64_t value);

enum fault_targets {
    FAULT_TARGETS_NONE,
    FAULT_TARGETS_NODES,    /* a */
    FAULT_TARGETS_PAIR,     /* a and b */
    FAULT_TARGETS_OPTIONAL, /* a and b, or neither */
};

/* A kind has one class and any traits.  Each has a bit of its own, so that fault_is() can ask for several. */
enum fault_class {
    FAULT_CLASS_OTHER = 1 << 0,
    FAULT_CLASS_CUT = 1 << 1,     /* nothing passes a link, or some of its connections */
    FAULT_CLASS_LINK = 1 << 2,    /* another lasting change of links */
    FAULT_CLASS_TRAFFIC = 1 << 3, /* it hits what is under way, and leaves the links as they are */
    FAULT_CLASS_STOP = 1 << 4,    /* the process ends */
    FAULT_CLASS_PROCESS = 1 << 5, /* the process starts, pauses or changes its speed */
    FAULT_CLASS_DISK = 1 << 6,
    FAULT_CLASS_CLOCK = 1 << 7,
};

enum fault_trait {
    FAULT_PLAIN = 0,
    FAULT_BY_ITSELF = 1 << 8,      /* a node or the network does it, so it is only recorded and never applied */
    FAULT_RUNS_OUT = 1 << 9,       /* it ends by itself after the time that is its value */
    FAULT_LOSES_POWER = 1 << 10,   /* unsynced writes may be lost, and peers see no connection close */
    FAULT_PAUSES = 1 << 11,        /* the process takes no step until a resume */
    FAULT_SLOWS = 1 << 12,         /* a link or a processor takes longer for everything */
    FAULT_CHANGES_PACE = 1 << 13,  /* a node's timers no longer keep to the true time */
    FAULT_STEPS_CLOCK = 1 << 14,   /* only the wall clock changes */
    FAULT_ONLY_DELAYS = 1 << 15,   /* all that a connection carries still arrives */
    FAULT_FAILS_DISK = 1 << 16,    /* disk operations report errors */
    FAULT_DAMAGES_FILE = 1 << 17,  /* durable octets change, in the kind of file that is its value */
    FAULT_REPLACES_DISK = 1 << 18, /* the node forgets what it had made durable, against which no protocol is proof */
    FAULT_OF_CLIENTS = 1 << 19,    /* sim/run/client_faults.c makes it */
    FAULT_HITS_REQUEST = 1 << 20,  /* one request or its answer, and then it is used up */
    FAULT_HITS_DATAGRAM = 1 << 21, /* likewise; sim/timing/clockwork_datagrams.c makes it */
    FAULT_OF_THREADS = 1 << 22,    /* of Apache's server */
};

enum fault_unit {
    FAULT_UNIT_NONE,
    FAULT_UNIT_FACTOR,   /* percent */
    FAULT_UNIT_SHARE,    /* parts per million */
    FAULT_UNIT_DURATION, /* nanoseconds, not negative */
    FAULT_UNIT_STEP,     /* nanoseconds, perhaps negative */
    FAULT_UNIT_DRIFT,    /* parts per million, perhaps negative */
    FAULT_UNIT_TIMES,
    FAULT_UNIT_HOLD, /* thread_hold.h; a row has the time in nanoseconds, and the whole hold as its argument */
    /* The following are no amounts, so no value of theirs ends a fault. */
    FAULT_UNIT_FILE,     /* enum file_kind */
    FAULT_UNIT_CHANGES,  /* sim/scenario/scenario_configure.h */
    FAULT_UNIT_REQUEST,  /* enum fault_request */
    FAULT_UNIT_DATAGRAM, /* nanoseconds * FAULT_DATAGRAM_NS + how many datagrams pass first; a row has only the time */
    FAULT_UNIT_PORT,     /* enum channel */
};
#define FAULT_DATAGRAM_NS 4096

/* What faults have left of the way from one node to another. */
enum link_state {
    LINK_BLOCKED = 1,
    LINK_CLOGGED = 2,
    LINK_SLOW = 4,
    LINK_LOSSY = 8,
    LINK_FLAKY = 16,
    LINK_TORN = 32,
    LINK_FILTERED = 64, /* some connections are silent, and service may go on without them */
    LINK_CUT = LINK_BLOCKED | LINK_CLOGGED,
};

struct fault_info {
    const char *name;        /* lower case with dashes */
    const char *description; /* one line */
    enum fault_targets targets;
    enum fault_class class;
    unsigned traits; /* enum fault_trait */
    enum fault_unit unit;
    enum fault_kind opposite; /* what `for TIME` applies with the neutral value; FAULT_NONE: it does not last */
    int64_t neutral;          /* the value that does no harm */
    unsigned links;           /* the enum link_state that it sets or ends */
    bool is_directed;         /* a -> b instead of a | b */
    bool is_end;              /* it only ends other faults */
    const char *unmet;        /* if it waits for something to hit: the words for "that did not come" */
};

const struct fault_info *fault_info(enum fault_kind kind);

/* Whether the kind has any of these classes and traits. */
static inline bool fault_is(int32_t kind, unsigned what)
{
    const struct fault_info *info = fault_info((enum fault_kind)kind);
    return (((unsigned)info->class | info->traits) & what) != 0;
}

/* The mask of all such kinds. */
uint64_t faults_that_are(unsigned what);

struct fault {
    enum fault_kind kind;
    struct node_set a, b;
    int64_t value;
};

/* Whether the fault concerns what one node sends to the other.  Without a second set of nodes it concerns all ways of the
 * first, and without either all ways. */
bool fault_is_on_way(const struct record *record, const struct fault_row *fault, int32_t from, int32_t to);

/* Whether the process of a node is over with it: what only the process knew is gone, and it believes and holds nothing any more. */
static inline bool fault_ends_process(int32_t kind)
{
    return fault_is(kind, FAULT_CLASS_STOP);
}

/* Whether it breaks connections at once, and leaves links and processes as they are. */
static inline bool fault_breaks_connections(int32_t kind)
{
    return kind == FAULT_RESET || kind == FAULT_DROP || kind == FAULT_MOVE;
}

static inline bool fault_changes_life(int32_t kind)
{
    return fault_ends_process(kind) || kind == FAULT_RESTART;
}

static inline bool fault_is_exit(const struct fault_row *row, enum exit_reason reason)
{
    return row->kind == FAULT_EXIT && row->value == reason;
}

/* Whether a fault with this value only ends others. */
bool fault_is_end(enum fault_kind kind, int64_t value);

/* False when no fault that can be applied has that name. */
bool fault_find(const char *name, enum fault_kind *kind);

/* What a fault's row holds besides the fault itself.  Each text may be NULL. */
struct fault_note {
    enum fault_origin origin;
    const char *detail, *setting, *argument;
};

/* Carries it out and records it.  Without a note it comes from chaos.  Returns on how many
 * nodes or connections or ordered pairs it had an effect: 0 for killing what is off, say. */
uint32_t fault_apply(struct world *world, const struct fault *fault, const struct fault_note *note);

/* Some faults do nothing at once, but wait for a request, a write or a segment.  Whoever lets one hit says so here.
 * `peer` is NODE_NONE unless it hits a link, and `value` is 0 unless the fault hits only once or is a hold. */
static inline void fault_strikes(const struct world *world, enum fault_kind kind, uint32_t node, uint32_t peer,
                                 int64_t value)
{
    if (world->strike_watcher != NULL) {
        world->strike_watcher(world->strike_watcher_self, (int32_t)kind, node, peer, value);
    }
}

/* The same for a fault that only ends others, such as a heal; nothing is recorded if there was none. */
uint32_t fault_undo(struct world *world, const struct fault *fault);

#endif
