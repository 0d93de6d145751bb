#include "checker/history/held_up.h"

#include "sim/record/queries.h"

#define MS ((int64_t)NS_PER_MS)
#define TOLD_NS (200 * MS) /* for the end of a connection to get to the other side */

static guint count_until(const struct history *history, int64_t now_ns)
{
    guint low = 0, high = history->record->observations->len;
    while (low < high) {
        guint middle = low + (high - low) / 2;
        if (observation_at(history, middle)->time_ns <= now_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool concerns(const struct observation_row *row, int32_t node, int32_t server)
{
    int64_t peer = row->held_up.peer;
    bool is_at_server = server < 0 || row->node == server;
    return (row->node == node && (peer < 0 || server < 0 || peer == server)) ||
           (is_at_server && (peer < 0 || peer == node));
}

bool was_held_up(const struct history *history, int32_t node, int32_t server, int64_t now_ns, int64_t slack_ns)
{
    /* The timeout ends within the slack.  A leader looks only with its next tick, which comes within as much again. */
    int64_t from_ns = now_ns - 2 * slack_ns - TOLD_NS;
    for (guint i = slack_ns > 0 ? count_until(history, now_ns) : 0; i > 0; i--) {
        const struct observation_row *row = observation_at(history, i - 1);
        if (row->time_ns < from_ns - 2 * slack_ns) {
            break;
        }
        int64_t delay_ns = row->held_up.delay_ns;
        if (row->observation.type == OBSERVE_HELD_UP && delay_ns >= slack_ns / 2 && concerns(row, node, server) &&
            row->time_ns >= from_ns - MIN(delay_ns, 2 * slack_ns)) {
            return true;
        }
    }
    return false;
}

int64_t slack_of_servers(const struct history *history)
{
    const struct observation_row *row = first_observation(history->record, KINDS(OBSERVE_TIMEOUTS), ANY_NODE, ANY_TIME);
    /* a leader pings twice in a tick */
    return row == NULL ? 0 : (row->timeouts.sync_limit_ms - row->timeouts.tick_ms / 2) * MS;
}
