#include "checker/history/lost_disks.h"

#include <inttypes.h>

#include "checker/history/explain.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/world/fault.h"

#define DISKS_SHOWN 8U

static bool is_of_server(const struct history *history, const struct fault_row *fault)
{
    return fault->node >= 0 && g_array_index(history->record->nodes, struct node_row, fault->node).is_server;
}

static bool is_lost_disk(const struct fault_row *fault)
{
    return fault_is(fault->kind, FAULT_REPLACES_DISK) || (fault->kind == FAULT_OLD_DISK && fault->peer >= 0);
}

/* A loaded disk was old from the start, whenever that is noticed. */
static int64_t lost_ns(const struct fault_row *fault)
{
    return fault->kind == FAULT_OLD_DISK ? 0 : fault->time_ns;
}

int64_t lost_disks_first_ns(const struct history *history)
{
    int64_t first_ns = RECORD_NEVER;
    for (guint i = 0; i < history->record->faults->len; i++) {
        const struct fault_row *fault = record_fault_at(history->record, i);
        first_ns = is_lost_disk(fault) && is_of_server(history, fault) ? MIN(first_ns, lost_ns(fault)) : first_ns;
    }
    return first_ns;
}

/* ---- disks that were lost in the run ---- */

static const struct observation_row *election_of(const struct history *history, const struct establishment *leader)
{
    const struct observation_row *established = observation_at(history, leader->observation);
    for (int32_t i = leader->observation; i-- > 0;) {
        const struct observation_row *row = observation_at(history, i);
        if (row->node == established->node && row->observation.type == OBSERVE_ELECTED) {
            return row;
        }
    }
    return established;
}

bool lost_disks_precede(const struct history *history, const struct establishment *leader, uint64_t seq)
{
    uint64_t established = observation_at(history, leader->observation)->seq;
    EACH_FAULT (fault, history->record, ANY_KIND, ANY_NODE, before_seq(established)) {
        if (fault_is(fault->kind, FAULT_REPLACES_DISK) && is_of_server(history, fault)) {
            return election_of(history, leader)->seq > seq;
        }
    }
    return false;
}

void lost_disks_explain_writes(struct finding *finding, const struct history *history,
                               const struct establishment *leader, int32_t cited)
{
    uint64_t established = observation_at(history, leader->observation)->seq;
    guint count = 0, first = 0;
    for (guint i = 0; i < history->record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        if (history_is_acknowledged(history, row) && row->opcode != OP_CLOSE_SESSION && row->zxid > leader->log &&
            row->returned_seq < established) {
            first = count++ == 0 || row->zxid < operation_at(history, first)->zxid ? i : first;
        }
    }
    if (count > 1 || (count == 1 && (int32_t)first != cited)) {
        finding_detail(finding, "it lacks %u acknowledged %s", count,
                       count == 1 ? "change of a znode" : "changes of znodes, beginning with");
        finding_introduce(finding);
        finding_operation(finding, first);
    }
}

/* ---- disks that were loaded ---- */

static void report_loaded(struct history *history, guint index)
{
    struct report *report = &history->reports[GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES];
    const struct fault_row *fault = record_fault_at(history->record, index);
    const struct establishment *leader = &g_array_index(history->establishments, struct establishment, 0);
    report->checked++;
    if (!report_violation(report, "leader-lacks-loaded-data")) {
        return;
    }
    struct bytes detail = record_octets(history->record, fault->detail);
    finding_summary(report->finding, "The first leader lacks data that had been committed before the run.");
    finding_observation(report->finding, observation_at(history, leader->observation),
                        "is the established leader of epoch %" PRId64 ", its log ends at %s", leader->epoch,
                        finding_zxid(report->finding, leader->log));
    finding_allowed(report->finding, "every later leader has every acknowledged write");
    finding_seen(report->finding, "%.*s", (int)bytes_size(detail), (const char *)detail.data);
}

