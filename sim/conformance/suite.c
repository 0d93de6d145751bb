#include "sim/conformance/suite.h"

#include "sim/conformance/cases.h"

static void (*const test_cases[])(struct conformance_test *test) = {
    test_case_timeouts,
    test_case_passwords,
    test_case_expiry,
    test_case_connection_limit,
    test_case_bad_handshakes,
    test_case_read_only,
    test_case_local_sessions,
    test_case_cut_requests,
    test_case_odd_requests,
    test_case_odd_paths,
    test_case_large_requests,
    test_case_unknown_requests,
    test_case_digests,
    test_case_sasl,
    test_case_certificates,
    test_case_networks,
    test_case_addresses,
    test_case_subjects,
    test_case_permissions,
    test_case_acls_shown,
    test_case_watches,
    test_case_containers_and_ttl,
    test_case_listings,
    test_case_limits,
    test_case_statistics,
    test_case_counters,
    test_case_masks,
    test_case_files,
    test_case_damaged_log,
    test_case_damaged_snapshot,
    test_case_crafted_snapshot,
    test_case_crafted_log,
    test_case_epoch_files,
    test_case_bad_reconfigs,
    test_case_good_reconfig,
    test_case_votes,
};

void conformance_suite_run(const struct world *world, uint32_t rounds, uint32_t node, struct record *record)
{
    struct assertion_result results[ASSERTION_COUNT] = {0};
    for (uint64_t i = 0; i < (uint64_t)rounds * ARRAY_LENGTH(test_cases); i++) {
        struct random random;
        world_stream(world, "visits", i, &random);
        struct conformance_test *test = test_new(&random, world->outputs, results);
        test_cases[i % ARRAY_LENGTH(test_cases)](test);
        test_free(test);
    }
    for (int64_t assertion = 0; assertion < ASSERTION_COUNT; assertion++) {
        const struct assertion_result *found = &results[assertion];
        struct observation visited = {OBSERVE_VISITED,
                                      {assertion, found->count, found->which, found->expected, found->seen}};
        if (found->count > 0) {
            record_observe(record, node, (int64_t)world->now, &visited);
        }
    }
}
