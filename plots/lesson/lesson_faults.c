/* The steps of a lesson in which a fault begins or ends. */
#include "plots/diagram/diagram.h"
#include "plots/lesson/lesson_builder.h"
#include "sim/record/node_ranges.h"

static const char *words_of_set(struct lesson_builder *builder, struct pool_text set)
{
    g_autoptr(GArray) nodes = g_array_new(FALSE, FALSE, sizeof(int32_t));
    for (int32_t node = node_ranges_next(builder->record, set, 0); node >= 0;
         node = node_ranges_next(builder->record, set, node + 1)) {
        g_array_append_val(nodes, node);
    }
    return words_of_nodes(builder, nodes);
}

static const char *words_of_node_fault(struct lesson_builder *builder, const struct fault_row *fault)
{
    switch (fault->kind) {
    case FAULT_CRASH:
        return WHO " " AS("crashes", "crash");
    case FAULT_KILL:
        return WHO " lose" S " power, so no connection is closed";
    case FAULT_RESTART:
        return WHO " start" S " again";
    case FAULT_PAUSE:
        return WHO " " AS("is", "are") " paused, as by a garbage collection, while time goes on";
    case FAULT_RESUME:
        return WHO " wake" S " up, unaware of the pause";
    case FAULT_VOTE_NO:
        return WHO " cannot carry the transaction out";
    case FAULT_WIPE_DISK:
        return fault->is_end ? NULL : "The disk" AS("", "s") " of " WHO " " AS("is", "are") " wiped";
    case FAULT_DISK_STALL:
        return words_of(builder, "The disk" AS("", "s") " of " WHO " stall" S " for %s",
                        words_of_duration(builder, fault->value));
    case FAULT_CLOCK_DRIFT:
        if (fault->is_end) {
            return "The clock" AS("", "s") " of " WHO " run" S " at the right speed again";
        }
        return words_of(builder, "The clock" AS("", "s") " of " WHO " now run" S " %g%% too %s",
                        (double)ABS(fault->value) / 1e4, fault->value < 0 ? "slow" : "fast");
    case FAULT_CLOCK_JUMP:
        return words_of(builder, "The wall clock" AS("", "s") " of " WHO " jump" S " %s %s, which no timeout notices",
                        words_of_duration(builder, ABS(fault->value)), fault->value < 0 ? "back" : "ahead");
    default:
        return NULL;
    }
}

static const char *words_of_network_fault(struct lesson_builder *builder, const struct fault_row *fault,
                                          const struct links *after)
{
    const char *a = words_of_set(builder, fault->a), *b = words_of_set(builder, fault->b);
    switch (fault->kind) {
    case FAULT_PARTITION:
        return words_of(builder, "The network cuts %s off from %s", a, b);
    case FAULT_ONE_WAY:
        return words_of(builder, "Nothing gets from %s to %s any more, but the way back works", a, b);
    case FAULT_ISOLATE:
        return words_of(builder, "The network cuts %s off from all others", a);
    case FAULT_HEAL:
        return after->cut_count == 0 ? "The network heals" : words_of(builder, "%s can reach %s again", a, b);
    case FAULT_RESET:
        return words_of(builder, "The connections of %s to %s break", a, b);
    case FAULT_DROP:
        return words_of(builder, "What is on its way from %s to %s is lost%s", a, b,
                        builder->order->scenario->plugins.program != NULL
                            ? ""
                            : ". On TCP, that breaks the connection, and later messages need a new one");
    case FAULT_CLOG:
        return words_of(builder, "The network holds back all messages from %s to %s", a, b);
    case FAULT_UNCLOG:
        return words_of(builder, "The network delivers the messages from %s to %s again", a, b);
    case FAULT_MOVE:
        return words_of(builder, "%s is made to move to %s", a, b);
    case FAULT_DELAY:
        return words_of(builder, "What is on its way from %s to %s is delayed by %s", a, b,
                        words_of_duration(builder, fault->value));
    default:
        return NULL;
    }
}

static enum weight weight_of(const struct lesson_builder *builder, const struct fault_row *fault)
{
    const GArray *edits = builder->order->edits;
    for (guint i = 0; edits != NULL && fault->origin == ORIGIN_SCENARIO && i < edits->len; i++) {
        if (g_array_index(edits, struct edit, i).time_ns == fault->time_ns) {
            return WEIGHT_ADDED;
        }
    }
    const struct scenario *scenario = builder->order->scenario;
    bool is_of_point = scenario->inspection.points != NULL && !scenario->has_chaos;
    return fault->origin == ORIGIN_CHAOS && !is_of_point ? WEIGHT_USUAL : WEIGHT_KEY;
}

/* What nodes and the network do by themselves is told only where it ends or starts a process. */
static bool is_told(const struct fault_row *fault)
{
    return fault->origin != ORIGIN_WORLD || fault_changes_life(fault->kind);
}

static bool has_more_to_tell(const struct timeline *timeline, int64_t now_ns)
{
    for (guint i = timeline->next_fault; i < timeline->faults->len; i++) {
        const struct fault_row *fault = &g_array_index(timeline->faults, struct fault_row, i);
        if (fault->time_ns > now_ns || is_told(fault)) {
            return fault->time_ns <= now_ns;
        }
    }
    return false;
}

void tell_faults(struct lesson_builder *builder)
{
    struct timeline *timeline = timeline_new(builder->record, TIMELINE_LINKS);
    bool had_minority = false;
    for (struct timeline_step step; timeline_next(timeline, &step);) {
        const struct fault_row *fault = step.fault;
        if (fault == NULL || !is_told(fault)) {
            continue;
        }
        struct proposal proposal = {step.time_ns, step.seq, step.node, weight_of(builder, fault), .look = STEP_FAULT};
        const char *words = step.node < 0 ? NULL : words_of_node_fault(builder, fault);
        words = words != NULL ? words : words_of_network_fault(builder, fault, &timeline->links);
        if (words == NULL && fault->is_end && !fault_info((enum fault_kind)fault->kind)->is_end) {
            words = words_of(builder, "The fault '%s' ends %s", fault_info((enum fault_kind)fault->kind)->name,
                             step.node >= 0 ? "at " WHO
                                            : words_of(builder, "between %s and %s", words_of_set(builder, fault->a),
                                                       words_of_set(builder, fault->b)));
        } else if (words == NULL) {
            words = words_of(builder, "%s: %s",
                             words_taken(builder, diagram_describe_fault_briefly(builder->record, fault)),
                             fault_info((enum fault_kind)fault->kind)->description);
        }
        propose(builder, proposal, "%s.", words);
        if (has_more_to_tell(timeline, fault->time_ns)) {
            continue;
        }
        const char *minority = words_of_minority(builder, timeline);
        if (minority != NULL && !had_minority) {
            proposal.node = -1;
            proposal.seq = UINT64_MAX - 1;
            proposal.look = STEP_PLAIN;
            proposal.weight = MIN(proposal.weight, WEIGHT_KEY);
            propose(builder, proposal, "Nothing can be written now, because %s.", minority);
        }
        had_minority = minority != NULL;
    }
    timeline_free(timeline);
}
