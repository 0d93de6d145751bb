/* ac-agreement, ac-validity, ac-stability, ac-non-blocking: what the sites of an atomic commit said, site by site.
 *
 * A transaction is judged as the run leaves it.  A site is in doubt from its yes until its decision; one that is in doubt at
 * the end of the run, runs, and says that it is blocked, breaks ac-non-blocking.  One that is in doubt and not blocked is still at it: unknown.
 */
#include <inttypes.h>

#include "checker/history/calm.h"
#include "checker/history/explain.h"
#include "protocol/commit/commit.h"
#include "sim/record/queries.h"
#include "sim/record/schedule_part.h"
#include "sim/world/fault.h"

#define NEVER_SEQ UINT64_MAX

struct site {
    int32_t node;     /* -1: it never said anything */
    int32_t vote;     /* observation of its first yes, or NO_INDEX */
    int32_t decision; /* of its first decision, or NO_INDEX */
    int32_t blocked;  /* of what it says it is blocked on, or NO_INDEX */
    bool in_doubt;
    bool was_in_doubt;
    uint64_t last_seq; /* of the last thing it said */
};

struct transaction {
    int64_t id;
    uint32_t sites;        /* mask; 0 before anybody proposed */
    uint64_t proposed_seq; /* of the first proposal */
    struct site site[COMMIT_SITES_MAX + 1];
};

struct commit_check {
    struct history *history;
    GArray *transactions; /* struct transaction, in the order in which they are mentioned */
    uint64_t *ended;      /* by node: when its process last ended */
    guint faults;         /* looked at so far */
};

static bool concerns_commit(enum observation_type type)
{
    return type >= OBSERVE_COMMIT_PROPOSED && type <= OBSERVE_COMMIT_RECOVERED;
}

static struct transaction *find_transaction(struct commit_check *check, int64_t id)
{
    for (guint i = 0; i < check->transactions->len; i++) {
        struct transaction *known = &g_array_index(check->transactions, struct transaction, i);
        if (known->id == id) {
            return known;
        }
    }
    struct transaction fresh = {.id = id};
    for (size_t i = 0; i <= COMMIT_SITES_MAX; i++) {
        fresh.site[i] = (struct site){.node = -1, .vote = NO_INDEX, .decision = NO_INDEX, .blocked = NO_INDEX};
    }
    g_array_append_val(check->transactions, fresh);
    return &g_array_index(check->transactions, struct transaction, check->transactions->len - 1);
}

/* ---- sentences ----------------------------------------------------------------------------------------------------- */

static const char *decision_word(const struct observation_row *row)
{
    return row->observation.value[2] != 0 ? "commit" : "abort";
}

static const char *name_site(struct finding *finding, const struct history *history,
                             const struct transaction *transaction, uint32_t number)
{
    int32_t node = transaction->site[number].node;
    for (guint i = 0; node < 0 && i < history->record->nodes->len; i++) {
        if (g_array_index(history->record->nodes, struct node_row, i).server == (int64_t)number) {
            node = (int32_t)i;
        }
    }
    if (node >= 0) {
        return finding_name(finding, node);
    }
    GString *name = g_string_new(NULL);
    g_string_printf(name, "site %u", number);
    return finding_take(finding, name);
}

static const char *name_sites(struct finding *finding, const struct history *history,
                              const struct transaction *transaction, uint32_t mask)
{
    GString *names = g_string_new(NULL);
    for (uint32_t number = 1; number <= COMMIT_SITES_MAX; number++) {
        if ((mask & site_bit(number)) != 0) {
            g_string_append_printf(names, "%s%s", names->len == 0 ? "" : ", ",
                                   name_site(finding, history, transaction, number));
        }
    }
    return finding_take(finding, names);
}

static void explain_decisions(struct finding *finding, const struct history *history,
                              const struct transaction *transaction)
{
    for (uint32_t number = 1; number <= COMMIT_SITES_MAX; number++) {
        const struct site *site = &transaction->site[number];
        if (site->decision != NO_INDEX) {
            const struct observation_row *row = observation_at(history, site->decision);
            finding_observation(finding, row, "decided to %s", decision_word(row));
        } else if (site->node >= 0) {
            finding_node(finding, site->node, "has not decided");
        }
    }
}

/* ---- agreement, stability ------------------------------------------------------------------------------------------ */

