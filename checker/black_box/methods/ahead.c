#include "checker/black_box/methods/ahead.h"

static bool tells(const struct part *part, uint32_t index)
{
    return part->model->model->all_tell || model_role(part->model, part_operation(part, index)) == ROLE_READ;
}

void ahead_make(struct ahead *ahead, const struct part *part, const struct walk *walk)
{
    struct budget *budget = part->history->budget;
    *ahead = (struct ahead){0};
    if (part->model->model->leads_to == NULL) {
        return;
    }
    ahead->next_observation = budget_array(budget, walk->step_count + 1, sizeof *ahead->next_observation);
    ahead->writes = budget_array(budget, part->count + 1, sizeof *ahead->writes);
    ahead->until = budget_array(budget, part->count + 1, sizeof *ahead->until);
    if (ahead->next_observation == NULL || ahead->writes == NULL || ahead->until == NULL) {
        ahead_free(ahead, part, walk);
        return;
    }
    for (uint32_t i = 0; i < part->count; i++) {
        bool is_write = model_role(part->model, part_operation(part, i)) == ROLE_WRITE;
        ahead->writes[i + 1] = ahead->writes[i] + is_write;
    }
    ahead->next_observation[walk->step_count] = walk->step_count;
    for (uint32_t step = walk->step_count; step-- > 0;) {
        uint32_t returning = walk->steps[step].returning;
        bool observes = tells(part, returning);
        ahead->next_observation[step] = observes ? step : ahead->next_observation[step + 1];
        ahead->until[returning] = observes ? ahead->writes[walk->steps[step].invoked] + 1 : 0;
    }
}

void ahead_free(struct ahead *ahead, const struct part *part, const struct walk *walk)
{
    struct budget *budget = part->history->budget;
    size_t steps = (size_t)walk->step_count + 1, operations = (size_t)part->count + 1;
    budget_free(budget, ahead->next_observation, steps, sizeof *ahead->next_observation);
    budget_free(budget, ahead->writes, operations, sizeof *ahead->writes);
    budget_free(budget, ahead->until, operations, sizeof *ahead->until);
    *ahead = (struct ahead){0};
}

bool ahead_is_in_vain(const struct ahead *ahead, const struct part *part, uint32_t invoked, value_t state,
                      uint32_t operation)
{
    return ahead->until[operation] == ahead->writes[invoked] + 1 &&
           !part->model->model->leads_to(&part->history->values, state, part_operation(part, operation));
}
