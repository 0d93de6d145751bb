/* lives.h -- How a znode or a session has come to be as it is. */
#ifndef CHECKER_SUBJECTS_LIVES_H
#define CHECKER_SUBJECTS_LIVES_H

#include "checker/finding.h"
#include "checker/subjects/effects.h"
#include "sim/record/queries.h"

struct znode_life {
    const struct znode_change *made, *last; /* its last creation and its last change; NULL if no call has made it */
    const struct znode_change *child;       /* the last creation or deletion of a child, or NULL */
    const struct effect *end;               /* of the session with which it went, or NULL */
};

struct znode_life znode_life_until(const struct effects *effects, const char *path, int64_t time_ns);

/* The same for the state of a server that has applied this transaction. */
struct znode_life znode_life_at(const struct effects *effects, const char *path, int64_t zxid);

/* Whether the znode is still there. */
bool znode_life_lasts(const struct znode_life *life);

/* The last creation until then of an ephemeral znode that this client had owned before, by another client; or NULL. */
const struct znode_change *znode_taken_over(const struct effects *effects, int32_t client, int64_t time_ns);

/* Returns the path of the child that has gone last, or of the oldest one that is still there; NULL if there is none. */
const char *znode_telling_child(const struct effects *effects, const char *parent, bool has_gone);

/* The path of an exploration stops anywhere, and its times mean nothing.  Returns NULL for a run. */
const struct observation_row *path_mark(const struct record *record);

/* Where a server first expired the session, or NULL. */
const struct observation_row *session_expiry(const struct record *record, int64_t session);

/* Its last expiry until then, or else the first. */
const struct observation_row *session_expiry_until(const struct record *record, int64_t session, int64_t time_ns);

/* Whether the client has certainly ended its session by itself in this row, and was not told by a server. */
bool session_was_given_up(const struct record *record, const struct session_row *state);

/* The client's last state with a session until then, or NULL. */
const struct session_row *session_of_client(const struct record *record, int32_t client, int64_t time_ns);

/* The client that first had the session, or -1. */
int32_t session_client(const struct record *record, int64_t session);

/* Whether the client has another session by then.  A restarted program does, under the same name. */
bool session_is_replaced(const struct record *record, int64_t session, int32_t client, int64_t time_ns);

/* The client's last request that had returned by then, other than the close of its session; or NULL. */
const struct operation_row *last_answer_of(const struct record *record, int32_t client, int64_t time_ns);
/* The same without a library's housekeeping (standing.h). */
const struct operation_row *last_own_answer_of(const struct record *record, int32_t client, int64_t time_ns);

/* The last OBSERVE_TURNED_AWAY of this client in the range, or NULL. */
const struct observation_row *last_refusal(const struct record *record, int32_t client, struct row_range range);

/* The server that the client is connected to at that time, if it still serves but is cut off from the leader; or -1. */
int32_t server_without_leader(const struct record *record, int32_t client, int64_t time_ns);

#endif
