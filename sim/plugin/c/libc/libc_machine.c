/* libc_machine.c -- A node's clocks, chance and identity, as Apache's C client asks the C library for them. */
#include <errno.h>
#include <stdlib.h>
#include <sys/time.h>
#include <sys/utsname.h>
#include <time.h>

#include "sim/plugin/c/libc/libc_internal.h"
#include "sim/plugin/calls.h"

#define USER_ID 1000
#define FIRST_PROCESS_ID 100

/* ---- clocks ---- */

static int node_clock_gettime(clockid_t clock, struct timespec *now)
{
    libc_need_heap();
    bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    uint64_t milliseconds = is_wall ? plugin_calls.now() : plugin_calls.monotonic();
    *now = (struct timespec){(time_t)(milliseconds / 1000), (long)(milliseconds % 1000 * NS_PER_MS)};
    return 0;
}

static int node_gettimeofday(struct timeval *now)
{
    struct timespec exact;
    node_clock_gettime(CLOCK_REALTIME, &exact);
    *now = (struct timeval){exact.tv_sec, exact.tv_nsec / 1000};
    return 0;
}

static time_t node_time(time_t *copy)
{
    struct timespec now;
    node_clock_gettime(CLOCK_REALTIME, &now);
    if (copy != NULL) {
        *copy = now.tv_sec;
    }
    return now.tv_sec;
}

/* ---- chance ---- */

static int node_open(const char *path)
{
    if (strcmp(path, "/dev/urandom") != 0) {
        contain_fail("calls open() for a file, which does not work in a node of zksim: use zksim_append(), "
                     "zksim_replace() and zksim_read()",
                     CALLER);
    }
    return LIBC_RANDOM_DESCRIPTOR;
}

static ssize_t node_read(int descriptor, uint8_t *octets, size_t size)
{
    libc_need_heap();
    if (descriptor != LIBC_RANDOM_DESCRIPTOR) {
        contain_fail("calls read(), which does not work in a node of zksim: use zksim_read()", CALLER);
    }
    uint64_t bits = 0;
    for (size_t i = 0; i < size; i++) {
        bits = i % sizeof bits == 0 ? plugin_calls.random(UINT64_MAX) : bits >> 8;
        octets[i] = (uint8_t)bits;
    }
    return (ssize_t)size;
}

/* random() shares the generator of srand48(), whose numbers POSIX fixes. */
static void node_srandom(unsigned seed)
{
    libc_srand48(seed);
}

static long node_random(void)
{
    return nrand48(libc_state.seed);
}

static double node_drand48(void)
{
    return erand48(libc_state.seed);
}

/* ---- identity ---- */

static int node_gethostname(char *name, size_t room)
{
    if (g_strlcpy(name, plugin_calls.name(plugin_calls.self()), room) >= room) {
        errno = ENAMETOOLONG;
        return -1;
    }
    return 0;
}

static int node_uname(struct utsname *system)
{
    *system = (struct utsname){.sysname = "zksim", .release = "simulated", .version = "simulated"};
    return node_gethostname(system->nodename, sizeof system->nodename);
}

static int node_getpid(void)
{
    return FIRST_PROCESS_ID + plugin_calls.self();
}

static uid_t node_getuid(void)
{
    return USER_ID;
}

/* A node has no login, no database of users and no working directory. */
static char *node_no_name(void)
{
    errno = ENOENT;
    return NULL;
}

static int node_getpwuid_r(uid_t user, const void *entry, const char *texts, size_t room, void **found)
{
    (void)user;
    (void)entry;
    (void)texts;
    (void)room;
    *found = NULL;
    return ENOENT;
}

const struct libc_import libc_machine_imports[] = {
    {"clock_gettime", (uintptr_t)node_clock_gettime, false},
    {"gettimeofday", (uintptr_t)node_gettimeofday, false},
    {"time", (uintptr_t)node_time, false},
    {"open open64", (uintptr_t)node_open, false},
    {"read", (uintptr_t)node_read, false},
    {"srandom", (uintptr_t)node_srandom, true},
    {"random", (uintptr_t)node_random, true},
    {"drand48", (uintptr_t)node_drand48, true},
    {"gethostname", (uintptr_t)node_gethostname, false},
    {"uname", (uintptr_t)node_uname, false},
    {"getpid", (uintptr_t)node_getpid, false},
    {"getuid", (uintptr_t)node_getuid, false},
    {"getlogin getcwd", (uintptr_t)node_no_name, false},
    {"getpwuid_r", (uintptr_t)node_getpwuid_r, false},
    {NULL, 0, false},
};
