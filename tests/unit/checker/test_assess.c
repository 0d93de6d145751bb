/* How an assessment classifies its runs, and that its rows do not depend on the number of jobs. */
#include "checker/drivers/campaign/assess/assessment.h"
#include "sim/base/host/scratch.h"
#include "tests/support/test.h"

#define THREE "servers 3\nclients 2\nset tickTime 200ms\n"
#define WHOLE THREE "workload sequential rate=10/s\nrun for 15s\n"

struct assessed {
    struct subject subject;
    GArray *rows;
    struct assessment assessment;
};

static void assess(struct assessed *assessed, const char *scenario, unsigned jobs)
{
    g_autoptr(scratch_path) path = scratch_file(".scn", scenario, NULL);
    struct subject_options options = {0};
    CU_ASSERT_FATAL(run_options_check(&options.run, NULL) && subject_read(&assessed->subject, path, &options, NULL));
    run_options_clear(&options.run);
    assessed->rows = rows_of_subject(&assessed->subject);
    assessed->assessment =
        (struct assessment){"test", "", "", &assessed->subject, assessed->rows, .first_seed = 5, .seeds = 2};
    CU_ASSERT_FATAL(assessment_run(&assessed->assessment, jobs, NULL));
}

static void assessed_clear(struct assessed *assessed)
{
    assessment_clear(&assessed->assessment);
    g_array_unref(assessed->rows);
    subject_clear(&assessed->subject);
}

static void each_kind_of_run_has_its_service_and_its_outcome(void)
{
    static const struct {
        const char *scenario;
        enum service service;
        enum outcome_result result;
        uint32_t leader_hits;
    } runs[] = {
        {WHOLE "at 3s crash leader for 6s\n", SERVICE_GOES_ON, RESULT_PASSED, 2},
        {WHOLE "at 3s crash followers for 6s\n", SERVICE_STOPS, RESULT_PASSED, 0},
        {WHOLE "at 3s configure follower syncLimit=7\n", SERVICE_GOES_ON, RESULT_PASSED, 0},
        {WHOLE "at 3s crash servers\nat 5s restart 1\n", SERVICE_NEVER_RETURNS, RESULT_FAILED, 2},
        {WHOLE "at 3s crash observers\n", SERVICE_UNKNOWN, RESULT_INCOMPLETE, 0},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(runs); i++) {
        struct assessed assessed;
        assess(&assessed, runs[i].scenario, 1);
        const struct assessment *assessment = &assessed.assessment;
        CHECK_INT(assessment->results[0].services[runs[i].service], 2);
        CHECK_INT(assessment->results[0].leader_hits.count, runs[i].leader_hits);
        CHECK_INT(outcome_result(&assessment->outcome), runs[i].result);
        CHECK_INT(outcome_status(&assessment->outcome),
                  runs[i].result == RESULT_PASSED ? STATUS_AS_EXPECTED : STATUS_BROKEN);
        assessed_clear(&assessed);
    }
}

static void the_standard_rows_do_not_depend_on_the_jobs(void)
{
    struct assessed one, three;
    assess(&one, THREE, 1);
    assess(&three, THREE, 3);
    CHECK(one.rows->len > 10);
    CHECK_INT(one.assessment.outcome.checked, 2 * one.rows->len);
    CHECK_INT(outcome_result(&one.assessment.outcome), RESULT_PASSED);
    for (guint i = 0; i < 2 * one.rows->len; i++) {
        CHECK_INT(one.assessment.runs[i].outage_ns, three.assessment.runs[i].outage_ns);
        CHECK_INT(one.assessment.runs[i].service, three.assessment.runs[i].service);
    }
    assessed_clear(&one);
    assessed_clear(&three);
}

static const struct test_case cases[] = {
    {"each kind of run has its service and its outcome", each_kind_of_run_has_its_service_and_its_outcome},
    {"the standard rows do not depend on the jobs", the_standard_rows_do_not_depend_on_the_jobs},
    {NULL, NULL},
};

const struct test_suite test_suite_assess = {"assess", cases};
