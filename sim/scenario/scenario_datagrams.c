#include "sim/scenario/scenario_datagrams.h"

#include <string.h>

/* In the order of their settings. */
static const char *const keys[] = {"loss", "duplicate", "reorder", "delay", NULL};

static enum setting setting_of(size_t key)
{
    return (enum setting)(SETTING_DATAGRAM_LOSS + key);
}

static void take_value(struct scenario_line *line, uint32_t word, size_t key, const char *text,
                       struct settings *settings)
{
    const struct setting_info *info = setting_info(setting_of(key));
    int64_t least, most;
    if (settings->given[setting_of(key)]) {
        line_fail(line, word, "'%s' is already set", keys[key]);
    } else if (!line_read_range(line, word, text, info->quantity, &least, &most)) {
        return;
    } else if (least < info->least || most > info->most) {
        g_autofree char *range = setting_range(setting_of(key));
        line_fail(line, word, "'%s' is out of range; use a value %s", keys[key], range);
    } else {
        int64_t value = least + (int64_t)random_between(&line->random, 0, (uint64_t)(most - least));
        settings_set_number(settings, setting_of(key), value);
    }
}

static void take_pair(struct scenario_line *line, struct settings *settings)
{
    uint32_t word = line->next;
    const char *pair = line_take(line, "KEY=VALUE");
    g_autofree char *name = g_strndup(pair, strcspn(pair, "="));
    size_t key = 0;
    while (keys[key] != NULL && strcmp(keys[key], name) != 0) {
        key++;
    }
    if (pair[strlen(name)] != '=') {
        line_fail(line, word, "expected KEY=VALUE, such as loss=5%%");
    } else if (keys[key] == NULL) {
        line_fail_unknown(line, word, "key", name, name_in_strings, keys);
    } else {
        take_value(line, word, key, pair + strlen(name) + 1, settings);
    }
}

void scenario_parse_datagrams(struct scenario_line *line, struct scenario *scenario)
{
    if (scenario->settings.given[SETTING_DATAGRAMS]) {
        line_fail(line, 0, "'datagrams' is already set");
    }
    settings_set_number(&scenario->settings, SETTING_DATAGRAMS, 1);
    while (!line->failed && line_peek(line) != NULL) {
        take_pair(line, &scenario->settings);
    }
}

bool scenario_aims_at_datagrams(const struct scenario *scenario)
{
    for (guint i = 0; i < scenario->faults->len; i++) {
        if (fault_is((int32_t)g_array_index(scenario->faults, struct scenario_fault, i).kind, FAULT_HITS_DATAGRAM)) {
            return true;
        }
    }
    return false;
}

const char *scenario_datagrams_problem(const struct scenario *scenario, const struct settings *settings)
{
    if (settings->value[SETTING_DATAGRAMS] == 1 && scenario->plugins.program == NULL) {
        return "only a protocol of your own can send datagrams; add 'protocol FILE', or remove 'datagrams'";
    }
    for (size_t key = 0; keys[key] != NULL; key++) {
        if (settings->given[setting_of(key)] && !settings->given[SETTING_DATAGRAMS]) {
            return "a setting is about datagrams, but there are none; add the line 'datagrams', or --set datagrams=1";
        }
    }
    if (settings->value[SETTING_DATAGRAMS] == 0 && scenario_aims_at_datagrams(scenario)) {
        return "a fault is about a datagram, but there are none; add the line 'datagrams'";
    }
    return NULL;
}

void scenario_print_datagrams(const struct settings *settings, GString *out)
{
    g_string_append(out, "datagrams");
    for (size_t key = 0; keys[key] != NULL; key++) {
        const struct setting_info *info = setting_info(setting_of(key));
        char value[QUANTITY_TEXT_MAX];
        quantity_print(info->quantity, settings->value[setting_of(key)], value);
        if (setting_of(key) != SETTING_DATAGRAM_DELAY || settings->value[setting_of(key)] != info->initial) {
            g_string_append_printf(out, " %s=%s", keys[key], value);
        }
    }
}
