#include "tests/support/busy_leader.h"

#include "protocol/base/ensure.h"
#include "tests/support/cluster.h"

struct node *busy_leader_new(struct cluster **cluster)
{
    *cluster = cluster_new(&(struct cluster_config){.participants = 3, .clients = 9});
    cluster_boot_servers(*cluster);
    cluster_elect(*cluster);
    for (uint32_t i = 1; i <= (*cluster)->clients; i++) {
        world_boot((*cluster)->world, cluster_client(*cluster, i));
    }
    cluster_settle(*cluster);
    uint32_t leader = cluster_leader(*cluster);
    ensure(leader != NODE_NONE);
    return (*cluster)->world->nodes[leader].node;
}

void busy_leader_free(struct cluster *cluster)
{
    cluster_free(cluster);
}

struct node *busy_leader_server(struct cluster *cluster, uint32_t index)
{
    return cluster->world->nodes[index].node;
}

void busy_leader_create(struct cluster *cluster, uint32_t count)
{
    cluster_create(cluster, count);
}

struct node *busy_leader_wait(struct cluster *cluster)
{
    for (uint32_t second = 0; second < 60 && cluster_leader(cluster) == NODE_NONE; second++) {
        cluster_run_until(cluster, cluster->world->now + NS_PER_SECOND);
    }
    uint32_t leader = cluster_leader(cluster);
    return leader == NODE_NONE ? NULL : cluster->world->nodes[leader].node;
}
