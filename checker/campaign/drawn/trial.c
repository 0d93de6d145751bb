#include "checker/campaign/drawn/trial.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "checker/explore/search/counterexample.h"
#include "protocol/base/ensure.h"
#include "sim/cmd/explore/explore.h"

#define MEMORY_OCTETS (UINT64_C(512) << 20)
#define STEP_SECONDS 1    /* of CPU time; a step of a node takes microseconds */
#define REPLAY_SECONDS 30 /* a replay may simulate minutes, and the watchdog cannot count its steps */
#define STATUS_ENDLESS 5
#define INTERNAL_ERROR "zksim: internal error: "

void *trial_shared_memory(size_t octets)
{
    void *memory = mmap(NULL, octets, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) {
        host_machine_failed(ENSURE_MEMORY);
    }
    return memory;
}

/* ---- in the child ------------------------------------------------------------------------------------------------ */

static struct sites *volatile watched_sites; /* NULL until the search begins */
static volatile uint64_t steps_before;

/* Ends the process if no node has finished a step since the last alarm. */
static void look_for_progress(int signal)
{
    struct sites_counts counts = {0};
    (void)signal;
    if (watched_sites != NULL) {
        sites_counts(watched_sites, &counts);
    }
    if (counts.run + counts.remembered == steps_before) {
        _exit(STATUS_ENDLESS);
    }
    steps_before = counts.run + counts.remembered;
}

/* The alarm counts CPU time, so a busy machine does not set it off. */
static void set_watchdog(time_t seconds)
{
    steps_before = UINT64_MAX;
    struct sigaction action = {.sa_handler = look_for_progress, .sa_flags = SA_RESTART};
    sigaction(SIGVTALRM, &action, NULL);
    setitimer(ITIMER_VIRTUAL, &(struct itimerval){{seconds, 0}, {0, 100000}}, NULL);
}

static void judge(struct explorer *explorer, struct trial *trial)
{
    struct sites_counts counts;
    sites_counts(watched_sites, &counts);
    trial->node_steps = counts.steps;
    trial->states = search_states(explorer->search);
    trial->end = explorer->end == SEARCH_COMPLETE ? TRIAL_COMPLETE : TRIAL_INCOMPLETE;
    set_watchdog(REPLAY_SECONDS);
    const struct counterexamples *found = counterexamples_new(explorer);
    /* A recovery that is long in all, but in no single wait, is only unknown. */
    uint64_t excused = explorer->plan.fair == 0 ? 0 : UINT64_C(1) << GUARANTEE_AVAILABLE_AFTER_HEAL;
    if (found != NULL && (found->confirmed | (found->refuted & ~excused)) != 0) {
        trial->end = found->confirmed != 0 ? TRIAL_VIOLATION : TRIAL_UNCONFIRMED;
        trial->guarantees = found->confirmed != 0 ? found->confirmed : found->refuted;
        g_strlcpy(trial->explanation, found->explanations[__builtin_ctzll(trial->guarantees)],
                  sizeof trial->explanation);
    }
}

/* The process ends without freeing anything, because that would only take time. */
static _Noreturn void explore(const struct outline *outline, const struct trial_options *options, struct trial *trial)
{
    GError *error = NULL;
    const char *text = outline_text(outline, options->run);
    char *name = g_strdup_printf("the scenario of seed %" G_GUINT64_FORMAT, outline->seed);
    struct explorer *explorer = NULL;
    const struct scenario *scenario = scenario_parse(name, text, strlen(text), 1, run_vocabulary(), &error);
    setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    set_watchdog(STEP_SECONDS);
    if (scenario != NULL) {
        struct explore_plan plan = scenario->explore;
        plan.states = options->states;
        plan.memory_octets = MEMORY_OCTETS;
        struct search_options search = explore_plain_search(scenario);
        explorer = explorer_new(scenario, &(struct simulation_options){.seed = 1, .version = program_version}, &plan,
                                &search, &error);
    }
    if (explorer != NULL) {
        watched_sites = space_sites(explorer->space);
        explorer_run(explorer);
        judge(explorer, trial);
    } else if (status_of_error(error) == STATUS_MACHINE) {
        host_machine_failed(error->message);
    } else {
        trial->end = TRIAL_REFUSED;
        g_strlcpy(trial->explanation, error->message, sizeof trial->explanation);
    }
    _exit(STATUS_AS_EXPECTED);
}

/* ---- in the parent ----------------------------------------------------------------------------------------------- */

/* Reads to the end, and keeps what fits. */
static void read_complaint(int file, char *text, size_t room)
{
    char piece[4096];
    for (ssize_t got; (got = read(file, piece, sizeof piece - 1)) != 0 && (got > 0 || errno == EINTR);) {
        piece[MAX(got, 0)] = '\0';
        g_strlcat(text, piece, room);
    }
}

static struct trial crash_of(int status, char *complaint)
{
    struct trial trial = {.end = TRIAL_CRASH};
    complaint += strspn(complaint, "=\n"); /* a sanitizer begins with a rule */
    complaint += g_str_has_prefix(complaint, INTERNAL_ERROR) ? strlen(INTERNAL_ERROR) : 0;
    char *advice = strstr(complaint, ". This is a bug in zksim");
    *(advice != NULL ? advice : complaint + strcspn(complaint, "\n")) = '\0';
    if (*complaint != '\0') {
        g_strlcpy(trial.explanation, complaint, sizeof trial.explanation);
    } else if (WIFSIGNALED(status)) {
        g_snprintf(trial.explanation, sizeof trial.explanation, "the search ended with signal %d (%s)",
                   WTERMSIG(status), g_strsignal(WTERMSIG(status)));
    } else {
        g_snprintf(trial.explanation, sizeof trial.explanation, "the search ended with status %d", WEXITSTATUS(status));
    }
    return trial;
}

struct trial trial_run(const struct outline *outline, const struct trial_options *options)
{
    int complaints[2], status = 0;
    struct trial *shared = trial_shared_memory(sizeof *shared);
    pid_t parent = getpid(), child = pipe(complaints) == 0 ? fork() : -1;
    if (child < 0) {
        host_machine_failed("cannot start a process");
    }
    if (child == 0) {
        host_be_worker(parent);
        dup2(complaints[1], STDERR_FILENO);
        explore(outline, options, shared);
    }
    char complaint[sizeof shared->explanation] = "";
    close(complaints[1]);
    read_complaint(complaints[0], complaint, sizeof complaint);
    close(complaints[0]);
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    struct trial trial = *shared;
    munmap(shared, sizeof *shared);
    if (WIFSIGNALED(status) ? WTERMSIG(status) == SIGKILL : WEXITSTATUS(status) == STATUS_WORKER_MACHINE) {
        host_machine_failed("a search ran out of memory, or was killed");
    }
    if (WIFEXITED(status) && WEXITSTATUS(status) == STATUS_ENDLESS) {
        return (struct trial){.end = TRIAL_ENDLESS, .explanation = "a step of a node did not end"};
    }
    return status == 0 ? trial : crash_of(status, complaint);
}
