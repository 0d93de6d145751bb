/* Linked into the program whose lines tests/tools/mutant_builds.py counts, so that the workers of a sweep, too, write down what they reached. */
#include <signal.h>
#include <sys/types.h>

void __gcov_dump(void);
_Noreturn void __real__exit(int status);
int __real_kill(pid_t process, int signal);

_Noreturn void __wrap__exit(int status)
{
    __gcov_dump();
    __real__exit(status);
}

/* A worker that has nothing to do ends by itself when its socket is closed. */
int __wrap_kill(pid_t process, int signal)
{
    return signal == SIGKILL ? 0 : __real_kill(process, signal);
}
