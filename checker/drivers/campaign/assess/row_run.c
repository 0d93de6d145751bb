#include "checker/drivers/campaign/assess/row_run.h"

#include "checker/drivers/campaign/assess/subject.h"
#include "checker/drivers/expect/differences_met.h"
#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/expect/service.h"
#include "checker/explanations/outage_text.h"
#include "checker/finding.h"
#include "checker/guarantee.h"
#include "checker/history/large_data.h"
#include "checker/timeline/downtime.h"
#include "checker/timeline/timeline.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/store/tally.h"
#include "sim/world/exit_words.h"

struct run {
    const struct scenario *scenario;
    const struct record *record;
    struct simulation_trail *trail;
};

static const struct scenario_fault *fault_at(const struct run *run, guint index)
{
    return &g_array_index(run->scenario->faults, struct scenario_fault, index);
}

/* Whether a write was sent and acknowledged within that time. */
static bool writes_between(const struct record *record, int64_t from_ns, int64_t until_ns)
{
    EACH_OPERATION (row, record, ANY_KIND, ANY_NODE, since_ns(from_ns)) {
        if (row->returned_ns <= until_ns && outage_is_ended_by_write(row)) {
            return true;
        }
    }
    return false;
}

/* Returns NULL if nothing was done to the ensemble. */
static const struct applied_fault *first_failure(const struct run *run)
{
    for (guint i = 0; i < run->trail->faults->len; i++) {
        const struct applied_fault *applied = &g_array_index(run->trail->faults, struct applied_fault, i);
        if (applied->at_ns > 0 && !fault_info(applied->fault.kind)->is_end) {
            return applied;
        }
    }
    return NULL;
}

static bool hits_leader(const struct record *record, const struct applied_fault *failure)
{
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, failure->at_ns);
    int32_t leader = timeline->leader;
    timeline_free(timeline);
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
        if (!g_array_index(run->trail->lines, struct trail_line, i).had_effect) {
            return g_strdup_printf("the fault '%s' did not happen, or changed nothing", fault_at(run, i)->text);
        }
    }
    return NULL;
}

/* The ensemble may need some time to notice a failure, so only the last third counts. */
static void judge_failure(const struct record *record, int64_t from_ns, int64_t until_ns, struct row_run *seen)
{
    if (until_ns > from_ns && !writes_between(record, until_ns - (until_ns - from_ns) / 3, until_ns)) {
        seen->service = SERVICE_STOPS;
        /* The failure may have ended all clients, so that nobody waited. */
        if (seen->outage_ns == 0 && !writes_between(record, from_ns + 1, until_ns)) {
            seen->outage_ns = until_ns - from_ns;
        }
    }
}

/* A workload whose znodes were lost with a disk gets only such answers, although the servers work. */
static bool misses_znodes_since(const struct record *record, int64_t from_ns)
{
    bool has_lost_disk = false;
    for (guint i = 0; i < record->faults->len; i++) {
        has_lost_disk |= fault_is(record_fault_at(record, i)->kind, FAULT_REPLACES_DISK);
    }
    for (guint i = 0; has_lost_disk && i < record->operations->len; i++) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->invoked_ns >= from_ns && !opcode_is_read(row->opcode) && row->outcome == OUTCOME_FAILED &&
            row->error == ZNONODE) {
            return true;
        }
    }
    return false;
}

static bool lacks_server(const struct run *run)
{
    const int64_t *value = run->trail->settings.value;
    int64_t count = value[SETTING_SERVERS] + value[SETTING_OBSERVERS]; /* spares come after these */
    g_autoptr(GArray) idle = not_serving_at_end(run->record);
    return count > 1 && idle != NULL && idle->len > 0 && g_array_index(idle, struct not_serving, 0).node < count;
}

