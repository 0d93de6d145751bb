/* What guard concludes from synthetic answers of its jobs. */
#include "checker/campaign/guard/guard.h"
#include "tests/support/test.h"

#define RULE(checked) "'rules': [{'rule': 'r', 'verdict': 'holds', 'checked': " #checked "}]"
#define NO_CRASH "'verdicts': [{'guarantee': 'no-crash', 'verdict': 'holds', 'checked': 9}]"
#define SWEPT(idle) "{'summary': true, 'runs': 1, 'rules': [{'rule': 'r', 'holds': 1, 'nothing_to_check': " #idle "}]}"

static struct guard_target *begin(struct guard *guard, enum guard_part part)
{
    struct guard_target *target = g_new(struct guard_target, 1);
    *target = (struct guard_target){.part = part, .path = g_strdup("a.scn")};
    guard_init(guard);
    g_ptr_array_add(guard->targets, target);
    return target;
}

static void answer(struct guard *guard, struct child job, const char *json)
{
    g_autoptr(GString) output = job.output = g_string_new(json);
    g_autoptr(GString) errors = job.errors = g_string_new(NULL);
    g_strdelimit(g_string_append_c(output, '\n')->str, "'", '"');
    guard_read_answer(guard, guard->targets->pdata[0], &(struct campaign_task){.seed = 1, .count = 1}, &job);
    CHECK_INT(errors->len, 0);
}

static void conclude(struct guard *guard, enum guard_result result, enum exit_status status, const char *gaps)
{
    guard_judge_unchecked(guard);
    guard_conclude(guard);
    g_autofree char *text = outcome_gaps_text(&guard->outcome);
    CHECK_INT(guard->result, result);
    CHECK_INT(outcome_status(&guard->outcome), status);
    CHECK_TEXT(text, gaps);
    guard_clear(guard);
}

static const struct child exited = {.end = CHILD_EXITED, .cpu_seconds = 5};

static void check_explorations(void)
{
    static const struct {
        const char *json, *gaps;
        enum exit_status status;
    } rows[] = {
        {"{'end_reason': 'complete', " RULE(1) "}", "", STATUS_AS_EXPECTED},
        {"{'end_reason': 'complete', " RULE(1) ", 'warnings': ['w']}", "a.scn: w", STATUS_AS_EXPECTED},
        {"{'end_reason': 'complete', " NO_CRASH ", " RULE(0) "}", "the part 'explorations' checked nothing",
         STATUS_BROKEN},
        {"{'end_reason': 'time', " RULE(1) "}", "no exploration was complete", STATUS_BROKEN},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        struct guard guard;
        begin(&guard, PART_EXPLORATIONS);
        answer(&guard, exited, rows[i].json);
        conclude(&guard, rows[i].status == STATUS_BROKEN ? GUARD_INCOMPLETE : GUARD_NOT_COMPARED, rows[i].status,
                 rows[i].gaps);
    }
}

static void check_busy_machine(void)
{
    struct guard guard;
    const struct guard_target *target = begin(&guard, PART_EXPLORATIONS);
    answer(&guard, (struct child){.end = CHILD_EXITED, .cpu_seconds = 0.01},
           "{'end_reason': 'time', 'warnings': ['w']}");
    CHECK(!target->is_finished && target->runs == 0);
    answer(&guard, exited, "{'end_reason': 'complete', " RULE(1) "}");
    conclude(&guard, GUARD_NOT_COMPARED, STATUS_AS_EXPECTED, "");
}

static void check_batches(void)
{
    struct guard guard;
    begin(&guard, PART_CHAOS);
    answer(&guard, exited, SWEPT(1));
    conclude(&guard, GUARD_INCOMPLETE, STATUS_BROKEN, "a.scn: 'r' had nothing to check (and 1 more)");
    begin(&guard, PART_CHAOS);
    answer(&guard, exited, SWEPT(1));
    answer(&guard, exited, SWEPT(0));
    conclude(&guard, GUARD_NOT_COMPARED, STATUS_AS_EXPECTED, "");
}

static void check_deaths(void)
{
    for (enum guard_part part = 0; part < PART_COMPARE; part++) {
        struct guard guard;
        begin(&guard, part)->has_checked = true;
        answer(&guard, (struct child){.end = CHILD_NO_RESOURCE, .status = STATUS_MACHINE, .reason = "full"}, "");
        conclude(&guard, GUARD_INCOMPLETE, STATUS_MACHINE, "a.scn has no result: full");
        begin(&guard, part);
        answer(&guard, (struct child){.end = CHILD_INTERNAL_ERROR, .status = STATUS_MACHINE}, "{");
        conclude(&guard, GUARD_BROKE, STATUS_BROKEN, "");
    }
}

static const struct test_case cases[] = {
    {"the gaps of an exploration are kept, and one must be complete", check_explorations},
    {"an exploration that got no time has another turn", check_busy_machine},
    {"a rule counts if any batch checks it", check_batches},
    {"a crash is a failure, and a failure of the machine is a gap", check_deaths},
    {NULL, NULL},
};

const struct test_suite test_suite_guard = {"guard", cases};
