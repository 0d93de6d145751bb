#include "checker/history/large_data.h"

#include "checker/history/explain.h"
#include "protocol/server/data_work.h"
#include "sim/base/text/plural.h"
#include "sim/record/queries.h"

#define ATTEMPTS 2
#define WORK_NS_MAX (INT64_MAX / 1024) /* a stored history may hold any number */

static bool is_work(const struct observation_row *said)
{
    return said->any_work.work > DATA_WORK_NONE && said->any_work.work < DATA_WORK_COUNT;
}

static int64_t work_ns(const struct history *history, int64_t until_ns)
{
    int64_t longest_ns[DATA_WORK_COUNT] = {0}, sum_ns = 0;
    EACH_OBSERVATION (said, history->record, KINDS(OBSERVE_DATA_WORK), ANY_NODE, up_to_ns(until_ns)) {
        if (is_work(said)) {
            longest_ns[said->data_work.work] =
                CLAMP(said->data_work.needed_ns, longest_ns[said->data_work.work], WORK_NS_MAX);
        }
    }
    for (size_t i = 0; i < DATA_WORK_COUNT; i++) {
        sum_ns += longest_ns[i];
    }
    return sum_ns;
}

int64_t large_data_allowance_ns(const struct history *history)
{
    return ATTEMPTS * work_ns(history, RECORD_NEVER);
}

static char *text_until(const struct record *record, int64_t until_ns)
{
    static const char *const works[DATA_WORK_COUNT] = {
        [DATA_WORK_LOAD] = "to load and write its data after a TRUNC",
        [DATA_WORK_RECEIVE] = "to receive and write the snapshot of a new leader",
        [DATA_WORK_WRITE] = "to write the snapshot that it has received",
        [DATA_WORK_LEAD] = "to write a snapshot before it can lead",
    };
    const struct observation_row *last = NULL;
    guint count = 0;
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_INIT_LIMIT_MISSED), ANY_NODE, up_to_ns(until_ns)) {
        if (is_work(row)) {
            last = row;
            count++;
        }
    }
    if (last == NULL) {
        return NULL;
    }
    g_autofree char *name = record_copy(record, g_array_index(record->nodes, struct node_row, last->node).name);
    return g_strdup_printf("synchronisation failed %s: %s needs %.1f s %s, but initLimit allows %.1f s",
                           COUNTED(count, "time"), name, (double)last->init_limit_missed.needed_ns / 1e9,
                           works[last->init_limit_missed.work], (double)last->init_limit_missed.allowed_ns / 1e9);
}

char *large_data_text(const struct record *record)
{
    return text_until(record, RECORD_NEVER);
}

void large_data_remark(struct history *history)
{
    for (struct report *report = &history->reports[GUARANTEE_AVAILABLE_AFTER_HEAL]; report != NULL;
         report = report->next) {
        if (report->violations == 0) {
            continue;
        }
        int64_t harm_ns = finding_harm_ns(report->finding);
        g_autofree char *text = text_until(history->record, harm_ns);
        if (text != NULL) {
            finding_detail(report->finding, "%s", text);
            finding_seen(report->finding, "initLimit is too short for dataSize, so this may be no bug of ZooKeeper");
        } else if (work_ns(history, harm_ns) > 0) {
            finding_detail(report->finding, "loading, sending and writing the data (dataSize) takes %.1f s",
                           (double)work_ns(history, harm_ns) / 1e9);
        }
    }
}
