#include "checker/campaign/assess/assessment.h"

#include <string.h>
#include <sys/mman.h>

#include "checker/guarantee.h"
#include "checker/passes/check_all.h"
#include "checker/shrink/signature.h"
#include "protocol/base/ensure.h"
#include "sim/cmd/shrink/workers.h"
#include "sim/host/terminal.h"

#define SEEDS_PER_WORKER 10U

static const struct row *row_at(const struct assessment *assessment, size_t index)
{
    return &g_array_index(assessment->rows, struct row, index);
}

static size_t outcomes_octets(const struct assessment *assessment)
{
    return (size_t)assessment->rows->len * assessment->seeds * sizeof *assessment->outcomes;
}

static struct scenario *parse_row(const struct row *row, uint64_t seed, GError **error)
{
    return scenario_parse(row->name, row->text, strlen(row->text), seed, run_vocabulary(), error);
}

/* ---- the runs ---- */

/* In a worker.  If a run cannot be made, its outcome keeps the reason and the answer is no. */
static G_GNUC_NORETURN void work(const struct assessment *assessment, size_t row, uint32_t from)
{
    struct record *record = record_new();
    for (uint32_t i = from; i < MIN(from + SEEDS_PER_WORKER, assessment->seeds); i++) {
        struct run_outcome *outcome = &assessment->outcomes[row * assessment->seeds + i];
        GError *error = NULL;
        struct scenario *scenario = parse_row(row_at(assessment, row), assessment->first_seed + i, &error);
        if (scenario == NULL || !outcome_of_run(scenario, assessment->first_seed + i, record, outcome, &error)) {
            if (status_of_error(error) == STATUS_MACHINE) {
                host_machine_failed(error->message);
            }
            g_strlcpy(assessment->outcomes[row * assessment->seeds + from].doubt, error->message, OUTCOME_TEXT_MAX);
            worker_exit(false);
        }
        scenario_free(scenario);
    }
    worker_exit(true);
}

static bool run_all(const struct assessment *assessment, unsigned jobs, GError **error)
{
    size_t parts = (assessment->seeds + SEEDS_PER_WORKER - 1) / SEEDS_PER_WORKER;
    struct workers workers = {.count = assessment->rows->len * parts, .jobs = jobs};
    enum worker_answer answer = WORKER_YES;
    for (size_t task = 0; task < workers.count && answer == WORKER_YES; task++) {
        if (workers_fork(&workers)) {
            work(assessment, workers.started / parts, (uint32_t)(workers.started % parts * SEEDS_PER_WORKER));
        }
        size_t row = task / parts;
        terminal_progress("row %zu of %u", row + 1, assessment->rows->len);
        answer = workers_wait(&workers);
        if (answer == WORKER_NO) {
            g_set_error(error, USAGE_ERROR, 0, "%s cannot be run: %s", assessment->path,
                        assessment->outcomes[row * assessment->seeds + task % parts * SEEDS_PER_WORKER].doubt);
        } else if (answer != WORKER_YES) {
            g_set_error(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE,
                        "a process %s in a run of the row %s; --scenario %s prints its scenario",
                        answer == WORKER_KILLED ? "was killed" : "died", row_at(assessment, row)->name,
                        row_at(assessment, row)->name);
        }
    }
    workers_end(&workers);
    terminal_progress_end();
    return answer == WORKER_YES;
}

/* ---- the sums ---- */

struct sample {
    int64_t value;
    uint64_t seed;
};

/* The lowest seed of the worst value comes last. */
static gint compare_samples(gconstpointer a, gconstpointer b)
{
    const struct sample *left = a, *right = b;
    return left->value != right->value ? (left->value > right->value) - (left->value < right->value)
                                       : (left->seed < right->seed) - (left->seed > right->seed);
}

static struct spread spread_of(GArray *samples)
{
    if (samples->len == 0) {
        return (struct spread){0};
    }
    g_array_sort(samples, compare_samples);
    const struct sample *sorted = &g_array_index(samples, struct sample, 0), *worst = &sorted[samples->len - 1];
    return (struct spread){sorted->value, sorted[samples->len / 2].value, worst->value, worst->seed};
}

