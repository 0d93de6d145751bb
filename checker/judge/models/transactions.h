/* transactions.h -- The parts of a transaction, as its value has them: [[:r x nil] [:append y 1]]. */
#ifndef CHECKER_JUDGE_MODELS_TRANSACTIONS_H
#define CHECKER_JUDGE_MODELS_TRANSACTIONS_H

#include "checker/judge/models/model.h"

enum transaction_verb { VERB_UNKNOWN, VERB_READ, VERB_WRITE, VERB_APPEND };

struct transaction_part {
    enum transaction_verb verb;
    value_t key, value; /* value: nil where the transaction does not say */
};

/* The part at `index`; false behind the last. */
bool part_of_transaction(const struct values *values, value_t transaction, size_t index, struct transaction_part *part);

/* Gives the written value at `index` of those that a read shows: a list has many, a register one.  Returns false behind the last. */
bool transaction_shows(const struct values *values, const struct model *model, const struct transaction_part *read,
                       size_t index, value_t *value);

/* Returns one value that stands for a key and something written to it. */
value_t transaction_pair(struct values *values, value_t key, value_t value);

#endif
