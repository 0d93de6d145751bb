/* The steps of a lesson about clients' connections, sessions and watches, and the ephemeral znodes that they own. */
#include <string.h>

#include "checker/history/history.h"
#include "checker/subjects/standing.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/wire/op.h"
#include "sim/base/text/order.h"
#include "sim/record/queries.h"
#include "sim/record/steps.h"

#define FEW_CLIENTS 4U
#define BOXES_MAX 500U
#define HANDSHAKES_MAX 50U
#define ITEMS_MAX 6U

static const struct session_row *session_at(const struct record *record, guint index)
{
    return &g_array_index(record->sessions, struct session_row, index);
}

static bool is_connected(const struct session_row *row)
{
    return row != NULL && session_state_is_connected((enum session_state)row->state);
}

static guint count_clients(const struct record *record)
{
    guint count = 0;
    for (guint node = 0; node < record->nodes->len; node++) {
        count += !record_node_at(record, node)->is_server;
    }
    return count;
}

static void tell_disconnection(struct lesson_builder *builder, struct proposal step, const struct session_row *before)
{
    const int64_t silence_ns =
        step_delay_ns(builder->record, timer_that_prompted(builder->record, step.seq, TIMER_CLIENT_READ));
    const char *server = words_of_node(builder, before->server);
    step.weight = *words_of_tie(builder, step.node) == '\0' ? step.weight : WEIGHT_HIGH;
    if (silence_ns >= 0) {
        propose(builder, step, WHO " " HAS " heard nothing from %s for %s, so " IT " close" S " the connection.",
                server, words_of_duration(builder, silence_ns));
    } else {
        propose(builder, step, WHO " lose" S " " ITS " connection to %s.", server);
    }
}

/* The first connections of a few clients are one step, as long as no fault comes between them. */
static void tell_first_connections(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GString) ties = g_string_new(NULL);
    g_autofree bool *is_told = g_new0(bool, record->nodes->len);
    const struct session_row *first = NULL, *last = NULL;
    EACH_SESSION (row, record, KINDS(SESSION_CONNECTED, SESSION_CONNECTED_READ_ONLY), ANY_NODE, ANY_TIME) {
        if (!is_told[row->client] && (first == NULL || row->time_ns < first->time_ns + 2000 * MS)) {
            g_string_append_printf(text, "%s%s%s to %s", first == NULL ? "" : ", and ",
                                   words_of_node(builder, row->client), first == NULL ? " connects" : "",
                                   words_of_node(builder, row->server));
            g_string_append(ties, words_of_tie(builder, row->client));
            is_told[row->client] = true;
            first = first == NULL ? row : first;
            last = row;
        }
    }
    if (last != NULL) {
        propose(builder,
                (struct proposal){last->time_ns, last->seq, -1, ties->len > 0 ? WEIGHT_HIGH : WEIGHT_USUAL,
                                  .look = STEP_PLAIN},
                "%s.%s", text->str, ties->str);
    }
}

/* A client that has lost its connection hears of the expiry in the answer to its next attempt, or else not at all. */
static const char *words_of_expired(struct lesson_builder *builder, const struct session_row *row)
{
    const struct record *record = builder->record;
    const struct message_row *answer = message_that_prompted(record, row->seq);
    if (step_that_made(record, row->seq) == NULL || count_clients(record) > FEW_CLIENTS) {
        return WHO " take" S " " ITS " session" AS("", "s") " for expired.";
    }
    if (answer != NULL) {
        return words_of(builder, "%s tells " WHO " that " ITS " session" AS(" has", "s have") " expired.",
                        words_of_node(builder, answer->from));
    }
    return WHO " " HAS " had no server for longer than a session lasts, so " IT " give" S " " ITS
               " session" AS("", "s") " up.";
}

static void tell_states(struct lesson_builder *builder, enum weight weight)
{
    const struct record *record = builder->record;
    g_autofree const struct session_row **last = g_new0(const struct session_row *, 2 * record->nodes->len);
    const struct session_row **connected = last + record->nodes->len;
    for (guint i = 0; i < record->sessions->len; i++) {
        const struct session_row *row = session_at(record, i), *before = connected[row->client];
        struct proposal step = {row->time_ns, row->seq, row->client, weight, .look = STEP_PLAIN};
        if (row->state == SESSION_DISCONNECTED && is_connected(last[row->client])) {
            tell_disconnection(builder, step, before);
        } else if (row->state == SESSION_EXPIRED) {
            step.weight = weight == WEIGHT_USUAL ? WEIGHT_HIGH : weight;
            propose(builder, step, "%s", words_of_expired(builder, row));
        } else if (is_connected(row) && before != NULL) {
            step.weight = weight == WEIGHT_USUAL ? WEIGHT_HIGH : weight;
            propose(builder, step, WHO " connect" S " to %s, %s.", words_of_node(builder, row->server),
                    row->session == before->session ? "and keep" S " " ITS " session" : "with a new session");
        }
        connected[row->client] = is_connected(row) ? row : before;
        last[row->client] = row;
    }
}

