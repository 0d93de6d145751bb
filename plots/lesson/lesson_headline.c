/* What happened to the users, in a few words. */
#include "checker/explanations/findings/summary.h"
#include "checker/explanations/outage_text.h"
#include "checker/history/history.h"
#include "checker/timeline/downtime.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/commit/commit.h"
#include "protocol/wire/op.h"
#include "sim/record/final_read.h"
#include "sim/record/queries.h"

/* ---- atomic commit ---- */

/* Masks of sites. */
struct outcomes {
    uint64_t committed, aborted, waiting, down;
    uint64_t voted;
};

static uint32_t site_of(const struct lesson_builder *builder, int32_t node)
{
    g_autofree char *name = node_name_of(builder->record, node);
    return scenario_commit_site(&builder->order->scenario->commit, name);
}

/* Over ZooKeeper, the numbers of sites are also those of servers. */
static const char *words_of_sites(struct lesson_builder *builder, uint64_t sites)
{
    g_autoptr(GArray) nodes = g_array_new(FALSE, FALSE, sizeof(int32_t));
    for (int32_t node = 0; node < (int32_t)builder->record->nodes->len; node++) {
        uint32_t site = site_of(builder, node);
        g_array_append_vals(nodes, &node, site != 0 && (sites & site_bit(site)) != 0);
    }
    return words_of_nodes(builder, nodes);
}

static struct outcomes outcomes_of(const struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    struct outcomes sites = {0};
    struct timeline *timeline = timeline_new(record, TIMELINE_NODES);
    for (struct timeline_step step; timeline_next(timeline, &step);) {
        if (step.said != NULL && step.said->type == OBSERVE_COMMIT_DECIDED) {
            *(step.said->commit_decided.is_commit != 0 ? &sites.committed : &sites.aborted) |=
                site_bit((uint32_t)step.said->commit_decided.site);
        } else if (step.said != NULL && step.said->type == OBSERVE_COMMIT_VOTED) {
            sites.voted |= site_bit((uint32_t)step.said->commit_voted.site);
        }
    }
    for (guint node = 0; node < record->nodes->len; node++) {
        uint32_t site = site_of(builder, (int32_t)node);
        uint64_t bit = site == 0 ? 0 : site_bit(site);
        *(timeline->nodes[node].end != NULL ? &sites.down : &sites.waiting) |= bit & ~sites.committed & ~sites.aborted;
    }
    timeline_free(timeline);
    return sites;
}

static void add_group(struct lesson_builder *builder, GString *text, uint64_t sites, const char *of_one,
                      const char *of_many)
{
    if (sites != 0) {
        g_string_append_printf(text, "%s%s %s", text->len == 0 ? "" : "; ", words_of_sites(builder, sites),
                               __builtin_popcountll(sites) == 1 ? of_one : of_many);
    }
}

static const char *words_of_outcomes(struct lesson_builder *builder, struct outcomes sites)
{
    if ((sites.waiting | sites.down) == 0 && (sites.committed == 0 || sites.aborted == 0)) {
        return sites.committed != 0 ? "All sites commit" : "All sites abort";
    }
    g_autoptr(GString) text = g_string_new(NULL);
    add_group(builder, text, sites.committed, "commits", "commit");
    add_group(builder, text, sites.aborted, "aborts", "abort");
    add_group(builder, text, sites.waiting & sites.voted, "is left waiting", "are left waiting");
    add_group(builder, text, sites.waiting & ~sites.voted, "never votes", "never vote");
    add_group(builder, text, sites.down, "is down", "are down");
    return words_of(builder, "%s", text->str);
}

/* ---- violations ---- */

static const char *words_of_violation(struct lesson_builder *builder)
{
    const struct finding *finding = builder->finding;
    switch ((int)finding->guarantee) {
    case GUARANTEE_AC_AGREEMENT:
        return words_of(builder, "The sites disagree: %s", words_of_outcomes(builder, outcomes_of(builder)));
    case GUARANTEE_AC_NON_BLOCKING: {
        uint64_t waiting = outcomes_of(builder).waiting & outcomes_of(builder).voted;
        return waiting == 0 ? "Running sites have to wait for others, and cannot decide"
                            : words_of(builder, "%s can neither commit nor abort", words_of_sites(builder, waiting));
    }
    case GUARANTEE_MUTUAL_EXCLUSION:
        return builder->shares_lock ? "Too many clients believe that they hold the lock"
                                    : "Two clients believe that they hold the lock";
    case GUARANTEE_ONE_MASTER:
        return "Two clients believe that they lead";
    case GUARANTEE_NO_HERD:
        return "One release wakes many clients, though only one can go on";
    case GUARANTEE_FRESH_READS:
        return builder->has_stale_read ? builder->trouble : "A client reads an old value";
    case GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES:
    case GUARANTEE_COMMITTED_NEVER_TRUNCATED:
        return "A committed write is lost";
    default:
        return words_taken(builder, summary_without_reason(builder->record, finding));
    }
}

/* ---- ZooKeeper ---- */

static bool has_waiting_write(const struct record *record, const struct outage *outage)
{
    EACH_OPERATION (call, record, ANY_KIND, ANY_NODE, up_to_ns(outage->until_ns - 1)) {
        if ((opcode_is_update(call->opcode) || operation_is_users(call)) && call->returned_ns > outage->from_ns) {
            return true;
        }
    }
    return false;
}

