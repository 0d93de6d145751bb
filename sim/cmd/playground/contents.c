/* Prints as JSON the scenarios of the playground: that of its first screen, the lessons and the library.  It runs where
 * the playground is built. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "checker/drivers/runs/run_options.h"
#include "checker/drivers/runs/scenario_files.h"
#include "plots/gallery/index.h"
#include "protocol/base/ensure.h"
#include "sim/base/text/json.h"
#include "sim/cmd/playground/installed_only.h"
#include "sim/run/apache_servers.h"

#define CLIENTS_MAX 100 /* more do not fit into the memory of a run */
#define LIBRARY "scenarios"
#define FIRST_SCENARIO LIBRARY "/recipes/steady-writes.scn"

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: '%s' does not hold\n", file, line, condition);
    exit(STATUS_MACHINE);
}

static void require(bool ok, GError *const *error)
{
    if (!ok) {
        fprintf(stderr, "the playground's contents: %s\n", (*error)->message);
        exit(STATUS_USAGE);
    }
}

static char *text_of(const char *path)
{
    GError *error = NULL;
    char *text;
    require(g_file_get_contents(path, &text, NULL, &error), &error);
    return text;
}

static void add_lessons(GString *json)
{
    GError *error = NULL;
    g_autoptr(GArray) classics = classics_read(LIBRARY "/gallery.ini", &error);
    require(classics != NULL, &error);
    json_array(json, "lessons");
    for (guint i = 0; i < classics->len; i++) {
        const struct exhibit *exhibit = exhibit_at(classics, i);
        g_autofree char *path = g_strdup_printf(LIBRARY "/%s.scn", exhibit->scenario), *text = text_of(path),
                        *navigation = index_navigation(classics, i);
        json_object(json, NULL);
        json_string(json, "name", exhibit->name);
        json_string(json, "text", text);
        json_string(json, "title", exhibit->title);
        json_string(json, "summary", exhibit->text);
        json_string(json, "scenario", exhibit->scenario);
        json_bool(json, "isCure", exhibit->kind == EXHIBIT_CURE);
        json_bool(json, "fails", exhibit->kind == EXHIBIT_FAILURE);
        json_string(json, "guarantee", exhibit->guarantee);
        json_string(json, "price", exhibit->price);
        json_string(json, "navigation", navigation);
        json_bool(json, "withoutFlaws", exhibit->without_flaws);
        json_object_end(json);
    }
    json_array_end(json);
}

/* Under another name, a scenario that reads a file beside it does not parse. */
static void add_if_playable(GString *json, const char *path)
{
    g_autofree char *text = text_of(path),
                    *name = g_strndup(path + strlen(LIBRARY "/"), strlen(path) - strlen(LIBRARY "/.scn"));
    const struct run_options options = {0};
    g_autoptr(owned_scenario) scenario =
        installed_only_check(text, 1, NULL) ? run_parse_scenario(PLAYGROUND_FILE, text, 1, &options, NULL) : NULL;
    bool is_for_jar = g_str_has_prefix(name, "apache/"); /* without --apache these pass, which would mislead */
    if (scenario != NULL && !is_for_jar && scenario->settings.value[SETTING_CLIENTS] <= CLIENTS_MAX &&
        !apache_servers_asked(scenario, &options.settings)) {
        json_object(json, NULL);
        json_string(json, "name", name);
        json_string(json, "title", scenario->title);
        json_string(json, "text", text);
        json_object_end(json);
    }
}

int main(void)
{
    GError *error = NULL;
    g_auto(GStrv) paths = scenario_files((char *[]){(char[]){LIBRARY}, NULL}, &error);
    require(paths != NULL, &error);
    g_autoptr(GString) json = g_string_new(NULL);
    json_object(json, NULL);
    json_string(json, "version", program_version);
    g_autofree char *first = text_of(FIRST_SCENARIO);
    json_string(json, "first", first);
    add_lessons(json);
    json_array(json, "library");
    for (char **path = paths; *path != NULL; path++) {
        add_if_playable(json, *path);
    }
    json_array_end(json);
    json_line_end(json);
    return fputs(json->str, stdout) >= 0 && fflush(stdout) == 0 ? STATUS_AS_EXPECTED : STATUS_MACHINE;
}
