#include "checker/history/absent.h"

#include "checker/history/explain.h"
#include "sim/world/fault.h"

/* The last that was heard of a server. */
struct last_words {
    const struct observation_row *observation; /* a change of its role; NULL: none */
    const struct fault_row *end;               /* of its process, unless it started later */
};

static bool changes_role(enum observation_type type)
{
    return type == OBSERVE_RECOVERED || type == OBSERVE_STEPPED_DOWN || type == OBSERVE_ESTABLISHED ||
           type == OBSERVE_FOLLOWING || type == OBSERVE_SERVES_ALONE;
}

static struct last_words last_words_of(const struct history *history, int32_t node, int64_t time_ns)
{
    struct last_words last = {NULL, NULL};
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        const struct observation_row *row = observation_at(history, i);
        if (row->time_ns <= time_ns && row->node == node && changes_role(row->observation.type)) {
            last.observation = row;
        }
    }
    for (guint i = 0; i < history->record->faults->len; i++) {
        const struct fault_row *row = &g_array_index(history->record->faults, struct fault_row, i);
        bool is_later = last.observation == NULL || row->seq > last.observation->seq;
        if (row->time_ns <= time_ns && row->node == node && fault_ends_process(row->kind) && is_later) {
            last.end = row;
        }
    }
    return last;
}

static void explain_end(struct finding *finding, int32_t node, const struct fault_row *end)
{
    struct bytes detail = record_octets(finding->record, end->detail);
    if (end->kind != FAULT_EXIT) {
        finding_node(finding, node, "had been down since %s", finding_bound(finding, end->time_ns));
        return;
    }
    finding_node(finding, node, "had ended itself at %s", finding_instant(finding, end->time_ns));
    if (bytes_size(detail) > 0) {
        finding_append(finding, ": %.*s", detail.length, (const char *)detail.data);
    }
}

static void explain_search(struct finding *finding, const struct observation_row *row)
{
    finding_node(finding, row->node, "had been looking for a leader since %s", finding_bound(finding, row->time_ns));
    if (row->observation.type == OBSERVE_STEPPED_DOWN) {
        finding_append(finding, ": %s", step_down_reason_name((enum step_down_reason)row->observation.value[1]));
    }
}

void explain_absent(struct finding *finding, const struct history *history, int64_t time_ns)
{
    for (guint i = 0; i < history->record->nodes->len; i++) {
        if (!g_array_index(history->record->nodes, struct node_row, i).is_server) {
            continue;
        }
        struct last_words last = last_words_of(history, (int32_t)i, time_ns);
        enum observation_type said = last.observation == NULL ? OBSERVE_FOREIGN : last.observation->observation.type;
        bool searches = said == OBSERVE_RECOVERED || said == OBSERVE_STEPPED_DOWN;
        if (last.end == NULL && !searches) {
            continue;
        }
        if (last.end != NULL) {
            explain_end(finding, (int32_t)i, last.end);
        } else {
            explain_search(finding, last.observation);
        }
    }
}
