/* program.h -- A program for which the proxy runs: with it the proxy begins and ends.
 *
 * Environment:  ZKSIM_HOSTS is what its clients should connect to, ZKSIM_SOCKET the control socket.  It reads nothing from stdin, which is the proxy's.
 */
#ifndef SIM_LIVE_PROXY_PROGRAM_H
#define SIM_LIVE_PROXY_PROGRAM_H

#include <glib.h>
#include <stdbool.h>

struct program;

/* NULL with an error.  `ended` is called from the main loop once it ended. */
struct program *program_start(char **words, const char *hosts, const char *control, void (*ended)(void *self),
                              void *self, GError **error);

/* Ends it if it still runs, and frees it.  Adds to `unmet`, with a comma before it if there is something, how it failed. */
void program_end(struct program *program, GString *unmet);

#endif
