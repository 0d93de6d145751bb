#include "checker/passes/recipe_conformance/seat.h"

void seat_learns(struct actor *actor, struct seat *seat, const struct deed *deed)
{
    bool is_create = deed->opcode == OP_CREATE;
    actor_must(actor, !seat->leads, "who leads does not run again");
    if (is_create ? deed->is_ok : deed_found_own(actor, deed)) {
        *seat = (struct seat){true, is_create ? deed->row->zxid : deed->stat.czxid};
        actor_owes(actor, OBSERVE_LEADING, seat->token, 0);
    } else if (deed->is_ok) {
        actor_waits(actor, deed->name);
    } else {
        actor_goes_on(actor, is_create ? OP_EXISTS : OP_CREATE, "%s", deed->name);
    }
}

void seat_moves(struct actor *actor, struct seat *seat, enum session_state state, bool is_careful)
{
    if (seat->leads && (session_state_is_over(state) || (state == SESSION_DISCONNECTED && is_careful))) {
        seat->leads = false;
        actor_owes(actor, OBSERVE_RESIGNED, seat->token, 0);
        if (state == SESSION_DISCONNECTED) {
            actor_goes_on(actor, OP_EXISTS, "*");
        }
    }
}
