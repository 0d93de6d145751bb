#include "checker/history/purges.h"

#include "sim/record/queries.h"
#include "sim/record/restores.h"

/* No trial fails for a gap that is older than the purge.  So a TRUNC that has made one came during the purge. */
struct purge_gap purge_gap_of(const struct record *record, const struct observation_row *failure)
{
    struct purge_gap gap = {0};
    if (failure->bad_restore.source != RESTORE_PURGED || (failure->bad_restore.signs & SIGN_OF_FILES) == 0) {
        return gap;
    }
    const struct observation_row *truncation = NULL; /* until the server enters its leader's epoch */
    zxid_t only = 0;                                 /* the snapshot after the gap, while there is no other */
    EACH_OBSERVATION (row, record,
                      KINDS(OBSERVE_TRUNCATED, OBSERVE_EPOCH_CURRENT, OBSERVE_LOOKING, OBSERVE_SNAPSHOT_TAKEN,
                            OBSERVE_SNAPSHOT_EMPTIED),
                      failure->node, before_seq(failure->seq)) {
        if (row->type == OBSERVE_TRUNCATED || row->type == OBSERVE_EPOCH_CURRENT || row->type == OBSERVE_LOOKING) {
            truncation = row->type == OBSERVE_TRUNCATED ? row : NULL;
        } else if (row->type == OBSERVE_SNAPSHOT_TAKEN && truncation != NULL &&
                   row->snapshot_taken.zxid > MAX(truncation->truncated.zxid, failure->bad_restore.snapshot)) {
            gap = (struct purge_gap){truncation, NULL};
            only = row->snapshot_taken.zxid;
        } else if (row->type == OBSERVE_SNAPSHOT_TAKEN) {
            gap.emptied = NULL;
            only = row->snapshot_taken.zxid > only ? 0 : only;
        } else if (row->type == OBSERVE_SNAPSHOT_EMPTIED && only != 0 && row->snapshot_emptied.zxid == only) {
            gap.emptied = row;
        }
    }
    return gap;
}
