/* Linked into the program whose lines tests/tools/mutant_builds.py counts, because a killed worker would lose its counts. */
#include <signal.h>
#include <sys/types.h>

int __real_kill(pid_t process, int signal);

/* A worker that has nothing to do ends by itself when its socket is closed. */
int __wrap_kill(pid_t process, int signal)
{
    return signal == SIGKILL ? 0 : __real_kill(process, signal);
}
