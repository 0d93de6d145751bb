/* simulation.h -- One run: from a scenario and a seed to a record.
 *
 * Builds the ensemble, the clients and their applications, boots everything at virtual time 0, carries out the scenario's faults and chaos when
 * they are due, and stops at the scenario's end, or when all is settled (settling.h).  The record is complete but for its verdicts, which the checker adds.
 *
 * Order:   what is due at the same instant happens in the order of the scenario's lines, before any event of that instant
 *          that was not performed yet; the quiet phase begins last and ends everything.
 * Chance:  a fault draws from a stream named by its text and how often that text occurred before.
 * Errors:  SIMULATION_ERROR when the pieces of scenario, chaos and settings do not fit together (the user's mistake), or when the
 *          machine has no room for the world; whatever the store reports.
 */
#ifndef SIM_RUN_SIMULATION_H
#define SIM_RUN_SIMULATION_H

#include "sim/record/record.h"
#include "sim/scenario/scenario.h"
#include "sim/store/store.h"
#include "sim/world/world.h"

#define SIMULATION_ERROR simulation_error_quark()
GQuark simulation_error_quark(void);

enum simulation_error {
    SIMULATION_ERROR_SCENARIO,    /* cannot be built as it is */
    SIMULATION_ERROR_MACHINE,     /* no address space */
    SIMULATION_ERROR_UNSUPPORTED, /* a program has used something that is not simulated */
};

/* A fault as it happened: to nodes, not to roles. */
struct applied_fault {
    int64_t at_ns;
    bool is_triggered; /* by what a node said or sent in the same instant */
    struct fault fault;
    uint64_t id; /* shared by a fault and the end that `for` would give it; 0: it has none */
};

struct trail_line {
    bool had_effect; /* it changed something at least once */
    unsigned times;  /* so often it struck */
    guint first_row; /* of its first time, among the record's faults */
};

/* What the seed made of a scenario: enough to write it down again without anything left open. */
struct simulation_trail {
    struct settings settings; /* in effect */
    GArray *workloads;        /* struct workload_setting: in effect */
    GArray *lines;            /* struct trail_line, by fault of the scenario */
    GPtrArray *names;         /* char *: of the nodes, by index */
    GArray
        *faults; /* struct applied_fault, in order; clocks that start wrong come first; not those of the quiet phase */
    GArray *datagrams; /* struct applied_fault: what the rates did to single ones, up to SCENARIO_FAULTS_MAX */
};

struct simulation_trail *simulation_trail_new(void);
void simulation_trail_free(struct simulation_trail *trail);

struct chance;
struct ensemble;
struct simulation;

/* Called when virtual time has come to `at_ns`; may call simulation_reseed(). */
typedef void(simulation_pause)(void *self, struct simulation *simulation, int64_t at_ns);

/* Called for every fault of the scenario that was carried out: its text with the nodes it meant, and on how many nodes, connections or
 * pairs it had an effect. */
typedef void(simulation_action)(void *self, const char *detail, uint32_t effects);

/* Called now and then, to tell how far virtual time has come; changes nothing. */
typedef void(simulation_progress)(int64_t now_ns, int64_t end_ns);

#define PLACED_CLIENTS_MAX 16U

/* By client: the number of the server that it tries first, and then it tries the following ones.  0: the seed draws. */
struct placement {
    uint8_t servers[PLACED_CLIENTS_MAX];
};

