/* What a foreign server writes, in any pieces: every octet passes once, and whoever it says to be is a server's id. */
#include <glib.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include "protocol/base/ensure.h"
#include "sim/live/quorum/live_greeting.h"
#include "sim/world/cutter.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: invariant broken: %s\n", file, line, condition);
    abort();
}

static void greet(enum channel channel, const uint8_t *data, size_t size)
{
    GByteArray *octets = g_byte_array_new();
    g_byte_array_append(octets, data, (guint)size);
    server_id_t server = greeting_server(channel, octets);
    ensure(server >= 0 || server == GREETING_NONE || server == GREETING_INCOMPLETE);
    if (server >= 0 && channel == CHANNEL_ELECTION) {
        greeting_set_address(octets, "127.0.0.1:3888");
        ensure(greeting_server(channel, octets) == server);
    }
    g_byte_array_free(octets, TRUE);
}

/* In steps, as a socket gives them: what is no whole message waits for more. */
static void cut(enum cutter_state state, const uint8_t *data, size_t size, size_t step)
{
    size_t passed = 0;
    for (size_t known = MIN(step, size); passed < size; known = MIN(known + step, size)) {
        size_t length = 1;
        while (passed < known && length > 0) {
            length = cutter_next(&state, (struct bytes){data + passed, (int32_t)(known - passed)});
            ensure(length <= known - passed);
            passed += length;
        }
        if (known == size) {
            return;
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return 0;
    }
    enum channel channel = (data[0] & 1U) != 0 ? CHANNEL_ELECTION : CHANNEL_QUORUM;
    greet(channel, data + 2, size - 2);
    cut(cutter_begin(channel, (data[0] & 2U) != 0), data + 2, size - 2, (size_t)data[1] + 1);
    return 0;
}
