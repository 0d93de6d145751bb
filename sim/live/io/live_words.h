/* live_words.h -- The words for faults between one client and the servers, wherever the servers run. */
#ifndef SIM_LIVE_IO_LIVE_WORDS_H
#define SIM_LIVE_IO_LIVE_WORDS_H

#include <stdbool.h>
#include <stdint.h>

#include "sim/world/fault.h"

/* "partition", "delay", "reset" or "heal"; false if it is none of them, or NULL. */
bool live_words_fault(const char *word, enum fault_kind *kind);

/* What follows whom it hits: "for TIME" or nothing after a partition, TIME after a delay, nothing after the others.  0 stands for nothing. */
bool live_words_duration(char **words, enum fault_kind kind, int64_t *lasts_ns);

#endif
