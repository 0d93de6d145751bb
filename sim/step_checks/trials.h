/* trials.h -- What a node would do if the message that it is about to get were one that no correct peer sends.
 *
 * Chaos damages no messages, for TCP has a checksum, so no run comes to the code that refuses them.  A trial saves the node's memory, steps it with
 * the spoilt message, looks whether it hangs up, and puts the memory back: the run goes on as if nothing had happened.
 */
#ifndef SIM_STEP_CHECKS_TRIALS_H
#define SIM_STEP_CHECKS_TRIALS_H

#include "sim/step_checks/client_rules.h"

#define TRIALS_MAX 48

/* Each one is made once in a run. */
struct trials {
    uint8_t chances[TRIALS_MAX]; /* that it has had */
    uint8_t patience;            /* it lets so many go by */
    uint32_t spent_packets;      /* types, as bits, of which no trial is left */
};

/* Of a whole message that arrives by itself. */
enum step_check trials_of_server(struct trials *trials, const struct world *world, uint32_t index,
                                 const struct input *input);
enum step_check trials_of_client(struct trials *trials, const struct world *world, uint32_t index,
                                 const struct input *input, const struct client_sheet *sheet);
enum step_check trials_of_site(struct trials *trials, const struct world *world, uint32_t index,
                               const struct input *input);

/* Of a site that is about to start: with a log that is damaged before its last record, it must not. */
enum step_check trials_of_site_log(const struct world *world, uint32_t index, const struct input *input);

#endif
