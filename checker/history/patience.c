#include "checker/history/patience.h"

#include "checker/history/final_facts.h"
#include "checker/history/large_data.h"
#include "checker/history/walk.h"
#include "sim/record/policies.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define MS ((int64_t)NS_PER_MS)
#define HEALED_NS (5000 * MS)
#define NOTICED_NS (2000 * MS)

struct server_pace pace_of(const struct history *history)
{
    for (guint k = history->final_facts->len; k-- > 0;) {
        const struct observation *said = &final_fact_at(history, k)->observation;
        if (said->type == OBSERVE_PACE) { /* all say the same */
            int64_t behind_until_ns = said->pace.behind_until_ns == 0 ? 0 : said->pace.behind_until_ns + NOTICED_NS;
            return (struct server_pace){said->pace.tick_ms * MS, behind_until_ns};
        }
    }
    return (struct server_pace){0};
}

struct backoff_factors backoff_factors_of(const struct history *history)
{
    struct backoff_factors factors = {100, 100};
    EACH_OBSERVATION (said, history->record, KINDS(OBSERVE_REMARK), ANY_NODE, ANY_TIME) {
        if (said->remark.part == REMARK_LONGER_WAIT) {
            int64_t *percent = said->longer_wait.is_server != 0 ? &factors.server : &factors.client;
            *percent = CLAMP(said->longer_wait.percent, *percent, POLICY_WAIT_PERCENT_MAX);
        }
    }
    return factors;
}

static uint32_t count_servers(const struct record *record)
{
    uint32_t count = 0;
    for (guint i = 0; i < record->nodes->len; i++) {
        count += g_array_index(record->nodes, struct node_row, i).is_server;
    }
    return count;
}

static int64_t patience_with(const struct history *history, int64_t waits_in_vain)
{
    for (guint k = history->final_facts->len; k-- > 0;) {
        const struct observation *said = &final_fact_at(history, k)->observation;
        if (said->type == OBSERVE_PATIENCE) { /* all tell the longest waits of any server */
            int64_t notify_min = said->patience.notify_min_ms, notify_max = said->patience.notify_max_ms;
            int64_t finalize_wait = said->patience.finalize_wait_ms;
            int64_t slow_message = said->patience.slow_message_ms, init_limit = said->patience.init_limit_ms;
            return (2 * finalize_wait + count_servers(history->record) * notify_min + 500 + 3 * notify_max +
                    20 * slow_message + 1000 + waits_in_vain * (init_limit + init_limit / 16)) *
                       (MS / 100) * backoff_factors_of(history).server +
                   large_data_allowance_ns(history);
        }
    }
    return RECORD_NEVER;
}

int64_t patience_of(const struct history *history)
{
    return patience_with(history, 0);
}

int64_t patience_of_crossed(const struct history *history)
{
    return patience_with(history, 1);
}

int64_t patience_limit_ns(int64_t patience_ns, int64_t bound_ns, const struct history *history, int64_t from_ns)
{
    bool is_healed = from_ns >= history->record->run.quiet_from_ns + HEALED_NS;
    return is_healed && patience_ns != RECORD_NEVER ? MIN(patience_ns, bound_ns) : bound_ns;
}

/* ---- late votes ----
 *
 * Nobody answers a worse vote of its own round, and each vote that a server hears restarts the timer on which it repeats its own
 * (FastLeaderElection.lookForLeader).  Who has just begun to look repeats its vote often, so one that has long been looking is silent until the
 * others have backed off as far. */

struct voter {
    const struct observation_row *vote; /* its last one; NULL: it does not look */
    int64_t looks_ns;                   /* since when */
};

struct late_votes {
    const struct record *record;
    struct voter *voters; /* by node */
    int64_t pause_ns;     /* the longest between two votes */
    int64_t voted_ns;     /* the last time that anybody did */
    int64_t counted_until_ns, sum_ns;
    bool has_other_tie_break; /* a server has preferred the lower of two ids */
};

