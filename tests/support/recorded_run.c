#include "tests/support/recorded_run.h"

#include <string.h>

#include "checker/drivers/runs/run_options.h"
#include "tests/support/test.h"

struct record *recorded_run_at(const char *text, uint64_t seed, enum record_level level)
{
    g_autoptr(GError) error = NULL;
    struct scenario *scenario = scenario_parse("test", text, strlen(text), seed, run_vocabulary(), &error);
    CHECK_TEXT(error == NULL ? "" : error->message, "");
    CU_ASSERT_FATAL(scenario != NULL);
    struct record *record = record_new();
    CU_ASSERT_FATAL(simulation_run(
        scenario, &(struct simulation_options){.seed = seed, .version = "test", .level = level}, record, NULL));
    scenario_free(scenario);
    return record;
}

struct record *recorded_run(const char *text, uint64_t seed)
{
    return recorded_run_at(text, seed, RECORD_OPS);
}
