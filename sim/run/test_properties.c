#include "sim/run/test_properties.h"

#include <string.h>

#include "sim/base/text/json.h"
#include "sim/base/text/json_read.h"
#include "sim/record/program_facts.h"
#include "sim/record/queries.h"
#include "sim/run/simulation_internal.h"
#include "sim/timing/apache_keys.h"
#include "sim/timing/setting_spelling.h"

#define PREFIX "zookeeper."
#define NO_FAILURE (-1)

struct property {
    const char *text; /* NAME=VALUE */
    bool is_in_file;  /* otherwise it is a system property */
    guint starts;     /* of servers that had it */
};

struct comparison {
    const struct settings *actual;
    struct settings advised; /* the scenario's, with the lines that the sentence has named so far */
    GArray *wanted;          /* struct wanted_setting */
    guint starts;
    bool has_failed;
};

/* Apache reads each name only in some places. */
static bool is_read(const struct spelling *spelling, const struct property *property)
{
    bool has_prefix = g_str_has_prefix(property->text, PREFIX);
    if (property->is_in_file) {
        return !has_prefix && (spelling->place == SPELLING_IN_FILE || spelling->place == SPELLING_IN_EITHER);
    }
    return spelling->place == (has_prefix ? SPELLING_IN_EITHER : SPELLING_IN_JVM);
}

/* Tests often ask for a check of containers in each millisecond, to have it as soon as possible. */
static bool read_value(const struct spelling *spelling, const char *value, struct settings *wanted)
{
    int64_t least = setting_info(spelling->setting)->least;
    bool is_eager = spelling->setting == SETTING_CONTAINER_CHECK &&
                    g_ascii_string_to_signed(value, 10, 1, least / (int64_t)NS_PER_MS, NULL, NULL);
    return (is_eager ? settings_set_number(wanted, spelling->setting, least) : spelling_set(spelling, wanted, value)) ==
           SETTING_OK;
}

/* Returns a remark in a new string, or NULL if all is well. */
static char *compare_setting(struct comparison *comparison, const struct property *property,
                             const struct spelling *spelling, const char *value)
{
    enum setting setting = spelling->setting;
    const struct setting_info *info = setting_info(setting);
    struct settings wanted = *comparison->actual;
    if (!read_value(spelling, value, &wanted)) {
        g_autofree char *expected = spelling_expected(spelling);
        return g_strconcat("expected ", expected, NULL);
    }
    int64_t number = wanted.value[setting];
    bool is_of_all = property->starts >= comparison->starts;
    if (setting == SETTING_READ_ONLY_MODE && number == 1) { /* a test cluster without a quorum refuses all clients */
        return g_strdup("not simulated for test servers");
    }
    if (number == comparison->actual->value[setting]) {
        bool is_well = is_of_all || number == info->initial || comparison->has_failed;
        return is_well ? NULL : g_strdup("it also holds for the servers without it");
    }
    if (comparison->advised.given[setting] && comparison->advised.value[setting] != number) {
        g_autofree char *other = setting_text(setting, comparison->advised.value[setting]);
        return g_strdup_printf("%s is %s for all servers; run such tests apart", info->name, other);
    }
    comparison->advised.value[setting] = number;
    comparison->advised.given[setting] = true;
    /* A line could harm tests that pass: those of other servers, or one whose short ticks suit only a lone server. */
    bool is_asked = comparison->has_failed || (is_of_all && !property->is_in_file);
    if (is_asked) {
        g_array_append_vals(comparison->wanted, &(struct wanted_setting){(int32_t)setting, number}, 1);
    }
    g_autofree char *text = setting_text(setting, number);
    return g_strdup_printf("%s`set %s %s`", is_asked ? "add " : "it needs ", info->name, text);
}

