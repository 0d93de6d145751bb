#include "checker/campaign/assess/row_run.h"

#include <string.h>

#include "checker/expect/service.h"
#include "checker/guarantee.h"
#include "checker/passes/check_all.h"
#include "checker/timeline/outage.h"
#include "sim/store/tally.h"

struct run {
    const struct scenario *scenario;
    const struct record *record;
    struct simulation_trail *trail;
    bool *had_effect; /* by fault of the scenario */
};

static const struct scenario_fault *fault_at(const struct run *run, guint index)
{
    return &g_array_index(run->scenario->faults, struct scenario_fault, index);
}

/* `detail` is the text of the fault, and then a colon and the nodes, if it has any. */
static void note_action(void *self, const char *detail, uint32_t effects)
{
    struct run *run = self;
    for (guint i = 0; effects > 0 && i < run->scenario->faults->len; i++) {
        const char *text = fault_at(run, i)->text;
        if (!run->had_effect[i] && g_str_has_prefix(detail, text) && strchr(":", detail[strlen(text)]) != NULL) {
            run->had_effect[i] = true;
            return;
        }
    }
}

/* Whether a write was sent and acknowledged within that time. */
static bool writes_between(const struct record *record, int64_t from_ns, int64_t until_ns)
{
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->invoked_ns >= from_ns && row->returned_ns <= until_ns && outage_is_ended_by_write(row)) {
            return true;
        }
    }
    return false;
}

static bool is_repair(enum fault_kind kind)
{
    return kind == FAULT_RESTART || kind == FAULT_RESUME || kind == FAULT_HEAL || kind == FAULT_UNCLOG ||
           kind == FAULT_DISK_FREE;
}

/* Returns NULL if nothing was done to the ensemble. */
static const struct applied_fault *first_failure(const struct run *run)
{
    for (guint i = 0; i < run->trail->faults->len; i++) {
        const struct applied_fault *applied = &g_array_index(run->trail->faults, struct applied_fault, i);
        if (applied->at_ns > 0 && !is_repair(applied->fault.kind)) {
            return applied;
        }
    }
    return NULL;
}

static bool hits_leader(const struct record *record, const struct applied_fault *failure)
{
    int32_t leader = -1;
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->observation.type == OBSERVE_ESTABLISHED && row->time_ns <= failure->at_ns) {
            leader = row->node;
        }
    }
    return leader >= 0 && node_set_has(&failure->fault.a, (uint32_t)leader);
}

/* Returns why the run says nothing about its failure, in a new string; NULL if it does say something. */
static char *find_doubt(const struct run *run, const struct applied_fault *failure)
{
    const struct record *record = run->record;
    char *limit = service_limit(record);
    if (limit != NULL) {
        return limit;
    }
    if (!record->run.finished || record->run.livelock_node >= 0) {
        return g_strdup("the run did not reach its end");
    }
    if (!writes_between(record, 0, failure != NULL ? failure->at_ns : record->run.simulated_ns)) {
        return g_strdup("no write was acknowledged even without a failure");
    }
    for (guint i = 0; i < run->scenario->faults->len; i++) {
        if (!run->had_effect[i]) {
            return g_strdup_printf("the fault '%s' did not happen, or changed nothing", fault_at(run, i)->text);
        }
    }
    return NULL;
}

/* The ensemble may need some time to notice a failure, so only the last third counts. */
static void judge_failure(const struct record *record, int64_t from_ns, int64_t until_ns, struct run_outcome *outcome)
{
    if (until_ns > from_ns && !writes_between(record, until_ns - (until_ns - from_ns) / 3, until_ns)) {
        outcome->service = SERVICE_STOPS;
        /* The failure may have ended all clients, so that nobody waited. */
        if (outcome->outage_ns == 0 && !writes_between(record, from_ns + 1, until_ns)) {
            outcome->outage_ns = until_ns - from_ns;
        }
    }
}

