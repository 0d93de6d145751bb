/* program.h -- A plug-in's C file, compiled and loaded: its table, its names, and where its variables are.
 *
 * Names:  what the table lists, separated by blanks, as arrays.  Observations are counted from OBSERVE_PLUGIN_FIRST; behind them come the states,
 *         since becoming something is an observation too.
 * Memory: loaded programs stay until the process ends, each at an address that depends on nothing but the order of loading.
 */
#ifndef SIM_PLUGIN_PROGRAM_H
#define SIM_PLUGIN_PROGRAM_H

#include <glib.h>

#include "protocol/observation.h"
#include "sim/plugin/inside/host.h"

#define PROGRAM_NAMES_MAX 64
#define PROGRAM_SETTINGS_MAX 16

struct program_names {
    char **items;  /* NULL after the last */
    char **fields; /* of `decided(slot,value)`: "slot, value"; of `copies=3`: "3"; "" without any */
    uint32_t count;
};

struct plugin_program {
    char *path; /* of the file that was named */
    char *full_path;
    char *object;     /* of what was loaded */
    uintptr_t offset; /* between the addresses in the object and those in memory */
    uintptr_t first, end;
    bool is_foreign; /* not all of its code was compiled with our options */
    bool has_thread_variables;
    const struct zksim_protocol *protocol;
    void (*attach)(const struct zksim_host *host); /* its calls lead there until its variables are replaced */
    void (*invariant)(void);                       /* NULL: it has none */
    uint8_t *data;                                 /* what is writable in the object, in its place */
    size_t data_octets;
    uint8_t *initial; /* the same as it was loaded */
    struct program_names roles, messages, timers, operations, observations, states, files, mistakes, settings;
    int64_t defaults[PROGRAM_SETTINGS_MAX]; /* of the settings */
};

#define PROGRAM_ERROR program_error_quark()
GQuark program_error_quark(void);

enum program_error {
    PROGRAM_ERROR_FILE,     /* is not there, does not compile, or is no protocol */
    PROGRAM_ERROR_COMPILER, /* there is none */
    PROGRAM_ERROR_MACHINE,  /* the disk is full, or the like */
};

/* A file of C is compiled, unless that was done before; one that ends in .so is loaded as it is.  The same path gives the same program.
 * NULL with an error, which quotes the compiler. */
const struct plugin_program *program_load(const char *path, GError **error);

/* The index of a name, or -1. */
int program_find(const struct program_names *names, const char *name);

/* The name of an observation by its number in records; NULL for one that the program does not have. */
const char *program_observation_name(const struct plugin_program *program, int32_t type);

/* What its values are called, separated by ", ". */
const char *program_observation_fields(const struct plugin_program *program, int32_t type);

/* For suggestions: `self` is a struct program_names. */
const char *program_name_at(const void *self, size_t index);

#endif
