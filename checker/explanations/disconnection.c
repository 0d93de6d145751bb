#include "checker/explanations/disconnection.h"

#include "checker/explanations/step_down.h"
#include "checker/history/explain.h"
#include "checker/timeline/timeline.h"
#include "protocol/node.h"
#include "sim/record/queries.h"
#include "sim/record/remark.h"
#include "sim/world/exit_words.h"

/* One connection of a client. */
struct stay {
    const struct record *record;
    const struct session_row *begun, *lost;
};

static struct stay stay_until(const struct record *record, int32_t client, int64_t time_ns)
{
    struct stay stay = {.record = record};
    EACH_SESSION (row, record, ANY_KIND, client, ANY_TIME) {
        if (row->state == SESSION_DISCONNECTED && row->time_ns == time_ns) {
            stay.lost = row;
            break;
        }
        stay.begun = session_state_is_connected((enum session_state)row->state) ? row : NULL;
    }
    return stay;
}

/* ---- what closes a connection ---- */

static const struct fault_row *closing_fault(const struct stay *stay)
{
    int32_t client = stay->begun->client, server = stay->begun->server;
    EACH_FAULT (row, stay->record, ANY_KIND, ANY_NODE, up_to_ns(stay->lost->time_ns)) {
        if (row->seq > stay->begun->seq &&
            ((fault_ends_process(row->kind) && row->node == server) ||
             (row->kind == FAULT_MOVE && row->node == client) ||
             (fault_breaks_connections(row->kind) && fault_is_between(stay->record, row, client, server)))) {
            return row;
        }
    }
    return NULL;
}

bool disconnection_was_forced(const struct record *record, int32_t client, int64_t time_ns)
{
    struct stay stay = stay_until(record, client, time_ns);
    return stay.lost != NULL && stay.begun != NULL && stay.begun->server >= 0 && closing_fault(&stay) != NULL;
}

static char *words_of_fault(const struct record *record, const struct fault_row *row)
{
    if (row->kind == FAULT_EXIT) {
        g_autofree char *words = record_copy(record, exit_words(record, row));
        return g_strdup_printf("because that server had exited (%s)", words);
    }
    return g_strdup(row->kind == FAULT_RESET                 ? "because the network had reset it"
                    : row->kind == FAULT_DROP                ? "because the network had dropped a message on it"
                    : row->kind == FAULT_MOVE                ? "because it was moved to another server"
                    : fault_is(row->kind, FAULT_LOSES_POWER) ? "because that server had lost its power"
                                                             : "because that server had crashed");
}

static char *words_of_step(const struct stay *stay, const struct observation_row *row)
{
    struct long_frame frame;
    if (row->node == stay->begun->client && remark_read_long_frame(row, &frame)) {
        return g_strdup_printf("because a %s had %u bytes, and jute.maxbuffer is %u",
                               frame.is_reply ? "reply" : "request", frame.octets, frame.limit);
    }
    if (row->node == stay->begun->server && row->type == OBSERVE_STEPPED_DOWN) {
        g_autofree char *reason = step_down_text(stay->record, row);
        return g_strdup_printf("because that server had given up its role (%s)", reason);
    }
    bool expires = (row->type == OBSERVE_SESSION_EXPIRED && row->session_expired.session == stay->begun->session) ||
                   (row->type == OBSERVE_LOCAL_EXPIRED && row->local_expired.session == stay->begun->session);
    return expires ? g_strdup("because its session had expired") : NULL;
}

static char *first_closing(const struct stay *stay, const struct fault_row *fault)
{
    uint64_t until_seq = fault == NULL ? stay->lost->seq : fault->seq;
    char *words = NULL;
    for (guint i = 0; i < stay->record->observations->len && words == NULL; i++) {
        const struct observation_row *row = record_observation_at(stay->record, i);
        bool is_in_time = row->seq < until_seq || (fault == NULL && row->time_ns == stay->lost->time_ns);
        words = row->seq > stay->begun->seq && is_in_time ? words_of_step(stay, row) : NULL;
    }
    return words != NULL || fault == NULL ? words : words_of_fault(stay->record, fault);
}

/* ---- what makes a client give it up ---- */

static char *long_wait(const struct stay *stay)
{
    EACH_OPERATION (row, stay->record, ANY_KIND, stay->begun->client, ANY_TIME) {
        int64_t waited_ns = stay->lost->time_ns - MAX(row->invoked_ns, stay->begun->time_ns);
        if (row->returned_ns == stay->lost->time_ns && 3 * waited_ns >= stay->begun->timeout_ms * (int64_t)NS_PER_MS) {
            return g_strdup_printf("after a request had waited %.3f s for its answer", (double)waited_ns / 1e9);
        }
    }
    return NULL;
}

static char *reason_of(const struct stay *stay, const struct timeline *timeline)
{
    guint client = (guint)stay->begun->client, server = (guint)stay->begun->server;
    unsigned back = links_state(&timeline->links, server, client);
    unsigned both = back | links_state(&timeline->links, client, server);
    const struct fault_row *fault = closing_fault(stay);
    bool hears_nothing = (back & LINK_CUT) != 0 || timeline->nodes[client].is_blackholed; /* not even a close */
    char *words =
        hears_nothing && (fault == NULL || !fault_breaks_connections(fault->kind)) ? NULL : first_closing(stay, fault);
    if (words != NULL) {
        return words;
    }
    const char *state =
        hears_nothing || (both & LINK_CUT) != 0  ? "because it timed out while the network between them was cut"
        : timeline->nodes[server].is_paused      ? "because it timed out while that server was paused"
        : timeline->nodes[client].is_paused      ? "because it timed out while the client was paused"
        : (both & (LINK_FLAKY | LINK_TORN)) != 0 ? "while the network between them broke connections at random"
                                                 : NULL;
    return state != NULL ? g_strdup(state) : long_wait(stay);
}

void disconnection_add_reason(GString *out, const struct record *record, int32_t client, int64_t time_ns)
{
    struct stay stay = stay_until(record, client, time_ns);
    if (stay.lost == NULL || stay.begun == NULL || stay.begun->server < 0) {
        return;
    }
    struct timeline *timeline = timeline_new(record, TIMELINE_LINKS);
    timeline_advance(timeline, time_ns - 1);
    g_autofree char *reason = reason_of(&stay, timeline);
    timeline_free(timeline);
    if (reason != NULL) {
        g_autofree char *who = node_name_of(record, client);
        g_autofree char *server = node_name_of(record, stay.begun->server);
        g_string_append_printf(out, " At %.3f s %s lost its connection to %s, %s.", (double)time_ns / 1e9, who, server,
                               reason);
    }
}

const struct observation_row *disconnection_long_frame(const struct record *record, int32_t client,
                                                       struct period period)
{
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_REMARK), client, between_ns(period.from_ns, period.until_ns)) {
        struct long_frame frame;
        if (remark_read_long_frame(row, &frame)) {
            return row;
        }
    }
    return NULL;
}

void disconnection_add_first(GString *out, const struct record *record, int32_t client, struct period period)
{
    const struct observation_row *frame = disconnection_long_frame(record, client, period);
    if (frame != NULL) {
        client = frame->node;
        period.from_ns = frame->time_ns;
    }
    EACH_OPERATION (row, record, ANY_KIND, client, ANY_TIME) {
        if (row->xid != 0 && !operation_is_answered(row) && period_has(period, row->returned_ns)) {
            disconnection_add_reason(out, record, row->client, row->returned_ns);
            return;
        }
    }
}
