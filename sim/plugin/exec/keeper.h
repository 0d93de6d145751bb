/* keeper.h -- Starts a command so that none of its processes outlives zksim.
 *
 *   zksim --> keeper --> the command --> its children
 *
 * The keeper is a copy of zksim in a session of its own, so a signal to zksim's process group does not reach it.  It
 * adopts the command's orphans.  It kills all its descendants when the command ends, when zksim ends in any way, and
 * when it is told to.
 */
#ifndef SIM_PLUGIN_EXEC_KEEPER_H
#define SIM_PLUGIN_EXEC_KEEPER_H

#include <stdbool.h>
#include <sys/types.h>

#define KEEPER_SIGNALLED 128 /* plus the signal, as the status of a command that one has ended */
#define KEEPER_KILLED 137    /* by a SIGKILL that zksim did not send; a shell passes it on from its child */

struct exec_command {
    char **words;
    char **environment;
    char *folder;                   /* where it starts */
    void (*prepare)(void *context); /* runs just before exec; may be NULL */
    void *context;
    bool shares_cpu; /* see exec_child_begin() */
};

/* `files` become the command's standard input, output and error.  Returns the keeper, or -1 with errno. */
pid_t keeper_start(const struct exec_command *command, const int files[3]);

/* Whether the keeper itself was killed.  The command's children may then live on, with nobody to watch them. */
bool keeper_was_killed(pid_t keeper);

/* Sends SIGXCPU to the command. */
void keeper_interrupt(pid_t keeper);

/* Gives the command `grace_ms` to end by itself, and waits until no process is left.  Returns its exit status,
 * which names SIGTERM if it had to be stopped. */
int keeper_stop(pid_t keeper, int grace_ms);

#endif
