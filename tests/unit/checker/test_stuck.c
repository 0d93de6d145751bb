/* Clients of recipes that are stuck are noticed, those that wait for a reason are not, and the default recipes never get stuck. */
#include <string.h>

#include "checker/finding.h"
#include "checker/passes/check_all.h"
#include "sim/run/simulation.h"
#include "sim/scenario/scenario.h"
#include "tests/support/test.h"

#define MISSES "clients 3\nat 3s isolate client 3 for 15s\nrun for 50s\n"

static struct record *run(const char *text)
{
    static const char *const none[] = {NULL};
    static const struct scenario_vocabulary vocabulary = {.guarantees = none};
    struct simulation_options options = {.seed = 1, .level = RECORD_OPS};
    struct record *record = record_new();
    struct scenario *scenario = scenario_parse("a test", text, strlen(text), 1, &vocabulary, NULL);
    CU_ASSERT_FATAL(scenario != NULL);
    CU_ASSERT_FATAL(simulation_run(scenario, &options, record, NULL));
    scenario_free(scenario);
    return record;
}

/* `check` NULL: no check fails at all.  Frees the record. */
static void expect_check(struct record *record, const char *check)
{
    bool is_found = false;
    check_all(record);
    for (guint i = 0; i < record->findings->len; i++) {
        is_found |= g_strcmp0(((const struct finding *)record->findings->pdata[i])->check, check) == 0;
    }
    CHECK(check == NULL ? record->findings->len == 0 : is_found);
    record_free(record);
}

static int32_t client(const struct record *record, int32_t number)
{
    int32_t node = 0;
    while (g_array_index(record->nodes, struct node_row, node).is_server) {
        node++;
    }
    return node + number - 1;
}

/* Of any node if `node` is -1. */
static int64_t count_said(const struct record *record, int32_t node, enum observation_type type)
{
    int64_t count = 0;
    for (guint i = 0; i < record->observations->len; i++) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        count += (node < 0 || row->node == node) && row->observation.type == type;
    }
    return count;
}

/* ---- barriers ---- */

static void expect_gates(const char *text, int64_t least)
{
    struct record *record = run(text);
    CHECK(count_said(record, client(record, 3), OBSERVE_BARRIER_ENTERED) >= least);
    expect_check(record, NULL);
}

static void who_misses_a_gate_passes_the_later_ones(void)
{
    expect_gates("workload barrier think=5s\n" MISSES, 6);
    expect_gates("workload barrier think=5s rounds=1\n" MISSES, 1);
    expect_gates("workload barrier\nclients 3\nat 9s crash client 3 for 1s\nrun for 30s\n", 12);
    expect_gates("workload barrier\nclients 3\nat 15s crash client 1 for 1s\nrun for 30s\n", 12);
}

static void without_the_count_it_is_left_behind(void)
{
    expect_check(run("workload barrier think=5s variant=seen\n" MISSES), "client-left-behind");
    expect_check(run("workload barrier think=5s variant=seen rounds=1\n" MISSES), "client-left-behind");
    expect_check(run("workload barrier variant=seen\nclients 3\nat 9s crash client 3 for 1s\nrun for 30s\n"),
                 "client-left-behind");
}

/* ---- other recipes ---- */

/* As if the client had slept from its last request before the first event after `from_ns` on, and the others had gone on without it. */
static void put_to_sleep(struct record *record, int32_t node, int64_t from_ns)
{
    uint64_t seq = UINT64_MAX;
    for (guint i = record->events->len; i-- > 0;) {
        const struct event_row *row = &g_array_index(record->events, struct event_row, i);
        if (row->client == node && row->time_ns > from_ns) {
            seq = row->seq;
            g_array_remove_index(record->events, i);
        }
    }
    for (guint i = record->operations->len; i-- > 0;) {
        const struct operation_row *row = &g_array_index(record->operations, struct operation_row, i);
        if (row->client == node && row->invoked_seq > seq) {
            g_array_remove_index(record->operations, i);
        }
    }
    for (guint i = record->observations->len; i-- > 0;) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, i);
        if (row->node == node && row->seq > seq && row->time_ns < record->run.simulated_ns) {
            g_array_remove_index(record->observations, i);
            g_array_set_size(record->skippable, 0);
            record_forget_index(record);
        }
    }
}