/* A server that serves takes no client that has seen more than it has. */
static void tell_refusals(struct lesson_builder *builder)
{
    guint count = 0;
    EACH_OBSERVATION (said, builder->record, KINDS(OBSERVE_TURNED_AWAY), ANY_NODE, ANY_TIME) {
        if (count++ < HANDSHAKES_MAX) {
            propose(builder,
                    (struct proposal){said->time_ns, said->seq, (int32_t)said->turned_away.client, WEIGHT_HIGH,
                                      .look = STEP_PLAIN},
                    "%s turns " WHO " away, because the client has seen newer data than this server has.",
                    words_of_node(builder, said->node));
        }
    }
}

static void tell_expiry(struct lesson_builder *builder, const struct observation_row *said, enum weight weight)
{
    const struct session_row *owner = NULL;
    for (guint i = 0; i < builder->record->sessions->len && owner == NULL; i++) {
        owner = session_at(builder->record, i)->session == said->any_session.session ? session_at(builder->record, i)
                                                                                     : NULL;
    }
    if (owner == NULL) {
        return;
    }
    g_autoptr(GPtrArray) znodes = standing_znodes(&builder->effects, said->time_ns);
    bool has_ephemeral = false;
    for (guint i = 0; i < znodes->len; i++) {
        const struct znode_change *znode = znodes->pdata[i];
        has_ephemeral |= change_is_ephemeral(znode) && znode->effect->session == owner->session;
    }
    const struct effect *end = g_hash_table_lookup(builder->effects.by_closed_session, &owner->session);
    const struct observation_row *when = end != NULL && end->applied != NULL ? end->applied : said;
    const char *timeout = words_of_duration(builder, owner->timeout_ms * MS);
    if (when == said || when->time_ns < said->time_ns || when->time_ns > said->time_ns + AT_ONCE_NS) {
        bool is_known = said->time_ns + AT_ONCE_NS <= builder->order->scenario->run_for_ns;
        propose(builder, (struct proposal){said->time_ns, said->seq, owner->client, WEIGHT_USUAL, .stays = true},
                "%s has not heard from " WHO " for %s, and takes the session" AS("", "s") " for expired.%s",
                words_of_node(builder, said->node), timeout, is_known ? " No majority commits that now." : "");
        return;
    }
    propose(builder, (struct proposal){when->time_ns, when->seq, owner->client, weight, .stays = true},
            "The leader has not heard from " WHO
            " for the session timeout of %s, so it ends the session" AS("", "s") "%s.",
            timeout, has_ephemeral ? " and deletes " ITS " ephemeral znodes" : "");
    if (when->time_ns <= builder->order->scenario->run_for_ns && count_clients(builder->record) <= FEW_CLIENTS) {
        builder->lost_session = words_of(builder, "%s loses its session%s", words_of_node(builder, owner->client),
                                         has_ephemeral ? " and its ephemeral znodes" : "");
    }
}

/* A recipe tells of its own events. */
static void tell_events(struct lesson_builder *builder, enum weight weight)
{
    static const char *const changes[] = {[EVENT_NODE_CREATED] = "was created",
                                          [EVENT_NODE_DELETED] = "was deleted",
                                          [EVENT_NODE_DATA_CHANGED] = "has changed",
                                          [EVENT_NODE_CHILDREN_CHANGED] = "has other children"};
    const struct record *record = builder->record;
    g_autofree bool *runs_recipe = g_new0(bool, record->nodes->len);
    EACH_OBSERVATION (said, record, KINDS(OBSERVE_WAITING), ANY_NODE, ANY_TIME) {
        runs_recipe[said->node] = true;
    }
    bool may_last = first_operation(record, KINDS(OP_ADD_WATCH), ANY_NODE, ANY_TIME) != NULL;
    for (guint i = 0; i < record->events->len; i++) {
        const struct event_row *event = &g_array_index(record->events, struct event_row, i);
        if (event->type >= EVENT_NODE_CREATED && event->type <= EVENT_NODE_CHILDREN_CHANGED &&
            !runs_recipe[event->client]) {
            propose(builder, (struct proposal){event->time_ns, event->seq, event->client, weight, .look = STEP_PLAIN},
                    "The watch" AS("", "es") " of " WHO " fire" S ": %s %s. %s",
                    words_taken(builder, record_copy(record, event->path)), changes[event->type],
                    may_last ? "The event carries no data." : "It fires only once, and carries no data.");
        }
    }
}