/* A failure lasts from a fault until the next repair, or else until the quiet phase or the end. */
static void judge_service(const struct run *run, struct run_outcome *outcome)
{
    const struct record *record = run->record;
    int64_t end_ns = MIN(record->run.quiet_from_ns, record->run.simulated_ns), since_ns = 0, repaired_ns = end_ns;
    bool is_failing = run->trail->faults->len == 0;
    for (guint i = 0; i < run->trail->faults->len; i++) {
        const struct applied_fault *applied = &g_array_index(run->trail->faults, struct applied_fault, i);
        bool repairs = is_repair(applied->fault.kind);
        if (repairs && is_failing) {
            judge_failure(record, since_ns, applied->at_ns, outcome);
        }
        since_ns = repairs || is_failing ? since_ns : applied->at_ns;
        repaired_ns = repairs ? applied->at_ns : end_ns;
        is_failing = !repairs;
    }
    if (is_failing) {
        judge_failure(record, since_ns, end_ns, outcome);
    }
    repaired_ns = end_ns < record->run.simulated_ns ? end_ns : repaired_ns;
    if (repaired_ns < record->run.simulated_ns && !writes_between(record, repaired_ns, record->run.simulated_ns)) {
        outcome->service = SERVICE_NEVER_RETURNS;
    }
}

static void judge_data(const struct record *record, struct run_outcome *outcome)
{
    const struct verdict_row *durable =
        verdict_named(record, guarantee_info(GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES)->name);
    const struct verdict_row *violation = main_violation(record, NULL);
    outcome->loses_data = durable->verdict == VERDICT_VIOLATED;
    outcome->is_data_unknown = !outcome->loses_data && (outcome->service == SERVICE_UNKNOWN ||
                                                        durable->verdict == VERDICT_UNKNOWN || durable->checked == 0);
    if (outcome->is_data_unknown && outcome->doubt[0] == '\0') {
        g_strlcpy(outcome->doubt, "the checker cannot tell whether acknowledged writes were kept",
                  sizeof outcome->doubt);
    }
    if (violation != NULL) {
        g_autofree char *name = record_copy(record, violation->guarantee);
        g_strlcpy(outcome->violated, name, sizeof outcome->violated);
    }
}

/* Clients may give up sessions that no server expires, for example because the servers have lost them. */
static int64_t count_expired(const struct record *record)
{
    struct tally tally;
    tally_count(record, &tally);
    uint64_t given_up = 0;
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        given_up += row->state == SESSION_EXPIRED && row->session != 0;
    }
    return (int64_t)MAX(tally.sessions_expired, given_up);
}

static void judge_run(const struct run *run, struct run_outcome *outcome)
{
    const struct record *record = run->record;
    const struct applied_fault *failure = first_failure(run);
    *outcome = (struct run_outcome){
        .outage_ns = outage_of_writes_ns(record),
        .sessions_expired = count_expired(record),
        .hits_leader = failure != NULL && hits_leader(record, failure),
    };
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        if (row->state == SESSION_CONNECTED) {
            outcome->session_timeout_ms = MAX(outcome->session_timeout_ms, row->timeout_ms);
        }
    }
    g_autofree char *doubt = find_doubt(run, failure);
    if (doubt != NULL) {
        outcome->service = SERVICE_UNKNOWN;
        g_strlcpy(outcome->doubt, doubt, sizeof outcome->doubt);
    } else {
        judge_service(run, outcome);
    }
    judge_data(record, outcome);
}

bool outcome_of_run(const struct scenario *scenario, uint64_t seed, struct record *record, struct run_outcome *outcome,
                    GError **error)
{
    g_autofree bool *had_effect = g_new0(bool, scenario->faults->len + 1);
    struct run run = {scenario, record, simulation_trail_new(), had_effect};
    const struct simulation_options options = {.seed = seed,
                                               .level = RECORD_OPS,
                                               .version = program_version,
                                               .trail = run.trail,
                                               .on_action = note_action,
                                               .on_action_self = &run};
    bool ok = simulation_run(scenario, &options, record, error);
    if (ok) {
        check_all(record);
        judge_run(&run, outcome);
    }
    simulation_trail_free(run.trail);
    return ok;
}
