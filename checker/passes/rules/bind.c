/* From the text of a scenario to rules with the record's numbers. */
#include <string.h>

#include "checker/passes/rules/bound_rule.h"

static int32_t number_of(const struct record *record, enum word_kind kind, const char *name)
{
    for (guint i = 0; i < record->words->len; i++) {
        const struct word_row *word = &g_array_index(record->words, struct word_row, i);
        struct bytes text = record_octets(record, word->name);
        if (word->kind == kind && bytes_size(text) == strlen(name) && memcmp(text.data, name, strlen(name)) == 0) {
            return word->code;
        }
    }
    return -1;
}

static int32_t field_of(const struct record *record, int32_t observation, const char *name)
{
    char *fields = record_meaning(record, observation);
    char **names = g_strsplit(fields, ", ", -1);
    int32_t field = -1;
    for (int32_t i = 0; names[i] != NULL && *name != '\0'; i++) {
        field = strcmp(names[i], name) == 0 ? i : field;
    }
    g_strfreev(names);
    g_free(fields);
    return field;
}

static void bind_line(const struct record *record, struct scenario_line *line, struct bound_rules *rules)
{
    struct rule rule;
    line->next = 1;
    rule_read(line, &rule);
    if (line->failed || rules->count == RULES_MAX) {
        return; /* the scenario would not have run */
    }
    struct bound_rule *bound = &rules->all[rules->count++];
    *bound = (struct bound_rule){.kind = rule.kind, .most = rule.most, .within_ns = rule.within_ns};
    for (uint32_t i = 0; i < line->count; i++) {
        g_strlcat(bound->text, i == 0 ? "" : " ", sizeof bound->text);
        g_strlcat(bound->text, line->words[i].text, sizeof bound->text);
    }
    bool has_model = rule.kind == RULE_LINEARIZABLE || rule.kind == RULE_SEQUENTIAL;
    g_strlcpy(bound->model, has_model ? rule.other.text : "", sizeof bound->model);
    bound->observation = number_of(record, WORD_OBSERVATION, rule.observation.text);
    bound->other = number_of(record, WORD_OBSERVATION, rule.other.text);
    bound->read = number_of(record, WORD_OPERATION, "read");
    bound->write = number_of(record, WORD_OPERATION, "write");
    bound->cas = number_of(record, WORD_OPERATION, "cas");
    bound->field = field_of(record, bound->observation, rule.field.text);
    bound->key = field_of(record, bound->observation, rule.key.text);
    bound->other_key = field_of(record, bound->other, rule.key.text);
}

void rules_bind(const struct record *record, struct bound_rules *rules)
{
    struct bytes text = record_octets(record, record->run.scenario_text);
    char *copy = bytes_is_null(text) ? g_strdup("") : g_strndup((const char *)text.data, bytes_size(text));
    char **lines = g_strsplit(copy, "\n", -1);
    rules->has_protocol = false;
    rules->count = 0;
    for (uint32_t i = 0; lines[i] != NULL; i++) {
        GError *problem = NULL;
        struct scenario_line line = {.file = "",
                                     .raw = g_strchomp(lines[i]),
                                     .number = i + 1,
                                     .storage = g_string_chunk_new(256),
                                     .error = &problem};
        line_split(&line);
        const char *statement = line.failed || line.count == 0 ? "" : line.words[0].text;
        if (strcmp(statement, "protocol") == 0) {
            rules->has_protocol = true;
        } else if (strcmp(statement, "always") == 0) {
            bind_line(record, &line, rules);
        }
        g_clear_error(&problem);
        g_string_chunk_free(line.storage);
    }
    g_strfreev(lines);
    g_free(copy);
}
