#include "sim/cmd/cli/limit_options.h"

#include "checker/runs/choice.h"
#include "sim/host/status.h"

GOptionEntry jobs_entry(char **text, const char *help)
{
    help = help != NULL ? help : "Number of parallel processes (default 1)";
    return (GOptionEntry){"jobs", 'j', 0, G_OPTION_ARG_STRING, text, help, "N"};
}

bool jobs_parse(const char *text, unsigned most, unsigned *jobs, GError **error)
{
    uint64_t number = MIN(*jobs, most);
    bool ok = text == NULL || choice_number(text, "-j", 1, most, &number, error);
    *jobs = (unsigned)number;
    return ok;
}

bool budget_parse(const char *option, const char *text, enum quantity quantity, int64_t *value, GError **error)
{
    bool ok = text == NULL || (quantity_parse(quantity, text, value) && *value > 0);
    if (!ok) {
        g_set_error(error, USAGE_ERROR, 0, "%s '%s': expected %s, and more than 0", option, text,
                    quantity_example(quantity));
    }
    return ok;
}

bool budget_parse_or_none(const char *text, int64_t *budget_ns, GError **error)
{
    bool ok = text == NULL || (quantity_parse(QUANTITY_DURATION, text, budget_ns) && *budget_ns >= 0);
    if (!ok) {
        g_set_error(error, USAGE_ERROR, 0, "--budget %s: expected a time, such as 30s; 0 means no limit", text);
    }
    return ok;
}

bool time_limit_parse(const char *text, uint64_t most, uint64_t *seconds, GError **error)
{
    return text == NULL || choice_number(text, "--time-limit", 1, most, seconds, error);
}
