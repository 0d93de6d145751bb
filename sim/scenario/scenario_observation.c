#include "sim/scenario/scenario_observation.h"

#include <string.h>

bool observation_matches(const struct observation_match *match, const struct observation *observation)
{
    return observation->type == match->type && (match->index < 0 || observation->value[match->index] == match->value);
}

static const char *observation_names(const void *self, size_t index)
{
    (void)self;
    return index < OBSERVATION_COUNT ? observation_name((enum observation_type)index) : NULL;
}

/* Of a protocol of one's own; `self` is its program. */
static const char *plugin_names(const void *self, size_t index)
{
    return program_observation_name(self, OBSERVE_PLUGIN_FIRST + (int32_t)index);
}

static void read_word(struct scenario_line *line, struct observation_match *match)
{
    struct observation_word word;
    for (size_t i = 0; observation_word(match->type, i, &word); i++) {
        if (line_accept(line, word.text)) {
            match->index = word.index;
            match->value = word.value;
            return;
        }
    }
}

void scenario_read_observation(struct scenario_line *line, struct observation_match *match)
{
    uint32_t word = line->next;
    const char *name = line_take(line, "an observation, such as 'established'");
    *match = (struct observation_match){.index = -1};
    const struct plugin_program *program = line->plugins->program;
    for (size_t i = 0; program != NULL && !line->failed && plugin_names(program, i) != NULL; i++) {
        if (strcmp(plugin_names(program, i), name) == 0) {
            match->type = (enum observation_type)(OBSERVE_PLUGIN_FIRST + i);
            return;
        }
    }
    for (size_t i = 0; i < OBSERVATION_COUNT && !line->failed; i++) {
        if (strcmp(observation_names(NULL, i), name) == 0) {
            match->type = (enum observation_type)i;
            read_word(line, match);
            return;
        }
    }
    line_fail_unknown(line, word, "observation", name, program == NULL ? observation_names : plugin_names, program);
}