static void check_agreement(struct commit_check *check, const struct transaction *transaction)
{
    struct history *history = check->history;
    struct report *report = &history->reports[GUARANTEE_AC_AGREEMENT];
    uint32_t commits = 0;
    uint32_t aborts = 0;
    for (uint32_t number = 1; number <= COMMIT_SITES_MAX; number++) {
        int32_t decision = transaction->site[number].decision;
        if (decision != NO_INDEX) {
            report->checked++;
            *(observation_at(history, decision)->observation.value[2] != 0 ? &commits : &aborts) |= site_bit(number);
        }
    }
    if (commits != 0 && aborts != 0 && report_violation(report, "decisions-differ")) {
        finding_summary(report->finding, "Two sites made different decisions about transaction %" PRId64 ".",
                        transaction->id);
        explain_decisions(report->finding, history, transaction);
        finding_allowed(report->finding, "all sites make the same decision");
        finding_seen(report->finding, "%s committed; %s aborted",
                     name_sites(report->finding, history, transaction, commits),
                     name_sites(report->finding, history, transaction, aborts));
    }
}

static void report_reversal(struct commit_check *check, const struct observation_row *before,
                            const struct observation_row *after, const char *now)
{
    struct report *report = &check->history->reports[GUARANTEE_AC_STABILITY];
    if (!report_violation(report, "decision-changed")) {
        return;
    }
    finding_summary(report->finding, "A site changed or forgot its decision.");
    finding_observation(report->finding, before, "decided to %s", decision_word(before));
    finding_observation(report->finding, after, "%s", now);
    finding_allowed(report->finding, "the site keeps its first decision forever");
    finding_seen(report->finding, "it is in another state");
}

static void note_decision(struct commit_check *check, struct site *site, int32_t index)
{
    const struct observation_row *row = observation_at(check->history, index);
    check->history->reports[GUARANTEE_AC_STABILITY].checked++;
    if (site->decision == NO_INDEX) {
        site->decision = index;
    } else {
        const struct observation_row *first = observation_at(check->history, site->decision);
        if ((first->observation.value[2] != 0) != (row->observation.value[2] != 0)) {
            report_reversal(check, first, row,
                            row->observation.value[2] != 0 ? "decided to commit" : "decided to abort");
        }
    }
    site->in_doubt = false;
    site->blocked = NO_INDEX;
}

/* Processes that ended until then. */
static void note_ends(struct commit_check *check, uint64_t seq)
{
    const GArray *faults = check->history->record->faults;
    for (; check->faults < faults->len; check->faults++) {
        const struct fault_row *fault = &g_array_index(faults, struct fault_row, check->faults);
        if (fault->seq > seq) {
            return;
        }
        if (fault->node >= 0 && fault_ends_process(fault->kind)) {
            check->ended[fault->node] = fault->seq;
        }
    }
}

static bool has_log(const struct commit_check *check, int32_t node)
{
    return g_array_index(check->history->record->nodes, struct node_row, node).server > 0;
}

/* A site that starts again first says what it knows.  Clients that commit by way of ZooKeeper keep nothing that they could. */
static void check_memory(struct commit_check *check, const struct site *site, const struct observation_row *row)
{
    struct report *report = &check->history->reports[GUARANTEE_AC_STABILITY];
    bool is_silent = site->vote != NO_INDEX && check->ended[row->node] > site->last_seq;
    if (has_log(check, row->node) && is_silent && report_violation(report, "vote-not-recovered")) {
        finding_summary(report->finding, "A site went on after a crash, and never said what it had voted.");
        finding_observation(report->finding, row, "went on");
        finding_allowed(report->finding, "it recovers its vote first");
    }
}

/* Clients that commit by way of ZooKeeper vote anew after a crash. */
static void note_vote(struct commit_check *check, struct site *site, int32_t index)
{
    const struct observation_row *row = observation_at(check->history, index);
    struct report *report = &check->history->reports[GUARANTEE_AC_STABILITY];
    bool is_yes = row->observation.value[2] != 0;
    report->checked++;
    if (!is_yes && site->vote != NO_INDEX && has_log(check, row->node) && report_violation(report, "vote-changed")) {
        finding_summary(report->finding, "A site changed its vote.");
        finding_observation(report->finding, observation_at(check->history, site->vote), "voted yes");
        finding_observation(report->finding, row, "voted no");
        finding_allowed(report->finding, "it keeps its first vote");
    }
    if (is_yes) {
        site->vote = site->vote == NO_INDEX ? index : site->vote;
        site->in_doubt = true;
    }
}

static void note_recovery(struct commit_check *check, struct site *site, int32_t index)
{
    const struct observation_row *row = observation_at(check->history, index);
    int64_t state = row->observation.value[2];
    bool decided = state == COMMIT_COMMITTED || state == COMMIT_ABORTED;
    if (site->decision != NO_INDEX) {
        const struct observation_row *first = observation_at(check->history, site->decision);
        int64_t want = first->observation.value[2] != 0 ? COMMIT_COMMITTED : COMMIT_ABORTED;
        check->history->reports[GUARANTEE_AC_STABILITY].checked++;
        if (state != want) {
            const char *name = commit_state_name((uint32_t)state);
            char *now = g_strdup_printf("recovered as %s", name == NULL ? "an unknown decision" : name);
            report_reversal(check, first, row, now);
            g_free(now);
        }
    }
    site->in_doubt = !decided;
    site->blocked = NO_INDEX; /* the process that was is gone */
}

