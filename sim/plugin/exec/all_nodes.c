/* all_nodes.c -- The invariant of an external program, which looks at all of its nodes (../invariant.h). */
#include <string.h>

#include "protocol/base/hash.h"
#include "sim/plugin/contain.h"
#include "sim/plugin/exec/journal.h"
#include "sim/plugin/invariant.h"

static GString *text; /* static, because a failure leaves by a jump */

/* Returns one of the running nodes, and a digest of them all. */
static const struct plugin *survey(uint64_t *digest)
{
    const struct plugin *any = NULL;
    *digest = HASH_START;
    for (int seat = 0; seat < PLUGIN_NODES_MAX; seat++) {
        const struct plugin *node = (const struct plugin *)invariant_node(seat);
        if (node != NULL) {
            any = node;
            *digest = hash_mix(*digest, journal_of(node)->digest);
        }
    }
    return any;
}

/* Makes the process have each running node's state, and writes the input. */
static void prepare(void)
{
    const char *before = "";
    g_string_assign(text, "{\"invariant\":[");
    for (int seat = 0; seat < PLUGIN_NODES_MAX; seat++) {
        const struct plugin *node = (const struct plugin *)invariant_node(seat);
        if (node == NULL) {
            continue;
        }
        const char *problem = journal_restore(journal_of(node), node);
        if (problem != NULL) {
            contain_fail(problem, NULL);
        }
        g_string_append_printf(text, "%s\"%s\"", before, node->config.roster.seats[seat].name);
        before = ",";
    }
    g_string_append(text, "]}\n");
}

static void refuse_outputs(const GString *outputs)
{
    for (const char *at = outputs->str, *end = at + outputs->len; at < end; at += strcspn(at, "\n") + 1) {
        struct exec_line line;
        exec_line_read((struct bytes){(const uint8_t *)at, (int32_t)strcspn(at, "\n")}, &line);
        if (line.kind != KEY_PRINT) {
            contain_fail(answer_quote("an invariant only looks at nodes, but this one writes", line.text), NULL);
        }
    }
}

void exec_check_invariant(void)
{
    static uint64_t known_good; /* many events, such as a new connection, reach no program */
    uint64_t digest;
    const struct plugin *any = survey(&digest);
    digest = hash_mix(digest, (uintptr_t)any->config.program);
    if (digest == known_good) {
        return;
    }
    text = text == NULL ? g_string_new(NULL) : text;
    prepare();
    const struct exec_answer *answer = answer_get(exec_of(any->config.program), fields_of(text), NULL, NULL);
    if (answer->is_endless) {
        contain_note_endless();
    }
    if (json_read_text(answer->last.values[KEY_FAIL], text)) {
        contain_fail(text->len == 0 ? "fails" : g_strdelimit(text->str, "\n", ' '), NULL);
    }
    if (answer->problem != NULL) {
        contain_fail(answer->problem, NULL);
    }
    if (answer->last.kind != KEY_DONE) {
        contain_fail(answer_quote("the program answers `invariant` with neither `done` nor `fail`", answer->last.text),
                     NULL);
    }
    refuse_outputs(answer->outputs);
    known_good = digest;
}
