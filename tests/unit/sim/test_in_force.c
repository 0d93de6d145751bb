/* Faults compose: the end of one undoes only what that one did. */
#include <inttypes.h>
#include <string.h>

#include "sim/run/ensemble.h"
#include "sim/run/plan.h"
#include "tests/support/test.h"
#include "tests/support/tier.h"

#define SERVERS 3U
#define SIDES 3U

static const char *const guarantees[] = {NULL};
static const struct scenario_vocabulary words = {.guarantees = guarantees};

struct run {
    struct scenario *scenario;
    struct simulation_options options;
    struct record *record;
    struct simulation *simulation;
};

static struct run *start(const char *text, uint64_t seed)
{
    GError *error = NULL;
    struct run *run = g_new(struct run, 1);
    *run = (struct run){scenario_parse("test", text, strlen(text), seed, &words, &error),
                        {.seed = seed, .level = RECORD_OPS, .trail = simulation_trail_new()},
                        record_new(),
                        NULL};
    CHECK_TEXT(error == NULL ? "" : error->message, "");
    CU_ASSERT_FATAL(run->scenario != NULL);
    run->simulation = simulation_new(run->scenario, &run->options, run->record, &error);
    CU_ASSERT_FATAL(run->simulation != NULL);
    return run;
}

static const struct world *world_at(struct run *run, uint64_t ms)
{
    CHECK(simulation_advance(run->simulation, ms * NS_PER_MS, UINT32_MAX));
    return simulation_ensemble(run->simulation)->world;
}

/* Returns the digest. */
static uint64_t finish(struct run *run)
{
    simulation_free(run->simulation);
    uint64_t digest = run->record->run.digest;
    record_free(run->record);
    simulation_trail_free(run->options.trail);
    scenario_free(run->scenario);
    g_free(run);
    return digest;
}

/* The scenario from which `shrink` starts gives the same run. */
static void finish_and_repeat(struct run *run, uint64_t ms)
{
    world_at(run, ms);
    struct plan *plan = plan_new(run->scenario, run->options.trail, &(struct flaws){0}, run->options.seed);
    g_autofree char *text = plan_text(plan);
    struct run *again = start(text, run->options.seed);
    world_at(again, ms);
    bool is_same = finish(again) == finish(run);
    CHECK_TEXT(is_same ? "" : text, "");
    plan_free(plan);
}

/* ---- all pairs of kinds ---- */

/* What faults have left in the world.  A blackhole is in the connections, which differ from run to run. */
static char *describe(const struct world *world, bool with_pauses)
{
    GString *text = g_string_new(NULL);
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct world_node *node = &world->nodes[i];
        int64_t ahead = (int64_t)(clock_read_wall(&node->clock, world->now) - CLOCK_EPOCH_NS - world->now);
        g_string_append_printf(text, "%s: up %d paused %d cpu %u full %d stalled %d drift %" PRId64 " ahead %.1f\n",
                               node->name, node->life == LIFE_UP || node->starting, node->paused && with_pauses,
                               node->slow_percent, node->disk.full, node->disk_stalled_until > world->now,
                               node->clock.drift_ppm, (double)ahead / 1e9);
    }
    for (size_t i = 0; i < world->network.pair_count; i++) {
        const struct path *path = &world->network.paths[i];
        g_string_append_printf(text, "%d%d%d/%u/%u/%u/%u ", path->blocked, path->clogged, path->blocked_ports,
                               path->slow_percent, path->loss_ppm, path->reset_ppm, path->torn_ppm);
    }
    return g_string_free(text, FALSE);
}

/* Of the connections between servers, a blackhole silences those up to `serial` on the paths that it has alone. */
static bool has_same_blackholes(const struct world *world, const struct world *alone, uint64_t serial)
{
    bool has = true;
    for (uint32_t i = 0; i < world->network.count; i++) {
        const struct connection *of = &world->network.connections[i];
        uint32_t from = of->ends[0].node, to = of->ends[1].node;
        if (of->serial != 0 && from < SERVERS && to < SERVERS) {
            has &= (of->is_blackholed && network_path(&world->network, from, to)->blackholed) ==
                   (of->serial <= serial && network_path(&alone->network, from, to)->blackholed);
        }
    }
    return has;
}

/* Holds need a jar, so tests/java/holds.py overlaps them. */
static bool has_end(enum fault_kind kind)
{
    return (fault_info(kind)->opposite != FAULT_NONE && !fault_is((int32_t)kind, FAULT_OF_THREADS)) ||
           fault_is((int32_t)kind, FAULT_RUNS_OUT);
}