/* The outage is the one of writes that `zksim run` reports.  A cause is named only if it accounts for most of it. */
static const char *words_of_outage(struct lesson_builder *builder)
{
    struct outage outage;
    if (!outage_within(builder->record, true, PERIOD_WHOLE, &outage) ||
        !outage_is_noticed(builder->record, outage.until_ns - outage.from_ns) ||
        !has_waiting_write(builder->record, &outage)) {
        return NULL;
    }
    const int64_t length_ns = outage.until_ns - outage.from_ns;
    struct outage_causes *causes =
        outage_causes_between(builder->record, true, -1, (struct period){outage.from_ns, outage.until_ns});
    const char *words = words_of(builder, "No write succeeds for %s", words_of_duration(builder, length_ns));
    for (guint i = 0; i < causes->phases->len && !g_str_equal(causes->name, "unexplained"); i++) {
        const struct outage_phase *phase = &g_array_index(causes->phases, struct outage_phase, i);
        if (2 * (phase->until_ns - phase->from_ns) > length_ns) {
            words = words_of(builder, "%s: %s", words, words_of_cause(builder, phase));
        }
    }
    outage_causes_free(causes);
    return words;
}

/* Returns NULL if no write had to wait for an obstacle, and a quorum serves in the end. */
static const char *words_of_downtime(struct lesson_builder *builder, bool *lasts)
{
    g_autoptr(GArray) downtimes = downtimes_of(builder->record, 0);
    const struct downtime *down = downtime_at_end(builder->record, downtimes);
    *lasts = down != NULL;
    if (down == NULL) {
        return words_of_outage(builder);
    }
    struct timeline *timeline = timeline_new(builder->record, TIMELINE_NODES);
    timeline_advance(timeline, down->until_ns / 2 + down->from_ns / 2);
    const char *reason = words_of_minority(builder, timeline);
    timeline_free(timeline);
    return reason != NULL ? words_of(builder, "Writes stop: %s", reason) : "In the end, no quorum takes writes";
}

static bool has_held(const struct lesson_builder *builder, enum guarantee_id id)
{
    const struct verdict_row *row = verdict_named(builder->record, guarantee_info(id)->name);
    return row != NULL && row->verdict == VERDICT_HOLDS && row->checked > 0;
}

static const char *words_of_peace(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    static const struct {
        enum guarantee_id id;
        const char *words;
    } kept[] = {{GUARANTEE_MUTUAL_EXCLUSION, "The lock has one holder at a time"},
                {GUARANTEE_ONE_MASTER, "One client leads at a time"},
                {GUARANTEE_RULES, "The protocol keeps its rules"}};
    for (size_t i = 0; i < G_N_ELEMENTS(kept); i++) {
        if (has_held(builder, kept[i].id)) {
            return i == 0 && builder->shares_lock ? "The lock never has too many holders" : kept[i].words;
        }
    }
    guint asked = 0, lost = 0;
    EACH_OPERATION (call, record, ANY_KIND, ANY_NODE, up_to_ns(builder->order->scenario->run_for_ns - AT_ONCE_NS - 1)) {
        bool counts = call->parent == 0 && !operation_is_final_read(call);
        asked += counts;
        lost += counts && !operation_is_answered(call);
    }
    builder->lesson->end = lost > 0 ? LESSON_ENDS_IN_TROUBLE : builder->lesson->end;
    return asked == 0  ? "No client asks for anything"
           : lost == 0 ? "Every request is answered"
                       : words_of(builder, "%u of %u requests get no answer", lost, asked);
}

static const char *words_of_service(struct lesson_builder *builder)
{
    bool lasts;
    const char *down = words_of_downtime(builder, &lasts);
    const char *worst = builder->has_refusal       ? "A resource that compares tokens refuses the old holder"
                        : builder->trouble != NULL ? builder->trouble
                                                   : builder->lost_session;
    bool is_trouble = lasts || builder->trouble != NULL || (builder->lost_session != NULL && !builder->has_refusal);
    builder->lesson->end = is_trouble ? LESSON_ENDS_IN_TROUBLE : LESSON_ENDS_WELL;
    if (lasts && !builder->has_stale_read) {
        return down;
    }
    if (worst != NULL && worst == builder->lost_session && builder->lesson->tokens->len > 0) {
        builder->lesson->end = LESSON_ENDS_WELL;
        return words_of(builder, "%s, and %s", words_of_peace(builder), worst);
    }
    if (worst == NULL && builder->finding == NULL) {
        if (builder->has_dropped && has_held(builder, GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES)) {
            worst = "No acknowledged write is lost";
        } else if (down != NULL && has_held(builder, GUARANTEE_FRESH_READS)) {
            worst = "No read is stale";
        }
    }
    down = builder->has_refusal ? NULL : down; /* the lesson is about the lock */
    return down == NULL    ? worst != NULL ? worst : words_of_peace(builder)
              : worst == NULL ? down
                           : words_of(builder, "%s. %s", worst, down);
}

void tell_headline(struct lesson_builder *builder)
{
    struct lesson *lesson = builder->lesson;
    const char *harm = builder->finding == NULL ? NULL : words_of_violation(builder), *words = harm;
    lesson->end = LESSON_ENDS_IN_VIOLATION;
    if (harm == NULL || builder->order->is_price) {
        lesson->price = g_strdup(harm);
        struct outcomes sites = outcomes_of(builder);
        bool is_open = sites.waiting != 0 || (sites.down != 0 && (sites.committed | sites.aborted) == 0);
        lesson->end = is_open && harm == NULL ? LESSON_ENDS_IN_TROUBLE : LESSON_ENDS_WELL;
        words =
            builder->order->scenario->commit.sites > 0 ? words_of_outcomes(builder, sites) : words_of_service(builder);
    }
    lesson->headline = g_strdup(words);
}
