/* record.h -- What happened in one run, in memory: the input of every check, and of the SQLite file.
 *
 * Rows are plain structs in arrays, in the order things happened.  Every row that can be ordered against others has a `seq`: one counter
 * for the whole run, so that two things at the same virtual nanosecond still have an order.  Times are virtual nanoseconds
 * of the world (never a node's own clock).  Texts live in one pool; a `struct pool_text` with length -1 is SQL NULL.
 * The same struct is filled by the recorder during a run and by store_load() from a file; checks cannot tell which.
 */
#ifndef SIM_RECORD_RECORD_H
#define SIM_RECORD_RECORD_H

#include <glib.h>

#include "protocol/base/fetch.h"
#include "protocol/base/types.h"
#include "protocol/observation.h"

#define RECORD_NEVER INT64_MAX /* time of what has not happened by the end of the run */

struct pool_text {
    uint32_t offset; /* into record->pool, which GLib limits to 4 GiB */
    int32_t length;  /* octets; -1 is null */
};

/* Histories store the numbers of this file: none ever changes. */
enum record_level {
    RECORD_OPS = 0,      /* what checks need */
    RECORD_MESSAGES = 1, /* and every message, disk operation and step, for diagrams */
};

struct node_row {
    int32_t id; /* index in the world; what other rows call node */
    bool is_server;
    bool is_observer;
    int64_t server;    /* a server's or a site's number; 0 for a client */
    int64_t id_offset; /* the id of a ZooKeeper server is its number plus this */
    struct pool_text name;
    bool may_be_renamed; /* while the run lasts */
};

enum __attribute__((packed)) outcome {
    OUTCOME_PENDING = 0,       /* no answer by the end of the run: may have happened */
    OUTCOME_OK = 1,            /* error 0 */
    OUTCOME_FAILED = 2,        /* a definite error from a server: it did not take effect */
    OUTCOME_INDETERMINATE = 3, /* sent, then the connection or session was lost: may have happened */
    OUTCOME_NOT_SENT = 4,      /* lost before it was sent: it did not happen */
};

/* One operation of one client; its id is its index + 1.  The parts of a multi follow it as rows of their own whose parent is the multi's id. */
struct operation_row {
    int32_t client;  /* node id */
    int32_t opcode;  /* protocol/wire/op.h */
    int32_t parent;  /* id of the multi, or 0 */
    int32_t stat;    /* for record_stat_at(), or -1 */
    int64_t session; /* it was sent on; 0 if none */
    int32_t xid;     /* cxid of the transaction it became; 0 before it was sent */
    int32_t server;  /* node id of the server that answered, or -1 */
    int32_t error;   /* of the answer; for parts of a multi its own */
    int32_t flags;   /* create */
    int32_t version; /* expected version of delete, setData, check; -1 any */
    enum outcome outcome;
    bool watch; /* exists, getData, getChildren */
    int64_t invoked_ns, returned_ns;
    uint64_t invoked_seq, returned_seq;
    int64_t zxid; /* of the reply header */
    struct pool_text path;
    struct pool_text
        data; /* setACL: the list, see sim/record/acl_text.h; reconfig: "leaving=1,2", "joining=server.4=...",
                                     "members=server.1=...", each on its line */
    struct pool_text result_path; /* create */
    struct pool_text result_data; /* getData, reconfig; getACL: the list, as in `data` */
    struct pool_text
        children; /* getChildren: names separated by '\n', sorted; null when not a list reply; empty text: no children */
};
_Static_assert(sizeof(struct operation_row) == 128, "a long run has millions");

struct stat_row {
    int64_t czxid, mzxid, ctime_ms, mtime_ms;
    int32_t version, cversion, aversion;
    int64_t ephemeral_owner;
    int32_t data_length, num_children;
    int64_t pzxid;
};

/* A znode that was on the servers' disks before the run; parents come before their children. */
struct inherited_row {
    struct pool_text path, data;
    int64_t czxid, mzxid, ctime_ms, mtime_ms, pzxid;
    int32_t version, aversion;
    int32_t creates;         /* children ever created: the raw cversion */
    int64_t ephemeral_owner; /* raw: with the encodings of containers and TTLs */
};

