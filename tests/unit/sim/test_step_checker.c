/* Feeds the step checker steps that differ slightly from those of a correct run. */
#include <string.h>

#include "protocol/node_internal.h"
#include "sim/record/step_check.h"
#include "sim/run/simulation.h"
#include "tests/support/test.h"

#define ENSEMBLE                                                                                                       \
    "clients 2\nset sessionTimeout 4s\nworkload watch rate=20/s\nat 3s crash leader for 1s\nat 6s reset clients | "    \
    "servers\nrun for 10s\n"
#define COMMIT                                                                                                         \
    "atomic-commit 3pc coordinator=coordinator participants=A,B\nwhen coordinator sends precommit crash "              \
    "coordinator\nrun for 10s\n"

enum lie {
    LIE_NONE,
    LIE_CLOCK,  /* the step was a millisecond later */
    LIE_SILENT, /* it sent nothing */
    LIE_MUTE,   /* it told its application nothing of sessions */
    LIE_BLIND,  /* nor of events */
    LIE_DEAF,   /* in a trial it does nothing at all */
};

static struct {
    enum lie lie;
    enum node_kind kind;
    world_step_watcher *before, *after;
} liar;

static void do_nothing(struct node *node, const struct input *input, struct outputs *outputs)
{
    (void)node;
    (void)input;
    (void)outputs;
}

static void lie_before(void *self, const struct world *world, uint32_t index, const struct input *input)
{
    struct node *node = world->nodes[index].node;
    const struct node_behaviour *real = node->behaviour;
    struct node_behaviour deaf = *real;
    deaf.step = do_nothing;
    deaf.check = NULL;
    node->behaviour = liar.lie == LIE_DEAF && world->nodes[index].kind == liar.kind ? &deaf : real;
    liar.before(self, world, index, input);
    node->behaviour = real;
}

static void relabel(struct outputs *outputs, enum output_type from, enum output_type to)
{
    for (size_t i = 0; i < outputs->count; i++) {
        outputs->items[i].type = outputs->items[i].type == from ? to : outputs->items[i].type;
    }
}

static void lie_after(void *self, const struct world *world, uint32_t index, const struct input *input)
{
    enum lie lie = world->nodes[index].kind == liar.kind ? liar.lie : LIE_NONE;
    enum output_type hidden = lie == LIE_SILENT  ? OUTPUT_SEND
                              : lie == LIE_MUTE  ? OUTPUT_SESSION
                              : lie == LIE_BLIND ? OUTPUT_EVENT
                                                 : OUTPUT_LOG;
    struct input shown = *input;
    shown.now += lie == LIE_CLOCK ? NS_PER_MS : 0;
    relabel(world->outputs, hidden, OUTPUT_LOG);
    liar.after(self, world, index, &shown);
    relabel(world->outputs, OUTPUT_LOG, hidden);
}

static void step_in(void *self, struct world *world, const struct world_event *event)
{
    (void)self;
    if (event != NULL && world->after_step != NULL && world->after_step != lie_after) {
        liar.before = world->before_step;
        liar.after = world->after_step;
        world_set_step_watchers(world, lie_before, lie_after, world->step_watcher_self);
    }
}

/* The first one. */
static int64_t failed_check_with(const char *text, enum node_kind kind, enum lie lie)
{
    struct scenario *scenario = scenario_parse("test", text, strlen(text), 1, NULL, NULL);
    struct record *record = record_new();
    int64_t step_check = STEP_CHECK_NONE;
    liar.lie = lie;
    liar.kind = kind;
    CU_ASSERT_FATAL(scenario != NULL &&
                    simulation_run(scenario, &(struct simulation_options){.seed = 1, .gate = step_in}, record, NULL));
    for (guint i = record->observations->len; i-- > 0;) {
        const struct observation *said = &g_array_index(record->observations, struct observation_row, i).observation;
        step_check = said->type == OBSERVE_MISSTEP ? said->value[0] : step_check;
    }
    record_free(record);
    scenario_free(scenario);
    return step_check;
}

static void correct_nodes_break_no_rule(void)
{
    CU_ASSERT_EQUAL(failed_check_with(ENSEMBLE, NODE_SERVER, LIE_NONE), STEP_CHECK_NONE);
    CU_ASSERT_EQUAL(failed_check_with(COMMIT, NODE_PARTICIPANT, LIE_NONE), STEP_CHECK_NONE);
}

static void a_timer_that_is_a_millisecond_off_is_noticed(void)
{
    CU_ASSERT_EQUAL(failed_check_with(ENSEMBLE, NODE_CLIENT, LIE_CLOCK), STEP_CHECK_TIMER);
    CU_ASSERT_EQUAL(failed_check_with(ENSEMBLE, NODE_SERVER, LIE_CLOCK), STEP_CHECK_VOTING);
    CU_ASSERT_EQUAL(failed_check_with(COMMIT, NODE_PARTICIPANT, LIE_CLOCK), STEP_CHECK_SITE_TIMEOUT);
}

static void what_is_left_unsaid_is_noticed(void)
{
    CU_ASSERT_NOT_EQUAL(failed_check_with(ENSEMBLE, NODE_CLIENT, LIE_MUTE), STEP_CHECK_NONE);
    CU_ASSERT_EQUAL(failed_check_with(ENSEMBLE, NODE_CLIENT, LIE_BLIND), STEP_CHECK_WATCHES);
    CU_ASSERT_EQUAL(failed_check_with(ENSEMBLE, NODE_CLIENT, LIE_SILENT), STEP_CHECK_TIMER);
    CU_ASSERT_EQUAL(failed_check_with(COMMIT, NODE_PARTICIPANT, LIE_SILENT), STEP_CHECK_CONCLUSION);
}

static void a_node_that_swallows_nonsense_is_noticed(void)
{
    CU_ASSERT_EQUAL(failed_check_with(ENSEMBLE, NODE_CLIENT, LIE_DEAF), STEP_CHECK_BAD_INPUT);
    CU_ASSERT_EQUAL(failed_check_with(ENSEMBLE, NODE_SERVER, LIE_DEAF), STEP_CHECK_BAD_INPUT);
    CU_ASSERT_EQUAL(failed_check_with(COMMIT, NODE_PARTICIPANT, LIE_DEAF), STEP_CHECK_BAD_INPUT);
}

static const struct test_case cases[] = {
    {"correct nodes break no rule", correct_nodes_break_no_rule},
    {"a timer that is a millisecond off is noticed", a_timer_that_is_a_millisecond_off_is_noticed},
    {"what is left unsaid is noticed", what_is_left_unsaid_is_noticed},
    {"a node that swallows nonsense is noticed", a_node_that_swallows_nonsense_is_noticed},
    {NULL, NULL},
};

const struct test_suite test_suite_step_checker = {"step_checker", cases};
