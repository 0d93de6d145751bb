/* server_rules.h -- For how long a server waits in an election, as a leader and as a learner, and how a leader brings a learner up to date
 * (FastLeaderElection.java, Leader.java, LearnerHandler.java, Learner.java).
 *
 * A server that serves takes many steps, so its timers are looked at only with a ping, and with every so many messages from its leader.
 */
#ifndef SIM_STEP_CHECKS_SERVER_RULES_H
#define SIM_STEP_CHECKS_SERVER_RULES_H

#include "protocol/server/server.h"
#include "sim/step_checks/seen_step.h"

#define SERVER_WARDS_MAX 8 /* learners of one leader that are looked after */

enum server_stage {
    SERVER_STAGE_NONE,
    SERVER_STAGE_LOOKS,
    SERVER_STAGE_GATHERS, /* a leader, its quorum */
    SERVER_STAGE_LEADS,
    SERVER_STAGE_JOINS, /* a learner, until it has acknowledged NEWLEADER */
    SERVER_STAGE_FOLLOWS,
};

/* A learner that was told UPTODATE. */
struct ward {
    conn_id conn; /* CONN_NONE: the place is free */
    server_id_t learner;
    uint32_t receipts;
    instant_ns heard;
    zxid_t proposed; /* to it, last */
};

struct server_sheet {
    const struct server_config *config;
    zxid_t *logged; /* by server id, shared by all: the most that each one has ever said it had logged */
    enum step_check found;
    enum server_stage stage;
    uint64_t notify_ms; /* the pause between two votes; 0: the election has just begun */
    instant_ns notify_at, finalize_at;
    conn_id leader_conn;
    uint32_t dials, receipts; /* of a learner */
    epoch_t epoch;            /* of a leader */
    zxid_t delivered;
    struct ward wards[SERVER_WARDS_MAX];
};

enum step_check server_rules_judge(struct server_sheet *sheet, const struct seen_step *step);

#endif