/* A change of a client's session state, in the order the application saw it. */
struct session_row {
    int32_t client;
    int32_t state; /* enum session_state */
    int64_t session;
    int32_t timeout_ms;
    int32_t server; /* node id, or -1 */
    int64_t time_ns;
    uint64_t seq;
};

/* The ACL that a create asked for, unless it leaves everything to everybody. */
struct acl_row {
    int64_t operation;    /* id */
    struct pool_text acl; /* see sim/record/acl_text.h */
};

/* Who a client authenticated as; nobody loses an identity while the connection lasts, and simulated clients prove it again on the next one. */
struct identity_row {
    int32_t client;
    int64_t session;
    struct pool_text scheme, name; /* as ACLs have them, but without digests */
    int64_t time_ns;
    uint64_t seq;
};

/* A watch event as the application saw it. */
struct event_row {
    int32_t client;
    int32_t type; /* protocol/wire/op.h event types */
    int64_t session;
    int64_t zxid; /* of the notification, or -1 */
    struct pool_text path;
    int64_t time_ns;
    uint64_t seq;
};

struct observation_row {
    int32_t node;
    uint32_t seq; /* more rows than this counts would take hundreds of GiB */
    union {
        struct observation observation;
        struct { /* the same, so that code reads `row->delivered.zxid` */
            enum observation_type type;
            OBSERVATION_VALUES;
        };
    };
    int64_t time_ns;
};
_Static_assert(offsetof(struct observation_row, value) == offsetof(struct observation_row, observation.value) &&
                   sizeof(struct observation_row) == sizeof(struct observation) + 2 * sizeof(int64_t),
               "the names take no room");

struct message_row {
    int32_t from, to;              /* node ids */
    int32_t channel;               /* enum channel */
    int64_t connection;            /* world-wide number of the connection */
    int64_t sent_ns, delivered_ns; /* RECORD_NEVER if lost with its connection */
    uint64_t seq;                  /* of the sending */
    uint64_t delivered_seq;        /* 0 if lost */
    struct pool_text octets;       /* the whole message */
    struct pool_text
        fields; /* of a plug-in's payload, as JSON (sim/record/fields/fields.h); null or empty: not known */
    /* Only a record with steps has these two. */
    uint32_t fault; /* the id of the one that has lost it or keeps it from arriving, or 0 */
    bool is_lost;   /* it is no longer under way, and has not arrived */
};

enum step_input {
    STEP_START = 0,
    STEP_MESSAGE = 1,
    STEP_CONNECTION = 2, /* one was accepted, opened or closed, or dialing has timed out */
    STEP_TIMER = 3,
    STEP_DISK = 4, /* an operation has finished */
    STEP_TASK = 5,
    STEP_REQUEST = 6,
};

/* One step of a node, at level messages (sim/record/steps.h).  An id is an index + 1, and 0 is none. */
struct step_row {
    int32_t node;
    enum step_input input;
    int64_t time_ns;
    uint64_t after_seq, last_seq; /* it made the rows after the first, up to the second */
    uint32_t cause;               /* the id of the step that brought its input about */
    uint32_t message, fault;      /* the ids of its input, if that is one */
    struct pool_text name;        /* of its timer or task, or what became of its connection; otherwise null */
};

static inline bool message_is_duplicate(const struct message_row *message)
{
    return message->connection < 0;
}

/* A change of a plug-in's variable, at level messages (sim/record/fields/recorded_fields.h). */
struct variable_row {
    int32_t node;
    int64_t time_ns;
    uint64_t seq;           /* all changes of one step have the same */
    struct pool_text name;  /* a path: "disk.log[3]" */
    struct pool_text value; /* JSON; null: the path no longer exists */
};

enum fault_origin {
    ORIGIN_WORLD = 0,    /* a node did it, or its supervisor, or it was found on a disk */
    ORIGIN_SCENARIO = 1, /* a line of the scenario, or the same line from `zksim ctl` */
    ORIGIN_CHAOS = 2,    /* the seed drew it, or the quiet phase began */
    ORIGIN_SCHEDULE = 3,
    ORIGIN_LIVE = 4, /* a command about the connections of real clients; it has no sets of nodes */
};

