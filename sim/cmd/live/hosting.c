#include "sim/cmd/live/hosting.h"

#include <sys/resource.h>
#include <unistd.h>

#include "checker/drivers/expect/judged_run.h"
#include "checker/passes/check_all.h"
#include "plots/page/story_file.h"
#include "sim/base/text/plural.h"
#include "sim/live/io/live_control.h"

#define DESCRIPTORS_BESIDES 64 /* that are no client's */

void hosting_raise_descriptor_limit(uint32_t *connections, uint32_t each)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = MIN(limit.rlim_max, (rlim_t)*connections * each + DESCRIPTORS_BESIDES);
        setrlimit(RLIMIT_NOFILE, &limit);
        getrlimit(RLIMIT_NOFILE, &limit);
        if (limit.rlim_cur < (rlim_t)*connections * each + DESCRIPTORS_BESIDES) {
            rlim_t left = MAX(limit.rlim_cur, 2 * DESCRIPTORS_BESIDES) - DESCRIPTORS_BESIDES;
            *connections = (uint32_t)(left / each);
        }
    }
}

bool hosting_find_socket(char **path, GError **error)
{
    if (*path != NULL) {
        return true;
    }
    char *directory = live_control_directory(error);
    if (directory != NULL) {
        char *name = g_strdup_printf("%d.sock", (int)getpid());
        *path = g_build_filename(directory, name, NULL);
        g_free(name);
        g_free(directory);
    }
    return *path != NULL;
}

char *hosting_check_so_far(struct record *record)
{
    GString *out = g_string_new(NULL);
    bool was_finished = record->run.finished;
    record->run.finished = false;
    check_all(record);
    for (guint i = 0; i < record->verdicts->len; i++) {
        const struct verdict_row *row = &g_array_index(record->verdicts, struct verdict_row, i);
        struct bytes name = record_octets(record, row->guarantee);
        struct bytes story = record_octets(record, row->explanation);
        if (row->verdict == VERDICT_VIOLATED) {
            g_string_append_printf(out, "violated  %.*s\n%.*s\n", name.length, (const char *)name.data,
                                   (int)bytes_size(story), (const char *)story.data);
        }
    }
    if (out->len == 0) {
        g_string_append_printf(out, "nothing is violated so far: %s, %s\n",
                               COUNTED(record->operations->len, "operation"),
                               COUNTED(record->observations->len, "observation"));
    }
    g_array_set_size(record->verdicts, 0);
    record->run.finished = was_finished;
    return g_string_free(out, FALSE);
}

int hosting_conclude(const struct scenario *scenario, struct record *record, const GString *unmet,
                     const struct hosting_output *output)
{
    GError *error = NULL;
    struct check_outcome outcome = {0};
    judge_unmet(unmet, &outcome);
    judged_record(scenario, (struct judging){.is_live = true, .outcome = &outcome}, record);
    if (output->store != NULL && !store_finish(output->store, record, &error)) {
        outcome_clear(&outcome);
        return command_fail(error);
    }
    if (!story_write(output->report, &(struct story_order){record, .outcome = &outcome}, &error)) {
        command_lose_output(&outcome, error);
    }
    const struct report_of_run report = {record, scenario->title, &outcome, .is_verbose = output->is_verbose};
    ci_print_report(output->ci, &report, output->format, NULL);
    return command_finish(&outcome);
}