void pass_loaded_disks(struct history *history)
{
    for (guint i = 0; i < history->record->faults->len && history->establishments->len > 0; i++) {
        const struct fault_row *fault = record_fault_at(history->record, i);
        if (fault->kind == FAULT_OLD_DISK && fault->peer >= 0) {
            report_loaded(history, i);
        } else if (fault->kind == FAULT_OLD_DISK) {
            history->reports[GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES].unknown =
                "a loaded disk has changes that the first leader lacks, and no disk shows whether they were "
                "acknowledged; the fault old-disk in the history names them";
        }
    }
}

/* ---- the remark ---- */

/* A wrong leader does harm from its election on.  Returns RECORD_NEVER if no disk had been lost by then. */
static int64_t harm_from(const struct history *history, const struct finding *finding, int64_t first_ns)
{
    int64_t harm_ns = finding_harm_ns(finding), from_ns = harm_ns;
    for (guint i = 0; i < history->establishments->len; i++) {
        const struct establishment *leader = &g_array_index(history->establishments, struct establishment, i);
        if (observation_at(history, leader->observation)->time_ns == harm_ns) {
            from_ns = election_of(history, leader)->time_ns;
        }
    }
    return harm_ns < first_ns ? RECORD_NEVER : MAX(from_ns, first_ns);
}

/* A lost disk harms an ensemble through a leader that lacks a transaction or takes an epoch again. */
int64_t lost_disks_harm_from(const struct history *history)
{
    static const enum guarantee_id harmed[] = {GUARANTEE_DURABLE_ACKNOWLEDGED_WRITES,
                                               GUARANTEE_COMMITTED_NEVER_TRUNCATED, GUARANTEE_ONE_LEADER_PER_EPOCH};
    int64_t first_ns = lost_disks_first_ns(history), from_ns = RECORD_NEVER;
    for (size_t i = 0; i < ARRAY_LENGTH(harmed) && first_ns != RECORD_NEVER; i++) {
        const struct report *report = &history->reports[harmed[i]];
        guint earlier = report->earlier == NULL ? 0 : report->earlier->len;
        for (guint k = 0; report->violations > 0 && k <= earlier; k++) {
            int64_t ns = harm_from(history, k < earlier ? report->earlier->pdata[k] : report->finding, first_ns);
            from_ns = MIN(from_ns, ns);
        }
    }
    return from_ns;
}

static void explain_disk(struct finding *finding, const struct fault_row *fault, guint index)
{
    const char *name = finding_name(finding, fault->node);
    if (fault->kind == FAULT_OLD_DISK) {
        finding_detail(finding, "%s and its quorum were loaded with empty or old disks", name);
        return;
    }
    const char *words = fault->kind == FAULT_WIPE_DISK ? "got an empty disk" : "got its disk from a backup";
    finding_cite(finding, EVIDENCE_FAULT, index, words);
    finding_detail(finding, "%s at %s: %s", name, finding_instant(finding, fault->time_ns), words);
}

static void remark(const struct history *history, struct finding *finding, int64_t harmed_ns)
{
    int64_t harm_ns = finding_harm_ns(finding);
    bool is_harmed = harmed_ns != RECORD_NEVER && harmed_ns <= harm_ns, has_server = false;
    guint count = 0;
    for (guint i = 0; i < history->record->faults->len && count < DISKS_SHOWN; i++) {
        const struct fault_row *fault = record_fault_at(history->record, i);
        bool is_told = fault->kind == FAULT_OLD_DISK && has_server; /* there is a row for each newer disk */
        if (is_lost_disk(fault) && lost_ns(fault) <= harm_ns && !is_told &&
            (is_harmed || !is_of_server(history, fault))) {
            explain_disk(finding, fault, i);
            has_server |= is_of_server(history, fault);
            count++;
        }
    }
    if (count == 0) {
        return;
    }
    finding_seen(finding, "stored data was lost with a disk, which lies outside what %s",
                 has_server ? "ZooKeeper promises" : "a protocol that trusts its disks promises");
    if (finding->variant == NULL) {
        finding_variant(finding, VARIANT_LOST_DISK);
    }
}

void lost_disks_remark(struct history *history)
{
    int64_t harmed_ns = lost_disks_harm_from(history);
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        for (struct report *report = &history->reports[i]; report != NULL; report = report->next) {
            if (report->violations > 0) {
                remark(history, report->finding, harmed_ns);
            }
        }
    }
}
