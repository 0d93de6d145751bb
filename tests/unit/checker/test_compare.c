/* A comparison of synthetic sides, which are scripts that print fixed results. */
#include <sys/stat.h>

#include "checker/drivers/campaign/compare/runs.h"
#include "sim/base/host/scratch.h"
#include "tests/support/test.h"

#define RUN(rest) "echo '{\"seed\": 1, \"digest\": \"ab\", " rest "}'"
#define GOOD RUN("\"events\": 3, \"as_expected\": true, \"longest_outage\": {\"duration_ns\": 7}")

static scratch_path *side_that(const char *sweeps)
{
    g_autofree char *text =
        g_strdup_printf("#!/bin/sh\ncase \"$*\" in *--seeds*) %s;; *) echo zksim 1;; esac\n", sweeps);
    scratch_path *path = scratch_file(".sh", text, NULL);
    CHECK(chmod(path, 0700) == 0);
    return path;
}

static void check_sides(void)
{
    static const struct {
        const char *script, *verdict;
        enum behaviour behaviour;
        enum exit_status status;
    } rows[] = {
        {GOOD, "as expected", BEHAVIOUR_SAME, STATUS_AS_EXPECTED},
        {RUN("\"as_expected\": true"), "as expected", BEHAVIOUR_UNKNOWN, STATUS_BROKEN},
        {RUN("\"rules\": [{\"rule\": \"r\", \"verdict\": \"violated\"}]"), "violates 'r'", BEHAVIOUR_DIFFERENT,
         STATUS_BROKEN},
        {RUN("\"error\": \"x\""), "no result: x", BEHAVIOUR_DIFFERENT, STATUS_BROKEN},
        {"kill -KILL $$", NULL, BEHAVIOUR_UNKNOWN, STATUS_MACHINE},
    };
    g_autoptr(scratch_path) scenario = scratch_file(".scn", "run for 1s\n", NULL);
    g_autoptr(scratch_path) base = side_that(GOOD);
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        g_autoptr(scratch_path) changed = side_that(rows[i].script);
        g_autoptr(GError) error = NULL;
        const struct compare_order order = {.base = {.program = base},
                                            .changed = {.program = changed},
                                            .scenarios = (char *[]){scenario, NULL},
                                            .first_seed = 1,
                                            .seed_count = 1,
                                            .jobs = 1};
        struct comparison *comparison = compare_run(&order, &error);
        CU_ASSERT_PTR_NOT_NULL_FATAL(comparison);
        CHECK_INT(comparison->behaviour, rows[i].behaviour);
        CHECK_INT(outcome_status(&comparison->outcome), rows[i].status);
        CHECK_INT(run_at(comparison->scenarios, BASE, 0)->figures.values[MEASURE_LONGEST_OUTAGE], 7);
        CHECK(g_strcmp0(run_at(comparison->scenarios, CHANGED, 0)->verdict, rows[i].verdict) == 0);
        comparison_free(comparison);
    }
}

static void check_without_histories(void)
{
    g_autoptr(scratch_path) scenario = scratch_file(".scn", "run for 1s\n", NULL);
    g_autoptr(scratch_path) base = side_that(GOOD);
    g_autoptr(scratch_path) other =
        side_that("echo '{\"seed\": 1, \"digest\": \"cd\", \"events\": 3, \"as_expected\": true}'");
    for (int differs = 0; differs < 2; differs++) {
        const struct compare_order order = {.base = {.program = base},
                                            .changed = {.program = differs ? other : base},
                                            .scenarios = (char *[]){scenario, NULL},
                                            .first_seed = 1,
                                            .seed_count = 1,
                                            .jobs = 1,
                                            .may_lack_seeds = true,
                                            .reads_no_histories = true};
        struct comparison *comparison = compare_run(&order, NULL);
        CU_ASSERT_PTR_NOT_NULL_FATAL(comparison);
        CHECK_INT(comparison->behaviour, differs ? BEHAVIOUR_UNKNOWN : BEHAVIOUR_SAME);
        CHECK_INT(outcome_status(&comparison->outcome), STATUS_AS_EXPECTED);
        comparison_free(comparison);
    }
}

static const struct test_case cases[] = {
    {"digests alone never show another behaviour", check_without_histories},
    {"the behaviour and the status follow from what the sides print", check_sides},
    {NULL, NULL},
};

const struct test_suite test_suite_compare = {"compare", cases};
