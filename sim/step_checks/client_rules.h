/* client_rules.h -- What Apache's client does between an application and the servers, and when (ClientCnxn.java, StaticHostProvider.java). */
#ifndef SIM_STEP_CHECKS_CLIENT_RULES_H
#define SIM_STEP_CHECKS_CLIENT_RULES_H

#include "protocol/client/client.h"
#include "protocol/wire/record.h"
#include "sim/step_checks/seen_step.h"

#define CLIENT_GREETING_MAX 48 /* octets of a server's answer to the handshake */

enum client_line {
    LINE_UNWANTED,
    LINE_PAUSED,
    LINE_DIALED,
    LINE_GREETED,
    LINE_ACCEPTED,
};

/* Where in a frame the octets from the server have got to. */
struct frame_place {
    uint32_t length; /* as far as it has come */
    uint32_t have;   /* of the frame, with its length */
    uint8_t greeting[CLIENT_GREETING_MAX];
};

/* The search of a read-only client for a server with a quorum. */
struct search {
    bool is_asking;
    conn_id conn;
    server_id_t server, found;
    uint32_t pause_ms;
    instant_ns asked, patient_until;
    char answer[4];
    size_t length;
};

/* All but the settings begin anew with a session. */
struct session_sheet {
    session_id_t id;
    uint8_t password[PASSWORD_LENGTH];
    bool is_resumed; /* at the next server: one with a quorum has had it */
    bool is_read_only;
    bool has_met; /* some server took a connection */
    uint64_t timeout_ms;
    int32_t xid;
    uint32_t turns, good_turn; /* servers tried; which of the round took the session last */
    server_id_t round[CLIENT_SERVERS_MAX];
    struct search search;
};

struct client_sheet {
    const struct client_config *config;
    uint64_t octets_at_start;
    enum step_check found;
    enum client_line line;
    conn_id conn;
    server_id_t server;
    instant_ns sent, heard;
    uint32_t steps;
    uint32_t unanswered;
    uint32_t plain_pauses; /* in a row, to which chance added nothing */
    struct frame_place place;
    struct session_sheet session;
};

enum step_check client_rules_judge(struct client_sheet *sheet, const struct seen_step *step);

#endif
