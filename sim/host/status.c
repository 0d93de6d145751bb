#include "sim/host/status.h"

#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>

G_DEFINE_QUARK(zksim - usage - error, usage_error)

static bool is_worker;

void host_be_worker(pid_t parent)
{
    is_worker = true;
    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    signal(SIGHUP, SIG_IGN);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) {
        _exit(STATUS_MACHINE);
    }
}

void host_machine_failed(const char *what)
{
    if (is_worker) {
        _exit(STATUS_WORKER_MACHINE);
    }
    fprintf(stderr, "zksim: %s\n", what);
    _exit(STATUS_MACHINE);
}
