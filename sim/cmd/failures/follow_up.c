#include "sim/cmd/failures/follow_up.h"

#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/runs/repeat.h"
#include "plots/page/story_file.h"
#include "plots/story/diagnosis_text.h"
#include "sim/base/host/interrupt.h"
#include "sim/base/host/terminal.h"

bool follow_up_shrink(struct follow_up *self, GError **error)
{
    bool ok = shrink_failure(&self->order, &self->shrunk, error);
    terminal_progress_end();
    return ok;
}

/* A shrunk scenario has the flaws and settings in it. */
static struct run_options options_of(const struct follow_up *self)
{
    return self->shrunk.text == NULL ? *self->order.options
                                     : (struct run_options){.strict = self->order.options->strict};
}

static bool run_at_level(struct follow_up *self, enum record_level level, GError **error)
{
    const char *text = self->shrunk.text, *path = text == NULL ? self->order.path : self->order.output;
    uint64_t seed = text == NULL ? self->order.seed : self->shrunk.seed;
    const struct run_options options = options_of(self);
    if (text != NULL) {
        self->scenario =
            scenario_parse(path != NULL ? path : "shrunk.scn", text, strlen(text), seed, run_vocabulary(), error);
    } else if (self->text != NULL) {
        self->scenario = run_parse_scenario(path, self->text, seed, &options, error);
    } else {
        self->scenario = run_load_scenario(path, seed, &options, error);
    }
    self->repeat = path == NULL || self->text != NULL ? NULL : repeat_of_run(path, seed, &options);
    self->record = record_new();
    const struct simulation_options simulation = run_simulation_options(&options, seed, level);
    struct check_outcome outcome = {0};
    /* The search that found the original has tested that it repeats. */
    const struct judging judging = {.repeats = text == NULL ? REPEATS_FOR_TREES : REPEATS_AS_NEEDED,
                                    .outcome = &outcome};
    bool ok = self->scenario != NULL && judged_run(self->scenario, &simulation, judging, self->record, error);
    outcome_clear(&outcome);
    return ok;
}

bool follow_up_run(struct follow_up *self, GError **error)
{
    return run_at_level(self, RECORD_MESSAGES, error);
}

static void diagnose(struct follow_up *self, const struct finding *harm, bool keeps_scenario, bool wants_picture)
{
    const struct run_options options = options_of(self);
    self->diagnosis = diagnosis_run(&(struct diagnosis_order){
        self->scenario, &options, harm, self->effort, self->text != NULL ? self->command : self->repeat,
        self->order.jobs, .keeps_scenario = keeps_scenario, .compares_releases = self->effort != EFFORT_NONE,
        .wants_picture = wants_picture});
}

void follow_up_test_causes(struct follow_up *self, const char *guarantee, bool keeps_scenario)
{
    const struct finding *finding = guarantee == NULL ? NULL : main_finding(self->record, guarantee);
    diagnose(self, finding != NULL ? finding : diagnosis_harm(self->record), keeps_scenario, true);
}

void follow_up_diagnose(struct follow_up *self, bool wants_picture, struct check_outcome *outcome)
{
    if ((self->effort == EFFORT_NONE && !wants_picture) || interrupt_came() != 0) {
        return;
    }
    if (self->record != NULL || run_at_level(self, RECORD_OPS, NULL)) {
        diagnose(self, diagnosis_harm(self->record), self->text != NULL, wants_picture);
    }
    terminal_progress_end();
    if (interrupt_came() != 0) { /* its counts may lack runs */
        g_clear_pointer(&self->diagnosis, diagnosis_free);
    } else if (outcome->gaps[GAP_WORKER_LOST].count == 0) {
        outcome_add_lost(outcome);
    }
}

bool follow_up_write(const struct follow_up *self, const char *path, GError **error)
{
    return story_write(path, &(struct story_order){self->record, self->repeat, .diagnosis = self->diagnosis}, error);
}

void follow_up_clear(struct follow_up *self)
{
    diagnosis_free(self->diagnosis);
    g_free(self->repeat);
    record_free(self->record);
    scenario_free(self->scenario);
    shrink_outcome_clear(&self->shrunk);
}
