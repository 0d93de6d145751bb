/* live_words.h -- Parses faults between one client and the servers, whether these are simulated or real. */
#ifndef SIM_LIVE_IO_LIVE_WORDS_H
#define SIM_LIVE_IO_LIVE_WORDS_H

#include <stdbool.h>
#include <stdint.h>

#include "sim/world/fault.h"

/* "partition", "delay", "reset" or "heal"; false if it is none of them, or NULL. */
bool live_words_fault(const char *word, enum fault_kind *kind);

/* Parses what follows the target: an optional "for TIME" after a partition, TIME after a delay, and nothing after
 * the others.  No time gives 0. */
bool live_words_duration(char **words, enum fault_kind kind, int64_t *lasts_ns);

#endif
