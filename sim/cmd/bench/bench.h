/* bench.h -- The benchmarks of their own kind. */
#ifndef SIM_CMD_BENCH_BENCH_H
#define SIM_CMD_BENCH_BENCH_H

#include "sim/cmd/cli/command.h"

/* `zksim bench explore`; returns the exit status. */
int bench_explore(unsigned repetitions, enum format format);

#endif
