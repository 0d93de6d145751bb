#include "checker/history/electorate.h"

#include "sim/record/queries.h"
#include "sim/world/fault.h"

void electorate_init(struct electorate *electorate, const struct record *record)
{
    *electorate = (struct electorate){.teller = -1, .record = record};
    for (guint i = 0; i < record->nodes->len; i++) {
        const struct node_row *node = &g_array_index(record->nodes, struct node_row, i);
        if (node->is_server && !node->is_observer) {
            electorate->voters |= electorate_bit(node);
            electorate->count++;
        }
    }
}

/* Groups of the settings are told by the first server that boots. */
static bool is_news(const struct electorate *electorate, const int64_t *value)
{
    bool are_first_groups = value[0] == 0 && electorate->version == 0 && value[4] > 0;
    return value[0] > electorate->version || (are_first_groups && !electorate->is_hierarchical);
}

static bool hear_membership(struct electorate *electorate, int32_t node, const int64_t *value)
{
    if (!is_news(electorate, value)) {
        return false;
    }
    electorate->version = value[0];
    electorate->voters = (uint64_t)value[1];
    electorate->count = (uint32_t)value[2];
    electorate->is_hierarchical = value[4] > 0;
    electorate->hierarchy.count = 0;
    electorate->teller = node;
    electorate->seats_due = value[4];
    return value[4] == 0;
}

static bool hear_seat(struct electorate *electorate, int32_t node, const int64_t *value)
{
    if (node != electorate->teller || electorate->seats_due == 0) {
        return false;
    }
    uint64_t bit = value[1] >= 0 && value[1] < 64 ? UINT64_C(1) << value[1] : 0;
    if (electorate->hierarchy.count < HIERARCHY_SEATS_MAX) {
        hierarchy_add(&electorate->hierarchy, (struct seat){value[1], value[2], value[3], bit & electorate->voters});
    }
    return --electorate->seats_due == 0;
}

static bool hear_list(struct electorate *electorate, int32_t node, const int64_t *value)
{
    int64_t server = g_array_index(electorate->record->nodes, struct node_row, node).server;
    if (server <= 0 || server >= ELECTORATE_LISTS) {
        return false;
    }
    for (size_t i = 0; i < ELECTORATE_LISTS && !electorate->has_lists; i++) {
        electorate->lists[i] = (uint32_t)electorate->voters;
    }
    uint64_t bit = UINT64_C(1) << server;
    electorate->has_lists = true;
    electorate->lists[server] = (uint32_t)value[1];
    electorate->voters |= (uint32_t)value[1];
    electorate->misnamed = value[0] == server ? electorate->misnamed & ~bit : electorate->misnamed | bit;
    return true;
}

bool electorate_hear(struct electorate *electorate, const struct observation_row *row)
{
    const struct observation *observation = &row->observation;
    if (observation->type == OBSERVE_MEMBERSHIP) {
        return hear_membership(electorate, row->node, observation->value);
    }
    if (observation->type == OBSERVE_SERVER_LIST) {
        return hear_list(electorate, row->node, observation->value);
    }
    return observation->type == OBSERVE_SEAT && hear_seat(electorate, row->node, observation->value);
}

static bool is_majority(uint64_t servers, uint64_t voters)
{
    return __builtin_popcountll(servers & voters) > __builtin_popcountll(voters) / 2;
}

static bool holds_by_all_lists(const struct electorate *electorate, uint64_t servers)
{
    bool has_voter = false;
    for (size_t i = 1; i < ELECTORATE_LISTS; i++) {
        bool votes = ((servers & electorate->lists[i]) >> i & 1U) != 0;
        if (votes && !is_majority(servers, electorate->lists[i])) {
            return false;
        }
        has_voter |= votes;
    }
    return has_voter;
}

bool electorate_holds(const struct electorate *electorate, uint64_t servers)
{
    if (electorate->has_lists) {
        return holds_by_all_lists(electorate, servers & ~electorate->misnamed);
    }
    if (electorate->is_hierarchical) {
        return hierarchy_holds(&electorate->hierarchy, servers);
    }
    return (uint32_t)__builtin_popcountll(servers & electorate->voters) > electorate->count / 2;
}

bool electorate_holds_for(const struct electorate *electorate, int64_t server, uint64_t servers)
{
    bool has_list = electorate->has_lists && server > 0 && server < ELECTORATE_LISTS;
    return has_list ? is_majority(servers & ~electorate->misnamed, electorate->lists[server])
                    : electorate_holds(electorate, servers);
}

bool electorate_agrees(const struct electorate *electorate, uint64_t servers)
{
    uint32_t first = 0;
    for (size_t i = 1; i < ELECTORATE_LISTS && electorate->has_lists; i++) {
        uint32_t list = (servers >> i & 1U) != 0 ? electorate->lists[i] : first;
        first = first == 0 ? list : first;
        if (list != first) {
            return false;
        }
    }
    return (servers & electorate->misnamed) == 0;
}

bool electorate_is_configured(const struct record *record)
{
    return first_fault(record, KINDS(FAULT_CONFIGURE), ANY_NODE, ANY_TIME) != NULL;
}

int64_t electorate_settled_epoch(int64_t before, const struct observation *said)
{
    if (said->type == OBSERVE_ESTABLISHED || said->type == OBSERVE_FOLLOWING) {
        return said->value[0];
    }
    return said->type == OBSERVE_RECOVERED || said->type == OBSERVE_SYNC_RECEIVED ? 0 : before;
}
