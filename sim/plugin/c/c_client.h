/* c_client.h -- Runs Apache's single-threaded C client, libzookeeper_st.a, in a node.
 *
 * The library leaves the event loop to its user.  Here zksim is that loop: it calls zookeeper_process() and
 * zookeeper_interest() for each open handle at the end of each step, and adds a timer for their timeouts to the program.
 *
 * Such a program is linked with a variant of the runtime, which lists the handles (inside/handles.h) and does not
 * refuse sockets, clocks and chance.  libc_sockets.c and libc_machine.c simulate those.
 */
#ifndef SIM_PLUGIN_C_C_CLIENT_H
#define SIM_PLUGIN_C_C_CLIENT_H

#include "sim/plugin/program.h"

#define C_CLIENT_ARCHIVE "libzookeeper_st.a"
/* Nothing defines the wrappers of the last two, so a program that uses TLS or SASL does not load. */
#define C_CLIENT_LINK_OPTION                                                                                           \
    "-Wl,--wrap=zookeeper_init,--wrap=zookeeper_init2,--wrap=zookeeper_close,--wrap=zookeeper_init_ssl,"               \
    "--wrap=zookeeper_init_sasl"

/* Gives the program its streams and the timer, if the loaded object has the library.  Returns NULL, or why it cannot. */
const char *c_client_attach(struct plugin_program *program, void *object);

/* Returns why an undefined symbol of the library cannot be had, or NULL for any other symbol. */
const char *c_client_explain_undefined(const char *symbol);

bool c_client_owns_timer(const struct plugin_program *program, int timer);

/* Runs the event loop of the current step's node until every handle waits. */
void c_client_run(const struct plugin_program *program);

#endif
