#include "checker/shrink/reruns/attempt.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "checker/passes/check_all.h"
#include "checker/shrink/signature.h"
#include "protocol/base/ensure.h"
#include "sim/cmd/shrink/lasting.h"

bool attempt_run(const char *text, uint64_t seed, const struct run_options *options, struct record *record,
                 GError **error)
{
    struct scenario *scenario = scenario_parse("shrunk", text, strlen(text), seed, run_vocabulary(), error);
    if (scenario == NULL) {
        return false;
    }
    struct simulation_options simulation = {.seed = seed, .level = RECORD_OPS, .version = program_version};
    if (options != NULL) {
        simulation.flaws = options->flaws;
        simulation.settings = &options->settings;
        if (options->without_flaws) {
            scenario_remove_flaws(scenario);
        }
    }
    bool ok = simulation_run(scenario, &simulation, record, error);
    if (ok) {
        check_all(record);
    }
    scenario_free(scenario);
    return ok;
}

/* In a child. */
static bool breaks(const struct attempt *attempt, const char *text, uint64_t seed, struct record *record)
{
    int nowhere = open("/dev/null", O_WRONLY);
    dup2(nowhere, STDERR_FILENO);
    if (nowhere > STDERR_FILENO) {
        close(nowhere);
    }
    g_autoptr(GError) error = NULL;
    bool ran = attempt_run(text, seed, attempt->options, record, &error);
    if (!ran && status_of_error(error) == STATUS_MACHINE) {
        host_machine_failed(error->message);
    }
    return ran && has_signature(record, attempt->signature);
}

static bool is_late(const struct attempt *attempt)
{
    return attempt->until_us != 0 && g_get_monotonic_time() > attempt->until_us;
}

/* ---- in processes that last ---- */

struct question {
    uint64_t seed;
    bool has_options;
    struct run_options options; /* attempt_run() follows none of its pointers */
    char texts[];               /* the signature and the scenario */
};

static bool answer_question(const void *octets, uint64_t *events)
{
    const struct question *question = octets;
    const struct attempt attempt = {.signature = question->texts,
                                    .options = question->has_options ? &question->options : NULL};
    struct rlimit limit;
    getrlimit(RLIMIT_CPU, &limit);
    limit.rlim_cur = MIN((rlim_t)(clock() / CLOCKS_PER_SEC) + 1 + ATTEMPT_SECONDS_MAX, limit.rlim_max);
    setrlimit(RLIMIT_CPU, &limit);
    struct record *record = record_new();
    bool is_same = breaks(&attempt, strchr(question->texts, '\0') + 1, question->seed, record);
    *events = record->run.events * ATTEMPT_EXTERNAL_WEIGHT;
    record_free(record);
    return is_same;
}

static void ask(const struct attempt *attempt, size_t worker, const char *text, uint64_t seed)
{
    size_t size = sizeof(struct question) + strlen(attempt->signature) + 1 + strlen(text) + 1;
    g_autofree struct question *question = g_malloc0(size);
    question->seed = seed;
    question->has_options = attempt->options != NULL;
    if (question->has_options) {
        question->options = *attempt->options;
    }
    g_stpcpy(g_stpcpy(question->texts, attempt->signature) + 1, text);
    lasting_ask(attempt->lasting, worker, question, size);
}

static int first_in_lasting(struct attempt *attempt, const GPtrArray *texts, const GArray *seeds, uint64_t *events)
{
    guint asked = 0;
    memset(events, 0, texts->len * sizeof *events);
    for (guint i = 0; i < texts->len; i++) {
        if (is_late(attempt)) {
            return -2;
        }
        for (; asked < MIN(texts->len, i + attempt->jobs); asked++) {
            ask(attempt, asked % attempt->jobs, texts->pdata[asked], g_array_index(seeds, uint64_t, asked));
        }
        enum worker_answer same = lasting_wait(attempt->lasting, i % attempt->jobs, &events[i]);
        attempt->killed += same == WORKER_KILLED;
        if (same == WORKER_YES) {
            return (int)i;
        }
    }
    return -1;
}

void attempt_keep_processes(struct attempt *attempt)
{
    attempt->lasting = lasting_new(attempt->jobs, answer_question);
}

void attempt_end(struct attempt *attempt)
{
    g_clear_pointer(&attempt->lasting, lasting_free);
}

/* ---- in a process for each ---- */

static G_GNUC_NORETURN void answer(const struct attempt *attempt, const char *text, uint64_t seed, uint64_t *events)
{
    const struct rlimit limit = {ATTEMPT_SECONDS_MAX, ATTEMPT_SECONDS_MAX};
    setrlimit(RLIMIT_CPU, &limit);
    struct record *record = record_new();
    bool is_same = breaks(attempt, text, seed, record);
    *events = record->run.events;
    worker_exit(is_same);
}

int attempt_first(struct attempt *attempt, const GPtrArray *texts, const GArray *seeds, uint64_t *events)
{
    if (attempt->lasting != NULL) {
        return first_in_lasting(attempt, texts, seeds, events);
    }
    size_t size = (texts->len + 1) * sizeof *events;
    uint64_t *shared = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) {
        host_machine_failed(ENSURE_MEMORY);
    }
    struct workers workers = {.count = texts->len, .jobs = attempt->jobs};
    int found = -1;
    for (guint i = 0; i < texts->len && found == -1; i++) {
        if (workers_fork(&workers)) {
            size_t own = workers.started;
            answer(attempt, texts->pdata[own], g_array_index(seeds, uint64_t, own), &shared[own]);
        }
        if (is_late(attempt)) {
            found = -2;
        } else {
            enum worker_answer same = workers_wait(&workers);
            attempt->killed += same == WORKER_KILLED;
            found = same == WORKER_YES ? (int)i : -1;
        }
    }
    workers_end(&workers);
    memcpy(events, shared, texts->len * sizeof *events);
    munmap(shared, size);
    return found;
}