/* What was done to nodes or to the network.  A fault of several nodes has a row for each node that it changed. */
struct fault_row {
    int64_t time_ns;
    uint64_t seq;
    int32_t kind;            /* sim/world/fault.h */
    int32_t node;            /* or -1 */
    int32_t peer;            /* or -1 */
    struct pool_text detail; /* a sentence for people; code reads the other members */
    enum fault_origin origin;
    struct pool_text a, b;     /* all its targets, as sets of nodes (node_ranges.h) */
    int64_t value;             /* as it was drawn, in the kind's unit; of an exit the enum exit_reason */
    bool is_end;               /* it only ends earlier faults */
    int64_t lasts_ns;          /* it ends after this time, and no row says so; 0: it does not end by itself */
    struct pool_text setting;  /* the key that `configure` changes; otherwise empty */
    struct pool_text argument; /* that key's new value, a hold, or why a plug-in exited; otherwise empty */
};

struct disk_row {
    int32_t node;
    int32_t operation; /* enum output_type: append, fsync, truncate, save, delete, load */
    int32_t file_kind; /* enum file_kind */
    int64_t file_zxid;
    int64_t octets;
    int32_t result; /* enum disk_result */
    int64_t started_ns, finished_ns;
    uint64_t seq;
};

enum verdict {
    VERDICT_HOLDS = 0,
    VERDICT_VIOLATED = 1,
    VERDICT_UNKNOWN = 2,
};

/* Of a guarantee, or of one rule that the guarantee `rules` sums up. */
struct verdict_row {
    struct pool_text guarantee; /* stable name; of a rule its line in the scenario, or RECORD_INVARIANT */
    enum verdict verdict;
    int64_t checked; /* how many things were checked; 0 with VERDICT_HOLDS says "nothing to check" */
    struct pool_text explanation;
    struct pool_text warning; /* of a rule: what its verdict does not cover; stored only among the warnings */
    bool warning_is_note;     /* no line has asked for more than was checked */
    uint32_t advice_at;       /* where the warning goes on to advise a longer run; 0: it does not */
};

#define RECORD_INVARIANT "invariant" /* the name of the rule that a plug-in states in C */

/* What a run saw of one `sometimes` line. */
struct sometimes_row {
    struct pool_text line; /* "sometimes leads term>1" */
    int64_t seen;          /* how many observations match it */
};

/* Histories store these numbers.  All but a note fail a run with --strict, and all after a report are gaps. */
enum warning_kind {
    WARNING_NOTE,       /* leaves nothing unchecked, such as advice on how to write a line */
    WARNING_REPORT,     /* something suspicious was seen */
    WARNING_IDLE,       /* a rule or an expectation had nothing to check */
    WARNING_NO_EFFECT,  /* a fault did nothing at all */
    WARNING_LEFT_OUT,   /* something else did not happen, or only in part */
    WARNING_UNFIT_HOOK, /* a hook does not fit Apache's jar */
    WARNING_CALM,       /* chaos caused no fault; it draws some such seeds, so they do not fail a sweep with --strict */
};

#define RECORD_NOTE "note: " /* begins the text of a note, by which users' scripts know it */

/* What a note is about, where a command treats it apart from the others. */
enum warning_topic {
    TOPIC_NONE,
    TOPIC_LACKS,           /* run/lacks.h */
    TOPIC_TEST_PROPERTIES, /* run/test_properties.h */
    TOPIC_OLD_JAR,         /* zksim does not know all bugs of its release */
    TOPIC_PREDICTION,      /* checker/drivers/expect/predictions.h */
};

struct warning_row {
    struct pool_text text; /* one line without a newline */
    enum warning_kind kind;
    uint32_t line;            /* of the scenario; 0: it is about none */
    enum warning_topic topic; /* never stored */
};

/* A line `set` that a program's tests need and the scenario lacks. */
struct wanted_setting {
    int32_t setting; /* enum setting */
    int64_t value;
};

/* The name of a number that the run's own protocol uses: from OBSERVE_PLUGIN_FIRST on. */
enum word_kind {
    WORD_OBSERVATION, /* observation.type */
    WORD_OPERATION,   /* operation_row.opcode */
};

struct word_row {
    enum word_kind kind;
    int32_t code;
    struct pool_text name;
    struct pool_text meaning; /* of an observation: its values in order, separated by ", " */
};