struct simulation_options {
    uint64_t seed;
    enum record_level level;
    struct flaws flaws;               /* besides the scenario's own */
    struct flaws repaired;            /* the bugs of the release that stay off */
    const struct settings *settings;  /* those given overrule the scenario's; NULL: none */
    const char *version;              /* of the program, for the record; NULL: unknown */
    const char *command;              /* that repeats the run, for the record; NULL: none does */
    struct region_place place;        /* where the world's memory is to lie; may be left out */
    bool timers_move_clocks, reseeds; /* of a timeless world, as in struct world */
    bool users_retry;                 /* likewise */
    struct placement placement;       /* may be left out */
    struct store *store;              /* flushed now and then; NULL: none */
    struct simulation_trail *trail;   /* filled; NULL: nobody asks */
    struct point_list *points;        /* filled (points.h); NULL: nobody asks */
    struct chance *chance;            /* given at the end (chance.h); NULL: the run ends there */
    simulation_pause *pause;          /* NULL: none */
    void *pause_self;
    world_gate *gate; /* NULL: none */
    void *gate_self;
    world_rest_watcher *at_rest; /* NULL: none; it needs the gate's `self` */
    const char *words;           /* 4lw.commands.whitelist; NULL: none but srvr */
    const char *super_digest;    /* superDigest, "user:hash"; NULL: nobody's */
    const char *load_disks;      /* what the servers' disks hold at the start (data_directory.h); NULL: nothing */
    const char *dump_disks;      /* where they are left at the end; NULL: nowhere */
    const int64_t *pauses_ns;    /* rising */
    size_t pause_count;
    const struct application_calls
        *outside; /* of a node "outside" for clients that are not simulated (external.h); NULL: none */
    const void *outside_setting;
    uint64_t foreign; /* servers that are not simulated: bit k is server k; bit 0: the last one that votes */
    const struct application_calls *foreign_calls; /* of their nodes (external.h) */
    const void *foreign_setting;
    bool live;                     /* see world.h; `run for` is not obeyed */
    uint64_t events_most;          /* after so many events and observations it stops, unfinished; 0: never */
    instant_ns epoch;              /* the true time at virtual time 0; 0: CLOCK_EPOCH_NS */
    simulation_progress *progress; /* NULL: nobody asks */
    simulation_action *on_action;  /* NULL: nobody asks */
    void *on_action_self;
    int64_t (*judged_at)(const struct record *record); /* lets endWhenSettled end a run of programs (settling.h) */
};

/* From now on everything that is still open is drawn anew: latencies, service times, losses, what clients do, and the faults
 * that chaos has not begun yet. */
void simulation_reseed(struct simulation *simulation, uint64_t seed);

/* Empties the record and fills it.  The scenario was parsed with the same seed.  False with an error; what was recorded until
 * then stays in the record. */
bool simulation_run(const struct scenario *scenario, const struct simulation_options *options, struct record *record,
                    GError **error);

/* ---- the same in steps, for a host that decides how far virtual time may go ---- */

/* Everything is built and starts to boot; NULL with an error.  What is given must outlive the simulation. */
struct simulation *simulation_new(struct scenario *scenario, const struct simulation_options *options,
                                  struct record *record, GError **error);

/* Performs at most `events` events that are due until then; true when virtual time has come there. */
bool simulation_advance(struct simulation *simulation, instant_ns until, uint64_t events);

/* A fault as in a scenario, or a line that begins with at, every, when or whenever; what it says happens with the next
 * simulation_advance(), or now if it has no time.  False with an error of the text. */
bool simulation_command(struct simulation *simulation, const char *text, const struct scenario_vocabulary *vocabulary,
                        GError **error);

/* When there is something to do next. */
instant_ns simulation_next_time(const struct simulation *simulation);

const struct ensemble *simulation_ensemble(const struct simulation *simulation);

/* Writes to the store what is new, if that is `rows` or more. */
bool simulation_flush(struct simulation *simulation, uint64_t rows, GError **error);

/* As options->dump_disks says, if it does. */
bool simulation_dump_disks(const struct simulation *simulation, GError **error);

/* At the end: a warning for each line of the scenario that did not act (account.h). */
void simulation_record_fates(const struct simulation *simulation, struct record *record);

/* Completes the record and frees the simulation. */
void simulation_free(struct simulation *simulation);

/* The releases that the options or the scenario give to any server; empty if the run has no ZooKeeper. */
release_set simulation_releases(const struct scenario *scenario, const struct simulation_options *options);

/* The flaws that all nodes have before any `configure`: those of the scenario, the options and the release. */
struct flaws simulation_first_flaws(const struct scenario *scenario, const struct simulation_options *options);

/* The same, and those of the releases that servers get later. */
struct flaws simulation_flaws(const struct scenario *scenario, const struct simulation_options *options);

/* The release that a recorded run had set; false if it had none. */
bool simulation_recorded_release(const struct record *record, enum zookeeper_version *release);

/* That release, and those that `configure` gave to servers. */
release_set simulation_recorded_releases(const struct record *record);

/* The run's flaws without the bugs of its releases. */
struct flaws simulation_recorded_own_flaws(const struct record *record);

/* What the record says of a run before anything happens: scenario, flaws, seed, version. */
void simulation_describe(const struct scenario *scenario, const struct simulation_options *options,
                         struct record *record);

#endif
