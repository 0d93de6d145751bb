/* obligation.h -- What a rule about progress still demands in a world, and the ways on from there.
 *
 * An obligation opens at one event and closes at another: a request and its answer, or the two observations of `leads
 * to`.  That of `agree in the end` never closes, and is judged where the nodes stay for ever.  A built-in protocol
 * has guarantees in place of rules (built_in_waits.h).
 *
 * A *pending state* is a world with one open obligation.  It has no monitors and no used budgets, and no further fault
 * happens in it:
 *
 *   | partition and draws | obligation | sites ... | pairs ... |
 */
#ifndef CHECKER_EXPLORE_SPACE_OBLIGATION_H
#define CHECKER_EXPLORE_SPACE_OBLIGATION_H

#include "checker/explore/space/progress.h"

#define OBLIGATION_OF_RECOVERY RULES_MAX /* in place of a rule: available-after-heal demands the answer */

/* Without padding: it is interned. */
struct obligation {
    int64_t key;       /* of `leads to`; of a built-in protocol, the memory of the wait */
    uint8_t rule;      /* its index; of a built-in protocol, the guarantee */
    uint8_t kind;      /* enum rule_kind */
    uint8_t node;      /* that waits */
    bool keeps_faults; /* it counts although faults are in force, so they are not healed */
    uint32_t unused;
};

_Static_assert(GUARANTEE_COUNT <= OBLIGATION_OF_RECOVERY, "a guarantee can stand in place of a rule");

/* Whether any world of this space can have an obligation. */
bool obligations_can_open(const struct space *space, bool must_recover);

/* Returns the guarantee that an obligation with this `rule` breaks if it stays open. */
enum guarantee_id obligation_guarantee(const struct space *space, uint32_t rule);

/* Returns the name of its row among the verdicts of a run. */
const char *obligation_name(const struct space *space, uint32_t rule);

/* Returns the mark of the scenario's line that it breaks, or 0 if it breaks only a guarantee. */
uint64_t obligation_line_mark(const struct space *space, uint32_t rule);

/* Appends the world's obligations that count, as struct obligation. */
void obligations_list(struct space *space, const uint32_t *vector, GArray *obligations);

/* Once, before any of the following.  False when memory is exhausted. */
bool obligations_prepare(struct space *space, bool must_recover);

uint32_t pending_width(const struct space *space);
const struct obligation *pending_obligation(const struct space *space, const uint32_t *pending);

/* Heals the world, unless the obligation keeps its faults.  False if that closes it, or if `sight` tells of a limit. */
bool pending_begin(struct progress *progress, const uint32_t *vector, const struct obligation *obligation,
                   uint32_t *pending, struct space_sight *sight);

/* All that the world does by itself, whatever the plan's budgets say. */
uint32_t pending_events(struct space *space, const uint32_t *pending, struct space_event *events);

/* The event and its prompt closure.  False if that closes the obligation, or if `sight` tells of a limit. */
bool pending_apply(struct space *space, uint32_t *pending, const struct space_event *event, struct space_sight *sight);

/* Whether one of a few long continuations closes it (progress.h). */
bool pending_can_close(struct progress *progress, const uint32_t *pending, struct space_sight *sight);

#endif
