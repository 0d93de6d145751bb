#include "sim/record/statements.h"

#include <string.h>

struct statements *record_statements(const struct record *record)
{
    struct kept_statements *kept = record->statements;
    const struct run_info *run = &record->run;
    if (kept->all != NULL && kept->seed == run->seed &&
        memcmp(&kept->text, &run->scenario_text, sizeof kept->text) == 0) {
        return kept->all;
    }
    g_autofree char *text = record_copy(record, run->scenario_text);
    statements_free(kept->all);
    *kept = (struct kept_statements){statements_new(text, run->seed), run->scenario_text, run->seed};
    return kept->all;
}

bool record_has_statement(const struct record *record, enum statement_kind kind)
{
    return statements_have(record_statements(record), kind);
}

bool record_asks_programs(const struct record *record)
{
    return record_has_statement(record, STATEMENT_PROGRAM) && record_has_statement(record, STATEMENT_ASK);
}
