#include "checker/passes/recipe_conformance/leadership.h"

void leadership_on_answer(struct tracker *tracker, struct leadership *leadership,
                          const struct recipe_operation *operation)
{
    bool is_create = operation->opcode == OP_CREATE;
    tracker_require(tracker, !leadership->leads, "who leads does not run again");
    if (is_create ? operation->is_ok : operation_found_own(tracker, operation)) {
        *leadership = (struct leadership){true, is_create ? operation->row->zxid : operation->stat.czxid};
        tracker_expect_observation(tracker, OBSERVE_LEADING, leadership->token, 0);
    } else if (operation->is_ok) {
        tracker_expect_wait(tracker, operation->name);
    } else {
        tracker_expect_request(tracker, is_create ? OP_EXISTS : OP_CREATE, "%s", operation->name);
    }
}

void leadership_on_session(struct tracker *tracker, struct leadership *leadership, enum session_state state,
                           bool is_careful)
{
    if (leadership->leads && (session_state_is_over(state) || (state == SESSION_DISCONNECTED && is_careful))) {
        leadership->leads = false;
        tracker_expect_observation(tracker, OBSERVE_RESIGNED, leadership->token, 0);
        if (state == SESSION_DISCONNECTED) {
            tracker_expect_request(tracker, OP_EXISTS, "*");
        }
    }
}
