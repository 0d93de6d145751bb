/* Any octets as the rule of an `always` line, which fuzz_scenario.c cannot reach without a compiler.
 *
 * A rule that is accepted has a deadline if its kind needs one, and refers only to words of its line.  As the text
 * of a query, the octets come back from a scenario unchanged, before its blanks are made plain. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "protocol/base/ensure.h"
#include "sim/words/query_text.h"
#include "sim/words/rule.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

void ensure_failed(const char *condition, const char *file, int line)
{
    fprintf(stderr, "%s:%d: invariant broken: %s\n", file, line, condition);
    abort();
}

static void read_rule(struct scenario_line *line, void *self)
{
    (void)self;
    struct rule rule;
    rule_read(line, &rule);
    ensure(rule.quorum_count <= RULE_QUORUMS_MAX);
    if (!line->failed) {
        ensure(rule.ignored_word + rule.ignored_count <= line->count);
        ensure(rule.kind != RULE_QUERY || rule.other.word + 2 < line->count);
        ensure(rule.within_ns > 0 || (rule.kind != RULE_SUCCEED && rule.kind != RULE_AGREE));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    GString *text = g_string_append_len(g_string_new("always "), (const char *)data, (gssize)size);
    rule_each_line((struct bytes){(const uint8_t *)text->str, (int32_t)text->len}, "always", read_rule, NULL);
    g_string_append_c(g_string_truncate(text, strlen(text->str)), '\n');
    GString *scenario = g_string_new(NULL);
    query_text_add(scenario, "a.sql", text->str);
    g_autofree char *found = marked_text_find(scenario->str, QUERY_TEXT_MARK, "a.sql");
    ensure(g_strcmp0(found, text->str) == 0);
    g_free(query_text_find(scenario->str, "a.sql"));
    g_free(query_text_find(text->str, "a.sql"));
    g_string_free(scenario, TRUE);
    g_string_free(text, TRUE);
    return 0;
}
