/* bound_rule.h -- What a scenario says must always hold (sim/words/rule.h), with the numbers that a record has for its names. */
#ifndef CHECKER_PASSES_RULES_BOUND_RULE_H
#define CHECKER_PASSES_RULES_BOUND_RULE_H

#include "sim/record/record.h"
#include "sim/words/rule.h"

#define RULE_TEXT_MAX 160

struct bound_rule {
    enum rule_kind kind;
    char text[RULE_TEXT_MAX]; /* "always at most 1 leads per term", perhaps cut */
    char model[RULE_NAME_MAX];
    uint32_t most;
    int64_t within_ns;
    int32_t observation, other;
    int32_t field, key;       /* which value of the observation; -1: none */
    int32_t other_key;        /* the field of that name in the other observation */
    int32_t read, write, cas; /* linearizable register: the numbers of these operations; -1: there is none */
};

struct bound_rules {
    bool has_protocol; /* of one's own */
    uint32_t count;
    struct bound_rule all[RULES_MAX];
};

/* The scenario's text and the names of its protocol stand in the record. */
void rules_bind(const struct record *record, struct bound_rules *rules);

#endif
