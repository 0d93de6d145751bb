/* The playground has none of the parts of sim/base/host/part.h. */
#include "checker/passes/rules/rules.h"
#include "sim/cmd/playground/answer_line.h"
#include "sim/cmd/playground/installed_only.h"
#include "sim/run/jar_part.h"
#include "sim/scenario/files_part.h"
#include "sim/scenario/own_code_part.h"
#include "sim/store/sql_part.h"

const struct own_code_part *const own_code_part = NULL;
const struct jar_part *const jar_part = NULL;
const struct sql_part *const sql_part = NULL;
const struct files_part *const files_part = NULL;
query_judge *const rules_judge_query = NULL;

void part_refuse(const char *what)
{
    answer_line_fail("%s" INSTALLED_ONLY, what);
}
