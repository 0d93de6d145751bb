#include "sim/step_checks/seen_step.h"

server_id_t seen_step_receiver(const struct seen_step *step, conn_id conn)
{
    for (size_t i = 0; i < step->count; i++) {
        if (step->outputs[i].type == OUTPUT_OPEN && step->outputs[i].open.conn == conn) {
            return step->outputs[i].open.server;
        }
    }
    const struct network *network = &step->world->network;
    uint32_t connection = network_find(network, step->index, conn);
    if (connection == CONNECTION_NONE) {
        return 0;
    }
    return step->world->nodes[network->connections[connection].ends[(conn & CONN_DIALED) != 0].node].server;
}
