/* From the text of a scenario to rules with the record's numbers. */
#include <string.h>

#include "checker/passes/rules/bound_rule.h"
#include "sim/record/statements.h"

int32_t rules_number_of(const struct record *record, enum word_kind kind, const char *name)
{
    for (guint i = 0; i < record->words->len; i++) {
        const struct word_row *word = &g_array_index(record->words, struct word_row, i);
        struct bytes text = record_octets(record, word->name);
        if (word->kind == kind && bytes_size(text) == strlen(name) && memcmp(text.data, name, strlen(name)) == 0) {
            return word->code;
        }
    }
    for (int32_t type = 0; kind == WORD_OBSERVATION && type < (int32_t)OBSERVATION_COUNT; type++) {
        if (strcmp(observation_name((enum observation_type)type), name) == 0) {
            return type;
        }
    }
    return -1;
}

int32_t rules_field_of(const struct record *record, int32_t observation, const char *name)
{
    char *fields = record_meaning(record, observation);
    char **names = rule_field_names(fields);
    int32_t field = -1;
    for (int32_t i = 0; names[i] != NULL && *name != '\0'; i++) {
        field = strcmp(names[i], name) == 0 ? i : field;
    }
    g_strfreev(names);
    g_free(fields);
    return field;
}

static int32_t operation_of(const struct record *record, const struct bound_rule *rule, const char *name)
{
    int32_t operation = rules_number_of(record, WORD_OPERATION, name);
    return rule_ignores(rule, operation) ? -1 : operation;
}

/* Only the plain forms count: `get KEY`, `put KEY VALUE` and `append KEY VALUE`, with a key that is not drawn. */
static bool names_one_key(const struct record *record)
{
    g_autofree char *key = NULL;
    bool does = !record_has_statement(record, STATEMENT_THEN_ASK);
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_ASK, &line);) {
        g_autofree char *written = statement_written(&line);
        const char *colon = strchr(written, ':');
        g_auto(GStrv) requests = g_strsplit(colon == NULL ? "" : colon + 1, ",", -1);
        for (char **request = requests; does && *request != NULL; request++) {
            g_auto(GStrv) words = g_strsplit(g_strstrip(*request), " ", -1);
            const bool reads = g_strcmp0(words[0], "get") == 0;
            does = (reads || g_strcmp0(words[0], "put") == 0 || g_strcmp0(words[0], "append") == 0) &&
                   g_strv_length(words) == (reads ? 2 : 3) && strpbrk(words[1], "$|") == NULL &&
                   (key == NULL || strcmp(key, words[1]) == 0);
            if (does && key == NULL) {
                key = g_strdup(words[1]);
            }
        }
    }
    return does && key != NULL;
}

static void bind_line(const struct record *record, struct scenario_line *line, struct bound_rules *rules)
{
    if (rules->count == RULES_MAX) {
        return; /* the scenario would not have run */
    }
    struct rule rule;
    rule_read(line, &rule);
    line_end(line);
    struct bound_rule *bound = &rules->all[rules->count++];
    *bound = (struct bound_rule){.kind = rule.kind,
                                 .is_of_zookeeper = !rules->has_protocol,
                                 .most = rule.most,
                                 .within_ns = rule.within_ns,
                                 .role = rule.role,
                                 .is_some = rule.is_some,
                                 .needs_silent_rest = rule.needs_silent_rest,
                                 .quorum_count = rule.quorum_count};
    memcpy(bound->quorums, rule.quorums, sizeof bound->quorums);
    rule_text(line, 0, bound->text);
    bound->may_be_idle = g_str_has_suffix(bound->text, " if any");
    bound->is_unreadable = line->failed;
    for (uint32_t i = rule.ignored_word; i < rule.ignored_word + rule.ignored_count; i++) {
        const char *name = line->words[i].text;
        int32_t operation =
            rules->has_protocol ? rules_number_of(record, WORD_OPERATION, name) : rule_opcode_named(name);
        bound->ignored |= operation < 0 ? 0 : UINT64_C(1) << rule_place_of(operation);
    }
    bool has_model = rule.kind == RULE_LINEARIZABLE || rule.kind == RULE_SEQUENTIAL || rule.kind == RULE_AGREE;
    g_strlcpy(bound->model, has_model ? rule.other.text : "", sizeof bound->model);
    bound->observation = rules_number_of(record, WORD_OBSERVATION, rule.observation.text);
    bound->other = has_model ? -1 : rules_number_of(record, WORD_OBSERVATION, rule.other.text);
    bound->has_one_key = rule.kind == RULE_LINEARIZABLE && strcmp(bound->model, "kv") == 0 && names_one_key(record);
    bound->read = operation_of(record, bound, bound->has_one_key ? "get" : "read");
    bound->write = operation_of(record, bound, bound->has_one_key ? "put" : "write");
    bound->cas = bound->has_one_key ? -1 : operation_of(record, bound, "cas");
    bound->append = bound->has_one_key ? operation_of(record, bound, "append") : -1;
    bound->field = rules_field_of(record, bound->observation, rule.field.text);
    bound->key = rules_field_of(record, bound->observation, rule.key.text);
    bound->other_key = rules_field_of(record, bound->other, rule.key.text);
}

void rules_bind(const struct record *record, struct bound_rules *rules)
{
    /* Programs that are asked answer as a protocol does. */
    rules->has_protocol =
        record_has_statement(record, STATEMENT_PROTOCOL) || record_has_statement(record, STATEMENT_ASK);
    rules->has_programs = record_has_statement(record, STATEMENT_PROGRAM);
    rules->count = 0;
    for (struct scenario_line line = {0}; statements_next(record_statements(record), STATEMENT_ALWAYS, &line);) {
        bind_line(record, &line, rules);
    }
}
