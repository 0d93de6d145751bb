/* Any bytes as JSON, and as a string to write (libFuzzer; `make build/fuzz/fuzz_json && build/fuzz/fuzz_json`). */
#include <stdio.h>
#include <stdlib.h>

#include "tests/support/any_json.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: invariant broken: %s\n", file, line, condition);
    abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autoptr(GString) written = g_string_new(NULL);
    any_json((const char *)data, size);
    json_add_string(written, (const char *)data, size);
    ensure(any_json(written->str, written->len));
    return 0;
}
