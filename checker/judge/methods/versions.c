/* versions.c -- Transactions over registers to which no value is written twice: anomalies that show without a search, and their names.
 *
 * Whoever read a value comes behind who wrote it, and before
 *   - whoever read it as well and wrote the next one, and
 *   - whoever wrote the key and began after its writer had returned.
 * A ring (graph.h) is an anomaly.  Without one there may still be no order, for the order of writes is not always to be seen: that is for a search.
 */
#include "checker/judge/history/store.h"
#include "checker/judge/methods/graph.h"
#include "checker/judge/models/transactions.h"

#define NONE UINT32_MAX
#define BEGINNING (UINT32_MAX - 1) /* "writer" of what was there at first */

/* What a key held for a while. */
struct version {
    value_t key, value;
    uint32_t writer;     /* index in the part, BEGINNING or NONE */
    uint32_t overwriter; /* somebody who read it and wrote the key; NONE */
    uint32_t written;    /* its writer among those of the key, plus 1; 0: not answered */
    bool is_passing;     /* its own transaction overwrote it */
};

struct versions {
    const struct part *part;
    struct judge_finding *finding;
    struct budget *budget;
    struct values *values;
    struct value_map version_of, failed; /* by [key value] */
    struct version *versions;
    size_t count, capacity;
    struct value_map first_writer, last_writer; /* by key: an index in `writers`, plus 1 */
    struct written {
        uint32_t operation, next; /* next: who was the next to begin writing the key; plus 1 */
    } * writers;                  /* that were answered */
    size_t writer_count, writer_capacity;
    struct graph graph;
};

static value_t name_of(struct versions *versions, value_t key, value_t value)
{
    return value_of_elements(versions->values, VALUE_KIND_LIST, (value_t[]){key, value}, 2);
}

static struct version *version_of(struct versions *versions, value_t key, value_t value)
{
    uint32_t index = *value_map_at(&versions->version_of, name_of(versions, key, value), (uint32_t)versions->count);
    if (index == versions->count) {
        versions->versions = budget_grow(versions->budget, versions->versions, &versions->capacity, versions->count + 1,
                                         sizeof *versions->versions);
        value_t initial = store_get(versions->values, versions->part->initial, key);
        bool is_initial = value == (initial == VALUE_NONE ? VALUE_NIL : initial);
        versions->versions[versions->count++] =
            (struct version){key, value, is_initial ? BEGINNING : NONE, NONE, 0, false};
    }
    return &versions->versions[index];
}

static bool violated(struct versions *versions, const char *reason, uint32_t one, uint32_t other)
{
    versions->finding->judgement = JUDGEMENT_VIOLATED;
    versions->finding->reason = reason;
    judge_blame(versions->finding, versions->part->operations[one]);
    if (other != NONE) {
        judge_blame(versions->finding, versions->part->operations[other]);
    }
    return false;
}

/* ---- writes ------------------------------------------------------------------------------------------------- */

/* The last part before `index` that reads or writes the key, by its verb; VERB_UNKNOWN if there is none. */
static struct transaction_part before(const struct versions *versions, value_t transaction, size_t index, value_t key,
                                      bool only_writes)
{
    struct transaction_part part;
    while (index-- > 0) {
        part_of_transaction(versions->values, transaction, index, &part);
        if (part.key == key && (part.verb == VERB_WRITE || !only_writes)) {
            return part;
        }
    }
    return (struct transaction_part){VERB_UNKNOWN, VALUE_NIL, VALUE_NIL};
}

/* Returns its index, plus 1. */
static uint32_t add_writer(struct versions *versions, value_t key, uint32_t operation)
{
    uint32_t *last = value_map_at(&versions->last_writer, key, 0);
    if (*last > 0 && versions->writers[*last - 1].operation == operation) {
        return *last;
    }
    versions->writers = budget_grow(versions->budget, versions->writers, &versions->writer_capacity,
                                    versions->writer_count + 1, sizeof *versions->writers);
    versions->writers[versions->writer_count++] = (struct written){operation, 0};
    if (*last > 0) {
        versions->writers[*last - 1].next = (uint32_t)versions->writer_count;
    } else {
        value_map_at(&versions->first_writer, key, (uint32_t)versions->writer_count);
    }
    *last = (uint32_t)versions->writer_count;
    return *last;
}

/* False if a value is written twice. */
static bool add_writes_of(struct versions *versions, uint32_t operation)
{
    value_t input = part_operation(versions->part, operation)->input;
    struct transaction_part part;
    for (size_t i = 0; part_of_transaction(versions->values, input, i, &part); i++) {
        if (part.verb != VERB_WRITE) {
            continue;
        }
        struct version *version = version_of(versions, part.key, part.value);
        if (version->writer != NONE) {
            return false;
        }
        version->writer = operation;
        struct transaction_part earlier = before(versions, input, i, part.key, true);
        if (earlier.verb == VERB_WRITE) {
            version_of(versions, part.key, earlier.value)->is_passing = true;
        }
        if (part_operation(versions->part, operation)->outcome == FOREIGN_OUTCOME_OK) {
            uint32_t written = add_writer(versions, part.key, operation);
            version_of(versions, part.key, part.value)->written = written;
        }
    }
    return true;
}

