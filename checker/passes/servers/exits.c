/* server-conformance, of servers that end themselves or refuse to start: none does so while its disk can be recovered.
 *
 * Whether the run had a quiet phase does not matter, nor whether somebody started the server again: a cluster has no such somebody.
 * A crash or a power loss leaves nothing that a server could not start from.  So a disk that cannot be read is an excuse only where a bit of it
 * flipped, or where it was written before the run; and a write that failed excuses who ends itself for it.  The reason that it gives must be the one
 * that it has: a damaged log is no damaged snapshot, and a full disk is not a broken one.
 */

#include "checker/history/explain.h"
#include "sim/record/queries.h"
#include "sim/record/record_release.h"
#include "sim/world/exit_words.h"
#include "sim/world/fault.h"

/* What was done to a server's disk so far: a bit for each kind of file in which a bit flipped (sim/world/fault.h), and these. */
enum harm {
    HARM_LOG = 1U << FILE_LOG,
    HARM_SNAPSHOT = 1U << FILE_SNAPSHOT,
    HARM_EPOCHS = 1U << FILE_ACCEPTED_EPOCH | 1U << FILE_CURRENT_EPOCH,
    HARM_FULL = 1U << 16,
    HARM_FAILED = 1U << 17,
    HARM_LEADER = 1U << 18, /* a foreign leader may have sent anything */
    HARM_ANY = (1U << 19) - 1,
};

/* Any of these excuses who ends itself with that reason. */
static unsigned excuses_of(enum exit_reason reason)
{
    switch (reason) {
    case EXIT_CORRUPT_LOG:
    case EXIT_TRUNCATE_FAILED:
        return HARM_LOG;
    case EXIT_NO_SNAPSHOT:
    case EXIT_CORRUPT_SNAPSHOT:
        return HARM_SNAPSHOT;
    case EXIT_TOO_LONG:
        return HARM_LOG | HARM_SNAPSHOT;
    case EXIT_EPOCH_MISMATCH:
        return HARM_EPOCHS;
    case EXIT_DISK_FULL:
        return HARM_FULL;
    case EXIT_DISK_FAILED:
        return HARM_FAILED;
    case EXIT_COMMIT_MISMATCH:
    case EXIT_UNDECODABLE:
        return HARM_LEADER;
    case EXIT_BROKEN: /* Apache's server has died of an exception that zksim does not know */
        return HARM_LOG | HARM_SNAPSHOT | HARM_EPOCHS;
    case EXIT_NONE:
    case EXIT_CAPACITY:
    case EXIT_INVARIANT:
    case EXIT_ON_PURPOSE:
    case EXIT_NOT_LISTED:
        return HARM_ANY; /* other guarantees judge it, or nobody told the reason */
    }
    return HARM_ANY;
}

/* Chaos flips only bits whose damage stays in one kind of file.  A scenario may flip any. */
static unsigned harm_of(const struct fault_row *fault)
{
    bool is_confined = fault->origin == ORIGIN_CHAOS && fault->value >= 0 && fault->value < __builtin_ctz(HARM_FULL);
    if (fault_is(fault->kind, FAULT_DAMAGES_FILE)) {
        return is_confined ? 1U << fault->value : HARM_LOG | HARM_SNAPSHOT | HARM_EPOCHS;
    }
    return fault->kind == FAULT_DISK_FULL ? HARM_FULL : fault_is(fault->kind, FAULT_FAILS_DISK) ? HARM_FAILED : 0;
}

/* A server that has never read its disk was given one that somebody else wrote. */
static bool has_started(const struct history *history, const struct fault_row *exit)
{
    return first_observation(history->record, KINDS(OBSERVE_RECOVERED), exit->node, before_seq(exit->seq)) != NULL;
}

static bool has_unaccepted_epoch(const struct history *history, const struct fault_row *exit)
{
    int64_t accepted = 0, current = 0;
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_RECOVERED, OBSERVE_EPOCH_ACCEPTED, OBSERVE_EPOCH_CURRENT),
                      exit->node, before_seq(exit->seq)) {
        accepted = row->type == OBSERVE_EPOCH_ACCEPTED ? row->epoch_accepted.epoch : accepted;
        accepted = row->type == OBSERVE_RECOVERED ? row->recovered.accepted_epoch : accepted;
        current = row->type == OBSERVE_EPOCH_CURRENT ? row->epoch_current.epoch
                  : row->type == OBSERVE_RECOVERED   ? 0
                                                     : current;
    }
    return current > accepted;
}

/* With these bugs, a crash does leave a disk that the server refuses.  The guarantees of progress judge what follows. */
static bool is_known_refusal(const struct history *history, const struct fault_row *exit, enum exit_reason reason)
{
    const struct record *record = history->record;
    return (reason == EXIT_EPOCH_MISMATCH && record_has_flaw(record, FLAW_ZK_2354) &&
            !has_unaccepted_epoch(history, exit)) ||
           (reason == EXIT_CORRUPT_LOG && record_has_flaw(record, FLAW_ZK_2332));
}

static void report_exit(struct history *history, const struct fault_row *exit, enum exit_reason reason)
{
    struct report *report = &history->reports[GUARANTEE_SERVER_CONFORMANCE];
    report->checked++;
    if (!report_danger(report, "exit-without-cause", GUARANTEE_AVAILABLE_AFTER_HEAL)) {
        return;
    }
    g_autofree char *cause = record_copy(history->record, exit->argument);
    const char *words =
        reason == EXIT_BROKEN || exit_is_quoted(history->record, exit) ? cause : exit_reason_name(reason);
    finding_summary(report->finding, "A server ended itself, although no fault excuses that.");
    finding_cite(report->finding, EVIDENCE_FAULT, exit - &g_array_index(history->record->faults, struct fault_row, 0),
                 words);
    finding_detail(report->finding, "%s ended itself at %s: %s", finding_name(report->finding, exit->node),
                   finding_instant(report->finding, exit->time_ns), words);
    if (reason == EXIT_BROKEN) {
        finding_variant(report->finding, cause);
    }
    finding_allowed(report->finding,
                    "it starts from what a crash or a power loss leaves, and goes on until a write fails");
}

void pass_exits(struct history *history)
{
    const struct record *record = history->record;
    bool is_old = record->run.inherited_zxid != 0 || record->run.digest == 0; /* the disk, from before the run */
    unsigned before = (is_old ? HARM_ANY & ~(unsigned)HARM_LEADER : 0) | (history->has_foreign ? HARM_LEADER : 0);
    unsigned *harm = g_new0(unsigned, record->nodes->len + 1);
    for (guint i = 0; i < record->faults->len; i++) {
        const struct fault_row *fault = &g_array_index(record->faults, struct fault_row, i);
        if (fault->node < 0 || !g_array_index(record->nodes, struct node_row, fault->node).is_server) {
            continue;
        }
        harm[fault->node] |= harm_of(fault);
        enum exit_reason reason = fault->kind == FAULT_EXIT ? (enum exit_reason)fault->value : EXIT_NONE;
        unsigned excuses = excuses_of(reason);
        if (excuses != HARM_ANY && (excuses & (before | harm[fault->node])) == 0 && has_started(history, fault) &&
            !is_known_refusal(history, fault, reason)) {
            report_exit(history, fault, reason);
        }
    }
    g_free(harm);
}
