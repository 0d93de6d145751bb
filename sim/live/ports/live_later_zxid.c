#include "sim/live/ports/live_later_zxid.h"

#include <inttypes.h>

#include "protocol/server/server.h"
#include "sim/live/ports/live_peer.h"
#include "sim/world/role.h"

#define PAUSE_US (INT64_C(60) * G_USEC_PER_SEC)

static bool is_on_some_server(const struct live_ports_config *config, zxid_t zxid)
{
    bool is = false;
    for (uint32_t i = 0; i < config->server_count && !is; i++) {
        struct server_status status;
        is = role_status(config->world, config->servers[i], &status) && status.last_processed >= zxid;
    }
    return is;
}

static bool is_news(struct later_zxids *zxids, struct later_zxid refused)
{
    int64_t now = g_get_monotonic_time();
    for (uint64_t i = 0; i < MIN(zxids->count, LATER_ZXIDS_KEPT); i++) {
        if (zxids->told[i].seen == refused.seen && zxids->told[i].is_elsewhere == refused.is_elsewhere) {
            return false;
        }
    }
    if (zxids->count >= LATER_ZXIDS_KEPT && now - zxids->told_us < PAUSE_US) {
        return false;
    }
    zxids->told[zxids->count++ % LATER_ZXIDS_KEPT] = refused;
    zxids->told_us = now;
    return true;
}

void later_zxid_tell(const struct peer *peer)
{
    const struct live_ports_config *config = &peer->ports->config;
    struct later_zxid refused = {.seen = wire_tap_unanswered_zxid(peer->tapped)};
    struct server_status status;
    if (refused.seen <= 0 || !role_status(config->world, peer->port->node, &status) ||
        !(status.serving || status.read_only) || refused.seen <= status.last_processed) {
        return;
    }
    refused.is_elsewhere = is_on_some_server(config, refused.seen);
    if (!is_news(&peer->ports->later_zxids, refused)) {
        return;
    }
    char *text = g_strdup_printf(
        "%s refuses %s, because that client has seen zxid 0x%" PRIx64 " and the server is at 0x%" PRIx64 "; %s",
        config->world->nodes[peer->port->node].name, peer->name, (uint64_t)refused.seen,
        (uint64_t)status.last_processed,
        refused.is_elsewhere ? "the client can use another server, or wait until this one has caught up"
                             : "no running server has come so far, so restart the client, or bring back the data that "
                               "it has seen (--data keeps it from one serve to the next)");
    config->log(config->self, text);
    g_free(text);
}