/* Side 1 is wider than side 0.  Side 2 is its reverse, or another node. */
static char *line_of(enum fault_kind kind, unsigned side, unsigned value, unsigned from_ms, unsigned until_ms)
{
    static const char *const left[SIDES] = {"server 1", "server 1 server 2", "server 2"};
    static const char *const right[SIDES] = {"server 2 server 3 client 1", "server 3 client 1", "server 1"};
    static const char *const values[][2] = {[FAULT_UNIT_NONE] = {"", ""},
                                            [FAULT_UNIT_FACTOR] = {"200%", "300%"},
                                            [FAULT_UNIT_SHARE] = {"1%", "2%"},
                                            [FAULT_UNIT_DURATION] = {"", ""},
                                            [FAULT_UNIT_STEP] = {"2s", "3s"},
                                            [FAULT_UNIT_DRIFT] = {"20ppm", "30ppm"},
                                            [FAULT_UNIT_PORT] = {"election", "quorum"}};
    const struct fault_info *info = fault_info(kind);
    CU_ASSERT_FATAL(info->unit < G_N_ELEMENTS(values) && values[info->unit][value] != NULL);
    bool is_pair = info->targets == FAULT_TARGETS_PAIR;
    return g_strdup_printf("at %ums %s %s %s %s %s %s %ums\n", from_ms, info->name, left[side],
                           !is_pair            ? ""
                           : info->is_directed ? "->"
                                               : "|",
                           is_pair ? right[side] : "", values[info->unit][value],
                           info->unit == FAULT_UNIT_DURATION ? "" : "for", until_ms - from_ms);
}

static void check_pair(enum fault_kind first, enum fault_kind second, unsigned side, unsigned value, bool is_nested)
{
    static const char head[] = "servers 3\nclients 1\nrun for 2s\nat 900ms backup-disk servers\n";
    g_autofree char *a = line_of(first, 0, 0, 1000, is_nested ? 1030 : 1020);
    g_autofree char *b = line_of(second, side, value, 1010, is_nested ? 1020 : 1030);
    g_autofree char *both_text = g_strconcat(head, a, b, NULL);
    g_autofree char *alone_text = g_strconcat(head, is_nested ? a : b, NULL);
    struct run *both = start(both_text, 1), *alone = start(alone_text, 1);
    bool stops = fault_info(is_nested ? second : first)->opposite == FAULT_RESTART;
    bool with_pauses = !stops || side == 2; /* a pause needs its process */
    g_autofree char *none = describe(world_at(both, 999), true);
    uint64_t serial = world_at(both, is_nested ? 1000 : 1010)->network.serial;
    const struct world *world = world_at(both, 1025), *other = world_at(alone, 1025);
    g_autofree char *found = describe(world, with_pauses), *wanted = describe(other, with_pauses);
    g_autofree char *whole = describe(other, true);
    CHECK(!g_str_equal(whole, none) || (is_nested ? first : second) == FAULT_BLACKHOLE);
    bool is_right = g_str_equal(found, wanted) && has_same_blackholes(world, other, serial);
    g_autofree char *after = describe(world_at(both, 1035), true);
    is_right &= g_str_equal(after, none) && has_same_blackholes(world, other, 0);
    CHECK_TEXT(is_right ? "" : both_text, "");
    finish(alone);
    finish_and_repeat(both, 1040);
}

/* Faults of different parts of a machine get one variant each, unless there is time for all. */
static void after_one_fault_the_world_is_as_with_the_other_alone(void)
{
    const unsigned variants = SIDES * 4;
    unsigned pairs = 0;
    for (enum fault_kind first = 0; first < FAULT_KIND_COUNT; first++) {
        for (enum fault_kind second = 0; second < FAULT_KIND_COUNT && has_end(first); second++) {
            const struct fault_info *a = fault_info(first), *b = fault_info(second);
            bool gets_all = tier_is_slowest() || a->class == b->class || a->opposite == b->opposite;
            for (unsigned i = 0; i < variants && has_end(second); i++) {
                if ((gets_all && (i % 2 == 0 || b->unit != FAULT_UNIT_NONE)) || i == pairs % variants) {
                    check_pair(first, second, i / 4, i % 2, i / 2 % 2 == 0);
                }
            }
            pairs += has_end(second);
        }
    }
    CHECK(pairs >= 21 * 21);
}

/* ---- other ends ---- */

