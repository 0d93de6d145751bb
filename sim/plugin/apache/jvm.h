/* jvm.h -- The JVM that runs all of Apache's servers for this process, and the jars that it has opened.
 *
 * A request and an answer each begin with their length.  Numbers and buffers are as in jute.
 *
 *   request = int input, int server, long monotonic ms, long wall ms, long seed, bool disk is full, bool backlog,
 *             int subject, buffer holds, rest
 *   answer  = items: int output, long first, long second, buffer text, buffer bytes
 *
 * sim/plugin/java/host/servers/Wire.java is the other end.  Each run borrows a JVM (sim/plugin/exec/lender.h).
 */
#ifndef SIM_PLUGIN_APACHE_JVM_H
#define SIM_PLUGIN_APACHE_JVM_H

#include <glib.h>

#include "protocol/observation.h"
#include "protocol/server/server.h"
#include "protocol/wire/jute.h"

enum jvm_input {
    JVM_OPEN,    /* rest: the path; the result has the release, the jar's file and its hash */
    JVM_CHANGES, /* rest: two paths; subject: enum question of changes.c */
    JVM_PLACES,  /* rest: the path, and places of holds; a result for each, whose text says what the jar lacks */
    JVM_TREE, /* the result has the last zxid, the number of watches, and the tree as in a SNAP; none: it has no tree now */
    JVM_STALL, /* the results say why nothing happens (stalls.c); none: a timer is under way */
    /* steps, whose result has the next deadline in ms, and 1 if a thread waits for JVM_TASK plus 2 if one is held */
    JVM_BOOT, /* subject: JVM_BOOT_*; rest: path, places, properties, servers {id, name}, files {name, bytes, size} */
    JVM_ACCEPTED, /* subject, also of the next three: the connection; rest: the other's address, the port */
    JVM_CONNECTED,
    JVM_RECEIVED,
    JVM_DISCONNECTED,
    JVM_DEADLINE,
    JVM_TASK,
    JVM_SYNCED, /* subject: its number; rest: enum disk_result */
};

#define JVM_BOOT_LOGS 1U
#define JVM_BOOT_PREEMPTS 2U

/* The text of a change on the disk is the file's name. */
enum jvm_output {
    JVM_DIAL, /* a free number; port << 16 | channel << 8 | server */
    JVM_CLOSE,
    JVM_SEND,
    JVM_LISTEN, /* the port; its channel, or -1 if it closes */
    JVM_CREATE,
    JVM_APPEND,
    JVM_RESIZE, /* the length; the size */
    JVM_SYNC,   /* its number */
    JVM_RENAME, /* bytes: the new name */
    JVM_DELETE,
    JVM_NO_ROOM,
    JVM_OBSERVE,    /* its type; bytes: its values; text: what a value is made from */
    JVM_UNFIT_HOOK, /* the type of observation; text: the hook, and why */
    JVM_WAITS,      /* after a step: enum apache_activity; the number of its oldest open request, or 0 */
    JVM_LOG,
    JVM_EXIT,    /* the status; text: the last exception */
    JVM_PROBLEM, /* text: why the simulation cannot go on */
    JVM_RESULT,
};

struct jvm_item {
    enum jvm_output type;
    int64_t first, second;
    struct bytes text, bytes;
};

struct jvm_head {
    enum jvm_input input;
    server_id_t server;
    int64_t monotonic_ms, wall_ms;
    uint64_t seed;
    bool is_disk_full, is_backlog;
    uint32_t subject;
    const char *holds; /* a line "KIND PLACE MS PPM DEPTH" for each in force; NULL: they have not changed */
};

struct unfit_hook {
    enum observation_type type;
    char *text;
};

struct apache_jar {
    char *file, *hash; /* of the server's jar or classes; SHA-256, in hexadecimal */
    int64_t release;   /* 30906 for 3.9.6 */
    const char *jdk;
    GArray *unfit; /* struct unfit_hook */
};

/* `path` is a GQuark.  Each is opened once.  Returns NULL with an error of the domain PROGRAM_ERROR. */
const struct apache_jar *apache_jar_open(uint32_t path, GError **error);

/* Returns a new array with a sentence for each place that the opened jar lacks, and "" for each other.  NULL follows
 * the last place.  The array is shorter after a problem. */
GPtrArray *apache_jar_lacks(uint32_t path, const char *const *places);

/* What the JVM has used so far.  getrusage() counts it only after its end. */
double jvm_cpu_seconds(void);

/* The one request that is being made.  The rest follows by the functions below. */
GByteArray *jvm_begin(const struct jvm_head *head);
void jvm_add_int(GByteArray *request, int32_t value);
void jvm_add_long(GByteArray *request, int64_t value);
void jvm_add_bytes(GByteArray *request, struct bytes value);

/* Returns the whole request, with its length. */
struct bytes jvm_end(GByteArray *request);

/* The answer is valid until the next call.  If the JVM fails, it is empty, and apache_take_problem() says why. */
struct jute_reader jvm_ask(struct bytes request);

/* Returns false after the last. */
bool jvm_next(struct jute_reader *answer, struct jvm_item *item);

/* The digest of the requests that made the JVM's server of that number; 0 if it has none. */
uint64_t *jvm_held(server_id_t server);

/* The first one stays until it is taken. */
void apache_set_problem(const char *format, ...) G_GNUC_PRINTF(1, 2);
bool apache_has_problem(void);

/* Returns why a server could not be simulated since the last call, in a new string, or NULL.  The run is void then. */
char *apache_take_problem(void);

#endif
