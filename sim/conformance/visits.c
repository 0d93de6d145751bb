#include "sim/conformance/visits.h"

#include "sim/conformance/errands.h"

static void (*const errands[])(struct visit *visit) = {
    errand_timeouts,       errand_passwords,      errand_expiry,
    errand_crowd,          errand_bad_handshakes, errand_read_only,
    errand_local_sessions, errand_cut_requests,   errand_odd_requests,
    errand_odd_paths,      errand_large_requests, errand_unknown_requests,
    errand_digests,        errand_sasl,           errand_certificates,
    errand_networks,       errand_addresses,      errand_subjects,
    errand_permissions,    errand_acls_shown,     errand_watches,
    errand_mortals,        errand_listings,       errand_limits,
    errand_statistics,     errand_figures,        errand_masks,
    errand_files,          errand_damaged_log,    errand_damaged_snapshot,
    errand_made_snapshot,  errand_made_log,       errand_epoch_files,
    errand_bad_reconfigs,  errand_good_reconfig,  errand_votes,
};

void visits_pay(const struct world *world, uint32_t rounds, uint32_t node, struct record *record)
{
    struct finding findings[CUSTOM_COUNT] = {0};
    for (uint64_t i = 0; i < (uint64_t)rounds * ARRAY_LENGTH(errands); i++) {
        struct random random;
        world_stream(world, "visits", i, &random);
        struct visit *visit = visit_new(&random, world->outputs, findings);
        errands[i % ARRAY_LENGTH(errands)](visit);
        visit_free(visit);
    }
    for (int64_t custom = 0; custom < CUSTOM_COUNT; custom++) {
        const struct finding *found = &findings[custom];
        struct observation visited = {OBSERVE_VISITED,
                                      {custom, found->count, found->which, found->expected, found->seen}};
        if (found->count > 0) {
            record_observe(record, node, (int64_t)world->now, &visited);
        }
    }
}
