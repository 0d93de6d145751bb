#include "tests/support/history_text/history_plugin.h"

#include <string.h>

#include "sim/world/fault.h"

/* All words that are left, with blanks between them. */
static char *take_rest(struct words *words)
{
    char *rest = g_strjoinv(" ", words->all + words->at);
    words->at += g_strv_length(words->all + words->at);
    return rest;
}

void history_scenario_read(struct draft *draft)
{
    struct record *record = draft->record;
    struct bytes before = record_octets(record, record->run.scenario_text);
    char *line = take_rest(&draft->words);
    char *text =
        g_strdup_printf("%.*s%s\n", bytes_is_null(before) ? 0 : before.length, (const char *)before.data, line);
    record->run.scenario_text = record_string(record, text);
    g_free(text);
    g_free(line);
}

/* The number of an observation, which it gets where it is named first. */
static int32_t number_of(struct record *record, const char *name, const char *fields)
{
    int32_t code = OBSERVE_PLUGIN_FIRST;
    for (guint i = 0; i < record->words->len; i++, code++) {
        char *known = record_word(record, WORD_OBSERVATION, code);
        bool is_same = strcmp(known, name) == 0;
        g_free(known);
        if (is_same) {
            return code;
        }
    }
    record_add_word(record, WORD_OBSERVATION, code, name, fields);
    return code;
}

void history_says_read(struct draft *draft, int32_t node)
{
    struct observation observation = {0};
    const char *name = words_next(&draft->words);
    GString *fields = g_string_new(NULL);
    for (size_t i = 0; words_more(&draft->words) && i < ARRAY_LENGTH(observation.value); i++) {
        const char *word = words_next(&draft->words);
        const char *value = strchr(word, '=');
        if (value == NULL) {
            words_fail(&draft->words, "expected a field and its value, such as term=3, not", word);
            break;
        }
        g_string_append_printf(fields, "%s%.*s", i == 0 ? "" : ", ", (int)(value - word), word);
        observation.value[i] = words_number(&draft->words, value + 1);
    }
    observation.type = (enum observation_type)number_of(draft->record, name, fields->str);
    draft_add_observation(draft, node, &observation, draft_line_time(draft));
    g_string_free(fields, TRUE);
}

void history_breaks_read(struct draft *draft, int32_t node)
{
    char *why = take_rest(&draft->words);
    char *detail = g_strdup_printf("%s: %s", exit_reason_name(EXIT_BROKEN), why);
    draft_add_fault(draft, node, FAULT_EXIT, detail, draft_line_time(draft));
    g_free(detail);
    g_free(why);
}
