#include "checker/history/patience.h"

#include "protocol/inventory.h"

#define MS ((int64_t)NS_PER_MS)
#define HEALED_NS (5000 * MS)
#define NOTICED_NS (2000 * MS)

struct pace pace_of(const struct history *history)
{
    guint count = history->record->observations->len;
    while (count > 0 && observation_is_inventory(&observation_at(history, count - 1)->observation)) {
        const struct observation *said = &observation_at(history, --count)->observation;
        if (said->type == OBSERVE_PACE) { /* all say the same */
            int64_t behind_until_ns = said->value[1] == 0 ? 0 : said->value[1] + NOTICED_NS;
            return (struct pace){said->value[0] * MS, behind_until_ns};
        }
    }
    return (struct pace){0};
}

static uint32_t count_servers(const struct record *record)
{
    uint32_t count = 0;
    for (guint i = 0; i < record->nodes->len; i++) {
        count += g_array_index(record->nodes, struct node_row, i).is_server;
    }
    return count;
}

int64_t patience_of(const struct history *history)
{
    for (guint i = history->record->observations->len; i > 0; i--) {
        const struct observation *said = &observation_at(history, i - 1)->observation;
        if (said->type == OBSERVE_PATIENCE) { /* all have the same settings */
            int64_t notify_min = said->value[0], notify_max = said->value[1], finalize_wait = said->value[2];
            int64_t slow_message = said->value[5];
            return (2 * finalize_wait + count_servers(history->record) * notify_min + 500 + 3 * notify_max +
                    20 * slow_message + 1000) *
                   MS;
        }
    }
    return RECORD_NEVER;
}

int64_t patience_limit_ns(int64_t patience_ns, const struct history *history, int64_t from_ns)
{
    bool is_healed = from_ns >= history->record->run.quiet_from_ns + HEALED_NS;
    int64_t bound_ns = progress_bound_ns(history);
    return is_healed && patience_ns != RECORD_NEVER ? MIN(patience_ns, bound_ns) : bound_ns;
}
