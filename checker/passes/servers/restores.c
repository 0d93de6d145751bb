/* durable-server-state, of Apache's server: what it could restart from gives its live state.
 * Its JVM has tried that. */
#include "checker/passes/servers/restores.h"

#include <inttypes.h>
#include <string.h>

#include "checker/history/explain.h"
#include "checker/history/purges.h"
#include "sim/record/program_facts.h"
#include "sim/record/queries.h"
#include "sim/record/restores.h"
#include "sim/world/fault.h"

/* The server has written the snapshot since it started, so a fault can have damaged only the logs. */
static bool is_injected(const struct record *record, const struct observation_row *row)
{
    bool is_damaged = false;
    EACH_FAULT (fault, record, ANY_KIND, row->node, before_seq(row->seq)) {
        is_damaged = fault_is(fault->kind, FAULT_DAMAGES_FILE) || (is_damaged && fault->kind != FAULT_WIPE_DISK);
    }
    return is_damaged && row->bad_restore.source != RESTORE_PURGED && (row->bad_restore.signs & SIGN_OF_FILES) != 0;
}

/* The snapshot that follows a TRUNC stands for the log that the TRUNC has deleted. */
static bool is_covered(const struct record *record, const struct observation_row *row)
{
    struct purge_gap gap = purge_gap_of(record, row);
    return gap.truncation != NULL && gap.emptied == NULL;
}

/* A purge has a row for each snapshot that it has spoilt.  A restart suffers only if the newest is among them. */
static bool spoils_newest(const struct record *record, const struct observation_row *failure)
{
    zxid_t newest = 0, spoilt = 0;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_SNAPSHOT_TAKEN, OBSERVE_BAD_RESTORE), failure->node, ANY_TIME) {
        if (row->type == OBSERVE_SNAPSHOT_TAKEN && row < failure) {
            newest = MAX(newest, row->snapshot_taken.zxid);
        } else if (row->type == OBSERVE_BAD_RESTORE && row->time_ns == failure->time_ns) {
            spoilt = MAX(spoilt, row->bad_restore.snapshot);
        }
    }
    return spoilt >= newest || purge_gap_of(record, failure).emptied != NULL;
}

/* Returns the last row after which the server would load that snapshot, or NULL. */
static const struct observation_row *moment_of(const struct record *record, int64_t index)
{
    const struct observation_row *failure = &g_array_index(record->observations, struct observation_row, index);
    while (failure->bad_restore.source == RESTORE_OLDER && index-- > 0) {
        const struct observation_row *row = &g_array_index(record->observations, struct observation_row, index);
        if (row->type == OBSERVE_SNAPSHOT_TAKEN && row->node == failure->node &&
            row->snapshot_taken.zxid == failure->bad_restore.snapshot) {
            return row;
        }
    }
    int64_t source = failure->bad_restore.source;
    return source == RESTORE_NEWEST || (source == RESTORE_PURGED && spoils_newest(record, failure)) ? failure : NULL;
}

char *restores_crash_line(const struct finding *finding)
{
    const struct record *record = finding->record;
    const struct observation_row *row =
        g_str_equal(finding->check, CHECK_BAD_RESTORE) ? moment_of(record, finding_evidence_at(finding, 0)->row) : NULL;
    if (row == NULL) {
        return NULL;
    }
    int64_t server = record_server_id(record, g_array_index(record->nodes, struct node_row, row->node).server);
    return g_strdup_printf("when %s by server %" PRId64 " since %" PRId64 "us crash server %" PRId64 " for 10ms",
                           observation_name(row->observation.type), server, row->time_ns / 1000, server);
}

static void explain(const struct history *history, struct finding *finding, guint index, const char *text)
{
    const struct observation_row *row = observation_at(history, index);
    int64_t source = row->bad_restore.source;
    const char *words = strstr(text, ": ");
    g_autofree char *kind = words == NULL ? g_strdup("state") : g_strndup(text, (gsize)(words - text));
    finding_variant(finding, kind);
    finding_summary(finding, source == RESTORE_SENT ? "A server sent a snapshot that does not give its own state."
                                                    : "A server's snapshot and logs do not give its own state.");
    struct purge_gap gap = purge_gap_of(history->record, row);
    finding_observation(finding, row, "%s snapshot %s",
                        source == RESTORE_SENT     ? "had sent"
                        : gap.emptied != NULL      ? "lacked a log that it needs for"
                        : source == RESTORE_PURGED ? "had purged a file that it needs for"
                                                   : "had written",
                        finding_zxid(finding, row->bad_restore.snapshot));
    if (gap.emptied != NULL) {
        finding_observation(finding, gap.truncation, "deleted that log for a TRUNC to %s",
                            finding_zxid(finding, gap.truncation->truncated.zxid));
        finding_observation(finding, gap.emptied, "emptied snapshot %s, which stood for that log",
                            finding_zxid(finding, gap.emptied->snapshot_emptied.zxid));
    }
    finding_allowed(finding, "with the logs up to %s, it gives the znodes and sessions that the server had then",
                    finding_zxid(finding, row->bad_restore.zxid));
    finding_seen(finding, "%s", finding_quote(finding, words == NULL ? "it does not" : words + 2));
    g_autofree char *crash = restores_crash_line(finding);
    if (crash != NULL) {
        finding_detail(finding, "to restart it from there, add: %s", crash);
    } else if (source == RESTORE_PURGED) {
        finding_detail(finding, "it restarts from there if it has no newer snapshot that it can read");
    }
}

void pass_restores(struct history *history)
{
    struct report *report = &history->reports[GUARANTEE_DURABLE_SERVER_STATE];
    g_autoptr(GHashTable) texts = NULL;
    EACH_OBSERVATION (row, history->record, KINDS(OBSERVE_BAD_RESTORE), ANY_NODE, ANY_TIME) {
        if (history->has_apache && !is_injected(history->record, row) && !is_covered(history->record, row) &&
            report_violation(report, CHECK_BAD_RESTORE)) {
            texts = texts != NULL ? texts : fact_texts_of(history->record);
            const char *text = g_hash_table_lookup(texts, &row->bad_restore.text);
            explain(history, report->finding, index_of_observation(history->record, row), text == NULL ? "" : text);
        }
    }
}
