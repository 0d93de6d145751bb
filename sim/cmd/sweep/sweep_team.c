#include "sim/cmd/sweep/sweep_team.h"
#include "sim/plugin/exec/exec.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define PATIENCE_MS 200

struct sweeper {
    pid_t pid;  /* 0: there is none */
    int socket; /* tasks go out, answers come in: struct sweep_result and its texts */
    bool is_busy;
    struct sweep_task task;
};

struct sweep_team {
    const struct sweep_job *job;
    unsigned count, next; /* next: whose answer is looked for first, so that nobody waits for ever */
    struct sweeper sweepers[SWEEP_WORKERS_MAX];
};

/* ---- through sockets --------------------------------------------------------------------------------------------------- */

/* Not by write(): a signal would end this process too when the other one is gone. */
static bool send_all(int file, const void *octets, size_t length)
{
    const char *at = octets;
    while (length > 0) {
        ssize_t written = send(file, at, length, MSG_NOSIGNAL);
        if (written < 0 && errno == EINTR) {
            continue;
        }
        if (written <= 0) {
            return false;
        }
        at += written;
        length -= (size_t)written;
    }
    return true;
}

static bool read_all(int file, void *octets, size_t length)
{
    char *at = octets;
    while (length > 0) {
        ssize_t got = read(file, at, length);
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got <= 0) {
            return false;
        }
        at += got;
        length -= (size_t)got;
    }
    return true;
}

static bool send_answer(int file, struct sweep_answer *answer)
{
    for (size_t i = 0; i < SWEEP_TEXT_COUNT; i++) {
        answer->result.lengths[i] = answer->texts[i]->len;
    }
    bool ok = send_all(file, &answer->result, sizeof answer->result);
    for (size_t i = 0; i < SWEEP_TEXT_COUNT; i++) {
        ok = ok && send_all(file, answer->texts[i]->str, answer->texts[i]->len);
    }
    return ok;
}

/* NULL if the other end is gone. */
static struct sweep_answer *receive_answer(int file)
{
    struct sweep_answer *answer = sweep_answer_new();
    bool ok = read_all(file, &answer->result, sizeof answer->result);
    for (size_t i = 0; i < SWEEP_TEXT_COUNT && ok; i++) {
        g_string_set_size(answer->texts[i], answer->result.lengths[i]);
        ok = read_all(file, answer->texts[i]->str, answer->texts[i]->len);
    }
    if (!ok) {
        sweep_answer_free(answer);
        return NULL;
    }
    return answer;
}

/* ---- processes --------------------------------------------------------------------------------------------------------- */

static G_GNUC_NORETURN void work(const struct sweep_job *job, int parent)
{
    struct sweep_worker *worker = sweep_worker_new(job);
    struct sweep_task task;
    bool ok = true;
    while (ok && read_all(parent, &task, sizeof task)) {
        struct sweep_answer *answer = sweep_answer_new();
        sweep_worker_run(worker, &task, answer);
        ok = send_answer(parent, answer);
        sweep_answer_free(answer);
    }
    exec_stop_all();
    _exit(0);
}

static bool start_sweeper(struct sweep_team *team, struct sweeper *sweeper)
{
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) {
        return false;
    }
    fflush(NULL);
    pid_t parent = getpid();
    pid_t pid = fork();
    if (pid == 0) {
        host_be_worker(parent);
        for (unsigned i = 0; i < team->count; i++) {
            if (team->sweepers[i].pid > 0) {
                close(team->sweepers[i].socket); /* would never end if another child held it open */
            }
        }
        close(ends[0]);
        work(team->job, ends[1]);
    }
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return false;
    }
    *sweeper = (struct sweeper){.pid = pid, .socket = ends[0]};
    return true;
}

/* Its wait status. */
static int end_sweeper(struct sweeper *sweeper)
{
    int status = 0;
    close(sweeper->socket);
    while (waitpid(sweeper->pid, &status, 0) < 0 && errno == EINTR) {
    }
    sweeper->pid = 0;
    sweeper->is_busy = false;
    return status;
}

struct sweep_team *sweep_team_start(const struct sweep_job *job, unsigned count, GError **error)
{
    struct sweep_team *team = g_new0(struct sweep_team, 1);
    team->job = job;
    team->count = count;
    for (unsigned i = 0; i < count; i++) {
        if (!start_sweeper(team, &team->sweepers[i])) {
            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_AGAIN, "cannot start a process: %s", g_strerror(errno));
            sweep_team_end(team);
            return NULL;
        }
    }
    return team;
}

void sweep_team_end(struct sweep_team *team)
{
    for (unsigned i = 0; i < team->count; i++) {
        if (team->sweepers[i].pid > 0) {
            shutdown(team->sweepers[i].socket, SHUT_RDWR); /* an idle one then ends its own processes */
            if (team->sweepers[i].is_busy) {
                kill(team->sweepers[i].pid, SIGKILL);
            }
            end_sweeper(&team->sweepers[i]);
        }
    }
    g_free(team);
}

/* ---- tasks and answers ------------------------------------------------------------------------------------------------- */

bool sweep_team_give(struct sweep_team *team, const struct sweep_task *task)
{
    for (unsigned i = 0; i < team->count; i++) {
        struct sweeper *sweeper = &team->sweepers[i];
        if (sweeper->pid > 0 && !sweeper->is_busy) {
            sweeper->task = *task;
            sweeper->is_busy = true;
            send_all(sweeper->socket, task, sizeof *task); /* that it is gone shows when its answer is read */
            return true;
        }
    }
    return false;
}

static struct sweep_answer *take_answer(struct sweep_team *team, struct sweeper *sweeper)
{
    struct sweep_answer *answer = receive_answer(sweeper->socket);
    if (answer == NULL) {
        answer = sweep_answer_of_death(team->job, &sweeper->task, end_sweeper(sweeper));
        if (answer->result.outcome != SWEEP_MACHINE && !start_sweeper(team, sweeper)) {
            answer->result.outcome = SWEEP_MACHINE;
            g_snprintf(answer->result.signature, sizeof answer->result.signature,
                       "its process died, and zksim cannot start another: %s", g_strerror(errno));
        }
    }
    sweeper->is_busy = false;
    return answer;
}

struct sweep_answer *sweep_team_wait(struct sweep_team *team)
{
    struct pollfd files[SWEEP_WORKERS_MAX];
    for (unsigned i = 0; i < team->count; i++) {
        const struct sweeper *sweeper = &team->sweepers[i];
        files[i] = (struct pollfd){.fd = sweeper->is_busy ? sweeper->socket : -1, .events = POLLIN};
    }
    if (poll(files, team->count, PATIENCE_MS) <= 0) {
        return NULL;
    }
    for (unsigned i = 0; i < team->count; i++) {
        unsigned turn = (team->next + i) % team->count;
        if (files[turn].revents != 0) {
            team->next = turn + 1;
            return take_answer(team, &team->sweepers[turn]);
        }
    }
    return NULL;
}
