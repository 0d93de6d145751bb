#include "checker/history/routes.h"

#include "checker/history/calm.h"
#include "checker/history/condition.h"
#include "checker/history/electorate.h"
#include "protocol/wire/op.h"
#include "sim/world/fault.h"

#define HOPS_MAX 3 /* an observer, its master and the leader */

struct hop {
    bool serves;
    int32_t next; /* the node that synchronised it; a leader's own */
    int64_t epoch;
    int64_t synced_ns; /* when that began */
    int64_t serves_ns, ended_ns;
};

struct routes {
    const struct history *history;
    struct electorate electorate;
    struct hop *hops; /* by node */
    uint64_t servers;
    int32_t node_of[QUORUM_IDS];
    bool is_reconfigured;
};

struct routes *routes_new(const struct history *history)
{
    const GArray *nodes = history->record->nodes;
    struct routes *routes = g_new0(struct routes, 1);
    routes->history = history;
    routes->hops = g_new0(struct hop, nodes->len + 1);
    electorate_init(&routes->electorate, history->record);
    routes->servers = calm_list_servers(history->record, routes->node_of);
    return routes;
}

void routes_free(struct routes *routes)
{
    g_free(routes->hops);
    g_free(routes);
}

void routes_observe(struct routes *routes, const struct observation_row *row)
{
    struct hop *hop = &routes->hops[row->node];
    electorate_hear(&routes->electorate, row);
    switch ((int)row->observation.type) {
    case OBSERVE_SYNC_RECEIVED:
        hop->next = (routes->servers & quorum_bit(row->sync_received.leader)) != 0
                        ? routes->node_of[row->sync_received.leader]
                        : -1;
        hop->synced_ns = row->time_ns;
        break;
    case OBSERVE_ESTABLISHED:
    case OBSERVE_SERVES_ALONE:
    case OBSERVE_FOLLOWING:
        hop->next = row->observation.type == OBSERVE_FOLLOWING ? hop->next : row->node;
        hop->epoch = row->observation.type == OBSERVE_SERVES_ALONE ? row->serves_alone.zxid : row->any_epoch.epoch;
        hop->serves = true;
        hop->serves_ns = row->time_ns;
        break;
    case OBSERVE_STEPPED_DOWN:
        *hop = (struct hop){.ended_ns = row->time_ns};
        break;
    case OBSERVE_PROPOSED:
        routes->is_reconfigured |= row->proposed.type == OP_RECONFIG;
        break;
    default:
        break;
    }
}

void routes_suffer(struct routes *routes, const struct fault_row *row)
{
    if (fault_ends_process(row->kind) && row->node >= 0) {
        routes->hops[row->node] = (struct hop){.ended_ns = row->time_ns};
    }
}

int32_t routes_leader(const struct routes *routes, int32_t server)
{
    for (int count = 0; count < HOPS_MAX && server >= 0 && routes->hops[server].serves; count++) {
        const struct hop *hop = &routes->hops[server];
        if (hop->next == server) {
            return server;
        }
        const struct hop *next = hop->next < 0 ? NULL : &routes->hops[hop->next];
        server = next != NULL && next->epoch == hop->epoch && next->ended_ns < hop->synced_ns ? hop->next : -1;
    }
    return -1;
}

/* After a fault, one end may have given up a connection that the other still trusts. */
static int64_t hop_calm_from(const struct routes *routes, int32_t server, int64_t now_ns)
{
    const struct hop *hop = &routes->hops[server];
    int64_t from_ns = calm_link_from(routes->history, server, hop->next, now_ns);
    from_ns += from_ns > 0 && from_ns <= now_ns ? calm_notice_ns(routes->history) : 0;
    return MAX(from_ns, hop->serves_ns);
}

static int64_t quorum_calm_from(const struct routes *routes, int32_t leader, int64_t now_ns)
{
    int64_t from_ns[QUORUM_IDS], earliest_ns = RECORD_NEVER;
    EACH_SERVER(id, routes->servers)
    {
        int32_t node = routes->node_of[id];
        from_ns[id] = routes_leader(routes, node) == leader ? hop_calm_from(routes, node, now_ns) : RECORD_NEVER;
    }
    EACH_SERVER(last, routes->servers)
    {
        uint64_t calm = 0;
        EACH_SERVER(id, routes->servers)
        {
            calm |= from_ns[id] <= from_ns[last] ? UINT64_C(1) << id : 0;
        }
        if (routes->is_reconfigured ? calm == routes->servers : electorate_holds(&routes->electorate, calm)) {
            earliest_ns = MIN(earliest_ns, from_ns[last]);
        }
    }
    return earliest_ns;
}

int64_t routes_calm_from(const struct routes *routes, int32_t node, int32_t server, int64_t now_ns)
{
    int32_t leader = routes_leader(routes, server);
    int64_t from_ns = calm_link_from(routes->history, node, server, now_ns);
    if (leader < 0 || from_ns > now_ns) {
        return RECORD_NEVER;
    }
    for (; server != leader; server = routes->hops[server].next) {
        from_ns = MAX(from_ns, hop_calm_from(routes, server, now_ns));
    }
    int64_t quorum_ns = quorum_calm_from(routes, leader, now_ns);
    return MAX(from_ns, quorum_ns);
}
