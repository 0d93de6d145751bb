#include "sim/plugin/exec/state.h"

#include "sim/plugin/exec/descendants.h"
#include "sim/plugin/exec/journal.h"

static char unsaved[512];
static bool has_unsaved;
static unsigned losses;
static GSList *savers; /* struct exec_child */

bool exec_can_save(const struct plugin_program *program)
{
    return !program_is_external(program) || (exec_of(program)->abilities & CAN_SAVE) != 0;
}

const char *exec_take_unsaved(void)
{
    bool has_one = has_unsaved;
    has_unsaved = false;
    return has_one ? unsaved : NULL;
}

unsigned exec_take_losses(void)
{
    unsigned taken = losses;
    losses = 0;
    return taken;
}

double exec_saving_seconds(void)
{
    int64_t cpu_ms = 0;
    for (const GSList *each = savers; each != NULL; each = each->next) {
        const struct exec_child *child = each->data;
        cpu_ms += exec_child_runs(child) ? descendants_activity(child->keeper).cpu_ms : 0;
    }
    return (double)cpu_ms / 1000;
}

void exec_end_saving(void)
{
    for (const GSList *each = savers; each != NULL; each = each->next) {
        exec_child_stop(each->data, false);
    }
}

bool state_is_saved(const struct plugin *self)
{
    return self->config.is_explored && exec_can_save(self->config.program);
}

static const char *refuse(const struct plugin *self, const char *verb, const struct exec_answer *answer)
{
    g_autoptr(GString) said = g_string_new(NULL);
    const char *why = answer->problem != NULL ? answer->problem
                      : json_read_text(answer->last.values[KEY_FAIL], said)
                          ? g_strdelimit(said->str, "\n", ' ')
                          : answer_quote("the program answers", answer->last.text);
    g_snprintf(unsaved, sizeof unsaved, "the state of %s cannot be %s: %s",
               self->config.roster.seats[self->config.number].name, verb, why);
    has_unsaved = true;
    return unsaved;
}

static bool is_true(struct bytes value)
{
    return value.length > 0 && value.data[0] == 't';
}

const char *state_save(struct journal *journal, const struct plugin *self)
{
    static GString *line;
    struct exec_child *child = &exec_of(self->config.program)->child;
    line = line == NULL ? g_string_new(NULL) : line;
    savers = g_slist_find(savers, child) == NULL ? g_slist_prepend(savers, child) : savers;
    const char *name = self->config.roster.seats[self->config.number].name;
    g_string_printf(line, "{\"dest\":\"%s\",\"save\":true}\n", name);
    const struct exec_answer *answer = answer_get(exec_of(self->config.program), fields_of(line), NULL, NULL);
    struct bytes state = answer->last.values[KEY_STATE];
    if (answer->problem != NULL || state.data == NULL) {
        return refuse(self, "saved", answer);
    }
    losses |= is_true(answer->last.values[KEY_LOSES_ORDER]) ? STATE_LOSES_ORDER : 0U;
    losses |= is_true(answer->last.values[KEY_LOSES_IDENTITY]) ? STATE_LOSES_IDENTITY : 0U;
    g_string_printf(line, "{\"dest\":\"%s\",\"load\":{", name);
    exec_add_setup(line, self);
    g_string_append_len(g_string_append(line, ",\"state\":"), (const char *)state.data, state.length);
    journal_replace(journal, self, fields_of(g_string_append(line, "}}\n")));
    return NULL;
}

const char *state_load(const struct journal *journal, const struct plugin *self)
{
    struct bytes line = {(const uint8_t *)journal->lines, (int32_t)journal->length};
    const struct exec_answer *answer = answer_get(exec_of(self->config.program), line, NULL, NULL);
    return answer->problem == NULL && answer->last.kind == KEY_DONE ? NULL : refuse(self, "loaded", answer);
}
