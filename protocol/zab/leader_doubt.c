/* Handles a leader that waits for a majority which may have changed its vote (reportLookingSid in Leader.java). */
#include "protocol/server/server_state.h"
#include "protocol/zab/leader.h"

void leader_end_doubt(struct leader *leader)
{
    leader->electors = 0;
    leader->doubt_at = INSTANT_NEVER;
}

void leader_set_electors(struct server *server, uint32_t electors)
{
    struct leader *leader = &server->leader;
    if (server->config.epoch_wait_ms == 0 || !server_is_leading(server) || leader->state != LEADER_DISCOVERY) {
        return;
    }
    leader->electors = electors;
    leader->doubt_at = server->now + (duration_ns)server->config.epoch_wait_ms * NS_PER_MS;
}

void leader_begin_doubt(struct server *server)
{
    server->leader.doubt_at = INSTANT_NEVER;
}

void leader_hear_looking(struct server *server, uint32_t voter)
{
    const struct leader *leader = &server->leader;
    if ((leader->electors & voter) != 0 && leader->doubt_at == INSTANT_NEVER) {
        server_stop(server, STEP_DOWN_WAIT_EXPIRED);
    }
}
