/* seeds.h -- The options --seeds and --shard of commands that run many seeds. */
#ifndef SIM_CMD_CLI_SEEDS_H
#define SIM_CMD_CLI_SEEDS_H

#include "sim/cmd/cli/command.h"

#define SEEDS_MAX UINT64_C(100000000)

/* Reads A..B, or one number.  That is easily taken for a count, so it gets a warning. */
bool seeds_parse(const char *text, uint64_t *first_seed, uint64_t *last_seed, GError **error);

/* Reads K/M, the K-th of M parts.  NULL means 1/1. */
bool seeds_parse_shard(const char *text, uint64_t *shard, uint64_t *shards, GError **error);

#define SEEDS_OF_CAMPAIGN "1..100"
#define SEEDS_OF_CAMPAIGN_HELP "default " SEEDS_OF_CAMPAIGN ", or as many as --time allows"

struct campaign;

/* Reads --seeds, --time and --shard together.  Each may be NULL. */
bool seeds_parse_campaign(const char *range, const char *time, const char *shard, struct campaign *campaign,
                          GError **error);

#endif
