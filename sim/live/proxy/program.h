/* program.h -- The program that the proxy runs for.  The proxy starts and ends with it.
 *
 * In its environment, ZKSIM_HOSTS is the connect string for its clients, and ZKSIM_SOCKET is the control socket.  It
 * gets no stdin, because the proxy reads that.
 */
#ifndef SIM_LIVE_PROXY_PROGRAM_H
#define SIM_LIVE_PROXY_PROGRAM_H

#include <glib.h>
#include <stdbool.h>

struct program;

/* NULL with an error.  `ended` is called from the main loop once it ended. */
struct program *program_start(char **words, const char *hosts, const char *control, void (*ended)(void *self),
                              void *self, GError **error);

/* Terminates the program if it still runs, and frees it.  Appends any failure to the comma-separated list `unmet`. */
void program_end(struct program *program, GString *unmet);

#endif
