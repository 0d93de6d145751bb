/* The steps of an atomic commit.  A site changes its state when a record is durable, so the reason is the message or
 * the timeout at which it began to write.  */
#include <string.h>

#include "plots/diagram/happenings.h"
#include "plots/lesson/lesson_builder.h"
#include "protocol/commit/commit_message.h"
#include "sim/record/steps.h"

/* What a site has sent and got in its present life. */
struct site {
    struct commit_message question;
    uint32_t asked;                                          /* mask: who got that question */
    const struct message_row *answers[COMMIT_SITES_MAX + 1]; /* the first of each site to it */
    bool has_asked, has_decided, has_restarted;
    bool has_refused;                  /* its vote is no, which says all */
    bool has_just_prepared;            /* last of all that it needs, so its decision follows at once */
    const struct step_row *ordered_in; /* the latest step whose orders are told */

    /* Only site_at_write() fills these. */
    struct commit_message heard;    /* the message that has prompted the write */
    uint64_t heard_node;            /* has the bit of its sender */
    const struct step_row *timeout; /* or else the timer */
    uint32_t answered;              /* mask: who had answered by then */
};

static bool is_question(enum commit_message_type type)
{
    return type == COMMIT_CAN_COMMIT || type == COMMIT_PRECOMMIT || type == COMMIT_PREABORT || type == COMMIT_INQUIRE;
}

static uint32_t bit_of(const struct lesson_builder *builder, int32_t node)
{
    return site_bit((uint32_t)record_node_at(builder->record, node)->server);
}

static const char *sender_of(struct lesson_builder *builder, const struct site *site)
{
    return words_of_servers(builder, site_bit(site->heard.sender));
}

/* The mask of the sites that get a message of this type from the step that has made the row with this seq. */
static uint32_t told_by(const struct lesson_builder *builder, uint64_t seq, enum commit_message_type type)
{
    const struct record *record = builder->record;
    const struct step_row *step = step_that_made(record, seq);
    uint32_t sites = 0;
    for (guint i = messages_until(record, seq - 1);
         i < record->messages->len && step_has_seq(step, record_message_at(record, i)->seq); i++) {
        const struct message_row *row = record_message_at(record, i);
        struct commit_message message;
        if (commit_message_read(record_octets(record, row->octets), &message) && message.type == type) {
            sites |= bit_of(builder, row->to);
        }
    }
    return sites;
}

/* "B has heard nothing for 2 s", or from whom it has not. */
static const char *words_of_silence(struct lesson_builder *builder, const struct site *site)
{
    const char *length = words_of_duration(builder, step_delay_ns(builder->record, site->timeout));
    uint32_t silent = site->asked & ~site->answered;
    if (silent == 0) {
        return words_of(builder, WHO " " HAS " heard nothing for %s", length);
    }
    enum commit_message_type type = site->question.type;
    return words_of(builder, WHO " " HAS " had no %s from %s for %s",
                    type == COMMIT_CAN_COMMIT ? "vote"
                    : type == COMMIT_INQUIRE  ? "answer"
                                              : "acknowledgement",
                    words_of_servers(builder, silent), length);
}

/* Why a site that has asked the others decides without another phase.  Three-phase commit does not count the sites
 * that have restarted, unless all answer. */
static const char *words_of_states(struct lesson_builder *builder, bool commits)
{
    if (builder->order->scenario->commit.protocol == COMMIT_QUORUM) {
        return words_of(builder, "A quorum is already prepared to %s", commits ? "commit" : "abort");
    }
    return commits ? AS("It is", "They are") " prepared, and so is each site that answers and has stayed up"
                   : "No site that answers and has stayed up is prepared";
}

static const char *reason_of_timeout(struct lesson_builder *builder, const struct site *site, bool commits)
{
    const char *silence = words_of_silence(builder, site);
    if (site->asked == 0) {
        return words_of(builder, "%s, and " AS("is", "are") " %sprepared", silence, commits ? "" : "not ");
    }
    if (site->question.type == COMMIT_INQUIRE) {
        return words_of(builder, "%s. %s", silence, words_of_states(builder, commits));
    }
    return commits ? words_of(builder, "%s, and take" S " the silence for a crash", silence) : silence;
}

