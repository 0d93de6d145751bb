#include "checker/explore/space/endless.h"

#include "protocol/base/hash.h"

#define LENGTH_MAX 2000U /* of a continuation that counts as ending; one that only counts up never repeats a world */
#define ENDLESS (LENGTH_MAX + 1U)

/* Without the monitors, which decide no event. */
static uint64_t fingerprint(const struct space *space, const uint32_t *vector)
{
    const uint32_t first = space_first_site(space);
    return hash_finish(
        hash_octets(hash_mix(HASH_START, vector[0]), vector + first, (space_width(space) - first) * sizeof *vector));
}

/* A timer comes last, because one that repeats would keep all else from happening.  Returns NULL if the path is over,
 * or if a repair is due: the replay would not make it, and the world after it is judged by itself. */
static const struct space_event *next_event(const struct space *space, const struct space_event *events, uint32_t count)
{
    const struct space_event *step = NULL, *timer = NULL;
    if (space_is_repair_due(space, events, count)) {
        return NULL;
    }
    for (const struct space_event *event = events; event < events + count; event++) {
        if (space_is_over(space, event, 1)) {
            continue;
        }
        const struct space_event **first = event->kind == MOVE_DEADLINE ? &timer : &step;
        *first = *first == NULL ? event : *first;
    }
    return step != NULL ? step : timer;
}

/* The fingerprints of the worlds on the way. */
struct way {
    uint32_t length;
    uint64_t passed[LENGTH_MAX];
};

/* Returns how far the world after the way is from an end, or MEMO_MISS. */
static uint64_t follow(struct space *space, struct memo *lengths, uint32_t *vector, const struct space_event *event,
                       struct way *way, struct space_sight *sight)
{
    struct space_event events[SPACE_EVENTS_MAX];
    for (;;) {
        const uint64_t hash = fingerprint(space, vector);
        const uint64_t known = memo_find(lengths, (uint32_t)hash, (uint32_t)(hash >> 33));
        if (known != MEMO_MISS) {
            return known;
        }
        if (way->length > 0 && way->passed[way->length / 2] == hash) {
            return ENDLESS;
        }
        event = way->length == 0 ? event : next_event(space, events, space_events(space, vector, events));
        if (event == NULL || way->length == LENGTH_MAX) {
            return event == NULL ? 0 : MEMO_MISS;
        }
        way->passed[way->length++] = hash;
        sight->steps = 0;
        space_apply(space, vector, event, sight);
        if (sight->overflow || sight->exhausted) { /* the search meets that limit too, and says so */
            return 0;
        }
    }
}

bool endless_from(struct space *space, struct memo *lengths, const uint32_t *vector, const struct space_event *events,
                  uint32_t count, struct space_sight *sight)
{
    uint32_t world[SPACE_WIDTH_MAX];
    struct way way;
    way.length = 0;
    struct space_sight on_the_way;
    const struct space_event *first = next_event(space, events, count);
    space_sight_clear(&on_the_way);
    memcpy(world, vector, space_width(space) * sizeof *world);
    space_ignore(space, true);
    const uint64_t rest = follow(space, lengths, world, first, &way, &on_the_way);
    space_ignore(space, false);
    sight->exhausted |= on_the_way.exhausted;
    for (uint32_t i = 0; i < way.length && rest != MEMO_MISS && !on_the_way.exhausted; i++) {
        memo_insert(lengths, (uint32_t)way.passed[i], (uint32_t)(way.passed[i] >> 33),
                    MIN(rest + way.length - i, ENDLESS));
    }
    return rest == MEMO_MISS || rest + way.length >= ENDLESS;
}
