/* zksim report: the page, or the story as text, of a history. */
#include <stdio.h>
#include <string.h>

#include "checker/passes/check_all.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/cli/recorded.h"
#include "sim/cmd/render/page/page.h"
#include "sim/cmd/render/page/page_data.h"
#include "sim/cmd/render/page/story_file.h"
#include "sim/store/store.h"
#include "sim/words/output_file.h"

/* ---- how to see the run again -------------------------------------------------------------------------------------- */

static bool is_schedule(const char *path)
{
    char *text = NULL;
    bool is_there = g_file_get_contents(path, &text, NULL, NULL) != FALSE;
    bool is = is_there ? g_str_has_prefix(text, "zksim schedule ") : g_str_has_suffix(path, ".schedule");
    g_free(text);
    return is;
}

char *page_repeat_of(const struct record *record)
{
    char *name = page_pooled(record, record->run.scenario);
    char *repeat = NULL;
    struct run_options options = {0};
    struct scenario *scenario = recorded_scenario(record, &options, NULL);
    if (record->run.digest != 0 && is_schedule(name)) {
        repeat = g_strdup_printf("zksim replay %s", name);
    } else if (record->run.digest != 0 && scenario != NULL) {
        repeat = command_line_of_run(name, record->run.seed, &options);
    }
    if (scenario != NULL) {
        scenario_free(scenario);
    }
    command_free_run_options(&options);
    g_free(name);
    return repeat;
}

/* ---- the command --------------------------------------------------------------------------------------------------- */

static int report_on(const char *path, const char *output)
{
    GError *error = NULL;
    if (!output_check(output, story_kind(output), &error)) {
        return command_fail(error);
    }
    struct record *record = recorded_load(path, &error);
    if (record == NULL) {
        return command_fail(error);
    }
    check_all(record);
    char *repeat = page_repeat_of(record);
    int status = story_write(output, record, repeat, &error) ? STATUS_AS_EXPECTED : command_fail(error);
    if (status == STATUS_AS_EXPECTED && page_is_meant(output) && record->messages->len == 0) {
        fputs(
            "zksim: this history has no messages, so the page draws none; the option '--record messages' keeps them\n",
            stderr);
    }
    g_free(repeat);
    record_free(record);
    return status;
}

int command_report(int argc, char **argv)
{
    char *output = NULL;
    const GOptionEntry entries[] = {
        {"output", 'o', 0, G_OPTION_ARG_FILENAME, &output,
         "Write to OUT: a page if its name ends in .html, otherwise text (default: text on standard output)", "OUT"},
        {0},
    };
    int status;
    if (command_parse(&argc, &argv, "FILE",
                      "Explains what broke in a history, as text or on a page that opens in any browser.", entries,
                      &status)) {
        status = argc == 2 ? report_on(argv[1], output == NULL ? "/dev/stdout" : output)
                           : command_usage("report", "expected one FILE");
    }
    g_free(output);
    return status;
}
