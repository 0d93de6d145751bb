/* What holds in a site between two steps: the states of commit.h, and the activities of participant.h one by one. */
#include "protocol/base/ensure.h"
#include "protocol/commit/commit_log.h"
#include "protocol/commit/participant_internal.h"

static bool is_prepared(enum commit_state state)
{
    return state == COMMIT_PRECOMMITTED || state == COMMIT_PREABORTED;
}

static bool is_in_doubt(const struct participant *self)
{
    return self->state == COMMIT_WAIT || is_prepared(self->state);
}

/* ---- states ---- */

static void check_decided(const struct participant *self)
{
    ensure(!self->leading);
    ensure(!self->recovering);
    ensure(self->answered == 0);
    ensure(self->electorate == 0);
    ensure(self->answer_recovering == 0);
    for (uint32_t state = 0; state < COMMIT_STATE_COUNT; state++) {
        ensure(self->by_state[state] == 0);
    }
    ensure(self->ordered_by == 0);
    ensure(self->blocked_on == 0);
}

static void check_state(const struct participant *self)
{
    enum commit_protocol protocol = self->config.protocol;
    ensure(self->state != COMMIT_PRECOMMITTED || protocol != COMMIT_TWO_PHASE);
    ensure(self->state != COMMIT_PREABORTED || protocol == COMMIT_QUORUM);
    if (commit_is_decided(self->state)) {
        ensure(self->activity == ACTIVITY_IDLE);
        check_decided(self);
    }
}

/* ---- activities ---- */

static enum timer timer_of(enum activity activity)
{
    switch (activity) {
    case ACTIVITY_BEGIN:
        return TIMER_COMMIT_BEGIN;
    case ACTIVITY_VOTES:
    case ACTIVITY_ACKS:
    case ACTIVITY_ORDER:
    case ACTIVITY_STATES:
        return TIMER_COMMIT_TIMEOUT;
    case ACTIVITY_BLOCKED:
        return TIMER_COMMIT_RETRY;
    case ACTIVITY_IDLE:
    case ACTIVITY_DISK:
        return TIMER_NONE;
    }
    return TIMER_NONE;
}

static void check_activity(const struct participant *self)
{
    bool is_coordinator = self->config.site == COORDINATOR;
    switch (self->activity) {
    case ACTIVITY_IDLE:
        ensure(!is_in_doubt(self));
        ensure(self->state != COMMIT_INITIAL || !is_coordinator);
        break;
    case ACTIVITY_BEGIN:
        ensure(is_coordinator);
        ensure(self->state == COMMIT_INITIAL);
        break;
    case ACTIVITY_VOTES:
        ensure(is_coordinator);
        ensure(self->leading);
        ensure(self->state == COMMIT_WAIT);
        ensure((self->answered & site_bit(self->config.site)) != 0);
        ensure(self->answered != sites_all(self->config.sites)); /* else it would have decided */
        break;
    case ACTIVITY_ACKS:
        ensure(self->leading);
        ensure(is_prepared(self->state));
        ensure(is_prepared(self->target));
        break;
    case ACTIVITY_ORDER:
        ensure(!self->leading);
        ensure(is_in_doubt(self));
        break;
    case ACTIVITY_STATES:
        ensure(!self->leading);
        ensure((self->answered & site_bit(self->config.site)) == 0);
        break;
    case ACTIVITY_BLOCKED:
        ensure(!self->leading);
        ensure(is_in_doubt(self));
        ensure(self->blocked_on != 0);
        break;
    case ACTIVITY_DISK:
        ensure(self->answered == 0);
        break;
    }
}

void site_check(const struct participant *self)
{
    ensure(self->booted);
    ensure(self->timer == timer_of(self->activity));
    ensure(self->round < ROUNDS);
    ensure(self->inbox_count == 0 || self->activity == ACTIVITY_DISK);
    ensure((self->blocked_on & site_bit(self->config.site)) == 0);
    check_state(self);
    check_activity(self);
}