static void other_ends_leave_what_they_should(void)
{
    static const struct {
        const char *lines, *same_as;
    } cases[] = {
        {"at 1s block-port servers | all election\nat 2s block-port servers | all client for 1s",
         "at 1s block-port servers | all election"},
        {"at 1s crash 1\nat 2s rolling-restart servers every 2s", "at 1s crash 1"},
        {"at 1s crash 1 for 20s\nat 2s crash 1\nat 3s restart 1", ""},
        {"at 1s crash 1\nat 2s restart 1\nat 4s crash 1 for 1s", ""},
        {"at 1s crash 1 for 5s\nat 2s restart 1\nat 4s crash 1", "at 1s crash 1"},
        {"at 1s pause 1\nat 2s crash 1 for 1s\nat 5s pause 1 for 1s", ""},
        {"at 1s isolate 1\nat 2s heal\nat 3s isolate 1 for 1s", ""},
        {"at 1s isolate 1\nat 2s heal 1 | servers\nat 3s isolate 1 for 1s", "at 1s partition 1 | clients"},
        {"at 1s loss 1 | 2 5%\nat 2s loss 1 | 2 0% for 1s", "at 1s loss 1 | 2 5%"},
        {"at 1s slow-cpu 1 200%\nat 2s slow-cpu 1 300%\nat 3s slow-cpu 1 200% for 1s", "at 1s slow-cpu 1 300%"},
        {"at 1s clock-jump 1 2s\nat 2s clock-offset 1 9s for 2s\nat 3s clock-jump 1 1s", "at 1s clock-jump 1 3s"},
        {"set sessionTimeout 4s\nat 2s expire clients\nat 3s partition clients | 1", "at 1s partition clients | 1"},
        {"set sessionTimeout 4s\nat 2s expire clients\nat 3s expire clients\nat 3s isolate clients for 1s", ""},
        {"set sessionTimeout 30s\nat 2s expire clients\nat 3s isolate clients for 1s", "at 1s isolate clients"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        static const char head[] = "servers 3\nclients 1\nworkload register rate=1/s\nrun for 30s\n";
        g_autofree char *text = g_strconcat(head, cases[i].lines, NULL);
        g_autofree char *other_text = g_strconcat(head, cases[i].same_as, NULL);
        struct run *run = start(text, 1), *other = start(other_text, 1);
        g_autofree char *found = describe(world_at(run, 12000), true), *wanted = describe(world_at(other, 12000), true);
        CHECK_TEXT(g_str_equal(found, wanted) ? "" : text, "");
        finish(other);
        finish_and_repeat(run, 25000);
    }
}

static void a_blackhole_that_outlasts_a_cut_spares_newer_connections(void)
{
    struct run *run = start("servers 3\nclients 1\nat 1s blackhole servers | servers\nat 2s crash 3 for 100ms\n"
                            "at 4s blackhole servers | servers for 1s\nrun for 9s\n",
                            1);
    struct run *alone = start("servers 3\nclients 1\nat 1s blackhole servers | servers\nrun for 9s\n", 1);
    uint64_t serial = world_at(run, 1000)->network.serial;
    const struct world *other = world_at(alone, 1100);
    CHECK(!has_same_blackholes(world_at(run, 4500), other, serial));
    CHECK(has_same_blackholes(world_at(run, 5001), other, serial));
    finish(alone);
    finish(run);
}

static void chaos_ends_no_fault_of_a_line(void)
{
    for (uint64_t seed = 1; seed <= (tier_is_slowest() ? 300U : 20U); seed++) {
        struct run *run = start("servers 5\nworkload register rate=5/s\nat 1s kill 1\nat 1s partition 2 | 3 for 20s\n"
                                "at 1s disk-stall 4 20s\nchaos 2s..20s\nquiet from 22s\nrun for 24s\n",
                                seed);
        for (uint64_t ms = 2000; ms < 21000; ms += 500) {
            const struct world *world = world_at(run, ms);
            CHECK(world->nodes[0].life == LIFE_OFF && network_path(&world->network, 1, 2)->blocked);
            CHECK(world->nodes[3].disk_stalled_until > world->now);
        }
        finish_and_repeat(run, 23000);
    }
}

/* As `ctl` gives them to `serve`. */
static void commands_compose_too(void)
{
    struct run *run = start("servers 3\nclients 1\nat 1s pause 1 for 2s\nrun for 9s\n", 1);
    world_at(run, 2000);
    CHECK(simulation_command(run->simulation, "pause 1 for 3s", &words, NULL));
    CHECK(world_at(run, 4000)->nodes[0].paused);
    CHECK(!world_at(run, 5001)->nodes[0].paused);
    finish(run);
}

static const struct test_case cases[] = {
    {"after one fault the world is as with the other alone", after_one_fault_the_world_is_as_with_the_other_alone},
    {"other ends leave what they should", other_ends_leave_what_they_should},
    {"a blackhole that outlasts a cut spares newer connections",
     a_blackhole_that_outlasts_a_cut_spares_newer_connections},
    {"chaos ends no fault of a line", chaos_ends_no_fault_of_a_line},
    {"commands compose too", commands_compose_too},
    {NULL, NULL},
};

const struct test_suite test_suite_in_force = {"in_force", cases};
