/* host.h -- The table that zksim gives a plug-in after loading it.  The functions of zksim.h call through it, and so
 * do malloc() and the like.
 *
 * The functions of zksim.h have the same names here, without their prefix.  Add new ones at the end; `version` tells
 * an object how much of the table exists.
 */
#ifndef SIM_PLUGIN_C_INSIDE_HOST_H
#define SIM_PLUGIN_C_INSIDE_HOST_H

#include "zksim.h"

/* ZooKeeper's own numbers. */
enum zksim_zk_operation {
    ZK_DELETE = 2,
    ZK_EXISTS = 3,
    ZK_GET = 4,
    ZK_SET = 5,
    ZK_SYNC = 9,
    ZK_CHILDREN = 12,
    ZK_CREATE = 15,
};

struct zksim_zk_request {
    int operation;
    int number; /* a create's flags, or the version that a delete or set expects */
    const char *path;
    const void *data;
    size_t size;
    zksim_zk_function *then, *watch;
};

struct zksim_range {
    uintptr_t first;
    size_t size;
};

/* What the shadow of the stack holds around the memory of alloca(). */
#define ZKSIM_GUARD_ALLOCA 0xca

struct zksim_host {
    int version; /* ZKSIM_API */
    int (*self)(void);
    int (*role)(int node);
    int (*count)(int role);
    int (*node)(int role, int index);
    const char *(*name)(int node);
    int (*find)(const char *name);
    bool (*has_mistake)(int mistake);
    void (*send)(int to, int message, const void *data, size_t size);
    void (*send_all)(int role, int message, const void *data, size_t size);
    void (*arm)(int timer, uint64_t milliseconds);
    void (*disarm)(int timer);
    bool (*is_armed)(int timer);
    uint64_t (*now)(void);
    uint64_t (*random)(uint64_t below);
    void (*answer)(uint64_t request, enum zksim_result result, const char *value);
    void (*append)(int file, const void *data, size_t size);
    void (*sync)(int file);
    void (*replace)(int file, const void *data, size_t size);
    const void *(*read)(int file, size_t *size);
    void (*observe_values)(const int64_t *values);
    void (*become)(int state);
    void (*log)(const char *text);

    /* replacements for the C library */
    void *(*allocate)(size_t size); /* zeroed */
    void *(*reallocate)(void *block, size_t size);
    void (*release)(void *block);
    void (*fail)(const char *why, const void *place) __attribute__((noreturn)); /* in the code; NULL: the text has it */

    /* Basic blocks that a call may still run.  Instrumented code counts it down; at 0 the call is considered
     * endless. */
    uint64_t *patience;
    void (*lose_patience)(const void *place) __attribute__((noreturn));

    /* since version 2 */
    int64_t (*setting)(int setting);
    uint64_t (*monotonic)(void);

    /* ZooKeeper */
    void (*zk_open)(zksim_zk_function *session);
    void (*zk_close)(void);
    void (*zk_ask)(const struct zksim_zk_request *request);

    bool (*visit)(int node);

    /* since version 3 */
    bool (*rarely)(const char *name);
    void (*exit)(int status, const void *place) __attribute__((noreturn));
    void (*write)(int stream, const char *text, size_t size); /* 1: the standard output; 2: the standard error */
    void (*abort)(const void *place) __attribute__((noreturn));

    /* the heap (../heap.h) */
    void *(*allocate_at)(size_t size, size_t alignment, const void *place);
    void *(*allocate_zeroed_at)(size_t size, const void *place);
    void *(*reallocate_at)(void *block, size_t size, const void *place);
    void (*release_at)(void *block, const void *place);
    size_t (*size_of)(const void *block);

    /* checks of reads and writes (../access.h, ../sanitizer.h) */
    const struct zksim_range *watched;
    void (*check_access)(uintptr_t address, size_t size, bool writes, const void *place);
    void (*add_variables)(const void *descriptions, size_t count);
    void (*mark_stack)(uintptr_t address, size_t size, int guard);
    void (*forget_stack)(void);

    /* regular expressions (../patterns.h) */
    int (*compile_pattern)(const char *pattern, int flags, size_t *groups);
    int (*match_pattern)(const char *text, size_t count, void *matches, int flags);

    /* streams in memory (../libc.h) */
    size_t (*write_stream)(const void *file, const void *data, size_t size);
};

/* The object defines this, and zksim calls it once after loading. */
__attribute__((visibility("default"))) void zksim_attach(const struct zksim_host *host);

/* Since version 3, the object also defines this.  It runs the constructors, and zksim calls it before each `start`.
 * `offset` lies between the addresses in the object and those in memory. */
__attribute__((visibility("default"))) void zksim_construct(uintptr_t offset);

#endif
