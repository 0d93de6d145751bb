/* Any text as a line of a shard, for `zksim merge` (libFuzzer). */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "checker/campaign/sweep/sweep_json.h"
#include "protocol/base/ensure.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: invariant broken: %s\n", file, line, condition);
    abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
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
