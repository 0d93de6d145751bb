/* What happens once: a task is executed, an item is taken from a queue, an increment is in the sum. */
#include <inttypes.h>
#include <string.h>

#include "checker/passes/applications/recipes_internal.h"
#include "protocol/recipes/applications.h"
#include "protocol/wire/op.h"
#include "sim/record/queries.h"
#include "sim/record/recipe_kind.h"

#define FORGOTTEN_NS (INT64_C(60) * (int64_t)NS_PER_SECOND)
#define EMPTY_AFTER_NS (INT64_C(5) * (int64_t)NS_PER_SECOND)

/* ---- tasks ---- */

void once_execute_task(struct scan *scan, const struct observation_row *row, int64_t index)
{
    struct thing *thing = recipes_thing(scan, row);
    struct report *report = report_of(scan, GUARANTEE_AT_MOST_ONCE_TASK);
    report->checked++;
    if (thing->first_row == NO_INDEX) {
        thing->first_row = index;
    } else if (report_violation(report, "task-executed-twice")) {
        finding_summary(report->finding, "Task %" PRId64 " was executed twice.", thing->number);
        recipes_tell(scan, report->finding, thing->first_row, "executed it");
        recipes_tell(scan, report->finding, index, "executed it again");
        finding_allowed(report->finding, "a task is executed once");
    }
}

/* Workers may be slower than the client that submits.  A task waits its turn until the last one before it is executed. */
static int64_t turn_of(const struct scan *scan, const struct thing *thing, int64_t until)
{
    int64_t turn = 0;
    for (guint i = 0; i < scan->things->len; i++) {
        const struct thing *other = scan->things->pdata[i];
        bool is_before =
            other->group == thing->group && other->second_row != NO_INDEX && other->second_row < thing->second_row;
        if (is_before && other->first_row != NO_INDEX && row_at(scan, other->first_row)->time_ns <= until) {
            turn = MAX(turn, row_at(scan, other->first_row)->time_ns);
        }
    }
    return turn;
}

/* Executed while everything was up and connected, or not long after that began. */
static void check_forgotten_task(struct scan *scan, const struct thing *thing)
{
    const struct run_info *run = &scan->history->record->run;
    struct report *report = report_of(scan, GUARANTEE_NO_FORGOTTEN_TASK);
    if (thing->was_there || thing->second_row == NO_INDEX || scan->quiet_from_ns == RECORD_NEVER ||
        row_at(scan, thing->second_row)->observation.type != OBSERVE_TASK_SUBMITTED ||
        recipes_group(scan, thing->group)->has_no_workers) {
        return;
    }
    int64_t bound = run->available_within_ns > 0 ? run->available_within_ns : FORGOTTEN_NS;
    int64_t from = MAX(row_at(scan, thing->second_row)->time_ns, scan->quiet_from_ns);
    int64_t until = thing->first_row == NO_INDEX ? run->simulated_ns : row_at(scan, thing->first_row)->time_ns;
    report->checked++;
    if (until - from > bound && until - turn_of(scan, thing, until) > bound &&
        report_violation(report, "task-not-executed")) {
        finding_summary(report->finding, "Task %" PRId64 " was submitted but not executed.", thing->number);
        recipes_tell(scan, report->finding, thing->second_row, "submitted it");
        finding_seen(report->finding, "it had not been executed by %s", finding_bound(report->finding, until));
        finding_allowed(report->finding, "a task is soon executed while everything is up and connected");
    }
}

/* ---- items of queues ---- */

void once_take_item(struct scan *scan, const struct observation_row *row, int64_t index)
{
    struct thing *thing = recipes_thing(scan, row);
    struct report *report = report_of(scan, GUARANTEE_QUEUE_EXACTLY_ONCE);
    if (thing->was_there) {
        return;
    }
    report->checked++;
    if (thing->second_row == NO_INDEX) {
        thing->second_row = index;
    } else if (report_violation(report, "item-taken-twice")) {
        finding_summary(report->finding, "Item %" PRId64 " was taken twice.", thing->number);
        recipes_tell(scan, report->finding, thing->second_row, "took it");
        recipes_tell(scan, report->finding, index, "took it again");
        finding_allowed(report->finding, "one consumer takes an item, once");
    }
}

/* A consumer asked to mark it as its own, and its process ended before it knew the answer.  The item may have gone with it, as one does
 * with a consumer of Apache's recipe that dies after its delete (DistributedQueue.take). */