/* What available-after-heal and the like need to know of the run's plan. */
struct run_info {
    struct pool_text scenario; /* file name as given */
    struct pool_text scenario_text;
    struct pool_text version; /* of the program */
    struct pool_text flaws;   /* names separated by spaces */
    struct pool_text command; /* that repeats the run; null if none does, or an older release wrote the history */
    uint32_t simulation;      /* its version (sim/run/simulation_version.h); 0: an older release wrote the history */
    bool has_real_data;       /* it may show data of real clients: it was live, or began with a data directory */
    uint64_t seed;
    uint64_t digest;      /* of the event trace; 0: of a live run, whose clients come from outside */
    uint64_t events;      /* performed by the world */
    uint64_t octets;      /* in its messages; never stored */
    int64_t simulated_ns; /* end of the run */
    int64_t
        quiet_from_ns; /* from here on no faults, everything up and connected; RECORD_NEVER if there is no such phase */
    int64_t
        available_within_ns;  /* the bound that available-after-heal has to keep; 0: the default, see the guarantee */
    int64_t inherited_zxid;   /* the last transaction of the history that `inherited` is the outcome of; 0: none */
    int32_t livelock_node;    /* the server whose livelock ended the run; -1: there was none */
    int64_t livelock_from_ns; /* since when it got nothing done */
    int64_t invariant_checks; /* calls of a plug-in's invariant; stored as the count of that rule */
    enum record_level level;
    bool finished; /* false: the run was killed half way */
};

/* What record_statements() has read, and from what. */
struct kept_statements {
    struct statements *all;
    struct pool_text text;
    uint64_t seed;
};

struct row_positions {
    guint first, end; /* both 0 if there is no row */
};

/* Where each kind of news lies among the observations (queries.c). */
struct observation_index {
    const GArray *table;                               /* NULL: it has to be built */
    guint count;                                       /* of the rows that it knows */
    struct row_positions kinds[OBSERVATION_COUNT + 1]; /* the last is for all of plug-ins */
};

struct record {
    struct run_info run;
    GArray *nodes; /* of the row structs above, each */
    GArray *operations;
    GArray *stats;       /* guint: an index into stat_values for each stat that a client got */
    GArray *stat_values; /* struct stat_row; the reads between two writes of a znode mostly share one */
    GArray *inherited;   /* empty: the run began with empty disks */
    GArray *sessions;
    GArray *identities;
    GArray *acls; /* by operation */
    GArray *events;
    GArray *observations;
    /* Never stored: uint64_t, a bit for each observation that record_next_news() can skip without reading it.  Whoever
     * removes or moves observations empties it. */
    GArray *skippable;
    struct observation_index *index; /* never stored; whoever changes an observation calls record_forget_index() */
    GArray *messages;
    GHashTable *used_fields;            /* never stored: which fields the messages use, once a diagram has asked */
    struct kept_statements *statements; /* never stored: see record_statements() */
    GArray *variables;
    GPtrArray *states; /* never stored: each node's latest variables as JSON, while the run lasts */
    GArray *disks;
    GArray *steps;
    GArray *faults;
    GArray *verdicts;
    GArray *rules; /* struct verdict_row: one for each `always` line, and one for the invariant */
    GArray *sometimes;
    GPtrArray *findings; /* of violated verdicts, never stored; the checker fills it and sets its free function */
    int64_t shown_bugs;  /* never stored: a bit for each known bug that explained a violation */
    GArray *warnings;
    GArray *wanted_settings; /* never stored; a run that is refused has them too */
    GArray *words;
    const struct tree_probe *probe; /* handed to the servers of the run (protocol/inventory.h); mostly NULL */
    GByteArray *pool;
    struct recent_values *recent;
    uint64_t seq; /* last one given out */
};

struct record *record_new(void);
void record_free(struct record *record);

/* Empties it for another run and keeps its memory. */
void record_reset(struct record *record);

static inline void record_forget_index(const struct record *record)
{
    record->index->table = NULL;
}

/* A long text that was recorded lately is not kept twice: what is read was mostly written or read before. */
struct pool_text record_text(struct record *record, struct bytes octets);
struct pool_text record_string(struct record *record, const char *string); /* NULL: null */
static inline struct bytes record_octets(const struct record *record, struct pool_text text)
{
    return (struct bytes){text.length < 0 ? NULL : record->pool->data + text.offset, text.length};
}

static inline const struct node_row *record_node_at(const struct record *record, int64_t index)
{
    return &g_array_index(record->nodes, struct node_row, index);
}

