#include "sim/cmd/shrink/workers.h"

#include <errno.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "protocol/base/ensure.h"

#define STATUS_YES 42

bool workers_fork(struct workers *workers)
{
    pid_t parent = getpid();
    if (workers->pids == NULL) {
        workers->pids = g_new(pid_t, workers->count);
    }
    for (; workers->started < MIN(workers->count, workers->finished + workers->jobs); workers->started++) {
        pid_t pid = fork();
        if (pid < 0) {
            host_machine_failed("cannot start a process");
        }
        if (pid == 0) {
            host_be_worker(parent);
            return true;
        }
        workers->pids[workers->started] = pid;
    }
    return false;
}

void worker_exit(bool yes)
{
    _exit(yes ? STATUS_YES : 0);
}

enum worker_answer workers_wait(struct workers *workers)
{
    return worker_reap(workers->pids[workers->finished++]);
}

enum worker_answer worker_reap(pid_t pid)
{
    int status = 0;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (WIFSIGNALED(status)) {
        return WTERMSIG(status) == SIGXCPU || WTERMSIG(status) == SIGKILL ? WORKER_KILLED : WORKER_DIED;
    }
    if (WEXITSTATUS(status) == STATUS_WORKER_MACHINE) {
        host_machine_failed(ENSURE_MEMORY);
    }
    return WEXITSTATUS(status) == STATUS_YES ? WORKER_YES : WEXITSTATUS(status) == 0 ? WORKER_NO : WORKER_DIED;
}

void workers_end(struct workers *workers)
{
    while (workers->finished < workers->started) {
        kill(workers->pids[workers->finished], SIGKILL);
        workers_wait(workers);
    }
    g_free(workers->pids);
}
