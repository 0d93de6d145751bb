#include "checker/subjects/lives.h"

#include <string.h>

#include "checker/subjects/standing.h"
#include "checker/timeline/timeline.h"
#include "protocol/node.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"

/* ---- sessions ---- */

const struct session_row *session_of_client(const struct record *record, int32_t client, int64_t time_ns)
{
    EACH_SESSION_BACKWARDS (state, record, ANY_KIND, ANY_NODE, up_to_ns(time_ns)) {
        if (state->client == client && state->session != 0) {
            return state;
        }
    }
    return NULL;
}

int32_t session_client(const struct record *record, int64_t session)
{
    for (guint i = 0; session != 0 && i < record->sessions->len; i++) {
        const struct session_row *row = &g_array_index(record->sessions, struct session_row, i);
        if (row->session == session) {
            return row->client;
        }
    }
    return -1;
}

bool session_is_replaced(const struct record *record, int64_t session, int32_t client, int64_t time_ns)
{
    const struct session_row *state = session_of_client(record, client, time_ns);
    return state != NULL && state->session != session;
}

const struct observation_row *session_expiry_until(const struct record *record, int64_t session, int64_t time_ns)
{
    const struct observation_row *expiry = NULL;
    EACH_OBSERVATION (said, record, KINDS(OBSERVE_SESSION_EXPIRED, OBSERVE_LOCAL_EXPIRED), ANY_NODE, ANY_TIME) {
        if (expiry != NULL && said->time_ns > time_ns) {
            break;
        }
        if (said->any_session.session == session) {
            expiry = said;
        }
    }
    return expiry;
}

const struct observation_row *session_expiry(const struct record *record, int64_t session)
{
    return session_expiry_until(record, session, 0);
}

static bool has_no_service(const struct record *record, int64_t time_ns)
{
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    timeline_advance(timeline, time_ns);
    bool has_none = timeline->knows_roles;
    for (guint i = 0; i < record->nodes->len; i++) {
        has_none &= !timeline->nodes[i].serves;
    }
    timeline_free(timeline);
    return has_none;
}

/* A server tells a client only while it serves, and only of a session that the servers no longer have. */
bool session_was_given_up(const struct record *record, const struct session_row *state)
{
    if (state->state != SESSION_EXPIRED) {
        return false;
    }
    const struct observation_row *expiry = session_expiry(record, state->session);
    return (expiry != NULL && expiry->type == OBSERVE_SESSION_EXPIRED && expiry->time_ns > state->time_ns) ||
           has_no_service(record, state->time_ns);
}

const struct observation_row *path_mark(const struct record *record)
{
    return first_observation(record, KINDS(OBSERVE_TIMELESS), ANY_NODE, ANY_TIME);
}

const struct observation_row *last_refusal(const struct record *record, int32_t client, struct row_range range)
{
    EACH_OBSERVATION_BACKWARDS (said, record, KINDS(OBSERVE_TURNED_AWAY), ANY_NODE, range) {
        if (said->turned_away.client == client) {
            return said;
        }
    }
    return NULL;
}

int32_t server_without_leader(const struct record *record, int32_t client, int64_t time_ns)
{
    struct timeline *timeline = timeline_new(record, TIMELINE_SERVER_LINKS);
    timeline_advance(timeline, time_ns);
    const int32_t server = timeline->nodes[client].server, leader = timeline->leader;
    const bool is_cut_off = server >= 0 && leader >= 0 && server != leader &&
                            (guint)MAX(server, leader) < timeline->links.count && timeline->nodes[server].serves &&
                            !timeline->nodes[server].is_paused &&
                            ((links_state(&timeline->links, (guint)server, (guint)leader) |
                              links_state(&timeline->links, (guint)leader, (guint)server)) &
                             LINK_CUT) != 0;
    timeline_free(timeline);
    return is_cut_off ? server : -1;
}

/* ---- znodes ---- */

static const struct znode_change *change_of(const struct effects *effects, guint index)
{
    return &g_array_index(effects->changes, struct znode_change, index);
}

static const struct effect *end_of_owner(const struct effects *effects, const struct znode_change *change)
{
    return change_is_ephemeral(change) ? g_hash_table_lookup(effects->by_closed_session, &change->effect->session)
                                       : NULL;
}