static inline const struct operation_row *record_operation_at(const struct record *record, int64_t index)
{
    return &g_array_index(record->operations, struct operation_row, index);
}

static inline const struct observation_row *record_observation_at(const struct record *record, int64_t index)
{
    return &g_array_index(record->observations, struct observation_row, index);
}

/* Every observation is news, unless it says that a transaction was proposed, logged, committed or delivered.  Those are
 * nearly all of a busy run, and most readers have no use for them. */
static inline bool observation_is_news(enum observation_type type)
{
    return type < OBSERVE_PROPOSED || type > OBSERVE_DELIVERED;
}

/* The index of the first news from `index` on, or else the number of observations. */
guint record_find_news(const struct record *record, guint index);

/* The same after `index`. */
static inline guint record_next_news(const struct record *record, guint index)
{
    guint next = index + 1;
    bool is_news = next < record->observations->len && observation_is_news(record_observation_at(record, next)->type);
    return is_news ? next : record_find_news(record, next);
}

static inline const struct stat_row *record_stat_at(const struct record *record, int64_t index)
{
    return &g_array_index(record->stat_values, struct stat_row, g_array_index(record->stats, guint, index));
}

/* Returns its index. */
int32_t record_add_stat(struct record *record, const struct stat_row *stat);

static inline const struct message_row *record_message_at(const struct record *record, int64_t index)
{
    return &g_array_index(record->messages, struct message_row, index);
}

static inline const struct verdict_row *record_verdict_at(const struct record *record, int64_t index)
{
    return &g_array_index(record->verdicts, struct verdict_row, index);
}

static inline const struct verdict_row *record_rule_at(const struct record *record, int64_t index)
{
    return &g_array_index(record->rules, struct verdict_row, index);
}

static inline const struct fault_row *record_fault_at(const struct record *record, size_t index)
{
    return &g_array_index(record->faults, struct fault_row, index);
}

/* The text in a new string; "" for null. */
char *record_copy(const struct record *record, struct pool_text text);

/* "server-2", in a new string. */
char *node_name_of(const struct record *record, int32_t node);

/* The node of the server with this number, or -1. */
int32_t record_server_node(const struct record *record, int64_t number);

/* The id of the server with this number, which is what a reader is shown.  Any other number stays as it is. */
int64_t record_server_id(const struct record *record, int64_t number);

/* Does nothing if the record has that warning already. */
void record_warn(struct record *record, enum warning_kind kind, const char *format, ...) G_GNUC_PRINTF(3, 4);

/* Ends the text with the number of the line, unless that is 0. */
void record_warn_of_line(struct record *record, enum warning_kind kind, uint32_t line, const char *format, ...)
    G_GNUC_PRINTF(4, 5);

/* For a text that names its line itself. */
void record_add_warning(struct record *record, enum warning_kind kind, uint32_t line, const char *text);

void record_note(struct record *record, enum warning_topic topic, const char *text);

/* Returns the note as it is printed, in a new string, or NULL if the run has none on that topic. */
char *record_note_on(const struct record *record, enum warning_topic topic);

static inline const struct warning_row *record_warning_at(const struct record *record, guint index)
{
    return &g_array_index(record->warnings, struct warning_row, index);
}

guint record_count_warnings(const struct record *record); /* without the notes */

void record_add_word(struct record *record, enum word_kind kind, int32_t code, const char *name, const char *meaning);

/* What the number is called, whoever uses it, in a new string; "?" for an unknown one. */
char *record_word(const struct record *record, enum word_kind kind, int32_t code);

/* What the values of an observation are called, separated by ", ", in a new string. */
char *record_meaning(const struct record *record, int32_t observation);

static inline uint64_t record_next_seq(struct record *record)
{
    return ++record->seq;
}

/* A table grows into memory that no cache has: asks for that of the rows after the next, so that adding them need not wait. */
static inline void record_foresee(const GArray *table, size_t row_octets)
{
    fetch(table->data + (table->len + 2) * row_octets, row_octets);
}

/* Adds what a node said of itself, or somebody noticed of it, at that time. */
void record_observe(struct record *record, uint32_t node, int64_t time_ns, const struct observation *observation);

/* The same for a row that has its seq already. */
void record_add_observation(struct record *record, const struct observation_row *row);

#endif
