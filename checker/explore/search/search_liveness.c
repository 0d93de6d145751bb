/* The pass over a search's pending states, which follows when the search has ended (liveness.h). */
#include <stdlib.h>

#include "checker/explore/search/search_internal.h"

struct judging {
    struct search *search;
    struct space_sight sight; /* has the explanation of the last violated lasso */
    struct search_violation where;
    enum search_end why_stopped; /* SEARCH_COMPLETE: it was not */
};

static enum verdict judge(void *self, const struct lasso *lasso)
{
    struct judging *judging = self;
    struct search *search = judging->search;
    uint32_t count;
    uint32_t *events = search_events_to_state(search, lasso->state, &count);
    const enum verdict verdict =
        search->options.replay_lasso(search->options.replay_self, events, count, lasso, judging->sight.explanation);
    free(events);
    judging->sight.broken = MARK(obligation_guarantee(search->space, lasso->obligation.rule));
    judging->where = (struct search_violation){
        .state = lasso->state, .event = UINT32_MAX, .depth = count + lasso->numbers->len, .is_lasso = true};
    return verdict;
}

static bool must_stop(void *self)
{
    struct judging *judging = self;
    if (judging->why_stopped == SEARCH_COMPLETE) {
        judging->why_stopped = search_outer_limit(judging->search);
    }
    return judging->why_stopped != SEARCH_COMPLETE || space_needs_clocks(judging->search->space);
}

/* The pass adds states to the pending ones, so it comes only after the last run of a search. */
static bool is_due(const struct search *search, enum search_end end)
{
    const bool is_cut = end == SEARCH_DEPTH || end == SEARCH_STATES || end == SEARCH_STEPS || end == SEARCH_OVERFLOW;
    const bool is_unknown = end == SEARCH_VIOLATION && search->common->violation.is_unknown;
    return search->liveness != NULL &&
           (end == SEARCH_COMPLETE || is_unknown || (is_cut && !search->options.may_be_resumed));
}

void search_check_liveness(struct search *search, enum search_end end)
{
    if (!is_due(search, end)) {
        return;
    }
    struct judging judging = {search, .why_stopped = SEARCH_COMPLETE};
    const struct liveness_order order = {states_count(search->states),
                                         search->plan.steps,
                                         search->options.fails_livelocks,
                                         end == SEARCH_COMPLETE || end == SEARCH_VIOLATION,
                                         judge,
                                         must_stop,
                                         &judging};
    struct space_sight sight = {0};
    if (liveness_check(search->liveness, &order, &sight)) {
        search->common->counts[0].broken |= judging.sight.broken;
        search_keep_violation(search, &judging.sight, &judging.where);
    } else if (sight.exhausted) {
        search_stop_for_room(search);
    } else if (judging.why_stopped != SEARCH_COMPLETE) {
        search_stop(search, judging.why_stopped);
    }
}
