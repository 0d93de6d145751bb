/* Any text as a line of a shard, for `zksim merge` (libFuzzer). */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "checker/campaign/guard/shard.h"
#include "checker/campaign/sweep/sweep_json.h"
#include "protocol/base/ensure.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: invariant broken: %s\n", file, line, condition);
    abort();
}

#define OUTCOME "'outcome':{'asked':1,'checked':1,'failed':0,'gaps':[{'kind':'unknown','count':1,'reasons':['a']}]}"

/* Each three bytes change one character of a valid shard, which is then merged with the original. */
static void merge_guards(const uint8_t *data, size_t size)
{
    char valid[] = "{'result':'same','differences':[{'result':'changed','failures':[{'signature':'a'}]}],"
                   "'lost_points':[{'scenario':'a'}],'parts':[{'runs':1}]," OUTCOME ",'shard':{'number':1,'of':2,"
                   "'common':{'simulation':9},'places':[{'text':'a','line':1,'runs':0,'branches':'01'}]," OUTCOME
                   ",'unusual':{" OUTCOME "}}}";
    g_autofree char *changed = g_strdup(g_strdelimit(valid, "'", '"'));
    for (size_t i = 0; i + 2 < size; i += 3) {
        changed[(data[i] * 256U + data[i + 1]) % strlen(valid)] = (char)data[i + 2];
    }
    struct shard_sum *sum = shard_sum_new();
    g_autoptr(GError) error = NULL;
    bool is_read = shard_sum_add(sum, changed, "1", &error) != NULL && shard_sum_add(sum, valid, "2", &error) != NULL;
    ensure(is_read == (error == NULL) && (is_read || size >= 3));
    if (is_read) {
        shard_sum_conclude(sum, NULL);
    }
    shard_sum_free(sum);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    merge_guards(data, size);
    /* The fuzzer would take long to find the members that every summary needs. */
    static const char start[] =
        "{\"summary\":true,\"runs\":1,\"failures\":0,\"died\":0,\"events\":1,\"simulated_ns\":1";
    g_autoptr(GString) text = g_string_new(size > 0 && (data[0] == ',' || data[0] == '}') ? start : "");
    g_autoptr(GError) error = NULL;
    g_string_append_len(text, (const char *)data, (gssize)size);
    struct sweep_json_run run = {0};
    struct sweep_summary summary;
    sweep_summary_init(&summary);
    const char *line = sweep_json_trim(text->str, text->len, &error);
    bool is_read = line != NULL && sweep_json_read(line, &run, &summary, &error) != SWEEP_JSON_WRONG;
    ensure(is_read == (error == NULL));
    if (is_read) {
        sweep_summary_json(&summary, g_string_truncate(text, 0));
    }
    g_free(run.scenario);
    sweep_summary_clear(&summary);
    return 0;
}
