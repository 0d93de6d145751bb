#include "sim/cmd/shrink/lasting.h"

#include <errno.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

struct worker {
    pid_t pid; /* 0: it does not run */
    int socket;
    bool is_busy;
};

struct lasting {
    lasting_function *answer;
    size_t jobs;
    struct worker workers[];
};

struct reply {
    uint64_t is_yes, number;
};

/* Returns false when the other side has ended. */
static bool receive(int socket, void *data, size_t size)
{
    for (size_t done = 0; done < size;) {
        ssize_t got = recv(socket, (char *)data + done, size - done, 0);
        if (got == 0 || (got < 0 && errno != EINTR)) {
            return false;
        }
        done += got > 0 ? (size_t)got : 0;
    }
    return true;
}

/* The next receive() tells if the other side has ended. */
static void transmit(int socket, const void *data, size_t size)
{
    for (size_t done = 0; done < size;) {
        ssize_t sent = send(socket, (const char *)data + done, size - done, MSG_NOSIGNAL);
        if (sent < 0 && errno != EINTR) {
            return;
        }
        done += sent > 0 ? (size_t)sent : 0;
    }
}

static _Noreturn void serve(lasting_function *answer, int socket)
{
    size_t size;
    while (receive(socket, &size, sizeof size)) {
        g_autofree void *question = g_malloc0(size + 1);
        struct reply reply = {0};
        reply.is_yes = receive(socket, question, size) && answer(question, &reply.number);
        transmit(socket, &reply, sizeof reply);
    }
    worker_exit(false);
}

static void start(struct worker *worker, lasting_function *answer)
{
    int ends[2];
    pid_t parent = getpid();
    pid_t pid = socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0 ? fork() : -1;
    if (pid < 0) {
        host_machine_failed("cannot start a process");
    }
    if (pid == 0) {
        host_be_worker(parent);
        close(ends[0]);
        serve(answer, ends[1]);
    }
    close(ends[1]);
    *worker = (struct worker){.pid = pid, .socket = ends[0]};
}

static enum worker_answer reap(struct worker *worker)
{
    pid_t pid = worker->pid;
    close(worker->socket);
    *worker = (struct worker){0};
    return worker_reap(pid);
}

struct lasting *lasting_new(size_t jobs, lasting_function *answer)
{
    struct lasting *lasting = g_malloc0(sizeof *lasting + jobs * sizeof lasting->workers[0]);
    lasting->answer = answer;
    lasting->jobs = jobs;
    return lasting;
}

void lasting_free(struct lasting *lasting)
{
    for (size_t i = 0; i < lasting->jobs; i++) {
        if (lasting->workers[i].pid != 0) {
            kill(lasting->workers[i].pid, SIGKILL);
            reap(&lasting->workers[i]);
        }
    }
    g_free(lasting);
}

void lasting_ask(struct lasting *lasting, size_t worker, const void *question, size_t size)
{
    struct worker *asked = &lasting->workers[worker];
    if (asked->is_busy) {
        lasting_wait(lasting, worker, &(uint64_t){0});
    }
    if (asked->pid == 0) {
        start(asked, lasting->answer);
    }
    asked->is_busy = true;
    transmit(asked->socket, &size, sizeof size);
    transmit(asked->socket, question, size);
}

enum worker_answer lasting_wait(struct lasting *lasting, size_t worker, uint64_t *number)
{
    struct worker *asked = &lasting->workers[worker];
    struct reply reply;
    asked->is_busy = false;
    if (!receive(asked->socket, &reply, sizeof reply)) {
        *number = 0;
        return reap(asked);
    }
    *number = reply.number;
    return reply.is_yes != 0 ? WORKER_YES : WORKER_NO;
}
