#include "checker/judge/guess.h"

#include "checker/judge/models/transactions.h"
#include "sim/words/shell_word.h"

#define CANDIDATES_MAX 4U
#define READINGS_OF_ONE 1024U /* of the clock, for each value that is tried */

static bool is_judged_as(const struct verdict_on_history *verdict, const char *name)
{
    return g_str_equal(verdict->model.model->name, name);
}

/* ---- another model ------------------------------------------------------------------------------------------ */

/* Reads alone fit a counter and a set too, which begin with 0 and with no elements. */
static const char *model_that_begins_so(const struct foreign_history *history)
{
    size_t i = 0, count = 1;
    while (i + 1 < history->count && history->operations[i].outcome != FOREIGN_OUTCOME_OK) {
        i++;
    }
    value_t seen = history->operations[i].output;
    enum value_kind kind = value_kind(&history->values, seen);
    if (kind == VALUE_KIND_LIST || kind == VALUE_KIND_SET) {
        value_elements(&history->values, seen, &count);
    }
    return seen == value_of_small(0) ? "counter" : count == 0 ? "set" : NULL;
}

const char *guess_other_model(const struct verdict_on_history *verdict)
{
    const struct foreign_history *history = verdict->history;
    bool has_reads = false, writes_lists = true, reads_lists = true, reads_nil = true;
    for (size_t i = 0; i < history->count; i++) {
        const struct foreign_operation *operation = &history->operations[i];
        if (model_role(&verdict->model, operation) != ROLE_READ) {
            writes_lists = writes_lists && value_kind(&history->values, operation->input) == VALUE_KIND_LIST;
        } else if (operation->outcome == FOREIGN_OUTCOME_OK) {
            has_reads = true;
            reads_lists = reads_lists && value_kind(&history->values, operation->output) == VALUE_KIND_LIST;
            reads_nil = reads_nil && operation->output == VALUE_NIL;
        }
    }
    if (verdict->model.model->is_register && has_reads && history->function_count == 1 &&
        model_that_begins_so(history) != NULL) {
        return model_that_begins_so(history);
    }
    return is_judged_as(verdict, "register") && writes_lists && reads_lists ? "registers"
           : is_judged_as(verdict, "registers") && !has_reads               ? "register"
           : is_judged_as(verdict, "counter") && reads_nil                  ? "set"
                                                                            : NULL;
}

/* ---- another initial state ---------------------------------------------------------------------------------- */

struct candidates {
    value_t values[CANDIDATES_MAX];
    size_t count;
};

static void add_candidate(struct candidates *candidates, value_t value)
{
    bool is_known = false;
    for (size_t i = 0; i < candidates->count; i++) {
        is_known = is_known || candidates->values[i] == value;
    }
    if (!is_known && candidates->count < CANDIDATES_MAX) {
        candidates->values[candidates->count++] = value;
    }
}

static uint32_t violated_key(const struct verdict_on_history *verdict)
{
    for (size_t i = 0; i < verdict->finding_count; i++) {
        if (verdict->findings[i].judgement == JUDGEMENT_VIOLATED) {
            return verdict->findings[i].key;
        }
    }
    return FOREIGN_NO_KEY;
}

/* Lists what clients saw or expected before the first write was over.  Of a counter, it subtracts what had been added by then. */
static void list_first_seen(const struct verdict_on_history *verdict, struct candidates *candidates)
{
    struct values *values = &verdict->history->values;
    uint32_t key = violated_key(verdict), overwritten = FOREIGN_OPEN;
    bool is_counter = is_judged_as(verdict, "counter");
    int64_t added = 0;
    for (size_t i = 0; i < verdict->history->count && verdict->history->operations[i].invoked < overwritten; i++) {
        const struct foreign_operation *operation = &verdict->history->operations[i];
        enum role role = model_role(&verdict->model, operation);
        bool is_ok = operation->outcome == FOREIGN_OUTCOME_OK;
        value_t seen = role == ROLE_READ ? operation->output : VALUE_NONE;
        size_t count;
        if ((key != FOREIGN_NO_KEY && operation->key != key) || operation->outcome == FOREIGN_OUTCOME_FAILED) {
            continue;
        }
        if (role == ROLE_CAS) {
            seen = value_elements(values, operation->input, &count)[0];
        } else if (role == ROLE_WRITE && is_ok && verdict->promise == PROMISE_LINEARIZABLE) {
            overwritten = MIN(overwritten, operation->returned);
        } else if (role == ROLE_OTHER && is_ok && is_counter) {
            added += value_integer(values, operation->input);
        }
        if (seen == VALUE_NONE || (!verdict->model.model->is_register &&
                                   value_kind(values, seen) != (is_counter ? VALUE_KIND_INTEGER : VALUE_KIND_TEXT))) {
            continue;
        }
        seen = is_counter ? value_of_integer(values, value_integer(values, seen) - added) : seen;
        if (seen != verdict->initial) {
            add_candidate(candidates, seen);
        }
    }
}