/* Returns NULL if the input that prompted the write explains nothing. */
static const char *reason_of_decision(struct lesson_builder *builder, const struct site *site, bool commits)
{
    if (site->has_just_prepared) {
        return words_of(builder, WHO " knows that enough sites are now prepared to %s", commits ? "commit" : "abort");
    }
    if (site->timeout != NULL) {
        return reason_of_timeout(builder, site, commits);
    }
    switch ((int)site->heard.type) {
    case COMMIT_DO_COMMIT:
    case COMMIT_ABORT:
        return words_of(builder, WHO " learn" S " the decision from %s", sender_of(builder, site));
    case COMMIT_VOTE:
        return commits ? WHO " has a yes from everybody"
                       : words_of(builder, WHO " gets a no from %s", sender_of(builder, site));
    case COMMIT_ACK:
        return site->answered == site->asked
                   ? words_of(builder, WHO " knows that all who were asked are prepared to %s",
                              commits ? "commit" : "abort")
                   : words_of(builder, WHO " knows that a quorum is prepared to %s", commits ? "commit" : "abort");
    case COMMIT_STATE:
        return words_of(builder, WHO " " HAS " asked the others. %s", words_of_states(builder, commits));
    default:
        return site->has_restarted && !site->has_asked && !commits ? WHO " find" S " no decision in " ITS
                                                                         " log, and cannot have told anybody to commit"
                                                                   : NULL;
    }
}

static void tell_decision(struct lesson_builder *builder, struct site *site, const struct observation_row *said)
{
    bool commits = said->commit_decided.is_commit != 0;
    if (!site->has_refused && !site->has_decided) {
        const char *reason = reason_of_decision(builder, site, commits);
        struct proposal step = step_of(said, WEIGHT_HIGH);
        step.heard = site->timeout != NULL ? 0 : site->heard_node;
        propose(builder, step, "%s %s" S ".", reason == NULL ? WHO : words_of(builder, "%s, so " IT, reason),
                commits ? "commit" : "abort");
    }
    site->has_decided = true;
}

static void tell_vote(struct lesson_builder *builder, struct site *site, const struct observation_row *said)
{
    site->has_refused = said->commit_voted.is_yes == 0;
    bool may_time_out = builder->order->scenario->commit.protocol != COMMIT_TWO_PHASE;
    const char *words =
        said->commit_voted.site == 1 && !site->has_refused ? WHO " asks all others whether they can commit."
        : !site->has_refused && may_time_out               ? WHO " vote" S " yes, and wait" S " for the next phase."
        : !site->has_refused                    ? WHO " vote" S " yes. From now on " IT " may not abort on " ITS " own."
        : site->heard.type == COMMIT_CAN_COMMIT ? WHO " vote" S " no, and so may abort at once."
        : site->heard.type == COMMIT_ABORT      ? WHO " never voted, and learn" S " that the transaction is aborted."
                                                : WHO " never voted, so " IT " abort" S " when another site asks.";
    propose(builder, step_of(said, WEIGHT_HIGH), "%s", words);
}

/* A site acknowledges an order, and gives orders if it has prepared by itself. */
static void tell_prepared(struct lesson_builder *builder, struct site *site, const struct observation_row *said)
{
    const bool commits = said->type == OBSERVE_COMMIT_PRECOMMITTED;
    const char *goal = commits ? "commit" : "abort";
    const uint32_t ordered = told_by(builder, said->seq, commits ? COMMIT_PRECOMMIT : COMMIT_PREABORT);
    const uint32_t acknowledged = told_by(builder, said->seq, COMMIT_ACK);
    const struct proposal step = step_of(said, WEIGHT_HIGH);
    const char *deed =
        ordered == 0 ? "prepares" : words_of(builder, "tells %s to prepare", words_of_servers(builder, ordered));
    if (ordered == 0 && acknowledged != 0) {
        propose(builder, step,
                WHO " get" S
                    " the message that %s %s sent: prepare to %s. " AS("It acknowledges", "They acknowledge") " that.",
                words_of_servers(builder, acknowledged), bits_count(acknowledged) > 1 ? "have" : "has", goal);
    } else if (commits && site->question.type == COMMIT_CAN_COMMIT) {
        propose(builder, step, WHO " has a yes from everybody, so it %s to commit.", deed);
    } else {
        propose(builder, step, WHO " takes over. %s, so it %s to %s.",
                commits ? "Of the sites that answer, at least one is prepared to commit"
                        : "The sites that answer cannot commit, but are a quorum for an abort",
                deed, goal);
    }
    site->ordered_in = step_that_made(builder->record, said->seq);
    site->has_just_prepared = ordered == 0 && acknowledged == 0;
}

