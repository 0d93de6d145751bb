/* bound_rule.h -- What a scenario says must always hold (sim/syntax/rule.h), with the numbers that a record has for its names. */
#ifndef CHECKER_PASSES_RULES_BOUND_RULE_H
#define CHECKER_PASSES_RULES_BOUND_RULE_H

#include "sim/record/record.h"
#include "sim/syntax/rule.h"

struct bound_rule {
    enum rule_kind kind;
    char text[RULE_TEXT_MAX]; /* "always at most 1 leads per term", perhaps cut */
    bool is_unreadable;       /* as in a damaged history; only `text` is valid */
    bool is_of_zookeeper;     /* its requests are those of ZooKeeper's clients, and not of a protocol's users */
    bool may_be_idle;         /* it ends with `if any` */
    char model[RULE_NAME_MAX];
    uint32_t most;
    int64_t within_ns;
    int32_t observation, other;
    int32_t field, key;               /* which value of the observation; -1: none */
    int32_t other_key;                /* the field of that name in the other observation */
    bool has_one_key;                 /* the model is `kv`, and all users name the same key */
    int32_t read, write, cas, append; /* of a register or of that key: their numbers; -1: none, or it is ignored */
    struct rule_name role;            /* this and the next three are those of struct rule */
    bool is_some, needs_silent_rest;
    struct rule_quorum quorums[RULE_QUORUMS_MAX];
    uint32_t quorum_count;
    uint64_t ignored; /* a bit for each operation that it leaves out on purpose, by rule_place_of() */
};

struct bound_rules {
    bool has_protocol; /* of one's own */
    bool has_programs;
    uint32_t count;
    struct bound_rule all[RULES_MAX];
};

/* From 0 to 63.  No two operations of a protocol have the same place, and no two of ZooKeeper. */
static inline uint32_t rule_place_of(int32_t operation)
{
    return (uint32_t)(operation >= OBSERVE_PLUGIN_FIRST ? operation - OBSERVE_PLUGIN_FIRST : operation) % 64;
}

static inline bool rule_is_about(const struct bound_rule *rule, const struct operation_row *row)
{
    return rule->is_of_zookeeper ? row->parent == 0 : row->opcode >= OBSERVE_PLUGIN_FIRST;
}

static inline bool rule_ignores(const struct bound_rule *rule, int32_t operation)
{
    return (operation >= OBSERVE_PLUGIN_FIRST) != rule->is_of_zookeeper &&
           (rule->ignored >> rule_place_of(operation) & 1U) != 0;
}

/* The number of one of the protocol's own names, or else of an observation of ZooKeeper; -1 if there is none. */
int32_t rules_number_of(const struct record *record, enum word_kind kind, const char *name);

/* The index of the observation's value with this name; -1 if it has none. */
int32_t rules_field_of(const struct record *record, int32_t observation, const char *name);

/* The scenario's text and the names of its protocol stand in the record. */
void rules_bind(const struct record *record, struct bound_rules *rules);

#endif