static void who_sleeps_through_the_turns_of_others_is_left_behind(void)
{
    static const char *const workloads[] = {"lock", "election hold=1s", "master-worker think=2s", "cache"};
    for (size_t i = 0; i < ARRAY_LENGTH(workloads); i++) {
        char *text = g_strdup_printf("servers 1\nclients 4\nworkload %s\nrun for 30s\n", workloads[i]);
        struct record *record = run(text);
        put_to_sleep(record, client(record, 3), 3 * (int64_t)NS_PER_SECOND);
        expect_check(record, "client-left-behind");
        g_free(text);
    }
}

static void a_znode_of_nobody_stops_a_whole_group(void)
{
    expect_check(run("clients 4\nworkload double-barrier clients=3 hold=2s\n"
                     "script client 4: wait 2s, create /meeting/round-0/p-9\nrun for 40s\n"),
                 "recipe-deadlock");
    expect_check(run("clients 4\nworkload cache clients=3\n"
                     "script client 4: wait 2s, create /cache/readers/r-9 0\nrun for 40s\n"
                     "at 10s clock-jump leader 1h\nat 10s isolate client 4\n"),
                 "recipe-deadlock");
}

static void an_entry_that_cannot_be_deleted_is_retried_in_vain(void)
{
    expect_check(run("clients 3\nworkload queue clients=2 size=1\nscript client 3: wait 1s, "
                     "multi create /queue/entries/a 7 + create /queue/entries/a/b\nrun for 3s\n"),
                 "futile-retry");
}

static void a_producer_that_starts_again_does_not_block_the_queue(void)
{
    struct record *record = run("clients 2\nworkload queue size=20\nat 2s crash client 1 for 1s\nrun for 9s\n");
    CHECK_INT(count_said(record, -1, OBSERVE_ITEM_TAKEN), 20);
    expect_check(record, NULL);
}

static void who_waits_for_a_reason_is_not_stuck(void)
{
    static const char *const texts[] = {
        "clients 4\nworkload lock hold=30s\n",
        "clients 3\nworkload election\n",
        "clients 3\nworkload barrier hold=40s\n",
        "clients 3\nworkload barrier\nat 4s crash client 1\n",
        "clients 3\nworkload barrier variant=seen think=3s\nat 60s crash client 1 for 1s\n",
        "clients 3\nworkload barrier think=3s\nat 3s pause client 3\n",
        "clients 3\nworkload double-barrier\nat 4s crash client 1\n",
        "clients 2\nworkload double-barrier size=3\n",
        "clients 4\nworkload master-worker size=3\nevery 9s crash client 4 for 1s\n",
        "clients 3\nworkload cache think=9s hold=9s\n",
        "clients 4\nworkload queue size=3\n",
        ("clients 2\nworkload letterbox variant=sync think=3s\nwhen read-begun by client 2 reset client 2 | servers\n"
         "when read-begun by client 2 after 10ms pause client 2 for 1s\n"),
    };
    for (size_t i = 0; i < ARRAY_LENGTH(texts); i++) {
        char *text = g_strconcat(texts[i], "servers 1\nrun for 100s\n", NULL);
        expect_check(run(text), NULL);
        g_free(text);
    }
}

static const struct test_case cases[] = {
    {"who misses a gate passes the later ones", who_misses_a_gate_passes_the_later_ones},
    {"without the count it is left behind", without_the_count_it_is_left_behind},
    {"who sleeps through the turns of others is left behind", who_sleeps_through_the_turns_of_others_is_left_behind},
    {"a znode of nobody stops a whole group", a_znode_of_nobody_stops_a_whole_group},
    {"an entry that cannot be deleted is retried in vain", an_entry_that_cannot_be_deleted_is_retried_in_vain},
    {"a producer that starts again does not block the queue", a_producer_that_starts_again_does_not_block_the_queue},
    {"who waits for a reason is not stuck", who_waits_for_a_reason_is_not_stuck},
    {NULL, NULL},
};

const struct test_suite test_suite_stuck = {"stuck", cases};