/* Returns a map of the keys that transactions read before they wrote them, each with the first value that was read. */
static value_t first_read_of_each_key(struct foreign_history *history)
{
    struct value_map is_met;
    g_autoptr(GArray) map = g_array_new(FALSE, FALSE, sizeof(value_t));
    value_map_init(&is_met, history->budget, 0);
    for (size_t i = 0; i < history->count; i++) {
        const struct foreign_operation *operation = &history->operations[i];
        struct transaction_part part;
        for (size_t j = 0; operation->outcome == FOREIGN_OUTCOME_OK &&
                           part_of_transaction(&history->values, operation->output, j, &part);
             j++) {
            if ((*value_map_at(&is_met, part.key, 0))++ == 0 && part.verb == VERB_READ && part.value != VALUE_NIL) {
                g_array_append_val(map, part.key);
                g_array_append_val(map, part.value);
            }
        }
    }
    value_map_free(&is_met);
    return map->len == 0 ? VALUE_NONE
                         : value_of_elements(&history->values, VALUE_KIND_MAP, (value_t *)(void *)map->data, map->len);
}

/* The verdict and its limits stay as they are. */
static bool holds_from(const struct verdict_on_history *verdict, value_t initial)
{
    struct budget *budget = verdict->history->budget;
    const struct budget before = *budget;
    struct verdict_on_history trial = {
        .history = verdict->history, .model = verdict->model, .promise = verdict->promise};
    budget->readings_max = MIN(budget->readings_max, budget->readings + READINGS_OF_ONE + verdict->history->count / 64);
    judge_history(&trial, initial);
    budget_free(budget, trial.findings, trial.finding_count, sizeof *trial.findings);
    budget->readings_max = before.readings_max;
    budget->is_out_of_time = before.is_out_of_time;
    budget->is_out_of_memory = before.is_out_of_memory;
    return trial.judgement == JUDGEMENT_HOLDS;
}

static const char *hint_at(const struct values *values, value_t value)
{
    g_autoptr(GString) word = g_string_new(value == VALUE_ANY ? "any" : NULL);
    g_autoptr(GString) hint =
        g_string_new("it holds if the history began with another state; if it did, add --initial");
    if (value != VALUE_ANY) {
        value_print(values, value, word);
    }
    shell_add_word(hint, word->str);
    return g_intern_string(hint->str);
}

const char *guess_initial(const struct verdict_on_history *verdict)
{
    const struct model *model = verdict->model.model;
    struct values *values = &verdict->history->values;
    struct candidates candidates = {0};
    if (model == &model_txn_register) {
        value_t map = first_read_of_each_key(verdict->history);
        return map != VALUE_NONE && holds_from(verdict, model->begin_with(values, map)) ? hint_at(values, map) : NULL;
    }
    if (model->is_register || is_judged_as(verdict, "kv") || is_judged_as(verdict, "counter")) {
        list_first_seen(verdict, &candidates);
    }
    for (size_t i = 0; i < candidates.count; i++) {
        if (holds_from(verdict, candidates.values[i])) {
            return hint_at(values, candidates.values[i]);
        }
    }
    bool may_differ = candidates.count > 0 && model->is_register && verdict->history->key_count > 1;
    return may_differ && holds_from(verdict, VALUE_ANY) ? hint_at(values, VALUE_ANY) : NULL;
}
