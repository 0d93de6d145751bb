#include "checker/drivers/expect/service.h"

#include "checker/history/history.h"
#include "sim/record/queries.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

/* ---- nobody served ---------------------------------------------------------------------------------------------- */

/* Real servers, which 'zksim record' stands in front of, say nothing about themselves: only their answers tell. */
static bool has_answered(const struct record *record)
{
    for (guint i = 0; i < record->operations->len; i++) {
        if (operation_is_answered(&g_array_index(record->operations, struct operation_row, i))) {
            return true;
        }
    }
    return false;
}

/* A standalone server has nobody to look for: it serves as soon as it has read its disk. */
static bool has_served(const struct record *record, guint servers)
{
    if (first_observation(record, KINDS(OBSERVE_ESTABLISHED, OBSERVE_FOLLOWING, OBSERVE_SESSION_ATTACHED), ANY_NODE,
                          ANY_TIME) != NULL) {
        return true;
    }
    bool recovered = first_observation(record, KINDS(OBSERVE_RECOVERED), ANY_NODE, ANY_TIME) != NULL;
    bool looked = first_observation(record, KINDS(OBSERVE_LOOKING, OBSERVE_REFUSED), ANY_NODE, ANY_TIME) != NULL;
    return (servers == 1 && recovered && !looked) || has_answered(record);
}

static char *excuse_of(const struct record *record, int32_t node)
{
    const struct fault_row *end = last_fault(record, KINDS(FAULT_EXIT), node, ANY_TIME);
    if (end != NULL) {
        struct bytes reason = record_octets(record, exit_words(record, end));
        return g_strdup_printf("ended itself: %.*s", (int)bytes_size(reason), (const char *)reason.data);
    }
    const struct observation_row *row = first_observation(record, KINDS(OBSERVE_STEPPED_DOWN), node, ANY_TIME);
    if (row != NULL) {
        const char *reason = step_down_reason_name((enum step_down_reason)row->stepped_down.reason);
        return g_strdup_printf("found nobody to serve with: %s", reason);
    }
    bool looked = first_observation(record, KINDS(OBSERVE_LOOKING), node, ANY_TIME) != NULL;
    return g_strdup(looked ? "was still looking for a leader" : "answered no client");
}

static char *excuses_of_servers(const struct record *record)
{
    GString *excuses = g_string_new(NULL);
    for (guint i = 0; i < record->nodes->len; i++) {
        const struct node_row *node = &g_array_index(record->nodes, struct node_row, i);
        if (node->is_server) {
            char *name = node_name_of(record, (int32_t)i);
            char *excuse = excuse_of(record, node->id);
            g_string_append_printf(excuses, "%s%s %s", excuses->len == 0 ? "" : "; ", name, excuse);
            g_free(excuse);
            g_free(name);
        }
    }
    return g_string_free(excuses, FALSE);
}

char *service_missing(const struct record *record)
{
    guint servers = 0;
    for (guint i = 0; i < record->nodes->len; i++) {
        servers += g_array_index(record->nodes, struct node_row, i).is_server;
    }
    return servers == 0 || has_served(record, servers) ? NULL : excuses_of_servers(record);
}

/* ---- limits ----------------------------------------------------------------------------------------------------- */

char *service_limit(const struct record *record)
{
    const struct observation_row *row = first_observation(record, KINDS(OBSERVE_CAPACITY), ANY_NODE, ANY_TIME);
    if (row == NULL) {
        return NULL;
    }
    /* A node that is full ends itself; a record that is full does not. */
    if (first_fault(record, KINDS(FAULT_EXIT), row->node, between_ns(row->time_ns, row->time_ns)) == NULL) {
        return g_strdup("the record is full (--memory)");
    }
    char *name = node_name_of(record, row->node);
    char *limit = g_strdup_printf("%s used up the memory that it is given (serverMemory)", name);
    g_free(name);
    return limit;
}