/* ---- validity ------------------------------------------------------------------------------------------------------ */

static int32_t first_decision(const struct transaction *transaction, const struct history *history, bool commit)
{
    int32_t first = NO_INDEX;
    for (uint32_t number = 1; number <= COMMIT_SITES_MAX; number++) {
        int32_t decision = transaction->site[number].decision;
        if (decision != NO_INDEX && (observation_at(history, decision)->observation.value[2] != 0) == commit &&
            (first == NO_INDEX || decision < first)) {
            first = decision;
        }
    }
    return first;
}

/* Those of the transaction that had not said yes before the observation; any time if it is NO_INDEX. */
static uint32_t without_yes(const struct transaction *transaction, int32_t before)
{
    uint32_t missing = 0;
    for (uint32_t number = 1; number <= COMMIT_SITES_MAX; number++) {
        int32_t vote = transaction->site[number].vote;
        if ((transaction->sites & site_bit(number)) != 0 &&
            (vote == NO_INDEX || (before != NO_INDEX && vote > before))) {
            missing |= site_bit(number);
        }
    }
    return missing;
}

static void report_invalid(struct commit_check *check, const struct transaction *transaction, int32_t decision,
                           uint32_t missing)
{
    struct report *report = &check->history->reports[GUARANTEE_AC_VALIDITY];
    if (!report_violation(report, missing != 0 ? "commit-without-all-votes" : "abort-without-cause")) {
        return;
    }
    const struct observation_row *row = observation_at(check->history, decision);
    finding_summary(report->finding, "Transaction %" PRId64 " was %s.", transaction->id,
                    missing != 0 ? "committed, but not every site had voted yes" : "aborted without a reason");
    finding_observation(report->finding, row, "decided to %s", decision_word(row));
    if (missing == 0) {
        finding_allowed(report->finding, "the sites commit, because all voted yes and nothing failed");
        finding_seen(report->finding, "they aborted");
        return;
    }
    finding_allowed(report->finding, "the sites commit after all have voted yes");
    finding_seen(report->finding, "no yes before that from %s",
                 name_sites(report->finding, check->history, transaction, missing));
}

/* Whether the client was without a connection at some time between the proposal and its decision. */
static bool was_away(const struct history *history, const struct transaction *transaction, const struct site *site)
{
    const GArray *sessions = history->record->sessions;
    uint64_t until = site->decision == NO_INDEX ? NEVER_SEQ : observation_at(history, site->decision)->seq;
    bool is_away = false;
    for (guint i = 0; i < sessions->len; i++) {
        const struct session_row *row = &g_array_index(sessions, struct session_row, i);
        if (row->seq > until || (is_away && row->seq > transaction->proposed_seq)) {
            break;
        }
        if (row->client == site->node) {
            is_away = row->state != SESSION_CONNECTED;
        }
    }
    return is_away;
}

/* A client that commits by way of ZooKeeper cannot vote while it looks for a server, and the others take it for failed.  That needs no
 * fault: it also happens at the start and after a reconfiguration, and Apache's client sleeps up to a second before each further try
 * (ClientCnxn.SendThread.startConnect). */
static bool has_anything_failed(const struct history *history, const struct transaction *transaction, int32_t abort)
{
    bool has_failed = calm_is_broken(history, observation_at(history, abort)->time_ns);
    for (uint32_t number = 1; number <= COMMIT_SITES_MAX && !has_failed; number++) {
        const struct site *site = &transaction->site[number];
        has_failed = site->node >= 0 && was_away(history, transaction, site);
    }
    return has_failed;
}

static void check_validity(struct commit_check *check, const struct transaction *transaction)
{
    struct history *history = check->history;
    struct report *report = &history->reports[GUARANTEE_AC_VALIDITY];
    int32_t commit = first_decision(transaction, history, true);
    int32_t abort = first_decision(transaction, history, false);
    report->checked += (commit != NO_INDEX) + (abort != NO_INDEX);
    if (commit != NO_INDEX && without_yes(transaction, commit) != 0) {
        report_invalid(check, transaction, commit, without_yes(transaction, commit));
    }
    if (abort != NO_INDEX && transaction->sites != 0 && without_yes(transaction, NO_INDEX) == 0 &&
        !has_anything_failed(history, transaction, abort)) {
        report_invalid(check, transaction, abort, 0);
    }
}

/* ---- who is blocked ------------------------------------------------------------------------------------------------ */

/* Whether it has said nothing since its process ended. */
static bool is_down(const struct history *history, const struct site *site)
{
    return process_ended_since(history, site->node, site->last_seq);
}