static void count_seed(struct seed_count *seeds, bool has_happened, uint64_t seed)
{
    if (has_happened && seeds->count++ == 0) {
        seeds->first = seed;
    }
}

static void sum_up(struct assessment *assessment, struct row_result *result)
{
    g_autoptr(GArray) outages = g_array_new(FALSE, FALSE, sizeof(struct sample));
    g_autoptr(GArray) expiries = g_array_new(FALSE, FALSE, sizeof(struct sample));
    for (uint32_t i = 0; i < assessment->seeds; i++) {
        const struct run_outcome *outcome = &result->outcomes[i];
        uint64_t seed = assessment->first_seed + i;
        result->service = MAX(result->service, outcome->service);
        result->services[outcome->service]++;
        result->data_unknown += outcome->is_data_unknown;
        count_seed(&result->leader_hits, outcome->hits_leader, seed);
        count_seed(&result->losses, outcome->loses_data, seed);
        count_seed(&result->violations, outcome->violated[0] != '\0', seed);
        count_seed(&result->doubts, outcome->doubt[0] != '\0', seed);
        assessment->session_timeout_ms = MAX(assessment->session_timeout_ms, outcome->session_timeout_ms);
        if (outcome->service != SERVICE_UNKNOWN) {
            const struct sample outage = {outcome->outage_ns, seed}, expired = {outcome->sessions_expired, seed};
            g_array_append_val(outages, outage);
            g_array_append_val(expiries, expired);
        }
    }
    result->outage_ns = spread_of(outages);
    result->sessions_expired = spread_of(expiries);
}

/* The search takes dozens of runs, so it is made for one seed of a row.  A worker has already made that run. */
static struct cause *find_cause(const struct row *row, uint64_t seed)
{
    struct scenario *scenario = parse_row(row, seed, NULL);
    struct record *record = record_new();
    const struct simulation_options options = {.seed = seed, .level = RECORD_OPS, .version = program_version};
    struct cause *cause = NULL;
    if (simulation_run(scenario, &options, record, NULL)) {
        check_all(record);
        const struct verdict_row *loss =
            violation_of(record, guarantee_info(GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES)->name);
        g_autofree char *signature = signature_of(record, loss != NULL ? loss : main_violation(record, NULL));
        cause = cause_find(scenario, &options, record, signature);
    }
    record_free(record);
    scenario_free(scenario);
    return cause;
}

bool assessment_run(struct assessment *assessment, unsigned jobs, GError **error)
{
    void *shared = mmap(NULL, outcomes_octets(assessment), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED) {
        host_machine_failed(ENSURE_MEMORY);
    }
    assessment->outcomes = shared;
    assessment->results = g_new0(struct row_result, assessment->rows->len);
    if (!run_all(assessment, jobs, error)) {
        return false;
    }
    for (size_t i = 0; i < assessment->rows->len; i++) {
        struct row_result *result = &assessment->results[i];
        result->row = row_at(assessment, i);
        result->outcomes = &assessment->outcomes[i * assessment->seeds];
        sum_up(assessment, result);
        if (result->violations.count > 0 &&
            version_is_release(settings_version(&assessment->subject->scenario->settings))) {
            result->cause =
                find_cause(result->row, (result->losses.count > 0 ? result->losses : result->violations).first);
        }
    }
    return true;
}

void assessment_clear(struct assessment *assessment)
{
    for (guint i = 0; i < assessment->rows->len; i++) {
        g_clear_pointer(&assessment->results[i].cause, cause_free);
    }
    g_free(assessment->results);
    munmap(assessment->outcomes, outcomes_octets(assessment));
}

bool row_result_is_sound(const struct row_result *result)
{
    return result->service <= SERVICE_STOPS && result->violations.count == 0 && result->doubts.count == 0;
}
