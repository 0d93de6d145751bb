#include "sim/live/proxy/hold.h"

struct hold {
    LIST_ENTRY(hold) in_list;
    struct relays *relays;
    struct choice choice;
    enum hold_ways ways;
    guint timer; /* 0: until healed */
};

static bool fits(const struct choice *choice, const struct relay *relay)
{
    return (choice->server == 0 || choice->server == relay->upstream->number) &&
           (choice->session == 0 || choice->session == relay_session(relay)) &&
           (choice->relay == NULL || choice->relay == relay);
}

unsigned hold_ways(const struct relay *relay)
{
    unsigned ways = 0;
    const struct hold *hold;
    LIST_FOREACH(hold, &relay->relays->holds, in_list)
    {
        ways |= fits(&hold->choice, relay) ? (unsigned)hold->ways : 0U;
    }
    return ways;
}

/* ---- beginning and end
 * -------------------------------------------------------------------------------------------------- */

static void tend_all(const struct relays *relays)
{
    struct relay *next;
    for (struct relay *relay = LIST_FIRST(&relays->all); relay != NULL; relay = next) {
        next = LIST_NEXT(relay, in_list);
        relay_tend(relay);
    }
}

static void free_hold(struct hold *hold)
{
    if (hold->timer != 0) {
        g_source_remove(hold->timer);
    }
    LIST_REMOVE(hold, in_list);
    g_free(hold);
}

static gboolean time_is_over(gpointer self)
{
    struct hold *hold = self;
    const struct relays *relays = hold->relays;
    hold->timer = 0; /* it ends with this call */
    free_hold(hold);
    tend_all(relays);
    return G_SOURCE_REMOVE;
}

void hold_begin(struct relays *relays, const struct choice *choice, enum hold_ways ways, int64_t lasts_ns)
{
    struct hold *hold = g_new0(struct hold, 1);
    hold->relays = relays;
    hold->choice = *choice;
    hold->ways = ways;
    if (lasts_ns > 0) {
        hold->timer = g_timeout_add((guint)MIN(lasts_ns / (int64_t)NS_PER_MS + 1, G_MAXINT), time_is_over, hold);
    }
    LIST_INSERT_HEAD(&relays->holds, hold, in_list);
    tend_all(relays);
}

void hold_forget(const struct relay *relay)
{
    struct hold *next;
    for (struct hold *hold = LIST_FIRST(&relay->relays->holds); hold != NULL; hold = next) {
        next = LIST_NEXT(hold, in_list);
        if (hold->choice.relay == relay) {
            free_hold(hold);
        }
    }
}

void hold_end_all(struct relays *relays)
{
    while (!LIST_EMPTY(&relays->holds)) {
        free_hold(LIST_FIRST(&relays->holds));
    }
    tend_all(relays);
}

static bool is_same(const struct choice *a, const struct choice *b)
{
    return a->server == b->server && a->session == b->session && a->relay == b->relay;
}

bool hold_heal(struct relays *relays, const struct choice *choice)
{
    bool found = false;
    struct hold *next;
    for (struct hold *hold = LIST_FIRST(&relays->holds); hold != NULL; hold = next) {
        next = LIST_NEXT(hold, in_list);
        if (is_same(&hold->choice, choice)) {
            free_hold(hold);
            found = true;
        }
    }
    tend_all(relays);
    return found;
}

bool hold_reset(const struct relays *relays, const struct choice *choice)
{
    bool found = false;
    struct relay *next;
    for (struct relay *relay = LIST_FIRST(&relays->all); relay != NULL; relay = next) {
        next = LIST_NEXT(relay, in_list);
        if (fits(choice, relay)) {
            relay_break(relay);
            found = true;
        }
    }
    return found;
}
