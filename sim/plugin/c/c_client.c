#include "sim/plugin/c/c_client.h"

#include <dlfcn.h>
#include <poll.h>
#include <sys/time.h>

#include "protocol/wire/op.h"
#include "sim/plugin/c/inside/handles.h"
#include "sim/plugin/c/libc/imports.h"
#include "sim/plugin/c/libc/libc.h"
#include "sim/plugin/calls.h"

#define TIMER_NAME "zookeeper"

enum { ZOOKEEPER_WRITE = 1, ZOOKEEPER_READ = 2 }; /* as in the library */

static void add_name(struct program_names *names, const char *name)
{
    names->items = g_renew(char *, names->items, names->count + 2);
    names->fields = g_renew(char *, names->fields, names->count + 2);
    names->items[names->count] = g_strdup(name);
    names->fields[names->count++] = g_strdup("");
    names->items[names->count] = names->fields[names->count] = NULL;
}

const char *c_client_attach(struct plugin_program *program, void *object)
{
    program->handles = dlsym(object, "zksim_handles");
    if (program->handles == NULL) {
        return NULL;
    }
    if (plugin_remote != NULL) { /* a transcript has no streams */
        return "a lab cannot use Apache's C client; use the functions zksim_zk_...()";
    }
    if (program->timers.count == PROGRAM_NAMES_MAX || program_find(&program->timers, TIMER_NAME) >= 0) {
        return "Apache's C client needs the timer '" TIMER_NAME "'; have at most 63 timers, and none of that name";
    }
    add_name(&program->timers, TIMER_NAME);
    program->stream = libc_socket_event;
    return NULL;
}

const char *c_client_explain_undefined(const char *symbol)
{
    if (imports_is_listed("*zookeeper_init_ssl *zookeeper_init_sasl zoo_sasl_*", symbol)) {
        return "TLS and SASL are not simulated; call zookeeper_init(), or run the program against 'zksim serve'";
    }
    if (imports_is_listed("zoo_create* zoo_delete zoo_*exists zoo_*get zoo_*get_children* zoo_set zoo_set2 zoo_?et_acl "
                          "zoo_multi zoo_*config zoo_remove_*watches",
                          symbol)) {
        return "a node runs Apache's C client with ZKSIM_LIBRARY(\"zookeeper_st\"), which has no blocking calls; use "
               "those like zoo_aget(), or run the program against 'zksim serve'";
    }
    return NULL;
}

static int own_timer(const struct plugin_program *program)
{
    return (int)program->timers.count - 1;
}

bool c_client_owns_timer(const struct plugin_program *program, int timer)
{
    return program->handles != NULL && timer == own_timer(program);
}

static int ready_events(const struct zksim_handle *entry)
{
    int ready = libc_socket_readiness(entry->descriptor);
    return entry->events &
           (((ready & POLLIN) != 0 ? ZOOKEEPER_READ : 0) | ((ready & POLLOUT) != 0 ? ZOOKEEPER_WRITE : 0));
}

/* Returns whether the handle waits, and then lowers `wait_ms` to its timeout.  Otherwise callbacks may have run, and
 * may have closed or opened any handle. */
static bool take_turn(const struct zksim_handles *handles, struct zksim_handle *entry, uint64_t *wait_ms)
{
    int events = ready_events(entry);
    entry->events = 0;
    if (events != 0) {
        handles->process(entry->handle, events);
        return false;
    }
    struct timeval timeout = {0};
    int descriptor = -1;
    int result = handles->interest(entry->handle, &descriptor, &events, &timeout);
    if (result != ZOK) { /* after any other error, such as an expiry, the handle is of no more use */
        return result != ZOPERATIONTIMEOUT && result != ZCONNECTIONLOSS;
    }
    entry->descriptor = descriptor;
    entry->events = events;
    *wait_ms = MIN(*wait_ms, (uint64_t)(timeout.tv_sec * 1000 + timeout.tv_usec / 1000));
    return ready_events(entry) == 0;
}

void c_client_run(const struct plugin_program *program)
{
    struct zksim_handles *handles = program->handles;
    uint64_t wait_ms = 0; /* after a pause, the library runs only when its sockets hold all that has arrived */
    for (bool all_wait = plugin_calls_input()->is_backlog; !all_wait;) {
        all_wait = true;
        wait_ms = UINT64_MAX;
        for (size_t i = 0; i < HANDLES_MAX; i++) {
            all_wait &= handles->open[i].handle == NULL || take_turn(handles, &handles->open[i], &wait_ms);
        }
    }
    if (wait_ms == UINT64_MAX) {
        plugin_calls.disarm(own_timer(program));
    } else {
        plugin_calls.arm(own_timer(program), MAX(wait_ms, 1));
    }
}