static bool may_have_died_with_it(const struct history *history, const struct thing *thing)
{
    const struct record *record = history->record;
    char mark[32];
    size_t length = (size_t)g_snprintf(mark, sizeof mark, "/done/%" PRId64, thing->number);
    for (guint i = 0; i < record->operations->len; i++) {
        const struct operation_row *row = operation_at(history, i);
        struct bytes path = record_octets(record, row->path);
        if (row->parent == 0 || row->opcode != OP_CREATE || bytes_size(path) < length ||
            memcmp(path.data + bytes_size(path) - length, mark, length) != 0) {
            continue;
        }
        const struct operation_row *take = operation_at(history, (guint)row->parent - 1);
        if (!operation_is_answered(take) && process_ended_since(history, take->client, take->invoked_seq)) {
            return true;
        }
    }
    return false;
}

/* An item that is in the queue for long when a consumer finds the queue empty, and that nobody ever had. */
static void check_lost_item(struct scan *scan, const struct thing *thing)
{
    struct report *report = report_of(scan, GUARANTEE_QUEUE_EXACTLY_ONCE);
    if (thing->was_there || thing->first_row == NO_INDEX ||
        row_at(scan, thing->first_row)->observation.type != OBSERVE_ITEM_PUT || thing->second_row != NO_INDEX) {
        return;
    }
    int64_t put_ns = row_at(scan, thing->first_row)->time_ns;
    int64_t empty_ns = recipes_group(scan, thing->group)->empty_ns;
    report->checked++;
    if (empty_ns - put_ns > EMPTY_AFTER_NS && !may_have_died_with_it(scan->history, thing) &&
        report_violation(report, "item-lost")) {
        finding_summary(report->finding,
                        "Item %" PRId64 " was put into the queue and never taken, but the queue is empty.",
                        thing->number);
        recipes_tell(scan, report->finding, thing->first_row, "put it");
        finding_seen(report->finding, "a client found the queue empty at %s",
                     finding_instant(report->finding, empty_ns));
        finding_allowed(report->finding, "one consumer takes each item");
    }
}

/* ---- counters ---- */

static void report_excess(struct scan *scan, int64_t index, int64_t value, int64_t begun)
{
    struct report *report = report_of(scan, GUARANTEE_COUNTER_EXACTLY_ONCE);
    if (report_violation(report, "counter-too-high")) {
        finding_summary(report->finding, "A counter was higher than the number of increments.");
        recipes_tell(scan, report->finding, index, "read the counter");
        finding_allowed(report->finding, "at most %" PRId64 ", the number of increments begun so far", begun);
        finding_seen(report->finding, "%" PRId64, value);
    }
}

/* An increment that succeeded makes a value that no other makes: otherwise one of the two is not in the sum. */
void once_increment(struct scan *scan, const struct observation_row *row, int64_t index)
{
    struct report *report = report_of(scan, GUARANTEE_COUNTER_EXACTLY_ONCE);
    int64_t value = row->incremented.count;
    int64_t begun = recipes_group(scan, row->incremented.group)->begun;
    struct thing *thing = recipes_thing(scan, row);
    report->checked++;
    if (thing->first_row != NO_INDEX) {
        if (report_violation(report, "lost-increment")) {
            finding_summary(report->finding,
                            "Two increments both set the counter to %" PRId64 ", so one of them was lost.", value);
            recipes_tell(scan, report->finding, thing->first_row, "set it");
            recipes_tell(scan, report->finding, index, "set it to the same value");
            finding_allowed(report->finding, "each increment adds one");
        }
    } else if (value > begun) {
        report_excess(scan, index, value, begun);
    }
    thing->first_row = index;
}

void once_read_counter(struct scan *scan, const struct observation_row *row, int64_t index)
{
    int64_t begun = recipes_group(scan, row->counter_read.group)->begun;
    report_of(scan, GUARANTEE_COUNTER_EXACTLY_ONCE)->checked++;
    if (row->counter_read.count > begun) {
        report_excess(scan, index, row->counter_read.count, begun);
    }
}

/* ---- the end ---- */

/* Marks the groups that have so few clients that all of them are masters, or submit. */
static void find_groups_without_workers(struct scan *scan)
{
    EACH_OBSERVATION (row, scan->history->record, KINDS(OBSERVE_RECIPE), ANY_NODE, ANY_TIME) {
        if (row->recipe.kind == RECIPE_KIND_MASTER_WORKER && row->recipe.clients < MASTER_WORKER_CLIENTS_LEAST) {
            recipes_group(scan, row->recipe.group)->has_no_workers = true;
        }
    }
}

void once_run_ended(struct scan *scan)
{
    if (scan->things->len > 0) {
        find_groups_without_workers(scan);
    }
    for (guint i = 0; i < scan->things->len; i++) {
        check_lost_item(scan, scan->things->pdata[i]);
        check_forgotten_task(scan, scan->things->pdata[i]);
    }
}
