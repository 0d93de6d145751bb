#include "checker/campaign/guard/aim.h"

#define LONE_RUNS_TO_KNOW 12U /* A line that so many runs with one server have missed needs an ensemble. */
#define LINES_NEARBY 8U
#define RARITY_SCALE 1000000U

void aiming_init(struct aiming *aiming, GArray *lines, uint64_t seed)
{
    /* Jars without a changed line still have the index 0. */
    *aiming = (struct aiming){.lines = lines, .reaches = g_new0(struct line_reach, lines->len + 1)};
    random_seed(&aiming->random, seed);
}

void aiming_clear(struct aiming *aiming)
{
    g_clear_pointer(&aiming->lines, g_array_unref);
    g_clear_pointer(&aiming->reaches, g_free);
}

/* Rare lines are preferred.  Some lines can never run, so those that have not run yet get only a share of the draws. */
static guint draw_line(struct aiming *aiming)
{
    bool wants_missed = random_chance(&aiming->random, 1, 5);
    uint64_t sum = 0;
    guint drawn = 0;
    for (guint i = 0; i < aiming->lines->len; i++) {
        unsigned runs = aiming->reaches[i].short_runs;
        uint64_t weight = 1 + ((runs == 0) == wants_missed ? RARITY_SCALE / (runs + 10) : 0);
        weight *= changed_line_at(aiming->lines, i)->only_follows ? 1 : 2;
        sum += weight;
        drawn = random_chance(&aiming->random, weight, sum) ? i : drawn;
    }
    return drawn;
}

static void draw_option(struct aiming *aiming, struct aim *aim, enum aim_choice choice)
{
    const struct changed_line *line = aiming->lines->len == 0 ? NULL : changed_line_at(aiming->lines, aim->line);
    /* A hold in one jar alone would blame it for the races of both. */
    bool is_possible = choice != AIM_HOLD || (line != NULL && *line->base_method != '\0');
    aim->options[choice] = is_possible ? aim_draw_option(choice, line == NULL ? "" : line->words, &aiming->random) : 0;
}

static void draw_some(struct aiming *aiming, struct aim *aim, uint64_t count, enum aim_choice end)
{
    while (count-- > 0) {
        draw_option(aiming, aim, (enum aim_choice)random_below(&aiming->random, end));
    }
}

struct aim aiming_draw(struct aiming *aiming, bool is_twin)
{
    struct random *random = &aiming->random;
    guint line = draw_line(aiming);
    const struct line_reach *reach = &aiming->reaches[line];
    bool needs_ensemble = reach->lone_runs == 0 && aiming->lone_runs >= LONE_RUNS_TO_KNOW;
    struct aim aim = {.has_one_server = random_chance(random, needs_ensemble ? 1 : 6, 10)};
    /* The more often a line is missed, the more it pays to begin with a run that has reached it. */
    bool follows_example = reach->short_runs > 0 && random_chance(random, 3, 4) &&
                           random_below(random, aiming->short_runs) >= reach->short_runs;
    if (follows_example) {
        aim = reach->examples[random_below(random, MIN(reach->short_runs, AIM_EXAMPLES))];
    }
    aim.line = line;
    aim.holds_method = random_chance(random, 1, 2);
    draw_some(aiming, &aim, follows_example ? random_between(random, 2, 14) : 0, AIM_PREEMPTION);
    for (enum aim_choice choice = follows_example ? AIM_PREEMPTION : 0; choice < AIM_CHOICE_COUNT; choice++) {
        draw_option(aiming, &aim, choice);
    }
    if (is_twin) {
        aim.options[AIM_PREEMPTION] = aim.options[AIM_HOLD] = aim.options[AIM_HOLD_BACK] = 0;
    }
    return aim;
}

void aiming_vary(struct aiming *aiming, struct aim *aim)
{
    draw_some(aiming, aim, 4, aim_is_twin(aim) ? AIM_PREEMPTION : AIM_CHOICE_COUNT);
}

void aiming_move_hold(struct aiming *aiming, struct aim *aim)
{
    const char *method = changed_line_at(aiming->lines, aim->line)->method;
    guint end = MIN(aim->line + LINES_NEARBY, aiming->lines->len), count = 0;
    for (guint i = aim->line - MIN(aim->line, LINES_NEARBY); i < end; i++) {
        const struct changed_line *line = changed_line_at(aiming->lines, i);
        bool suits = line->method == method && *line->base_method != '\0';
        aim->line = suits && random_chance(&aiming->random, 1, ++count) ? i : aim->line;
    }
    aim->holds_method = random_chance(&aiming->random, 1, 3);
}

void aiming_count(struct aiming *aiming, const struct aim *aim, const GArray *uses)
{
    aiming->short_runs += aim != NULL;
    aiming->lone_runs += aim != NULL && aim->has_one_server;
    for (guint i = 0; i < uses->len; i++) {
        const struct line_use *use = &g_array_index(uses, struct line_use, i);
        struct line_reach *reach = &aiming->reaches[use->line];
        reach->runs++;
        reach->holds += use->was_held;
        if (aim == NULL) {
            continue;
        }
        unsigned before = reach->short_runs++;
        uint64_t slot = before < AIM_EXAMPLES ? before : random_below(&aiming->random, reach->short_runs);
        reach->lone_runs += aim->has_one_server;
        if (slot < AIM_EXAMPLES) {
            reach->examples[slot] = *aim;
        }
    }
}