static unsigned what_it_touches(const struct run *run)
{
    unsigned touches = AFFECTS_EVERY_ROW;
    for (guint i = 0; i < run->trail->faults->len; i++) {
        int32_t kind = (int32_t)g_array_index(run->trail->faults, struct applied_fault, i).fault.kind;
        touches |= AFFECTS_LOSS | AFFECTS_RETURN; /* whoever was away synchronises after the repair */
        touches |= fault_is(kind, FAULT_LOSES_POWER) ? AFFECTS_POWER : 0U;
    }
    return touches;
}

/* A failure lasts from a fault until the next repair, or else until the quiet phase or the end. */
static void judge_service(const struct run *run, struct row_run *seen)
{
    const struct record *record = run->record;
    int64_t end_ns = MIN(record->run.quiet_from_ns, record->run.simulated_ns), since_ns = 0, repaired_ns = end_ns;
    bool is_failing = run->trail->faults->len == 0;
    for (guint i = 0; i < run->trail->faults->len; i++) {
        const struct applied_fault *applied = &g_array_index(run->trail->faults, struct applied_fault, i);
        bool repairs = fault_info(applied->fault.kind)->is_end;
        if (repairs && is_failing) {
            judge_failure(record, since_ns, applied->at_ns, seen);
        }
        since_ns = repairs || is_failing ? since_ns : applied->at_ns;
        repaired_ns = repairs ? applied->at_ns : end_ns;
        is_failing = !repairs;
    }
    if (is_failing) {
        judge_failure(record, since_ns, end_ns, seen);
    }
    repaired_ns = end_ns < record->run.simulated_ns ? end_ns : repaired_ns;
    if (repaired_ns < record->run.simulated_ns && !writes_between(record, repaired_ns, record->run.simulated_ns)) {
        seen->service = misses_znodes_since(record, repaired_ns) ? SERVICE_STOPS : SERVICE_NEVER_RETURNS;
    } else if (end_ns < record->run.simulated_ns) {
        seen->lacks_server = lacks_server(run);
    }
}

static bool follows_power_loss(const struct finding *finding)
{
    int64_t harm_ns = finding_harm_ns(finding);
    bool does = false;
    EACH_FAULT (row, finding->record, ANY_KIND, ANY_NODE, up_to_ns(harm_ns)) {
        does |= fault_is(row->kind, FAULT_LOSES_POWER) && row->node >= 0 &&
                record_node_at(finding->record, row->node)->is_server;
    }
    return does && finding->bug == NULL && g_strcmp0(finding->variant, VARIANT_LOST_DISK) != 0;
}

static void judge_data(const struct record *record, struct row_run *seen)
{
    const struct verdict_row *durable =
        verdict_named(record, guarantee_info(GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES)->name);
    const struct verdict_row *violation = main_violation(record, NULL);
    seen->loses_data = durable->verdict == VERDICT_VIOLATED;
    seen->loses_data_with_power = seen->loses_data && follows_power_loss(finding_of(record, durable));
    seen->is_data_unknown = !seen->loses_data && (seen->service == SERVICE_UNKNOWN ||
                                                  durable->verdict == VERDICT_UNKNOWN || durable->checked == 0);
    if (seen->is_data_unknown && seen->doubt[0] == '\0') {
        g_strlcpy(seen->doubt, "the checker cannot tell whether acknowledged writes were kept", sizeof seen->doubt);
    }
    if (violation != NULL && !verdict_is_accepted(record, violation)) {
        g_autofree char *name = record_copy(record, violation->guarantee);
        const char *bug = finding_of(record, violation)->bug;
        g_snprintf(seen->violated, sizeof seen->violated, "%s%s%s", name, bug == NULL ? "" : " by ",
                   bug == NULL ? "" : bug);
    }
    for (guint i = 0; i < record->verdicts->len && seen->undecided[0] == '\0'; i++) {
        const struct verdict_row *row = &g_array_index(record->verdicts, struct verdict_row, i);
        if (row->verdict == VERDICT_UNKNOWN) {
            g_autofree char *name = record_copy(record, row->guarantee);
            g_strlcpy(seen->undecided, name, sizeof seen->undecided);
        }
    }
}

