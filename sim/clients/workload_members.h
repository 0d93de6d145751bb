/* workload_members.h -- Password-protected znodes.  `members` is the share of clients that know the password. */
#ifndef SIM_CLIENTS_WORKLOAD_MEMBERS_H
#define SIM_CLIENTS_WORKLOAD_MEMBERS_H

#include "sim/clients/workload_turn.h"

/* An entry of an encoded ACL that gives members all permissions: digest:zksim:base64(SHA-1 of "zksim:secret"). */
#define ACL_OF_MEMBERS "\0\0\0\37\0\0\0\6digest\0\0\0\42zksim:dr5/PwR0ZTvjp/7FJkK72NW0BNs="

/* For `fresh`: a member authenticates.  Its client repeats that on each connection of the session. */
static inline void member_authenticate(struct workload_turn *turn, uint32_t step)
{
    struct operation auth = {.opcode = OP_AUTH, .path = bytes_of("digest"), .data = bytes_of("zksim:secret")};
    if (turn->ordinal < (uint64_t)turn_setting(turn, PARAMETER_MEMBERS) * turn->runners / 1000000) {
        turn_submit(turn, &auth, step, 0);
    }
}

#endif
