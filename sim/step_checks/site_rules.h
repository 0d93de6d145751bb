/* site_rules.h -- What a site of an atomic commit owes the others, and when it goes on (protocol/commit/participant.h, termination.h).
 *
 * Its stance is what it can be seen to wait for: by the record that it writes, or by its timer and the messages that went out with it.  What
 * arrives while it writes is taken in later, together, so only the debts of such a step are judged, and not its stance.
 */
#ifndef SIM_STEP_CHECKS_SITE_RULES_H
#define SIM_STEP_CHECKS_SITE_RULES_H

#include "protocol/commit/participant.h"
#include "sim/step_checks/seen_step.h"

/* Sets of them are masks. */
enum stance {
    STANCE_RESTS = 1 << 0,
    STANCE_BEGINS = 1 << 1,
    STANCE_VOTES = 1 << 2,  /* it waits for them */
    STANCE_ORDERS = 1 << 3, /* and waits for acknowledgements */
    STANCE_OBEYS = 1 << 4,  /* it waits for an order */
    STANCE_ASKS = 1 << 5,   /* and waits for states */
    STANCE_BLOCKED = 1 << 6,
    STANCE_REPAIRS = 1 << 7, /* its log */
    STANCE_WRITES = 1 << 8,  /* shifted further by the state that it writes */
};

/* Sets of sites are masks. */
struct site_sheet {
    const struct participant_config *config;
    enum step_check found;
    enum commit_state state;
    uint32_t stance;
    instant_ns until;
    bool has_failed; /* since it voted */
    uint32_t blocked_on;
    uint32_t backlog; /* messages that came while it wrote */
    bool is_unsure;   /* they may have changed whether it leads, and whom it counts */

    /* What it has heard since it last asked, and what it has made of that. */
    uint32_t round;
    uint32_t answered, failed, in_state[COMMIT_STATE_COUNT];
    bool leads;
    enum commit_state goal;
    uint32_t electorate, agreed;

    uint32_t owes_state, owes_ack[COMMIT_STATE_COUNT], owes_vote;
    uint32_t rounds_asked[COMMIT_SITES_MAX + 1]; /* by site: those of the questions that it may be answering */
    bool owes_decision;
};

enum step_check site_rules_judge(struct site_sheet *sheet, const struct seen_step *step);

#endif
