#include "sim/cmd/labs/lab_tell.h"

#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/shrink/signature.h"
#include "checker/explanations/findings/summary.h"
#include "plots/labs/lab_story.h"
#include "sim/plugin/contain.h"
#include "sim/plugin/exec/exec.h"
#include "sim/plugin/exec/supervisor.h"

/* Only the test that gets a page is worth the time, and programs run too slowly.  In the sandbox, reruns
 * would use up the submission's CPU time. */
static struct diagnosis *find_causes(const struct lab_failure *failure, const struct lab_result *result,
                                     const struct record *record)
{
    bool has_faults = failure->scenario->has_chaos || failure->scenario->faults->len > 0;
    if (!has_faults || !result->wants_page || failure->reason != NULL || failure->is_own_scenario ||
        exec_supervisor != NULL || exec_has_programs(failure->scenario->plugins.program)) {
        return NULL;
    }
    /* A query may count on the faults of its scenario, so its sentence could be untrue of a smaller one. */
    const struct finding *finding = main_finding(record, failure->rule);
    return diagnosis_run(&(struct diagnosis_order){failure->scenario, &(struct run_options){0}, finding,
                                                   EFFORT_THOROUGH,
                                                   .keeps_scenario = finding != NULL && summary_is_of_query(finding)});
}

bool lab_tell(const struct lab_failure *failure, struct lab_result *result, GError **error)
{
    struct simulation_options options = run_simulation_options(NULL, failure->seed, RECORD_MESSAGES);
    options.events_most = failure->events_most;
    struct record *record = record_new();
    plugin_take_armed();
    contain_hurry(result->hurries || result->has_runaway);
    const struct judging judging = {.repeats = REPEATS_FOR_TREES, .has_fresh_points = failure->added != NULL};
    bool ok = judged_run(failure->scenario, &options, judging, record, error);
    uint64_t armed = plugin_take_armed();
    if (ok) {
        struct diagnosis *diagnosis = find_causes(failure, result, record);
        if (diagnosis != NULL) {
            diagnosis->is_for_student = true;
        }
        lab_story_fill(result, failure, record, diagnosis, armed);
        diagnosis_free(diagnosis);
    }
    record_free(record);
    return ok;
}
