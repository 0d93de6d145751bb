/* debug_info.h -- What an object's debugging information (DWARF) says about a protocol: its static variables, its
 * functions, and what ZKSIM_PAYLOAD() and ZKSIM_REPLICATED_LOG() declare.
 *
 * Only C and C++ are read.  The variables of zksim's runtime and of the system's headers are left out.  All addresses
 * are those of the object's file.
 */
#ifndef SIM_PLUGIN_C_VALUES_DEBUG_INFO_H
#define SIM_PLUGIN_C_VALUES_DEBUG_INFO_H

#include "sim/plugin/c/values/type.h"

enum piece_kind {
    PIECE_MISSING, /* the compiler removed it, because nothing reads it */
    PIECE_STORED,
    PIECE_THREAD,   /* is stored among the thread-local variables; `address` is its offset there */
    PIECE_COMPUTED, /* is `addend` plus `factor` times the byte at `address` */
};

/* A compiler may split a variable, and clang keeps an integer that has only two values in one byte. */
struct piece {
    enum piece_kind kind;
    uint64_t address, size;
    uint64_t factor, addend;
};

struct variable {
    const char *name;
    const char *quoted; /* as a JSON string, and distinct from all others */
    const struct type *type;
    GArray *pieces; /* struct piece, in order */
    const char *scope, *file;
    int line;
};

struct debug_info {
    GArray *variables;     /* struct variable, in the order of the source */
    GArray *payloads;      /* struct variable: those that ZKSIM_PAYLOAD() defines */
    GArray *logs;          /* struct variable: those that ZKSIM_REPLICATED_LOG() defines */
    GHashTable *functions; /* their names as JSON strings, by address */
    GHashTable *types;     /* keeps them */
};

/* Never NULL, and never freed.  It is empty if the object has no debugging information. */
const struct debug_info *debug_info_read(const char *path);

#endif
