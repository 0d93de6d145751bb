/* bench.h -- The benchmarks of their own kind. */
#ifndef SIM_CMD_BENCH_BENCH_H
#define SIM_CMD_BENCH_BENCH_H

#include "sim/cmd/cli/command.h"

/* How much of `whole` a benchmark does: all of it, unless a test of the output sets ZKSIM_TEST_BENCH_PERCENT. */
static inline uint32_t bench_amount(uint32_t whole)
{
    const char *text = g_getenv("ZKSIM_TEST_BENCH_PERCENT");
    uint64_t percent = text == NULL ? 100 : g_ascii_strtoull(text, NULL, 10);
    return (uint32_t)((whole * CLAMP(percent, 1, 100) + 99) / 100);
}

/* `zksim bench explore`; returns the exit status. */
int bench_explore(unsigned repetitions, enum format format);

#endif