/* Returns "PROPERTY (REMARK)" in a new string, or NULL.  A value that is no setting may be a secret. */
static char *compare_property(struct comparison *comparison, const struct property *property)
{
    g_autofree char *name = g_strndup(property->text, strcspn(property->text, "="));
    const struct spelling *spelling = spelling_find(name);
    if (spelling == NULL) {
        const struct apache_key *key = apache_key_find(name + (g_str_has_prefix(name, PREFIX) ? strlen(PREFIX) : 0));
        bool matters = key != NULL && (key->changes_answers || key->affects != 0);
        return matters ? g_strconcat(name, " (not simulated)", NULL) : NULL;
    }
    /* A test server never loses power, and the scenario says how many servers stand for it. */
    bool is_harmless = spelling->setting == SETTING_FORCE_SYNC || spelling->setting == SETTING_STANDALONE;
    const char *sign = strchr(property->text, '=');
    if (is_harmless || sign == NULL || !is_read(spelling, property)) {
        return NULL;
    }
    g_autofree char *remark = compare_setting(comparison, property, spelling, sign + 1);
    return remark == NULL ? NULL : g_strdup_printf("%s (%s)", property->text, remark);
}

static void count_property(GArray *properties, const char *text, bool is_in_file)
{
    for (guint i = 0; i < properties->len; i++) {
        struct property *known = &g_array_index(properties, struct property, i);
        if (known->is_in_file == is_in_file && g_str_equal(known->text, text)) {
            known->starts++;
            return;
        }
    }
    g_array_append_vals(properties, &(struct property){text, is_in_file, 1}, 1);
}

static char *describe(const struct simulation *simulation, int32_t failed_node)
{
    const struct record *record = simulation->record;
    struct comparison comparison = {.actual = &simulation->ensemble->settings,
                                    .advised = simulation->scenario->settings,
                                    .wanted = record->wanted_settings,
                                    .has_failed = failed_node != NO_FAILURE};
    g_autoptr(GHashTable) texts = NULL;
    g_autoptr(GArray) properties = g_array_new(FALSE, FALSE, sizeof(struct property));
    EACH_OBSERVATION (row, record, KINDS(OBSERVE_PROGRAM_FACT), ANY_NODE, ANY_TIME) {
        if (fact_is(row, FACT_TEST_SERVER) && row->program_fact.a == TEST_SERVER_STARTS) {
            comparison.starts++;
        } else if (fact_is(row, FACT_TEST_SERVER) && (!comparison.has_failed || row->node == failed_node)) {
            texts = texts != NULL ? texts : fact_texts_of(record);
            count_property(properties, fact_text(texts, row), row->program_fact.a == TEST_SERVER_KEY);
        }
    }
    GString *sentence = g_string_new(NULL);
    for (guint i = 0; i < properties->len; i++) {
        g_autofree char *part = compare_property(&comparison, &g_array_index(properties, struct property, i));
        if (part != NULL) {
            g_string_append_printf(sentence, "%s%s",
                                   sentence->len == 0 ? "the ensemble differs from the test servers in " : ", ", part);
        }
    }
    return g_string_free(sentence, sentence->len == 0);
}

char *test_properties_note(const struct simulation *simulation)
{
    return describe(simulation, NO_FAILURE);
}

char *test_properties_refusal(const struct simulation *simulation, int32_t node)
{
    return describe(simulation, node);
}

void test_properties_write(GString *out, const GArray *wanted_settings)
{
    if (wanted_settings == NULL || wanted_settings->len == 0) {
        return;
    }
    json_array(out, "wanted_settings");
    for (guint i = 0; i < wanted_settings->len; i++) {
        const struct wanted_setting *wanted = &g_array_index(wanted_settings, struct wanted_setting, i);
        g_autofree char *value = setting_text((enum setting)wanted->setting, wanted->value);
        json_object(out, NULL);
        json_string(out, "name", setting_info((enum setting)wanted->setting)->name);
        json_string(out, "value", value);
        json_object_end(out);
    }
    json_array_end(out);
}

void test_properties_add_lines(struct bytes answer, GString *lines)
{
    struct bytes wanted = json_member(answer, "wanted_settings");
    for (struct json_item item = {0}; json_next(wanted, &item);) {
        g_autofree char *name = json_text_or_empty(item.value, "name");
        g_autofree char *value = json_text_or_empty(item.value, "value");
        g_autofree char *start = g_strdup_printf("set      %s ", name);
        if (strstr(lines->str, start) == NULL) {
            g_string_append_printf(lines, "%s%s\n", start, value);
        }
    }
}