/* These take rows of OBSERVE_LOOKING. */
static bool is_tie(const struct observation_row *a, const struct observation_row *b)
{
    return a->looking.round == b->looking.round && a->looking.zxid == b->looking.zxid &&
           a->looking.epoch == b->looking.epoch;
}

/* FastLeaderElection.totalOrderPredicate.  With another tie-break, either candidate may be the better one. */
static bool is_better(const struct late_votes *late, const struct observation_row *vote,
                      const struct observation_row *than)
{
    if (is_tie(vote, than)) {
        return late->has_other_tie_break ? vote->looking.leader != than->looking.leader
                                         : vote->looking.leader > than->looking.leader;
    }
    return vote->looking.epoch != than->looking.epoch ? vote->looking.epoch > than->looking.epoch
                                                      : vote->looking.zxid > than->looking.zxid;
}

static bool has_missed(const struct late_votes *late, const struct voter *voter, const struct observation_row *vote)
{
    return vote != NULL && voter->vote != NULL && vote->time_ns < voter->looks_ns &&
           vote->looking.round == voter->vote->looking.round && is_better(late, vote, voter->vote);
}

static bool is_vote_missed(const struct late_votes *late)
{
    for (guint i = 0; i < late->record->nodes->len; i++) {
        for (guint k = 0; late->voters[i].vote != NULL && k < late->record->nodes->len; k++) {
            if (has_missed(late, &late->voters[i], late->voters[k].vote)) {
                return true;
            }
        }
    }
    return false;
}

static void count_until(struct late_votes *late, int64_t now_ns)
{
    int64_t until_ns = MIN(now_ns, late->voted_ns + late->pause_ns);
    if (until_ns > late->counted_until_ns && is_vote_missed(late)) {
        late->sum_ns += until_ns - late->counted_until_ns;
    }
    late->counted_until_ns = MAX(late->counted_until_ns, now_ns);
}

static void hear_vote(void *context, const struct observation_row *row)
{
    struct late_votes *late = context;
    struct voter *voter = &late->voters[row->node];
    bool votes = row->observation.type == OBSERVE_LOOKING &&
                 !g_array_index(late->record->nodes, struct node_row, row->node).is_observer;
    if (votes && voter->vote != NULL && is_tie(row, voter->vote)) {
        late->has_other_tie_break |= row->looking.leader < voter->vote->looking.leader;
    }
    if (votes || row->observation.type == OBSERVE_ELECTED) {
        count_until(late, row->time_ns);
        *voter = (struct voter){votes ? row : NULL, voter->vote == NULL ? row->time_ns : voter->looks_ns};
        late->voted_ns = votes ? row->time_ns : late->voted_ns;
    }
}

static void lose_vote(void *context, const struct fault_row *row)
{
    struct late_votes *late = context;
    if (fault_ends_process(row->kind) && row->node >= 0) {
        count_until(late, row->time_ns);
        late->voters[row->node].vote = NULL;
    }
}

int64_t late_votes_ns(const struct history *history)
{
    static const struct walk walk = {.observation = hear_vote, .fault = lose_vote, .wants_news_only = true};
    const struct record *record = history->record;
    if (record->run.quiet_from_ns == RECORD_NEVER || record->observations->len == 0 ||
        observation_at(history, 0)->observation.type != OBSERVE_TIMEOUTS) {
        return 0;
    }
    int64_t notify_max_ns = CLAMP(observation_at(history, 0)->timeouts.notify_max_ms, 0, INT32_MAX) * MS;
    struct late_votes late = {.record = record,
                              .voters = g_new0(struct voter, record->nodes->len),
                              .pause_ns = notify_max_ns + notify_max_ns / 16, /* clocks may be slow */
                              .counted_until_ns = record->run.quiet_from_ns};
    history_walk(history, &walk, &late);
    count_until(&late, record->run.simulated_ns);
    g_free(late.voters);
    return late.sum_ns;
}
