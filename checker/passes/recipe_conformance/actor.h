/* actor.h -- A client that follows a recipe, seen from outside: what it asks, is told and says.
 *
 * The guarantees of recipes compare what several clients say.  They hold as well if a client says nothing, does nothing, or says what nobody
 * told it.  So each client is also judged alone, by the recipe's description (the headers in protocol/recipes/):
 *
 *   it goes on        while it is connected it awaits an answer, a watch that is still set, or the end of a pause; or its work is done
 *   it keeps its pace no pause is shorter or longer than `hold` and `think` say, and it asks nothing while it waits for a watch
 *   it tells the truth what an answer gives it (a lock, an item, a value) it says at once, and it says nothing of that kind without one
 *   it finds out      whether a write that is in doubt took effect, before it writes again
 *
 * conduct.c walks through the record, actor.c keeps these accounts, and a `struct conduct` says what each answer means in one recipe.
 * Standing still breaks available-after-heal; all else breaks the recipe's own guarantee.
 */
#ifndef CHECKER_PASSES_RECIPE_CONFORMANCE_ACTOR_H
#define CHECKER_PASSES_RECIPE_CONFORMANCE_ACTOR_H

#include "checker/history/explain.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/record/recipe_kind.h"

#define ACTOR_NAME_MAX 96
#define ACTOR_PLACES_MAX 62 /* clients of one recipe that fit into a mask; those behind them are not judged */
#define ACTOR_DEBTS_MAX 8
#define ACTOR_RETRY_NS (150 * (int64_t)NS_PER_MS) /* the longest pause before something is tried again */

/* Names are paths below the recipe's root; that of the root is "". */
struct deed {
    const struct operation_row *row;
    int32_t opcode;
    bool is_ok;
    char name[ACTOR_NAME_MAX];
    struct bytes data;    /* written */
    struct bytes found;   /* read */
    struct stat_row stat; /* zeros if the answer has none */
};

/* What it has to say in this instant. */
struct debt {
    enum observation_type type;
    int64_t values[2];
    bool is_optional;
};

/* What the scenario made of the client. */
struct part {
    enum recipe_kind kind;
    int64_t variant, place, clients, depth;
    int64_t hold_ns, think_ns, delay_ns, size, rounds, read_ppm;
};

/* What is over when the process ends. */
struct accounts {
    int64_t session;
    bool is_connected;
    bool has_session; /* it has been connected, and nobody said that the session is over */
    bool is_over;     /* somebody did, and it has not asked for another one */
    bool is_paused;
    bool rests;                     /* its work is done */
    int32_t last;                   /* operation that it asked for, or NO_INDEX */
    bool is_asking;                 /* and that has no answer yet */
    bool has_cause;                 /* to ask for something else meanwhile */
    bool is_crossed;                /* an event came together with this answer, and may have made it void */
    int64_t heard_ns;               /* of the last event since it asked, or -1 */
    int64_t earliest_ns, latest_ns; /* of its next request */
    int64_t alarm_ns;               /* by then it does something, whatever it waits for */
    const char *alarm;              /* what */
    bool waits;
    char awaited[ACTOR_NAME_MAX];
    int32_t next_opcode; /* 0: any */
    char next_name[ACTOR_NAME_MAX];
    struct debt debts[ACTOR_DEBTS_MAX];
    uint32_t debt_count;
};

struct actor {
    struct history *history;
    const struct conduct *conduct; /* NULL: the node follows no recipe */
    int32_t node;
    struct part part;
    struct accounts is;
    void *memory;        /* of the conduct; zeros when the process starts */
    GHashTable *watches; /* names */
    int64_t now_ns;
    bool is_untimed; /* its clock or its processor has another speed */
    bool has_failed; /* what follows a mistake is not judged */
};

/* The calls may be NULL.  They are not made for the creation of the root, nor for an answer after which another request was made already. */
struct conduct {
    size_t memory_octets;
    enum guarantee_id guarantee;
    enum observation_type owed[6]; /* said only when they are owed; ends with 0 */
    bool any_event_wakes;          /* it may look again whichever watch fires */
    void (*asks)(struct actor *actor, const struct deed *deed);
    void (*learns)(struct actor *actor, const struct deed *deed); /* a server's answer */
    void (*doubts)(struct actor *actor, const struct deed *deed); /* there will be none */
    void (*hears)(struct actor *actor, int32_t event, const char *name);
    void (*says)(struct actor *actor, enum observation_type type, const int64_t values[2]);
    void (*moves)(struct actor *actor, enum session_state state);
    void (*is_told)(struct actor *actor);
};

extern const struct conduct conduct_line, conduct_door, conduct_group, conduct_counter, conduct_queue, conduct_barrier,
    conduct_double_barrier, conduct_office, conduct_configuration, conduct_letterbox, conduct_cache, conduct_votes;

/* ---- what happens to it, in order ---- */

void actor_start(struct actor *actor);
void actor_reach(struct actor *actor, int64_t now_ns); /* before anything that happens then */
void actor_end_instant(struct actor *actor);
void actor_on_request(struct actor *actor, int32_t operation);
void actor_on_answer(struct actor *actor, int32_t operation);
void actor_on_event(struct actor *actor, const struct event_row *row);
void actor_on_session(struct actor *actor, const struct session_row *row);
void actor_on_observation(struct actor *actor, const struct observation *observation);
void actor_on_fault(struct actor *actor, int32_t kind);

/* ---- what a conduct concludes ---- */

/* `rule` completes "allowed: ". */
void actor_must(struct actor *actor, bool is_kept, const char *rule);
void actor_owes(struct actor *actor, enum observation_type type, int64_t first, int64_t second);

/* Its next request, which comes at once unless a pause is named afterwards.  A name that ends with * stands for all that begin so. */
void actor_goes_on(struct actor *actor, int32_t opcode, const char *format, ...) G_GNUC_PRINTF(3, 4);
void actor_hurries(struct actor *actor); /* with any request */
void actor_pauses(struct actor *actor, int64_t least_ns, int64_t most_ns);
void actor_waits(struct actor *actor, const char *name); /* for its watch there; in vain if it has none */
void actor_idles(struct actor *actor);                   /* for something else, or for ever */
void actor_alarm(struct actor *actor, int64_t after_ns, const char *rule); /* NULL: none */

/* ---- reading names and answers ---- */

bool deed_is(const struct deed *deed, int32_t opcode, const char *name); /* * as above */
bool deed_found_own(const struct actor *actor, const struct deed *deed); /* a znode of its session */
char **deed_children(const struct actor *actor, const struct deed *deed);

/* The digits at the end; -1: there are none. */
int64_t name_number(const char *name);
int64_t data_number(struct bytes data);
bool data_is(struct bytes data, const char *format, ...) G_GNUC_PRINTF(2, 3);

#endif