static void tell_blocked(struct lesson_builder *builder, const struct observation_row *said)
{
    bool is_quorum = builder->order->scenario->commit.protocol == COMMIT_QUORUM;
    propose(builder, step_of(said, WEIGHT_HIGH), WHO " " AS("is", "are") " blocked without %s: %s.",
            words_of_servers(builder, (uint64_t)said->commit_blocked.awaited),
            is_quorum ? "the sites that answer are no quorum for either decision"
                      : "nobody who answers knows the decision");
}

static void tell_recovered(struct lesson_builder *builder, struct site *site, const struct observation_row *said)
{
    enum commit_state state = (enum commit_state)said->commit_recovered.state;
    *site = (struct site){.has_decided = commit_is_decided(state), .has_restarted = true};
    if (site->has_decided) {
        propose(builder, step_of(said, WEIGHT_HIGH), WHO " find" S " the decision to %s in " ITS " log.",
                state == COMMIT_COMMITTED ? "commit" : "abort");
    } else if (said->commit_recovered.site != 1 || state != COMMIT_WAIT) {
        site->has_asked = true;
        propose(builder, step_of(said, WEIGHT_HIGH),
                WHO " find" S " no decision in " ITS " log, so " IT " ask" S " the others.");
    }
}

/* A site puts off what arrives while it writes.  If all of that has one type, returns the first, or a vote of no. */
static const struct message_row *message_put_off(const struct record *record, const struct step_row *written)
{
    const struct step_row *began = step_cause(record, written);
    if (began == NULL) {
        return NULL;
    }
    const struct message_row *chosen = NULL;
    struct commit_message first = {0}, message;
    for (const struct step_row *step = began + 1; step < written; step++) {
        const struct message_row *row = step->node == written->node ? step_message(record, step) : NULL;
        if (row == NULL || !commit_message_read(record_octets(record, row->octets), &message)) {
            continue;
        }
        if (chosen != NULL && message.type != first.type) {
            return NULL;
        }
        if (chosen == NULL || (message.type == COMMIT_VOTE && message.value < first.value)) {
            chosen = row;
            first = message;
        }
    }
    return chosen;
}

/* What arrives during the write itself has no part in the reason. */
static struct site site_at_write(const struct lesson_builder *builder, const struct site *now,
                                 const struct observation_row *said)
{
    const struct record *record = builder->record;
    const struct step_row *origin = step_origin(record, step_that_made(record, said->seq));
    const struct message_row *heard =
        origin != NULL && origin->input == STEP_DISK ? message_put_off(record, origin) : step_message(record, origin);
    struct site then = *now;
    if (heard != NULL && commit_message_read(record_octets(record, heard->octets), &then.heard)) {
        then.heard_node = UINT64_C(1) << (heard->from & 63);
    }
    for (size_t i = 0; origin != NULL && i < ARRAY_LENGTH(now->answers); i++) {
        const struct message_row *answer = now->answers[i];
        if (answer != NULL && answer->delivered_seq <= origin->last_seq) {
            then.answered |= bit_of(builder, answer->from);
        }
    }
    then.timeout = timer_that_prompted(record, said->seq, TIMER_COMMIT_TIMEOUT);
    return then;
}

