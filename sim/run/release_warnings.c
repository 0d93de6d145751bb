#include "sim/run/release_warnings.h"

#include "sim/record/queries.h"
#include "sim/record/record_release.h"
#include "sim/world/exit_words.h"

static bool had_started(const struct record *record, const struct fault_row *fault)
{
    return first_observation(record, KINDS(OBSERVE_RECOVERED), fault->node, before_seq(fault->seq)) != NULL;
}

/* While the others have a quorum, no guarantee misses such a server. */
static void warn_of_refusals(struct record *record, bool may_refuse, bool is_loaded)
{
    EACH_FAULT (fault, record, KINDS(FAULT_EXIT), ANY_NODE, ANY_TIME) {
        bool is_of_log = fault->value == EXIT_EPOCH_MISMATCH || fault->value == EXIT_CORRUPT_LOG;
        bool is_of_disk = is_of_log || fault->value == EXIT_NO_SNAPSHOT || fault->value == EXIT_CORRUPT_SNAPSHOT;
        if ((may_refuse && is_of_log) || (is_loaded && is_of_disk && !had_started(record, fault))) {
            g_autofree char *name =
                record_copy(record, g_array_index(record->nodes, struct node_row, fault->node).name);
            g_autofree char *why = record_copy(record, exit_words(record, fault));
            record_warn(record, WARNING_REPORT, "%s refused to start from its disk (%s)", name, why);
        }
    }
}

static bool expects_lasting_outage(const struct scenario *scenario)
{
    for (guint i = 0; i < scenario->expectations->len; i++) {
        const struct expectation *expectation = &g_array_index(scenario->expectations, struct expectation, i);
        if (expectation->kind == EXPECT_VIOLATED && g_strcmp0(expectation->name, "available-after-heal") == 0) {
            return true;
        }
    }
    return false;
}

void release_warnings_record(const struct scenario *scenario, const struct ensemble *ensemble, bool is_loaded,
                             struct record *record)
{
    bool may_refuse = record_has_flaw(record, FLAW_ZK_2354) || record_has_flaw(record, FLAW_ZK_2332);
    warn_of_refusals(record, may_refuse && !expects_lasting_outage(scenario), is_loaded);
    const int64_t *most = ensemble->most.value;
    if (most[SETTING_RELEASE] != 0 && most[SETTING_READ_ONLY_MODE] == 1 && most[SETTING_CAN_BE_READ_ONLY] == 1 &&
        most[SETTING_LOCAL_SESSIONS] != 1) {
        record_warn(record, WARNING_REPORT, "a release opens no read-only session without localSessionsEnabled");
    }
}