static bool is_child(const struct znode_change *change, const char *parent)
{
    g_autofree char *folder = g_path_get_dirname(change->path);
    return g_str_equal(folder, parent);
}

static bool is_within(const struct effect *effect, int64_t time_ns, int64_t zxid)
{
    return effect->applied->time_ns <= time_ns && effect->zxid <= zxid;
}

static struct znode_life life_within(const struct effects *effects, const char *path, int64_t time_ns, int64_t zxid)
{
    struct znode_life life = {0};
    for (guint i = 0; i < effects->changes->len; i++) {
        const struct znode_change *change = change_of(effects, i);
        if (is_within(change->effect, time_ns, zxid) && strcmp(change->path, path) == 0) {
            life.made = opcode_is_create(change->part->opcode) ? change : life.made;
            life.last = change;
        } else if (is_within(change->effect, time_ns, zxid) && change->part->opcode != OP_SET_DATA &&
                   is_child(change, path)) {
            life.child = change;
        }
    }
    if (life.made != NULL && life.last->part->opcode != OP_DELETE) {
        const struct effect *end = end_of_owner(effects, life.made);
        life.end = end != NULL && is_within(end, time_ns, zxid) ? end : NULL;
    }
    return life;
}

struct znode_life znode_life_until(const struct effects *effects, const char *path, int64_t time_ns)
{
    return life_within(effects, path, time_ns, INT64_MAX);
}

struct znode_life znode_life_at(const struct effects *effects, const char *path, int64_t zxid)
{
    return life_within(effects, path, RECORD_NEVER, zxid);
}

bool znode_life_lasts(const struct znode_life *life)
{
    return life->made != NULL && life->end == NULL && life->last->part->opcode != OP_DELETE;
}

const struct znode_change *znode_taken_over(const struct effects *effects, int32_t client, int64_t time_ns)
{
    g_autoptr(GHashTable) owned = g_hash_table_new(g_str_hash, g_str_equal);
    const struct znode_change *last = NULL;
    for (guint i = 0; i < effects->changes->len; i++) {
        const struct znode_change *change = change_of(effects, i);
        if (!change_is_ephemeral(change) || change->effect->applied->time_ns > time_ns) {
            continue;
        }
        if (change->effect->call->client == client) {
            g_hash_table_add(owned, change->path);
            last = NULL;
        } else if (g_hash_table_contains(owned, change->path)) {
            last = change;
        }
    }
    return last;
}

const char *znode_telling_child(const struct effects *effects, const char *parent, bool has_gone)
{
    g_autoptr(GPtrArray) standing = has_gone ? NULL : standing_znodes(effects, RECORD_NEVER);
    for (guint i = 0; standing != NULL && i < standing->len; i++) {
        if (is_child(standing->pdata[i], parent)) {
            return ((const struct znode_change *)standing->pdata[i])->path;
        }
    }
    const char *path = NULL;
    int64_t gone_zxid = 0;
    for (guint i = 0; has_gone && i < effects->changes->len; i++) {
        const struct znode_change *change = change_of(effects, i);
        const struct effect *end = change->part->opcode == OP_DELETE ? change->effect : end_of_owner(effects, change);
        if (end != NULL && end->zxid > gone_zxid && is_child(change, parent)) {
            gone_zxid = end->zxid;
            path = change->path;
        }
    }
    return path;
}

static const struct operation_row *last_answer(const struct record *record, int32_t client, int64_t time_ns,
                                               bool is_own)
{
    if (client == ANY_NODE) {
        return NULL;
    }
    EACH_OPERATION_BACKWARDS (row, record, ANY_KIND, client, ANY_TIME) {
        if (row->parent == 0 && row->opcode != OP_CLOSE_SESSION && row->returned_ns <= time_ns &&
            !(is_own && standing_is_housekeeping(record, row))) {
            return row;
        }
    }
    return NULL;
}

const struct operation_row *last_answer_of(const struct record *record, int32_t client, int64_t time_ns)
{
    return last_answer(record, client, time_ns, false);
}

const struct operation_row *last_own_answer_of(const struct record *record, int32_t client, int64_t time_ns)
{
    return last_answer(record, client, time_ns, true);
}