/* ---- the queue ---- */

/* The owners of the ephemeral znodes under the same parent as the oldest one. */
static struct lesson_box queue_at(struct lesson_builder *builder, int64_t time_ns)
{
    g_autoptr(GPtrArray) znodes = standing_znodes(&builder->effects, time_ns);
    g_autoptr(GStrvBuilder) items = g_strv_builder_new();
    struct lesson_box box = {.time_ns = time_ns};
    g_autofree char *first_parent = NULL;
    guint count = 0;
    for (guint i = 0; i < znodes->len; i++) {
        const struct znode_change *znode = znodes->pdata[i];
        g_autofree char *parent = g_path_get_dirname(znode->path);
        if (!change_is_ephemeral(znode) || (first_parent != NULL && strcmp(parent, first_parent) != 0)) {
            continue;
        }
        bool is_queue = operation_is_sequential(znode->part);
        if (first_parent == NULL) {
            first_parent = g_strdup(parent);
            box.title = is_queue ? g_strconcat("Queue at ", words_taken(builder, g_strdup(parent)), NULL)
                                 : g_strdup("Ephemeral znodes");
        }
        const char *owner = words_of_node(builder, znode->part->client);
        if (count++ < ITEMS_MAX) {
            g_strv_builder_add(
                items,
                is_queue ? owner : words_of(builder, "%s of %s", words_taken(builder, g_strdup(znode->path)), owner));
        }
    }
    if (count > ITEMS_MAX) {
        g_strv_builder_add(items, words_of(builder, "and %u more", count - ITEMS_MAX));
    }
    box.items = g_strv_builder_end(items);
    return box;
}

static void add_queues(struct lesson_builder *builder)
{
    g_autoptr(GArray) times = g_array_new(FALSE, FALSE, sizeof(int64_t));
    bool has_ephemerals = false;
    for (guint i = 0; i < builder->effects.changes->len; i++) {
        const struct znode_change *change = &g_array_index(builder->effects.changes, struct znode_change, i);
        const struct effect *end = g_hash_table_lookup(builder->effects.by_closed_session, &change->effect->session);
        has_ephemerals |= change_is_ephemeral(change);
        if (change_is_ephemeral(change) || change->part->opcode == OP_DELETE) {
            g_array_append_val(times, change->effect->applied->time_ns);
        }
        if (change_is_ephemeral(change) && end != NULL) {
            g_array_append_val(times, end->applied->time_ns);
        }
    }
    g_array_sort(times, order_int64);
    for (guint i = 0; has_ephemerals && i < MIN(times->len, BOXES_MAX + 1); i++) {
        int64_t time_ns = g_array_index(times, int64_t, i);
        const struct lesson_box box =
            i < BOXES_MAX ? queue_at(builder, time_ns) : (struct lesson_box){.time_ns = time_ns};
        g_array_append_val(builder->lesson->boxes, box);
    }
}

/* Only a sequential znode has the same owner whenever it exists. */
static void add_watched(struct lesson_builder *builder)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < builder->effects.changes->len && g_hash_table_size(seen) < BOXES_MAX; i++) {
        const struct znode_change *znode = &g_array_index(builder->effects.changes, struct znode_change, i);
        const char *path = change_is_ephemeral(znode) ? words_taken(builder, g_strdup(znode->path)) : NULL;
        if (path != NULL && g_hash_table_add(seen, (gpointer)(uintptr_t)path)) {
            const char *owner = words_of_node(builder, znode->part->client);
            g_ptr_array_add(builder->lesson->watched, g_strdup(path));
            g_ptr_array_add(builder->lesson->watched, g_strdup(operation_is_sequential(znode->part) ? owner : path));
        }
    }
}

void tell_sessions(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    bool are_few = count_clients(record) <= FEW_CLIENTS;
    if (are_few) {
        tell_first_connections(builder);
        tell_refusals(builder);
    }
    tell_states(builder, are_few ? WEIGHT_USUAL : WEIGHT_DETAIL);
    tell_events(builder, record->events->len <= FEW_CLIENTS ? WEIGHT_HIGH : WEIGHT_DETAIL);
    guint expiries = 0;
    EACH_OBSERVATION (said, record, KINDS(OBSERVE_SESSION_EXPIRED), ANY_NODE, ANY_TIME) {
        if (expiries++ < BOXES_MAX) {
            tell_expiry(builder, said, WEIGHT_HIGH);
        }
    }
    add_queues(builder);
    add_watched(builder);
}
