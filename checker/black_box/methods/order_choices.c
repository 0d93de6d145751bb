/* order_choices.c -- What may come next in the order of search.c, the most promising first. */
#include "checker/black_box/methods/order_search.h"

#define DISCHARGES_NOT (UINT64_C(1) << 63)

/* An append that is owed cannot leave its place to one that may have been overwritten. */
static bool does_the_same(const struct order_search *search, const struct point *point, uint32_t a, uint32_t b)
{
    const struct foreign_operation *one = part_operation(search->part, a), *other = part_operation(search->part, b);
    enum role role = role_of(search, a);
    if (is_append(search, a) &&
        has(point->owed, search->walk.slot_of[a]) != has(point->owed, search->walk.slot_of[b])) {
        return false;
    }
    return one->function == other->function && one->input == other->input &&
           (role == ROLE_WRITE || role == ROLE_CAS || one->output == other->output);
}

/* Whether an append has led to a text that nobody sees. */
static bool is_dead_end(const struct order_search *search, uint32_t operation, value_t state)
{
    return is_append(search, operation) && state == search->dead;
}

/* Whether something that is no write could follow in this state; a write that nothing can follow but another write is wasted. */
static bool can_be_seen(struct order_search *search, const struct point *point, value_t state)
{
    for (size_t word = 0; word < search->width; word++) {
        uint64_t others = (point->usable[word] | point->owed[word]) & ~search->writes[word];
        for (; others != 0; others &= others - 1) {
            uint32_t slot = (uint32_t)(64 * word) + (uint32_t)__builtin_ctzll(others);
            value_t next = step_to(search, state, search->holder[slot]);
            if (next != VALUE_NONE && !is_dead_end(search, search->holder[slot], next)) {
                return true;
            }
        }
    }
    return false;
}

/* Whether no way leads from the state behind `placed` to what another operation saw (ahead.h): one that runs, or the next to be told. */
static bool is_hopeless(const struct order_search *search, const struct point *point, value_t state, uint32_t placed)
{
    const struct ahead *ahead = &search->ahead;
    if (ahead->next_observation == NULL) {
        return false;
    }
    for (size_t word = 0; word < search->width; word++) {
        if (((point->usable[word] | point->owed[word]) & search->writes[word]) != 0) {
            return false;
        }
    }
    for (size_t word = 0; word < search->width; word++) {
        for (uint64_t slots = point->owed[word]; slots != 0; slots &= slots - 1) {
            uint32_t operation = search->holder[64 * word + (uint32_t)__builtin_ctzll(slots)];
            if (operation != placed && ahead_is_in_vain(ahead, search->part, search->invoked, state, operation)) {
                return true;
            }
        }
    }
    uint32_t step = ahead->next_observation[point->step];
    while (step < search->walk.step_count && search->walk.steps[step].returning < search->invoked) {
        step = ahead->next_observation[step + 1];
    }
    return step < search->walk.step_count &&
           ahead_is_in_vain(ahead, search->part, search->invoked, state, search->walk.steps[step].returning);
}

/* Whether the items of a queue would stand in an order in which nobody could have taken them. */
static bool is_out_of_line(const struct order_search *search, const struct point *point, value_t state, uint32_t placed)
{
    if (!search->fifo.is_on || fifo_is_in_vain(&search->fifo, search->part, state)) {
        return search->fifo.is_on;
    }
    for (size_t word = 0; word < search->width; word++) {
        for (uint64_t slots = point->owed[word]; slots != 0; slots &= slots - 1) {
            uint32_t other = search->holder[64 * word + (uint32_t)__builtin_ctzll(slots)];
            if (other != placed && fifo_overtakes(&search->fifo, search->part, placed, other)) {
                return true;
            }
        }
    }
    return false;
}

/* Of those that stay open and do the same, the first one goes first. */
static bool waits_for_alike(const struct order_search *search, const struct point *point, uint32_t operation)
{
    if (part_operation(search->part, operation)->returned != FOREIGN_OPEN) {
        return false;
    }
    uint32_t before = search->walk.alike[operation];
    return before != WALK_NONE && has(point->usable, search->walk.slot_of[before]);
}

/* A number that sorts choices: first those after which what returns is owed no more, then by their own return.  0: it is none. */
static uint64_t rank(struct order_search *search, const struct point *point, uint32_t returning, uint32_t operation)
{
    value_t state = waits_for_alike(search, point, operation) ? VALUE_NONE : step_to(search, point->state, operation);
    if (state == VALUE_NONE || is_hopeless(search, point, state, operation) ||
        is_out_of_line(search, point, state, operation)) {
        return 0;
    }
    bool is_write = role_of(search, operation) == ROLE_WRITE;
    enum role role = role_of(search, returning);
    bool is_owed = has(point->owed, search->walk.slot_of[returning]);
    /* An append that nobody sees may as well wait until it has to have a place. */
    if (is_dead_end(search, operation, state) && (operation != returning || !is_owed)) {
        return 0;
    }
    bool discharges = operation == returning ||
                      (is_write && is_owed && has(search->blind, search->walk.slot_of[returning])) ||
                      (role == ROLE_READ && step_to(search, state, returning) == state);
    /* One that stays open may as well wait until somebody is there to see it. */
    bool may_wait = !discharges || part_operation(search->part, operation)->returned == FOREIGN_OPEN;
    if (is_write && may_wait && !can_be_seen(search, point, state)) {
        return 0;
    }
    uint64_t order = (uint64_t)part_operation(search->part, operation)->returned << 31 | operation;
    return (discharges ? 0 : DISCHARGES_NOT) | order;
}

static size_t insert(uint64_t *choices, size_t count, uint64_t choice)
{
    size_t at = count;
    for (; at > 0 && choices[at - 1] > choice; at--) {
        choices[at] = choices[at - 1];
    }
    choices[at] = choice;
    return count + 1;
}

/* Removes choices that do the same as an earlier one. */
static size_t keep_different(const struct order_search *search, const struct point *point, uint64_t *choices,
                             size_t count)
{
    size_t kept = 0;
    for (size_t i = 0; i < count; i++) {
        uint32_t operation = (uint32_t)(choices[i] & OPERATION_MASK);
        size_t other = choices[i] == LET_GO ? kept : 0;
        while (other < kept &&
               (choices[other] == LET_GO ||
                !does_the_same(search, point, (uint32_t)(choices[other] & OPERATION_MASK), operation))) {
            other++;
        }
        if (other == kept) {
            choices[kept++] = choices[i];
        }
    }
    return kept;
}

size_t order_list_choices(struct order_search *search, const struct point *point)
{
    uint32_t returning = search->walk.steps[point->step].returning;
    size_t count = 0;
    if (!has(point->owed, search->walk.slot_of[returning])) {
        search->choices[count++] = LET_GO;
    }
    for (size_t word = 0; word < search->width; word++) {
        for (uint64_t slots = point->usable[word] | point->owed[word]; slots != 0; slots &= slots - 1) {
            uint32_t slot = (uint32_t)(64 * word) + (uint32_t)__builtin_ctzll(slots);
            uint64_t choice = rank(search, point, returning, search->holder[slot]);
            if (choice != 0) {
                count = insert(search->choices, count, choice);
            }
        }
    }
    return keep_different(search, point, search->choices, count);
}
