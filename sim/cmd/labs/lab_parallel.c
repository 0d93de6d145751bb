/* Tries the tests of a lab side by side, each in a process of its own. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "checker/labs/lab.h"
#include "sim/plugin/exec/exec.h"

/* Tests differ in length.  With more of them than processors, a long one does not begin last and then run alone. */
#define TESTS_PER_PROCESSOR 4

struct team {
    const struct lab *lab;
    const struct lab_options *options;
    struct lab_result *results;
    pid_t *processes;     /* by test; 0: it has not begun */
    struct pollfd *pipes; /* by test; a negative file: it is not running */
    guint running;
    bool has_loop;
};

/* The result is followed by those of its texts that are not NULL, each with its zero byte. */
static _Noreturn void try_and_send(const struct team *team, guint index, int file)
{
    struct lab_result result = {.wants_page = true, .has_run = true};
    for (guint i = 0; i < index && !team->options->wants_all_pages; i++) {
        result.wants_page = result.wants_page && (!team->results[i].has_run || team->results[i].passed);
    }
    lab_try(team->lab, g_ptr_array_index(team->lab->tests, index), team->options, &result);
    FILE *out = fdopen(file, "w");
    bool ok = out != NULL && fwrite(&result, sizeof result, 1, out) == 1;
    const char *const texts[] = {result.why, result.page, result.notes};
    for (size_t i = 0; ok && i < G_N_ELEMENTS(texts); i++) {
        ok = texts[i] == NULL || fwrite(texts[i], strlen(texts[i]) + 1, 1, out) == 1;
    }
    exec_stop_all();
    _exit(out != NULL && fclose(out) == 0 && ok ? STATUS_AS_EXPECTED : STATUS_MACHINE);
}

static void begin(struct team *team, guint index)
{
    int ends[2];
    if (pipe(ends) != 0) {
        return;
    }
    fflush(NULL);
    pid_t parent = getpid();
    pid_t process = fork();
    if (process == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != parent) {
            _exit(STATUS_MACHINE);
        }
        try_and_send(team, index, ends[1]);
    }
    close(ends[1]);
    if (process < 0) {
        close(ends[0]);
        return;
    }
    team->processes[index] = process;
    team->pipes[index] = (struct pollfd){.fd = ends[0], .events = POLLIN};
    team->running++;
}

static void unpack(const char *octets, struct lab_result *result)
{
    memcpy(result, octets, sizeof *result);
    const char *next = octets + sizeof *result;
    char **const texts[] = {&result->why, &result->page, &result->notes};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        if (*texts[i] != NULL) {
            *texts[i] = g_strdup(next);
            next += strlen(next) + 1;
        }
    }
}

static void end(struct team *team, guint index)
{
    g_autoptr(GString) octets = g_string_new(NULL);
    char piece[BUFSIZ];
    ssize_t count = 0;
    while ((count = read(team->pipes[index].fd, piece, sizeof piece)) > 0 || (count < 0 && errno == EINTR)) {
        g_string_append_len(octets, piece, MAX(count, 0));
    }
    close(team->pipes[index].fd);
    team->pipes[index].fd = -1;
    team->running--;
    int status = -1;
    while (waitpid(team->processes[index], &status, 0) < 0 && errno == EINTR) {
    }
    if (count == 0 && status == 0 && octets->len >= sizeof(struct lab_result)) {
        unpack(octets->str, &team->results[index]);
        team->has_loop = team->has_loop || team->results[index].has_loop;
    }
}

void lab_try_parallel(const struct lab *lab, const struct lab_options *options, const bool *wanted,
                      struct lab_score *score)
{
    guint count = lab->tests->len;
    guint most = TESTS_PER_PROCESSOR * g_get_num_processors();
    g_autofree pid_t *processes = g_new0(pid_t, count);
    g_autofree struct pollfd *pipes = g_new0(struct pollfd, count);
    struct team team = {
        .lab = lab, .options = options, .results = score->results, .processes = processes, .pipes = pipes};
    for (guint i = 0; i < count; i++) {
        pipes[i].fd = -1;
    }
    for (;;) {
        for (guint i = 0; i < count && team.running < most && !team.has_loop; i++) {
            if (wanted[i] && processes[i] == 0 && lab_awaited(lab, score, g_ptr_array_index(lab->tests, i)) == NULL) {
                begin(&team, i);
            }
        }
        if (team.running == 0) {
            return;
        }
        bool has_polled = poll(pipes, count, -1) > 0;
        for (guint i = 0; i < count; i++) {
            if (pipes[i].fd >= 0 && (!has_polled || pipes[i].revents != 0)) {
                end(&team, i);
            }
        }
    }
}
