#include "sim/cmd/guard/jobs.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/cmd/cli/command.h"
#include "sim/host/budget.h"
#include "sim/host/interrupt.h"

#define POLL_US 2000
#define WATCH_US 200000
#define IDLE_FACTOR 40 /* A job that uses no processor is ended after so many times its limit. */

/* A sweep takes SIGKILL for a failure of the machine, and then does not name the run in its results. */
#define SIGNAL_OF_EXCESS SIGXCPU

/* ---- starting ---- */

static void prepare_child(gpointer unused)
{
    (void)unused;
    setpgid(0, 0);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    signal(SIGNAL_OF_EXCESS, SIG_DFL);
    setrlimit(RLIMIT_CORE, &(struct rlimit){0});
}

static bool open_nameless(int *file, GError **error)
{
    g_autofree char *path = NULL;
    *file = g_file_open_tmp("zksim-XXXXXX", &path, error);
    return *file >= 0 && unlink(path) == 0;
}

struct job *job_start(char **arguments, char **environment, const struct job_limits *limits, GError **error)
{
    struct job *job = g_new(struct job, 1);
    int64_t now_us = g_get_monotonic_time();
    *job = (struct job){.limits = *limits, .files = {-1, -1}, .started_us = now_us, .watched_us = now_us};
    signal(SIGCHLD, SIG_DFL); /* If the caller ignores it, no status can be collected. */
    if (!open_nameless(&job->files[0], error) || !open_nameless(&job->files[1], error) ||
        !g_spawn_async_with_fds(NULL, arguments, environment,
                                G_SPAWN_DO_NOT_REAP_CHILD | G_SPAWN_SEARCH_PATH | G_SPAWN_STDIN_FROM_DEV_NULL,
                                prepare_child, NULL, &job->pid, -1, job->files[0], job->files[1], error)) {
        job->pid = 0;
        job_free(job);
        return NULL;
    }
    return job;
}

/* ---- limits ---- */

static enum job_excess excess_of(const struct job *job, const char *process)
{
    g_autofree char *path = g_strdup_printf("/proc/%s/stat", process);
    g_autofree char *text = NULL;
    const char *name_end = g_file_get_contents(path, &text, NULL, NULL) ? strrchr(text, ')') : NULL;
    long group, user_ticks, system_ticks, pages;
    /* proc(5) numbers these fields 5, 14, 15 and 24. */
    if (name_end == NULL ||
        sscanf(name_end, ") %*s %*s %ld %*s %*s %*s %*s %*s %*s %*s %*s %ld %ld %*s %*s %*s %*s %*s %*s %*s %*s %ld",
               &group, &user_ticks, &system_ticks, &pages) != 4 ||
        group != job->pid) {
        return JOB_WITHIN_LIMITS;
    }
    if (pages * sysconf(_SC_PAGESIZE) > job->limits.memory_octets) {
        return JOB_TOO_LARGE;
    }
    int64_t tick_ns = (int64_t)NS_PER_SECOND / sysconf(_SC_CLK_TCK);
    return (user_ticks + system_ticks) * tick_ns > job->limits.cpu_ns ? JOB_TOO_LONG : JOB_WITHIN_LIMITS;
}

/* RLIMIT_AS cannot do this, because the simulator and the sanitizers reserve far more addresses than they use. */
static void enforce_limits(struct job *job)
{
    int64_t now_us = g_get_monotonic_time();
    if (now_us - job->watched_us < WATCH_US) {
        return;
    }
    job->watched_us = now_us;
    g_autoptr(GDir) processes = g_dir_open("/proc", 0, NULL);
    for (const char *name; processes != NULL && (name = g_dir_read_name(processes)) != NULL;) {
        enum job_excess excess = g_ascii_isdigit(*name) ? excess_of(job, name) : JOB_WITHIN_LIMITS;
        if (excess != JOB_WITHIN_LIMITS) {
            kill((pid_t)g_ascii_strtoll(name, NULL, 10), job->excess == JOB_WITHIN_LIMITS ? SIGNAL_OF_EXCESS : SIGKILL);
            job->excess = excess;
        }
    }
    if ((now_us - job->started_us) / IDLE_FACTOR > MAX(job->limits.cpu_ns / 1000, G_USEC_PER_SEC)) {
        kill(-job->pid, SIGKILL);
        job->excess = JOB_TOO_LONG;
    }
}

/* ---- ending ---- */

static char *read_whole(int file)
{
    GString *text = g_string_new(NULL);
    char block[8192];
    for (ssize_t got; (got = pread(file, block, sizeof block, (off_t)text->len)) > 0;) {
        g_string_append_len(text, block, got);
    }
    return g_string_free(text, FALSE);
}

static bool has_ended(struct job *job)
{
    int status;
    struct rusage used;
    if (wait4(job->pid, &status, WNOHANG, &used) != job->pid) {
        return false;
    }
    job->pid = 0;
    job->status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    job->output = read_whole(job->files[0]);
    job->complaints = read_whole(job->files[1]);
    job->cpu_seconds = budget_cpu_seconds(&used);
    return true;
}

struct job *jobs_wait(GPtrArray *jobs)
{
    while (interrupt_came() == 0) {
        for (guint i = 0; i < jobs->len; i++) {
            if (has_ended(jobs->pdata[i])) {
                return g_ptr_array_steal_index(jobs, i);
            }
            enforce_limits(jobs->pdata[i]);
        }
        g_usleep(POLL_US);
    }
    return NULL;
}

struct job *job_run(char **arguments, char **environment, const struct job_limits *limits, GError **error)
{
    struct job *job = job_start(arguments, environment, limits, error);
    if (job == NULL) {
        return NULL;
    }
    g_autoptr(GPtrArray) jobs = g_ptr_array_new();
    g_ptr_array_add(jobs, job);
    if (jobs_wait(jobs) == NULL) {
        job_free(job);
        return NULL;
    }
    return job;
}

char *job_complaint(const struct job *job)
{
    static const char name[] = "zksim: ";
    const char *said = strstr(job->complaints, "zksim: internal error: ");
    said = said != NULL ? said : job->complaints;
    said += g_str_has_prefix(said, name) ? strlen(name) : 0;
    return g_strndup(said, strcspn(said, "\n"));
}

void job_free(struct job *job)
{
    if (job == NULL) {
        return;
    }
    if (job->pid != 0) {
        kill(-job->pid, SIGKILL);
        while (waitpid(job->pid, NULL, 0) < 0 && errno == EINTR) {
        }
    }
    for (size_t i = 0; i < ARRAY_LENGTH(job->files); i++) {
        if (job->files[i] >= 0) {
            close(job->files[i]);
        }
    }
    g_free(job->output);
    g_free(job->complaints);
    g_free(job);
}
