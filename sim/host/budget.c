#include "sim/host/budget.h"

#include "sim/host/status.h"

bool budget_parse(const char *option, const char *text, enum quantity quantity, int64_t *value, GError **error)
{
    bool ok = text == NULL || (quantity_parse(quantity, text, value) && *value > 0);
    if (!ok) {
        g_set_error(error, USAGE_ERROR, 0, "%s '%s': expected %s, and more than 0", option, text,
                    quantity_example(quantity));
    }
    return ok;
}

double budget_cpu_seconds(const struct rusage *used)
{
    return (double)(used->ru_utime.tv_sec + used->ru_stime.tv_sec) +
           (double)(used->ru_utime.tv_usec + used->ru_stime.tv_usec) / 1e6;
}

double budget_cpu_seconds_so_far(void)
{
    struct rusage own, children;
    getrusage(RUSAGE_SELF, &own);
    getrusage(RUSAGE_CHILDREN, &children);
    return budget_cpu_seconds(&own) + budget_cpu_seconds(&children);
}
