/* A protocol's own names come before zksim's in a scenario.  A submission must not use that to turn the faults and
 * settings of a test aside, for example with a state `majority` that no node ever enters. */
#include <string.h>

#include "checker/drivers/labs/lab.h"
#include "protocol/observation.h"
#include "sim/plugin/exec/exec.h"

/* Whether the word stands in the text, without letters, digits or hyphens next to it. */
static bool has_word(const char *text, const char *word)
{
    size_t length = strlen(word);
    for (const char *at = text; length > 0 && (at = strstr(at, word)) != NULL; at++) {
        bool begins = at == text || !(g_ascii_isalnum(at[-1]) || at[-1] == '-');
        if (begins && !g_ascii_isalnum(at[length]) && at[length] != '-') {
            return true;
        }
    }
    return false;
}

/* A file in Python has no table to read, so it is loaded. */
static char *load_names(const char *path)
{
    const struct plugin_program *program = exec_or_load(path, NULL);
    if (program == NULL) {
        return g_strdup("");
    }
    const struct program_names *lists[] = {&program->roles, &program->states, &program->observations,
                                           &program->settings, &program->mistakes};
    GString *names = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++) {
        for (uint32_t k = 0; k < lists[i]->count; k++) {
            g_string_append_printf(names, "%s ", lists[i]->items[k]);
        }
    }
    return g_string_free(names, FALSE);
}

/* The lists of names in the table of the file that students get, in a new string; NULL if it has no table. */
static char *given_names(const struct lab *lab)
{
    g_autofree char *path = lab_start_file(lab, lab->file);
    if (lab_language_of(lab) == LAB_PYTHON && !lab->is_mistaken) {
        return load_names(path);
    }
    g_autofree char *text = lab->is_mistaken ? lab_mistaken_file(lab, 1, NULL) : NULL;
    if (text == NULL && !g_file_get_contents(path, &text, NULL, NULL)) {
        return NULL;
    }
    const char *table = strstr(text, "ZKSIM_PROTOCOL");
    if (table == NULL) {
        return NULL;
    }
    g_auto(GStrv) pieces = g_strsplit_set(table, "\"", -1);
    GString *names = g_string_new(NULL);
    for (guint i = 1, count = g_strv_length(pieces); i < count; i += 2) {
        g_string_append_printf(names, "%s ", pieces[i]);
    }
    return g_string_free(names, FALSE);
}

static bool is_added(const struct lab *lab, const char *name)
{
    g_autofree char *given = given_names(lab);
    return given != NULL && !has_word(given, name);
}

/* The lines of the scenario that name targets, settings or flaws, in a new string. */
static char *used_words(const struct scenario *scenario)
{
    GString *words = g_string_new(NULL);
    for (struct scenario_line line = {0}; statements_next(scenario->statements, STATEMENT_ANY, &line);) {
        if (statement_has(line.kind, LINE_OWN_NAMES)) {
            g_string_append_printf(words, "%s\n", line.raw);
        }
    }
    return g_string_free(words, FALSE);
}

/* Many correct protocols have a leader and followers of their own, so those names stay free. */
static bool is_target(const char *word)
{
    const char *name, *help;
    bool is_known = false;
    for (size_t i = 0; !is_known && scenario_target(i, &name, &help); i++) {
        is_known = has_word(name, word);
    }
    return is_known && !g_str_has_prefix(word, "leader") && !g_str_has_prefix(word, "follower");
}

/* Whether the word is a name of the list other than `own`, or the plural of one. */
static bool names_other(const struct program_names *names, const char *own, const char *word)
{
    for (uint32_t i = 0; i < names->count; i++) {
        g_autofree char *plural = g_strconcat(names->items[i], "s", NULL);
        if (names->items[i] != own && (strcmp(word, names->items[i]) == 0 || strcmp(word, plural) == 0)) {
            return true;
        }
    }
    return false;
}

static bool hides_target(const struct plugin_program *program, const char *name, bool is_role, const char *used)
{
    g_autofree char *plural = g_strconcat(name, "s", NULL);
    const char *words[] = {name, plural};
    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        bool is_taken = is_target(words[i]) || (is_role && names_other(&program->roles, name, words[i])) ||
                        names_other(&program->states, name, words[i]);
        if (is_taken && has_word(used, words[i])) {
            return true;
        }
    }
    return false;
}

static bool hides_observation(const struct scenario *scenario, const char *name)
{
    bool is_ours = false, is_used = false;
    for (int type = 0; type < OBSERVATION_COUNT; type++) {
        is_ours |= strcmp(observation_name((enum observation_type)type), name) == 0;
    }
    for (struct scenario_line line = {0}; statements_next(scenario->statements, STATEMENT_ANY, &line);) {
        is_used |= (line.kind == STATEMENT_WHEN || line.kind == STATEMENT_WHENEVER) && line_accept(&line, name);
    }
    return is_ours && is_used;
}

static bool hides(const struct scenario *scenario, const struct program_names *list, const char *name, const char *used)
{
    const struct plugin_program *program = scenario->plugins.program;
    enum setting setting;
    enum flaw flaw;
    if (list == &program->observations) {
        return hides_observation(scenario, name);
    }
    if (list == &program->settings || list == &program->mistakes) {
        return (list == &program->settings ? setting_find(name, &setting) : flaw_find(name, &flaw)) &&
               has_word(used, name);
    }
    return hides_target(program, name, list == &program->roles, used);
}

/* A lab may leave it to the student to declare a role that its scenarios have nodes of. */
static bool has_nodes(const struct scenario_plugins *plugins, const struct program_names *list, uint32_t index)
{
    for (uint32_t i = 0; list == &plugins->program->roles && i < plugins->roster.count; i++) {
        if (plugins->roster.seats[i].role == index) {
            return true;
        }
    }
    return false;
}

char *lab_find_hiding_name(const struct lab *lab, const struct scenario *scenario)
{
    const struct plugin_program *program = scenario->plugins.program;
    if (program == NULL) {
        return NULL;
    }
    g_autofree char *used = used_words(scenario);
    const struct {
        const char *kind;
        const struct program_names *names;
    } lists[] = {{"role", &program->roles},
                 {"state", &program->states},
                 {"observation", &program->observations},
                 {"setting", &program->settings},
                 {"mistake", &program->mistakes}};
    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++) {
        for (uint32_t k = 0; k < lists[i].names->count; k++) {
            const char *name = lists[i].names->items[k];
            if (!has_nodes(&scenario->plugins, lists[i].names, k) && hides(scenario, lists[i].names, name, used) &&
                is_added(lab, name)) {
                return g_strdup_printf("Your %s '%s' has a name that this test needs for something else.  Rename it.\n",
                                       lists[i].kind, name);
            }
        }
    }
    return NULL;
}
