/* stand_in.h -- One node that plays a transcript back (sim/plugin/remote/play_back.h), for its test and its fuzz target. */
#ifndef TESTS_SUPPORT_STAND_IN_H
#define TESTS_SUPPORT_STAND_IN_H

#include "protocol/client/client.h"
#include "protocol/outputs.h"
#include "sim/plugin/remote/play_back.h"

#define STAND_IN_REASON "has a garbled transcript"

static inline const char *stand_in_explain(void)
{
    return STAND_IN_REASON;
}

/* It has two names in each list. */
static inline const struct plugin_program *stand_in_program(void)
{
    static struct plugin_program program;
    if (program.attach == NULL) {
        g_autoptr(GString) table = g_string_new(NULL);
        for (int list = 0; list < 9; list++) {
            transcript_put_text(table, "a=1 b=2");
        }
        g_string_append_len(table, "\0\0", 2);
        play_back_program(&program, table->str, table->len, NULL);
    }
    return &program;
}

/* Boots the first of two nodes, and then reads its variables from the transcript.  The result is valid until the next
 * call. */
static inline const struct outputs *stand_in_boot(const void *transcript, size_t size, GString *variables)
{
    enum { ITEMS = 1 << 18, OCTETS = 64 << 20 };
    static const struct client_config zookeeper = {.servers = {1}, .server_count = 1, .session_timeout_ms = 4000};
    static _Alignas(16) uint8_t region[OCTETS], octets[OCTETS];
    static struct output items[ITEMS];
    static struct outputs outputs = {.items = items, .capacity = ITEMS, .octets = octets, .size = OCTETS};
    static struct transcript_reader reader;
    static struct plugin_remote remote;
    reader.at = transcript;
    reader.end = reader.at + size;
    reader.failed = false;
    play_back_begin(&remote, &reader, stand_in_explain);
    const struct plugin_config config = {
        .program = stand_in_program(), .zookeeper = &zookeeper, .roster = {2, {{"a-1", 0, 0}, {"b-1", 1, 0}}}};
    plugin_remote = &remote;
    outputs_clear(&outputs);
    node_step(plugin_create(arena_create(region, OCTETS), &config), &(struct input){.type = INPUT_BOOT}, &outputs);
    remote.fields(g_string_assign(variables, "{}"), 0, true);
    plugin_remote = NULL;
    return &outputs;
}

#endif
