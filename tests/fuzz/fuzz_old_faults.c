/* Any bytes as the sentence of an old history's fault, and as a stored set of nodes.  The first byte is the kind. */
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/ensure.h"
#include "sim/record/node_ranges.h"
#include "sim/store/old_faults.h"
#include "sim/world/fault.h"

#define NODES 5

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: invariant broken: %s\n", file, line, condition);
    abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0) {
        return 0;
    }
    struct record *record = record_new();
    for (int32_t id = 0; id < NODES; id++) {
        struct node_row node = {id, .name = record_string(record, (char[]){(char)('a' + id), '\0'})};
        g_array_append_val(record->nodes, node);
    }
    g_autofree char *text = g_strndup((const char *)data + 1, size - 1);
    struct fault_row fault = {.kind = data[0] % FAULT_KIND_COUNT, .peer = -1, .detail = record_string(record, text)};
    g_array_append_val(record->faults, fault);
    record->run.digest = data[0] / 128;
    old_faults_convert(record);
    struct pool_text set;
    g_autofree char *stored = node_ranges_print(record, record_fault_at(record, 0)->b);
    ensure(node_ranges_parse(record, stored, &set));
    ensure(!node_ranges_parse(record, text, &set) || node_ranges_next(record, set, NODES) < 0);
    record_free(record);
    return 0;
}
