#include "sim/cmd/debug/what_if.h"

#include "checker/drivers/expect/judged_run.h"
#include "checker/drivers/runs/repeat.h"
#include "plots/page/page_lesson.h"
#include "protocol/base/ensure.h"

#define SAVED_NAME "what-if.scn"
#define EARLIER_EVENTS_MAX 10000000U /* of the runs that are made only to keep the steps before each edit */

struct edited_run {
    struct scenario *scenario;
    struct record *record;
    struct node_states *states;
    struct page_lesson page;
};

static void edited_run_clear(struct edited_run *run)
{
    g_clear_pointer(&run->states, node_states_free);
    g_clear_pointer(&run->record, record_free);
    g_clear_pointer(&run->scenario, scenario_free);
}

typedef struct edited_run owned_run;
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(owned_run, edited_run_clear)

static bool make_run(const struct what_if *order, const struct edited *edited, struct edited_run *run, GError **error)
{
    const struct debugged_run *debugged = order->debugged;
    *run = (struct edited_run){debugged_run_parse(debugged, edited->text, error), record_new(),
                               .states = node_states_new()};
    if (run->scenario == NULL) {
        return false;
    }
    const struct exhibit *exhibit =
        order->exhibit != NULL ? order->exhibit : &(struct exhibit){.title = run->scenario->title};
    run->page = (struct page_lesson){run->record,        run->scenario,  run->states, exhibit->title,
                                     exhibit->guarantee, exhibit->price, edited,      .file = SAVED_NAME};
    struct simulation_options options = run_simulation_options(debugged->options, debugged->seed, RECORD_MESSAGES);
    options.progress = order->progress;
    node_states_watch(run->states, &options);
    return judged_run(run->scenario, &options, (struct judging){.repeats = REPEATS_NEVER}, run->record, error);
}

/* Which steps a lesson tells depends on how its run goes on.  So the steps before an edit are those that the user has
 * seen without it.  Returns the lesson before the last edit, from at most so many runs, or NULL. */
static struct lesson *earlier_lesson(const struct what_if *order, const struct edited *last, uint64_t most)
{
    g_autoptr(GPtrArray) all = g_ptr_array_new_with_free_func((GDestroyNotify)edited_free);
    for (const struct edited *at = last; at->earlier != NULL && all->len < most; at = all->pdata[all->len - 1]) {
        g_ptr_array_add(all, edits_apply(order->debugged->scenario, order->debugged->options, at->earlier, NULL));
        ensure(all->pdata[all->len - 1] != NULL);
    }
    struct what_if silent = *order;
    silent.progress = NULL;
    struct lesson *lesson = NULL;
    for (guint i = all->len; i-- > 0;) {
        g_autoptr(owned_lesson) earlier = g_steal_pointer(&lesson);
        g_auto(owned_run) run = {0};
        if (make_run(&silent, all->pdata[i], &run, NULL)) {
            run.page.earlier = earlier;
            lesson = page_lesson_tell(&run.page);
        }
    }
    return lesson;
}

struct lesson *what_if_tell(const struct debugged_run *debugged, char *text)
{
    g_auto(owned_run) run = {0};
    const struct edited unedited = {.text = text};
    return make_run(&(struct what_if){.debugged = debugged}, &unedited, &run, NULL) ? page_lesson_tell(&run.page)
                                                                                    : NULL;
}

bool what_if_page(const struct what_if *order, const struct edited *edited, GString *out, GError **error)
{
    const struct debugged_run *debugged = order->debugged;
    g_auto(owned_run) run = {0};
    if (!make_run(order, edited, &run, error) || !edits_check(edited, run.scenario, run.record, error) ||
        (g_str_equal(edited->request, WHAT_IF_NO_EDITS) && !debugged_run_is_repeated(debugged, run.record, error))) {
        return false;
    }
    g_autofree char *command = repeat_of_run(SAVED_NAME, debugged->seed, debugged->options);
    g_autoptr(owned_lesson) earlier =
        earlier_lesson(order, edited, EARLIER_EVENTS_MAX / MAX(run.record->run.events, 1));
    run.page.command = command;
    run.page.earlier = earlier;
    return page_add_lesson(out, &run.page, order->navigation, error);
}
