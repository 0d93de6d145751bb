/* A client that asks for nothing gets no answer that would show a change, and still its watches are due.  So the end of the run counts as an answer:
 * it shows all that the client's server had applied a while before.  Judged if the connection held all the while, and no fault touched it.
 */
#include "checker/passes/clients/idle.h"

#include "checker/history/calm.h"
#include "protocol/client/client.h"

/* An event is on its way no longer than this. */
#define UNDER_WAY_NS (2 * (int64_t)NS_PER_SECOND)

/* By node, the last transaction that it had applied at that time; 0: nobody knows. */
static zxid_t *applied_until(const struct history *history, int64_t time_ns)
{
    zxid_t *applied = g_new0(zxid_t, history->record->nodes->len + 1);
    for (guint i = history->record->observations->len; i > 0; i--) {
        const struct observation_row *row = observation_at(history, i - 1);
        zxid_t *last = &applied[row->node];
        bool delivers = row->observation.type == OBSERVE_DELIVERED;
        if (delivers && row->time_ns > time_ns) {
            *last = 0; /* what the inventory has is later */
        } else if (row->observation.type == OBSERVE_INVENTORY || (delivers && *last == 0)) {
            *last = row->any_zxid.zxid;
        }
    }
    return applied;
}

/* The server that the session's client has been connected to since before that time; -1: none. */
static int32_t server_since(const struct history *history, const struct session_index *session, int64_t time_ns)
{
    if (session->state_start == session->state_end) {
        return -1;
    }
    int32_t last = history->session_states[session->state_end - 1];
    const struct session_row *row = &g_array_index(history->record->sessions, struct session_row, last);
    /* Only its first ping shows that a client library has forgotten its watches. */
    bool has_reconnected = session->state_end - session->state_start > 1;
    int64_t ping_ns =
        has_reconnected && history->streams[row->client] > 0 ? 2 * (row->timeout_ms * (int64_t)NS_PER_MS) : 0;
    int64_t link_ns = calm_link_from(history, row->client, row->server, history->record->run.simulated_ns);
    int64_t calm_ns = time_ns - MIN(link_ns, history_calm_from(history));
    bool has_held = row->state == SESSION_CONNECTED && row->time_ns + ping_ns < time_ns && calm_ns >= UNDER_WAY_NS &&
                    calm_ns > row->timeout_ms * (int64_t)NS_PER_MS &&
                    !process_ended_since(history, row->client, row->seq);
    return has_held ? row->server : -1;
}

void history_note_idle_clients(struct history *history)
{
    const struct run_info *run = &history->record->run;
    int64_t time_ns = run->simulated_ns - UNDER_WAY_NS;
    if (history_has_strangers(history) || history->is_silent || time_ns < UNDER_WAY_NS) {
        return;
    }
    zxid_t *applied = applied_until(history, time_ns);
    for (guint i = 0; i < history->sessions->len; i++) {
        struct session_index *session = &g_array_index(history->sessions, struct session_index, i);
        int32_t server = server_since(history, session, time_ns);
        session->heard_until = server < 0 ? 0 : applied[server];
    }
    g_free(applied);
}
