/* live_control.h -- Reads commands from stdin, and from a Unix socket that `zksim ctl` connects to.
 *
 * On the socket, the client sends one line.  The host answers "0" or "2" (the exit status of zksim ctl), a newline
 * and the text of the answer, and then closes.  Only this user can access the socket (mode 0600).  Lines longer than
 * LIVE_COMMAND_OCTETS_MAX bytes are refused.
 */
#ifndef SIM_LIVE_IO_LIVE_CONTROL_H
#define SIM_LIVE_IO_LIVE_CONTROL_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

#define LIVE_COMMAND_OCTETS_MAX 1000U

/* The callbacks that execute commands. */
struct live_host {
    void *self;
    /* Executes one line and appends the answer, which ends with a newline.  Returns false if the answer is an error. */
    bool (*command)(void *self, const char *line, GString *answer);
    /* Returns the answer to `check` in a new string: the verdicts so far.  This can be slow; see live_check.h. */
    char *(*check)(void *self);
};

struct live_control;

/* Listens at once; NULL with an error.  `host` is copied.  `path` NULL: stdin only.  A socket that nobody listens on
 * any more is replaced. */
struct live_control *live_control_new(const struct live_host *host, const char *path, GError **error);

/* Removes the socket. */
void live_control_free(struct live_control *control);

/* Whether the socket is stale, because its listener was killed. */
bool live_control_is_abandoned(const char *path);

/* The directory of the sockets of this user's ensembles, in a new string; made if it is missing. */
char *live_control_directory(GError **error);

#endif
