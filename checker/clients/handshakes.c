/* monotonic-reads, of clients that move: a server takes a session only when it has applied all that the session has seen (the single system image
 * of the programmer's guide), and the client tells it how much that is (sim/world/world_clients.c notices if not).
 *
 * A server that takes it earlier mostly catches up before the first read, so answers alone show the mistake only in few runs.  Events count as seen
 * where clients are simulated.  Apache's client does not count them, and is judged by what it reads afterwards (watches.c).
 */
#include <inttypes.h>

#include "checker/explain.h"
#include "checker/walk.h"
#include "protocol/node.h"

/* How far a server was when it last took a session. */
struct welcome {
    const struct observation_row *row;
    zxid_t applied;
};

/* Of one session: what it had seen when it last connected. */
struct sight {
    const struct session_index *session;
    size_t reply, event; /* the first ones that it had not seen */
    zxid_t zxid;
    GArray *welcomes; /* struct welcome, one for each server that took it again; NULL: none did */
};

struct handshakes {
    struct history *history;
    zxid_t *applied;    /* by node, while it serves */
    GHashTable *sights; /* session id -> struct sight */
};

static struct welcome *welcome_at(const struct sight *sight, int32_t server)
{
    for (guint i = 0; sight->welcomes != NULL && i < sight->welcomes->len; i++) {
        struct welcome *welcome = &g_array_index(sight->welcomes, struct welcome, i);
        if (welcome->row->node == server) {
            return welcome;
        }
    }
    return NULL;
}

static void take_again(struct handshakes *handshakes, const struct observation_row *row)
{
    struct sight *sight = g_hash_table_lookup(handshakes->sights, &row->observation.value[0]);
    if (sight == NULL || row->observation.value[2] == 0) {
        return;
    }
    struct welcome now = {row, handshakes->applied[row->node]}, *before = welcome_at(sight, row->node);
    if (before != NULL) {
        *before = now;
        return;
    }
    if (sight->welcomes == NULL) {
        sight->welcomes = g_array_new(FALSE, FALSE, sizeof now);
    }
    g_array_append_val(sight->welcomes, now);
}

static void report_understated(struct history *history, const struct observation_row *row)
{
    struct report *report = &history->reports[GUARANTEE_MONOTONIC_READS];
    if (report_violation(report)) {
        g_string_append(report->story, "A client told a server of an older state than it had seen.\n");
        explain_moment(report->story, history, row);
        g_string_append_printf(report->story,
                               "took its session to a server\n  allowed: it asks for one that has 0x%" PRIx64
                               "\n  seen:    it was content with 0x%" PRIx64 "\n",
                               (uint64_t)row->observation.value[0], (uint64_t)row->observation.value[1]);
    }
}

static void observe(void *context, const struct observation_row *row)
{
    struct handshakes *handshakes = context;
    const int64_t *value = row->observation.value;
    zxid_t *applied = &handshakes->applied[row->node];
    switch ((int)row->observation.type) {
    case OBSERVE_DELIVERED:
        *applied = MAX(*applied, value[0]);
        break;
    case OBSERVE_SERVES_ALONE:
        *applied = value[0];
        break;
    case OBSERVE_ESTABLISHED:
        *applied = value[1];
        break;
    case OBSERVE_FOLLOWING:
        *applied = MAX(value[2], zxid_make((epoch_t)value[0], 0));
        break;
    case OBSERVE_SESSION_ATTACHED:
        take_again(handshakes, row);
        break;
    case OBSERVE_UNDERSTATED:
        report_understated(handshakes->history, row);
        break;
    default:
        break;
    }
}

static void look_until(const struct history *history, struct sight *sight, uint64_t seq)
{
    for (; sight->reply < sight->session->reply_end && history->replies[sight->reply].seq < seq; sight->reply++) {
        sight->zxid = MAX(sight->zxid, history->replies[sight->reply].zxid);
    }
    for (; history->release != 0 && sight->event < sight->session->event_end; sight->event++) {
        const struct event_row *event =
            &g_array_index(history->record->events, struct event_row, history->session_events[sight->event]);
        if (event->seq > seq) {
            break;
        }
        sight->zxid = MAX(sight->zxid, event->zxid);
    }
}

static void connect_again(void *context, const struct session_row *row)
{
    struct handshakes *handshakes = context;
    struct sight *sight = g_hash_table_lookup(handshakes->sights, &row->session);
    const struct welcome *welcome = sight == NULL ? NULL : welcome_at(sight, row->server);
    if (row->state != SESSION_CONNECTED || welcome == NULL) {
        return;
    }
    struct report *report = &handshakes->history->reports[GUARANTEE_MONOTONIC_READS];
    look_until(handshakes->history, sight, row->seq);
    if (welcome->applied >= sight->zxid || !report_violation(report)) {
        return;
    }
    g_string_append(report->story, "A server took a session that had seen more than the server had applied.\n");
    explain_moment(report->story, handshakes->history, welcome->row);
    g_string_append_printf(report->story, "took session 0x%" PRIx64 " of ", (uint64_t)row->session);
    explain_node(report->story, handshakes->history, row->client);
    g_string_append_printf(report->story,
                           "\n  allowed: only with 0x%" PRIx64 " applied, which the client had seen\n"
                           "  seen:    it had applied 0x%" PRIx64 "\n",
                           (uint64_t)sight->zxid, (uint64_t)welcome->applied);
}

void pass_handshakes(struct history *history)
{
    static const struct walk walk = {.observation = observe, .session = connect_again};
    struct sight *sights = g_new0(struct sight, history->sessions->len + 1);
    struct handshakes handshakes = {history, g_new0(zxid_t, history->record->nodes->len + 1),
                                    g_hash_table_new(g_int64_hash, g_int64_equal)};
    for (guint i = 0; i < history->sessions->len; i++) {
        struct session_index *session = &g_array_index(history->sessions, struct session_index, i);
        sights[i] = (struct sight){.session = session, .reply = session->reply_start, .event = session->event_start};
        g_hash_table_insert(handshakes.sights, &session->session, &sights[i]);
    }
    history_walk(history, &walk, &handshakes);
    for (guint i = 0; i < history->sessions->len; i++) {
        g_clear_pointer(&sights[i].welcomes, g_array_unref);
    }
    g_hash_table_destroy(handshakes.sights);
    g_free(handshakes.applied);
    g_free(sights);
}