static void explain_blocked(struct finding *finding, const struct history *history,
                            const struct transaction *transaction, const struct site *site)
{
    const struct observation_row *row = observation_at(history, site->blocked);
    const char *state = commit_state_name((uint32_t)row->observation.value[3]);
    char *words = g_strconcat("blocked on ",
                              name_sites(finding, history, transaction, (uint32_t)row->observation.value[2]), NULL);
    finding_cite(finding, EVIDENCE_OBSERVATION, site->blocked, words)->part = PART_BLOCKED;
    finding_detail(finding, "%s (%s) is %s since %s", finding_name(finding, site->node), state == NULL ? "?" : state,
                   words, finding_bound(finding, row->time_ns));
    finding_line_tells_evidence(finding);
    g_free(words);
}

/* A replay repeats its loop until the end, so a site that has said nothing since the first turn will never decide. */
static bool is_in_doubt_for_ever(const struct history *history, const struct site *site)
{
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_SCHEDULE_PART), ANY_NODE, after_seq(site->last_seq)) {
        if (row->observation.schedule_part.part == SCHEDULE_LOOP_REPEATS) {
            return true;
        }
    }
    return false;
}

static void check_blocking(struct commit_check *check, const struct transaction *transaction)
{
    struct history *history = check->history;
    struct report *report = &history->reports[GUARANTEE_AC_NON_BLOCKING];
    bool writes = false;
    for (uint32_t number = 1; number <= COMMIT_SITES_MAX; number++) {
        const struct site *site = &transaction->site[number];
        report->checked += site->was_in_doubt;
        if (!site->in_doubt || is_down(history, site)) {
            continue;
        }
        if (site->blocked == NO_INDEX && !is_in_doubt_for_ever(history, site)) {
            report->unknown = "the run ended before a running site could decide";
            continue;
        }
        if (!writes && report_violation(report, "sites-blocked")) {
            finding_summary(report->finding, "Running sites cannot decide about transaction %" PRId64 ".",
                            transaction->id);
            writes = true;
        }
        if (writes && site->blocked == NO_INDEX) {
            finding_node(report->finding, site->node, "stays in doubt while the loop repeats");
        } else if (writes) {
            explain_blocked(report->finding, history, transaction, site);
        }
    }
    if (writes) {
        report->violations = 1; /* the finding names them all */
        finding_allowed(report->finding, "running sites decide, even if other sites have failed");
        finding_seen(report->finding, "they are still blocked at the end of the run, at %s",
                     finding_instant(report->finding, history->record->run.simulated_ns));
    }
}

/* ---- the pass ------------------------------------------------------------------------------------------------------ */

static void note(struct commit_check *check, int32_t index)
{
    const struct observation_row *row = observation_at(check->history, index);
    const int64_t *value = row->observation.value;
    if (value[1] < 1 || value[1] > COMMIT_SITES_MAX) {
        return;
    }
    struct transaction *transaction = find_transaction(check, value[0]);
    struct site *site = &transaction->site[value[1]];
    note_ends(check, row->seq);
    if (row->observation.type != OBSERVE_COMMIT_RECOVERED) {
        check_memory(check, site, row);
    }
    site->node = row->node;
    site->last_seq = row->seq;
    switch ((int)row->observation.type) {
    case OBSERVE_COMMIT_PROPOSED:
        transaction->proposed_seq = transaction->sites == 0 ? row->seq : transaction->proposed_seq;
        transaction->sites |= (uint32_t)value[2];
        break;
    case OBSERVE_COMMIT_VOTED:
        note_vote(check, site, index);
        break;
    case OBSERVE_COMMIT_DECIDED:
        note_decision(check, site, index);
        break;
    case OBSERVE_COMMIT_BLOCKED:
        site->blocked = index;
        break;
    case OBSERVE_COMMIT_UNBLOCKED:
        site->blocked = NO_INDEX;
        break;
    case OBSERVE_COMMIT_RECOVERED:
        note_recovery(check, site, index);
        break;
    default:
        break;
    }
    site->was_in_doubt |= site->in_doubt;
}

void pass_commit(struct history *history)
{
    struct commit_check check = {
        .history = history,
        .transactions = g_array_new(FALSE, FALSE, sizeof(struct transaction)),
        .ended = g_new0(uint64_t, history->record->nodes->len + 1),
    };
    for (guint i = 0; i < history->record->observations->len; i = history_next_news(history, i)) {
        if (concerns_commit(observation_at(history, i)->observation.type)) {
            note(&check, (int32_t)i);
        }
    }
    for (guint i = 0; i < check.transactions->len; i++) {
        const struct transaction *transaction = &g_array_index(check.transactions, struct transaction, i);
        check_agreement(&check, transaction);
        check_validity(&check, transaction);
        check_blocking(&check, transaction);
    }
    g_array_free(check.transactions, TRUE);
    g_free(check.ended);
}
