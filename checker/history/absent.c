#include "checker/history/absent.h"

#include "checker/history/explain.h"
#include "checker/history/matching.h"
#include "protocol/node.h"
#include "sim/record/queries.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

/* The last that was heard of a server. */
struct last_words {
    const struct observation_row *observation; /* a change of its role; NULL: none */
    const struct fault_row *end;               /* of its process, unless it started later */
};

static struct last_words last_words_of(const struct history *history, int32_t node, int64_t time_ns)
{
    struct last_words last = {NULL, NULL};
    EACH_OBSERVATION (
        row, history->record,
        KINDS(OBSERVE_RECOVERED, OBSERVE_STEPPED_DOWN, OBSERVE_ESTABLISHED, OBSERVE_FOLLOWING, OBSERVE_SERVES_ALONE),
        node, up_to_ns(time_ns)) {
        last.observation = row;
    }
    EACH_FAULT (row, history->record, ANY_KIND, node, up_to_ns(time_ns)) {
        bool is_later = last.observation == NULL || row->seq > last.observation->seq;
        if (fault_ends_process(row->kind) && is_later) {
            last.end = row;
        }
    }
    return last;
}

static void explain_end(struct finding *finding, int32_t node, const struct fault_row *end)
{
    struct bytes detail = record_octets(finding->record, exit_words(finding->record, end));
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
        finding_append(finding, ": %s", step_down_reason_name((enum step_down_reason)row->stepped_down.reason));
    }
}

static bool is_absent(struct last_words last)
{
    enum observation_type said = last.observation == NULL ? OBSERVE_FOREIGN : last.observation->observation.type;
    return last.end != NULL || said == OBSERVE_RECOVERED || said == OBSERVE_STEPPED_DOWN;
}

bool server_was_serving(const struct history *history, int32_t node, int64_t time_ns)
{
    struct last_words last = last_words_of(history, node, time_ns);
    return last.observation != NULL && !is_absent(last);
}

static void explain_role(struct finding *finding, const struct observation_row *row)
{
    const char *since = finding_bound(finding, row->time_ns);
    if (row->observation.type == OBSERVE_ESTABLISHED) {
        finding_node(finding, row->node, "had been leading epoch %" G_GINT64_FORMAT " since %s", row->established.epoch,
                     since);
    } else if (row->observation.type == OBSERVE_FOLLOWING) {
        finding_node(finding, row->node, "had been %s in epoch %" G_GINT64_FORMAT " since %s",
                     row->following.is_observer != 0 ? "observing" : "following", row->following.epoch, since);
    } else {
        finding_node(finding, row->node, "had been serving alone since %s", since);
    }
}

void explain_server(struct finding *finding, const struct history *history, int32_t node, int64_t time_ns)
{
    struct last_words last = last_words_of(history, node, time_ns);
    if (last.end != NULL) {
        explain_end(finding, node, last.end);
    } else if (last.observation == NULL) {
        finding_node(finding, node, "had reported no role");
    } else if (is_absent(last)) {
        explain_search(finding, last.observation);
    } else {
        explain_role(finding, last.observation);
    }
}

void explain_absent(struct finding *finding, const struct history *history, int64_t time_ns)
{
    for (guint i = 0; i < history->record->nodes->len; i++) {
        if (g_array_index(history->record->nodes, struct node_row, i).is_server &&
            is_absent(last_words_of(history, (int32_t)i, time_ns))) {
            explain_server(finding, history, (int32_t)i, time_ns);
        }
    }
}

/* ---- a client's connection ---- */

struct stay {
    int32_t server; /* -1: it never had one */
    int64_t from_ns, until_ns;
    bool has_ended; /* otherwise `until_ns` is the time that was asked about */
};

static struct stay last_stay_of(const struct history *history, int32_t client, int64_t time_ns)
{
    struct stay stay = {.server = -1};
    EACH_SESSION (row, history->record, ANY_KIND, client, up_to_ns(time_ns)) {
        if (row->state == SESSION_CONNECTED || row->state == SESSION_CONNECTED_READ_ONLY) {
            stay = (struct stay){row->server, row->time_ns, time_ns, false};
        } else if (!stay.has_ended) {
            stay = (struct stay){stay.server, stay.from_ns, row->time_ns, true};
        }
    }
    return stay;
}

