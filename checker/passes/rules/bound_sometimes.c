#include "checker/passes/rules/bound_sometimes.h"

#include <string.h>

#include "checker/passes/rules/bound_rule.h"
#include "sim/record/statements.h"

/* The protocol's own names hide ZooKeeper's.  -1 if neither has it. */
static int32_t observation_named(const struct record *record, const char *name)
{
    int32_t observation = rules_number_of(record, WORD_OBSERVATION, name);
    for (int32_t i = 0; i < OBSERVATION_COUNT && observation < 0; i++) {
        observation = strcmp(observation_name((enum observation_type)i), name) == 0 ? i : -1;
    }
    return observation;
}

void sometimes_bind(const struct record *record, struct bound_sometimes *lines)
{
    lines->count = 0;
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_SOMETIMES, &line);) {
        int32_t observation = observation_named(record, line_take(&line, "an observation"));
        if (observation >= 0 && lines->count < SOMETIMES_MAX) { /* otherwise the scenario would not have run */
            g_autofree char *fields = record_meaning(record, observation);
            sometimes_read(&line, observation, fields, &lines->all[lines->count]);
            lines->count += !line.failed;
        }
    }
}

void sometimes_count(struct record *record)
{
    struct bound_sometimes lines;
    sometimes_bind(record, &lines);
    g_array_set_size(record->sometimes, 0);
    for (uint32_t i = 0; i < lines.count; i++) {
        struct sometimes_row row = {record_string(record, lines.all[i].text), 0};
        for (guint k = 0; k < record->observations->len; k++) {
            row.seen += sometimes_matches(&lines.all[i],
                                          &g_array_index(record->observations, struct observation_row, k).observation);
        }
        g_array_append_val(record->sometimes, row);
    }
}
