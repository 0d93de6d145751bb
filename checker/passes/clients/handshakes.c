/* client-conformance and server-conformance, of clients that move: a client tells the next server how much it has seen, and a server that has applied less turns it away (the
 * single system image of the programmer's guide).  sim/world/world_clients.c notices where one of them does not.
 *
 * A server that is behind mostly catches up before the first read, so answers alone show such a mistake only in few runs.
 */
#include "checker/history/explain.h"
#include "sim/record/queries.h"

static void explain_understated(struct finding *finding, const struct observation_row *row)
{
    finding_summary(finding, "A client told a server of an older state than it had seen.");
    finding_observation(finding, row, "took its session to a server");
    finding_allowed(finding, "it asks for one that has %s", finding_zxid(finding, row->understated.seen));
    finding_seen(finding, "it was content with %s", finding_zxid(finding, row->understated.told));
}

static void explain_admitted(struct finding *finding, const struct observation_row *row)
{
    finding_summary(finding, "A server let a client in that had seen more than the server had applied.");
    finding_observation(finding, row, "went on with its handshake");
    finding_allowed(finding, "only with %s applied", finding_zxid(finding, row->admitted.seen));
    finding_seen(finding, "it had applied %s", finding_zxid(finding, row->admitted.delivered));
}

void pass_handshakes(struct history *history)
{
    struct report *client = &history->reports[GUARANTEE_CLIENT_CONFORMANCE];
    struct report *server = &history->reports[GUARANTEE_SERVER_CONFORMANCE];
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_UNDERSTATED, OBSERVE_ADMITTED), ANY_NODE, ANY_TIME) {
        if (row->observation.type == OBSERVE_UNDERSTATED && report_violation(client, "last-zxid-understated")) {
            explain_understated(client->finding, row);
        } else if (row->observation.type == OBSERVE_ADMITTED && report_violation(server, "client-ahead-of-server")) {
            explain_admitted(server->finding, row);
        }
    }
}