/* The request had been sent by then, and had no answer yet. */
static bool was_waiting(const struct operation_row *row, int64_t time_ns)
{
    bool is_open = operation_is_answered(row) ? row->returned_ns > time_ns : row->returned_ns >= time_ns;
    return row->parent == 0 && row->outcome != OUTCOME_NOT_SENT && row->invoked_ns < time_ns && is_open &&
           !operation_is_users(row);
}

/* The oldest request that waited at the server then: of this client, or with -1 of any.  NO_INDEX if there is none. */
static int32_t oldest_request(const struct history *history, struct stay at, int32_t client)
{
    for (guint i = 0; i < history->record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        if ((client >= 0 && row->client != client) || !was_waiting(row, at.until_ns) ||
            operation_is_abandoned(history->record, row)) {
            continue;
        }
        struct stay own = last_stay_of(history, row->client, at.until_ns);
        if (own.server == at.server && own.until_ns == at.until_ns) {
            return (int32_t)i;
        }
    }
    return NO_INDEX;
}

static bool proposes(const struct history *history, const struct observation_row *row,
                     const struct operation_row *request)
{
    if (row->observation.type != OBSERVE_PROPOSED || row->proposed.session != request->session) {
        return false;
    }
    int32_t index = history_request_of(history, row);
    return index != NO_INDEX && operation_at(history, index) == request;
}

/* The furthest step that a write had taken by then. */
static void append_progress(struct finding *finding, const struct history *history, const struct operation_row *request,
                            struct stay at)
{
    const struct observation_row *proposal = NULL;
    const char *step = "but not committed";
    for (guint i = 0; i < history->record->observations->len && observation_at(history, i)->time_ns <= at.until_ns;
         i++) {
        const struct observation_row *row = observation_at(history, i);
        bool is_of_it = proposal != NULL && row->any_zxid.zxid == proposal->proposed.zxid;
        if (proposes(history, row, request)) {
            proposal = row;
        } else if (is_of_it && row->observation.type == OBSERVE_COMMITTED) {
            step = "and committed, but not applied there";
        } else if (is_of_it && row->observation.type == OBSERVE_DELIVERED && row->node == at.server) {
            step = "and applied there, but not answered";
            break;
        }
    }
    if (proposal == NULL) {
        finding_append(finding, ", which no leader had proposed");
    } else {
        finding_append(finding, ", which was proposed as %s %s", finding_zxid(finding, proposal->proposed.zxid), step);
    }
}

static void explain_request(struct finding *finding, const struct history *history, int32_t index, struct stay at,
                            const char *which)
{
    const struct operation_row *request = operation_at(history, index);
    finding_detail(finding, "stuck at %s was %s", finding_name(finding, at.server), which);
    if (operation_is_write(request) && !history->is_silent && !history->has_foreign) {
        append_progress(finding, history, request, at);
    }
    finding_introduce(finding);
    finding_operation(finding, index);
    finding_remark(finding, "it hangs");
}

bool explain_last_connection(struct finding *finding, const struct history *history, int32_t client, int64_t time_ns)
{
    struct stay stay = last_stay_of(history, client, time_ns);
    if (stay.server < 0) {
        return false;
    }
    finding_node(finding, client, "was connected to %s from %s", finding_name(finding, stay.server),
                 finding_bound(finding, stay.from_ns));
    if (stay.has_ended) {
        finding_append(finding, " until %s", finding_instant(finding, stay.until_ns));
    }
    explain_server(finding, history, stay.server, stay.until_ns);
    int32_t own = oldest_request(history, stay, client), any = oldest_request(history, stay, -1);
    if (any != own) {
        explain_request(finding, history, any, stay,
                        own == NO_INDEX ? "a request of another client" : "an older request of another client");
    }
    if (own != NO_INDEX) {
        explain_request(finding, history, own, stay, "its request");
    } else {
        finding_detail(finding, "no request of %s was waiting there", finding_name(finding, client));
    }
    return true;
}

void explain_unanswered(struct finding *finding, const struct history *history, int32_t server, int64_t from_ns)
{
    for (guint i = 0; i < history->unanswered->len; i++) {
        guint index = g_array_index(history->unanswered, guint, i);
        const struct operation_row *row = operation_at(history, index);
        int64_t until_ns = MIN(row->returned_ns, history->record->run.simulated_ns);
        if (until_ns < from_ns || !was_waiting(row, until_ns) || operation_is_abandoned(history->record, row)) {
            continue;
        }
        struct stay stay = last_stay_of(history, row->client, until_ns);
        if (stay.server == server && stay.until_ns == until_ns) {
            explain_request(finding, history, (int32_t)index, stay, "this request");
            return;
        }
    }
}
