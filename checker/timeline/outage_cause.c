#include "checker/timeline/outage_cause.h"

#include <string.h>

#include "checker/timeline/obstacle.h"

/* After an obstacle has gone, clients still wait between their attempts, and TCP as long again as it was blocked. */
#define RECOVERY_NS_MIN (10 * (int64_t)NS_PER_SECOND)
#define FLIGHT_NS (500 * (int64_t)NS_PER_MS)
#define SHARE_TOLD 5 /* a cause is told if it accounts for a fifth of the outage */

struct part {
    struct obstacle obstacle;
    int64_t length_ns;
};

struct tally_of_causes {
    GArray *parts; /* struct part, in the order in which they began */
    const struct outage *outage;
    int64_t first_ns;    /* when the first obstacle came */
    int64_t recovery_ns; /* the time that recovery from their obstacles may take */
};

static struct part *part_at(const struct tally_of_causes *tally, guint index)
{
    return &g_array_index(tally->parts, struct part, index);
}

/* Takes the obstacle over.  Returns the index of its part. */
static guint add_part(struct tally_of_causes *tally, struct obstacle *obstacle, int64_t length_ns)
{
    for (guint i = 0; i < tally->parts->len; i++) {
        if (strcmp(part_at(tally, i)->obstacle.text->str, obstacle->text->str) == 0) {
            part_at(tally, i)->length_ns += length_ns;
            obstacle_clear(obstacle);
            return i;
        }
    }
    struct part part = {*obstacle, length_ns};
    g_array_append_val(tally->parts, part);
    return tally->parts->len - 1;
}

static void add_stretch(struct tally_of_causes *tally, const struct timeline *timeline, int64_t from_ns,
                        int64_t until_ns)
{
    struct obstacle obstacle = obstacle_at(timeline, tally->outage, from_ns);
    guint index = add_part(tally, &obstacle, until_ns - from_ns);
    const struct part *part = part_at(tally, index);
    if (part->obstacle.name != NULL) {
        tally->first_ns = MIN(tally->first_ns, from_ns);
        tally->recovery_ns = MAX(tally->recovery_ns, MAX(RECOVERY_NS_MIN, part->length_ns));
    }
}

static bool is_unexplained(const struct part *part)
{
    return part->obstacle.name == NULL;
}

/* A client may have had a request under way when the first obstacle came. */
static bool begins_with_obstacle(const struct tally_of_causes *tally)
{
    return tally->first_ns - tally->outage->from_ns <= FLIGHT_NS;
}

/* Time without an obstacle needs no explanation of its own if it is short enough to be the recovery from one. */
static bool is_recovery(const struct tally_of_causes *tally, const struct part *part)
{
    return is_unexplained(part) && begins_with_obstacle(tally) && part->length_ns <= tally->recovery_ns;
}

static const struct part *main_part(const struct tally_of_causes *tally)
{
    /* Only one part is without an obstacle, and it is no recovery if it is the only one. */
    const struct part *longest = part_at(tally, is_recovery(tally, part_at(tally, 0)) ? 1 : 0);
    for (guint i = 1; i < tally->parts->len; i++) {
        const struct part *part = part_at(tally, i);
        longest = part->length_ns > longest->length_ns && !is_recovery(tally, part) ? part : longest;
    }
    return longest;
}

static void tell(GString *text, const char *words, const struct part *part, bool is_nearly_all)
{
    g_string_append_printf(text, "%s%s", text->len > 0 ? "; " : "", words);
    if (!is_nearly_all) {
        g_string_append_printf(text, " (%.3f s)", (double)part->length_ns / 1e9);
    }
}

static char *explain(const struct tally_of_causes *tally, int64_t length_ns)
{
    const struct part *longest = main_part(tally), *recovery = NULL;
    int64_t share_ns = length_ns / SHARE_TOLD, others_ns = 0;
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < tally->parts->len; i++) {
        const struct part *part = part_at(tally, i);
        bool is_nearly_all = part->length_ns > length_ns - share_ns;
        if (part != longest && part->length_ns < share_ns) {
            others_ns += is_unexplained(part) ? 0 : part->length_ns;
            continue;
        }
        if (is_recovery(tally, part)) {
            recovery = part;
        } else if (is_unexplained(part)) {
            tell(text, is_nearly_all ? "no fault explains it" : "no fault explains a part of it", part, is_nearly_all);
        } else {
            tell(text, part->obstacle.text->str, part, is_nearly_all);
        }
    }
    if (others_ns >= share_ns) {
        g_string_append_printf(text, "; shorter faults and elections (%.3f s)", (double)others_ns / 1e9);
    }
    if (recovery != NULL) {
        tell(text, "recovery from that", recovery, false);
    }
    return g_string_free(text, FALSE);
}

struct outage_causes *outage_causes_new(const struct record *record, const struct outage *outage)
{
    struct tally_of_causes tally = {
        .parts = g_array_new(FALSE, FALSE, sizeof(struct part)), .outage = outage, .first_ns = RECORD_NEVER};
    struct timeline *timeline = timeline_new(record, TIMELINE_LINKS);
    for (int64_t from_ns = outage->from_ns; from_ns < outage->until_ns;) {
        int64_t change_ns = timeline_advance(timeline, from_ns);
        add_stretch(&tally, timeline, from_ns, MIN(change_ns, outage->until_ns));
        from_ns = change_ns;
    }
    timeline_free(timeline);
    const struct obstacle *obstacle = &main_part(&tally)->obstacle;
    struct outage_causes *causes = g_new(struct outage_causes, 1);
    *causes =
        (struct outage_causes){obstacle->name == NULL ? "unexplained" : obstacle->name, g_array_ref(obstacle->nodes),
                               obstacle->name != NULL, explain(&tally, outage->until_ns - outage->from_ns)};
    for (guint i = 0; i < tally.parts->len; i++) {
        obstacle_clear(&part_at(&tally, i)->obstacle);
    }
    g_array_free(tally.parts, TRUE);
    return causes;
}

void outage_causes_free(struct outage_causes *causes)
{
    g_array_unref(causes->nodes);
    g_free(causes->explanation);
    g_free(causes);
}
