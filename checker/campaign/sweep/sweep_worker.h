/* sweep_worker.h -- One run of a sweep: which it is, what came of it, and what is told about it.
 *
 * Results cross a pipe between a process and its child: plain structs of the same program, and behind them the texts.
 */
#ifndef CHECKER_CAMPAIGN_SWEEP_SWEEP_WORKER_H
#define CHECKER_CAMPAIGN_SWEEP_SWEEP_WORKER_H

#include "checker/campaign/sweep/coverage.h"
#include "checker/campaign/sweep/failures.h"
#include "checker/guarantee.h"
#include "sim/cmd/cli/command.h"
#include "sim/store/tally.h"

struct sweep_job {
    char **scenarios;
    uint32_t scenario_count;
    const struct run_options *options;
    bool wants_junit, wants_coverage, wants_mended, wants_measures;
};

struct sweep_task {
    uint64_t number, seed;
    uint32_t scenario;
};

enum sweep_outcome {
    SWEEP_AS_EXPECTED,
    SWEEP_FAILED,
    SWEEP_REFUSED,      /* this seed makes something of the scenario that cannot be run */
    SWEEP_DIED,         /* zksim broke an invariant of its own, or crashed */
    SWEEP_MACHINE,      /* the machine failed us: no result, and the sweep ends */
    SWEEP_UNREPEATABLE, /* the protocol is not deterministic: no result, and the sweep ends */
};

enum sweep_text {
    SWEEP_TEXT_LOG,      /* of a failure: which run, why, and the command that repeats it */
    SWEEP_TEXT_JSON,     /* an object on a line, if the job's format is JSON */
    SWEEP_TEXT_JUNIT,    /* a test case, if the job wants it */
    SWEEP_TEXT_RULES,    /* see sweep_rules_pack() */
    SWEEP_TEXT_COVERAGE, /* of a user's protocol, if the job wants it (coverage_look_own()) */
    SWEEP_TEXT_COUNT,
};

struct sweep_result {
    uint64_t task, digest, events;
    int64_t simulated_ns;
    enum sweep_outcome outcome;
    bool is_of_own_protocol; /* the run had no ZooKeeper */
    struct tally tally;
    struct coverage_run coverage;          /* if the job wants it */
    uint8_t verdicts[GUARANTEE_COUNT];     /* enum verdict */
    bool checked[GUARANTEE_COUNT];         /* there was something to check */
    char signature[FAILURE_SIGNATURE_MAX]; /* of a failure; without a result, what went wrong */
    uint64_t lengths[SWEEP_TEXT_COUNT];    /* on the way through a pipe */
};

struct sweep_answer {
    struct sweep_result result;
    GString *texts[SWEEP_TEXT_COUNT];
};

struct sweep_answer *sweep_answer_new(void);
void sweep_answer_free(gpointer answer);

struct sweep_worker;

struct sweep_worker *sweep_worker_new(const struct sweep_job *job);

/* Fills an answer that is new. */
void sweep_worker_run(struct sweep_worker *worker, const struct sweep_task *task, struct sweep_answer *answer);

/* The answer to a task whose worker ended with this wait status. */
struct sweep_answer *sweep_answer_of_death(const struct sweep_job *job, const struct sweep_task *task, int status);

#endif