/* The sessions whose client has crashed, and whose timeout outlasts the run. */
static uint64_t count_yet_to_expire(const struct record *record)
{
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_SESSION_EXPIRED), ANY_NODE, ANY_TIME) {
        g_hash_table_add(known, g_memdup2(&row->any_session.session, sizeof(int64_t)));
    }
    uint64_t count = 0;
    EACH_SESSION_BACKWARDS (row, record, KINDS(SESSION_CONNECTED, SESSION_EXPIRED, SESSION_CLOSED), ANY_NODE,
                            ANY_TIME) {
        if (g_hash_table_add(known, g_memdup2(&row->session, sizeof row->session)) && row->state == SESSION_CONNECTED) {
            const struct fault_row *end = process_next_end(record, row->client, row->seq, UINT64_MAX);
            count += end != NULL && end->time_ns + row->timeout_ms * (int64_t)NS_PER_MS > record->run.simulated_ns;
        }
    }
    return count;
}

/* Clients may give up sessions that no server expires, for example because the servers have lost them. */
static int64_t count_expired(const struct record *record)
{
    struct tally tally;
    tally_count(record, &tally);
    uint64_t given_up = 0;
    EACH_SESSION (row, record, KINDS(SESSION_EXPIRED), ANY_NODE, ANY_TIME) {
        given_up += row->session != 0;
    }
    return (int64_t)(MAX(tally.sessions_expired, given_up) + count_yet_to_expire(record));
}

static void note_timeout(const struct record *record, struct row_run *seen)
{
    struct outage outage;
    outage_within(record, true, PERIOD_WHOLE, &outage);
    struct outage_causes *causes =
        outage_causes_between(record, true, -1, (struct period){outage.from_ns, outage.until_ns});
    g_autofree char *words = causes->timeout.setting == NULL ? NULL : timeout_words(causes->timeout);
    g_strlcpy(seen->timeout, words == NULL ? "" : words, sizeof seen->timeout);
    outage_causes_free(causes);
}

static void judge_run(const struct run *run, struct row_run *seen)
{
    const struct record *record = run->record;
    const struct applied_fault *failure = first_failure(run);
    *seen = (struct row_run){
        .outage_ns = outage_of_writes_ns(record),
        .sessions_expired = count_expired(record),
        .touches = what_it_touches(run),
        .differences = differences_met(record),
        .hits_leader = failure != NULL && hits_leader(record, failure),
    };
    EACH_SESSION (row, record, KINDS(SESSION_CONNECTED), ANY_NODE, ANY_TIME) {
        seen->session_timeout_ms = MAX(seen->session_timeout_ms, row->timeout_ms);
    }
    g_autofree char *slow_sync = large_data_text(record);
    g_strlcpy(seen->slow_sync, slow_sync == NULL ? "" : slow_sync, sizeof seen->slow_sync);
    g_autofree char *doubt = find_doubt(run, failure);
    if (doubt != NULL) {
        seen->service = SERVICE_UNKNOWN;
        g_strlcpy(seen->doubt, doubt, sizeof seen->doubt);
    } else {
        judge_service(run, seen);
    }
    if (seen->service == SERVICE_GOES_ON && seen->outage_ns >= OUTAGE_LONG_NS) {
        note_timeout(record, seen);
    }
    judge_data(record, seen);
}

bool row_run_make(const struct scenario *scenario, uint64_t seed, uint64_t events_most, struct record *record,
                  struct row_run *seen, GError **error)
{
    struct run run = {scenario, record, simulation_trail_new()};
    const struct simulation_options options = {
        .seed = seed, .level = RECORD_OPS, .version = program_version, .trail = run.trail, .events_most = events_most};
    bool ok = judged_run(scenario, &options, (struct judging){.repeats = REPEATS_NEVER}, record, error);
    if (ok) {
        judge_run(&run, seen);
    }
    simulation_trail_free(run.trail);
    return ok;
}
