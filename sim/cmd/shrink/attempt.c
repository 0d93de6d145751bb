#include "sim/cmd/shrink/attempt.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "checker/passes/check_all.h"
#include "checker/shrink/signature.h"
#include "protocol/base/ensure.h"
#include "sim/cmd/shrink/workers.h"

bool attempt_run(const char *text, uint64_t seed, const struct run_options *options, struct record *record,
                 GError **error)
{
    struct scenario *scenario = scenario_parse("shrunk", text, strlen(text), seed, command_vocabulary(), error);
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

/* In the child. */
static G_GNUC_NORETURN void answer(const struct attempt *attempt, const char *text, uint64_t seed, uint64_t *events)
{
    const struct rlimit limit = {ATTEMPT_SECONDS_MAX, ATTEMPT_SECONDS_MAX};
    setrlimit(RLIMIT_CPU, &limit);
    int nowhere = open("/dev/null", O_WRONLY);
    dup2(nowhere, STDERR_FILENO);
    struct record *record = record_new();
    GError *error = NULL;
    bool ran = attempt_run(text, seed, attempt->options, record, &error);
    if (!ran && command_status_of(error) == STATUS_MACHINE) {
        command_machine_failed(error->message);
    }
    *events = record->run.events;
    worker_exit(ran && has_signature(record, attempt->signature));
}

int attempt_first(struct attempt *attempt, const GPtrArray *texts, const GArray *seeds, uint64_t *events)
{
    size_t size = (texts->len + 1) * sizeof *events;
    uint64_t *shared = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) {
        command_machine_failed(ENSURE_MEMORY);
    }
    struct workers workers = {.count = texts->len, .jobs = attempt->jobs};
    int found = -1;
    for (guint i = 0; i < texts->len && found == -1; i++) {
        if (workers_fork(&workers)) {
            size_t own = workers.started;
            answer(attempt, texts->pdata[own], g_array_index(seeds, uint64_t, own), &shared[own]);
        }
        if (attempt->until_us != 0 && g_get_monotonic_time() > attempt->until_us) {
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
