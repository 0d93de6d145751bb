/* The timeline says who was up, cut off or leading under each kind of fault. */
#include "checker/timeline/clock_errors.h"
#include "checker/timeline/restarts.h"
#include "checker/timeline/timeline.h"
#include "tests/support/recorded_run.h"
#include "tests/support/test.h"

#define MS INT64_C(1000000)
#define THREE "servers 3\nclients 1\nworkload register rate=20/s read=0%\nrun for 10s\n"

static void a_paused_leader_keeps_its_role_and_a_crashed_one_does_not(void)
{
    struct record *record = recorded_run(THREE "at 2s pause leader for 100ms\nat 3s crash leader for 3s\n", 1);
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, 2000 * MS);
    int32_t first = timeline->leader;
    CU_ASSERT_FATAL(first >= 0);
    const struct node_condition *node = &timeline->nodes[first];
    CHECK(node->is_paused && node->role == LOOK_LEADS && timeline->stopped == 1);
    timeline_advance(timeline, 2100 * MS);
    CHECK_INT(condition_look(node, node->role), LOOK_LEADS);
    timeline_advance(timeline, 3000 * MS);
    CHECK(node->end != NULL && timeline->leader_end == node->end && node->role == LOOK_USUAL && !node->serves);
    CHECK_INT(timeline_advance(timeline, RECORD_NEVER), RECORD_NEVER);
    CHECK(timeline->leader != first && timeline->leader_end == NULL && timeline->stopped == 0);
    CHECK_INT(condition_look(node, node->role), LOOK_FOLLOWS);
    timeline_free(timeline);
    record_free(record);
}

static void links_follow_directions_and_neutral_values(void)
{
    struct record *record = recorded_run(THREE "at 1s one-way 1 -> 2 for 1s\nat 1s slow-link 1 | 3 300%\n"
                                               "at 2s slow-link 1 | 3 100.0%\nat 3s isolate 3\nat 4s heal\n",
                                         1);
    struct timeline *timeline = timeline_new(record, TIMELINE_LINKS);
    const struct links *links = &timeline->links;
    timeline_advance(timeline, 1000 * MS);
    CHECK(links_state(links, 0, 1) == (LINK_BLOCKED | LINK_PARTED) && links_state(links, 1, 0) == 0);
    CHECK(links_state(links, 0, 2) == LINK_SLOW && links_state(links, 2, 0) == LINK_SLOW);
    timeline_advance(timeline, 2000 * MS);
    CHECK(links->cut_count == 0 && links_state(links, 0, 2) == 0);
    timeline_advance(timeline, 3000 * MS);
    CHECK_INT(links->cut_count, 6);
    timeline_free(timeline);
    g_autoptr(GArray) apart = timeline_disruptions(record, 0);
    g_autoptr(GArray) joined = timeline_disruptions(record, 1000 * MS);
    CU_ASSERT_FATAL(apart->len == 2 && joined->len == 1);
    CHECK_INT(g_array_index(apart, struct timeline_period, 1).from_ns, 3000 * MS);
    CHECK_INT(g_array_index(joined, struct timeline_period, 0).until_ns, 4000 * MS);
    record_free(record);
}

static void a_range_gives_its_drawn_value(void)
{
    struct record *record = recorded_run(THREE "at 1s disk-stall 3 1..2s\nat 2s clock-jump 1 30..31s\n"
                                               "at 3s clock-offset 2 30..31s for 2s\n",
                                         1);
    g_autoptr(GArray) errors = clock_errors_of(record);
    CU_ASSERT_FATAL(errors->len == 3);
    for (guint i = 0; i < 2; i++) {
        int64_t error_ns = g_array_index(errors, struct clock_error, i).error_ns;
        CHECK(error_ns > 30000 * MS && error_ns < 31000 * MS);
    }
    CHECK_INT(g_array_index(errors, struct clock_error, 2).error_ns, 0);
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, 1000 * MS);
    CHECK(timeline->nodes[2].stalled_until_ns > 2000 * MS && timeline->nodes[2].stalled_until_ns < 3000 * MS);
    timeline_free(timeline);
    record_free(record);
}

static void a_supervisor_starts_a_server_without_a_row(void)
{
    struct record *record =
        recorded_run(THREE "set supervisor 1s\nat 1s crash 1 for 1s\nat 1s configure 1 servers=2,3\n"
                           "at 5s configure 1 servers=1,2,3\n",
                     1);
    g_autoptr(GArray) faults = faults_with_restarts(record);
    CHECK_INT(faults->len, record->faults->len + 1);
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, 4800 * MS);
    CHECK(timeline->nodes[0].end != NULL && fault_is_exit(timeline->nodes[0].end, EXIT_NOT_LISTED));
    timeline_advance(timeline, 9000 * MS);
    CHECK_INT(timeline->stopped, 0);
    timeline_free(timeline);
    record_free(record);
}

static void a_hold_on_real_clients_runs_out_and_its_heal_leaves_other_cuts(void)
{
    struct record *record = recorded_run("servers 3\nat 1s partition 1 | 2\nrun for 2s\n", 1);
    const struct fault_row rows[] = {
        {3000 * MS, record->seq + 1, FAULT_PARTITION, -1, -1, .origin = ORIGIN_LIVE, .lasts_ns = 500 * MS},
        {4000 * MS, record->seq + 2, FAULT_HEAL, -1, -1, .origin = ORIGIN_LIVE, .is_end = true},
    };
    g_array_append_vals(record->faults, rows, ARRAY_LENGTH(rows));
    struct timeline *timeline = timeline_new(record, TIMELINE_LINKS);
    CHECK_INT(timeline_advance(timeline, 3000 * MS), 3500 * MS);
    CHECK(timeline->links.hold != NULL);
    timeline_advance(timeline, 3500 * MS);
    CHECK(timeline->links.hold == NULL);
    timeline_advance(timeline, 4000 * MS);
    CHECK_INT(timeline->links.cut_count, 2);
    timeline_free(timeline);
    record_free(record);
}

static void under_chaos_only_running_servers_commit_and_all_ends_well(void)
{
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct record *record = recorded_run(THREE "chaos 0s..8s\nquiet from 8s\n", seed);
        struct timeline *timeline = timeline_new(record, TIMELINE_LINKS);
        uint64_t seq = 0, wrong = 0;
        for (struct timeline_step step; timeline_next(timeline, &step); seq = step.seq) {
            bool commits = step.said != NULL && step.said->observation.type == OBSERVE_COMMITTED;
            wrong +=
                step.seq < seq || (commits && condition_look(&timeline->nodes[step.node], LOOK_USUAL) != LOOK_USUAL);
        }
        for (guint i = 0; i < timeline->links.count * timeline->links.count; i++) {
            wrong += timeline->links.states[i] != 0;
        }
        CHECK_INT(wrong, 0);
        timeline_free(timeline);
        record_free(record);
    }
}

static const struct test_case cases[] = {
    {"a paused leader keeps its role and a crashed one does not",
     a_paused_leader_keeps_its_role_and_a_crashed_one_does_not},
    {"links follow directions and neutral values", links_follow_directions_and_neutral_values},
    {"a range gives its drawn value", a_range_gives_its_drawn_value},
    {"a supervisor starts a server without a row", a_supervisor_starts_a_server_without_a_row},
    {"a hold on real clients runs out and its heal leaves other cuts",
     a_hold_on_real_clients_runs_out_and_its_heal_leaves_other_cuts},
    {"under chaos only running servers commit and all ends well",
     under_chaos_only_running_servers_commit_and_all_ends_well},
    {NULL, NULL},
};

const struct test_suite test_suite_timeline = {"timeline", cases};
