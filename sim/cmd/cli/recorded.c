#include "sim/cmd/cli/recorded.h"

#include <string.h>

#include "sim/store/store.h"

static char *pooled(const struct record *record, struct pool_text text)
{
    struct bytes octets = record_octets(record, text);
    return octets.data == NULL ? g_strdup("") : g_strndup((const char *)octets.data, (gsize)octets.length);
}

/* The flaws that the run had and its scenario does not ask for; *without_flaws if it asks for one that the run did not have. */
static char **flaws_beyond(const struct record *record, const struct scenario *scenario, gboolean *without_flaws)
{
    char *text = pooled(record, record->run.flaws);
    char **had = g_strsplit(text, " ", -1);
    GPtrArray *beyond = g_ptr_array_new();
    for (unsigned i = 0; i < FLAW_COUNT; i++) {
        const char *name = flaw_info((enum flaw)i)->name;
        bool was_on = g_strv_contains((const char *const *)had, name) != FALSE;
        bool is_asked = flaw_is_on(&scenario->flaws, (enum flaw)i);
        *without_flaws |= is_asked && !was_on;
        if (was_on && !is_asked) {
            g_ptr_array_add(beyond, g_strdup(name));
        }
    }
    *without_flaws |= scenario->plugins.mistakes != 0 && had[0] == NULL;
    g_ptr_array_add(beyond, NULL);
    g_strfreev(had);
    g_free(text);
    return (char **)g_ptr_array_free(beyond, FALSE);
}

/* What the record keeps of the command line: "# --set KEY=VALUE" at the end of the scenario's text. */
static char **settings_in(const char *text)
{
    char **lines = g_strsplit(text, "\n", -1);
    GPtrArray *pairs = g_ptr_array_new();
    for (char **line = lines; *line != NULL; line++) {
        if (g_str_has_prefix(*line, "# --set ")) {
            g_ptr_array_add(pairs, g_strdup(*line + strlen("# --set ")));
        }
    }
    g_ptr_array_add(pairs, NULL);
    g_strfreev(lines);
    return (char **)g_ptr_array_free(pairs, FALSE);
}

struct scenario *recorded_scenario(const struct record *record, struct run_options *options, GError **error)
{
    char *name = pooled(record, record->run.scenario);
    char *text = pooled(record, record->run.scenario_text);
    struct scenario *scenario = scenario_parse(name, text, strlen(text), record->run.seed, command_vocabulary(), error);
    if (scenario != NULL) {
        options->set_pairs = settings_in(text);
        options->flaw_names = flaws_beyond(record, scenario, &options->without_flaws);
    }
    g_free(name);
    g_free(text);
    return scenario;
}

struct record *recorded_load(const char *path, GError **error)
{
    GError *problem = NULL;
    struct record *record = store_load(path, &problem);
    bool is_none = record == NULL && (!g_file_test(path, G_FILE_TEST_EXISTS) ||
                                      g_error_matches(problem, STORE_ERROR, STORE_ERROR_NOT_DATABASE));
    if (is_none) {
        g_set_error(error, problem->domain, problem->code, "%s; 'zksim run SCENARIO --history FILE' makes one",
                    problem->message);
        g_error_free(problem);
    } else if (record == NULL) {
        g_propagate_error(error, problem);
    }
    return record;
}