static void take_observation(struct lesson_builder *builder, struct site *site, const struct observation_row *said)
{
    if (said->type == OBSERVE_COMMIT_BLOCKED) {
        tell_blocked(builder, said);
        return;
    }
    if (said->type == OBSERVE_COMMIT_RECOVERED) {
        tell_recovered(builder, site, said);
        return;
    }
    struct site then = site_at_write(builder, site, said);
    if (said->type == OBSERVE_COMMIT_VOTED) {
        tell_vote(builder, &then, said);
    } else if (said->type == OBSERVE_COMMIT_DECIDED) {
        tell_decision(builder, &then, said);
    } else if (said->type == OBSERVE_COMMIT_PRECOMMITTED || said->type == OBSERVE_COMMIT_PREABORTED) {
        tell_prepared(builder, &then, said);
    }
    site->has_just_prepared = then.has_just_prepared;
    site->ordered_in = then.ordered_in;
    site->has_refused = then.has_refused;
    site->has_decided = then.has_decided;
}

static void take_sent(struct lesson_builder *builder, struct site *site, const struct message_row *row,
                      const struct commit_message *message)
{
    if (!is_question(message->type)) {
        return;
    }
    if (message->type != site->question.type || message->round != site->question.round) {
        site->asked = 0;
        memset(site->answers, 0, sizeof site->answers);
    }
    const struct step_row *timeout = timer_that_prompted(builder->record, row->seq, TIMER_COMMIT_TIMEOUT);
    const struct proposal step = {row->sent_ns, row->seq, row->from, WEIGHT_HIGH, .look = STEP_PLAIN};
    if (message->type == COMMIT_INQUIRE && !site->has_asked && timeout != NULL) {
        propose(builder, step, WHO " " HAS " heard nothing for %s, so " IT " ask" S " the others what they know.",
                words_of_duration(builder, step_delay_ns(builder->record, timeout)));
    } else if (message->type == COMMIT_INQUIRE && !site->has_asked) {
        propose(builder, step, WHO " still " HAS " no decision, so " IT " ask" S " the others what they know.");
    }
    const bool is_order = message->type == COMMIT_PRECOMMIT || message->type == COMMIT_PREABORT;
    if (is_order && !step_has_seq(site->ordered_in, row->seq)) { /* it has prepared in an earlier step */
        site->ordered_in = step_that_made(builder->record, row->seq);
        propose(builder, step, WHO " takes over. Going by the answers, it tells %s to prepare to %s.",
                words_of_servers(builder, told_by(builder, row->seq, message->type)),
                message->type == COMMIT_PRECOMMIT ? "commit" : "abort");
    }
    site->has_asked |= message->type == COMMIT_INQUIRE;
    site->question = *message;
    site->asked |= bit_of(builder, row->to);
}

void tell_commit(struct lesson_builder *builder)
{
    const struct record *record = builder->record;
    if (builder->order->scenario->commit.means != COMMIT_BY_SITES) {
        return;
    }
    g_autoptr(GArray) happenings = happenings_of(record);
    g_autofree struct site *sites = g_new0(struct site, record->nodes->len);
    for (guint i = 0; i < happenings->len; i++) {
        const struct happening *what = &g_array_index(happenings, struct happening, i);
        bool is_message = what->kind == HAPPENING_SENT || what->kind == HAPPENING_ARRIVED;
        const struct message_row *row = is_message ? record_message_at(record, what->row) : NULL;
        struct commit_message message;
        if (what->kind == HAPPENING_SAID) {
            const struct observation_row *said = record_observation_at(record, what->row);
            if (said->type >= OBSERVE_COMMIT_VOTED && said->type <= OBSERVE_COMMIT_RECOVERED) {
                take_observation(builder, &sites[said->node], said);
            }
        } else if (row == NULL || row->channel != CHANNEL_COMMIT ||
                   !commit_message_read(record_octets(record, row->octets), &message)) {
            continue;
        } else if (what->kind == HAPPENING_SENT) {
            take_sent(builder, &sites[row->from], row, &message);
        } else if (!is_question(message.type) && sites[row->to].answers[message.sender] == NULL) {
            sites[row->to].answers[message.sender] = row;
        }
    }
}
