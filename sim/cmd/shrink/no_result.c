#include "sim/cmd/shrink/no_result.h"

void no_result_print(enum format format, const char *scenario, const char *command, const struct check_outcome *outcome)
{
    g_autofree char *why = outcome_why(outcome);
    g_autoptr(GString) out = g_string_new(NULL);
    command_fail(g_error_new_literal(USAGE_ERROR, 0, why));
    if (format == FORMAT_JSON) {
        json_object(out, NULL);
        outcome_json(out, outcome);
        json_line_end(out);
    }
    report_print_outcome(format, scenario, command, outcome, out->str);
}
