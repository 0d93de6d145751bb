/* zksim report: the page, or the story as text, of a history. */
#include <stdio.h>
#include <string.h>

#include "checker/drivers/runs/recorded.h"
#include "checker/drivers/runs/saved.h"
#include "checker/passes/check_all.h"
#include "plots/page/page.h"
#include "plots/page/story_file.h"
#include "sim/cmd/check_foreign.h"
#include "sim/cmd/cli/command.h"
#include "sim/cmd/gallery.h"
#include "sim/store/output/output_file.h"

#define STANDARD_OUTPUT "/dev/stdout"

/* Says on stderr what would keep the command from repeating the run.  A live run needs no excuse. */
static void tell_of_obstacles(const char *path, const struct record *record, bool is_printed)
{
    GError *obstacle = NULL;
    if (!is_printed) { /* the report says it too */
        saved_tell(path, saved_in_history(record));
    }
    if (record->run.digest != 0 && !recorded_is_current(record, &obstacle)) {
        char *why = printable_line(obstacle->message);
        fprintf(stderr, "zksim: to reproduce it, mind that %s\n", why);
        g_free(why);
        g_error_free(obstacle);
    }
}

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
    char *repeat = recorded_command(record);
    int status = story_write(output, &(struct story_order){record, .repeat = repeat}, &error) ? STATUS_AS_EXPECTED
                                                                                              : command_fail(error);
    if (status == STATUS_AS_EXPECTED && page_is_meant(output) && record->messages->len == 0) {
        fputs("zksim: this history has no messages, so the report shows none; '--record messages' keeps them\n",
              stderr);
    }
    if (status == STATUS_AS_EXPECTED) {
        tell_of_obstacles(path, record, strcmp(output, STANDARD_OUTPUT) == 0);
    }
    g_free(repeat);
    record_free(record);
    return status;
}

static int report_on_file(const char *path, struct foreign_options *options)
{
    int status;
    if (!foreign_options_apply("report", path, options, &status)) {
        return status;
    }
    if (options->report == NULL) {
        options->report = g_strdup(STANDARD_OUTPUT);
    }
    return is_foreign(path, options) ? report_foreign(path, options) : report_on(path, options->report);
}

int command_report(int argc, char **argv)
{
    struct foreign_options options = {0};
    g_autofree char *gallery = NULL;
    const GOptionEntry own[] = {
        option_entry(OPTION_OUTPUT, &options.report,
                     "an HTML report if its name ends in .html, otherwise text (default: text on standard output)"),
        {"gallery", 0, 0, G_OPTION_ARG_FILENAME, &gallery,
         "Instead of reading FILE, run the classic failures and their cures, and write their HTML reports into DIR",
         "DIR"},
    };
    g_autoptr(GArray) entries = foreign_entries(&options, ENTRIES_NEW(own));
    int status;
    if (command_parse(&argc, &argv, "FILE",
                      "Explains what broke in a history, as text or as an HTML report that opens in any browser.\n"
                      "The history may come from another tool, as for 'zksim check'. - means standard input.",
                      ENTRIES(entries), &status)) {
        if (gallery == NULL) {
            status = argc == 2 ? report_on_file(argv[1], &options) : command_usage("report", "expected one FILE");
        } else if (argc > 1 || options.report != NULL || options.from != NULL || options.model != NULL ||
                   options.promise != NULL || options.initial != NULL || options.time_limit != NULL ||
                   options.memory_limit != NULL) {
            status = command_usage("report", "--gallery takes no FILE and no other option");
        } else {
            status = gallery_write(gallery);
        }
    }
    command_free_values(ENTRIES(entries));
    return status;
}
