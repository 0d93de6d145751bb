#include "checker/timeline/conditions.h"

#include <string.h>

#include "protocol/node.h"
#include "sim/words/quantity.h"
#include "sim/world/fault.h"

struct conditions *conditions_new(const struct record *record)
{
    struct conditions *conditions = g_new(struct conditions, 1);
    *conditions = (struct conditions){
        .record = record, .nodes = g_new0(struct node_condition, record->nodes->len + 1), .leader = -1};
    for (guint i = 0; i < record->nodes->len; i++) {
        conditions->nodes[i].server = -1;
    }
    links_init(&conditions->links, record);
    electorate_init(&conditions->electorate, record);
    return conditions;
}

void conditions_free(struct conditions *conditions)
{
    links_clear(&conditions->links);
    g_free(conditions->nodes);
    g_free(conditions);
}

/* ---- faults ---- */

/* Reads the duration from "server-1 5000000000", or the last one from "disk-stall leader 1..2s: server-1". */
static int64_t longest_stall_ns(const struct record *record, const struct fault_row *fault)
{
    struct bytes octets = record_octets(record, fault->detail);
    char *detail = g_strndup(octets.data == NULL ? "" : (const char *)octets.data, bytes_size(octets));
    enum quantity quantity = strchr(detail, ':') == NULL ? QUANTITY_COUNT : QUANTITY_DURATION;
    char **words = g_strsplit_set(detail, " :|", -1);
    int64_t longest_ns = 0;
    for (char **word = words; *word != NULL; word++) {
        const char *range = strstr(*word, "..");
        int64_t value;
        if (quantity_parse(quantity, range == NULL ? *word : range + 2, &value)) {
            longest_ns = MAX(longest_ns, value);
        }
    }
    g_strfreev(words);
    g_free(detail);
    return longest_ns;
}

static void end_role(struct conditions *conditions, int32_t node, const struct fault_row *end,
                     const struct observation_row *resignation)
{
    if (node == conditions->leader && conditions->leader_end == NULL && conditions->leader_resignation == NULL) {
        conditions->leader_end = end;
        conditions->leader_resignation = resignation;
    }
    conditions->nodes[node].serves = false;
}

static void suffer(struct conditions *conditions, const struct fault_row *fault)
{
    conditions->upset = fault->kind == FAULT_RESET || fault->kind == FAULT_DELAY ? fault : conditions->upset;
    if (links_apply(&conditions->links, fault) != 0 || fault->node < 0) {
        return;
    }
    struct node_condition *node = &conditions->nodes[fault->node];
    node->has_lost_disk = node->has_lost_disk || fault_replaces_disk(fault->kind);
    if (fault_ends_process(fault->kind)) {
        end_role(conditions, fault->node, fault, NULL);
        node->end = fault;
        node->is_paused = false;
        node->server = -1;
    } else if (fault->kind == FAULT_RESTART) {
        node->end = NULL;
    } else if (fault->kind == FAULT_PAUSE || fault->kind == FAULT_RESUME) {
        node->is_paused = fault->kind == FAULT_PAUSE;
    } else if (fault->kind == FAULT_DISK_FULL || fault->kind == FAULT_DISK_FREE) {
        node->is_full = fault->kind == FAULT_DISK_FULL;
    } else if (fault->kind == FAULT_SLOW_CPU) {
        node->is_slow = !fault_row_restores(conditions->record, fault);
    } else if (fault->kind == FAULT_DISK_STALL) {
        int64_t stall_ns = longest_stall_ns(conditions->record, fault);
        node->stalled_until_ns = fault->time_ns + MIN(stall_ns, RECORD_NEVER - MAX(fault->time_ns, 0));
    }
}

/* ---- what nodes say ---- */

static void hear(struct conditions *conditions, const struct observation_row *row)
{
    struct node_condition *node = &conditions->nodes[row->node];
    electorate_hear(&conditions->electorate, row);
    switch ((int)row->observation.type) {
    case OBSERVE_RECOVERED: /* a replayed schedule records no restarts */
        node->end = NULL;
        break;
    case OBSERVE_LOOKING:
        conditions->knows_roles = true;
        break;
    case OBSERVE_ESTABLISHED:
        conditions->leader = row->node;
        conditions->leader_end = NULL;
        conditions->leader_resignation = NULL;
        node->serves = true;
        break;
    case OBSERVE_FOLLOWING:
        node->serves = true;
        break;
    case OBSERVE_STEPPED_DOWN:
        end_role(conditions, row->node, NULL, row);
        break;
    case OBSERVE_LOGGED:
    case OBSERVE_EPOCH_ACCEPTED:
    case OBSERVE_EPOCH_CURRENT:
        node->stalled_until_ns = 0;
        break;
    default:
        break;
    }
}

int64_t conditions_advance(struct conditions *conditions, int64_t now_ns)
{
    const struct record *record = conditions->record;
    int64_t change_ns = RECORD_NEVER;
    for (; conditions->next_session < record->sessions->len; conditions->next_session++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, conditions->next_session);
        if (row->time_ns > now_ns) {
            change_ns = row->time_ns;
            break;
        }
        conditions->nodes[row->client].server = row->state == SESSION_CONNECTED ? row->server : -1;
    }
    for (;;) {
        const struct fault_row *fault = conditions->next_fault < record->faults->len
                                            ? &g_array_index(record->faults, struct fault_row, conditions->next_fault)
                                            : NULL;
        const struct observation_row *said =
            conditions->next_observation < record->observations->len
                ? &g_array_index(record->observations, struct observation_row, conditions->next_observation)
                : NULL;
        bool is_fault = fault != NULL && (said == NULL || fault->seq < said->seq);
        int64_t time_ns = is_fault ? fault->time_ns : said != NULL ? said->time_ns : RECORD_NEVER;
        if (time_ns > now_ns) {
            change_ns = MIN(change_ns, time_ns);
            break;
        }
        if (is_fault) {
            suffer(conditions, fault);
            conditions->next_fault++;
        } else {
            hear(conditions, said);
            conditions->next_observation++;
        }
    }
    for (guint i = 0; i < record->nodes->len; i++) {
        int64_t until_ns = conditions->nodes[i].stalled_until_ns;
        change_ns = until_ns > now_ns ? MIN(change_ns, until_ns) : change_ns;
    }
    return change_ns;
}
