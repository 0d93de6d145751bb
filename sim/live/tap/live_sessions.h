/* live_sessions.h -- The sessions of real clients.  Each is a separate client in the record.
 *
 * They are named client-1, client-2 ... in order of appearance, until the user renames one.  A program that opens a
 * new session may reuse its name, which then refers to the latest session.
 */
#ifndef SIM_LIVE_TAP_LIVE_SESSIONS_H
#define SIM_LIVE_TAP_LIVE_SESSIONS_H

#include "sim/world/world.h"

#define SESSION_NAME_OCTETS 32

/* A session that a server has confirmed.  It is kept while the record may still get rows for it. */
struct live_session {
    session_id_t id;
    uint32_t client; /* its row among the record's nodes */
    char name[SESSION_NAME_OCTETS];
    bool watches; /* something was watched since the last connection began */
    struct live_watches *watched;
    bool closed;
    bool has_beliefs;      /* its program may still report a release */
    bool expired;          /* and its client was told so */
    instant_ns expired_at; /* when it was told */
    bool is_warned_of;     /* it continued nevertheless */
    uint32_t connections;  /* that hold it */
    uint32_t turn;         /* of the last connection that got it; who opens that one reads no other any more */
};

struct live_sessions;

/* Simulated clients of the world are counted too. */
struct live_sessions *live_sessions_new(struct world *world);
void live_sessions_free(struct live_sessions *sessions);

/* Returns NULL if no client has the session or has reported beliefs for it. */
struct live_session *live_sessions_find(const struct live_sessions *sessions, session_id_t id);
/* The same, if it is not closed. */
struct live_session *live_sessions_find_open(const struct live_sessions *sessions, session_id_t id);
struct live_session *live_sessions_find_name(const struct live_sessions *sessions, const char *name);

/* The same, or a new one of a client at that address. */
struct live_session *live_sessions_meet(struct live_sessions *sessions, session_id_t id, const char *address);

/* The name must be shorter than SESSION_NAME_OCTETS; the record has it too. */
void live_sessions_rename(struct live_sessions *sessions, struct live_session *session, const char *name);

/* Frees the session. */
void live_sessions_forget(struct live_sessions *sessions, const struct live_session *session);

#endif
