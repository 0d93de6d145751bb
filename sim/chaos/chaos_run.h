/* chaos_run.h -- The kinds of run among which `chaos runs=` shares out its seeds.
 *
 * Most bugs need a sequence of faults and little traffic, so short and cheap runs find them sooner.  Others need load,
 * time, or many of something.  Each kind gets a share of the CPU time, so the expensive kinds get few seeds.
 */
#ifndef SIM_CHAOS_CHAOS_RUN_H
#define SIM_CHAOS_CHAOS_RUN_H

#include <stdbool.h>
#include <stdint.h>

enum chaos_run_kind {
    CHAOS_RUN_FULL,  /* the swarm configuration as it is drawn, for the whole time */
    CHAOS_RUN_LEAN,  /* few nodes and little traffic */
    CHAOS_RUN_DENSE, /* few nodes, and frequent faults under load */
    CHAOS_RUN_LARGE, /* hundreds of sessions or znodes, or large values */
};

/* By kind; NULL after the last. */
extern const char *const chaos_run_names[];

/* What a seed draws before its swarm configuration.  All zeros is a full run. */
struct chaos_run {
    enum chaos_run_kind kind;
    int64_t faults_ns; /* the faults need last no longer; 0: as long as the scenario says */
    bool has_finale;   /* a full run draws that later */
    bool ends_early;   /* it has endWhenSettled */
};

/* `kinds` has a bit for each kind that may be drawn, and is not 0. */
struct chaos_run chaos_draw_run(uint64_t seed, uint32_t kinds);

#endif