static bool add_writes(struct versions *versions)
{
    const struct foreign_history *history = versions->part->history;
    for (uint32_t i = 0; i < versions->part->count && !budget_is_spent(versions->budget); i++) {
        if (!add_writes_of(versions, i)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < history->count && !budget_is_spent(versions->budget); i++) {
        struct transaction_part part;
        for (size_t j = 0; history->operations[i].outcome == FOREIGN_OUTCOME_FAILED &&
                           part_of_transaction(versions->values, history->operations[i].input, j, &part);
             j++) {
            if (part.verb == VERB_WRITE) {
                value_map_at(&versions->failed, name_of(versions, part.key, part.value), i);
            }
        }
    }
    return true;
}

/* ---- reads -------------------------------------------------------------------------------------------------- */

static bool blame_unknown(struct versions *versions, const struct transaction_part *read, uint32_t operation)
{
    uint32_t failed = value_map_find(&versions->failed, name_of(versions, read->key, read->value), NONE);
    if (failed != NONE) {
        judge_blame(versions->finding, failed);
        return violated(versions, "G1a: a transaction read what a failed transaction had written", operation, NONE);
    }
    return violated(versions, "no operation wrote the value that was seen", operation, NONE);
}

/* Who wrote the key and began after the version's writer had returned: of those, the first, and all that ran beside it. */
static void add_later_writers(struct versions *versions, const struct version *version, uint32_t reader)
{
    bool is_initial = version->writer == BEGINNING;
    uint32_t at = is_initial ? value_map_find(&versions->first_writer, version->key, 0) : version->written;
    uint32_t first_return = UINT32_MAX;
    for (; at > 0; at = versions->writers[at - 1].next) {
        uint32_t operation = versions->writers[at - 1].operation;
        const struct foreign_operation *writer = part_operation(versions->part, operation);
        if (writer->invoked > first_return) {
            break;
        }
        if (is_initial || writer->invoked > part_operation(versions->part, version->writer)->returned) {
            graph_add_edge(&versions->graph, reader, operation, EDGE_MISSED);
            first_return = MIN(first_return, writer->returned);
        }
    }
}

static bool add_read(struct versions *versions, uint32_t operation, const struct transaction_part *read, size_t index)
{
    value_t output = part_operation(versions->part, operation)->output;
    struct transaction_part earlier = before(versions, output, index, read->key, false);
    if (earlier.verb != VERB_UNKNOWN) {
        return earlier.value == read->value ||
               violated(versions, "a transaction did not see the value that it had read or written itself", operation,
                        NONE);
    }
    struct version *version = version_of(versions, read->key, read->value);
    if (version->writer == NONE) {
        return blame_unknown(versions, read, operation);
    }
    if (version->writer == operation) {
        return violated(versions, "a transaction read a value that it wrote only later", operation, NONE);
    }
    if (version->is_passing) {
        return violated(versions, "G1b: a transaction was seen before it was complete", version->writer, operation);
    }
    if (version->writer != BEGINNING) {
        graph_add_edge(&versions->graph, version->writer, operation, EDGE_READ);
    }
    size_t parts;
    value_elements(versions->values, output, &parts);
    if (before(versions, output, parts, read->key, true).verb == VERB_WRITE) {
        if (version->overwriter != NONE) {
            graph_add_edge(&versions->graph, operation, version->overwriter, EDGE_MISSED);
            graph_add_edge(&versions->graph, version->overwriter, operation, EDGE_MISSED);
        }
        version->overwriter = operation;
    }
    return true;
}

/* Calls `visit` for each read that was answered, until it returns false. */
static bool each_read(struct versions *versions, bool (*visit)(struct versions *versions, uint32_t operation,
                                                               const struct transaction_part *read, size_t index))
{
    for (uint32_t i = 0; i < versions->part->count && !budget_is_spent(versions->budget); i++) {
        const struct foreign_operation *operation = part_operation(versions->part, i);
        struct transaction_part part;
        for (size_t j = 0; operation->outcome == FOREIGN_OUTCOME_OK &&
                           part_of_transaction(versions->values, operation->output, j, &part);
             j++) {
            if (part.verb == VERB_READ && !visit(versions, i, &part, j)) {
                return false;
            }
        }
    }
    return true;
}

/* Every reader comes before whoever overwrote what he read. */
static bool add_overwriters(struct versions *versions, uint32_t operation, const struct transaction_part *read,
                            size_t index)
{
    if (before(versions, part_operation(versions->part, operation)->output, index, read->key, false).verb !=
        VERB_UNKNOWN) {
        return true;
    }
    const struct version *version = version_of(versions, read->key, read->value);
    if (version->overwriter != NONE) {
        graph_add_edge(&versions->graph, operation, version->overwriter, EDGE_MISSED);
    }
    add_later_writers(versions, version, operation);
    return true;
}

bool method_versions(const struct part *part, struct judge_finding *finding)
{
    if (part->model->model != &model_txn_register) {
        return false;
    }
    struct budget *budget = part->history->budget;
    struct versions versions = {.part = part, .finding = finding, .budget = budget, .values = &part->history->values};
    struct judge_finding before_it = *finding;
    value_map_init(&versions.version_of, budget, 0);
    value_map_init(&versions.failed, budget, 0);
    value_map_init(&versions.first_writer, budget, 0);
    value_map_init(&versions.last_writer, budget, 0);
    graph_init(&versions.graph, part);
    bool is_found = false;
    if (add_writes(&versions)) {
        finding->method = "versions";
        is_found = !each_read(&versions, add_read) || !each_read(&versions, add_overwriters);
        if (!is_found) {
            graph_add_time(&versions.graph);
            is_found = graph_judge(&versions.graph, finding);
        }
    }
    if (!is_found) {
        *finding = before_it;
    }
    graph_free(&versions.graph);
    value_map_free(&versions.version_of);
    value_map_free(&versions.failed);
    value_map_free(&versions.first_writer);
    value_map_free(&versions.last_writer);
    budget_free(budget, versions.versions, versions.capacity, sizeof *versions.versions);
    budget_free(budget, versions.writers, versions.writer_capacity, sizeof *versions.writers);
    return is_found;
}
