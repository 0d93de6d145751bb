/* Any bytes as a line of an external program (libFuzzer; `make build/fuzz/fuzz_exec_line && build/fuzz/fuzz_exec_line`). */
#include <stdio.h>
#include <stdlib.h>

#include "tests/support/any_line.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: invariant broken: %s\n", file, line, condition);
    abort();
}

/* An empty corpus takes long to grow an object, so the bytes are also tried as a value and as a string. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const frames[][2] = {{"", ""}, {"{\"body\":", "}"}, {"{\"print\":\"", "\"}"}};
    for (size_t i = 0; i < G_N_ELEMENTS(frames); i++) {
        g_autoptr(GString) line = g_string_new(frames[i][0]);
        g_string_append(g_string_append_len(line, (const char *)data, (gssize)size), frames[i][1]);
        any_line(line->str, line->len);
    }
    return 0;
}
