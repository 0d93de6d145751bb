/* Any text as a JAAS file (libFuzzer; `make build/fuzz/fuzz_jaas && build/fuzz/fuzz_jaas -max_total_time=60`). */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/live/auth/live_jaas.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: invariant broken: %s\n", file, line, condition);
    abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = g_strndup((const char *)data, size);
    GError *error = NULL;
    GHashTable *passwords = jaas_read("x", text, &error);
    ensure((passwords == NULL) == (error != NULL));
    ensure(error == NULL || strchr(error->message, '\n') == NULL);
    ensure(passwords == NULL || g_hash_table_size(passwords) > 0);
    g_clear_pointer(&passwords, g_hash_table_unref);
    g_clear_error(&error);
    g_free(text);
    return 0;
}
